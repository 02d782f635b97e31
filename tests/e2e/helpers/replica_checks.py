"""Compares what a store and its replica hold, also if the replica is no Hamster."""

import contextlib
import json
import shutil
from pathlib import Path

from replicas import Site

KEY = {"Bucket": "data", "Key": "k"}
TEAM = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "team"}
READ = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject"}
PUBLIC = json.dumps(
    {"Version": "2012-10-17", "Statement": [READ | {"Resource": "arn:aws:s3:::data/*"}]}
)
BUCKET = "photos"


def lose_segments(site):
    site.stop()
    for file in Path(site.data_dir, "shards", "segments").iterdir():
        file.unlink()
    site.extra = [*site.extra, "-accept-lost-segments"]
    site.start()


def tags(value):
    return {"TagSet": [{"Key": "a", "Value": value}]}


def check_that_recovered_tags_stay_here(site, there, backup):
    site.put("k", Tagging="a=old")
    site.catch_up()
    site.run(f"backup-metadata {backup}")
    site.s3.put_object_tagging(**KEY, Tagging=tags("new"))
    site.catch_up()
    site.stop()
    for folder in ("meta", "checkpoints"):
        shutil.rmtree(Path(site.data_dir, folder))
    site.run(f"recover -from {backup} -force")
    site.start()
    assert "tags" in site.fails()
    assert there.get_object_tagging(**KEY)["TagSet"] == tags("new")["TagSet"]
    site.s3.put_object_tagging(**KEY, Tagging=tags("chosen"))
    site.catch_up()
    assert site.link()["may_differ"]
    site.verify()
    assert not site.link()["may_differ"]


def history(s3, bucket=BUCKET):
    """For each key: its ETags, newest first, how many markers it has, and if one is on top."""
    keys = {}
    for page in s3.get_paginator("list_object_versions").paginate(Bucket=bucket):
        for one in page.get("Versions", []) + page.get("DeleteMarkers", []):
            key = keys.setdefault(one["Key"], {"etags": [], "markers": 0, "deleted": False})
            if "ETag" in one:
                key["etags"].append(one["ETag"])
            else:
                key["markers"] += 1
                key["deleted"] |= one["IsLatest"]
    return keys


@contextlib.contextmanager
def linked_to(running):
    with running as store, Site() as site:
        there = store.client()
        for s3 in site.s3, there:
            s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        pair = {"access_key_id": store.access_key, "secret_access_key": store.secret_key}
        site.run(f"remote add far {store.url}", pair=pair)
        site.run("replication add data far -markers")
        yield site, there
