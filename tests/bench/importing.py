#!/usr/bin/env python3
"""Copies one bucket of MinIO into Hamster, with `hamster import` and with `rclone copy`.

Both get the same number of requests at once. The time of the import includes its survey and its
comparison. Each size is tried with two numbers of objects, to show whether memory grows.
"""

import argparse
import contextlib
import datetime
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator

import page
from compare_rows import MIB, ONE
from compare_stores import ACCESS_KEY, ADDRESS, OTHER_STORES, SECRET_KEY, Hamster, Store

CASES = ("4KiB", 5000), ("4KiB", 20000), ("64MiB", 8), ("64MiB", 32)
PARALLEL = "16"
BUCKET = "moving"
LIMIT_S = 900
INSIDE = "BENCH_HAS_OWN_NETWORK"


def enter_own_network() -> None:
    """Runs this program again, where no store can reach anything, and none outlives it."""
    data = pathlib.Path(page.ROOT, "build", "bench", "importing")
    shutil.rmtree(data, ignore_errors=True)
    data.mkdir(parents=True)
    words = ["unshare", "--net", "--pid", "--mount-proc", "--fork", "--kill-child"]
    if os.geteuid() != 0:
        words.append("--map-root-user")
    network = f'ip link set lo up; ip address add {ADDRESS}/32 dev lo; exec "$@"'
    more = {INSIDE: "1", "TMPDIR": str(data), "PATH": os.environ["PATH"] + ":/usr/sbin"}
    words += ["sh", "-ec", network, "-", sys.executable, *sys.argv]
    os.execvpe("unshare", words, os.environ | more)


@contextlib.contextmanager
def started(store: Store) -> Iterator[Store]:
    with contextlib.closing(store):
        store.start()
        yield store


def url_of(store: Store) -> str:
    return f"http://{ADDRESS}:{store.ports[0]}"


def by_import(source: Store, target: Store) -> tuple[float, int]:
    """Seconds, and the most memory of the node. The command looks only each second: so the time is
    the one that the cluster has noted."""
    keys = {
        "HAMSTER_SOURCE_ACCESS_KEY_ID": ACCESS_KEY,
        "HAMSTER_SOURCE_SECRET_ACCESS_KEY": SECRET_KEY,
    }
    words = [target.program, "import", "-from", url_of(source), "-bucket", BUCKET, "-json"]
    done = subprocess.run(
        [*words, "-parallel", PARALLEL, "-data-dir", str(target.home / "n0")],
        env=target.env | keys,
        capture_output=True,
        text=True,
        timeout=LIMIT_S,
        check=False,
    )
    if done.returncode != 0:
        raise RuntimeError(done.stdout + done.stderr)
    job = json.loads(done.stdout)["import"]
    began, ended = (datetime.datetime.fromisoformat(job[name]) for name in ("began", "ended"))
    return (ended - began).total_seconds(), target.most_memory()


def by_rclone(source: Store, target: Store) -> tuple[float, int]:
    """Seconds, and the most memory of the node and of rclone together."""
    env = dict(target.env)
    for name, store in ("OLD", source), ("NEW", target):
        remote = {"TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": url_of(store)}
        remote |= {"ACCESS_KEY_ID": ACCESS_KEY, "SECRET_ACCESS_KEY": SECRET_KEY}
        env |= {f"RCLONE_CONFIG_{name}_{key}": value for key, value in remote.items()}
    words = ["rclone", "copy", "-q", "--transfers", PARALLEL, f"old:{BUCKET}", f"new:{BUCKET}"]
    began = time.monotonic()
    _, status, usage = os.wait4(os.posix_spawnp("rclone", words, env), 0)
    seconds = time.monotonic() - began
    if status != 0:
        raise RuntimeError("rclone has failed")
    return seconds, target.most_memory() + usage.ru_maxrss * 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--binary", default=f"{page.ROOT}/build/release/hamster")
    binary = os.path.abspath(parser.parse_args().binary)
    if not shutil.which("rclone"):
        sys.exit("rclone is missing: run `scripts/setup test`")
    if INSIDE not in os.environ:
        enter_own_network()
    minio, program = OTHER_STORES["minio"]
    print("| objects | import | its node | rclone copy | its node and rclone |")
    print("|---|---|---|---|---|")
    for size, count in CASES:
        cells = [f"{count:,} of {size}"]
        with started(minio(program, ONE, binary)) as source:
            filling = "-bucket", BUCKET, "-size", size, "-requests", count, "-clients", 8
            source.load("put", *filling, "-keep")
            for copy in by_import, by_rclone:
                source.read_files(0)
                with started(Hamster(binary, ONE, binary)) as target:
                    seconds, memory = copy(source, target)
                cells += [f"{seconds:.1f} s", f"{memory // MIB} MiB"]
        print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
