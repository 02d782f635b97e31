"""Mistakes in how members are run: each is named in `status` on all nodes, and in the log."""

import re
import shutil

import pytest
from marks import only_full

from cluster import Cluster, Node, wait_for


@pytest.fixture
def three(tmp_path):
    with Cluster(tmp_path) as cluster:
        yield cluster


def notes(node):
    cluster = (node.status() or {}).get("cluster") or {}
    return "; ".join(cluster.get("notes", [cluster.get("error", "no status")]))


def all_say(nodes, text):
    for node in nodes:
        wait_for(
            lambda n=node: f"{text}: {n.name} says {notes(n)}", lambda n=node: text in notes(n)
        )


def nobody_says(nodes, text):
    for node in nodes:
        wait_for(
            lambda n=node: f"no {text}: {n.name} says {notes(n)}",
            lambda n=node: n.members() and text not in notes(n),
        )


def test_a_new_cluster_in_the_place_of_a_member(three):
    """The data directory of a member is not mounted, and somebody runs `hamster init`: clients get
    nothing there, and `status` names the way back."""
    lost = three.nodes[2]
    assert lost.client().request("PUT", "/bucket")[0] == 200
    lost.kill()
    others = [node for node in three.nodes if node is not lost]
    wrong = Node(three.home, "wrong", lost.listen_port, lost.port)
    wrong.init()
    wrong.start(wait=False)

    def not_ready():
        return (wrong.status() or {}).get("not_ready") or ""

    try:
        wait_for(
            lambda: f"it is named: {not_ready()}",
            lambda: f"looks for its node {lost.name} at" in not_ready(),
        )
        status, _, body = wrong.client().request("PUT", "/other-bucket")
        assert status == 503 and b"Another cluster looks for" in body
        assert b"other-bucket" not in others[0].client().request("GET", "/")[2]
    finally:
        wrong.close()
    lost.start()  # the directory is mounted again
    three.wait_voters(3)
    assert lost.client().request("HEAD", "/bucket")[0] == 200


@pytest.mark.parametrize("leads, splits", [(True, True), *only_full((False, False), (True, False))])
def test_a_member_that_runs_twice(three, leads, splits):
    """The second process uses a copy of the data directory, as on another machine. It `splits` the
    followers if one has lost a connection to the member before: it talks to the copy."""
    node = three.followers()[0]
    others = [n for n in three.nodes if n is not node]
    if splits:
        node.json("transfer-leadership", "-to", node.name)
    assert node.stop() == 0
    copy = Node(three.home, "copy")
    # Else it would call its original, and keep apart.
    as_if_cloned = shutil.ignore_patterns("admin.sock", "disk.birth", "cluster.acquaintances")
    shutil.copytree(node.data_dir, copy.data_dir, ignore=as_if_cloned)
    node.start()
    three.wait_voters(3)
    if leads:
        node.json("transfer-leadership", "-to", node.name)
    if splits:
        assert others[0].stop() == 0
        others[0].start()
        three.wait_voters(3)
    assert "twice" not in notes(node)
    both = {node.listen, copy.listen}

    def places(asked):
        listed = (asked.members() or {}).get(node.name, {}).get("address")
        return {listed, *re.findall(r"(?:also|leads) at ([\d.:]+\d)", notes(asked))} - {None}

    def teller():
        """The copy is from the past, which costs an election. If the member leads again, the
        follower that hears both of its processes."""
        leader = three.leader(of=others[0])
        return others[1] if leader is node else leader

    try:
        copy.start("-listen", copy.listen, wait=False)
        all_say(others, f"{node.name} runs twice, also at ")
        wait_for("the alarm", lambda: "node_runs_twice" in others[0].verb("status").stdout)
        # Only one of the two has a leader, and it may be either of them.
        all_say([node, copy], "runs twice")
        for other in others:
            wait_for("both addresses are in status", lambda o=other: places(o) == both)
        for process in (node, copy):
            wait_for("its log says so", lambda p=process: "this node runs twice" in p.log())
        if splits:
            wait_for("so does another node's", lambda: f"{node.name} runs twice" in teller().log())
    finally:
        copy.close()
    nobody_says(others, "twice")


def test_a_node_with_another_key_pair_of_root(three):
    odd = three.followers()[0]
    assert "key pair" not in notes(odd)
    assert odd.stop() == 0
    odd.prefix = ["env", "HAMSTER_SECRET_ACCESS_KEY=not-that-secret"]
    odd.start()
    all_say(three.nodes, f"{odd.name} has another key pair of root than the other nodes")
    assert "this node has another key pair of root than the leader" in odd.log()
    shown = odd.verb("status").stdout
    assert "root_key_differs" in shown and shown.count("another key pair") == 1, shown
    assert not any("that-secret" in node.log() for node in three.nodes)
    assert odd.stop() == 0
    odd.prefix = []
    odd.start()
    nobody_says(three.nodes, "key pair")
