"""A machine of its own for a test, as far as ports and system files go: network and mounts are its
own, the kernel and the processors are shared. Needs root.

What is written there to /etc, /usr/local, /var/lib and the build directory lands in a directory of
the test. So `make` there does not disturb a build that runs beside the tests.
"""

import os
import pty
import re
import shutil
import signal
import subprocess
import threading

from hamster_process import ROOT

from cluster import wait_for

COVERED = ["/etc", "/usr/local", "/var/lib", os.path.join(ROOT, "build", "release")]
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin"


class OwnMachine:
    def __init__(self, home):
        self.home = str(home)
        mounts = []
        for number, directory in enumerate(COVERED):
            layers = os.path.join(self.home, f"layer-{number}")
            os.makedirs(f"{layers}/upper")
            os.makedirs(f"{layers}/work")
            mounts.append(
                f"mount -t overlay overlay {directory} -o lowerdir={directory},"
                f"upperdir={layers}/upper,workdir={layers}/work"
            )
        script = " && ".join(["ip link set lo up", *mounts, "echo up", "exec sleep infinity"])
        self.keeper = subprocess.Popen(
            ["unshare", "--net", "--mount", "bash", "-c", script],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        said = self.keeper.stdout.readline()
        assert said == "up\n", said + self.keeper.stdout.read()
        self.terminals = []

    def command(self, text):
        return [
            "nsenter",
            f"--target={self.keeper.pid}",
            "--net",
            "--mount",
            "--wdns=" + self.cwd,
            "bash",
            "-ec",
            text,
        ]

    @property
    def cwd(self):
        return os.path.join(self.home, "hamster")

    def environment(self):
        """It has no network, so it needs the packages that are downloaded already."""
        cache = os.path.dirname(os.readlink(os.path.join(ROOT, "build", "console-packages")))
        # Debian's are too old, and the newer ones may lie anywhere.
        tools = [os.path.dirname(shutil.which(name)) for name in ("cmake", "node", "npm")]
        path = ":".join([*(folder for folder in tools if folder not in PATH.split(":")), PATH])
        usual = {"PATH": path, "HOME": self.home, "TERM": "dumb", "LANG": "C.UTF-8"}
        return usual | {"HAMSTER_BUILD_CACHE": cache}

    def run(self, text, limit_s=600):
        """Runs lines in a shell of their own, which ends at the first one that fails."""
        run = subprocess.run(
            self.command(text),
            env=self.environment(),
            capture_output=True,
            text=True,
            timeout=limit_s,
            check=False,
        )
        assert run.returncode == 0, f"{text}\n{run.stdout}\n{run.stderr}"
        return run.stdout

    def open_terminal(self, text):
        terminal = Terminal(self.command(text), self.environment())
        self.terminals.append(terminal)
        return terminal

    def close(self):
        for terminal in self.terminals:
            terminal.close()
        self.keeper.kill()
        self.keeper.wait()


class Terminal:
    """A shell in a terminal, and what it has shown."""

    def __init__(self, command, env):
        ours, theirs = pty.openpty()
        self.process = subprocess.Popen(
            command, env=env, stdin=theirs, stdout=theirs, stderr=theirs, start_new_session=True
        )
        os.close(theirs)
        self.shown = ""
        self.reader = threading.Thread(target=self._read, args=(ours,), daemon=True)
        self.reader.start()

    def _read(self, ours):
        while True:
            try:
                piece = os.read(ours, 65536)
            except OSError:  # the last process of this terminal has ended
                break
            self.shown += re.sub(r"\r", "", piece.decode(errors="replace"))
        os.close(ours)

    def wait_for(self, text, limit_s=600):
        def has_shown():
            assert text in self.shown or self.process.poll() is None, self.shown
            return text in self.shown

        wait_for(lambda: f"{text!r} in\n{self.shown}", has_shown, limit_s)

    def close(self):
        """As Ctrl-C does; the exit code."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGINT)
        code = self.process.wait(timeout=60)
        self.reader.join(timeout=60)
        return code
