#!/usr/bin/env python3
"""Measures what needs many objects, on three nodes of this machine.

usage: tests/bench/growth.py growth|awake|joiner|overwrites [NUMBER]      needs a release build

  growth      a node with so many objects (1,000,000) becomes a cluster of three: what clients
              notice, and whether all objects can be read while any one of the nodes is down
  awake       the same, and no core ever sleeps. For a virtual machine that wakes its cores late.
              It harms on one whose host stops cores that are always busy
  joiner      a node joins one that has so many objects (1,000,000), while 64 clients write
  overwrites  64 clients write over 10,000 objects of 4 KiB for so many seconds (600): the disk

The nodes' directories are made in TMPDIR. With TMPDIR=/dev/shm no pause of a disk is measured.
"""

import contextlib
import datetime
import json
import os
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path[:0] = [os.path.join(ROOT, "tests/e2e/helpers"), os.path.join(ROOT, "tests")]

from cluster import BINARY, Cluster, Node, environment, wait_for

BODY = b"x" * 1024
PATIENCE_S = 7200
HEARTBEAT_S = 0.1
STATUS_EVERY_S = 2  # as an operator would ask: each answer reads the whole layout
DISK_PAUSE_S = 0.05  # a small write that takes longer has met a disk that stood still
WATCHERS_LAG_S = 0.05  # by then those who watch the machine have noted a pause

# On machines of their own, the compactions of one node would take no core from the requests of
# another. In one session their niceness counts for all nodes.
Node.has_own_session = False


def bench(node: Any, mode: str, *flags: str) -> subprocess.Popen[bytes]:
    endpoint = f"http://127.0.0.1:{node.port}"
    return subprocess.Popen(
        [BINARY, "bench", mode, "-endpoint", endpoint, *flags], env=environment()
    )


def run_bench(node: Any, mode: str, *flags: str) -> None:
    if bench(node, mode, *flags).wait() != 0:
        sys.exit(f"hamster bench {mode} failed")


class Span(NamedTuple):
    begun: float  # of time.time(), as in the logs of the nodes
    took: float

    def shared_with(self, other: Span) -> float:
        end = min(self.begun + self.took, other.begun + other.took)
        return max(0, end - max(self.begun, other.begun))


