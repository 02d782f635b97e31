"""A backup of the disks is put back: over existing files, beside a fast directory, or in part."""

import os
import random
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from marks import only_full
from recovery_steps import fill
from several_disks import check, do, node_on
from several_disks import fill as fill_box

from cluster import all_there, wait_for

OVER_OLD_FILES = {
    "cp": 'cp -a "$1/." "$2"',
    "tar": 'tar -C "$1" -Scf - . | tar -C "$2" -xf -',
    "rsync": 'rsync -a "$1/" "$2"',
    "rsync --delete": 'rsync -a --delete "$1/" "$2"',
    "rsync --inplace": 'rsync -a --inplace "$1/" "$2"',
}


def back_up(node, to):
    """Stops the node. {path of a disk: its copy}."""
    assert node.stop() == 0
    to.mkdir()
    # rsync takes files of one size and second for equal.
    subprocess.run(
        ["find", *node.paths, "-exec", "touch", "-d", "1 hour ago", "{}", "+"], check=True
    )
    subprocess.run(["cp", "-a", *node.paths, to], check=True)
    return {path: to / Path(path).name for path in node.paths}


@pytest.mark.parametrize("disks", [1, 3])
@pytest.mark.parametrize("tool", ["cp", *only_full(*list(OVER_OLD_FILES)[1:])])
def test_a_restore_over_existing_files_is_a_copy(tmp_path, tool, disks):
    with node_on(tmp_path, disks) as node:
        stored = fill(node.found())
        copies = back_up(node, tmp_path / "backup")
        fill(node.start(), "later")
        node.kill()
        subprocess.run(["chown", "-R", str(os.getuid()), *node.paths], check=True)
        assert node.start().status()["copy"] is None
        node.kill()
        for path, copy in copies.items():
            subprocess.run(["sh", "-c", OVER_OLD_FILES[tool], "sh", copy, path], check=True)
        assert node.start().status()["copy"]
        all_there(node, stored)
        do(node, "confirm-move", "-force")
        assert node.stop() == 0
        assert node.start().status()["copy"] is None


@pytest.mark.parametrize("lacking", [0, *only_full(1)])
def test_the_fast_directory_does_not_win_over_restored_disks(tmp_path, lacking):
    with node_on(tmp_path, 3) as node:
        node.flags += ["-fast-dir", str(tmp_path / "fast")]
        stored = fill(node.found())
        copies = back_up(node, tmp_path / "backup")
        do(node.start(), "disk", "add", str(tmp_path / "added"), "-same-device")
        assert node.stop() == 0
        later = fill(node.start(), "later")
        for path in stored:
            assert node.client().request("DELETE", path)[0] == 204
        held = node.status()["stored_bytes"]
        wait_for("shards to leave the indexes", lambda: node.status()["stored_bytes"] < held * 0.7)
        assert node.stop() == 0
        for path in *node.paths, tmp_path / "added":
            shutil.rmtree(path)
        for path in node.paths[lacking:]:
            os.rename(copies[path], path)
        all_there(node.start(), stored)
        assert {node.client().request("GET", path)[0] for path in later} == {404}


def in_order_of_tar(path, shuffle):
    """Depth first, with the names of each directory in any order."""
    yield path
    if path.is_dir():
        for child in shuffle(sorted(path.iterdir())):
            yield from in_order_of_tar(child, shuffle)


def starts(node):
    node.start(wait=False)
    wait_for(node.log, lambda: not node.is_running() or " ready: " in node.log())
    return node.is_running()


@pytest.mark.parametrize(
    "last",
    ["shards segments", *only_full("shards index", "meta log", "meta store", "reserve spare")],
)
def test_a_shortened_archive_is_refused_or_has_all_and_is_a_copy(tmp_path, last):
    """The names in `last` end the archive: an earlier cut leaves too little for any start."""
    draw = random.Random(last)

    def shuffle(paths):
        return sorted(
            paths,
            key=lambda one: (one.name == "disk.birth", one.name in last.split(), draw.random()),
        )

    with node_on(tmp_path, 1) as node:
        stored = fill(node.found())
        stored["/bucket/large"] = draw.randbytes(3 << 20)
        assert node.client().request("PUT", "/bucket/large", body=stored["/bucket/large"])[0] == 200
        assert node.stop() == 0
        archive = tmp_path / "backup.tar"
        names = [one.relative_to(tmp_path) for one in in_order_of_tar(Path(node.data_dir), shuffle)]
        subprocess.run(
            ["tar", "-C", tmp_path, "--no-recursion", "-cf", archive, *names], check=True
        )
        with tarfile.open(archive) as opened:
            members = [one for one in opened if set(one.name.split("/")) & set(last.split())]
        cuts = {
            at
            for one in members
            for at in (one.offset, one.offset_data + one.size // 9)
            if one.size
        }
        for cut in sorted(cuts, reverse=True):
            shutil.rmtree(node.data_dir)
            os.truncate(archive, cut)
            subprocess.run(
                ["tar", "-C", tmp_path, "-xf", archive], capture_output=True, check=False
            )
            if not starts(node):
                assert node.wait_end() == 1
                continue
            all_there(node, stored)
            assert node.status()["copy"], cut
            node.kill()


def test_an_incomplete_copy_starts_when_the_loss_is_accepted(tmp_path):
    with node_on(tmp_path, 1) as node:
        fill(node.found())
        node.data_dir = str(back_up(node, tmp_path / "backup")[node.data_dir])
        segment = min(Path(node.data_dir).glob("shards/segments/*.small"))
        os.truncate(segment, 500_000)
        assert not starts(node) and segment.name in node.log()
        assert node.start("-accept-lost-segments").stop() == 0
        assert node.start().client().request("GET", "/bucket/k0")[0] == 200


def test_one_disk_of_several_without_its_label_does_not_pass_for_the_node(tmp_path):
    with node_on(tmp_path, 4) as node:
        fill_box(node.found())
        assert node.stop() == 0
        Path(node.paths[0], "disk.label").unlink()
        for path in node.paths[1:]:
            shutil.rmtree(path)
            os.mkdir(path)
        assert not starts(node) and "lacks disk.label" in node.log()
        assert node.start("-accept-lost-segments").stop() == 0
        assert starts(node)


@pytest.mark.full
def test_a_shortened_archive_of_several_disks_loses_nothing_in_silence(tmp_path):
    with node_on(tmp_path, 3) as node:
        fill_box(node.found())
        assert node.stop() == 0
        archive = tmp_path / "backup.tar"
        names = [Path(path).name for path in reversed(node.paths)]  # a mirror comes last
        node.data_dir = node.paths[2]  # verbs need a directory that is whole
        node.flags = ["-disks", ",".join(node.paths[:2]), "-same-device"]
        subprocess.run(["tar", "-C", tmp_path, "-cf", archive, *names], check=True)
        with tarfile.open(archive) as opened:
            cuts = [one.offset_data + one.size // 9 for one in opened if one.size > 4096]
        for cut in reversed(cuts[len(cuts) // 3 :]):
            for path in node.paths:
                shutil.rmtree(path, ignore_errors=True)
            os.truncate(archive, cut)
            subprocess.run(
                ["tar", "-C", tmp_path, "-xf", archive], capture_output=True, check=False
            )
            if not starts(node):
                assert node.wait_end() == 1
                continue
            # The node opens again if the disk with its store is out of use.
            status = wait_for(node.log, node.status)
            assert status["copy"], cut
            if os.path.exists(node.paths[0]):  # only that disk is incomplete
                check(node)
            else:
                wait_for(node.log, lambda: node.verb("status", "-check").returncode in (1, 2))
            node.kill()
