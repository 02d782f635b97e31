"""After a wrong sync, a bucket is made exactly as it was, and that is undone again."""

import json

import pytest
from access_steps import allowing, refusal, submit, user_with
from playwright.sync_api import expect
from transfer_steps import contents, set_policy

from cluster import wait_for


def spoil(root, s3, bucket):
    """Returns the last moment at which all was well."""
    s3.create_bucket(Bucket=bucket)
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    versions = {
        key: s3.put_object(Bucket=bucket, Key=key, Body=b"good")["VersionId"]
        for key in ("same", "docs/changed", "docs/deleted", "purged")
    }
    listed = root.call("browse", bucket=bucket, recursive=True).ok()["files"]
    for key in ("docs/changed", "docs/added"):
        s3.put_object(Bucket=bucket, Key=key, Body=b"bad")
    s3.delete_object(Bucket=bucket, Key="docs/deleted")
    s3.delete_object(Bucket=bucket, Key="purged", VersionId=versions["purged"])
    return max(file["modified_ms"] for file in listed)


@pytest.mark.full
def test_a_bucket_is_restored_and_that_is_undone(root, s3, console):
    at = spoil(root, s3, "synced")
    spoiled = contents(s3, "synced")
    page = console.sign_in(at=f"buckets/synced?at={at}").page
    console.button("Restore this bucket").click()
    expect(console.dialog).to_contain_text("2 files (8 B)")
    expect(console.dialog).to_contain_text("1 file that did not exist then")
    console.dialog.get_by_text("Files that are not restored").click()
    expect(console.row("purged")).to_contain_text("Removed for good, by root")
    console.look("restore")
    assert contents(s3, "synced") == spoiled
    submit(console, "Restore")
    page.reload()
    expect(page.get_by_role("alert")).to_contain_text("It has brought back 2 files")
    expect(page.get_by_role("alert")).to_contain_text("bucket synced is not exactly as it was")
    console.look("restored")
    good = dict.fromkeys(("same", "docs/changed", "docs/deleted"), b"good")
    assert contents(s3, "synced") == good

    console.link("docs/").click()
    console.button("Undo").click()
    submit(console, "Undo")
    expect(console.link("added")).to_be_visible()
    expect(page.get_by_role("alert")).to_contain_text("It has brought back 2 files")
    assert contents(s3, "synced") == spoiled
    page.get_by_role("alert").get_by_role("button", name="Dismiss").click()
    expect(page.get_by_role("alert")).to_have_count(0)

    # A real restore of so few files ends before anybody can stop it.
    def still_running(route):
        job = route.fetch().json()["restore"] | {"state": "running", "expected_keys": 10}
        route.fulfill(json={"restore": job})

    page.route("**/api/v1/restore", still_running)
    page.reload()
    expect(page.get_by_text("of 10 files looked at, 3 changed")).to_be_visible()
    console.look("restoring")
    console.button("Stop").click()
    with page.expect_response("**/api/v1/restore/stop") as stopped:
        submit(console, "Stop")
    assert stopped.value.ok
    page.unroute_all(behavior="ignoreErrors")


def test_the_warnings_of_a_preview_count_all_its_pages(root, s3, console):
    at = spoil(root, s3, "paged")

    def twice(route):
        first = {"next": "", "expires_old_versions": True}
        is_first = "after" not in route.request.post_data_json
        route.fulfill(json=route.fetch().json() | (first if is_first else {}))

    console.page.route("**/api/v1/restore/preview", twice)
    console.sign_in(at=f"buckets/paged?at={at}")
    console.button("Restore this bucket").click()
    expect(console.dialog).to_contain_text("2 files cannot be brought back")
    expect(console.dialog).to_contain_text("will remove what an undo needs")
    expect(console.dialog).not_to_contain_text("Nothing is lost")


def test_nothing_to_do_is_not_said_of_a_time_that_the_log_does_not_reach(root, s3, console):
    protected_with_file(root, s3, "unknown")
    at = moment(root, s3, "unknown")
    gap = {"unknown_before": "2026-01-01T00:00:00Z"}
    console.page.route(
        "**/api/v1/restore/preview", lambda route: route.fulfill(json=route.fetch().json() | gap)
    )
    console.sign_in(at=f"buckets/unknown?at={at}").button("Restore this bucket").click()
    expect(console.dialog).to_contain_text("Nothing can be changed")


def test_an_owner_brings_old_files_back(root, s3, console):
    at = spoil(root, s3, "owned")
    root.call("v1/policies/put", name="files", document=allowing("s3:*")).ok()
    console.holds_toasts()
    console.sign_in(*user_with(root, "olga", "files"), at=f"buckets/owned?prefix=docs/&at={at}")
    console.button("Restore this folder").click()
    expect(console.dialog.get_by_role("radio", name="Exactly as it was")).to_be_disabled()
    submit(console, "Restore")
    expect(console.page.get_by_text("Restored 2 files")).to_be_visible()
    assert contents(s3, "owned", "docs/") == {
        "changed": b"good",
        "deleted": b"good",
        "added": b"bad",
    }


def protected_with_file(root, s3, bucket):
    s3.create_bucket(Bucket=bucket)
    root.call("v1/protection/set", bucket=bucket, days=7).ok()
    s3.put_object(Bucket=bucket, Key="note", Body=b"good", Tagging="state=good")


