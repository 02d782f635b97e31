"""`hamster disk`: what it says and refuses, and the steps of docs/guides/change-disks.md."""

import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
from hamster_process import Node, hamster, wait_for

from cluster import Cluster, all_there


def said(node: Node, *words: object, code: int = 0, remote: bool = False) -> str:
    where = ["-endpoint", node.admin] if remote else ["-data-dir", node.data_dir]
    run = hamster(*map(str, words), *where, limit_s=180)
    assert run.returncode == code, run
    return str(run.stdout + run.stderr)


def disks_of(node: Node) -> dict[str, Any]:
    return {d["disk"]: d for one in node.json("disk", "list")["nodes"] for d in one["disks"]}


def wait_until_well(node: Node) -> None:
    def is_well() -> bool:
        status = node.status() or {}
        if status.get("summary") != "All is well.":
            return False
        layout = status["cluster"]["layout"]
        is_still = not layout["slots_moving"] and not layout["reencode"]
        return is_still and all(disk["slots"] for disk in disks_of(node).values())

    wait_for(lambda: "all is well:\n" + node.verb("status").stdout, is_well, 120)


def fill(node: Node) -> dict[str, bytes]:
    stored = {f"/photos/{i}": os.urandom(1 + i * 40_000) for i in range(8)}
    for path, body in {"/photos": b"", **stored}.items():
        assert node.client().request("PUT", path, body=body)[0] == 200
    return stored


def with_disks(cluster: Cluster, *paths: Path) -> Node:
    node: Node = cluster.new_node()
    node.flags = ["-disks", ",".join(map(str, paths)), "-same-device"]
    node.init(*node.flags).start()
    return node


@pytest.fixture
def cluster(tmp_path: Path) -> Any:
    made = Cluster(tmp_path)
    yield made
    made.close()


@pytest.mark.quick
def test_a_dead_disk_is_named_and_replaced_from_afar(cluster: Cluster, tmp_path: Path) -> None:
    dead = tmp_path / "c"
    node = with_disks(cluster, tmp_path / "b", dead)
    stored = fill(node)
    wait_until_well(node)
    assert said(node, "status").count("protect against nothing") == 1
    node.stop()
    shutil.rmtree(dead)
    dead.mkdir()
    node.start()

    assert f"WARNING: disk n1/d3 ({dead}" in said(node, "status", "-check", code=1)
    assert 'hamster_node_disk_down{disk="n1/d3"} 1' in node.metrics()
    assert "disks are down: n1/d3" in said(node, "scrub", code=1)
    assert "name one" in said(node, "accept-disk", code=1)
    said(node, "accept-disk", "d3", code=1)
    said(node, "disk", "remove", "d3", code=1)
    assert str(dead) in said(node, "disk", "list", "-free", remote=True)
    assert not os.listdir(dead)

    assert "n1/d4 has replaced n1/d3" in said(node, "disk", "replace", dead, remote=True)
    wait_until_well(node)
    assert list(disks_of(node)) == ["n1/d1", "n1/d2", "n1/d4"]
    assert f'root began to replace the disk "{dead}"' in said(node, "audit")
    all_there(node, stored)


def test_a_disk_is_drained_and_removed(cluster: Cluster, tmp_path: Path) -> None:
    node = with_disks(cluster, *(tmp_path / name for name in "bcd"))
    stored = fill(node)
    said(node, "disk", "drain", "d4", "-no-wait")
    said(node, "disk", "undrain", "d4")
    assert "n1/d4 is drained" in said(node, "disk", "drain", tmp_path / "d")
    assert node.json("disk", "remove", "n1/d4")["removed"]
    assert "objects have 2 disks" in said(node, "disk", "drain", "d3", code=1)
    assert [disk["state"] for disk in disks_of(node).values()] == ["active"] * 3
    assert 'began to drain the disk "n1/d4"' in said(node, "audit")
    all_there(node, stored)