def p999(spans: list[Span]) -> float:
    return sorted(span.took for span in spans)[len(spans) * 999 // 1000]


class Prober(threading.Thread):
    """Writes and reads small objects through one node, about a hundred a second."""

    def __init__(self, node: Any) -> None:
        super().__init__(daemon=True)
        self.client = node.client(60)
        self.requests: list[Span] = []
        self.disk_pauses: list[Span] = []
        self.stolen: list[Span] = []
        self.core_pauses: list[Span] = []
        self.told = 0
        self.failed = 0
        self.is_over = False

    def run(self) -> None:
        number = 0
        while not self.is_over:
            number += 1
            for method in ("PUT", "GET"):
                begun = time.time()
                body = BODY if method == "PUT" else b""
                status = self.client.request(method, f"/probe/{number % 1000}", body=body)[0]
                self.requests.append(Span(begun, time.time() - begun))
                self.failed += status != 200
                time.sleep(0.005)

    def describe(self, span: Span) -> str:
        at = datetime.datetime.fromtimestamp(span.begun, datetime.UTC)
        still = sum(span.shared_with(pause) for pause in self.disk_pauses)
        stolen = sum(span.shared_with(theft) for theft in self.stolen)
        paused = max((span.shared_with(pause) for pause in self.core_pauses), default=0)
        return (
            f"{at:%H:%M:%S.%f} {span.took * 1000:.0f} ms,"
            f" of which the disk stood still for {still * 1000:.0f} ms"
            f" and a core for {paused * 1000:.0f} ms;"
            f" other virtual machines took {stolen * 1000:.0f} ms of CPU time"
        )

    def tell_slow(self, limit: float) -> None:
        """Prints the requests above the limit that were not printed yet."""
        spans = self.requests[self.told :]
        self.told += len(spans)
        for span in spans:
            if span.took > limit:
                time.sleep(WATCHERS_LAG_S)
                print("  slow:", self.describe(span))

    def report(self, step: str, first: int, limit: float) -> None:
        spans = self.requests[first:]
        self.tell_slow(limit)
        print(
            f"{step}: {len(spans)} requests, p99.9 {p999(spans) * 1000:.0f} ms,"
            f" longest {max(span.took for span in spans) * 1000:.0f} ms,"
            f" {sum(span.took > limit for span in spans)} above {limit * 1000:.0f} ms"
        )


def watch_disk(path: str, prober: Prober) -> None:
    """The nodes share a disk. When it stands still, so does every write."""
    with open(path, "wb", buffering=0) as file:
        while not prober.is_over:
            begun = time.time()
            os.pwrite(file.fileno(), BODY, 0)
            os.fdatasync(file.fileno())
            if (took := time.time() - begun) > DISK_PAUSE_S:
                prober.disk_pauses.append(Span(begun, took))
            time.sleep(0.02)


def stolen_s() -> float:
    """CPU time that the host has given to other virtual machines since the boot."""
    with open("/proc/stat", encoding="ascii") as stat:
        return int(stat.readline().split()[8]) / os.sysconf("SC_CLK_TCK")


def watch_host(prober: Prober) -> None:
    before = stolen_s()
    while not prober.is_over:
        time.sleep(0.02)
        if (took := stolen_s() - before) > 0:
            prober.stolen.append(Span(time.time() - took, took))
            before += took


def watch_core(core: int, prober: Prober) -> None:
    """A host can stop a core without counting that as stolen time."""
    program = os.path.join(ROOT, "tests", "bench", "core_pauses.py")
    command = [sys.executable, program, str(core)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as watcher:
        for line in watcher.stdout or []:
            prober.core_pauses.append(Span(*map(float, line.split())))


@contextlib.contextmanager
def cores_awake() -> Iterator[None]:
    """A core of a virtual machine that sleeps can take 50 ms to wake, and a request wakes cores
    many times. These loops run only when nothing else wants to, and end with this process."""
    program = (
        "import os; os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))\n"
        f"while os.getppid() == {os.getpid()}: pass"
    )
    loops = [subprocess.Popen([sys.executable, "-c", program]) for _ in os.sched_getaffinity(0)]
    try:
        yield
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()


def is_all_redundant(cluster: Cluster) -> bool:
    layout = cluster.layout() or {}
    stored = layout.get("stored", [])
    return layout.get("profile") == "2+1" and not any(k["profile"].endswith("+0") for k in stored)


def read_without(cluster: Cluster, node: Any, objects: int) -> None:
    node.kill()
    other = cluster.running()[0]
    wait_for("a leader", lambda: other.client().request("GET", "/")[0] == 200)
    listed = other.verb("objects", "-lost", "-json", limit_s=PATIENCE_S).stdout
    print(f"without {node.name}: {len(json.loads(listed)['objects'])} objects cannot be read")
    sample = str(min(objects, 50_000))
    flags = ["-bucket", "old", "-objects", str(objects), "-size", "1KiB", "-requests", sample]
    run_bench(other, "get", "-reuse", "-verify", *flags)
    node.start()
    cluster.wait_voters(3)


def growth(cluster: Cluster, objects: int) -> None:
    founder = cluster.any()
    founder.client().request("PUT", "/probe")
    count = str(objects)
    flags = ["-bucket", "old", "-size", "1KiB", "-requests", count, "-objects", count, "-keep"]
    run_bench(founder, "put", *flags)
    prober = Prober(founder)
    prober.start()
    path = founder.data_dir + ".probe"
    threading.Thread(target=watch_disk, args=(path, prober), daemon=True).start()
    threading.Thread(target=watch_host, args=(prober,), daemon=True).start()
    for core in os.sched_getaffinity(0):
        threading.Thread(target=watch_core, args=(core, prober), daemon=True).start()
    time.sleep(30)
    limit = p999(prober.requests[:]) + HEARTBEAT_S
    prober.report("alone", 0, limit)
    for nodes in (2, 3):
        first, begun = len(prober.requests), time.monotonic()
        cluster.grow()
        cluster.wait_voters(nodes, lag=1000, limit_s=PATIENCE_S, every_s=STATUS_EVERY_S)
        prober.report(f"{nodes} nodes after {time.monotonic() - begun:.1f} s", first, limit)
    first, begun = len(prober.requests), time.monotonic()

    def has_parity() -> bool:
        prober.tell_slow(limit)
        return is_all_redundant(cluster)

    wait_for("parity for all", has_parity, PATIENCE_S, STATUS_EVERY_S)
    cluster.wait_redundant(PATIENCE_S, STATUS_EVERY_S)
    prober.report(f"redundant after {time.monotonic() - begun:.0f} s", first, limit)
    prober.is_over = True
    prober.join()
    print("failed requests:", prober.failed)
    longest = sorted((round(pause.took * 1000) for pause in prober.core_pauses), reverse=True)
    print("longest pauses of a core, in ms:", longest[:10])
    for node in cluster.nodes:
        read_without(cluster, node, objects)


def joiner(cluster: Cluster, objects: int) -> None:
    founder = cluster.any()
    count = str(objects)
    flags = ["-bucket", "old", "-size", "1", "-requests", count, "-objects", count, "-keep"]
    run_bench(founder, "put", *flags)
    load = bench(founder, "put", "-bucket", "new", "-size", "1", "-duration", "60m", "-keep")
    time.sleep(10)
    begun = time.monotonic()
    late = cluster.grow()
    cluster.wait_voters(2, lag=10_000, limit_s=PATIENCE_S)
    print(f"{late.name} votes and has caught up after {time.monotonic() - begun:.1f} s")
    time.sleep(10)
    load.terminate()
    load.wait()


def used_mib(path: str) -> int:
    """Files may go while they are counted."""
    used = subprocess.run(["du", "-s", "-B1M", path], capture_output=True, check=False)
    return int(used.stdout.split()[0])


def overwrites(cluster: Cluster, seconds: int) -> None:
    node = cluster.any()
    flags = ["-size", "4KiB", "-objects", "10000", "-duration", f"{seconds}s"]
    load = bench(node, "put", *flags)
    begun = time.monotonic()
    while load.poll() is None:
        time.sleep(30)
        used, shards = used_mib(node.data_dir), used_mib(os.path.join(node.data_dir, "shards"))
        print(f"{time.monotonic() - begun:5.0f} s: {shards} MiB of shards, {used} MiB in all")


def main() -> None:
    modes: dict[str, tuple[Callable[[Cluster, int], None], int]] = {
        "growth": (growth, 1_000_000),
        "awake": (cores_awake()(growth), 1_000_000),
        "joiner": (joiner, 1_000_000),
        "overwrites": (overwrites, 600),
    }
    if len(sys.argv) < 2 or sys.argv[1] not in modes:
        sys.exit(__doc__)
    measure, number = modes[sys.argv[1]]
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    with (
        tempfile.TemporaryDirectory(prefix="hamster-growth-") as home,
        Cluster(home, 1) as cluster,
    ):
        measure(cluster, int(sys.argv[2]) if len(sys.argv) > 2 else number)


if __name__ == "__main__":
    main()
