"""Keys that the client provides (SSE-C), and a node that accepts them."""

import base64
import hashlib

from cluster import Cluster, Node

KEY = b"k" * 32
OWN_KEY = {
    "x-amz-server-side-encryption-customer-algorithm": "AES256",
    "x-amz-server-side-encryption-customer-key": base64.b64encode(KEY).decode(),
    "x-amz-server-side-encryption-customer-key-md5": base64.b64encode(
        hashlib.md5(KEY).digest()
    ).decode(),
}


class TakesKeys(Cluster):
    def found(self) -> Node:
        return self.new_node().init().start("-allow-sse-c-http")


def own_key(node: Node) -> dict[str, int]:
    """As `kms key list -json` has it: the cluster's own one is the first."""
    return node.json("kms", "key", "list")["keys"][0]
