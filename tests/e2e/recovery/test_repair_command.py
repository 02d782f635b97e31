"""`hamster repair` for scripts, with wrong flags, and with a node that is a systemd service."""

import contextlib
import inspect
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from hamster_process import BINARY, environment, hamster, wait_for
from ports import free_port
from recovery_steps import NOBODY, lose_metadata
from repair import (
    ACCEPT_LOSS,
    CTRL_C,
    DID_NOT_HELP,
    DISKS_GONE,
    METADATA_BACKUP,
    NEW_DISK,
    repair,
    run_repair,
)
from several_disks import check, empty, fill, node_on, refusal

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root controls a service")


def unattended(node, *flags):
    words = ["repair", "-data-dir", node.data_dir, *node.flags, *flags]
    return hamster(*words, input="y\nyes\n" * 9, limit_s=180)


def files_of(node):
    found = (file for path in node.paths for file in Path(path).rglob("*") if file.is_file())
    return {file: hash(file.read_bytes()) for file in found}


def is_alive(pid):
    """Its disks are locked until its last thread has ended. A zombie keeps only its first one."""
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return False
    return "State:\tZ" not in status or "Threads:\t1\n" not in status


@pytest.fixture
def broken(tmp_path):
    """A stopped node that has lost two of its three disks."""
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        assert node.stop() == 0
        for path in node.paths[1:]:
            empty(path)
        yield node


def test_wrong_flags_are_refused(tmp_path):
    for flags, said in [
        (["-force"], "has no flag -force"),
        (["-accept-lost-segments"], "leave out -accept-lost-segments"),
        (["-disks", tmp_path / "disk1...4"], "a range stands in braces"),
    ]:
        run = hamster("repair", "-data-dir", tmp_path, *flags)
        assert (run.returncode, run.stdout) == (2, ""), run
        assert said in run.stderr
    elsewhere = {"HAMSTER_ENDPOINT": "http://127.0.0.1:1", "HAMSTER_DATA_DIR": str(tmp_path)}
    run = run_repair([], env=environment() | elsewhere)
    assert run.code == 2 and "on the node's machine" in run.text, run.text


@pytest.mark.full
@pytest.mark.parametrize("setting", ["HAMSTER_INIT", "HAMSTER_PEERS"])
def test_it_never_makes_a_store(tmp_path, setting):
    own, other = (f"127.0.0.1:{free_port()}" for _ in range(2))
    variables = {
        "HAMSTER_INIT": {"HAMSTER_INIT": "true"},
        "HAMSTER_PEERS": {"HAMSTER_PEERS": f"{own},{other}", "HAMSTER_JOIN_SECRET": "s" * 20},
    }[setting]
    flags = ["-data-dir", tmp_path, "-listen", own]
    run = run_repair(flags, {DID_NOT_HELP: "y"}, environment() | variables)
    assert run.code == 1 and run.next, run.text
    assert {file.name for file in tmp_path.iterdir()} <= {"lock"}


@pytest.mark.full
def test_without_a_terminal_nothing_is_given_up(broken):
    run = unattended(broken)
    assert run.returncode == 1 and "Problem: " in run.stdout, run
    assert "Next: Run `hamster repair` in a terminal" in run.stdout

    run = unattended(broken, "-json")
    answer = json.loads(run.stdout)
    assert (run.returncode, answer["verdict"]) == (1, "needs_answer"), run
    assert list(answer) == ["verdict", "summary", "steps", "plan", "next"]
    assert answer["plan"]["problems"][0]["alarm"]["name"] == "too_few_disks"
    assert all(step["loss"] == "none" for step in answer["steps"])
    assert "recover -lost-disks" in refusal(broken)


@pytest.mark.full
def test_a_dry_run_shows_the_steps_and_changes_nothing(broken):
    before = files_of(broken)
    run = run_repair(["-dry-run", "-data-dir", broken.data_dir, *broken.flags])
    assert (run.code, run.questions, run.steps) == (1, [], []), run.text
    assert "\n  1. " in run.text and "recover -lost-disks" in run.text
    assert "Nothing has been changed." in run.text
    assert json.loads(unattended(broken, "-dry-run", "-json").stdout)["verdict"] == "planned"
    assert files_of(broken) == before


