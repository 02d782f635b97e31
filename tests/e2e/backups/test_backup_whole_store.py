"""A store with every feature is backed up. A new store, or restic alone, gives it back."""

import concurrent.futures
import contextlib
import datetime
import hashlib
import itertools
import json
import os
import re
import threading

import pytest
import yaml
from backup_command import DEBIANS_RESTIC, RESTICS, Place, back_up
from bodies import MIB, PART, content
from botocore.exceptions import ClientError
from every_kind import EveryKind, ask
from hamster_process import ACCESS_KEY, SECRET_KEY, DiskNode, Hamster, wait_for
from import_command import s3_of
from marks import only_full
from other_stores import garage, put_in_parts, versions_in
from s3_client import Client

SSE_C = "-allow-sse-c-http"
OWN_KEY = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": b"k" * 32}
UNDER_OWN_KEY = {"small": content("small", 100), "large": content("large", 2 * MIB + 1)}
# The bucket `own-key` is not among them: no listing of it can be read without the key.
BUCKETS = "kinds", "history", "records", "sealed", "logs", "protected"
LOADED = "load-a", "load-z"
READS_LOGS = {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::logs/*"}


def pair_of(made):
    return made["access_key_id"], made["secret_access_key"]


def fill_history(s3):
    at = {"Bucket": "history"}
    s3.create_bucket(**at)
    for key in "null", "deleted":
        s3.put_object(**at, Key=key, Body=b"from before versioning")
    s3.put_bucket_versioning(**at, VersioningConfiguration={"Status": "Enabled"})
    for number in range(6):
        s3.put_object(**at, Key=f"v{number % 2}", Body=os.urandom(999), Tagging=f"n={number}")
    for key in "deleted", "never-there", "v0":
        s3.delete_object(**at, Key=key)
    s3.put_object(**at, Key="v0", Body=b"above a marker")
    s3.put_object(**at, Key="null", Body=b"above a null version")
    s3.put_bucket_versioning(**at, VersioningConfiguration={"Status": "Suspended"})
    s3.put_object(**at, Key="v1", Body=b"a null version above others")
    expiry = {"NoncurrentVersionExpiration": {"NoncurrentDays": 3000}}
    rule = {"ID": "old", "Status": "Enabled", "Filter": {"Prefix": "v"}} | expiry
    s3.put_bucket_lifecycle_configuration(**at, LifecycleConfiguration={"Rules": [rule]})


def fill_records(s3):
    at = {"Bucket": "records"}
    s3.create_bucket(**at, ObjectLockEnabledForBucket=True)
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=30)
    for mode in "COMPLIANCE", "GOVERNANCE":
        s3.put_object(**at, Key=mode, Body=b"kept")
        retention = {"Mode": mode, "RetainUntilDate": until.replace(microsecond=0)}
        s3.put_object_retention(**at, Key=mode, Retention=retention)
    s3.put_object(**at, Key="held", Body=b"held")
    s3.put_object_legal_hold(**at, Key="held", LegalHold={"Status": "ON"})


def fill_sealed(node, s3):
    node.json("kms", "key", "create", "project")
    at = {"Bucket": "sealed"}
    s3.create_bucket(**at)
    rule = {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}
    s3.put_bucket_encryption(**at, ServerSideEncryptionConfiguration={"Rules": [rule]})
    s3.put_object(**at, Key="small", Body=os.urandom(100))
    put_in_parts(s3, "sealed", "parts", [PART, 1000])
    kms = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "project"}
    s3.put_object(**at, Key="kms", Body=os.urandom(MIB + 1), **kms)
    s3.create_bucket(Bucket="own-key")
    for key, body in UNDER_OWN_KEY.items():
        s3.put_object(Bucket="own-key", Key=key, Body=body, **OWN_KEY)


def fill_logs(node, s3):
    s3.create_bucket(Bucket="logs")
    node.json("compress", "logs", "on")
    text = b"".join(b"line %d\n" % number for number in range(200_000))
    for key in "today", "by/day/monday":
        s3.put_object(Bucket="logs", Key=key, Body=text + key.encode(), ContentType="text/plain")
    denial = READS_LOGS | {"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject"}
    policy = {"Version": "2012-10-17", "Statement": [denial]}
    s3.put_bucket_policy(Bucket="logs", Policy=json.dumps(policy))


class EveryFeature:
    """Fills a node. `ada` owns a bucket, `reader` has a policy, and `leaver` is disabled."""

    def __init__(self, node, home):
        names = "ada", "reader", "leaver"
        self.pairs = {name: pair_of(node.json("user", "create", name)) for name in names}
        (home / "reads.json").write_text(json.dumps({"Statement": [READS_LOGS]}))
        node.json("policy", "create", "reads-logs", home / "reads.json")
        node.json("policy", "attach", "reader", "reads-logs")
        node.json("user", "disable", "leaver")
        ada = Client(node.port, *self.pairs["ada"])
        self.kinds = EveryKind(ada, "kinds")
        self.kinds.finish_upload(ada)
        for key in "a", "a/b", "../x", "../../../../out", ".", "..", "/x":
            self.kinds.put(ada, key, 100)
        s3 = s3_of(node)
        fill_history(s3)
        fill_records(s3)
        fill_sealed(node, s3)
        fill_logs(node, s3)
        node.json("bucket", "create", "protected", "-protect", 30)
        for body in b"good", b"overwritten":
            s3.put_object(Bucket="protected", Key="dump", Body=body)

    def seen_at(self, node):
        """All that clients see, with the key pairs from the beginning."""
        s3 = s3_of(node)
        seen = {bucket: versions_in(s3, bucket) for bucket in BUCKETS[1:]}
        seen["kinds"] = self.kinds.check(Client(node.port, *self.pairs["ada"]))
        for key in "small", "parts", "kms":
            head = s3.head_object(Bucket="sealed", Key=key)
            seen[f"sealed/{key}"] = head["ServerSideEncryption"], head.get("SSEKMSKeyId")
        for key, body in UNDER_OWN_KEY.items():
            assert s3.get_object(Bucket="own-key", Key=key, **OWN_KEY)["Body"].read() == body
            with pytest.raises(ClientError):
                s3.get_object(Bucket="own-key", Key=key)
        reader, leaver = (Client(node.port, *self.pairs[name]) for name in ("reader", "leaver"))
        assert reader.request("GET", "/logs/today")[0] == 200
        assert reader.request("GET", "/records/held")[0] == 403
        assert leaver.request("GET", "/")[0] == 403
        declared = yaml.safe_load(node.verb("export").stdout)
        return seen | {part: declared[part] for part in ("buckets", "users", "policies")}


@contextlib.contextmanager
def writing(node):
    """Writes the keys 0, 1, 2 and so on, into two buckets by turns. So a state of one moment has no
    gap. It gives the list of those that were acknowledged, and fails if a write is refused."""
    written, stopping, client = [], threading.Event(), node.client()

    def write():
        for number in itertools.count():
            path = f"/{LOADED[number % 2]}/{number}"
            ask(client, "PUT", path, body=content(str(number), 5000))
            written.append(number)
            if stopping.wait(0.01):
                return

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            wait_for("the first writes", lambda: len(written) > 10 or writer.done())
            yield written
        finally:
            stopping.set()
        writer.result()


def current_keys(s3, bucket):
    pages = s3.get_paginator("list_objects_v2").paginate(Bucket=bucket)
    return [one["Key"] for page in pages for one in page.get("Contents", [])]


@pytest.fixture(params=["folder", *only_full("hamster", "garage")])
def place(request, tmp_path):
    made = Place(tmp_path)
    with contextlib.ExitStack() as stack:
        if request.param == "hamster":
            other = stack.enter_context(Hamster())
            other.json("bucket", "create", "vault", "-versioning")
            made.in_bucket(other.endpoint, ACCESS_KEY, SECRET_KEY)
        elif request.param == "garage":
            other = stack.enter_context(garage(tmp_path))
            other.client().create_bucket(Bucket="vault")
            made.in_bucket(other.url, other.access_key, other.secret_key, other.region)
        yield made


@pytest.mark.quick
def test_a_new_store_shows_what_the_lost_one_did(place, tmp_path):
    with Hamster(extra=[SSE_C]) as old:  # Its end removes its disk.
        features = EveryFeature(old, tmp_path)
        for bucket in LOADED:
            old.json("bucket", "create", bucket)
        before = features.seen_at(old)
        with writing(old) as written:
            place.add_to(old)
            back_up(old)
            acknowledged = len(written)
            back_up(old)
    place.check(DEBIANS_RESTIC)

    with DiskNode(tmp_path, "new", [str(tmp_path / disk) for disk in "abc"]).found(SSE_C) as new:
        run = place.restore(new, "-json")
        assert run.returncode == 0, (run, new.log())
        assert json.loads(run.stdout)["restore"]["state"] == "complete"
        assert features.seen_at(new) == before
        s3 = s3_of(new)
        numbers = sorted(int(key) for bucket in LOADED for key in current_keys(s3, bucket))
        assert len(numbers) >= acknowledged and numbers == list(range(len(numbers)))
        for number in numbers[-10:]:
            got = s3.get_object(Bucket=LOADED[number % 2], Key=str(number))["Body"].read()
            assert got == content(str(number), 5000)
        for bucket in "records", "protected":
            for one in before[bucket]["Versions"]:
                with pytest.raises(ClientError, match="AccessDenied"):
                    s3.delete_object(Bucket=bucket, Key=one["Key"], VersionId=one["VersionId"])


def is_plain_path(key):
    """The file `a` would stand in the way of the folder of `a/b`."""
    return key != "a" and re.fullmatch(r"[\w-]{1,100}(/[\w-]{1,100})*", key, re.ASCII)


@pytest.mark.parametrize("restic", RESTICS)
def test_restic_alone_gives_what_s3_served(restic, tmp_path):
    place = Place(tmp_path)
    with Hamster(extra=[SSE_C]) as node:
        EveryFeature(node, tmp_path)
        place.add_to(node)
        back_up(node)
        s3, client = s3_of(node), node.client()
        served = {
            (bucket, key): ask(client, "GET", f"/{bucket}/{key}")[1]
            for bucket in BUCKETS
            for key in current_keys(s3, bucket)
        }
        older = {one["sha256"] for one in versions_in(s3, "history")["Versions"]}
    place.check(restic)
    outside = tmp_path / "outside"
    target = outside / "1" / "2" / "target"
    place.restic(restic, "restore", "latest", "--target", target)

    files = [path for path in outside.rglob("*") if path.is_file()]
    assert all(path.is_relative_to(target) for path in files)
    digests = {hashlib.sha256(path.read_bytes()).hexdigest() for path in files}
    for (bucket, key), body in served.items():
        assert hashlib.sha256(body).hexdigest() in digests, (bucket, key)
        if is_plain_path(key):
            assert (target / "buckets" / bucket / key).read_bytes() == body, (bucket, key)
    assert older <= digests
    assert not (target / "buckets" / "history" / "deleted").exists()
    assert not digests & {hashlib.sha256(body).hexdigest() for body in UNDER_OWN_KEY.values()}
