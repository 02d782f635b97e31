"""The wire between a follower and the leader is cut, and all others work. Each node has a network
namespace of its own, with a wire to each other one."""

import concurrent.futures
import contextlib
import itertools
import os
import subprocess

import pytest
from s3_client import Client

from cluster import Cluster, Node, wait_for

TOLD = "this node reaches most voters, but not the leader"


class WiredNode(Node):
    def __init__(self, home, number, stack):
        super().__init__(home, f"n{number}")
        self.ip = f"192.0.2.{number}"
        self.keeper = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "echo up; exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        stack.enter_context(self.keeper)
        stack.callback(self.close)
        assert self.keeper.stdout.readline() == b"up\n"
        self.prefix = ["nsenter", f"--target={self.keeper.pid}", "--net"]
        self.run("ip", "link", "set", "lo", "up")
        self.run("ip", "address", "add", self.ip, "dev", "lo")

    @property
    def listen(self):
        return f"{self.ip}:{self.listen_port}"

    def run(self, *command):
        return subprocess.check_output([*self.prefix, *command], text=True)

    def get(self, port, target, headers=None):
        flags = [f"-H{name}: {value}" for name, value in (headers or {}).items()]
        return self.run("curl", "-sm60", "--noproxy", "*", *flags, f"127.0.0.1:{port}{target}")


def wire(one, other):
    peer = ["peer", "name", one.name, "netns", str(other.keeper.pid)]
    one.run("ip", "link", "add", other.name, "type", "veth", *peer)
    for here, there in ((one, other), (other, one)):
        here.run("ip", "link", "set", there.name, "up")
        here.run("ip", "route", "add", there.ip, "dev", there.name)


def test_it_says_that_only_the_leader_is_out_of_reach(tmp_path):
    if os.geteuid() != 0:
        pytest.skip("network namespaces need root")
    with contextlib.ExitStack() as stack:
        cluster = Cluster(tmp_path)
        cluster.nodes = [WiredNode(tmp_path, number, stack) for number in (1, 2, 3)]
        for pair in itertools.combinations(cluster.nodes, 2):
            wire(*pair)
        first, *others = cluster.nodes
        first.init().start()
        for node in others:
            node.start(token=first.token())
        cluster.wait_voters(3)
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
