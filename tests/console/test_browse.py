"""The list of buckets and the files in one: finding, selecting, downloading, and the past."""

import io
import json
import re
import urllib.parse
import zipfile
import zoneinfo

import pytest
from playwright.sync_api import expect

from cluster import wait_for

ARN = "arn:aws:s3:::"
SCRIPT = "<img src=x onerror=console.error('ran')>"


def fill(root, bucket, *keys, versions=False):
    """Each file has its key as its content."""
    assert root.s3("PUT", bucket).status == 200
    if versions:
        enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
        assert root.s3("PUT", bucket, query={"versioning": ""}, body=enabled).status == 200
    for key in keys:
        body = b"" if key.endswith("/") else key.encode()
        assert root.s3("PUT", bucket, key, body=body).status == 200


def user(root, name, *grants):
    """A grant is (actions, resource), or (actions, resource, the prefix that may be listed)."""
    made = root.call("v1/users/create", name=name).ok()
    statements = [
        {"Effect": "Allow", "Action": actions, "Resource": ARN + resource}
        | ({"Condition": {"StringLike": {"s3:prefix": prefix}}} if prefix else {})
        for actions, resource, *prefix in grants
    ]
    if statements:
        document = json.dumps({"Version": "2012-10-17", "Statement": statements})
        root.call("v1/policies/put", name=name, document=document).ok()
        root.call("v1/policies/attach", name=name, user=name).ok()
    return made["access_key_id"], made["secret_access_key"]


def names(console):
    return console.page.get_by_role("table").get_by_role("link")


def text(console, words):
    return console.page.get_by_role("main").get_by_text(words)


def go_to(console, path, button="Go to path"):
    console.button(button).click()
    console.dialog.get_by_role("textbox").fill(path)
    console.button("Open").click()


def downloaded(console, click):
    with console.page.expect_download() as download:
        click()
    return download.value.path().read_bytes()


def unzipped(data):
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        return {n: archive.read(n) for n in archive.namelist() if not n.endswith("/")}


def keys_in(s3, bucket):
    return [found["Key"] for found in s3.list_objects_v2(Bucket=bucket).get("Contents", [])]


@pytest.mark.quick
def test_an_empty_store_greets_and_a_stopped_node_is_an_error(fresh, open_console):
    console = open_console(fresh.admin).sign_in()
    expect(text(console, "Welcome to Hamster")).to_be_visible()
    console.look("first-steps")
    console.button("New bucket").click()
    console.dialog.get_by_role("textbox").first.fill("first")
    console.page.keyboard.press("Enter")
    expect(text(console, "This bucket is empty")).to_be_visible()
    console.look("empty-bucket")
    console.button("Rewind").click()
    expect(console.dialog).to_contain_text("Versioning is off")
    console.look("no-past")
    console.button("Close").click()

    console.button("New folder").click()
    console.dialog.get_by_label("Name").fill("papers")
    console.button("Create").click()
    expect(console.title).to_have_text("papers")
    expect(text(console, "This folder is empty")).to_be_visible()
    console.link("first").click()
    expect(names(console)).to_have_text(["papers/"])

    console.provokes(404, "ERR_CONNECTION")
    alert = console.page.get_by_role("alert")
    console.go("buckets/second")
    expect(alert).to_contain_text("There is no bucket with this name")
    console.page.go_back()
    expect(names(console)).to_have_text(["papers/"])
    fresh.kill()
    console.button("Refresh").click()
    expect(alert).to_contain_text("may be incomplete or out of date")
    console.link("papers/").click()
    expect(alert).to_contain_text("The files could not be listed")
    expect(alert).to_contain_text("Hamster cannot be reached")
    expect(text(console, "is empty")).to_have_count(0)
    console.look("unreachable")
    fresh.start()
    console.button("Try again").click()
    expect(text(console, "This folder is empty")).to_be_visible()


