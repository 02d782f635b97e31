"""Nodes whose clocks are wrong."""

import sys
from pathlib import Path

WRONG_CLOCK = str(Path(__file__).with_name("wrong_clock.py"))
AHEAD_S = 1000 * 24 * 3600
WRONG = [sys.executable, WRONG_CLOCK, str(AHEAD_S)]


def restart(nodes, prefix=()):
    for node in nodes:
        node.stop()
    for node in nodes:
        node.prefix = list(prefix)
        node.start(wait=False)
    for node in nodes:
        node.wait_ready()
