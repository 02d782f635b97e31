#!/usr/bin/env python3
"""Measures one node beside MinIO on the model of a hard disk (tests/e2e/helpers/faulty_disk.py).

usage: hard_disk.py [BINARY]
Needs root, FUSE, loop devices, xfsprogs and the Python of build/venv, to which it changes. Writes
build/bench/hard_disk.json and, unless BENCH_QUICK=1, its section of docs/internals/performance.md.
"""

import contextlib
import dataclasses
import json
import os
import pathlib
import sys
import tempfile

import nodes
import page

VENV = os.path.join(page.ROOT, "build", "venv")
if __name__ == "__main__" and sys.prefix == sys.base_prefix:
    os.execv(f"{VENV}/bin/python", [f"{VENV}/bin/python", "-B", *sys.argv])

import hard_disk_work as work
import store_processes
from disk_device import BYTES_PER_US, Counts
from faulty_disk import MIB, Disk
from s3_client import ACCESS_KEY, SECRET_KEY

KIB = 1 << 10
LARGE = 8 if page.QUICK else 20  # objects
SMALL = 1000 if page.QUICK else 8000
AIMS = {
    "PUT 16 MiB, 1 client": 1.1,
    "PUT 16 MiB, 4 clients": 1.1,
    "cold GET 16 MiB, 4 clients": 1.3,
}
METHOD = """No real hard disk was measured. XFS lies on a model that takes 8 ms for each seek and
each flush, and moves 150 MB/s. It holds the metadata too. Rates are by the time for which the model
was busy; seeks and flushes are for each object. The last row is of a node with three disks that
gets a new one, and counts one of the two that it reads from."""


@dataclasses.dataclass
class Cell:
    objects: int
    size: int  # 0: the rate counts requests
    cost: Counts

    @property
    def unit(self) -> str:
        return "MB/s" if self.size else "requests/s"

    @property
    def rate(self) -> float:
        return self.objects * (self.size or 1e6) / self.cost.busy_us


def requests(port: int, disk: Disk, binary: str) -> dict[str, Cell]:
    cells = {}
    for clients, who in (1, "1 client"), (4, "4 clients"):
        large = work.Objects(port, LARGE, 16 * MIB, binary, f"large{clients}/")
        cells[f"PUT 16 MiB, {who}"] = Cell(LARGE, large.size, large.cost_of_put(disk, clients))
        cells[f"cold GET 16 MiB, {who}"] = Cell(LARGE, large.size, large.cost_of_get(disk, clients))
    for clients, who, count in (1, "1 client", 50), (32, "32 clients", 320):
        small = work.Objects(port, count, 4 * KIB, binary, f"small{clients}/")
        cells[f"PUT 4 KiB, {who}"] = Cell(count, 0, small.cost_of_put(disk, clients))
    return cells


def of_hamster(home: pathlib.Path, binary: str) -> dict[str, Cell]:
    def folder() -> pathlib.Path:
        return pathlib.Path(tempfile.mkdtemp(dir=home))

    with work.node_on_one_disk(folder(), binary) as (node, disk):
        work.Objects(node.port, 1, MIB, binary).put(1)
        work.slow_down(disk)
        cells = requests(node.port, disk, binary)
        cells["scrub, 16 MiB"] = Cell(2 * LARGE, 16 * MIB, work.cost_of_scrub(node, disk))
    with work.node_on_one_disk(folder(), binary) as (node, disk):
        work.Objects(node.port, 2 * SMALL, 4 * KIB, binary).put()
        work.slow_down(disk)
        cells["scrub, 4 KiB"] = Cell(2 * SMALL, 4 * KIB, work.cost_of_scrub(node, disk))
    shards, cost = work.cost_of_rebuild(folder(), SMALL // 2, 16 * KIB, binary)
    return cells | {"rebuilding a disk, 16 KiB": Cell(shards, 16 * KIB, cost)}


def of_minio(home: pathlib.Path, client: str) -> dict[str, Cell]:
    with (
        Disk(home / "minio", "xfs", work.DISK_MIB) as disk,
        contextlib.closing(store_processes.Servers(disk.path)) as minio,
    ):
        minio.access_key, minio.secret_key = ACCESS_KEY, SECRET_KEY
        store_processes.start_minio(minio)
        first = work.Objects(minio.ports[0], 1, MIB, client)
        minio.wait_for("a first PUT", lambda: first.put(1) or True)
        disk.be_hard_disk()
        return requests(minio.ports[0], disk, client)


def line_of(title: str, ours: Cell, theirs: Cell | None) -> str:
    both = [ours, theirs] if theirs else [ours]
    rates = [f"{cell.rate:.0f} {cell.unit}" for cell in both]
    rates += [f"{ours.rate / theirs.rate:.2f}"] if theirs else ["", ""]
    seeks = "; ".join(f"{cell.cost.seeks / cell.objects:.2g}" for cell in both)
    flushes = "; ".join(f"{cell.cost.flushes / cell.objects:.2g}" for cell in both)
    if theirs and title in AIMS:
        page.print_aim(title, f"{AIMS[title]}x", ours.rate >= AIMS[title] * theirs.rate)
    if title.startswith("scrub"):
        page.print_aim(title, "half the rate of the disk", ours.rate >= BYTES_PER_US / 2)
    return f"| {' | '.join([title, *rates, seeks, flushes])} |"


def main() -> None:
    binary = os.path.abspath(sys.argv[1] if sys.argv[1:] else f"{page.ROOT}/build/release/hamster")
    os.makedirs(nodes.OUT, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=nodes.OUT) as home:
        ours = of_hamster(pathlib.Path(home), binary)
        theirs = of_minio(pathlib.Path(home), binary)
    rates = {title: cell.rate for title, cell in theirs.items()}
    rows = [
        {"work": title, "unit": cell.unit, "hamster": cell.rate, "minio": rates.get(title)}
        for title, cell in ours.items()
    ]
    pathlib.Path(nodes.OUT, "hard_disk.json").write_text(json.dumps({"rows": rows}))
    lines = ["| work | Hamster | MinIO | ratio | seeks | flushes |", "|---|" + "---:|" * 5]
    lines += [line_of(title, cell, theirs.get(title)) for title, cell in ours.items()]
    parts = "## A hard disk", page.measured_with(), page.paragraph(METHOD), "\n".join(lines)
    nodes.write_section("hard_disk.py", "\n\n".join(parts))


if __name__ == "__main__":
    main()
