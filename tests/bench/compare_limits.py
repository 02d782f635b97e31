"""For compare.py: what the disk, one core and loopback do without a store, in steps a second."""

import functools
import itertools
import mmap
import os
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable

import page
from compare_rows import GIB, KIB, MIB

SECONDS = 0.2 if page.QUICK else 2


def steps_a_second(step: Callable[[int], object], most: int = 1 << 62) -> float:
    begin = time.monotonic()
    for done in itertools.count(1):
        step(done - 1)
        took = time.monotonic() - begin
        if took >= SECONDS or done == most:
            return done / took


def durable_writes(size: int, file_size: int, is_written_before: bool) -> float:
    """One at a time, past the page cache."""
    block = mmap.mmap(-1, size)  # aligned, as O_DIRECT demands
    block.write(os.urandom(size))
    with tempfile.NamedTemporaryFile() as file:
        if is_written_before:  # so that a write changes nothing of the file system's own
            file.write(os.urandom(file_size))
            file.flush()
            os.fsync(file.fileno())
        fd = os.open(file.name, os.O_WRONLY | os.O_DIRECT | os.O_DSYNC)
        try:
            return steps_a_second(lambda n: os.pwrite(fd, block, n * size), file_size // size)
        finally:
            os.close(fd)


def openssl(algorithm: str) -> float:
    """A step is a byte."""
    words = f"openssl speed -elapsed -mr -seconds 1 -bytes {64 * KIB} -evp {algorithm}".split()
    said = subprocess.run(words, capture_output=True, text=True, check=True).stdout
    # +F:25:AES-256-GCM:4645692404.49
    return next(float(line.split(":")[3]) for line in said.splitlines() if line.startswith("+F:"))


def loopback() -> float:
    """One thread sends and one receives. A step is a byte."""

    def drain(connection: socket.socket) -> None:
        buffer = bytearray(MIB)
        with connection:
            while connection.recv_into(buffer):
                pass

    data = os.urandom(MIB)
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.create_connection(server.getsockname()) as sender,
    ):
        threading.Thread(target=drain, args=server.accept()[:1]).start()
        return MIB * steps_a_second(lambda _: sender.sendall(data))


MEASURES: dict[str, Callable[[], float]] = {
    "disk-sequential": functools.partial(durable_writes, 8 * MIB, 4 * GIB, False),
    "disk-4KiB": functools.partial(durable_writes, 4 * KIB, 64 * MIB, True),
    **{name: functools.partial(openssl, name) for name in ("md5", "sha256", "aes-256-gcm")},
    "loopback": loopback,
}
