"""The guest itself: if its power cuts lost nothing, the other tests here would prove nothing."""

import random

import pytest
from every_kind import ask
from guest import Guest, GuestNode, needs_guests

pytestmark = [pytest.mark.full, pytest.mark.long, needs_guests]


def test_a_power_cut_loses_what_was_not_flushed_and_keeps_what_a_node_acknowledged(tmp_path):
    body = random.randbytes(100_000)
    with Guest(tmp_path, disks={"data": 512, "raw": 1}) as guest:
        guest.boot()
        assert guest.sh("ls /sys/class/net").split() == ["lo"]
        guest.sh(f"mkfs.ext4 -q {guest.device('data')}")
        guest.mount_for_hamster("data", "ext4")
        node = GuestNode(guest, "/mnt/data/hamster").start("-init")
        ask(node.client(), "PUT", "/photos")
        ask(node.client(), "PUT", "/photos/cat", body=body)
        raw = guest.device("raw")
        guest.sh(f"""
            yes | dd of={raw} bs=4096 count=1 iflag=fullblock conv=fsync
            yes | dd of={raw} bs=4096 count=255 seek=1 iflag=fullblock oflag=direct
        """)

        guest.cut_power(random.Random(1))

        image = (tmp_path / "raw.image").read_bytes()
        assert image.startswith(b"y\n" * 2048)
        assert bytes(4096) in image
        guest.boot()
        guest.mount_for_hamster("data", "ext4")
        assert node.start().client().request("GET", "/photos/cat")[2] == body
        assert node.stop() == 0