def moment(root, s3, bucket):
    """A time after all that has happened so far, and before all that happens next."""

    def tick():
        s3.put_object(Bucket=f"{bucket}-clock", Key="tick", Body=b"")
        return root.call("browse", bucket=f"{bucket}-clock").ok()["files"][0]["modified_ms"]

    s3.create_bucket(Bucket=f"{bucket}-clock")
    at = tick()
    wait_for("a later time", lambda: tick() > at)
    return at


def test_a_restore_is_offered_when_only_tags_and_settings_differ(root, s3, console):
    protected_with_file(root, s3, "forged")
    at = moment(root, s3, "forged")
    forged = {"TagSet": [{"Key": "state", "Value": "bad"}]}
    s3.put_object_tagging(Bucket="forged", Key="note", Tagging=forged)
    rule = {"Status": "Enabled", "Filter": {}, "Expiration": {"Days": 1}}
    s3.put_bucket_lifecycle_configuration(Bucket="forged", LifecycleConfiguration={"Rules": [rule]})
    page = console.sign_in(at=f"buckets/forged?at={at}").page
    console.button("Restore this bucket").click()
    expect(console.row("Lifecycle rules")).to_contain_text("Taken back")
    expect(console.dialog).to_contain_text("Of 1 version")
    expect(console.dialog.get_by_role("radio", name="Keep it ended")).to_have_count(0)
    console.look("restore-settings")
    submit(console, "Restore")
    expect(page.get_by_role("alert")).to_contain_text("bucket forged is as it was")
    expect(console.row("Lifecycle rules")).to_contain_text("Taken back")
    expect(page.get_by_role("alert")).to_contain_text("the tags or ACLs of 1 version")
    expect(console.button("Undo")).to_be_visible()
    console.look("restored-settings")
    assert s3.get_object_tagging(Bucket="forged", Key="note")["TagSet"][0]["Value"] == "good"
    lifecycle = s3.get_bucket_lifecycle_configuration
    assert refusal(lifecycle, Bucket="forged") == "NoSuchLifecycleConfiguration"


@pytest.mark.parametrize("gives_back", [False, True])
def test_ended_access_comes_back_only_if_that_is_chosen(root, s3, console, gives_back):
    bucket = "reopened" if gives_back else "closed"
    protected_with_file(root, s3, bucket)
    set_policy(s3, bucket, "*", "s3:GetObject")
    at = moment(root, s3, bucket)
    s3.delete_bucket_policy(Bucket=bucket)
    s3.delete_object(Bucket=bucket, Key="note")
    page = console.sign_in(at=f"buckets/{bucket}?at={at}").page
    console.button("Restore this bucket").click()
    expect(console.dialog.get_by_role("radio", name="Keep it ended")).to_be_checked()
    expect(console.dialog).to_contain_text("stricter than at that time, and stays so")
    if gives_back:
        console.dialog.get_by_role("radio", name="Give it back").check()
        expect(console.row("Bucket policy").get_by_text("Taken back", exact=True)).to_be_visible()
        expect(console.dialog.get_by_text("makes the bucket public again")).to_be_in_viewport(
            ratio=1
        )
    console.look(f"restore-{bucket}")
    submit(console, "Restore")
    expect(page.get_by_role("alert")).to_contain_text(f"bucket {bucket} is as it was")
    assert contents(s3, bucket) == {"note": b"good"}
    if gives_back:
        assert "s3:GetObject" in s3.get_bucket_policy(Bucket=bucket)["Policy"]
    else:
        assert refusal(s3.get_bucket_policy, Bucket=bucket) == "NoSuchBucketPolicy"


def test_a_file_whose_tags_would_give_ended_access_is_named_and_left_out(root, s3, console):
    protected_with_file(root, s3, "tagged")
    s3.delete_public_access_block(Bucket="tagged")
    reading = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject"}
    reading["Resource"] = "arn:aws:s3:::tagged/*"
    reading["Condition"] = {"StringNotEquals": {"s3:ExistingObjectTag/t": "${aws:username}"}}
    policy = {"Version": "2012-10-17", "Statement": [reading]}
    s3.put_bucket_policy(Bucket="tagged", Policy=json.dumps(policy))
    s3.put_object(Bucket="tagged", Key="secret", Body=b"secret", Tagging="t=olga")
    at = moment(root, s3, "tagged")
    forged = {"TagSet": [{"Key": "t", "Value": "thief"}]}
    s3.put_object_tagging(Bucket="tagged", Key="secret", Tagging=forged)
    for key in "note", "secret":
        s3.delete_object(Bucket="tagged", Key=key)
    page = console.sign_in(at=f"buckets/tagged?at={at}").page
    console.button("Restore this bucket").click()
    console.dialog.get_by_text("Files that are not restored").click()
    left_out = console.dialog.get_by_role("row", name="secret")
    expect(left_out).to_contain_text("Its tags could give access that has been ended")
    console.look("restore-unsafe")
    submit(console, "Restore")
    expect(page.get_by_role("alert")).to_contain_text("bucket tagged is not exactly as it was")
    console.look("restored-unsafe")
    assert list(contents(s3, "tagged")) == ["note"]
