"""The copies of the metadata on the disks of one node, with the real files of a real process."""

import shutil
from pathlib import Path

import pytest
from hamster_process import wait_for
from several_disks import check, do, fill, node_on

# What a disk has only for itself. Any other name belongs in src/storage/disks/mirror/file_scope.cc.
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


def damage_log(disk: str, block: int) -> None:
    with open(min(Path(disk, "meta", "log").glob("*.wal")), "r+b") as file:
        file.seek(block * 4096)
        file.write(b"rot")


def test_a_scrub_repairs_and_reports_damage_on_both_mirrors(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        damage_log(node.paths[0], 1)
        damage_log(node.paths[1], 0)
        assert "of the metadata, all repaired: 1." in do(node, "scrub")
        assert "1 damaged metadata file" in node.verb("status", "-check").stdout
        node.kill()
        shutil.rmtree(node.data_dir)
        check(node.start())


def test_a_scrub_finds_damage_in_the_store(tmp_path: Path) -> None:
    with node_on(tmp_path, 1) as node:
        fill(node.found())
        assert node.stop() == 0
        check(node.start())
        for table in Path(node.data_dir, "meta").glob("store*/*.sst"):
            with open(table, "r+b") as file:
                file.seek(100)
                file.write(b"rot")
        assert "`hamster status` says what to do" in node.verb("scrub").stderr
        assert "metadata_damaged" in node.verb("status").stdout
        node.stop()
        check(node.start())
        assert "Everything was read" in do(node, "scrub")


@pytest.mark.full
def test_a_scrub_replaces_the_damaged_log_of_each_member(tmp_path: Path) -> None:
    with node_on(tmp_path, 1) as n1, node_on(tmp_path, 1, "n2") as n2:
        n2.start(token=n1.found().token())
        wait_for("n2 votes", lambda: "voter" in n1.verb("status").stdout)
        fill(n1)
        for node in n1, n2:
            damage_log(node.data_dir, 1)
            assert node.json("scrub")["damaged_files"] == 1
        for node in n1, n2:
            node.kill()
            check(node.start())
            assert not Path(node.data_dir, "meta", "damaged-log").exists()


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
