#!/usr/bin/env python3
"""Measures the kernels of the erasure code beside ISA-L, and reads that must reconstruct.

usage: tests/bench/erasure.py BINARY        (part of make bench-all)
Prints the tables.
  BENCH_QUICK=1     a short run, to see that everything works
Exit code 0 when everything could be measured.
"""

import json
import pathlib
import statistics
import subprocess
import sys
from collections.abc import Iterator

import page
from nodes import QUICK, Node, bench, running, say

GIB = 1 << 30
ROUNDS, SECONDS, OBJECTS = (1, 1, 2) if QUICK else (3, 5, 16)
LOAD = "-size", "64MiB", "-clients", 4, "-objects", OBJECTS


def kernels() -> Iterator[str]:
    """In one process, in turns. The bytes of the body count."""
    words = [
        pathlib.Path(sys.argv[1]).absolute().with_name("hamster-erasure-bench"),
        "--benchmark_format=json",
        f"--benchmark_repetitions={3 * ROUNDS}",
        f"--benchmark_min_time={SECONDS / 25}",
        "--benchmark_enable_random_interleaving=true",
    ]
    result = json.loads(subprocess.run(words, capture_output=True, check=True).stdout)
    for work in "encode", "reconstruct":
        rates = {
            entry["run_name"].split("/")[2]: entry["bytes_per_second"] / GIB
            for entry in result["benchmarks"]
            if entry.get("aggregate_name") == "median" and f"/{work}/" in entry["run_name"]
        }
        theirs = rates.pop("isa-l")
        ours = (f"{name} {rates[name]:.1f}" for name in sorted(rates, key=rates.get, reverse=True))
        yield f"| {work} | {', '.join(ours)} | {theirs:.1f} |"


def read_rate(node: Node) -> float:
    flags = *LOAD, "-reuse", "-duration", f"{SECONDS}s"
    return statistics.median(bench(node, "get", *flags)["bytes_per_second"] for _ in range(ROUNDS))


def reads() -> Iterator[str]:
    say("six nodes")
    with running(sys.argv[1], 6) as cluster:
        node = cluster.nodes[0]
        bench(node, "put", *LOAD, "-requests", OBJECTS, "-keep")
        yield f"| all nodes up | {read_rate(node) / 1e9:.2f} |"
        for lost in cluster.nodes[4:]:
            lost.stop()
        yield f"| two nodes down | {read_rate(node) / 1e9:.2f} |"


def document() -> str:
    return "\n".join(
        [
            "### Erasure coding",
            "",
            page.measured_with(),
            "",
            "| 4+2 on one core, slices of 256 KiB | each kernel, GiB/s | ISA-L 2.30, GiB/s |",
            "|---|---|---|",
            *kernels(),
            "",
            "| GET 64 MiB, 4 clients, through one node of six | GB/s |",
            "|---|---|",
            *reads(),
        ]
    )


if __name__ == "__main__":
    print(document())
