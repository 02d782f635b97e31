"""Administrators of two sites set up replication, and look after it."""

import pytest
from access_steps import allowing, client, fill, new_pair, refusal, submit, user_with
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster
from playwright.sync_api import expect

from cluster import wait_for

VERSIONED = {"Status": "Enabled"}


@pytest.fixture(scope="module")
def hamster():
    with Hamster(extra=["-allow-sse-c-http"]) as node:
        yield node


def with_versions(s3, bucket):
    s3.create_bucket(Bucket=bucket)
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration=VERSIONED)


@pytest.mark.full
def test_a_second_site_from_its_consent_to_its_removal(s3, fresh, console, open_console):
    there = client(fresh, "s3", ACCESS_KEY, SECRET_KEY)
    for site in (s3, there):
        with_versions(site, "photos")
    first = s3.put_object(Bucket="photos", Key="a.txt", Body=b"first")["VersionId"]
    far = open_console(fresh.admin).sign_in(at="buckets/photos/settings/replication")
    far.button("Switch on").click()
    far.button("Save").click()
    access_key, secret = new_pair(far)
    submit(far, "Done")
    expect(far.page.get_by_text("The user “replication” may send replicas.")).to_be_visible()

    page = console.sign_in(at="buckets/photos/settings/replication").page
    console.link("Go to replication").click()
    console.button("Add a remote").click()
    fill(console.dialog, {"Name": "far", "Address": fresh.endpoint, "Access key": access_key})
    fill(console.dialog, {"Secret key": secret})
    console.look("remote-form")
    submit(console, "Save")
    console.go("buckets/photos/settings/replication")
    console.button("Add a rule").click()
    console.dialog.get_by_label("Copy delete markers too").check()
    submit(console, "Save")
    link = console.row("photos to far/photos")
    expect(link).to_contain_text("Up to date")
    expect(page.get_by_text("All files. Delete markers are replicated.")).to_be_visible()
    console.look("bucket-replication")
    for site, status in ((console, "Copied to the other site"), (far, "A replica from")):
        site.go("buckets/photos")
        site.link("a.txt").click()
        expect(site.page.locator(".side-panel")).to_contain_text(status)

    # A wrong key pair is saved with a warning. The first screen shows what waits.
    def change_remote(fields):
        console.go("replication")
        console.choose("Actions for far", "Change")
        fill(console.dialog, fields)
        console.button("Save").click()

    change_remote({"Access key": access_key, "Secret key": "wrong"})
    expect(console.dialog).to_contain_text("far is saved, but does not work yet")
    submit(console, "Close")
    s3.put_object(Bucket="photos", Key="b.txt", Body=bytes(2048))
    console.go("health")
    expect(link).to_contain_text("Failing")
    expect(link).to_contain_text("2 KiB")
    console.look("health-replication")
    change_remote({"Access key": access_key, "Secret key": secret, "Limit per second": "20"})
    expect(console.row("far")).to_contain_text("20 MiB/s")
    expect(link).to_contain_text("Up to date")

    own_key = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": b"k" * 32}
    s3.put_object(Bucket="photos", Key="<b>sealed", Body=b"x", **own_key)
    there.delete_object(Bucket="photos", Key="a.txt", VersionId=first)
    expect(link).to_contain_text("1 failed")
    console.look("replication")
    console.link("photos to far/photos").click()
    panel = page.locator(".side-panel")
    console.button("Compare both sides").click()
    expect(panel.get_by_role("alert")).to_contain_text("1 version is missing or different")
    console.look("replication-link")
    console.button("Send what is missing").click()
    wait_for("a.txt is back", lambda: there.list_objects_v2(Bucket="photos")["KeyCount"] == 2)
    assert there.head_object(Bucket="photos", Key="a.txt")["VersionId"] == first
    console.button("Give up <b>sealed").click()
    submit(console, "Give up")
    expect(panel).to_contain_text("Up to date")
    console.button("Compare both sides").click()
    expect(panel.get_by_role("alert")).to_contain_text("Some versions are left out")
    mistake = s3.put_object(Bucket="photos", Key="a.txt", Body=b"mistake")["VersionId"]
    name = {"Bucket": "photos", "Key": "a.txt"}
    wait_for("its copy", lambda: there.head_object(**name)["VersionId"] == mistake)
    s3.delete_object(**name, VersionId=mistake)
    expect(link).to_contain_text("May differ")
    console.button("Compare both sides").click()
    expect(link).to_contain_text("Not equal")
    console.button("Uncover").click()
    submit(console, "Uncover")
    wait_for("a new copy", lambda: s3.head_object(**name)["ReplicationStatus"] == "COMPLETED")
    console.button("Compare both sides").click()
    expect(link).to_contain_text("Up to date")
    rules = s3.get_bucket_replication(Bucket="photos")["ReplicationConfiguration"]
    rules["Rules"][0]["Status"] = "Disabled"
    s3.put_bucket_replication(Bucket="photos", ReplicationConfiguration=rules)
    expect(panel).to_contain_text("Switched off")

    console.button("Stop replicating").click()
    submit(console, "Stop replicating")
    expect(page.get_by_text("No bucket is replicated")).to_be_visible()
    expect(console.row("far").get_by_role("cell", name="0", exact=True)).to_be_visible()
    console.choose("Actions for far", "Remove")
    submit(console, "Remove")
    expect(page.get_by_text("There are no remotes yet")).to_be_visible()
    far.go("buckets/photos/settings/replication")
    far.button("Switch off").click()
    submit(far, "Switch off")
    expect(far.button("Switch on")).to_be_visible()


