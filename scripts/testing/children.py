"""The processes below the runner. None of them outlives it.

Nodes and browsers run in sessions of their own, so a signal to a step's process group misses them.
The runner makes itself their parent when theirs has ended, and so finds them all.
"""

import contextlib
import ctypes
import os
import signal
from collections.abc import Iterator
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36


def adopt_orphans() -> None:
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), "prctl")


def ended() -> Iterator[tuple[int, int, float]]:
    """The pid, exit code and CPU seconds of each child that has ended since the last call."""
    with contextlib.suppress(ChildProcessError):
        while (found := os.wait4(-1, os.WNOHANG))[0] != 0:
            pid, status, usage = found
            yield pid, os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime


def living() -> dict[int, str]:
    """The command line of each child, by its pid."""
    found = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            state, parent = (folder / "stat").read_bytes().rpartition(b")")[2].split()[:2]
            if int(parent) == os.getpid() and state != b"Z":
                words = (folder / "cmdline").read_bytes().replace(b"\0", b" ")
                found[int(folder.name)] = words.decode(errors="replace").strip()
    return found


def kill_all() -> list[str]:
    """The command lines of those that it has found. Their own children come next."""
    killed: dict[int, str] = {}
    while new := {pid: words for pid, words in living().items() if pid not in killed}:
        killed |= new
        for pid in new:
            os.kill(pid, signal.SIGKILL)
        for pid in new:
            os.waitpid(pid, 0)
    return list(killed.values())
