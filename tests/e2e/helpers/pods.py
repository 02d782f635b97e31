"""What a kubelet does with the chart's rendered objects, as far as a node can tell. Needs root.

Each pod has a network, mounts and a host name of its own, and runs the image. Their bridge and
their name server are in one more network, from which nothing leads out.
"""

import functools
import http.client
import json
import os
import re
import signal
import subprocess
from pathlib import Path

from chart import NAME, NAMESPACE, rendered
from network_namespace import NetworkNamespace
from s3_client import Client

from cluster import LIMIT_S, wait_for

SUBNET = "10.244.0"
NAME_SERVER = f"{SUBNET}.1"
RESOLV_CONF = f"""search {NAMESPACE}.svc.cluster.local svc.cluster.local cluster.local
nameserver {NAME_SERVER}
options ndots:5
"""


def expanded(text, env):
    return re.sub(r"\$\((\w+)\)", lambda found: env.get(found[1], found[0]), text)


def project(directory, files, mode, group):
    """The volume of a Secret or ConfigMap: root's files, behind two symbolic links."""
    (directory / "..now").mkdir(parents=True, exist_ok=True)
    if not (directory / "..data").exists():
        (directory / "..data").symlink_to("..now")
    for name, text in files.items():
        file = directory / "..now" / name
        file.write_text(text)
        file.chmod(mode)
        os.chown(file, 0, group)
        if not (directory / name).exists():
            (directory / name).symlink_to(f"..data/{name}")


class Pod:
    """An ordinal of the StatefulSet. It keeps its volume from start to start."""

    def __init__(self, pods, ordinal):
        self.pods = pods
        self.name = f"{NAME}-{ordinal}"
        self.machine = f"machine-{ordinal}.example.com"
        self.labels = {}  # that Kubernetes adds
        self.home = pods.home / self.name
        self.home.mkdir()
        self.process = self.network = self.address = None
        self.volumes_made = 0
        self.get_empty_volume()

    def get_empty_volume(self):
        self.volumes_made += 1
        self.volume = self.home / f"volume-{self.volumes_made}"
        (self.volume / "lost+found").mkdir(parents=True)

    # ---- its life ---------------------------------------------------------------------------

    def start(self, address=None):
        """As a new pod, with a new address. Its name is not published yet."""
        assert self.process is None
        self.address = address or self.pods.new_address()
        self.network = self.pods.attach(self.address)
        workload = self.pods.objects["StatefulSet", NAME]["spec"]
        self.spec = workload["template"]["spec"]
        (self.container,) = self.spec["containers"]
        self.dns_name = f"{self.name}.{workload['serviceName']}.{NAMESPACE}.svc.cluster.local"
        self.env = self._variables()
        self.mounts = self._mounts()
        with open(self.home / "log", "wb") as log:
            command = self._command([expanded(arg, self.env) for arg in self.container["args"]])
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        return self

    def _variables(self):
        fields = {"metadata.name": self.name, "spec.nodeName": self.machine}
        env = {}
        for variable in self.container["env"]:
            if "value" in variable:
                env[variable["name"]] = expanded(variable["value"], env)
                continue
            path = variable["valueFrom"]["fieldRef"]["fieldPath"]
            label = re.fullmatch(r"metadata\.labels\['(.*)'\]", path)
            env[variable["name"]] = self.labels.get(label[1], "") if label else fields[path]
        return env

    def _mounts(self):
        group = self.spec["securityContext"]["fsGroup"]
        claims = self.pods.objects["StatefulSet", NAME]["spec"]["volumeClaimTemplates"]
        names = [claim["metadata"]["name"] for claim in claims]
        sources = {name: self.home / name for name in names} | {"data": self.volume}
        for path in sources.values():
            if not path.exists():
                (path / "lost+found").mkdir(parents=True)
            os.chown(path, 0, group)
            path.chmod(0o2775)
        for volume in self.spec["volumes"]:
            if "secret" in volume:
                files = self.pods.secrets[volume["secret"]["secretName"]]
                mode = volume["secret"]["defaultMode"]
            else:
                files = self.pods.objects["ConfigMap", volume["configMap"]["name"]]["data"]
                mode = 0o644
            sources[volume["name"]] = self.home / volume["name"]
            project(sources[volume["name"]], files, mode, group)
        (self.home / "resolv.conf").write_text(RESOLV_CONF)
        (self.home / "hosts").write_text(
            f"127.0.0.1\tlocalhost\n{self.address}\t{self.dns_name}\t{self.name}\n"
        )
        mounts = {m["mountPath"]: sources[m["name"]] for m in self.container["volumeMounts"]}
        if len(names) > 1:
            mounts["/dev/shm"] = self.home / "shm"
            mounts["/dev/shm"].mkdir(exist_ok=True)
            mounts["/dev/shm"].chmod(0o1777)
        return mounts | {f"/etc/{file}": self.home / file for file in ("resolv.conf", "hosts")}

    def _command(self, args):
        image = self.pods.image
        return [*self.network.enter, *image.command(args, self.env, self.mounts, self.name)]

    def begin_stop_hook(self):
        program, *args = self.container["lifecycle"]["preStop"]["exec"]["command"]
        assert [program] == self.pods.image.config["Entrypoint"]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        hook = subprocess.Popen(self._command(args), **pipes)
        self.pods.helpers.append(hook)
        return hook

    def end(self, number=signal.SIGTERM):
        """The exit code. Its name stays published."""
        self.process.send_signal(number)
        code = self.process.wait(timeout=self.spec["terminationGracePeriodSeconds"])
        self.pods.detach(self.address)
        self.network.close()
        self.process = None
        return code

    def kill(self):
        self.end(signal.SIGKILL)

    def log(self):
        return (self.home / "log").read_text(errors="replace")

    # ---- asking it --------------------------------------------------------------------------

    def port(self, name):
        return next(p["containerPort"] for p in self.container["ports"] if p["name"] == name)

    def get(self, port, path):
        """(status, text); status None: nobody answers."""
        connection = http.client.HTTPConnection(self.address, self.port(port), timeout=LIMIT_S)
        connection._create_connection = self.pods.network.connect
        try:
            connection.request("GET", path)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except OSError as error:
            return None, str(error)
        finally:
            connection.close()

    def probe(self, kind):
        assert self.process.poll() is None, f"{self.name} has ended:\n{self.log()}"
        request = self.container[f"{kind}Probe"]["httpGet"]
        return self.get(request["port"], request["path"])[0]

    def wait_probe(self, kind, status=200):
        wait_for(
            lambda: f"{status} from the {kind} probe of {self.name}\n{self.log()[-4000:]}",
            lambda: self.probe(kind) == status,
            limit_s=2 * LIMIT_S,
        )

    def client(self, timeout=30):
        return PodClient(self, timeout)

    def exec(self, *args):
        """As `kubectl exec POD -- hamster ...`."""
        command = self._command(list(args))
        return subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)

    def status(self):
        run = self.exec("status", "-json")
        return json.loads(run.stdout) if run.returncode == 0 else {}


