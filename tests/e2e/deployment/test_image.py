"""The image: what is in it, and that runc runs it as the compose file of one node says."""

import contextlib
import json
import os
import subprocess
import uuid

import pytest
from alert_checks import hears
from compose import resolved
from hamster_process import MORE_ENVIRONMENT
from image import PACKAGING, architecture, output, version
from licences import assert_licences_in
from network_namespace import NetworkNamespace
from webhook_receiver import Receiver

from cluster import wait_for

pytestmark = [
    pytest.mark.full,
    pytest.mark.skipif(os.geteuid() != 0, reason="only root can unpack files of other users"),
]


def test_it_has_one_program_and_is_not_root(image):
    files = [path for path in image.root.rglob("*") if path.is_file()]
    assert [path for path in files if path.stat().st_mode & 0o111] == [
        image.root / "usr/bin/hamster"
    ]
    assert (image.root / "etc/ssl/certs/ca-certificates.crt").read_text().count("BEGIN CERT") > 100
    assert image.config["User"] == "10001:10001"
    data = (image.root / "data").stat()
    assert (data.st_uid, data.st_gid, data.st_mode & 0o777) == (10001, 10001, 0o700)
    assert image.config["Labels"]["org.opencontainers.image.version"] == version()
    assert version() in output(*image.command(["version"]))


def test_it_has_all_licences(image):
    folder = image.root / "usr/share/doc/hamster"
    assert_licences_in(folder)
    assert "Mozilla Public License" in (folder / "licences/ca-certificates").read_text()


def test_the_archive_for_engines_has_the_same_image(image, tmp_path):
    path = image.home / f"hamster-{version()}-linux-{architecture()}.docker.tar"
    named = f"docker-archive:{path}:hamster:{version()}"
    assert (
        json.loads(output("skopeo", "inspect", "--config", "--raw", named))["config"]
        == image.config
    )
    output("skopeo", "copy", named, f"dir:{tmp_path}/copy")  # checks the sum of the layer


def test_one_index_leads_to_both_architectures(image, tmp_path):
    for arch in ("amd64", "arm64"):
        output("cp", "-r", "--link", image.home / "staged", tmp_path / arch)
        (tmp_path / arch / "hamster").unlink()
        (tmp_path / arch / "hamster").write_text(arch)
    output(
        PACKAGING / "image", tmp_path, "1.0", f"amd64={tmp_path}/amd64", f"arm64={tmp_path}/arm64"
    )
    for arch in ("amd64", "arm64"):
        layout, archive = f"{tmp_path}/layout:{arch}", f"oci-archive:{tmp_path}/hamster-1.0.oci.tar"
        output("skopeo", "--override-arch", arch, "copy", archive, f"oci:{layout}")
        output("umoci", "unpack", "--image", layout, tmp_path / f"bundle-{arch}")
        assert (tmp_path / f"bundle-{arch}/rootfs/usr/bin/hamster").read_text() == arch


class Container:
    """The bundle that umoci has made, with a volume, in a network of its own."""

    def __init__(self, image, service, home, network=None):
        self.home = home
        self.name = f"hamster-test-{uuid.uuid4().hex}"
        self.variables = service["environment"]
        spec = json.loads((image.bundle / "config.json").read_text())
        spec["root"] = {"path": str(image.root), "readonly": service["read_only"]}
        spec["hostname"] = service["hostname"]
        spec["process"] |= {"terminal": False, "capabilities": {}, "noNewPrivileges": True}
        spec["process"]["env"] += [
            f"{k}={v}" for k, v in (MORE_ENVIRONMENT | self.variables).items()
        ]
        spec["process"]["rlimits"] = []
        volume = {"destination": "/data", "source": str(image.volume(home / "volume"))}
        spec["mounts"] = [mount for mount in spec["mounts"] if mount["destination"] != "/data"]
        spec["mounts"].append(volume | {"type": "bind", "options": ["bind"]})
        if network:
            (own,) = (one for one in spec["linux"]["namespaces"] if one["type"] == "network")
            own["path"] = f"/proc/{network.pid}/ns/net"
        (home / "config.json").write_text(json.dumps(spec))

    def runc(self, *arguments):
        """It sees only cgroups of version 2, so that it behaves alike on all machines."""
        script = (
            'mount -t tmpfs none /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup; exec "$@"'
        )
        runc = ["runc", "--root", self.home / "state", *arguments]
        return ["unshare", "--mount", "sh", "-ec", script, "runc", *runc]

    def succeeds(self, *command):
        return subprocess.call(self.runc("exec", self.name, *command)) == 0

    def pid(self):
        return json.loads(output(*self.runc("state", self.name)))["pid"]

    def curl(self, path, *more):
        pair = ":".join(
            self.variables[f"HAMSTER_{n}"] for n in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY")
        )
        return output(
            *["nsenter", f"--target={self.pid()}", "--net", "curl", "-sS", "--fail-with-body"],
            *[
                "--aws-sigv4",
                "aws:amz:us-east-1:s3",
                "-H",
                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
            ],
            *["-u", pair, *more, f"http://127.0.0.1:9000/{path}"],
        )


def test_its_entry_point_serves_as_its_user_and_again_after_a_stop(image, tmp_path):
    service = resolved("one-node", HAMSTER_BUCKETS="photos")["services"]["hamster"]
    container = Container(image, service, tmp_path)
    kind, *check = image.config["Healthcheck"]["Test"]
    assert kind == "CMD"
    for is_first in (True, False):
        process = subprocess.Popen(container.runc("run", "--bundle", tmp_path, container.name))
        try:
            wait_for("it is healthy", lambda: container.succeeds(*check))
            assert os.stat(f"/proc/{container.pid()}").st_uid == 10001
            if is_first:
                container.curl("photos/note", "-X", "PUT", "-d", "kept")
            assert container.curl("photos/note") == "kept"
        finally:
            process.terminate()  # runc hands the signal on
            code = process.wait(timeout=120)
        assert code == 0


@pytest.mark.long
def test_it_sends_alerts_to_the_urls_in_its_variables(image, tmp_path):
    with (
        contextlib.closing(NetworkNamespace()) as network,
        network.within(Receiver) as alerts,
        network.within(Receiver) as beats,
    ):
        service = resolved("one-node", HAMSTER_BUCKETS="photos")["services"]["hamster"]
        service["environment"] |= {"HAMSTER_ALERT": alerts.url, "HAMSTER_HEARTBEAT": beats.url}
        container = Container(image, service, tmp_path, network)
        _, *check = image.config["Healthcheck"]["Test"]
        process = subprocess.Popen(container.runc("run", "--bundle", tmp_path, container.name))
        try:
            wait_for("it is healthy", lambda: container.succeeds(*check))
            beats.wait_for(1)
            assert container.succeeds("hamster", "bucket", "expect", "photos", "1s")
            assert hears(alerts, "began", "write_overdue")["subject"] == "photos"
        finally:
            process.terminate()
            code = process.wait(timeout=120)
        assert code == 0
