"""What a listener for events hears."""

import contextlib
import hashlib
import http.client
import json
import uuid

import pytest
from paired_sites import client_at
from s3_client import Client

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


@pytest.mark.parametrize(
    ("actions", "shown"),
    [
        (["s3:List*", "s3:Get*"], ("", "")),
        (["s3:List*", "s3:ListenBucketNotification"], ("root", "127.0.0.1")),
        (["s3:*"], ("root", "127.0.0.1")),
    ],
)
def test_a_wildcard_for_listings_does_not_show_who_has_written(hamster, actions, shown):
    name = f"listener-{uuid.uuid4().hex}"
    iam, s3 = client_at(hamster, service="iam"), client_at(hamster)
    s3.create_bucket(Bucket=name)
    policy = {"Statement": {"Effect": "Allow", "Action": actions, "Resource": "*"}}
    keys = hamster.json("user", "create", name)
    iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=json.dumps(policy))
    listener = Client(hamster.port, keys["access_key_id"], keys["secret_access_key"])
    query, empty = {"events": "s3:ObjectCreated:*"}, hashlib.sha256().hexdigest()
    target, headers = listener.sign("GET", f"/{name}", query, {}, empty)
    connection = http.client.HTTPConnection("127.0.0.1", hamster.port, timeout=LIMIT_S)
    with contextlib.closing(connection):
        connection.request("GET", target, headers=headers)
        answer = connection.getresponse()
        s3.put_object(Bucket=name, Key="a")
        (record,) = json.loads(answer.readline())["Records"]
    assert (record["userIdentity"]["principalId"], record["source"]["host"]) == shown
    asked = record["requestParameters"]
    assert (asked["principalId"], asked["sourceIPAddress"]) == shown
