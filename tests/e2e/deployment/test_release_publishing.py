"""packaging/publish, with skopeo, gpg, apt and a registry on loopback. Only gh is a stand-in."""

import functools
import json
import os
import shutil
import socket
import subprocess
import tarfile
from pathlib import Path

import pytest
import yaml
from hamster_process import ROOT, wait_for
from image import PACKAGING, output
from ports import free_port
from release_signing import empty_release, sign

ARCHITECTURES = ("amd64", "arm64")
IMAGES = ("hamster", "hamster-dev")
DEBIAN = Path(ROOT, "build/debian-13-recipes")
USER, PASSWORD = "owner", "only-for-this-test"
BCRYPT = "$2b$04$DGvBiSxPo2B4.pzDz2okYOmfztrnnGqNSvYCK6qVAafD/YB13E4h2"
SITE = "https://pages.example.com/hamster"

pytestmark = [pytest.mark.full, pytest.mark.usefixtures("keys")]


class Registry:
    """Docker's, with TLS and a password."""

    def __init__(self, home):
        self.address = ("127.0.0.1", free_port())
        self.host = f"127.0.0.1:{self.address[1]}"
        self.certificate, key = home / "ca.crt", home / "key.pem"
        request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test"]
        request += ["-addext", "subjectAltName=IP:127.0.0.1"]
        output(*request, "-keyout", key, "-out", self.certificate)
        (home / "users").write_text(f"{USER}:{BCRYPT}\n")
        tls = {"certificate": str(self.certificate), "key": str(key)}
        settings = {
            "version": "0.1",
            "storage": {"filesystem": {"rootdirectory": str(home / "data")}},
            "http": {"addr": self.host, "tls": tls},
            "auth": {"htpasswd": {"realm": "test", "path": str(home / "users")}},
        }
        (home / "config.yml").write_text(json.dumps(settings))
        with (home / "log").open("w") as log:
            command = [DEBIAN / "usr/bin/docker-registry", "serve", home / "config.yml"]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def is_listening(self):
        with socket.socket() as probe:
            return probe.connect_ex(self.address) == 0

    def skopeo(self, *words, side=""):
        trust = f"SSL_CERT_FILE={self.certificate}"
        return output("env", trust, "skopeo", *words, f"--{side}creds={USER}:{PASSWORD}")

    def tags(self, name):
        listing = self.skopeo("list-tags", f"docker://{self.host}/owner/{name}")
        return sorted(json.loads(listing)["Tags"])

    def binary(self, image, arch, folder):
        """Pulls the image as a machine with that processor does."""
        source = f"docker://{self.host}/owner/{image}"
        self.skopeo(f"--override-arch={arch}", "copy", source, f"dir:{folder}", side="src-")
        (layer,) = json.loads((folder / "manifest.json").read_text())["layers"]
        with tarfile.open(folder / layer["digest"].removeprefix("sha256:")) as files:
            assert ("usr/bin/bash" in files.getnames()) == image.startswith("hamster-dev")
            return files.extractfile("usr/bin/hamster").read().decode()


@pytest.fixture
def registry(tmp_path_factory):
    if os.geteuid() != 0:
        pytest.skip("`scripts/setup full` unpacks the registry only for root")
    made = Registry(tmp_path_factory.mktemp("registry"))
    try:
        wait_for("the registry", made.is_listening)
        yield made
    finally:
        made.process.terminate()
        made.process.wait()


@pytest.fixture(scope="module")
def images_of(tmp_path_factory):
    """Real images, whose binary is a text that tells them apart."""

    @functools.cache
    def build(version):
        home = tmp_path_factory.mktemp("images")
        for arch in ARCHITECTURES:
            (home / arch).mkdir()
            for name in ("hamster", "LICENSE", "NOTICE"):
                (home / arch / name).write_text(f"{version} {arch}")
        for flags in ([], ["--development"]):
            staged = [f"{arch}={home / arch}" for arch in ARCHITECTURES]
            output(PACKAGING / "image", *flags, home, version, *staged)
        return sorted(home.glob("*.oci.tar"))

    return build


