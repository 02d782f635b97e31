"""A process that may have few tasks: the node starts threads within the limit, and works on with
those that it has when the kernel refuses more."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

import hamster_process
import pytest
from hamster_process import DiskNode, wait_for
from several_disks import check, fill, node_on, refusal, under_load

pytestmark = pytest.mark.full

LIMIT = 1024


class Cgroup:
    """A cgroup with the pids controller, of version 1 or 2."""

    def __init__(self, path: Path) -> None:
        self.path = path

    def limit(self, tasks: int | str) -> None:
        (self.path / "pids.max").write_text(str(tasks))

    def tasks(self) -> int:
        return int((self.path / "pids.current").read_text())

    def refused_tasks(self) -> int:
        return int((self.path / "pids.events").read_text().split()[1])

    def hold(self, node: DiskNode) -> None:
        node.prefix = ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(self.path)]


@pytest.fixture
def cgroup() -> Iterator[Cgroup]:
    top = Path("/sys/fs/cgroup")
    group = Cgroup((top / "pids" if (top / "pids").is_dir() else top) / f"hamster-{os.getpid()}")
    group.path.mkdir()
    yield group
    wait_for("the cgroup is empty", lambda: group.tasks() == 0)
    group.path.rmdir()


@pytest.fixture(autouse=True)
def many_cores(monkeypatch: pytest.MonkeyPatch) -> None:
    settings = "cores=256,files=4MiB,disk=1GiB,pbkdf2=1"
    monkeypatch.setitem(hamster_process.MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS", settings)


def assert_no_disk_is_blamed(node: DiskNode) -> None:
    assert not re.search("is out of use|no current copy|disk_down|disk_failed", node.log())


def test_256_cores_and_60_disks_serve_within_1024_tasks(tmp_path: Path, cgroup: Cgroup) -> None:
    cgroup.limit(LIMIT)
    with node_on(tmp_path, 60) as node:
        cgroup.hold(node)
        node.found()
        at_start = cgroup.tasks()
        fill(node)
        peak = 0
        for mode, size, requests in (
            ("put", "4KiB", 300),
            ("put", "2MiB", 64),
            ("mixed", "1MiB", 100),
        ):
            flags = "-size", size, "-requests", requests, "-clients", 64, "-objects", 32
            run = hamster_process.hamster(
                "bench", mode, "-endpoint", node.endpoint, *flags, limit_s=300
            )
            assert run.returncode == 0, run.stdout + run.stderr
            print(run.stdout)
            peak = max(peak, cgroup.tasks())  # idle threads stay for ten seconds
        check(node)
        print(f"{at_start} tasks at the start, {peak} after load, {cgroup.refused_tasks()} refused")
        assert cgroup.refused_tasks() == 0
        assert "starts threads for 28 of its 256 cores" in node.log()
        assert_no_disk_is_blamed(node)
        assert node.stop() == 0


@pytest.mark.parametrize("disks", [1, 4])
def test_a_node_works_while_it_gets_no_thread(tmp_path: Path, cgroup: Cgroup, disks: int) -> None:
    cgroup.limit(256)
    with node_on(tmp_path, disks) as node:
        cgroup.hold(node)
        node.found()
        cgroup.limit(1)  # as if other processes had taken the rest
        fill(node)
        with under_load(node):
            for _ in range(5):
                fill(node)
        check(node)
        assert_no_disk_is_blamed(node)
        assert node.stop() == 0  # with all stores flushed


@pytest.mark.parametrize("by_cgroup", [True, False])
def test_too_few_tasks_refuse_the_start(tmp_path: Path, cgroup: Cgroup, by_cgroup: bool) -> None:
    def allow(tasks: int) -> None:
        if by_cgroup:
            cgroup.limit(tasks)
            cgroup.hold(node)
        else:
            node.prefix = ["prlimit", f"--nproc={tasks}"]

    with node_on(tmp_path, 4) as node:
        allow(64)
        said = refusal(node, "-init")
        assert ("--pids-limit" if by_cgroup else "LimitNPROC") in said
        allow(int(re.findall(r"Set at least (\d+)", said)[0]))
        node.found()
        fill(node)
        check(node)
        assert cgroup.refused_tasks() == 0


def test_no_disk_is_added_that_would_refuse_the_next_start(tmp_path: Path, cgroup: Cgroup) -> None:
    cgroup.limit(95)
    with node_on(tmp_path, 2) as node:
        cgroup.hold(node)
        node.found()
        run = node.verb("disk", "add", tmp_path / "third", "-same-device")
        assert run.returncode != 0
        assert "a node with 3 disks needs" in run.stderr
        assert len(node.disks()) == 2
