"""Work on the model of a hard disk, and what it costs the disk. For tests and for a benchmark."""

import contextlib
import dataclasses
import random
import re
import shutil
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from disk_device import Counts
from faulty_disk import Disk
from hamster_process import BINARY, DiskNode, Node, hamster, wait_for
from s3_client import Client

DISK_MIB = 8192  # a node on a smaller disk makes smaller files


def slow_down(disk: Disk) -> None:
    """Makes the disk of an idle node a hard disk, and waits until its probes have shown that."""
    disk.sync()
    disk.be_hard_disk()
    for _ in range(3):
        flushes = disk.counts().flushes
        wait_for("a probe", lambda before=flushes: disk.counts().flushes > before, every_s=1)


def cost_of(disk: Disk, work: Callable[[], object]) -> Counts:
    """Nothing is in the page cache before."""
    disk.make_cold()
    before = dataclasses.astuple(disk.counts())
    work()
    after = dataclasses.astuple(disk.counts())
    return Counts(*(b - a for a, b in zip(before, after, strict=True)))


@dataclasses.dataclass
class Objects:
    """Each is written or read once, at any S3 server that has the keys of the tests."""

    port: int
    count: int
    size: int
    client: str = BINARY
    prefix: str = "o/"

    def put(self, clients: int = 32) -> None:
        where = "-endpoint", f"http://127.0.0.1:{self.port}", "-bucket", "data"
        what = "-prefix", self.prefix, "-size", self.size, "-requests", self.count
        how = "-clients", clients, "-keep", "-unsigned-payload"
        run = hamster("bench", "put", *where, *what, *how, binary=self.client, limit_s=180)
        assert run.returncode == 0, run

    def keys(self) -> list[str]:
        """Of up to 1,000, in an order that is not that of the disk."""
        listing = Client(self.port).request("GET", "/data", {"prefix": self.prefix})[2].decode()
        return random.Random(1).sample(re.findall("<Key>(.*?)</Key>", listing), self.count)

    def cost_of_get(self, disk: Disk, clients: int) -> Counts:
        def get(key: str) -> None:
            status, _, body = Client(self.port).request("GET", f"/data/{key}")
            assert (status, len(body)) == (200, self.size)

        keys = self.keys()
        with ThreadPoolExecutor(clients) as pool:
            return cost_of(disk, lambda: list(pool.map(get, keys)))

    def cost_of_put(self, disk: Disk, clients: int) -> Counts:
        return cost_of(disk, lambda: self.put(clients))


@contextlib.contextmanager
def node_on_one_disk(home: Path, binary: str = BINARY) -> Iterator[tuple[Node, Disk]]:
    with Disk(home / "disk", "xfs", DISK_MIB) as disk:
        node = Node(home, "n1", data_dir=str(disk.path / "data"))
        node.binary, node.has_own_session = binary, False  # as other stores are started
        with contextlib.closing(node):
            node.init().start()
            node.verb("scrub")  # or the first one would come during the work
            yield node, disk


def cost_of_scrub(node: Node, disk: Disk) -> Counts:
    def scrub() -> None:
        assert node.verb("scrub", limit_s=180).returncode == 0

    return cost_of(disk, scrub)


def cost_of_rebuild(home: Path, count: int, size: int, binary: str = BINARY) -> tuple[int, Counts]:
    """A node with 2+1 gets a new disk for a dead one: its shards, and the cost at one source."""
    with contextlib.ExitStack() as stack:
        disks = [stack.enter_context(Disk(home / name, "xfs", 1024)) for name in "abc"]
        paths = [disk.path / "data" for disk in disks]
        dead = paths[1]
        with DiskNode(home, "n1", [*map(str, paths)]) as node:
            node.binary = binary
            node.found()
            Objects(node.port, count, size, binary).put()
            shards = node.metric("hamster_shards_shards")
            node.stop()
            shutil.rmtree(dead)
            dead.mkdir()
            node.start()
            node.verb("scrub")  # as above

            def rebuild() -> None:
                assert node.verb("disk", "replace", str(dead), "-no-wait").returncode == 0
                wait_for("the repair", lambda: node.metric("hamster_shards_shards") >= shards, 300)

            slow_down(disks[2])
            cost = cost_of(disks[2], rebuild)
            return int(node.metric("hamster_repaired_shards_total")), cost
