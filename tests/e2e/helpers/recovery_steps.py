"""Fills a cluster, destroys its metadata, and runs `hamster recover`."""

import random
import shutil
import subprocess
from pathlib import Path

from hamster_process import BINARY, environment

NOBODY = 65534


def fill(node, prefix="k", count=12):
    """{path: body}: small objects, which are copies, and large ones, which are erasure coded."""
    client = node.client(30)
    assert client.request("PUT", "/bucket")[0] in (200, 409)
    stored = {}
    for n in range(count):
        path = f"/bucket/{prefix}{n}"
        stored[path] = random.Random(path).randbytes(200_000 if n % 2 else 2000)
        assert client.request("PUT", path, body=stored[path])[0] == 200
    return stored


def recover(node, *flags, answer=""):
    return subprocess.run(
        [BINARY, "recover", "-data-dir", node.data_dir, *flags],
        env=environment(),
        input=answer,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def recovered(node, *flags):
    run = recover(node, *flags, "-force")
    assert run.returncode == 0, run
    return run.stderr


def lose_metadata(node):
    shutil.rmtree(Path(node.data_dir, "meta"))
    shutil.rmtree(Path(node.data_dir, "checkpoints"), ignore_errors=True)
