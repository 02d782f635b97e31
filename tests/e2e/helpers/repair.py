"""Runs `hamster repair` with a terminal as its input, and answers its questions."""

import dataclasses
import os
import re
import select
import signal
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import node_faults
from hamster_process import BINARY, Node, environment

SILENCE_LIMIT_S = 180  # This is for a hang: the command itself gives up after 100 s.
PROMPT = re.compile(r"([^\n]*\?) (?:\[y/N\]|\(Enter: none\)|Type yes to go on:) $")
CTRL_C = "\x03"  # as an answer

DISKS_GONE = "Are these disks gone for good, and not just unplugged or unmounted?"
NODES_GONE = "Are these nodes gone for good, with all their disks?"
NODES_CANNOT_VOTE = "Is each of these nodes lost, or still down after `hamster repair` there?"
NO_REPLACEMENT = "Do you want to go on without these nodes, and not replace them?"
NOTHING_NEWER = "Are you sure that no disk, node or backup with newer metadata will turn up?"
DID_NOT_HELP = "Have you done that, and it did not help?"
ORIGINAL_STOPPED = "Is every other store from the same files stopped for good?"
SIDE_GIVEN_UP = "Do you keep the other side, and give up the side of this node?"
ACCEPT_LOSS = "Do you accept this loss?"
NEW_DISK = "Where is the new, empty disk mounted?"
METADATA_BACKUP = "Where is your newest file of `hamster backup-metadata`?"
SAVED_KEYS = "Which folder has the saved key files of this node?"

type Answers = Mapping[str, str | Path | Iterator[str]]


@dataclasses.dataclass
class Repair:
    code: int
    text: str  # both streams, with the answers, as a person sees them
    questions: list[str]

    @property
    def steps(self) -> list[str]:
        return re.findall(r"^Running: (.*)", self.text, re.MULTILINE)

    @property
    def next(self) -> str:
        return self.text.partition("\nNext: ")[2]

    def has_run(self, words: str) -> bool:
        return any(words in step for step in self.steps)


def run_repair(
    flags: Sequence[str | Path],
    answers: Answers | None = None,
    env: Mapping[str, str] | None = None,
) -> Repair:
    """`answers` is by question. Any other question gets Enter, which means no, as does one whose
    iterator of answers has ended."""
    keyboard, terminal = os.openpty()
    printed, questions = b"", []
    with subprocess.Popen(
        [BINARY, "repair", *flags],
        env=environment() if env is None else env,
        stdin=terminal,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        bufsize=0,
    ) as process:
        assert process.stdout is not None
        try:
            while True:
                has_output = select.select([process.stdout], [], [], SILENCE_LIMIT_S)[0]
                assert has_output, "it hangs:\n" + printed.decode()
                if not (more := process.stdout.read(65536)):
                    break
                printed += more
                if prompt := PROMPT.search(printed.decode(errors="replace")):
                    questions.append(prompt[1])
                    answer = (answers or {}).get(prompt[1], "")
                    if isinstance(answer, Iterator):
                        answer = next(answer, "")
                    printed += f"{answer}\n".encode()
                    if answer == CTRL_C:
                        process.send_signal(signal.SIGINT)
                    else:
                        os.write(keyboard, f"{answer}\n".encode())
            process.wait(SILENCE_LIMIT_S)
        finally:
            process.kill()
            os.close(keyboard)
            os.close(terminal)
    run = Repair(process.returncode, printed.decode(), questions)
    print(run.text)  # `pytest -rP` shows the dialogues.
    assert run.code >= 0, run.text
    assert not node_faults.FAULT.search(run.text), run.text
    return run


def repair(node: Node, answers: Answers | None = None) -> Repair:
    """With the flags that the node is started with."""
    return run_repair(["-data-dir", node.data_dir, *node.flags], answers)
