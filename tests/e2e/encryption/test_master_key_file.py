"""A master key file must stay as it is, and apart from the data."""

import contextlib
import os
from pathlib import Path

from hamster_process import wait_for
from master_keys import key_file
from minio_style_server import KMS_KEY, Server


def alarms_of(node):
    return {alarm["name"]: str(alarm) for alarm in node.status()["alarms"]}


def restart(node, *flags):
    assert node.stop() == 0
    node.flags = [*map(str, flags)]
    node.start()


def test_a_file_that_vanishes_or_changes_is_an_alarm(fresh, tmp_path):
    key = Path(key_file(tmp_path, "master.key"))
    restart(fresh, "-master-key-file", key)
    saved = key.read_text()

    def wait_for_alarm(text):
        wait_for(fresh.log, lambda: text in alarms_of(fresh).get("key_service", ""))

    key.unlink()
    wait_for_alarm("run a backup before any restart")
    assert fresh.verb("status", "-check").returncode != 0
    key.write_text(os.urandom(32).hex())
    wait_for_alarm("holds another key")
    key.write_bytes(bytes.fromhex(saved))  # the same key in another spelling
    wait_for(fresh.log, lambda: "key_service" not in alarms_of(fresh))


def test_a_program_that_fails_is_an_alarm(fresh, tmp_path):
    program = tmp_path / "wrap"
    program.write_text("#!/bin/sh\ncat > /dev/null; exit 1\n")
    program.chmod(0o700)
    restart(fresh, "-master-key-file", key_file(tmp_path, "master.key"))
    assert fresh.stop() == 0
    fresh.flags = ["-master-key-command", str(program), "-old-master-key"]
    fresh.flags.append(f"file:{tmp_path}/master.key")
    fresh.start(wait=False)
    wait_for(fresh.log, lambda: f"the program {program} fails" in fresh.log())


def test_a_file_in_the_data_directory_is_no_master_key(fresh, tmp_path):
    inside = Path(key_file(fresh.data_dir, "master.key"))
    link = tmp_path / "link.key"
    link.symlink_to(inside)
    for path in inside, link:
        restart(fresh, "-master-key-file", path)
        wait_for(fresh.log, lambda: "master_key_missing" in alarms_of(fresh))
        run = fresh.verb("encrypt")
        assert run.returncode == 1 and "is in a data directory" in run.stderr, run

    restart(fresh, "-master-key-file", inside.rename(f"{fresh.data_dir}.key"))
    fresh.json("encrypt")
    assert "master_key_missing" not in alarms_of(fresh)


def test_the_file_of_minios_variable_is_held_to_the_same(tmp_path):
    key = tmp_path / "kms"
    key.write_text(KMS_KEY + "\n")
    with contextlib.closing(Server(tmp_path, "n1")) as node:
        node.run(MINIO_KMS_SECRET_KEY_FILE=str(key))
        assert "master_key_missing" not in alarms_of(node)
        inside = key.rename(Path(node.data_dir, "kms"))
        wait_for(node.log, lambda: "key_service" in alarms_of(node))
        key.write_text(KMS_KEY)
        wait_for(node.log, lambda: "key_service" not in alarms_of(node))
        node.run(MINIO_KMS_SECRET_KEY_FILE=str(inside))
        wait_for(node.log, lambda: "master_key_missing" in alarms_of(node))
