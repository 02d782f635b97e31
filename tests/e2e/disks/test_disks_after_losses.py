"""Nodes with several disks after the loss of a host or a disk."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from hamster_process import DiskNode, hamster, wait_for
from several_disks import check, do, empty, fill, node_on, wait_until
from steady_load import PatientClient


@pytest.fixture
def hosts(tmp_path: Path) -> Iterator[list[DiskNode]]:
    """It has objects from when it was one machine, so the first slots are on different hosts."""
    with contextlib.ExitStack() as stack:
        n1, *others = (stack.enter_context(node_on(tmp_path, 4, f"n{n}")) for n in (1, 2, 3))
        n1.found("-host", "n1")
        fill(n1)
        for node in others:
            node.start("-host", node.name, token=n1.token())
        wait_for("6+3", lambda: "6+3" in n1.verb("status").stdout)
        wait_for(
            lambda: n1.verb("status").stdout,
            lambda: n1.verb("can-stop", "-host", "n3").returncode == 0,
        )
        yield [n1, *others]


@pytest.mark.full
def test_the_only_host_that_is_left_takes_writes_after_a_recovery(hosts: list[DiskNode]) -> None:
    n1 = hosts[0]
    for node in reversed(hosts):
        node.kill()
    run = hamster("recover", "-data-dir", n1.data_dir, "-force")
    assert run.returncode == 0, run
    n1.start("-host", "n1")
    wait_for(n1.log, lambda: "to be back since the recovery" in n1.verb("jobs").stdout)
    n1.kill()  # so that no write goes by an older layout
    n1.start("-host", "n1")
    fill(n1)
    for name in "n2", "n3":
        do(n1, "remove", name, "-lost", "-force")
    wait_for(n1.log, lambda: "profile 2+1" in n1.verb("status").stdout)
    n1.kill()
    n1.start("-host", "n1")
    fill(n1)
    check(n1)


@pytest.mark.full
def test_a_lost_host_is_drained_though_the_objects_are_too_wide(hosts: list[DiskNode]) -> None:
    n1, _, n3 = hosts
    assert PatientClient([n1], 0).request("PUT", "/box/wide", body=bytes(900_000))[0] == 200
    n3.kill()
    do(n1, "drain", "n3", "-force")
    wait_for(lambda: n1.verb("status").stdout, lambda: n1.verb("remove", "n3").returncode == 0)
    check(n1)


def test_a_disk_that_goes_down_takes_only_its_own_damage_along(tmp_path: Path) -> None:
    with node_on(tmp_path, 6) as node:
        node.found()
        fill(node)
        assert node.stop() == 0
        for path in Path(node.paths[4]).glob("shards/segments/0*"):
            os.truncate(path, 20_000)
        node.start()
        check(node)
        wait_for(node.log, lambda: "data_damaged" in node.verb("status", "-json").stdout)
        empty(node.paths[5])
        wait_until(node, "d6", "health", "failed", "missing")
        assert "data_damaged" in node.verb("status", "-json").stdout
        empty(node.paths[4])
        wait_for(node.log, lambda: "data_damaged" not in node.verb("status", "-json").stdout)
