"""One's own keys, and the settings for tools."""

import functools
import json
import os
import subprocess
import sys

import pytest
from access_steps import SIGN_IN, block, client, fill, new_pair, refusal, submit, user_with
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY, START_LIMIT_S, Hamster
from playwright.sync_api import expect

from cluster import wait_for

FOLDER = "it's $HOME `id` 50%#?<b>שלום🐹/"


def copied(console, tool):
    """The settings and the command for the tool, as the buttons copy them."""
    console.button(tool).click()
    expect(console.button(tool)).to_have_attribute("aria-pressed", "true")
    clipboard = functools.partial(console.page.evaluate, "navigator.clipboard.readText()")
    texts = []
    for label in "Settings", "Command":
        console.page.evaluate("navigator.clipboard.writeText('')")
        console.button(f"Copy: {label}").click()
        wait_for("the text is copied", clipboard)
        texts.append(clipboard())
    return texts


def shell(home, script):
    """Knows nothing but what the script says. None of the tools looks for updates by itself."""
    path = os.pathsep.join([os.path.dirname(sys.executable), os.environ["PATH"]])
    env = {"PATH": path, "HOME": str(home), "LANG": "C.UTF-8", "RESTIC_PASSWORD": "of the test"}
    env["AWS_EC2_METADATA_DISABLED"] = "true"
    done = subprocess.run(
        ["sh", "-ec", script],
        env=env,
        cwd=home,
        capture_output=True,
        check=False,
        timeout=START_LIMIT_S,
    )
    assert done.returncode == 0, (script, done.stderr.decode())
    return done.stdout.decode()


@pytest.mark.full
def test_the_settings_work_in_the_real_tools(hamster, root, s3, open_console, tmp_path):
    s3.create_bucket(Bucket="tools")
    s3.put_object(Bucket="tools", Key=f"{FOLDER}there.txt", Body=b"there")
    console = open_console(hamster.admin, permissions=["clipboard-read", "clipboard-write"])
    console.sign_in(*user_with(root, "tom", "readwrite"), at="keys")
    console.link("Create a key").click()
    limit = {"Limit": "One bucket or folder", "Bucket": "tools", "Folder": FOLDER[:-1]}
    fill(console.dialog, {"Ends": "In 30 days", **limit})
    console.look("key-form")
    console.button("Create").click()
    expect(console.dialog).to_contain_text("works only on the machine where Hamster runs")
    expect(console.dialog).to_contain_text("It stops working on")
    console.look("key-made")
    before = console.dialog.inner_text()
    pair = new_pair(console)
    assert pair[1] not in before

    def settings_for(tool):
        settings, command = copied(console, tool)
        # Or the tool would look elsewhere for a store or a key.
        assert all(part in settings for part in (hamster.endpoint, *pair))
        return settings, command

    settings, command = settings_for("AWS CLI")
    (tmp_path / ".aws").mkdir()
    (tmp_path / ".aws" / "config").write_text(settings)
    assert "there.txt" in shell(tmp_path, command)
    settings, command = settings_for("Environment")
    stale = "export AWS_SESSION_TOKEN=stale"
    assert "there.txt" in shell(tmp_path, f"{stale}\n{settings}\n{command}")
    settings, command = settings_for("rclone")
    (tmp_path / ".rclone.conf").write_text(settings)
    upload = command.replace("lsf", "copy .rclone.conf", 1)
    assert shell(tmp_path, f"{upload}\n{command}").split() == [".rclone.conf", "there.txt"]
    limited = client(hamster, "s3", *pair)
    assert refusal(limited.put_object, Bucket="tools", Key="outside") == "AccessDenied"

    # This restic asks for the whole bucket when it makes a repository.
    settings, command = settings_for("restic")
    whole = user_with(root, "backup", "readwrite")
    first = settings.replace(pair[0], whole[0]).replace(pair[1], whole[1])
    shell(tmp_path, f"{first}\n{command}\n{settings}\nrestic backup .aws")
    assert s3.list_objects_v2(Bucket="tools", Prefix=f"{FOLDER}snapshots/")["KeyCount"] == 1

    submit(console, "Done")
    assert console.place == "keys"
    console.link("Limited").click()
    expect(console.page.locator(".side-panel")).to_contain_text("tools")
    console.look("key-limit")
    assert pair[1] not in console.page.content() + str(console.context.storage_state())


