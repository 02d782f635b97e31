"""One job with versions, as each client does it: put twice, list, read the old one, put it back,
delete, undelete, and remove everything for good."""

import datetime
import io
import json
import time
from urllib.parse import urlsplit

import boto3
import pytest
from aws_cli import AWS
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY
from minio import Minio
from minio.commonconfig import COMPLIANCE, ENABLED, CopySource
from minio.error import S3Error
from minio.versioningconfig import VersioningConfig


def account(hamster):
    return {
        "endpoint_url": hamster.endpoint,
        "region_name": "us-east-1",
        "aws_access_key_id": ACCESS_KEY,
        "aws_secret_access_key": SECRET_KEY,
    }


@pytest.mark.quick
def test_boto3(hamster, new_bucket):
    s3 = boto3.client("s3", **account(hamster))
    s3.create_bucket(Bucket=new_bucket)
    key = {"Bucket": new_bucket, "Key": "report é.txt"}
    s3.put_object(**key, Body=b"before versions")
    enabled = {"Status": "Enabled"}
    s3.put_bucket_versioning(Bucket=new_bucket, VersioningConfiguration=enabled)
    assert s3.get_bucket_versioning(Bucket=new_bucket)["Status"] == "Enabled"
    first = s3.put_object(**key, Body=b"first")["VersionId"]
    s3.upload_fileobj(io.BytesIO(b"2" * (20 << 20)), *key.values())  # in parts

    listed = s3.list_object_versions(Bucket=new_bucket)["Versions"]
    assert [v["Size"] for v in listed] == [20 << 20, 5, 15]
    assert [v["IsLatest"] for v in listed] == [True, False, False]
    assert listed[1]["VersionId"] == first and listed[2]["VersionId"] == "null"
    for version, content in (first, b"first"), ("null", b"before versions"):
        assert s3.get_object(**key, VersionId=version)["Body"].read() == content

    restored = s3.copy_object(**key, CopySource={**key, "VersionId": first})
    assert restored["CopySourceVersionId"] == first != restored["VersionId"]
    assert s3.get_object(**key)["Body"].read() == b"first"

    marker = s3.delete_object(**key)
    assert marker["DeleteMarker"]
    with pytest.raises(ClientError, match="NoSuchKey"):
        s3.get_object(**key)
    assert "Contents" not in s3.list_objects_v2(Bucket=new_bucket)
    assert s3.delete_object(**key, VersionId=marker["VersionId"])["DeleteMarker"]
    assert s3.get_object(**key)["Body"].read() == b"first"

    s3.delete_object(**key)
    boto3.resource("s3", **account(hamster)).Bucket(new_bucket).object_versions.delete()
    s3.delete_bucket(Bucket=new_bucket)


@pytest.mark.full
def test_aws_cli(run, new_bucket, tmp_path):
    def api(verb, *args):
        text = run(AWS, "s3api", verb, "--bucket", new_bucket, *args)
        return json.loads(text) if text.strip() else {}

    url = f"s3://{new_bucket}/notes"
    run(AWS, "s3", "mb", f"s3://{new_bucket}")
    api("put-bucket-versioning", "--versioning-configuration", "Status=Enabled")
    for content in b"one", b"two":
        run(AWS, "s3", "cp", "-", url, input=content)
    newest, old = api("list-object-versions")["Versions"]
    assert newest["IsLatest"] and not old["IsLatest"]
    api("get-object", "--key", "notes", "--version-id", old["VersionId"], tmp_path / "old")
    assert (tmp_path / "old").read_bytes() == b"one"
    api(
        "copy-object",
        "--key",
        "notes",
        "--copy-source",
        f"{new_bucket}/notes?versionId={old['VersionId']}",
    )
    assert run(AWS, "s3", "cp", url, "-") == "one"

    run(AWS, "s3", "rm", url)
    assert run(AWS, "s3", "ls", f"s3://{new_bucket}") == ""
    (marker,) = api("list-object-versions")["DeleteMarkers"]
    api("delete-object", "--key", "notes", "--version-id", marker["VersionId"])
    assert run(AWS, "s3", "cp", url, "-") == "one"

    versions = [
        {"Key": v["Key"], "VersionId": v["VersionId"]}
        for v in api("list-object-versions")["Versions"]
    ]
    assert len(versions) == 3
    gone = api("delete-objects", "--delete", json.dumps({"Objects": versions}))["Deleted"]
    assert {v["VersionId"] for v in gone} == {v["VersionId"] for v in versions}
    run(AWS, "s3", "rb", f"s3://{new_bucket}")


