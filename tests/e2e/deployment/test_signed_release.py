"""What `make release` signs, and what apt on a bare Debian 13 makes of it. A bucket serves it."""

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from chart import PROGRAMS, needs_helm
from debian_machine import DebianMachine
from hamster_process import ACCESS_KEY, BINARY, ROOT, SECRET_KEY
from image import PACKAGING, architecture, output, version
from release_signing import EXPIRED, OTHER, OURS, empty_release, sign

OLDER = "0.19.0-1"
REGISTRY = "registry.example.com/owner"
SERVER = "127.0.0.1:8000"
IN_RELEASE = "apt/dists/stable/InRelease"
RELEASING = "internals/releasing.md"

pytestmark = [pytest.mark.full, pytest.mark.usefixtures("keys")]
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can make a machine of its own")


def commands(page, word):
    blocks = Path(ROOT, "docs", page).read_text().split("```")[1::2]
    (found,) = [block for block in blocks if word in block]
    return found.partition("\n")[2]


def index_of(dist, arch):
    return dist / f"apt/dists/stable/main/binary-{arch}/Packages"


def by_hash(index):
    return index.parent / "by-hash/SHA256" / hashlib.sha256(index.read_bytes()).hexdigest()


def change(path, old, new):
    content = path.read_bytes()
    assert old in content
    path.write_bytes(content.replace(old, new, 1))


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    """This release, after an older one."""
    dist = tmp_path_factory.mktemp("released")
    dist.chmod(0o755)
    empty_release(dist, OLDER)
    sign(dist)
    pair = f"{architecture()}={BINARY}"
    output("env", f"IMAGE_REGISTRY={REGISTRY}", PACKAGING / "release", dist, BINARY, pair)
    assert not (dist / "SHA256SUMS.asc").exists()
    sign(dist)
    return dist


@pytest.fixture
def dist(released, tmp_path):
    """A copy of its repository."""
    return shutil.copytree(released / "apt", tmp_path / "dist/apt").parent


@pytest.fixture
def machine(released, tmp_path):
    """It runs the bare binary, with a public bucket."""
    made = DebianMachine(tmp_path / "machine", released, release=13)
    binary = f"/dist/hamster-{version()}-linux-{architecture()}"
    try:
        made.boot()
        made.run(f"""grep -q '^13' /etc/debian_version
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
cat > /run/systemd/system/packages.service << END
[Service]
Type=notify
Environment=HAMSTER_ACCESS_KEY_ID={ACCESS_KEY} HAMSTER_SECRET_ACCESS_KEY={SECRET_KEY}
ExecStart={binary} serve -init -data-dir /srv/s -s3 {SERVER} -listen 127.0.0.1:8001 \
    -admin none -buckets packages
END
systemctl start packages
{binary} publish packages -force -data-dir /srv/s""")
        yield made
    finally:
        made.switch_off()


def upload(machine, dist, steps=2):
    (dist.parent / "rclone.conf").write_text(
        f"[store]\ntype = s3\nprovider = Other\nendpoint = http://{SERVER}\n"
        f"access_key_id = {ACCESS_KEY}\nsecret_access_key = {SECRET_KEY}\n"
    )
    for line in commands(RELEASING, "InRelease").splitlines()[:steps]:
        machine.in_network("env", "-C", dist.parent, "RCLONE_CONFIG=rclone.conf", "sh", "-c", line)


def install(machine):
    """As the guide says. The machine has no curl."""
    curl = 'curl() { /usr/lib/apt/apt-helper download-file "$4" "$3"; }\n'
    lines = commands("guides/install.md", "signed-by")
    machine.run(curl + re.sub("REPOSITORY=.*", f"REPOSITORY=http://{SERVER}/packages", lines))


@needs_root
def test_apt_installs_this_release_and_older_ones_also_during_an_upload(machine, dist):
    upload(machine, dist)
    install(machine)
    assert machine.run("hamster version") == f"hamster {version()}\n"
    machine.run("systemctl enable --now hamster; hamster health; apt-get purge -y hamster")

    shutil.rmtree(dist / "apt/pool")  # the index is enough
    empty_release(dist, "99.0.0-1")
    sign(dist, f"{OTHER},{OURS}")  # the machine knows one of them
    for steps, newest in ((1, version().replace("-", "~")), (2, "99.0.0")):
        upload(machine, dist, steps)
        said = machine.run("rm -r /var/lib/apt/lists; apt-get update 2>&1")
        assert not re.search("^(W|E|Err|Ign):", said, re.MULTILINE), said
        assert f"Candidate: {newest}-1\n" in machine.run("apt-cache policy hamster")
    machine.run(f"apt-get install -y hamster={OLDER}")
    machine.run("dpkg --add-architecture amd64; dpkg --add-architecture arm64; apt-get update")
    machine.run("cd /tmp; apt-get download hamster:amd64 hamster:arm64; ls *_a{md,rm}64.deb")


@needs_helm
def test_the_chart_and_the_compose_files_name_the_published_image(released):
    image = f"{REGISTRY}/hamster:{version()}"
    chart = released / f"hamster-{version()}-chart.tgz"
    assert chart.name in (released / "SHA256SUMS").read_text()
    rendered = output(PROGRAMS / "helm", "template", "hamster", chart, "--set=existingSecret=keys")
    assert f'image: "{image}"' in rendered
    (tarball,) = released.glob("*.tar.gz")
    compose = output("tar", "-xOf", tarball, "--wildcards", "*/compose.yaml")
    assert set(re.findall(r"image: \$\{HAMSTER_IMAGE:-(.*)\}", compose)) == {image}


