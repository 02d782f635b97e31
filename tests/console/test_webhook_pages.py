"""An administrator looks after a webhook, and the owner of a bucket chooses its events."""

import pytest
from access_steps import allowing, block, fill, submit, user_with
from playwright.sync_api import expect
from webhook_receiver import Receiver


def test_a_webhook_from_its_first_event_to_its_removal(s3, console):
    s3.create_bucket(Bucket="photos")
    page = console.sign_in(at="buckets/photos/settings/notifications").page
    console.link("Go to webhooks").click()
    expect(page.get_by_text("There are no webhooks yet")).to_be_visible()
    console.look("webhooks-empty")
    panel = page.locator(".side-panel")
    with Receiver() as receiver:
        console.button("Add a webhook").click()
        console.dialog.get_by_text("Signature and certificate").click()
        fields = {"Name": "thumbs", "URL": f"{receiver.url}?key=hush", "Token": "hush"}
        fill(console.dialog, fields | {"Signature": "Sign with a new secret"})
        console.look("webhook-form")
        console.button("Save").click()
        console.button("Show").click()
        expect(block(console.dialog, "Signing secret")).to_contain_text("whsec_")
        secret = block(console.dialog, "Signing secret").inner_text()
        submit(console, "Close")

        # What the form does not show stays as it is.
        console.button("Change").click()
        assert "hush" not in page.content()
        submit(console, "Save")
        console.button("Send a test").click()
        expect(panel).to_contain_text("The receiver has taken the test")
        [test] = receiver.taken
        assert (test.path, test.headers["Authorization"]) == ("/events?key=hush", "Bearer hush")
        assert test.is_signed_with(secret)

        console.go("buckets/photos/settings/notifications")
        console.button("Add a rule").click()
        fill(console.dialog, {"Paths that end with": ".jpg"})
        console.look("notification-form")
        submit(console, "Save")
        for key in ("a.txt", "a.jpg"):
            s3.put_object(Bucket="photos", Key=key)
        receiver.wait_for(3)  # two of them are tests
        assert [event.keys for event in receiver.events()] == [["a.jpg"]]

        receiver.status, receiver.body = 500, b"<b>out of order</b>"
        for key in ("b.jpg", "c.jpg"):
            s3.put_object(Bucket="photos", Key=key)
        console.go("webhooks")
        expect(console.row("thumbs")).to_contain_text("Failing")
        console.look("webhooks")

        # The alarm itself comes only after minutes.
        def with_alarm(route):
            alarm = {"name": "target_failing", "subject": "thumbs", "severity": "warning"}
            words = dict.fromkeys(("text", "meaning", "action", "manual"), "It fails")
            route.fulfill(json=route.fetch().json() | {"alarms": [alarm | words]})

        page.route("**/api/v1/status", with_alarm)
        console.go("health")
        console.link("Open thumbs").click()
        page.unroute_all(behavior="ignoreErrors")
        console.button("Send a test").click()
        expect(block(panel, "What the receiver answered")).to_have_text("<b>out of order</b>")
        expect(panel).to_contain_text("2 events, the oldest")
        console.look("webhook")
        console.choose("More for this webhook", "Skip the oldest event")
        submit(console, "Skip")
        expect(panel).to_contain_text("1 event, the oldest")

        console.choose("More for this webhook", "Remove")
        expect(console.dialog).to_contain_text("1 event will never arrive")
        fill(console.dialog, {"Type “thumbs” to confirm": "thumbs"})
        submit(console, "Remove")
    console.go("buckets/photos/settings/notifications")
    expect(page.get_by_text("This webhook does not exist any more")).to_be_visible()


@pytest.mark.full
def test_an_owner_keeps_the_rules_of_other_tools(root, s3, console):
    def rules():
        stored = s3.get_bucket_notification_configuration(Bucket="shared")
        return {form: some for form, some in stored.items() if form != "ResponseMetadata"}

    s3.create_bucket(Bucket="shared")
    root.call("v1/policies/put", name="files", document=allowing("s3:*")).ok()
    with Receiver() as receiver:
        root.call("v1/webhooks/add", name="index", url=receiver.url).ok()
        topic = {
            "Id": "<theirs>",
            "TopicArn": "arn:minio:sns:us-east-1:index:webhook",
            "Events": ["s3:ObjectRemoved:Delete"],
        }
        s3.put_bucket_notification_configuration(
            Bucket="shared", NotificationConfiguration={"TopicConfigurations": [topic]}
        )
        console.provokes(400)
        owner = user_with(root, "olga", "files")
        console.sign_in(*owner, at="buckets/shared/settings/notifications")
        console.button("Add a rule").click()
        fill(console.dialog, {"Webhook": "indx", "Paths that begin with": "in/"})
        console.button("Save").click()
        expect(console.dialog.get_by_role("alert")).to_contain_text("indx")
        fill(console.dialog, {"Webhook": "index"})
        submit(console, "Save")
        expect(console.page.get_by_text("Files that begin with “in/”")).to_be_visible()
        console.look("notifications")
        assert rules()["TopicConfigurations"] == [topic]
        assert rules()["QueueConfigurations"][0]["QueueArn"] == "arn:hamster:sqs::index:webhook"

        console.choose("Actions for <theirs>", "Edit")
        console.dialog.get_by_label("tagged or untagged").check()
        submit(console, "Save")
        topic["Events"].append("s3:ObjectTagging:*")
        assert rules()["TopicConfigurations"] == [topic]
        # Until the list is read again, its menu stands for the rule as it was.
        expect(console.page.get_by_role("main")).to_contain_text("tagged or untagged")
        console.choose("Actions for <theirs>", "Remove")
        submit(console, "Remove")
        assert list(rules()) == ["QueueConfigurations"]
        root.call("v1/webhooks/remove", name="index", force=True).ok()
