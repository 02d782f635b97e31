"""A file system of its own for a node, which can be frozen: then writes neither fail nor return.
Or slowed, by freezing it again and again. Needs root and a loop device."""

import contextlib
import os
import subprocess
import sys
from collections.abc import Iterator


def can_make_disks() -> bool:
    return os.geteuid() == 0 and os.path.exists("/dev/loop-control")


@contextlib.contextmanager
def own_disk(mount: str, size: str) -> Iterator[None]:
    """Mounts an empty ext4 there. It lies in a file beside the directory."""
    image = mount + ".image"
    os.mkdir(mount)
    subprocess.run(["mkfs.ext4", "-q", image, size], check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["mount", "-o", "loop", image, mount], check=True)
    try:
        yield
    finally:
        subprocess.run(["umount", "-l", mount], check=True)
        os.remove(image)


@contextlib.contextmanager
def frozen(mount: str) -> Iterator[None]:
    """A shell thaws it at the end of its input, so also when this process is killed."""
    assert os.path.exists(mount + ".image"), "only a disk of own_disk()"
    assert os.path.ismount(mount), "it would freeze the file system around it"
    script = (
        'trap "" PIPE HUP INT TERM; fsfreeze -f "$0" || exit;'
        ' echo frozen; read -r _; fsfreeze -u "$0"'
    )
    with subprocess.Popen(
        ["sh", "-c", script, mount],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        start_new_session=True,
    ) as keeper:
        assert keeper.stdout is not None
        assert keeper.stdout.readline() == b"frozen\n"
        yield


# With the calls FIFREEZE and FITHAW. To start fsfreeze each time would leave long gaps on a busy
# machine.
FREEZE_AGAIN_AND_AGAIN = """
import fcntl, os, select, signal, sys, time
for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
    signal.signal(number, signal.SIG_IGN)
mount, is_over = os.open(sys.argv[1], os.O_RDONLY), False
while not is_over:
    fcntl.ioctl(mount, 0xC0045877)
    is_over = select.select([sys.stdin], [], [], float(sys.argv[2]))[0]
    fcntl.ioctl(mount, 0xC0045878)
    time.sleep(0.02)
"""


@contextlib.contextmanager
def slowed(mount: str, seconds: float) -> Iterator[None]:
    """Most writes wait, for up to so long. It ends like frozen()."""
    assert os.path.exists(mount + ".image"), "only a disk of own_disk()"
    assert os.path.ismount(mount), "it would freeze the file system around it"
    command = [sys.executable, "-c", FREEZE_AGAIN_AND_AGAIN, mount, str(seconds)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True) as keeper:
        yield
    assert keeper.returncode == 0
