#!/usr/bin/env python3
"""Measures what policies cost on one node: judging alone, and small GETs with and without them.

usage: tests/bench/access.py BINARY        (part of make bench-all)
Prints the table.
  BENCH_QUICK=1     a short run, to see that everything works
Exit code 0 when everything could be measured; a promise that is missed is no failure.
"""

import json
import pathlib
import statistics
import subprocess
import sys

import page
from encryption import row
from nodes import Node, bench, running, say

TURNS = 2 if page.QUICK else 30
POLICIES, STATEMENTS = 10, 20
LOAD = ["-bucket", "team-9-19", "-size", "4KiB", "-objects", 1000, "-duration", "1s"]


def judging(binary: str) -> str:
    program = pathlib.Path(binary).with_name("hamster-micro-bench")
    words = ["--benchmark_filter=judge_200_statements_same", "--benchmark_format=json"]
    run = subprocess.run([program, *words], capture_output=True, check=True)
    us = json.loads(run.stdout)["benchmarks"][0]["cpu_time"] / 1000
    return row("judge one request", f"{us:.2f} us", "< 2 us", us < 2)


def new_user(node: Node, name: str) -> dict[str, str]:
    made = node.json("user", "create", name)
    return {
        f"HAMSTER_{part.upper()}": made[part] for part in ("access_key_id", "secret_access_key")
    }


def give_policies(node: Node, user: str) -> None:
    file = pathlib.Path(node.data_dir + ".json")
    for i in range(POLICIES):
        statements = [
            {"Effect": "Allow", "Action": "s3:*", "Resource": f"arn:aws:s3:::team-{i}-{j:02}*"}
            for j in range(STATEMENTS)
        ]
        file.write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))
        node.json("policy", "create", f"p{i}", str(file))
        node.json("policy", "attach", user, f"p{i}")


def rate_as(node: Node, key: dict[str, str], *words: str) -> float:
    return float(bench(node, *words, *LOAD, keys=key)["requests_per_second"])


def reading(node: Node) -> str:
    owner, reader = new_user(node, "owner"), new_user(node, "reader")
    give_policies(node, "reader")
    rate_as(node, owner, "get", "-keep")
    turns = [[rate_as(node, key, "get", "-reuse") for key in (reader, owner)] for _ in range(TURNS)]
    kept = statistics.median(judged / plain for judged, plain in turns)
    judged, plain = (statistics.median(column) for column in zip(*turns, strict=True))
    say(f"{judged:,.0f}/s, {plain:,.0f}/s without")
    return row(
        "GET 4 KiB, 64 clients",
        f"{100 * kept:.1f} % of the rate",
        ">= 97 % of the rate without policies",
        kept >= 0.97,
    )


def document(rows: list[str]) -> str:
    method = page.paragraph(
        f"A user has {POLICIES} policies of {STATEMENTS} statements. All name the action, and only"
        " the last one names the bucket. This user and the owner of the bucket, who has no"
        f" policies, read in turns, {TURNS} times. The figure is the median."
    )
    head = "| work | with these policies |\n|---|---|"
    return "\n".join(["### Policies", "", page.measured_with(), "", method, "", head, *rows])


def main() -> None:
    with running(sys.argv[1]) as cluster:
        rows = [judging(cluster.binary), reading(cluster.nodes[0])]
    print(document(rows))


if __name__ == "__main__":
    main()
