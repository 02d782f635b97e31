"""`hamster backup restore` as a stored job, and what a client gets after it."""

import datetime
import json
import os
from pathlib import Path

import pytest
from backup_command import NAME, back_up, done, typed
from bodies import MIB
from hamster_process import DiskNode, Hamster, wait_for
from import_command import s3_of
from own_disk import can_make_disks, own_disk
from temporary_keys import outcome
from unfinished_restores import UNFINISHED, alarms_of, begin_and_leave

from cluster import Cluster

OVER_HTTP = "-allow-sse-c-http"
OWN_KEY = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": b"k" * 32}


def read(s3, key, bucket="docs", **more):
    return s3.get_object(Bucket=bucket, Key=key, **more)["Body"].read()


def restore(node, *words):
    """Returns the exit code and the report."""
    run = typed(node, "restore", *words, "-force", "-json")
    assert run.stdout, (run, node.log())
    return run.returncode, json.loads(run.stdout)["restore"]


def put_in_parts(s3, key, parts, **more):
    where = {"Bucket": "docs", "Key": key}
    where["UploadId"] = s3.create_multipart_upload(**where, **more)["UploadId"]
    listed = [
        {"PartNumber": n, "ETag": s3.upload_part(**where, PartNumber=n, Body=body)["ETag"]}
        for n, body in enumerate(parts, 1)
    ]
    s3.complete_multipart_upload(**where, MultipartUpload={"Parts": listed})


def stored_bytes(node):
    segments = Path(node.data_dir, "shards", "segments")
    return b"".join(path.read_bytes() for path in sorted(segments.iterdir()))


def test_a_restore_outlasts_its_source_a_rotation_and_a_crash(stuck, fresh, tmp_path):
    with Hamster() as new:
        begin_and_leave(new, stuck, until="is running")
        assert new.verb("status", "-check").returncode != 0
        other = stuck.restore(new, "-bucket", "docs", "-into", "other")
        assert other.returncode == 1 and "-cancel" in other.stderr

        # A newer snapshot must not take the place of the one that was chosen.
        wait_for(new.log, lambda: "docs" in str(s3_of(new).list_buckets()["Buckets"]))
        s3_of(fresh).put_object(Bucket="docs", Key="later", Body=b"later")
        back_up(fresh)
        rotated = new.verb("rotate-secret", limit_s=60)
        assert rotated.returncode == 0, rotated
        new.kill()
        stuck.go_on()
        new.start()

        watched = done(new, "restore", "-watch")
        assert "Complete" in watched.stdout
        assert read(s3_of(new), "plan") == stuck.body
        assert outcome(s3_of(new).head_object, Bucket="docs", Key="later") != "done"
        assert UNFINISHED not in alarms_of(new)