@pytest.mark.full
def test_limited_users_find_their_places(hamster, root, s3, open_console):
    fill(root, "homes", "home/ann/a.txt", "home/bob/b.txt", "shared/c.txt", versions=True)
    fill(root, "inbox", "secret.txt")
    s3.create_bucket(Bucket="records", ObjectLockEnabledForBucket=True)
    ann = user(
        root,
        "ann",
        ("s3:ListBucket", "homes", "home/ann/*"),
        ("s3:ListBucket", "homes", "shared/*"),
        (["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], "homes/home/ann/*"),
        ("s3:PutObject", "inbox/from-ann/*"),
    )
    console = open_console(hamster.admin).sign_in(*ann)
    page = console.page
    expect(names(console)).to_have_text(["homes", "home/ann/", "shared/", "inbox", "from-ann/"])
    expect(console.button("New bucket")).to_have_count(0)
    console.look("buckets-limited")
    console.link("homes").click()
    expect(names(console)).to_have_text(["home/ann/", "shared/"])
    console.look("folders-limited")
    console.link("home/ann/").click()
    expect(names(console)).to_have_text(["a.txt"])
    for control in (console.button("Rewind"), console.link("Settings")):
        expect(control).to_have_count(0)
    content = downloaded(console, lambda: console.choose("Actions for a.txt", "Download"))
    assert content == b"home/ann/a.txt"

    console.provokes(403)
    console.go("buckets/homes?prefix=shared/")
    console.link("c.txt").click()
    expect(page.get_by_role("alert")).to_contain_text("You do not have permission")
    expect(console.button("Upload")).to_have_count(0)
    go_to(console, "s3://homes/home/bob/")
    expect(page.get_by_role("alert")).to_contain_text("You may not list the files here")

    console.go("buckets")
    console.link("inbox").click()
    expect(text(console, "You may upload here, but not list")).to_be_visible()
    console.look("drop-box")
    with page.expect_file_chooser() as chooser:
        console.button("Choose files").click()
    chooser.value.set_files({"name": "cv.txt", "mimeType": "text/plain", "buffer": b"me"})
    wait_for("the upload", lambda: "from-ann/cv.txt" in keys_in(s3, "inbox"))

    nobody = open_console(hamster.admin).sign_in(*user(root, "nobody"))
    expect(text(nobody, "No bucket is open to you yet")).to_be_visible()
    nobody.look("buckets-none")

    owner = open_console(hamster.admin).sign_in()
    expect(owner.row("homes")).to_contain_text("Versioned")
    expect(owner.row("records")).to_contain_text("Object lock")
    owner.look("buckets")
    owner.page.get_by_label("Filter buckets").fill("INB")
    expect(names(owner).filter(has_text=re.compile("."))).to_have_text(["inbox"])
    go_to(owner, "s3://homes/home/bob/b.txt", button="Open by name")
    expect(owner.title).to_have_text("bob")
    expect(owner.page.get_by_role("region", name="b.txt")).to_contain_text("14 B")


@pytest.mark.full
def test_a_folder_of_thousands(hamster, root, console):
    fill(root, "large", "logs/zz/deep-0000001234.txt", "logs/zzz-largest.txt")
    where = ["-endpoint", hamster.endpoint, "-bucket", "large", "-prefix", "logs/", "-keep"]
    run = hamster.cli("bench", "put", *where, "-size", "1", "-requests", "2200", "-objects", "2200")
    assert run.returncode == 0, run.stderr
    page = console.sign_in(at="buckets/large?prefix=logs/").page
    expect(text(console, "1,000 files (1,000 B) so far")).to_be_visible()
    assert page.get_by_role("row").count() < 150

    console.button("Size").click()
    console.button("Size").click()
    expect(text(console, "only for the 1,000 rows that are loaded")).to_be_visible()
    console.look("large-folder")
    console.button("Load more").click()
    expect(text(console, "only for the 2,000 rows")).to_be_visible()
    expect(console.link("0000001999")).to_have_count(0)
    page.keyboard.press("End")
    console.link("0000001999").click()
    expect(page.get_by_role("region", name="0000001999")).to_be_visible()
    expect(console.link("0000001999")).to_be_in_viewport()
    page.go_back()

    held = []
    page.route("**/api/browse", lambda request: held.append(request), times=1)
    with page.expect_request("**/api/browse"):
        console.button("Load all").click()
    console.button("Stop").click()
    console.button("Load all").click()
    expect(text(console, "1 folder and 2,201 files")).to_be_visible()
    expect(names(console).nth(1)).to_have_text("zzz-largest.txt")
    expect(text(console, "The order holds only")).to_have_count(0)

    console.button("Name").click()
    page.get_by_label("Select 0000000002").click()
    page.get_by_label("Select 0000000005").click(modifiers=["Shift"])
    expect(text(console, "4 selected")).to_be_visible()
    archive = unzipped(downloaded(console, console.button("Download as ZIP").click))
    assert list(archive) == [f"{number:010}" for number in range(2, 6)]
    page.get_by_label("Select all").click()
    page.get_by_label("Select zz/").click()
    console.button("Download as ZIP").click()
    expect(console.dialog).to_contain_text("Too many names for one ZIP file")
    console.button("Cancel").click()

    search = page.get_by_label("Filter by name")
    search.fill("00000")
    expect(text(console, "1,000 matches in the first 1,000 names")).to_be_visible()
    console.button("Search further").click()
    expect(text(console, "2,000 matches in the first")).to_be_visible()
    search.fill("1234")
    expect(text(console, "1 match in 2,202 names")).to_be_visible()
    page.get_by_label("In all subfolders").click()
    expect(names(console)).to_have_text(["0000001234", "zz/deep-0000001234.txt"])
    page.reload()
    expect(names(console)).to_have_count(2)
    console.look("search")
    page.go_back()
    expect(search).to_have_value("")

    go_to(console, "logs/000000219")
    expect(text(console, "Only names that begin with “000000219”")).to_be_visible()
    expect(names(console)).to_have_count(10)


def test_odd_keys_stay_text_and_can_be_reached(root, s3, console):
    longest = "long/" + "ü" * 507 + "x.txt"
    odd = {
        f"{SCRIPT}.txt": f"{SCRIPT}.txt",
        "bill\u202efdp.exe": "bill[U+202E]fdp.exe",
        "bell\x07\n.txt": "bell[U+0007]\\n.txt",
        "a+b %41?#&.txt": "a+b %41?#&.txt",
        "تقرير سنوي 2024.txt": "تقرير سنوي 2024.txt",
        "family 👩‍👩‍👧.txt": "family 👩‍👩‍👧.txt",
        "a very long name " * 9 + "ends.tar.gz": "a very long name " * 9 + "ends.tar.gz",
        "twin": "twin",
    }
    nested = ["twin/child", "/lead", "a//b", "../up", "a/../b", longest, "d/" * 300 + "end"]
    fill(root, "odd", *odd, *nested)
    page = console.sign_in(at="buckets/odd").page
    expect(names(console)).to_have_count(len(odd) + 6)
    folders = ["/", "../", "a/", "d/", "long/", "twin/"]
    assert sorted(names(console).all_text_contents()) == sorted([*odd.values(), *folders])
    console.look("odd-names")

    panel = page.locator(".side-panel")
    for key in list(odd)[:4]:
        console.link(odd[key]).click()
        expect(panel.get_by_role("heading", level=2)).to_have_text(odd[key])
        assert downloaded(console, console.button("Download").click) == key.encode()
    page.keyboard.press("Escape")
    for step in ("a/", "/"):
        console.link(step).click()
    expect(names(console)).to_have_text(["b"])
    assert console.place == "buckets/odd?prefix=a//"
    page.go_back()
    expect(names(console)).to_have_count(2)

    for key in [*nested, "twin"]:
        go_to(console, key)
        expect(panel).to_contain_text(f"s3://odd/{key}")
        assert urllib.parse.unquote(console.place).endswith(f"file={key}")
        if key == longest:
            console.look("longest-key")
    go_to(console, " /long")
    expect(console.title).to_have_text("long")
    go_to(console, "nothing")
    expect(console.dialog.get_by_role("alert")).to_contain_text("begins with “nothing”")
    console.look("go-to")
    console.button("Cancel").click()

    console.link("odd").click()
    page.get_by_label("Select twin", exact=True).click()
    page.get_by_label("Select ../").click()
    console.title.scroll_into_view_if_needed()
    console.look("selection")
    console.button("Delete").click()
    console.dialog.get_by_role("button", name="Delete").click()
    expect(names(console)).to_have_count(len(odd) + 4)
    assert set(keys_in(s3, "odd")) == {*odd, *nested} - {"twin", "../up"}


def test_undelete_and_rewind(hamster, root, s3, open_console):
    fill(root, "past", "docs/plan.txt", "docs/gone.txt", "old/a.txt", versions=True)
    then = s3.head_object(Bucket="past", Key="old/a.txt")["LastModified"]

    def overwrite():
        s3.put_object(Bucket="past", Key="clock", Body=b"")
        return s3.head_object(Bucket="past", Key="clock")["LastModified"] > then

    wait_for("the next second", overwrite)
    s3.put_object(Bucket="past", Key="docs/plan.txt", Body=b"spoiled")
    s3.put_object(Bucket="past", Key="docs/new.txt", Body=b"new")
    for key in ("docs/gone.txt", "old/a.txt", "clock"):
        s3.delete_object(Bucket="past", Key=key)

    zone = "Asia/Tokyo"
    console = open_console(hamster.admin, timezone_id=zone).sign_in(at="buckets/past")
    page = console.page
    expect(names(console)).to_have_text(["docs/"])
    console.button("Rewind").click()
    local = then.astimezone(zoneinfo.ZoneInfo(zone))
    page.get_by_label("Date and time").fill(f"{local:%Y-%m-%dT%H:%M:%S}".removesuffix(":00"))
    expect(console.dialog).to_contain_text(zone)
    console.look("rewind-dialog")
    console.button("Rewind").click()
    expect(page.get_by_role("alert")).to_contain_text("Read-only")
    expect(console.link("old/")).to_be_visible()
    archive = downloaded(console, lambda: console.choose("Actions for docs/", "Download as ZIP"))
    assert unzipped(archive) == {key: key.encode() for key in ("docs/gone.txt", "docs/plan.txt")}
    console.link("docs/").click()
    expect(names(console)).to_have_text(["gone.txt", "plan.txt"])
    expect(console.button("Upload")).to_have_count(0)
    console.look("rewound")
    console.link("plan.txt").click()
    assert downloaded(console, console.button("Download").click) == b"docs/plan.txt"
    console.button("Restore").click()
    console.dialog.get_by_role("button", name="Restore").click()
    plan = {"Bucket": "past", "Key": "docs/plan.txt"}
    wait_for("the restore", lambda: s3.get_object(**plan)["Body"].read() == b"docs/plan.txt")

    console.link("Back to now").click()
    expect(names(console)).to_have_text(["new.txt", "plan.txt"])
    console.button("Show deleted").click()
    expect(console.row("gone.txt")).to_contain_text("Deleted")
    console.link("gone.txt").click()
    expect(text(console, "This file is deleted.")).to_be_visible()
    console.look("deleted")
    console.button("Undelete").click()
    expect(console.row("gone.txt")).not_to_contain_text("Deleted")
    console.link("past").click()
    expect(console.row("old/")).to_contain_text("Deleted")
    console.choose("Actions for old/", "Undelete")
    console.dialog.get_by_role("button", name="Undelete").click()
    expect(console.row("old/")).not_to_contain_text("Deleted")
    assert keys_in(s3, "past") == ["docs/gone.txt", "docs/new.txt", "docs/plan.txt", "old/a.txt"]


def test_a_path_and_a_search_in_another_unicode_form(s3, console):
    s3.create_bucket(Bucket="accents")
    forms = {"cafe\u0301": "caf\u00e9", "\u00fcber": "u\u0308ber"}
    for stored in forms:
        s3.put_object(Bucket="accents", Key=f"{stored}/menu")
    console.sign_in(at="buckets/accents")
    for stored, typed in forms.items():
        go_to(console, f"{typed}/")
        expect(console.title).to_have_text(stored)
        expect(console.row("menu")).to_be_visible()

    console.go("access/policies")
    expect(console.row("operator")).to_be_visible()
    console.page.get_by_role("searchbox").fill("\uff21\uff35ditor")  # as wide as Japanese
    expect(console.row("operator")).to_have_count(0)
    expect(console.row("auditor")).to_be_visible()
