"""A plugin of pytest, with which `make test` goes on in the middle of a step.

TEST_JOURNAL names a file with the lines `began ID`, `failed ID` and `passed ID`. A test whose last
line says `passed` is counted and not run. scripts/testing/progress.py decides which lines hold.
"""

import os
from pathlib import Path

import pytest

REASON = "passed in an earlier run"


def shares_a_fixture(item):
    used = item._fixtureinfo.name2fixturedefs.values()
    return any(overrides[-1].scope == "module" for overrides in used)


def unit_of(item):
    """Tests that share a fixture may build on each other: all of them run again, or none."""
    return item.path if shares_a_fixture(item) else item.nodeid


class Journal:
    def __init__(self, path):
        self.path = path
        self.phases = []

    def passed(self):
        lines = [line.partition(" ") for line in self.path.read_text().split("\n")[:-1]]
        last = {test: what for what, _, test in lines}
        return {test for test, what in last.items() if what == "passed"}

    def write(self, what, test):
        with self.path.open("a") as file:
            file.write(f"{what} {test}\n")

    def pytest_runtest_logreport(self, report):
        if report.when == "setup":
            self.phases = []
            if not has_passed_earlier(report):
                self.write("began", report.nodeid)
        self.phases.append(report.outcome)
        if report.failed:
            self.write("failed", report.nodeid)
        if self.phases == ["passed"] * 3:  # setup, call and teardown
            self.write("passed", report.nodeid)


def has_passed_earlier(report):
    return report.skipped and REASON in str(report.longrepr)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    path = os.environ.pop("TEST_JOURNAL", None)  # not for a pytest that a test starts
    if not path:
        return
    journal = Journal(Path(path))
    config.pluginmanager.register(journal)
    passed = journal.passed()
    unfinished = {unit_of(item) for item in items if item.nodeid not in passed}
    for item in items:
        if unit_of(item) not in unfinished:
            item.add_marker(pytest.mark.skip(reason=REASON))


@pytest.hookimpl(tryfirst=True)
def pytest_report_teststatus(report):
    return ("passed", ",", "PASSED EARLIER") if has_passed_earlier(report) else None
