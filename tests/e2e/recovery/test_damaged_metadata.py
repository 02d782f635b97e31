"""The metadata store of one member is damaged: the node gets the metadata from the others and keeps
its shards. A node alone: test_metadata_checkpoints.py."""

import glob
import os

import pytest
from bodies import fill, read_all
from marks import only_full
from tables import folder_of

from cluster import Cluster, wait_for

SIZES = [0, 100, 4096, 128 * 1024 + 1, (1 << 20) + 1, (4 << 20) + 1]


def store_of(node):
    return folder_of(node, "metadata")


def tables_of(node):
    found = sorted(glob.glob(os.path.join(store_of(node), "*.sst")), key=os.path.getsize)
    assert found, os.listdir(store_of(node))
    return found


def delete_a_table(node):
    os.unlink(tables_of(node)[-1])


def flip_bytes(node):
    """One in each KiB of all tables."""
    for path in tables_of(node):
        with open(path, "r+b") as f:
            for at in range(100, os.path.getsize(path), 1024):
                f.seek(at)
                byte = f.read(1)[0]
                f.seek(at)
                f.write(bytes([byte ^ 0x10]))


def garble_current(node):
    with open(os.path.join(store_of(node), "CURRENT"), "wb") as f:
        f.write(b"\0" * 16)


def lose_manifest(node):
    for path in glob.glob(os.path.join(store_of(node), "MANIFEST-*")):
        os.unlink(path)


def restored(cluster):
    """Shards that each node has fetched or rebuilt since it started."""
    return {m["node"]: m["repair"]["restored_shards"] for m in cluster.members().values()}


def serves(node, stored):
    status, _, _ = node.client(30).request("GET", next(iter(stored.sizes)))
    return status == 200


def is_mended(cluster, victim):
    member = (cluster.members() or {}).get(victim.name)
    return member and member["state"] == "up" and not member["trouble"]


@pytest.mark.parametrize(
    "damage, is_founder",
    [
        (flip_bytes, True),
        *only_full((delete_a_table, False), (garble_current, False), (lose_manifest, True)),
    ],
)
def test_a_member_gets_its_metadata_from_the_others(tmp_path, damage, is_founder):
    with Cluster(tmp_path, 3) as cluster:
        cluster.wait_profile("2+1")
        stored = fill(cluster, "first", SIZES)
        cluster.wait_redundant()
        victim = cluster.nodes[0] if is_founder else cluster.nodes[2]
        victim.stop()  # its store is on the disk, with all rows
        victim.start()
        cluster.wait_redundant()
        before = {**restored(cluster), victim.name: 0}
        victim.kill()
        damage(victim)
        victim.start()
        wait_for(
            lambda: f"{victim.name} has its metadata again:\n{victim.log()}",
            lambda: is_mended(cluster, victim) and serves(victim, stored),
        )
        assert "The metadata store of this node is damaged" in victim.log()
        cluster.wait_voters(3)
        cluster.wait_redundant()
        assert restored(cluster) == before
        read_all(victim, stored)
        # With another node dead its vote counts, and no body can do without its shards.
        next(n for n in cluster.nodes if n is not victim).kill()
        cluster.members()  # it may have led, and a read waits only 5 s for the next leader
        for node in cluster.running():
            read_all(node, stored)
        # And it starts like any other.
        victim.stop()
        victim.start()
        read_all(victim, stored)
        assert "is damaged" not in victim.log()
