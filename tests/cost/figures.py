"""The recorded costs of requests, and how a measurement is held against them."""

import json
from pathlib import Path

FILE = Path(__file__).with_name("figures.json")
# Between two runs, instructions differ by up to 2.5 %. The other counts differ more, since they
# depend on which thread comes first. A figure that has fallen must be recorded too: else the gain
# could be lost again without notice.
TOLERANCE = 0.05
LEAST_DIFFERENCES = {"instructions": 0, "atomic operations": 20, "system calls": 4}


def read():
    """{request: {what: count}}"""
    return json.loads(FILE.read_text(encoding="utf-8-sig"))["costs"]


def write(costs, reason):
    FILE.write_text(
        json.dumps({"reason for the last change": reason, "costs": costs}, indent=2) + "\n"
    )


def verdict(what, recorded, measured):
    """Empty if the two agree."""
    if recorded is None:
        return "NOT RECORDED"
    if abs(measured - recorded) <= max(TOLERANCE * recorded, LEAST_DIFFERENCES[what]):
        return ""
    return "DEARER" if measured > recorded else "CHEAPER"
