"""Nodes on real file systems, each on a device of its own, which die, lose power and fill."""

import contextlib
import ctypes
import itertools
import json
import os
import random
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from faulty_disk import MIB, Disk, cut_power, needs_faulty_disks
from hamster_process import DiskNode, hamster, wait_for
from ledger import NOISE, Ledger
from own_disk import own_disk
from steady_load import PatientClient

pytestmark = [needs_faulty_disks, pytest.mark.full, pytest.mark.long]

KINDS = ["ext4", "xfs", "btrfs"]
PATIENCE_S = 300  # a hang, not a promise
TRUE_ALARMS = {"disk_nearly_full", "disk_full_soon"}  # the disks are small


@pytest.fixture
def stack() -> Iterator[contextlib.ExitStack]:
    with contextlib.ExitStack() as entered:
        yield entered


def node_on(stack: contextlib.ExitStack, home: Path, name: str, paths: list[Path]) -> DiskNode:
    node = stack.enter_context(DiskNode(home, name, [str(path) for path in paths]))
    node.flags = [*node.disk_flags, "-host", name]
    return node


def machine(stack, home: Path, name: str, count: int) -> tuple[DiskNode, list[Disk]]:
    disks = [
        stack.enter_context(Disk(home / f"{name}-{n + 1}", KINDS[n % 3], 1024))
        for n in range(count)
    ]
    return node_on(stack, home, name, [disk.path for disk in disks]), disks


def wait_settled(node: DiskNode, profile: str) -> None:
    def is_settled() -> bool:
        status = node.status() or {}
        layout = (status.get("cluster") or {}).get("layout") or {}
        return (
            (layout.get("profile"), layout.get("slots_moving")) == (profile, 0)
            and not layout["degraded"]
            and {alarm["name"] for alarm in status["alarms"]} <= TRUE_ALARMS
        )

    wait_for(lambda: node.verb("status").stdout + node.log()[-4000:], is_settled, PATIENCE_S)


def wait_for_all_writers(ledger: Ledger) -> None:
    """Those of large bodies too."""
    enough = {one: one.acknowledged + 15 for one in ledger.writers}
    wait_for("writes", lambda: all(one.acknowledged >= n for one, n in enough.items()), PATIENCE_S)


def test_two_of_six_disks_die_and_then_the_power_fails(tmp_path, stack):
    node, disks = machine(stack, tmp_path, "n1", 6)
    dice = random.Random()
    ledger = Ledger([node.found()], dice)
    wait_settled(node, "3+2")
    # The worst pair: the first disk, and another one with metadata.
    other = next(name for name, row in node.disks().items() if row["mirror"] and name != "d1")
    dead = {name: disks[int(name[1:]) - 1] for name in ("d1", other)}
    with ledger.writing():
        wait_for_all_writers(ledger)
        for disk in dead.values():
            disk.fail()
        wait_for_all_writers(ledger)
        wait_for(
            node.log, lambda: all(node.disks().get(n, {}).get("health") == "failed" for n in dead)
        )
        assert all(disk.device in node.verb("status").stdout for disk in dead.values())
        cut_power(disks, [node], dice)
    node.start()
    assert ledger.check() == []
    with ledger.writing():
        for name, disk in dead.items():
            assert os.listdir(disk.path) == [], "an empty mount point was written to"
            disk.exchange()
            replaced = node.verb("disk", "replace", name, "-no-wait")
            assert replaced.returncode == 0, replaced.stderr
        wait_for_all_writers(ledger)
    wait_settled(node, "3+2")
    wait_for(node.disks, lambda: len(node.disks()) == 6)
    wait_for(
        "its promise to start without two disks",
        lambda: node.json("disk", "list")["nodes"][0]["mirrors"]["starts_without"] == 2,
    )
    # Only what was rebuilt can now make up for two other disks.
    for disk in [one for one in disks if one not in dead.values()][:2]:
        disk.fail()
    cut_power(disks, [node], dice)
    node.start()
    assert ledger.check() == []


def test_three_hosts_with_four_disks_lose_one(tmp_path, stack):
    nodes, disks = zip(*(machine(stack, tmp_path, f"n{n}", 4) for n in (1, 2, 3)), strict=True)
    lost, *others = nodes
    lost.found()
    for node in others:
        node.start(token=lost.token())
    wait_settled(lost, "6+3")
    dice = random.Random()
    ledger = Ledger(others, dice)
    with ledger.writing():
        wait_for_all_writers(ledger)
        cut_power(disks[0], [lost], dice)
        wait_for_all_writers(ledger)
    assert ledger.check() == []
    lost.start()
    wait_settled(lost, "6+3")
    # What was written meanwhile now survives another host.
    wait_for(
        lambda: lost.verb("can-stop", "-node", "n3"),
        lambda: lost.verb("can-stop", "-node", "n3").returncode == 0,
    )
    cut_power(disks[2], [nodes[2]], dice)
    for writer in ledger.writers:
        writer.client = lost.client()
    assert ledger.check() == []


def images(stack: contextlib.ExitStack, home: Path, sizes_gib: list[int]) -> list[Path]:
    paths = [home / f"disk{n}" for n in range(len(sizes_gib))]
    for path, size in zip(paths, sizes_gib, strict=True):
        stack.enter_context(own_disk(str(path), f"{size}G"))
    return paths


