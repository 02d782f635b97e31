"""Nodes of the last release are upgraded as docs/guides/upgrades.md says, one at a time, go back once, and are upgraded
again. Clients go on meanwhile, and nothing is lost or changed."""
import os
import subprocess
from pathlib import Path

import pytest
from cluster import BINARY, Cluster, Node, hamster, wait_for
from declaring import applied, refused
from every_kind import EveryKind, ask, ask_list
from hamster_process import ROOT
from s3_client import Client
from steady_load import SteadyClient
from tables import STORES, folder_of, tables_in

RELEASE = "4c1e2eb"
LAST_RELEASE = "5178cd9"
LAST_RELEASE_LEVEL = 19
WITH_ROCKSDB_7 = "8edd5ea"  # the last such release
WITHOUT_WEBSITES = "9622061"  # likewise
LEVEL = 21  # that the cluster rises to
CLIENTS = 4

# The release knows no HAMSTER_TEST_SETTINGS, and all nodes need the same timers.
pytestmark = [pytest.mark.full, pytest.mark.long, pytest.mark.usefixtures("defaults")]


def binary_of(commit):
    """The binary of that release. Other tests run while it is built, and come first."""
    script = os.path.join(ROOT, "scripts", "released")
    run = subprocess.run(["nice", script, commit], stdout=subprocess.PIPE, text=True)
    if run.returncode == 3:
        pytest.skip(f"this clone is shallow: without {commit} in its history there is nothing to upgrade from")
    assert run.returncode == 0, f"there is no binary of {commit}: see above"
    return os.path.join(ROOT, run.stdout.strip())


@pytest.fixture(scope="module")
def released():
    return binary_of(RELEASE)


class Upgrade:
    """A cluster of the release with objects of every kind of two users, and clients that go on."""

    def __init__(self, cluster, tells_all=False):
        """`tells_all`: the release reports all that `can-stop` checks."""
        self.cluster = cluster
        self.tells_all = tells_all
        cluster.wait_profile("2+1")
        made = cluster.nodes[1].json("user", "create", "anna")
        self.keys = {"roots": (), "anns": (made["access_key_id"], made["secret_access_key"])}
        self.kinds = {bucket: EveryKind(self.client(cluster.nodes[0], bucket), bucket) for bucket in self.keys}
        for bucket in ("empty", "load"):
            ask(cluster.nodes[0].client(), "PUT", f"/{bucket}")
        self.before = self.all_told(cluster.nodes[0])
        self.load = [SteadyClient(cluster.nodes, "load", number) for number in range(CLIENTS)]
        for client in self.load:
            client.start()

    def client(self, node, bucket):
        """Of the user who owns the bucket."""
        return Client(node.port, *self.keys[bucket], timeout=60)

    def all_told(self, node):
        """What the node answers about all that was there before the first upgrade."""
        told = {bucket: kinds.check(self.client(node, bucket)) for bucket, kinds in self.kinds.items()}
        told["buckets"] = ask_list(node.client(), "/")
        assert self.client(node, "anns").request("GET", "/roots")[0] == 403
        return told

    def accept_new_buckets(self):
        self.before["buckets"] = ask_list(self.cluster.nodes[0].client(), "/")

    def requests(self):
        return sum(client.client.requests for client in self.load)

    def roll(self, binary, may_change=lambda node: True):
        """Each node is stopped when the others say that it can be, and goes on with this binary."""
        for number, node in enumerate(self.cluster.nodes):
            asked = self.cluster.nodes[number - 1]
            answer = self.wait_can_stop(node, asked)
            if asked.binary == BINARY:
                stay = {other.binary for other in self.cluster.nodes if other is not node}
                assert ("Not checked: " in answer) == (stay != {BINARY} and not self.tells_all), answer
            assert node.stop() == 0, node.log()
            if may_change(node):
                node.binary = binary
            node.start()
        first, second, *_ = self.cluster.nodes
        self.wait_can_stop(first, second, *(["-dry-run"] if second.binary == BINARY else []))
        for node in self.cluster.nodes:
            assert self.all_told(node) == self.before, node.name
        assert not any(client.problem for client in self.load), [client.problem for client in self.load]

    @staticmethod
    def wait_can_stop(node, asked, *flags):
        told = []
        def can_stop():
            run = asked.verb("can-stop", "-node", node.name, *flags)
            told.append(run.stdout + run.stderr)
            return run.returncode == 0
        wait_for(lambda: f"{node.name} can be stopped: {told[-1]}", can_stop)
        return told[-1]

    def finish(self):
        """The clients stop, and uploads that began on the release get their last part. Through every node there
        is all that was acknowledged."""
        for client in self.load:
            client.finish()
        asked = [client.client for client in self.load]
        print(f"\n{sum(a.requests for a in asked)} requests, {sum(a.repeated for a in asked)} sent again, the longest "
              f"took {max(a.longest_s for a in asked):.2f} s; {sum(len(c.stored) for c in self.load)} objects are left")
        for bucket, kinds in self.kinds.items():
            kinds.finish_upload(self.client(self.cluster.nodes[0], bucket))
        for node in self.cluster.nodes:
            told = self.all_told(node)
            for bucket in self.kinds:
                changed = {what for what, answer in self.before[bucket].items() if told[bucket].get(what) != answer}
                assert all(what.startswith("list") for what in changed), (node.name, changed)
            for client in self.load:
                client.check_all(node)
            assert node.status()["contradictions"]["count"] == 0


def hold_level(node, *extra):
    """By today's binary, whatever runs on the node."""
    run = hamster("hold-level", *extra, "-data-dir", node.data_dir)
    assert run.returncode == 0, run.stderr


def wait_level(node, level):
    wait_for(f"level {level} on {node.name}", lambda: (node.status() or {}).get("level") == level)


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
