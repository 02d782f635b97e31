#!/usr/bin/env python3
"""Measures what encryption costs on one node: requests for a bucket with it and for one without.

usage: tests/bench/encryption.py BINARY        (part of make bench-all)
Prints the table.
  BENCH_QUICK=1     a short run, to see that everything works
Exit code 0 when everything could be measured; a promise that is missed is no failure.
"""

import hashlib
import math
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

import page
from nodes import Node, bench, running, say

# The speed of a shared machine changes by more than encryption costs, from second to second: so
# the turns are short, and there are many.
LARGE_TURNS = 2 if page.QUICK else 40
PARTS_PER_TURN = 2 if page.QUICK else 24  # 15 GiB in all; each part is garbage for a minute
SMALL_TURNS = 4 if page.QUICK else 300
SMALL_TURN = "200ms"
MIB = 1 << 20
LARGE = 64 * MIB
LARGE_OBJECTS = 4
PART = 8 * MIB  # the aws CLI and boto3 upload large files in parts of this size
SMALL_OBJECTS = 1000
PIECE = 1 << 16  # what the product encrypts at a time: docs/formats/encryption.md
OPEN, SEALED = "open", "sealed"  # the buckets
ENCRYPTED = (
    b"<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
    b"<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
    b"</ServerSideEncryptionConfiguration>"
)


def make_buckets(node: Node) -> None:
    client = node.client()
    for bucket in OPEN, SEALED:
        client.request("PUT", f"/{bucket}")
    client.request("PUT", f"/{SEALED}", {"encryption": ""}, body=ENCRYPTED)
    for bucket in OPEN, SEALED:
        status, headers, body = client.request("PUT", f"/{bucket}/probe")
        if status != 200 or ("x-amz-server-side-encryption" in headers) != (bucket == SEALED):
            raise RuntimeError(f"{bucket}: {status} {headers} {body!r}")


def aes_seconds(size: int) -> float:
    """What AES-256-GCM alone needs for so many bytes, on one core."""
    words = ["speed", "-elapsed", "-mr", "-seconds", "1", "-bytes", str(PIECE)]
    run = subprocess.run(
        ["openssl", *words, "-evp", "aes-256-gcm"], capture_output=True, text=True, check=True
    )
    # +F:25:AES-256-GCM:4645692404.49, in bytes per second
    (rate,) = (line.split(":")[3] for line in run.stdout.splitlines() if line.startswith("+F:"))
    return size / float(rate)


def small_rate(node: Node, mode: str, bucket: str) -> float:
    flags = ["-prefix", "small/", "-size", "4KiB", "-objects", SMALL_OBJECTS, "-clients", 64]
    report = load(node, mode, bucket, *flags, "-duration", SMALL_TURN)
    return float(report["requests_per_second"])


def load(node: Node, mode: str, bucket: str, *flags: object) -> Any:
    """What `hamster bench` reports. GET reads what PUT has written."""
    return bench(node, mode, "-bucket", bucket, "-reuse" if mode == "get" else "-keep", *flags)


def both(turn: int, measure: Callable[[str], float]) -> tuple[float, float]:
    """Without and with encryption. Each is the first in every second turn."""
    order = (OPEN, SEALED) if turn % 2 == 0 else (SEALED, OPEN)
    measured = {bucket: measure(bucket) for bucket in order}
    return measured[OPEN], measured[SEALED]


def interval(values: list[float]) -> tuple[float, float]:
    """The true median lies between these, with a confidence of 95 %."""
    outside = max(0, int(len(values) / 2 - 0.98 * math.sqrt(len(values))) - 1)
    return sorted(values)[outside], sorted(values)[-1 - outside]


def fill(node: Node) -> None:
    """What GET reads. The rows of both buckets are equally old then, and cost the same to read."""
    flags = ["-prefix", "small/", "-objects", SMALL_OBJECTS, "-requests", SMALL_OBJECTS]
    for bucket in OPEN, SEALED:
        load(node, "put", bucket, "-size", "4KiB", *flags)


def row(work: str, measured: str, aim: str, is_met: bool) -> str:
    page.print_aim(work, aim, is_met)
    return f"| {work} | {measured} |"


