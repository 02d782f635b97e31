"""The wire between a follower and the leader is cut, and all others work."""

import concurrent.futures

from s3_client import Client
from wired_cluster import wired_cluster

from cluster import wait_for

TOLD = "this node reaches most voters, but not the leader"


def test_it_says_that_only_the_leader_is_out_of_reach(tmp_path):
    with wired_cluster(tmp_path) as cluster:
        leader, follower = cluster.leader(), cluster.followers()[0]

        follower.run("ip", "link", "set", leader.name, "down")
        why = f"{TOLD}: no answer from node {leader.name}"
        wait_for(follower.log, lambda: why in follower.get(follower.admin_port, "/readyz"))
        told = follower.verb("status").stdout
        assert f"CRITICAL: {why}" in told and "too few" not in told, told
        # Each of these waits some seconds for a leader.
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            signed = Client(follower.port).sign("GET", "/", {}, {}, "UNSIGNED-PAYLOAD")
            answer = pool.submit(follower.get, follower.port, *signed)
            verbs = [["token"], ["can-stop", "-node", leader.name], ["user", "list"]]
            for run in pool.map(lambda verb: follower.verb(*verb), verbs):
                assert run.returncode == 1 and why in run.stdout + run.stderr, run
            assert "but not the leader" in answer.result()
