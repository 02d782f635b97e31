"""The seeks that a node costs the model of a hard disk."""

import pytest
from faulty_disk import MIB, needs_faulty_disks
from hard_disk_work import (
    Objects,
    cost_of,
    cost_of_rebuild,
    cost_of_scrub,
    node_on_one_disk,
    slow_down,
)

pytestmark = [needs_faulty_disks, pytest.mark.full]


def seeks_of_reads(cost):
    """Without those to the small writes that a node makes each second, and back."""
    return cost.seeks - 2 * cost.flushes


def test_large_bodies_are_read_in_long_runs_and_ranges_are_not(tmp_path):
    with node_on_one_disk(tmp_path) as (node, disk):
        objects = Objects(node.port, 8, 16 * MIB)
        objects.put(4)
        slow_down(disk)
        cost = objects.cost_of_get(disk, 4)
        assert seeks_of_reads(cost) <= 2 * objects.count, cost
        assert cost.read_bytes < 1.05 * objects.count * objects.size, cost

        path, few = f"/data/{objects.keys()[0]}", {"range": "bytes=1000000-1100000"}
        cost = cost_of(disk, lambda: node.client().request("GET", path, headers=few))
        assert 0 < cost.read_bytes < 8 * MIB, cost


@pytest.mark.parametrize("count, size", [(4000, 4096), (300, 300_000)])
def test_the_scrub_follows_the_disk(tmp_path, count, size):
    with node_on_one_disk(tmp_path) as (node, disk):
        Objects(node.port, count, size).put()
        slow_down(disk)
        cost = cost_of_scrub(node, disk)
        assert cost.read_bytes >= count * size and seeks_of_reads(cost) < 30, cost


def test_a_rebuild_follows_the_disks_that_it_reads(tmp_path):
    shards, cost = cost_of_rebuild(tmp_path, 4000, 16384)
    assert seeks_of_reads(cost) < shards / 20, cost
