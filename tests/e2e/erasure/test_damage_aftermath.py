"""What a damaged disk leaves behind: its alarm, and the last shards of the objects that it cost."""

from pathlib import Path

from bodies import content
from hamster_process import DiskNode, wait_for

BODY = content("k", 300_000)  # cut into shards, not copied


def damage_all_shards(node: DiskNode) -> None:
    """Each disk has only this object's shard, and has it at the same offset."""
    files = [file for path in node.paths for file in Path(path).glob("shards/segments/0*")]
    name, at = next((f.name, at) for f in files if (at := f.read_bytes().find(BODY[:100])) >= 0)
    for path in node.paths:
        with Path(path, "shards", "segments", name).open("r+b") as file:
            file.seek(at + 100)
            file.write(b"rot")


def has_alarm(node: DiskNode) -> bool:
    return any(alarm["name"] == "data_damaged" for alarm in node.status()["alarms"])


def store_and_lose(node: DiskNode) -> None:
    node.found()
    assert node.client().request("PUT", "/box")[0] == 200
    assert node.client().request("PUT", "/box/k", body=BODY)[0] == 200
    assert node.stop() == 0
    damage_all_shards(node)
    node.start().verb("scrub")
    wait_for(node.log, lambda: "lost " in node.verb("objects", "-lost").stdout)


def test_the_alarm_of_a_damaged_disk_outlasts_a_restart_until_the_disk_is_accepted(tmp_path):
    with DiskNode(tmp_path, "n1", [str(tmp_path / "d1")]) as node:
        store_and_lose(node)
        assert has_alarm(node)
        # Otherwise the next start would find the damage again.
        assert node.client().request("DELETE", "/box/k")[0] == 204
        probe = Path(node.data_dir, "disk.probe")
        wait_for("the first probe", probe.exists, 150)
        for _ in range(2):  # the first one may have begun before the damage was counted
            before = probe.read_bytes()
            wait_for("a probe", lambda before=before: probe.read_bytes() != before, 150)
        assert node.stop() == 0
        assert has_alarm(node.start())

        assert node.verb("accept-disk").returncode == 0
        assert not has_alarm(node)
        node.kill()
        assert not has_alarm(node.start())


def test_a_drained_disk_stays_while_it_has_the_last_shard_of_an_accepted_loss(tmp_path):
    with DiskNode(tmp_path, "n1", [str(tmp_path / f"d{n}") for n in (1, 2, 3)]) as node:
        store_and_lose(node)
        assert node.verb("accept-loss", "-all", "-force").returncode == 0
        assert node.verb("disk", "drain", "d3", "-force", "-no-wait").returncode == 0

        def remove() -> str:
            run = node.verb("disk", "remove", "d3")
            assert run.returncode == 1, run.stdout
            return run.stderr

        wait_for(remove, lambda: "last shards of versions whose loss was accepted" in remove())
        assert node.client().request("DELETE", "/box/k")[0] == 204
        wait_for(node.log, lambda: node.verb("disk", "remove", "d3").returncode == 0)
