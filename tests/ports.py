"""Ports for tests that run side by side. No two processes are given the same one.

All lie below the range from which the kernel takes ports of outgoing connections, so a node that is
down for a while finds its ports free again.
"""

import contextlib
import fcntl
import functools
import itertools
import os
import socket
import tempfile
from collections.abc import Iterator

PORTS_OF_A_PROCESS = 250
# Without -admin, a node also listens on its S3 port + 1000: every second thousand is left for that.
FIRST_PORTS = [
    thousand + step
    for thousand in range(12000, 32000, 2000)
    for step in range(0, 1000, PORTS_OF_A_PROCESS)
]


def port_is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
        return True


def _open_lock(first_port: int) -> int:
    path = os.path.join(tempfile.gettempdir(), f"hamster-ports-{first_port}")
    return os.open(path, os.O_RDONLY | os.O_CREAT, 0o644)


@functools.cache
def _own_ports() -> Iterator[int]:
    """Round and round. The lock is held as long as this process lives."""
    for first in FIRST_PORTS:
        lock = _open_lock(first)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return itertools.cycle(range(first, first + PORTS_OF_A_PROCESS))
        except BlockingIOError:
            os.close(lock)
    raise RuntimeError("too many test processes at once")


def free_port() -> int:
    for port in itertools.islice(_own_ports(), PORTS_OF_A_PROCESS):
        if port_is_free(port):
            return port
    raise RuntimeError("all ports of this process are in use")


@contextlib.contextmanager
def fixed_ports(ports: list[int]) -> Iterator[None]:
    """For a test that cannot choose its ports: waits until no other test has them."""
    lock = _open_lock(ports[0])
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert all(map(port_is_free, ports)), f"one of {ports} is taken on this machine"
        yield
    finally:
        os.close(lock)
