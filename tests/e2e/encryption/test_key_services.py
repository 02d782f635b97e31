"""Master keys that are protected outside of the cluster: by a file, a program, Vault. Each takes
over from the one before, and that one is not needed afterwards."""

import json
import os
import resource
import ssl
import stat
import subprocess
import urllib.request
from pathlib import Path

import pytest
from hamster_process import ROOT
from ports import free_port
from test_encryption import OWN_KEY

from cluster import Cluster, Node, wait_for

VAULT = Path(ROOT, "build/vault/bin/vault")
BODY = b"a body that nobody reads without its key" * 100
# Wraps by reversing the hex digits; it only has to give back what it got.
PROGRAM = """#!/bin/sh
case $1 in
wrap) od -An -v -tx1 | tr -d ' \\n' | rev ;;
unwrap) rev ;;
esac
"""


def own_key(node: Node) -> dict[str, str | int | bool]:
    return node.json("kms", "key", "list")["keys"][0]


def restart(node: Node, *flags: str) -> None:
    assert node.stop() == 0
    node.start(*flags)


def put(node: Node, key: str) -> tuple[int, dict[str, str]]:
    return node.client().request("PUT", f"/bodies/{key}", body=BODY)[:2]


def get(node: Node, key: str) -> tuple[int, bytes]:
    status, _, body = node.client().request("GET", f"/bodies/{key}")
    return status, body


def take_over(node: Node, new: list[str], old: str) -> None:
    """From the source `old` to that of the flags `new`, which then goes on alone."""
    restart(node, *new, "-old-master-key", old)
    assert get(node, "first") == (200, BODY)
    run = node.verb("rotate-key", limit_s=60)
    assert run.returncode == 0, run.stderr
    restart(node, *new)
    assert get(node, "first") == (200, BODY)


@pytest.fixture
def node(tmp_path):
    cluster = Cluster(tmp_path, size=1)
    try:
        yield cluster.new_node().init()
    finally:
        cluster.close()


def test_a_file_and_a_program(tmp_path, node):
    old, new, program = tmp_path / "old.key", tmp_path / "new.key", tmp_path / "wrap"
    old.write_text("\ufeff" + "AB" * 32 + "\r\n")
    new.write_bytes(bytes(range(32)))
    program.write_text(PROGRAM)
    program.chmod(stat.S_IRWXU)
    node.start("-master-key-file", str(old))
    wait_for("a bucket", lambda: node.client().request("PUT", "/bodies")[0] == 200)
    wait_for("the level", lambda: put(node, "first")[0] == 200)
    answer = node.client().request("HEAD", "/bodies/first")[1]
    assert answer["x-amz-server-side-encryption"] == "AES256"  # nobody asked for it

    restart(node, "-allow-sse-c-http")  # without the key
    status, said = get(node, "first")
    assert status == 503 and b"cannot open a master key" in said
    assert "needs the key file" in node.verb("status").stdout
    assert put(node, "open")[0] == 503  # and not stored as it is
    assert node.client().request("PUT", "/bodies/own", headers=OWN_KEY, body=BODY)[0] == 200
    for verb in ["rotate-key", "-no-wait"], ["kms", "key", "create", "k"]:
        assert "is protected by the key file" in node.verb(*verb).stderr
    take_over(node, ["-master-key-file", str(new)], f"file:{old}")
    restart(node, "-master-key-file", str(old))
    assert get(node, "first")[0] == 503
    take_over(node, ["-master-key-command", str(program)], f"file:{new}")
    assert own_key(node)["kept_by"] == f"program {program}"

    program.write_text("#!/bin/sh\ncat > /dev/null; echo a key that is none\n")
    run = node.verb("rotate-key")
    assert run.returncode == 1 and "does not give back what it wraps" in run.stderr
    assert get(node, "first") == (200, BODY)  # the key is in memory
    program.write_text(PROGRAM)
    # Back to the cluster's own secret.
    restart(node, "-old-master-key", f"command:{program}")
    assert node.verb("rotate-key", limit_s=60).returncode == 0
    restart(node)
    assert own_key(node)["kept_by"] == "cluster.secret"
    assert get(node, "first") == (200, BODY)


