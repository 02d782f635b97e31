"""The commands with Compose are in tests/e2e/deployment/test_compose.py."""

import contextlib
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from console_client import Console
from image import Image
from s3_client import Client

from .engine import running
from .page import Page

pytestmark = pytest.mark.full
PODMAN = {"docker": "podman"}
IS_HEALTHY = "test $(podman inspect -f '{{.State.Health.Status}}' hamster) = healthy"
# Where the kernel keeps its controllers in cgroups of version 1, systemd 257 does not mount them.
WITH_CONTROLLERS = """#!/bin/sh
exec unshare --mount --propagation unchanged sh -ec '
    mount --make-private /sys/fs/cgroup
    mount -t tmpfs none /sys/fs/cgroup
    for one in $(grep -v "^0:\\|name=" /proc/self/cgroup | cut -d: -f2); do
        mkdir /sys/fs/cgroup/$one
        mount -t cgroup -o $one none /sys/fs/cgroup/$one
    done
    exec "$@"' sh "$@"
"""


@pytest.fixture(scope="module")
def image(tmp_path_factory):
    return Image(tmp_path_factory.mktemp("image"))


@pytest.fixture
def engine(image, tmp_path):
    with running(tmp_path / "engine") as made, made.as_client():
        made.load(image)
        yield made


def secret_of(engine):
    return engine.run(". ./.env; echo $HAMSTER_SECRET_ACCESS_KEY").strip()


def s3(secret, method, path, body=b"", key="admin"):
    with contextlib.closing(Client(9000, key, secret)) as client:
        return client.request(method, path, body=body)[::2]


def test_containers(page, engine, tmp_path):
    engine.follow(*page.section("Podman"))
    page.leave_out(*page.all("docker build"), because="needs a registry; see test_containerfile.py")
    engine.follow(page["> .env)"], page["HAMSTER_JOIN_SECRET"])
    assert engine.run("stat -c %a .env; grep -c = .env").split() == ["600", "3"]
    engine.run("sed -i /JOIN/d .env")
    secret = secret_of(engine)

    engine.follow(page["--name hamster"], replace=PODMAN)
    engine.run(IS_HEALTHY, wait_s=120)
    assert engine.run("podman exec hamster hamster status").startswith("All is well.")
    assert s3(secret, "PUT", "/photos/note", b"kept")[0] == 200
    assert Console("http://127.0.0.1:9001").send("GET", "").status == 200

    engine.run("podman kill -s STOP hamster")
    engine.run("podman healthcheck run hamster", fails=True)
    engine.switch_off()
    engine.boot()
    engine.run("podman exec hamster hamster health", wait_s=120)
    assert s3(secret, "GET", "/photos/note") == (200, b"kept")
    engine.run("podman stop hamster")
    assert engine.inspect("hamster")["State"]["ExitCode"] == 0

    page.leave_out(page["for node in"], because="tests/e2e/deployment/test_compose.py runs it")
    engine.load(Image(tmp_path / "dev", is_for_development=True))
    engine.follow(page["MINIO_DEFAULT_BUCKETS"], replace={"docker run": "docker run -d"})
    engine.run("curl -f http://127.0.0.1:9000/-/ready", wait_s=120)
    assert s3("minioadmin", "HEAD", "/photos", key="minioadmin")[0] == 200


@pytest.mark.parametrize("disks", [1, 4])
def test_data_in_folders(engine, disks):
    page = Page("containers")
    if disks == 1:
        flags = "-v /mnt/disk1/hamster:/data"
        engine.add_file_system("/mnt/disk1")
        engine.run("install -d -o 10001 -g 10001 -m 700 /mnt/disk1/hamster")
    else:
        flags = page["/disks:rslave"].text.strip()
        for number in range(1, 5):
            engine.add_file_system(f"/mnt/hamster/disk{number}")
        engine.run("chown 10001 /mnt/hamster/*")
    engine.follow(page["> .env)"], page["--name hamster"], replace={"-v hamster:/data": flags})
    engine.run(IS_HEALTHY, wait_s=120)
    assert s3(secret_of(engine), "PUT", "/photos/note", b"kept")[0] == 200
    assert engine.run("podman exec hamster hamster disk list").count(" ok ") == disks


def test_it_serves_a_load_within_the_limits_of_its_container(engine):
    if ":memory:" not in Path("/proc/self/cgroup").read_text():
        pytest.skip("the test's machine gets controllers only from cgroups of version 1")
    page, parent = Page("containers"), f"hamster-test-{uuid.uuid4().hex}"
    engine.write("/usr/local/bin/with-controllers", WITH_CONTROLLERS)
    engine.run("chmod +x /usr/local/bin/with-controllers; export PODMAN_IGNORE_CGROUPSV1_WARNING=1")
    podman = "with-controllers podman --cgroup-manager cgroupfs"
    limits = page["--pids-limit"].text.strip()
    # systemd would run the health check without the controllers.
    run = f"{podman} run {limits} --cgroup-parent /{parent} --no-healthcheck"
    try:
        engine.follow(page["> .env)"], page["--name hamster"], replace={"docker run": run})
        engine.run(f"{podman} exec hamster hamster health", wait_s=120)
        secret, body = secret_of(engine), bytes(range(256)) * (128 << 10)

        def round_trip(number):
            assert s3(secret, "PUT", f"/photos/{number}", body)[0] == 200
            assert s3(secret, "GET", f"/photos/{number}") == (200, body)

        with ThreadPoolExecutor(24) as clients:  # their bodies are more than the memory
            list(clients.map(round_trip, range(24)))
        found = engine.inspect("hamster")
        assert found["RestartCount"] == 0
        process = f"/proc/{found['State']['Pid']}"
        files = f"{process}/root/sys/fs/cgroup/{{memory/memory.limit_in_bytes,pids/pids.events}}"
        assert engine.run(f"cat {files}").split() == [str(512 << 20), "max", "0"]
        assert engine.run(f"cat {process}/task/*/comm | grep -c '^io-'") == "1\n"
    finally:
        engine.run(f"{podman} rm -f hamster")
        folders = f"find /sys/fs/cgroup -depth -type d -path '*/{parent}*' -exec rmdir {{}} +"
        engine.run(f"with-controllers {folders}", wait_s=60)
