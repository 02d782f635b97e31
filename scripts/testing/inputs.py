"""What the result of a test depends on: files of the work tree, settings and libraries."""

import hashlib
import os
import re
from pathlib import Path

from testing.changes import git

NATIVE = "arm64" if os.uname().machine == "aarch64" else "amd64"
# A variable is a setting if a file names it in quotes or gives it a default, or if a tool reads it.
NAMED = re.compile(rb'"([A-Z][A-Z0-9_]+)"|\$\{([A-Z][A-Z0-9_]+):?-')
OF_TOOLS = re.compile(r"(HAMSTER|GTEST_|PYTEST_|PYTHON|RC_|LD_).*|.*SAN_OPTIONS|(C|CXX|LD)FLAGS")
OF_THE_TERMINAL = re.compile(r"MAKEFLAGS|PWD|TERM|COLORTERM|COLUMNS|LINES")


def digest(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()


def content(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else ""


def files() -> list[Path]:
    """Committed or not, but for those that git ignores."""
    names = "\n".join(git("ls-files", "-zco", "--exclude-standard")).split("\0")
    return [Path(name) for name in sorted(set(names)) if os.path.isfile(name)]


def binaries() -> list[Path]:
    """Those that are tested in place of the build's."""
    named = [os.environ.get(name, "") for name in ("HAMSTER", "HAMSTER_ARM64")]
    return [Path(name) for name in named if os.path.isfile(name)]


def libraries(arch: str) -> str:
    return content(Path(f"build/{arch}-root/var/lib/dpkg/status"))


def settings() -> list[tuple[str, str]]:
    named = {b"".join(name) for path in files() for name in NAMED.findall(path.read_bytes())}
    return sorted(
        (name, value)
        for name, value in os.environ.items()
        if os.fsencode(name) in named or OF_TOOLS.fullmatch(name)
        if not OF_THE_TERMINAL.fullmatch(name)
    )


def surroundings() -> dict[str, object]:
    return {
        "the set of libraries": libraries(NATIVE),
        "the last commit": git("rev-parse", "HEAD^{tree}", may_fail=True),  # a test clones it
        "the user": os.geteuid(),
    }


def fingerprint() -> str:
    """Equal for equal inputs."""
    contents = [(path, os.access(path, os.X_OK), content(path)) for path in files() + binaries()]
    return digest(contents, settings(), surroundings())


def stamps() -> dict[str, object]:
    """Cheap, and different after each edit, also after one that was undone."""
    found = surroundings()
    for path in files() + binaries():
        try:
            found[str(path)] = path.stat().st_ctime_ns
        except FileNotFoundError:
            pass  # an editor is replacing it
    return found
