"""What tools that were made for MinIO meet: its paths, its command line, its directories."""

import json
import os
import subprocess

import pytest
from hamster_process import BINARY, environment
from minio_style_server import ask
from ports import free_port
from s3_client import Client

from cluster import Cluster, hamster, wait_for

PROBES = ["live", "ready", "cluster", "cluster/read"]


def status_of(node, probe, method="GET"):
    return ask(node.port, "/minio/health/" + probe, method)[0]


def test_no_new_bucket_takes_over_the_paths(fresh):
    for probe in PROBES:
        assert status_of(fresh, probe) == status_of(fresh, probe, "HEAD") == 200
    assert ask(fresh.port, "/minio/health/cluster")[1]["X-Minio-Write-Quorum"] == "1"
    assert ask(fresh.port, "/minio/health/cluster/read")[1]["X-Minio-Read-Quorum"] == "1"
    assert status_of(fresh, "cluster?maintenance=true") == 412
    assert status_of(fresh, "other") == status_of(fresh, "live", "DELETE") == 404
    assert ask(fresh.port, "/minio/health/live", Host="photos.localhost")[0] == 404
    for path, advice in {
        "admin/v3/heal/photos": "hamster scrub",
        "admin/v3/set-remote-target?bucket=photos": "hamster replication add",
        "admin/v3/novelty": "hamster help",
        "admin/v3": "hamster help",
        "kms/v1/key/create": "hamster kms key create",
        "v2/metrics/cluster": "/metrics",
    }.items():
        status, _, body = ask(fresh.port, "/minio/" + path)
        assert status == 501
        assert advice in json.loads(body)["Message"], path
    assert ask(fresh.port, "/minio/admin/v3/info", "HEAD")[::2] == (501, b"")

    client = Client(fresh.port)
    assert client.request("GET", "/minio/health/live")[0] == 200
    status, _, body = client.request("PUT", "/minio")
    assert status == 400 and b"reserved" in body
    assert "reserved" in fresh.verb("bucket", "create", "minio").stderr
    assert fresh.stop() == 0
    fresh.extra += ["-buckets", "minio"]
    fresh.start()
    wait_for(fresh.log, lambda: "this name is reserved" in fresh.log())
    assert status_of(fresh, "live") == 200


def test_the_probes_follow_the_cluster(tmp_path):
    with Cluster(tmp_path) as cluster:
        n1, n2, n3 = cluster.nodes
        wait_for("n1 may stop", lambda: status_of(n1, "cluster?maintenance=true") == 200)
        assert ask(n1.port, "/minio/health/cluster")[1]["X-Minio-Write-Quorum"] == "2"
        n3.kill()
        assert status_of(n1, "cluster?maintenance=true") == 412
        n2.kill()
        wait_for("n1 is not ready", lambda: status_of(n1, "cluster") == 503)
        assert [status_of(n1, probe) for probe in PROBES] == [200, 503, 503, 503]
        assert status_of(n1, "cluster?maintenance=true") == 412


@pytest.mark.parametrize("drives", [["http://minio{1...4}/data"], ["https://a/d", "d"]])
def test_drives_of_other_machines_are_refused(tmp_path, drives):
    run = hamster("server", *drives, cwd=tmp_path)
    assert run.returncode == 2
    assert "HAMSTER_PEERS" in run.stderr
    assert not os.listdir(tmp_path)


def test_a_directory_of_minio_is_not_touched(tmp_path):
    for name in ".minio.sys", "a-bucket":
        (tmp_path / name).mkdir()
    own = ["-data-dir", tmp_path]
    here = f"127.0.0.1:{free_port()}"
    for words in (
        ["server", tmp_path, "--address", here],
        ["serve", *own, "-s3", here],
        ["init", *own],
    ):
        run = hamster(*words)
        assert run.returncode == 1
        assert ".minio.sys" in run.stderr
        assert "mc mirror" in run.stderr
        assert sorted(os.listdir(tmp_path)) == [".minio.sys", "a-bucket"]


def test_the_flags_and_variables_of_minio(tmp_path):
    port, log = free_port(), tmp_path / "log"
    variables = environment() | {
        "MINIO_ADDRESS": f"127.0.0.1:{port}",
        "MINIO_BROWSER": "off",
        "HAMSTER_LISTEN": f"127.0.0.1:{free_port()}",
        "HAMSTER_ADMIN": "none",
    }
    words = [BINARY, "server", "--quiet", "--json", "data", "-S", "certs", "--anonymous"]
    with open(log, "w") as out:
        server = subprocess.Popen(words, env=variables, cwd=tmp_path, stderr=out)
    try:
        wait_for(log.read_text, lambda: " ready: " in log.read_text())
        assert ask(port, "/minio/health/live")[0] == 200
    finally:
        server.kill()
        server.wait()
    first, second, *rest = log.read_text().splitlines()
    same = f"hamster serve -init -data-dir data -s3 127.0.0.1:{port} -console none"
    same += " -mc-admin on -log-level warn"
    assert first.startswith("{")
    assert same in first
    assert "gives no TLS" in second
    assert all(line.startswith("{") or " ready: " in line for line in rest), rest
    assert not any("MINIO_" in line for line in rest), rest


def refusal(home, *words, **more):
    run = subprocess.run(
        [BINARY, "server", *words],
        env=environment() | {"HOME": str(home)} | more,
        cwd=home,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert run.returncode != 0, run
    return run.stderr


def test_server_makes_no_store_if_a_setting_forbids_it(tmp_path):
    (tmp_path / "data").mkdir()
    (tmp_path / "conf").write_text("init = false\n")
    words = ["data", "--address", f"127.0.0.1:{free_port()}"]
    for setting in {"HAMSTER_INIT": "false"}, {"HAMSTER_CONFIG": "conf"}:
        said = refusal(tmp_path, *words, HAMSTER_ADMIN="none", HAMSTER_DATA_DIR="other", **setting)
        assert "hamster serve -data-dir data " in said
        assert not (tmp_path / "data" / "hamster.format").exists()
        assert f"serving without TLS: {tmp_path}/.minio/certs has no" in said
        assert "will ask other: set HAMSTER_DATA_DIR=data" in said
    said = refusal(tmp_path, *words, "-S", ".", HAMSTER_ADMIN="none", HAMSTER_INIT="false")
    assert "Its other files and its subdirectories are not read" in said


def test_server_says_what_to_write_instead(tmp_path):
    assert "set HAMSTER_ACCESS_LOG=true" in refusal(tmp_path, "d", "-access-log")
    assert "set HAMSTER_TRUSTED_PROXY=" in refusal(tmp_path, "d", "--trusted-proxy=127.0.0.1")
    assert "use `hamster serve`" in refusal(tmp_path, "d", "-accept-lost-segments")
    assert "name the directory" in refusal(tmp_path)
