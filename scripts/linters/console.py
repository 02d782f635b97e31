"""Linters of the web console. Its types need those of the API, which the binary writes."""

import re
from pathlib import Path

from linters.added import (
    CONSOLE,
    NODE_TOOLS,
    Check,
    check_eslint,
    install_node_packages,
    output_of_failure,
)

TEXTS = f"{CONSOLE}texts.ts"
BINARY = "build/release/hamster"
API_TYPES = "build/console/api.d.ts"


def checks(files: list[str], changed: list[str], quick: bool) -> list[tuple[str, Check, list[str]]]:
    """Name, check and what it looks at, as scripts/lint runs them."""
    sources = [path for path in files if path.startswith(CONSOLE)]
    code = [path for path in sources if path.endswith((".ts", ".tsx"))]
    if quick:
        print("lint: console types and eslint: left to `make lint`, they need the binary")
    return [
        ("console format", check_format, [path for path in sources if path in changed]),
        ("console texts", check_texts, code),
        # All of them: a change of the server's messages can break any.
        *([] if quick else [("console types and eslint", check_types, code)]),
    ]


def check_format(paths: list[str]) -> list[str]:
    if not paths:
        return []
    prettier = [f"{NODE_TOOLS}/prettier", "--list-different", *paths]
    return install_node_packages() or [
        f"{line}: not formatted; run `make format`" if line in paths else line
        for line in output_of_failure(prettier)
    ]


def check_texts(paths: list[str]) -> list[str]:
    """Each text is used. Prettier indents a section by two spaces, and a text by four."""
    code = "".join(Path(path).read_text(encoding="utf-8") for path in paths)
    used = set(re.findall(r"\bt\s*\.(\w+)\s*\.(\w+)", code))
    problems = []
    section = ""
    for number, line in enumerate(Path(TEXTS).read_text(encoding="utf-8").splitlines(), 1):
        if found := re.match(r"  (\w+): \{$", line):
            section = found[1]
        elif (found := re.match(r"    (\w+)[:(]", line)) and (section, found[1]) not in used:
            problems.append(f"{TEXTS}:{number}: nothing uses t.{section}.{found[1]}")
    return problems


def check_types(paths: list[str]) -> list[str]:
    tsc = [f"{NODE_TOOLS}/tsc", "--pretty", "false", "--project", str(Path(CONSOLE).parent)]
    return (
        install_node_packages()
        or output_of_failure(["scripts/build", "release", "hamster"])
        or output_of_failure(["scripts/api-types", BINARY, API_TYPES])
        or output_of_failure(tsc) + check_eslint(paths, "eslint.console.mjs")
    )
