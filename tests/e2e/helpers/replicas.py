"""Two stores, of which one replicates to the other."""

import datetime
import json
import subprocess

import boto3
from botocore.config import Config
from hamster_process import ACCESS_KEY, BINARY, SECRET_KEY, Hamster, environment
from other_stores import put_in_parts

from cluster import CLI_LIMIT_S, wait_for

LATER = datetime.datetime(2099, 1, 1, tzinfo=datetime.UTC)
ROOT_PAIR = {"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY}


class Site(Hamster):
    def __init__(self, data_dir=None, extra=()):
        super().__init__(data_dir, extra)
        self.s3 = boto3.Session(ACCESS_KEY, SECRET_KEY, region_name="us-east-1").client(
            "s3", endpoint_url=self.endpoint, config=Config(retries={"total_max_attempts": 1})
        )

    def run(self, line, code=0, pair=None, of="REMOTE"):
        variables = {k: v for k, v in environment().items() if "proxy" not in k.lower()}
        for name in ROOT_PAIR if pair else ():
            variables[f"HAMSTER_{of}_{name.upper()}"] = pair[name]
        run = subprocess.run(
            [BINARY, *line.split(), "-data-dir", self.data_dir],
            env=variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=CLI_LIMIT_S,
            encoding="utf-8",
            check=False,
        )
        assert run.returncode == code, run
        return run.stdout + (run.stderr if code != 0 else "")

    def accept(self, flags=""):
        return json.loads(self.run(f"replication accept data -json {flags}"))

    def link(self):
        return json.loads(self.run("replication status data -json"))["links"][0]

    def catch_up(self):
        def is_idle():
            link = self.link()
            return link["owed"] == 0 and not link["is_sweeping"]

        wait_for(self.link, is_idle)

    def fails(self, count=1):
        """Waits until only so many failed versions are owed, and says why."""
        wait_for(self.link, lambda: (link := self.link())["owed"] == link["failed"] == count)
        return self.run("replication status data")

    def verify(self, flags="", code=0):
        return self.run(f"replication verify data {flags}", code=code)

    def mend(self, flag="-mend"):
        """Gives what was wrong."""
        said = self.verify(flag, code=1)
        self.catch_up()
        self.verify()
        return said

    def put(self, key, body=b"x", **more):
        return self.s3.put_object(Bucket="data", Key=key, Body=body, **more)["VersionId"]

    def head(self, key):
        return self.s3.head_object(Bucket="data", Key=key)

    def hold(self, key, status):
        self.s3.put_object_legal_hold(Bucket="data", Key=key, LegalHold={"Status": status})

    def keep_versions(self):
        self.s3.put_bucket_versioning(Bucket="data", VersioningConfiguration={"Status": "Enabled"})

    def rules(self):
        return self.s3.get_bucket_replication(Bucket="data")["ReplicationConfiguration"]

    def descriptions(self):
        """The headers, locks and tags of each version."""
        described = []
        for key, version, _, _, etag, _ in self.listing():
            if etag:
                name = {"Bucket": "data", "Key": key, "VersionId": version}
                head = self.s3.head_object(**name)
                del head["ResponseMetadata"]
                head.pop("ReplicationStatus", None)
                described.append((head, self.s3.get_object_tagging(**name)["TagSet"]))
        return described

    def listing(self):
        fields = ("Key", "VersionId", "LastModified", "IsLatest", "ETag", "Size")
        return [
            tuple(one.get(field) for field in fields)
            for page in self.s3.get_paginator("list_object_versions").paginate(Bucket="data")
            for one in page.get("Versions", []) + page.get("DeleteMarkers", [])
        ]

    def contents(self):
        """The listing, with the bytes of each version."""
        return [
            (
                row,
                row[4]
                and self.s3.get_object(Bucket="data", Key=row[0], VersionId=row[1])["Body"].read(),
            )
            for row in self.listing()
        ]


def connect(sender, receiver, flags="", url=None):
    pair = receiver.accept()
    assert "WARNING" not in sender.run(f"remote add far {url or receiver.endpoint}", pair=pair)
    sender.run(f"replication add data far {flags}")
    return pair


def write_all_kinds(site, word):
    """Adds 6 versions and 2 markers."""
    site.put("early", word, ContentType="text/plain", CacheControl="no-cache", Metadata={"a": "b"})
    site.put("tagged", word, Tagging="colour=red")
    site.put("record", word, ObjectLockMode="COMPLIANCE", ObjectLockRetainUntilDate=LATER)
    site.put("held", word, ObjectLockLegalHoldStatus="ON")
    site.put("gone", word)
    put_in_parts(site.s3, "data", "large", [5 << 20, 3])
    for key in ("gone", "early-gone"):
        site.s3.delete_object(Bucket="data", Key=key)
