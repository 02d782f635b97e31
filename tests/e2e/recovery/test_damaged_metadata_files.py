"""Each kind of file of the metadata is cut short, or gets a sector that cannot be read. A member
heals by itself. So does a node alone, unless changes are lost: then it asks for `recover`."""

import os
from pathlib import Path

import pytest
from faulty_disk import ClusterOnDisks, needs_faulty_disks
from marks import only_full
from tables import folder_of

from cluster import Cluster, all_there, wait_for

BLOCK = 4096
IN_STORE = ["*.sst", "MANIFEST-*", "CURRENT", "OPTIONS-*", "IDENTITY"]


class Scene:
    """The last node gets the damage, one after the other."""

    def __init__(self, cluster, hurt):
        self.cluster = cluster
        self.hurt = hurt
        self.node = cluster.nodes[-1]
        self.home = Path(self.node.data_dir)
        self.stored = {}
        assert self.node.client().request("PUT", "/bucket")[0] == 200

    def put(self, count=1):
        paths = [f"/bucket/key-{len(self.stored) + i:04}" for i in range(count)]
        for path in paths:
            self.stored[path] = os.urandom(2000)
            assert self.node.client().request("PUT", path, body=self.stored[path])[0] == 200
        all_there(self.node, self.stored)  # so its own log has them
        return paths

    def hurt_log(self, path, behind=0):
        key = path.removeprefix("/bucket/").encode()
        log = min(self.home.glob("meta/log/*.wal"))
        with log.open("rb", buffering=0) as file:  # no further: there may be a bad sector
            blocks = enumerate(iter(lambda: file.read(BLOCK), b""))
            number = next(number for number, block in blocks if key in block)
        self.hurt(log, number * BLOCK + behind)

    def is_well(self):
        status = self.node.verb("status", "-json")
        if status.returncode != 0 or "metadata_damaged" in status.stdout:
            return False
        return all(self.node.client().request("HEAD", path)[0] == 200 for path in self.stored)

    def heals(self, says=""):
        self.node.start()
        wait_for(self.node.log, lambda: says in self.node.log() and self.is_well())
        self.cluster.wait_voters(len(self.cluster.nodes))
        all_there(self.node, self.stored)

    def try_file(self, folder, pattern, says=""):
        self.put()
        assert self.node.stop() == 0
        path = max(Path(folder).glob(pattern))
        self.hurt(path, path.stat().st_size - 1)
        self.heals(says)

    def try_spare_end_of_log(self):
        (last,) = self.put()
        self.node.kill()
        self.hurt_log(last, behind=64 * BLOCK)
        self.heals("behind its records: nothing is lost")

    def try_store(self):
        says = "installed a snapshot" if len(self.cluster.nodes) > 1 else "was made anew"
        for pattern in IN_STORE:
            is_needed = pattern in IN_STORE[:3]
            self.try_file(folder_of(self.node, "metadata"), pattern, says if is_needed else "")
            if len(self.cluster.nodes) > 1 and is_needed:  # it would let this node wait
                leader = self.cluster.leader()
                assert leader.stop() == 0
                leader.start()
                self.cluster.wait_voters(3)

    def try_alone(self):
        self.try_store()
        self.try_file(self.home, "meta/vote", "meta/vote was damaged")
        self.try_file(self.home, "meta/current", "meta/current was damaged")
        self.try_file(self.home, "meta/lock-time")
        self.try_spare_end_of_log()
        lost = self.put(6)[3:]
        self.node.kill()
        self.hurt_log(lost[0])
        assert self.node.start(wait=False).wait_end() == 1
        assert ".wal" in self.node.log() and "`hamster recover`" in self.node.log()
        run = self.node.verb("recover", "-force")
        assert run.returncode == 0, run.stderr
        for path in lost:
            del self.stored[path]
        self.heals("wrote a checkpoint")
        self.try_file(self.home, "checkpoints/*.checkpoint", "wrote a checkpoint")
        self.try_file(self.home, "meta/rescued")
        assert "recovery_unfinished" in self.node.verb("status", "-json").stdout  # shards stay

    def try_member(self, kind):
        if kind == "store":
            self.try_store()
            self.try_file(self.home, "meta/current")
        elif kind == "vote":
            self.try_file(self.home, "meta/vote", "set-aside-1")
        else:
            self.try_file(self.home, "meta/footing")
            self.try_spare_end_of_log()
            first = self.put(3)[0]
            self.node.kill()
            self.hurt_log(first)
            self.heals("does not vote before")
            assert list(self.home.glob("meta/damaged-log/*.wal"))
        self.cluster.wait_redundant()
        self.cluster.nodes[0].kill()  # now its vote is needed
        self.cluster.members()
        all_there(self.node, self.stored)


def test_cut_files_of_a_node_alone(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        Scene(cluster, os.truncate).try_alone()


def spoil_group(path, offset):
    with path.open("r+b") as file:
        file.seek(offset + 60)
        file.write(b"wrong")


@pytest.mark.parametrize("has_receipt", [True, False])
def test_wrong_bytes_in_the_last_write_of_a_node_alone_are_told(tmp_path, has_receipt):
    with Cluster(tmp_path, 1) as cluster:
        scene = Scene(cluster, spoil_group)
        scene.put(3)
        log = min(scene.home.glob("meta/log/*.wal"))

        def is_quiet():
            content = log.read_bytes()
            return content[-BLOCK:][16:24] == content[content.rindex(b"HAWG") :][8:16]

        wait_for("a receipt for the last group", is_quiet)
        scene.node.kill()
        spoil_group(log, log.read_bytes().rindex(b"HAWG") - 8)
        scene.stored.popitem()
        if not has_receipt:
            log.write_bytes(log.read_bytes()[:-BLOCK] + b"\xff" * BLOCK)
            scene.heals("the last write is incomplete")
            return
        assert scene.node.start(wait=False).wait_end() == 1
        assert "written whole" in scene.node.log() and "`hamster recover`" in scene.node.log()
        assert scene.node.verb("recover", "-force").returncode == 0
        scene.heals()


@pytest.mark.full
@pytest.mark.parametrize("kind", ["log", *only_full("store", "vote")])
def test_cut_files_of_a_member(tmp_path, kind):
    with Cluster(tmp_path, 3) as cluster:
        Scene(cluster, os.truncate).try_member(kind)


@needs_faulty_disks
@pytest.mark.full
def test_unreadable_sectors_of_a_node_alone(tmp_path):
    with ClusterOnDisks(tmp_path, ["ext4"]) as cluster:
        scene = Scene(cluster, cluster.disks[0].make_unreadable)
        scene.try_alone()
        flushed = scene.put(20)[10]
        assert scene.node.stop() == 0
        scene.hurt_log(flushed)
        scene.heals("nothing is lost")


@needs_faulty_disks
@pytest.mark.full
@pytest.mark.parametrize("kind", ["log", "store", "vote"])
def test_unreadable_sectors_of_a_member(tmp_path, kind):
    with ClusterOnDisks(tmp_path, ["ext4"] * 3) as cluster:
        Scene(cluster, cluster.disks[-1].make_unreadable).try_member(kind)
