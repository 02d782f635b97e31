"""Copying, moving, renaming, deleting and restoring, with keys that are hard to carry."""

import json
import random
import re

import pytest
from hamster_process import Hamster
from playwright.sync_api import expect
from transfer_steps import MIB, contents, ends_with, open_file, tray, upload

ODD = [
    "",
    "a+b %2F?versionId=1&#",
    "../up",
    "two//slashes",
    " ",
    "nul\0bell\a",
    "cr\r\n",
    "שלום/🐹",
    "<b>]]>",
]
FILES = {key: key.encode() for key in ODD}
DESCRIBED = {
    "ContentType": "text/x-odd",
    "CacheControl": "max-age=5",
    "Metadata": {"under_score": "=?UTF-8?B?w7w=?="},
    "StorageClass": "STANDARD_IA",
    "ServerSideEncryption": "AES256",
}


@pytest.fixture(scope="module")
def hamster():
    with Hamster(extra=["-allow-sse-c-http"]) as node:
        yield node


@pytest.fixture(autouse=True)
def toasts_stay(console):
    """Only a toast tells how a short job has ended."""
    console.holds_toasts()


def fill(s3, bucket, files, prefix="", versioning=None):
    s3.create_bucket(Bucket=bucket)
    if versioning:
        set_versioning(s3, bucket, versioning)
    for key, body in files.items():
        s3.put_object(Bucket=bucket, Key=prefix + key, Body=body)


def set_versioning(s3, bucket, status):
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": status})


def assert_described(s3, bucket, key):
    head = s3.head_object(Bucket=bucket, Key=key)
    assert {name: head.get(name) for name in DESCRIBED} == DESCRIBED
    tags = s3.get_object_tagging(Bucket=bucket, Key=key)["TagSet"]
    assert tags == [{"Key": "a b", "Value": "c+d"}]


def send(console, name, verb, folder, bucket=None):
    console.choose(f"Actions for {name}", verb)
    if bucket:
        console.dialog.get_by_label("To bucket").select_option(bucket)
    console.dialog.get_by_label("To folder").fill(folder)
    console.button(verb).click()


@pytest.mark.full
def test_a_folder_is_copied_moved_renamed_and_deleted(s3, console):
    fill(s3, "here", FILES, "odd/")
    s3.put_object(Bucket="here", Key="odd/rich", Body=b"rich", Tagging="a%20b=c%2Bd", **DESCRIBED)
    files = FILES | {"rich": b"rich"}
    fill(
        s3, "there", {"kept/odd/ ": b"in the way", "a long name " * 9 + "/x": b"", "<i>ملف/x": b""}
    )
    console.provokes(412)
    console.sign_in(at="buckets/here")

    console.choose("Actions for odd/", "Move")
    expect(console.button("Move")).to_be_disabled()
    console.dialog.get_by_role("button", name="odd").click()
    expect(console.dialog).to_contain_text("A folder cannot go into itself")
    expect(console.button("Move")).to_be_disabled()
    console.dialog.get_by_label("To bucket").select_option("there")
    expect(console.button("kept")).to_be_visible()
    console.look("transfer-move")
    console.button("kept").click()
    console.button("Move").click()
    console.button("Merge").click()
    expect(console.button("Replace")).to_be_visible()
    console.page.get_by_role("button", name="Skip", exact=True).click()
    ends_with(console, "Moved 8 files, skipped 1")
    assert contents(s3, "here") == {"odd/ ": b" "}
    assert contents(s3, "there", "kept/odd/") == files | {" ": b"in the way"}

    console.go("buckets/there?prefix=kept/")
    send(console, "odd/", "Copy", "", "here")
    console.button("Merge").click()
    console.page.get_by_role("button", name="Replace").click()
    ends_with(console, "Copied 9 files")
    files[" "] = b"in the way"
    console.go("buckets/here")
    console.choose("Actions for odd/", "Rename")
    console.dialog.get_by_label("New name").fill("odd 🐹+")
    console.look("transfer-rename")
    console.button("Rename").click()
    ends_with(console, "Renamed 9 files")
    assert contents(s3, "here") == {f"odd 🐹+/{key}": body for key, body in files.items()}
    assert_described(s3, "here", "odd 🐹+/rich")

    console.choose("Actions for odd 🐹+/", "Delete")
    expect(console.dialog).to_contain_text("This deletes 9 files")
    expect(console.dialog).to_contain_text("This cannot be undone")
    console.look("transfer-delete")
    console.button("Delete").click()
    ends_with(console, "Deleted 9 files")
    assert contents(s3, "here") == {}
    assert contents(s3, "there", "kept/odd/") == files


