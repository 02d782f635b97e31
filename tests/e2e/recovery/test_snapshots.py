"""Machines are set back to snapshots of their disks, and start before anybody can intervene."""

import os
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from marks import only_full

from cluster import Cluster, all_there, counts_of, wait_for


@pytest.fixture
def three(tmp_path):
    with Cluster(tmp_path) as cluster:
        cluster.wait_profile("2+1")
        assert cluster.any().client().request("PUT", "/bucket")[0] == 200
        yield cluster


def take_snapshot(cluster, node):
    node.signal(signal.SIGSTOP)
    subprocess.run(["cp", "-a", node.data_dir, node.data_dir + ".snapshot"], check=True)
    node.signal(signal.SIGCONT)
    cluster.wait_voters(3)


def set_back(node):
    node.close()
    shutil.rmtree(node.data_dir)
    os.rename(node.data_dir + ".snapshot", node.data_dir)


def put(node, prefix, size=300_000):
    stored = {f"/bucket/{prefix}{i}": os.urandom(size) for i in range(6)}
    for path, body in stored.items():
        assert node.client().request("PUT", path, body=body)[0] == 200
    return stored


def start(*nodes):
    for node in nodes:
        node.start(wait=False)
    for node in nodes:
        node.wait_ready()


def lead_once(cluster, node):
    """So it has heard how far both others are."""
    node.json("transfer-leadership", "-to", node.name)
    cluster.wait_voters(3)


def alarms(node):
    return {(alarm["name"], alarm["subject"]) for alarm in (node.status() or {}).get("alarms", [])}


def wait_alarm(node, name, subject):
    wait_for(
        lambda: f"{name} of {subject}: {alarms(node)}", lambda: (name, subject) in alarms(node)
    )


@pytest.mark.parametrize("led", [False, *only_full(True)])
def test_one_node_catches_up_before_another_may_stop(three, led):
    old = three.leader() if led else three.followers()[0]
    asked, third = (node for node in three.nodes if node is not old)
    take_snapshot(three, old)
    stored = put(asked, "later")
    lead_once(three, asked)
    set_back(old)
    old.start(wait=False)
    wait_for("a yes", lambda: asked.verb("can-stop", "-node", third.name).returncode == 0)
    third.kill()
    three.wait_voters(2, of=asked)
    all_there(asked, stored)
    put(asked, "last")
    wait_alarm(asked, "node_was_set_back", old.name)
    assert asked.members()[asked.name]["vitals"]["set_back"] == ""


@pytest.mark.full
@pytest.mark.parametrize("comes_back", [True, False])
def test_it_makes_no_majority_with_a_node_that_is_behind(three, comes_back):
    old, behind, ahead = three.nodes
    take_snapshot(three, old)
    put(ahead, "later")
    lead_once(three, behind)
    assert behind.stop() == 0
    three.wait_voters(2)
    stored = put(ahead, "last", size=0)
    ahead.kill()
    set_back(old)
    behind.start(wait=False)
    old.start(wait=False)
    wait_alarm(old, "node_set_back", old.name)
    wait_alarm(behind, "node_set_back", "")
    old.kill()
    old.start(wait=False)
    wait_alarm(old, "node_set_back", old.name)
    assert behind.client().request("GET", "/bucket/last0")[0] == 503
    wait_for("the cause", lambda: "was set back in time" in behind.verb("status", "-check").stdout)
    if comes_back:
        ahead.start()
        wait_alarm(behind, "node_was_set_back", old.name)
        all_there(behind, stored)
        assert counts_of(behind)["unreadable"]["objects"] == 0
    else:
        assert behind.stop() == 0
        assert behind.verb("recover", "-force").returncode == 0
        behind.start()

        # It is degraded from the moment it misses the shards that only the lost node could give.
        def votes_again():
            member = (behind.members() or {}).get(old.name, {})
            return member.get("role") == "voter" and member["lag"] == 0

        wait_for(old.log, votes_again)


@pytest.mark.full
def test_two_nodes_follow_the_third(three):
    first, second, third = three.nodes
    take_snapshot(three, first)
    take_snapshot(three, second)
    stored = put(third, "later", size=0)
    lead_once(three, third)
    set_back(first)
    set_back(second)
    start(first, second)
    for node in (first, second):
        wait_alarm(third, "node_was_set_back", node.name)
        all_there(node, stored)


