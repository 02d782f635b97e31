"""`make test` repeats only what was stopped or has changed: the real runner, with made-up steps."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from hamster_process import ROOT

STEPS = """
from pathlib import Path
from testing.inputs import Inputs
from testing.runner import Lane, Step

ONE = Lane("one", 0)
def step(name, inputs):
    command = f"echo {name} >> build/ran; " + Path("build", name).read_text()
    return Step(name, ONE, command, ("build",), "tests", inputs)
STEPS = [
    Step("build", ONE, "echo build >> build/ran"),
    step("first", Inputs(files=("source*",))),
    step("middle", Inputs(built=("prog*",))),
    step("last", Inputs(tests=("tests/e2e",))),
]
LAYERS = {"quick": STEPS, "gate": STEPS, "slow": []}
"""
STEPS_IN_THREE_LANES = """
from testing.runner import Lane, Step

def step(name):
    command = f"echo {name} >> build/ran; sleep 0.3; echo {name} >> build/ran"
    return Step(name, Lane(name, 0), command, runs_alone=name == "alone")
STEPS = [step("before"), step("alone"), step("after")]
LAYERS = {"quick": STEPS}
"""
ALL = ["build", "first", "middle", "last"]
PASS = "echo 2 passed"
SKIPPED = "tests skipped because this machine cannot run them"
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
        self.write("notes/page.md", "")
        self.write("build/program", "1")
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

    def test(self, before="", passes=True):
        return self.run(f"{before} make -o tools test", passes)

    def add_pytest(self, workers=0, **files):
        for name, text in files.items():
            self.write(f"tests/e2e/{name}.py", text)
        for name in ("tests/pytest.ini", "tests/passed_earlier.py"):
            shutil.copy(Path(ROOT, name), self.home / name)
        options = f"-q -rs -p no:cacheprovider --basetemp=build/tmp -n {workers}"
        self.write("build/last", f"RUNNER=$PPID python3 -m pytest {options} tests")

    def run_into(self, trouble, step="last", before=""):
        self.write(f"build/{step}", f". build/trouble; {PASS}")
        self.write("build/trouble", trouble)
        assert self.test(before, passes=False) == ALL
        self.write("build/trouble", "")


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path)


@pytest.mark.parametrize("stop", ["kill -TERM $PPID; exec sleep 600", "kill -KILL $PPID", "false"])
def test_it_goes_on_to_one_verdict(clone, stop):
    clone.run_into(stop)
    assert clone.test("touch source; TERM=other SSH_TTY=other") == ["build", "last"]
    assert "6 tests passed, 0 failed\n" in clone.said
    assert clone.said.endswith(f"PASSED: all 4 steps, 2 of them in earlier runs; {SKIPPED}: 0\n")
    assert ("UNSTEADY: last" in clone.said) == (stop == "false")
    assert clone.run("make -o tools test-full") == ["build"]
    assert ("UNSTEADY: last" in clone.said) == (stop == "false")


@pytest.mark.parametrize(
    ("change", "again"),
    [
        ("echo >> source;", ["first"]),
        ("chmod +x source;", ["first"]),
        ("rm source;", ["first"]),
        ("touch 'source ü';", ["first"]),
        ("echo 2 > build/program;", ["middle"]),
        ("echo 'echo 3 passed' > build/last;", ["last"]),
        ("echo >> notes/page.md;", []),
        ("git -c user.name=a -c user.email=a@example.com commit -qm a;", []),
        ("echo 2 | tee build/*-root/var/lib/dpkg/status;", ALL[1:]),
        ("ROUNDS=1", ALL[1:]),
        ("GTEST_FILTER=a", ALL[1:]),
        ("ANEW=1", ALL[1:]),
    ],
)
def test_a_change_repeats_the_steps_that_depend_on_it(clone, change, again):
    clone.test()
    assert clone.test(change) == ["build", *again]


def test_make_and_the_script_share_their_results(clone):
    clone.write("source", 'getenv("JOBS"), getenv("PREFIX")')
    assert clone.test() == ALL
    assert clone.run("scripts/test --keep-going gate") == ["build"]
    assert clone.run("make -o tools test JOBS=7") == ALL


def test_the_gate_adds_its_steps_and_counts_the_skipped_tests_of_all(clone):
    more = 'STEPS = [*STEPS, step("more", Inputs())]\nLAYERS["gate"] = STEPS\n'
    clone.write("scripts/testing/steps.py", STEPS + more)
    clone.write("build/first", "echo 2 passed, 3 skipped")  # as scripts/unit-tests ends
    clone.write("build/more", "echo 1 skipped")  # as tests/cost/run.py ends on another processor
    assert clone.test() == ALL
    assert clone.said.endswith(f"{SKIPPED}: 3\n")
    assert clone.run("make -o tools test-gate") == ["build", "more"]
    assert clone.said.endswith(f"PASSED: all 5 steps, 3 of them in earlier runs; {SKIPPED}: 4\n")


def test_no_step_of_any_lane_runs_beside_one_that_runs_alone(clone):
    clone.write("scripts/testing/steps.py", STEPS_IN_THREE_LANES)
    assert clone.test() == ["before", "before", "alone", "alone", "after", "after"]


def test_nothing_counts_for_another_binary_of_the_same_name(clone):
    clone.test("echo 1 > build/other; HAMSTER=build/other")
    assert clone.test("echo 2 > build/other; HAMSTER=build/other") == ALL


def test_an_edit_during_a_step_spoils_its_result_even_if_it_is_undone(clone):
    clone.run_into("cp -p source build/; echo >> source; cp -p build/source .", step="first")
    assert "NO VERDICT: source has changed" in clone.said
    assert clone.test() == ["build", "first"]


def test_a_program_that_is_replaced_during_its_step_has_no_result(clone):
    clone.write("build/middle", f"cp build/program build/old; mv build/old build/program; {PASS}")
    clone.test()
    assert clone.test() == ["build", "middle"]


@pytest.mark.parametrize("end", [PASS, "kill -TERM $PPID; exec sleep 600"])
def test_no_process_outlives_the_run(clone, end):
    daemon = "setsid -f sh -c 'sleep 600 & echo $! > build/pid; wait'"
    clone.write("build/last", f"{daemon}; until [ -s build/pid ]; do sleep 0.1; done; {end}")
    clone.test(passes=end == PASS)
    assert "killed what a step had left running: sleep 600" in clone.said
    assert not Path("/proc", (clone.home / "build/pid").read_text().strip()).exists()


@pytest.mark.parametrize("workers", [0, 1])
def test_pytest_goes_on_in_the_middle(clone, workers):
    clone.add_pytest(workers, test_some=TESTS)
    again = ["teardown", "skips", "writes", "reads"]
    assert clone.test("touch build/trouble;", passes=False) == [*ALL, "alone", *again]
    assert clone.test("rm build/trouble;") == ["build", "last", *again]
    assert "8 tests passed, 0 failed\n" in clone.said
    assert clone.said.endswith(f"{SKIPPED}: 1\n")
    assert "UNSTEADY: last: e2e/test_some.py::test_teardown had failed" in clone.said


def test_a_file_of_tests_runs_again_when_what_it_imports_or_names_changes(clone):
    test = "{1}\ndef test_it():\n    open('build/ran', 'a').write('{0} ')\n".format
    clone.add_pytest(
        helper="from pathlib import Path\nPAGE = Path('.', 'notes', 'page.md')\n",
        test_imports=test("imports", "import helper"),
        test_plain=test("plain", ""),
        test_tool=test("tool", "TOOL = 'scripts/any'"),
    )
    assert clone.test()[4:] == ["imports", "plain", "tool"]
    assert clone.test("echo >> notes/page.md;")[2:] == ["imports", "tool"]
    assert clone.test("touch notes/other.md; echo >> tests/e2e/test_plain.py;")[2:] == [
        "plain",
        "tool",
    ]
