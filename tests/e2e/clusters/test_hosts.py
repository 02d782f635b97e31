"""Several nodes on one host: -host, the voters, and joins that cost redundancy."""

import os
import pty
import subprocess

import pytest
from hamster_process import BINARY, environment

from cluster import CLI_LIMIT_S, Cluster, all_there, counts_of, wait_for

SIZES = (1_000, 200_000)  # whole copies, and shards


def grow_on(cluster, hosts):
    for host in hosts:
        if cluster.nodes:
            cluster.grow("-host", host)
        else:
            cluster.new_node().init("-host", host).start()


@pytest.fixture
def four(tmp_path):
    """Three hosts, of which the first has two nodes."""
    cluster = Cluster(tmp_path)
    try:
        grow_on(cluster, "abca")
        yield cluster
    finally:
        cluster.close()


def join_words(node, token, host):
    return ["join", "-node", node.name, "-listen", node.listen, "-host", host, "-token", token]


def answer_at_terminal(node, words, typed):
    ours, its = pty.openpty()
    try:
        os.write(ours, typed)
        return subprocess.run(
            [BINARY, *words, "-data-dir", node.data_dir],
            stdin=its,
            check=False,
            env=environment(),
            capture_output=True,
            text=True,
            timeout=CLI_LIMIT_S,
        )
    finally:
        os.close(ours)
        os.close(its)


def wait_voters_on(cluster, hosts):
    def there():
        members = cluster.members().values()
        voters = sorted(m["host"] for m in members if m["role"] in ("leader", "voter"))
        return "".join(voters) == hosts and all(m["state"] == "up" for m in members)

    wait_for(lambda: f"voters on {hosts}: {cluster.members()}", there)


def fill(node, label):
    client = node.client(60)
    assert client.request("PUT", f"/{label}")[0] == 200
    stored = {f"/{label}/{size}-{i}": os.urandom(size) for size in SIZES for i in range(8)}
    for path, body in stored.items():
        assert client.request("PUT", path, body=body)[0] == 200
    return stored


def notes(node):
    return "\n".join(node.status()["cluster"].get("notes", []))


def test_host_is_remembered_and_else_the_name_of_the_machine(tmp_path):
    def wait_host(node, host):
        wait_for(f"host {host}", lambda: cluster.members()[node.name]["host"] == host)

    with Cluster(tmp_path, 1) as cluster:
        node = cluster.any()
        wait_host(node, os.uname().nodename)
        node.stop()
        wait_host(node.start("-host", "rack1.example.com"), "rack1.example.com")
        node.kill()
        node.start("-zone", "seen")
        wait_for("this start", lambda: cluster.members()[node.name]["zone"] == "seen")
        assert cluster.members()[node.name]["host"] == "rack1.example.com"
        run = cluster.new_node().verb("init", "-host", "0.0.0.0")
        assert run.returncode == 2 and "use -s3 and -listen" in run.stderr, run


@pytest.mark.full
def test_a_join_that_costs_a_host_says_so_first(four):
    first, fifth = four.any(), four.new_node()
    token = first.token()
    words = join_words(fifth, token, "a")
    run = fifth.verb(*words)
    assert run.returncode == 1, run
    for said in (
        "now   1 node, 1 host (profile 2+1)",
        "then  2 nodes, no host (profile 3+2)",
        "host a gets up to 3 of the 5 shards",
        "hamster set-profile 2+1",
        "-accept-less-redundancy",
    ):
        assert said in run.stderr, run.stderr
    assert len(four.members()) == 4

    fifth.start("-host", "a", "-accept-less-redundancy", token=token)
    assert "with n5 the cluster survives less" in fifth.log()
    four.wait_profile("3+2")
    wait_voters_on(four, "abc")
    assert counts_of(first)["hosts"]["planned"] == 0
    assert "losing host a makes objects unreadable" in notes(first)


@pytest.mark.full
def test_who_is_asked_and_who_is_told_nothing(four):
    first, fifth = four.any(), four.new_node()
    token = first.token()
    fifth.start("-host", "a", token=token, wait=False)
    assert fifth.wait_end() == 1 and "-accept-less-redundancy" in fifth.log()
    words = join_words(fifth, token, "a")
    run = answer_at_terminal(fifth, words, b"\n")
    assert run.returncode == 1 and "Join all the same? [y/N]" in run.stderr, run

    spent = first.token("-ttl", "1s")
    stranger = four.new_node()
    told = wait_for(
        "the end of the token",
        lambda: (
            "has expired" in (said := stranger.verb(*join_words(stranger, spent, "a")).stderr)
            and said
        ),
    )
    assert "host a" not in told
    assert len(four.members()) == 4

    run = answer_at_terminal(fifth, words, b"y\n")
    assert run.returncode == 0 and "the cluster survives less" in run.stderr, run
    fifth.start("-zone", "seen")
    wait_for("this start", lambda: four.members()[fifth.name]["zone"] == "seen")
    assert four.members()[fifth.name]["host"] == "a"


@pytest.mark.full
def test_with_a_pinned_profile_the_large_host_can_be_lost(four):
    assert four.any().verb("set-profile", "2+1").returncode == 0
    four.wait_profile("2+1")
    stored = fill(four.any(), "before")
    grow_on(four, "aa")
    wait_voters_on(four, "abc")
    left = four.node("n2")
    wait_for("that host a can stop", lambda: left.verb("can-stop", "-host", "a").returncode == 0)
    assert "makes objects unreadable" not in notes(left)
    for name, member in four.members().items():
        if member["host"] == "a":
            four.node(name).kill()
    four.wait_voters(2, of=left)
    all_there(left, stored | fill(left, "after"))


@pytest.mark.full
def test_even_growth_says_what_stored_objects_lose_until_they_are_optimized(four):
    def at_risk():
        return counts_of(first)["hosts"]["survives"][0]["objects"]

    first = four.any()
    four.wait_profile("2+1")
    stored = fill(first, "before")
    fifth = four.new_node()
    run = fifth.verb(*join_words(fifth, first.token(), "b"))
    assert run.returncode == 1 and "stored already" in run.stderr, run
    assert "new objects" not in run.stderr and "hamster optimize" in run.stderr, run
    fifth.start("-host", "b", "-accept-less-redundancy", token=first.token())
    grow_on(four, "c")
    four.wait_profile("4+2")
    assert "objects of an older profile unreadable" in notes(first)
    assert first.verb("optimize").returncode == 0
    wait_for("that all objects survive a host", lambda: at_risk() == 0)
    assert "makes objects" not in notes(first)
    all_there(first, stored)


def test_a_node_that_joins_with_a_host_has_lost_nothing(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        node = cluster.grow("-host", "b")
        assert "lost its metadata" not in node.log()
        assert not os.path.exists(f"{node.data_dir}/meta/never-run")
