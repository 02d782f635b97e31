"""Finds internal errors and crashes in the logs of the nodes that tests have started.

A test that only expects a request or a command to fail would also pass with a 500 or a crash. So
conftest.py fails every test during which a node logs one. The exception is an error that comes from
damaged data or a failing disk: many tests cause those, and a 500 is the right answer to them.
"""

import contextlib
import re

INTERNAL_ERROR = "internal error: (?!corrupt: |I/O error: |contradiction: )"
FAULT = re.compile(rf"^.*(?:{INTERNAL_ERROR}|hamster: assertion failed).*$", re.MULTILINE)

_read_up_to: dict[str, int] = {}  # by the path of the log
_found: list[str] = []


def watch(log_path: str, start: int = 0) -> None:
    _read_up_to.setdefault(log_path, start)


def _read(log_path: str) -> None:
    with contextlib.suppress(FileNotFoundError), open(log_path, "rb") as log:
        log.seek(_read_up_to[log_path])
        text = log.read().rpartition(b"\n")[0]
        _read_up_to[log_path] += len(text)
        _found.extend(f"{log_path}: {x}" for x in FAULT.findall(text.decode(errors="replace")))


def release(log_path: str) -> None:
    """Call it before the log is removed."""
    if log_path in _read_up_to:
        _read(log_path)
        del _read_up_to[log_path]


def take() -> list[str]:
    """The lines that are new since the last call."""
    for log_path in list(_read_up_to):
        _read(log_path)
    found, _found[:] = _found[:], []
    return found
