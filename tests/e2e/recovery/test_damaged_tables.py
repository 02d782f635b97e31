"""One bit flips in a table of the metadata store or of the shard index. Every answer is whole or an
error, and after a restart everything is there. kv/rocksdb_files_test.cc tries every block."""

import base64
import contextlib
import functools
import http.client
import itertools
import os
import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from bodies import UNKNOWN, content
from every_kind import ask
from tables import KINDS, STORES, tables_in

from cluster import Cluster, wait_for

WHEN = ["stopped", "running"]
IN_MAKE_TEST = {
    (1, "metadata", "properties", "stopped"),
    (1, "metadata", "data", "running"),
    (1, "index", "data", "stopped"),
    (3, "metadata", "data", "stopped"),
    (3, "index", "index-partition", "running"),
}
CASES = [
    pytest.param(*case, marks=() if case in IN_MAKE_TEST else pytest.mark.full)
    for case in itertools.product([1, 3], STORES, KINDS, WHEN)
]


def flip_bit(file, offset):
    byte = os.pread(file.fileno(), 1, offset)[0]
    os.pwrite(file.fileno(), bytes([byte ^ 0x80]), offset)


class Scene:
    """Nodes with objects, which can be put back to a saved state. The first one gets the damage."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.victim = cluster.nodes[0]
        self.bodies = {}
        client = self.victim.client()
        ask(client, "PUT", "/bucket")
        for number in range(30):
            self.put(client, f"{number:04}", 200_000 if number % 10 == 0 else 5000)
        ask(client, "PUT", "/bucket/deleted", body=b"gone")
        ask(client, "DELETE", "/bucket/deleted")
        cluster.wait_redundant()

    def put(self, client, key, size, headers=None):
        self.bodies[key] = content(key, size)
        ask(client, "PUT", f"/bucket/{key}", headers=headers, body=self.bodies[key])

    def erase_a_range(self, store):
        """The index does so when a segment goes, the metadata store every ten seconds. It ends with
        a stopped victim, whose next start does not compact the range away."""
        segments = Path(self.victim.data_dir, "shards", "segments")
        self.restart()  # which begins a new segment
        for turn in range(20):
            for _ in range(1 + turn % 3):  # so that compactions come at other moments
                ask(self.victim.client(), "PUT", "/bucket/deleted", body=bytes(3 << 20))
                self.restart()
            before = set(segments.iterdir())
            ask(self.victim.client(), "DELETE", "/bucket/deleted")
            wait_for("a segment less", lambda before=before: before - set(segments.iterdir()))
            assert self.victim.stop() == 0
            flushed = [table for table in tables_in(self.victim, store) if not table.is_compacted()]
            if len(flushed) < 4 and any("erased-ranges" in table.spots for table in flushed):
                return
            self.victim.start()
        raise AssertionError("no table has erased ranges")

    def restart(self):
        assert self.victim.stop() == 0, self.victim.log()
        self.victim.start()

    def save(self):
        for node in self.cluster.running():
            assert node.stop() == 0
        for node in self.cluster.nodes:
            subprocess.run(["cp", "-a", node.data_dir, node.data_dir + ".saved"], check=True)
        self.tables = {store: tables_in(self.victim, store) for store in STORES}
        return self

    def start_with(self, table, kind, when):
        self.cluster.close()
        for node in self.cluster.nodes:
            shutil.rmtree(node.data_dir)
            subprocess.run(["cp", "-a", node.data_dir + ".saved", node.data_dir], check=True)
        with table.path.open("r+b") as file:
            if when == "stopped":
                flip_bit(file, table.spots[kind])
            for node in self.cluster.nodes:
                node.start(wait=False)
            for node in self.cluster.nodes:
                node.wait_ready()
            if when == "running":
                flip_bit(file, table.spots[kind])

    def is_whole(self):
        """False if an answer is an error. No answer may be wrong."""
        client = self.victim.client()
        status, _, got = client.request("GET", "/bucket", {"versions": ""})
        listed = re.findall("<Key>(.*?)</Key>", got.decode())
        assert status in UNKNOWN or (status, listed) == (200, sorted(self.bodies))
        deleted = client.request("GET", "/bucket/deleted")[0]
        assert deleted in (404, *UNKNOWN)
        statuses = {status, deleted}
        for key, body in self.bodies.items():
            try:
                status, _, got = client.request("GET", f"/bucket/{key}")
            except http.client.IncompleteRead as cut:
                assert body.startswith(cut.partial), key
                return False
            assert status in UNKNOWN or (status, got) == (200, body), (key, status, got[:300])
            statuses.add(status)
        return statuses.isdisjoint(UNKNOWN)

    def check_nothing_is_lost(self):
        self.is_whole()
        self.restart()
        wait_for(self.victim.log, self.is_whole)
        if len(self.cluster.nodes) > 1:  # now no large body can do without the victim's shards
            self.cluster.wait_redundant()
            assert self.cluster.nodes[1].stop() == 0
            wait_for(self.victim.log, self.is_whole)
        self.cluster.close()


@pytest.fixture(scope="module")
def scenes(tmp_path_factory):
    with contextlib.ExitStack() as stack:
        yield lambda size: Scene(stack.enter_context(Cluster(tmp_path_factory.mktemp("n"), size)))


@pytest.fixture(scope="module")
def saved(scenes):
    @functools.cache
    def make(size, store_with_range):
        scene = scenes(size)
        if store_with_range:
            scene.erase_a_range(store_with_range)
        return scene.save()

    return make


@pytest.mark.parametrize(("size", "store", "kind", "when"), CASES)
def test_each_table(saved, size, store, kind, when):
    scene = saved(size, store if kind == "erased-ranges" else None)
    tables = [table for table in scene.tables[store] if kind in table.spots]
    assert tables
    for table in tables:
        scene.start_with(table, kind, when)
        scene.check_nothing_is_lost()


def finds_unread_damage(scene: Scene, store: str) -> bool:
    """False if a compaction has replaced the table first. Fails if the damage stays unseen."""
    node = scene.victim
    for turn in range(20):  # until the tables are so few that a compaction is rare
        assert node.stop() == 0
        if len(tables := tables_in(node, store)) <= 2:
            break
        node.start()
        scene.put(node.client(), f"more-{turn}", 5000)
    scene.save().start_with(tables[0], "metaindex", "running")  # read only to open the table
    found = "a table is damaged"
    wait_for(node.log, lambda: found in node.log() or not tables[0].path.exists(), limit_s=120)
    return found in node.log()


@pytest.mark.full
@pytest.mark.parametrize("store", STORES)
def test_damage_that_nobody_reads_is_found(scenes: Callable[[int], Scene], store: str) -> None:
    for _ in range(5):
        if finds_unread_damage(scene := scenes(1), store):
            break
        scene.check_nothing_is_lost()
    else:
        pytest.fail("each damaged table was replaced before the scrub came")
    node = scene.victim
    if store == "metadata":
        wait_for("an alarm", lambda: "metadata_damaged" in node.verb("status", "-json").stdout)
    else:
        wait_for(node.log, lambda: "ready:" in node.log().partition("rebuild its shard index")[2])
        node.wait_ready()
    scene.check_nothing_is_lost()


@pytest.fixture(scope="module")
def large(scenes):
    """Large headers fill two tables of the last level."""
    scene = scenes(1)
    for turn in range(20):  # each stop writes a table, and four are merged
        client = scene.victim.client()
        for key in (f"{number:04}" for number in range(100 + turn % 4, 1000, 4)):
            header = base64.b64encode(content(key, 22_500)).decode()
            scene.put(client, key, 1, {"content-disposition": header})
        assert scene.victim.stop() == 0
        compacted = [table.is_compacted() for table in tables_in(scene.victim, "metadata")]
        if compacted.count(True) == 2 and compacted.count(False) < 4:
            return scene.save()
        scene.victim.start()
    raise AssertionError("the last level never had two tables")


@pytest.mark.full
@pytest.mark.parametrize("when", WHEN)
@pytest.mark.parametrize("kind", [kind for kind in KINDS if kind != "erased-ranges"])  # it has none
def test_the_second_table_of_a_level(large, tmp_path, kind, when):
    _, second = (table for table in large.tables["metadata"] if table.is_compacted())
    large.start_with(second, kind, when)
    node, backup = large.victim, tmp_path / "backup"
    has_backup = node.verb("backup-metadata", backup).returncode == 0
    if not has_backup:
        wait_for("an alarm", lambda: "metadata_damaged" in node.verb("status", "-json").stdout)
    large.check_nothing_is_lost()
    if has_backup:
        shutil.rmtree(f"{node.data_dir}/meta")
        run = node.verb("recover", "-from", backup, "-force")
        assert run.returncode == 0, run.stderr
        node.start()
        assert large.is_whole()
