"""The machines of one test, on a network from which nothing leads out."""

import contextlib
import fcntl
import hashlib
import os
import shutil
import time
from pathlib import Path

from debian_machine import checked
from hamster_process import BINARY, ROOT

from . import first_pages
from .machine import Machine, new_switch
from .page import Page

# A .deb, or a folder that has one: it is installed in place of the binary under test.
PACKAGE = os.environ.get("HAMSTER_PACKAGE")
SAVED = Path(ROOT, "build", "release", "guides")
FRESH_S = 3600  # a saved machine must not be so old that its backup is overdue


def package():
    given = Path(PACKAGE).resolve()
    ours = checked(["dpkg", "--print-architecture"]).strip()
    (found,) = given.glob(f"hamster_*_{ours}.deb") if given.is_dir() else [given]
    return found


def copy(*paths):
    checked(["cp", "-a", "--sparse=always", *paths])


@contextlib.contextmanager
def saved(name, make, inputs=""):
    """A folder that `make` has filled, for all workers and for the runs of the next hour."""
    sources = [package() if PACKAGE else Path(BINARY), Path(ROOT, "build", "debian-guides")]
    sources += Path(ROOT, "packaging").rglob("*")
    sources += [Path(__file__).with_name(f) for f in ("first_pages.py", "lab.py", "machine.py")]
    times = sorted((str(path), path.stat().st_mtime_ns) for path in sources)
    fingerprint = hashlib.sha256(f"{times}{inputs}".encode()).hexdigest()
    folder, stamp = SAVED / name, SAVED / f"{name}.stamp"
    SAVED.mkdir(parents=True, exist_ok=True)
    with stamp.open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if stamp.read_text() != fingerprint or time.time() - stamp.stat().st_mtime > FRESH_S:
            stamp.write_text("")
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            make(folder)
            stamp.write_text(fingerprint)
        yield folder


def make_dist(folder):
    """What a machine installs Hamster from: see first_pages.install()."""
    if PACKAGE:
        shutil.copy(package(), folder)
    else:
        checked([Path(ROOT, "packaging", "stage"), folder / "staged", BINARY])


def make_server(folder):
    with Lab(folder / "lab") as lab:
        machine = lab.bare()
        for name, follow in first_pages.ALL.items():
            follow(machine, Page(name))
        machine.run("systemctl stop hamster; umount /mnt/*")
        machine.switch_off()
        for part in ("upper", "disks"):
            (machine.home / part).rename(folder / part)


class Lab:
    """The first machine is n1 at 10.0.0.1, the second n2 at 10.0.0.2, and so on. The test itself
    has 10.0.0.254 in `network`."""

    def __init__(self, home):
        self.home, self.machines = home, []
        home.mkdir()
        with saved("dist", make_dist) as dist:
            copy(dist, home / "dist")
        self.network = new_switch()

    def _plug_in(self):
        number = len(self.machines) + 1
        self.machines.append(
            Machine(self.home / f"n{number}", number, self.home / "dist", self.network)
        )
        return self.machines[-1]

    def bare(self):
        """A machine without Hamster."""
        machine = self._plug_in()
        machine.boot()
        return machine

    def after(self, last):
        """A machine that has followed the first pages up to this one, such as "install"."""
        machine, names = self.bare(), list(first_pages.ALL)
        for name in names[: names.index(last) + 1]:
            first_pages.ALL[name](machine, Page(name))
        return machine

    def server(self):
        """A copy of a machine that has followed all five pages."""
        assert not self.machines, "its certificate is for the first address"
        machine = self._plug_in()
        blocks = [(b.text, b.shown) for name in first_pages.ALL for b in Page(name).blocks]
        with saved("server", make_server, blocks) as folder:
            copy(folder / "upper", folder / "disks", machine.home)
        machine.boot()
        machine.run("hamster status -check", wait_s=60)
        return machine

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.ExitStack() as stack:
            stack.callback(shutil.rmtree, self.home)
            stack.callback(self.network.close)
            for machine in self.machines:
                stack.callback(machine.close)
            faults = [fault for machine in self.machines for fault in machine.faults()]
        assert not faults, "\n".join(["a node has logged:", *faults[:10]])
