#!/usr/bin/env python3
"""Measures the repair of a lost node, and what a client notices of it.

usage: tests/bench/repair.py BINARY...     (the first one is also the client)
Six nodes (4+2) on loopback store large and small objects. One loses its disk, and a new node
replaces it. A client sends small requests at a fixed rate through another node.
  BENCH_QUICK=1     a short run, to see that everything works
"""

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

QUICK = bool(os.environ.get("BENCH_QUICK"))
LARGE_OBJECTS = 2 if QUICK else 16  # of 64 MiB
SMALL_OBJECTS = 200 if QUICK else 2000  # of 4 KiB
QUIET_S = 1 if QUICK else 3
CLIENT = ["mixed", "-rate", "200", "-clients", "16", "-threads", "1", "-objects", "32", "-keep"]
LIMIT_S = 120
OUT = Path(__file__).resolve().parents[2] / "build" / "bench"
ENV = dict(
    os.environ,
    HAMSTER_CONFIG="none",
    HAMSTER_ACCESS_KEY_ID="hamster",
    HAMSTER_SECRET_ACCESS_KEY="keep-this-one-secret",
)


@dataclass(frozen=True)
class Repair:
    """The rates and `p99_during_ms` are of the time from the first restored shard to the last."""

    seconds: float  # from the start of the new node until every slot is settled on it
    mib_per_s: float
    shards_per_s: float
    p99_before_ms: float
    p99_during_ms: float


def free_address() -> str:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def run(*words: str) -> str:
    done = subprocess.run(words, env=ENV, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(words)}: {done.stderr.strip()} {done.stdout[-500:]}")
    return done.stdout


def wait_for(what: str, condition: Callable[[], bool], every_s: float = 0.05) -> None:
    deadline = time.monotonic() + LIMIT_S
    while not condition():
        if time.monotonic() > deadline:
            raise RuntimeError(f"waited {LIMIT_S} s in vain for {what}")
        time.sleep(every_s)


class Member:
    def __init__(self, binary: str, directory: Path) -> None:
        self.binary = binary
        self.dir = directory
        self.s3, self.admin, self.listen = free_address(), free_address(), free_address()
        self.process: subprocess.Popen[bytes] | None = None

    def verb(self, verb: str, *flags: str) -> str:
        return run(self.binary, verb, "-data-dir", str(self.dir), *flags)

    def start(self, *flags: str) -> None:
        words = [self.binary, "serve", "-data-dir", str(self.dir), "-node", self.dir.name]
        words += ["-s3", self.s3, "-admin", self.admin, "-listen", self.listen, *flags]
        if "-console" in run(self.binary, "serve", "-help"):
            words += ["-console", "none"]
        path = self.dir.with_suffix(".log")
        with path.open("w") as log:
            process = subprocess.Popen(words, env=ENV, stdout=log, stderr=log)
        self.process = process
        wait_for(self.dir.name, lambda: "ready" in path.read_text() or process.poll() is not None)
        if process.poll() is not None:
            raise RuntimeError(path.read_text())

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def restored(self) -> tuple[float, float]:
        """Shards, and their bytes."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{self.admin}/metrics") as answer:
            text = answer.read().decode()
        found = dict(re.findall(r"^hamster_repaired_(\w+)_total (\S+)", text, re.MULTILINE))
        return float(found["shards"]), float(found["bytes"])

    def sees_whole(self, names: set[str]) -> bool:
        """Whether these are the members that are up, and have all of their shards."""
        cluster = json.loads(self.verb("status", "-json"))["cluster"]
        layout = cluster.get("layout") or {}
        up = [member for member in cluster["members"] if member["state"] == "up"]
        return (
            layout.get("profile") == "4+2"
            and layout["slots_moving"] == 0
            and {member["node"] for member in up} == names
            and sum(member["role"] in ("leader", "voter") for member in up) >= 5
        )


def p99_ms(report: str) -> float:
    figures: dict[str, Any] = json.loads(report)
    if figures["errors"]:
        raise RuntimeError(f"the client met errors: {figures['first_error']}")
    return float(figures["latency_us"]["p99"]) / 1000


def replace(nodes: list[Member], load: list[str]) -> Repair:
    """The last of the nodes takes the place of the one before it."""
    first, lost, new = nodes[0], nodes[-2], nodes[-1]
    names = {node.dir.name for node in nodes if node is not lost}
    before = p99_ms(run(*load, *CLIENT, "-duration", f"{QUIET_S}s"))
    lost.kill()
    shutil.rmtree(lost.dir)
    started = time.monotonic()
    new.start("-token", first.verb("token").strip(), "-replaces", lost.dir.name)
    wait_for("the first shard", lambda: new.restored()[0] > 0)
    # When the count of restored shards was seen to change.
    marks = [(time.monotonic(), new.restored())]

    def has_ended() -> bool:
        now = new.restored()
        if now != marks[-1][1]:
            marks.append((time.monotonic(), now))
        # `status` would disturb the client, so it is not asked while shards arrive.
        return time.monotonic() - marks[-1][0] > 0.3 and first.sees_whole(names)

    words = [*load, *CLIENT, "-duration", "1h"]
    with subprocess.Popen(words, env=ENV, stdout=subprocess.PIPE, text=True) as client:
        try:
            wait_for("the repair", has_ended, every_s=0.1)
            ended = time.monotonic()
        finally:
            client.send_signal(signal.SIGINT)
        during = p99_ms(client.communicate()[0])
    (begun, had), (last, has) = marks[0], marks[-1]
    took = max(last - begun, 0.1)
    mib = (has[1] - had[1]) / (1 << 20)
    return Repair(ended - started, mib / took, (has[0] - had[0]) / took, before, during)


def measure(binary: str, client: str) -> Repair:
    """`client` is the binary that makes the load; it must know `bench -rate`."""
    OUT.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=OUT, prefix="repair-") as root:
        nodes = [Member(binary, Path(root, f"n{i}")) for i in range(1, 8)]
        first = nodes[0]
        load = [client, "bench", "-json", "-endpoint", f"http://{first.s3}"]
        try:
            first.verb("init", "-node", "n1", "-listen", first.listen)
            first.start()
            for node in nodes[1:6]:
                node.start("-token", first.verb("token").strip())
            names = {node.dir.name for node in nodes[:6]}
            wait_for("profile 4+2", lambda: first.sees_whole(names), every_s=0.3)
            for size, count, clients in (("64MiB", LARGE_OBJECTS, 4), ("4KiB", SMALL_OBJECTS, 64)):
                flags = ["-size", size, "-requests", str(count), "-clients", str(clients)]
                run(*load, "put", "-bucket", size.lower(), "-keep", *flags)
            return replace(nodes, load)
        finally:
            for node in nodes:
                node.kill()


if __name__ == "__main__":
    binaries = [os.path.abspath(path) for path in sys.argv[1:]]
    for path in binaries:
        print(path, measure(path, binaries[0]), flush=True)
