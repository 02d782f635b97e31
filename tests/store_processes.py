"""Starts MinIO, Garage, SeaweedFS and Ceph, for tests and benchmarks. It needs no Python package.

A store has its default settings, but for addresses, logs, update checks and telemetry.
"""

import json
import os
import secrets
import subprocess
import uuid
from collections.abc import Callable
from pathlib import Path

from hamster_process import ROOT, START_LIMIT_S, wait_for
from ports import free_port

MINIO, MC, GARAGE = (Path(ROOT, "build", n, "bin", n).resolve() for n in ("minio", "mc", "garage"))
WEED = Path(ROOT, "build", "seaweedfs", "bin", "weed").resolve()
CEPH = Path(ROOT, "build", "ceph").resolve()
RADOSGW = CEPH / "usr" / "bin" / "radosgw"
CEPH_CONFIG = """
[global]
fsid = {fsid}
mon host = {monitor}
auth cluster required = none
auth service required = none
auth client required = none
ms mon client mode = crc
admin socket =
log file =
log to stderr = true
mon cluster log to file = false
run dir = {home}
crash dir = {home}
keyring = {home}/keyring
mon data = {home}/mon
osd data = {home}/osd
rgw data = {home}
rgw luarocks location = {home}/luarocks
rgw ldap uri =
plugin dir = {libraries}/ceph
erasure code dir = {libraries}/ceph/erasure-code
osd class dir = {libraries}/rados-classes
mon data avail crit = 0
paxos propose interval = 0.05
osd objectstore = memstore
osd pool default size = 1
osd pool default pg num = 1
osd crush chooseleaf type = 0
rgw frontends = beast endpoint={host}:{port}
rgw thread pool size = 16
[osd]
public addr = {host}
cluster addr = {host}
"""
GARAGE_CONFIG = """
replication_factor = {nodes}
metadata_dir = "{folder}/meta"
data_dir = "{folder}/data"
rpc_bind_addr = "{peer}"
rpc_public_addr = "{peer}"
rpc_secret = "{secret}"
[s3_api]
s3_region = "{region}"
api_bind_addr = "{s3}"
"""


class Servers:
    """The processes of one store. They and its commands run in `home`."""

    NOT_YET: tuple[type[Exception], ...] = (AssertionError, RuntimeError, OSError)

    def __init__(self, home: Path, nodes: int = 1, host: str = "127.0.0.1") -> None:
        self.home, self.host, self.region = home, host, "us-east-1"
        self.ports = [free_port() for _ in range(nodes)]
        # In the form that Garage demands.
        self.access_key, self.secret_key = "GK" + secrets.token_hex(12), secrets.token_hex(32)
        self.env = {"PATH": os.environ["PATH"], "HOME": str(home)}
        self.processes: list[subprocess.Popen[bytes]] = []

    @property
    def url(self) -> str:
        return f"http://{self.host}:{self.ports[0]}"

    def run(self, *words: object, stdin: bytes = b"") -> str:
        done = subprocess.run(
            [*map(str, words)],
            env=self.env,
            cwd=self.home,
            input=stdin,
            capture_output=True,
            timeout=START_LIMIT_S,
            check=False,
        )
        assert done.returncode == 0, done
        return done.stdout.decode()

    def spawn(self, *words: str | Path) -> None:
        with (self.home / f"n{len(self.processes) + 1}.log").open("w") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            self.processes.append(subprocess.Popen(words, env=self.env, cwd=self.home, **streams))

    def check_alive(self) -> None:
        for node, process in enumerate(self.processes, 1):
            if process.poll() is not None:
                said = (self.home / f"n{node}.log").read_text(errors="replace")[-300:]
                raise RuntimeError(f"node {node} ended with {process.returncode}: {said}")

    def wait_for(self, what: str, condition: Callable[[], object]) -> None:
        """A condition that fails does not hold yet."""
        why = ""

        def holds() -> object:
            nonlocal why
            self.check_alive()
            try:
                return condition()
            except self.NOT_YET as error:
                why = f": {error}"
                return False

        wait_for(lambda: what + why, holds, START_LIMIT_S, every_s=0.2)

    def close(self) -> None:
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()
        self.processes = []


