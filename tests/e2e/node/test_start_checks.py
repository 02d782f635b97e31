"""A start does not quietly do without a disk or without TLS, and keeps no key that was replaced."""

import contextlib
import os
import shutil
import signal
import ssl
import subprocess
from pathlib import Path

import pytest
from configured_nodes import NO_ROOT, local, serving, status_of, typed, variables
from hamster_process import ACCESS_KEY, BINARY, SECRET_KEY, Node, wait_for
from ports import free_port
from s3_client import Client
from several_disks import ACCEPT, check, do, empty, fill, node_on
from stand_ins import certificate

mounts = pytest.mark.skipif(os.geteuid() != 0, reason="it mounts")
UNMOUNTED = "is in /etc/fstab, but is not mounted"


def apart(script):
    """Before a command: it has mounts of its own, which the script makes."""
    return ["unshare", "--mount", "sh", "-ec", f'{script}\nexec "$@"', "-"]


def declaring(point, then=""):
    """Before a command: its /etc/fstab has a disk at this place."""
    point.mkdir(exist_ok=True)
    fstab = point.parent / "fstab"
    fstab.write_text(f"LABEL=disk {point} ext4 nofail 0 2\n")
    return apart(f"mount --bind {fstab} /etc/fstab\n{then}")


def on_loopback():
    return ["-s3", local(), "-admin", "none", "-listen", local()]


@mounts
def test_no_store_is_made_where_a_disk_is_not_mounted(tmp_path, fresh):
    point, other, link = tmp_path / "disk", tmp_path / "other", tmp_path / "link"
    link.symlink_to(point)
    serve = ["serve", *on_loopback(), "-data-dir"]
    for words in (
        ["init", "-data-dir", point],
        ["init", "-data-dir", link / "below"],
        ["init", "-data-dir", other, "-disks", point, "-same-device"],
        ["join", "-data-dir", point, "-listen", local(), "-token", fresh.token()],
        [*serve, point / "below"],
        [*serve, point, "-init"],
        [*serve, point, "-peers", f"{local()},{local()}"],
        ["server", point, "--address", local()],
    ):
        run = typed(*words, before=declaring(point), HAMSTER_JOIN_SECRET="s" * 20)
        assert run.returncode == 1 and UNMOUNTED in run.stderr, run
        assert os.listdir(point) == [] and not other.exists(), words
    assert UNMOUNTED in typed("config", "check", "-data-dir", point, before=declaring(link)).stdout

    other.mkdir()
    for declared in point, link:
        mounted = declaring(declared, f"mount --bind {other} {point}")
        assert typed("init", "-data-dir", point / declared.name, before=mounted).returncode == 0


@mounts
def test_a_unit_of_systemd_declares_a_disk_too(tmp_path):
    point, run = tmp_path / "my disk", tmp_path / "run"
    own, generated = run / "systemd/system/a.mount", run / "systemd/generator/a.mount"
    for folder in point, own.parent, generated.parent:
        folder.mkdir(parents=True)
    text = f"[Mount]\n Where = {point}/ \n#Where=/old\n"

    def init(name, then=""):
        before = apart(f"mount -n --bind {run} /run\n{then}")
        return typed("init", "-data-dir", point / name, "-listen", local(), before=before)

    for unit in generated, own:
        unit.write_text(text)
        assert f"is in /{unit.relative_to(tmp_path)}, but is not mounted" in init("a").stderr
        assert os.listdir(point) == []
    assert init("mounted", f"mount -n --bind '{point}' '{point}'").returncode == 0
    own.unlink()
    own.symlink_to("/dev/null")
    assert init("masked").returncode == 0
    own.unlink()
    generated.write_text(f"[Unit]\nSourcePath=/etc/fstab\n{text}")
    assert init("its line is gone").returncode == 0


@mounts
@pytest.mark.parametrize("disks", [1, pytest.param(3, marks=pytest.mark.full)])
def test_a_disk_that_is_unmounted_lazily_is_named_and_loses_nothing(tmp_path, disks):
    with node_on(tmp_path, disks) as node:
        disk, point = tmp_path / "disk", node.data_dir
        for folder in disk, point:
            os.mkdir(folder)
        mount = ["mount", "--bind", disk, point]
        for work in fill, check:
            subprocess.run(mount, check=True)
            try:
                node.found()
                assert "was unmounted" not in node.log()
            finally:
                subprocess.run(["umount", "-l", point], check=True)
            wait_for("the warning", lambda: f"{point} was unmounted" in node.log())
            work(node)
            assert node.stop() == 0
            assert node.log().count("was unmounted") == 1
            assert os.listdir(point) == []


@mounts
def test_the_check_names_a_new_disk_that_the_service_cannot_write():
    disks = "mount -t tmpfs -o mode=755 none /mnt; mkdir -m 755 /mnt/a /mnt/b; chown 65534 /mnt/a"
    user = "setpriv --reuid=65534 --regid=65534 --clear-groups"
    script = f'exec 3<"$1"; shift; {disks}; exec {user} /proc/self/fd/3 "$@"'
    run = typed("config", "check", "-data-dir", "/mnt/a", "-disks", "/mnt/b", before=apart(script))
    assert "Warning: /mnt/b belongs to user root" in run.stdout, run
    assert "/mnt/a belongs" not in run.stdout


@mounts
def test_a_store_that_lies_there_starts_but_takes_no_further_directory(tmp_path):
    point = tmp_path / "disk"
    point.mkdir()
    with node_on(point, 2) as node:
        assert node.found().stop() == 0
        node.prefix = declaring(point)
        node.start("-init", "-fast-dir", point / "fast")
        assert UNMOUNTED in node.log()
        assert UNMOUNTED in node.verb("disk", "add", point / "new").stderr
        assert not (point / "new").exists() and not (point / "fast").exists()


