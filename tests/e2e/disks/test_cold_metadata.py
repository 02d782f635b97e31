"""A read of metadata that waits for the disk holds up no other request."""

import os
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from faulty_disk import ClusterOnDisks, needs_faulty_disks

pytestmark = [needs_faulty_disks, pytest.mark.full]

PATIENCE_S = 20  # a hang, not a promise


def test_warm_requests_pass_cold_ones_that_hang(tmp_path):
    with ClusterOnDisks(tmp_path, ["ext4"], 1024) as cluster, ThreadPoolExecutor(40) as pool:
        (node,), (disk,) = cluster.nodes, cluster.disks

        def head(number):
            return node.client().request("HEAD", f"/box/{number:05}")[0]

        def fill(numbers):
            client = node.client()
            for number in numbers:
                headers = {"x-amz-meta-noise": os.urandom(950).hex()}
                assert client.request("PUT", f"/box/{number:05}", None, headers)[0] == 200

        assert node.client().request("PUT", "/box")[0] == 200
        # More than a memtable takes: the first rows are in a table, and nobody has read them.
        list(pool.map(fill, [range(first, 10_000, 16) for first in range(16)]))
        assert [head(0) for _ in range(3)] == [200] * 3
        disk.make_cold()
        with disk.hanging():
            cold = [pool.submit(head, number) for number in range(100, 900, 100)]
            time.sleep(1)
            assert list(pool.map(head, [0] * 20, timeout=PATIENCE_S)) == [200] * 20
            assert not all(one.done() for one in cold)
        assert [one.result() for one in cold] == [200] * len(cold)
