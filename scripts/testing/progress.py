"""Keeps what has passed, so that a run that was stopped can go on.

A step has a folder, named by a sum of all that its result depends on. A result gets there only if
no input has been touched since the run began: the binaries may have been built from the edit.
"""

import os
import shutil
from pathlib import Path

from testing import inputs

FOLDER = Path("build/progress")


def forget() -> None:
    if FOLDER.exists():
        shutil.rmtree(FOLDER)


def read(path: Path) -> bytes:
    return path.read_bytes() if path.exists() else b""


class Record:
    """The files of one step. tests/passed_earlier.py reads and writes those of single tests."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.folder = folder
        self.passed = folder / "passed.log"
        self.failed = folder / "failed.log"
        self.tests = folder / "tests"
        # A name of its own: the pytest of a run that was killed may still write.
        self.journal = folder / f"journal-{os.urandom(8).hex()}"
        self.journal.write_bytes(read(self.tests))


class Progress:
    def __init__(self) -> None:
        self.stamps = inputs.stamps()
        self.fingerprint = inputs.fingerprint()
        self.changed = ""  # the first input that was touched during this run

    def record(self, name: str, commands: list[str]) -> Record:
        """Ask when the step is ready: the run itself fetches the libraries of the cross build."""
        cross = inputs.libraries("arm64") if "arm64" in name else ""
        return Record(FOLDER / inputs.digest(self.fingerprint, name, commands, cross)[:24])

    def is_valid(self) -> bool:
        if not self.changed:
            now = inputs.stamps()
            touched = (name for name in now | self.stamps if now.get(name) != self.stamps.get(name))
            self.changed = next(touched, "")
            if self.changed:
                print(f"Changed: {self.changed}. What passes from now on does not count.")
        return not self.changed

    def keep(self, source: Path, target: Path) -> None:
        content = read(source)  # first, so that the check covers all of it
        if self.is_valid():
            with target.with_suffix(".tmp").open("wb") as file:
                file.write(content)
                file.flush()
                os.fsync(file.fileno())
            os.replace(file.name, target)
