"""What happens to a compressed body later: it is counted, re-encoded, encrypted and put back."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from bodies import content
from master_keys import allow_encrypt

from cluster import Cluster, Node, all_there, wait_for

SIZE = 700_000  # three frames
BODY = content("log", SIZE // 2).hex().encode()  # shrinks to about a half
NAMED_KEY = {
    "x-amz-server-side-encryption": "aws:kms",
    "x-amz-server-side-encryption-aws-kms-key-id": "logs",
}


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    one = Node(tmp_path, "n1").init().start()
    put(one, "/logs", b"")
    yield one
    one.close()


def put(node: Node, path: str, body: bytes = BODY, headers: dict[str, str] | None = None) -> None:
    status, _, text = node.client(30).request("PUT", path, headers=headers or {}, body=body)
    assert status == 200, text


def compressed(node: Node) -> dict[str, int]:
    wait_for("the blobs are counted", lambda: "compressed" in node.json("usage"))
    return dict(node.json("usage")["compressed"])


def bodies_by_key(node: Node) -> dict[str, int]:
    return {key["name"]: key["objects"] for key in node.json("kms", "key", "list")["keys"]}


def lose_the_only_body(node: Node) -> None:
    segments = Path(node.data_dir, "shards", "segments").iterdir()
    length, path = max((len(one.read_bytes().rstrip(b"\0")), one) for one in segments)
    with path.open("r+b") as file:
        file.seek(length // 2)
        file.write(b"rot has set in here")
    assert node.verb("scrub").returncode == 0
    wait_for("it is lost", lambda: node.json("objects", "-lost")["objects"])


@pytest.mark.quick
def test_usage_says_what_is_saved(node: Node) -> None:
    put(node, "/logs/before")
    assert set(compressed(node).values()) == {0}
    assert "Compression" not in node.verb("usage").stdout
    node.json("compress", "on")
    put(node, "/logs/text")
    put(node, "/logs/random", content("random", SIZE))
    put(node, "/logs/copy", b"", {"x-amz-copy-source": "/logs/text"})
    figures = compressed(node)
    assert (figures["bodies"], figures["plain_bytes"]) == (1, SIZE)
    assert 0.4 * SIZE < figures["saved_bytes"] == SIZE - figures["stored_bytes"]
    assert node.json("usage")["buckets"][0]["bytes"] == 4 * SIZE
    assert "Compression saves" in node.verb("usage").stdout
    assert "compressed" not in node.json("usage", "-bucket", "logs")
    assert node.metric("hamster_compression_saved_bytes") == figures["saved_bytes"]
    assert node.client().request("DELETE", "/logs/text")[0] == 204
    node.kill()
    node.start()
    assert compressed(node) == figures
    assert node.client().request("DELETE", "/logs/copy")[0] == 204
    assert set(compressed(node).values()) == {0}


def test_what_is_encrypted_later_stays_compressed_only_by_choice(node: Node) -> None:
    allow_encrypt(node)
    stored = {}
    for mode, body in ("on", BODY), ("also-encrypted", BODY[1:]):
        node.json("compress", mode)
        stored |= {f"/logs/{mode}": body, f"/logs/{mode}-small": body[:5000]}
        put(node, f"/logs/{mode}", body)
        put(node, f"/logs/{mode}-small", body[:5000])
    assert compressed(node)["bodies"] == 4
    run = node.verb("encrypt", "-existing")
    assert run.returncode == 0 and "unpacked" in run.stderr, run
    assert compressed(node)["plain_bytes"] == SIZE - 1 + 5000
    assert sum(bodies_by_key(node).values()) == 4
    all_there(node, stored)


@pytest.mark.parametrize(
    ("mode", "encryption", "stays_compressed"),
    [
        ("on", "never", True),
        ("on", "since", False),
        ("also-encrypted", "named", True),
        ("also-encrypted", "since", True),
    ],
)
def test_a_lost_body_is_put_back(
    node: Node, tmp_path: Path, mode: str, encryption: str, stays_compressed: bool
) -> None:
    if encryption == "since":
        allow_encrypt(node)
    node.json("kms", "key", "create", "logs")
    node.json("compress", mode)
    put(node, "/logs/k", BODY, NAMED_KEY if encryption == "named" else {})
    assert compressed(node)["bodies"] == 1
    node.json("compress", "off")
    lose_the_only_body(node)
    if encryption == "since":
        node.json("encrypt")
    copy = tmp_path / "copy"
    put_back = "put-back", copy, "-bucket", "logs", "-key", "k", "-version-id", "null"
    copy.write_bytes(BODY[:-1] + b"x")
    run = node.verb(*put_back)
    assert run.returncode == 1 and "another hash" in run.stderr, run
    copy.write_bytes(BODY)
    assert node.json(*put_back)["bytes"] == SIZE
    all_there(node, {"/logs/k": BODY})
    assert compressed(node)["bodies"] == int(stays_compressed)
    keys = bodies_by_key(node)
    assert keys.pop("logs") == int(encryption == "named")
    assert sum(keys.values()) == int(encryption == "since")


@pytest.mark.full
def test_bodies_stay_compressed_when_the_cluster_grows_and_a_key_rotates(tmp_path: Path) -> None:
    with Cluster(tmp_path, size=1) as cluster:
        first = cluster.any()
        first.json("kms", "key", "create", "logs")
        first.json("compress", "also-encrypted")
        put(first, "/logs", b"")
        stored = {"/logs/open": BODY, "/logs/sealed": BODY, "/logs/zeros": bytes(3 * SIZE)}
        for path, body in stored.items():
            put(first, path, body, NAMED_KEY if path == "/logs/sealed" else {})
        before = compressed(first)
        assert before["bodies"] == 3
        first.json("kms", "key", "rotate", "logs")
        cluster.grow()
        cluster.grow()
        cluster.wait_voters(3)
        cluster.wait_profile("2+1")
        assert first.verb("optimize", limit_s=120).returncode == 0
        cluster.wait_redundant()
        assert [compressed(one) for one in cluster.nodes] == [before] * 3
        cluster.followers()[0].kill()
        all_there(cluster.any(), stored)
