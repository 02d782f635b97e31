"""The files of deploy/compose: what Docker Compose makes of them, and the image with just that."""

import contextlib
import http.client
import json
import random
import shutil

import pytest
from compose import SECRETS, Project, config, resolved
from console_client import Console
from image import version
from s3_client import Client

from cluster import LIMIT_S, wait_for

pytestmark = pytest.mark.full
FOLDERS = ["one-node", "several-disks", "three-nodes"]
BODY = random.Random(1).randbytes(2_000_000)


@pytest.mark.parametrize("folder", FOLDERS)
def test_no_secret_has_a_default(folder):
    for name in SECRETS:
        run = config(folder, SECRETS | {name: ""})
        if folder == "three-nodes" or name != "HAMSTER_JOIN_SECRET":
            assert run.returncode != 0 and name in run.stderr and ".env" in run.stderr


@pytest.mark.parametrize("folder", FOLDERS)
def test_services_are_confined(folder):
    for name, service in resolved(folder)["services"].items():
        assert {port["host_ip"] for port in service.get("ports", [])} <= {"127.0.0.1"}
        assert (service["read_only"], service["cap_drop"]) == (True, ["ALL"])
        assert service["stop_grace_period"] == "1m0s"
        if name != "proxy":
            assert (service["image"], service["pull_policy"]) == (f"hamster:{version()}", "never")


@pytest.fixture
def project(request, image, tmp_path, monkeypatch):
    """http.client is on the machine of the containers."""
    with Project(tmp_path, image, request.param, HAMSTER_BUCKETS="photos,backups") as made:

        def connect(connection):
            connection.sock = made.connect(connection.host, connection.port, connection.timeout)

        monkeypatch.setattr(http.client.HTTPConnection, "connect", connect)
        yield made


def s3(method, path, body=b""):
    with contextlib.closing(Client(9000)) as client:
        return client.request(method, path, body=body)[::2]


def wait_served(project):
    project.wait_healthy()

    def answers():
        with contextlib.suppress(OSError):
            ports = [Console(f"http://127.0.0.1:{port}") for port in (9000, 9001)]
            return all(port.send("GET", "-/ready").status == 200 for port in ports)
        return False

    wait_for("the published ports answer", answers)


def first_steps(project, node):
    wait_served(project)
    assert s3("PUT", "/photos/cat", BODY)[0] == 200
    assert s3("HEAD", "/backups")[0] == 200
    console = Console("http://127.0.0.1:9001").sign_in()
    assert console.s3("GET", "photos", "cat").body == BODY
    assert console.send("GET", "metrics").status == 404
    for words in "status", "user create alice", "config check":
        run = project.containers[node].execute("hamster", *words.split())
        assert run.returncode == 0, run.stderr
    for container in project.containers.values():
        assert not any(secret in container.log() for secret in list(SECRETS.values())[1:])


@pytest.mark.parametrize("project", ["one-node"], indirect=True)
def test_one_node(project):
    project.up()
    first_steps(project, "hamster")
    project.down()
    project.up()
    wait_served(project)
    assert s3("GET", "/photos/cat") == (200, BODY)

    # As the manual says of a disk that is not mounted.
    project.down()
    shutil.rmtree(project.volume("data"))
    project.services["hamster"]["environment"]["HAMSTER_INIT"] = "false"
    project.up()
    assert project.containers["hamster"].process.wait(LIMIT_S) != 0
    assert project.containers["hamster"].execute("hamster", "health").returncode == 1


@pytest.mark.parametrize("project", ["several-disks"], indirect=True)
def test_several_disks(project):
    disks = [project.image.volume(project.volume("hamster") / f"disk{n}") for n in range(1, 5)]
    project.up()  # as if none were mounted
    refused = project.containers.pop("hamster")
    assert refused.process.wait(LIMIT_S) != 0 and "-same-device" in refused.log()
    refused.network.close()
    assert not any(any(disk.iterdir()) for disk in disks)

    service = project.services["hamster"]
    service["environment"]["HAMSTER_SAME_DEVICE"] = "true"
    service["volumes"].append({"source": "shm", "target": "/dev/shm"})  # engines bring one
    project.up()
    first_steps(project, "hamster")
    project.down()
    shutil.rmtree(disks[0])
    project.image.volume(disks[0])
    project.up()
    wait_served(project)
    assert s3("GET", "/photos/cat") == (200, BODY)
    listed = project.containers["hamster"].execute("hamster", "disk", "list")
    assert "/disks/disk1" in listed.stdout, listed.stderr
    assert not any(disks[0].iterdir())


def wait_can_stop(project, node):
    def ask():
        return project.containers[node].execute("hamster", "can-stop", "-node", node)

    wait_for(lambda: ask().stdout, lambda: ask().returncode == 0, 3 * LIMIT_S, every_s=1)


def members(project):
    run = project.containers["n2"].execute("hamster", "status", "-json")
    return json.loads(run.stdout or "{}").get("cluster", {}).get("members", [])


@pytest.mark.long
@pytest.mark.parametrize("project", ["three-nodes"], indirect=True)
def test_three_nodes(project):
    project.up("n3", "proxy", "n2", "n1")
    first_steps(project, "n1")
    assert {(m["node"], m["host"]) for m in members(project)} == {
        (name, "compose") for name in ("n1", "n2", "n3")
    }
    past_the_proxy = Console(f"http://{project.containers['n1'].address}:9001")
    assert past_the_proxy.send("GET", "").status == 403

    # The upgrade of the manual. In the end the proxy knows none of the addresses it began with.
    for node in "n1", "n2", "n3":
        wait_can_stop(project, node)
        project.down(node)
        wait_for("the others serve", lambda: s3("GET", "/photos/cat") == (200, BODY))
        assert s3("PUT", f"/photos/without-{node}", BODY)[0] == 200
        project.up(node)
        project.wait_healthy()

    wait_can_stop(project, "n1")
    project.down()
    shutil.rmtree(project.volume("n1"))
    project.up()
    wait_served(project)
    wait_for(
        lambda: members(project),
        lambda: sorted(m["node"] for m in members(project)) == ["n1", "n2", "n3"],
        3 * LIMIT_S,
        every_s=1,
    )
    wait_can_stop(project, "n2")
    project.down("n2")
    for key in "cat", "without-n1", "without-n2", "without-n3":
        assert s3("GET", f"/photos/{key}") == (200, BODY)
