"""One node on several disks, as its operator meets it. Most disks here are directories."""

import json
import os
import shutil
import socket
from pathlib import Path

import pytest
from hamster_process import BINARY, DiskNode, hamster, wait_for
from own_disk import can_make_disks, frozen, own_disk
from several_disks import check, do, empty, fill, node_on, refusal, under_load, wait_until

pytestmark = pytest.mark.usefixtures("quick_disks")


def takes_connections(node: DiskNode) -> bool:
    """Raises if not, also while its store moves."""
    socket.create_connection((node.host, node.port)).close()
    return True


def test_minios_line_makes_one_node_whose_disks_can_change_places(tmp_path: Path) -> None:
    with node_on(tmp_path, 4) as node:
        (tmp_path / "conf").write_text(f"node = n1\nlisten = {node.listen}\nadmin = none\n")
        line = ["server", "n1-{1...4}", "--address", f"127.0.0.1:{node.port}", "--same-device"]
        node.spawn(["env", "HAMSTER_CONFIG=conf", BINARY, *line], cwd=tmp_path)
        node.wait_ready()
        fill(node)
        assert "against nothing" in node.verb("status").stdout
        assert hamster("health", "-data-dir", node.paths[2]).returncode == 0
        assert node.stop() == 0
        first, last = node.paths[0], node.paths[3]
        for old, new in (first, first + "x"), (last, first), (first + "x", last):
            os.rename(old, new)
        check(node.start())
        wait_until(node, "d1", "path", last)
        assert [disk["health"] for disk in node.disks().values()] == ["ok"] * 4


@pytest.mark.skipif(not can_make_disks(), reason="needs root and a loop device")
def test_a_store_that_lies_on_one_device_starts_with_an_alarm(tmp_path: Path) -> None:
    mount = tmp_path / "mount"
    with DiskNode(tmp_path, "n1", [str(tmp_path / "first"), str(mount / "second")]) as node:
        node.flags = node.disk_flags
        with own_disk(str(mount), "512M"):
            node.found().stop()
            shutil.copytree(mount, tmp_path / "moved")
        (tmp_path / "moved").rename(mount)
        node.start()
        alarm = "n1/d2 is on the same device as n1/d1"
        wait_for("the alarm", lambda: alarm in str(node.status()["alarms"]))


