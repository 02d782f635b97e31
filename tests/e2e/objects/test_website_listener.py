"""`serve -website`: what a path gets, and that nothing private can be read there."""

import http.client
import json
import os
import socket
import ssl
import urllib.parse
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import boto3
import pytest
from botocore.auth import S3SigV4Auth, S3SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from console_client import Console
from hamster_process import ACCESS_KEY, LIMIT_S, MORE_ENVIRONMENT, SECRET_KEY, Node, wait_for
from ports import free_port
from stand_ins import certificate

INDEX = {"IndexDocument": {"Suffix": "index.html"}}
WITH_ERROR = INDEX | {"ErrorDocument": {"Key": "error.html"}}


class Page(NamedTuple):
    status: int
    body: bytes
    headers: http.client.HTTPMessage


class Server(Node):
    def __init__(self, home: Path) -> None:
        super().__init__(home, "n1")
        self.web_port = free_port()
        self.flags = ["-init", "-listen", self.listen, "-website", f"127.0.0.1:{self.web_port}"]
        keys = {"aws_access_key_id": ACCESS_KEY, "aws_secret_access_key": SECRET_KEY}
        self.s3 = boto3.client("s3", "us-east-1", endpoint_url=self.endpoint, **keys)


class Site:
    """A public bucket. Each object holds its own key."""

    def __init__(self, node: Server, name: str = "") -> None:
        self.node, self.name = node, name or "site-" + uuid.uuid4().hex[:8]
        self.host = f"{self.name}.sites.test"
        self.call("create_bucket", ObjectOwnership="ObjectWriter")
        self.call(
            "put_public_access_block", PublicAccessBlockConfiguration={"BlockPublicAcls": False}
        )
        self.policy(("Allow", "*", {}))
        self.configure(**INDEX)
        for key in ("index.html", "docs/index.html", "error.html"):
            self.put(key)

    def call(self, operation: str, **arguments: Any) -> Any:
        return getattr(self.node.s3, operation)(Bucket=self.name, **arguments)

    def put(self, key: str, **more: Any) -> Any:
        return self.call("put_object", **{"Key": key, "Body": key.encode()} | more)

    def configure(self, **website: Any) -> None:
        self.call("put_bucket_website", WebsiteConfiguration=website)

    def policy(self, *rows: tuple[str, str, dict[str, Any]]) -> None:
        common = {"Principal": "*", "Action": "s3:GetObject"}
        statements = [
            common | {"Effect": effect, "Resource": f"arn:aws:s3:::{self.name}/{keys}"} | more
            for effect, keys, more in rows
        ]
        self.call("put_bucket_policy", Policy=json.dumps({"Statement": statements}))

    def get(self, path: str, method: str = "GET", **headers: str) -> Page:
        sent = {"host": self.host} | {k.replace("_", "-"): v for k, v in headers.items()}
        link = http.client.HTTPConnection("127.0.0.1", self.node.web_port, timeout=LIMIT_S)
        if self.node.tls:
            plain = socket.create_connection((link.host, link.port), LIMIT_S)
            link.sock = self.node.tls.wrap_socket(plain, server_hostname=self.host)
        try:
            link.request(method, path, headers=sent)
            answer = link.getresponse()
            return Page(answer.status, answer.read(), answer.headers)
        finally:
            link.close()

    def goes(self, path: str, **headers: str) -> tuple[int, str | None]:
        page = self.get(path, **headers)
        return page.status, page.headers["location"]

    def tells(self, path: str, **headers: str) -> tuple[int, str | None, list[str]]:
        page = self.get(path, **headers)
        return page.status, page.headers["x-amz-error-code"], page.headers.keys()


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    server = Server(tmp_path_factory.mktemp("websites"))
    try:
        with pytest.MonkeyPatch.context() as patch:
            settings = MORE_ENVIRONMENT["HAMSTER_TEST_SETTINGS"] + ",export=100ms"
            patch.setitem(MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS", settings)
            server.start(
                "-website-domain",
                "sites.test,other.test",
                "-access-log",
                "-trusted-proxy",
                "127.0.0.1",
            )
        yield server
    finally:
        server.close()


@pytest.fixture
def site(node: Server) -> Site:
    return Site(node)


@pytest.mark.quick
def test_the_host_chooses_the_bucket(node: Server, site: Site) -> None:
    assert f"websites: http://BUCKET.sites.test:{node.web_port}/" in node.log()
    for name in ("www.whole.test", "localhost", "free.sites.test"):
        Site(node, name)
    for host in (f"{site.name}.OTHER.test.:80", f"{site.name}.localhost", "www.whole.test:8080"):
        assert site.get("/", host=host)[:2] == (200, b"index.html")
    for host in ("localhost", "127.0.0.1", "[::1]:80", "free.sites.test", f"{site.host}:1@a.test"):
        assert site.tells("/", host=host)[:2] == (404, "NoSuchWebsiteConfiguration")
    assert site.get("/-/ready", host="127.0.0.1").status == 200


def test_scripts_without_a_type_can_run(node: Server, site: Site) -> None:
    site.put("app.js")
    site.put("plain.js", ContentType="text/plain")
    site.put("page.html")
    types = {key: site.get("/" + key).headers for key in ("app.js", "plain.js", "page.html")}
    assert [headers["content-type"] for headers in types.values()] == [
        "text/javascript",
        "text/plain",
        "binary/octet-stream",
    ]
    assert not any("x-content-type-options" in headers for headers in types.values())
    by_s3 = site.call("head_object", Key="app.js")["ResponseMetadata"]["HTTPHeaders"]
    assert by_s3["x-content-type-options"] == "nosniff"
    assert by_s3["content-type"] == "binary/octet-stream"


def test_folders_and_odd_names(site: Site) -> None:
    assert site.get("/docs/").body == b"docs/index.html"
    assert site.goes("/docs?a=1") == (302, "/docs/?a=1")
    site.put("docs")
    assert site.get("/docs")[:2] == (200, b"docs")
    for name in ("a b", "a+b", "100%", "%41", "grüße", "q?#", "a\r\nb", "minio/health/live"):
        site.put(f"{name}/index.html")
        path = "/" + urllib.parse.quote(name, safe="/+")
        assert site.goes(path) == (302, path + "/")
        assert site.get(path + "/").body.decode() == f"{name}/index.html"
    for path in ("/%zz", "/%ff", "/" + "k" * 1025, "/" + "k" * 1020 + "/"):
        assert site.get(path).status == 400
    for path in ("/docs/../index.html", "/%00", "/" + "k" * 1024):
        assert site.get(path).status == 404


@pytest.mark.parametrize("compression", ["off", "on"])
def test_ranges_conditions_and_stored_headers(site: Site, compression: str) -> None:
    site.node.json("compress", site.name, compression)
    site.configure(**WITH_ERROR)
    body = os.urandom(1 << 20).hex().encode()
    etag = site.put("film", Body=body, ContentType="video/mp4", CacheControl="max-age=9")["ETag"]
    assert site.get("/film").body == body
    head = site.get("/film", "HEAD").headers
    assert (head["content-type"], head["cache-control"]) == ("video/mp4", "max-age=9")
    assert head["content-length"] == str(len(body))
    assert site.get("/film", range="bytes=5-9")[:2] == (206, body[5:10])
    assert site.get("/film", if_none_match=etag)[:2] == (304, b"")
    assert site.get("/film", if_match='"other"').status == 412
    assert site.get("/film", range="bytes=99999999-").status == 416


def test_error_pages(site: Site) -> None:
    own = site.get("/<script>x</script>")
    assert own.status == 404 and b"&lt;script&gt;" in own.body and b"<script" not in own.body
    assert own.headers.get_content_type() == "text/html"
    site.configure(**WITH_ERROR)
    page = site.get("/missing", range="bytes=0-1", if_none_match="*")
    assert page[:2] == (404, b"error.html") and "etag" not in page.headers
    head = site.get("/missing/", "HEAD")
    assert (head.status, head.headers["content-length"]) == (404, "10")
    site.policy(("Allow", "*", {}), ("Deny", "error.html", {}))
    page = site.get("/missing")
    assert page.status == 404 and b"error.html" not in page.body


def test_redirects(site: Site) -> None:
    site.put("moved/index.html", Body=b"", WebsiteRedirectLocation="https://a.test/b?c#d")
    for headers in ({}, {"range": "bytes=5-"}, {"if_none_match": "*"}, {"method": "HEAD"}):
        assert site.goes("/moved/", **headers) == (301, "https://a.test/b?c#d")
    rules = [
        ({"KeyPrefixEquals": "old/"}, {"ReplaceKeyPrefixWith": "new/"}),
        ({"KeyPrefixEquals": "moved"}, {"ReplaceKeyWith": "x?y", "HttpRedirectCode": "307"}),
        ({"KeyPrefixEquals": "safe"}, {"Protocol": "https"}),
        ({"HttpErrorCodeReturnedEquals": "404"}, {"ReplaceKeyPrefixWith": "#!/"}),
    ]
    site.configure(**WITH_ERROR, RoutingRules=[{"Condition": c, "Redirect": r} for c, r in rules])
    assert site.goes("/%6Fld/a%3F%0D%0Ab?c") == (301, "/new/a%3F%0D%0Ab?c")
    assert site.goes("/moved/?z") == (307, "/x?y&z")
    assert site.goes("/safe", host=site.host + ":8080") == (301, f"https://{site.host}/safe")
    assert site.goes("/deep/link?a") == (301, "/?a#!/deep/link")
    assert site.goes("/docs") == (302, "/docs/") and site.get("/").status == 200
    site.configure(RedirectAllRequestsTo={"HostName": "a.test"})
    assert site.goes("/a%20b?c") == (301, "http://a.test/a%20b?c")
    assert site.goes("/", x_forwarded_proto="https") == (301, "https://a.test/")


def test_no_path_redirects_to_another_host(site: Site) -> None:
    rule = {"Condition": {"KeyPrefixEquals": "old/"}, "Redirect": {"ReplaceKeyPrefixWith": ""}}
    site.configure(**INDEX, RoutingRules=[rule])
    for start, escaped in (("/", "%2F"), ("\\", "%5C")):
        site.put(f"{start}a.test/index.html")
        site.put("moved", WebsiteRedirectLocation=f"/{start}a.test")
        assert site.goes(f"/{start}a.test") == (302, f"/{escaped}a.test/")
        assert site.goes(f"/old/{start}a.test") == site.goes("/moved") == (301, f"/{escaped}a.test")


def test_it_only_reads_the_newest_version_whatever_the_policy_allows(site: Site) -> None:
    arn = f"arn:aws:s3:::{site.name}"
    site.policy(("Allow", "*", {"Action": "s3:*", "Resource": [arn, arn + "/*"]}))
    site.call("put_bucket_versioning", VersioningConfiguration={"Status": "Enabled"})
    old = site.put("index.html", Body=b"old")["VersionId"]
    site.put("index.html", ContentType="text/plain")
    queries = "acl list-type=2 versions policy events=s3:* response-content-type=text/html 9%&%ff"
    for query in (f"versionId={old}", "Action=ListUsers", *queries.split()):
        for path in ("/", "/index.html"):
            page = site.get(f"{path}?{query}", x_amz_copy_source="a/b", authorization="Basic eA==")
            assert page[:2] == (200, b"index.html") and page.headers["content-type"] == "text/plain"
    for method in ("PUT", "POST", "DELETE"):
        assert site.get("/index.html", method).status == 405
    site.call("delete_object", Key="docs/index.html")
    assert site.tells("/docs/") == site.tells("/docs") == site.tells("/never")


def test_private_keys_look_like_missing_ones(site: Site) -> None:
    site.put("own/index.html", Tagging="secret=yes")
    site.put("own/moved", Tagging="secret=yes", WebsiteRedirectLocation="/secret")
    site.put("docs/index.html", ACL="public-read")
    tagged = {"Condition": {"StringEquals": {"s3:ExistingObjectTag/secret": "yes"}}}
    for rows, missing in (
        ([("Allow", "docs/*", {})], 404),
        ([("Allow", "*", {}), ("Deny", "own/*", {})], 404),
        ([("Allow", "*", {}), ("Deny", "own/*", tagged)], 404),
        ([("Allow", "unused", {})], 403),
    ):
        site.policy(*rows)
        assert site.goes("/docs") == (302, "/docs/") and site.get("/docs/never").status == missing
        assert site.tells("/own/") == site.tells("/own/moved") == site.tells("/own/never")
        assert site.get("/own/").status == 403 and site.tells("/own") == site.tells("/never")
    for signer in (S3SigV4Auth, S3SigV4QueryAuth):
        request = AWSRequest("GET", f"http://{site.host}/own/index.html")
        signer(Credentials(ACCESS_KEY, SECRET_KEY), "s3", "us-east-1").add_auth(request)
        path = request.url.removeprefix(f"http://{site.host}")
        assert site.tells(path, **dict(request.headers))[:2] == (403, "AccessDenied")


def test_what_closes_a_site_at_the_s3_port_closes_it_here(node: Server, site: Site) -> None:
    site.put("sealed", ServerSideEncryption="AES256")
    site.put("named", ServerSideEncryption="aws:kms")
    assert site.get("/sealed").body == b"sealed"
    assert site.get("/named").status == site.get("/named", "HEAD").status == 400
    node.json("settings", "set", "block-public-access", "on")
    status = site.get("/").status
    node.json("settings", "set", "block-public-access", "off")
    assert status == 403
    site.policy(("Allow", "*", {"Condition": {"IpAddress": {"aws:SourceIp": "192.0.2.7"}}}))
    assert (site.get("/").status, site.get("/", x_forwarded_for="192.0.2.7").status) == (403, 200)


def test_cors_and_a_bucket_that_is_no_website(site: Site) -> None:
    rule = {"AllowedOrigins": ["http://a.test"], "AllowedMethods": ["GET"]}
    site.call("put_bucket_cors", CORSConfiguration={"CORSRules": [rule]})
    asks = {"origin": "http://a.test", "access_control_request_method": "GET"}
    for method in ("GET", "OPTIONS"):
        assert (
            site.get("/", method, **asks).headers["access-control-allow-origin"] == asks["origin"]
        )
    site.call("delete_bucket_website")
    for method in ("GET", "OPTIONS"):
        asks["method"] = method
        assert site.tells("/index.html", **asks) == site.tells("/", host="none.test", **asks)


def test_logs_trace_audit_and_metrics(node: Server, site: Site) -> None:
    site.configure(**WITH_ERROR)
    site.policy(("Allow", "*", {}), ("Deny", "own", {}))
    node.s3.create_bucket(Bucket="log", ObjectLockEnabledForBucket=True)
    node.json("audit", "reads", site.name, "on")
    node.json("audit", "export", "set", "log/audit", "-retain", "1d")
    console = Console(node.admin).sign_in()
    cursor = console.call("v1/trace").ok()["cursor"]
    read, refused = (site.get(path).headers["x-amz-request-id"] for path in ("/docs/", "/own"))

    def traced() -> list[Any]:
        requests = console.call("v1/trace", cursor=cursor).ok()["requests"]
        return [one for one in requests if one["request_id"] == refused]

    def audited(request_id: str, key: str) -> list[Any]:
        files = node.s3.list_objects_v2(Bucket="log").get("Contents", [])
        texts = [node.s3.get_object(Bucket="log", Key=one["Key"])["Body"].read() for one in files]
        found = [
            json.loads(n) for text in texts for n in text.splitlines() if request_id.encode() in n
        ]
        return [one for one in found if one["key"] == key and one["via"] == "website"]

    (entry,) = wait_for("the trace", traced)
    assert (entry["via"], entry["status"]) == ("website", 403) and "s3:GetObject" in str(entry)
    wait_for("the read", lambda: audited(read, "docs/index.html"))
    assert wait_for("the refusal", lambda: audited(refused, "own"))[0]["error"] == "AccessDenied"
    (line,) = wait_for("the log", lambda: [n for n in node.log().splitlines() if read in n])
    assert f"GetObject {site.name}/docs/ 200" in line and "via=website" in line
    assert 'code="403",operation="GetObject"' in node.metrics()


def test_tls_without_s3_and_a_stop_during_a_download(tmp_path: Path) -> None:
    server = Server(tmp_path)
    cert, key = certificate(tmp_path, "*.sites.test")
    try:
        site = Site(server.start())
        site.put("large", Body=(body := os.urandom(24 << 20)))
        link = http.client.HTTPConnection("127.0.0.1", server.web_port, timeout=LIMIT_S)
        link.request("GET", "/large", headers={"host": f"{site.name}.localhost"})
        answer = link.getresponse()
        server.process.terminate()
        wait_for("the stop", lambda: "stopping" in server.log())
        assert answer.read() == body
        link.close()
        assert server.wait_end() == 0
        server.tls = ssl.create_default_context(cafile=cert)
        server.start(
            "-no-s3", "-tls-cert", cert, "-tls-key", key, "-website-domain", "https://sites.test"
        )
        assert site.get("/")[:2] == (200, b"index.html")
        assert "websites: https://BUCKET.sites.test/" in server.log()
    finally:
        server.close()


def test_wrong_flags(tmp_path: Path) -> None:
    server = Node(tmp_path, "n1")
    s3, other = f"127.0.0.1:{server.port}", f"127.0.0.1:{free_port()}"
    common = ["-init", "-listen", server.listen, "-s3", s3, "-admin", "none"]
    for flags in (
        ["-website", s3],
        ["-website", "80 80"],
        ["-website-domain", "sites.test"],
        ["-website", other, "-website-domain", "https://sites.test/path"],
    ):
        for verb in (["config", "check"], ["serve"]):
            run = server.verb(*verb, *common, *flags)
            assert run.returncode != 0 and "-website" in run.stderr + run.stdout