def test_an_owner_changes_rules_and_a_watcher_nothing(hamster, fresh, open_console):
    here, admin = client(fresh, "s3", ACCESS_KEY, SECRET_KEY), Console(fresh.admin).sign_in()
    with_versions(here, "shared")
    pair = {"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY}
    admin.call("v1/remotes/add", name="far", url=hamster.endpoint, **pair).ok()
    theirs = {
        "ID": "theirs",
        "Priority": 7,
        "Status": "Enabled",
        "Filter": {"Tag": {"Key": "keep", "Value": "yes"}},
        "DeleteMarkerReplication": {"Status": "Disabled"},
        "Destination": {"Bucket": "arn:hamster:replication::far:tagged"},
    }
    stored = {"Role": "arn:aws:iam::1:role/far", "Rules": [theirs]}
    here.put_bucket_replication(Bucket="shared", ReplicationConfiguration=stored)
    sees = allowing("admin:GetReplication", "admin:ListRemotes")
    admin.call("v1/policies/put", name="watch", document=sees).ok()
    admin.call("v1/policies/put", name="files", document=allowing("s3:*")).ok()

    watcher = open_console(fresh.admin).sign_in(
        *user_with(admin, "wanda", "watch"), at="replication"
    )
    expect(watcher.row("far")).to_be_visible()
    watcher.link("shared to far/tagged").click()
    buttons = watcher.page.get_by_role("main").get_by_role("button")
    expect(buttons).to_have_text(["", "Compare both sides"])  # the first closes the panel

    owner = open_console(fresh.admin)
    owner.sign_in(*user_with(admin, "olga", "files"), at="buckets/shared/settings/replication")
    expect(owner.page.get_by_text("Only with the tags keep=yes.")).to_be_visible()
    expect(owner.button("Switch on")).to_have_count(0)
    owner.button("Add a rule").click()
    fill(owner.dialog, {"Remote": "far", "Paths that begin with": "2026/"})
    owner.look("replication-rule")
    submit(owner, "Save")
    now = here.get_bucket_replication(Bucket="shared")["ReplicationConfiguration"]
    added = now["Rules"].pop()
    assert now == stored and added["Filter"] == {"Prefix": "2026/"}
    for name in ("theirs", added["ID"]):
        owner.button(f"Remove the rule {name}").click()
        submit(owner, "Remove")
    code = refusal(here.get_bucket_replication, Bucket="shared")
    assert code == "ReplicationConfigurationNotFoundError"


def test_a_refusal_names_its_command_without_backticks(hamster, s3, fresh, open_console):
    for site in s3, client(fresh, "s3", ACCESS_KEY, SECRET_KEY):
        with_versions(site, "closed")
    pair = {"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY}
    Console(fresh.admin).sign_in().call(
        "v1/remotes/add", name="far", url=hamster.endpoint, **pair
    ).ok()
    console = open_console(fresh.admin).sign_in(at="buckets/closed/settings/replication")
    console.provokes(409)
    console.button("Add a rule").click()
    console.button("Save").click()
    expect(console.dialog.get_by_role("alert")).to_contain_text(
        "“hamster replication accept closed”"
    )
    console.look("replication-rule-refused")
