"""A disk whose file system is read-only still gives its shards and its metadata."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from hamster_process import DiskNode, wait_for
from own_disk import can_make_disks, own_disk
from several_disks import check, do, empty, fill, node_on, wait_until

pytestmark = [
    pytest.mark.skipif(not can_make_disks(), reason="needs root and a loop device"),
    pytest.mark.full,
    pytest.mark.long,
]


def remount(path: str, option: str) -> None:
    assert os.path.ismount(path)
    subprocess.run(["mount", "-o", f"remount,{option}", path], check=True)


def alarms(node: DiskNode) -> set[str]:
    return {alarm["name"] for alarm in node.status()["alarms"]}


def unreadable(node: DiskNode) -> int | None:
    """The count follows the disks about a second later."""
    return node.status()["cluster"]["durability"].get("unreadable", {}).get("objects")


def test_the_only_current_metadata_is_on_a_read_only_disk(tmp_path: Path) -> None:
    with own_disk(str(tmp_path / "n1-2"), "512M"), node_on(tmp_path, 4) as node:
        fill(node.found())
        assert node.disks()["d2"]["mirror"]
        (other,) = (row for name, row in node.disks().items() if row["mirror"] and name != "d2")
        node.kill()
        shutil.rmtree(other["path"])
        remount(node.paths[1], "ro")
        check(node.start())
        wait_for(node.status, lambda: unreadable(node) == 0)
        assert "disk_read_only" in alarms(node)
        remount(node.paths[1], "rw")
        wait_until(node, "d2", "health", "ok")
        check(node)


def test_a_disk_that_turns_read_only_is_the_source_of_a_rebuild(tmp_path: Path) -> None:
    with own_disk(str(tmp_path / "n1-3"), "512M"), node_on(tmp_path, 4) as node:
        fill(node.found())
        empty(node.paths[3])
        remount(node.paths[2], "abort")  # what ext4 does after an error
        wait_until(node, "d3", "read_only", True)
        wait_until(node, "d4", "health", "failed", "missing")
        check(node)
        for disk in "d3", "d4":
            do(node, "disk", "replace", disk, str(tmp_path / disk), "-no-wait")
        wait_for(lambda: node.verb("status").stdout, lambda: len(node.disks()) == 4)
        check(node)
