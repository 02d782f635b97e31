"""A device in memory with a volatile write cache, served as one file through FUSE.

usage: disk_device.py EMPTY_FILE BYTES
A loop device on that file turns each flush of the cache into an fsync. Each line on stdin names a
method of Device and its arguments in JSON, and is answered with the counts. It ends with its stdin.
Tests use it through faulty_disk.py.
"""

import contextlib
import ctypes
import dataclasses
import enum
import errno
import json
import mmap
import os
import random
import select
import stat
import struct
import sys
import time

SEEK_US = 8000
BYTES_PER_US = 150
CUT_WITHIN_S = 0.3  # if no flush comes
MOST_BYTES = 1 << 20  # of one request

# From linux/fuse.h.
FORGET, GETATTR, OPEN, READ, WRITE, FSYNC, INIT = 2, 3, 14, 15, 16, 20, 26
INTERRUPT, BATCH_FORGET = 36, 42
BIG_WRITES, MAX_PAGES, DIRECT_IO = 1 << 5, 1 << 22, 1
IN_HEADER = struct.Struct("=4xIQ24x")  # opcode, id
OUT_HEADER = struct.Struct("=IiQ")  # length, error, id
IO_IN = struct.Struct("=8xQI20x")  # offset, size
INIT_OUT = struct.Struct("=II4xI4xI4xH34x")  # major, minor, flags, most bytes, most pages
ATTR_OUT = struct.Struct("=Q8xQQ44xII20x")  # seconds valid, inode, size, mode, links


@dataclasses.dataclass
class Counts:
    reads: int = 0
    read_bytes: int = 0
    failed_reads: int = 0
    writes: int = 0
    written_bytes: int = 0
    flushes: int = 0
    dropped_bytes: int = 0  # by cuts
    seeks: int = 0  # these two only of a hard disk
    busy_us: int = 0


class Power(enum.Enum):
    ON = enum.auto()
    FAILING = enum.auto()  # goes off just before the next flush, when most is at stake
    OFF = enum.auto()  # nothing is answered
    GHOST = enum.auto()  # answers, so that the file system can be unmounted, and keeps nothing


