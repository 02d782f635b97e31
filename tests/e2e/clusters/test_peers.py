"""Nodes with one list of peers form a cluster by themselves. Names under .localhost need no name
server; test_chart_pods.py has one."""

import os
import shutil
import urllib.error
import urllib.request

import pytest
from hamster_process import MORE_ENVIRONMENT
from peer_lists import SECRET, address, start_by_name

from cluster import Cluster, Node, all_there, wait_for


def admin_answer(node, path):
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}{path}", timeout=10) as got:
            return got.status, got.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except OSError:
        return None, ""


def wait_until_it_says(node, text):
    wait_for(
        lambda: f"{text!r} from {node.name}:\n{node.log()}",
        lambda: text in admin_answer(node, "/readyz")[1],
    )


def members(node):
    return wait_for("the members", node.members)


def has_store(node):
    return os.path.exists(os.path.join(node.data_dir, "hamster.format"))


@pytest.fixture
def nodes(tmp_path):
    made = [Node(tmp_path, name) for name in "abcd"]
    yield made
    for node in made:
        node.close()


def test_all_are_needed_to_found_and_an_empty_one_takes_its_old_place(nodes):
    a, b, c, late = nodes
    peers = [c, a, b]
    start_by_name(a, peers, "-buckets", "photos")
    start_by_name(c, peers[::-1], "-buckets", "photos")
    wait_until_it_says(a, f"Waiting for {address(b)} (")
    assert admin_answer(a, "/healthz") == (200, "ok\n")
    for verb in ("status", "health"):
        assert "starting: this node is " in a.verb(verb).stderr
    start_by_name(b, peers, secret="the-secret-of-other-nodes")
    wait_until_it_says(a, "it has another join secret")
    assert b.stop() == 0
    start_by_name(b, [*peers, late])
    wait_until_it_says(a, "it has other -peers")
    assert b.stop() == 0
    assert not any(has_store(node) for node in peers)

    start_by_name(b, peers)
    for node in peers:
        node.wait_ready()
    assert {name: m["address"] for name, m in members(a).items()} == {
        node.name: address(node) for node in peers
    }
    layout = wait_for("a layout", lambda: ((a.status() or {}).get("cluster") or {}).get("layout"))
    assert layout["profile"] == "2+1"
    stored = {f"/photos/{size}": os.urandom(size) for size in (10, 700_000)}
    for path, body in stored.items():
        assert a.client(30).request("PUT", path, body=body)[0] == 200

    # The first one, which may found, comes back empty while the others are away.
    old = members(a)["a"]["node_id"]
    for node in peers:
        node.kill()
    shutil.rmtree(a.data_dir)
    start_by_name(a, peers)
    wait_until_it_says(a, "Waiting for ")
    assert not has_store(a)
    start_by_name(b, peers)
    start_by_name(c, peers)
    a.wait_ready()
    after = wait_for(
        lambda: f"the old a to leave: {a.members()}",
        lambda: len(found := a.members() or {}) == 3 and found,
        120,
    )
    assert after["a"]["node_id"] != old
    b.kill()
    all_there(a, stored)


@pytest.mark.full
def test_more_disks_than_the_profile_can_lose_are_waited_for(nodes):
    for node in nodes:
        start_by_name(node, nodes, "-buckets", "photos")
    for node in nodes:
        node.wait_ready()
    stored = {f"/photos/{number}": os.urandom(200_000) for number in range(40)}
    for path, body in stored.items():
        assert nodes[0].client(30).request("PUT", path, body=body)[0] == 200
    before = members(nodes[0])
    by_role = sorted(nodes, key=lambda node: before[node.name]["role"])
    learner, voter = by_role[1], by_role[-1]
    assert before[learner.name]["role"] == "learner"
    for node in (learner, voter):
        node.kill()
        os.rename(node.data_dir, node.data_dir + ".not-mounted")
    wait_for(
        "the leader to miss both",
        lambda: [m["state"] for m in members(by_role[0]).values()].count("down") == 2,
    )
    for node in (learner, voter):
        start_by_name(node, nodes)
    for node in (learner, voter):
        wait_until_it_says(node, "cannot be read now")
    for node in (learner, voter):
        assert node.stop() == 0  # both first: with one disk back, the other may be replaced
    for node in (learner, voter):
        shutil.rmtree(node.data_dir)
        os.rename(node.data_dir + ".not-mounted", node.data_dir)
        start_by_name(node, nodes).wait_ready()
    assert {name: m["node_id"] for name, m in members(voter).items()} == {
        name: m["node_id"] for name, m in before.items()
    }
    all_there(voter, stored)


