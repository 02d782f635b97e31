"""Replicas and backups of objects whose ETags are no MD5s are complete, and verify as equal."""

import contextlib
import os

import pytest
from backup_command import NAME, Place, back_up, done
from other_stores import MINIO, OtherStore, minio, start_minio
from paired_sites import pair_sites, wait_site
from replica_checks import linked_to
from replicas import Site

NAMED = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "key"}
OWN = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
FLAGS = ["-allow-sse-c-http"]
PARTS = {"one-part": [7], "two-parts": [5 << 20, 3]}


def write_objects(site, prefix, asked):
    """Returns their contents by key."""
    key = OWN if asked is OWN else {}
    written = {f"{prefix}/empty": b"", f"{prefix}/put": os.urandom(100_000)}
    for name, body in written.items():
        site.put(name, body, **asked)
    for name, sizes in PARTS.items():
        at = {"Bucket": "data", "Key": f"{prefix}/{name}"}
        at["UploadId"] = site.s3.create_multipart_upload(**at, **asked)["UploadId"]
        bodies, parts = [os.urandom(size) for size in sizes], []
        for number, body in enumerate(bodies, 1):
            sent = site.s3.upload_part(**at, PartNumber=number, Body=body, **key)
            parts.append({"PartNumber": number, "ETag": sent["ETag"]})
        site.s3.complete_multipart_upload(**at, MultipartUpload={"Parts": parts}, **key)
        written[at["Key"]] = b"".join(bodies)
    of_source = {f"CopySource{name}": value for name, value in key.items()}
    for source in "put", "two-parts":
        for name, how in (f"{prefix}/copy-of-{source}", asked), (f"clear/{prefix}-{source}", {}):
            copied = {"CopySource": f"data/{prefix}/{source}", **of_source, **how}
            site.s3.copy_object(Bucket="data", Key=name, **copied)
            written[name] = written[f"{prefix}/{source}"]
    assert site.s3.head_object(Bucket="data", Key=f"{prefix}/put", **key)["ETag"].endswith('-1"')
    return written


def write_both_kinds(site):
    site.run("kms key create key")
    site.s3.create_bucket(Bucket="data")
    site.keep_versions()
    return write_objects(site, "named", NAMED) | write_objects(site, "own", OWN)


def expect_contents(s3, written):
    for name, body in written.items():
        key = OWN if name.startswith("own/") else {}
        assert s3.get_object(Bucket="data", Key=name, **key)["Body"].read() == body, name


@contextlib.contextmanager
def minio_without_a_key(tmp_path):
    with contextlib.closing(OtherStore(MINIO, tmp_path / "minio")) as store:
        start_minio(store)
        store.once_it_works(store.client().list_buckets)
        yield store


@pytest.mark.full
@pytest.mark.parametrize("store", [minio, minio_without_a_key])
def test_another_store_makes_its_own_etags(tmp_path, store):
    with linked_to(store(tmp_path)) as (site, there):
        site.run("kms key create key")
        if store is minio_without_a_key:
            site.run("remote set far -accept encryption")
        written = write_objects(site, "named", NAMED)
        site.catch_up()
        expect_contents(there, written)
        assert f"{len(written)} equal" in site.verify()

        lost = {"Bucket": "data", "Key": "named/put"}
        there.delete_object(**lost, VersionId=there.head_object(**lost)["VersionId"])
        assert "named/put" in site.mend()
        assert len(there.list_object_versions(Bucket="data")["Versions"]) == len(written)
        expect_contents(there, written)


def test_a_second_site_keeps_them():
    with Site(extra=FLAGS) as first, Site(extra=FLAGS) as second:
        written = write_both_kinds(first)
        pair_sites(first, second)
        wait_site(first, ready=True)
        first.catch_up()
        first.run("site verify")
        assert f"{len(written)} equal" in first.verify()
        assert second.listing() == first.listing()
        expect_contents(second.s3, written)


def test_a_backup_and_its_restore_keep_them(tmp_path):
    with Site(extra=FLAGS) as old, Site(extra=FLAGS) as new:
        written = write_both_kinds(old)
        place = Place(tmp_path)
        place.add_to(old)
        assert back_up(old)["versions"] == len(written)
        done(old, "verify", NAME)
        for _ in range(2):  # the second run compares what the first has restored
            run = place.restore(new)
            assert run.returncode == 0, run
            assert new.listing() == old.listing()
        expect_contents(new.s3, written)
