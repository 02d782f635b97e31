"""Runs the aws CLI without paying for its start each time, which takes longer than most commands.

As a program this file imports the CLI once. For each line of its input it forks, and the child runs
one command with its own environment, directory and standard files. Then it prints the exit code.
"""

import functools
import gc
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import names

AWS = os.path.join(os.path.dirname(sys.executable), "aws")
LIMIT_S = 600  # a hang, not a promise
STREAMS = ["stdin", "stdout", "stderr"]


@functools.cache
def _forker() -> subprocess.Popen[str]:
    """It ends with its input, so with this process."""
    return subprocess.Popen(
        [sys.executable, __file__],
        env={"HOME": os.devnull, "LANG": "C.UTF-8"},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )


def run_aws(words: list[str], env: dict[str, str], cwd: Path) -> subprocess.CompletedProcess[bytes]:
    """As subprocess.run() with capture_output, and with no input."""
    forker = _forker()
    with tempfile.TemporaryDirectory() as home:
        order = {"words": words, "env": env, "cwd": str(cwd), "home": home}
        print(json.dumps(order), file=forker.stdin, flush=True)
        code = int(forker.stdout.readline())
        said = [Path(home, name).read_bytes() for name in STREAMS[1:]]
    return subprocess.CompletedProcess(words, code, *said)


def _become(words: list[str], env: dict[str, str], cwd: str, home: str) -> None:
    for number, name in enumerate(STREAMS):
        os.dup2(os.open(os.path.join(home, name), os.O_RDWR | os.O_CREAT), number)
    os.chdir(cwd)
    os.environ.update(env)
    sys.argv = words
    signal.alarm(LIMIT_S)


def _serve() -> None:
    import awscli.clidriver
    import awscli.handlers

    socket.getaddrinfo = names.resolve_here
    gc.freeze()  # or the collector of each child would copy all pages
    for line in sys.stdin:
        if (child := os.fork()) == 0:
            _become(**json.loads(line))
            sys.exit(awscli.clidriver.main())
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)


if __name__ == "__main__":
    _serve()
