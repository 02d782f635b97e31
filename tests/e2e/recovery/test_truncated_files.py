"""A file of the data directory is cut short. The start mends it, or names what is lost."""

import os
import shutil
from pathlib import Path

import pytest
from damage_scene import (
    OF_INDEX,
    SPARED,
    fill,
    newest,
    place_of,
    refusal,
    unreadable,
    wait_named_as_lost,
)
from marks import only_full

from cluster import Cluster, all_there, wait_for


@pytest.fixture(name="node")
def lone_node(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        yield cluster.nodes[0]


def cut(path, share=0.5):
    os.truncate(path, int(path.stat().st_size * share))


@pytest.mark.parametrize("share", [0.5, *only_full(0, 0.9)])
def test_small_files_and_the_index_cost_nothing(node, share):
    bodies = fill(node)
    wait_for("a probe", Path(node.data_dir, "disk.probe").exists)
    small = [*SPARED, "disk.probe", "reserve", "shards/segments/segments.here"]
    for patterns in small, *([pattern] for pattern in OF_INDEX):
        assert node.stop() == 0
        for pattern in patterns:
            cut(newest(node, pattern), share)
        all_there(node.start(), bodies)
        for name in SPARED:
            assert (f"{name} was cut short" in node.log()) == (name in patterns)


def test_missing_small_files_are_taken_from_their_spares(node):
    bodies = fill(node)
    assert node.stop() == 0
    for name in SPARED:
        Path(node.data_dir, name).unlink()
    all_there(node.start(), bodies)
    for name in SPARED:
        assert f"{name} was missing, and is restored" in node.log()


def test_a_cut_renewal_replaces_no_key_and_a_cut_secret_is_named(node, tmp_path):
    assert node.stop() == 0
    other = Cluster(tmp_path / "other").new_node().init()
    renewal = newest(other, "node.key").read_text() + newest(other, "node.crt").read_text()[:100]
    Path(node.data_dir, "node.renewal").write_text(renewal)
    assert "node.renewal is cut short" in node.start().log()
    assert node.stop() == 0
    cut(newest(node, "cluster.secret"))
    assert "cluster.secret has 16 bytes" in refusal(node)


def test_the_spare_of_the_secret_undoes_damage_but_no_shredding(node):
    assert node.stop() == 0
    secret = newest(node, "cluster.secret")
    saved = secret.read_bytes()

    def write_unnoticed(content, as_new_file=False):
        before = secret.stat()
        if as_new_file:
            secret.unlink()
        secret.write_bytes(content)
        os.utime(secret, ns=(before.st_atime_ns, before.st_mtime_ns))

    write_unnoticed(bytes(32))  # as a disk does it
    assert "cluster.secret was damaged" in node.start().log()
    assert node.stop() == 0 and secret.read_bytes() == saved
    assert saved not in newest(node, "cluster.secret.spare").read_bytes()
    for destroy in (
        lambda: secret.write_bytes(os.urandom(32)),
        lambda: write_unnoticed(bytes(32), as_new_file=True),
        secret.unlink,
    ):
        destroy()
        assert "cluster.secret" in refusal(node)
        secret.write_bytes(saved)
        assert node.start().stop() == 0


def test_a_spare_made_from_a_damaged_secret_does_not_overwrite_the_restored_one(node, tmp_path):
    assert node.stop() == 0
    secret = newest(node, "cluster.secret")
    backup = shutil.copy2(secret, tmp_path / "backup")
    newest(node, "cluster.secret.spare").unlink()
    secret.write_bytes(bytes(32))
    shutil.copystat(backup, secret)  # a disk does not change the time of modification
    assert "cluster.secret is not the secret that is in use" in refusal(node)
    shutil.copy2(backup, secret)  # like `cp -p`
    assert "cluster.secret was damaged" not in node.start().log()


@pytest.mark.parametrize("how", ["stop", *only_full("kill")])
def test_a_node_alone_names_what_a_cut_segment_held(node, how):
    bodies = fill(node, 300 if how == "kill" else 8)  # more than the sample of a start
    *_, last_small, first_large, last_large = bodies
    getattr(node, how)()
    for path in last_large, last_small:
        os.truncate(*place_of(node, bodies[path]))
    assert "cut short" in node.start().log()
    # Only an index that was flushed knows what the seals behind the cut said.
    lost = [last_small, last_large] if how == "stop" else [last_small, first_large, last_large]
    wait_named_as_lost(node, lost)
    assert unreadable(node, bodies) == lost


def test_zeros_in_place_of_the_end_count_as_a_cut(node):
    bodies = fill(node, 8)
    *_, last_small, _, last_large = bodies
    bucket = last_small.rsplit("/", 1)[0]
    assert node.stop() == 0
    for path in last_large, last_small:
        file, at = place_of(node, bodies[path])
        size = os.path.getsize(file)
        os.truncate(file, at)
        os.truncate(file, size)
    assert node.start().log().count("is cut short") == 2
    wait_named_as_lost(node, [last_small, last_large])

    for size in 600_000, 60_000:  # these end two new segments
        assert node.client().request("PUT", f"{bucket}/{size}", body=bytes(size))[0] == 200
    assert node.stop() == 0
    for name in SPARED:
        newest(node, name).write_bytes(bytes(newest(node, name).stat().st_size))
    assert node.start().log().count("is cut short") == 2


@pytest.mark.full
def test_a_cluster_restores_what_cut_segments_held(tmp_path):
    with Cluster(tmp_path) as cluster:
        victim, other, _ = cluster.nodes
        bodies = fill(victim, 20)
        assert victim.stop() == 0
        for path in Path(victim.data_dir).glob("shards/segments/0*"):
            os.truncate(path, 20_000)
        cut(newest(victim, "cluster.acquaintances"))
        victim.start()
        wait_for(victim.log, lambda: "data_damaged" in other.verb("status", "-json").stdout)
        cluster.wait_redundant()
        assert other.stop() == 0
        all_there(victim, bodies)