class Platter:
    """Takes the time of a hard disk. With a cache, writes seek only when they are flushed."""

    def __init__(self, counts: Counts, has_cache: bool) -> None:
        self.counts = counts
        self.has_cache = has_cache
        self.waiting: dict[int, int] = {}  # sizes by offset
        self.head = 0
        self.late_us = 0.0

    def read(self, offset: int, size: int) -> None:
        self._spend(self._move(offset, size) + size // BYTES_PER_US)

    def write(self, offset: int, size: int) -> None:
        if self.has_cache:
            self.waiting[offset] = size
            self._spend(size // BYTES_PER_US)
        else:
            self.read(offset, size)

    def flush(self) -> None:
        if self.waiting or not self.has_cache:
            self._spend(max(SEEK_US, sum(self._move(*one) for one in sorted(self.waiting.items()))))
        self.waiting.clear()

    def _move(self, offset: int, size: int) -> int:
        """A short way forward costs only the time in which it passes by."""
        gap, self.head = offset - self.head, offset + size
        if 0 <= gap < SEEK_US * BYTES_PER_US:
            return gap // BYTES_PER_US
        self.counts.seeks += 1
        return SEEK_US

    def _spend(self, us: int) -> None:
        """What a busy machine oversleeps is taken from the next delays."""
        self.counts.busy_us += us
        begun = time.monotonic()
        if us > self.late_us:
            time.sleep((us - self.late_us) / 1e6)
        self.late_us = min(SEEK_US, self.late_us + (time.monotonic() - begun) * 1e6 - us)


class Device:
    def __init__(self, size: int) -> None:
        self.image = mmap.mmap(-1, size, mmap.MAP_PRIVATE)
        self.counts = Counts()
        self.power = Power.ON
        self.off_at = 0.0
        self.last_flush = 0  # the number of the last one that a failing disk completes
        self.cache: list[tuple[int, bytes, bytes]] = []  # not flushed: offset, before, after
        self.cached_at_cut = 0
        self.unreadable: set[tuple[int, int]] = set()  # begin, end
        self.fails_reads = self.fails_writes = self.lies = False
        self.platter: Platter | None = None

    def read(self, offset: int, size: int) -> bytes:
        if self.fails_reads or any(a < offset + size and offset < b for a, b in self.unreadable):
            self.counts.failed_reads += 1
            raise OSError(errno.EIO, "read")
        self.counts.reads += 1
        self.counts.read_bytes += size
        if self.platter:
            self.platter.read(offset, size)
        return self.image[offset : offset + size]

    def write(self, offset: int, data: bytes) -> None:
        if self.fails_writes:
            raise OSError(errno.EIO, "write")
        begun = time.monotonic()
        end = offset + len(data)
        self.unreadable = {(a, b) for a, b in self.unreadable if b <= offset or end <= a}
        self.counts.writes += 1
        self.counts.written_bytes += len(data)
        before = self.image[offset:end]
        self.cache.append((offset, before, data))
        if before != data:  # so zeros take no memory
            self.image[offset:end] = data
        if self.platter:
            self.platter.late_us += (time.monotonic() - begun) * 1e6  # the copies took time too
            self.platter.write(offset, len(data))

    def flush(self) -> None:
        self.counts.flushes += 1
        if self.power is Power.GHOST or self.lies:
            return
        self.cache.clear()
        if self.platter:
            self.platter.flush()

    # The commands.

    def count(self) -> None:
        """Only asks for the answer."""

    def cut(self, more_flushes: int = 0, within_s: float = CUT_WITHIN_S) -> None:
        """Answered when the power is off."""
        self.power = Power.FAILING
        self.last_flush = self.counts.flushes + more_flushes
        self.off_at = time.monotonic() + within_s

    def ghost(self) -> None:
        self.power = Power.GHOST

    def power_on(self, chance: float, unit: int, seed: int) -> None:
        """Each `unit` bytes that were in the cache at the cut are kept with this chance."""
        dice = random.Random(seed)
        for offset, before, _ in reversed(self.cache):
            self.image[offset : offset + len(before)] = before
        for offset, _, after in self.cache[: self.cached_at_cut]:
            for border in range(-(offset % unit), len(after), unit):
                at = max(border, 0)
                piece = after[at : border + unit]
                if not self.lies and dice.random() < chance:
                    self.image[offset + at : offset + at + len(piece)] = piece
                else:
                    self.counts.dropped_bytes += len(piece)
        self.cache.clear()
        self.power = Power.ON

    def lie(self) -> None:
        self.lies = True

    def fail(self, reads: bool, writes: bool) -> None:
        self.fails_reads, self.fails_writes = reads, writes

    def spoil(self, offset: int, size: int) -> None:
        self.unreadable.add((offset, offset + size))

    def spin(self, has_cache: bool) -> None:
        self.platter = Platter(self.counts, has_cache)

    def mend(self) -> None:
        self.unreadable.clear()
        self.fails_reads = self.fails_writes = self.lies = False
        self.platter = None


class Server:
    def __init__(self, path: str, device: Device) -> None:
        self.device = device
        self.fuse = os.open("/dev/fuse", os.O_RDWR | os.O_NONBLOCK)
        self.request = memoryview(bytearray(MOST_BYTES + 8192))
        options = f"fd={self.fuse},rootmode=100000,user_id=0,group_id=0,allow_other"
        libc = ctypes.CDLL(None, use_errno=True)
        if libc.mount(b"disk", path.encode(), b"fuse", ctypes.c_ulong(0), options.encode()):
            raise OSError(ctypes.get_errno(), f"mount {path}")

    def run(self) -> None:
        while True:
            ready = select.select([sys.stdin, self.fuse], [], [], CUT_WITHIN_S)[0]
            if sys.stdin in ready:
                self.obey()
            if self.fuse in ready:
                self.serve()
            if self.device.power is Power.FAILING and time.monotonic() >= self.device.off_at:
                self.go_off()

    def obey(self) -> None:
        name, *arguments = json.loads(sys.stdin.readline() or sys.exit())
        getattr(self.device, name)(*arguments)
        if self.device.power is not Power.FAILING:
            self.report()

    def report(self) -> None:
        print(json.dumps(dataclasses.asdict(self.device.counts)), flush=True)

    def go_off(self) -> None:
        self.device.power = Power.OFF
        self.device.cached_at_cut = len(self.device.cache)
        self.report()
        while self.device.power is Power.OFF:
            self.obey()

    def serve(self) -> None:
        try:
            os.readv(self.fuse, [self.request])
        except BlockingIOError:
            return
        except OSError as error:
            sys.exit(0 if error.errno == errno.ENODEV else str(error))  # ENODEV: unmounted
        opcode, number = IN_HEADER.unpack_from(self.request)
        if opcode in (FORGET, BATCH_FORGET, INTERRUPT):
            return
        try:
            code, body = 0, self.answer(opcode, self.request[IN_HEADER.size :])
        except OSError as error:
            code, body = -error.errno, b""
        with contextlib.suppress(FileNotFoundError):  # who asked was interrupted
            os.writev(self.fuse, [OUT_HEADER.pack(OUT_HEADER.size + len(body), code, number), body])

    def answer(self, opcode: int, body: memoryview) -> bytes:
        if opcode == READ:
            return self.device.read(*IO_IN.unpack_from(body))
        if opcode == WRITE:
            offset, size = IO_IN.unpack_from(body)
            self.device.write(offset, bytes(body[IO_IN.size :][:size]))
            return struct.pack("=I4x", size)
        if opcode == FSYNC:
            is_due = self.device.counts.flushes >= self.device.last_flush
            if self.device.power is Power.FAILING and is_due:
                self.go_off()
            self.device.flush()
            return b""
        if opcode == INIT:
            pages = MOST_BYTES // mmap.PAGESIZE
            return INIT_OUT.pack(7, 31, BIG_WRITES | MAX_PAGES, MOST_BYTES, pages)
        if opcode == GETATTR:
            return ATTR_OUT.pack(86400, 1, len(self.device.image), stat.S_IFREG | 0o600, 1)
        if opcode == OPEN:
            return struct.pack("=8xI4x", DIRECT_IO)
        raise OSError(errno.ENOSYS, "not needed by a loop device")


if __name__ == "__main__":
    Server(sys.argv[1], Device(int(sys.argv[2]))).run()
