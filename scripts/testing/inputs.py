"""What the result of a step depends on: files of the work tree, built programs and settings.

Built programs count by their content, not by their sources. So an edit repeats only the tests whose
program it has changed.
"""

import fnmatch
import hashlib
import os
import re
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from testing.changes import git

NATIVE = "arm64" if os.uname().machine == "aarch64" else "amd64"
# A variable is a setting if a file names it in quotes or gives it a default, or if a tool reads it.
NAMED = re.compile(rb'"([A-Z][A-Z0-9_]+)"|\$\{([A-Z][A-Z0-9_]+):?-')
OF_TOOLS = re.compile(r"(HAMSTER|GTEST_|PYTEST_|PYTHON|RC_|LD_).*|.*SAN_OPTIONS|(C|CXX|LD)FLAGS")
OF_THE_TERMINAL = re.compile(r"MAKEFLAGS|PWD|TERM|COLORTERM|COLUMNS|LINES")
# As a pattern: all files, and the last commit, which some tests clone.
EVERYTHING = "*"
# The archive with the console's pages and the manual. Tests that depend on these name their files.
PAGES = "libhamster_console_files.a"


@dataclass(frozen=True)
class Inputs:
    files: tuple[str, ...] = ()  # patterns of files or folders that git does not ignore
    built: tuple[str, ...] = ()  # globs of files under build/
    servers: tuple[str, ...] = ()  # presets whose `hamster` it runs
    tests: tuple[str, ...] = ()  # files or folders for pytest; each file adds inputs of its own


def digest(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()[:24]


def content(path: Path) -> str:
    if not path.is_file():
        return ""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def stamp(path: Path) -> int | None:
    """It differs after each edit, also after one that was undone."""
    try:
        return path.stat().st_ctime_ns
    except FileNotFoundError:
        return None


def listed_files() -> list[str]:
    """Committed or not, but for those that git ignores."""
    names = "\n".join(git("ls-files", "-zco", "--exclude-standard")).split("\0")
    return [name for name in sorted(set(names)) if os.path.isfile(name)]


def matching(names: Iterable[str], patterns: Iterable[str]) -> list[str]:
    """A pattern also matches what lies below it."""
    either = "|".join(
        fnmatch.translate(each) for pattern in patterns for each in (pattern, f"{pattern}/*")
    )
    return list(filter(re.compile(either).match, names)) if either else []


def server_parts(preset: str) -> list[Path]:
    """What is linked into `hamster`, but for the pages: an edit of the manual changes no code."""
    build = Path("build", preset)
    query = ["ninja", "-C", str(build), "-t", "query", "hamster"]
    told = subprocess.run(query, capture_output=True, text=True, check=True).stdout
    parts = re.findall(r"^ +(?:\| )?([^/\s]\S*\.[ao])$", told, re.MULTILINE)
    assert parts, told
    return [build / part for part in sorted(set(parts)) if not part.endswith(PAGES)]


def built_files(inputs: Inputs) -> list[Path]:
    """Ask when the step is ready: the run itself builds them."""
    found = [Path(f"build/{NATIVE}-root/var/lib/dpkg/status")]
    for pattern in inputs.built:
        matches = sorted(path for path in Path("build").glob(pattern) if path.is_file())
        assert matches, f"nothing under build/ matches {pattern}"
        found += matches
    for preset in inputs.servers:
        found += server_parts(preset)
    # These are tested in place of the build's.
    named = [os.environ.get(name, "") for name in ("HAMSTER", "HAMSTER_ARM64")]
    return found + [Path(name) for name in named if os.path.isfile(name)]


def last_commit() -> list[str]:
    return git("rev-parse", "HEAD^{tree}", may_fail=True)


class WorkTree:
    """The files and settings as they were when the run began."""

    def __init__(self) -> None:
        self.commit = last_commit()
        self.stamps = {name: stamp(Path(name)) for name in listed_files()}
        self.contents: dict[str, tuple[str, bool]] = {}
        named: set[bytes] = set()
        for name in self.stamps:
            data = Path(name).read_bytes()
            self.contents[name] = hashlib.sha256(data).hexdigest(), os.access(name, os.X_OK)
            named.update(map(b"".join, NAMED.findall(data)))
        self.settings = sorted(
            (name, value)
            for name, value in os.environ.items()
            if os.fsencode(name) in named or OF_TOOLS.fullmatch(name)
            if not OF_THE_TERMINAL.fullmatch(name)
        )

    def fingerprint(self, patterns: Iterable[str]) -> str:
        """Equal for equal files and settings."""
        patterns = set(patterns)
        contents = [(name, self.contents[name]) for name in matching(self.contents, patterns)]
        commit = self.commit if EVERYTHING in patterns else []
        return digest(contents, commit, self.settings, os.geteuid())

    def touched(self) -> list[str]:
        """The files that were edited, made or removed since."""
        now = {name: stamp(Path(name)) for name in listed_files()}
        names = [name for name in now | self.stamps if now.get(name) != self.stamps.get(name)]
        return names + ([] if last_commit() == self.commit else ["the last commit"])