def test_a_new_store_needs_empty_paths_on_devices_of_their_own(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        run = node.verb("init", *node.disk_flags)
        assert run.returncode == 1 and "-same-device" in run.stderr
        assert not os.listdir(tmp_path)
        Path(node.paths[2], "photos").mkdir(parents=True)
        assert "photos" in refusal(node, "-init")
        assert not os.path.exists(node.data_dir)
        empty(node.paths[2])
        fill(node.init(*node.flags).start())


def test_the_first_disk_goes_under_load_and_is_replaced(tmp_path: Path) -> None:
    with node_on(tmp_path, 4) as node:
        fill(node.found("-rebuild-after", "2s"))
        with under_load(node):
            empty(node.data_dir)
            wait_until(node, "d1", "state", "rebuilt")
        do(node, "health")
        assert "no node" not in do(node, "config", "check", *node.flags)
        do(node, "backup-metadata", str(tmp_path / "backup"))
        assert not list(tmp_path.glob("*/checkpoints/backup"))
        node.kill()
        empty(node.data_dir)
        check(node.start("-init"))
        assert not os.listdir(node.data_dir)
        do(node, "disk", "replace", "d1")
        wait_for("d1 is gone", lambda: list(node.disks()) == ["d2", "d3", "d4", "d5"])
        node.kill()
        shutil.rmtree(node.paths[1])
        check(node.start())


def test_a_disk_that_was_just_replaced_is_added_again(tmp_path: Path) -> None:
    with node_on(tmp_path, 4) as node:
        fill(node.found())
        do(node, "disk", "replace", "d4", str(tmp_path / "new"))
        assert "n1/d6" in do(node, "disk", "add", node.paths[3])
        check(node)
        member = json.loads(node.verb("status", "-json").stdout)["cluster"]["members"][0]
        assert member["capacity_bytes"] == sum(disk["capacity_bytes"] for disk in member["disks"])


@pytest.mark.full
def test_a_lone_node_grows_and_leaves_its_first_disk(tmp_path: Path) -> None:
    with node_on(tmp_path, 1) as node:
        fill(node.found())
        assert not Path(node.data_dir, "disk.label").exists()
        with under_load(node):
            for name in "bc":
                do(node, "disk", "add", str(tmp_path / name))
                do(node, "hold-level", "-off")
            do(node, "disk", "drain", "d1", "-force")
            do(node, "disk", "remove", "d1")
            wait_for(
                node.log,
                lambda: takes_connections(node) and "can be unmounted" in node.log(),
                every_s=0.02,
            )
        assert not Path(node.data_dir, "cluster.secret").exists()
        node.kill()
        check(node.start())
        assert list(node.disks()) == ["d2", "d3"]


def test_verbs_reach_a_new_node_where_another_had_its_first_disk(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as old, node_on(tmp_path, 1, "n2") as new:
        assert old.found().stop() == new.found().stop() == 0
        shutil.rmtree(old.data_dir)
        old.start()
        os.rename(new.data_dir, old.data_dir)
        new.data_dir = old.data_dir
        assert list(new.start().disks()) == ["d1"]
        assert "n1/d2" in hamster("disk", "list", "-data-dir", old.paths[1]).stdout


def test_a_node_that_saw_one_of_two_disks_die_starts_without_it(tmp_path: Path) -> None:
    with node_on(tmp_path, 2) as node:
        fill(node.found())
        empty(node.data_dir)
        wait_until(node, "d1", "health", "failed", "missing")
        check(node)
        node.kill()
        empty(node.data_dir)
        check(node.start("-init"))
        wait_for("the alarm", lambda: "uploads fail" in node.verb("status", "-check").stdout)
        assert "d1 is the one that is down" in node.verb("disk", "replace", "d2").stderr
        do(node, "disk", "replace", "d1")
        wait_for("all is well", lambda: node.verb("status", "-check").returncode == 0)


@pytest.mark.parametrize("dead", [0, 1])
def test_one_command_replaces_one_of_two_disks_that_died_unseen(tmp_path: Path, dead: int) -> None:
    with node_on(tmp_path, 2) as node:
        fill(node.found())
        assert node.stop() == 0
        words = ["disk", "replace", *node.flags]
        assert node.verb(*words, "d1", "-force").returncode == 3
        empty(node.paths[dead])
        assert "no missing disk" in node.verb(*words, f"d{2 - dead}", "-force").stderr
        assert "nothing has been changed" in node.verb(*words, f"d{dead + 1}").stderr
        unfit = node.verb(*words, f"d{dead + 1}", str(tmp_path), "-force")
        assert "Nothing has been changed" in unfit.stderr
        assert "hamster disk replace DISK PATH" in refusal(node)
        do(node, *words, f"n1/d{dead + 1}", "-force")
        check(node.start())
        wait_for("all is well", lambda: node.verb("status", "-check").returncode == 0)
        empty(node.paths[1 - dead])
        wait_until(node, f"d{2 - dead}", "health", "failed", "missing")
        check(node)


def test_a_recovery_goes_on_with_one_of_two_disks(tmp_path: Path) -> None:
    with node_on(tmp_path, 2) as node:
        fill(node.found())
        node.kill()
        empty(node.data_dir)
        assert "recover -lost-disks" in refusal(node, "-init")
        words = ["recover", "-lost-disks", *node.disk_flags]
        assert hamster(*words, "-data-dir", node.data_dir, input="no\n").returncode == 1
        assert "recover -lost-disks" in refusal(node)
        do(node, *words, "-force")
        check(node.start())
        do(node, "disk", "replace", "d1")
        fill(node)
        assert "stop that one first" in node.verb("recover", "-drop-unknown").stderr
        assert node.stop() == 0
        do(node, "recover", "-drop-unknown", "-force")
        check(node.start())


def test_losing_the_fast_directory_loses_nothing(tmp_path: Path) -> None:
    fast = tmp_path / "fast"
    with node_on(tmp_path, 3) as node:
        node.flags += ["-fast-dir", str(fast)]
        fill(node.found())
        assert len(os.listdir(fast / "index")) == 3
        node.kill()
        shutil.rmtree(fast)
        check(node.start())
        with under_load(node):
            empty(str(fast))
            wait_for("the alarm", lambda: "fast_dir_failed" in node.verb("status", "-json").stdout)
        check(node)


def test_segments_that_are_lost_with_their_index_are_restored(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        for number, flags in (1, ["-fast-dir", str(tmp_path / "fast")]), (2, []):
            before = node.disks()[f"d{number}"]["stored_bytes"]
            assert node.stop() == 0
            for segment in Path(node.paths[number - 1]).glob("shards/segments/0*"):
                segment.unlink()
            node.start(*flags)
            wait_for(
                node.disks, lambda n=number, b=before: node.disks()[f"d{n}"]["stored_bytes"] >= b
            )
            check(node)


def test_missing_segments_cost_their_disk_and_on_all_disks_the_start(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        assert node.stop() == 0
        empty(node.data_dir + "/shards/segments")
        check(node.start())
        wait_until(node, "d1", "health", "failed")
        assert "segments" in node.disks()["d1"]["reason"]
        assert node.stop() == 0
        for path in node.paths:
            empty(path + "/shards/segments")
        assert "-accept-lost-segments" in refusal(node)


def test_a_backup_brings_back_metadata_that_all_disks_have_lost(tmp_path: Path) -> None:
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        do(node, "backup-metadata", str(tmp_path / "backup"))
        do(node, "disk", "add", str(tmp_path / "later"))
        wait_until(node, "d4", "state", "active")
        assert node.stop() == 0
        for folder in [*tmp_path.glob("*/meta"), *tmp_path.glob("*/checkpoints")]:
            shutil.rmtree(folder)
        assert "hamster recover" in refusal(node)
        do(node, "recover", "-from", str(tmp_path / "backup"), "-force")
        node.start()
        wait_until(node, "d4", "state", "active")
        check(node)


@pytest.mark.full
@pytest.mark.long
def test_a_member_with_one_of_two_disks_gets_the_metadata_of_the_others(tmp_path: Path) -> None:
    with (
        node_on(tmp_path, 2) as n1,
        node_on(tmp_path, 2, "n2") as n2,
        node_on(tmp_path, 1, "n3") as n3,
    ):
        n1.found("-host", "h1")
        for node in n2, n3:
            node.start("-host", node.name, "-accept-less-redundancy", token=n1.token())
        wait_for("n2 can stop", lambda: n1.verb("can-stop", "-node", "n2").returncode == 0)
        fill(n3)
        n2.kill()
        empty(n2.data_dir)
        n3.kill()
        n2.start(wait=False)
        wait_for("n2 says why it waits", lambda: "finds 1 of its 2" in n2.verb("status").stderr)
        assert not os.listdir(n2.data_dir)
        n3.start()
        n2.wait_ready()
        check(n2)
        do(n2, "disk", "replace", "d1")
        assert list(Path(n2.paths[1]).glob("meta/set-aside-*"))


@pytest.mark.skipif(not can_make_disks(), reason="needs root and a loop device")
def test_a_first_disk_that_hangs_holds_up_neither_clients_nor_verbs(tmp_path: Path) -> None:
    with own_disk(str(tmp_path / "n1-1"), "512M"), node_on(tmp_path, 4) as node:
        fill(node.found())
        with frozen(node.data_dir):
            fill(node)
            wait_until(node, "d1", "health", "failed")
            check(node)
        wait_until(node, "d1", "health", "ok")