@pytest.mark.full
def test_all_nodes_from_different_moments(three):
    stored = put(three.any(), "before")
    for node in three.nodes:
        stored |= put(node, node.name, size=0)
        lead_once(three, node)
        assert node.stop() == 0
        subprocess.run(["cp", "-a", node.data_dir, node.data_dir + ".snapshot"], check=True)
        node.start()
        three.wait_voters(3)
    three.close()
    for node in three.nodes:
        set_back(node)
    start(*three.nodes)
    for node in three.nodes:
        all_there(node, stored)


@pytest.mark.full
@pytest.mark.parametrize(
    "keeps_third, restarts, has_log",
    [(True, False, True), (False, True, True), (False, True, False)],
)
def test_two_that_went_on_do_not_overwrite_the_third(three, keeps_third, restarts, has_log):
    """The snapshots are of stopped machines, so both histories have entries of the same terms."""
    first, second, third = three.nodes
    three.close()
    for node in (first, second):
        subprocess.run(["cp", "-a", node.data_dir, node.data_dir + ".snapshot"], check=True)
    start(*three.nodes)
    of_third = put(third, "third", size=0)
    lead_once(three, third)
    first.kill()
    second.kill()
    assert third.stop() == 0
    set_back(first)
    set_back(second)
    start(first, second)
    of_two = put(first, "two", size=0) | put(first, "more", size=0)
    if restarts:
        for node in (first, second, first):
            assert node.stop() == 0
            node.start()
    if not has_log:  # only its store has the chain
        shutil.rmtree(os.path.join(third.data_dir, "meta", "log"))
    third.start(wait=False)
    wait_alarm(third, "histories_differ", third.name)
    wait_alarm(first, "histories_differ", first.name)
    all_there(first, of_two)
    assert third.stop() == 0
    if keeps_third:
        assert first.stop() == 0 and second.stop() == 0
        assert third.verb("recover", "-force").returncode == 0
        start(*three.nodes)
    else:
        assert third.verb("recover", "-rejoin", "-force").returncode == 0
        third.start()
    three.wait_voters(3)
    for node in three.nodes:
        all_there(node, of_third if keeps_third else of_two)
    wait_for("no alarm", lambda: "histories_differ" not in dict(alarms(first)))


def drop_logs(first, second):
    """Writes until their logs have no entry from before. A leader would keep its log longer."""
    files = {node: list(Path(node.data_dir).glob("meta/log/*.wal")) for node in (first, second)}
    path, headers = "/bucket/" + "k" * 1000, {"x-amz-meta-a": "a" * 2000}
    for leader, follower in (first, second), (second, first):
        leader.json("transfer-leadership", "-to", leader.name)
        client = leader.client()
        for _ in range(10_000):
            if not any(file.exists() for file in files[follower]):
                break
            client.request("PUT", path, headers=headers)
        else:
            pytest.fail(f"{follower.name} keeps its log")


def chains_of(node):
    return list(Path(node.data_dir).glob("meta/chains/*"))


@pytest.mark.full
def test_two_that_dropped_their_logs_and_runs_do_not_overwrite_the_third(three):
    first, second, third = three.nodes
    take_snapshot(three, first)
    take_snapshot(three, second)
    of_third = put(third, "third", size=0)
    lead_once(three, third)
    first.kill()
    second.kill()
    assert third.stop() == 0
    set_back(first)
    set_back(second)
    start(first, second)
    drop_logs(first, second)
    assert first.stop() == 0 and second.stop() == 0
    for node in (first, second):
        os.remove(Path(node.data_dir, "cluster.witness"))
    for path in chains_of(first):  # it gets them from the other one
        path.unlink()
    start(first, second)
    third.start(wait=False)
    wait_alarm(third, "histories_differ", third.name)
    for node in (first, second):
        wait_alarm(node, "histories_differ", node.name)
    for node in three.nodes:
        assert node.stop() == 0
    assert third.verb("recover", "-force").returncode == 0
    all_there(third.start(), of_third)


@pytest.mark.full
def test_a_node_that_was_only_away_gets_a_snapshot(three):
    first, second, third = three.nodes
    third.kill()
    three.wait_voters(2)
    stored = put(first, "while", size=0)
    drop_logs(first, second)
    assert chains_of(first) and chains_of(second)
    third.start()
    three.wait_voters(3)
    all_there(third, stored)
    assert "installed a snapshot" in third.log()
    wait_for("no chains", lambda: not any(map(chains_of, three.nodes)))
