"""The disk of the leader becomes slow: it is named, and the cluster works around it."""

import re
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import pytest
from bodies import content
from hamster_process import MORE_ENVIRONMENT
from own_disk import can_make_disks, own_disk, slowed
from steady_load import PatientClient

from cluster import Cluster, Node, all_there, wait_for

SLOW = 'hamster_disk_degraded{reason="slow"}'


@pytest.fixture
def disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    if not can_make_disks():
        pytest.skip("a file system that can be slowed needs root and a loop device")
    settings = MORE_ENVIRONMENT["HAMSTER_TEST_SETTINGS"] + ",probe=250ms"
    monkeypatch.setitem(MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS", settings)
    mount = str(tmp_path / "n1")
    with own_disk(mount, "2G"):
        yield mount


def metric(node: Node, name: str) -> float:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=30) as page:
        found = re.search(f"^{re.escape(name)} (.+)$", page.read().decode(), re.MULTILINE)
    assert found, name
    return float(found[1])


def test_a_slowed_disk_is_named_and_avoided(tmp_path: Path, disk: str) -> None:
    with Cluster(tmp_path) as cluster:
        cluster.wait_profile("2+1")
        slow, *others = cluster.nodes
        client = PatientClient(others, 0)
        stored = {}

        def put(size: int) -> None:
            path = f"/bucket/{len(stored)}"
            stored[path] = content(path, size)
            assert client.request("PUT", path, body=stored[path])[0] == 200

        def is_avoided() -> bool:
            before = metric(slow, "hamster_shards_shards")
            for size in (1000, 1000, 300_000, 300_000):
                put(size)
            return metric(slow, "hamster_shards_shards") == before

        assert client.request("PUT", "/bucket")[0] == 200
        assert not is_avoided()
        if cluster.leader() is not slow:
            slow.json("transfer-leadership", "-to", slow.name)
        wait_for("a baseline", lambda: metric(slow, "hamster_disk_baseline_seconds") > 0)
        with slowed(disk, 0.4):
            wait_for(slow.log, lambda: metric(slow, SLOW) == 1)
            assert "this node is degraded: its disk is slow: a small write takes" in slow.log()
            # The verdict is stored by the next probe, which the kill below must not precede.
            probe = Path(slow.data_dir, "disk.probe")
            before = probe.read_bytes()
            wait_for("the next probe", lambda: probe.read_bytes() != before)
            wait_for("the reason", lambda: "its disk is slow" in others[0].verb("status").stdout)
            wait_for("another leader", lambda: cluster.leader(others[0]) in others)
            wait_for("bodies that go around it", is_avoided)
            all_there(others[0], stored)
            slow.kill()
        slow.start()
        assert "this node is degraded" in slow.log()
        assert slow.json("accept-disk")["node"] == slow.name
        assert metric(slow, SLOW) == 0
        wait_for("bodies that go to it", lambda: not is_avoided())
        all_there(slow, stored)
