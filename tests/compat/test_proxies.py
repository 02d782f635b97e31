"""Clients of S3 and three nodes, with each of the files of deploy/proxies between them."""

import contextlib
import gzip
import hashlib
import http.client
import io
import random
import urllib.parse

import boto3
import pytest
import urllib3
from accounts import policy_of, refused, statement
from boto3.s3.transfer import TransferConfig
from botocore.config import Config
from hamster_process import ACCESS_KEY, SECRET_KEY
from marks import only_full
from proxies import KINDS, S3_HOST, ClusterForProxies, Proxy, capitalized

from cluster import wait_for

MIB = 1 << 20


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with ClusterForProxies(tmp_path_factory.mktemp("cluster")) as nodes:
        nodes.wait_profile("2+1")
        yield nodes


@pytest.fixture(scope="module", params=KINDS)
def proxy(request, cluster, tmp_path_factory):
    with Proxy(request.param, tmp_path_factory.mktemp(request.param), cluster.nodes) as running:
        yield running


def client(proxy, style="path", version="s3v4", attempts=1):
    """It does not try again, so no test passes at the second attempt."""
    return boto3.client(
        "s3",
        endpoint_url=proxy.endpoint,
        verify=proxy.ca,
        region_name="us-east-1",
        aws_access_key_id=ACCESS_KEY,
        aws_secret_access_key=SECRET_KEY,
        config=Config(
            retries={"total_max_attempts": attempts},
            s3={"addressing_style": style},
            signature_version=version,
            proxies={},
        ),
    )


@pytest.fixture
def s3(proxy):
    return client(proxy)


@pytest.fixture
def bucket(s3, new_bucket):
    s3.create_bucket(Bucket=new_bucket)
    return new_bucket


def read(s3, bucket, key, **more):
    return s3.get_object(Bucket=bucket, Key=key, **more)["Body"].read()


def target_of(url):
    return "/" + url.split("/", 3)[3]


def fetch(proxy, method, url, body=None, headers=(), source="127.0.0.1"):
    """The status, the headers and the body. No header is sent that is not given."""
    with proxy.connect(urllib.parse.urlsplit(url).hostname, source) as connection:
        connection.putrequest(method, target_of(url), skip_accept_encoding=True)
        length = {} if body is None else {"Content-Length": len(body)}
        for name, value in (length | dict(headers)).items():
            connection.putheader(name, value)
        connection.endheaders(body)
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read()


def link(s3, operation, bucket, key):
    return s3.generate_presigned_url(operation, {"Bucket": bucket, "Key": key})


@pytest.mark.parametrize("size", [11 * MIB, *only_full(130 * MIB)])
def test_large_uploads(s3, bucket, size):
    body = random.Random(size).randbytes(size)
    sent = []
    s3.meta.events.register("before-send.s3.PutObject", lambda request, **_: sent.append(request))
    put = s3.put_object(Bucket=bucket, Key="whole", Body=io.BytesIO(body))
    assert sent[0].headers["X-Amz-Content-SHA256"] == b"STREAMING-UNSIGNED-PAYLOAD-TRAILER"
    assert put["ETag"] == f'"{hashlib.md5(body).hexdigest()}"'
    assert read(s3, bucket, "whole") == body

    parts = TransferConfig(multipart_threshold=5 * MIB, multipart_chunksize=5 * MIB)
    s3.upload_fileobj(io.BytesIO(body), bucket, "parts", Config=parts)
    s3.copy_object(Bucket=bucket, Key="copy", CopySource=f"{bucket}/parts")
    assert "-" in s3.head_object(Bucket=bucket, Key="parts")["ETag"]
    assert read(s3, bucket, "copy") == body
    assert read(s3, bucket, "parts", Range=f"bytes={MIB}-{6 * MIB}") == body[MIB : 6 * MIB + 1]


