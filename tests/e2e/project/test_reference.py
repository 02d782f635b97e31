"""The generated pages of the manual are current, and the other pages agree with them."""

import re
import subprocess
from pathlib import Path

import pytest
from hamster_process import BINARY, ROOT

DOCS = Path(ROOT, "docs")
FOR_USERS = [Path(ROOT, "README.md")] + [
    page for folder in ("guides", "recipes", "reference") for page in DOCS.glob(f"{folder}/*.md")
]


def documented_metrics():
    page = (DOCS / "reference" / "metrics.md").read_text()
    rows = re.findall(r"^\| `(hamster_\w+)\S*` \| (\w+) \| (.*) \|$", page, re.MULTILINE)
    return {name: (kind, text.replace("\\", "")) for name, kind, text in rows}


@pytest.mark.quick
def test_the_generated_pages_are_current():
    command = [Path(ROOT, "scripts", "reference"), "--check", BINARY]
    run = subprocess.run(command, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stdout + run.stderr


def test_a_node_serves_no_metric_that_the_page_lacks(hamster):
    found = re.findall(r"^# HELP (\w+) (.*)\n# TYPE \1 (\w+)$", hamster.metrics(), re.MULTILINE)
    served = {name: (kind, text.rstrip(".")) for name, text, kind in found}
    assert "hamster_ready" in served
    documented = documented_metrics()
    assert served == {name: documented.get(name) for name in served}


def test_the_manual_names_only_metrics_that_exist():
    named = {
        name
        for page in FOR_USERS
        for name in re.findall(r"hamster_(?!VERSION)\w+", page.read_text())
    }
    assert named == set(documented_metrics())


def test_the_manual_uses_only_commands_and_flags_that_exist():
    sections = (DOCS / "reference" / "commands.md").read_text().split("\n## ")[1:]
    flags = {text.split("\n")[0]: set(re.findall(r"[ `\[(](-[\w-]+)", text)) for text in sections}
    for listed in flags.values():
        if "-data-dir" in listed:
            listed.add("-config")
    flags["health"] |= {"-data-dir", "-config"}
    flags["config check"] |= flags["serve"]
    flags["repair"] |= flags["serve"]
    flags["help"] = {"-all"}
    # At the start of a line of code, or of what stands between backticks.
    call = re.compile(r"(?:^ *(?:\$ )?|`|-- |release/)hamster ([a-z][^`&|)#\n]*)", re.MULTILINE)
    wrong = []
    for page in FOR_USERS:
        for line in call.findall(page.read_text().replace("\\\n", " ")):
            line = re.sub(r'"\$\(.*', "", line).strip() + " "
            verbs = (verb for verb in flags if line.startswith(verb + " "))
            verb = max(verbs, key=len, default=None)
            if verb is None or not set(re.findall(r" (-[a-z][\w-]*)", line)) <= flags[verb]:
                wrong.append(f"{page.name}: hamster {line}")
    assert not wrong


# The folder is apart from the names, or the check would look for these pages in the real manual.
MANUAL = "docs/"
GOOD = {
    MANUAL + "README.md": "[a](a.md#the-second-one-1) [f](formats/) [web](https://example.com/x)\n",
    MANUAL + "a.md": "# The `second` one!\n## The second one\n```\n# no\n[x](x.md)\n```\n",
    MANUAL + "formats/README.md": "[b](b.md)\n",
    MANUAL + "formats/b.md": "[up](../a.md) `[x](x.md)`\n",
    "src/a.h": f"// See {MANUAL}a.md, not https://example.com/{MANUAL}x.md\n",
}


@pytest.mark.parametrize(
    ("path", "added", "said"),
    [
        ("src/a.h", "", ""),
        (MANUAL + "a.md", "[x](gone.md)", "gone.md does not exist"),
        (MANUAL + "a.md", "[x]: gone.md", "gone.md does not exist"),
        (MANUAL + "a.md", "[x](#no)", "a.md has no heading #no"),
        ("src/a.h", f"// {MANUAL}gone.md", f"src/a.h:2: {MANUAL}gone.md does not exist"),
        ("src/a.h", f"// {MANUAL}a.md#gone", "a.md has no heading #gone"),
        (MANUAL + "new.md", "# New", f"new.md: add it to {MANUAL}README.md"),
        (MANUAL + "formats/c.md", "# New", f"c.md: add it to {MANUAL}formats/README.md"),
    ],
)
def test_the_check_of_links(tmp_path, path, added, said):
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    for name, text in (GOOD | {path: GOOD.get(path, "") + added}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    command = [Path(ROOT, "scripts", "check-docs"), tmp_path]
    run = subprocess.run(command, capture_output=True, text=True, check=False)
    problems = 1 if said else 0
    assert (run.returncode, len(run.stdout.splitlines())) == (problems, problems), run
    assert said in run.stdout
