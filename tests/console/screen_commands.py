"""The commands of operator/commands.ts, as Node.js reads them."""

import json
import shutil
import subprocess
from pathlib import Path

from hamster_process import ROOT

PAGE = Path(ROOT, "src", "control", "console", "web", "src")


def value_of(expression):
    source = json.dumps(str(PAGE / "operator" / "commands.ts"))
    script = f"""
        const {{ COMMANDS, wordsOf }} = await import({source});
        console.log(JSON.stringify({expression}));"""
    node = [shutil.which("node"), "--input-type=module", "--eval", script]
    return json.loads(subprocess.run(node, capture_output=True, check=True).stdout)


def names_of_commands():
    return value_of("Object.keys(COMMANDS)")


def words_of_commands(calls):
    """A call is the name of a command, and its arguments."""
    return value_of(f"{json.dumps(calls)}.map(wordsOf)")
