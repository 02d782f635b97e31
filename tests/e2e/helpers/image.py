"""The image of a binary: its archives, and its files as umoci unpacks them. Needs root."""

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


def version(binary=BINARY):
    return output(binary, "version").split()[1]


def architecture():
    return output(Path(ROOT, "scripts/arch")).strip()


class Image:
    def __init__(self, home, is_for_development=False, binary=BINARY):
        self.home = Path(home)
        staged = self.home / "staged"
        output(PACKAGING / "stage", staged, binary)
        release, arch = version(binary), architecture()
        self.flags, self.suffix = (["--development"], "-dev") if is_for_development else ([], "")
        output(PACKAGING / "image", *self.flags, self.home, release, f"{arch}={staged}")
        self.name = f"hamster{self.suffix}:{release}"
        self.archive = self.home / f"hamster-{release}{self.suffix}.oci.tar"
        self.loadable = self.home / f"hamster-{release}-linux-{arch}{self.suffix}.docker.tar"
        layout = f"{self.home}/layout:hamster"
        output("skopeo", "copy", f"oci-archive:{self.archive}", f"oci:{layout}")
        self.root = self.home / "rootfs"
        output("umoci", "raw", "unpack", "--image", layout, self.root)
        # Raw: skopeo leaves out the health check when it prints a configuration.
        raw = output("skopeo", "inspect", "--config", "--raw", f"oci:{layout}")
        self.config = json.loads(raw)["config"]

    def command(self, args=None, env=None, mounts=None, hostname=None):
        """Runs the entry point as the image's user in a read-only root, in the caller's network.
        `mounts` maps paths of the image to files or directories. Signals reach hamster."""
        config = self.config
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
