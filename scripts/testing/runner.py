"""Runs steps in lanes, and prints where the minutes went.

The steps of one lane run one after the other, the lanes side by side. The first step that fails
ends all others, unless the run is to keep going. What a step prints goes to a file, which is shown
if the step fails.

With a Progress, a step that has passed in an earlier run is counted and not run. Steps that others
need always run: what they built or installed may have been replaced since.
"""

import os
import re
import shutil
import signal
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path

from testing.progress import Progress, Record

LOGS = Path("build/logs")
PROGRESS_SECONDS = 30
ENDING_SECONDS = 15  # for a step that is told to end, so that it can stop its servers
SHOWN_LINES = 400  # of a step that has failed


@dataclass(frozen=True)
class Lane:
    name: str
    nice: int  # a lane with a higher number gets the CPU that the others leave


@dataclass(frozen=True)
class Step:
    name: str
    lane: Lane
    command: str  # for bash
    needs: tuple[str, ...] = ()  # names of steps that must have passed
    counts: str = ""  # what "N passed" in its output counts: "tests" or "simulated runs"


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

    def has_failed(self) -> bool:
        """A step of tests that has found none has failed, too."""
        is_empty = self.step.counts != "" and self.count() + self.count("skipped") == 0
        return self.exit_code != 0 or is_empty

    def has_ended(self) -> bool:
        if self.exit_code is None:
            pid, status, usage = os.wait4(self.pid, os.WNOHANG)
            if pid != 0:
                self.exit_code = os.waitstatus_to_exitcode(status)
                self.seconds = time.monotonic() - self.began
                self.cpu_seconds = usage.ru_utime + usage.ru_stime
        return self.exit_code is not None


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
    def __init__(
        self, steps: list[Step], keep_going: bool = False, progress: Progress | None = None
    ) -> None:
        self.steps = steps
        self.progress = progress
        self.keep_going = keep_going
        self.waiting = list(steps)
        self.running: list[Run] = []
        self.ended: list[Run] = []
        self.began = time.monotonic()
        self.processes: list[subprocess.Popen[bytes]] = []  # or Python would wait for them itself

    def run(self) -> int:
        """The exit code."""
        LOGS.mkdir(parents=True, exist_ok=True)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        signal.signal(signal.SIGHUP, signal.default_int_handler)
        try:
            self.run_steps()
        except KeyboardInterrupt:
            self.say("interrupted" + ("; the next run goes on from here" if self.progress else ""))
            return 130
        finally:
            self.end_all()
            self.keep_tests(self.running)
        self.print_minutes()
        failed = [run for run in self.ended if run.has_failed()]
        for run in failed:
            print(*run.lines()[-SHOWN_LINES:], sep="\n")
            print(f"\nFAILED: {run.step.name}. All of its output is in {run.log}. Repeat it:")
            print(f"  {run.step.command}\n")
        if failed:
            return 1
        if self.progress and not self.progress.is_valid():
            print(f"NO VERDICT: {self.progress.changed} has changed during the run. Run it again.")
            return 1
        self.print_counts()
        if self.progress:
            self.conclude()
        return 0

    def conclude(self) -> None:
        """The next run begins anew."""
        for run in self.ended:
            if run.record and run.record.failed.exists():
                log = run.record.failed.replace(run.log.with_suffix(".failed.log"))
                print(f"UNSTEADY: {run.step.name} had failed with the same inputs. See {log}")
            if run.record:
                shutil.rmtree(run.record.folder)
        earlier = sum(run.is_earlier for run in self.ended)
        print(f"PASSED: all {len(self.ended)} steps, {earlier} of them in earlier runs")

    def record_of(self, step: Step) -> Record | None:
        if not self.progress or any(step.name in other.needs for other in self.steps):
            return None
        commands = [each.command for each in with_needs(self.steps, {step.name})]
        return self.progress.record(step.name, commands)

    def keep_tests(self, runs: list[Run]) -> None:
        for run in runs:
            if self.progress and run.record:
                self.progress.keep(run.record.journal, run.record.tests)

    def keep_result(self, run: Run) -> None:
        if not self.progress or not run.record:
            return
        self.progress.keep(run.log, run.record.failed if run.has_failed() else run.record.passed)
        self.keep_tests([run])

    def run_steps(self) -> None:
        shown = time.monotonic()
        while self.waiting or self.running:
            self.begin_what_is_ready()
            time.sleep(0.1)
            for run in [run for run in self.running if run.has_ended()]:
                self.running.remove(run)
                self.ended.append(run)
                self.keep_result(run)
                self.report(run)
                if run.has_failed() and not self.keep_going:
                    return
                if run.has_failed():
                    self.leave_out_what_needs(run.step)
            if time.monotonic() - shown >= PROGRESS_SECONDS:
                shown = time.monotonic()
                self.keep_tests(self.running)
                for run in self.running:
                    self.say(f"  {run.step.name}: {''.join(run.lines()[-1:])[-90:]}")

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
        passed = {run.step.name for run in self.ended}
        taken = {run.step.lane for run in self.running}
        for step in list(self.waiting):
            if step.lane not in taken and passed.issuperset(step.needs):
                self.waiting.remove(step)
                self.begin(step)
            taken.add(step.lane)

    def begin(self, step: Step) -> None:
        log = LOGS / (re.sub(r"\W+", "-", step.name.lower()) + ".log")
        log.unlink(missing_ok=True)  # the step of a run that was killed may still write to it
        record = self.record_of(step)
        if record and record.passed.exists():
            shutil.copy(record.passed, log)
            self.ended.append(Run(step, 0, log, record, is_earlier=True, exit_code=0))
            self.report(self.ended[-1])
            return
        self.say(f"{step.name} ...")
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
            os.killpg(run.pid, signal.SIGINT)
        deadline = time.monotonic() + ENDING_SECONDS
        for run in self.running:
            while not run.has_ended() and time.monotonic() < deadline:
                time.sleep(0.1)
            try:
                os.killpg(run.pid, signal.SIGKILL)
            except ProcessLookupError:
                pass  # all of it has ended

    def say(self, text: str) -> None:
        print(f"[{clock(time.monotonic() - self.began):>5}] {text}", flush=True)

    def print_minutes(self) -> None:
        row = "{:<44}{:>7}{:>7}{:>7}{:>8}".format
        print("\n" + row("step (minutes:seconds)", "began", "took", "CPU", "passed"))
        for run in sorted(self.ended, key=lambda run: run.began):
            times = map(clock, [run.began - self.began, run.seconds, run.cpu_seconds])
            shown = ["", "earlier", ""] if run.is_earlier else list(times)
            print(row(run.step.name, *shown, run.count() if run.step.counts else ""))
        cpu_seconds = sum(run.cpu_seconds for run in self.ended)
        print(row("all", "", clock(time.monotonic() - self.began), clock(cpu_seconds), "") + "\n")

    def print_counts(self) -> None:
        for what in ["simulated runs", "tests"]:
            if runs := [run for run in self.ended if run.step.counts == what]:
                passed = sum(run.count() for run in runs)
                skipped = sum(run.count("skipped") for run in runs)
                print(
                    f"{passed} {what} passed, 0 failed"
                    + (f", {skipped} skipped" if skipped else "")
                )
