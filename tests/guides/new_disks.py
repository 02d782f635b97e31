"""Gives a running machine another disk, as disks.md does."""

from .page import Page


def mount_new_disk(machine, number):
    machine.run(f"sed -i '/disk{number} /d' /etc/fstab")
    # A label of its own: the dead disk is still plugged in.
    names = {"NUMBER": number, "/dev/sdX": machine.add_disk(), "-L disk$N": "-L new$N"}
    machine.follow(Page("disks")["mkfs"], replace=names | {"LABEL=disk$N": "LABEL=new$N"})
