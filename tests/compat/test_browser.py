"""Pages of another origin in a real browser, with what boto3 presigns at its defaults."""

import contextlib
import functools
import http.server
import json
import os
import pathlib
import queue
import shutil
import subprocess
import tempfile
import threading
import time
import uuid

import boto3
import pytest
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster
from other_stores import client_of
from shrinking import shrinking

PAGES = pathlib.Path(__file__).parent / "browser"
REPORT_LIMIT_S = 60  # a hang, not a promise
FILE = shrinking(300_000)
TYPE = "application/x-hamster"  # none that a form can have: the browser asks about it, too
REFUSED = {"refused": "TypeError: Failed to fetch"}


class PageHandler(http.server.SimpleHTTPRequestHandler):
    def do_POST(self):
        report = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()
        self.server.reports.put(json.loads(report))

    def log_message(self, *_):
        pass


class Site:
    """The origin of the pages: serves them, the file they upload and a plan; takes their report."""

    def __init__(self, folder):
        self.folder = shutil.copytree(PAGES, folder)
        (self.folder / "file.bin").write_bytes(FILE)
        handler = functools.partial(PageHandler, directory=self.folder)
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        self.server.reports = queue.Queue()
        self.origin = f"http://127.0.0.1:{self.server.server_port}"

    def visit(self, page, plan):
        """Opens a page in a browser of its own; what the page reports."""
        (self.folder / "plan.json").write_text(json.dumps(plan))
        with chromium(f"{self.origin}/{page}") as browser:
            report = self.wait_for_report(browser)
        assert report, f"{page} reported nothing"
        assert "thrown" not in report, f"{page}: {report['thrown']}"
        print(f"{page} reported {report}")
        return report

    def wait_for_report(self, browser):
        start = time.monotonic()
        while browser.poll() is None and time.monotonic() - start < REPORT_LIMIT_S:
            with contextlib.suppress(queue.Empty):
                return self.server.reports.get(timeout=0.5)
        return None


@contextlib.contextmanager
def chromium(url):
    """A headless browser that keeps all its files in one folder and knows no host but this one."""
    with tempfile.TemporaryDirectory(prefix="hamster-browser-") as home:
        flags = [
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--disable-sync",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            "--enable-logging=stderr",
            f"--user-data-dir={home}/profile",
        ]
        if os.geteuid() == 0:
            flags.append("--no-sandbox")  # it does not start as root otherwise
        browser = subprocess.Popen(
            ["chromium", *flags, url],
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env={**os.environ, "HOME": home, "TMPDIR": home},
        )
        try:
            yield browser
        finally:
            browser.kill()
            said, _ = browser.communicate(timeout=REPORT_LIMIT_S)  # until all its processes end
            # With the page's console, which names the reason of every refusal; for a failed test.
            print(*(line for line in said.splitlines() if ":dbus/" not in line), sep="\n")


@pytest.fixture
def site(tmp_path):
    site = Site(tmp_path / "site")
    thread = threading.Thread(target=site.server.serve_forever)
    thread.start()
    yield site
    site.server.shutdown()
    thread.join()
    site.server.server_close()


@pytest.fixture
def s3(hamster):
    return boto3.client(
        "s3",
        endpoint_url=hamster.endpoint,
        region_name="us-east-1",
        aws_access_key_id=ACCESS_KEY,
        aws_secret_access_key=SECRET_KEY,
    )


@pytest.fixture
def bucket(s3):
    name = "browser-" + uuid.uuid4().hex[:12]
    s3.create_bucket(Bucket=name)
    s3.put_object(Bucket=name, Key="read", Body="früher".encode())
    return name


def plan_for(s3, bucket):
    def url(operation, key, **more):
        return s3.generate_presigned_url(operation, Params={"Bucket": bucket, "Key": key, **more})

    return {
        "type": TYPE,
        "put": url("put_object", "put", ContentType=TYPE),
        "post": s3.generate_presigned_post(bucket, "post"),
        "get": url("get_object", "read"),
        "missing": url("get_object", "missing"),
        "delete": url("delete_object", "read"),
    }


def keys(s3, bucket):
    return [entry["Key"] for entry in s3.list_objects_v2(Bucket=bucket)["Contents"]]


def stored(s3, bucket, key):
    got = s3.get_object(Bucket=bucket, Key=key)
    return got["Body"].read(), got["ETag"]


def test_page_uploads_and_reads_etags(s3, bucket, site):
    s3.put_bucket_cors(
        Bucket=bucket,
        CORSConfiguration={
            "CORSRules": [
                {
                    "AllowedOrigins": [site.origin],
                    "AllowedMethods": ["PUT", "POST", "GET"],
                    "AllowedHeaders": ["*"],
                    "ExposeHeaders": ["ETag"],
                }
            ]
        },
    )
    seen = site.visit("upload.html", plan_for(s3, bucket))
    missing = seen.pop("missing")
    put, post = stored(s3, bucket, "put"), stored(s3, bucket, "post")
    read = s3.head_object(Bucket=bucket, Key="read")["ETag"]
    assert seen == {
        "put": {"status": 200, "etag": put[1], "text": ""},
        "post": {"status": 204, "etag": post[1], "text": ""},
        "get": {"status": 200, "etag": read, "text": "früher"},
        "delete": REFUSED,
    }
    assert missing.get("status") == 404 and "NoSuchKey" in missing["text"], missing
    assert put[0] == FILE and post[0] == FILE
    assert s3.head_object(Bucket=bucket, Key="put")["ContentType"] == TYPE


def test_page_reads_nothing_without_rules(s3, bucket, site):
    seen = site.visit("upload.html", plan_for(s3, bucket))
    assert seen == dict.fromkeys(["put", "post", "get", "missing", "delete"], REFUSED)
    # Browsers send a form without asking, and only keep the answer from the page.
    assert keys(s3, bucket) == ["post", "read"]


@pytest.mark.full
def test_page_needs_no_rules_with_cors_origins(site):
    with Hamster() as node:
        node.json("settings", "set", "cors-origins", "*")
        s3 = client_of(node.endpoint, ACCESS_KEY, SECRET_KEY)
        s3.create_bucket(Bucket="web")
        seen = site.visit("upload.html", plan_for(s3, "web"))
        assert REFUSED not in seen.values()
        assert seen["put"] == {"status": 200, "etag": stored(s3, "web", "put")[1], "text": ""}


def test_form_comes_back_to_its_page(s3, bucket, site):
    back = {"success_action_redirect": f"{site.origin}/form.html"}
    form = s3.generate_presigned_post(bucket, "forms/${filename}", Fields=back, Conditions=[back])
    seen = site.visit("form.html", form)
    content, etag = stored(s3, bucket, "forms/picked.bin")
    assert seen == {"bucket": bucket, "key": "forms/picked.bin", "etag": etag}
    assert content == FILE
