"""Replication to stores that refuse or ignore tags and locks."""

import contextlib
import http.server
import threading
import urllib.parse

import pytest
from replicas import LATER, ROOT_PAIR, Site

from cluster import wait_for

SETTINGS = {
    "versioning": "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
    "object-lock": "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"
    "</ObjectLockConfiguration>",
}
LISTED = (
    "<Version><Key>file</Key><VersionId>v1</VersionId><IsLatest>true</IsLatest><ETag>e</ETag>"
    "<LastModified>2020-01-01T00:00:00.000Z</LastModified><Size>1</Size></Version>"
)
MARK = "x-amz-meta-hamster-version"
ALL = {"retention", "legal-hold", "tagging"}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        query = set(urllib.parse.parse_qs(url.query, keep_blank_values=True))
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        if url.path == "/data/file":
            status, body = self.server.about_file(self, query, sent)
        else:
            status, body = self.server.about_bucket(query)
        self.send_response(status)
        for header in (self.server.shown() | {"Content-Length": len(body)}).items():
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(body.encode())

    do_HEAD = do_PUT = do_GET


class Store(http.server.ThreadingHTTPServer):
    """Has room for one key. Takes tags and locks only by their own requests, if it `keeps` them."""

    def __init__(self, keeps, refuses_tags):
        super().__init__(("127.0.0.1", 0), Handler)
        self.keeps, self.refuses_tags = keeps, refuses_tags
        self.bodies, self.kept, self.mark = [], {}, ""
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def shown(self):
        headers = {
            "x-amz-version-id": "v1",
            "Last-Modified": "Wed, 01 Jan 2020 00:00:00 GMT",
            MARK: self.mark,
        }
        if "retention" in self.kept:
            headers["x-amz-object-lock-mode"] = "GOVERNANCE"
            headers["x-amz-object-lock-retain-until-date"] = f"{LATER:%FT%TZ}"
        if "legal-hold" in self.kept:
            headers["x-amz-object-lock-legal-hold"] = "ON"
        return headers

    def listed(self, query):
        return "" if "key-marker" in query else LISTED * len(self.bodies)

    def about_bucket(self, query):
        if "versions" in query:
            rows = "<IsTruncated>false</IsTruncated>" + self.listed(query)
            return 200, f"<ListVersionsResult>{rows}</ListVersionsResult>"
        for name in query & SETTINGS.keys():
            return 200, SETTINGS[name]
        return 403, "<Error><Code>AccessDenied</Code></Error>"

    def about_file(self, request, query, sent):
        if request.command == "GET":
            return 200, self.kept.get("tagging", "<Tagging><TagSet/></Tagging>")
        if self.refuses_tags and ("x-amz-tagging" in request.headers or "tagging" in query):
            return 400, "<Error><Code>InvalidArgument</Code><Message>No tagging</Message></Error>"
        if request.command == "PUT" and not query:
            self.bodies.append(sent)
            self.mark = request.headers[MARK]
        self.kept |= dict.fromkeys(query & self.keeps, sent)
        return 200, ""


@pytest.mark.parametrize(
    ("lost", "refuses_tags", "named"),
    [
        (None, False, None),
        ("retention", False, "lock"),
        ("legal-hold", False, "lock"),
        ("tagging", False, "tags"),
        ("tagging", True, "tags"),
    ],
)
def test_only_a_copy_with_its_tags_and_locks_is_completed(lost, refuses_tags, named):
    with Store(ALL - {lost}, refuses_tags) as store, Site() as site:
        site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        site.run(f"remote add far http://127.0.0.1:{store.server_port}", pair=ROOT_PAIR)
        site.run("replication add data far")
        site.put(
            "file",
            Tagging="a=b",
            ObjectLockMode="GOVERNANCE",
            ObjectLockRetainUntilDate=LATER,
            ObjectLockLegalHoldStatus="ON",
        )
        wait_for(site.link, lambda: site.head("file")["ReplicationStatus"] != "PENDING")
        assert site.head("file")["ReplicationStatus"] == ("FAILED" if lost else "COMPLETED")
        assert (store.bodies, set(store.kept)) == (["x"], store.keeps)
        if lost:
            assert f"but not its {named}" in site.run("replication status data")

        store.keeps, store.refuses_tags = ALL, False
        site.s3.put_object_tagging(
            Bucket="data", Key="file", Tagging={"TagSet": [{"Key": "c", "Value": "d"}]}
        )
        site.catch_up()
        assert (store.bodies, set(store.kept)) == (["x"], ALL)


@contextlib.contextmanager
def linked_to(store):
    with store, Site() as site:
        site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        site.run(f"remote add far http://127.0.0.1:{store.server_port}", pair=ROOT_PAIR)
        site.run("replication add data far -markers")
        yield site


def test_what_a_store_drops_must_be_accepted():
    with linked_to(Store(set(), refuses_tags=True)) as site:
        site.put("file", Tagging="a=b", ServerSideEncryption="AES256")
        assert "remote set far -accept tags" in site.fails()
        site.run("remote set far -accept tags")
        wait_for(site.link, lambda: "-accept encryption" in site.fails())
        site.run("remote set far -accept encryption")
        site.catch_up()
        assert "differences: tags, encryption" in site.run("remote list")
        assert "s3:GetBucketPolicy" in site.verify(code=1)
        assert "key-names" in site.run("remote set far -accept locks", code=1)
        site.run("remote set far -accept none")
        assert "differences" not in site.run("remote list")


class ShortListing(Store):
    """Says that its listing ends after one key."""

    def listed(self, query):
        return self.pages.pop(0) if self.pages else ""


def test_verify_asks_behind_the_end_of_a_listing():
    store = ShortListing(ALL, refuses_tags=False)
    store.pages = [LISTED.replace("Version>", "DeleteMarker>").replace("file", "a"), LISTED]
    with linked_to(store) as site:
        site.run("remote set far -accept access")
        assert site.verify(code=1).split()[:2] == ["covers", "file"]
