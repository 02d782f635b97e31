"""A listener for events on one node of a cluster."""

import hashlib
import http.client
import json

import pytest

from cluster import LIMIT_S, Cluster, wait_for


def test_a_listener_hears_all_nodes_through_a_change_of_leader(tmp_path):
    with Cluster(tmp_path) as cluster:
        leader, (here, there) = cluster.leader(), cluster.followers()
        writer = there.client(LIMIT_S)
        assert writer.request("PUT", "/bkt")[0] == 200
        query, empty = {"events": "s3:ObjectCreated:*"}, hashlib.sha256().hexdigest()
        target, headers = here.client().sign("GET", "/bkt", query, {}, empty)
        connection = http.client.HTTPConnection("127.0.0.1", here.port, timeout=LIMIT_S)
        connection.request("GET", target, headers=headers)
        answer = connection.getresponse()
        assert answer.status == 200

        keys = [f"key {number}" for number in range(20)]
        for number, key in enumerate(keys):
            if number == 10:
                leader.kill()
            wait_for(key, lambda key=key: writer.request("PUT", "/bkt/" + key)[0] == 200)
        heard = []
        while keys[-1] not in heard:
            heard.append(json.loads(answer.readline())["Records"][0]["s3"]["object"]["key"])
        assert list(dict.fromkeys(heard)) == keys  # a write may have been repeated

        assert here.stop() == 0
        with pytest.raises((http.client.IncompleteRead, ConnectionError)):
            answer.read()
