"""Runs steps in lanes, and prints how far it is and where the minutes went.

The steps of one lane begin in their order, the lanes run side by side. The first step that fails
ends all others, unless the run is to keep going. What a step prints goes to a file, which is shown
if the step fails. A step that runs alone begins when all steps before it have ended, in every lane,
and the steps after it wait for its end.

A step that has passed with the same inputs is counted and not run. Steps without declared inputs,
such as builds, always run: they find out by themselves what is left to do.
"""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path

from testing import children
from testing.inputs import Inputs
from testing.progress import Progress, Record

LOGS = Path("build/logs")
PROGRESS_SECONDS = 30
ENDING_SECONDS = 15  # for a step that is told to end, so that it can stop its servers
SHOWN_LINES = 400  # of a step that has failed
# How pytest, and how ninja and the simulator say how far they are.
HOW_FAR = re.compile(r"\[ *(\d+)%\]|\[(\d+)/(\d+)\]")


@dataclass(frozen=True)
class Lane:
    name: str
    nice: int  # a lane with a higher number gets the CPU that the others leave
    cores: int = 1  # so many steps with one thread run at once


@dataclass(frozen=True)
class Step:
    name: str
    lane: Lane
    command: str  # for bash
    needs: tuple[str, ...] = ()  # names of steps that must have passed
    counts: str = ""  # what "N passed" in its output counts: "tests" or "simulated runs"
    inputs: Inputs | None = None
    minutes: float = 0.2  # of CPU time, roughly; only for the line that says how far the run is
    has_one_thread: bool = False
    runs_alone: bool = False

    @property
    def file_name(self) -> str:
        return re.sub(r"\W+", "-", self.name.lower())

    @property
    def cores(self) -> int:
        return 1 if self.has_one_thread else self.lane.cores


@dataclass
class Run:
    """A step that has begun."""

    step: Step
    pid: int
    log: Path
    record: Record | None = None
    is_earlier: bool = False  # it has passed in an earlier run, and has no process
    began: float = field(default_factory=time.monotonic)
    seconds: float = 0
    cpu_seconds: float = 0
    exit_code: int | None = None

    def lines(self) -> list[str]:
        return self.log.read_text(errors="replace").replace("\r", "\n").splitlines()

    def count(self, outcome: str = "passed") -> int:
        """The last "N passed" of its output, or "N skipped"."""
        found = re.findall(rf"(\d+) {outcome}", "\n".join(self.lines()))
        return int(found[-1]) if found else 0

    def part_done(self) -> float:
        percent, done, of = ([("0", "", "")] + HOW_FAR.findall("\n".join(self.lines())))[-1]
        return int(percent) / 100 if percent else int(done) / max(int(of), 1)

    def has_failed(self) -> bool:
        """A step of tests that has found none has failed, too."""
        is_empty = self.step.counts != "" and self.count() + self.count("skipped") == 0
        return self.exit_code != 0 or is_empty


