#!/usr/bin/env python3
"""Measures on one node what compression saves, and what it costs where it saves nothing.

usage: compress.py BINARY
Writes its section of docs/internals/performance.md, unless BENCH_QUICK=1. Needs the program zstd.
"""

import functools
import hashlib
import os
import pathlib
import random
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

import nodes
import page
from encryption import MIB, PART, interval, load, row, small_rate
from nodes import Node

SMALL_TURNS = 2 if page.QUICK else 50
LARGE_TURNS = 2 if page.QUICK else 200
LOGGED_REQUESTS = 2000 if page.QUICK else 20_000  # of each kind
FRAME = 256 << 10  # docs/formats/compression.md
RANGE = 4096
OFF, ON = "plain", "packed"  # the buckets


def put(node: Node, path: str, body: bytes = b"", digest: str | None = None) -> None:
    status, _, answer = node.client().request("PUT", path, body=body, payload_hash=digest)
    if status != 200:
        raise RuntimeError(f"{path}: {status} {answer!r}")


def counted(node: Node, what: str) -> int:
    return int(node.metric(f"hamster_compression_{what}_total"))


def source_text() -> bytes:
    paths = sorted(pathlib.Path(page.ROOT, "src").glob("**/*.cc"))
    return b"".join(path.read_bytes() for path in paths)


def access_log(node: Node) -> bytes:
    node.stop()
    node.start("-access-log")
    for mode in "put", "get":
        load(node, mode, OFF, "-size", 100, "-objects", 1000, "-requests", LOGGED_REQUESTS)
    return str(node.log()).encode()


def size_row(node: Node, work: str, body: bytes) -> str:
    before = counted(node, "in_bytes"), counted(node, "out_bytes")
    put(node, f"/{ON}/text", body)
    if counted(node, "in_bytes") - before[0] != len(body):
        raise RuntimeError(f"{work} was not compressed")
    stored = counted(node, "out_bytes") - before[1]
    whole = len(subprocess.check_output(["zstd", "-1", "-c"], input=body))
    return row(
        f"{work}, {len(body) / MIB:.1f} MiB",
        f"{100 * stored / len(body):.1f} % of its size; {stored / whole:.2f}x `zstd -1`",
        "<= 1.15x zstd -1",
        stored <= 1.15 * whole,
    )


def range_row(node: Node, body: bytes) -> str:
    """At random places, and across each border of two frames."""
    put(node, f"/{ON}/ranges", body)
    client, end, most = node.client(), len(body) - RANGE, 0
    for first in *random.Random(1).sample(range(end), 20), *range(FRAME - 1, end, FRAME):
        before = counted(node, "frames_read")
        headers = {"range": f"bytes={first}-{first + RANGE - 1}"}
        status, _, got = client.request("GET", f"/{ON}/ranges", headers=headers)
        if got != body[first : first + RANGE]:
            raise RuntimeError(f"{headers}: {status}, with other bytes")
        most = max(most, counted(node, "frames_read") - before)
    return row("GET of a range of 4 KiB", f"at most {most} frames", "<= 2 frames", 0 < most <= 2)


def rate_row(work: str, turns: int, rate: Callable[[str], float]) -> str:
    nodes.say(work)
    shares = []
    for turn in range(turns):
        rates = {bucket: rate(bucket) for bucket in ((OFF, ON) if turn % 2 else (ON, OFF))}
        shares.append(100 * rates[ON] / rates[OFF])
    kept, (low, high) = statistics.median(shares), interval(shares)
    return row(work, f"{kept:.1f} % of the rate ({low:.1f} to {high:.1f})", ">= 95 %", kept >= 95)


def random_rows(node: Node) -> list[str]:
    body = os.urandom(PART)
    digest = hashlib.sha256(body).hexdigest()

    def large(bucket: str) -> float:
        begun = time.perf_counter()
        put(node, f"/{bucket}/part", body, digest)
        return 1 / (time.perf_counter() - begun)

    small = functools.partial(small_rate, node, "put")
    return [
        rate_row("PUT of 4 KiB, random, 64 clients", SMALL_TURNS, small),
        rate_row(f"PUT of {PART // MIB} MiB, random, one client", LARGE_TURNS, large),
    ]


def main() -> None:
    with nodes.running(sys.argv[1]) as cluster:
        node, text = cluster.nodes[0], source_text()
        for bucket in OFF, ON:
            put(node, f"/{bucket}")
        node.json("compress", ON, "on")
        source = size_row(node, "Hamster's source text", text)
        others = [range_row(node, text), *random_rows(node)]
        # Last: the access log would hide a part of the cost.
        log = size_row(node, "a node's access log", access_log(node))
    about = page.paragraph(
        "One node has a bucket with compression and one without. They get random bodies in turns."
        " Rates are medians, with the 95 % confidence interval. `zstd -1` gets each text whole."
    )
    table = "\n".join(["| work | with compression |", "|---|---|", log, source, *others])
    parts = "## Compression", page.measured_with(), about, table
    nodes.write_section("compress.py", "\n\n".join(parts))


if __name__ == "__main__":
    main()