def test_a_lone_store_gets_a_name_and_grows(nodes):
    a, b, c, _ = nodes
    a.start("-init", "-node", "a", "-listen", a.listen, "-buckets", "photos")
    stored = {"/photos/cat": os.urandom(1000)}
    assert a.client().request("PUT", "/photos/cat", body=stored["/photos/cat"])[0] == 200
    start_by_name(b, [a, b, c])
    wait_until_it_says(b, "was started without HAMSTER_JOIN_SECRET")
    assert a.stop() == 0
    start_by_name(a, [a, b, c])
    start_by_name(c, [a, b, c])
    for node in (a, b, c):
        node.wait_ready()
    wait_for("the name of a", lambda: (c.members() or {}).get("a", {}).get("address") == address(a))
    all_there(c, stored)
    assert "founded" not in a.log() + b.log() + c.log()


def test_two_stores_with_one_list_do_not_both_serve(nodes):
    a, b, _, _ = nodes
    for node in (a, b):
        node.init()
    start_by_name(a, [a, b]).wait_ready()
    start_by_name(b, [a, b])
    wait_for(b.log, lambda: f"its peer {address(a)} belongs to another cluster" in b.log())
    wait_until_it_says(b, "starting: this node has a store of its own")
    assert b.stop() == 0
    shutil.rmtree(b.data_dir)
    start_by_name(b, [a, b]).wait_ready()
    assert set(members(b)) == {"a", "b"}


def test_a_name_is_remembered_and_goes_into_tokens(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        first = cluster.nodes[0]
        assert first.stop() == 0
        first.start("-listen", address(first))
        second = cluster.new_node()
        second.start("-advertise", address(second), token=first.token())
        cluster.wait_voters(2)
        assert first.stop() == 0
        first.start()
        assert {m["address"] for m in cluster.members().values()} == {
            address(first),
            address(second),
        }


@pytest.mark.parametrize(
    "flags, secret, said",
    [
        (["-peers", "a,b"], "", "-peers needs HAMSTER_JOIN_SECRET"),
        (["-peers", "a,b"], "short", "HAMSTER_JOIN_SECRET is too short"),
        (["-peers", "a,b,A:7946"], SECRET, "-peers: a:7946 is named twice"),
        (["-peers", "a,b", "-token", "x"], SECRET, "two ways into a cluster"),
        (["-advertise", ":7946"], "", "-advertise: ':7946' names no machine"),
        (["-buckets", "good,Not_Good"], "", "-buckets: 'Not_Good' is no name for a bucket"),
    ],
)
def test_a_mistake_is_named_before_anything_is_made(nodes, monkeypatch, flags, secret, said):
    monkeypatch.setitem(MORE_ENVIRONMENT, "HAMSTER_JOIN_SECRET", secret)
    run = nodes[0].verb("serve", "-init", *flags)
    assert run.returncode == 2
    assert said in run.stderr
    assert not os.path.exists(nodes[0].data_dir)


@pytest.mark.full
def test_a_second_cluster_at_the_same_addresses_is_named_on_every_node(nodes):
    peers = nodes[:3]

    def start_all():
        for node in peers:
            start_by_name(node, peers)
        for node in peers:
            node.wait_ready()

    def mount_disk(node):
        node.kill()
        os.rename(node.data_dir, node.data_dir + ".below")
        os.rename(node.data_dir + ".disk", node.data_dir)
        start_by_name(node, peers)

    def wait_for_sentence(node, words):
        def said():
            return node.verb("status", "-check").stdout

        wait_for(said, lambda: said().startswith(words))

    start_all()
    for node in peers:
        node.kill()
        os.rename(node.data_dir, node.data_dir + ".disk")
    start_all()
    mount_disk(peers[0])
    for node in peers:
        wait_for_sentence(node, "CRITICAL: another cluster answers at the address of ")
    for node in peers[1:]:
        mount_disk(node)
    for node in peers:
        wait_for_sentence(node, "All is well")
