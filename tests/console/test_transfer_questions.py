"""What a job keeps without asking, and what it asks: about protection, and names that are taken."""

import datetime
import json
import re

import pytest
from playwright.sync_api import expect
from transfer_steps import MIB, contents, ends_with, open_file, set_policy, tray, upload

LOCKED = {
    "ObjectLockMode": "COMPLIANCE",
    "ObjectLockRetainUntilDate": datetime.datetime(2090, 1, 1, 2, 3, 4, tzinfo=datetime.UTC),
    "ObjectLockLegalHoldStatus": "ON",
}


@pytest.fixture(autouse=True)
def toasts_stay(console):
    console.holds_toasts()


def rename(console, old, new):
    console.choose(f"Actions for {old}", "Rename")
    console.dialog.get_by_label("New name").fill(new)
    console.button("Rename").click()


def answer(console, question, choice, for_all=False):
    expect(console.dialog).to_contain_text(question)
    if for_all:
        console.dialog.get_by_label("Do this for all").check()
    console.button(choice).click()


def test_whatever_writes_a_file_anew_keeps_all_that_it_has(s3, console):
    s3.create_bucket(
        Bucket="deeds", ObjectLockEnabledForBucket=True, ObjectOwnership="ObjectWriter"
    )
    s3.delete_public_access_block(Bucket="deeds")
    more = {"Tagging": "a=b", "ACL": "authenticated-read", "ChecksumAlgorithm": "SHA256"}
    s3.put_object(Bucket="deeds", Key="old/lease", Body=b"x", Metadata={"c": "d"}, **LOCKED, **more)
    file = {"Bucket": "deeds", "Key": "new/lease"}

    def described(**other):
        name = file | other
        head = s3.head_object(**name, ChecksumMode="ENABLED")
        del head["ResponseMetadata"], head["VersionId"], head["LastModified"]
        grants = sorted(map(str, s3.get_object_acl(**name)["Grants"]))
        return head | {"tags": s3.get_object_tagging(**name)["TagSet"], "grants": grants}

    before = described(Key="old/lease")
    console.sign_in(at="buckets/deeds")
    rename(console, "old/", "new")
    ends_with(console, "Renamed 1 file")
    assert described() == before

    first = s3.head_object(**file)["VersionId"]
    s3.delete_object(**file)
    open_file(console, "deeds", "new/lease")
    console.button("Undelete").click()
    ends_with(console, "Undeleted 1 file")
    assert described() == before

    methods = set()
    console.page.on("request", lambda request: methods.add(request.method))
    forms = {"Tags": "Edit tags", "Lock": "Change retention", "Metadata": "Edit metadata"}
    for tab, form in forms.items():
        console.link(tab).click()
        console.button(form).click()
        expect(console.button("Save")).to_be_enabled()
        expect(console.dialog.locator(".notice")).to_have_count(0)
        console.button("Save").click()
        expect(console.page.locator("dialog[open]")).to_have_count(0)
    assert "PUT" not in methods
    console.button("Edit metadata").click()
    console.dialog.get_by_label("Cache-Control").fill("no-store")
    console.button("Save").click()
    ends_with(console, "The metadata is saved")
    assert described() == before | {"CacheControl": "no-store"}

    console.go(f"buckets/deeds?file=new/lease&version={first}")
    console.button("Restore").click()
    answer(console, "Nothing is lost", "Restore")
    ends_with(console, "Restored 1 file")
    assert described() == before


