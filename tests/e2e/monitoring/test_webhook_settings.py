"""Who may send to a webhook, and what a change of one setting leaves alone."""

import pytest
from botocore.exceptions import ClientError
from declaring import applied, refused
from hamster_process import ACCESS_KEY, SECRET_KEY
from paired_sites import client_at, said, versioned_bucket

NOBODY = "http://127.0.0.1:1"


def subscribe(s3, bucket, event="s3:ObjectCreated:*"):
    rule = {"QueueArn": "arn:hamster:sqs::hook:webhook", "Events": [event]}
    s3.put_bucket_notification_configuration(
        Bucket=bucket, NotificationConfiguration={"QueueConfigurations": [rule]}
    )


def test_only_the_buckets_of_a_webhook_send_to_it(node):
    def is_queued(bucket):
        before = node.json("webhook", "list")["webhooks"][0]["waiting"]
        owner.put_object(Bucket=bucket, Key="a")
        return node.json("webhook", "list")["webhooks"][0]["waiting"] > before

    root, owner = client_at(node), client_at(node, node.json("user", "create", "owner"))
    for bucket in "given", "shop-a":
        owner.create_bucket(Bucket=bucket)
    said(node, f"webhook add hook {NOBODY}")
    with pytest.raises(ClientError, match="AccessDenied.*-buckets"):
        subscribe(owner, "given")
    subscribe(root, "given", "s3:ObjectRemoved:*")
    subscribe(owner, "given")
    assert is_queued("given")

    assert "no longer send to it: given" in said(node, "webhook set hook -buckets shop-*,other")
    said(node, "webhook set hook -sign")
    assert "allowed  other, shop-*" in said(node, "webhook list")
    subscribe(owner, "shop-a")
    assert is_queued("shop-a") and not is_queued("given")
    with pytest.raises(ClientError, match="AccessDenied"):
        subscribe(root, "given")
    assert "names such as" in said(node, "webhook set hook -buckets a*b", 1)

    rules = {"notifications": [{"webhook": "hook", "events": ["s3:ObjectCreated:*"]}]}
    assert "its `buckets`" in refused(node, {"buckets": {"given": rules}})
    assert "a new store" not in node.verb("export").stderr
    applied(node, {"webhooks": {"hook": {"buckets": "none"}}})
    assert is_queued("given")


def test_the_audit_export_keeps_what_is_omitted(node, tmp_path):
    def settings(*flags):
        state = node.json("audit", "export", "set", *flags)
        return [state[name] for name in ("bucket", "prefix", "url", "retain", "mode")]

    assert "name the bucket" in said(node, "audit export set -retain 1d", 1)
    client_at(node).create_bucket(Bucket="trail", ObjectLockEnabledForBucket=True)
    keys = tmp_path / "keys"
    keys.write_text(f"AWS_ACCESS_KEY_ID={ACCESS_KEY}\nAWS_SECRET_ACCESS_KEY={SECRET_KEY}\n")
    there = "-url", node.endpoint, "-key-file", keys
    first = settings("trail/a", *there, "-retain", "2d", "-mode", "GOVERNANCE")
    assert settings("-key-file", keys) == first
    assert settings("-retain", "3d") == ["trail", "a/", node.endpoint, "3d", "GOVERNANCE"]
    assert "key pair" in said(node, f"audit export set -url {NOBODY}", 1)
    assert settings("-url", "none", "-mode", "COMPLIANCE") == [
        "trail",
        "a/",
        "",
        "3d",
        "COMPLIANCE",
    ]
    assert "no default retention" in said(node, "audit export set -retain none", 1)


def test_a_bucket_that_accepts_replicas_keeps_what_is_omitted(node):
    def accepted(*flags):
        answer = node.json("replication", "accept", "copies", *flags)
        return answer["user"], answer["unlocks"]

    versioned_bucket(client_at(node), "copies")
    said(node, "user create sender")
    assert accepted("-user", "sender") == ("sender", False)
    assert accepted("-unlocks") == accepted() == ("sender", True)
    assert accepted("-no-unlocks") == ("sender", False)
    accepted("-off")
    assert accepted() == ("replication", False)