class GitHub:
    """Runs the steps of the workflow."""

    def __init__(self, home):
        self.home = home
        (home / "gh").symlink_to(Path(ROOT, "tests/e2e/helpers/stand_in_gh.py"))
        (home / "packaging").mkdir()
        for name in ("publish", "version"):
            shutil.copy(PACKAGING / name, home / "packaging")
        pages = {"build_type": "workflow", "html_url": f"{SITE}/"}
        self.save({"releases": [], "clock": 0, "latest": None, "pages": pages})
        self.env = {
            "PATH": f"{home}:{os.environ['PATH']}",
            "HOME": str(home),
            "GITHUB": str(home),
            "GITHUB_SERVER_URL": "https://git.example.com",
            "GH_REPO": "Owner/hamster",
            "IMAGE_REGISTRY": "127.0.0.1:1/owner",
            "SITE": SITE,
        }

    def state(self):
        return json.loads((self.home / "state.json").read_text())

    def save(self, changes):
        path = self.home / "state.json"
        path.write_text(json.dumps((self.state() if path.exists() else {}) | changes))

    def use(self, registry):
        self.env |= {"REGISTRY_USER": USER, "REGISTRY_PASSWORD": PASSWORD}
        self.env["IMAGE_REGISTRY"] = f"{registry.host}/owner"
        self.env["SSL_CERT_FILE"] = str(registry.certificate)

    def step(self, version, *words, **variables):
        (self.home / "CMakeLists.txt").write_text(f"set(HAMSTER_VERSION {version})\n")
        env = self.env | {"GITHUB_REF_NAME": f"v{version}"} | variables
        pairs = [f"{name}={value}" for name, value in env.items()]
        return output("env", "-i", *pairs, self.home / "packaging/publish", *words)

    def build(self, version, images=(), text="first"):
        dist = self.home / f"dist-{version}-{text}"
        self.step(version, "index", dist)
        empty_release(dist, f"{version}-1", text)
        for image in images:
            shutil.copy(image, dist)
        output("env", "-C", dist, "sh", "-ec", "sha256sum hamster* > SHA256SUMS")
        sign(dist)
        return dist

    def release(self, version, images=()):
        self.step(version, "release", self.build(version, images))


@pytest.fixture
def github(tmp_path):
    return GitHub(tmp_path)


def test_both_images_are_pushed_and_latest_is_the_highest_final(github, registry, images_of):
    github.use(registry)
    pulled = github.home / "pulled"
    tags = []
    for version, latest in (("2.0.0-rc.1", None), ("1.10.0", "1.10.0"), ("1.9.1", "1.10.0")):
        github.release(version, images_of(version))
        github.step(version, "images")
        tags.append(version)
        assert github.state()["latest"] == (latest and f"v{latest}")
        assert github.state()["releases"][-1]["prerelease"] == ("rc" in version)
        for name in IMAGES:
            assert registry.tags(name) == sorted(tags + (["latest"] if latest else []))
    for name in IMAGES:
        for arch in ARCHITECTURES:
            assert registry.binary(f"{name}:1.9.1", arch, pulled) == f"1.9.1 {arch}"
            assert registry.binary(f"{name}:latest", arch, pulled) == f"1.10.0 {arch}"


def test_a_tag_of_an_image_never_changes_and_a_rerun_completes(github, registry, images_of):
    github.use(registry)
    github.release("1.10.0", images_of("1.10.0"))
    taken = f"docker://{registry.host}/owner/hamster-dev:1.10.0"
    registry.skopeo("copy", "--all", f"oci-archive:{images_of('1.9.1')[0]}", taken, side="dest-")
    with pytest.raises(AssertionError, match="hamster-dev:1.10.0 is another image"):
        github.step("1.10.0", "images")
    assert registry.binary("hamster-dev:1.10.0", "arm64", github.home / "pulled") == "1.9.1 arm64"
    assert registry.tags("hamster") == ["1.10.0"]

    registry.skopeo("copy", "--all", f"oci-archive:{images_of('1.10.0')[0]}", taken, side="dest-")
    github.step("1.10.0", "images")
    assert [registry.tags(name) for name in IMAGES] == [["1.10.0", "latest"]] * 2


def test_images_need_a_published_release_and_the_password_of_their_registry(github, registry):
    github.use(registry)
    with pytest.raises(AssertionError, match="not published yet"):
        github.step("1.0.0", "images")
    github.release("1.0.0")
    with pytest.raises(AssertionError, match="REGISTRY_PASSWORD is not set"):
        github.step("1.0.0", "images", REGISTRY_PASSWORD="", GH_TOKEN=PASSWORD, GITHUB_ACTOR=USER)
    with pytest.raises(AssertionError, match="skopeo login failed"):
        github.step("1.0.0", "images", REGISTRY_PASSWORD="wrong")