def test_a_move_that_lessens_protection_asks_first(s3, console):
    s3.create_bucket(Bucket="safe", ObjectLockEnabledForBucket=True)
    s3.create_bucket(Bucket="street")
    set_policy(s3, "street", "*", ["s3:GetObject"])
    for key in ("in/a", "in/b"):
        s3.put_object(Bucket="safe", Key=key, Body=b"x", **LOCKED)
    s3.put_object(Bucket="safe", Key="late", Body=b"x")

    def move():
        console.choose("Actions for in/", "Move")
        console.dialog.get_by_label("To bucket").select_option("street")
        console.button("Move").click()
        for loss in ("has no object lock", "becomes public", "keeps no versions"):
            expect(console.dialog).to_contain_text(loss)

    console.sign_in(at="buckets/safe")
    move()
    expect(console.button("Skip")).to_be_focused()  # a stray Enter does no harm
    console.look("transfer-protection")
    console.button("Cancel").click()
    ends_with(console, "Cancelled: Moving “in”")
    assert contents(s3, "street") == {}
    move()
    answer(console, "Go on with", "Go on", for_all=True)
    ends_with(console, "Moved 2 files")

    def hold_first(route):
        s3.put_object_legal_hold(Bucket="safe", Key="late", LegalHold={"Status": "ON"})
        route.continue_()

    console.page.route(re.compile("x-key=later"), hold_first)
    rename(console, "late", "later")
    expect(tray(console)).to_contain_text("It was copied, but the original stays")
    assert set(contents(s3, "safe")) == {"late", "later"}


def test_a_copy_is_not_locked_for_good_unasked(s3, console):
    s3.create_bucket(Bucket="wills", ObjectLockEnabledForBucket=True)
    s3.put_object(Bucket="wills", Key="a", **LOCKED)
    console.sign_in(at="buckets/wills").choose("Actions for a", "Copy")
    console.dialog.get_by_label("Name of the copy").fill("b")
    console.button("Copy").click()
    expect(console.dialog).to_contain_text("Nobody can delete it")
    console.look("transfer-locked")
    assert set(contents(s3, "wills")) == {"a"}


@pytest.mark.parametrize("bucket", ["source-written", "copy-deleted"])
def test_a_move_deletes_only_what_its_copy_has(s3, console, bucket):
    s3.create_bucket(Bucket=bucket)
    s3.put_object(Bucket=bucket, Key="a", Body=b"old")
    is_written = bucket == "source-written"

    def before_the_delete(route):
        if is_written:
            s3.put_object(Bucket=bucket, Key="a", Body=b"new")
            route.continue_()
        else:
            s3.delete_object(Bucket=bucket, Key="b")
            route.fulfill(status=502)

    console.provokes(412, 502)
    console.sign_in(at=f"buckets/{bucket}")
    console.page.route(re.compile("x-key=a&If-Match"), before_the_delete, times=1)
    rename(console, "a", "b")
    expect(tray(console)).to_contain_text("the original stays")
    assert contents(s3, bucket)["a"] == (b"new" if is_written else b"old")