def changed_package(dist):
    """The mode of a member of the archive: dpkg would still install it."""
    (package,) = dist.glob(f"apt/pool/hamster_{version()}-*")
    change(package, b"100644", b"100664")


def changed_index(dist):
    index = index_of(dist, architecture())
    for path in (by_hash(index), index):
        change(path, b"empty", b"other")


def changed_release(dist):
    change(dist / IN_RELEASE, b"Label: Hamster", b"Label: Another")


def another_key(dist):
    text = dist / "Release"
    output("gpg", "--output", text, "--decrypt", dist / IN_RELEASE)
    output("gpg", "--yes", "-u", OTHER, "--output", dist / IN_RELEASE, "--clearsign", text)


@needs_root
@pytest.mark.parametrize(
    ("harm", "words"),
    [
        (changed_package, r"\.deb +Hash Sum mismatch"),
        (changed_index, r"binary-\S+ +Hash Sum mismatch"),
        (changed_release, "Message has been manipulated"),
        (another_key, "Missing key"),
    ],
    ids=["package", "index", "release", "key"],
)
def test_apt_refuses_what_we_did_not_sign(machine, dist, harm, words):
    harm(dist)
    upload(machine, dist)
    with pytest.raises(AssertionError, match=words):
        install(machine)
    machine.run("if apt-get install -y hamster; then exit 1; fi; test ! -e /usr/bin/hamster")


def test_the_check_of_a_download_finds_a_changed_file_and_changed_sums(released, tmp_path):
    (file,) = released.glob("*.cdx.json")
    for name in (file.name, "SHA256SUMS", "SHA256SUMS.asc", "hamster.asc"):
        shutil.copy(released / name, tmp_path)
    shell, check = ["env", "-C", tmp_path, "sh", "-c"], commands(RELEASING, "gpgv")
    assert output(*shell, check) == f"{file.name}: OK\n"
    for harm, words in (("echo >> ", "FAILED"), ("sha256sum > SHA256SUMS ", "BAD signature")):
        with pytest.raises(AssertionError, match=words):
            output(*shell, f"{harm}{file.name}\n{check}")


@pytest.mark.parametrize("harm", [changed_index, changed_release, another_key])
def test_a_changed_repository_is_not_signed_again(dist, harm):
    harm(dist)
    empty_release(dist, "99.0.0-1")
    with pytest.raises(AssertionError, match="sign: .* was changed"):
        sign(dist)


def test_a_new_key_keeps_the_older_versions_and_signs_no_stray_package(dist):
    empty_release(dist / "apt/pool", "98.0.0-1")
    empty_release(dist, "99.0.0-1")
    sign(dist, f"{OTHER},{OURS}")
    sign(dist, OTHER)
    versions = re.findall("\nVersion: (.*)", index_of(dist, architecture()).read_text())
    assert versions == [OLDER, version().replace("-", "~") + "-1", "99.0.0-1"]


def test_a_published_package_never_changes(released, dist):
    empty_release(dist, OLDER, "built again")
    with pytest.raises(AssertionError, match="Raise the version, or REVISION"):
        sign(dist)
    output("diff", "-r", released / "apt", dist / "apt")


def release_in(clone, **variables):
    """The script of `make release`. What would install or build only leaves a line in `ran`."""
    for name in ("CMakeLists.txt", "packaging", "scripts/dist", "scripts/arch"):
        output("env", "-C", ROOT, "cp", "-r", "--parents", name, clone)
    slow = [f"scripts/{name}" for name in ("packages", "sysroot", "setup", "optimize", "build")]
    for name in (*slow, "packaging/release"):
        (clone / name).write_text('#!/bin/sh\necho "$0 $MAINTAINER" >> ran\n')
        (clone / name).chmod(0o755)
    env = os.environ | {"MAINTAINER": "", "REVISION": ""} | variables
    command = [clone / "scripts/dist", "--sign"]
    return subprocess.run(command, env=env, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("key", "words"),
    [
        ("", "SIGNING_KEY=FINGERPRINT"),
        ("unknown", "has no secret key"),
        ("key", "several keys"),
        (EXPIRED, "cannot sign"),
    ],
)
def test_a_key_that_cannot_sign_is_refused_before_the_build(tmp_path, key, words):
    run = release_in(tmp_path, SIGNING_KEY=key)
    assert run.returncode == 1
    assert words in run.stderr
    assert (tmp_path / "ran").read_text() == "scripts/packages \n"


def test_a_second_build_begins_only_with_a_new_revision(dist, tmp_path):
    assert "or REVISION" in release_in(tmp_path, SIGNING_KEY=OURS).stderr
    assert (tmp_path / "ran").read_text() == "scripts/packages \n"
    empty_release(dist, f"{version()}-2")
    run = release_in(tmp_path, SIGNING_KEY=OURS, REVISION="2")
    assert run.returncode == 0, run.stderr
    assert f"packaging/release {OURS}\n" in (tmp_path / "ran").read_text()
    assert (dist / "SHA256SUMS.asc").exists()


def test_actionlint_accepts_the_workflow():
    program = Path(ROOT, "build/actionlint/bin/actionlint")
    if not shutil.which("micromamba") and not program.exists():
        pytest.skip("actionlint is installed only with micromamba")
    workflows = Path(ROOT, ".github/workflows").iterdir()
    output(program, f"-shellcheck={program.with_name('shellcheck')}", *workflows)
