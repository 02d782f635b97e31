"""A forced delete is done or refused also while older nodes may have to apply it."""

import os

from released_archives import RELEASED, Sparse

from cluster import Node


def test_forced_delete_while_the_level_is_held(tmp_path):
    with Sparse.open(os.path.join(RELEASED, "6337ff7-one.tar.xz")) as packed:
        packed.extractall(tmp_path)
    node = Node(tmp_path, "n1")
    assert node.verb("hold-level").returncode == 0
    try:
        client = node.start("-listen", node.listen).client()
        for path in "/forced", "/forced/dir/k":
            assert client.request("PUT", path)[0] == 200
        for path, status in ("/forced/dir", 501), ("/forced/dir/k", 204), ("/forced", 204):
            assert client.request("DELETE", path, {}, {"x-minio-force-delete": "true"})[0] == status
        assert node.status()["level"] < 14
    finally:
        node.close()
