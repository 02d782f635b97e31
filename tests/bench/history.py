#!/usr/bin/env python3
"""Measures listings behind deleted keys, and reads of an object with 10,000 parts, on one node.

usage: tests/bench/history.py BINARY      (part of make bench)
Prints the table and writes its section of docs/internals/performance.md.
  BENCH_QUICK=1     a short run, to see that everything works; the document stays as it is
"""

import base64
import hashlib
import os
import re
import statistics
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

import nodes
import page

DELETED = 25_000 if page.QUICK else 200_000
PARTS = 200 if page.QUICK else 10_000
PART_BYTES = 5 << 20
PAUSE_S = 10  # between the last delete and the first listing
TURNS, REQUESTS, WRITERS = 7, 50, 10
VERSIONED = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"


class Request(NamedTuple):
    method: str
    path: str
    query: dict[str, str] | None = None
    headers: dict[str, str] | None = None
    body: bytes = b""


class Row(NamedTuple):
    work: str
    usual_ms: float
    ms: float
    aim: int


def send(client: Any, *request: Any) -> str:
    status, _, body = client.request(*request)
    if status >= 300 or b"<Error>" in body:
        sys.exit(f"{request[:3]}: {status} {body[:300]!r}")
    return str(body.decode("latin-1"))


def cpu_ms(node: Any) -> float:
    """Of all its threads: this is the id that clock_getcpuclockid() gives."""
    return time.clock_gettime(~node.process.pid << 3 | 2) * 1000


def costs_ms(node: Any, usual: Request, other: Request) -> tuple[float, float]:
    """By turns: whatever else the node does meets both."""
    client = node.client(60)

    def turn(request: Request) -> float:
        before = cpu_ms(node)
        for _ in range(REQUESTS):
            send(client, *request)
        return (cpu_ms(node) - before) / REQUESTS

    first, second = zip(*[(turn(usual), turn(other)) for _ in range(TURNS)], strict=True)
    return statistics.median(first), statistics.median(second)


def make_of_parts(node: Any, path: str, count: int, etag: str) -> None:
    """The parts are copies of one object, and take no space."""
    begun = send(node.client(60), "POST", path, {"uploads": ""})
    upload = {"uploadId": re.findall("<UploadId>(.*?)<", begun)[0]}
    numbers = range(1, count + 1)

    def copy(writer: int) -> None:
        client = node.client(60)
        for number in numbers[writer::WRITERS]:
            query = upload | {"partNumber": str(number)}
            send(client, "PUT", path, query, {"x-amz-copy-source": "parts/part"})

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(copy, range(WRITERS)))
    parts = "".join(
        f"<Part><PartNumber>{n}</PartNumber><ETag>{etag}</ETag></Part>" for n in numbers
    )
    body = f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode()
    send(node.client(60), "POST", path, upload, None, body)


def reads_of(count: int) -> dict[str, Request]:
    path = f"/parts/{count}-parts"
    return {
        "HEAD": Request("HEAD", path),
        "HEAD of the last part": Request("HEAD", path, {"partNumber": str(count)}),
        "the first 100 bytes": Request("GET", path, None, {"range": "bytes=0-99"}),
        "the last 100 bytes": Request("GET", path, None, {"range": "bytes=-100"}),
        "listing its version": Request("GET", "/parts", {"versions": "", "prefix": f"{count}-"}),
    }


def many_parts(node: Any) -> Iterator[Row]:
    client, part = node.client(60), os.urandom(PART_BYTES)
    send(client, "PUT", "/parts")
    send(client, "PUT", "/parts/part", None, None, part)
    for count in 1, PARTS:
        make_of_parts(node, f"/parts/{count}-parts", count, hashlib.md5(part).hexdigest())
    for work, request in reads_of(PARTS).items():
        yield Row(f"{PARTS:,} parts: {work}", *costs_ms(node, reads_of(1)[work], request), 2)


def delete(client: Any, bucket: str, keys: list[str]) -> None:
    objects = "".join(f"<Object><Key>{key}</Key></Object>" for key in keys)
    body = f"<Delete><Quiet>true</Quiet>{objects}</Delete>".encode()
    digest = {"content-md5": base64.b64encode(hashlib.md5(body).digest()).decode()}
    send(client, "POST", bucket, {"delete": ""}, digest, body)


def deleted_keys(node: Any) -> Iterator[Row]:
    for bucket in "/usual", "/keys", "/markers":
        send(node.client(60), "PUT", bucket)
        send(node.client(60), "PUT", f"{bucket}/waiting/1")
    amount = ["-size", "0", "-requests", DELETED, "-objects", DELETED, "-keep"]
    nodes.bench(node, "put", "-bucket", "keys", "-prefix", "done/", *amount)
    client = node.client(60)
    send(client, "PUT", "/markers", {"versioning": ""}, None, VERSIONED)
    query, deleted = {"prefix": "done/"}, 0
    while keys := re.findall("<Key>(.*?)<", send(client, "GET", "/keys", query)):
        delete(client, "/keys", keys)
        delete(client, "/markers", keys)
        query["marker"] = keys[-1]
        deleted += len(keys)
    time.sleep(PAUSE_S)
    for what, bucket, behind, query in (
        ("a key", "/keys", "deleted keys", {"list-type": "2"}),
        ("a folder", "/keys", "deleted keys", {"list-type": "2", "delimiter": "/"}),
        ("a version", "/keys", "deleted keys", {"versions": ""}),
        ("a key", "/markers", "delete markers", {"list-type": "2"}),
    ):
        costs = costs_ms(node, Request("GET", "/usual", query), Request("GET", bucket, query))
        yield Row(f"listing {what} behind {deleted:,} {behind}", *costs, 5)


def document(rows: list[Row]) -> str:
    method = page.paragraph(
        "One node, one client. CPU time of the server for one request, the median of"
        f" {TURNS} turns. The usual cost is that of an object with one part, or of a bucket in"
        f" which nothing was deleted. The listings begin {PAUSE_S} s after the last delete."
    )
    lines = ["## Deleted keys, and many parts", "", page.measured_with(), "", method, ""]
    lines += ["| work | usual, ms | ms | ratio |", "|---|---|---|---|"]
    lines += [
        f"| {work} | {usual:.2f} | {ms:.2f} | {ms / usual:.1f}x |" for work, usual, ms, _ in rows
    ]
    return "\n".join(lines)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with nodes.running(sys.argv[1]) as cluster:
        rows = [*many_parts(cluster.any()), *deleted_keys(cluster.any())]
    nodes.write_section("history.py", document(rows))
    for row in rows:
        page.print_aim(row.work, f"at most {row.aim}x", row.ms <= row.aim * row.usual_ms)


if __name__ == "__main__":
    main()
