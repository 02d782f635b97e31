"""Each disk of a backup is judged on its own, and keeps all that the store has seen on it."""

import shutil

import pytest
from backup_command import NAME, back_up, done, plan_of, typed
from backup_steps import alarms_of
from hamster_process import wait_for


def swap(place, away, back=None):
    place.folder.rename(place.home / away)
    if back:
        (place.home / back).rename(place.folder)
    else:
        place.folder.mkdir()


def test_a_run_on_one_disk_does_not_end_the_alarm_of_another(node, place):
    place.add_to(node)
    first = back_up(node)["repository"]
    shutil.rmtree(place.folder / "locks")
    (place.folder / "locks").write_text("no folder")
    assert typed(node, "run", NAME).returncode != 0
    swap(place, "first")
    done(node, "prepare", NAME, "-force")
    back_up(node)
    assert f"run on the disk {first[:8]}" in alarms_of(node)["backup_incomplete"]["text"]

    (place.home / "first/locks").unlink()
    (place.home / "first/locks").mkdir()
    swap(place, "second", "first")
    back_up(node)
    assert not alarms_of(node)


@pytest.mark.parametrize("verb", ["verify", "run"])
def test_the_loss_of_older_snapshots_is_an_alarm(node, place, verb):
    place.add_to(node)
    snapshots = [back_up(node)["snapshot"] for _ in range(3)]
    done(node, "forget", NAME, "-snapshot", snapshots[0], "-force")
    done(node, "verify", NAME)
    assert not alarms_of(node)

    (place.folder / "snapshots" / snapshots[1]).unlink()
    assert (typed(node, verb, NAME).returncode == 0) == (verb == "run")
    wait_for("the alarm", lambda: alarms_of(node))
    assert "1 older snapshot had gone" in alarms_of(node)["backup_damaged"]["text"]
    done(node, "verify", NAME)
    assert not alarms_of(node)


def test_a_copy_of_a_disk_is_not_prepared_as_a_further_one(node, place):
    place.add_to(node)
    first = back_up(node)["repository"]
    shutil.copytree(place.folder, place.home / "copy")
    back_up(node)
    done(node, "prepare", NAME, "-force")
    swap(place, "first", "copy")
    run = typed(node, "prepare", NAME, "-force")
    assert run.returncode == 1 and f"copy of the disk {first[:8]}" in run.stderr
    assert [one["id"] for one in plan_of(node)["repositories"]] == [first]
