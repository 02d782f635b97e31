"""A large metadata store goes to a joining node, and into checkpoints, as its table files."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from hamster_process import wait_for
from metadata_files import checkpoints, damage_log, flip, make_large, tables_of
from recovery_steps import NOBODY
from several_disks import check, do, fill, lose_store, node_on, under_load

from cluster import hamster


@pytest.fixture
def leader(tmp_path):
    """With a second voter, it drops the beginning of its log."""
    with node_on(tmp_path, 1) as n1, node_on(tmp_path, 1, "n2") as n2:
        fill(n1.found("-host", "n1"))
        make_large(n1)
        n2.start("-host", "n2", token=n1.token())
        first = Path(n1.data_dir, "meta/log/0000000000000001.wal")
        wait_for("n2 votes", lambda: "n2 becomes a voter" in n1.log())
        wait_for("a shorter log", lambda: fill(n1) or not first.exists())
        yield n1


@pytest.mark.long
def test_a_node_joins_by_files_and_makes_its_store_anew_from_their_copies(tmp_path, leader):
    with node_on(tmp_path, 2, "n3") as n3:
        with under_load(leader):
            check(n3.start("-host", "n3", "-accept-less-redundancy", token=leader.token()))
        assert "as table files" in leader.log()
        wait_for("a checkpoint of tables", lambda: "bytes were copied" in n3.log())
        wait_for("two mirrors", lambda: sum(bool(d["mirror"]) for d in n3.disks().values()) >= 2)
        n3.kill()
        lose_store(n3)
        flip(tables_of(n3, "checkpoints/*.sst")[0])
        check(n3.start())
        assert re.search(r"made anew from the log and checkpoints/\d+", n3.log()), n3.log()
        assert "receiving a snapshot" not in n3.log()


@pytest.mark.full
def test_a_leader_with_a_damaged_table_lets_another_one_send(tmp_path, leader):
    with node_on(tmp_path, 1, "n3") as n3:
        token = leader.token()
        flip(tables_of(leader)[0])
        check(n3.start("-host", "n3", "-accept-less-redundancy", token=token))
        wait_for("the leader is mended", lambda: "installed a snapshot" in leader.log())
        check(leader)
        assert n3.log().count("installed a snapshot") == 1


@pytest.fixture
def small_home(tmp_path):
    """On so small a disk, a checkpoint is due when the log is as large as the store."""
    if os.geteuid() != 0:
        pytest.skip("mounting a tmpfs needs root")
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=768m", "tmpfs", tmp_path], check=True)
    yield tmp_path
    subprocess.run(["umount", "-l", tmp_path], check=True)


def sides_of(node):
    return {path.name[0] for path in tables_of(node, "checkpoints/*.sst")}


def write_two_sides(node):
    fill(node)
    make_large(node)
    client = node.client(30)
    first = Path(node.data_dir, "meta/log/0000000000000001.wal")  # with it no checkpoint is needed
    headers = {"x-amz-meta-x": "x" * 2000}
    for _ in range(200):
        if node.log().count("bytes were copied") >= 2 and not first.exists():
            break
        for _ in range(100):
            assert client.request("PUT", "/large/same", headers=headers)[0] == 200
    client.close()
    assert node.stop() == 0
    assert sides_of(node) == {"a", "b"}


@pytest.mark.full
def test_a_rebuild_mends_a_damaged_copy_and_recover_uses_copies(small_home):
    with node_on(small_home, 1) as node:
        write_two_sides(node.found())
        taken = shutil.copytree(Path(node.data_dir, "checkpoints"), small_home / "taken")
        copy = tables_of(node, "checkpoints/*.sst")[0]
        flip(copy)
        damaged = copy.read_bytes()
        lose_store(node)
        check(node.start())
        assert f"{copy.name} is damaged" in node.log()
        wait_for(
            "the damaged copy has gone",
            lambda: fill(node) or not list(copy.parent.glob("*.damaged")),
        )
        assert node.stop() == 0
        is_left = copy.exists() and copy.read_bytes() == damaged
        assert not is_left, node.log()

        for flags in [], ["-from", str(max(taken.glob("*.checkpoint")))]:
            lose_store(node)
            damage_log(node)
            if flags:
                shutil.rmtree(copy.parent)
            do(node, "recover", "-force", *flags)
            assert node.start().client(30).request("HEAD", "/large/same")[0] == 200
            assert node.stop() == 0


@pytest.mark.full
def test_root_recovers_from_its_own_copies_for_the_user_of_the_node(small_home: Path) -> None:
    with node_on(small_home, 1) as node, tempfile.TemporaryDirectory() as home:
        write_two_sides(node.found())
        taken = Path(node.data_dir, "checkpoints").rename(small_home / "taken")
        lose_store(node)
        damage_log(node)
        Path(home).chmod(0o755)
        Path(node.data_dir, "admin.sock").unlink(missing_ok=True)
        data = Path(shutil.move(node.data_dir, home))
        for path in [data, *data.rglob("*")]:
            os.chown(path, NOBODY, NOBODY)
        newest = max(taken.glob("*.checkpoint"))
        run = hamster("recover", "-data-dir", data, "-from", newest, "-force")
        assert run.returncode == 0, run
        assert {path.stat().st_uid for path in data.rglob("*")} == {NOBODY}
        assert not list(data.glob("*.tmp"))
        shutil.copytree(data, node.data_dir)
        assert node.start().client(30).request("HEAD", "/large/same")[0] == 200


@pytest.mark.full
def test_full_mirrors_give_up_the_older_side_and_outlive_the_store(small_home):
    with node_on(small_home, 3) as node:
        write_two_sides(node.found())
        client = node.start().client(30)
        with open(small_home / "filler", "wb") as filler:

            def has_given_way():
                more = shutil.disk_usage(small_home).free - (4 << 20)
                if more > 0:
                    os.posix_fallocate(filler.fileno(), filler.seek(0, os.SEEK_END), more)
                client.request("DELETE", "/large/same")
                return len(checkpoints(node)) == 1

            wait_for(lambda: f"one checkpoint\n{node.log()}", has_given_way, 20)
        node.kill()
        (small_home / "filler").unlink()
        (store,) = small_home.glob("*/meta/store*")
        shutil.rmtree(store.parents[1])
        check(node.start())
        assert re.search(r"made anew from the log and checkpoints/\d+", node.log()), node.log()
