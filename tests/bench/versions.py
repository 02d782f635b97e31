#!/usr/bin/env python3
"""Measures a key with many versions, and many objects of which some expire, on one node.

usage: tests/bench/versions.py      (part of make bench-all; needs a release build)
Prints the tables.
  BENCH_QUICK=1     a short run, to see that everything works
Exit code 0 when everything could be measured.
"""

import sys
import tempfile
import time
import urllib.request
from typing import Any

import page
from growth import BODY, PATIENCE_S, Cluster, Prober, run_bench, wait_for

COUNT = 20_000 if page.QUICK else 1_000_000
ROUNDS = 200 if page.QUICK else 3000
EXPIRED = "hamster_lifecycle_expired_total"
VERSIONED = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
RULES = (
    b"<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>tmp/</Prefix></Filter>"
    b"<Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>"
)


def timed_ms(client: Any, method: str, path: str, version: str = "") -> tuple[float, str]:
    """How long it took, and the version id of the answer."""
    begun = time.monotonic()
    query = {"versionId": version} if version else None
    body = BODY if method == "PUT" else b""
    status, headers, _ = client.request(method, path, query, body=body)
    took = (time.monotonic() - begun) * 1000
    if status not in (200, 204):
        sys.exit(f"{method} {path}: {status}")
    return took, headers["x-amz-version-id"]


def percentile(values: list[float], per_cent: int) -> float:
    return sorted(values)[len(values) * per_cent // 100]


def versions(cluster: Cluster) -> dict[str, dict[str, list[float]]]:
    """What requests take on a key with many versions, and on a new one: by request, then by key."""
    node = cluster.any()
    client = node.client(60)
    client.request("PUT", "/versions")
    client.request("PUT", "/versions", {"versioning": ""}, body=VERSIONED)
    flags = ["-size", "1KiB", "-requests", str(COUNT), "-objects", "1", "-keep"]
    run_bench(node, "put", "-bucket", "versions", *flags)
    client = node.client(60)  # the server has closed the idle connection meanwhile
    listed = client.request("GET", "/versions", {"list-type": "2"})[2].decode()
    old = listed.partition("<Key>")[2].partition("</Key>")[0]
    times: dict[str, dict[str, list[float]]] = {
        method: {"new": [], "old": []} for method in ("PUT", "GET", "DELETE")
    }
    for _ in range(ROUNDS):  # by turns: whatever else happens meets both
        for which, key in ("new", "new"), ("old", old):
            took, version = timed_ms(client, "PUT", f"/versions/{key}")
            times["PUT"][which].append(took)
            times["GET"][which].append(timed_ms(client, "GET", f"/versions/{key}")[0])
            took, _ = timed_ms(client, "DELETE", f"/versions/{key}", version)
            times["DELETE"][which].append(took)
    return times


def expired(node: Any) -> float:
    address = f"http://127.0.0.1:{node.admin_port}/metrics"
    with urllib.request.urlopen(address, timeout=60) as answer:
        lines = answer.read().decode().splitlines()
    return sum(float(line.split()[1]) for line in lines if line.startswith(EXPIRED))


def expiry(cluster: Cluster) -> tuple[float, list[float], list[float]]:
    """Seconds until one of a hundred objects has expired; what requests took before, and then."""
    node = cluster.any()
    for prefix, objects in ("kept/", COUNT), ("tmp/", COUNT // 100):
        flags = ["-size", "1KiB", "-requests", str(objects), "-objects", str(objects), "-keep"]
        run_bench(node, "put", "-bucket", "many", "-prefix", prefix, *flags)
    node.stop()
    node.start("-lifecycle-day", "1s")
    node.client(60).request("PUT", "/probe")
    prober = Prober(node)
    prober.start()
    time.sleep(2 if page.QUICK else 30)
    calm = len(prober.took)
    begun = time.monotonic()
    status, _, body = node.client(60).request("PUT", "/many", {"lifecycle": ""}, body=RULES)
    if status != 200:
        sys.exit(f"the rules were refused: {body!r}")
    wait_for("the objects to expire", lambda: expired(node) >= COUNT // 100, limit_s=PATIENCE_S)
    seconds = time.monotonic() - begun
    prober.is_over = True
    prober.join()
    if prober.failed:
        sys.exit(f"{prober.failed} requests failed meanwhile")
    return seconds, prober.took[:calm], prober.took[calm:]


def row(name: str, times: list[float], reference: list[float]) -> str:
    ratios = [percentile(times, at) / percentile(reference, at) for at in (50, 99)]
    return f"| {name} | {' | '.join(f'{ratio:.1f}x' for ratio in ratios)} |"


def document(
    times: dict[str, dict[str, list[float]]], ended: tuple[float, list[float], list[float]]
) -> str:
    seconds, before, meanwhile = ended
    requests = [row(method, keys["old"], keys["new"]) for method, keys in times.items()]
    lines = [
        "### Many versions, and objects that expire",
        "",
        page.measured_with(),
        "",
        page.paragraph(
            f"One node, one client. One key has {COUNT:,} versions of 1 KiB. Requests for this key"
            " and for a new key take turns; each DELETE removes one version."
        ),
        "",
        "| time for the old key, compared with the new one | p50 | p99 |",
        "|---|---|---|",
        *requests,
        "",
        page.paragraph(
            f"Then a lifecycle rule is set for a bucket with {COUNT + COUNT // 100:,} objects of"
            f" 1 KiB. It ends {COUNT // 100:,} of them. Days of one second (`serve -lifecycle-day"
            f" 1s`) make them due at once. The last one has expired after {seconds:.1f} s."
        ),
        "",
        "| time meanwhile, compared with before | p50 | p99 |",
        "|---|---|---|",
        row("small PUTs and GETs", meanwhile, before),
        "",
    ]
    return "\n".join(lines)


def main() -> None:
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    with (
        tempfile.TemporaryDirectory(prefix="hamster-versions-") as home,
        Cluster(home, 1) as cluster,
    ):
        times = versions(cluster)
        text = document(times, expiry(cluster))
    print(text)


if __name__ == "__main__":
    main()