def added_time(mode: str, size: int, pairs_per_turn: int, seconds: Callable[[str], float]) -> str:
    """`seconds`: what one request for a bucket takes when there are no others."""
    work = f"{mode} {size // MIB} MiB"
    say(work)
    alone, without, more = [], [], []
    # The pairs of a turn share what else the machine does: together they count as one value.
    for turn in range(LARGE_TURNS):
        alone.append(aes_seconds(size))
        pairs = [both(turn + pair, seconds) for pair in range(pairs_per_turn)]
        without.append(statistics.median(plain for plain, _ in pairs))
        more.append(statistics.median(sealed - plain for plain, sealed in pairs))
    aes, added = statistics.median(alone), statistics.median(more)
    low, high = interval(more)
    plain = statistics.median(without)
    say(f"{added * 1000:.1f} ms on top of {plain * 1000:.0f} ms; AES alone: {aes * 1000:.1f} ms")
    return row(
        f"{work}, one client",
        f"{100 * added / plain:.0f} % more time; that is {added / aes:.2f}x AES-256-GCM alone"
        f" ({low / aes:.2f} to {high / aes:.2f})",
        "<= 1.2x AES-256-GCM alone",
        added <= 1.2 * aes,
    )


def large_put(node: Node) -> str:
    client, body = node.client(), os.urandom(PART)
    digest = hashlib.sha256(body).hexdigest()

    def seconds(bucket: str) -> float:
        begun = time.perf_counter()
        status, _, answer = client.request("PUT", f"/{bucket}/part", body=body, payload_hash=digest)
        if status != 200:
            raise RuntimeError(f"{bucket}: {status} {answer!r}")
        return time.perf_counter() - begun

    return added_time("PUT", PART, PARTS_PER_TURN, seconds)


def large_get(node: Node) -> str:
    flags = ["-prefix", "large/", "-size", LARGE, "-objects", LARGE_OBJECTS, "-clients", 1]
    for bucket in OPEN, SEALED:
        load(node, "put", bucket, *flags, "-requests", LARGE_OBJECTS)

    def seconds(bucket: str) -> float:
        report = load(node, "get", bucket, *flags, "-duration", "500ms")
        return float(report["latency_us"]["mean"]) / 1e6

    return added_time("GET", LARGE, 1, seconds)


def small(node: Node, mode: str) -> str:
    say(f"{mode} of 4 KiB")
    fill(node)
    pairs = [both(t, lambda bucket: small_rate(node, mode, bucket)) for t in range(SMALL_TURNS)]
    without, sealed = zip(*pairs, strict=True)
    shares = [ours / theirs for theirs, ours in pairs]
    kept, (low, high) = statistics.median(shares), interval(shares)
    say(f"{statistics.median(sealed):,.0f}/s, {statistics.median(without):,.0f}/s without")
    return row(
        f"{mode.upper()} 4 KiB, 64 clients",
        f"{100 * kept:.1f} % of the rate ({100 * low:.1f} to {100 * high:.1f})",
        "> 95 % of the rate without encryption",
        kept > 0.95,
    )


def cpu_ticks() -> tuple[int, int]:
    """Since the boot: those that the host of this virtual machine gave to others, and all."""
    with open("/proc/stat", encoding="ascii") as stat:
        ticks = [int(word) for word in stat.readline().split()[1:9]]
    return ticks[-1], sum(ticks)


def document(rows: list[str], stolen_share: float) -> str:
    lines = [
        "### Encryption",
        "",
        page.measured_with(),
        "",
        page.paragraph(
            "One node has a bucket with encryption (`AES256`) and one without. They are measured in"
            f" turns: {SMALL_TURNS} times with small objects, {LARGE_TURNS} times with large GETs,"
            f" and {LARGE_TURNS * PARTS_PER_TURN:,} times with large PUTs. AES-256-GCM alone is"
            " measured in between, on one core (`openssl speed`). All figures are"
            " medians. In brackets is the 95 % confidence interval. Other virtual machines"
            f" took {100 * stolen_share:.0f} % of the CPU time (steal); that widens the intervals."
        ),
        "",
        "| work | with encryption |",
        "|---|---|",
        *rows,
        "",
    ]
    return "\n".join(lines)


def main() -> None:
    before = cpu_ticks()
    with running(sys.argv[1]) as cluster:
        node = cluster.nodes[0]
        make_buckets(node)
        # Small GETs first: all other work leaves garbage that must be freed.
        rows = [small(node, "get"), small(node, "put"), large_get(node), large_put(node)]
    stolen, passed = (now - then for now, then in zip(cpu_ticks(), before, strict=True))
    print(document(rows, stolen / passed))


if __name__ == "__main__":
    main()
