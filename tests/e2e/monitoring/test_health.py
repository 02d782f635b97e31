"""What load balancers and supervisors are told while nodes come and go."""

import concurrent.futures
import http.client
import re
import threading
import time

import pytest

from cluster import LIMIT_S, Cluster, wait_for


def ask(port, path, method="GET"):
    """Status and body."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=LIMIT_S)
    try:
        connection.request(method, path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def ready(node):
    return ask(node.admin_port, "/readyz")


def ready_by_s3(node, method="GET"):
    """What load balancers see, on the port that they forward to."""
    return ask(node.port, "/-/ready", method)


def healthy(node):
    return ask(node.admin_port, "/healthz")


def list_buckets(node):
    return node.client(30).request("GET", "/")[0]


def probes_overtake_a_request(node):
    """Without a leader: the request waits for one, and probes wait for nobody."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        request = pool.submit(list_buckets, node)
        for probe in [ready, ready_by_s3, healthy] * 5:
            probe(node)
        is_waiting = not request.done()
    assert request.result() == 503
    return is_waiting


class Watch(threading.Thread):
    """Asks nodes all the time, and keeps every other answer than ready."""

    def __init__(self, nodes):
        super().__init__()
        self.nodes = nodes
        self.others = []
        self.is_over = threading.Event()

    def run(self):
        while not self.is_over.wait(0.05):
            for node in self.nodes:
                if (told := (ready(node), ready_by_s3(node))) != ((200, "ready\n"), (200, "")):
                    self.others.append((node.name, told))

    def stop(self):
        self.is_over.set()
        self.join()


@pytest.fixture
def cluster(tmp_path):
    with Cluster(tmp_path, 3) as made:
        yield made


def test_ready_means_that_requests_are_answered(cluster):
    wait_for("all are ready", lambda: all(ready(n)[0] == 200 for n in cluster.nodes))

    # A new leader is found: nobody is sent away meanwhile.
    followers = cluster.followers()
    watch = Watch(followers)
    watch.start()
    cluster.leader().kill()
    wait_for("another leader", lambda: cluster.any().members())
    time.sleep(2)
    watch.stop()
    assert watch.others == []
    follower = cluster.followers()[0]
    log = follower.log().split(" ready: ")[1]
    assert f" node {cluster.leader().name} leads in term " in log
    assert not re.search("node [0-9a-f]{32}", log), "people know nodes by their names"

    # None can be found: the last node answers no request, and a restart of it would not help.
    last, other = followers
    other.kill()
    _, text = wait_for("it is not ready", lambda: (told := ready(last))[0] == 503 and told)
    assert text.startswith("not ready: "), text
    wait_for("probes that do not wait", lambda: probes_overtake_a_request(last))
    assert (ready(last)[0], healthy(last)) == (503, (200, "ok\n"))
    assert ready_by_s3(last) == ready_by_s3(last, "HEAD") == (503, "")

    # People are told why, and whom to start.
    why = (
        "no leader could confirm the read: no leader is known, and too few voters answer this node"
    )
    assert text == f"not ready: {why}\n"
    assert f"service unavailable: {why}\n" in last.log()
    told = last.verb("status").stdout
    assert f"{last.name} is not ready, clients get 503 there: {why}.\n" in told
    silent = re.search(r"has no leader: .* No answer from: (.*) \(and", told)[1].split(", ")
    assert sorted(silent) == sorted(n.name for n in cluster.nodes if n is not last), told

    other.start(wait=False)
    wait_for("both are ready", lambda: other.is_running() and ready(last)[0] == 200)
    assert list_buckets(last) == 200
    assert ready_by_s3(last) == ready_by_s3(last, "HEAD") == (200, "")
