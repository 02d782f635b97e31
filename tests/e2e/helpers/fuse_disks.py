"""File systems of USB disks and NAS pools, through FUSE. Needs root, FUSE and a loop device."""

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

from faulty_disk import run


@contextlib.contextmanager
def fuse_disk(mount: Path, kind: str, *options: str) -> Iterator[Path]:
    """Mounts an empty "ntfs" or "exfat" there. It lies in a file beside the directory."""
    image = mount.with_suffix(".image")
    mount.mkdir()
    run("truncate", "-s", "8G", image)
    with contextlib.ExitStack() as stack:
        stack.callback(image.unlink)
        if kind == "ntfs":
            run("mkfs.ntfs", "-Q", "-F", image)
            run("ntfs-3g", *options, image, mount)
        else:
            run("mkfs.exfat", image)
            device = run("losetup", "-f", "--show", image)
            stack.callback(run, "losetup", "-d", device)
            run("mount.exfat-fuse", *options, device, mount)
        stack.callback(subprocess.run, ["umount", "-l", mount], check=True)
        yield mount


@contextlib.contextmanager
def folder_through_fuse(mount: Path, *command: str) -> Iterator[Path]:
    """Shows an empty directory there, through a program such as mergerfs or bindfs."""
    source = mount.with_suffix(".source")
    mount.mkdir()
    source.mkdir()
    run(*command, source, mount)
    try:
        yield mount
    finally:
        run("umount", "-l", mount)
