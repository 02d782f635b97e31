"""The commands that screens offer for a shell are run, as a user would paste them.
test_commands_are_run.py finds the tests that carry out those which stop at their question here."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import audit_files
import pytest
from access_steps import MAY_DO, block, fill, tick, user_with
from damage_scene import place_of
from hamster_process import BINARY, CLI_LIMIT_S, DiskNode, aws_environment, environment
from playwright.sync_api import expect
from screen_commands import PAGE, names_of_commands, words_of_commands

from cluster import Cluster, wait_for


@pytest.fixture
def paste(tmp_path):
    """`paste(command, config)` runs it on a machine whose `hamster.conf` has these lines. There,
    runuser keeps the user, and systemctl only prints its arguments."""
    programs = tmp_path / "bin"
    programs.mkdir()
    (programs / "hamster").symlink_to(BINARY)
    for name, body in ("runuser", 'shift 3; exec "$@"'), ("systemctl", 'echo "ran: $*"'):
        (programs / name).write_text(f"#!/bin/sh\n{body}\n")
        (programs / name).chmod(0o755)

    def pasted(command, config="", code=0):
        (tmp_path / "hamster.conf").write_text(config)
        machine = {"PATH": str(programs), "HAMSTER_CONFIG": str(tmp_path / "hamster.conf")}
        run = subprocess.run(
            ["/bin/bash", "-c", command],
            env=environment() | machine,
            cwd=tmp_path,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            timeout=CLI_LIMIT_S,
        )
        assert run.returncode == code, run
        return run.stdout + run.stderr

    return pasted


@pytest.fixture
def cluster(tmp_path):
    made = Cluster(tmp_path, 1)
    yield made
    made.close()


@pytest.mark.parametrize("is_protected", [False, True], ids=["plain", "protected"])
def test_a_new_node_uses_the_disks_of_its_machine(
    is_protected, cluster, paste, open_console, tmp_path
):
    first = cluster.found()
    if is_protected:
        assert first.client().request("PUT", "/kept")[0] == 200
        first.json("protect", "kept", "-days", "1", "-force")
        wait_for("the survey", lambda: first.status()["undo_windows"]["buckets"])
    second = DiskNode(tmp_path, "n2", [str(tmp_path / f"disk{n}") for n in range(1, 5)])
    cluster.nodes.append(second)
    console = open_console(first.admin).sign_in(at="nodes?add=1")
    fill(console.dialog, {"Address": second.listen})
    console.dialog.get_by_role("radio", name="As the installed service").check()
    if is_protected:
        command = block(console.dialog, "On a node of this cluster").inner_text()
        token = paste(command, f"data-dir = {first.data_dir}\n")
        fill(console.dialog, {"Join token": token.split()[0]})
        console.look("add-node-protected")
    console.button("Show the command").click()
    command = block(console.dialog, "Command").inner_text()
    console.look("add-node-service")

    config = f"data-dir = {second.paths[0]}\ndisks = {tmp_path}/disk{{2...4}}\nsame-device = true\n"
    assert "ran: enable --now hamster" in paste(command, config)
    assert all(Path(path, "hamster.format").exists() for path in second.paths)
    second.start()
    expect(console.dialog).to_contain_text("n2 has joined")
    console.page.close()


def test_each_command_for_a_node(cluster, paste, tmp_path):
    """Those that repair a loss find none here, and get as far as saying so or asking."""
    node = cluster.found()
    lock = {"x-amz-bucket-object-lock-enabled": "true"}
    assert node.client().request("PUT", "/records", headers=lock)[0] == 200
    version = node.client().request("PUT", "/records/a", body=b"whole")[1]["x-amz-version-id"]
    (tmp_path / "FILE").write_bytes(b"whole")
    (tmp_path / "other").mkdir()
    file, other = ["records", "a", version], str(tmp_path / "other")
    cases = [
        (["token"], 0, ""),
        (["scrub"], 0, ""),
        (["acceptDisk"], 0, ""),
        (["setSetting", "max-retention", "10y"], 0, "10y"),
        (["retentionReport", "records"], 0, "version_id"),
        (["releaseBucket", "records"], 0, "records is not held"),
        (["putBack", *file], 1, "has lost no body"),
        (["acceptLoss", *file], 1, "Accept the loss of this version?"),
        (["giveUpNode", "n1"], 1, "n1 answers"),
        (["giveUpDisk", "n1/d1"], 1, "the only disk of n1"),
        (["addDisk", other], 1, "on the same device"),
        (["replaceDisk", "n1/d1", other], 1, "on the same device"),
    ]
    commands = words_of_commands([call for call, _, _ in cases])
    assert set(names_of_commands()) == {call[0] for call, _, _ in cases}, (
        "each command needs a case"
    )
    for words, (_, code, said) in zip(commands, cases, strict=True):
        line = shlex.join(["hamster", *words])
        assert said in paste(line, f"data-dir = {node.data_dir}\n", code), line


def test_a_lost_version(cluster, paste, open_console, tmp_path):
    node = cluster.found()
    client, config = node.client(), f"data-dir = {node.data_dir}\n"
    assert client.request("PUT", "/box")[0] == 200
    bodies = {"copied": os.urandom(9000), "gone": os.urandom(9000)}
    for key, body in bodies.items():
        assert client.request("PUT", f"/box/{key}", body=body)[0] == 200
        segment, at = place_of(node, body)
        with segment.open("r+b") as file:
            file.seek(at)
            file.write(bytes([body[0] ^ 1]))
    node.verb("scrub")
    console = open_console(node.admin).sign_in(at="health/objects?show=lost")

    def offered(key, label):
        console.button(f"What to do about {key}").click()
        command = console.dialog.get_by_role("group", name=label).locator("pre").inner_text()
        console.page.keyboard.press("Escape")
        return command

    put_back, accept = offered("copied", "If you have a copy"), offered("gone", "If you have no")
    (tmp_path / "FILE").write_bytes(bodies["copied"])
    paste(put_back, config)
    assert client.request("GET", "/box/copied")[2] == bodies["copied"]
    assert accept.startswith("hamster accept-loss -bucket box -key gone -version-id null")
    paste(f"{accept} -force", config)
    console.page.reload()
    expect(console.page.get_by_role("main")).to_contain_text("loss accepted")
    console.page.close()


def test_each_command_in_a_text(cluster, paste, tmp_path):
    node = cluster.found()
    folder, config = tmp_path / "usb", f"data-dir = {node.data_dir}\n"
    folder.mkdir()
    (tmp_path / "password").write_text("correct horse\n")
    texts = "".join(file.read_text(encoding="utf-8") for file in (PAGE / "texts").rglob("*.ts"))
    offered = set(re.findall(r"`(hamster [^`\\]*)\\?`", texts))

    def run(command, code=0, **values):
        offered.remove(command)
        for placeholder, value in ({"${name}": "usb"} | values).items():
            command = command.replace(placeholder, str(value))
        return paste(command, config, code)

    run("hamster repair")
    run("hamster backup-metadata FILE", FILE="metadata")
    add = "hamster backup add usb -to /mnt/usb/hamster -password-file FILE"
    run(add, FILE="password -force", **{"/mnt/usb/hamster": folder})  # it is on the node's disk
    paste("hamster backup run usb", config)
    assert "policy" in paste("hamster help access", config)
    asks = "there is no terminal to ask at"
    assert asks in run("hamster backup set ${name} -password-file FILE", 1, FILE="password")
    run("hamster backup set ${name} -here")
    (snapshot,) = node.json("backup", "list", "usb")["snapshots"]
    short = snapshot["id"][:8]
    assert short in run("hamster backup list ${name} -all")
    assert asks in run("hamster backup forget ${name} -snapshot ID", 1, ID=short)
    several = '${snapshots.join(",")}'
    assert asks in run(
        f"hamster backup forget ${{name}} -snapshot {several}", 1, **{several: short}
    )
    assert "no disk" in run("hamster backup forget ${name} -disk ${id}", 1, **{"${id}": short})
    assert asks in run("hamster confirm-move", 1)
    (tmp_path / "audit").mkdir()
    (tmp_path / "audit" / "a.jsonl").write_bytes(audit_files.EXAMPLE)
    verify = "hamster audit verify FOLDER -public-key KEY"
    assert "another key" in run(verify, 1, FOLDER="audit", KEY="ab" * 32)
    assert not offered, "each command needs a step here"


def test_the_command_that_takes_a_role(hamster, root, console, tmp_path):
    key, secret = user_with(root, "tom")
    page = console.sign_in(at="access/roles?new=1").page
    fill(console.dialog, {"Name": "reader", MAY_DO: "Read all buckets"})
    tick(console, "tom", "Create")
    command = page.locator("pre", has_text="assume-role").text_content()
    of_tom = {
        "PATH": str(Path(sys.executable).parent),
        "AWS_ACCESS_KEY_ID": key,
        "AWS_SECRET_ACCESS_KEY": secret,
    }
    env = aws_environment(hamster, tmp_path) | of_tom
    run = subprocess.run(["/bin/sh", "-c", command], env=env, capture_output=True, check=True)
    assert b"SessionToken" in run.stdout


def test_the_command_that_stops_a_restore(cluster, paste):
    """A restore of so few files has ended before it can be stopped."""
    node = cluster.found()
    config = f"data-dir = {node.data_dir}\n"
    paste("hamster bucket create box && hamster protect box -days 1 -force", config)
    then = node.json("protect", "box")["window"]["earliest"]
    assert node.client().request("PUT", "/box/junk", body=b"junk")[0] == 200
    paste(f"hamster restore box -to {then} -force", config)
    assert "is as it was" in paste("hamster restore box -stop", config)
