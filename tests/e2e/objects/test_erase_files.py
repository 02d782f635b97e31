"""`hamster erase` takes the bytes out of the files of every node."""

import os
import pathlib

import pytest
from versioned_buckets import Bucket

from cluster import Cluster, wait_for


def holders(directory, content):
    found = []
    for path in pathlib.Path(directory).rglob("*"):
        try:
            if path.is_file() and content in path.read_bytes():
                found.append(path)
        except FileNotFoundError:
            continue
    return found


@pytest.mark.full
def test_no_node_keeps_the_bytes(tmp_path):
    with Cluster(tmp_path, 3) as cluster:
        cluster.wait_profile("2+1")
        node = cluster.nodes[0]
        bucket = Bucket(node, "people")
        secret = os.urandom(16)
        others = {f"other/{number}": os.urandom(2000) for number in range(20)}
        for key, body in others.items():
            bucket.put(key, body)
        # Each partition has its own collector, so some shards go at another node's request.
        for key, copies in ("gone/a", 100), ("gone/b", 5000), ("gone/c", 100_000):
            bucket.put(key, secret * copies)
            bucket.ask("DELETE", key)
        assert holders(tmp_path, secret)

        assert node.json("erase", "people", "-prefix", "gone/", "-force")["versions"] == 3
        wait_for("the bytes go", lambda: not holders(tmp_path, secret), 240, every_s=2)
        for key, body in others.items():
            assert bucket.ask("GET", key)[1] == body
