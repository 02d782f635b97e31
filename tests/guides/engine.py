"""A server with real Podman, and with Docker's client and Compose on Podman's socket. Needs root.

The socket is the machine's own. No registry can be reached, so a test loads the images it uses.
"""

import contextlib
import http.client
import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from debian_machine import ENVIRONMENT, LIMIT_S
from hamster_process import ROOT
from node_faults import FAULT
from webhook_receiver import Receiver

from .machine import Machine, new_switch
from .page import Page

COMPOSE = Path(ROOT, "build", "compose", "bin", "docker-compose")
SET_UP = """
mkdir -p /usr/local/lib/docker/cli-plugins
ln -s /dist/docker-compose /usr/local/lib/docker/cli-plugins/
ln -s /dist dist
echo "export DOCKER_HOST=$DOCKER_HOST" >> .profile
"""
# The machine's cgroup has no controllers, and Podman's default limit of tasks needs one.
SETTINGS = "[containers]\npids_limit = 0\n"


class Engine(Machine):
    """n1, at 10.0.0.1. Root's folder `dist` has the archives of the images that it was given."""

    RELEASE = "podman"
    # These settings belong to the machine's own network, which outlasts a boot.
    AT_BOOT = """
    mount --bind /proc/sys/net /proc/sys/net
    mount -o remount,bind,rw /proc/sys/net
    nft flush ruleset
    for link in $(ls /sys/class/net | grep ^podman); do ip link delete $link; done
    """

    def __init__(self, home, switch):
        self.dist, self.switch = home / "dist", switch
        self.dist.mkdir()
        super().__init__(home / "n1", 1, self.dist, switch)

    def give(self, file):
        """Copies a file into `dist`, and returns its path on the machine."""
        shutil.copy(file, self.dist)
        return f"/dist/{file.name}"

    def load(self, image):
        self.run(f"docker load -i {self.give(image.loadable)}")

    def attempt(self, *words):
        """Runs a program, which may fail."""
        return subprocess.run(
            [*self.debian.enter(), *words],
            env=ENVIRONMENT,
            input="",
            capture_output=True,
            text=True,
            timeout=LIMIT_S,
            check=False,
        )

    def inspect(self, container):
        return json.loads(self.debian.run(f"podman container inspect {container}"))[0]

    def log(self, container):
        return self.debian.run(f"podman logs {container} 2>&1")

    def add_file_system(self, folder):
        """Mounts a new disk there, also at each boot."""
        disk = self.add_disk()
        self.run(
            f"mkfs.ext4 -q -E lazy_journal_init=1 {disk}; mkdir -p {folder}\n"
            f"echo '{disk} {folder} ext4 noinit_itable' >> /etc/fstab; mount {folder}"
        )

    def receiver(self):
        """A receiver of webhooks on another machine, which containers can reach."""
        return self.switch.within(lambda: Receiver(address="10.0.0.254"))

    @contextlib.contextmanager
    def as_client(self, from_outside=False):
        """http.client connects from this machine, or from another one in its network."""
        network = self.switch if from_outside else self.network

        def connect(connection):
            address = connection.host, connection.port
            connection.sock = network.connect(address, connection.timeout)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(http.client.HTTPConnection, "connect", connect)
            yield

    def faults(self):
        if not self.shell:
            return []
        log = "".join(map(self.log, self.debian.run("podman ps -aq").split()))
        print("the end of the containers' logs:", *log.splitlines()[-40:], sep="\n")
        return FAULT.findall(log)


@contextlib.contextmanager
def running(home):
    """An engine that is set up as the guide on containers says."""
    if os.geteuid() != 0:
        pytest.skip("only root can make a machine of its own")
    if not COMPOSE.exists():
        pytest.skip("`scripts/setup full` installs Docker Compose, but only with micromamba")
    home.mkdir(exist_ok=True)
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, home)
        switch = stack.enter_context(contextlib.closing(new_switch()))
        engine = stack.enter_context(contextlib.closing(Engine(home, switch)))
        engine.give(COMPOSE)
        engine.boot()
        # Podman's layers cannot lie on the machine's root, which is a layer itself.
        engine.add_file_system("/var/lib/containers")
        engine.write("/etc/containers/containers.conf", SETTINGS)
        engine.follow(*Page("containers").section("Podman"))
        engine.run(SET_UP)
        yield engine
        faults = engine.faults()
    assert not faults, "\n".join(["a node has logged:", *faults[:10]])
