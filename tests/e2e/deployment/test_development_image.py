"""The image for development, in the place of MinIO's. Each container has a network of its own."""

import contextlib
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from hamster_process import ROOT
from image import PACKAGING, Image, architecture, output, version
from licences import assert_licences_in
from network_namespace import NetworkNamespace
from webhook_receiver import Receiver

from cluster import LIMIT_S, wait_for

pytestmark = [
    pytest.mark.full,
    pytest.mark.skipif(os.geteuid() != 0, reason="only root can unpack files of other users"),
]
SET_UPS = yaml.safe_load(Path(__file__).with_name("minio_set_ups.yaml").read_text())["services"]
OF_MINIO = {f"/usr/bin/{name}": Path(ROOT, "build", name, "bin", name) for name in ("minio", "mc")}
QUIET = {"MINIO_UPDATE": "off", "MINIO_CALLHOME_ENABLE": "off", "MC_UPDATE": "off"}
PLAIN = {"volumes": ["data:/data"]}
needs_minio = pytest.mark.skipif(
    not all(path.exists() for path in OF_MINIO.values()),
    reason="`scripts/setup full` installs MinIO and mc, but only with micromamba",
)


@pytest.fixture(scope="module")
def image(tmp_path_factory):
    return Image(tmp_path_factory.mktemp("image"), is_for_development=True)


@pytest.fixture(scope="module")
def regular(tmp_path_factory):
    return Image(tmp_path_factory.mktemp("regular"))


@pytest.fixture
def network():
    with contextlib.closing(NetworkNamespace()) as made:
        yield made


def run(command, **more):
    return subprocess.run(
        command, input="", capture_output=True, text=True, timeout=LIMIT_S, check=False, **more
    )


class Service:
    """One of a compose file. It runs within `with`, which waits for its health check."""

    def __init__(self, image, network, home, set_up):
        self.image, self.network, self.home, self.set_up = image, network, home, set_up
        self.variables = {"HOME": "/root"} | set_up.get("environment", {})
        (home / "hosts").write_text("127.0.0.1 localhost minio app.minio\n")
        self.mounts = {"/etc/hosts": home / "hosts"}
        for volume in [*set_up["volumes"], "tmp:/tmp", "root:/root"]:
            source, target = volume.split(":")
            self.mounts[target] = home / source
            (home / source).mkdir(exist_ok=True)
            if target == "/etc":  # the root is read-only here, unlike that of a container
                output("cp", "-aT", image.root / "etc", home / source)
                self.mounts["/etc/hosts"] = self.mounts.pop("/etc/hosts")
            if source.startswith("./"):
                os.chown(home / source, 1000, 1000)
                (home / source / ".gitignore").write_text("*\n")
        (home / "root/.mc").mkdir()  # without a file, mc would add public servers
        local = {"url": "http://localhost:9000", "api": "S3v4", "path": "auto"}
        settings = {"version": "10", "aliases": {"local": local}}
        (home / "root/.mc/config.json").write_text(json.dumps(settings))

    def command(self, entrypoint, args):
        own = {"Entrypoint": entrypoint, "User": self.set_up.get("user")}
        config = {name: value for name, value in own.items() if value}
        return self.network.enter + self.image.command(
            args, self.variables, self.mounts, config=config
        )

    def execute(self, script):
        """As `docker compose exec`."""
        return run(self.command(["/bin/sh", "-c"], [script]))

    def beside(self, script):
        """As another container, which has MinIO's mc."""
        pair = self.set_up.get("x-pair", "minioadmin minioadmin")
        first = f"mount --bind hosts /etc/hosts; mc alias set store http://minio:9000 {pair}\n"
        folders = [OF_MINIO["/usr/bin/mc"].parent, Path(sys.executable).parent, os.environ["PATH"]]
        env = {"PATH": ":".join(map(str, folders)), "HOME": str(self.home / "root")}
        done = run(
            [*self.network.enter, "unshare", "--mount", "bash", "-exc", first + script],
            cwd=self.home,
            env=env | QUIET | {"AWS_EC2_METADATA_DISABLED": "true"},
        )
        assert done.returncode == 0, done.stdout + done.stderr + self.log()

    def log(self):
        return (self.home / "log").read_text()

    def is_healthy(self):
        assert self.process.poll() is None, self.log()
        check = self.set_up.get("healthcheck", {"test": self.image.config["Healthcheck"]["Test"]})
        if "x-log" in check:
            return check["x-log"] in self.log()
        kind, *words = check["test"]
        words = words if kind == "CMD" else ["/bin/sh", "-c", *words]
        # `mc ready` waits, so an engine ends it after a while.
        return run(["timeout", "5", *self.command(words, [])]).returncode == 0

    def __enter__(self):
        words = [shlex.split(self.set_up.get(key, "")) or None for key in ("entrypoint", "command")]
        with open(self.home / "log", "w") as log:
            self.process = subprocess.Popen(self.command(*words), stderr=log)
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            wait_for(self.log, self.is_healthy, every_s=0.3)
            on_failure.pop_all()
        return self

    def __exit__(self, failure, *_):
        self.process.terminate()
        code = self.process.wait(LIMIT_S)
        assert code == self.set_up.get("x-exit", 0) or failure, self.log()


