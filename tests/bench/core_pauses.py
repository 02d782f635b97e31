#!/usr/bin/env python3
"""Prints when one core of this machine stood still, and for how many seconds.

usage: tests/bench/core_pauses.py CORE      ends with the process that started it

It has real-time priority, so no ordinary process can make it wait. That needs root.
"""

import os
import sys
import time

NAP_S = 0.005
PAUSE_S = 0.02


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    os.sched_setaffinity(0, {int(sys.argv[1])})
    try:
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    except PermissionError:
        sys.exit("pauses of a core are not measured: real-time priority needs root")
    parent = os.getppid()
    while os.getppid() == parent:
        due = time.time() + NAP_S
        time.sleep(NAP_S)
        if (late := time.time() - due) > PAUSE_S:
            print(due, late, flush=True)


if __name__ == "__main__":
    main()
