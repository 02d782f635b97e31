"""A file system of its own for a node, which can be frozen: then writes neither fail nor return.
Needs root and a loop device."""

import contextlib
import os
import subprocess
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