@needs_minio
@pytest.mark.parametrize("program", ["hamster", "minio"])
@pytest.mark.parametrize("name", SET_UPS)
def test_a_set_up_works_with_either(image, network, tmp_path, name, program):
    with network.within(Receiver) as receiver:
        set_up = json.loads(json.dumps(SET_UPS[name]).replace("${RECEIVER}", receiver.url))
        service = Service(image, network, tmp_path, set_up)
        if program == "minio":
            service.mounts |= OF_MINIO
            service.variables |= QUIET

        def writes():
            return [one for one in receiver.taken if b"s3:ObjectCreated" in one.body]

        for is_first, init in (True, set_up["x-init"]), (False, ""):
            receiver.taken.clear()
            with service:
                if program == "minio":  # it passes some checks before it serves
                    service.execute("mc ready local")
                if is_first and "x-inside" in set_up:
                    done = service.execute("set -ex\n" + set_up["x-inside"])
                    assert done.returncode == 0, done.stdout + done.stderr
                service.beside(f"{init}\n{set_up['x-then']}")
                if name.startswith("webhook"):
                    wait_for(service.log, writes)
                    assert writes()[0].json["Key"] == "app/note"
                    assert writes()[0].headers["Authorization"] == "Bearer of-the-app"


def test_without_any_setting_it_serves_with_an_alarm(image, network, tmp_path):
    with Service(image, network, tmp_path, PLAIN) as service:
        assert "<html" in service.execute("curl -f --compressed http://localhost:9001/").stdout
        found = json.loads(service.execute("hamster status -check -json").stdout)
        assert "development" in [alarm["name"] for alarm in found["alarms"]]


def test_it_runs_as_any_user_on_a_new_volume(image, network, tmp_path):
    image.volume(tmp_path / "data")
    with Service(image, network, tmp_path, PLAIN | {"user": "1234:1234"}) as service:
        assert service.execute("mc ready local").returncode == 0
    assert (tmp_path / "data/cluster.secret").stat().st_uid == 1234


def test_secrets_under_the_names_of_minios_image_count(image, network, tmp_path):
    set_up = {"volumes": ["data:/data", "secrets:/run/secrets"], "x-pair": "admin from-a-secret"}
    service = Service(image, network, tmp_path, set_up)
    (tmp_path / "secrets/access_key").write_text("admin\n")
    (tmp_path / "secrets/secret_key").write_text("from-a-secret\n")
    (tmp_path / "secrets/kms_master_key").write_text("ours:" + "A" * 43 + "=\n")
    with service:
        alias = "mc alias set own http://localhost:9000 "
        assert service.execute(alias + "minioadmin minioadmin").returncode == 1
        assert service.execute(alias + set_up["x-pair"]).returncode == 0
        assert "ours" in service.execute("hamster kms key list").stdout


