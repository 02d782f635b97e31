"""A metadata backup and an archive of the key files still work after the rotations that the first
master key starts, and a metadata backup also after `hamster rotate-ca`."""

import shutil
from pathlib import Path

import pytest
from key_steps import is_sealed, status_for
from master_keys import ca_of, give_master_key, wait_rotated
from recovery_steps import fill, lose_metadata, recovered

from cluster import Cluster, Node, all_there, wait_for

ARCHIVED = "cluster.secret", "hamster.format", "node.key", "node.crt", "ca.crt"


def archive(node: Node) -> dict[str, bytes]:
    return {name: Path(node.data_dir, name).read_bytes() for name in ARCHIVED}


def replace_keys(node: Node, files: dict[str, bytes]) -> None:
    """The node loses its key files with all spares, and gets those of the archive."""
    shutil.rmtree(Path(node.data_dir, "spare"), ignore_errors=True)
    for path in Path(node.data_dir).glob("cluster.secret*"):
        path.unlink()
    for name, content in files.items():
        Path(node.data_dir, name).write_bytes(content)
        Path(node.data_dir, name).chmod(0o600)


def stop_all(*nodes: Node) -> None:
    for node in nodes:
        assert node.stop() == 0


def start_all(*nodes: Node) -> None:
    for node in nodes:
        node.start(wait=False)
    for node in nodes:
        node.wait_ready()


def wait_served(node: Node, user: dict[str, str]) -> None:
    wait_for(lambda: f"the user's key:\n{node.log()}", lambda: status_for(node, user) == 200)


def end_recovery(*nodes: Node) -> None:
    stop_all(*nodes)
    for node in nodes:
        recovered(node, "-drop-unknown")
    start_all(*nodes)


def test_a_cluster_recovers_from_before_its_master_key(tmp_path: Path) -> None:
    with Cluster(tmp_path / "nodes", size=2) as cluster:
        first, second = cluster.nodes
        stored = fill(first, count=4)
        user = first.json("user", "create", "alice")
        first.json("backup-metadata", tmp_path / "backup")
        clear_ca = ca_of(first)
        clear_secret = archive(first)["cluster.secret"]
        give_master_key(first, second)
        rotated_ca = ca_of(first)
        stop_all(first, second)
        for node in first, second:
            lose_metadata(node)
        recovered(first, "-from", tmp_path / "backup")
        first.start()
        second.start()
        cluster.wait_voters(2)
        for node in first, second:
            all_there(node, stored)
            wait_served(node, user)
            assert ca_of(node) == rotated_ca

        # What the backup has brought back is replaced again.
        end_recovery(first, second)
        for node in first, second:
            wait_rotated(node, rotated_ca)
            assert ca_of(node) != clear_ca
        log = Path(first.log_path), Path(second.log_path)
        done = "nothing needs the cluster secret before any more"
        wait_for("a second rotation", lambda: sum(f.read_text().count(done) for f in log) >= 2)
        for node in first, second:
            wait_for("sealed files", lambda node=node: is_sealed(node))
            assert clear_secret not in archive(node)["cluster.secret"]
            wait_served(node, user)


@pytest.mark.full
def test_nodes_return_and_join_after_a_recovery_from_before_rotate_ca(tmp_path: Path) -> None:
    with Cluster(tmp_path / "nodes", size=1) as cluster:
        first = cluster.nodes[0]
        stored = fill(first, count=4)
        first.json("backup-metadata", tmp_path / "backup")
        unknown = cluster.grow()
        cluster.wait_voters(2)
        first.json("rotate-ca")
        rotated_ca = ca_of(first)
        stop_all(first, unknown)
        for node in first, unknown:
            lose_metadata(node)
        recovered(first, "-from", tmp_path / "backup")
        first.start()
        wait_for("the next CA", Path(first.data_dir, "ca.other.crt").exists)
        refused = first.verb("rotate-secret")
        assert refused.returncode == 1 and "-drop-unknown" in refused.stderr, refused
        unknown.start()
        cluster.wait_voters(2)
        cluster.grow()
        cluster.wait_voters(3)
        cluster.wait_redundant()
        end_recovery(*cluster.nodes)
        for node in cluster.nodes:
            wait_rotated(node, rotated_ca)
        assert len({ca_of(node) for node in cluster.nodes}) == 1
        for node in cluster.nodes:
            all_there(node, stored)


@pytest.mark.full
def test_a_backup_from_during_rotate_ca_brings_back_no_replaced_ca(tmp_path: Path) -> None:
    with Cluster(tmp_path / "nodes", size=3) as cluster:
        nodes = cluster.nodes
        down = cluster.followers()[0]
        first = next(node for node in nodes if node is not down)
        other_ca = Path(first.data_dir, "ca.other.crt")
        stop_all(down)
        first.json("rotate-ca", "-no-wait")
        wait_for("the next CA", other_ca.exists)
        first.json("backup-metadata", tmp_path / "backup")
        oldest, replaced = ca_of(first), other_ca.read_bytes()
        down.start()
        for _ in range(2):  # the first may only wait for the rotation that is under way
            first.json("rotate-ca")
        newest = ca_of(first)
        assert newest != replaced
        stop_all(*nodes)
        for node in nodes:
            lose_metadata(node)
        recovered(first, "-from", tmp_path / "backup")
        start_all(*nodes)
        wait_for("the next CA", other_ca.exists)
        assert other_ca.read_bytes() != replaced
        cluster.wait_voters(3)
        end_recovery(*nodes)
        for node in nodes:
            wait_rotated(node, newest)
            assert ca_of(node) not in (oldest, replaced)


@pytest.mark.parametrize("from_backup", [False, True])
def test_a_server_starts_with_keys_from_before_its_master_key(
    tmp_path: Path, from_backup: bool
) -> None:
    with Cluster(tmp_path / "nodes", size=1) as cluster:
        node = cluster.nodes[0]
        saved = archive(node)
        give_master_key(node)
        stored = fill(node, count=2)
        user = node.json("user", "create", "alice")
        node.json("backup-metadata", tmp_path / "backup")
        stop_all(node)
        replace_keys(node, saved)
        if from_backup:
            lose_metadata(node)
            recovered(node, "-from", tmp_path / "backup")
        all_there(node.start(), stored)
        wait_served(node, user)
        wait_rotated(node, saved["ca.crt"])
        wait_for("sealed files", lambda: is_sealed(node))
        stop_all(node)
        wait_served(node.start(), user)

        # The archive alone opens nothing.
        stop_all(node)
        replace_keys(node, saved)
        node.flags = []
        assert node.start(wait=False).wait_end() == 1
        assert "works only with that key" in node.log()


def test_members_start_with_keys_from_before_their_master_key(tmp_path: Path) -> None:
    with Cluster(tmp_path / "nodes", size=2) as cluster:
        nodes = cluster.nodes
        saved = [archive(node) for node in nodes]
        give_master_key(*nodes)
        stored = fill(nodes[0], count=2)
        user = nodes[0].json("user", "create", "alice")
        for losers in nodes[:1], nodes:
            stop_all(*nodes)
            for node, files in zip(losers, saved, strict=False):
                replace_keys(node, files)
            start_all(*nodes)
            for node in nodes:
                wait_served(node, user)
                wait_rotated(node, saved[0]["ca.crt"])
                wait_for("sealed files", lambda node=node: is_sealed(node))
                all_there(node, stored)
