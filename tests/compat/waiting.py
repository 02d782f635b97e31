"""Waits for what no client is told of."""

import time

LIMIT_S = 120  # a hang, not a promise


def wait_for(what, condition):
    end = time.monotonic() + LIMIT_S
    while not condition():
        assert time.monotonic() < end, f"waited in vain for {what}"
        time.sleep(0.05)
