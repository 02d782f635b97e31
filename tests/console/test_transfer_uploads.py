"""Uploads: folders, large files that are cut off, files that exist, failures, proxies."""

import os
import random
import re
import zipfile

import pytest
from playwright.sync_api import expect
from transfer_steps import MIB, contents, ends_with, set_policy, tray, upload

from cluster import wait_for

LARGE = 16 * MIB + 1000  # three parts


def write_tree(top, files):
    for path, body in files.items():
        (top / path).parent.mkdir(parents=True, exist_ok=True)
        if path.endswith("/"):
            (top / path).mkdir()
        else:
            (top / path).write_bytes(body)


def drag(console, paths, *steps):
    """As from the desktop: only then does the browser give folders."""
    tools = console.context.new_cdp_session(console.page)
    data = {"items": [], "files": [str(path) for path in paths], "dragOperationsMask": 1}
    for step in steps:
        tools.send("Input.dispatchDragEvent", {"type": step, "x": 640, "y": 300, "data": data})


def uploads_in(s3, bucket):
    return s3.list_multipart_uploads(Bucket=bucket).get("Uploads", [])


class Network:
    """Notes the parts that arrive, and can be cut for one of them."""

    def __init__(self, console):
        self.passed = []
        self.tools = console.context.new_cdp_session(console.page)
        self.tools.send("Network.enable", {"maxPostDataSize": 1})
        console.provokes("ERR_BLOCKED", "ERR_INTERNET_DISCONNECTED")
        console.page.on("response", self.on_response)

    def on_response(self, response):
        self.passed += map(int, re.findall(r"partNumber=(\d+)", response.url))

    def cut(self, *parts):
        # The page asks for the session to tell a lost network from one request that fails.
        patterns = [url for part in parts for url in (f"*partNumber={part}*", "*/api/session")]
        self.tools.send("Network.setBlockedURLs", {"urls": patterns})


@pytest.mark.full
def test_a_folder_of_200_files_and_files_that_exist(s3, console, tmp_path):
    s3.create_bucket(Bucket="trip")
    files = {f"many/{n:03}.txt": b"%d" % n for n in range(196)}
    odd = ["a+b %41&c=#?.txt", "<img src=x onerror=alert(1)>", "שלום/🐹\n.bin"]
    files |= {name: name.encode() for name in odd} | {"empty": b"", "nothing/here/": b""}
    write_tree(tmp_path / "photos", files)
    console.sign_in(at="buckets/trip")
    expect(console.button("Upload")).to_be_visible()

    def takes_drops():
        """The page begins to do so a frame after it shows the button."""
        drag(console, [tmp_path / "photos"], "dragEnter", "dragOver")
        return console.page.get_by_text("Drop to upload to").is_visible()

    wait_for("the page offers to take the folder", takes_drops)
    console.look("transfer-drop")
    drag(console, [tmp_path / "photos"], "drop")
    ends_with(console, "Uploaded 200 files")
    expect(console.row("photos/")).to_be_visible()
    assert contents(s3, "trip", "photos/") == files
    head = s3.head_object(Bucket="trip", Key="photos/many/000.txt")
    assert (head["ContentType"], head.get("CacheControl")) == ("text/plain", None)

    console.provokes(412)
    again = tmp_path / "again" / "photos"
    write_tree(again, {name: b"new" for name in [*odd, "added"]})
    upload(console, again, "Folder")
    console.button("Merge").click()
    expect(console.dialog).to_contain_text("lost for good")
    console.look("transfer-replace")
    console.dialog.get_by_label("Do this for all").check()
    console.button("Skip").click()
    ends_with(console, "Uploaded 1 file, skipped 3")
    assert contents(s3, "trip", "photos/a") == {odd[0][1:]: files[odd[0]], "dded": b"new"}

    s3.put_bucket_versioning(Bucket="trip", VersioningConfiguration={"Status": "Enabled"})
    upload(console, again, "Folder")
    console.button("Merge").click()
    expect(console.dialog).to_contain_text("kept as an earlier version")
    console.dialog.get_by_label("Do this for all").check()
    console.button("Replace").click()
    ends_with(console, "Uploaded 4 files")
    assert s3.get_object(Bucket="trip", Key=f"photos/{odd[2]}")["Body"].read() == b"new"