@pytest.mark.parametrize("disks", [1, pytest.param(3, marks=pytest.mark.full)])
def test_a_loss_of_segments_is_accepted_once(tmp_path, disks):
    def lose():
        node.kill()
        for path in node.paths:
            empty(path + "/shards/segments")

    with node_on(tmp_path, disks) as node:
        node.found()
        lose()
        node.start(ACCEPT).kill()
        assert "has no effect" in node.start(ACCEPT).log()
        assert "another hamster process" in node.verb("serve", *on_loopback()).stderr
        lose()
        assert node.start(ACCEPT, wait=False).wait_end() == 1
        assert "start once without it" in node.log()
        assert node.start(wait=False).wait_end() == 1
        node.start(ACCEPT)


@pytest.mark.full
def test_no_loss_is_accepted_on_a_disk_that_comes_after_the_start(tmp_path):
    with node_on(tmp_path, 3) as node:
        assert node.found().stop() == 0
        third = Path(node.paths[2])
        segments = (third / "shards/segments").rename(tmp_path / "segments")
        away = third.rename(tmp_path / "away")
        node.start(ACCEPT)
        away.rename(third)
        assert "segments" in node.verb("accept-disk", "n1/d3").stderr
        segments.rename(third / "shards/segments")
        do(node, "accept-disk", "n1/d3")


@mounts
def test_certificates_in_the_home_of_root_are_used_or_stop_the_start(tmp_path):
    """As in the regular image: another user, with another home."""
    home = tmp_path / "root"
    certs = home / ".minio/certs"
    certs.mkdir(parents=True)
    public, private = certificate(tmp_path, "localhost")
    shutil.copy(public, certs / "public.crt")
    shutil.copy(private, certs / "private.key")
    (home / "hamster").touch()
    subprocess.run(["chown", "-R", "10001", home], check=True)
    command = apart(f"mount --bind {BINARY} {home}/hamster; mount --rbind {home} /root; cd /")
    command += ["setpriv", "--reuid=10001", "--regid=10001", "--clear-groups", "/root/hamster"]
    with contextlib.closing(Node(tmp_path, "n1")) as node:
        command += ["server", "/root/data", "--address", f"127.0.0.1:{node.port}"]
        env = variables({"HOME": "/root/data", "HAMSTER_ADMIN": "none", "HAMSTER_LISTEN": local()})
        for closed in certs.parent, certs, certs / "private.key":
            closed.chmod(0)
            node.spawn(command, env)
            assert node.wait_end() != 0
            assert "/root/.minio/certs" in node.log().splitlines()[-1]
            closed.chmod(0o700)
        node.spawn(command, env)
        wait_for(node.log, node.says_ready)
        trust = ssl.create_default_context(cafile=public)
        trust.check_hostname = False
        assert Client(node.port, tls=trust).request("GET", "/")[0] == 200


@pytest.mark.parametrize("has_key_file", [False, pytest.param(True, marks=pytest.mark.full)])
def test_a_new_pair_of_root_is_read_without_a_signal(tmp_path, has_key_file):
    def publish(access_key, secret):
        """As Kubernetes does it: all files change with one link."""
        folder = tmp_path / access_key
        folder.mkdir()
        (folder / "id").write_text(access_key)
        (folder / "secret").write_text(secret)
        (tmp_path / "next").symlink_to(folder)
        (tmp_path / "next").rename(tmp_path / "now")

    publish(ACCESS_KEY, SECRET_KEY)
    env = {
        "HAMSTER_ACCESS_KEY_ID_FILE": tmp_path / "now/id",
        "HAMSTER_SECRET_ACCESS_KEY_FILE": tmp_path / "now/secret",
    }
    if has_key_file:
        (tmp_path / "keys").write_text("".join(f"{name}={path}\n" for name, path in env.items()))
        env = {"HAMSTER_ROOT_KEY_FILE": tmp_path / "keys"}
    port, log = free_port(), tmp_path / "log"
    words = ["-s3", f"127.0.0.1:{port}", "-admin", "none", "-listen", local()]
    with serving(log, "-init", "-data-dir", tmp_path / "data", *words, **NO_ROOT, **env):
        publish("operator", "the next secret")
        wait_for(log.read_text, lambda: status_of(port, "operator", "the next secret") == 200)
        assert status_of(port, ACCESS_KEY, SECRET_KEY) == 403
        if has_key_file:
            (tmp_path / "keys").write_text("HAMSTER_ACCESS_KEY_ID=half-written\n")
            wait_for(log.read_text, lambda: "the old key pair of root stays" in log.read_text())
            assert status_of(port, "operator", "the next secret") == 200


@pytest.mark.full
def test_a_replaced_pair_of_root_does_not_return_when_the_node_opens_again(tmp_path):
    keys = tmp_path / "keys"
    lines = "HAMSTER_ACCESS_KEY_ID=operator\nHAMSTER_SECRET_ACCESS_KEY={}\n"
    keys.write_text(lines.format("the-first-secret"))
    with node_on(tmp_path, 3) as node:
        node.found("-root-key-file", keys)
        keys.write_text(lines.format("the-next-secret"))
        node.signal(signal.SIGHUP)
        wait_for(node.log, lambda: "key pairs of root read again" in node.log())
        keys.unlink()
        empty(node.data_dir)
        wait_for(node.log, lambda: node.log().count(" ready: ") == 2)
        assert status_of(node.port, "operator", "the-first-secret") == 403
        assert status_of(node.port, "operator", "the-next-secret") == 200