@pytest.mark.full
def test_any_node_shows_and_cancels_the_restore_of_a_dead_one(stuck, tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        dying, other, _ = cluster.nodes
        begin_and_leave(dying, stuck, "-bucket", "docs", until="waits on n1")
        dying.kill()
        assert UNFINISHED in alarms_of(other)
        wait_for(other.log, lambda: typed(other, "restore", "-cancel", "-force").returncode == 4)
        assert "for them: docs" in alarms_of(other)[UNFINISHED]["text"]
        stuck.go_on()
        assert stuck.restore(other, "-bucket", "docs").returncode == 0
        assert UNFINISHED not in alarms_of(other)
        assert read(s3_of(other), "plan") == stuck.body


def test_a_cancelled_restore_names_the_buckets_that_lack_their_settings(stuck):
    with Hamster() as new:
        begin_and_leave(new, stuck, until="waits on")
        cancelled = typed(new, "restore", "-cancel", "-force")
        assert cancelled.returncode == 4 and "for them: docs" in cancelled.stdout
        assert "for them: docs" in alarms_of(new)[UNFINISHED]["text"]
        stuck.go_on()
        assert stuck.restore(new, "-bucket", "docs").returncode == 0
        assert "for them: docs" not in str(new.json("status"))


def test_the_buckets_of_a_cancelled_restore_can_be_kept_as_they_are(stuck):
    with Hamster() as new:
        begin_and_leave(new, stuck, until="waits on")
        assert typed(new, "restore", "-cancel", "-force").returncode == 4
        assert typed(new, "restore", "-cancel").returncode == 1 and UNFINISHED in alarms_of(new)
        done(new, "restore", "-cancel", "-force")
        assert UNFINISHED not in alarms_of(new)


def test_a_resumed_restore_adds_nothing_that_a_client_has_deleted(stuck, fresh):
    """The restore waits at `plan`, and has copied a key on each side of it."""
    small = "earlier", "kept", "the-later"
    for key in small:
        s3_of(fresh).put_object(Bucket="docs", Key=key, Body=key.encode())
    back_up(fresh)
    with Hamster() as new:

        def versions():
            listed = s3_of(new).list_object_versions(Bucket="docs").get("Versions", [])
            return {one["Key"]: one["VersionId"] for one in listed}

        begin_and_leave(new, stuck, "-bucket", "docs", until="waits on")
        wait_for(new.log, lambda: tuple(versions()) == small)
        for key in "earlier", "the-later":
            s3_of(new).delete_object(Bucket="docs", Key=key, VersionId=versions()[key])
        new.kill()
        stuck.go_on()
        new.start()
        watched = typed(new, "restore", "-watch")
        assert watched.returncode == 4 and watched.stdout.count("stays deleted") == 2, watched
        assert list(versions()) == ["kept", "plan"]
        assert stuck.restore(new, "-bucket", "docs").returncode == 0


def test_a_mistaken_order_leaves_no_alarm_and_no_bucket(fresh, place):
    fresh.json("bucket", "create", "docs")
    s3_of(fresh).put_object(Bucket="docs", Key="plan", Body=b"plan")
    place.add_to(fresh)
    back_up(fresh)
    for words in (
        ["-bucket", "absent"],
        ["-snapshot", "nothing"],
        ["-bucket", "docs", "-into", "copy", "-prefix", "absent"],
        ["-bucket", "docs", "-into", "copy", "-key", "pla"],
    ):
        code, report = restore(fresh, NAME, *words)
        assert (code, report["state"]) == (1, "failed"), words
    assert UNFINISHED not in alarms_of(fresh)
    assert [one["Name"] for one in s3_of(fresh).list_buckets()["Buckets"]] == ["docs"]


def test_lost_versions_are_mended_before_any_scrub_has_found_them(place):
    with Hamster(extra=[OVER_HTTP]) as node:
        s3 = s3_of(node)
        s3.create_bucket(Bucket="docs", ObjectLockEnabledForBucket=True)
        kinds = {"plain": {}, "sse-s3": {"ServerSideEncryption": "AES256"}, "sse-c": OWN_KEY}
        bodies = {key: os.urandom(300_000) for key in kinds}
        for key, how in kinds.items():
            hold = {"ObjectLockLegalHoldStatus": "ON", "ChecksumAlgorithm": "CRC32"}
            s3.put_object(Bucket="docs", Key=key, Body=bodies[key], **how, **hold)
        parts = [os.urandom(5 * MIB), os.urandom(200_000)]
        put_in_parts(s3, "parts", parts)
        node.json("compress", "on")
        bodies |= {"parts": b"".join(parts), "packed": os.urandom(300_000).hex().encode()}
        s3.put_object(Bucket="docs", Key="packed", Body=bodies["packed"])
        before = s3.list_object_versions(Bucket="docs")["Versions"]
        place.add_to(node)
        back_up(node)

        node.stop()
        for path in Path(node.data_dir, "shards", "segments").iterdir():
            with path.open("r+b") as segment:
                for offset in range(50_000, path.stat().st_size - 50_000, 100_000):
                    segment.seek(offset)
                    segment.write(b"rot")
        node.start()

        code, report = restore(node, NAME, "-bucket", "docs")
        assert (code, report["mended"], report["restored"]) == (0, len(bodies), 0), report
        for key, body in bodies.items():
            assert read(s3, key, **(OWN_KEY if key == "sse-c" else {})) == body, key
        assert s3.list_object_versions(Bucket="docs")["Versions"] == before
        assert restore(node, NAME, "-bucket", "docs")[1]["mended"] == 0


def test_a_hidden_key_is_named_found_and_made_current(fresh, place):
    s3 = s3_of(fresh)
    fresh.json("bucket", "create", "docs", "-versioning")
    parts = [os.urandom(5 * MIB), b"end"]
    put_in_parts(s3, "offer", parts, ContentType="text/csv")
    s3.put_object(Bucket="docs", Key="other", Body=b"good")
    place.add_to(fresh)
    first = back_up(fresh)["snapshot"]
    s3.delete_object(Bucket="docs", Key="offer")
    s3.put_object(Bucket="docs", Key="other", Body=b"spoilt")
    second = back_up(fresh)["snapshot"]

    code, report = restore(fresh, NAME, "-bucket", "docs", "-snapshot", first)
    assert code == 4 and UNFINISHED in alarms_of(fresh)
    assert ["delete marker" in line for line in report["differences"]] == [True, False]

    found = fresh.json("backup", "find", NAME, "docs/o")["objects"]
    assert [(one["key"], one["snapshot"], one["deleted"]) for one in found] == [
        ("offer", second, True),
        ("other", second, False),
        ("other", first, False),
    ]
    assert "offer" in done(fresh, "find", "-from", place.text, *place.flags, "docs/offer").stdout
    assert typed(fresh, "find", NAME, "docs/absent").returncode == 1

    assert restore(fresh, NAME, "-bucket", "docs", "-key", "offer")[0] == 0
    assert restore(fresh, NAME, "-bucket", "docs", "-key", "other", "-snapshot", first)[0] == 0
    assert (read(s3, "offer"), read(s3, "other")) == (b"".join(parts), b"good")
    assert s3.head_object(Bucket="docs", Key="offer")["ContentType"] == "text/csv"
    assert restore(fresh, NAME, "-bucket", "docs", "-key", "offer")[1]["restored"] == 0
    assert len(s3.list_object_versions(Bucket="docs")["Versions"]) == 5

    assert restore(fresh, NAME, "-bucket", "docs", "-snapshot", first)[0] == 0
    assert UNFINISHED not in alarms_of(fresh)


@pytest.mark.parametrize("versioning", [None, "Suspended"])
def test_one_object_replaces_another_for_good_only_on_request(fresh, place, versioning):
    s3 = s3_of(fresh)
    fresh.json("bucket", "create", "docs")
    if versioning:
        s3.put_bucket_versioning(Bucket="docs", VersioningConfiguration={"Status": versioning})
    s3.put_object(Bucket="docs", Key="offer", Body=b"old")
    place.add_to(fresh)
    back_up(fresh)
    s3.put_object(Bucket="docs", Key="offer", Body=b"new")
    one = NAME, "-bucket", "docs", "-key", "offer"

    assert restore(fresh, *one, "-dry-run")[1]["would_overwrite"]
    code, report = restore(fresh, *one)
    assert code == 1 and "-overwrite" in report["error"]
    assert restore(fresh, *one, "-as", "offer.old")[0] == 0
    assert (read(s3, "offer"), read(s3, "offer.old")) == (b"new", b"old")
    assert restore(fresh, *one, "-overwrite")[0] == 0
    assert read(s3, "offer") == b"old"

    s3.put_object(Bucket="docs", Key="offer", Body=b"newer")
    assert restore(fresh, NAME, "-bucket", "docs")[0] == 4 and UNFINISHED in alarms_of(fresh)
    done(fresh, "restore", "-cancel", "-force")
    assert UNFINISHED not in alarms_of(fresh)


def test_a_restore_does_not_undo_an_undelete_or_a_rollback(fresh, place):
    s3 = s3_of(fresh)
    fresh.json("bucket", "create", "docs", "-versioning")
    for key in "undeleted", "rolled-back":
        s3.put_object(Bucket="docs", Key=key, Body=b"good")
    removed = {
        "undeleted": s3.delete_object(Bucket="docs", Key="undeleted")["VersionId"],
        "rolled-back": s3.put_object(Bucket="docs", Key="rolled-back", Body=b"bad")["VersionId"],
    }
    place.add_to(fresh)
    back_up(fresh)
    for key, version in removed.items():
        s3.delete_object(Bucket="docs", Key=key, VersionId=version)
    for words in ["-dry-run"], []:
        code, report = restore(fresh, NAME, "-bucket", "docs", *words)
        assert (code, report["restored"]) == (4, 0)
        assert ["would hide" in line for line in report["differences"]] == [True, True]
        assert [read(s3, key) for key in removed] == [b"good", b"good"]


def test_one_object_gets_its_lost_metadata_back(fresh, place):
    s3, where = s3_of(fresh), {"Bucket": "docs", "Key": "sealed"}
    fresh.json("bucket", "create", "docs")
    s3.put_object(**where, Body=b"ciphertext", Metadata={"iv": "1234"})
    place.add_to(fresh)
    back_up(fresh)
    s3.copy_object(**where, CopySource=where, MetadataDirective="REPLACE")
    one = NAME, "-bucket", "docs", "-key", "sealed"
    assert restore(fresh, *one)[0] == 1
    assert restore(fresh, *one, "-overwrite")[0] == 0
    assert s3.head_object(**where)["Metadata"] == {"iv": "1234"}


def test_the_same_store_does_not_get_old_grants_back(fresh, place):
    s3, where = s3_of(fresh), {"Bucket": "docs", "Key": "shared"}
    s3.create_bucket(Bucket="docs", ObjectOwnership="ObjectWriter")
    s3.delete_public_access_block(Bucket="docs")
    s3.put_object(**where, Body=b"secret", ACL="public-read")
    place.add_to(fresh)
    back_up(fresh)
    s3.put_object_acl(**where, ACL="private")
    s3.delete_object(**where)
    code, report = restore(fresh, NAME, "-bucket", "docs")
    assert code == 0 and any("ACLs of 1 version" in line for line in report["notes"])
    assert "AllUsers" not in str(s3.get_object_acl(**where)["Grants"])
    with Hamster() as new:
        assert place.restore(new).returncode == 0
        assert "AllUsers" in str(s3_of(new).get_object_acl(**where)["Grants"])


def test_after_a_second_loss_the_newest_snapshot_is_the_successors(fresh, place):
    fresh.json("bucket", "create", "docs")
    place.add_to(fresh)
    back_up(fresh)
    fresh.stop()
    with Hamster() as second:
        assert place.restore(second).returncode == 0
        confirmed = second.verb("confirm-move", "-force")
        assert confirmed.returncode == 0, confirmed
        s3_of(second).put_object(Bucket="docs", Key="later", Body=b"later")
        back_up(second)
    with Hamster() as third:
        run = place.restore(third)
        assert run.returncode == 0, run
        assert read(s3_of(third), "later") == b"later"


def test_the_preview_of_a_copy_tells_of_its_locks(fresh, place):
    s3 = s3_of(fresh)
    s3.create_bucket(Bucket="docs", ObjectLockEnabledForBucket=True)
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=2)
    lock = {"ObjectLockMode": "COMPLIANCE", "ObjectLockRetainUntilDate": until}
    s3.put_object(Bucket="docs", Key="deed", Body=b"deed", ChecksumAlgorithm="CRC32", **lock)
    place.add_to(fresh)
    back_up(fresh)
    _, report = restore(fresh, NAME, "-bucket", "docs", "-into", "drill", "-dry-run")
    assert any(f"before {until.date()}" in line for line in report["notes"])


