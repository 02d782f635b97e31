"""A server on which a test does what a reader of the guides would do. Needs root."""

import os
import re
import select
import shlex
import subprocess
import termios
from pathlib import Path

from debian_machine import ENVIRONMENT, LIMIT_S, DebianMachine, checked
from hamster_process import wait_for
from network_namespace import NetworkNamespace
from node_faults import FAULT

from .printed import agrees, as_on_a_terminal

SETTINGS = "/etc/hamster/hamster.conf"
NAMES = "".join(f"10.0.0.{n} n{n} n{n}.example.com\n" for n in range(1, 10))
# In a container, systemd neither mounts the devices of fstab nor passes new mounts on to services.
BEFORE_SYSTEMD = """
ln -s /proc/self/fd/1 /dev/stdout
ln -s /proc/self/fd/2 /dev/stderr
mount --make-rshared /
mount -a || true
"""
# systemd refuses the sixth start of a service within ten seconds. A test can be that fast, but a
# reader cannot.
NO_START_LIMIT = """
mkdir -p /etc/systemd/system.conf.d
printf '[Manager]\\nDefaultStartLimitIntervalSec=0\\n' > /etc/systemd/system.conf.d/tests.conf
"""
OF_ROOT = {"HOME": "/root", "USER": "root", "LANG": "C.UTF-8", "AWS_EC2_METADATA_DISABLED": "true"}
# Ends a block at the first command that fails, but not the shell.
STOP_AT_FAILURE = "trap 'failed=$?; trap - ERR; return $failed' ERR\n"


def new_switch():
    """The network that machines are plugged into. The test itself has 10.0.0.254 in it."""
    network = NetworkNamespace()
    network.ip(
        "link add name switch type bridge",
        "address add 10.0.0.254/24 dev switch",
        "link set switch up",
    )
    return network


class Disk:
    """A loop device on a sparse file. The kernel frees it when nobody has it open any more."""

    def __init__(self, image):
        device = checked(["losetup", "--find", "--show", image]).strip()
        self.name, self.handle = f"/dev/{image.name}", os.open(device, os.O_RDONLY)
        checked(["losetup", "--detach", device])
        number = os.fstat(self.handle).st_rdev
        self.mknod = f"mknod -m 600 {self.name} b {os.major(number)} {os.minor(number)}\n"


class Shell:
    """A shell of root, whose variables and directory last from one call to the next."""

    def __init__(self, machine):
        self.files = machine.path("/run")
        self.keyboard, self.terminal = os.openpty()
        self.bash = subprocess.Popen(
            [*machine.debian.enter(), "bash"],
            env=ENVIRONMENT | OF_ROOT,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            pass_fds=[self.terminal],
            bufsize=0,
            start_new_session=True,
        )
        self.run("cd; umask 022; set -o pipefail; . /etc/profile; . ~/.profile")

    def run(self, text, answers=()):
        """Returns the exit code, and both streams of output as one."""
        (self.files / "block").write_text(STOP_AT_FAILURE + text + "\n")
        (self.files / "printed").unlink(missing_ok=True)  # a job in the background may have it
        termios.tcflush(self.terminal, termios.TCIFLUSH)
        end_of_input = "\x04"
        os.write(self.keyboard, ("".join(f"{a}\n" for a in answers) + end_of_input).encode())
        source = f"<&{self.terminal}" if answers else "</dev/null"
        line = f". /run/block {source} >>/run/printed 2>&1; echo $?; trap - ERR\n"
        self.bash.stdin.write(line.encode())
        has_ended = select.select([self.bash.stdout], [], [], LIMIT_S)[0]
        code = self.bash.stdout.readline() if has_ended else None
        printed = as_on_a_terminal((self.files / "printed").read_bytes().decode(errors="replace"))
        assert code, f"this hangs, or has ended the shell:\n{text}\n{printed}"
        return int(code), printed

    def close(self):
        self.bash.stdin.close()
        self.bash.stdout.close()
        self.bash.wait(LIMIT_S)
        os.close(self.keyboard)
        os.close(self.terminal)


