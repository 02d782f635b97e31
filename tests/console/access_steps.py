"""Steps that the tests of keys, users and single sign-on share."""

import json

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError
from playwright.sync_api import expect

SIGN_IN = "Sign in to Hamster"
MAY_DO = "What may they do?"


def client(node, service, access_key, secret, token=None):
    return boto3.client(
        service,
        endpoint_url=node.endpoint,
        region_name="us-east-1",
        aws_access_key_id=access_key,
        aws_secret_access_key=secret,
        aws_session_token=token,
        config=Config(proxies={}),
    )


def refusal(request, **parameters):
    """The code of the error with which boto3's request fails."""
    with pytest.raises(ClientError) as caught:
        request(**parameters)
    return caught.value.response["Error"]["Code"]


def allowing(*actions, resource="*"):
    statement = {"Effect": "Allow", "Action": actions, "Resource": resource}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def user_with(root, name, *policies):
    made = root.call("v1/users/create", name=name).ok()
    for policy in policies:
        root.call("v1/policies/attach", name=policy, user=name).ok()
    return made["access_key_id"], made["secret_access_key"]


def fill(within, fields):
    """By their labels. In a list, the entry with this text is chosen."""
    for label, value in fields.items():
        controls = "textarea, input:not([type=checkbox]), select"
        field = within.get_by_label(label, exact=True).and_(within.locator(controls))
        if field.evaluate("field => field.localName") == "select":
            field.select_option(label=value)
        else:
            field.fill(value)


def submit(console, button):
    """Of the dialog, which must then close."""
    expect(console.dialog).to_be_visible()
    console.button(button).click()
    expect(console.page.get_by_role("dialog")).to_have_count(0)


def tick(console, name, button):
    console.dialog.get_by_role("checkbox", name=name, exact=True).check()
    submit(console, button)


def delete(console, name):
    """What the page shows. The question wants its name."""
    console.button("Delete").click()
    console.dialog.get_by_label(f"Type “{name}” to confirm").fill(name)
    submit(console, "Delete")


def block(within, label):
    return within.get_by_role("group", name=label, exact=True).locator("pre")


def new_pair(console):
    """From the dialog that shows it, which stays open."""
    console.dialog.get_by_role("button", name="Show", exact=True).click()
    expect(block(console.dialog, "Secret key")).not_to_contain_text("•")
    return [block(console.dialog, label).inner_text() for label in ("Access key", "Secret key")]