def fill(node: DiskNode, size: int, most: int) -> int:
    """The bytes that were stored before the first 507."""
    assert node.client().request("PUT", "/box")[0] == 200
    numbers, body, answers = itertools.count(), bytes(NOISE[:size]), []

    def work(_: int) -> None:
        client = node.client(PATIENCE_S)
        while 507 not in answers and (number := next(numbers)) < most:
            path = f"/box/{number}"
            answers.append(
                client.request("PUT", path, body=body, payload_hash="UNSIGNED-PAYLOAD")[0]
            )

    with ThreadPoolExecutor() as pool:
        list(pool.map(work, range(4)))
    assert set(answers) <= {200, 503, 507}
    return answers.count(200) * size


@pytest.mark.parametrize("kind", KINDS)
def test_a_device_that_hangs_for_reads_too_holds_up_no_client(tmp_path, stack, kind):
    disk = stack.enter_context(Disk(tmp_path / "first", kind, 1024))
    node = node_on(stack, tmp_path, "n1", [disk.path, *images(stack, tmp_path, [1, 1, 1])]).found()
    fill(node, 4 * MIB, 50)
    assert node.stop() == 0
    cut_power([disk], [], random.Random())  # the file system forgets its own metadata too
    node.start()
    disk.make_cold()

    def is_read(number: int) -> bool:
        return PatientClient([node], 0).request("GET", f"/box/{number}")[2] == NOISE[: 4 * MIB]

    with disk.hanging(), ThreadPoolExecutor(10) as pool:
        assert all(pool.map(is_read, range(20, 30)))
        assert PatientClient([node], 0).request("PUT", "/box/new", body=bytes(MIB))[0] == 200
        wait_for(node.log, lambda: node.disks().get("d1", {}).get("health") == "failed")
    wait_settled(node, "2+1")


def hold_control_loop(node: DiskNode, seconds: int) -> None:
    """As a read of a store that is too large for its cache would. Other threads go on."""
    seize, interrupt, detach = 0x4206, 0x4207, 17
    ptrace, main_thread = ctypes.CDLL(None).ptrace, node.process.pid
    for request in seize, interrupt:
        assert ptrace(request, main_thread, None, None) == 0
    os.waitpid(main_thread, 0)
    time.sleep(seconds)
    assert ptrace(detach, main_thread, None, None) == 0


def test_the_disk_of_the_store_gets_the_short_limit_though_it_holds_the_loop(tmp_path, stack):
    disk = stack.enter_context(Disk(tmp_path / "first", "ext4", 1024))
    node = node_on(stack, tmp_path, "n1", [disk.path, *images(stack, tmp_path, [1, 1, 1])]).found()
    wait_settled(node, "2+1")
    with disk.hanging():
        time.sleep(2)  # a probe gets stuck
        hold_control_loop(node, 22)  # the long limit would give another reason
        wait_for(node.log, lambda: "is out of use: " in node.log())
        assert "is out of use: it hangs" in node.log(), node.log()
        assert PatientClient([node], 0).request("GET", "/")[0] == 200
    wait_settled(node, "2+1")


def test_a_node_starts_while_its_first_device_hangs_and_says_so(tmp_path, stack):
    disk = stack.enter_context(Disk(tmp_path / "first", "ext4", 1024))
    node = node_on(stack, tmp_path, "n1", [disk.path, *images(stack, tmp_path, [1, 1])]).found()
    assert node.stop() == 0
    disk.make_cold()
    with disk.hanging():
        node.start(wait=False)
        wait_for(node.log, lambda: " ready: " in node.log(), PATIENCE_S)
        assert "answer" in node.disks()["d1"]["reason"]


def test_unequal_disks_hold_what_the_plan_says(tmp_path, stack):
    planned = json.loads(hamster("plan", "2GiB,4GiB,6GiB,8GiB", "-json").stdout)["usable_bytes"]
    node = node_on(stack, tmp_path, "n1", images(stack, tmp_path, [2, 4, 6, 8])).found()
    stored = fill(node, 4 * MIB, 10_000)
    print(f"planned {planned // MIB} MiB, stored {stored // MIB} MiB")
    assert 0.9 * planned <= stored <= 1.1 * planned
    assert node.client().request("GET", "/box/0")[2] == NOISE[: 4 * MIB]
    assert node.client().request("DELETE", "/box/0")[0] == 204


@pytest.mark.parametrize("sizes_gib", [[2, 4, 6, 8, 4], [2, 2, 2, 2], [2, 2, 2, 2, 2, 2]])
def test_a_new_disk_moves_little_more_than_its_share(tmp_path, stack, sizes_gib):
    """None of these raises the parity: that stores all objects anew."""
    *paths, new = images(stack, tmp_path, sizes_gib)
    node = node_on(stack, tmp_path, "n1", paths).found()
    fill(node, MIB, 600)
    share = (
        sum(row["stored_bytes"] for row in node.disks().values()) * sizes_gib[-1] / sum(sizes_gib)
    )
    node.json("disk", "add", new)
    wait_for(node.disks, lambda: node.disks()[f"d{len(sizes_gib)}"]["slots"])
    wait_for(
        node.disks, lambda: not any(row["slots_owed"] for row in node.disks().values()), PATIENCE_S
    )
    moved = node.metric("hamster_repaired_bytes_total") + node.metric(
        "hamster_reencoded_bytes_total"
    )
    print(f"share {share / MIB:.0f} MiB, moved {moved / MIB:.0f} MiB")
    assert 0 < moved <= 1.5 * share
