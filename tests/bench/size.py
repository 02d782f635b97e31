#!/usr/bin/env python3
"""Measures one node with 1,000,000 and with 10,000,000 objects of one byte.

usage: tests/bench/size.py BINARY [FOLDER]

It writes its figures into docs/guides/sizing.md. Filling takes most of the time. In FOLDER the
filled nodes are kept, and a later run goes on with them: `big` grows by a million at a time, the
file `doneN` says that it has the prefix `mN/`, and `one-million` is its copy after the first one.
BENCH_MILLIONS=5 stops at five million.
BENCH_QUICK=1 makes a million 2,000 objects, and changes no page.
"""

import contextlib
import hashlib
import itertools
import json
import os
import random
import re
import select
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Self

import page
from nodes import Node, cpu_seconds, environment, memory, say
from s3_client import Client

MILLION = 2_000 if page.QUICK else 1_000_000
MILLIONS = int(os.environ.get("BENCH_MILLIONS", "10"))
REQUESTS = MILLION // 10  # of each kind: enough writes for flushes and compactions
LISTINGS = MILLION // 500
CLIENTS = 64
IDLE_S = 1 if page.QUICK else 10
QUIET_CORES = 0.1  # less than a compaction takes, or a checkpoint
BUCKET = "size"
MIB = 1 << 20
SIZING = os.path.join(page.ROOT, "docs", "guides", "sizing.md")
ENV = environment()
CONTENT_LENGTH = re.compile(rb"\r\ncontent-length: (\d+)", re.IGNORECASE)


class Server(Node):
    """Ready when it is made; stopped at the end of `with`."""

    def __init__(self, binary: str, folder: Path) -> None:
        super().__init__(folder.parent, folder.name)
        self.binary = binary
        if not folder.exists():
            self.init()
        begun = time.monotonic()
        try:
            self.start("-listen", self.listen, "-console", "none")
        except BaseException:
            self.close()
            raise
        self.start_s = time.monotonic() - begun

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        self.process.wait()

    def cpu_s(self, thread: str = "") -> float:
        return cpu_seconds(self.process, thread)

    def cpu_s_beside_control_loop(self) -> float:
        return self.cpu_s() - self.cpu_s(f"task/{self.process.pid}")

    def cores_during(self, seconds: float) -> float:
        before = self.cpu_s()
        time.sleep(seconds)
        return (self.cpu_s() - before) / seconds

    def cpu_s_until_quiet(self) -> float:
        """Of what requests have left behind: not the scan, which the control loop makes anyway."""
        first = self.cpu_s_beside_control_loop()
        while True:
            used = self.cpu_s_beside_control_loop()
            time.sleep(1)
            if self.cpu_s_beside_control_loop() - used < QUIET_CORES:
                return used - first


def signed(port: int, method: str, key: str, query: dict[str, str] | None = None) -> bytes:
    body = b"x" if method == "PUT" else b""
    target, headers = Client(port).sign(
        method, f"/{BUCKET}/{key}", query or {}, {}, hashlib.sha256(body).hexdigest()
    )
    lines = [f"{method} {target} HTTP/1.1", f"content-length: {len(body)}"]
    lines += [f"{name}: {value}" for name, value in headers.items()]
    return "\r\n".join([*lines, "", ""]).encode() + body


def is_whole(answer: bytearray, has_body: bool) -> bool:
    head_end = answer.find(b"\r\n\r\n")
    if head_end < 0:
        return False
    length = CONTENT_LENGTH.search(answer, 0, head_end) if has_body else None
    return len(answer) == head_end + 4 + (int(length[1]) if length else 0)


def send_all(port: int, requests: list[bytes]) -> None:
    """`hamster bench` cannot do this: it knows one prefix, and writes its keys in order."""
    waiting = iter(requests)
    busy: dict[int, tuple[socket.socket, bytes, bytearray]] = {}

    def send(request: bytes, connection: socket.socket | None = None) -> None:
        if connection is None:
            connection = socket.create_connection(("127.0.0.1", port))
            poll.register(connection, select.EPOLLIN)
        connection.sendall(request)
        busy[connection.fileno()] = (connection, request, bytearray())

    with select.epoll() as poll:
        for request in itertools.islice(waiting, CLIENTS):
            send(request)
        while busy:
            for number, _ in poll.poll():
                connection, request, answer = busy[number]
                piece = connection.recv(1 << 16)
                if not piece:
                    raise RuntimeError("the node has closed a connection")
                answer += piece
                if not is_whole(answer, has_body=not request.startswith(b"HEAD")):
                    continue
                del busy[number]
                if answer.startswith(b"HTTP/1.1 503"):  # SlowDown
                    connection.close()
                    send(request)
                elif not answer.startswith(b"HTTP/1.1 2"):
                    raise RuntimeError(answer.decode(errors="replace"))
                elif request := next(waiting, b""):
                    send(request, connection)
                else:
                    connection.close()


