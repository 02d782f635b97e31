"""Exit 0 of `verify`, and "up to date", mean that clients get the same at both sites."""

import os
import shutil
from pathlib import Path

import pytest
from other_stores import put_in_parts
from paired_sites import pair_sites, wait_site
from replica_checks import (
    KEY,
    PUBLIC,
    TEAM,
    check_that_recovered_tags_stay_here,
    lose_segments,
    tags,
)
from replicas import LATER, Site, connect
from store_front import fronted_node

from cluster import wait_for


@pytest.fixture
def linked():
    with Site() as first, Site(extra=["-lifecycle-day", "1s"]) as second:
        for site in (first, second):
            site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        connect(first, second, "-markers")
        yield first, second


def test_tags_that_the_remote_keeps_are_named(linked, tmp_path):
    check_that_recovered_tags_stay_here(linked[0], linked[1].s3, tmp_path / "backup")


def test_lost_bytes_are_named_and_come_back_under_a_lock(linked):
    first, second = linked
    first.put(
        "k", os.urandom(300_000), ObjectLockMode="COMPLIANCE", ObjectLockRetainUntilDate=LATER
    )
    first.put("sealed", ServerSideEncryption="AES256")
    put_in_parts(first.s3, "data", "large", [5 << 20, 3])
    first.catch_up()
    lose_segments(second)
    assert first.mend().count("lost-there") == 3
    assert second.contents() == first.contents()
    assert second.descriptions() == first.descriptions()
    lose_segments(first)
    assert first.verify(code=1).count("lost-here") == 3


def test_a_deleted_newest_version_is_doubted_found_and_uncovered(linked):
    first, second = linked
    oldest = first.put("k")
    first.put("k", b"good", ObjectLockLegalHoldStatus="ON")
    first.put("back", b"good")
    gone = {key: first.put(key, b"bad") for key in ("k", "purged")}
    gone["back"] = first.s3.delete_object(Bucket="data", Key="back")["VersionId"]
    first.catch_up()
    first.s3.delete_object(**KEY, VersionId=oldest)
    assert not first.link()["may_differ"]
    for key, version in gone.items():
        first.s3.delete_object(Bucket="data", Key=key, VersionId=version)
    assert "may serve other objects" in first.run("replication status")
    first.verify("-mend", code=1)
    assert first.link()["differences"] == 3
    assert "NOT EQUAL" in first.run("status")

    first.mend("-uncover")
    served = second.s3.list_objects_v2(Bucket="data")["Contents"]
    assert [(one["Key"], one["Size"]) for one in served] == [("back", 4), ("k", 4)]
    assert second.head("k")["ObjectLockLegalHoldStatus"] == "ON"
    assert set(gone.values()) < {row[1] for row in second.listing()}
    assert (first.link()["differences"], first.link()["may_differ"]) == (0, False)


def test_a_copy_needs_a_working_key_of_the_same_name(linked):
    first, second = linked
    first.run("kms key create team")
    first.put("k", **TEAM)
    assert "key name" in first.fails()
    assert "1 not sent yet" in first.verify(code=1)
    first.run("remote set far -accept key-names")
    first.catch_up()
    first.verify()
    second.run("kms key create team")
    first.put("later", **TEAM)
    first.catch_up()
    second.run("kms key disable team")
    assert "its key there is disabled" in first.verify(code=1)


def test_a_receiver_that_does_not_tell_of_its_health_is_not_known_to_be_equal():
    def as_before_0_14(_request, headers, body):
        if not body.startswith(b"\xa2\x0b"):  # ReplicaPage.access, in a page without entries
            return headers, body
        return [(n, "0" if n.lower() == "content-length" else v) for n, v in headers], b""

    with Site() as first, fronted_node(Site) as front:
        for site in first, front.node:
            site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        connect(first, front.node, url=front.source[1])
        first.verify()
        front.alter = as_before_0_14
        told = first.verify(code=1)
        assert "upgrade the remote" in told and "-mend" not in told
        assert first.link()["differences"] == 0


