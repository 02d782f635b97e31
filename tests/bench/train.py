#!/usr/bin/env python3
"""Gives a binary the work for which the compiler is to optimize it; see scripts/optimize.

usage: tests/bench/train.py BINARY

The compiler makes code small, not fast, if nothing here runs it.
"""

import sys

import nodes

# Mode, size, clients and requests. Numbers, not times: each machine then counts about the same.
WORK = [
    ("put", "4KiB", 64, 6_000),
    ("get", "4KiB", 64, 12_000),
    ("stat", "4KiB", 64, 6_000),
    ("delete", "4KiB", 64, 2_000),
    ("list", "4KiB", 8, 200),
    ("mixed", "64KiB", 16, 1_000),
    ("put", "1MiB", 20, 100),
    ("get", "1MiB", 20, 400),
    ("get", "16MiB", 4, 20),
]
OBJECTS = {"4KiB": 2_000, "64KiB": 200, "1MiB": 20, "16MiB": 2}
ENCRYPTED = (
    b"<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
    b"<SSEAlgorithm>AES256</SSEAlgorithm>"
    b"</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"
)
VERSIONED = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"


def work(node: nodes.Node, bucket: str) -> None:
    for mode, size, clients, requests in WORK:
        flags = ["-bucket", bucket, "-prefix", f"{mode}-{size}/", "-keep", "-size", size]
        flags += ["-clients", str(clients), "-requests", str(requests)]
        if mode != "put":
            flags += ["-objects", str(OBJECTS[size])]
        nodes.bench(node, mode, *flags)


def make_bucket_with_features(node: nodes.Node, bucket: str) -> None:
    client = node.client()
    steps = [({}, b""), ({"encryption": ""}, ENCRYPTED), ({"versioning": ""}, VERSIONED)]
    for query, body in steps:
        status, _, answer = client.request("PUT", f"/{bucket}", query, body=body)
        if status != 200:
            raise RuntimeError(answer)
    client.close()


def main() -> None:
    nodes.say("one node")
    with nodes.running(sys.argv[1]) as cluster:
        work(cluster.nodes[0], "plain")
        make_bucket_with_features(cluster.nodes[0], "features")
        work(cluster.nodes[0], "features")
    nodes.say("three nodes")
    with nodes.running(sys.argv[1], 3) as cluster:
        work(cluster.nodes[1], "plain")


if __name__ == "__main__":
    main()