def key_of(number: int) -> str:
    return f"m{number // MILLION}/{number % MILLION:010}"


def missing_of(port: int, million: int) -> list[str]:
    client = Client(port)
    there: set[str] = set()
    query = {"list-type": "2", "prefix": f"m{million}/"}
    while True:
        status, _, body = client.request("GET", f"/{BUCKET}", query)
        if status not in (200, 404):
            raise RuntimeError(body)
        keys = re.findall(r"<Key>([^<]+)</Key>", body.decode())
        if not keys:
            break
        there.update(keys)
        query["start-after"] = keys[-1]
    client.close()
    wanted = map(key_of, range(million * MILLION, (million + 1) * MILLION))
    return [key for key in wanted if key not in there]


def fill_million(binary: str, server: Server, million: int) -> None:
    if len(missing_of(server.port, million)) == MILLION:
        words = [binary, "bench", "put", "-endpoint", server.endpoint]
        words += ["-bucket", BUCKET, "-prefix", f"m{million}/", "-size", "1", "-keep", "-json"]
        words += ["-requests", str(MILLION), "-objects", str(MILLION), "-clients", "256"]
        words += ["-threads", "1", "-server-pid", str(server.process.pid)]
        bench = subprocess.run(words, env=ENV, stdout=subprocess.PIPE, check=False)
        cpu_us = json.loads(bench.stdout)["server_cpu_us_per_request"]
        say(f"filling m{million}/ took {cpu_us:.0f} us of CPU time for each PUT")
    missing = missing_of(server.port, million)  # refused, or a run was cut short
    for first in range(0, len(missing), REQUESTS):
        keys = missing[first : first + REQUESTS]
        send_all(server.port, [signed(server.port, "PUT", key) for key in keys])


def fill(binary: str, root: Path) -> None:
    big = root / "big"
    for million in range(MILLIONS):
        done = root / f"done{million}"
        if done.exists():
            continue
        with Server(binary, big) as server:
            fill_million(binary, server, million)
        if million == 0:
            subprocess.run(["cp", "-aT", big, root / "one-million"], check=True)
        done.touch()


@dataclass(frozen=True)
class Cost:
    per_second: float
    cpu_us: float  # of the server, for one request


def cost_of(server: Server, requests: list[bytes]) -> Cost:
    before = server.cpu_s()
    begun = time.monotonic()
    send_all(server.port, requests)
    took = time.monotonic() - begun
    used = server.cpu_s() - before
    used += server.cpu_s_until_quiet()
    return Cost(len(requests) / took, used * 1e6 / len(requests))


def keys_among(millions: int, count: int, parity: int) -> list[str]:
    """Reads take the even keys and writes the odd ones: a run that was cut short harms no other."""
    numbers = random.sample(range(parity, millions * MILLION, 2), count)
    return [key_of(number) for number in numbers]


def loads(port: int, millions: int) -> Iterator[tuple[str, list[bytes]]]:
    """Each kind of request. After the last one it leaves the keys as it has found them."""

    def each(method: str, keys: Iterable[str]) -> list[bytes]:
        return [signed(port, method, key) for key in keys]

    yield "GET", each("GET", keys_among(millions, REQUESTS, 0))
    yield "HEAD", each("HEAD", keys_among(millions, REQUESTS, 0))
    pages = [{"list-type": "2", "start-after": key} for key in keys_among(millions, LISTINGS, 0)]
    yield "list 1,000 keys", [signed(port, "GET", "", query) for query in pages]
    in_order = [f"new/{number:010}" for number in range(REQUESTS)]
    yield "PUT, keys in order", each("PUT", in_order)
    between = [key + "b" for key in keys_among(millions, REQUESTS, 1)]
    yield "PUT, keys anywhere", each("PUT", between)
    old = keys_among(millions, REQUESTS, 1)
    yield "DELETE", each("DELETE", old)
    send_all(port, each("DELETE", in_order + between))
    send_all(port, each("PUT", old))


def bytes_in(folder: Path, pattern: str) -> int:
    return sum(file.stat().st_blocks * 512 for file in folder.glob(pattern))


@dataclass
class Figures:
    start_s: float
    idle_cores: float
    idle_memory: int
    rows: int  # this and the next three: bytes on the disk
    index: int
    checkpoint: int
    log: int
    costs: dict[str, Cost]
    most_memory: int = 0
    start_after_kill_s: float = 0


