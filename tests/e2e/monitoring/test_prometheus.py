"""Prometheus watches three real nodes with the files of deploy/: it is silent while they are well,
the dashboard has data, and a full disk and a dead node give one alert each."""

import contextlib
import os
import subprocess
from unittest import mock

import pytest
from hamster_process import MORE_ENVIRONMENT
from prometheus import Prometheus, fetch, panels, promtool

from cluster import Cluster, Node, wait_for

OBJECTS = 6
BODY = bytes(200_000)
LIMIT_S = 180


@pytest.fixture
def nodes(tmp_path):
    """Each has a disk of its own, so that a full or slow disk of this machine raises no alarm."""
    if os.geteuid() != 0:
        pytest.skip("mounting a tmpfs needs root")
    with contextlib.ExitStack() as stack:
        made = []
        for name in ("n1", "n2", "n3"):
            disk = tmp_path / f"disk-{name}"
            disk.mkdir()
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=320m", "tmpfs", disk], check=True)
            stack.callback(subprocess.run, ["umount", "-l", disk], check=True)
            made.append(Node(tmp_path, name, data_dir=str(disk / "data")))
            stack.callback(made[-1].close)
        yield made


def add_idle_link(node, client):
    """Between two empty buckets of this cluster."""
    enabled = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
    for bucket in ("/idle", "/idle-copy"):
        assert client.request("PUT", bucket)[0] == 200
        assert client.request("PUT", bucket, {"versioning": ""}, body=enabled)[0] == 200
    pair = node.json("replication", "accept", "idle-copy")
    names = ("access_key_id", "secret_access_key")
    variables = {f"HAMSTER_REMOTE_{name.upper()}": pair[name] for name in names}
    with mock.patch.dict(MORE_ENVIRONMENT, variables):
        node.json("remote", "add", "far", f"http://127.0.0.1:{node.port}")
    node.json("replication", "add", "idle", "far/idle-copy")


def start_cluster(home, nodes):
    cluster = Cluster(home)
    cluster.nodes = nodes
    n1, *others = nodes
    n1.init().start()
    for node in others:
        node.start(token=n1.token())
    cluster.wait_voters(3)
    cluster.wait_profile("2+1")
    client = n1.client(LIMIT_S)
    assert client.request("PUT", "/photos")[0] == 200
    for number in range(OBJECTS):
        assert client.request("PUT", f"/photos/{number}", body=BODY)[0] == 200
    n1.json("quota", "set", "bucket", "photos", "-objects", 4 * OBJECTS)
    n1.json("webhook", "add", "idle", "http://127.0.0.1:1")  # no bucket names it
    add_idle_link(n1, client)


def leave_free(node, size):
    space = os.statvfs(node.data_dir)
    with open(os.path.join(os.path.dirname(node.data_dir), "filler"), "wb") as filler:
        os.posix_fallocate(filler.fileno(), 0, space.f_bavail * space.f_frsize - size)


class Scene:
    def __init__(self, nodes, prometheus):
        self.nodes = nodes
        self.prometheus = prometheus

    def use_cluster(self):
        """A little traffic, which leaves the same objects. A request may fail during a fault."""
        for number, node in enumerate(self.nodes):
            if node.is_running():
                with contextlib.closing(node.client(LIMIT_S)) as client:
                    client.request("PUT", f"/photos/{number}", body=BODY)
                    client.request("GET", f"/photos/{OBJECTS - 1 - number}")

    def until(self, look, wanted):
        """Keeps the traffic going until `look` sees this."""
        seen = []

        def is_there():
            self.use_cluster()
            seen[:] = [look()]
            return seen[0] == wanted

        wait_for(lambda: f"{wanted}, not {seen[0]}", is_there, LIMIT_S, every_s=0.5)

    def shown(self, target):
        """What Grafana gets for this query of a panel, with all nodes chosen."""
        expression = target["expr"].replace("$job", self.prometheus.job)
        expression = expression.replace("$instance", ".*").replace("$__rate_interval", "1m")
        return self.prometheus.query(expression)

    def panels_without_data(self):
        return {p["title"] for p in panels() if not all(map(self.shown, p["targets"]))}

    def until_panel_shows(self, title, *values):
        (panel,) = (panel for panel in panels() if panel["title"] == title)
        self.until(
            lambda: [value for target in panel["targets"] for _, value in self.shown(target)],
            list(values),
        )


def check_health(scene):
    scene.until(scene.panels_without_data, {"Alarms"})
    scene.until_panel_shows("State", 0)
    # All three nodes report these, and they count once.
    size = OBJECTS * len(BODY)
    scene.until_panel_shows("Stored", OBJECTS, size)
    scene.until_panel_shows("Largest buckets", size)
    scene.until_panel_shows("Fullest quotas", 0.25)
    scene.until_panel_shows("Waiting events", 0)
    scene.until_panel_shows("Lag of replication", 0)
    scene.until_panel_shows("Data by the node failures that it survives", 0, 0, size, 0)
    scene.until_panel_shows("More failures that all readable objects survive", 1, 1, 0, 0)
    for node in scene.nodes:
        metrics = fetch(f"http://127.0.0.1:{node.admin_port}/metrics")
        assert promtool("check", "metrics", given=metrics) == ""


def check_full_disk(scene, node):
    leave_free(node, 40 << 20)
    scene.until(scene.prometheus.alerts, [("firing", f"hamster: disk_full {node.name}")])
    scene.until_panel_shows("State", 2)


def check_dead_node(scene, node):
    since = scene.prometheus.now()
    node.kill()
    scene.until(scene.prometheus.alerts, [("firing", f"hamster: node_down {node.name}")])
    scene.until_panel_shows("State", 1)
    scene.until_panel_shows("Nodes", 2, 1)
    scene.until_panel_shows("More failures that all readable objects survive", 0, 0, 0, 0)
    scene.until(scene.panels_without_data, set())
    # The leader can need longer to raise node_down than the shortened rules wait. Until then
    # nothing hides the other signs of this fault.
    related = {"disk_full", "HamsterNodeUnreachable", "objects_at_risk"}
    assert scene.prometheus.fired_since(since) - related == {"node_down"}


@pytest.mark.long
def test_it_is_silent_until_a_disk_fills_and_a_node_dies(nodes, tmp_path):
    with Prometheus(tmp_path / "prometheus", nodes) as prometheus:
        start_cluster(tmp_path, nodes)
        prometheus.wait_ready()
        scene = Scene(nodes, prometheus)
        scene.until_panel_shows("Nodes", 3, 0)
        scene.until(prometheus.alerts, [])
        since = prometheus.now()
        check_health(scene)
        scene.until(prometheus.alerts, [])  # none is pending either, so none would fire later
        assert prometheus.fired_since(since) == set()
        check_full_disk(scene, nodes[2])
        assert prometheus.fired_since(since) == {"disk_full"}
        check_dead_node(scene, nodes[2])
        assert prometheus.broken_rules() == {}
