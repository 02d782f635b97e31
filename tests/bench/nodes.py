"""The nodes of the tests as a benchmark needs them, and the load generator of the binary.

BENCH_QUICK=1 makes everything short; BENCH_KEEP=1 keeps the folders of the nodes.
"""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

import page

sys.path[:0] = [os.path.join(page.ROOT, "tests/e2e/helpers"), os.path.join(page.ROOT, "tests")]

import cluster  # noqa: E402
from cluster import environment, wait_for  # noqa: E402

QUICK = page.QUICK
OUT = os.path.join(page.ROOT, "build", "bench")
PATIENCE_S = 600
PROFILES = {3: "2+1", 6: "4+2"}


class Node(cluster.Node):
    has_own_session = False  # it competes with its load thread by thread, as other stores do

    def wait_ready(self, limit_s: float = PATIENCE_S) -> None:
        """It looks often and starts no process, so that a start can be timed."""
        wait_for(self.log, self.says_ready, limit_s, every_s=0.01)


class Cluster(cluster.Cluster):
    node_type = Node

    def wait_placed(self) -> None:
        self.wait_profile(PROFILES[self.size], PATIENCE_S)
        super().wait_placed()
        self.wait_redundant(PATIENCE_S)


@contextlib.contextmanager
def running(binary: str, size: int = 1) -> Iterator[Cluster]:
    """Beside the build. The nodes stop in good order: only then they write a compiler's profile."""
    os.makedirs(OUT, exist_ok=True)
    home = tempfile.mkdtemp(dir=OUT, prefix="cluster-")
    try:
        with Cluster(home, size, os.path.abspath(binary)) as started:
            yield started
            for node in reversed(started.running()):
                node.stop()
    finally:
        if not os.environ.get("BENCH_KEEP"):
            shutil.rmtree(home)


def memory(process: subprocess.Popen[bytes], field: str = "VmHWM") -> int:
    """Resident bytes: the most so far, or with "VmRSS" those of now."""
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return 1024 * int(status.split(f"{field}:")[1].split()[0])


def cpu_seconds(process: subprocess.Popen[bytes], thread: str = "") -> float:
    """In user space and in the kernel. `thread`: "task/ID"."""
    fields = pathlib.Path(f"/proc/{process.pid}/{thread}/stat").read_text().rsplit(")")[-1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def bench(node, mode, *flags, keys=None):
    words = [node.binary, "bench", mode, "-json", "-endpoint", node.endpoint, *map(str, flags)]
    env = environment() | (keys or {})
    run = subprocess.run(words, env=env, capture_output=True, text=True, check=False)
    if run.returncode != 0:
        raise RuntimeError(f"{' '.join(words[1:])}: {run.stderr.strip()} {run.stdout[-500:]}")
    return json.loads(run.stdout)


def say(text):
    """What is under way, for who waits."""
    print(f"{time.strftime('%H:%M:%S')} {text}", file=sys.stderr, flush=True)


def latency(report):
    return {name: us / 1000 for name, us in report["latency_us"].items()}


def write_section(program, text):
    """Into docs/internals/performance.md, unless the run was a quick one."""
    print(text)
    if not QUICK:
        page.write_section(program, text)