def test_a_user_revokes_keys_and_the_session_ends_with_its_own(hamster, root, console):
    first = user_with(root, "ann", "readonly")
    console.sign_in(*first, at="keys?new=1")
    fill(console.dialog, {"Ends": "After a day that I choose", "Last day": "2001-01-01"})
    expect(console.dialog).to_contain_text("This day is over")
    fill(console.dialog, {"Last day": "2999-01-01"})
    console.button("Create").click()
    second = new_pair(console)
    submit(console, "Done")
    expect(console.row(second[0])).to_contain_text("Jan 1, 2999")
    console.look("my-keys")
    tool = client(hamster, "s3", *second)
    tool.list_buckets()

    console.choose(f"Actions for {second[0]}", "Revoke")
    expect(console.dialog).not_to_contain_text("Your session ends")
    submit(console, "Revoke")
    expect(console.row(second[0])).to_have_count(0)
    assert refusal(tool.list_buckets) == "InvalidAccessKeyId"

    console.go("access")
    expect(console.page.get_by_text("You may not manage access")).to_be_visible()
    console.page.go_back()

    console.provokes(401)
    console.choose(f"Actions for {first[0]}", "Revoke")
    expect(console.dialog).to_contain_text("Your session ends at once")
    expect(console.dialog).to_contain_text("It is the last key")
    console.look("key-revoke")
    console.button("Revoke").click()
    expect(console.title).to_have_text(SIGN_IN)


def test_root_is_led_to_users_and_gets_settings_with_the_public_address(open_console):
    with Hamster(extra=["-public-url", "https://s3.example.test"]) as node:
        console = open_console(node.admin).sign_in(at="keys")
        expect(console.link("Create a user")).to_be_visible()
        console.look("my-keys-root")
        console.link("Connect a tool").click()
        fill(console.page, {"Bucket": "photos"})
        console.button("restic").click()
        settings = block(console.page, "Settings")
        expect(settings).to_contain_text("RESTIC_REPOSITORY=s3:https://s3.example.test/photos")
        expect(settings).to_contain_text("YOUR-SECRET-KEY")
        expect(console.page.get_by_text("-public-url")).to_have_count(0)
        console.look("connect")
        console.page.close()


def test_keys_have_a_name_and_a_last_use(hamster, root, console, open_console):
    pair = user_with(root, "nora")
    client(hamster, "s3", *pair).list_buckets()
    wait_for("the use", lambda: b'"last"' in root.call("v1/keys", user="nora").body)
    console.sign_in(*pair, at="")
    console.link("My keys").click()
    expect(console.row(pair[0]).locator("time")).to_have_count(2)
    console.link("Create a key").click()
    console.dialog.get_by_label("Name").fill("<b>nightly backup")
    console.look("key-with-name")
    console.button("Create").click()
    key, _ = new_pair(console)
    console.page.reload()
    expect(console.row("<b>nightly backup")).to_contain_text("Never used")
    console.choose(f"Actions for {pair[0]}", "Rename")
    console.dialog.get_by_label("Name").fill("laptop")
    console.look("key-rename")
    submit(console, "Save")
    expect(console.row(pair[0])).to_contain_text("laptop")
    console.look("key-names")

    admin = open_console(hamster.admin)
    admin.sign_in(at="access/users/nora")
    admin.choose(f"Actions for {key}", "Rename")
    admin.dialog.get_by_label("Name").fill("weekly backup")
    submit(admin, "Save")
    expect(admin.row(key)).to_contain_text("weekly backup")
    admin.look("key-names-of-user")