def start_minio(store: Servers, disks: int = 1, parity: int = 2) -> None:
    """`disks` of a node alone. With TLS, if its home has public.crt and private.key."""
    store.env |= {
        "MINIO_ROOT_USER": store.access_key,
        "MINIO_ROOT_PASSWORD": store.secret_key,
        "MINIO_UPDATE": "off",
        "MINIO_CALLHOME_ENABLE": "off",
        "MINIO_BROWSER": "off",
    }
    drives = [f"{store.home}/n{port}" for port in store.ports]
    if len(drives) > 1:
        host = ("https://" if (store.home / "public.crt").exists() else "http://") + store.host
        drives = [f"{host}:{p}{d}" for p, d in zip(store.ports, drives, strict=True)]
    elif disks > 1:
        drives = [f"{drives[0]}-{number}" for number in range(disks)]
    if len(drives) > 1:
        store.env["MINIO_STORAGE_CLASS_STANDARD"] = f"EC:{parity}"  # else six drives are 3+3
        store.env["MINIO_CI_CD"] = "1"  # else it refuses drives on the root file system
    for port in store.ports:
        own = "--address", f"{store.host}:{port}", "--certs-dir", store.home
        store.spawn(MINIO, "server", *own, *drives)


def start_garage(store: Servers) -> None:
    """Each node has a copy of everything."""

    def garage(*words: str, node: int = 0) -> str:
        return store.run(GARAGE, "-c", f"{node}.toml", *words).strip()

    store.env["RUST_LOG"] = "warn"  # else it logs each request
    for node, port in enumerate(store.ports):
        config = GARAGE_CONFIG.format(
            nodes=len(store.ports),
            folder=store.home / f"n{port}",
            peer=f"{store.host}:{free_port()}",
            secret=store.secret_key,
            region=store.region,
            s3=f"{store.host}:{port}",
        )
        (store.home / f"{node}.toml").write_text(config)
        store.spawn(GARAGE, "-c", f"{node}.toml", "server")
    for node in range(len(store.ports)):
        store.wait_for(f"node {node + 1}", lambda node=node: garage("status", node=node))
        peer = garage("node", "id", "-q", node=node)
        for earlier in range(node):
            garage("node", "connect", peer, node=earlier)
        garage("layout", "assign", "-z", f"z{node}", "-c", "100GB", peer.split("@")[0])
    garage("layout", "apply", "--version", "1")
    garage("key", "import", "--yes", store.access_key, store.secret_key)
    garage("key", "allow", "--create-bucket", store.access_key)


def start_seaweedfs(store: Servers, *more: str) -> None:
    """One node, with its volumes in data/."""
    pair = {"accessKey": store.access_key, "secretKey": store.secret_key}
    user = {"name": "owner", "credentials": [pair], "actions": ["Admin"]}
    (store.home / "s3.json").write_text(json.dumps({"identities": [user]}))
    (store.home / "data").mkdir()
    flags = [f"-ip={store.host}", "-dir=/tmp/data", "-master.telemetry=false"]
    flags += ["-master.peers=none", "-volume.max=32"]  # no election; room for more than a bucket
    flags += ["-s3", f"-s3.port={store.ports[0]}", "-s3.config=s3.json", "-s3.port.iceberg=0"]
    flags += [f"-{part}.port={free_port()}" for part in ("master", "volume", "filer")]
    flags += [f"-{part}.port.grpc={free_port()}" for part in ("master", "volume", "filer", "s3")]
    # It puts sockets and logs into /tmp, whatever the flags say: so its home is its /tmp.
    own_tmp = ["unshare", "--mount", "--map-root-user", "sh", "-ec"]
    own_tmp += ['mount --bind . /tmp; cd /tmp; exec "$@"', "-"]
    store.spawn(*own_tmp, WEED, "server", *flags, *more)


def start_ceph(store: Servers) -> None:
    """A monitor, a disk in memory, and the gateway. Only a manager would have telemetry."""
    programs, libraries = RADOSGW.parent, next(CEPH.glob("usr/lib/*-linux-gnu"))
    folders = libraries, libraries / "ceph", CEPH / "lib" / libraries.name
    store.env["LD_LIBRARY_PATH"] = ":".join(map(str, folders))
    store.env["CEPH_CONF"] = str(store.home / "ceph.conf")
    fsid, monitor = uuid.uuid4(), f"[v2:{store.host}:{free_port()}]"
    config = CEPH_CONFIG.format(
        fsid=fsid,
        monitor=monitor,
        home=store.home,
        libraries=libraries,
        host=store.host,
        port=store.ports[0],
    )
    (store.home / "ceph.conf").write_text(config)
    (store.home / "osd").mkdir()
    store.run(programs / "monmaptool", "--create", "--fsid", fsid, "--addv", "a", monitor, "map")
    store.run(programs / "ceph-mon", "--mkfs", "-i", "a", "--monmap", "map")
    store.spawn(programs / "ceph-mon", "-f", "-i", "a")
    store.run(programs / "ceph-osd", "--mkfs", "-i", "0", "--no-mon-config")
    store.spawn(programs / "ceph-osd", "-f", "-i", "0")
    pair = "--access-key", store.access_key, "--secret-key", store.secret_key
    store.run(
        programs / "radosgw-admin", "user", "create", "--uid=owner", "--display-name=o", *pair
    )
    store.spawn(RADOSGW, "-f")