def test_a_backup_that_went_on_after_the_loss_does_not_hide_what_it_had(fresh, place):
    s3 = s3_of(fresh)
    for bucket in "emptied", "removed":
        fresh.json("bucket", "create", bucket)
        s3.put_object(Bucket=bucket, Key="plan", Body=b"plan")
    place.add_to(fresh)
    good = back_up(fresh)["snapshot"]
    for bucket in "emptied", "removed":
        s3.delete_object(Bucket=bucket, Key="plan")
    s3.delete_bucket(Bucket="removed")
    back_up(fresh)
    for words in ["-bucket", "emptied"], []:
        code, report = restore(fresh, NAME, *words)
        assert code == 1 and good[:8] in report["error"]
    code, report = restore(fresh, NAME, "-bucket", "removed")
    assert (code, report["snapshot"], read(s3, "plan", "removed")) == (0, good, b"plan")


def test_a_backups_name_means_its_own_snapshots_and_omissions_are_told(fresh, place):
    for bucket in "docs", "video":
        fresh.json("bucket", "create", bucket, "-versioning")
    for body in b"good", b"spoilt":
        s3_of(fresh).put_object(Bucket="docs", Key="plan", Body=body)
    place.add_to(fresh, "-leave-out", "video")
    own = back_up(fresh)["snapshot"]
    found = fresh.json("backup", "find", NAME, "docs/plan")["objects"]
    assert [(one["size"], one["noncurrent"]) for one in found] == [(6, False), (4, True)]
    with Hamster() as stranger:
        assert "left out 1 bucket" in place.restore(stranger, "-dry-run").stdout
        place.add_to(stranger)
        back_up(stranger)
        assert "several stores" in restore(stranger, NAME)[1]["error"]
    code, report = restore(fresh, NAME, "-bucket", "docs")
    assert (code, report["snapshot"]) == (0, own) and "another store" in str(report["notes"])


