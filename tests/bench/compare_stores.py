"""For compare.py: starts each store, and runs the load generator against it.

A store has its default settings, but for addresses, logs, update checks and telemetry. All of
this runs in the network namespace that compare.py makes: every port is free, and nothing gets out.
"""

import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from typing import Any

import page
from compare_rows import MIB, Setup

ADDRESS = "192.0.2.1"  # of the namespace. MinIO refuses 127.0.0.1 for the nodes of a cluster
# One pair for all, in the form that Garage demands.
ACCESS_KEY, SECRET_KEY = "GK" + "0123456789ab" * 2, "0123456789abcdef" * 4
PATIENCE_S = 90
PORTS = itertools.count(11000)  # SeaweedFS also takes each port + 10,000

Report = dict[str, Any]  # of `hamster bench -json`


class Store:
    """The nodes of one store, in a new folder in TMPDIR. `client` runs `hamster bench`."""

    def __init__(self, program: str, setup: Setup, client: str) -> None:
        self.program, self.setup, self.client = program, setup, client
        self.home = pathlib.Path(tempfile.mkdtemp())
        self.ports = [next(PORTS) for _ in range(setup.nodes)]
        self.processes: list[subprocess.Popen[bytes]] = []
        self.version = ""
        self.env = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.home),
            "HAMSTER_CONFIG": "none",
            "HAMSTER_ACCESS_KEY_ID": ACCESS_KEY,
            "HAMSTER_SECRET_ACCESS_KEY": SECRET_KEY,
        }

    def start_nodes(self) -> None:
        raise NotImplementedError

    def follower(self) -> int:
        return self.setup.nodes - 1

    def start(self) -> None:
        if not os.path.exists(self.program):
            raise RuntimeError(f"{self.program} is missing: run `scripts/setup bench`")
        if self.setup.has_tls:  # under the names that MinIO looks for
            key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout private.key"
            name = f"-subj /CN=bench -addext subjectAltName=IP:{ADDRESS}"
            self.run("openssl", *f"req -x509 {key} {name} -out public.crt".split())
        self.start_nodes()
        self.wait_for("a first PUT", lambda: self.put_one("first/"))

    def put_one(self, prefix: str) -> Report:
        return self.load("put", "-prefix", prefix, "-requests", 1, "-clients", 1, "-keep")

    def close(self) -> None:
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()
        self.processes = []
        shutil.rmtree(self.home, ignore_errors=True)

    def run(self, *words: str) -> str:
        done = subprocess.run(
            words,
            env=self.env,
            cwd=self.home,
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        if done.returncode != 0:
            raise RuntimeError(f"{' '.join(words[1:4])}: {done.stderr.strip()}")
        return done.stdout

    def log(self, node: int) -> pathlib.Path:
        return self.home / f"{node}.log"

    def spawn(self, *words: str) -> None:
        with self.log(len(self.processes)).open("w") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            self.processes.append(subprocess.Popen(words, env=self.env, cwd=self.home, **streams))

    def is_running(self) -> bool:
        return all(process.poll() is None for process in self.processes)

    def check_alive(self) -> None:
        for node, process in enumerate(self.processes):
            if process.poll() is not None:
                said = self.log(node).read_text(errors="replace")[-300:]
                raise RuntimeError(f"node {node} ended with {process.returncode}: {said}")

    def wait_for(self, what: str, condition: Callable[[], object]) -> None:
        """A condition that fails does not hold yet."""
        deadline, why = time.monotonic() + PATIENCE_S, ""
        while time.monotonic() < deadline:
            self.check_alive()
            try:
                if condition():
                    return
            except (RuntimeError, OSError) as error:
                why = f": {error}"
            time.sleep(0.2)
        raise RuntimeError(f"waited {PATIENCE_S} s for {what}{why}")

    def cpu_seconds(self) -> float:
        """Of all nodes, in user space and in the kernel."""
        ticks = 0
        for process in self.processes:
            fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2]
            ticks += sum(map(int, fields.split()[11:13]))
        return ticks / os.sysconf("SC_CLK_TCK")

    def written_bytes(self) -> int:
        texts = (pathlib.Path(f"/proc/{p.pid}/io").read_text() for p in self.processes)
        return sum(int(re.search(r"\nwrite_bytes: (\d+)", text)[1]) for text in texts)

    def most_memory(self) -> int:
        """Of the node that had most."""
        texts = (pathlib.Path(f"/proc/{p.pid}/status").read_text() for p in self.processes)
        return max(int(re.search(r"VmHWM:\s*(\d+) kB", text)[1]) * 1024 for text in texts)

    def read_files(self, changed_since: float) -> None:
        """Into the page cache: what was written with O_DIRECT is not there yet."""
        buffer = bytearray(MIB)
        for path in self.home.rglob("*"):
            with contextlib.suppress(FileNotFoundError):
                if path.is_file() and path.stat().st_mtime >= changed_since:
                    with path.open("rb", buffering=0) as file:
                        while file.readinto(buffer):
                            pass

    def begin_load(self, *flags: object, node: int = 0) -> subprocess.Popen[str]:
        scheme = "https" if self.setup.has_tls else "http"
        where = "-endpoint", f"{scheme}://{ADDRESS}:{self.ports[node]}", "-insecure"
        words = [self.client, "bench", *map(str, flags), "-json", *where]
        return subprocess.Popen(
            words, env=self.env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        )

    def load(self, *flags: object, node: int = 0) -> Report:
        """Adds `cpu_seconds` of the nodes. Fails unless all requests succeed or get SlowDown."""
        before = self.cpu_seconds()
        with self.begin_load(*flags, node=node) as generator:
            watchdog = threading.Timer(PATIENCE_S, generator.kill)
            watchdog.daemon = True
            watchdog.start()
            line = generator.stdout.readline()  # it cleans up after its report
            cpu_seconds = self.cpu_seconds() - before
            said = generator.stderr.read().strip()
            watchdog.cancel()
        self.check_alive()
        if not line:
            raise RuntimeError(said or f"no report within {PATIENCE_S} s")
        report = json.loads(line)
        if not report["requests"] or any("SlowDown" not in error for error in report["errors"]):
            raise RuntimeError(f"{report['errors']}, first {report['first_error']}")
        return report | {"cpu_seconds": cpu_seconds}


