"""Mistakes of the first minutes: wrong addresses, and the wrong user."""

import os
import shutil
import subprocess

import pytest
from hamster_process import BINARY, DiskNode, environment
from ports import free_port

from cluster import Node, hamster, wait_for

as_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can become another user")
SERVICE = 23456  # a user that nobody is
OTHER = 23457


@pytest.fixture
def node(tmp_path):
    made = Node(tmp_path, "n1").init()
    yield made
    made.close()


def serve(node, *flags, user=None, binary=BINARY):
    return subprocess.run(
        [binary, "serve", "-data-dir", node.data_dir, *flags],
        env=environment(),
        capture_output=True,
        text=True,
        timeout=60,
        user=user,
        group=user,
        extra_groups=None if user is None else [],
        check=False,
    )


@pytest.mark.parametrize(
    "flags, said",
    [
        (["-s3", "127.0.0.1:80000"], "-s3: '127.0.0.1:80000': the highest port is 65535"),
        (["-s3", "http://n1:9000"], "-s3: 'http://n1:9000' is a URL: write only HOST:PORT"),
        (["-admin", "127.0.0.1"], "-admin: '127.0.0.1' is not HOST:PORT"),
    ],
)
def test_a_wrong_address_is_named_with_its_flag(node, flags, said):
    run = serve(node, *flags)
    assert run.returncode == 2
    assert run.stderr == f"hamster: {said}\n"


def test_an_address_that_cannot_be_had_is_named(node):
    listen = ["-listen", node.listen, "-admin", "none"]
    run = serve(node, "-s3", "192.0.2.1:9000", *listen)  # which is nobody's
    assert run.returncode == 1
    assert run.stderr.endswith(
        "the S3 address (-s3) cannot be used: this machine does not have the "
        "address 192.0.2.1:9000\n"
    )
    node.start()
    other = Node(os.path.dirname(node.data_dir), "n2").init()
    run = serve(other, "-s3", f"127.0.0.1:{node.port}", "-admin", "none")
    assert run.returncode == 1
    assert f"somebody listens on 127.0.0.1:{node.port} already" in run.stderr
    run = serve(other, "-s3", f"0.0.0.0:{node.port}", "-admin", "none")
    assert run.returncode == 1


def test_a_disk_that_is_not_mounted_is_no_new_store(tmp_path):
    """What to do about an empty directory, in the order in which it does no harm."""
    for folder in (tmp_path, tmp_path / "absent"):
        run = hamster("serve", "-data-dir", folder, "-admin", "none")
        assert run.returncode == 1
        places = [run.stderr.find(word) for word in ("mounted?", "-replaces", "`hamster init`")]
        assert places == sorted(places) and places[0] > 0, run.stderr
        assert not list(tmp_path.iterdir())


def everything_in(directory):
    return sorted(
        (path, os.lstat(path).st_uid, os.lstat(path).st_mtime_ns)
        for folder, folders, files in os.walk(directory)
        for path in (os.path.join(folder, name) for name in [*folders, *files])
    )


def give_to(user, directory):
    for path, *_ in [(directory,), *everything_in(directory)]:
        os.lchown(path, user, user)


@as_root
@pytest.mark.parametrize("disks", [1, 2])
def test_root_recovers_and_holds_the_level_as_the_owner(tmp_path, disks):
    for folder in (tmp_path, *list(tmp_path.parents)[:-2]):
        folder.chmod(folder.stat().st_mode | 0o011)
    paths = [str(tmp_path / f"d{number}") for number in range(disks)]
    with DiskNode(tmp_path, "n1", paths) as node:
        node.found().stop()
    for path in paths:
        give_to(SERVICE, path)
    recover = ["recover", "-force"]
    if disks > 1:
        shutil.rmtree(paths[0])
        os.mkdir(paths[0])  # a mount point, which is root's
        recover.append("-lost-disks")
    for command in (recover, ["hold-level", "-off"]):
        run = hamster(*command, "-data-dir", paths[0], *node.disk_flags)
        is_needless = command is recover and disks == 1
        assert "nothing to recover" in run.stderr if is_needless else run.returncode == 0, run
        assert {os.lstat(path).st_uid for path, *_ in everything_in(paths[-1])} == {SERVICE}


