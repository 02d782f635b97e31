"""What the tests of uploads, jobs and previews do alike."""

import json
import urllib.parse

from playwright.sync_api import expect

MIB = 1024 * 1024


def tray(console):
    return console.page.get_by_role("region", name="Transfers")


def upload(console, paths, item="Files"):
    with console.page.expect_file_chooser() as chooser:
        console.choose("Upload", item)
    chooser.value.set_files(paths)


def ends_with(console, text):
    """A job says this, in the tray or in a toast. The user dismisses it."""
    news = console.page.locator(".toast, .transfer-entry").filter(
        has=console.page.get_by_text(text, exact=True)
    )
    news.get_by_role("button", name="Dismiss").click()
    expect(news).to_have_count(0)


def open_file(console, bucket, key):
    console.go(f"buckets/{bucket}?file={urllib.parse.quote(key, safe='')}")


def contents(s3, bucket, prefix=""):
    """By the keys below the prefix."""
    listed = s3.list_objects_v2(Bucket=bucket, Prefix=prefix).get("Contents", [])
    return {
        entry["Key"].removeprefix(prefix): s3.get_object(Bucket=bucket, Key=entry["Key"])[
            "Body"
        ].read()
        for entry in listed
    }


def set_policy(s3, bucket, principal, actions):
    statement = {
        "Effect": "Allow",
        "Principal": principal,
        "Action": actions,
        "Resource": f"arn:aws:s3:::{bucket}/*",
    }
    s3.delete_public_access_block(Bucket=bucket)
    s3.put_bucket_policy(
        Bucket=bucket, Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    )
