"""Replication to a real MinIO, which makes its own ids: each version arrives once, and in order."""

import datetime
import subprocess

import boto3
import pytest
from botocore.config import Config
from hamster_process import ACCESS_KEY, BINARY, SECRET_KEY, Hamster, environment
from other_stores import minio, put_in_parts
from replica_checks import BUCKET, history
from replicas import Site

from cluster import wait_for

pytestmark = pytest.mark.full

RULES = {
    "Role": "",
    "Rules": [
        {
            "Status": "Enabled",
            "Priority": 1,
            "Filter": {"Prefix": ""},
            "DeleteMarkerReplication": {"Status": "Enabled"},
            "Destination": {"Bucket": f"arn:hamster:replication::far:{BUCKET}"},
        }
    ],
}


@pytest.fixture
def linked(tmp_path):
    """The node, a client of it, and a client of MinIO."""
    with Hamster() as node, minio(tmp_path) as store:
        here = boto3.Session(ACCESS_KEY, SECRET_KEY, region_name="us-east-1").client(
            "s3", endpoint_url=node.endpoint, config=Config(retries={"max_attempts": 3})
        )
        there = store.client()
        for s3 in (here, there):
            s3.create_bucket(Bucket=BUCKET, ObjectLockEnabledForBucket=True)
        keys = {
            "HAMSTER_REMOTE_ACCESS_KEY_ID": store.access_key,
            "HAMSTER_REMOTE_SECRET_ACCESS_KEY": store.secret_key,
        }
        added = subprocess.run(
            [BINARY, "remote", "add", "far", store.url, "-data-dir", node.data_dir],
            env=environment() | keys,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        assert added.returncode == 0, added
        here.put_bucket_replication(Bucket=BUCKET, ReplicationConfiguration=RULES)
        yield node, here, there


def arrived(node, here, key, version):
    def is_completed():
        head = here.head_object(Bucket=BUCKET, Key=key, VersionId=version)
        return head.get("ReplicationStatus") == "COMPLETED"

    wait_for(node.log, is_completed)


def test_kills_make_no_duplicates_at_minio(linked):
    node, here, there = linked
    keys = ["a", "a b+ü", "ab", "c/d"]
    written = []
    for turn in range(4):
        for number in range(24):
            key = keys[number % len(keys)]
            body = f"{turn} {number} ".encode() * 2000
            written.append((key, here.put_object(Bucket=BUCKET, Key=key, Body=body)["VersionId"]))
            if number % 3 == 2:
                here.delete_object(Bucket=BUCKET, Key=key)
        # The kill comes when this turn has begun to arrive, and is not all noted yet.
        wait_for(
            node.log,
            lambda turn=turn: len(history(there).get("a", {}).get("etags", [])) > 6 * turn,
            every_s=0.01,
        )
        node.kill()
        node.start()
    for key, version in written:
        arrived(node, here, key, version)
    wanted = history(here)
    wait_for(lambda: f"{wanted} at MinIO, not {history(there)}", lambda: history(there) == wanted)


def test_minio_does_not_unpack_a_replica(linked):
    node, here, there = linked
    name = {"Bucket": BUCKET, "Key": "batch.tar"}
    plain = here.put_object(Bucket=BUCKET, Key="empty.tar", Body=bytes(1024))
    arrived(node, here, "empty.tar", plain["VersionId"])
    made = here.copy_object(
        **name,
        CopySource=f"{BUCKET}/empty.tar",
        Metadata={"snowball-auto-extract": "true"},
        MetadataDirective="REPLACE",
    )
    arrived(node, here, "batch.tar", made["VersionId"])
    assert there.get_object(**name)["Body"].read() == bytes(1024)
    verified = node.verb("replication", "verify", BUCKET)
    assert verified.returncode == 0, verified


def test_parts_metadata_tags_and_locks_reach_minio(linked):
    node, here, there = linked
    name = {"Bucket": BUCKET, "Key": "film"}
    until = datetime.datetime(2090, 1, 1, tzinfo=datetime.UTC)
    upload = here.create_multipart_upload(
        **name,
        ContentType="video/mp4",
        Metadata={"city": "Bern"},
        Tagging="a=b%20c",
        ObjectLockMode="GOVERNANCE",
        ObjectLockRetainUntilDate=until,
    )["UploadId"]
    parts = []
    for number, body in ((1, b"x" * (5 << 20)), (3, b"end")):
        etag = here.upload_part(**name, UploadId=upload, PartNumber=number, Body=body)["ETag"]
        parts.append({"PartNumber": number, "ETag": etag})
    made = here.complete_multipart_upload(**name, UploadId=upload, MultipartUpload={"Parts": parts})
    empty = here.put_object(Bucket=BUCKET, Key="empty", Body=b"")
    arrived(node, here, "film", made["VersionId"])
    arrived(node, here, "empty", empty["VersionId"])
    head = there.head_object(**name)
    assert (head["ETag"], head["ContentType"]) == (made["ETag"], "video/mp4")
    metadata = {key.lower(): value for key, value in head["Metadata"].items()}
    assert metadata == {"city": "Bern", "hamster-version": made["VersionId"]}
    assert head["ObjectLockRetainUntilDate"] == until
    assert there.get_object_tagging(**name)["TagSet"] == [{"Key": "a", "Value": "b c"}]

    later = until.replace(year=2091)
    here.put_object_retention(**name, Retention={"Mode": "GOVERNANCE", "RetainUntilDate": later})
    here.put_object_legal_hold(**name, LegalHold={"Status": "ON"})
    arrived(node, here, "film", made["VersionId"])
    here.put_object_legal_hold(**name, LegalHold={"Status": "OFF"})
    here.delete_object_tagging(**name)
    arrived(node, here, "film", made["VersionId"])
    head = there.head_object(**name)
    assert (head["ObjectLockRetainUntilDate"], head["ObjectLockLegalHoldStatus"]) == (later, "ON")
    assert there.get_object_tagging(**name)["TagSet"] == []
    assert history(there) == history(here)


def test_verify_takes_no_longer_governance_for_compliance(linked):
    node, here, there = linked
    name = {"Bucket": BUCKET, "Key": "deed"}
    version = here.put_object(**name, Body=b"x")["VersionId"]
    for s3, mode, year in (there, "GOVERNANCE", 2091), (here, "COMPLIANCE", 2090):
        arrived(node, here, "deed", version)
        until = datetime.datetime(year, 1, 1, tzinfo=datetime.UTC)
        s3.put_object_retention(**name, Retention={"Mode": mode, "RetainUntilDate": until})
    wait_for(node.log, lambda: here.head_object(**name)["ReplicationStatus"] == "FAILED")
    assert "copy: GOVERNANCE until 2091" in node.verb("replication", "status").stdout
    assert node.verb("replication", "verify", BUCKET, "-mend").returncode == 1
    assert there.head_object(**name)["ObjectLockMode"] == "GOVERNANCE"
    later = until.replace(year=2091)
    here.put_object_retention(**name, Retention={"Mode": "COMPLIANCE", "RetainUntilDate": later})
    arrived(node, here, "deed", version)
    assert there.head_object(**name)["ObjectLockMode"] == "COMPLIANCE"


def test_a_folder_with_tags_and_a_hold_reaches_minio(linked):
    node, here, _ = linked
    made = here.put_object(Bucket=BUCKET, Key="a/", Tagging="b=c", ObjectLockLegalHoldStatus="ON")
    arrived(node, here, "a/", made["VersionId"])
    verified = node.verb("replication", "verify", BUCKET)
    assert verified.returncode == 0, verified


def test_a_key_that_minio_does_not_list_is_not_sent_twice(linked):
    node, here, there = linked
    ids = {}
    for key in ("a/b", "a"):
        ids[key] = here.put_object(Bucket=BUCKET, Key=key, Body=b"x")["VersionId"]
        arrived(node, here, key, ids[key])
    copy = there.head_object(Bucket=BUCKET, Key="a/b")["VersionId"]
    # A new link knows of no copies, as after a kill before they were noted.
    here.delete_bucket_replication(Bucket=BUCKET)
    here.put_bucket_replication(Bucket=BUCKET, ReplicationConfiguration=RULES)
    arrived(node, here, "a/b", ids["a/b"])
    assert there.head_object(Bucket=BUCKET, Key="a/b")["VersionId"] == copy
    assert "leaves it out of its listing" in node.verb("replication", "verify", BUCKET).stdout


def test_a_key_with_a_leading_slash_does_not_cover_another_one(linked):
    node, here, there = linked
    arrived(node, here, "a", here.put_object(Bucket=BUCKET, Key="a", Body=b"real")["VersionId"])
    here.put_object(Bucket=BUCKET, Key="/a", Body=b"other")

    def status():
        return here.head_object(Bucket=BUCKET, Key="/a")["ReplicationStatus"]

    wait_for(node.log, lambda: status() != "PENDING")
    assert status() == "FAILED"
    assert there.get_object(Bucket=BUCKET, Key="a")["Body"].read() == b"real"


def test_what_was_imported_from_minio_is_not_sent_back(tmp_path):
    with Site() as site, minio(tmp_path) as store:
        there = store.client()
        pair = {"access_key_id": store.access_key, "secret_access_key": store.secret_key}
        there.create_bucket(Bucket="data")
        there.put_object(Bucket="data", Key="a", Body=b"has no id")
        there.put_bucket_versioning(Bucket="data", VersioningConfiguration={"Status": "Enabled"})
        for key in "a", "b", "c":
            there.put_object(Bucket="data", Key=key, Body=b"1", Metadata={"hamster-version": "old"})
            there.delete_object(Bucket="data", Key=key)
        there.put_object(Bucket="data", Key="a", Body=b"2", ServerSideEncryption="AES256")
        put_in_parts(there, "data", "large", [5 << 20, 3])
        site.run(f"import -from {store.url} -accept unlisted", pair=pair, of="SOURCE")

        site.put("b", b"new")
        site.s3.delete_object(Bucket="data", Key="large")
        tags = {"TagSet": [{"Key": "a", "Value": "b"}]}
        site.s3.put_object_tagging(Bucket="data", Key="a", Tagging=tags)
        site.run(f"remote add far {store.url}", pair=pair)
        site.run("replication add data far -markers")
        site.catch_up()
        assert history(there, "data") == history(site.s3, "data")
        assert there.get_object_tagging(Bucket="data", Key="a")["TagSet"] == tags["TagSet"]
        said = site.run("replication verify data")
        assert "11 equal" in said and "0 only there" in said

        old = site.put("doc", b"old")
        site.put("doc", b"new")
        site.catch_up()
        site.s3.delete_object(Bucket="data", Key="doc", VersionId=old)
        before = site.listing()
        said = site.run(
            f"import -from {store.url} -accept unlisted", pair=pair, of="SOURCE", code=4
        )
        assert "has been replicated to the source" in said and site.listing() == before


def test_a_rule_back_to_minio_hinders_no_import_before_it_has_made_a_copy(tmp_path):
    with Site() as site, minio(tmp_path) as store:
        there = store.client()
        pair = {"access_key_id": store.access_key, "secret_access_key": store.secret_key}
        there.create_bucket(Bucket="data")
        there.put_object(Bucket="data", Key="a", Body=b"has no id")
        there.put_bucket_versioning(Bucket="data", VersioningConfiguration={"Status": "Enabled"})
        site.run(f"remote add far {store.url}", pair=pair)
        for _ in range(3):
            there.put_object(Bucket="data", Key="a", Body=b"1")
            there.delete_object(Bucket="data", Key="a")
            site.run(f"import -from {store.url} -accept unlisted", pair=pair, of="SOURCE")
            site.run("replication add data far -markers")
            site.catch_up()
        assert history(there, "data") == history(site.s3, "data")
