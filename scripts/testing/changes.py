"""Which files somebody has changed in this clone."""

import os
import subprocess


def git(*arguments: str, may_fail: bool = False) -> list[str]:
    """The lines that it prints."""
    run = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    if run.returncode != 0 and not may_fail:
        raise SystemExit(f"git {' '.join(arguments)}: {run.stderr.strip()}")
    return run.stdout.splitlines() if run.returncode == 0 else []


def changed_files() -> list[str]:
    """What differs from the main branch, committed or not. BASE names another commit."""
    base = os.environ.get("BASE")
    if base and not git("rev-parse", "--verify", base, may_fail=True):
        raise SystemExit(f"BASE={base} is no commit of this repository")
    for commit in [base] if base else ["origin/main", "main", "HEAD"]:
        if fork := git("merge-base", commit, "HEAD", may_fail=True):
            changed = git("diff", "--name-only", "--no-renames", fork[0])
            return changed + git("ls-files", "--others", "--exclude-standard")
    raise SystemExit("this is no clone of a git repository, so nothing says what has changed")
