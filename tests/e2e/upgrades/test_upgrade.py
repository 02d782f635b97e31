"""Nodes of the last release are upgraded as docs/guides/upgrades.md says, one at a time, go back once, and are upgraded
again. Clients go on meanwhile, and nothing is lost or changed."""
import os
from pathlib import Path

import pytest
from cluster import BINARY, Cluster, Node, wait_for
from declaring import applied, refused
from earlier_releases import (LAST_RELEASE, LAST_RELEASE_LEVEL, LEVEL, RELEASE, WITH_ROCKSDB_7, WITHOUT_WEBSITES,
                              Upgrade, binary_of, hold_level, wait_level)
from every_kind import EveryKind, ask
from steady_load import SteadyClient
from tables import STORES, folder_of, tables_in

# The release knows no HAMSTER_TEST_SETTINGS, and all nodes need the same timers.
pytestmark = [pytest.mark.full, pytest.mark.long, pytest.mark.usefixtures("defaults")]


@pytest.fixture(scope="module")
def released():
    return binary_of(RELEASE)


def put_latin1(node):
    """What the release cannot read, and stops at for good."""
    headers = {"content-disposition": 'attachment; filename="caf\xe9.txt"'}
    return node.client().request("PUT", "/empty/latin1", headers=headers)[0]


def enable_versions(node):
    """The release would overwrite versions as if there were only one."""
    body = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
    return node.client().request("PUT", "/empty", {"versioning": ""}, body=body)[0]


def put_encrypted(node):
    """The release would give out what it cannot decrypt."""
    headers = {"x-amz-server-side-encryption": "AES256"}
    return node.client().request("PUT", "/empty/encrypted", headers=headers, body=b"secret")[0]


def protect_old_data(node, other):
    """The undo window keeps an object that the release wrote, and a restore brings it back."""
    node.json("protect", "guarded", "-days", 30)
    then = node.json("status")["time"]
    wait_for("the clock", lambda: node.json("status")["time"] > then)
    client = other.client()
    assert client.request("PUT", "/guarded/old", body=b"bad")[0] == 200
    assert client.request("DELETE", "/guarded/old", {"versionId": "null"})[0] == 403
    assert node.json("restore", "guarded", "-to", then, "-force")["exact"]
    assert client.request("GET", "/guarded/old")[2] == b"old"


def files_below(directory):
    """No write goes unseen in it."""
    paths = [os.path.join(folder, name) for folder, folders, names in os.walk(directory) for name in folders + names]
    return {path: (os.stat(path).st_ino, os.stat(path).st_size, os.stat(path).st_mtime_ns) for path in paths}


def try_to_go_back(node, released):
    """The release refuses the directory and changes nothing, and today's binary goes on with it."""
    assert node.stop() == 0
    before = files_below(node.data_dir)
    node.binary = released
    assert node.start(wait=False).wait_end() == 1
    assert "written by a newer hamster" in node.log()
    assert files_below(node.data_dir) == before
    node.binary = BINARY
    node.start()


def test_nodes_are_upgraded_under_load(released, tmp_path):
    with Cluster(tmp_path, binary=released) as cluster:
        upgrade = Upgrade(cluster)
        n1, n2, n3 = cluster.nodes
        for path in "/guarded", "/guarded/old":
            assert n1.client().request("PUT", path, body=b"old" if path.endswith("old") else b"")[0] == 200
        upgrade.accept_new_buckets()
        hold_level(n2)
        for binary in (BINARY, released, BINARY):
            upgrade.roll(binary)
        assert [node.status()["level"] for node in cluster.nodes] == [1, 1, 1]
        assert put_latin1(n1) == enable_versions(n2) == put_encrypted(n3) == 503
        for line in "protect guarded -days 30", "erase guarded -all -force":
            run = n1.verb(*line.split())
            assert run.returncode == 1 and "needs level 20" in run.stderr and "upgrade all nodes" in run.stderr, run

        hold_level(n2, "-off")
        for node in cluster.nodes:
            wait_level(node, LEVEL)
        assert put_latin1(n1) == enable_versions(n2) == put_encrypted(n3) == 200
        protect_old_data(n1, n2)
        upgrade.wait_can_stop(n3, n1)
        try_to_go_back(n3, released)
        upgrade.wait_can_stop(n1, n3)
        upgrade.finish()


@pytest.mark.parametrize("release", [WITHOUT_WEBSITES, LAST_RELEASE, "41a0d2d"])
def test_a_cluster_of_a_late_release_goes_forth_and_back(tmp_path, release):
    old = binary_of(release)
    with Cluster(tmp_path, binary=old) as cluster:
        upgrade = Upgrade(cluster, tells_all=True)
        if cluster.nodes[0].status()["level"] < LEVEL:
            hold_level(cluster.nodes[0])
        for binary in (BINARY, old, BINARY):
            upgrade.roll(binary)
        upgrade.finish()