@as_root
def test_root_does_not_break_the_directory_of_another_user(node, tmp_path):
    for folder in (tmp_path, *list(tmp_path.parents)[:-2]):
        folder.chmod(folder.stat().st_mode | 0o011)  # others may pass
    binary = shutil.copy(BINARY, tmp_path)  # the clone may lie in root's home
    give_to(SERVICE, node.data_dir)
    before = everything_in(node.data_dir)
    run = hamster("serve", "-data-dir", node.data_dir)
    assert run.returncode == 1
    assert f"{node.data_dir} belongs to user {SERVICE}, who could not" in run.stderr
    assert everything_in(node.data_dir) == before

    # Its own user starts it; another one is told why nothing answers.
    flags = ["-s3", f"127.0.0.1:{free_port()}", "-listen", node.listen, "-admin", "none"]
    with open(node.log_path, "ab") as log:
        process = subprocess.Popen(
            [binary, "serve", "-data-dir", node.data_dir, *flags],
            env=environment(),
            stdout=log,
            stderr=log,
            user=SERVICE,
            group=SERVICE,
            extra_groups=[],
        )
    try:
        wait_for("the node is ready", lambda: " ready: " in node.log())
        command = [binary, "status", "-data-dir", node.data_dir]
        run = subprocess.run(
            command,
            user=OTHER,
            group=OTHER,
            extra_groups=[],
            env=environment(),
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        assert run.returncode == 1
        assert f"belongs to user {SERVICE}, and this is user {OTHER}" in run.stderr
        assert hamster(*command[1:]).returncode == 0  # root may ask
    finally:
        process.terminate()
        assert process.wait(timeout=60) == 0

    # Once a file is root's, its user is told which one, and how to get it back.
    segment = next(path for path, *_ in everything_in(node.data_dir) if os.path.isfile(path))
    os.chown(segment, 0, 0)
    os.chmod(segment, 0o600)
    before = everything_in(node.data_dir)
    run = serve(node, *flags, user=SERVICE, binary=binary)
    assert run.returncode == 1
    assert f"{segment} belongs to user root" in run.stderr
    assert f"chown -R {SERVICE}:{SERVICE} {node.data_dir}" in run.stderr
    assert f"on the host, run `chown -R {SERVICE}:{SERVICE}`" in run.stderr
    assert everything_in(node.data_dir) == before


@as_root
def test_disks_that_belong_to_root_are_explained(tmp_path):
    for folder in (tmp_path, *list(tmp_path.parents)[:-2]):
        folder.chmod(folder.stat().st_mode | 0o011)
    binary = shutil.copy(BINARY, tmp_path)
    paths = [str(tmp_path / name) for name in "abc"]
    for path in paths:
        os.mkdir(path, 0o755)
    with DiskNode(tmp_path, "n1", paths[:2]) as node:
        flags = [*node.flags, "-s3", f"127.0.0.1:{node.port}", "-listen", node.listen]
        flags += ["-init", "-admin", "none", "-data-dir", node.data_dir]
        become = ["setpriv", f"--reuid={SERVICE}", f"--regid={SERVICE}", "--clear-groups"]
        node.spawn([*become, binary, "serve", *flags])
        assert node.wait_end() == 1 and "Is its disk mounted?" in node.log()
        for path in node.paths:
            os.chown(path, SERVICE, SERVICE)
        node.spawn([*become, binary, "serve", *flags])
        node.wait_ready()
        assert f"may not write to {paths[2]}" in node.verb("disk", "add", paths[2]).stderr


@as_root
def test_root_makes_no_store_in_the_directory_of_another_user(tmp_path):
    home = tmp_path / "empty"
    home.mkdir()
    os.chown(home, SERVICE, SERVICE)
    run = hamster("init", "-data-dir", home)
    assert run.returncode == 1
    assert f"setpriv --reuid={SERVICE} " in run.stderr
    assert not list(home.iterdir())


def test_status_tells_a_wrong_directory_from_a_node_that_is_down(node):
    run = node.verb("status")
    assert run.returncode == 3
    assert f"no node is running on {node.data_dir}" in run.stderr
    run = hamster("status", "-data-dir", node.data_dir + "x")
    assert run.returncode == 3
    assert f"there is no directory {node.data_dir}x" in run.stderr