class Hamster(Store):
    PROFILES = (3, "2+1"), (6, "4+2")
    MOST_VOTERS = 5

    def start_nodes(self) -> None:
        self.version = self.run(self.program, "version").split()[1]
        tls = ["-tls-cert", "public.crt", "-tls-key", "private.key"] if self.setup.has_tls else []
        for node, port in enumerate(self.ports):
            name = f"n{node}"
            own = ["-data-dir", name, "-node", name, "-listen", f"{ADDRESS}:{next(PORTS)}"]
            if node == 0:
                self.run(self.program, "init", *own)
            else:
                own += ["-token", self.run(self.program, "token", "-data-dir", "n0").strip()]
            doors = ["-s3", f"{ADDRESS}:{port}", "-admin", "none", *tls]
            self.spawn(self.program, "serve", *own, *doors)
            self.wait_for(name, lambda node=node: " ready" in self.log(node).read_text())
        if self.setup.nodes > 1:
            self.wait_for("the layout to settle", self.is_settled)

    def cluster(self) -> dict[str, Any]:
        status = self.run(self.program, "status", "-data-dir", "n0", "-json")
        return json.loads(status).get("cluster") or {}

    def is_settled(self) -> bool:
        cluster, nodes = self.cluster(), self.setup.nodes
        layout, members = cluster.get("layout") or {}, cluster.get("members") or []
        return (
            (nodes, layout.get("profile")) in self.PROFILES
            and layout["slots_moving"] == 0
            and not layout["degraded"]
            and sum(member["state"] == "up" for member in members) == nodes
            and sum(member["role"] in ("leader", "voter") for member in members)
            >= min(nodes, self.MOST_VOTERS)
        )

    def follower(self) -> int:
        if self.setup.nodes == 1:
            return 0
        return next(int(m["node"][1:]) for m in self.cluster()["members"] if not m["leader"])


class Minio(Store):
    def start_nodes(self) -> None:
        self.version = re.search(r"RELEASE\.([\d-]+)T", self.run(self.program, "--version"))[1]
        self.env |= {
            "MINIO_ROOT_USER": ACCESS_KEY,
            "MINIO_ROOT_PASSWORD": SECRET_KEY,
            "MINIO_UPDATE": "off",
            "MINIO_CALLHOME_ENABLE": "off",
            "MINIO_BROWSER": "off",
        }
        drives = [f"{self.home}/n{port}" for port in self.ports]
        if self.setup.nodes > 1:
            drives = [f"http://{ADDRESS}:{p}{d}" for p, d in zip(self.ports, drives, strict=True)]
            self.env["MINIO_STORAGE_CLASS_STANDARD"] = "EC:2"  # else six drives are 3+3
            self.env["MINIO_CI_CD"] = "1"  # else it refuses drives on the root file system
        for port in self.ports:
            own = "--address", f"{ADDRESS}:{port}", "--certs-dir", str(self.home)
            self.spawn(self.program, "server", *own, *drives)
        if self.setup.nodes > 1:
            self.wait_for("all drives", self.writes_to_all_drives)

    def writes_to_all_drives(self) -> bool:
        """It answers as soon as it has a quorum, and then writes fewer shards."""
        prefix = f"{time.monotonic_ns()}/"
        self.put_one(prefix)
        return len(list(self.home.glob(f"n*/*/{prefix}*/xl.meta"))) == self.setup.nodes


