"""A member that cannot start waits, and says why."""

import os
from pathlib import Path

from cluster import Cluster, wait_for


def test_a_waiting_member_makes_no_store_where_its_disk_is_unmounted(tmp_path):
    with Cluster(tmp_path, size=2) as cluster:
        node = cluster.nodes[0]
        node.stop()
        disk, away = Path(node.data_dir), tmp_path / "away"
        (disk / "shards").rename(tmp_path / "shards")
        node.start("-init", wait=False)
        wait_for(node.log, lambda: "shards is missing" in node.verb("status").stderr)
        disk.rename(away)
        disk.mkdir()
        wait_for(node.log, lambda: "Is its disk mounted?" in node.verb("status").stderr)
        assert not os.listdir(disk)
        (tmp_path / "shards").rename(away / "shards")
        away.rename(disk)
        node.wait_ready()
