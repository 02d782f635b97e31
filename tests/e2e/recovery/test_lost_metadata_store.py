"""The metadata store of a node with several disks is lost, or is of another time than its disks."""

import shutil
from pathlib import Path

import pytest
from hamster_process import hamster, wait_for
from several_disks import check, do, fill, lose_store, node_on, refusal


@pytest.mark.full
@pytest.mark.long
def test_members_rebuild_from_checkpoints_older_than_a_join_and_rotations(tmp_path: Path) -> None:
    with (
        node_on(tmp_path, 1) as n1,
        node_on(tmp_path, 1, "n2") as n2,
        node_on(tmp_path, 2, "n3") as n3,
    ):
        n1.found("-host", "n1")
        n2.start("-host", "n2", token=n1.token())
        fill(n2)
        wait_for("n2 votes", lambda: "n2 becomes a voter" in n1.log())
        for node in n1, n2:
            do(node, "disk", "add", node.data_dir + "b")
        wait_for(
            "checkpoints", lambda: len(list(tmp_path.glob("*-1/checkpoints/*.checkpoint"))) == 2
        )
        n3.start("-host", "n3", "-accept-less-redundancy", token=n1.token())
        wait_for("n3 votes", lambda: "n3 becomes a voter" in n1.log() + n2.log())
        fill(n3)
        do(n1, "rotate-ca")
        do(n1, "rotate-secret")
        for node in n1, n2, n3:
            node.kill()
            lose_store(node)
        for node in n2, n3:
            node.start(wait=False)
        n2.wait_ready()
        check(n1.start())


def test_disks_from_a_backup_do_not_use_the_newer_fast_directory(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        node.flags += ["-fast-dir", str(tmp_path / "fast")]
        fill(node.found())
        assert node.stop() == 0
        for path in node.paths:
            shutil.copytree(
                path, path + ".backup", ignore=shutil.ignore_patterns("reserve", "*.sock")
            )
        fill(node.start())
        assert node.stop() == 0
        for path in node.paths:
            shutil.rmtree(path)
            Path(path + ".backup").rename(path)
        check(node.start())


def test_mirrors_that_were_given_up_too_early_count_when_they_are_back(tmp_path: Path) -> None:
    with node_on(tmp_path, 4) as node:
        fill(node.found())
        assert node.stop() == 0
        for path in node.paths[:2]:
            Path(path).rename(path + ".away")
        words = ["recover", "-lost-disks", *node.disk_flags]
        asked = hamster(*words, "-data-dir", node.data_dir, input="no\n")
        assert "no current copy" in asked.stdout + asked.stderr
        do(node, *words, "-force")
        assert node.verb("recover", "-force", *node.disk_flags).returncode == 1
        assert "no metadata" in refusal(node)
        for path in node.paths[:2]:
            Path(path + ".away").rename(path)
        check(node.start())
