"""`serve -init`: one command makes a store, its buckets, and tells systemd when it serves."""

import json
import os
import socket
import subprocess

import pytest

from cluster import Node


@pytest.fixture
def node(tmp_path):
    made = Node(tmp_path, "n1")
    made.flags = ["-init", "-listen", made.listen]
    yield made
    made.close()


def test_init_makes_a_store_once_and_buckets_that_are_missing(node):
    node.start("-buckets", "photos,logs")
    client = node.client()
    assert client.request("PUT", "/photos/cat", body=b"meow")[0] == 200
    assert client.request("DELETE", "/logs")[0] == 204
    assert "made a new store" in node.log()
    node.kill()
    node.start("-buckets", "photos, logs,more")
    client = node.client()
    assert client.request("GET", "/photos/cat")[::2] == (200, b"meow")
    assert [client.request("HEAD", path)[0] for path in ("/logs", "/more")] == [200, 200]
    assert "made a new store" not in node.log()


def test_init_touches_no_directory_that_has_something(node):
    node.start().stop()
    for name in "hamster.format", "spare/hamster.format":
        os.remove(os.path.join(node.data_dir, name))
    before = sorted(os.listdir(node.data_dir))
    assert node.start(wait=False).wait_end() == 1
    assert "hamster.format is damaged (it is missing)" in node.log()
    assert sorted(os.listdir(node.data_dir)) == before

    node.data_dir += "-other"
    os.makedirs(os.path.join(node.data_dir, "holiday"))
    assert node.start(wait=False).wait_end() == 1
    assert "it holds holiday" in node.log()
    assert os.listdir(node.data_dir) == ["holiday"]


def test_systemd_hears_ready_when_clients_are_served(node):
    name = f"hamster-test-{node.port}"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind("\0" + name)
        systemd.settimeout(60)
        node.prefix = ["env", f"NOTIFY_SOCKET=@{name}"]
        node.start("-buckets", "photos", wait=False)
        assert systemd.recv(4096).startswith(b"READY=1\nSTATUS=hamster ")
        assert node.client().request("HEAD", "/photos")[0] == 200
        assert node.stop() == 0
        assert systemd.recv(4096).startswith(b"STOPPING=1\n")


@pytest.mark.skipif(os.geteuid() != 0, reason="a network namespace needs root")
def test_a_port_alone_is_all_addresses_and_a_name_is_looked_up(node, tmp_path):
    hosts = tmp_path / "hosts"
    hosts.write_text("127.0.1.1 store\n192.0.2.9 store\n192.0.2.7 store\n")
    own_network = (
        f"ip link set lo up && ip address add 192.0.2.7/32 dev lo && "
        f'mount --bind {hosts} /etc/hosts && exec "$@"'
    )
    words = ["-data-dir", node.data_dir, "-init", "-s3", ":9000", "-admin", "store:10000"]
    words += ["-listen", ":7946", "-advertise", "store:7946", "-access-log"]
    namespaces = ["unshare", "--net", "--mount", "sh", "-c", own_network, "-"]
    node.spawn([*namespaces, node.binary, "serve", *words])
    node.wait_ready()

    def get(url):
        curl = ["curl", "-gs", "--noproxy", "*", "-o", os.devnull, "-w", "%{http_code}", url]
        inside = ["nsenter", f"--target={node.process.pid}", "--net"]
        return subprocess.run([*inside, *curl], capture_output=True, text=True, check=False).stdout

    assert get("http://192.0.2.7:9000/") == get("http://127.0.0.1:9000/") == "403"
    assert "::ffff:" not in node.log()
    assert get("http://192.0.2.7:10000/healthz") == "200"
    assert get("http://127.0.0.1:10000/healthz") == "000"
    assert "store:7946" in json.dumps(node.members())
