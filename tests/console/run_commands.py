"""Which command lines the tests run with success, as their source code shows it.

Only calls that fail their test if the command fails are read: `follow()` and `run()` of a machine
with systemd, `json()` of a node, `said()` and `paste()`. One that expects a failure does not count.
"""

import ast
import re
from pathlib import Path

from guides.page import Page
from hamster_process import ROOT

TESTS = Path(ROOT, "tests")
# It may follow `runuser ... --`. After `!`, `if` or before `||`, a failure would pass.
IN_A_SCRIPT = re.compile(
    r"(?:^|;|&&|\$\(| -- ) *((?:hamster|systemctl) [^;&|#)\n]*+)(?!\|\|)", re.MULTILINE
)


def text_of(node):
    """What is only known at run time becomes a placeholder."""
    if isinstance(node, ast.JoinedStr):
        return "".join(map(text_of, node.values))
    return str(node.value) if isinstance(node, ast.Constant) else "VALUE"


def blocks_of(node, own_page):
    """Of `page["words"]`, `*page.section("Heading")` and the like; none of other expressions."""
    match node.value if isinstance(node, ast.Starred) else node:
        case ast.Subscript(value=page, slice=ast.Constant(value=words)):
            method = Page.all
        case ast.Call(ast.Attribute(page, "section" | "all" as name), [ast.Constant(words)]):
            method = getattr(Page, name)
        case _:
            return []
    match page:
        case ast.Call(ast.Name("Page"), [ast.Constant(name)]):
            return method(Page(name), words)
        case ast.Name("page") if own_page:
            return method(Page(own_page), words)
    return []


def page_of(function, file):
    """The name of the guide that is called `page` in this function."""
    if "page" in (parameter.arg for parameter in function.args.args):
        is_fixture = function.name.startswith("test_")
        return file.stem.removeprefix("test_").replace("_", "-") if is_fixture else None
    for node in ast.walk(function):
        match node:
            case ast.Assign([ast.Name("page")], ast.Call(ast.Name("Page"), [ast.Constant(name)])):
                return name
    return None


def scripts_of(call, function, file):
    if any(keyword.arg in ("fails", "code") for keyword in call.keywords):
        return []
    on_systemd = file.parent.name == "guides" or file.name == "test_packages.py"
    match call:
        case ast.Call(ast.Attribute(attr="follow"), given) if on_systemd:
            page = page_of(function, file)
            return [block.text for one in given for block in blocks_of(one, page)]
        case ast.Call(ast.Attribute(attr="run"), [script]) if on_systemd:
            return [text_of(script)]
        case ast.Call(ast.Attribute(attr="json"), [_, *_] as words):
            return [" ".join(["hamster", *map(text_of, words)])]
        case ast.Call(ast.Name("said"), [_, line]):
            return [f"hamster {text_of(line)}"]
        case ast.Call(ast.Name("paste"), [line, _]) if text_of(line).startswith("hamster "):
            return [text_of(line)]
    return []


def run_by_tests():
    """Pairs of a command line, and the function that runs it."""
    for folder in "guides", "e2e", "console":
        for file in sorted(Path(TESTS, folder).rglob("*.py")):
            module = ast.parse(file.read_text(encoding="utf-8"))
            for function in (one for one in module.body if isinstance(one, ast.FunctionDef)):
                for call in (one for one in ast.walk(function) if isinstance(one, ast.Call)):
                    for script in scripts_of(call, function, file):
                        for line in IN_A_SCRIPT.findall(script.replace("\\\n", " ")):
                            yield line, f"{file.relative_to(TESTS)}::{function.name}"
