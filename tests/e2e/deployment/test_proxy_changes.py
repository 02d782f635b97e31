"""What proxies, tunnels and CDNs do to a signed request, done by hand."""

import hashlib
import http.client
import socket
import ssl

import boto3
import pytest
from botocore.config import Config
from hamster_process import ACCESS_KEY, LIMIT_S, SECRET_KEY, Hamster, wait_for
from ports import free_port
from stand_ins import certificate

MIB = 1 << 20


@pytest.fixture(scope="module")
def node(hamster):
    assert hamster.client().request("PUT", "/bkt")[0] == 200
    return hamster


def send(node, method, target, headers, body=b""):
    """Sends exactly these headers. Returns the status and the body."""
    with socket.create_connection(("127.0.0.1", node.port), LIMIT_S) as connection:
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        connection.sendall(f"{method} {target} HTTP/1.1\r\n{lines}\r\n".encode() + body)
        answer = http.client.HTTPResponse(connection, method=method)
        answer.begin()
        return answer.status, answer.read()


def changed(node, method, path, signed, changes, body=b"", query=None):
    """A change to None drops the header. A chunked body is framed here."""
    digest = hashlib.sha256(body).hexdigest()
    target, headers = node.client().sign(method, path, query or {}, signed, digest)
    headers = {name: value for name, value in (headers | changes).items() if value is not None}
    if headers.get("transfer-encoding") == "chunked":
        body = (b"%x\r\n%s\r\n" % (len(body), body) if body else b"") + b"0\r\n\r\n"
    return send(node, method, target, headers, body)


def stored(node, key):
    return node.client().request("GET", "/bkt/" + key)


@pytest.mark.parametrize("framing", [{}, {"transfer-encoding": "chunked"}])
def test_a_signed_length_of_zero_is_dropped(node, framing):
    def status(method, path, query=None):
        changes = {"content-length": None} | framing
        return changed(node, method, path, {"content-length": "0"}, changes, query=query)[0]

    assert [status(method, "/bkt/zero") for method in ("PUT", "GET", "HEAD")] == [200] * 3
    assert status("DELETE", "/bkt/zero") == 204
    assert status("POST", "/bkt/zero", {"uploads": ""}) == 200
    assert (status("PUT", "/other"), status("DELETE", "/other")) == (200, 204)


@pytest.mark.parametrize(
    "signed, changes",
    [
        ({"expect": "100-continue"}, {"expect": None}),
        ({"transfer-encoding": ""}, {"transfer-encoding": None}),
        ({"transfer-encoding": "chunked"}, {"transfer-encoding": None}),
        ({"accept-encoding": "identity"}, {"accept-encoding": "gzip, br"}),
        ({"connection": "keep-alive"}, {"connection": "close"}),
        ({"content-length": "4"}, {"content-length": None, "transfer-encoding": "chunked"}),
        ({}, {"x-amz-cf-id": "added by a CDN"}),
        (
            {"expect": "100-continue", "accept-encoding": "identity"},
            {"expect": None, "accept-encoding": "gzip", "x-amz-cf-id": "x"},
        ),
    ],
)
def test_a_change_that_alters_no_meaning(node, signed, changes):
    assert node.client().request("DELETE", "/bkt/same")[0] == 204
    status, said = changed(
        node, "PUT", "/bkt/same", signed, {"content-length": "4"} | changes, b"body"
    )
    assert status == 200, said
    assert stored(node, "same")[::2] == (200, b"body")


def test_an_empty_header_that_was_dropped_is_obeyed_as_signed(node):
    changes = {"x-amz-meta-note": None, "content-length": "0"}
    assert changed(node, "PUT", "/bkt/noted", {"x-amz-meta-note": ""}, changes)[0] == 200
    assert stored(node, "noted")[1]["x-amz-meta-note"] == ""


@pytest.mark.parametrize(
    "name", ["x-amz-acl", "x-amz-meta-a", "x-amz-tagging", "x-amz-new-lock", "x-amz-hamster-a"]
)
def test_an_unsigned_header_that_asks_for_something_stays_refused(node, name):
    changes = {"x-amz-cf-id": "x", name: "private", "content-length": "0"}
    status, said = changed(node, "PUT", "/bkt/refused", {}, changes)
    assert status == 403
    assert f"<HeadersNotSigned>{name}<".encode() in said


