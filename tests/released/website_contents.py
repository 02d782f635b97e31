"""What level 18 stores: a website, and compressed bodies, also encrypted ones. See make.py."""

import random

from hamster_process import wait_for
from minio_contents import WITHOUT_MINIO
from paired_sites import client_at

from cluster import Node

WITHOUT_WEBSITES = WITHOUT_MINIO | {"59ed12f", "edf6ab2", "9622061"}
BUCKET = "packed-site"
WEBSITE = {
    "IndexDocument": {"Suffix": "index.html"},
    "ErrorDocument": {"Key": "404.html"},
    "RoutingRules": [
        {"Condition": {"KeyPrefixEquals": "old/"}, "Redirect": {"ReplaceKeyPrefixWith": ""}}
    ],
}
FRAME = 256 << 10
# Two frames that shrink, and a short one that does not.
BODY = b"".join(b"%01023d\n" % n for n in range(2 * FRAME // 1024)) + random.Random(1).randbytes(
    999
)
KEYS = {"plain": {}, "encrypted": {"ServerSideEncryption": "AES256"}}


def fill(node: Node) -> None:
    s3 = client_at(node)
    s3.create_bucket(Bucket=BUCKET)
    s3.put_bucket_website(Bucket=BUCKET, WebsiteConfiguration=WEBSITE)
    node.json("compress", BUCKET, "also-encrypted")
    for key, more in KEYS.items():
        s3.put_object(Bucket=BUCKET, Key=key, Body=BODY, **more)


def check(node: Node) -> None:
    s3 = client_at(node)
    assert WEBSITE.items() <= s3.get_bucket_website(Bucket=BUCKET).items()
    assert node.json("compress", BUCKET, "show")["mode"] == "also-encrypted"
    wait_for("the count", lambda: node.json("usage").get("compressed"))
    assert node.json("usage")["compressed"]["saved_bytes"] > 3 * FRAME
    for key in KEYS:
        assert s3.get_object(Bucket=BUCKET, Key=key)["Body"].read() == BODY
        part = s3.get_object(Bucket=BUCKET, Key=key, Range="bytes=-2000")
        assert part["Body"].read() == BODY[-2000:]
