"""The image for development, in the place of MinIO's, with Compose on Podman."""

import contextlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from compose import Project
from guides.engine import running
from hamster_process import MORE_ENVIRONMENT, ROOT
from image import PACKAGING, Image, output, version
from licences import assert_licences_in

from cluster import LIMIT_S, wait_for

pytestmark = [
    pytest.mark.full,
    pytest.mark.skipif(os.geteuid() != 0, reason="only root can unpack files of other users"),
]
SET_UPS = yaml.safe_load(Path(__file__).with_name("minio_set_ups.yaml").read_text())["services"]
OF_MINIO = {name: Path(ROOT, "build", name, "bin", name) for name in ("minio", "mc")}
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


@pytest.fixture(scope="module")
def engine(tmp_path_factory, image, regular):
    with running(tmp_path_factory.mktemp("engine")) as made:
        made.load(image)
        made.load(regular)
        for program in filter(Path.exists, OF_MINIO.values()):
            made.give(program)
        yield made


class Service:
    """The only one of a Compose file. It runs within `with`, which waits for its health check."""

    def __init__(self, project, image, home):
        self.project, self.image, self.home = project, image, home
        self.set_up = PLAIN
        (home / "hosts").write_text("127.0.0.1 localhost minio app.minio\n")
        local = {"url": "http://localhost:9000", "api": "S3v4", "path": "auto"}
        # Without this file, MinIO's mc would add public servers.
        settings = json.dumps({"version": "10", "aliases": {"local": local}})
        (home / ".mc").mkdir()
        (home / ".mc/config.json").write_text(settings)
        project.write("mc/config.json", settings)
        project.write("data/.gitignore", "*\n")
        project.run("chown -R 1000:1000 data")

    def use_minio(self):
        mounts = [f"/dist/{name}:/usr/bin/{name}:ro" for name in OF_MINIO]
        self.set_up = self.set_up | {
            "volumes": [*self.set_up["volumes"], *mounts, "./mc:/root/.mc"],
            "environment": self.set_up.get("environment", {}) | QUIET,
        }

    def execute(self, script):
        return self.project.execute("minio", "sh", "-c", script)

    def beside(self, script):
        """With MinIO's mc, through the published port."""
        pair = self.set_up.get("x-pair", "minioadmin minioadmin")
        first = f"mount --bind hosts /etc/hosts; mc alias set store http://minio:9000 {pair}\n"
        folders = [OF_MINIO["mc"].parent, Path(sys.executable).parent, os.environ["PATH"]]
        env = {"PATH": ":".join(map(str, folders)), "HOME": str(self.home)}
        enter = self.project.engine.network.enter
        done = subprocess.run(
            [*enter, "unshare", "--mount", "bash", "-exc", first + script],
            cwd=self.home,
            env=env | QUIET | {"AWS_EC2_METADATA_DISABLED": "true"},
            input="",
            capture_output=True,
            text=True,
            timeout=LIMIT_S,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr + self.log()

    def log(self):
        return self.project.log("minio")

    def write_file(self):
        service = {key: value for key, value in self.set_up.items() if not key.startswith("x-")}
        service |= {
            "image": self.image.name,
            "ports": ["127.0.0.1:9000:9000"],
            "environment": MORE_ENVIRONMENT | service.get("environment", {}),
            "stop_grace_period": f"{LIMIT_S}s",
        }
        if "test" in service.get("healthcheck", {}):
            times = {"interval": "2s", "timeout": "5s", "start_period": f"{LIMIT_S}s"}
            service["healthcheck"] = service["healthcheck"] | times
        elif "healthcheck" in service:
            service["healthcheck"] = {"disable": True}
        file = {"services": {"minio": service}, "volumes": {"data": {}}}
        self.project.write("compose.yaml", json.dumps(file))

    def __enter__(self):
        self.write_file()
        self.project.up()
        if line := self.set_up.get("healthcheck", {}).get("x-log"):
            wait_for(self.log, lambda: line in self.log())
        return self

    def __exit__(self, failure, *_):
        if not failure:
            self.project.stop("minio", code=self.set_up.get("x-exit", 0))


@pytest.fixture
def service(engine, image, tmp_path):
    with contextlib.closing(Project(engine, tmp_path.name.lower())) as project:
        yield Service(project, image, tmp_path)


@needs_minio
@pytest.mark.parametrize("program", ["hamster", "minio"])
@pytest.mark.parametrize("name", SET_UPS)
def test_a_set_up_works_with_either(engine, service, name, program):
    with engine.receiver() as receiver:
        set_up = json.loads(json.dumps(SET_UPS[name]).replace("${RECEIVER}", receiver.url))
        service.set_up = set_up
        if program == "minio":
            service.use_minio()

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


def alarms(service):
    found = service.project.execute("minio", "hamster", "status", "-check", "-json")
    return [alarm["name"] for alarm in json.loads(found.stdout)["alarms"]]


def test_without_any_setting_it_serves_with_an_alarm(service):
    with service:
        assert "<html" in service.execute("curl -f --compressed http://localhost:9001/").stdout
        assert "development" in alarms(service)


def test_it_runs_as_any_user_on_a_new_volume(service):
    service.set_up = PLAIN | {"user": "1234:1234"}
    with service:
        assert service.execute("mc ready local").returncode == 0
        assert service.execute("stat -c %u /data/cluster.secret").stdout == "1234\n"


def test_secrets_under_the_names_of_minios_image_count(service):
    service.set_up = {"volumes": ["data:/data", "./secrets:/run/secrets"]}
    service.project.write("secrets/access_key", "admin\n")
    service.project.write("secrets/secret_key", "from-a-secret\n")
    service.project.write("secrets/kms_master_key", "ours:" + "A" * 43 + "=\n")
    with service:
        alias = "mc alias set own http://localhost:9000 "
        assert service.execute(alias + "minioadmin minioadmin").returncode == 1
        assert service.execute(alias + "admin from-a-secret").returncode == 0
        assert "ours" in service.execute("hamster kms key list").stdout


def test_its_mc_claims_nothing_that_is_not_so(engine, image, service):
    alone = ["podman", "run", "--rm", "--entrypoint=timeout", image.name]
    assert engine.attempt(*alone, "1", "mc", "ready", "local").returncode == 124
    service.set_up = {"command": "server /else --address :7000", "volumes": ["data:/else"]}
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
def test_its_store_goes_on_in_the_regular_image(regular, service):
    variables = {"MINIO_DEFAULT_BUCKETS": "photos:download", "HAMSTER_APPLY": "/store.yaml"}
    volumes = ["data:/data", "./store.yaml:/store.yaml"]
    service.set_up = {"command": "server /data", "environment": variables, "volumes": volumes}
    service.project.write("store.yaml", "buckets: {declared: {versioning: true}}")
    with service:
        service.beside("echo kept | mc pipe store/photos/note; mc stat store/declared")
    service.project.compose("run --rm --entrypoint chown minio -R 10001:10001 /data")
    service.image, service.set_up["x-pair"] = regular, "admin nobody-knows-this"
    variables |= {"MINIO_ROOT_USER": "admin", "MINIO_ROOT_PASSWORD": "nobody-knows-this"}
    with service:
        service.beside("curl -f http://minio:9000/photos/note | grep kept")
        assert "development" not in alarms(service)


def test_the_regular_image_refuses_and_names_this_one(engine, regular):
    engine.run("mkdir /of-root")
    user = "-e MINIO_ROOT_USER=admin -e MINIO_ROOT_PASSWORD="
    for flags, command, reason in [
        ("", "server /data", "is not set"),
        (user + "password", "server /data", "well known"),
        (user + "nobody-knows-this -v /of-root:/data", "server /data", "belongs to user root"),
        (user + "nobody-knows-this", "server /data/disk{1...4}", "device"),
        (user + "nobody-knows-this", "sh -c true", "shell"),
    ]:
        done = engine.attempt(*f"podman run --rm {flags} {regular.name} {command}".split())
        assert done.returncode != 0
        assert reason in done.stderr
        assert "hamster-dev" in done.stderr


def test_it_has_its_name_and_all_licences(image):
    output("skopeo", "inspect", f"docker-archive:{image.loadable}:hamster-dev:{version()}")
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
