"""What the cluster blocks of public access, beside what its buckets block."""

import pytest
from every_kind import ask

from cluster import Cluster


@pytest.mark.quick
def test_the_block_of_the_cluster(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        node = cluster.nodes[0]
        client = node.client()
        node.json("settings", "set", "default-object-ownership", "ObjectWriter")
        assert client.request("PUT", "/public", headers={"x-amz-acl": "public-read"})[0] == 403
        ask(client, "PUT", "/acls")
        assert b"ObjectWriter" in client.request("GET", "/acls", {"ownershipControls": ""})[2]
        assert client.request("PUT", "/acls/a", headers={"x-amz-acl": "public-read"})[0] == 403
        node.json("settings", "set", "allow-public-policies", "on")
        assert client.request("PUT", "/public", headers={"x-amz-acl": "public-read"})[0] == 200
        node.json("settings", "set", "block-public-access", "on")
        assert client.request("PUT", "/bucket", headers={"x-amz-acl": "public-read"})[0] == 403
        for _ in range(2):  # older applications make their bucket at each start
            ask(client, "PUT", "/bucket")
        assert client.request("GET", "/bucket", {"publicAccessBlock": ""})[0] == 404
