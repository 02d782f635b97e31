"""`hamster plan`, against figures that can be worked out on paper."""

import json
from typing import Any

import pytest

from cluster import hamster

TB = 10**12


def plan(words: str) -> Any:
    run = hamster("plan", "-json", *words.split())
    assert run.returncode == 0, run.stderr
    return json.loads(run.stdout)


@pytest.mark.parametrize(
    ("words", "profile", "terabytes", "hosts", "serves"),
    [
        ("4TB", "1+0", 4, 0, False),
        ("4TB,8TB", "1+1", 4, 0, False),
        ("2TB,4TB,6TB,8TB", "2+1", 12, 0, False),
        ("12x11TB", "8+3", 96, 0, False),
        ("12x1TB -profile 4+2", "4+2", 8, 0, False),
        ("4x1TB 4x1TB", "2+2", 4, 1, False),
        ("4x3TB -hosts 3", "6+3", 24, 1, True),
        ("4x11TB -hosts 3 -profile 8+3", "8+3", 96, 0, False),
        ("4x4TB 4TB 8TB -profile 1+1", "1+1", 12, 1, False),
        ("3TB -hosts 6", "4+2", 12, 2, True),
    ],
)
def test_what_is_held_and_survived(
    words: str, profile: str, terabytes: int, hosts: int, serves: bool
) -> None:
    said = plan(words)
    assert (said["profile"], said["survives_disks"]) == (profile, int(profile[-1]))
    assert (said["survives_hosts"], said["serves_without_a_host"]) == (hosts, serves)
    assert 0.95 < said["usable_bytes"] / (terabytes * TB) < 1


def test_a_large_disk_stays_partly_empty_until_it_gets_a_partner() -> None:
    said = plan("4TB,4TB,8TB,16TB")
    assert [round(disk["unused_bytes"] / TB) for disk in said["disks"]] == [0, 0, 0, 8]
    assert said["best_addition"]["disk_bytes"] == 16 * TB
    assert "on 1 disk of 16.0 TB" in hamster("plan", "4TB,4TB,8TB,16TB").stdout
    assert "write 4TB" in hamster("plan", "4T,4T,8T,16T").stdout


def test_the_advice_is_the_smallest_disk_that_helps_most_in_the_right_host() -> None:
    best = plan("4x4TB 3x4TB 4x4TB -add 4TB")["best_addition"]
    assert (best["host"], best["survives_hosts"]) == (2, 1)
    best = plan("4TB -add 2TB,4TB,20TB")["best_addition"]
    assert (best["disk_bytes"], best["profile"]) == (4 * TB, "1+1")
    assert plan("60x1TB")["best_addition"] is None


def test_a_small_host_that_would_shrink_the_store_is_warned_of() -> None:
    """Eleven shards on eleven hosts: each gets one, whatever its size."""
    assert "hold the others back" in hamster("plan", "60x20TB", "-hosts", "10").stdout
    assert "hold the others back" not in hamster("plan", "60x20TB", "-hosts", "11").stdout


def test_a_rebuild_needs_a_disk_beyond_the_width() -> None:
    assert plan("3x4TB")["rebuilds_up_to_bytes"] == 0
    assert plan("4x4TB")["rebuilds_up_to_bytes"] == plan("3x4TB")["usable_bytes"]
    assert plan("3x4TB -hosts 3 -profile 6+3")["rebuilds_up_to_bytes"] == 0


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("4,4", "write it as 4TB"),
        ("4TB, 4TB", "without spaces"),
        ("0x4TB", "6x4TB"),
        ("1TB,18446744073709551615x1TB", "60 disks at most"),
        ("9000P", "no size of a disk"),
        ("60x1TB -hosts 100", "4096 disks at most"),
        ("4TB -hosts 0", "-hosts"),
        ("4TB 8TB -hosts 3", "only one"),
        ("4x4TB -profile 4+2", "needs 6 disks"),
        ("4x4TB -profile 3+1", "must be one of"),
        ("4x4TB -add 2x4TB", "one disk at a time"),
    ],
)
def test_mistakes_are_explained(words: str, message: str) -> None:
    run = hamster("plan", *words.split())
    assert (run.returncode, run.stdout) == (2, "") and message in run.stderr, run.stderr
