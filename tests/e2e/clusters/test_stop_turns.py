"""A yes of can-stop is a turn: only one node has it, until that node is back."""

import http.client
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, Node, wait_for


def asks(node: Node, *flags: str) -> str:
    return node.verb("can-stop", "-self", *flags).stdout


def health_check(node: Node) -> int:
    connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=60)
    try:
        connection.request("GET", "/minio/health/cluster?maintenance=true")
        return connection.getresponse().status
    finally:
        connection.close()


def test_one_of_three_gets_the_turn_and_keeps_it_under_every_leader(tmp_path):
    with Cluster(tmp_path) as cluster:
        # Neither of these two ways to ask takes a turn.
        for node in cluster.nodes:
            wait_for("a yes", lambda node=node: asks(node, "-dry-run").startswith("Yes"))
            assert health_check(node) == 200

        with ThreadPoolExecutor() as pool:
            answers = dict(zip(cluster.nodes, pool.map(asks, cluster.nodes), strict=True))
        (holder,) = (node for node, answer in answers.items() if answer.startswith("Yes"))
        one, other = (node for node in cluster.nodes if node is not holder)
        refusal = f"No: it is the turn of {holder.name},"
        for leader in one, holder:
            assert other.verb("transfer-leadership", "-to", leader.name).returncode == 0
            wait_for(lambda: asks(other), lambda: asks(other).startswith(refusal))
        assert asks(one, "-dry-run").startswith(refusal)
        assert health_check(one) == 412
        assert asks(holder).startswith("Yes")

        assert holder.stop() == 0
        holder.start()
        assert asks(one, "-wait", "50s").startswith("Yes")
        assert asks(holder).startswith(f"No: it is the turn of {one.name},")