@pytest.mark.full
def test_a_dry_run_leaves_disks_alone_that_are_enough_for_a_start(tmp_path):
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        assert node.stop() == 0
        empty(node.paths[0])
        before = files_of(node)
        run = run_repair(["-dry-run", "-data-dir", node.data_dir, *node.flags])
        assert run.code == 1 and f"{node.paths[0]} cannot be used" in run.text, run.text
        assert files_of(node) == before


@pytest.mark.full
def test_it_says_if_the_disks_that_are_left_have_no_metadata(tmp_path):
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        assert node.stop() == 0
        for path in node.paths:
            if any(Path(path).glob("meta/log/*")):
                empty(path)
        run = repair(node, {DISKS_GONE: "y"})
        assert run.questions[-1] == ACCEPT_LOSS, run.text
        assert "or ALL of them" in run.text and "All changes after" not in run.text


@pytest.mark.full
def test_a_disk_stays_gone_if_the_new_one_at_its_path_is_refused(tmp_path):
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        assert node.stop() == 0
        empty(node.paths[2])
        Path(node.paths[2], "foreign").touch()
        run = repair(node, {DISKS_GONE: "y", NEW_DISK: iter([node.paths[2]])})
        assert "it is not empty" in run.text
        assert run.next.startswith("Mount a new, empty disk"), run.text


@pytest.mark.full
def test_an_interruption_is_a_no(broken):
    run = repair(broken, {DID_NOT_HELP: "y", DISKS_GONE: "y", ACCEPT_LOSS: CTRL_C})
    assert (run.code, run.questions[-1]) == (1, ACCEPT_LOSS), run.text
    assert "recover -lost-disks" in refusal(broken)


@pytest.mark.full
def test_its_node_ends_when_it_is_killed(tmp_path):
    with node_on(tmp_path, 1) as node:
        fill(node.found())
        assert node.stop() == 0
        command = [BINARY, "repair", "-data-dir", node.data_dir]
        with subprocess.Popen(command, env=environment(), stdin=subprocess.DEVNULL) as process:
            children = Path(f"/proc/{process.pid}/task/{process.pid}/children")
            wait_for("its node", lambda: node.verb("disk", "list").returncode == 0, every_s=0.05)
            # While it is paused, it cannot finish and stop the node in the usual way.
            process.send_signal(signal.SIGSTOP)
            try:
                child = int(children.read_text())
                wait_for("its verdict", lambda: "serves no clients" in node.status()["summary"])
            finally:
                process.kill()
        wait_for("its node to end", lambda: not is_alive(child))
        check(node.start())


# It stands in for systemd, as far as the command uses it. A failed start counts as a restart loop.
SYSTEMCTL = """\
import os, signal, subprocess, sys, time
from pathlib import Path

home = Path(__file__).parent
verb = sys.argv[1]
assert sys.argv[-1] == "hamster", sys.argv
pid_file = home / "pid"
pid = int(pid_file.read_text()) if pid_file.exists() else None
is_running = is_alive(pid)
command = [*(home / "command").read_text().split(), "$HAMSTER_FLAGS"]
if verb == "show":
    down = ("activating", "auto-restart") if pid_file.exists() else ("inactive", "dead")
    active, sub = ("active", "running") if is_running else down
    print(f"LoadState=loaded\\nActiveState={active}\\nSubState={sub}\\nJob=\\nStatusText=")
    print(f"ExecStart={{ path={command[0]} ; argv[]={' '.join(command)} ; ignore_errors=no }}")
    print(f"Environment=HAMSTER_FLAGS=\\nEnvironmentFiles={home}/hamster.env (ignore_errors=no)")
elif verb == "stop":
    if is_running:
        os.kill(pid, signal.SIGTERM)
    while is_alive(pid):
        time.sleep(0.05)
    pid_file.unlink(missing_ok=True)
elif verb == "start" and not is_running:
    lines = (home / "hamster.env").read_text().splitlines()
    variables = dict(line.split("=", 1) for line in lines)
    with (home / "journal").open("a") as log:
        words = [*command[:-1], *variables["HAMSTER_FLAGS"].split()]
        started = subprocess.Popen(
            words, env=variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
            user=os.stat(home / "journal").st_uid, start_new_session=True,
        )
    pid_file.write_text(str(started.pid))
"""


