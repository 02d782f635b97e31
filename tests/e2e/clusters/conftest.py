"""Fixtures that several files of this folder use."""

import pytest

from cluster import Cluster


@pytest.fixture
def three(tmp_path):
    with Cluster(tmp_path) as cluster:
        status, _, body = cluster.any().client().request("PUT", "/bucket")
        assert status == 200, body
        yield cluster
