"""Reads the alarms of a node from its metrics and from `status -check`."""

import re
import urllib.request

from cluster import wait_for

SERIES = re.compile(
    r'^hamster_alarm\{name="(\w+)",severity="(\w+)",subject="(\w*)"\} (\d+)$', re.MULTILINE
)


def series(node):
    url = f"http://127.0.0.1:{node.admin_port}/metrics"
    with urllib.request.urlopen(url, timeout=60) as answer:
        return SERIES.findall(answer.read().decode())


def standing(node):
    return {(name, subject) for name, _, subject, value in series(node) if value != "0"}


def check(node, *flags):
    run = node.verb("status", "-check", *flags)
    assert run.stderr == ""
    return run.returncode, run.stdout


def wait_for_check(node, code, words):
    def says_it():
        found = check(node)
        return found[0] == code and words in found[1] and found[1]

    return wait_for(lambda: f"{code} and {words}, not {check(node)}", says_it)
