"""`make test` has a test of each subject: one that is marked `quick`, and that nothing defers."""

import ast
from pathlib import Path

import pytest
from hamster_process import ROOT

DEFERRING = {"pytest.mark.full", "pytest.mark.tsan", "pytest.mark.arm64"}


def marks_in(nodes: list[ast.expr]) -> set[str]:
    parts = (part for node in nodes for part in ast.walk(node))
    return {ast.unparse(part) for part in parts if isinstance(part, ast.Attribute)}


def has_a_quick_test(path: Path) -> bool:
    text = path.read_text()
    if "pytest.mark.quick" not in text:
        return False
    body = ast.parse(text).body
    of_the_file = [
        node.value
        for node in body
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "pytestmark"
    ]
    functions = (node for node in body if isinstance(node, ast.FunctionDef))
    marks_of_each = (marks_in(of_the_file + each.decorator_list) for each in functions)
    return any("pytest.mark.quick" in marks and not marks & DEFERRING for marks in marks_of_each)


@pytest.mark.quick
def test_each_subject_has_a_quick_test() -> None:
    folders = {path.parent for path in Path(ROOT, "tests/e2e").rglob("test_*.py")}
    assert folders
    folders |= {Path(ROOT, "tests/compat"), Path(ROOT, "tests/console")}
    lacking = [f for f in sorted(folders) if not any(map(has_a_quick_test, f.glob("test_*.py")))]
    assert not lacking, f"mark one test with @pytest.mark.quick in each of {lacking}"


@pytest.mark.parametrize(
    ("before", "counts"),
    [
        ("@pytest.mark.quick", True),
        ("# @pytest.mark.quick", False),
        ("@pytest.mark.quick\n@pytest.mark.full", False),
        ("pytestmark = [pytest.mark.full]\n@pytest.mark.quick", False),
    ],
)
def test_a_mark_counts_only_if_its_test_runs(tmp_path: Path, before: str, counts: bool) -> None:
    path = tmp_path / "some.py"
    path.write_text(f"{before}\ndef test_it(): pass\n")
    assert has_a_quick_test(path) == counts