@pytest.mark.parametrize("style", ["path", "virtual"])
@pytest.mark.parametrize("version", ["s3v4", "s3"])
def test_presigned_urls(proxy, bucket, style, version):
    s3, key, body = client(proxy, style, version), "a b/c+d.txt", random.randbytes(2 * MIB)
    url = link(s3, "put_object", bucket, key)
    assert url.startswith(f"https://{bucket}.{S3_HOST}:") == (style == "virtual")
    assert fetch(proxy, "PUT", url, body)[0] == 200
    assert fetch(proxy, "GET", link(s3, "get_object", bucket, key))[::2] == (200, body)

    form = s3.generate_presigned_post(bucket, "posted")
    data, kind = urllib3.encode_multipart_formdata(form["fields"] | {"file": ("f", body)})
    assert fetch(proxy, "POST", form["url"], data, {"Content-Type": kind})[0] == 204
    assert read(s3, bucket, "posted") == body
    assert "Signature=" not in proxy.log()


def test_metadata(proxy, s3, bucket):
    few = {"file_name": "a_b", "file-name": "a-b", "with.dot": "x  y", "plain": "1"}
    many = {f"m_{number}": "v" for number in range(170)}
    for metadata in few, many:
        s3.put_object(Bucket=bucket, Key="k", Body=b"1", Metadata=metadata)
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(http.client, "_MAXHEADERS", 300)
            got = s3.head_object(Bucket=bucket, Key="k")["Metadata"]
        if proxy.kind in ("caddy", "traefik"):
            metadata = capitalized(metadata)
        assert got == metadata


def test_a_long_head(proxy, s3, bucket):
    s3.put_object(Bucket=bucket, Key="k", Body=b"1")
    url = link(s3, "get_object", bucket, "k")
    assert fetch(proxy, "GET", url, headers={"Cookie": "x" * 30_000})[::2] == (200, b"1")


@pytest.mark.parametrize("style", ["path", "virtual"])
def test_odd_keys(proxy, bucket, style):
    s3 = client(proxy, style)
    keys = ["a//b", "a/b", "/a", "a/", "a/../b", "b", "a/./b", "a/..", "a%2Fb", "a+b", "a b", "%"]
    keys += ["a?b#c&d=e;f", "a\\b", "ü/€", "[*]'\"(!)~:@,$", "a\nb", "hamster_pick", "é" * 512]
    if style == "virtual":
        keys.append("-/ready")
    if style == "path" or proxy.kind != "nginx":  # the manual warns of this
        keys.append("../up")
    for key in keys:
        s3.put_object(Bucket=bucket, Key=key, Body=key.encode())
    listed = s3.list_objects_v2(Bucket=bucket)["Contents"]
    assert [entry["Key"] for entry in listed] == sorted(keys)
    for key in keys:
        assert read(s3, bucket, key) == key.encode()


def test_nothing_is_packed_or_unpacked(proxy, s3, bucket):
    text = b"<p>the same again</p>" * 1000
    stored = {"plain": (text, {}), "packed": (gzip.compress(text), {"ContentEncoding": "gzip"})}
    for key, (body, more) in stored.items():
        put = s3.put_object(Bucket=bucket, Key=key, Body=body, ContentType="text/html", **more)
        for asked in {}, {"Accept-Encoding": "gzip"}:
            _, headers, got = fetch(proxy, "GET", link(s3, "get_object", bucket, key), None, asked)
            assert got == body
            assert (headers["ETag"], headers["Content-Length"]) == (put["ETag"], str(len(body)))
            assert headers["Content-Encoding"] == more.get("ContentEncoding")


def test_keys_of_clients(s3, bucket):
    key = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
    s3.put_object(Bucket=bucket, Key="k", Body=b"secret", **key)
    assert read(s3, bucket, "k", **key) == b"secret"


@pytest.mark.parametrize("size", [0, 10, 300_000, 8 * MIB])
def test_boto3_goes_on_after_a_refused_put(proxy, bucket, size):
    # nginx may close the connection after the answer. Caddy closes it while a large body comes,
    # which boto3 sends if the answer takes more than a second.
    s3 = client(proxy, attempts=1 if proxy.kind == "haproxy" else 3)
    s3.put_object(Bucket=bucket, Key="k", Body=b"1")
    with refused("PreconditionFailed"):
        s3.put_object(Bucket=bucket, Key="k", Body=bytes(size), IfNoneMatch="*")
    assert read(s3, bucket, "k") == b"1"


