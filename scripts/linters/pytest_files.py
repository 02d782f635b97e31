"""Rules for the files of pytest: what tests share lies in a helper module or in a conftest.py."""

import ast
from collections.abc import Iterator
from pathlib import Path

from testing.python_inputs import imports_in

# A file replaces this fixture to give its node other flags. In a conftest.py, the replacement
# would apply to the whole folder.
REPLACED_BY_FILES = "hamster"


def imported_tests(modules: dict[str, ast.Module]) -> Iterator[str]:
    for path, module in modules.items():
        for name in imports_in(module):
            if name.rpartition(".")[2].startswith("test_"):
                yield f"{path}: it imports {name}; move what they share into a helper module"


def fixtures_in(module: ast.Module) -> Iterator[ast.FunctionDef]:
    for node in module.body:
        if isinstance(node, ast.FunctionDef) and any(
            ast.unparse(decorator).startswith("pytest.fixture") for decorator in node.decorator_list
        ):
            yield node


def repeated_fixtures(modules: dict[str, ast.Module]) -> Iterator[str]:
    first_in: dict[str, str] = {}
    for path, module in modules.items():
        for fixture in fixtures_in(module) if path.startswith("tests/e2e/") else ():
            first = first_in.setdefault(ast.unparse(fixture), path)
            if first != path and fixture.name != REPLACED_BY_FILES:
                yield f"{path}: {first} has the same fixture {fixture.name}; use a conftest.py"


def repeated_names(paths: list[str]) -> Iterator[str]:
    """Outside a package, pytest imports a file by its bare name, and refuses a second one."""
    first_in: dict[str, Path] = {}
    for path in map(Path, paths):
        if path.name.startswith("test_") and not path.with_name("__init__.py").exists():
            first = first_in.setdefault(path.name, path)
            if first != path:
                yield f"{path}: {first} has the same name; rename one of them"


def check(paths: list[str]) -> list[str]:
    modules = {path: ast.parse(Path(path).read_bytes(), path) for path in paths}
    return [*imported_tests(modules), *repeated_fixtures(modules), *repeated_names(paths)]
