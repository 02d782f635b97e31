"""An administrator chooses who is told of alarms, and how often a bucket expects a write."""

import pytest
from access_steps import allowing, fill, submit, user_with
from alert_checks import messages
from console_client import Console
from hamster_process import Hamster, wait_for
from playwright.sync_api import expect
from webhook_receiver import Receiver

NOBODY = "Nobody is told of alarms"


def test_a_destination_from_the_hint_to_its_removal(console):
    page = console.sign_in(at="health").page
    console.link("Choose who is told").click()
    expect(console.title).to_have_text("Alerts")
    expect(page.get_by_text(NOBODY)).to_be_visible()
    console.look("alerts-empty")
    with Receiver(path="/hush") as first, Receiver() as second:
        first.status = 500
        console.provokes(409)
        console.button("Add a destination").click()
        fill(console.dialog, {"Name": "phone", "URL": first.url})
        console.button("Save").click()
        expect(console.dialog.get_by_role("alert")).to_contain_text("500")
        console.look("alert-form")
        first.status = 200
        submit(console, "Save")
        expect(console.row("phone")).to_contain_text("Alarms (json)")
        assert len(messages(first, "test")) == 1 and "hush" not in page.content()

        first.status = 500
        console.choose("Actions for phone", "Send a test")
        console.button("Send a test").click()
        expect(console.dialog.get_by_role("alert")).to_contain_text("The test has failed")
        first.status = 200
        submit(console, "Send a test")
        assert len(messages(first, "test")) == 2
        expect(console.row("phone")).to_contain_text("No alert yet")
        console.look("alerts")

        console.button("Add a destination").click()
        fill(console.dialog, {"Name": "phone", "URL": second.url})
        console.button("Save").click()
        expect(console.dialog).to_contain_text(first.origin)
        submit(console, "Replace")
        expect(console.row("phone")).to_contain_text(second.origin)
        assert len(messages(first, "change")) == 1

        # A destination that cannot be told of its removal stays.
        second.status = 500
        console.choose("Actions for phone", "Remove")
        console.button("Remove").click()
        expect(console.dialog.get_by_role("alert")).to_contain_text("hamster alert remove phone")
        second.status = 200
        submit(console, "Remove")
        expect(page.get_by_text(NOBODY)).to_be_visible()
        assert len(messages(second, "change")) == 1


@pytest.mark.full
def test_a_destination_that_was_replaced_meanwhile_is_not_removed(second, open_console):
    with Receiver() as old, Receiver() as new:
        second.json("alert", "add", "phone", old.url)
        console = open_console(second.admin).sign_in(at="alerts")
        console.choose("Actions for phone", "Remove")
        expect(console.dialog).to_contain_text(old.origin)
        second.json("alert", "add", "phone", new.url)
        console.button("Remove").click()
        expect(console.dialog.get_by_role("alert")).to_contain_text("Somebody else has changed")
        assert not messages(new, "change")


@pytest.fixture
def node_with_heartbeat():
    with Receiver() as beats, Hamster(extra=["-heartbeat", beats.url]) as node:
        yield node


@pytest.mark.full
def test_what_a_node_names_is_only_tested_and_a_reader_changes_nothing(
    node_with_heartbeat, open_console
):
    console = open_console(node_with_heartbeat.admin).sign_in(at="alerts")
    expect(console.row("node-heartbeat")).to_contain_text("From the settings of this node")
    console.button("Actions for node-heartbeat").click()
    expect(console.page.get_by_role("menuitem")).to_have_text(["Send a test"])

    root = Console(node_with_heartbeat.admin).sign_in()
    root.call("v1/policies/put", name="reader", document=allowing("admin:ListAlerts")).ok()
    reader = open_console(node_with_heartbeat.admin)
    reader.sign_in(*user_with(root, "rita", "reader"), at="alerts")
    expect(reader.row("node-heartbeat")).to_contain_text("Heartbeat")
    for name in "Add a destination", "Actions for node-heartbeat":
        expect(reader.button(name)).to_have_count(0)


def test_a_bucket_shows_its_last_write_and_expects_the_next(s3, root, console):
    s3.create_bucket(Bucket="nightly")
    page = console.sign_in(at="buckets/nightly/settings").page
    setting = page.get_by_role("group", name="Expected write", exact=True)
    expect(setting).to_contain_text("No write has been recorded")
    s3.put_object(Bucket="nightly", Key="dump")

    def stored():
        return root.call("v1/buckets", bucket="nightly").ok()["buckets"][0]

    console.button("Change: Expected write").click()
    fill(console.dialog, {"Longest time without a write": "1", "Unit": "seconds"})
    console.look("expected-write-form")
    submit(console, "Save")
    expect(setting).to_contain_text("Every 1 second")
    expect(setting.locator("time")).to_have_count(1)
    expect(setting).to_contain_text(NOBODY)
    console.look("expected-write")

    wait_for("the write is overdue", lambda: stored()["is_write_overdue"])
    console.go("buckets")
    expect(console.row("nightly")).to_contain_text("Write overdue")
    expect(console.row("nightly").locator("time")).to_have_count(2)
    console.look("buckets-overdue")

    console.go("buckets/nightly/settings")
    console.button("Change: Expected write").click()
    fill(console.dialog, {"Longest time without a write": ""})
    submit(console, "Save")
    assert stored()["expected_write_seconds"] == 0
