"""The log of the metadata stays short on a node that writes little between its starts."""

from pathlib import Path

import pytest
from ledger import Writer

from cluster import Cluster, wait_for


@pytest.mark.full
def test_restarts_do_not_let_the_log_grow(tmp_path):
    with Cluster(tmp_path) as cluster:
        first, _, node = cluster.nodes
        writer = Writer("w", first, 0, writes_large=False)
        assert writer.write("PUT", writer.bucket)
        for _ in range(8):
            assert node.stop() == 0
            node.start()
            for _ in range(5):  # less than one file of the log
                writer.delete_many()
            cluster.wait_voters(3)
        wait_for("a short log", lambda: len(list(Path(node.data_dir).rglob("*.wal"))) <= 4)