def test_a_move_never_loses_a_file(s3, console):
    nested = {"a/a/x": b"outer", "a/a/a/x": b"inner"}
    fill(s3, "moves", nested | {"busy": b"old", "mute": b"mute"})
    console.provokes(412)
    console.sign_in(at="buckets/moves")

    def write_first(route):
        if route.request.method == "DELETE":
            s3.put_object(Bucket="moves", Key="busy", Body=b"new")
        route.continue_()

    console.page.route(re.compile("x-key=busy"), write_first)
    send(console, "busy", "Move", "to")
    expect(tray(console)).to_contain_text("It was copied, but the original stays")
    ends_with(console, "1 file could not be moved")

    # A proxy may end an answer after its status.
    copy = re.compile("x-key=to%2Fmute")
    console.page.route(copy, lambda route: route.fulfill(status=200), times=1)
    send(console, "mute", "Move", "to")
    ends_with(console, "Moved 1 file")

    # One level up, the inner file would land on the outer one.
    console.go("buckets/moves?prefix=a/")
    send(console, "a/", "Move", "")
    console.button("Merge").click()
    ends_with(console, "1 file could not be moved")
    moved = {"a/x": b"outer", "a/a/a/x": b"inner"}
    assert contents(s3, "moves") == moved | {"busy": b"new", "to/busy": b"old", "to/mute": b"mute"}


@pytest.mark.full
def test_a_file_that_is_too_large_for_one_copy(s3, console):
    def shrink_limits(route):
        script = route.fetch().text()
        for limit in (5 * 1024 * MIB, 256 * MIB):  # of one copy, and of a part
            script, count = re.subn(rf"\b{limit}\b", str(5 * MIB), script)
            assert count >= 1
        route.fulfill(body=script, content_type="text/javascript")

    body = random.Random(3).randbytes(5 * MIB + 1)
    s3.create_bucket(Bucket="huge", ObjectLockEnabledForBucket=True)
    s3.put_object(Bucket="huge", Key="disk", Body=body, Tagging="a%20b=c%2Bd", **DESCRIBED)
    console.page.route("**/console.js", shrink_limits)
    console.sign_in(at="buckets/huge")
    send(console, "disk", "Move", "old")
    ends_with(console, "Moved 1 file")
    assert contents(s3, "huge") == {"old/disk": body}
    assert s3.head_object(Bucket="huge", Key="old/disk")["ETag"].endswith('-2"')
    assert_described(s3, "huge", "old/disk")

    name = {"Bucket": "huge", "Key": "image"}
    locks = {
        "ObjectLockMode": "GOVERNANCE",
        "ObjectLockRetainUntilDate": "2090-01-01T00:00:00Z",
        "ObjectLockLegalHoldStatus": "ON",
    }
    begun = s3.create_multipart_upload(**name, **locks, ChecksumAlgorithm="SHA256")
    of_upload, parts = name | {"UploadId": begun["UploadId"]}, []
    for number, piece in enumerate((body, b"end"), 1):
        part = s3.upload_part(
            **of_upload, PartNumber=number, Body=piece, ChecksumAlgorithm="SHA256"
        )
        parts.append({"PartNumber": number} | {n: part[n] for n in ("ETag", "ChecksumSHA256")})
    s3.complete_multipart_upload(**of_upload, MultipartUpload={"Parts": parts})
    before = s3.head_object(**name, ChecksumMode="ENABLED")
    console.button("Refresh").click()
    send(console, "image", "Move", "old")
    ends_with(console, "Moved 1 file")
    after = s3.head_object(Bucket="huge", Key="old/image", ChecksumMode="ENABLED")
    for kept in ("ETag", "ChecksumSHA256", *locks):
        assert after[kept] == before[kept]