@pytest.mark.parametrize("expects", [True, False])
@pytest.mark.parametrize("size", [10, 300_000, 8 * MIB])
def test_the_next_request_after_a_refused_put(proxy, s3, bucket, size, expects):
    """It is served, or the connection ends. Nobody waits, and no body is taken for a request."""
    s3.put_object(Bucket=bucket, Key="k", Body=b"1")
    with proxy.connect() as connection:
        connection.putrequest("PUT", f"/{bucket}/k")
        connection.putheader("Content-Length", size)
        if expects:
            connection.putheader("Expect", "100-continue")
        connection.endheaders()
        answer = http.client.HTTPResponse(connection.sock, method="PUT")
        is_asked_for = expects and answer.fp.peek().startswith(b"HTTP/1.1 100")
        # nginx does not ask the node, and behind Traefik the node must ask for the body.
        assert is_asked_for == (expects and proxy.kind in ("nginx", "traefik"))
        if is_asked_for or not expects:
            with contextlib.suppress(OSError):  # the answer may be there already
                connection.sock.sendall(bytes(size))
        answer.begin()
        assert (answer.status, b"AccessDenied" in answer.read()) == (403, True)
        if not answer.will_close:
            target = target_of(link(s3, "get_object", bucket, "k"))
            head = f"GET {target} HTTP/1.1\r\nHost: {S3_HOST}:{proxy.port}\r\n\r\n"
            try:
                connection.sock.sendall(head.encode())
                second = http.client.HTTPResponse(connection.sock)
                second.begin()
                assert (second.status, second.read()) == (200, b"1")
            except OSError as error:
                assert proxy.kind == "nginx" and not isinstance(error, TimeoutError), error
    assert read(s3, bucket, "k") == b"1"


def test_policies_see_the_client_and_it_cannot_lie(proxy, s3, bucket):
    s3.put_object(Bucket=bucket, Key="k", Body=b"1")
    condition = {
        "IpAddress": {"aws:SourceIp": "127.0.0.5"},
        "Bool": {"aws:SecureTransport": "true"},
    }
    objects = f"arn:aws:s3:::{bucket}/*"
    allowed = statement("Allow", "s3:GetObject", objects, Principal="*", Condition=condition)
    s3.delete_public_access_block(Bucket=bucket)
    s3.put_bucket_policy(Bucket=bucket, Policy=policy_of(allowed))

    def status(source, headers=()):
        return fetch(proxy, "GET", f"{proxy.endpoint}/{bucket}/k", None, headers, source)[0]

    assert status("127.0.0.5") == 200
    assert status("127.0.0.5", {"X-Forwarded-For": "127.0.0.6", "X-Forwarded-Proto": "http"}) == 200
    assert status("127.0.0.5", {"Connection": "X-Forwarded-For, X-Forwarded-Proto"}) == 200
    for source in "127.0.0.6", "127.0.0.1":  # the second is also the address of the proxy
        assert status(source) == 403
        assert status(source, {"X-Forwarded-For": "127.0.0.5"}) == 403


@pytest.mark.full
def test_no_request_fails_while_a_node_is_stopped(cluster, proxy, s3, bucket):
    def work(name):
        for number, size in enumerate([0, 10, 300_000] * 3):
            body, key = random.randbytes(size), f"{name}-{number}"
            s3.put_object(Bucket=bucket, Key=key, Body=body)
            assert read(s3, bucket, key) == body
            s3.delete_object(Bucket=bucket, Key=key)

    work("before")
    node = cluster.followers()[0]
    assert node.stop() == 0
    try:
        work("meanwhile")
    finally:
        node.start()
    work("after")
    wait_for("all are up", lambda: all(m["state"] == "up" for m in cluster.members().values()))
