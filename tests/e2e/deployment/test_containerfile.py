"""The Containerfile, with buildah. Its first stage needs the network, so a stand-in replaces it."""

import hashlib
import json
import os
import re
import shutil
from pathlib import Path

import pytest
from hamster_process import ROOT
from image import PACKAGING, Image, architecture, output, version

TEXT = Path(ROOT, "Containerfile").read_text()
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files to other users")


def build(home, text, context, *flags):
    """The files and the configuration of the image."""
    (home / "Containerfile").write_text(text)
    archive, layout = f"docker-archive:{home}/built.tar", f"{home}/built:latest"
    output(
        *["buildah", f"--root={home}/storage", f"--runroot={home}/run", "--storage-driver=vfs"],
        *["build", "--isolation=chroot", "--pull=never", "--format=docker", *flags],
        *["--identity-label=false", "-f", home / "Containerfile", "-t", archive, context],
    )
    output("skopeo", "copy", archive, f"oci:{layout}")
    output("umoci", "raw", "unpack", "--image", layout, home / "files")
    return home / "files", json.loads(output("skopeo", "inspect", "--config", "--raw", archive))


def contents(root):
    def facts(path):
        stat, content = path.lstat(), path.read_bytes() if path.is_file() else b""
        return stat.st_mode, stat.st_uid, stat.st_gid, hashlib.sha256(content).hexdigest()

    return {str(path.relative_to(root)): facts(path) for path in root.rglob("*")}


def test_it_names_this_release():
    assert set(re.findall(r"\d+\.\d+\.\d+(?:-rc\.\d+)?", TEXT)) == {version()}


def test_git_for_windows_changes_no_line_ending(tmp_path):
    files = {"script": b"a\nb\n", "fixture": b"a\r\nb\r\n"}
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
    shutil.copy(Path(ROOT, ".gitattributes"), tmp_path)
    for command in ("init", "add .", "checkout-index --all --prefix=out/"):
        output("git", "-C", tmp_path, "-c", "core.autocrlf=true", *command.split())
    assert {name: (tmp_path / "out" / name).read_bytes() for name in files} == files


@pytest.mark.full
@needs_root
@pytest.mark.parametrize("target", [[], ["--target=dev"]])
def test_it_makes_the_image_of_make_dist(tmp_path, target):
    image, context = Image(tmp_path / "dist", is_for_development=bool(target)), tmp_path / "context"
    context.mkdir()
    staged = f"{architecture()}={image.home}/staged"
    output(PACKAGING / "image", "--only-layer", *image.flags, context, version(), staged)
    layer = f"layer-{architecture()}{image.suffix}.tar"
    stand_in = f"FROM scratch AS build\nADD {layer} /image{image.suffix}/\n"
    files, built = build(tmp_path, stand_in + TEXT[TEXT.index("FROM scratch") :], context, *target)
    assert contents(files) == contents(image.root)

    built["config"].pop("Hostname", None)  # of the container in which it was built
    for name in ("created", "revision"):  # they come from git
        image.config["Labels"].pop(f"org.opencontainers.image.{name}", None)
    assert {name: value for name, value in built["config"].items() if value} == image.config


@pytest.mark.full
@needs_root
def test_the_engine_gets_the_source_and_no_store_or_key(tmp_path):
    tracked = output("git", "-C", ROOT, "ls-files").splitlines()
    unused = (".", "CMakePresets", "CONTRIBUTING", "Containerfile", "Makefile", "ruff", "tests/")
    source = {name for name in tracked if not name.startswith(unused)}
    private = ["data/cluster.secret", "data.env", "data.secret.d/key", "other/cluster.secret"]
    private += [".env", "deploy/compose/one-node/.env", ".git/config", "build/release/hamster"]
    context = tmp_path / "context"
    for name in [*source, *private, "src/control/console/web/node_modules/of-the-host"]:
        (context / name).parent.mkdir(parents=True, exist_ok=True)
        (context / name).touch()
    shutil.copy(Path(ROOT, ".dockerignore"), context)
    files, _ = build(tmp_path, "FROM scratch\nCOPY . .\n", context)
    assert {str(path.relative_to(files)) for path in files.rglob("*") if path.is_file()} == source
