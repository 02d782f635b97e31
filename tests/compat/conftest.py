import os
import socket
import subprocess
import types
import uuid

import accounts
import names
import node_faults
import pytest
from aws_cli import AWS, run_aws
from hamster_process import ACCESS_KEY, BINARY, SECRET_KEY, Hamster, aws_environment
from marks import only_full
from proxies import PlainTraefik
from shrinking import shrinking

DOMAIN = "objects.test"
shared = []  # the server of all workers, kept by the process that hands out the tests


def server():
    return Hamster(extra=["-domain", DOMAIN, "-allow-sse-c-http"])


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node):
    if not shared:
        shared.append(server().start())
        if os.environ.get("BEHIND_TRAEFIK"):
            shared.append(PlainTraefik(shared[0]))
    node.workerinput.update(port=shared[-1].port, data_dir=shared[0].data_dir,
                            log_path=shared[0].log_path)


def pytest_unconfigure():
    while shared:
        shared.pop().close()


@pytest.fixture(scope="session")
def hamster(request):
    """One server for all clients, side by side (pytest -n) or not."""
    given = getattr(request.config, "workerinput", {})
    if port := given.get("port"):
        node_faults.watch(given["log_path"])
        yield types.SimpleNamespace(port=port, endpoint=f"http://127.0.0.1:{port}",
                                    data_dir=given["data_dir"], cli=Hamster.cli)
    else:
        assert not os.environ.get("BEHIND_TRAEFIK"), "BEHIND_TRAEFIK needs pytest -n"
        with server() as node:
            yield node


@pytest.fixture(autouse=True)
def resolver(monkeypatch):
    """For clients in this process."""
    monkeypatch.setattr(socket, "getaddrinfo", names.resolve_here)


@pytest.fixture(params=[DOMAIN, *only_full("localhost")])
def endpoint(request, hamster):
    """A name, not an address: clients that can put the bucket before it then do."""
    return f"http://{request.param}:{hamster.port}"


@pytest.fixture
def new_bucket():
    return "bucket-" + uuid.uuid4().hex[:12]


@pytest.fixture
def root(hamster, new_bucket):
    """Root's boto3 client, which has made `new_bucket`."""
    s3 = accounts.client(hamster, "s3")
    s3.create_bucket(Bucket=new_bucket)
    return s3


@pytest.fixture
def user_that(hamster):
    """Makes a user who has only some statements, and returns its boto3 client."""
    iam = accounts.client(hamster, "iam")

    def make(*statements, version="s3v4"):
        key = accounts.user_with(iam, *statements)
        return accounts.client(hamster, "s3", key, signature_version=version)
    return make


@pytest.fixture
def env(hamster, tmp_path):
    return aws_environment(hamster, tmp_path)


@pytest.fixture
def run(env, tmp_path):
    """Runs a client; its output. Fails with everything it printed when it does not exit with 0."""
    def call(*args, ok=True, cwd=None, extra_env=None, input=None):
        words, where = [str(a) for a in args], cwd or tmp_path
        whole_env = {**env, **(extra_env or {})}
        if words[0] == AWS and input is None:
            done = run_aws(words, whole_env, where)
        else:
            done = subprocess.run(words, env=whole_env, cwd=where, capture_output=True,
                                  timeout=600, input=input)
        text = done.stdout.decode(errors="replace")
        if ok:
            assert done.returncode == 0, f"{args}\n{text}\n{done.stderr.decode(errors='replace')}"
            return text
        return done.returncode, text + done.stderr.decode(errors="replace")
    return call


@pytest.fixture
def kms_key(run, hamster):
    """The name of a new key that the server keeps, for clients that encrypt."""
    name = "key-" + uuid.uuid4().hex[:12]
    run(os.path.abspath(BINARY), "kms", "key", "create", name, "-data-dir", hamster.data_dir)
    return name


@pytest.fixture
def rclone(run, hamster, tmp_path):
    """Runs rclone, which knows the server as h:"""
    config = tmp_path / "rclone.conf"
    config.write_text(f"[h]\ntype = s3\nprovider = Other\naccess_key_id = {ACCESS_KEY}\n"
                      f"secret_access_key = {SECRET_KEY}\nendpoint = {hamster.endpoint}\n")
    return lambda *args, **kw: run("rclone", "--config", config, "--retries", "1", *args, **kw)


@pytest.fixture
def tree(tmp_path):
    """A directory of files of many sizes and names."""
    import random
    rng = random.Random(1)
    root = tmp_path / "tree"
    sizes = {"empty": 0, "one": 1, "small.txt": 1000, "a b/c+d&e.txt": 5000, "ünï/cödé.bin": 70_000,
             "deep/er/and/deeper": 300_000, "big.bin": 20 << 20, "percent%20.txt": 10}
    for name, size in sizes.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(shrinking(size, rng))
    return root