@pytest.mark.parametrize("copy", ["intact", "versioned", "replaced", "hidden"])
def test_a_later_delete_needs_the_very_copy(s3, console, copy):
    s3.create_bucket(Bucket=copy, ObjectLockEnabledForBucket=copy == "versioned")
    s3.put_object(Bucket=copy, Key="a", Body=b"old", Metadata={"c": "d"})

    def before_the_delete(route):
        if copy == "replaced":
            s3.put_object(Bucket=copy, Key="b", Body=b"new", Metadata={"c": "d"})
        if copy == "hidden":
            deny = {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject"}
            deny["Resource"] = "arn:aws:s3:::hidden/b"
            s3.put_bucket_policy(Bucket=copy, Policy=json.dumps({"Statement": [deny]}))
        route.fulfill(status=502)

    console.provokes(403, 502)
    console.sign_in(at=f"buckets/{copy}")
    console.page.route(re.compile("x-key=a&If-Match"), before_the_delete, times=1)
    rename(console, "a", "b")
    if why := {"replaced": "deleted or replaced", "hidden": "may not read the copy"}.get(copy):
        expect(tray(console)).to_contain_text(why)
        assert contents(s3, copy, "a") == {"": b"old"}
    else:
        expect(console.button("Actions for a")).to_have_count(0)
        assert contents(s3, copy) == {"b": b"old"}


def test_paths_that_most_tools_cannot_use(s3, console):
    s3.create_bucket(Bucket="paths")
    s3.put_object(Bucket="paths", Key="a")
    console.sign_in(at="buckets/paths").choose("Actions for a", "Move")
    for path in "/e", "e/..", "./e", "e//f":
        console.dialog.get_by_label("To folder").fill("e/..f/")
        expect(console.button("Move")).to_be_enabled()
        console.dialog.get_by_label("To folder").fill(path)
        expect(console.dialog).to_contain_text("Most tools cannot use")
        expect(console.button("Move")).to_be_disabled()
    console.button("Cancel").click()
    console.button("New folder").click()
    console.dialog.get_by_label("Name").fill("..")
    console.button("Create").click()
    expect(console.dialog).to_contain_text("Most tools cannot use")
    assert set(contents(s3, "paths")) == {"a"}


def test_names_that_are_taken(s3, console):
    s3.create_bucket(Bucket="papers")
    keys = ["one/a", "two/b", "two/c", "x.tar.gz", "x (2).tar.gz", "y"]
    for key in keys:
        s3.put_object(Bucket="papers", Key=key, Body=key.encode())

    def shows(present, incoming):
        expect(console.dialog.get_by_role("group", name="Already there")).to_contain_text(present)
        expect(console.dialog.get_by_role("group", name="The new one")).to_contain_text(incoming)

    console.sign_in(at="buckets/papers")
    rename(console, "one/", "two")
    shows("2 files (10 B)", "1 file (5 B)")
    console.look("transfer-merge")
    console.page.keyboard.press("Escape")
    ends_with(console, "Cancelled: Renaming “one”")
    assert set(contents(s3, "papers")) == set(keys)
    rename(console, "one/", "two")
    console.button("Keep both").click()
    ends_with(console, "Renamed 1 file")
    rename(console, "y", "x.tar.gz")
    shows("8 B", "1 B")
    console.button("Keep both").click()
    ends_with(console, "Renamed 1 file")

    console.button("New folder").click()
    console.dialog.get_by_label("Name").fill("two")
    console.button("Create").click()
    expect(console.dialog).to_contain_text("is already here")
    console.look("folder-taken")
    console.button("Keep both").click()
    expect(console.title).to_have_text("two (3)")
    added = {"two (2)/a": b"one/a", "x (3).tar.gz": b"y", "two (3)/": b""}
    assert contents(s3, "papers") == {key: key.encode() for key in keys[1:-1]} | added


def test_keeping_both_loses_no_upload_and_progress_counts_files(s3, console, tmp_path):
    s3.create_bucket(Bucket="twins")
    files = {"big": bytes(8 * MIB + 1), ".env": b"1", "a.txt": b"2", "a (2).txt": b"3"}
    for name, body in files.items():
        (tmp_path / name).write_bytes(body)
    old = dict.fromkeys(["big", ".env", "a.txt"], b"old")
    for key, body in old.items():
        s3.put_object(Bucket="twins", Key=key, Body=body)
    console.sign_in(at="buckets/twins")
    upload(console, [tmp_path / name for name in files])
    answer(console, "Replace", "Keep both", for_all=True)
    ends_with(console, "Uploaded 4 files")
    stored = contents(s3, "twins")
    assert {key: stored.pop(key) for key in old} == old
    assert sorted(stored.values()) == sorted(files.values())
    assert {"big (2)", ".env (2)", "a (2).txt"} < set(stored)

    console.go("buckets/twins?prefix=slow/")
    expect(console.title).to_have_text("slow")
    waiting = []
    console.page.route(re.compile(r"x-key=slow%2F[.a]"), lambda route: waiting.append(route))
    upload(console, [tmp_path / name for name in files])
    expect(tray(console)).to_contain_text("1 of 4 files")
    expect(tray(console)).to_contain_text("62%")  # all bytes, and a quarter of the files
    for route in waiting:
        route.continue_()
    ends_with(console, "Uploaded 4 files")
