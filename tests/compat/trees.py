"""What a client has stored and fetched again is what it was given."""


def same(left, right):
    a = {p.relative_to(left): p.read_bytes() for p in left.rglob("*") if p.is_file()}
    b = {p.relative_to(right): p.read_bytes() for p in right.rglob("*") if p.is_file()}
    assert sorted(a) == sorted(b)
    for name, content in a.items():
        assert content == b[name], name
