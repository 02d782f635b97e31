"""What "equal" means at a real Ceph RGW and a real MinIO."""

import os

import pytest
from data_copies import copy_of
from other_stores import ceph, minio, put_in_parts
from replica_checks import (
    KEY,
    PUBLIC,
    TEAM,
    check_that_recovered_tags_stay_here,
    history,
    linked_to,
    tags,
)
from replicas import LATER, Site, write_all_kinds

from cluster import wait_for

pytestmark = pytest.mark.full


def put_locked_parts(site):
    at = {"Bucket": "data", "Key": "parts"}
    lock = {"ObjectLockMode": "GOVERNANCE", "ObjectLockRetainUntilDate": LATER}
    at["UploadId"] = site.s3.create_multipart_upload(
        **at, **lock, ChecksumAlgorithm="CRC32", Tagging="a=b"
    )["UploadId"]
    parts = []
    for number, size in enumerate([5 << 20, 3], 1):
        part = site.s3.upload_part(
            **at, PartNumber=number, Body=os.urandom(size), ChecksumAlgorithm="CRC32"
        )
        parts.append(
            {"PartNumber": number} | {name: part[name] for name in ("ETag", "ChecksumCRC32")}
        )
    site.s3.complete_multipart_upload(**at, MultipartUpload={"Parts": parts})


def test_ceph_gets_all_that_it_can_take_and_the_rest_is_named(tmp_path):
    with linked_to(ceph(tmp_path)) as (site, there):
        write_all_kinds(site, b"one")
        put_locked_parts(site)
        site.put("cold", StorageClass="STANDARD_IA")
        for number in range(120):  # more than a page, with what Ceph encodes only in some places
            site.put(f"a+b %41/{number % 40}", b"%d" % number)
        site.catch_up()
        assert history(there, "data") == history(site.s3, "data")
        assert there.head_object(Bucket="data", Key="parts")["ObjectLockRetainUntilDate"] == LATER
        assert "130 equal" in site.verify()

        site.put("k", b"secret", ServerSideEncryption="AES256")
        site.put("k", b"newer")
        assert "-accept encryption" in site.fails(2) and "k" not in history(there, "data")
        site.run("remote set far -accept encryption")
        site.catch_up()
        assert history(there, "data") == history(site.s3, "data")

        there.put_object(**KEY, Body=b"theirs")
        site.mend("-uncover")
        assert there.get_object(**KEY)["Body"].read() == b"newer"
        there.put_object_acl(**KEY, ACL="public-read")
        there.put_bucket_policy(Bucket="data", Policy=PUBLIC)
        said = site.verify(code=1)
        assert "differs in ACL" in said and "its policy allows everybody" in said


def test_minio_gets_checksums_classes_and_keys(tmp_path):
    with linked_to(minio(tmp_path)) as (site, there):
        for name in "key", "team":
            site.run(f"kms key create {name}")
        site.put("plain", os.urandom(1 << 20), StorageClass="REDUCED_REDUNDANCY")
        site.put("cold", os.urandom(4 << 20), StorageClass="STANDARD_IA")
        site.put("sealed", ServerSideEncryption="AES256")
        site.put("named", **TEAM | {"SSEKMSKeyId": "alias/key"})
        put_locked_parts(site)
        put_in_parts(site.s3, "data", "large", [5 << 20, 3])
        site.catch_up()
        for key in "plain", "cold", "sealed", "named", "parts":
            ours, theirs = (
                s3.head_object(Bucket="data", Key=key, ChecksumMode="ENABLED")
                for s3 in (site.s3, there)
            )
            assert theirs["ChecksumCRC32"] == ours["ChecksumCRC32"], key
            assert theirs.get("ServerSideEncryption") == ours.get("ServerSideEncryption"), key
        assert there.head_object(Bucket="data", Key="plain")["StorageClass"] == "REDUCED_REDUNDANCY"
        site.verify()

        site.put("k", **TEAM)
        assert "-accept key-names" in site.fails()
        assert there.head_object(**KEY)["ServerSideEncryption"] == "AES256"
        [part] = tmp_path.glob("minio/**/plain/*/part.1")
        part.unlink()
        assert "lost-there  plain" in site.verify(code=1)


def test_no_version_overtakes_one_whose_key_is_disabled(tmp_path):
    with linked_to(minio(tmp_path)) as (site, there):
        site.run("replication remove data far")
        site.run("kms key create key")
        for key in "k", "skipped":
            site.put(key, b"old", **TEAM | {"SSEKMSKeyId": "key"})
            site.put(key, b"new")
        site.run("kms key disable key")
        site.run("replication add data far")
        assert "waits for an older version" in site.fails(4)
        assert "Skipped 1 version" in site.run("replication skip data -key skipped")
        # A change is tried at once. Else the link's next attempt would race with -mend.
        tagging = {"TagSet": [{"Key": "a", "Value": "b"}]}
        site.s3.put_object_tagging(Bucket="data", Key="skipped", Tagging=tagging)
        site.put("lost")
        site.fails(2)
        lost = there.head_object(Bucket="data", Key="lost")["VersionId"]
        there.delete_object(Bucket="data", Key="lost", VersionId=lost)  # only -mend brings it back
        site.run("kms key enable key")
        site.verify("-mend", code=1)  # offers the skipped version again, which is too late now
        wait_for(site.link, lambda: "has a newer version" in site.fails(1))
        site.run("replication skip data")
        site.catch_up()
        site.verify()
        for key, versions in ("k", 2), ("skipped", 1):
            assert len(history(there, "data")[key]["etags"]) == versions
            assert there.get_object(Bucket="data", Key=key)["Body"].read() == b"new"


def test_a_recovery_overwrites_no_tags_at_minio(tmp_path):
    with linked_to(minio(tmp_path)) as (site, there):
        check_that_recovered_tags_stay_here(site, there, tmp_path / "backup")


@pytest.mark.parametrize("tool", ["cp", "blocks"])
def test_an_older_backup_overwrites_no_tags_at_minio(tmp_path, tool):
    with linked_to(minio(tmp_path)) as (site, there):
        site.put("k", Tagging="a=old")
        site.catch_up()
        site.stop()
        backup = copy_of(site, tmp_path / "backup", tool)
        site.start().s3.put_object_tagging(**KEY, Tagging=tags("new"))
        site.catch_up()
        site.stop()
        with Site(backup) as restored:
            restored.run("confirm-move -force")
            restored.s3.put_object_legal_hold(**KEY, LegalHold={"Status": "ON"})
            assert "tags" in restored.fails()
            assert there.get_object_tagging(**KEY)["TagSet"] == tags("new")["TagSet"]
            restored.s3.put_object_tagging(**KEY, Tagging=tags("chosen"))
            restored.catch_up()
            assert there.get_object_tagging(**KEY)["TagSet"] == tags("chosen")["TagSet"]
