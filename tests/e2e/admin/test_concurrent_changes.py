"""Two nodes are given a change at the same moment. Neither change undoes the other."""

import concurrent.futures
import http.client
import json
import os
import socket
import threading

from cluster import Cluster


def change(node, start, name, value):
    """Speaks to the control socket itself: two programs would not start at the same moment."""
    connection = http.client.HTTPConnection("hamster")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.connect(os.path.join(node.data_dir, "admin.sock"))
        start.wait()
        connection.request("POST", "/v1/settings/set", json.dumps({"name": name, "value": value}))
        return connection.getresponse().status


def test_settings_from_two_nodes_are_both_kept(tmp_path):
    with Cluster(tmp_path) as cluster, concurrent.futures.ThreadPoolExecutor(2) as pool:
        nodes, start = cluster.followers(), threading.Barrier(2)
        for owner, block in [("ObjectWriter", "on"), ("BucketOwnerEnforced", "off")] * 5:
            wanted = {"default-object-ownership": owner, "block-public-access": block}
            assert list(pool.map(change, nodes, [start] * 2, wanted, wanted.values())) == [200] * 2
            others = {"max-retention": "off", "feed-size": "256MiB", "feed-age": "90d"}
            others |= {"cors-origins": "off", "allow-public-policies": "off"}
            others |= {"drop-first-slash": "off", "folders-as-buckets": "off"}
            others |= {"protect-new-buckets": "off", "max-protection": "366d"}
            others |= {"max-protected-retention": "1y"}
            assert nodes[0].json("settings", "show") == wanted | others
