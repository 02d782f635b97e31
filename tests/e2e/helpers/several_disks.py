"""A node on several disks that are directories: starts it, fills it, and empties a disk."""

import contextlib
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

from bodies import content
from hamster_process import DiskNode, wait_for
from steady_load import PatientClient, SteadyClient

BODIES = {f"/box/{n}-{size}": size for n in range(6) for size in (100, 200_000, 900_000)}
ACCEPT = "-accept-lost-segments"


def node_on(home: Path, count: int, name: str = "n1") -> DiskNode:
    return DiskNode(home, name, [str(home / f"{name}-{n + 1}") for n in range(count)])


def fill(node: DiskNode) -> None:
    client = PatientClient([node], 0)
    assert client.request("PUT", "/box")[0] in (200, 409)
    for path, size in BODIES.items():
        assert client.request("PUT", path, body=content(path, size))[0] == 200


def check(node: DiskNode) -> None:
    client = PatientClient([node], 0)
    for path, size in BODIES.items():
        status, _, body = client.request("GET", path)
        assert (status, body == content(path, size)) == (200, True), (path, node.log())


@contextlib.contextmanager
def under_load(node: DiskNode) -> Iterator[None]:
    client = SteadyClient([node], "box", 1)
    client.start()
    try:
        yield
    finally:
        client.finish()
    client.check_all(node)


def empty(path: str) -> None:
    """Also under a node that still writes there."""
    wait_for(
        f"{path} is empty",
        lambda: subprocess.call(["find", path, "-mindepth", "1", "-delete"]) == 0,
    )


def do(node: DiskNode, *words: str) -> str:
    run = node.verb(*words, limit_s=120)
    assert run.returncode == 0, (run.stderr, run.stdout, node.log())
    return run.stdout


def wait_until(node: DiskNode, disk: str, field: str, *values: object) -> None:
    wait_for(
        lambda: f"{disk} has {field} in {values}: {node.disks()}\n{node.log()}",
        lambda: node.disks().get(disk, {}).get(field) in values,
    )


def refusal(node: DiskNode, *flags: str) -> str:
    node.start(*flags, wait=False)
    assert node.wait_end() == 1
    return node.log()


def lose_store(node: DiskNode) -> None:
    for path in node.paths:
        for store in Path(path).glob("meta/store*"):
            shutil.rmtree(store)
