"""A backup of the metadata names shards that go when objects are stored anew. Nobody must find
that out on the day of the restore."""

from master_keys import allow_encrypt
from s3_client import Client

from cluster import Cluster, wait_for


def fill(node):
    client = Client(node.port)
    assert client.request("PUT", "/records")[0] == 200
    assert client.request("PUT", "/records/key", body=b"x" * 1000)[0] == 200


def back_up(node, path):
    run = node.verb("backup-metadata", str(path))
    assert run.returncode == 0 and run.stderr == "", run
    assert node.status()["metadata_backup"]["fits"]
    assert "backup_outdated" not in node.verb("status").stdout


def test_encrypting_what_is_there_outdates_the_backup(tmp_path):
    with Cluster(tmp_path / "nodes", size=1) as cluster:
        node = cluster.nodes[0]
        allow_encrypt(node)
        fill(node)
        assert node.status()["metadata_backup"] is None
        back_up(node, tmp_path / "first")
        run = node.verb("encrypt", "-existing")
        assert run.returncode == 0 and "backup" in run.stderr, run
        assert not node.status()["metadata_backup"]["fits"]
        assert "no longer fits" in node.verb("status").stdout

        back_up(node, tmp_path / "second")
        assert node.verb("rotate-key").returncode == 0
        assert "backup_outdated" not in node.verb("status").stdout
        assert node.verb("rotate-secret").returncode == 0
        assert node.status()["metadata_backup"]["fits"]
        assert "cluster.secret.past" in node.verb("status").stdout


def test_all_nodes_say_that_parity_has_outdated_the_backup(tmp_path):
    with Cluster(tmp_path / "nodes", size=1) as cluster:
        fill(cluster.nodes[0])
        back_up(cluster.nodes[0], tmp_path / "alone")
        cluster.grow()
        cluster.grow()
        for node in cluster.nodes:
            wait_for(
                f"{node.name} to say it",
                lambda node=node: "no longer fits" in node.verb("status").stdout,
            )