@pytest.mark.full
@pytest.mark.parametrize(
    ("lost", "is_idle"),
    [("version", False), ("tags", False), pytest.param("version", True, marks=pytest.mark.full)],
)
def test_a_receiver_that_went_back_to_a_fresh_snapshot(linked, tmp_path, lost, is_idle):
    first, second = linked
    first.put("k")
    first.catch_up()
    assert second.stop() == 0
    birth = "disk.birth"  # a snapshot of the volume keeps its inode
    shutil.copytree(second.data_dir, tmp_path / "s", ignore=shutil.ignore_patterns("*.sock", birth))
    second.start()
    if lost == "version":
        first.put("k", b"later")
    else:
        first.s3.put_object_tagging(**KEY, Tagging=tags("later"))
    first.catch_up()
    assert second.stop() == 0
    for file in list(Path(second.data_dir).rglob("*")):
        if file.is_file() and file.name != birth:
            file.unlink()
    shutil.copytree(tmp_path / "s", second.data_dir, dirs_exist_ok=True)
    second.start()
    if is_idle:  # the link asks once a minute
        wait_for(first.link, lambda: second.listing() == first.listing(), limit_s=180)
    else:
        first.put("next")
    first.catch_up()
    assert second.descriptions() == first.descriptions()
    first.verify()


def test_wider_access_is_a_difference(linked):
    first, second = linked
    first.put("k")
    first.catch_up()
    for site, code in (second, 1), (first, 0):
        site.s3.delete_public_access_block(Bucket="data")
        site.s3.put_bucket_policy(Bucket="data", Policy=PUBLIC)
        first.verify(code=code)
    second.s3.delete_bucket_ownership_controls(Bucket="data")
    first.verify()
    second.s3.put_object_acl(**KEY, ACL="public-read")
    second.s3.put_bucket_acl(Bucket="data", ACL="public-read")
    said = first.verify(code=1)
    assert "differs in ACL" in said and "its ACL has a public grant" in said
    first.run("remote set far -accept access")
    first.verify()


def test_a_longer_governance_becomes_compliance_only_with_its_original(linked):
    first, second = linked
    first.put("k")
    for site, mode, year in (second, "GOVERNANCE", 2099), (first, "COMPLIANCE", 2098):
        first.catch_up()
        site.s3.put_object_retention(
            **KEY, Retention={"Mode": mode, "RetainUntilDate": LATER.replace(year=year)}
        )
    assert "give the version here that date" in first.fails()
    first.verify("-mend", code=1)
    wait_for(first.link, lambda: not first.link()["is_sweeping"])
    first.fails()
    assert second.head("k")["ObjectLockMode"] == "GOVERNANCE"
    first.s3.put_object_retention(**KEY, Retention={"Mode": "COMPLIANCE", "RetainUntilDate": LATER})
    first.catch_up()
    first.verify()
    head = second.head("k")
    assert (head["ObjectLockMode"], head["ObjectLockRetainUntilDate"]) == ("COMPLIANCE", LATER)


def test_the_remote_may_expire_older_versions_but_not_current_ones(linked):
    first, second = linked
    for key in "k", "k", "deleted":
        first.put(key)
    first.s3.delete_object(Bucket="data", Key="deleted")
    first.catch_up()
    rule = {"Status": "Enabled", "Filter": {}, "NoncurrentVersionExpiration": {"NoncurrentDays": 1}}

    def expire(left, **current):
        rules = {"Rules": [rule | {"Expiration": current}]}
        second.s3.put_bucket_lifecycle_configuration(Bucket="data", LifecycleConfiguration=rules)
        wait_for(second.listing, lambda: len(second.listing()) == left)

    expire(1, ExpiredObjectDeleteMarker=True)
    assert "3 expired there" in first.verify()
    expire(0, Days=1)
    assert "1 missing" in first.verify(code=1)


def test_a_second_site_is_verified_and_mended_in_the_same_way():
    with Site() as first, Site() as second:
        first.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        first.put("k", ObjectLockLegalHoldStatus="ON")
        pair_sites(first, second)
        wait_site(first, ready=True)
        lose_segments(second)
        assert "lost-there" in first.mend()
        assert second.contents() == first.contents()
        first.hold("k", "OFF")
        first.catch_up()
        assert "site consent" in first.verify(code=1)