class PodClient(Client):
    def __init__(self, pod, timeout):
        super().__init__(pod.port("s3"), timeout=timeout, tls=pod.pods.tls)
        self.pod = pod

    def _connect(self):
        connection = super()._connect()
        connect = functools.partial(self.pod.pods.network.connect, (self.pod.address, self.port))
        connection._create_connection = lambda _address, *rest: connect(*rest)
        return connection


class Pods:
    """`secrets`: {name: {key: text}}."""

    def __init__(self, home, image, secrets):
        self.home = Path(home)
        self.image = image
        self.secrets = secrets
        self.tls = None  # the ssl.SSLContext of clients
        self.all = []
        self.addresses = (f"{SUBNET}.{number}" for number in range(10, 250))
        self.network = NetworkNamespace()
        self.network.ip(
            # Without an address of its own, a bridge takes that of a port, which may go.
            "link add pods address 02:00:00:00:00:01 type bridge",
            f"address add {NAME_SERVER}/24 dev pods",
            "link set pods up",
        )
        (self.home / "names").touch()
        self.name_server = subprocess.Popen(
            [
                *self.network.enter,
                "/usr/sbin/dnsmasq",
                "--no-daemon",  # it also stays root then
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
                "--local=/#/",  # what it does not know does not exist
                "--local-ttl=30",
                f"--addn-hosts={self.home}/names",
                f"--log-facility={self.home}/names.log",
            ],
            stderr=subprocess.DEVNULL,
        )
        self.helpers = [self.name_server]
        wait_for("the name server", self._readings)

    def _readings(self):
        log = self.home / "names.log"
        return log.read_text().count(f"read {self.home}/names") if log.exists() else 0

    def install(self, **values):
        """All pods. Those that run stay as they are."""
        self.objects = rendered(self.home, **values)
        while len(self.all) < self.objects["StatefulSet", NAME]["spec"]["replicas"]:
            self.all.append(Pod(self, len(self.all)))
        return list(self.all)

    def running(self):
        return [pod for pod in self.all if pod.process is not None]

    def publish(self):
        """From now on the names are those of the pods that run now."""
        service = self.objects["StatefulSet", NAME]["spec"]["serviceName"]
        spec = self.objects["Service", service]["spec"]
        assert spec["clusterIP"] == "None" and spec["publishNotReadyAddresses"]
        names = "".join(f"{pod.address} {pod.dns_name}\n" for pod in self.running())
        (self.home / "names").write_text(names)
        before = self._readings()
        self.name_server.send_signal(signal.SIGHUP)
        wait_for("the new names", lambda: self._readings() > before)

    def new_address(self):
        return next(self.addresses)

    def attach(self, address):
        network, number = NetworkNamespace(), int(address.rpartition(".")[2])
        # The same for an address, so that nobody's table of neighbours is wrong when it moves.
        hardware = f"02:00:00:00:00:{number:02x}"
        self.network.ip(
            f"link add pod{number} type veth peer name eth0 address {hardware} netns {network.pid}",
            f"link set pod{number} master pods up",
        )
        network.ip(f"address add {address}/24 dev eth0", "link set eth0 up")
        return network

    def detach(self, address):
        self.network.ip("link delete pod" + address.rpartition(".")[2])

    def close(self):
        for helper in self.helpers:
            helper.kill()
            helper.communicate()
        for pod in self.running():
            pod.kill()
        self.network.close()