def test_deleting_is_undone_and_the_past_is_restored(s3, root, console):
    fill(s3, "past", FILES | {"long gone": b"gone"}, "odd/", versioning="Enabled")
    for _ in range(2):
        s3.delete_object(Bucket="past", Key="odd/long gone")

    def versions():
        listed = s3.list_object_versions(Bucket="past")
        return {(version["Key"], version["VersionId"]) for version in listed["Versions"]}

    before = versions()
    console.sign_in(at="buckets/past")
    console.choose("Actions for odd/", "Delete")
    expect(console.dialog).to_contain_text("you can undelete later")
    console.button("Delete").click()
    console.page.get_by_role("button", name="Undo").click()
    ends_with(console, "Undeleted 8 files")
    assert contents(s3, "past", "odd/") == FILES

    console.go("buckets/past?deleted=1")
    console.choose("Actions for odd/", "Undelete files in it")
    expect(console.dialog).to_contain_text("This brings back 1 file")
    console.button("Undelete").click()
    ends_with(console, "Undeleted 1 file")
    files = FILES | {"long gone": b"gone"}
    assert contents(s3, "past", "odd/") == files
    assert versions() > before and len(versions()) == 2 * len(before)

    listed = root.call("browse", bucket="past", recursive=True).ok()["files"]
    at = max(file["modified_ms"] for file in listed)
    s3.put_object(Bucket="past", Key=f"odd/{ODD[1]}", Body=b"spoilt")
    s3.put_object(Bucket="past", Key="odd/newer", Body=b"newer")
    s3.delete_object(Bucket="past", Key=f"odd/{ODD[5]}")
    before = versions()
    console.go(f"buckets/past?at={at}")
    console.choose("Actions for odd/", "Restore")
    console.dialog.get_by_role("radio", name="Only bring old files back").check()
    expect(console.dialog).to_contain_text("Nothing is lost")
    console.look("transfer-restore")
    console.button("Restore").click()
    ends_with(console, "Restored 2 files, skipped 7")
    assert contents(s3, "past", "odd/") == files | {"newer": b"newer"}
    assert versions() > before

    set_versioning(s3, "past", "Suspended")
    console.provokes(409)
    console.choose("Actions for odd/", "Restore")
    expect(console.dialog.get_by_role("alert")).to_contain_text("versioning", ignore_case=True)
    expect(console.button("Restore")).to_be_disabled()
    console.dialog.get_by_role("radio", name="Only bring old files back").check()
    expect(console.dialog).to_contain_text("restoring could destroy content")
    expect(console.button("Restore")).to_be_disabled()