class Machine:
    """Debian 13, named nNUMBER, at 10.0.0.NUMBER. Its disks are /dev/sdb, /dev/sdc and so on."""

    RELEASE = "guides"  # its files are those of build/debian-RELEASE
    AT_BOOT = ""  # lines that run before systemd

    def __init__(self, home, number, dist, switch):
        self.home, self.name, self.address = home, f"n{number}", f"10.0.0.{number}"
        self.network = NetworkNamespace()
        self.debian = DebianMachine(home, dist, self.RELEASE, self.network)
        self.disks, self.shell = {}, None
        (home / "disks").mkdir()
        switch.ip(
            f"link add name {self.name} type veth peer name eth0 netns {self.network.pid}",
            f"link set {self.name} master switch up",
        )
        self.network.ip(f"address add {self.address}/24 dev eth0", "link set eth0 up")

    def follow(self, *blocks, replace=None, answers=(), fails=False, wait_s=0):
        """Runs command blocks, and compares what they print with the page. With `wait_s`, it
        repeats each block until all is as the page says. Returns what the last one printed."""
        for block in blocks:
            assert not block.language, f"{block.place} holds no commands"
            text = block.filled(replace)
            printed = self._expect(block.place, text, block.shown, answers, fails, wait_s)
            block.is_done = True
        return printed

    def run(self, text, answers=(), fails=False, wait_s=0):
        """As follow(), for commands that are not in a block."""
        return self._expect("the test", text, None, answers, fails, wait_s)

    def _expect(self, place, text, shown, answers, fails, wait_s):
        code = printed = None

        def is_as_expected():
            nonlocal code, printed
            code, printed = self.shell.run(text, answers)
            return bool(code) == fails and (shown is None or agrees(shown, printed))

        def report():
            ran = f"{place} on {self.name}\n{text}\n--- ended with {code}, and printed:\n{printed}"
            return ran + (f"--- the page shows:\n{shown}" if shown else "")

        if wait_s:
            wait_for(report, is_as_expected, wait_s, every_s=1)
        elif not is_as_expected():
            raise AssertionError(report())
        print(f"[{self.name}] {place}\n{text.strip()}\n--- printed:\n{printed}")  # for pytest -s
        return printed

    def new_shell(self):
        """As after signing in again."""
        old, self.shell = self.shell, Shell(self)
        if old:
            old.close()

    def path(self, name):
        """A file of the running machine. Absolute links in `name` would lead out of it."""
        return Path(f"/proc/{self.debian.systemd}/root", name.lstrip("/"))

    def read(self, name):
        return self.debian.run(f"cat {shlex.quote(name)}")

    def write(self, name, content, replace=None):
        """`content` is a text or a block."""
        text = content if isinstance(content, str) else content.filled(replace)
        save = 'mkdir -p "$(dirname "$0")"; cat > "$0"'
        checked([*self.debian.enter(), "sh", "-ec", save, name], input=text, umask=0o022)

    def configure(self, content, replace=None):
        """Puts lines into hamster.conf, in place of those that have the same names."""
        text = content if isinstance(content, str) else content.filled(replace)
        settings = self.read(SETTINGS)
        for name in re.findall(r"^([\w-]+) *=", text, re.MULTILINE):
            settings = re.sub(rf"(?m)^{name} *=.*\n", "", settings)
        self.write(SETTINGS, settings + text.strip() + "\n")

    def add_disk(self, size=16 * 10**9):
        """Plugs in an empty disk, and returns its device."""
        image = self.home / "disks" / f"sd{chr(ord('b') + len(self.disks))}"
        with image.open("wb") as file:
            file.truncate(size)
        disk = self.disks[image] = Disk(image)
        self.debian.run(disk.mknod)
        return disk.name

    def boot(self):
        for image in set((self.home / "disks").iterdir()) - set(self.disks):
            self.disks[image] = Disk(image)
        self.debian.boot(
            f"hostname {self.name}; echo {self.name} > /etc/hostname\n"
            f"echo '127.0.0.1 localhost\n{NAMES}' > /etc/hosts\n"
            "rm -f /etc/apt/sources.list /etc/apt/sources.list.d/debian.*; : > /etc/resolv.conf\n"
            + "".join(disk.mknod for disk in self.disks.values())
            + NO_START_LIMIT
            + BEFORE_SYSTEMD
            + self.AT_BOOT
        )
        self.new_shell()

    def switch_off(self):
        """Ends all processes at once. The disks keep all that was written."""
        self.debian.switch_off()
        if self.shell:
            self.shell.close()
            self.shell = None

    def faults(self):
        """The internal errors that a node has logged. pytest shows the log if the test fails."""
        if not self.shell:
            return []
        log = self.debian.run("journalctl -o cat -u 'hamster*' || true")
        print(f"[{self.name}] the end of its log:", *log.splitlines()[-15:], sep="\n")
        return FAULT.findall(log)

    def close(self):
        self.switch_off()
        for disk in self.disks.values():
            os.close(disk.handle)
        self.network.close()
