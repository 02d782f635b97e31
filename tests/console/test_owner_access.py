"""The owner of a bucket lets others in: applications, everybody, and by a policy."""

import http.client
import json
import urllib.parse

import pytest
from botocore.exceptions import ClientError
from console_client import Console
from owner_steps import all_closed, field, press, setting
from playwright.sync_api import expect

USER = "arn:aws:iam::000000000000:user/"


def new_user(root, name):
    made = root.call("v1/users/create", name=name).ok()
    return made["access_key_id"], made["secret_access_key"]


def names_of_users(root):
    return [user["name"] for user in root.send("GET", "api/v1/users").ok()["users"]]


def take_pair(console):
    """From the dialog that shows a new key."""
    expect(console.page.get_by_role("dialog", name="The key for the application")).to_be_visible()
    access, secret = (
        console.dialog.get_by_role("group", name=name, exact=True)
        for name in ("Access key", "Secret key")
    )
    secret.get_by_role("button", name="Show").click()
    expect(secret).not_to_contain_text("•")
    return access.locator("pre").inner_text(), secret.locator("pre").inner_text()


def status_without_key(url):
    parts = urllib.parse.urlsplit(url)
    assert parts.hostname == "127.0.0.1"
    connection = http.client.HTTPConnection(parts.netloc, timeout=60)
    try:
        connection.request("GET", parts.path)
        return connection.getresponse().status
    finally:
        connection.close()


@pytest.mark.full
def test_root_gives_an_application_a_user(hamster, s3, root, console):
    s3.create_bucket(Bucket="media")
    new_user(root, "busy")
    console.provokes(404, 409)
    console.sign_in(at="buckets/media/settings/access")
    expect(console.page.get_by_text("This bucket is private")).to_be_visible()
    expect(setting(console, "ACLs")).to_contain_text("Off")
    console.look("settings-access-empty")
    console.button("Give an application access").click()
    name = field(console, "Name of the application")
    expect(name).to_have_value("media-app")
    console.look("application")

    name.fill("busy")
    console.button("Create key").click()
    expect(console.dialog).to_contain_text("exists already")
    # The policy for this folder is too long for a user: the second step fails.
    name.fill("gallery")
    field(console, "Folder").fill("x" * 900)
    console.button("Create key").click()
    expect(console.dialog.get_by_role("alert")).to_be_visible()
    assert {"busy", "gallery"} & set(names_of_users(root)) == {"busy"}

    field(console, "Folder").fill("a*")
    console.button("Create key").click()
    app = Console(hamster.admin).sign_in(*take_pair(console))
    console.look("application-key")
    assert app.s3("PUT", "media", "a*/1", body=b"1").status == 200
    assert app.s3("GET", "media", "a*/1").body == b"1"
    assert app.s3("PUT", "media", "ab/1", body=b"1").status == 403
    assert app.s3("PUT", "its-own").status == 403
    console.button("Done").click()
    all_closed(console)

    applications = console.page.get_by_role("list", name="Applications")
    expect(applications).to_contain_text("It may list, read, write and delete files under a*/.")
    console.button("Revoke gallery").click()
    press(console, "Revoke", "Revoke the access")
    expect(applications).to_have_text("None yet.")
    assert "gallery" not in names_of_users(root)
    assert app.s3("GET", "media", "a*/1").status == 401


