"""Nodes whose clocks are wrong."""

from pathlib import Path

WRONG_CLOCK = str(Path(__file__).with_name("wrong_clock.py"))