def test_a_signed_header_that_is_missing_is_named(node):
    signed = {"x-amz-acl": "private", "content-type": "text/plain"}
    status, said = changed(node, "GET", "/bkt/a", signed, dict.fromkeys(signed))
    assert status == 403
    assert b"SignatureDoesNotMatch" in said
    assert b"did not arrive: content-type, x-amz-acl." in said


@pytest.mark.parametrize("signed_length", ["0", "5"])
def test_chunks_do_not_get_another_body_through_a_link_for_one_size(node, signed_length):
    target = node.client().presign("PUT", "/bkt/sized", {"content-length": signed_length})
    headers = {"host": f"127.0.0.1:{node.port}", "transfer-encoding": "chunked"}
    assert send(node, "PUT", target, headers, b"4\r\nbody\r\n0\r\n\r\n")[0] == 403
    assert stored(node, "sized")[0] == 404


def test_a_body_in_chunks_may_have_one_mebibyte(node):
    chunked = {"transfer-encoding": "chunked"}
    body = bytes(range(256)) * (MIB // 256)
    assert changed(node, "PUT", "/bkt/large", {}, chunked, body)[0] == 200
    status, said = changed(node, "PUT", "/bkt/large", {}, chunked, body + b"1")
    assert status == 411
    assert b"a proxy has replaced it" in said
    assert stored(node, "large")[2] == body


def client_at(url, version="s3v4"):
    config = Config(signature_version=version, s3={"addressing_style": "path"})
    keys = {"aws_access_key_id": ACCESS_KEY, "aws_secret_access_key": SECRET_KEY}
    return boto3.client("s3", "us-east-1", endpoint_url=url, config=config, **keys)


def put_by_link(node, host, version="s3v4", **headers):
    place = {"Bucket": "media", "Key": "a.png"}
    link = client_at(f"http://{host}", version).generate_presigned_url("put_object", place)
    headers |= {"host": host, "content-length": "3"}
    return send(node, "PUT", link.split(host, 1)[1], headers, b"png")


def test_a_cdn_adds_a_header_to_signature_version_2(node):
    client_at(node.endpoint).create_bucket(Bucket="media")
    assert put_by_link(node, "cdn.test", "s3", **{"x-amz-cf-id": "x"})[0] == 200
    assert put_by_link(node, "cdn.test", "s3", **{"x-amz-meta-a": "x"})[0] == 403


def test_the_host_of_the_public_url_means_path_style():
    with Hamster(extra=["-public-url", "http://media.localhost"]) as node:
        s3 = client_at(node.endpoint)
        s3.create_bucket(Bucket="media")
        assert put_by_link(node, "media.localhost")[0] == 200
        assert put_by_link(node, "media.localhost:8080")[0] == 200
        assert [one["Key"] for one in s3.list_objects_v2(Bucket="media")["Contents"]] == ["a.png"]
        status, said = put_by_link(node, "other.localhost")
        assert status == 404
        assert b"-public-url http://other.localhost" in said
        status, said = put_by_link(node, "s3.localhost")
        assert status == 400
        assert b"-public-url http://s3.localhost" in said


def test_plain_http_at_a_port_with_tls_is_told_so(tmp_path):
    cert, key = certificate(tmp_path, "localhost")
    ports = {"-website": free_port(), "-console": free_port()}
    flags = [word for flag, port in ports.items() for word in (flag, f"127.0.0.1:{port}")]
    with Hamster(extra=["-tls-cert", str(cert), "-tls-key", str(key), *flags]) as node:
        wait_for("the ports", node.says_ready)
        for port in node.port, *ports.values():
            for method, body in ("GET", None), ("DELETE", None), ("PUT", bytes(100_000)):
                connection = http.client.HTTPConnection("127.0.0.1", port, timeout=LIMIT_S)
                connection.request(method, "/", body)
                answer = connection.getresponse()
                assert answer.status == 400
                assert b"This port speaks HTTPS" in answer.read()
        node.tls = ssl.create_default_context(cafile=cert)
        node.tls.check_hostname = False
        assert node.client().request("GET", "/")[0] == 200
