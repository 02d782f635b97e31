"""The faulty disk has the faults that other tests rely on."""

import errno
import os
import random

import pytest
from disk_device import SEEK_US
from faulty_disk import BLOCK, Disk, cut_power, needs_faulty_disks

pytestmark = [needs_faulty_disks, pytest.mark.full]


@pytest.mark.parametrize("kind", ["ext4", "xfs", "btrfs"])
def test_a_cut_keeps_what_was_flushed_unless_the_disk_lies(tmp_path, kind):
    with Disk(tmp_path / "disk", kind) as disk:
        for name in "flushed", "ignored":
            (disk.path / name).write_text(name)
            disk.sync()
            cut_power([disk], [], random.Random(1))
            disk.lie()
        assert (disk.path / "flushed").read_text() == "flushed"
        assert not (disk.path / "ignored").exists()


@pytest.mark.parametrize("kind", ["ext4", "xfs"])
def test_only_the_chosen_block_is_unreadable(tmp_path, kind):
    with Disk(tmp_path / "disk", kind) as disk:
        path, content = disk.path / "file", os.urandom(3 * BLOCK)
        path.write_bytes(content)
        disk.make_unreadable(path, BLOCK + 7)
        with path.open("rb", buffering=0) as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_RANDOM)
            for at in 0, 2 * BLOCK:
                assert os.pread(file.fileno(), BLOCK, at) == content[at : at + BLOCK]
            with pytest.raises(OSError) as caught:
                os.pread(file.fileno(), BLOCK, BLOCK)
        assert caught.value.errno == errno.EIO
        disk.mend()
        assert path.read_bytes() == content


@pytest.mark.parametrize("has_cache", [False, True])
def test_a_hard_disk_pays_for_its_seeks(tmp_path, has_cache):
    with Disk(tmp_path / "disk") as disk:
        disk.be_hard_disk(has_cache)
        (disk.path / "file").write_text("content")
        disk.sync()
        counts = disk.counts()
        assert counts.busy_us >= counts.seeks * SEEK_US > 0
