"""A real file system cannot read a sector of a segment, of the shard index or of a small file."""

import contextlib
import shutil
from pathlib import Path

import pytest
from damage_scene import (
    DISPENSABLE,
    OF_INDEX,
    SPARED,
    fill,
    newest,
    place_of,
    refusal,
    unreadable,
    wait_named_as_lost,
)
from faulty_disk import BLOCK, ClusterOnDisks, needs_faulty_disks

from cluster import all_there, wait_for

pytestmark = [needs_faulty_disks, pytest.mark.full]
FAILED = "the disk of the data directory fails"


@pytest.fixture(name="alone")
def node_and_disk(tmp_path, request):
    with ClusterOnDisks(tmp_path, [getattr(request, "param", "ext4")]) as cluster:
        yield cluster.nodes[0], cluster.disks[0]


def test_small_files_and_the_index_cost_nothing(alone):
    node, disk = alone
    bodies = fill(node)
    assert node.verb("scrub").returncode == 0
    wait_for("the first probe of the disk", Path(node.data_dir, "disk.probe").exists)
    for pattern in *DISPENSABLE, *SPARED, "spare/node.key", "node.key", *OF_INDEX:
        assert node.stop() == 0
        if pattern in ("scrub", "reserve"):  # they may have no written block
            Path(node.data_dir, pattern).write_bytes(bytes(100))
        disk.make_unreadable(newest(node, pattern), 0)
        all_there(node.start(), bodies)
        assert (f"{pattern} was unreadable" in node.log()) == (pattern in SPARED)


@pytest.mark.parametrize("alone", ["ext4", "xfs"], indirect=True)
def test_headers_and_the_unused_end_cost_nothing(alone):
    node, disk = alone
    bodies = fill(node)
    node.kill()
    small, large = (place_of(node, bodies[f"/bucket/{n}"])[0] for n in (0, 9))
    for place in (small, 0), (small, BLOCK), (large, 0), (large, BLOCK), (small, 200 * BLOCK):
        disk.make_unreadable(*place)
    all_there(node.start(), bodies)
    assert "unused end" in node.log()


@pytest.mark.parametrize("alone", ["ext4", "xfs"], indirect=True)
@pytest.mark.parametrize("has_index", [True, False])
def test_a_record_a_seal_and_a_slice_are_named_and_come_back(alone, has_index):
    node, disk = alone
    bodies = fill(node)
    node.kill()
    hit = ["/bucket/7", "/bucket/8", "/bucket/9"]
    small, at = place_of(node, bodies[hit[0]])
    for place in (small, at), (small, at + 3 * BLOCK), place_of(node, bodies[hit[2]]):
        disk.make_unreadable(*place)
    if not has_index:
        shutil.rmtree(Path(node.data_dir, "shards", "index"))
    assert unreadable(node.start(), bodies) == hit
    wait_named_as_lost(node, hit)
    assert node.stop() == 0
    disk.mend()
    all_there(node.start(), bodies)


def test_an_index_that_fails_while_the_node_runs_is_rebuilt(alone):
    node, disk = alone
    bodies = fill(node)
    assert node.stop() == 0
    node.start()

    def is_met():
        """The node has the rows in its cache, and reads the tables when it merges them."""
        if "shard index is damaged" in node.verb("status", "-json").stdout:
            return True
        with contextlib.suppress(OSError):  # tables come and go, and so does the node
            node.client().request("PUT", "/bucket/more", body=bytes(300_000))
            if not any(table.exists() for table in spoiled):
                spoiled.append(min(Path(node.data_dir).glob("shards/index/*.sst")))
                disk.make_unreadable(spoiled[-1], 0)
        return False

    spoiled = []
    wait_for(node.log, lambda: "to rebuild its shard index" in node.log() or is_met(), 180, 0.5)
    wait_for(node.log, lambda: node.log().count(" ready: ") == 2)
    all_there(node, bodies)
    assert "metadata_damaged" not in node.verb("status", "-json").stdout


@pytest.mark.parametrize("alone", ["ext4", "xfs"], indirect=True)
def test_the_secret_comes_from_its_spare(alone):
    node, disk = alone
    secret = newest(node, "cluster.secret")
    for _ in range(2):
        before = secret.read_bytes()
        node.kill()
        disk.make_unreadable(secret, 0)
        assert "cluster.secret was unreadable" in node.start().log()
        assert secret.read_bytes() == before
        assert node.verb("rotate-secret").returncode == 0


def test_a_start_that_fails_names_the_disk_first(alone):
    node, disk = alone
    bodies = fill(node)
    assert node.stop() == 0
    for name in "cluster.secret", "cluster.secret.spare":
        disk.make_unreadable(newest(node, name), 0)
    said = refusal(node)
    assert FAILED in said.partition(".")[0] and "cluster.secret" in said, said
    disk.mend()
    assert node.start().stop() == 0
    disk.make_cold()
    disk.fail(writes=False)
    assert FAILED in refusal(node).partition(".")[0], node.log()
    disk.mend()
    all_there(node.start(), bodies)
    assert node.stop() == 0
    disk.fail()
    for _ in range(2):  # the file system has given up by the second time
        assert FAILED in refusal(node).partition(".")[0], node.log()


def test_a_cluster_restores_what_a_member_cannot_read(tmp_path):
    with ClusterOnDisks(tmp_path, ["ext4"] * 3) as cluster:
        victim, other, _ = cluster.nodes
        assert victim.stop() == 0  # or the copy of its acquaintances takes a minute
        bodies = fill(victim.start(), 20)
        cluster.wait_redundant()
        victim.kill()
        for path in Path(victim.data_dir).glob("shards/segments/0*"):
            cluster.disks[0].make_unreadable(path, 2 * BLOCK)
        cluster.disks[0].make_unreadable(newest(victim, "cluster.acquaintances"), 0)
        victim.start().verb("scrub")
        wait_for(victim.log, lambda: "data_damaged" in other.verb("status", "-json").stdout)
        wait_for(
            victim.log, lambda: "is degraded" in victim.verb("can-stop", "-node", other.name).stdout
        )
        assert victim.verb("accept-disk").returncode == 0
        wait_for(victim.log, lambda: victim.verb("can-stop", "-node", other.name).returncode == 0)
        cluster.wait_redundant()
        assert other.stop() == 0
        all_there(victim, bodies)
