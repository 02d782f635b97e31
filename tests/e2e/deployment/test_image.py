"""What is in the image and its archives. test_compose.py runs it."""

import json
import os

import pytest
from image import PACKAGING, output, version
from licences import assert_licences_in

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
    named = f"docker-archive:{image.loadable}:hamster:{version()}"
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