def test_rclone(rclone, new_bucket):
    remote = f"h:{new_bucket}"
    rclone("mkdir", remote)
    rclone("backend", "versioning", remote, "Enabled")
    assert "Enabled" in rclone("backend", "versioning", remote)
    for content in b"one", b"second":
        time.sleep(1.1)  # rclone tells versions apart by their second
        rclone("rcat", f"{remote}/notes.txt", input=content)
    rclone("deletefile", f"{remote}/notes.txt")
    assert rclone("lsf", remote) == ""
    # The old ones have their time in their names.
    names = rclone("lsf", remote, "--s3-versions").split()
    assert len(names) == 2 and all(name.startswith("notes-v") for name in names)
    contents = {rclone("cat", f"{remote}/{name}", "--s3-versions") for name in names}
    assert contents == {"one", "second"}
    rclone("copyto", f"{remote}/{names[0]}", f"{remote}/restored.txt", "--s3-versions")
    assert rclone("lsf", remote) == "restored.txt\n"
    rclone("backend", "cleanup-hidden", remote)
    assert rclone("lsf", remote, "--s3-versions") == "restored.txt\n"
    rclone("purge", remote, "--s3-versions")


def test_minio(hamster, new_bucket):
    client = Minio(urlsplit(hamster.endpoint).netloc, ACCESS_KEY, SECRET_KEY, secure=False)
    client.make_bucket(new_bucket)
    client.set_bucket_versioning(new_bucket, VersioningConfig(ENABLED))
    assert client.get_bucket_versioning(new_bucket).status == ENABLED
    old, new = (
        client.put_object(new_bucket, "a/b", io.BytesIO(content), len(content)).version_id
        for content in (b"old", b"newer")
    )
    client.remove_object(new_bucket, "a/b")

    def versions():
        listed = client.list_objects(new_bucket, recursive=True, include_version=True)
        return [(v.version_id, v.is_delete_marker, v.is_latest == "true") for v in listed]

    marker = next(id for id, is_marker, _ in versions() if is_marker)
    assert sorted(versions()) == sorted(
        [(marker, True, True), (new, False, False), (old, False, False)]
    )
    client.copy_object(new_bucket, "a/b", CopySource(new_bucket, "a/b", version_id=old))
    assert client.stat_object(new_bucket, "a/b").size == 3
    for version, _, _ in versions():
        client.remove_object(new_bucket, "a/b", version_id=version)
    client.remove_bucket(new_bucket)


def test_a_lock_holds_against_all(run, rclone, hamster, new_bucket):
    s3 = boto3.client("s3", **account(hamster))
    s3.create_bucket(Bucket=new_bucket, ObjectLockEnabledForBucket=True)
    rule = {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 1}}
    s3.put_object_lock_configuration(
        Bucket=new_bucket, ObjectLockConfiguration={"ObjectLockEnabled": "Enabled", "Rule": rule}
    )
    until = datetime.datetime(2090, 1, 1, tzinfo=datetime.UTC)
    key = {"Bucket": new_bucket, "Key": "record"}
    version = s3.put_object(
        **key, Body=b"kept", ObjectLockMode="COMPLIANCE", ObjectLockRetainUntilDate=until
    )["VersionId"]
    assert s3.head_object(**key)["ObjectLockRetainUntilDate"] == until
    for bypass in False, True:
        with pytest.raises(ClientError, match="AccessDenied"):
            s3.delete_object(**key, VersionId=version, BypassGovernanceRetention=bypass)
        gone = s3.delete_objects(
            Bucket=new_bucket,
            BypassGovernanceRetention=bypass,
            Delete={"Objects": [{"Key": "record", "VersionId": version}]},
        )
        assert [error["Code"] for error in gone["Errors"]] == ["AccessDenied"]

    run(AWS, "s3", "rm", f"s3://{new_bucket}", "--recursive")  # hides it
    assert run(AWS, "s3", "rb", f"s3://{new_bucket}", "--force", ok=False)[0] != 0
    rclone("backend", "cleanup-hidden", f"h:{new_bucket}", ok=False)
    rclone("purge", f"h:{new_bucket}", ok=False)
    client = Minio(urlsplit(hamster.endpoint).netloc, ACCESS_KEY, SECRET_KEY, secure=False)
    with pytest.raises(S3Error, match="AccessDenied"):
        client.remove_object(new_bucket, "record", version_id=version)
    assert client.get_object_retention(new_bucket, "record", version).mode == COMPLIANCE
    assert s3.get_object(**key, VersionId=version)["Body"].read() == b"kept"
