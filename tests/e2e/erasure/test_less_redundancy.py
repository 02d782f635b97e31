"""No change of the profile or the zones lowers in silence what stored objects survive."""

import contextlib
import shutil
from pathlib import Path

import pytest
from hamster_process import wait_for
from several_disks import check, fill, node_on


def test_mirrors_stay_while_older_objects_need_them(tmp_path: Path) -> None:
    with node_on(tmp_path, 6) as node:
        fill(node.found())
        said = node.verb("set-profile", "2+1").stderr
        assert node.stop() == 0
        assert node.start().json("disk", "list")["nodes"][0]["mirrors"]["wanted"] == 3
        assert "loss of 2 disks. After `hamster optimize` they survive 1" in said
        node.kill()
        for path in node.paths[:2]:
            shutil.rmtree(path)
        check(node.start())


@pytest.mark.full
@pytest.mark.long
def test_the_loss_of_a_third_zone_is_reported(tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(node_on(tmp_path, 1, f"n{n}")) for n in (1, 2, 3, 4)]
        first, last = nodes[0].found(), nodes[-1]
        assert first.stop() == 0
        first.start("-host", "h1", "-zone", "a")
        for node, zone in zip(nodes[1:], "abc", strict=True):
            node.start("-host", node.name, "-zone", zone, token=first.token())
        wait_for(
            lambda: first.verb("status").stdout,
            lambda: first.status()["cluster"]["layout"].get("tolerates", {}).get("zones") == 1,
        )
        fill(first)

        def alarms() -> str:
            return str(first.status()["alarms"])

        assert last.stop() == 0
        last.start("-zone", "b")
        wait_for(alarms, lambda: "loss of no zone, instead of" in alarms())
        assert last.stop() == 0
        last.start("-zone", "c")
        wait_for(alarms, lambda: "redundancy_lowered" not in alarms())
        drain = first.verb("drain", "n4")
        assert drain.returncode == 0 and "loss of no zone" in drain.stderr, drain.stderr
