"""The disk of the leader hangs: the others go on without it, and it takes part again afterwards."""

import pytest
from bodies import content
from own_disk import can_make_disks, frozen, own_disk
from steady_load import PatientClient

from cluster import Cluster, all_there, wait_for


@pytest.fixture
def disk(tmp_path):
    if not can_make_disks():
        pytest.skip("a file system that can be frozen needs root and a loop device")
    mount = str(tmp_path / "n1")
    with own_disk(mount, "2G"):
        yield mount


def test_writes_go_on_while_the_disk_of_the_leader_hangs(tmp_path, disk):
    with Cluster(tmp_path) as cluster:
        cluster.wait_profile("2+1")
        hung, *others = cluster.nodes
        if cluster.leader() is not hung:
            hung.json("transfer-leadership", "-to", hung.name)
        client = PatientClient(others, 0)
        assert client.request("PUT", "/bucket")[0] == 200
        stored = {}
        with frozen(disk):
            for number, size in enumerate([1_000_000, 1000, 8_000_000] * 4):
                path = f"/bucket/{number}"
                stored[path] = content(path, size)
                assert client.request("PUT", path, body=stored[path])[0] == 200
            logs = "".join(node.log() for node in others)
            assert "on node n1: its disk hangs" in logs, logs
            assert "on node n1: no answer" not in logs, logs  # the deadline of a request
            assert cluster.leader(others[0]) is not hung
            for node in others:
                all_there(node, stored)
            answer = others[0].verb("can-stop", "-node", "n3")
            assert "accepts no new data: its disk hangs" in answer.stdout, answer
            assert hung.client(30).request("GET", "/bucket/0")[0] == 503
            wait_for(hung.log, lambda: "the disk of this node hangs" in hung.log())
        cluster.wait_voters(3)
        cluster.wait_redundant()
        others[0].kill()
        wait_for("a leader", lambda: hung.client().request("GET", "/")[0] == 200)
        all_there(hung, stored)
