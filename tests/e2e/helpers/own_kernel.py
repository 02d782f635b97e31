"""Lets a node on this machine look like one in a container, or on another machine. Needs root."""

import uuid
from pathlib import Path


def as_container(name: str) -> list[str]:
    """A prefix for a command, which then has this host name."""
    return ["unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', name]


def after_boot(home: str | Path) -> list[str]:
    """A prefix for commands, which then share a new boot id."""
    boot_id = uuid.uuid4()
    file = Path(home, f"boot-{boot_id}")
    file.write_text(f"{boot_id}\n")
    cover = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"'
    return ["unshare", "--mount", "sh", "-c", cover, str(file)]