def test_the_plan_checks_the_tag_and_the_settings(github):
    plan = github.step("1.0.0", "plan")
    assert plan == f"is_published=false\nregistry=127.0.0.1:1/owner\nsite={SITE}\n"
    github.release("1.0.0")
    assert "is_published=true\n" in github.step("1.0.0", "plan")
    by_hand = github.state()["releases"][0] | {"assets": []}
    for variables, state, words in (
        ({"GITHUB_REF_NAME": "v1.0.1"}, {}, "the tag is v1.0.1, but CMakeLists.txt has 1.0.0"),
        ({"IMAGE_REGISTRY": ""}, {}, "IMAGE_REGISTRY is not set"),
        ({"IMAGE_REGISTRY": "owner"}, {}, "must be HOST or HOST/PATH"),
        ({}, {"pages": {"build_type": "legacy"}}, "must be GitHub Actions"),
        ({}, {"pages": None}, "is GitHub Pages enabled"),
        ({}, {"releases": [by_hand]}, "not created by this workflow"),
    ):
        github.save(state)
        with pytest.raises(AssertionError, match=words):
            github.step("1.0.0", "plan", **variables)


@pytest.mark.parametrize("command", ["create", "edit"])
def test_a_rerun_replaces_a_draft_but_not_a_published_release(github, command):
    first, second = github.build("1.0.0"), github.build("1.0.0", text="second")
    with pytest.raises(AssertionError, match="HTTP 502"):
        github.step("1.0.0", "release", first, GH_FAILS=command)
    assert "is_published=false\n" in github.step("1.0.0", "plan")
    github.step("1.0.0", "release", second)
    before = github.state()
    github.step("1.0.0", "release", first)
    assert github.state() == before
    (release,) = before["releases"]
    assert not release["draft"]
    assert f"`REPOSITORY={SITE}/stable`" in release["body"]
    output("diff", "--exclude=apt*", second, github.home / str(release["id"]))


def test_a_build_that_is_stale_changed_or_incomplete_is_not_published(github):
    stale = github.build("1.0.0")
    github.release("1.0.1")
    with pytest.raises(AssertionError, match="lacks a published release"):
        github.step("1.0.0", "release", stale)
    dist = github.build("1.0.2")
    (dist / "apt/pool/hamster_1.0.2-1_arm64.deb").unlink()
    with pytest.raises(AssertionError, match="for both processors"):
        github.step("1.0.2", "release", dist)
    (dist / "hamster_1.0.2-1_arm64.deb").write_text("changed")
    with pytest.raises(AssertionError, match="did NOT match"):
        github.step("1.0.2", "release", dist)
    assert len(github.state()["releases"]) == 1


def test_apt_gets_each_version_of_a_channel_from_the_site(github, tmp_path):
    channels = {"stable": ["1.1.0", "1.0.1"], "candidates": ["1.1.0-rc.1", "2.0.0-rc.1"]}
    for version in ("1.1.0-rc.1", "1.1.0", "2.0.0-rc.1", "1.0.1"):
        github.release(version)
    github.step("1.1.0-rc.1", "site", tmp_path / "site")  # also as a late rerun
    for channel, versions in channels.items():
        home, served = tmp_path / channel, tmp_path / "site" / channel
        for folder in ("etc/apt", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
            (home / folder).mkdir(parents=True)
        source = f"deb [signed-by={served}/hamster.asc] copy:{served} stable main\n"
        (home / "etc/apt/sources.list").write_text(source)
        (home / "apt.conf").write_text(
            f'Dir "{home}/"; Dir::State::status "/dev/null"; APT::Sandbox::User "root";\n'
            'APT::Architectures { "amd64"; "arm64"; };\n'
        )
        apt = ["env", "-C", home, f"APT_CONFIG={home}/apt.conf"]
        output(*apt, "apt-get", "update", "--error-on=any")
        for arch in ARCHITECTURES:
            offered = output(*apt, "apt-cache", "madison", f"hamster:{arch}").splitlines()
            assert {line.split()[2] for line in offered} == {f"{each}-1" for each in versions}
            for version in versions:
                output(*apt, "apt-get", "download", f"hamster:{arch}={version}-1")


def test_each_job_of_the_workflow_gets_only_its_own_rights():
    workflow = yaml.safe_load(Path(ROOT, ".github/workflows/build.yml").read_text())
    assert workflow["permissions"] == {"contents": "read"}
    jobs = workflow["jobs"].items()
    assert [name for name, job in jobs if "SIGNING_SECRET_KEY" in json.dumps(job)] == ["build"]
    rights = [(name, *each) for name, job in jobs for each in job.get("permissions", {}).items()]
    assert [(name, scope) for name, scope, access in rights if access == "write"] == [
        ("release", "contents"),
        ("apt", "pages"),
        ("apt", "id-token"),
    ]