def test_undelete_adds_a_version_with_all_that_the_old_one_has(hamster, s3, console):
    fill(s3, "back", {"raced": b"old"}, versioning="Enabled")
    rules = {"Rules": [{"ObjectOwnership": "ObjectWriter"}]}
    s3.put_bucket_ownership_controls(Bucket="back", OwnershipControls=rules)
    s3.delete_public_access_block(Bucket="back")
    assert (
        hamster.cli("kms", "key", "create", "back", "-data-dir", hamster.data_dir).returncode == 0
    )
    name = {"Bucket": "back", "Key": "in/plan"}
    s3.put_object(
        **name,
        Body=b"x",
        ContentType="a/b",
        Metadata={"c": "d"},
        Tagging="e=f",
        ACL="authenticated-read",
        ServerSideEncryption="aws:kms",
        SSEKMSKeyId="back",
    )
    own = {
        "Bucket": "back",
        "Key": "in/own",
        "SSECustomerAlgorithm": "AES256",
        "SSECustomerKey": "k" * 32,
    }
    s3.put_object(**own, Body=b"y")

    def described():
        head = s3.head_object(**name)
        del head["ResponseMetadata"], head["VersionId"], head["LastModified"]
        grants = sorted(map(str, s3.get_object_acl(**name)["Grants"]))
        return head, s3.get_object_tagging(**name)["TagSet"], grants

    def write_first(route):
        if route.request.method == "PUT":
            s3.put_object(Bucket="back", Key="raced", Body=b"new")
        route.continue_()

    before = described()
    for key in "in/plan", "in/own", "raced":
        s3.delete_object(Bucket="back", Key=key)
    console.provokes(400, 412)
    console.sign_in(at="buckets/back?deleted=1")
    console.choose("Actions for in/", "Undelete")
    console.button("Undelete").click()
    expect(console.dialog).to_contain_text("only its client has its key")
    console.button("Go on").click()
    ends_with(console, "Undeleted 2 files")
    assert described() == before
    assert s3.get_object(**own)["Body"].read() == b"y"
    listed = s3.list_object_versions(Bucket="back", Prefix="in/plan")
    assert (len(listed["Versions"]), len(listed["DeleteMarkers"])) == (2, 1)

    console.page.route(re.compile("raced"), write_first)
    console.choose("Actions for raced", "Undelete")
    ends_with(console, "1 file could not be undeleted")
    assert s3.get_object(Bucket="back", Key="raced")["Body"].read() == b"new"


def test_undelete_spares_a_file_that_took_the_place_of_the_marker(s3, console):
    fill(s3, "paused", {"a+b %": b"deep"})
    set_versioning(s3, "paused", "Enabled")
    for key in ("note", "copied"):
        s3.put_object(Bucket="paused", Key=key, Body=b"old")
    s3.delete_object(Bucket="paused", Key="copied")
    for _ in range(21):  # more than one page of a file's versions
        s3.delete_object(Bucket="paused", Key="a+b %")
    set_versioning(s3, "paused", "Suspended")
    s3.delete_object(Bucket="paused", Key="note")

    def write_first(route):
        s3.put_object(Bucket="paused", Key="note", Body=b"new")  # has the id "null", too
        route.continue_()

    console.provokes(412)
    console.sign_in(at="buckets/paused?deleted=1")
    console.choose("Actions for copied", "Undelete")
    ends_with(console, "Undeleted 1 file")
    assert len(s3.list_object_versions(Bucket="paused", Prefix="copied")["DeleteMarkers"]) == 1
    console.choose("Actions for a+b %", "Undelete")
    expect(console.dialog).to_contain_text("Its delete markers are removed instead")
    console.button("Go on").click()
    ends_with(console, "Undeleted 1 file")
    console.page.route(re.compile("x-key=note.*If-None-Match"), write_first)
    console.choose("Actions for note", "Undelete")
    ends_with(console, "1 file could not be undeleted")
    assert contents(s3, "paused") == {"note": b"new", "a+b %": b"deep", "copied": b"old"}


