#!/usr/bin/env python3
"""Measures what clients notice while a second node joins one that has many objects.

usage: tests/bench/join.py BINARY        (part of make bench-all)
Prints the table and writes its section of docs/internals/performance.md.
  BENCH_QUICK=1     a short run, to see that everything works; the document stays as it is
Exit code 0 when everything could be measured.
"""

import concurrent.futures
import math
import statistics
import sys
import time

import page
from nodes import PATIENCE_S, QUICK, Cluster, Node, bench, latency, memory, running, write_section

VERSIONS = 2000 if QUICK else 1_000_000
QUIET_S = 1 if QUICK else 5
MIB = 1 << 20


def p99_of_a_second(node: Node) -> float:
    flags = "-size", 1, "-clients", 8, "-duration", "1s", "-bucket", "tails"
    return latency(bench(node, "put", *flags))["p99"]


def measure(cluster: Cluster) -> str:
    first, late = cluster.nodes[0], cluster.new_node()
    bench(first, "put", "-size", 1, "-clients", 64, "-requests", VERSIONS, "-keep")
    before = statistics.median(p99_of_a_second(first) for _ in range(QUIET_S))
    memory_before = memory(first.process, "VmRSS")

    def join() -> float:
        start = time.monotonic()
        late.start(token=first.token())
        cluster.wait_voters(2, lag=math.inf, limit_s=PATIENCE_S, every_s=0.1)
        return time.monotonic() - start

    with concurrent.futures.ThreadPoolExecutor() as threads:
        joining = threads.submit(join)
        during = [p99_of_a_second(first)]
        while not joining.done():
            during.append(p99_of_a_second(first))
    way = "as a snapshot" if "installed a snapshot" in late.log() else "from the log"
    method = page.paragraph(
        f"A second node joins a node that has {VERSIONS:,} versions, while 8 clients write through"
        f" the first node. The new node votes after {joining.result():.1f} s. It gets the metadata"
        f" {way}."
    )
    most_of_first, most_of_late = (memory(node.process) // MIB for node in (first, late))
    return f"""### A node joins

{page.measured_with()}

{method}

| | before | while the node joins |
|---|---|---|
| p99 of small PUTs, median of all seconds, ms | {before:.1f} | {statistics.median(during):.1f} |
| p99 of small PUTs, worst second, ms | | {max(during):.1f} |
| memory of the first node, MiB | {memory_before // MIB} | at most {most_of_first} |
| memory of the new node, MiB | | at most {most_of_late} |
"""


if __name__ == "__main__":
    with running(sys.argv[1]) as one:
        write_section("join.py", measure(one))
