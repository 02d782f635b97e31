"""The key pair of root changes on all nodes of a cluster, and no client notices."""

import os
import signal

from every_kind import ask
from hamster_process import ACCESS_KEY, SECRET_KEY
from s3_client import Client
from steady_load import SteadyClient

from cluster import Cluster, Node, wait_for

OLD = ACCESS_KEY, SECRET_KEY
NEW = "operator", "another secret, with spaces"


class TakesFile(Cluster):
    """Each node reads the same pairs, from a file of its own."""

    def path(self, node: Node) -> str:
        return os.path.join(self.home, node.name + ".keys")

    def write(self, node: Node, *pairs: tuple[str, str]) -> str:
        with open(self.path(node), "w", encoding="utf-8-sig", newline="\r\n") as file:
            for (access_key, secret), number in zip(pairs, ["", "_2"], strict=False):
                file.write(f"export HAMSTER_ACCESS_KEY_ID{number}={access_key}\n")
                file.write(f"HAMSTER_SECRET_ACCESS_KEY{number}='{secret}'\n")
        return self.path(node)

    def change(self, *pairs: tuple[str, str]) -> None:
        """On one node after the other, as an operator would."""
        for node in self.nodes:
            before = node.log().count("key pairs of root read again")
            self.write(node, *pairs)
            node.signal(signal.SIGHUP)
            wait_for(
                "the new pairs",
                lambda node=node, before=before: (
                    node.log().count("key pairs of root read again") > before
                ),
            )

    def found(self) -> Node:
        node = self.new_node().init()
        return node.start("-root-key-file", self.write(node, OLD))

    def grow(self, *extra: str) -> Node:
        node = self.new_node()
        return node.start("-root-key-file", self.write(node, OLD), *extra, token=self.any().token())


def answers(cluster: Cluster, pair: tuple[str, str]) -> set[int]:
    """What the nodes say to root with this pair."""
    return {Client(node.port, *pair).request("GET", "/")[0] for node in cluster.nodes}


def test_the_key_pair_of_root_changes_while_clients_go_on(tmp_path):
    with TakesFile(tmp_path, size=3) as cluster:
        first = cluster.nodes[0]
        ask(first.client(), "PUT", "/load")
        load = SteadyClient(cluster.nodes, "load", 1)  # with the old pair
        load.start()
        assert (answers(cluster, OLD), answers(cluster, NEW)) == ({200}, {403})
        cluster.change(OLD, NEW)
        assert (answers(cluster, OLD), answers(cluster, NEW)) == ({200}, {200})
        load.finish()
        cluster.change(NEW)
        assert (answers(cluster, OLD), answers(cluster, NEW)) == ({403}, {200})

        cluster.write(first, ("operator", "short"))
        first.signal(signal.SIGHUP)
        wait_for("a complaint", lambda: "the old key pair of root stays" in first.log())
        assert "short'" not in first.log()
        assert answers(cluster, NEW) == {200}

        def notes() -> str:
            told = wait_for("a leader", lambda: "notes" in (it := first.status()["cluster"]) and it)
            return "\n".join(told["notes"])

        wait_for("no note", lambda: "key pair of root" not in notes())
        cluster.write(first, NEW, OLD)
        first.signal(signal.SIGHUP)
        wait_for("a note", lambda: f"{first.name} has another key pair of root" in notes())