def test_suspended_versioning_destroys_nothing_unasked(s3, console, tmp_path):
    fill(s3, "halted", {"gone": b"first", "live": b"first", "reused": b"one"})
    set_versioning(s3, "halted", "Enabled")
    s3.put_object(Bucket="halted", Key="live", Body=b"second")
    s3.put_object(Bucket="halted", Key="from/gone", Body=b"copy")
    s3.delete_object(Bucket="halted", Key="gone")
    set_versioning(s3, "halted", "Suspended")
    rules = {"Rules": [{"ObjectOwnership": "ObjectWriter"}]}
    s3.put_bucket_ownership_controls(Bucket="halted", OwnershipControls=rules)
    warning = "this deletes that version for good"

    def null_version(key):
        return s3.get_object(Bucket="halted", Key=key, VersionId="null")["Body"].read()

    def warns():
        expect(console.dialog).to_contain_text(warning)
        expect(console.dialog).not_to_contain_text("ACL")
        console.button("Cancel").click()

    console.provokes(412)
    console.sign_in(at="buckets/halted")
    send(console, "live", "Move", "to")
    warns()
    ends_with(console, "Cancelled: Moving “live”")
    console.choose("Actions for live", "Rename")
    console.dialog.get_by_label("New name").fill("other")
    console.button("Rename").click()
    warns()
    ends_with(console, "Cancelled: Renaming “live”")
    assert null_version("live") == b"first"
    for name, fate in (("live", "lost for good"), ("from/", "you can undelete later")):
        console.choose(f"Actions for {name}", "Delete")
        expect(console.dialog).to_contain_text(fate)
        console.button("Cancel").click()
    open_file(console, "halted", "live")
    console.link("Metadata").click()
    console.button("Edit metadata").click()
    warns()

    console.go("buckets/halted?prefix=from/")
    send(console, "gone", "Copy", "")
    expect(console.dialog).to_contain_text(warning)
    console.look("transfer-old-version")
    console.button("Skip").click()
    ends_with(console, "Copied 0 files, skipped 1")
    console.go("buckets/halted")
    expect(console.row("live")).to_be_visible()
    (tmp_path / "gone").write_bytes(b"upload")
    upload(console, tmp_path / "gone")
    expect(console.dialog).to_contain_text(warning)
    assert null_version("gone") == b"first"
    console.button("Go on").click()
    ends_with(console, "Uploaded 1 file")
    assert null_version("gone") == b"upload"

    console.choose("Actions for reused", "Versions")
    console.page.locator(".side-panel").get_by_role("row").get_by_role("button").click()
    console.page.get_by_role("menuitem", name="Delete for good").click()
    s3.put_object(Bucket="halted", Key="reused", Body=b"another")
    console.button("Delete for good").click()
    expect(console.dialog).to_contain_text("so it was kept")
    assert null_version("reused") == b"another"


def test_a_repeated_delete_spares_what_is_newer(s3, root, console):
    files = {f"{folder}/{name}": b"old" for folder in ("open", "shut") for name in "ab"}
    fill(s3, "again", files, versioning="Enabled")
    made = root.call("v1/users/create", name="sweeper").ok()
    rights = {"s3:ListBucket": "", "s3:DeleteObject": "/*", "s3:GetObject": "/open/*"}
    sweeper = {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::000000000000:user/sweeper"}}
    statements = [
        sweeper | {"Action": action, "Resource": f"arn:aws:s3:::again{path}"}
        for action, path in rights.items()
    ]
    policy = {"Version": "2012-10-17", "Statement": statements}
    s3.put_bucket_policy(Bucket="again", Policy=json.dumps(policy))
    console.provokes(403, 412, "ERR_CONNECTION_RESET")
    console.sign_in(made["access_key_id"], made["secret_access_key"], at="buckets/again")

    # Only the ETag tells the first one from the old content; it is of no use without reading.
    for folder, newer in (("open/", b"new"), ("shut/", b"newer")):

        def lose_answer(route, _request, folder=folder, newer=newer):
            for name in "ab":
                s3.delete_object(Bucket="again", Key=folder + name)
            s3.put_object(Bucket="again", Key=f"{folder}a", Body=newer)
            route.abort("connectionreset")

        console.page.route(re.compile("&delete="), lose_answer, times=1)
        console.choose(f"Actions for {folder}", "Delete")
        expect(console.dialog).to_contain_text("This deletes 2 files")
        console.button("Delete").click()
        expect(tray(console)).to_contain_text("so it was kept")
        ends_with(console, "1 file could not be deleted")
        assert contents(s3, "again", folder) == {"a": newer}
        assert len(s3.list_object_versions(Bucket="again", Prefix=folder)["DeleteMarkers"]) == 2

    console.choose("Actions for shut/", "Delete")
    expect(console.dialog).to_contain_text("This deletes 1 file")
    console.button("Delete").click()
    ends_with(console, "Deleted 1 file")
    assert contents(s3, "again") == {"open/a": b"new"}