def test_its_mc_claims_nothing_that_is_not_so(image, network, tmp_path):
    set_up = {"command": "server /else --address :7000", "volumes": ["data:/else"]}
    service = Service(image, network, tmp_path, set_up)
    assert service.execute("timeout 1 mc ready local").returncode == 124
    with service:
        assert "is ready" in service.execute("mc ready local").stdout
        other = "MC_HOST_local=http://key:se@cret@localhost:{} timeout {} mc ready local"
        assert service.execute(other.format(7000, LIMIT_S)).returncode == 0
        assert service.execute(other.format(7001, 1)).returncode == 124
        assert "no alias far" in service.execute("mc ready far").stderr
        for words in "", "ilm ls local/app", "ready --maintenance local":
            refused = service.execute("mc " + words)
            assert refused.returncode == 1
            assert "MINIO_DEFAULT_BUCKETS" in refused.stderr


@needs_minio
def test_its_store_goes_on_in_the_regular_image(image, regular, network, tmp_path):
    variables = {"MINIO_DEFAULT_BUCKETS": "photos:download", "HAMSTER_APPLY": "/tmp/store.yaml"}
    set_up = PLAIN | {"command": "server /data", "environment": variables}
    service = Service(image, network, tmp_path, set_up)
    (tmp_path / "tmp/store.yaml").write_text("buckets: {declared: {versioning: true}}")
    with service:
        service.beside("echo kept | mc pipe store/photos/note; mc stat store/declared")
    output("chown", "-R", "10001:10001", tmp_path / "data")
    service.image, set_up["x-pair"] = regular, "admin nobody-knows-this"
    service.variables |= {"MINIO_ROOT_USER": "admin", "MINIO_ROOT_PASSWORD": "nobody-knows-this"}
    with service:
        service.beside("curl -f http://minio:9000/photos/note | grep kept")
        found = json.loads(run(service.command(None, ["status", "-check", "-json"])).stdout)
        assert "development" not in [alarm["name"] for alarm in found["alarms"]]


def test_the_regular_image_refuses_and_names_this_one(regular, network, tmp_path):
    own, of_root = regular.volume(tmp_path / "own"), tmp_path / "of-root"
    of_root.mkdir()
    pair = {"MINIO_ROOT_USER": "admin", "MINIO_ROOT_PASSWORD": "nobody-knows-this"}
    for command, variables, volume, reason in [
        ("server /data", {}, own, "is not set"),
        ("server /data", pair | {"MINIO_ROOT_PASSWORD": "password"}, own, "well known"),
        ("server /data", pair, of_root, "belongs to user root"),
        ("server /data/disk{1...4}", pair, own, "device"),
        ("sh -c true", pair, own, "shell"),
    ]:
        done = run(network.enter + regular.command(command.split(), variables, {"/data": volume}))
        assert done.returncode != 0
        assert reason in done.stderr
        assert "hamster-dev" in done.stderr


def test_it_has_its_name_and_all_licences(image):
    path = image.home / f"hamster-{version()}-linux-{architecture()}-dev.docker.tar"
    output("skopeo", "inspect", f"docker-archive:{path}:hamster-dev:{version()}")
    share = image.root / "usr/share"
    assert_licences_in(share / "doc/hamster")
    status = (image.root / "var/lib/dpkg/status").read_text()
    packages = re.findall(r"^Package: (.*)", status, re.MULTILINE)
    assert {"bash", "curl", "libc6"} <= set(packages)
    assert [name for name in packages if not (share / "doc" / name / "copyright").exists()] == []
    assert (share / "common-licenses/GPL-3").exists()


@pytest.mark.arm64
def test_the_programs_for_arm64_run(image, tmp_path):
    flags = ["--development", "--only-layer"]
    output(PACKAGING / "image", *flags, tmp_path, version(), f"arm64={image.home}/staged")
    output("tar", "-C", tmp_path, "-xf", tmp_path / "layer-arm64-dev.tar")
    for name in "sh", "curl":
        assert "aarch64" in output(
            "qemu-aarch64", "-L", tmp_path, tmp_path / "bin" / name, "--version"
        )
