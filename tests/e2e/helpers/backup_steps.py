"""Steps that the tests of backup schedules and backup disks share."""

import os

from every_kind import ask
from hamster_process import wait_for


def put(node, key, size=1000):
    ask(node.client(), "PUT", f"/photos/{key}", body=os.urandom(size))


def alarms_of(node):
    """Those about backups, by name."""
    alarms = wait_for("a status", node.status)["alarms"]
    return {one["name"]: one for one in alarms if one["name"].startswith("backup_")}
