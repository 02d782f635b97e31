"""Three nodes, each in a network namespace of its own, with a wire to each other one."""

import contextlib
import itertools
import os
import subprocess

import pytest

from cluster import Cluster, Node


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


@contextlib.contextmanager
def wired_cluster(tmp_path, first_binary=None):
    if os.geteuid() != 0:
        pytest.skip("network namespaces need root")
    with contextlib.ExitStack() as stack:
        cluster = Cluster(tmp_path)
        cluster.nodes = [WiredNode(tmp_path, number, stack) for number in (1, 2, 3)]
        for pair in itertools.combinations(cluster.nodes, 2):
            wire(*pair)
        first, *others = cluster.nodes
        first.binary = first_binary or first.binary
        first.init().start()
        for node in others:
            node.start(token=first.token())
        cluster.wait_voters(3)
        cluster.wait_placed()
        yield cluster
