"""The first sentence of `status`, the exit codes of `status -check`, the metric and the log."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
from alarm_checks import check, series, standing, wait_for_check

from cluster import Cluster, wait_for

ROOT = Path(__file__).parents[3]


@pytest.fixture
def home(tmp_path):
    """On a disk of its own where one can be had: a nearly full disk of the machine is an alarm."""
    if os.geteuid() != 0:
        yield tmp_path
        return
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2g", "tmpfs", tmp_path], check=True)
    yield tmp_path
    subprocess.run(["umount", "-l", tmp_path], check=True)


@pytest.mark.long
def test_from_all_is_well_to_no_answer(home):
    with Cluster(home, size=1) as cluster:
        first = cluster.nodes[0]
        assert check(first) == (0, "All is well.\n")
        assert check(first, "-quiet") == (0, "")
        for _ in range(2):
            node = cluster.grow()
            assert check(first) == check(node) == (0, "All is well.\n")
        cluster.wait_voters(3)
        cluster.wait_profile("2+1")
        cluster.wait_redundant()
        assert first.client().request("PUT", "/bucket")[0] == 200
        assert first.client().request("PUT", "/bucket/key", body=b"x" * 300_000)[0] == 200
        shown = first.verb("status").stdout
        assert shown.startswith("All is well.\n\nNODE ") and "Note: all voters are on one" in shown
        assert not any(" begins: " in node.log() for node in cluster.nodes)

        leader, (other, victim) = cluster.leader(), cluster.followers()
        victim.kill()
        line = wait_for_check(other, 1, f"WARNING: {victim.name} is down: silent for ")
        assert line.count("\n") == 1 and check(other, "-quiet")[1].startswith("WARNING: ")
        plain = other.verb("status")
        assert plain.returncode == 0 and plain.stdout.count(f"{victim.name} is down") == 1
        assert "  do      Run `hamster repair`. Start the nodes that are down" in plain.stdout
        assert f"-node NEWNAME -replaces {victim.name} " in plain.stdout
        alarm = other.status()["alarms"][0]
        assert (alarm["name"], alarm["subject"]) == ("node_down", victim.name)
        wait_for("the metric", lambda: ("node_down", victim.name) in standing(leader))
        assert standing(other) == set()
        wait_for("what follows", lambda: ("objects_at_risk", "") in standing(leader))

        victim.start()
        wait_for_check(victim, 0, "All is well.")
        wait_for("its end", lambda: standing(leader) == set())
        assert leader.log().count("node_down begins") == 1
        assert leader.log().count(f"node_down has ended for {victim.name}") == 1

        victim.kill()
        leader.kill()
        wait_for_check(other, 2, "CRITICAL: the cluster has no leader")
        wait_for("the metric", lambda: ("no_leader", other.name) in standing(other))

        code, line = check(victim, "-quiet")
        assert code == 3 and line.startswith("UNKNOWN: no node is running on ")
        assert json.loads(check(victim, "-json")[1])["verdict"] == "unknown"
        for wrong in (["-quiet"], ["-check", "-watch"]):
            assert other.verb("status", *wrong).returncode == 2


@pytest.mark.quick
def test_a_quota_is_an_alarm_from_nine_tenths_on(home):
    with Cluster(home, size=1) as cluster:
        node = cluster.nodes[0]
        assert node.client().request("PUT", "/photos")[0] == 200
        node.json("quota", "set", "bucket", "photos", "-bytes", "1000")
        assert node.client().request("PUT", "/photos/a", body=b"x" * 899)[0] == 200
        assert check(node) == (0, "All is well.\n")
        assert node.client().request("PUT", "/photos/b", body=b"x")[0] == 200
        line = "WARNING: bucket photos has 900 B of the 1000 B that its quota allows.\n"
        assert check(node) == (1, line)


def test_the_manual_has_each_alarm(tmp_path):
    """scripts/check-docs follows the links of the table in alarm.cc; here it is seen that each
    kind has one that it can find."""
    with Cluster(tmp_path, size=1) as cluster:
        kinds = {name: severity for name, severity, _, _ in series(cluster.nodes[0])}
    listed = {}
    for part in (ROOT / "docs/reference/alarms.md").read_text().split("\n## "):
        severity = part.split()[0].lower()
        listed |= dict.fromkeys(re.findall(r"^### (\w+)$", part, re.MULTILINE), severity)
    assert listed == kinds
    table = (ROOT / "src/control/admin/alarms/alarm.cc").read_text()
    assert len(re.findall(r'"docs/[\w/-]+\.md#[\w-]+"[,}]', table)) == len(kinds)