def with_needs(steps: list[Step], wanted: set[str]) -> list[Step]:
    """The wanted steps and all that they need. A step needs only steps before it."""
    names = set(wanted)
    for step in reversed(steps):
        if step.name in names:
            names.update(step.needs)
    unknown = names - {step.name for step in steps}
    assert not unknown, unknown
    return [step for step in steps if step.name in names]


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class Runner:
    def __init__(self, steps: list[Step], keep_going: bool = False) -> None:
        self.steps = steps
        self.progress = Progress()
        self.keep_going = keep_going
        self.waiting = list(steps)
        self.running: list[Run] = []
        self.ended: list[Run] = []
        self.began = time.monotonic()
        self.processes: list[subprocess.Popen[bytes]] = []  # or Python would wait for them itself

    def run(self) -> int:
        """The exit code."""
        LOGS.mkdir(parents=True, exist_ok=True)
        children.adopt_orphans()
        # A job in the background ignores SIGINT, and the steps would inherit that.
        for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
            signal.signal(number, signal.default_int_handler)
        try:
            self.run_steps()
        except KeyboardInterrupt:
            self.say("interrupted; the next run goes on from here")
            return 130
        finally:
            self.end_all()
        self.print_minutes()
        failed = [run for run in self.ended if run.has_failed()]
        for run in failed:
            print(*run.lines()[-SHOWN_LINES:], sep="\n")
            print(f"\nFAILED: {run.step.name}. All of its output is in {run.log}. Repeat it:")
            print(f"  {run.step.command}\n")
        if failed:
            return 1
        if touched := self.progress.tree.touched():
            print(f"NO VERDICT: {touched[0]} has changed during the run.")
            print("Run it again. That repeats only what depends on the change.")
            return 1
        self.print_verdict()
        return 0

    def run_steps(self) -> None:
        shown = time.monotonic()
        while self.waiting or self.running:
            self.begin_what_is_ready()
            time.sleep(0.1 if self.running else 0)
            self.note_ends()
            for run in [run for run in self.running if run.exit_code is not None]:
                self.running.remove(run)
                self.ended.append(run)
                if run.record:
                    run.record.keep_result(run.log, run.has_failed())
                self.report(run)
                if run.has_failed() and not self.keep_going:
                    return
                if run.has_failed():
                    self.leave_out_what_needs(run.step)
            if time.monotonic() - shown >= PROGRESS_SECONDS:
                shown = time.monotonic()
                self.keep_tests()
                self.say_how_far()

    def note_ends(self) -> None:
        for pid, exit_code, cpu_seconds in children.ended():
            for run in self.running:
                if run.pid == pid:
                    run.exit_code, run.cpu_seconds = exit_code, cpu_seconds
                    run.seconds = time.monotonic() - run.began

    def keep_tests(self) -> None:
        for run in self.running:
            if run.record:
                run.record.keep_tests()

    def say_how_far(self) -> None:
        done = sum(run.step.minutes for run in self.ended)
        done += sum(run.step.minutes * run.part_done() for run in self.running)
        parts = ((run.step.name, run.part_done()) for run in self.running)
        now = ", ".join(f"{name} ({part:.0%})" if part else name for name, part in parts)
        whole = done / sum(step.minutes for step in self.steps)
        self.say(f"{whole:.0%} done, {len(self.ended)} of {len(self.steps)} steps. Now: {now}")

    def report(self, run: Run) -> None:
        for line in run.lines():
            if line.startswith("SKIPPED"):
                self.say(f"  {line}")
        verdict = f"{run.count()} passed" if run.step.counts else "done"
        took = "an earlier run" if run.is_earlier else clock(run.seconds)
        self.say(f"{run.step.name}: {'FAILED' if run.has_failed() else verdict} in {took}")

    def leave_out_what_needs(self, failed: Step) -> None:
        lacking = {failed.name}
        for step in list(self.waiting):
            if lacking.intersection(step.needs):
                self.say(f"{step.name}: not run")
                self.waiting.remove(step)
                lacking.add(step.name)

    def begin_what_is_ready(self) -> None:
        if any(run.step.runs_alone for run in self.running):
            return
        passed = {run.step.name for run in self.ended}
        blocked: set[Lane] = set()  # by an earlier step that must wait
        for step in list(self.waiting):
            if step.runs_alone:
                if not self.running and step is self.waiting[0]:
                    self.begin(self.waiting.pop(0))
                return
            taken = sum(run.step.cores for run in self.running if run.step.lane == step.lane)
            fits = step.lane not in blocked and taken + step.cores <= step.lane.cores
            if fits and passed.issuperset(step.needs):
                self.waiting.remove(step)
                self.begin(step)
            else:
                blocked.add(step.lane)

    def begin(self, step: Step) -> None:
        log = LOGS / f"{step.file_name}.log"
        log.unlink(missing_ok=True)  # the step of a run that was killed may still write to it
        record = None
        if step.inputs:
            record = Record(self.progress, step.file_name, step.command, step.inputs)
        if record and record.passed.exists():
            shutil.copy(record.passed, log)
            self.ended.append(Run(step, 0, log, record, is_earlier=True, exit_code=0))
            self.report(self.ended[-1])
            return
        if record:
            record.begin()
        env = os.environ | {"TEST_JOURNAL": str(record.journal.resolve()) if record else ""}
        command = ["nice", "-n", str(step.lane.nice), "bash", "-eo", "pipefail", "-c", step.command]
        # A process group of its own. With a session of its own, nice would count for nothing.
        with log.open("wb") as out:
            process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=out, stderr=out, env=env, process_group=0
            )
        self.processes.append(process)
        self.running.append(Run(step, process.pid, log, record))

    def end_all(self) -> None:
        for run in self.running:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(run.pid, signal.SIGINT)
        deadline = time.monotonic() + ENDING_SECONDS
        with contextlib.suppress(KeyboardInterrupt):  # a second Ctrl-C does not wait
            while any(r.exit_code is None for r in self.running) and time.monotonic() < deadline:
                time.sleep(0.1)
                self.note_ends()
        for command in children.kill_all():
            self.say(f"killed what a step had left running: {command[:200]}")
        self.keep_tests()

    def say(self, text: str) -> None:
        print(f"[{clock(time.monotonic() - self.began):>5}] {text}", flush=True)

    def print_minutes(self) -> None:
        row = "{:<44}{:>7}{:>7}{:>7}{:>8}".format
        print("\n" + row("step (minutes:seconds)", "began", "took", "CPU", "passed"))
        for run in sorted(self.ended, key=lambda run: run.began):
            times = map(clock, [run.began - self.began, run.seconds, run.cpu_seconds])
            if not run.is_earlier:
                print(row(run.step.name, *times, run.count() if run.step.counts else ""))
        cpu_seconds = sum(run.cpu_seconds for run in self.ended)
        print(row("all", "", clock(time.monotonic() - self.began), clock(cpu_seconds), "") + "\n")

    def print_verdict(self) -> None:
        for what in ["simulated runs", "tests"]:
            if runs := [run for run in self.ended if run.step.counts == what]:
                print(f"{sum(run.count() for run in runs)} {what} passed, 0 failed")
        for run in self.ended:
            if run.record and (unsteady := run.record.unsteady()):
                print(f"UNSTEADY: {run.step.name}: {unsteady}")
        earlier = sum(run.is_earlier for run in self.ended)
        skipped = sum(run.count("skipped") for run in self.ended if run.step.counts)
        print(
            f"PASSED: all {len(self.ended)} steps, {earlier} of them in earlier runs; "
            f"tests skipped because this machine cannot run them: {skipped}"
        )