def cut_off_by_reload(console, network, path):
    """The last part does not get through, and then the page is loaded again."""
    network.cut(3)
    upload(console, path)
    kept = "Object.values(localStorage).join()"
    wait_for("two parts arrive", lambda: f'"sent":{16 * MIB}' in console.page.evaluate(kept))
    console.button("Pause").click()
    network.cut()
    with console.page.expect_event("dialog", lambda warning: warning.accept() or True) as warning:
        console.page.reload()
    assert warning.value.type == "beforeunload"
    expect(tray(console)).to_contain_text(f"Unfinished upload: “{path.name}”")
    network.passed.clear()


def choose_again(console, path):
    with console.page.expect_file_chooser() as chooser:
        console.button("Choose the file").click()
    chooser.value.set_files(path)


def test_a_large_file_goes_on_where_it_was_cut_off(s3, console, tmp_path):
    s3.create_bucket(Bucket="films")
    body = random.Random(1).randbytes(LARGE)
    path = tmp_path / "film.bin"
    path.write_bytes(body)
    console.sign_in(at="buckets/films")
    network = Network(console)
    cut_off_by_reload(console, network, path)
    console.look("transfer-unfinished")

    network.cut(3)
    choose_again(console, path)
    expect(tray(console)).to_contain_text("This will continue by itself")
    console.context.set_offline(True)
    network.cut()
    console.look("transfer-waiting")
    console.button("Pause").click()
    expect(tray(console)).to_contain_text("Paused")
    console.context.set_offline(False)
    assert contents(s3, "films") == {}
    console.button("Continue").click()
    ends_with(console, "Uploaded 1 file")
    expect(tray(console)).to_have_count(0)
    assert network.passed == [3]
    assert contents(s3, "films") == {"film.bin": body}
    assert uploads_in(s3, "films") == []


def test_a_changed_file_is_sent_anew_and_a_cancel_leaves_nothing(s3, console, tmp_path):
    s3.create_bucket(Bucket="drafts")
    path = tmp_path / "draft.bin"
    path.write_bytes(bytes(LARGE))
    console.sign_in(at="buckets/drafts")
    network = Network(console)
    cut_off_by_reload(console, network, path)
    before = path.stat()
    body = bytes(9 * MIB) + b"x" + bytes(LARGE - 9 * MIB - 1)
    path.write_bytes(body)
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))  # only its checksum tells
    choose_again(console, path)
    ends_with(console, "Uploaded 1 file")
    assert sorted(network.passed) == [1, 2, 3]
    assert uploads_in(s3, "drafts") == []

    console.provokes("ERR_UPLOAD_FILE_CHANGED")
    other = tmp_path / "other.bin"
    other.write_bytes(bytes(8 * MIB + 1))
    network.cut(1)
    upload(console, other)
    expect(tray(console)).to_contain_text("This will continue by itself")
    assert len(uploads_in(s3, "drafts")) == 1
    console.button("Cancel").click()
    ends_with(console, "Cancelled: Uploading “other.bin”")
    assert uploads_in(s3, "drafts") == []

    # An upload of which no part has arrived would be discarded without a question.
    with console.page.expect_response(re.compile("partNumber=2")):
        upload(console, other)
    expect(tray(console)).to_contain_text("This will continue by itself")
    other.write_bytes(b"changed while it is uploaded")
    os.utime(other, (1, 1))
    expect(tray(console)).to_contain_text("has changed since you chose it")
    ends_with(console, "1 file could not be uploaded")
    console.button("Discard").click()
    expect(tray(console)).to_have_count(0)
    assert uploads_in(s3, "drafts") == []
    assert contents(s3, "drafts") == {"draft.bin": body}


