"""A node alone whose metadata is damaged on the disk: nothing that was acknowledged is lost while a
checkpoint and the log are good, and `hamster recover` restores what is left when they are not."""

import json
import os
import shutil
import signal
import subprocess

import pytest
from hamster_process import Hamster
from metadata_files import checkpoints, damage_log, flip, flip_tables, tables
from s3_client import Client

from cluster import Cluster, hamster

BLOCK = 4096


def body_of(path):
    return path.encode() * 50


def put_many(node, prefix, count):
    """The paths of what was acknowledged."""
    client = Client(node.port)
    paths = [f"/bucket/{prefix}-{number}" for number in range(count)]
    for path in paths:
        status, _, answer = client.request("PUT", path, body=body_of(path))
        assert status == 200, (path, answer)
    client.close()
    return paths


def make_bucket(node):
    client = Client(node.port)
    status, _, answer = client.request("PUT", "/bucket")
    assert status == 200, answer
    client.close()


def all_are_there(node, paths):
    client = Client(node.port)
    for path in paths:
        status, _, got = client.request("GET", path)
        assert (status, got) == (200, body_of(path)), path
    client.close()


@pytest.fixture
def filled():
    """A killed node, and what it acknowledged: in the tables of its store, and behind them."""
    with Hamster() as node:
        make_bucket(node)
        paths = put_many(node, "first", 300)
        assert node.stop() == 0  # which writes the tables
        node.start()
        paths += put_many(node, "second", 100)
        node.kill(signal.SIGKILL)
        yield node, paths


def delete_a_table(node):
    path = tables(node)[0]
    os.remove(path)
    return [path]


@pytest.mark.parametrize("damage", [flip_tables, delete_a_table])
def test_a_damaged_store_is_made_anew(filled, damage):
    node, paths = filled
    names = [os.path.basename(path) for path in damage(node)]
    node.start()
    all_are_there(node, paths)
    assert "nothing is lost" in node.log()
    assert any(name in node.log() for name in names), (names, node.log())
    assert os.path.isdir(os.path.join(node.data_dir, "meta", "damaged-store"))
    paths += put_many(node, "third", 20)
    node.kill(signal.SIGKILL)
    node.start()
    all_are_there(node, paths)


@pytest.fixture
def small_disk(tmp_path, real_sizes):
    """On a disk of 1 GiB checkpoints are written after 32 MiB of log."""
    if os.geteuid() != 0:
        pytest.skip("mounting a tmpfs needs root")
    mount = tmp_path / "disk"
    mount.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", str(mount)], check=True)
    yield str(mount)
    subprocess.run(["umount", "-l", str(mount)], check=True)


def write_until_two(node):
    """Empty objects, one after the other: each costs a block of the log. Answers what was written
    last to each path."""
    client = Client(node.port)
    last = {}
    written = 0
    while len(checkpoints(node)) < 2:
        assert written * BLOCK < 256 << 20, "the log of eight checkpoints, and not two are there"
        for _ in range(200):
            path = f"/bucket/{written % 500}"
            headers = {"x-amz-meta-count": str(written)}
            status, _, answer = client.request("PUT", path, headers=headers)
            assert status == 200, answer
            last[path] = str(written)
            written += 1
    client.close()
    return last


@pytest.mark.full
def test_the_older_checkpoint_and_the_log_are_enough(small_disk):
    node = Hamster(data_dir=os.path.join(small_disk, "data"))
    try:
        node.start()
        make_bucket(node)
        last = write_until_two(node)
        assert node.stop() == 0
        node.start()
        node.kill(signal.SIGKILL)
        flip_tables(node)
        flip(checkpoints(node)[-1])
        node.start()
        assert "nothing is lost" in node.log()
        client = Client(node.port)
        for path, count in last.items():
            status, headers, _ = client.request("HEAD", path)
            assert (status, headers["x-amz-meta-count"]) == (200, count), path
        client.close()
    finally:
        node.close()
        shutil.rmtree(os.path.dirname(node.log_path), ignore_errors=True)


def recover(node, *flags, answer=""):
    return node.cli("recover", "-data-dir", node.data_dir, *flags, input=answer)


def status_of(node):
    run = node.cli("status", "-data-dir", node.data_dir, "-json")
    assert run.returncode == 0, run.stderr
    return json.loads(run.stdout)


def test_a_backup_is_restored_where_nothing_else_is_left(tmp_path):
    backup = str(tmp_path / "metadata")
    with Hamster() as node:
        make_bucket(node)
        early = put_many(node, "early", 50)
        run = node.cli("backup-metadata", backup, "-data-dir", node.data_dir, "-json")
        assert run.returncode == 0, run.stderr
        assert json.loads(run.stdout)["file"] == backup
        again = node.cli("backup-metadata", backup, "-data-dir", node.data_dir)
        assert again.returncode == 1 and "exists" in again.stderr
        late = put_many(node, "late", 50)
        assert status_of(node)["recovered_to"] is None
        assert node.stop() == 0

        refused = recover(node, "-from", backup, "-force")
        assert refused.returncode == 1 and "not damaged" in refused.stderr

        flip_tables(node)
        damage_log(node)
        node.start(wait=False)
        assert node.process.wait(timeout=60) == 1
        without = recover(node, "-force")
        assert without.returncode == 1 and "-from" in without.stderr
        asked = recover(node, "-from", backup, answer="no\n")
        assert asked.returncode == 1 and "nothing has been changed" in asked.stderr
        done = recover(node, "-from", backup, answer="yes\n")
        assert done.returncode == 0, done.stderr

        node.start()
        all_are_there(node, early)
        client = Client(node.port)
        assert client.request("GET", late[0])[0] == 404
        client.close()
        assert status_of(node)["recovered_to"] is not None
        early += put_many(node, "new", 20)
        assert node.stop() == 0
        dropped = recover(node, "-drop-unknown", answer="yes\n")
        assert dropped.returncode == 0, dropped.stderr
        node.start()
        assert status_of(node)["recovered_to"] is None
        all_are_there(node, early)


def test_the_backup_of_a_cluster_is_restored_on_one_of_its_voters(tmp_path):
    backup = str(tmp_path / "metadata")
    with Cluster(tmp_path / "nodes") as cluster:
        first, second, _ = cluster.nodes
        make_bucket(first)
        paths = put_many(first, "early", 30)
        run = second.verb("backup-metadata", backup)
        assert run.returncode == 0, run.stderr
        for node in cluster.nodes:
            assert node.stop() == 0
        flip_tables(first)
        damage_log(first)
        flags = ("-data-dir", first.data_dir, "-force")
        restored = hamster("recover", *flags, "-from", backup)
        assert restored.returncode == 0 and "start the other nodes" in restored.stdout, restored
        alone = hamster("recover", *flags)
        assert alone.returncode == 0 and alone.stdout.startswith("Done."), alone
        first.start()
        client = Client(first.port)
        listed = client.request("GET", "/bucket", {"list-type": "2"})[2].decode()
        client.close()
        for path in paths:
            assert f"<Key>{path.removeprefix('/bucket/')}</Key>" in listed, path
