"""The real control plane of Kubernetes, in a network of its own. No kubelet runs, so pods are
admitted and scheduled, and never start. Needs root."""

import json
import secrets
import subprocess

from chart import PROGRAMS, helm
from network_namespace import NetworkNamespace

from cluster import wait_for

ETCD = "http://127.0.0.1:2379"
CONTROLLERS = "statefulset,serviceaccount,persistentvolume-binder,disruption"


class KubeApi:
    def __init__(self, home):
        self.home = home
        self.network = NetworkNamespace()
        self.processes = []

    def start(self):
        home, token = self.home, secrets.token_hex()
        (home / "tokens").write_text(f"{token},admin,admin,system:masters\n")
        subprocess.run(["openssl", "genrsa", "-out", home / "accounts.key", "2048"], check=True)
        server = {
            "server": "https://127.0.0.1:6443",
            "certificate-authority": f"{home}/apiserver.crt",
        }
        config = {
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        (home / "kubeconfig").write_text(json.dumps(config))
        self._run(
            "etcd",
            f"--data-dir={home}/etcd",
            f"--listen-client-urls={ETCD}",
            f"--advertise-client-urls={ETCD}",
            "--listen-peer-urls=http://127.0.0.1:2380",
        )
        self._run(
            "kube-apiserver",
            f"--etcd-servers={ETCD}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            f"--cert-dir={home}",
            f"--token-auth-file={home}/tokens",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--service-account-issuer=https://kubernetes.example.com",
            f"--service-account-key-file={home}/accounts.key",
            f"--service-account-signing-key-file={home}/accounts.key",
            "--disable-admission-plugins=TaintNodesByCondition",  # no machine gets ready
            "--feature-gates=PodTopologyLabelsAdmission=true",  # as from 1.35 on
        )
        wait_for(
            lambda: "the API server\n" + (home / "kube-apiserver.log").read_text()[-3000:],
            lambda: self.kubectl("get", "--raw=/readyz", check=False).returncode == 0,
            limit_s=300,
            every_s=2,
        )
        usual = [f"--kubeconfig={home}/kubeconfig", "--leader-elect=false", "--secure-port=0"]
        self._run(
            "kube-controller-manager",
            *usual,
            f"--controllers={CONTROLLERS}",
            f"--flex-volume-plugin-dir={home}/plugins",  # it makes this directory
        )
        self._run("kube-scheduler", *usual)

    def _run(self, program, *args):
        with open(self.home / f"{program}.log", "wb") as log:
            command = [*self.network.enter, PROGRAMS / program, *args]
            env = {"PATH": "/usr/bin", "HOME": str(self.home)}
            self.processes.append(subprocess.Popen(command, env=env, stdout=log, stderr=log))

    def kubectl(self, *args, given=None, check=True):
        run = subprocess.run(
            [*self.network.enter, PROGRAMS / "kubectl", *args],
            input=given,
            env={"PATH": "/usr/bin", "HOME": self.home, "KUBECONFIG": self.home / "kubeconfig"},
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )
        assert not check or run.returncode == 0, run.stderr
        return run

    def create(self, *objects):
        items = [{"apiVersion": "v1"} | each for each in objects]
        listed = {"apiVersion": "v1", "kind": "List", "items": items}
        self.kubectl("create", "--filename=-", given=json.dumps(listed))

    def get(self, namespace, *what):
        return json.loads(self.kubectl("get", "-n", namespace, *what, "--output=json").stdout)

    def helm(self, *args, values=None):
        return helm(self.home, *args, values=values, prefix=self.network.enter)

    def close(self):
        for process in reversed(self.processes):
            process.kill()
            process.wait()
        self.network.close()
