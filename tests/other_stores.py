"""Real stores of other makers on loopback, and what two stores must have in common after a copy."""

import base64
import contextlib
import hashlib
import os

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from store_processes import (
    GARAGE,
    MC,
    MINIO,
    RADOSGW,
    WEED,
    Servers,
    start_ceph,
    start_garage,
    start_minio,
    start_seaweedfs,
)

STORED_HEADERS = [
    *["ETag", "ContentLength", "ContentType", "ContentEncoding", "ContentDisposition"],
    *["ContentLanguage", "CacheControl", "Metadata", "LastModified"],
    *["ObjectLockMode", "ObjectLockRetainUntilDate", "ObjectLockLegalHoldStatus"],
]


def client_of(url, access_key, secret_key, region="us-east-1"):
    config = Config(
        retries={"max_attempts": 0},
        s3={"addressing_style": "path"},
        proxies={},
        request_checksum_calculation="when_required",
    )
    session = boto3.Session(access_key, secret_key, region_name=region)
    return session.client("s3", endpoint_url=url, config=config)


class OtherStore(Servers):
    NOT_YET = (AssertionError, BotoCoreError, ClientError)

    def __init__(self, program, home, region="us-east-1"):
        if not program.exists():
            pytest.skip(f"`scripts/setup full` installs {program.name}")
        super().__init__(home)
        self.region = region
        self.env["MC_UPDATE"] = "off"
        self.env["MC_HOST_old"] = f"http://{self.access_key}:{self.secret_key}@{self.url[7:]}"
        (home / ".mc").mkdir(parents=True)  # without a file, mc would add public servers
        (home / ".mc" / "config.json").write_text('{"version": "10", "aliases": {}}')

    def client(self):
        return client_of(self.url, self.access_key, self.secret_key, self.region)

    def mc(self, *words, stdin=b""):
        """The alias of this store is `old`. It runs in `home`."""
        return self.run(MC, "--config-dir", self.home / ".mc", "--quiet", *words, stdin=stdin)

    def once_it_works(self, attempt):
        self.wait_for("an answer", lambda: attempt() is not None)


@contextlib.contextmanager
def minio(tmp_path):
    """One drive, with a key for encryption."""
    with contextlib.closing(OtherStore(MINIO, tmp_path / "minio")) as store:
        store.env["MINIO_KMS_SECRET_KEY"] = "key:" + base64.b64encode(os.urandom(32)).decode()
        start_minio(store)
        store.once_it_works(store.client().list_buckets)
        store.once_it_works(lambda: store.mc("admin", "user", "list", "old"))
        yield store


@contextlib.contextmanager
def garage(tmp_path):
    """One node, in the region `garage`."""
    with contextlib.closing(OtherStore(GARAGE, tmp_path / "garage", region="garage")) as store:
        start_garage(store)
        store.once_it_works(store.client().list_buckets)
        yield store


@contextlib.contextmanager
def seaweedfs(tmp_path):
    with contextlib.closing(OtherStore(WEED, tmp_path / "seaweedfs")) as store:
        start_seaweedfs(store, "-master.volumeSizeLimitMB=64")
        store.once_it_works(store.client().list_buckets)
        yield store


@contextlib.contextmanager
def ceph(tmp_path):
    """Its gateway for S3, RGW. It holds 1 GiB."""
    with contextlib.closing(OtherStore(RADOSGW, tmp_path / "ceph")) as store:
        start_ceph(store)
        store.once_it_works(store.client().list_buckets)
        yield store


def put_in_parts(s3, bucket, key, sizes):
    at = {"Bucket": bucket, "Key": key}
    at["UploadId"] = s3.create_multipart_upload(**at)["UploadId"]
    parts = [
        {"PartNumber": n, "ETag": s3.upload_part(**at, PartNumber=n, Body=os.urandom(size))["ETag"]}
        for n, size in enumerate(sizes, 1)
    ]
    return s3.complete_multipart_upload(**at, MultipartUpload={"Parts": parts})


def stored(s3, **at):
    answer = s3.get_object(**at)
    found = {name: answer.get(name) for name in STORED_HEADERS}
    return found | {"sha256": hashlib.sha256(answer["Body"].read()).hexdigest()}


def versions_in(s3, bucket):
    """All that a client sees of the versions and delete markers of a bucket, in their order."""
    found = {"Versions": [], "DeleteMarkers": []}
    for page in s3.get_paginator("list_object_versions").paginate(Bucket=bucket):
        for kind, seen in found.items():
            for entry in page.get(kind, []):
                one = {n: entry.get(n) for n in ("Key", "VersionId", "IsLatest", "ETag", "Size")}
                one["listed"] = entry["LastModified"].replace(microsecond=0)
                if kind == "Versions":
                    at = {"Bucket": bucket, "Key": entry["Key"], "VersionId": entry["VersionId"]}
                    tags = s3.get_object_tagging(**at).get("TagSet", [])
                    one |= stored(s3, **at) | {"tags": {t["Key"]: t["Value"] for t in tags}}
                seen.append(one)
    return found