def test_a_cluster_rolls_from_the_first_release_through_the_last_to_this_one(released, tmp_path):
    with Cluster(tmp_path, binary=released) as cluster:
        upgrade = Upgrade(cluster)
        upgrade.roll(binary_of(LAST_RELEASE))
        for node in cluster.nodes:
            wait_level(node, LAST_RELEASE_LEVEL)
        upgrade.tells_all = True
        upgrade.roll(BINARY)
        for node in cluster.nodes:
            wait_level(node, LEVEL)
        upgrade.finish()


def test_websites_and_compression_wait_for_the_last_node(tmp_path: Path) -> None:
    website = b"<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument></WebsiteConfiguration>"
    file = {"buckets": {"empty": {"website": {"index": "b"}, "compression": True}}}
    with Cluster(tmp_path, binary=binary_of(WITHOUT_WEBSITES)) as cluster:
        upgrade = Upgrade(cluster, tells_all=True)
        n1, _, n3 = cluster.nodes
        upgrade.roll(BINARY, lambda node: node is not n3)
        assert n1.client().request("PUT", "/empty", {"website": ""}, body=website)[0] == 503
        for line in "compress on", "compress empty off", "publish empty -force":
            run = n1.verb(*line.split())
            assert run.returncode == 1 and "level 18" in run.stderr, run
        assert n3.client().request("GET", "/empty", {"policy": ""})[0] == 404
        assert "level 18" in refused(n1, file)
        assert applied(n1, n1.verb("export").stdout.split("buckets:\n")[0]) == {}

        upgrade.roll(BINARY)
        wait_level(n1, LEVEL)
        assert n1.client().request("PUT", "/empty", {"website": ""}, body=website)[0] == 200
        assert applied(n1, file)
        n1.json("compress", "on")  # also for the last parts of the uploads that the release began
        assert n1.client().request("PUT", "/empty/text", body=website * 9000)[0] == 200
        assert n3.client().request("GET", "/empty/text")[2] == website * 9000
        wait_for("bytes are saved", lambda: n3.json("usage").get("compressed", {}).get("saved_bytes"))
        upgrade.finish()


def test_a_node_alone_goes_back_while_it_holds_the_level(released, tmp_path):
    node = Node(tmp_path, "n1")
    node.binary = released
    try:
        node.init().start()
        kinds = EveryKind(node.client(), "kept")
        before = kinds.check(node.client())
        hold_level(node)
        for binary in (BINARY, released, BINARY):
            assert node.stop() == 0
            node.binary = binary
            node.start()
            assert kinds.check(node.client()) == before
        assert node.status()["level"] == 1
        hold_level(node, "-off")
        wait_level(node, LEVEL)
        try_to_go_back(node, released)
        assert kinds.check(node.client()) == before
    finally:
        node.close()


class StoreWatch:
    """Looks at the stores of each node that has stopped. They must stay the same ones: a node that cannot open a store
    makes a new one, and its clients notice nothing."""

    def __init__(self):
        self.identities = {}

    def has_own_tables(self, node):
        """Whether each store has a table that the node's binary has flushed, and one that it has compacted."""
        for sign in ("is damaged", "Corruption", "receiving a snapshot"):
            assert sign not in node.log(), node.log()
        for store in STORES:
            identity = (folder_of(node, store) / "IDENTITY").read_text()
            assert self.identities.setdefault((node.name, store), identity) == identity, node.log()
        is_old = node.binary != BINARY
        return all({table.is_compacted() for table in tables_in(node, store) if table.is_of_rocksdb_7() == is_old}
                   == {False, True} for store in STORES)


def forth_and_back(nodes, old, roll):
    """A node is restarted until it has tables for the other binary: each stop flushes one, and four are compacted."""
    hold_level(nodes[0])
    watch = StoreWatch()
    for binary in (BINARY, old, BINARY):
        for _ in range(20):
            if any(node.binary != binary for node in nodes):
                roll(binary, watch.has_own_tables)
        assert all(node.binary == binary for node in nodes)
    roll(BINARY, watch.has_own_tables)


def test_a_cluster_goes_back_to_rocksdb_7(tmp_path):
    old = binary_of(WITH_ROCKSDB_7)
    with Cluster(tmp_path, binary=old) as cluster:
        upgrade = Upgrade(cluster)
        forth_and_back(cluster.nodes, old, upgrade.roll)
        upgrade.finish()


def test_a_node_alone_goes_back_to_rocksdb_7(tmp_path):
    old = binary_of(WITH_ROCKSDB_7)
    with Cluster(tmp_path, 1, binary=old) as cluster:
        node = cluster.nodes[0]
        ask(node.client(), "PUT", "/load")
        load = SteadyClient([node], "load", 0)

        def restart(binary, may_change):
            for step in [load.put, load.put, load.delete] * 20:
                step()
            assert node.stop() == 0
            if may_change(node):
                node.binary = binary
            load.check_all(node.start())

        forth_and_back([node], old, restart)
