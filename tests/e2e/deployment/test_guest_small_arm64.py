"""A machine like a Raspberry Pi 5: arm64 under a kernel with pages of 16 KiB, and 1 GiB of memory.

Unlike qemu-user, the guest has such pages itself, and so has its page cache, which then holds four
of the blocks that a node writes with O_DIRECT in each page.
"""

import random
import shutil
from pathlib import Path

import pytest
from arm64_binary import ARM64, assert_built
from backup_command import DEBIANS_RESTIC, NAME, Place, back_up, done
from bodies import MIB, content
from every_kind import ask
from guest import Guest, GuestNode, needs_guests
from hamster_process import MORE_ENVIRONMENT, ROOT

pytestmark = [pytest.mark.full, pytest.mark.arm64, pytest.mark.long, needs_guests]

# Small objects, which follow each other within a page, and large ones that end within a page.
SIZES = (0, 1, 4097, 5000, 9000, 16_385, 128 * 1024 + 1, 200_000, 9 * MIB + 12_345)


def make_run(guest: Guest, disk: str) -> GuestNode:
    """What `make run` does after the build. The node has no flags, and so its default ports."""
    guest.mount_for_hamster(disk, "ext4")
    node = GuestNode(guest, f"/mnt/{disk}/data", name=disk)
    node.port = 9000
    node.spawn(["bash", "/host/run", "hamster", node.data_dir])
    node.wait_ready()
    return node


def assert_kernel_is_content(guest: Guest) -> None:
    assert "oom_kill 0\n" in guest.sh("cat /proc/vmstat")
    # The kernel says this when a file's direct and buffered writes meet in one page.
    assert "invalidation failure" not in guest.sh("dmesg")


def test_the_quick_start_a_backup_and_a_restore(tmp_path, monkeypatch):
    assert_built()
    monkeypatch.delitem(MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS")
    stored = {"/photos/README.md": Path(ROOT, "README.md").read_bytes()}
    stored |= {f"/photos/{size}": content(str(size), size) for size in SIZES}
    disks = {"first": 1024, "second": 1024, "usb": 512}
    with Guest(tmp_path, disks, arch="arm64", binary=ARM64, memory_mib=1024) as guest:
        shutil.copy(Path(ROOT, "scripts/run"), guest.shared)
        guest.boot()
        assert guest.sh("grep -m1 KernelPageSize /proc/self/smaps").split()[1:] == ["16", "kB"]
        for disk in disks:
            guest.sh(f"mkfs.ext4 -q {guest.device(disk)}")

        node = make_run(guest, "first")
        client = node.client()
        ask(client, "PUT", "/photos")
        for path, body in stored.items():
            ask(client, "PUT", path, body=body)
            # A page that this read leaves in the cache may also cover the next direct write.
            assert ask(client, "GET", path)[1] == body, path
        assert b"<Key>README.md</Key>" in ask(client, "GET", "/photos", {"list-type": "2"})[1]
        assert "<title>" in guest.sh("wget -q -O - http://127.0.0.1:10000/")

        place = Place(guest.shared)
        password = "-password-file", f"/host/{place.password_file.name}"
        guest.mount_for_hamster("usb", "ext4")
        guest.sh("install -d -o hamster -g hamster /mnt/usb/hamster")
        done(node, "add", NAME, "-to", "/mnt/usb/hamster", *password)
        back_up(node)
        assert_kernel_is_content(guest)

        # The first store is lost with the power. Only what the backup has flushed is left.
        guest.cut_power(random.Random())
        guest.boot()
        guest.mount_for_hamster("usb", "ext4")
        node = make_run(guest, "second")
        restore = done(node, "restore", "-from", "/mnt/usb/hamster", *password, "-force")
        assert "Complete: all that the snapshot has is here, and equal." in restore.stdout
        client = node.client()
        for path, body in stored.items():
            assert ask(client, "GET", path)[1] == body, path
        assert node.stop() == 0
        assert_kernel_is_content(guest)

        guest.sh(f"cp -r /mnt/usb/hamster/. /host/{place.folder.name}")
        place.check(DEBIANS_RESTIC)
