"""Runs `hamster` with its settings in variables or in a file."""

import contextlib
import subprocess
from pathlib import Path

from hamster_process import BINARY, environment
from ports import free_port
from s3_client import Client

from cluster import CLI_LIMIT_S, wait_for

NO_ROOT = {"HAMSTER_ACCESS_KEY_ID": "", "HAMSTER_SECRET_ACCESS_KEY": ""}


def variables(more):
    return environment() | {name: str(value) for name, value in more.items()}


def typed(*words, before=(), **more):
    return subprocess.run(
        [*before, BINARY, *map(str, words)],
        env=variables(more),
        capture_output=True,
        text=True,
        timeout=2 * CLI_LIMIT_S,
        check=False,
    )


def local():
    return f"127.0.0.1:{free_port()}"


@contextlib.contextmanager
def serving(log: Path, *words, until=" ready: ", **more):
    with log.open("wb") as file:
        command = [BINARY, "serve", *map(str, words)]
        process = subprocess.Popen(command, env=variables(more), stdout=file, stderr=file)
    try:
        wait_for(log.read_text, lambda: process.poll() is not None or until in log.read_text())
        assert process.poll() is None, log.read_text()
        yield process
    finally:
        process.kill()
        process.wait()


def status_of(port, *pair):
    return Client(port, *pair).request("GET", "/")[0]