class Service:
    """Makes a stopped node the unit `hamster`. Only the unit knows its disks and its keys."""

    def __init__(self, home, node, user):
        self.home = home / "systemd"
        self.home.mkdir()
        self.config = self.home / "hamster.conf"
        self.config.write_text(f"data-dir = {node.data_dir}\ns3 = 127.0.0.1:{node.port}\n")
        own = {name: value for name, value in environment().items() if name.startswith("HAMSTER_")}
        own["HAMSTER_FLAGS"] = " ".join([*node.flags, "-admin", "none"])
        (self.home / "hamster.env").write_text("".join(f"{k}={v}\n" for k, v in own.items()))
        binary = shutil.copy(BINARY, self.home) if user else BINARY
        (self.home / "command").write_text(f"{binary} serve -config {self.config}")
        (self.home / "journal").touch()
        script = [f"#!{sys.executable}", inspect.getsource(is_alive), SYSTEMCTL]
        (self.home / "systemctl").write_text("\n".join(script))
        (self.home / "systemctl").chmod(0o755)
        owned = [self.home / "journal", *node.paths]
        subprocess.run(["chown", "-R", f"{user}:{user}", *owned], check=True)

    def systemctl(self, verb):
        command = [self.home / "systemctl", verb, "hamster"]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout

    def repair(self, answers=None):
        return run_repair(["-config", self.config], answers, {"PATH": str(self.home)})


@contextlib.contextmanager
def as_service(home, node, user=0):
    service = Service(home, node, user)
    try:
        yield service
    finally:
        service.systemctl("stop")


@needs_root
@pytest.mark.full
def test_a_stopped_service_is_started(tmp_path):
    with node_on(tmp_path, 3) as node:
        fill(node.found())
        assert node.stop() == 0
        with as_service(tmp_path, node) as service:
            run = service.repair()
            assert (run.code, run.questions) == (0, []), run.text
            assert run.has_run("systemctl start hamster")
            check(node)


@needs_root
@pytest.mark.full
def test_a_service_that_cannot_start_goes_on_trying(tmp_path, broken):
    with as_service(tmp_path, broken) as service:
        service.systemctl("start")
        wait_for("it fails", lambda: "auto-restart" in service.systemctl("show"))
        run = service.repair()
        assert run.code == 1 and DISKS_GONE in run.questions, run.text
        calls = [step for step in run.steps if step.startswith("systemctl")]
        assert calls == ["systemctl stop hamster", "systemctl start hamster"]


@needs_root
@pytest.mark.full
def test_root_repairs_the_service_of_another_user():
    with tempfile.TemporaryDirectory() as folder, node_on(Path(folder), 1) as node:
        home = Path(folder)
        home.chmod(0o755)
        fill(node.found())
        only_for_root = home / "private"
        only_for_root.mkdir(mode=0o700)
        assert node.verb("backup-metadata", only_for_root / "backup").returncode == 0
        node.kill()
        lose_metadata(node)
        with as_service(home, node, NOBODY) as service:
            answers = {DID_NOT_HELP: "y", METADATA_BACKUP: only_for_root / "backup"}
            run = service.repair(answers | {ACCEPT_LOSS: "yes"})
            assert run.has_run("hamster recover -from"), run.text
            check(node)
            assert {file.stat().st_uid for file in Path(node.data_dir).glob("[chmn]*")} == {NOBODY}
            assert not Path(node.data_dir, "backup.tmp").exists()
