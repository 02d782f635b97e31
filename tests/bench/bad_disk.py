#!/usr/bin/env python3
"""Measures what clients notice when the disk of the leader hangs or is slow, on three nodes of this
machine. The clients write through the other two nodes, and send again after a 503.

usage: tests/bench/bad_disk.py hung|slow [CLIENTS]      needs root and a release build

  hung  its file system is frozen for 30 s
  slow  it is frozen again and again, each time for 1,000 times as long as a durable write takes
"""

import itertools
import os
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path[:0] = [os.path.join(ROOT, "tests/e2e/helpers"), os.path.join(ROOT, "tests")]

from own_disk import can_make_disks, frozen, own_disk
from steady_load import PatientClient

from cluster import Cluster, Node

SECONDS = 30
SIZES = [1000, 1_000_000, 8 << 20]


class Writer(threading.Thread):
    def __init__(self, nodes: list[Node], number: int, size: int) -> None:
        super().__init__(daemon=True)
        self.client = PatientClient(nodes, number)
        self.path = f"/bucket/{number}"
        self.body = os.urandom(size)
        self.acknowledged: list[float] = []
        self.has_failed = False
        self.is_over = False

    def run(self) -> None:
        self.has_failed = True  # also if a request raises
        while not self.is_over:
            if self.client.request("PUT", self.path, body=self.body)[0] != 200:
                return
            self.acknowledged.append(time.monotonic())
            time.sleep(len(self.body) / 2e7)  # the disk shall not fill up
        self.has_failed = False


def durable_write_s(disk: str) -> float:
    took = []
    with tempfile.TemporaryFile(dir=disk, buffering=0) as file:
        for _ in range(100):
            begun = time.monotonic()
            os.pwrite(file.fileno(), bytes(4096), 0)
            os.fdatasync(file.fileno())
            took.append(time.monotonic() - begun)
    return statistics.median(took)


def hung(disk: str, _: float) -> None:
    with frozen(disk):
        time.sleep(SECONDS)


def slow(disk: str, write_s: float) -> None:
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        with frozen(disk):
            time.sleep(1000 * write_s)


def measure(home: str, harm: Callable[[str, float], None], clients: int, size: int) -> None:
    disk = os.path.join(home, "n1")
    with own_disk(disk, "8G"), Cluster(home) as cluster:
        cluster.wait_profile("2+1")
        leader, *others = cluster.nodes
        if cluster.leader() is not leader:
            leader.json("transfer-leadership", "-to", leader.name)
        leader.client().request("PUT", "/bucket")
        write_s = durable_write_s(disk)
        writers = [Writer(others, number, size) for number in range(clients)]
        for writer in writers:
            writer.start()
        time.sleep(3)
        begun = time.monotonic()
        harm(disk, write_s)
        ended = time.monotonic()
        for writer in writers:
            writer.is_over = True
        for writer in writers:
            writer.join()
    if any(writer.has_failed for writer in writers):
        sys.exit("a write has failed")
    times = sorted(at for writer in writers for at in writer.acknowledged if begun < at < ended)
    gap = max(b - a for a, b in itertools.pairwise([begun, *times, ended]))
    print(
        f"{size} bytes: {len(times)} writes, none for {gap:.2f} s;"
        f" longest {max(writer.client.longest_s for writer in writers):.2f} s,"
        f" {sum(writer.client.repeated for writer in writers)} sent again"
        f" (a durable write took {write_s * 1000:.2f} ms before)",
        flush=True,
    )


def main() -> None:
    harms = {"hung": hung, "slow": slow}
    if len(sys.argv) < 2 or sys.argv[1] not in harms or not can_make_disks():
        sys.exit(__doc__)
    for size in SIZES:
        with tempfile.TemporaryDirectory(prefix="hamster-bad-disk-") as home:
            measure(home, harms[sys.argv[1]], int(sys.argv[2]) if len(sys.argv) > 2 else 10, size)


if __name__ == "__main__":
    main()
