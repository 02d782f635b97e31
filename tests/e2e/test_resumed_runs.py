"""`make test-full` goes on where it was stopped: the real runner, with made-up steps."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from hamster_process import ROOT

STEPS = """
from pathlib import Path
from testing.runner import Lane, Step

ONE = Lane("one", 0)
def step(name):
    command = f"echo {name} >> build/ran; " + Path("build", name).read_text()
    return Step(name, ONE, command, ("build",), "tests")
STEPS = [Step("build", ONE, "echo build >> build/ran"), *map(step, ["first", "arm64", "last"])]
LAYERS = {"gate": STEPS, "slow": []}
"""
ALL = ["build", "first", "arm64", "last"]
PASS = "echo 2 passed"
TESTS = """
import os, signal, time, pytest

@pytest.fixture(autouse=True)
def note(request):
    with open("build/ran", "a") as file:
        print(request.node.name.removeprefix("test_"), file=file)
@pytest.fixture(scope="module")
def shared():
    return []
@pytest.fixture
def untidy():
    yield
    assert not os.path.exists("build/trouble")

def test_alone(): pass
def test_teardown(untidy): pass
def test_skips(): pytest.skip()
def test_writes(shared): shared.append(1)
def test_reads(shared):
    if os.path.exists("build/trouble"):
        os.kill(int(os.environ["RUNNER"]), signal.SIGINT)
        time.sleep(600)
    assert shared
"""


class Clone:
    def __init__(self, home):
        self.home = home
        shutil.copytree(Path(ROOT, "scripts/testing"), home / "scripts/testing")
        for name in ("scripts/test", "Makefile", ".gitignore"):
            shutil.copy(Path(ROOT, name), home / name)
        self.write("scripts/testing/steps.py", STEPS)
        self.write("source", 'getenv("ROUNDS")')
        for name in ALL[1:]:
            self.write(f"build/{name}", PASS)
        for arch in ("amd64", "arm64"):
            self.write(f"build/{arch}-root/var/lib/dpkg/status", "1")
        self.run("git init -q; git add .")

    def write(self, name, text):
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).write_text(text)

    def run(self, command, passes=True):
        """The steps that ran."""
        self.write("build/ran", "")
        run = subprocess.run(
            ["env", "--default-signal=INT", "bash", "-ec", command],
            cwd=self.home,
            env={"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
            check=False,
        )
        self.said = run.stdout
        assert (run.returncode == 0) == passes, run.stdout + run.stderr
        assert passes or "PASSED" not in run.stdout
        return (self.home / "build/ran").read_text().split()

    def full(self, before="", passes=True):
        return self.run(f"{before} make -o tools test-full", passes)

    def run_into(self, trouble, step="last", before=""):
        self.write(f"build/{step}", f". build/trouble; {PASS}")
        self.write("build/trouble", trouble)
        assert self.full(before, passes=False) == ALL
        self.write("build/trouble", "")


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path)


@pytest.mark.parametrize("stop", ["kill -TERM $PPID; exec sleep 600", "kill -KILL $PPID", "false"])
def test_it_goes_on_to_one_verdict_and_then_begins_anew(clone, stop):
    clone.run_into(stop)
    assert clone.full("touch source; TERM=other SSH_TTY=other") == ["build", "last"]
    assert "6 tests passed, 0 failed\n" in clone.said
    assert clone.said.endswith("PASSED: all 4 steps, 2 of them in earlier runs\n")
    assert ("UNSTEADY: last" in clone.said) == (stop == "false")
    assert clone.full() == ALL


@pytest.mark.parametrize(
    "change",
    [
        "echo >> source;",
        "chmod +x source;",
        "rm source;",
        "touch 'new ü';",
        "git -c user.name=a -c user.email=a@example.com commit -qm a;",
        "echo 2 | tee build/*-root/var/lib/dpkg/status;",
        "ROUNDS=1",
        "GTEST_FILTER=a",
        "ANEW=1",
    ],
)
def test_nothing_counts_after_a_change(clone, change):
    clone.run_into("false")
    assert clone.full(change) == ALL


def test_nothing_counts_for_another_binary_of_the_same_name(clone):
    clone.run_into("false", before="echo 1 > build/other; HAMSTER=build/other")
    assert clone.full("echo 2 > build/other; HAMSTER=build/other") == ALL


def test_a_step_runs_again_with_another_command_or_other_libraries(clone):
    clone.run_into("false")
    clone.write("build/first", "echo 3 passed")
    clone.write("build/arm64-root/var/lib/dpkg/status", "2")
    assert clone.full() == ALL


def test_make_test_runs_everything(clone):
    clone.run_into("false")
    assert clone.run("make -o tools test") == ALL
    assert clone.full() == ["build", "last"]


def test_nothing_counts_from_an_edit_on_even_if_it_is_undone(clone):
    clone.run_into("cp -p source build/; echo >> source; cp -p build/source .", step="arm64")
    assert "NO VERDICT: source has changed" in clone.said
    assert clone.full() == ["build", "arm64", "last"]


@pytest.mark.parametrize("workers", [0, 1])
def test_pytest_goes_on_in_the_middle(clone, workers):
    clone.write("tests/test_some.py", TESTS)
    for name in ("tests/pytest.ini", "tests/passed_earlier.py"):
        shutil.copy(Path(ROOT, name), clone.home / name)
    options = f"-q -rs -p no:cacheprovider --basetemp=build/tmp -n {workers}"
    clone.write("build/last", f"RUNNER=$PPID python3 -m pytest {options} tests")
    again = ["teardown", "skips", "writes", "reads"]
    assert clone.full("touch build/trouble;", passes=False) == [*ALL, "alone", *again]
    assert clone.full("rm build/trouble;") == ["build", "last", *again]
    assert "8 tests passed, 0 failed, 1 skipped\n" in clone.said
