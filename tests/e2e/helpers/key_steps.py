"""Steps that the tests of master keys share."""

import urllib.request
from pathlib import Path

from s3_client import Client

from cluster import Node, wait_for

BODY = b"a body that nobody reads without its key" * 100
SSE = "x-amz-server-side-encryption"


def restart(node: Node, *flags: str) -> None:
    assert node.stop() == 0
    node.start(*flags)


def put(node: Node, key: str) -> tuple[int, dict[str, str]]:
    return node.client().request("PUT", f"/bodies/{key}", body=BODY)[:2]


def get(node: Node, key: str) -> tuple[int, bytes]:
    status, _, body = node.client().request("GET", f"/bodies/{key}")
    return status, body


def is_ready(one: Node) -> bool:
    return one.client().request("GET", "/-/ready")[0] == 200


def make_bucket(one: Node) -> None:
    wait_for("a bucket", lambda: one.client().request("PUT", "/bodies")[0] == 200)


def wait_for_status(one: Node, text: str) -> None:
    wait_for(
        lambda: f"{text} in\n{one.verb('status').stdout}", lambda: text in one.verb("status").stdout
    )


def status_for(one, user):
    client = Client(one.port, user["access_key_id"], user["secret_access_key"])
    return client.request("GET", "/")[0]


def is_sealed(one):
    files = [Path(one.data_dir, name).read_bytes() for name in ("cluster.secret", "node.key")]
    return all(b"SEALED FILE" in text and b"PRIVATE KEY" not in text for text in files)


def metric(one: Node, name: str) -> int:
    with urllib.request.urlopen(f"http://127.0.0.1:{one.admin_port}/metrics") as answer:
        lines = answer.read().decode().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(name + " "))