def test_a_lost_answer_a_new_sign_in_and_failures(hamster, s3, root, console, tmp_path):
    s3.create_bucket(Bucket="inbox")
    s3.put_object(Bucket="inbox", Key="taken", Body=b"first")
    write_tree(tmp_path, {"lost": b"1", "taken": b"2", "big": bytes(3000), "x" * 250: b""})
    console.provokes(401, 403, 412, "ERR_CONNECTION_RESET")
    console.sign_in(at="buckets/inbox")

    def store_but_break(route):
        s3.put_object(Bucket="inbox", Key="lost", Body=b"1")
        route.abort("connectionreset")

    console.page.route(re.compile("x-key=lost"), store_but_break, times=1)
    upload(console, tmp_path / "lost")
    ends_with(console, "Uploaded 1 file")

    there = "-data-dir", hamster.data_dir
    assert hamster.cli("quota", "set", "bucket", "inbox", "-bytes", "1000", *there).returncode == 0
    deep = "d" * 800 + "/"
    console.go(f"buckets/inbox?prefix={deep}")
    expect(console.page.get_by_text("This folder is empty")).to_be_visible()
    upload(console, [tmp_path / name for name in ("lost", "big", "x" * 250)])
    expect(tray(console)).to_contain_text("2 files could not be uploaded")
    expect(tray(console)).not_to_contain_text("Uploaded")
    console.look("transfer-failed")
    console.button("Show what failed").click()
    expect(console.dialog).to_contain_text("The name is too long")
    expect(console.dialog).to_contain_text("quota")
    console.look("transfer-failures")
    assert hamster.cli("quota", "clear", "bucket", "inbox", *there).returncode == 0
    console.button("Try again").click()
    ends_with(console, "1 file could not be uploaded")
    assert contents(s3, "inbox", deep) == {"big": bytes(3000), "lost": b"1"}

    # Who may only write is asked, too. The session of this user ends on the way.
    made = root.call("v1/users/create", name="courier").ok()
    pair = made["access_key_id"], made["secret_access_key"]
    set_policy(s3, "inbox", {"AWS": "arn:aws:iam::000000000000:user/courier"}, "s3:PutObject")
    console.choose("Account: root", "Sign out")
    expect(console.title).to_have_text("Sign in to Hamster")
    console.sign_in(*pair, at="buckets/inbox")
    expect(console.button("Upload")).to_be_visible()
    console.context.clear_cookies()
    upload(console, tmp_path / "taken")
    console.submit_key(*pair)
    expect(console.dialog).to_contain_text("Replace “taken”?")
    assert contents(s3, "inbox", "taken") == {"": b"first"}
    console.button("Replace").click()
    ends_with(console, "Uploaded 1 file")
    assert contents(s3, "inbox", "taken") == {"": b"2"}


@pytest.mark.full
def test_behind_a_proxy_under_a_sub_path(hamster, s3, behind_nginx, open_console, tmp_path):
    s3.create_bucket(Bucket="proxied")
    drawing = b'<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"/>'
    files = {"a_b ü.txt": b"through nginx", "inner/dot.svg": drawing}
    write_tree(tmp_path / "papers", files)
    console = open_console(behind_nginx(hamster, most_bytes=MIB)).sign_in(at="buckets/proxied")
    upload(console, tmp_path / "papers", "Folder")
    ends_with(console, "Uploaded 2 files")
    with console.page.expect_download() as download:
        console.choose("Actions for papers/", "Download as ZIP")
    with zipfile.ZipFile(download.value.path()) as archive:
        names = [name for name in archive.namelist() if not name.endswith("/")]
        assert {name.removeprefix("papers/"): archive.read(name) for name in names} == files

    console.provokes(413, "ERR_CONNECTION_RESET")
    (tmp_path / "big").write_bytes(bytes(9 * MIB))
    upload(console, tmp_path / "big")
    expect(tray(console)).to_contain_text("client_max_body_size 16m;")

    console.go("buckets/proxied?file=papers/a_b%20%C3%BC.txt")
    expect(console.page.get_by_label("Preview of a_b ü.txt")).to_have_text("through nginx")
    console.go("buckets/proxied?file=papers/inner/dot.svg")
    expect(console.page.get_by_alt_text("Preview of dot.svg")).to_have_js_property(
        "naturalWidth", 7
    )


@pytest.mark.full
def test_a_file_that_is_larger_than_the_proxy_allows(
    hamster, s3, behind_nginx, open_console, tmp_path
):
    s3.create_bucket(Bucket="capped")
    body = random.Random(2).randbytes(101 * MIB)
    (tmp_path / "disk.img").write_bytes(body)
    console = open_console(behind_nginx(hamster)).sign_in(at="buckets/capped")
    upload(console, tmp_path / "disk.img")
    ends_with(console, "Uploaded 1 file")
    assert contents(s3, "capped") == {"disk.img": body}