def test_the_keys_that_a_revoked_one_has_made_are_offered_too(hamster, root, console):
    leaked = user_with(root, "finder", "IAMFullAccess")
    spare = client(hamster, "iam", *leaked).create_access_key(UserName="finder")["AccessKey"]
    console.sign_in(at="access/users/finder")
    console.choose(f"Actions for {leaked[0]}", "Revoke")
    console.button("Revoke").click()
    expect(console.dialog).to_contain_text(f"{spare['AccessKeyId']} of finder")
    console.look("made-keys")
    submit(console, "Revoke them too")
    tool = client(hamster, "s3", spare["AccessKeyId"], spare["SecretAccessKey"])
    assert refusal(tool.list_buckets) == "InvalidAccessKeyId"


def test_an_offer_that_was_closed_is_found_again(hamster, root, console):
    leaked = user_with(root, "keeper", "IAMFullAccess")
    user_with(root, "planted")
    spare = client(hamster, "iam", *leaked).create_access_key(UserName="planted")["AccessKey"]
    console.sign_in(at="access/users/keeper")
    console.choose(f"Actions for {leaked[0]}", "Revoke")
    console.button("Revoke").click()
    expect(console.dialog).to_contain_text(f"{spare['AccessKeyId']} of planted")
    console.page.keyboard.press("Escape")

    console.go("access/users")
    console.button("Keys made with revoked keys").click()
    expect(console.dialog).to_contain_text(f"Made with {leaked[0]}")
    console.look("keys-of-revoked-keys")
    console.button("Revoke").click()
    submit(console, "Revoke them too")
    expect(console.button("Keys made with revoked keys")).to_have_count(0)
    tool = client(hamster, "s3", spare["AccessKeyId"], spare["SecretAccessKey"])
    assert refusal(tool.list_buckets) == "InvalidAccessKeyId"


@pytest.mark.parametrize("policy", ["readonly", "AdministratorAccess"])
def test_a_user_who_revokes_a_key_is_asked_which_to_keep(hamster, root, console, policy):
    """Only the second policy allows making keys, which then stay unless they are unticked."""
    old = user_with(root, f"with-{policy}", policy)
    page = Console(hamster.admin).sign_in(*old)
    made = [page.call("create-my-key", key_name=name).ok() for name in ("laptop", "unknown")]
    kept, lost = ((key["access_key_id"], key["secret_access_key"]) for key in made)
    console.sign_in(*old, at="keys")
    console.choose(f"Actions for {old[0]}", "Revoke")
    for key, keeps in (kept, True), (lost, False):
        box = console.dialog.get_by_role("checkbox", name=f"Keep {key[0]}")
        expect(box).to_be_checked(checked=policy != "readonly")
        if keeps == (policy == "readonly"):
            box.click()
    console.look(f"keys-to-keep-{policy}")
    console.provokes(401)
    console.button("Revoke 2 keys").click()
    expect(console.title).to_have_text(SIGN_IN)
    client(hamster, "s3", *kept).list_buckets()
    assert refusal(client(hamster, "s3", *lost).list_buckets) == "InvalidAccessKeyId"


def test_a_provider_whose_people_could_all_take_a_role_needs_a_confirmation(hamster, root, console):
    who = {"Federated": "arn:aws:iam::000000000000:oidc-provider/localhost:1"}
    statement = {"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity", "Principal": who}
    trust = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    iam = client(hamster, "iam", ACCESS_KEY, SECRET_KEY)
    iam.create_role(RoleName="open", AssumeRolePolicyDocument=trust)
    console.provokes(400)
    console.sign_in(at="access/providers")
    console.link("Add one for programs").click()
    fill(console.dialog, {"Issuer URL": "https://localhost:1", "Audiences": "ci"})
    console.button("Add").click()
    expect(console.page.get_by_text("could take the role open")).to_be_visible()
    assert root.send("GET", "api/v1/providers").ok()["providers"] == []
    console.page.get_by_role("button", name="Approve it anyway").click()
    expect(console.page.get_by_role("dialog")).to_have_count(0)
    assert root.send("GET", "api/v1/providers").ok()["providers"][0]["approved"]

    console.go("access/roles/open")
    console.button("Edit").click()
    audience = console.dialog.get_by_label("Which people")
    for choice in "groups", "everybody":
        audience.select_option(choice)
    console.look("role-of-everybody")
    submit(console, "Save")
    assert iam.get_role(RoleName="open")["Role"]["AssumeRolePolicyDocument"] == json.loads(trust)
