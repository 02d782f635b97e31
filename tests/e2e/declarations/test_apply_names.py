"""Declarations without a `name` whose files have the same name."""

from contextlib import closing

import pytest
import yaml
from declared_keys import keys, signs_in
from declaring import applied, saved
from hamster_process import Hamster
from paired_sites import said


@pytest.fixture
def apply(node, tmp_path, monkeypatch):
    """Applies a file with these users from within its folder. The file is named after the test."""

    def run(folder, users, code=0, **more):
        path = tmp_path / folder / f"{tmp_path.name}.yaml"
        path.parent.mkdir(exist_ok=True)
        path.write_text(yaml.safe_dump(with_users(*users.split()) | more))
        monkeypatch.chdir(path.parent)
        return said(node, f"apply {path.name}", code)

    return run


def with_users(*names):
    return {"users": {name: {"keys": keys(name)} for name in names}}


def working(node, users):
    return " ".join(name for name in users.split() if signs_in(node, name))


def test_files_in_two_folders_end_only_their_own_grants(node, apply):
    everybody = "ann abe bob ben both"
    apply("a", "ann abe")
    assert "another declaration" in apply("b", "bob ben")
    apply("a", "ann abe both")
    apply("b", "bob ben both")
    assert working(node, everybody) == everybody
    apply("a", "ann")
    assert working(node, everybody) == "ann bob ben both"
    apply("b", "")
    assert working(node, everybody) == "ann"


@pytest.mark.parametrize(("tag", "second"), [("p", "{0}-both {0}-b"), ("s", "{0}-both"), ("e", "")])
def test_a_file_that_may_be_another_one_ends_nothing(node, apply, tmp_path, tag, second):
    first, second = f"{tag}-both {tag}-a", second.format(tag)
    apply("a", first)
    refusal = apply("b", second, 1)
    assert f"{tmp_path}/a/" in refusal and f"`name: {tmp_path.name}`" in refusal
    apply("b", second, name=f"team-{tag}")
    assert working(node, first) == first
    apply("a", "")
    assert not signs_in(node, f"{tag}-a") and working(node, second) == second


def test_a_file_that_has_moved_keeps_its_records(node, apply, tmp_path):
    apply("first", "one two three")
    apply("second", "one two three four")
    apply("second", "two three four")
    assert working(node, "one two three four") == "two three four"
    apply("third", "three four", name=tmp_path.name)
    apply("fourth", "four", name=tmp_path.name)
    assert working(node, "one two three four") == "four"


def test_a_file_that_gets_a_name_keeps_its_records(node, apply):
    apply("a", "stays goes")
    assert "once without the name" in apply("a", "stays", 1, name="shop")
    apply("a", "stays goes", name="shop")
    apply("a", "stays", name="shop")
    assert working(node, "stays goes") == "stays"


def test_an_empty_file_does_not_choose_among_namesakes(node, apply, tmp_path):
    apply("a", "left")
    apply("b", "right")
    assert "give its path as the `name`" in apply("c", "", 1, name=tmp_path.name)
    applied(node, {"name": f"{tmp_path}/a/{tmp_path.name}.yaml"})
    assert working(node, "left right") == "right"


def test_a_file_without_a_name_is_not_the_one_that_has_its_name(node, apply, tmp_path):
    apply("a", "named common", name=tmp_path.name)
    apply("b", "unnamed common")
    assert working(node, "named unnamed common") == "named unnamed common"


def test_a_restart_ends_no_grant_of_a_file_in_another_folder(tmp_path):
    with closing(Hamster(init=False)) as node:
        node.flags = ["-init", "-apply", saved(node, {"buckets": ["logs"]})]
        node.start()
        (tmp_path / "store.yaml").write_text(yaml.safe_dump(with_users("other")))
        said(node, f"apply {tmp_path}/store.yaml")
        node.stop()
        saved(node, with_users("own"))
        node.start()
        assert working(node, "own other") == "own other"
