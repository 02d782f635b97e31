"""Blank settings, a bucket in an unknown host name, and bodies that follow a 412."""

import re

import pytest
from s3_client import Client

from cluster import Node

HOST = "photos.s3.example.com"
ADVICE = "start the server with -domain s3.example.com, or have the client use path style"
BLANK = {"x-amz-acl": "", "x-amz-grant-read": "", "x-amz-storage-class": ""}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    one = Node(tmp_path_factory.mktemp("odd"), "n1")
    try:
        one.init().start("-domain", "files.example.org")
        assert Client(one.port).request("PUT", "/photos")[0] == 200
        yield one
    finally:
        one.close()


class HostClient(Client):
    """Connects to the node, but names another host."""

    def __init__(self, port, host):
        super().__init__(port)
        self.host = host

    def _signature(self, method, path, query, headers, *rest):
        headers["host"] = self.host
        return super()._signature(method, path, query, headers, *rest)


def message_in(body):
    return re.search(r"<Message>(.*)</Message>", body.decode())[1]


def test_blank_settings_count_as_absent(node):
    client = Client(node.port)
    assert client.request("PUT", "/blank", headers=BLANK)[0] == 200
    assert client.request("PUT", "/blank/a", headers=BLANK, body=b"x")[0] == 200
    assert client.request("PUT", "/blank/a", BLANK, body=b"x")[0] == 200
    copy = BLANK | {"x-amz-copy-source": "/blank/a"}
    assert client.request("PUT", "/blank/b", headers=copy)[0] == 200
    assert client.request("POST", "/blank/c", {"uploads": ""}, BLANK)[0] == 200
    assert client.request("DELETE", "/blank/b", headers=BLANK)[0] == 204
    public = BLANK | {"x-amz-acl": "public-read"}
    assert client.request("PUT", "/blank/a", headers=public, body=b"y")[0] == 400

    # A blank header does not satisfy a policy that demands the header.
    policy = b"""{"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*",
        "Action": "s3:PutObject", "Resource": "arn:aws:s3:::blank/*",
        "Condition": {"Null": {"s3:x-amz-storage-class": "true"}}}]}"""
    assert client.request("PUT", "/blank", {"policy": ""}, body=policy)[0] == 204
    assert client.request("PUT", "/blank/a", headers=BLANK, body=b"y")[0] == 403


@pytest.mark.parametrize(
    ("header", "status"),
    [("if-match", 400), ("if-none-match", 501), ("x-amz-expected-bucket-owner", 400)],
)
def test_a_blank_condition_is_refused(node, header, status):
    assert Client(node.port).request("PUT", "/photos/a", headers={header: ""})[0] == status


@pytest.mark.parametrize(
    ("method", "path", "query", "headers"),
    [
        ("PUT", "/photo.jpg", {}, {}),
        ("PUT", "/photo.jpg", {}, {"x-amz-server-side-encryption": "AES256"}),
        ("PUT", "/photo.jpg", {"x-id": "PutObject"}, {}),
        ("PUT", "/My_Photo.jpg", {}, {}),
        ("PUT", "/albums/photo.jpg", {}, {}),
        ("POST", "/film.mp4", {"uploads": ""}, {}),
        ("GET", "/photo.jpg", {}, {}),
        ("GET", "/", {"list-type": "2"}, {}),
    ],
)
def test_a_bucket_in_an_unknown_host_gets_advice(node, method, path, query, headers):
    body = b"\xff\xd8" if method == "PUT" else b""
    of_existing, of_missing = (
        message_in(HostClient(node.port, host).request(method, path, query, headers, body)[2])
        for host in (HOST, "absent.s3.example.com")
    )
    assert of_existing.count(ADVICE) == 1
    assert of_existing == of_missing


def test_other_errors_and_hosts_get_no_advice(node):
    for host in "127.0.0.1:9000", "nas.local", "s3.example.com", "files.example.org":
        body = HostClient(node.port, host).request("GET", "/albums/a")[2]
        assert message_in(body) == "The specified bucket does not exist"
    assert b"-domain" not in HostClient(node.port, HOST).request("GET", "/photos/absent")[2]


def test_a_412_keeps_the_connection(node):
    client = Client(node.port)
    assert client.request("PUT", "/photos/chunk", body=b"x")[0] == 200
    connection = client.connection.sock

    def repeat(size):
        condition = {"if-none-match": "*"}
        return client.request(
            "PUT", "/photos/chunk", None, condition, bytes(size), "UNSIGNED-PAYLOAD"
        )

    for size in 4 << 20, (16 << 20) + 100:
        assert repeat(size)[0] == 412
        assert client.request("GET", "/photos/chunk")[2] == b"x"
        assert client.connection.sock is connection
    status, headers, _ = repeat(21 << 20)
    assert (status, headers["connection"]) == (412, "close")