class Garage(Store):
    CONFIG = """
        replication_factor = {nodes}
        metadata_dir = "{folder}/meta"
        data_dir = "{folder}/data"
        rpc_bind_addr = "{peer}"
        rpc_public_addr = "{peer}"
        rpc_secret = "{secret}"
        [s3_api]
        s3_region = "us-east-1"
        api_bind_addr = "{s3}"
    """

    def garage(self, *words: str, node: int = 0) -> str:
        return self.run(self.program, "-c", f"{node}.toml", *words).strip()

    def start_nodes(self) -> None:
        # The program of conda-forge knows only its commit.
        packages = pathlib.Path(self.program).parents[1].glob("conda-meta/garage-*.json")
        self.version = next(packages).name.split("-")[1]
        self.env["RUST_LOG"] = "warn"  # else it logs each request
        for node, port in enumerate(self.ports):
            config = self.CONFIG.format(
                nodes=self.setup.nodes,
                folder=self.home / f"n{node}",
                peer=f"{ADDRESS}:{next(PORTS)}",
                secret=SECRET_KEY,
                s3=f"{ADDRESS}:{port}",
            )
            (self.home / f"{node}.toml").write_text(config)
            self.spawn(self.program, "-c", f"{node}.toml", "server")
        for node in range(self.setup.nodes):
            self.wait_for(f"node {node}", lambda node=node: self.garage("status", node=node))
            peer = self.garage("node", "id", "-q", node=node)
            for earlier in range(node):
                self.garage("node", "connect", peer, node=earlier)
            self.garage("layout", "assign", "-z", f"z{node}", "-c", "100GB", peer.split("@")[0])
        self.garage("layout", "apply", "--version", "1")
        self.garage("key", "import", "--yes", ACCESS_KEY, SECRET_KEY)
        self.garage("key", "allow", "--create-bucket", ACCESS_KEY)


class Seaweedfs(Store):
    VOLUMES = 7  # of a new bucket

    def start(self) -> None:
        """For 15 s it makes only one volume, and answers PUTs beside each other with 500."""
        super().start()
        self.wait_for("its volumes", lambda: len([*self.home.glob("data/*_*.dat")]) >= self.VOLUMES)

    def start_nodes(self) -> None:
        self.version = re.search(r"\d+\.\d+", self.run(self.program, "version"))[0]
        pair = {"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}
        user = {"name": "bench", "credentials": [pair], "actions": ["Admin"]}
        (self.home / "s3.json").write_text(json.dumps({"identities": [user]}))
        (self.home / "data").mkdir()
        flags = [f"-ip={ADDRESS}", "-dir=/tmp/data", "-master.telemetry=false"]
        flags += [
            "-master.peers=none",
            "-volume.max=32",
        ]  # no election; room for more than a bucket
        flags += [f"-{part}.port={next(PORTS)}" for part in ("master", "volume", "filer")]
        flags += ["-s3", f"-s3.port={self.ports[0]}", "-s3.config=s3.json", "-s3.port.iceberg=0"]
        if self.setup.has_tls:
            flags += ["-s3.cert.file=public.crt", "-s3.key.file=private.key"]
        # It puts sockets and logs into /tmp, whatever the flags say: so its folder is its /tmp.
        own_tmp = "unshare", "--mount", "sh", "-ec", 'mount --bind . /tmp; cd /tmp; exec "$@"', "-"
        self.spawn(*own_tmp, self.program, "server", *flags)


def installed(folder: str, program: str) -> str:
    return os.path.realpath(os.path.join(page.ROOT, "build", folder, "bin", program))


OTHER_STORES = {
    "minio": (Minio, installed("minio", "minio")),
    "garage": (Garage, installed("garage", "garage")),
    "seaweedfs": (Seaweedfs, installed("seaweedfs", "weed")),
}
