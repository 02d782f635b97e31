"""An operator sees the background work, and why it does not advance."""

from playwright.sync_api import expect
from webhook_receiver import Receiver


def test_a_failing_job_says_why_until_it_works_again(hamster, s3, console):
    s3.create_bucket(Bucket="watched")
    rule = {"QueueArn": "arn:hamster:sqs::thumbs:webhook", "Events": ["s3:ObjectCreated:*"]}
    with Receiver() as receiver:
        added = hamster.cli("webhook", "add", "thumbs", receiver.url, "-data-dir", hamster.data_dir)
        assert added.returncode == 0, added
        s3.put_bucket_notification_configuration(
            Bucket="watched", NotificationConfiguration={"QueueConfigurations": [rule]}
        )
        page = console.sign_in(at="health").page
        console.link("Jobs").click()
        receiver.status = 500
        s3.put_object(Bucket="watched", Key="a.jpg")
        expect(console.row("webhook thumbs")).to_contain_text("failing")
        expect(console.row("webhook thumbs")).to_contain_text("500")
        receiver.status = 200
        console.look("jobs")
        page.get_by_label("Also show idle jobs and chores").check()
        expect(console.row("webhook thumbs")).to_contain_text("idle")
        console.look("jobs-all")
