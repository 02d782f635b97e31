"""Linters of the web console. Its types need those of the API, which the binary writes."""

import re
from collections.abc import Iterator
from pathlib import Path

from linters.added import (
    CONSOLE,
    NODE_TOOLS,
    Check,
    check_eslint,
    install_node_packages,
    output_of_failure,
)

TEXTS = f"{CONSOLE}texts/"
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


def section_of(path: str) -> str:
    """`texts/sign_in.ts` holds `t.signIn`, and each file in `texts/owner` a part of `t.owner`."""
    name = path.removeprefix(TEXTS).split("/")[0].removesuffix(".ts")
    return re.sub(r"_(\w)", lambda found: found[1].upper(), name)


def defined_texts(paths: list[str]) -> Iterator[tuple[str, str]]:
    """Each text as `t.section.name`, with its file and line. Prettier indents it by two spaces."""
    for path in paths:
        if path.startswith(TEXTS):
            for number, line in enumerate(Path(path).read_text(encoding="utf-8").splitlines(), 1):
                if found := re.match(r"  (\w+)[:(,]", line):
                    yield f"t.{section_of(path)}.{found[1]}", f"{path}:{number}"


def check_texts(paths: list[str]) -> list[str]:
    """Each text is used, and defined once. If two files of a section define the same name, the
    later one replaces the earlier, and TypeScript does not report it."""
    code = "".join(Path(path).read_text(encoding="utf-8") for path in paths)
    uses = re.findall(r"\bt\s*\.(\w+)\s*\.(\w+)", code)
    used = {f"t.{section}.{name}" for section, name in uses}
    problems = []
    defined: dict[str, str] = {}
    for text, where in defined_texts(paths):
        if text in defined:
            problems.append(f"{where}: {text} is also defined at {defined[text]}; rename one")
        elif text not in used:
            problems.append(f"{where}: nothing uses {text}")
        defined.setdefault(text, where)
    return problems if defined else [f"{TEXTS}: found no texts"]


def check_types(paths: list[str]) -> list[str]:
    tsc = [f"{NODE_TOOLS}/tsc", "--pretty", "false", "--project", str(Path(CONSOLE).parent)]
    return (
        install_node_packages()
        or output_of_failure(["scripts/build", "release", "hamster"])
        or output_of_failure(["scripts/api-types", BINARY, API_TYPES])
        or output_of_failure(tsc) + check_eslint(paths, "eslint.console.mjs")
    )
