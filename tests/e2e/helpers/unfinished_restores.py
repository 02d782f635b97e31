"""Restores from a backup that have begun and cannot finish yet."""

import json
import re
import subprocess

from hamster_process import BINARY, environment, wait_for
from store_front import Relay

UNFINISHED = "restore_unfinished"


def alarms_of(node):
    return {alarm["name"]: alarm for alarm in node.json("status")["alarms"]}


def begin_and_leave(node, place, *words, until):
    """Ends the command once `until` is in the text of the alarm."""
    words = BINARY, "backup", "restore", "-from", place.text, *place.flags, "-force", *words
    with subprocess.Popen(
        [*map(str, words), "-data-dir", node.data_dir],
        env=environment(),
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    ) as command:
        try:
            wait_for(node.log, lambda: until in json.dumps(alarms_of(node).get(UNFINISHED)))
        finally:
            command.kill()


class DenyingRelay(Relay):
    """Of all reads, only those of an object's bytes are long."""

    do_PUT = do_DELETE = Relay.do_GET

    def do_GET(self):
        first, last = map(int, re.findall(r"\d+", self.headers.get("Range", "0-0")))
        if self.server.denies and "/data/" in self.path and last - first > 100_000:
            self.send_error(403)
        else:
            super().do_GET()