@pytest.mark.full
def test_a_plain_owner_uses_what_is_theirs(hamster, s3, root, console):
    pair = new_user(root, "olive")
    olive = Console(hamster.admin).sign_in(*pair)
    assert olive.s3("PUT", "olives").status == 200
    s3.create_bucket(Bucket="not-hers")
    console.provokes(400, 403, 404)
    console.sign_in(*pair, at="buckets/not-hers/settings")
    expect(console.page.get_by_text("You may not see these settings")).to_be_visible()
    console.go("buckets/olives/settings")
    expect(setting(console, "Quota")).to_contain_text("Only an operator can set it")

    console.link("Safeguards").click()
    console.button("Change: Encryption").click()
    field(console, "A named key").check()
    field(console, "Name of the key").fill("misspelt")
    console.button("Save").click()
    expect(console.dialog.get_by_role("alert")).to_contain_text("every upload would fail")
    console.button("Cancel").click()
    all_closed(console)

    console.link("Access").click()
    console.button("Give an application access").click()
    field(console, "Upload only").check()
    console.button("Create key").click()
    made = take_pair(console)
    app = Console(hamster.admin).sign_in(*made)
    assert app.s3("PUT", "olives", "in", body=b"1").status == 200
    assert app.s3("GET", "olives", "in").status == 403
    console.button("Done").click()
    all_closed(console)
    expect(console.page.get_by_text("It may write all files, but not read them.")).to_be_visible()

    # She cannot read the settings of the cluster, so only the attempt tells.
    root.call("v1/settings/set", name="block-public-access", value="on").ok()
    console.button("Make a folder public").click()
    field(console, "The whole bucket").check()
    press(console, "Make public", "Make a folder public")
    expect(console.dialog.get_by_role("alert")).to_contain_text("The cluster blocks public access")
    root.call("v1/settings/set", name="block-public-access", value="off").ok()
    block = s3.get_public_access_block(Bucket="olives")["PublicAccessBlockConfiguration"]
    assert all(block.values())
    console.button("Cancel").click()
    all_closed(console)

    console.button(f"Revoke {made[0]}").click()
    press(console, "Revoke", "Revoke the access")
    all_closed(console)
    assert app.s3("PUT", "olives", "in", body=b"1").status == 401


def test_public_folders(hamster, s3, root, console):
    def block():
        return s3.get_public_access_block(Bucket="web")["PublicAccessBlockConfiguration"]

    def is_open(key):
        return status_without_key(f"{hamster.endpoint}/web/{urllib.parse.quote(key)}") == 200

    folder = "*?${x} <b>שלום 🐹/"
    s3.create_bucket(Bucket="web")
    for key in (f"{folder}a", "ab${x} <b>שלום 🐹/a", "old/a", "secret"):
        s3.put_object(Bucket="web", Key=key, Body=b"1")
    new_user(root, "reader")
    theirs = (
        f'{{"Sid":"a ] \\" }}",  "Effect":"Allow","Principal":{{"AWS":"{USER}reader"}},'
        '"Action":"s3:ListBucket","Resource":"arn:aws:s3:::web",'
        '"Condition":{"NumericLessThan":{"s3:max-keys":9007199254740993}}}'
    )
    s3.put_bucket_policy(Bucket="web", Policy=f'{{"Statement":{theirs},"Version":"2012-10-17"}}')
    console.provokes(404)
    console.sign_in(at="buckets/web/settings/access")
    console.button("Make a folder public").click()
    expect(field(console, "Folder")).to_have_value("")
    expect(console.button("Make public")).to_be_disabled()
    field(console, "Folder").fill("olds")
    expect(console.dialog).to_contain_text("No file begins with “olds/”")
    expect(console.dialog.locator("option[value='old/']")).to_have_count(1)
    field(console, "Folder").fill(folder.removesuffix("/"))
    expect(console.dialog).to_contain_text("That block will be lifted")
    console.look("public-folder")
    console.button("Make public").click()
    url = console.dialog.get_by_role("group", name="Public URL").locator("pre").inner_text()
    expect(console.dialog).to_contain_text("works only on the machine")
    console.look("public-folder-done")
    assert status_without_key(f"{url}a") == 200
    assert not is_open("ab${x} <b>שלום 🐹/a")
    assert not is_open("secret")
    assert theirs in s3.get_bucket_policy(Bucket="web")["Policy"]
    assert {name for name, is_on in block().items() if is_on} == {
        "BlockPublicAcls",
        "IgnorePublicAcls",
    }
    console.button("Close").click()
    all_closed(console)

    console.button("Change: ACLs").click()
    field(console, "On").check()
    console.look("acls")
    console.button("Save").click()
    expect(setting(console, "ACLs")).to_contain_text("may list and write files")
    all_closed(console)
    console.look("settings-access")

    console.button("Change: Block of public access").click()
    field(console, "Ignore a public policy").check()
    console.look("public-access-block")
    console.button("Save").click()
    expect(console.page.get_by_text("the block of public access prevents that")).to_be_visible()
    all_closed(console)
    assert not is_open(f"{folder}a")

    # Lifting the block for one folder opens the other again, and the dialog says so.
    console.button("Make a folder public").click()
    field(console, "Folder").fill("old/")
    expect(console.dialog).to_contain_text("This becomes public, too")
    console.button("Make public").click()
    press(console, "Make private", "This folder is public")
    assert is_open("old/a")
    press(console, "Make private", "Make this folder private")
    all_closed(console)
    assert is_open(f"{folder}a")
    assert not is_open("old/a")

    expect(console.link("old/")).to_have_count(0)
    console.page.get_by_role("button", name="Make private").click()
    expect(console.dialog).to_contain_text("will block public policies again")
    console.button("Make private").click()
    all_closed(console)
    assert not is_open(f"{folder}a")
    assert all(block().values())
    policy = s3.get_bucket_policy(Bucket="web")["Policy"]
    assert json.loads(policy)["Statement"] == [json.loads(theirs)]


