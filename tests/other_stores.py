"""Real stores of other makers on loopback, and what two stores must have in common after a copy."""

import base64
import contextlib
import hashlib
import json
import os
import pathlib
import secrets
import subprocess
import time

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from hamster_process import ROOT, START_LIMIT_S
from ports import free_port

MINIO, MC, GARAGE = (pathlib.Path(ROOT, "build", n, "bin", n) for n in ("minio", "mc", "garage"))
WEED = pathlib.Path(ROOT, "build", "seaweedfs", "bin", "weed")
GARAGE_CONFIG = """
replication_factor = 1
metadata_dir = "{home}/meta"
data_dir = "{home}/data"
rpc_bind_addr = "127.0.0.1:{peer_port}"
rpc_public_addr = "127.0.0.1:{peer_port}"
rpc_secret = "{secret}"
[s3_api]
s3_region = "garage"
api_bind_addr = "127.0.0.1:{port}"
"""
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


class OtherStore:
    def __init__(self, program, home, region="us-east-1"):
        if not program.exists():
            pytest.skip(f"`scripts/setup full` installs {program.name}")
        self.program, self.home, self.region = program, home, region
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        # In the form that Garage demands.
        self.access_key, self.secret_key = "GK" + secrets.token_hex(12), secrets.token_hex(32)
        self.env = {"PATH": os.environ["PATH"], "HOME": str(home), "MC_UPDATE": "off"}
        self.env["MC_HOST_old"] = f"http://{self.access_key}:{self.secret_key}@{self.url[7:]}"
        (home / ".mc").mkdir(parents=True)  # without a file, mc would add public servers
        (home / ".mc" / "config.json").write_text('{"version": "10", "aliases": {}}')
        self.process = None

    def client(self):
        return client_of(self.url, self.access_key, self.secret_key, self.region)

    def mc(self, *words, stdin=b""):
        """The alias of this store is `old`. It runs in `home`."""
        return self.run(MC, "--config-dir", self.home / ".mc", "--quiet", *words, stdin=stdin)

    def run(self, *words, stdin=b""):
        done = subprocess.run(
            [*map(str, words)],
            env=self.env,
            cwd=self.home,
            input=stdin,
            capture_output=True,
            timeout=START_LIMIT_S,
            check=False,
        )
        assert done.returncode == 0, done
        return done.stdout.decode()

    @contextlib.contextmanager
    def serving(self, *words, within=()):
        with (self.home / "log").open("ab") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            self.process = subprocess.Popen(
                [*within, self.program.resolve(), *words], env=self.env, cwd=self.home, **streams
            )
        try:
            yield
        finally:
            self.process.kill()
            self.process.wait()

    def once_it_works(self, attempt):
        deadline = time.monotonic() + START_LIMIT_S
        while True:
            assert self.process.poll() is None, (self.home / "log").read_text()
            try:
                return attempt()
            except (AssertionError, BotoCoreError, ClientError):
                if time.monotonic() > deadline:
                    raise
            time.sleep(0.1)


@contextlib.contextmanager
def minio(tmp_path):
    """One drive, with a key for encryption."""
    store = OtherStore(MINIO, tmp_path / "minio")
    store.env |= {
        "MINIO_ROOT_USER": store.access_key,
        "MINIO_ROOT_PASSWORD": store.secret_key,
        "MINIO_KMS_SECRET_KEY": "key:" + base64.b64encode(os.urandom(32)).decode(),
        "MINIO_UPDATE": "off",
        "MINIO_CALLHOME_ENABLE": "off",
        "MINIO_BROWSER": "off",
    }
    with store.serving("server", "--address", f"127.0.0.1:{store.port}", "data"):
        store.once_it_works(store.client().list_buckets)
        store.once_it_works(lambda: store.mc("admin", "user", "list", "old"))
        yield store


@contextlib.contextmanager
def garage(tmp_path):
    """One node, in the region `garage`."""
    store = OtherStore(GARAGE, tmp_path / "garage", region="garage")
    config = GARAGE_CONFIG.format(
        home=store.home, port=store.port, peer_port=free_port(), secret=secrets.token_hex(32)
    )
    (store.home / "garage.toml").write_text(config)
    store.env |= {"GARAGE_CONFIG_FILE": str(store.home / "garage.toml"), "RUST_LOG": "warn"}
    with store.serving("server"):
        store.once_it_works(lambda: store.run(GARAGE, "status"))
        node = store.run(GARAGE, "node", "id", "-q").split("@")[0]
        store.run(GARAGE, "layout", "assign", "-z", "z", "-c", "10GB", node)
        store.run(GARAGE, "layout", "apply", "--version", "1")
        store.run(GARAGE, "key", "import", "--yes", store.access_key, store.secret_key)
        store.run(GARAGE, "key", "allow", "--create-bucket", store.access_key)
        store.once_it_works(store.client().list_buckets)
        yield store


@contextlib.contextmanager
def seaweedfs(tmp_path):
    """One node. It puts sockets and logs into /tmp, whatever the flags say: so it gets its own."""
    store = OtherStore(WEED, tmp_path / "seaweedfs")
    pair = {"accessKey": store.access_key, "secretKey": store.secret_key}
    user = {"name": "owner", "credentials": [pair], "actions": ["Admin"]}
    (store.home / "s3.json").write_text(json.dumps({"identities": [user]}))
    flags = ["-ip=127.0.0.1", "-dir=/tmp", "-master.telemetry=false", "-master.peers=none"]
    flags += ["-volume.max=32", "-master.volumeSizeLimitMB=64"]
    flags += ["-s3", f"-s3.port={store.port}", "-s3.config=s3.json", "-s3.port.iceberg=0"]
    flags += [f"-{part}.port={free_port()}" for part in ("master", "volume", "filer")]
    flags += [f"-{part}.port.grpc={free_port()}" for part in ("master", "volume", "filer", "s3")]
    own_tmp = ["unshare", "--mount", "--map-root-user", "sh", "-ec"]
    own_tmp += ['mount --bind . /tmp; cd /tmp; exec "$@"', "-"]
    with store.serving("server", *flags, within=own_tmp):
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
                    tags = s3.get_object_tagging(**at)["TagSet"]
                    one |= stored(s3, **at) | {"tags": {t["Key"]: t["Value"] for t in tags}}
                seen.append(one)
    return found