def measure_idle(server: Server, folder: Path) -> Figures:
    say(f"measuring {folder}")
    server.cpu_s_until_quiet()
    checkpoints = [file.stat().st_size for file in folder.glob("checkpoints/*.checkpoint")]
    return Figures(
        start_s=server.start_s,
        idle_cores=server.cores_during(IDLE_S),
        idle_memory=memory(server.process, "VmRSS"),
        rows=bytes_in(folder, "meta/store*/*"),
        index=bytes_in(folder, "shards/index/*"),
        checkpoint=max(checkpoints, default=0),
        log=bytes_in(folder, "meta/log/*"),
        costs={},
    )


def measure(binary: str, folders: list[tuple[Path, int]]) -> list[Figures]:
    """Of each folder with so many millions. They take turns, as the speed of a machine drifts."""
    with contextlib.ExitStack() as stack:
        nodes: list[tuple[Server, Figures]] = []
        for folder, _ in folders:
            with Server(binary, folder):  # a stop in good order, whatever ended the last run
                pass
            server = stack.enter_context(Server(binary, folder))
            nodes.append((server, measure_idle(server, folder)))
        work = [loads(node[0].port, each[1]) for node, each in zip(nodes, folders, strict=True)]
        for turn in itertools.zip_longest(*work):
            for (server, figures), (name, requests) in zip(nodes, turn, strict=True):
                cost = figures.costs[name] = cost_of(server, requests)
                say(f"{name}: {cost.per_second:,.0f}/s, {cost.cpu_us:.0f} us")
        for server, figures in nodes:
            figures.most_memory = memory(server.process)
            server.process.kill()
    for (folder, _), (_, figures) in zip(folders, nodes, strict=True):
        with Server(binary, folder) as after_kill:
            figures.start_after_kill_s = after_kill.start_s
    return [figures for _, figures in nodes]


def section(small: Figures, large: Figures) -> str:
    lines = [page.measured_with(), ""]
    lines += [
        f"| request | CPU time with 1 million | with {MILLIONS} million | ratio | requests/s |"
    ]
    lines += ["|---|---|---|---|---|"]
    for name, few in small.costs.items():
        many = large.costs[name]
        cells = [name, f"{few.cpu_us:,.0f} us", f"{many.cpu_us:,.0f} us"]
        cells += [f"{many.cpu_us / max(few.cpu_us, 1):.2f}"]
        cells += [f"{few.per_second:,.0f}; {many.per_second:,.0f}"]
        lines += [f"| {' | '.join(cells)} |"]
    lines += ["", f"| the node | with 1 million | with {MILLIONS} million |", "|---|---|---|"]
    for name, form, field, unit in [
        ("start", "{:.1f} s", "start_s", 1),
        ("start after `kill -9` under writes", "{:.1f} s", "start_after_kill_s", 1),
        ("CPU without clients, during a scan", "{:.1f} % of a core", "idle_cores", 0.01),
        ("memory without clients", "{:,.0f} MiB", "idle_memory", MIB),
        ("most memory under these requests", "{:,.0f} MiB", "most_memory", MIB),
        ("the log on the disk", "{:,.0f} MiB", "log", MIB),
    ]:
        cells = [form.format(getattr(figures, field) / unit) for figures in (small, large)]
        lines += [f"| {name} | {' | '.join(cells)} |"]
    lines += [
        "",
        f"| on the disk | with {MILLIONS} million | for each million | a billion, extrapolated |",
    ]
    lines += ["|---|---|---|---|"]
    for name, size in [
        ("the metadata store", large.rows),
        ("the index of shards", large.index),
        ("the newest checkpoint", large.checkpoint),
    ]:
        each = size / MILLIONS / MIB
        lines += [
            f"| {name} | {size / MIB:,.0f} MiB | {each:,.0f} MiB | {each * 1000 / 1024:,.0f} GiB |"
        ]
    return "\n".join(lines)


def run(binary: str, root: Path) -> None:
    fill(binary, root)
    small, large = measure(binary, [(root / "one-million", 1), (root / "big", MILLIONS)])
    text = section(small, large)
    print(text)
    if page.QUICK:
        return
    page.write_section("size.py", text, SIZING)
    for name, few in small.costs.items():
        is_met = large.costs[name].cpu_us < 2 * few.cpu_us
        page.print_aim(name, f"less than twice the cost with {MILLIONS} times the objects", is_met)


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    binary = os.path.abspath(sys.argv[1])
    is_kept = len(sys.argv) == 3
    root = Path(sys.argv[2] if is_kept else tempfile.mkdtemp(dir=os.path.join(page.ROOT, "build")))
    root.mkdir(parents=True, exist_ok=True)
    try:
        run(binary, root.resolve())
    finally:
        if not is_kept:
            shutil.rmtree(root)


if __name__ == "__main__":
    main()