def test_the_policy_editor(s3, root, console):
    def stored():
        return json.loads(s3.get_bucket_policy(Bucket="ruled")["Policy"])["Statement"]

    page = console.page
    s3.create_bucket(Bucket="ruled")
    s3.delete_public_access_block(Bucket="ruled")
    new_user(root, "paul")
    console.provokes(404)
    console.holds_toasts()
    console.sign_in(at="buckets/ruled/settings/policy")
    editor = page.get_by_role("textbox", name="The policy as JSON")
    findings = page.get_by_role("status", name="Result of the check")
    words = page.get_by_role("list", name="What the policy says")
    expect(editor).to_be_empty()
    console.look("settings-policy-empty")

    statement = {
        "Effect": "Allow",
        "Principal": {"AWS": f"{USER}paul"},
        "Action": "s3:GetObjec",
        "Resource": "arn:aws:s3:::ruled/<b>" + "a-very-long-name-" * 7 + "/*",
    }
    editor.fill(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    console.button("Format").click()
    console.button("Line 9").click()
    expect(findings).to_contain_text("Did you mean s3:GetObject?")
    for key in ("End", "ArrowLeft", "ArrowLeft"):
        page.keyboard.press(key)
    expect(console.button("s3:GetObject")).to_be_visible()
    console.look("policy-problem")
    page.keyboard.press("Tab")
    expect(console.button("s3:GetObject")).to_be_focused()
    page.keyboard.press("Enter")
    expect(findings).to_have_text("The policy is valid.")
    expect(words).to_contain_text("The user paul may read files.")
    page.keyboard.press("End")
    page.keyboard.press("Enter")
    page.keyboard.type('"Sid": "x",')
    assert '\n      "Sid": "x",\n      "Resource"' in editor.input_value()

    console.choose("Add from template", "Everybody may read a folder")
    console.choose("Add from template", "Refuse requests from outside a network")
    expect(words.get_by_role("listitem")).to_have_count(3)
    expect(findings).to_contain_text("makes the bucket public")
    draft = editor.input_value()
    console.link("CORS").click()
    page.go_back()
    expect(editor).to_have_value(draft)

    verdict = page.get_by_role("status", name="Decision")
    page.get_by_text("Try it", exact=True).click()
    page.get_by_label("File", exact=True).fill("public/a")
    address = page.get_by_role("textbox", name="aws:sourceip")
    address.fill("192.0.2.1")
    address.press("Enter")
    expect(verdict).to_contain_text("Denied")
    expect(verdict).to_contain_text("statement 3 of the bucket policy")
    address.fill("10.1.2.3")
    console.button("Try this request").click()
    expect(verdict).to_contain_text("Allowed")
    expect(verdict).to_contain_text("marked in the editor, at line 16")
    console.look("settings-policy")
    with pytest.raises(ClientError, match="NoSuchBucketPolicy"):
        stored()

    theirs = statement | {"Action": "s3:PutObject"}
    s3.put_bucket_policy(Bucket="ruled", Policy=json.dumps({"Statement": [theirs]}))
    console.button("Save policy").click()
    expect(console.dialog).to_contain_text("This makes the bucket public")
    expect(console.dialog).to_contain_text("also holds for you")
    console.look("policy-question")
    console.button("Save anyway").click()
    expect(console.dialog).to_contain_text("The user paul may write files.")
    assert stored() == [theirs]
    console.button("Overwrite").click()
    expect(page.get_by_text("Saved: Policy")).to_be_visible()
    assert stored() == json.loads(draft)["Statement"]

    # Root has locked itself out of all but the policy, and gets back in.
    page.reload()
    console.button("Remove policy").click()
    press(console, "Remove policy", "Remove the policy")
    expect(editor).to_be_empty()
    with pytest.raises(ClientError, match="NoSuchBucketPolicy"):
        stored()
