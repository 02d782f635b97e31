"""The data directory is a folder that a Mac or a NAS shares."""

import os
import stat
from pathlib import Path

import pytest

from cluster import Node, all_there


@pytest.fixture
def node(tmp_path):
    made = Node(tmp_path, "n1")
    yield made
    made.close()


def litter(top: Path) -> None:
    for folder, _, names in list(os.walk(top)):
        Path(folder, "@eaDir").mkdir(exist_ok=True)
        for name in ".DS_Store", "Thumbs.db", "@eaDir/index", *(f"._{name}" for name in names):
            Path(folder, name).write_text("not of Hamster")


def test_files_of_file_managers_do_no_harm_in_any_folder(node):
    top = Path(node.data_dir)
    (top / "#recycle").mkdir(parents=True)
    litter(top)
    client = node.init().start().client()
    assert client.request("PUT", "/data")[0] == 200
    stored = {"/data/small": b"small", "/data/large": os.urandom(300_000)}
    for path, body in stored.items():
        assert client.request("PUT", path, body=body)[0] == 200
    node.kill()
    litter(top)
    all_there(node.start(), stored)


@pytest.mark.full
def test_the_socket_is_private_where_chmod_of_sockets_fails(node, tmp_path):
    calls, trace = "?chmod,fchmodat", tmp_path / "trace"
    node.prefix = ["strace", "-f", "--seccomp-bpf", "-o", trace, "-e", f"trace={calls}"]
    node.prefix += ["-e", f"inject={calls}:error=EINVAL"]
    assert node.init().start().verb("user", "list").returncode == 0
    assert "INJECTED" in trace.read_text()
    (socket,) = filter(Path.is_socket, Path(node.data_dir).iterdir())
    assert stat.S_IMODE(socket.stat().st_mode) == 0o600
