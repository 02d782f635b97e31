"""The other tests shorten timers with HAMSTER_TEST_SETTINGS. Here a cluster runs without it, and a
node refuses what cannot be set."""

from pathlib import Path

import pytest
from bodies import MIB, content
from every_kind import ask
from hamster_process import MORE_ENVIRONMENT

from cluster import Cluster, hamster, wait_for

NAME = "HAMSTER_TEST_SETTINGS"
LIMIT_S = 300  # a hang, not a promise


def file_sizes(node):
    """Of those that are filled with zeros in advance."""
    home = Path(node.data_dir)
    return {path.stat().st_size for path in [*home.rglob("*.wal"), *home.rglob("*.small")]}


def see_garbage_go(cluster):
    """Of a body that was read, so that its holders have promised to keep it for a while."""
    cluster.wait_profile("2+1")
    client = cluster.any().client(60)
    body = content("gone", 3 * MIB)
    ask(client, "PUT", "/bucket")
    ask(client, "PUT", "/bucket/gone", body=body)
    assert ask(client, "GET", "/bucket/gone")[1] == body

    def stored():
        return [node.json("status")["stored_bytes"] for node in cluster.nodes]

    wait_for("each node has a shard", lambda: all(stored()))
    ask(client, "DELETE", "/bucket/gone")
    wait_for(lambda: f"no bytes: {stored()}", lambda: not any(stored()), LIMIT_S, every_s=2)


@pytest.mark.full
@pytest.mark.long
def test_garbage_goes_with_the_defaults(monkeypatch, tmp_path):
    monkeypatch.delitem(MORE_ENVIRONMENT, NAME)
    with Cluster(tmp_path) as cluster:
        see_garbage_go(cluster)
        for node in cluster.nodes:
            assert NAME not in node.log()
            assert min(file_sizes(node)) >= 8 * MIB


def test_a_node_warns_of_the_settings(tmp_path):
    with Cluster(tmp_path) as cluster:
        see_garbage_go(cluster)
        for node in cluster.nodes:
            told = f"{NAME}={MORE_ENVIRONMENT[NAME]}: this is for tests only"
            assert any(" WARN " in line and told in line for line in node.log().splitlines())
            assert file_sizes(node) == {4 * MIB}


@pytest.mark.parametrize(
    "setting",
    ["garbage=61s", "garbage=soon", "garbage", "round=99ms", "round=", "locks=1s", "", "=1s"]
    + ["files=1MiB", "files=65MiB", "files=5000KiB", "disk=1MiB", "pbkdf2=0", "pbkdf2=100001"],
)
def test_a_bad_setting_is_refused_by_name(setting, monkeypatch, tmp_path):
    monkeypatch.setitem(MORE_ENVIRONMENT, NAME, f"{setting},round=1s")
    for words in ["init"], ["join", "-token", "none"], ["serve"]:
        run = hamster(*words, "-data-dir", tmp_path / "data")
        assert run.returncode == 2 and f"{NAME}: '{setting}': " in run.stderr, run
        assert not list(tmp_path.iterdir())
