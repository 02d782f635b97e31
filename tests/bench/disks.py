#!/usr/bin/env python3
"""Measures one node with several disks beside MinIO, and one with one disk beside a release.

Writes its section of docs/internals/performance.md, unless BENCH_QUICK=1 or --disks is given.
"""

import argparse
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import time
from collections.abc import Iterator

import compare_table as table
import compare_turns as turns
import nodes
import page
import store_processes
from compare_rows import GIB, KIB, MIB, ONE, RELEASE, TODAY, Row
from compare_stores import ADDRESS, INSIDE, Store, run_in_own_network
from ports import free_port

DATA = pathlib.Path(nodes.OUT, "disks")
LAST_WITH_ONE_DISK = "3eee90b"
PROFILES = {4: (2, 1), 12: (8, 3)}
IDLE_DISKS = 60
IDLE_S = 1 if page.QUICK else 20
SIZES = 4 * KIB, MIB, 64 * MIB
METHOD = """The disks are directories of one file system. So this compares the work of the programs,
and shows nothing of what more devices gain. Both have the same parity. MinIO writes to all its
disks (3+1 and 9+3); Hamster leaves one out (2+1 and 8+3), and so writes more bytes. One disk is
compared with Hamster 0.15.0. Loads and turns are as [above](#beside-other-stores)."""


class HamsterOnDisks(Store):
    def __init__(self, program: str, client: str, disks: int) -> None:
        super().__init__(program, ONE, client)
        self.paths = [f"{self.home}/d{number}" for number in range(disks)]

    def start_nodes(self) -> None:
        first, *more = self.paths
        for path in self.paths:
            os.mkdir(path)
        self.env["HAMSTER_ACCESS_KEY_ID"] = self.access_key
        self.env["HAMSTER_SECRET_ACCESS_KEY"] = self.secret_key
        flags = ["-s3", f"{ADDRESS}:{self.ports[0]}", "-listen", f"127.0.0.1:{free_port()}"]
        if more:
            flags += ["-disks", ",".join(more), "-same-device"]
        self.spawn(self.program, "serve", "-init", "-data-dir", first, *flags)

    def start(self) -> None:
        super().start()
        if profile := PROFILES.get(len(self.paths)):
            status = self.run(self.program, "status", "-json", "-data-dir", self.paths[0])
            assert json.loads(status)["cluster"]["layout"]["profile"] == "{}+{}".format(*profile)


class MinioOnDisks(Store):
    def __init__(self, client: str, disks: int) -> None:
        super().__init__(str(store_processes.MINIO), ONE, client)
        self.disks = disks

    def start_nodes(self) -> None:
        store_processes.start_minio(self, self.disks, PROFILES[self.disks][1])


def line_of(disks: int, row: Row, ours: table.Cell, theirs: table.Cell) -> str:
    faster = table.ratio(ours, theirs)
    if faster is None:
        raise RuntimeError(f"{row.title}: {ours.get('failed') or theirs.get('failed')}")
    rates = [table.rate_text(table.median(cell), row.size) for cell in (ours, theirs)]
    cheaper = table.ratio(theirs, ours, "cpu_us")
    cells = [str(disks), row.title, *rates, table.times(faster), table.times(cheaper)]
    aim = 3 if disks > 1 and row.size < MIB else 1
    page.print_aim(", ".join(cells), f"{aim}x", faster >= aim)
    return f"| {' | '.join(cells)} |"


def compare(binary: str, release: str, disks: int) -> Iterator[str]:
    name = RELEASE if disks == 1 else "minio"
    for size in SIZES:
        other = HamsterOnDisks(release, binary, 1) if disks == 1 else MinioOnDisks(binary, disks)
        stores = {TODAY: HamsterOnDisks(binary, binary, disks), name: other}
        with contextlib.closing(turns.Contest(stores, turns.IN_TURNS)) as contest:
            contest.start()
            for row in Row(ONE, "get", size), Row(ONE, "put", size):
                cells = contest.measure(row)
                yield line_of(disks, row, cells[TODAY], cells[name])


def idle_cost(binary: str) -> str:
    with contextlib.closing(HamsterOnDisks(binary, binary, IDLE_DISKS)) as store:
        store.start()
        for size in 4 * KIB, MIB:
            turns.fill(Row(ONE, "put", size), store, f"{size}/")
        time.sleep(IDLE_S)
        before = store.cpu_seconds()
        time.sleep(IDLE_S)
        percent = 100 * (store.cpu_seconds() - before) / IDLE_S
        memory = nodes.memory(store.processes[0], "VmRSS")
    text = (
        f"{IDLE_DISKS} idle disks take {memory // MIB} MiB of memory and {percent:.0f} % of a core"
    )
    page.print_aim(text, "1 GiB", memory <= GIB)
    return f"After some thousand PUTs, {text}."


def main() -> None:
    counts = 1, *PROFILES, IDLE_DISKS
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--binary", default=f"{page.ROOT}/build/release/hamster")
    parser.add_argument("--release", help=f"for one disk; else that of {LAST_WITH_ONE_DISK}")
    parser.add_argument("--disks", nargs="+", type=int, choices=counts, default=counts)
    options = parser.parse_args()
    if INSIDE not in os.environ:
        build = f"{page.ROOT}/scripts/released", "--optimized", LAST_WITH_ONE_DISK
        release = options.release or subprocess.check_output(build, text=True).strip()
        shutil.rmtree(DATA, ignore_errors=True)  # what a killed run has left
        DATA.mkdir(parents=True)
        run_in_own_network(DATA, "--release", os.path.abspath(release))
    binary = os.path.abspath(options.binary)
    lines = [
        "| disks | work | Hamster | the other | faster | less CPU |",
        "|---|---|" + "---:|" * 4,
    ]
    for disks in options.disks:
        is_idle = disks == IDLE_DISKS
        lines += ["", idle_cost(binary)] if is_idle else compare(binary, options.release, disks)
    parts = "## Several disks", page.measured_with(), page.paragraph(METHOD), "\n".join(lines)
    if options.disks == counts:
        nodes.write_section("disks.py", "\n\n".join(parts))


if __name__ == "__main__":
    main()
