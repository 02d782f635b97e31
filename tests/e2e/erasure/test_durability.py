"""What survives more failures, in status and in the metrics of every node; can-stop for a zone."""

import glob
import os
import urllib.request

import pytest

from cluster import Cluster, counts_of, wait_for

SMALL, LARGE = 1_000, 200_000  # bytes: copied, and cut
EACH = 8


class InThreeZones(Cluster):
    def new_node(self, name=None):
        node = super().new_node(name)
        node.zone = "abc"[(self.made - 1) % 3]
        node.flags = ["-zone", node.zone]
        return node


def put(node, label, size):
    client = node.client(60)
    for i in range(EACH):
        assert client.request("PUT", f"/data/{label}{i}", body=b"x" * size)[0] == 200


def metrics(node):
    with urllib.request.urlopen(
        f"http://127.0.0.1:{node.admin_port}/metrics", timeout=30
    ) as answer:
        lines = answer.read().decode().splitlines()
    return {
        line.rpartition(" ")[0]: float(line.rpartition(" ")[2])
        for line in lines
        if not line.startswith("#")
    }


def wait_objects(cluster, nodes, zones, unreadable=0):
    """Until status and all metrics say that so many objects survive 0, 1 and 2 more failures."""
    told = []

    def by_status():
        counts = counts_of(cluster.any())
        rows = [
            [amount["objects"] for amount in counts[kind]["survives"]]
            for kind in ("nodes", "zones")
        ]
        return [*rows, counts["unreadable"]["objects"]]

    def by_metrics(node):
        found = metrics(node)
        series = 'hamster_durability_objects{{domain="{}",survives="{}"}}'
        rows = [[found.get(series.format(kind, i)) for i in range(3)] for kind in ("node", "zone")]
        return [*rows, found.get("hamster_unreadable_objects")]

    def agree():
        told[:] = [by_status(), *map(by_metrics, cluster.running())]
        return all(one == [nodes, zones, unreadable] for one in told)

    wait_for(lambda: f"{nodes}, {zones} and {unreadable} unreadable: {told}", agree)


def test_a_lone_node_survives_nothing_and_counts_again_after_a_restart(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        node = cluster.any()
        assert node.client().request("PUT", "/data")[0] == 200
        put(node, "small", SMALL)
        assert node.client().request("DELETE", "/data/small0")[0] == 204
        assert counts_of(node)["nodes"]["survives"][0] == {
            "objects": EACH - 1,
            "bytes": (EACH - 1) * SMALL,
        }
        node.kill()
        node.start()
        wait_objects(cluster, nodes=[EACH - 1, 0, 0], zones=[EACH - 1, 0, 0])
        assert metrics(node)['hamster_durability_planned_failures{domain="node"}'] == 0
        for flags in ([], ["-node", "n1", "-zone", "a"], ["-host", ""]):
            assert node.verb("can-stop", *flags).returncode == 2, flags


@pytest.mark.full
def test_a_zone_is_stopped_and_then_a_disk_comes_back_empty(tmp_path):
    with InThreeZones(tmp_path, 6) as cluster:
        cluster.wait_profile("4+2", limit_s=300)
        first = cluster.any()
        assert first.client().request("PUT", "/data")[0] == 200
        put(first, "large", LARGE)
        wait_objects(
            cluster, nodes=[0, 0, EACH], zones=[0, EACH, 0]
        )  # a zone has two of six shards
        counts = counts_of(first)
        assert [counts[kind]["planned"] for kind in ("nodes", "hosts", "zones")] == [2, 0, 1]
        assert counts["hosts"]["survives"][0]["bytes"] == EACH * LARGE
        assert "SURVIVES THE LOSS OF" in first.verb("status").stdout

        members = cluster.members()
        run = first.verb("can-stop", "-host", members["n1"]["host"])
        assert run.returncode == 1 and "only 0 of 5 voters" in run.stdout, run
        run = cluster.followers()[0].verb("can-stop", "-zone", "d")
        assert run.returncode == 1 and "no zone is called d; there are: a b c" in run.stderr, run

        # The zone with only one voter, so that a third node can go.
        wait_for(
            "that zone a can be stopped",
            lambda: first.verb("can-stop", "-zone", "a", "-dry-run").returncode == 0,
        )
        zone = next(m["zone"] for m in cluster.members().values() if m["role"] == "learner")
        stopped = [node for node in cluster.nodes if node.zone == zone]
        answer = first.json("can-stop", "-zone", zone)
        assert answer["can_stop"] and answer["nodes"] == [node.name for node in stopped]
        for node in stopped:
            node.kill()
        wait_objects(cluster, nodes=[EACH, 0, 0], zones=[EACH, 0, 0])
        left = cluster.any()
        assert left.verb("can-stop", "-zone", left.zone).returncode == 1
        assert left.client(60).request("GET", "/data/large0")[2] == b"x" * LARGE

        # Its shards cannot be restored while the zone is down.
        emptied = cluster.followers()[0]
        emptied.kill()
        for path in glob.glob(os.path.join(emptied.data_dir, "shards", "segments", "*")):
            os.unlink(path)
        emptied.start("-accept-lost-segments")
        wait_objects(cluster, nodes=[0, 0, 0], zones=[0, 0, 0], unreadable=EACH)
        assert f"Cannot be read now: 1.5 MiB in {EACH} objects" in emptied.verb("status").stdout

        put(emptied, "meanwhile", SMALL)  # each as two or three copies
        survives = [amount["objects"] for amount in counts_of(emptied)["nodes"]["survives"]]
        assert survives[0] == 0 and sum(survives) == EACH

        for node in stopped:
            node.start()
        wait_for(
            "that everything survives two nodes again",
            lambda: counts_of(emptied)["nodes"]["survives"][2]["objects"] == 2 * EACH,
        )
