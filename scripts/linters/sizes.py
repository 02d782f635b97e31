"""Finds large folders and classes of the product. They are only reported: a limit breeds helpers
that exist to stay below it."""

import collections
import os
import re
from collections.abc import Iterator
from pathlib import Path

MOST_SOURCES = 55  # of a folder: about fifty
MOST_METHODS = 44  # of a class: about forty
LARGE_BY_NATURE = {
    # One algorithm, kept in one piece to be read beside its thesis.
    "src/distributed/raft/core.h": "Core",
    # A query for each kind of row, without state of its own.
    "src/distributed/meta/view/view.h": "View",
}

NOT_CODE = re.compile(
    r"""//[^\n]*|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])'""", re.DOTALL
)
CLASS = re.compile(r"\b(?:class|struct) (?:\[\[\w+\]\] )?([\w:]+)[^;{}()]*\{")


def is_for_tests(path: str) -> bool:
    return "/testing/" in path or path.endswith(("_test.cc", "_fuzz.cc"))


def of_product(files: list[str]) -> list[str]:
    return [path for path in files if path.startswith("src/") and not is_for_tests(path)]


def of_folders(files: list[str]) -> list[str]:
    counts = collections.Counter(map(os.path.dirname, of_product(files)))
    return [
        f"{folder}: {count} source files. Does it still have one job?"
        for folder, count in counts.items()
        if count > MOST_SOURCES
    ]


def declarations(code: str, start: int) -> Iterator[str]:
    """Those of the class whose body begins at `start`, without what is inside of brackets."""
    depth = 0
    text = ""
    for letter in code[start:]:
        if letter in ")}":
            depth -= 1
        if depth < 0:
            return
        if depth == 0:
            text += letter
            if letter in ";}":
                yield text
                text = ""
        if letter in "({":
            depth += 1


def is_method(declaration: str) -> bool:
    while "<" in declaration and (shorter := re.sub(r"<[^<>]*>", "", declaration)) != declaration:
        declaration = shorter  # std::function<void()> makes no method
    before, bracket, _ = declaration.replace("operator==", "equals").partition("(")
    if declaration.endswith("= delete;"):
        return False
    return bool(bracket) and "=" not in before and not before.strip().startswith(",")


def methods_by_class(path: str) -> Iterator[tuple[str, int]]:
    code = NOT_CODE.sub("", Path(path).read_text())
    for found in CLASS.finditer(code):
        yield found[1], sum(map(is_method, declarations(code, found.end())))


def of_classes(files: list[str]) -> list[str]:
    return [
        f"{path}: {name} has {count} methods. Does it still have one job?"
        for path in of_product(files)
        for name, count in methods_by_class(path)
        if count > MOST_METHODS and LARGE_BY_NATURE.get(path) != name
    ]
