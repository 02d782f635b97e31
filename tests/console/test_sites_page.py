"""Administrators pair two sites, look after them, and switch."""

import pytest
from access_steps import block, fill, submit, user_with
from console_client import Console
from hamster_process import wait_for
from paired_sites import client_at, expire_after, pair_sites, versioned_bucket, wait_site
from playwright.sync_api import expect

READ_ONLY = "This site is read-only."


def box(console, name="This site"):
    return console.page.get_by_role("group", name=name, exact=True)


def says(console, verdict):
    expect(console.page.locator(".notice").get_by_text(verdict, exact=True)).to_be_visible()


def carry_token(source, target):
    source.button("Show").click()
    expect(block(source.dialog, "Token")).not_to_contain_text("•")
    token = block(source.dialog, "Token").inner_text()
    submit(source, "Done")
    target.button("Become the second site").click()
    fill(target.dialog, {"Token": token})
    submit(target, "Become the second site")
    expect(box(target)).to_contain_text("Second site")


def test_a_new_bucket_is_copied_unless_one_chooses_otherwise(fresh, second, open_console):
    console = open_console(fresh.admin).sign_in(at="buckets")
    pair_sites(fresh, second)
    console.button("New bucket").first.click()
    fill(console.dialog, {"Name": "photos"})
    expect(console.dialog).to_contain_text("The bucket is copied to the second site")
    console.look("new-bucket-at-a-first-site")
    console.dialog.get_by_role("checkbox").first.uncheck()
    expect(console.dialog).to_contain_text("is not copied to the second site")
    console.dialog.get_by_role("checkbox").first.check()
    submit(console, "Create bucket")
    wait_for("the copy", lambda: second.verb("bucket", "show", "photos").returncode == 0)


@pytest.mark.full
def test_from_pairing_to_a_planned_switch(fresh, second, open_console):
    s3 = client_at(fresh)
    versioned_bucket(s3, "photos")
    s3.put_object(Bucket="photos", Key="cat.jpg", Body=b"cat")
    expire_after(s3, "photos", 365)
    s3.create_bucket(Bucket="scratch")
    home, far = (open_console(node.admin).sign_in(at="sites") for node in (fresh, second))
    home.look("sites-alone")
    home.button("Add a second site").click()
    fill(home.dialog, {"Address": second.endpoint})
    home.button("Make the token").click()
    carry_token(home, far)
    expect(far.page.get_by_text(READ_ONLY)).to_be_visible()

    expect(home.row("scratch")).to_contain_text("No versioning")
    home.choose("Actions for scratch", "Leave out")
    submit(home, "Leave out")
    expect(far.row("Bucket photos: lifecycle")).to_contain_text("Waits")
    far.look("sites-second")
    far.button("Review: Bucket photos: lifecycle").click()
    expect(block(far.dialog, "At the first site")).to_contain_text("365")
    far.look("sites-consent")
    submit(far, "Refuse")
    expect(far.row("Bucket photos: lifecycle")).to_contain_text("Refused")
    far.button("Review: Bucket photos: lifecycle").click()
    submit(far, "Accept")
    wait_site(fresh, ready=True, refused=0)
    assert client_at(second).get_bucket_lifecycle_configuration(Bucket="photos")["Rules"]
    says(home, "Ready")
    home.look("sites-first")
    home.button("Compare all buckets").click()
    expect(home.dialog).to_contain_text("Equal: 1 of 1 bucket")
    submit(home, "Close")

    home.button("Hand over").click()
    with home.page.expect_request("**/v1/replication/verify"):
        submit(home, "Hand over")
    says(far, "Handed over")
    far.button("Promote").click()
    far.dialog.get_by_label("Address of the next second site").fill(fresh.endpoint)
    far.button("Promote").click()
    carry_token(far, home)
    expect(far.page.get_by_text(READ_ONLY)).to_have_count(0)
    far.choose("More actions", "Change the address or limit")
    fill(far.dialog, {"Limit per second": "20"})
    submit(far, "Save")  # plain HTTP on loopback needs no warning
    far.go("health")
    expect(box(far, "The other site")).to_contain_text("20 MiB/s")


@pytest.mark.full
def test_a_failover_asks_and_the_old_site_lists_what_only_it_has(fresh, second, open_console):
    s3 = client_at(fresh)
    versioned_bucket(s3, "photos")
    ada = user_with(Console(fresh.admin).sign_in(), "ada")
    pair_sites(fresh, second)
    wait_site(fresh, ready=True)
    second.kill()
    s3.put_object(Bucket="photos", Key="<b>late", Body=b"x")
    fresh.kill()
    second.start()

    user = open_console(second.admin).sign_in(*ada)
    expect(user.page.get_by_text(READ_ONLY)).to_be_visible()
    expect(user.link("Sites")).to_have_count(0)

    far = open_console(second.admin).sign_in(at="sites")
    far.button("Promote").click()
    far.dialog.get_by_label("Address of the next second site").fill(fresh.endpoint)
    far.button("Promote").click()
    expect(far.dialog).to_contain_text("may be missing")
    expect(far.button("Promote")).to_be_disabled()
    far.look("sites-promote")
    far.dialog.get_by_label("Go on without what is missing").check()
    far.button("Promote").click()
    wait_site(second, role="first")

    home = open_console(fresh.start().admin).sign_in(at="sites")
    says(home, "Replaced")
    home.look("sites-replaced")
    carry_token(far, home)
    expect(home.row("photos/<b>late")).to_contain_text("Current version")
    home.button("Add an exception").click()
    fill(home.dialog, {"Bucket": "photos"})
    home.dialog.get_by_label("All new tags are replicated").check()
    submit(home, "Save")
    expect(home.row("photos")).to_contain_text("All new tags are replicated")
    home.look("sites-only-here")
    far.button("Compare all buckets").click()
    expect(far.dialog).to_contain_text("Equal: 0 of 1 bucket")
    submit(far, "Close")

    far.choose("More actions", "End the pairing")
    submit(far, "End the pairing")
    expect(box(home, "From site to site")).to_contain_text("Not copying")


def test_a_bucket_that_cannot_be_compared_does_not_stop_the_others(fresh, second, open_console):
    for node, bucket in (fresh, "both"), (second, "both"), (fresh, "data"):
        versioned_bucket(client_at(node), bucket)
    pair_sites(fresh, second)
    wait_site(fresh, waiting=1, is_comparing=False)
    wait_for("the links", lambda: len(fresh.json("replication", "status")["links"]) == 2)
    home = open_console(fresh.admin).sign_in(at="sites")
    expect(home.row("data to the second site")).to_be_visible()
    home.button("Compare all buckets").click()
    expect(home.dialog).to_contain_text("Equal: 1 of 2 buckets")
    expect(home.dialog).to_contain_text("is not replicated yet")
    home.look("sites-compared")
    submit(home, "Close")
    second.kill()
    home.provokes(409)
    home.button("Compare all buckets").click()
    expect(home.dialog).to_contain_text("Equal: 0 of 2 buckets")
    submit(home, "Close")
    page = {"differences": [], "verdict": {"tone": "warning", "title": "No", "text": "Run `this`."}}
    home.page.route("**/v1/replication/verify", lambda route: route.fulfill(json=page))
    home.button("Compare all buckets").click()
    expect(home.dialog.locator("code")).to_have_text(["this", "this"])