def test_a_rule_whose_date_has_passed_makes_a_restore_incomplete(fresh, place):
    s3 = s3_of(fresh)
    fresh.json("bucket", "create", "docs")
    s3.put_object(Bucket="docs", Key="plan", Body=b"plan")
    place.add_to(fresh)
    back_up(fresh)
    s3.delete_object(Bucket="docs", Key="plan")
    rule = {"ID": "oops", "Status": "Enabled", "Filter": {}, "Expiration": {"Date": "2020-01-01"}}
    s3.put_bucket_lifecycle_configuration(Bucket="docs", LifecycleConfiguration={"Rules": [rule]})
    for words in ["-dry-run"], ["-key", "plan"]:
        code, report = restore(fresh, NAME, "-bucket", "docs", *words)
        assert code == 4 and "oops" in report["differences"][0]


def test_copies_share_their_bytes_again_but_not_across_encryption(fresh, place):
    s3 = s3_of(fresh)
    fresh.json("bucket", "create", "docs")
    body, parts = os.urandom(MIB), [os.urandom(5 * MIB), os.urandom(MIB)]
    s3.put_object(Bucket="docs", Key="a-sealed", Body=body, ServerSideEncryption="AES256")
    s3.put_object(Bucket="docs", Key="b-plain", Body=body)
    s3.put_object(Bucket="docs", Key="c-sealed", Body=body, ServerSideEncryption="AES256")
    put_in_parts(s3, "parts", parts)
    for source in "b-plain", "parts":
        for n in range(3):
            s3.copy_object(Bucket="docs", Key=f"{source}-{n}", CopySource=f"docs/{source}")
    place.add_to(fresh)
    back_up(fresh)

    with Hamster() as new:
        assert place.restore(new, "-bucket", "docs").returncode == 0
        s3, stored = s3_of(new), stored_bytes(new)
        assert [stored.count(one[:64]) for one in (body, *parts)] == [1, 1, 1]
        for key in "b-plain", "parts":
            s3.delete_object(Bucket="docs", Key=key)
        assert read(s3, "parts-2") == b"".join(parts)
        for key in "a-sealed", "b-plain-2", "c-sealed":
            got = s3.get_object(Bucket="docs", Key=key)
            assert got["Body"].read() == body
            assert ("ServerSideEncryption" in got) == key.endswith("sealed")
        assert sum(one["blobs"] for one in new.json("status")["cluster"]["layout"]["stored"]) == 4


