"""A bare Debian with a real systemd, for the tests of the packages. Needs root.

Its files are a layer over the root that `scripts/setup full` has made. Processes, mounts, network
and cgroups are its own. /sys and /proc/sys are read-only in it, so the kernel stays as it is.
"""

import os
import shlex
import subprocess
import uuid
from pathlib import Path

from hamster_process import ROOT

from cluster import wait_for

ENVIRONMENT = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
LIMIT_S = 300

MOUNT = """
mount -t overlay overlay root -o lowerdir={bare},upperdir=upper,workdir=work
mount -t proc proc root/proc
mount --bind -o ro root/proc/sys root/proc/sys
mount -t tmpfs -o mode=755 tmpfs root/dev
mount -t tmpfs -o mode=755 tmpfs root/run
for device in null zero full random urandom tty; do cp -a /dev/$device root/dev/; done
ln -s /proc/self/fd root/dev/fd
ln -s /proc/self/fd/0 root/dev/stdin
mkdir -p root/dist
mount --bind -o ro {dist} root/dist
"""
BOOT = """
cat /proc/sys/kernel/random/uuid > root/run/boot_id  # or all machines would be one host
mount --bind -o ro root/run/boot_id root/proc/sys/kernel/random/boot_id
mount -t sysfs -o ro sysfs root/sys
mount -t cgroup2 cgroup2 root/sys/fs/cgroup
mkdir -p root/run/systemd/system
ln -s /dev/null root/run/systemd/system/timers.target  # or apt's would take its lock
cd root
pivot_root . mnt
umount -l /mnt
{before_systemd}
export container=test
exec setpriv --bounding-set=-sys_module,-sys_time,-sys_rawio /lib/systemd/systemd
"""


def checked(command, **more):
    run = subprocess.run(
        command,
        env=ENVIRONMENT,
        capture_output=True,
        text=True,
        timeout=LIMIT_S,
        check=False,
        **more,
    )
    assert run.returncode == 0, f"{command[-1]}\n{run.stdout}\n{run.stderr}"
    return run.stdout


def new_cgroup():
    mounted = checked(["findmnt", "-n", "-t", "cgroup2", "-o", "TARGET"]).split()[0]
    own = Path("/proc/self/cgroup").read_text().split("0::")[1].split()[0]
    made = Path(mounted + own, f"hamster-test-{uuid.uuid4().hex}")
    made.mkdir()
    return made


class DebianMachine:
    """`dist` is a folder that the machine sees as /dist. Without a NetworkNamespace as its
    `network`, each boot gets an empty one."""

    def __init__(self, home, dist, release=12, network=None):
        bare = Path(ROOT, "build", f"debian-{release}")
        assert bare.exists(), "run `scripts/setup full`"
        self.home, self.network = home, network
        for name in ("upper", "work", "root"):
            (home / name).mkdir(mode=0o755, parents=True)
        self.mount = MOUNT.format(
            bare=shlex.quote(str(bare.resolve())), dist=shlex.quote(str(dist))
        )
        self.keeper = self.cgroup = self.systemd = None

    def while_off(self, text):
        """Runs lines with this machine's programs, and the other one's files in $ROOT."""
        assert not self.keeper
        script = f"{self.mount}ROOT=$PWD/root\n{text}"
        own = ["unshare", "--mount", "--net", "--pid", "--fork"]
        return checked([*own, "bash", "-ec", script], cwd=self.home)

    def boot(self, before_systemd=""):
        self.cgroup = new_cgroup()
        own = shlex.join([*self.network.enter, "unshare"]) if self.network else "unshare --net"
        own += " --mount --pid --uts --ipc --cgroup --fork --kill-child"
        steps = self.mount + BOOT.format(before_systemd=before_systemd)
        script = f'echo $$ > "$1/cgroup.procs"; exec {own} bash -ec "$2"'
        log = self.home / "boot.log"
        with log.open("w") as out:
            self.keeper = subprocess.Popen(
                ["bash", "-ec", script, "boot", self.cgroup, steps],
                cwd=self.home,
                env=ENVIRONMENT,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                start_new_session=True,
            )

        def first_process():
            assert self.keeper.poll() is None, log.read_text()
            first = self.cgroup / "init.scope/cgroup.procs"
            for pid in first.read_text().split() if first.exists() else []:
                if os.path.exists(f"/proc/{pid}/root/run/systemd/private"):
                    return pid
            return None

        self.systemd = wait_for("systemd listens", first_process, LIMIT_S)
        self.run("systemctl is-system-running --wait || true")

    def enter(self):
        """Before a command, this runs it in the machine."""
        return ["nsenter", f"--target={self.systemd}", "--all", "--root", "--wd"]

    def run(self, text):
        """Runs lines as root in a shell of their own, which ends at the first one that fails."""
        explain = "trap '[ $? = 0 ] || journalctl -n 40 --no-pager >&2' EXIT\n"
        return checked([*self.enter(), "bash", "-ec", explain + text])

    def in_network(self, *command):
        """Runs a program of this machine in the other one's network. That one has no client."""
        return checked(["nsenter", f"--target={self.systemd}", "--net", *map(str, command)])

    def curl(self, *arguments):
        return self.in_network("curl", "-sS", "--fail-with-body", *arguments)

    def switch_off(self):
        """As a power cut does."""
        if not self.keeper:
            return
        self.keeper.kill()
        self.keeper.wait()
        events = self.cgroup / "cgroup.events"
        wait_for("all processes have ended", lambda: "populated 0" in events.read_text(), LIMIT_S)
        for folder, _, _ in os.walk(self.cgroup, topdown=False):
            os.rmdir(folder)
        self.keeper = self.cgroup = self.systemd = None
