"""The copies of the metadata on the disks of one node, with the real files of a real process."""

import shutil
from pathlib import Path

from hamster_process import wait_for
from test_disks import check, do, fill, node_on

# What a disk has only for itself. Any other name belongs in src/disks/mirror/reach.cc.
OWN = {"admin.sock", "damaged", "disk.label", "disk.probe", "lock", "reserve", "scrub", "shards"}


def mirrored_files(disk: str) -> dict[str, bytes]:
    names = [path.relative_to(disk) for path in Path(disk).rglob("*") if path.is_file()]
    return {
        str(name): (disk / name).read_bytes()
        for name in names
        if name.parts[0] not in OWN and not str(name).startswith("meta/store")
    }


def test_every_file_is_mirrored_and_mended_from_its_mirror(tmp_path: Path) -> None:
    with node_on(tmp_path, 2) as node:
        fill(node.found())
        do(node, "rotate-secret")
        do(node, "rotate-ca")
        for disk in node.paths:
            assert node.stop() == 0
            first, second = map(mirrored_files, node.paths)
            assert first.keys() == second.keys()
            assert [name for name in first if first[name] != second[name]] == []
            for name in first:
                with open(Path(disk, name), "r+b") as file:
                    file.write(b"rot")
            check(node.start())


def test_a_disk_that_has_missed_a_rotation_gets_the_new_secret(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        assert node.found().stop() == 0
        shutil.copytree(
            node.data_dir,
            tmp_path / "image",
            ignore=shutil.ignore_patterns("reserve", "shards", "*.sock"),
        )
        fill(node.start())
        do(node, "rotate-secret")
        node.kill()
        shutil.rmtree(Path(node.data_dir, "meta"))
        shutil.copytree(tmp_path / "image", node.data_dir, dirs_exist_ok=True)
        check(node.start())
        wait_for(
            "all disks have one secret",
            lambda: len({Path(path, "cluster.secret").read_bytes() for path in node.paths}) == 1,
        )