def test_a_store_that_begins_with_a_master_key(tmp_path):
    key = tmp_path / "master.key"
    key.write_text("34" * 32)
    cluster = Cluster(tmp_path, size=1)
    try:
        node = cluster.new_node().init("-master-key-file", str(key)).start()
        assert node.client().request("PUT", "/bodies")[0] == 200
        assert put(node, "first")[0] == 503
        restart(node, "-master-key-file", str(key))
        assert put(node, "first")[1]["x-amz-server-side-encryption"] == "AES256"
        assert get(node, "first") == (200, BODY)
        assert "key file" in own_key(node)["kept_by"]
    finally:
        cluster.close()


def test_no_core_holds_a_key(node):
    pid = node.start().process.pid
    assert resource.prlimit(pid, resource.RLIMIT_CORE) == (0, 0)
    assert int(Path(f"/proc/{pid}/coredump_filter").read_text(), 16) == 0


def test_all_nodes_need_it_before_a_new_key(tmp_path):
    key = tmp_path / "master.key"
    key.write_text("12" * 32)
    with Cluster(tmp_path, size=3) as cluster:
        first, second, last = cluster.nodes
        restart(first, "-master-key-file", str(key))
        wait_for(
            "the others",
            lambda: first.verb("kms", "key", "create", "k").stderr.count("could not open"),
        )
        restart(second, "-master-key-file", str(key))
        restart(last, "-master-key-file", str(key))
        wait_for("all of them", lambda: first.verb("kms", "key", "create", "k").returncode == 0)
        client = last.client()
        assert client.request("PUT", "/bodies")[0] == 200
        assert put(last, "first")[0] == 200
        for one in cluster.nodes:
            assert get(one, "first") == (200, BODY)


class RealVault:
    def __init__(self, home: Path):
        self.ca = home / "vault-ca.pem"
        self.address = f"127.0.0.1:{free_port()}"
        self.key_url = f"https://{self.address}/transit/hamster"

    def ask(self, path: str, body: dict) -> dict:
        request = urllib.request.Request(
            f"https://{self.address}/v1/{path}",
            json.dumps(body).encode(),
            {"X-Vault-Token": "a-token-of-the-test"},
        )
        trusted = ssl.create_default_context(cafile=self.ca)
        with urllib.request.urlopen(request, context=trusted, timeout=30) as answer:
            return json.loads(answer.read() or "{}")

    def has_mounted_transit(self) -> bool:
        try:
            self.ask("sys/mounts/transit", {"type": "transit"})
        except OSError:
            return False
        return True


@pytest.fixture
def real_vault(tmp_path, monkeypatch):
    if not VAULT.exists():
        pytest.skip("Vault is not installed: `make setup` does it with micromamba")
    vault = RealVault(tmp_path)
    monkeypatch.setenv("VAULT_TOKEN", "a-token-of-the-test")
    monkeypatch.setenv("VAULT_CACERT", str(vault.ca))
    with open(tmp_path / "vault.log", "wb") as log:
        process = subprocess.Popen(
            [
                VAULT,
                "server",
                "-dev-tls",
                f"-dev-tls-cert-dir={tmp_path}",
                "-dev-no-store-token",
                "-dev-root-token-id=a-token-of-the-test",
                f"-dev-listen-address={vault.address}",
            ],
            stdout=log,
            stderr=log,
            env={**os.environ, "HOME": str(tmp_path)},
        )
    try:
        wait_for("Vault", vault.has_mounted_transit)
        vault.ask("transit/keys/hamster", {})
        yield vault
    finally:
        process.terminate()
        process.wait()


def test_vault(node, real_vault, monkeypatch):
    url = real_vault.key_url
    node.start("-master-key-vault", url)
    wait_for("a bucket", lambda: node.client().request("PUT", "/bodies")[0] == 200)
    wait_for("the level", lambda: put(node, "first")[0] == 200)
    assert "Vault" in own_key(node)["kept_by"]
    real_vault.ask("transit/keys/hamster/rotate", {})
    restart(node, "-master-key-vault", url)
    assert get(node, "first") == (200, BODY)
    monkeypatch.setenv("VAULT_TOKEN", "another-token")
    restart(node, "-master-key-vault", url)
    assert get(node, "first")[0] == 503
    said = node.verb("status").stdout
    assert "Vault answers 403" in said and "permission denied" in said
    monkeypatch.setenv("VAULT_TOKEN", "a-token-of-the-test")
    restart(node, "-master-key-vault", url)
    assert get(node, "first") == (200, BODY)
