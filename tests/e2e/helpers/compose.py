"""The files of deploy/compose, resolved by Docker Compose and run without an engine. Needs root.

Each service has a network namespace on a bridge, and a name while it runs. Nothing leads out.
"""

import ipaddress
import itertools
import json
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest
from hamster_process import ACCESS_KEY, ROOT, SECRET_KEY
from network_namespace import NetworkNamespace
from proxies import HAPROXY

from cluster import LIMIT_S, wait_for

COMPOSE = Path(ROOT, "build", "compose", "bin", "docker-compose")
SECRETS = {
    "HAMSTER_ACCESS_KEY_ID": ACCESS_KEY,
    "HAMSTER_SECRET_ACCESS_KEY": SECRET_KEY,
    "HAMSTER_JOIN_SECRET": "only-these-three-know-it",
}
USUAL_NETWORK = {"subnet": "172.18.0.0/16", "gateway": "172.18.0.1", "ip_range": "172.18.1.0/24"}


def config(folder, variables):
    """The run of `docker compose config`, with these variables in place of the file .env."""
    if not COMPOSE.exists():
        pytest.skip("`scripts/setup full` installs Docker Compose, but only with micromamba")
    with tempfile.TemporaryDirectory() as home:
        env = Path(home, ".env")
        env.write_text("".join(f"{name}={value}\n" for name, value in variables.items()))
        return subprocess.run(
            [COMPOSE, "--env-file", env, "config", "--format", "json"],
            cwd=Path(ROOT, "deploy", "compose", folder),
            env={"HOME": home},
            capture_output=True,
            text=True,
            check=False,
        )


def resolved(folder, **variables):
    run = config(folder, SECRETS | variables)
    assert (run.returncode, run.stderr) == (0, "")
    return json.loads(run.stdout)


class Container:
    def __init__(self, project, name):
        self.project, self.name = project, name
        self.service = project.services[name]
        self.network = NetworkNamespace()
        fixed = (self.service["networks"]["default"] or {}).get("ipv4_address")
        self.address = fixed or str(next(project.addresses))
        link = f"veth{next(project.links)}"
        project.host.ip(
            f"link add {link} type veth peer name eth0 netns {self.network.pid}",
            f"link set {link} master bridge0 up",
        )
        self.network.ip(f"addr add {self.address}/{project.prefix} dev eth0", "link set eth0 up")
        hosts = project.home / f"{name}.hosts"
        hosts.write_text(
            f"127.0.0.1 localhost\n{self.address} {self.service.get('hostname', '')}\n"
        )
        self.mounts = {"/etc/hosts": hosts, "/etc/resolv.conf": project.home / "resolv.conf"}
        self.log_path = project.home / f"{name}.log"
        self.process = None

    def start(self):
        command = self._haproxy() if self.service["image"].startswith("haproxy:") else self._image()
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def _image(self, args=None):
        assert not self.service["entrypoint"]
        volumes = {v["target"]: self.project.volume(v["source"]) for v in self.service["volumes"]}
        return self.network.enter + self.project.image.command(
            args or self.service["command"],
            self.service["environment"],
            self.mounts | volumes,
            self.service["hostname"],
        )

    def _haproxy(self):
        """Debian's, in place of its image."""
        (volume,) = self.service["volumes"]
        binds = [f"mount --bind {outside} {inside}" for inside, outside in self.mounts.items()]
        script = "\n".join([*binds, f"exec {HAPROXY} -db -f {volume['source']}"])
        return [*self.network.enter, "unshare", "--mount", "sh", "-ec", script]

    def execute(self, program, *args):
        """As `docker compose exec`."""
        assert program in ("hamster", *self.project.image.config["Entrypoint"])
        command = self._image(args)
        return subprocess.run(command, capture_output=True, text=True, timeout=LIMIT_S, check=False)

    def is_healthy(self):
        assert self.process.poll() is None, self.log()
        kind, *command = self.service["healthcheck"]["test"]
        assert kind == "CMD"  # there is no shell
        return self.execute(*command).returncode == 0

    def log(self):
        return self.log_path.read_text(errors="replace")


class Project:
    """`up` and `down` do what Compose does. A new container gets a new address."""

    def __init__(self, home, image, folder, **variables):
        self.home, self.image = home, image
        file = resolved(folder, **variables)
        self.services = file["services"]
        (network,) = file["networks"]["default"]["ipam"].get("config", [USUAL_NETWORK])
        self.gateway, self.prefix = network["gateway"], network["subnet"].split("/")[1]
        self.addresses = ipaddress.ip_network(network["ip_range"]).hosts()
        self.links = itertools.count()
        self.containers = {}
        self.names = home / "names"

    def __enter__(self):
        self.host = NetworkNamespace()
        self.host.ip(
            "link add bridge0 type bridge",
            f"addr add {self.gateway}/{self.prefix} dev bridge0",
            "link set bridge0 address 02:00:00:00:00:01 up",
        )
        (self.home / "resolv.conf").write_text(f"nameserver {self.gateway}\noptions ndots:0\n")
        self.names.touch()
        log = self.home / "names.log"
        flags = (
            "--no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --local-ttl=600"
        )
        with open(log, "wb") as file:
            self.name_server = subprocess.Popen(
                [*self.host.enter, "/usr/sbin/dnsmasq", *flags.split(), "-H", self.names],
                stderr=file,
            )
        wait_for(log.read_text, lambda: "started" in log.read_text())
        return self

    def __exit__(self, *_):
        for container in self.containers.values():
            if container.process:
                container.process.kill()
                container.process.wait()
            container.network.close()
        self.name_server.kill()
        self.name_server.wait()
        self.host.close()

    def _publish_names(self):
        self.names.write_text("".join(f"{c.address} {c.name}\n" for c in self.containers.values()))
        self.name_server.send_signal(signal.SIGHUP)

    def volume(self, name):
        path = self.home / f"volume-{Path(name).name}"
        return path if path.exists() else self.image.volume(path)

    def up(self, *names):
        for name in names or self.services:
            self.containers[name] = Container(self, name)
            self._publish_names()
            self.containers[name].start()

    def wait_healthy(self):
        for one in self.containers.values():
            if "healthcheck" in one.service:
                wait_for(one.log, one.is_healthy, 2 * LIMIT_S, every_s=1)

    def down(self, *names):
        for name in names or list(self.containers):
            container = self.containers[name]
            container.process.terminate()
            code = container.process.wait(LIMIT_S)
            assert code == 0 or name == "proxy", container.log()
            self.containers.pop(name).network.close()
            self._publish_names()

    def connect(self, host, port, timeout):
        """To a published port, or to an address on the bridge."""
        for container in self.containers.values():
            for published in container.service.get("ports", []):
                if (published["host_ip"], int(published["published"])) == (host, port):
                    return self.host.connect((container.address, published["target"]), timeout)
        return self.host.connect((host, port), timeout)