@pytest.mark.full
def test_copies_share_their_bytes_however_far_apart_they_are(fresh, place):
    s3, body = s3_of(fresh), os.urandom(10_000)
    fresh.json("bucket", "create", "docs")
    for key in "a", "z":
        s3.put_object(Bucket="docs", Key=key, Body=body)
    for n in range(1100):
        s3.put_object(Bucket="docs", Key=f"m{n}", Body=b"%d" % n)
    place.add_to(fresh)
    back_up(fresh)
    with Hamster() as new:
        assert place.restore(new, "-bucket", "docs").returncode == 0
        assert stored_bytes(new).count(body[:64]) == 1 and read(s3_of(new), "z") == body


@pytest.mark.full
def test_too_little_room_is_told_before_and_a_full_disk_while_it_lasts(fresh, place, tmp_path):
    if not can_make_disks():
        pytest.skip("a small file system needs root and a loop device")
    fresh.json("bucket", "create", "docs")
    for n in range(16):
        s3_of(fresh).put_object(Bucket="docs", Key=str(n), Body=os.urandom(16 * MIB))
    place.add_to(fresh)
    back_up(fresh)
    mount = str(tmp_path / "small")
    with own_disk(mount, "280m"), DiskNode(tmp_path, "new", [mount + "/data"]).found() as new:
        for words in ["-dry-run"], []:
            run = place.restore(new, *words)
            assert run.returncode == 1 and "room is too small" in run.stderr
        assert not s3_of(new).list_buckets()["Buckets"] and UNFINISHED not in alarms_of(new)
        begin_and_leave(new, place, "-ignore-space", until="no space left")
        assert typed(new, "restore", "-cancel", "-force").returncode == 4
        assert "for them: docs" in alarms_of(new)[UNFINISHED]["text"]


def test_active_rules_count_from_the_arrival(place):
    with Hamster(extra=["-lifecycle-day", "1s"]) as node:
        s3 = s3_of(node)
        node.json("bucket", "create", "docs")
        s3.put_object(Bucket="docs", Key="log", Body=b"log")
        place.add_to(node)
        back_up(node)

        def expire_after(days):
            rule = {"Status": "Enabled", "Filter": {}, "Expiration": {"Days": days}}
            s3.put_bucket_lifecycle_configuration(
                Bucket="docs", LifecycleConfiguration={"Rules": [rule]}
            )

        expire_after(1000)
        first_end = s3.head_object(Bucket="docs", Key="log")["Expiration"]
        expire_after(2)
        wait_for(node.log, lambda: s3.list_objects_v2(Bucket="docs")["KeyCount"] == 0)
        expire_after(1000)
        assert restore(node, NAME, "-bucket", "docs")[0] == 0
        assert s3.head_object(Bucket="docs", Key="log")["Expiration"] != first_end
