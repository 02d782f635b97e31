"""Requests that are answered before their body is read, directly and behind HAProxy and nginx: the
client gets the answer, and its next request is served. These proxies have few settings, like one
that was not set up for Hamster. tests/compat/test_proxies.py tries the files of deploy/proxies."""

import contextlib
import http.client
import socket
import subprocess
import typing

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY
from ports import free_port, port_is_free
from proxies import HAPROXY, nginx_command
from s3_client import Client

from cluster import Cluster, wait_for

HANG_S = 10
SIZES = [10, 300_000, 8 << 20]


def haproxy(home, port, target):
    (home / "haproxy.cfg").write_text(
        "defaults\n mode http\n timeout connect 5s\n timeout client 60s\n timeout server 60s\n"
        f"listen s3\n bind 127.0.0.1:{port[0]}\n server n1 127.0.0.1:{target.port}\n"
        f"listen admin\n bind 127.0.0.1:{port[1]}\n server n1 127.0.0.1:{target.admin_port}\n"
    )
    return [HAPROXY, "-db", "-f", home / "haproxy.cfg"]


def nginx(home, port, target, buffering="on"):
    servers = "".join(
        f"server {{ listen 127.0.0.1:{front};"
        f" location / {{ proxy_pass http://127.0.0.1:{back}; }} }}"
        for front, back in zip(port, (target.port, target.admin_port), strict=True)
    )
    return nginx_command(
        home,
        "client_max_body_size 0; proxy_http_version 1.1; proxy_set_header Host $http_host;"
        f" proxy_request_buffering {buffering}; {servers}",
    )


def nginx_streaming(home, port, target):
    return nginx(home, port, target, "off")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("node"), 1) as cluster:
        client = cluster.any().client()
        assert client.request("PUT", "/records")[0] == 200
        assert client.request("PUT", "/records/key", body=b"1")[0] == 200
        yield cluster.any()


class Ports(typing.NamedTuple):
    s3: int
    admin: int
    # nginx ends a connection without notice if it has not read a body when the answer has come.
    # Nobody waits then: clients open another one.
    may_hang_up: bool = False


@pytest.fixture(scope="module", params=[None, haproxy, nginx, nginx_streaming])
def ports(request, node, tmp_path_factory):
    """Where clients find S3 and the admin address."""
    if request.param is None:
        yield Ports(node.port, node.admin_port)
        return
    front = free_port(), free_port()
    with subprocess.Popen(request.param(tmp_path_factory.mktemp("proxy"), front, node)) as proxy:
        try:
            wait_for("the proxy listens", lambda: not any(map(port_is_free, front)))
            yield Ports(*front, request.param is nginx_streaming)
        finally:
            proxy.kill()


@pytest.mark.quick
@pytest.mark.parametrize("size", [0, *SIZES])
def test_boto3_goes_on_after_a_refused_put(ports, size):
    retries = {"total_max_attempts": 2 if ports.may_hang_up else 1}
    sdk = boto3.client(
        "s3",
        endpoint_url=f"http://127.0.0.1:{ports.s3}",
        region_name="us-east-1",
        aws_access_key_id=ACCESS_KEY,
        aws_secret_access_key=SECRET_KEY,
        config=Config(read_timeout=HANG_S, retries=retries, proxies={}),
    )
    refused = {
        "PreconditionFailed": {"Bucket": "records", "IfNoneMatch": "*"},
        "NoSuchBucket": {"Bucket": "absent"},
    }
    for code, arguments in refused.items():
        with pytest.raises(ClientError) as caught:
            sdk.put_object(Key="key", Body=bytes(size), **arguments)
        assert caught.value.response["Error"]["Code"] == code
        assert sdk.get_object(Bucket="records", Key="key")["Body"].read() == b"1"


def ask_then_ask_again(ports, request, size, expects, is_admin=False):
    """As a client that sends no body after a refusal, and keeps every connection that it is not
    told to close. The status and the body of the first answer."""
    port, next_path = (ports.admin, "/readyz") if is_admin else (ports.s3, "/-/ready")
    method, target, headers = request
    headers = {"host": "127.0.0.1", **headers, "content-length": size}
    if expects:
        headers["expect"] = "100-continue"
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    with contextlib.closing(socket.create_connection(("127.0.0.1", port), HANG_S)) as connection:
        connection.sendall(f"{method} {target} HTTP/1.1\r\n{lines}\r\n".encode())
        peeked = connection.recv(12, socket.MSG_PEEK | socket.MSG_WAITALL) if expects else None
        if peeked in (None, b"HTTP/1.1 100"):
            connection.sendall(bytes(size))
        first = http.client.HTTPResponse(connection, method=method)
        first.begin()
        body = first.read()
        if not first.will_close:
            with contextlib.suppress(*[ConnectionError] if ports.may_hang_up else []):
                connection.sendall(f"GET {next_path} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".encode())
                second = http.client.HTTPResponse(connection)
                second.begin()
                assert second.status == 200
        return first.status, body


@pytest.mark.parametrize("expects", [True, False])
@pytest.mark.parametrize("size", SIZES)
def test_answers_before_the_body(ports, size, expects):
    def signed(method, path, secret=SECRET_KEY):
        client = Client(ports.s3, secret_key=secret)
        return method, *client.sign(method, path, {}, {}, "UNSIGNED-PAYLOAD")

    form = {"content-type": "application/x-www-form-urlencoded"}
    cases = [
        (("PUT", "/records/key", {}), 403, b"AccessDenied"),
        (signed("PUT", "/records/key", "wrong"), 403, b"SignatureDoesNotMatch"),
        (signed("PUT", "/absent/key"), 404, b"NoSuchBucket"),
        (("POST", "/records", {"content-type": "multipart/form-data"}), 400, b"MalformedPOST"),
        (("POST", "/", form), None, b"<ErrorResponse"),  # IAM
        # These answers cannot end by the close of the connection.
        (signed("HEAD", "/records/absent"), 404, b""),
        (signed("DELETE", "/records/absent"), 204, b""),
        (signed("GET", "/records/key"), 200, b"1"),
    ]
    for request, status, words in cases:
        got, body = ask_then_ask_again(ports, request, size, expects)
        assert (got == status if status else 400 <= got < 500) and words in body, (
            request,
            got,
            body,
        )


@pytest.mark.parametrize("expects", [True, False])
@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("method", ["POST", "HEAD"])
def test_the_admin_address(ports, method, size, expects):
    status, _ = ask_then_ask_again(ports, (method, "/readyz", {}), size, expects, is_admin=True)
    assert status == (413 if size > 65536 else 405 if method == "POST" else 200)