def test_a_disk_is_given_up_only_after_a_question(cluster: Cluster, tmp_path: Path) -> None:
    node = cluster.found()
    said(node, "set-profile", "1+0")
    added = said(node, "disk", "add", tmp_path / "disk{2...3}", "-same-device")
    assert "n1/d2" in added and "n1/d3" in added
    wait_until_well(node)
    fill(node)
    while not disks_of(node)["n1/d3"]["stored_bytes"]:
        assert node.client().request("PUT", f"/photos/{os.urandom(8).hex()}", body=b"1")[0] == 200
    node.stop()
    shutil.rmtree(tmp_path / "disk3")
    node.start()
    said(node, "disk", "drain", "d3", "-no-wait", "-force")
    wait_for("the drain", lambda: not disks_of(node)["n1/d3"]["slots"])
    assert "lost for good" in said(node, "disk", "remove", "d3", "-lost", code=1)
    said(node, "disk", "remove", "d3", "-lost", "-force", code=2, remote=True)
    assert "objects -lost" in said(node, "disk", "remove", "d3", "-lost", "-force")
    assert list(disks_of(node)) == ["n1/d1", "n1/d2"]


def test_only_a_shell_on_its_node_may_name_any_path(cluster: Cluster, tmp_path: Path) -> None:
    node = with_disks(cluster, tmp_path / "b")
    other = cluster.grow()
    for name in "named", "empty":
        (tmp_path / name).mkdir()
    node.stop()
    node.flags[1] += f",{tmp_path / 'named'}"
    node.start()
    wait_for("the alarm", lambda: "path_unused" in said(other, "status"))

    refusals = set()
    for path in tmp_path / "empty", tmp_path / "absent", tmp_path / "n2":
        for asked, remote in (node, True), (other, False):
            text = said(asked, "disk", "add", path, "-node", "n1", code=1, remote=remote)
            refusals.add(text.split(str(path))[1])
    assert len(refusals) == 1 and "not among the free paths" in refusals.pop()
    assert not os.listdir(tmp_path / "empty") and not (tmp_path / "absent").exists()

    assert other.json("disk", "add", str(tmp_path / "named"), "-node", "n1")["disk"] == "n1/d3"
    assert node.json("disk", "add", os.path.relpath(tmp_path / "empty"))["unnamed"]
    assert other.json("accept-disk", "n1/d4")["disk"] == "n1/d4"
    other.stop()
    wait_for("no leader", lambda: node.json("disk", "list")["incomplete"])
    assert len(disks_of(node)) == 4


@pytest.mark.skipif(
    os.geteuid() != 0 or not os.path.exists("/dev/loop-control"), reason="it mounts"
)
def test_a_mounted_disk_is_free_if_only_the_node_may_write(
    cluster: Cluster, tmp_path: Path
) -> None:
    image, mount = tmp_path / "image", tmp_path / "mount"
    mount.mkdir()
    subprocess.run(["mkfs.ext4", "-q", "-O", "^has_journal", image, "4G"], check=True)
    node = cluster.new_node().init()
    node.prefix = ["unshare", "-m", "sh", "-c", f'mount -o loop {image} {mount} && exec "$@"', "-"]
    node.start()
    inside = Path(f"/proc/{node.process.pid}/root{mount}")
    for owner, mode, is_free in (0, 0o1777, False), (1, 0o755, False), (0, 0o755, True):
        os.chown(inside, owner, 0)
        inside.chmod(mode)
        assert (str(mount) in said(node, "disk", "list", "-free")) == is_free
        said(node, "disk", "add", mount, code=0 if is_free else 1, remote=True)
    assert disks_of(node)["n1/d2"]["device"]


@pytest.mark.full
@pytest.mark.long
def test_a_node_for_each_disk_becomes_one_node(cluster: Cluster) -> None:
    cluster.size = 4
    first, *others = cluster.start().nodes
    stored = fill(first)
    for node in others:
        said(first, "drain", node.name, "-wait")
        said(first, "remove", node.name)
        node.close()
        wait_until_well(first)
        shutil.rmtree(node.data_dir)
        os.mkdir(node.data_dir)
        said(first, "disk", "add", node.data_dir, "-same-device")
        wait_until_well(first)
        all_there(first, stored)
    assert list(disks_of(first)) == ["n1/d1", "n1/d2", "n1/d3", "n1/d4"]
