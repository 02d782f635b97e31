"""The image of $HAMSTER, unpacked by skopeo and umoci, and run without an engine. Needs root."""

import json
import os
import shlex
import subprocess
from pathlib import Path

from hamster_process import BINARY, MORE_ENVIRONMENT, ROOT

PACKAGING = Path(ROOT, "packaging")


def output(*command):
    run = subprocess.run(
        command,
        env=os.environ | {"FAST": "1"},
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    assert run.returncode == 0, f"{command}\n{run.stdout}\n{run.stderr}"
    return run.stdout


def version():
    return output(BINARY, "version").split()[1]


def architecture():
    return output(Path(ROOT, "scripts/arch")).strip()


class Image:
    def __init__(self, home, is_for_development=False):
        self.home = Path(home)
        staged = self.home / "staged"
        output(PACKAGING / "stage", staged, BINARY)
        self.flags, self.suffix = (["--development"], "-dev") if is_for_development else ([], "")
        output(PACKAGING / "image", *self.flags, self.home, version(), f"{architecture()}={staged}")
        self.archive = self.home / f"hamster-{version()}{self.suffix}.oci.tar"
        layout = f"{self.home}/layout:hamster"
        output("skopeo", "copy", f"oci-archive:{self.archive}", f"oci:{layout}")
        self.bundle = self.home / "bundle"
        output("umoci", "unpack", "--image", layout, self.bundle)
        self.root = self.bundle / "rootfs"
        # Raw: skopeo leaves out the health check when it prints a configuration.
        raw = output("skopeo", "inspect", "--config", "--raw", f"oci:{layout}")
        self.config = json.loads(raw)["config"]

    def volume(self, path):
        """A new volume has the owner and the mode of the image's directory."""
        output("cp", "-aT", self.root / "data", path)
        return path

    def command(self, args=None, env=None, mounts=None, hostname=None, config=None):
        """Runs the entry point as the image's user in a read-only root, in the caller's network.
        `mounts` maps paths of the image to files or directories. Signals reach hamster.
        `config` takes the place of parts of the image's."""
        config = self.config | (config or {})
        root = shlex.quote(str(self.root))
        lines = [f"mount --bind {root} {root}"]
        for inside, outside in ({"/proc": "/proc", "/dev": "/dev"} | (mounts or {})).items():
            target = self.root / inside.lstrip("/")
            if os.path.isdir(outside):
                target.mkdir(parents=True, exist_ok=True)
            elif not target.exists():
                target.parent.mkdir(parents=True, exist_ok=True)
                target.touch()
            lines.append(shlex.join(["mount", "--bind", str(outside), str(target)]))
        lines.append(f"mount -o remount,bind,ro {root}")
        if hostname:
            lines.append(f"echo {shlex.quote(hostname)} > /proc/sys/kernel/hostname")
        lines.append('exec "$@"')
        variables = dict(pair.split("=", 1) for pair in config["Env"])
        variables |= MORE_ENVIRONMENT | (env or {})
        user, group = config["User"].split(":")
        return [
            *["unshare", "--mount", "--uts", "sh", "-ec", "\n".join(lines), "image"],
            *["env", "-i", *(f"{name}={value}" for name, value in variables.items())],
            *["/usr/bin/unshare", f"--root={self.root}", f"--setuid={user}", f"--setgid={group}"],
            *config["Entrypoint"],
            *(config["Cmd"] if args is None else args),
        ]
