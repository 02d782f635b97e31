"""What becomes of objects while disks of a node are out of use, and afterwards."""

import base64
import contextlib
import hashlib
import os
import re
import select
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from bodies import content
from hamster_process import DiskNode, hamster, wait_for
from master_keys import give_master_key
from own_disk import can_make_disks, frozen, own_disk
from several_disks import BODIES, check, do, empty, fill, node_on, wait_until


def upload_locked(node: DiskNode, path: str, parts: list[bytes]) -> None:
    client = node.client()
    hold = {"x-amz-object-lock-legal-hold": "ON"}
    begun = client.request("POST", path, query={"uploads": ""}, headers=hold)[2].decode()
    upload = {"uploadId": re.findall("<UploadId>(.*)</UploadId>", begun)[0]}
    listed = ""
    for number, part in enumerate(parts, 1):
        digest = {"content-md5": base64.b64encode(hashlib.md5(part).digest()).decode()}
        query = upload | {"partNumber": str(number)}
        etag = client.request("PUT", path, query=query, headers=digest, body=part)[1]["etag"]
        listed += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
    body = f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode()
    assert client.request("POST", path, query=upload, body=body)[0] == 200


def test_locked_and_encrypted_parts_are_widened(tmp_path: Path) -> None:
    parts = [content("first", 5 << 20), content("second", 300_000)]
    with node_on(tmp_path, 3) as node:
        give_master_key(node.found())
        do(node, "encrypt")
        locks = {"x-amz-bucket-object-lock-enabled": "true"}
        assert node.client().request("PUT", "/box", headers=locks)[0] == 200
        assert node.stop() == 0
        os.rename(node.paths[2], tmp_path / "away")
        upload_locked(node.start(), "/box/a", parts)
        assert (
            node.client().request("PUT", "/box/b", headers={"x-amz-copy-source": "box/a"})[0] == 200
        )
        do(node, "backup-metadata", str(tmp_path / "backup"))
        assert "not everything was read" in node.verb("scrub").stderr
        assert node.stop() == 0
        os.rename(tmp_path / "away", node.paths[2])
        node.start()
        wait_for("both are wide", lambda: node.metric("hamster_reencoded_blobs_total") >= 2)
        wait_for("the alarm", lambda: "backup_outdated" in node.verb("status", "-json").stdout)
        assert node.stop() == 0
        empty(node.data_dir)
        client = node.start().client()
        for path in "/box/a", "/box/b":
            assert client.request("GET", path)[2] == b"".join(parts)
        assert client.request("HEAD", "/box/a")[1]["x-amz-object-lock-legal-hold"] == "ON"


@pytest.mark.long
def test_objects_are_lost_only_when_their_disks_are_given_up(tmp_path: Path) -> None:
    with node_on(tmp_path, 4) as node:
        fill(node.found())
        for disk in 3, 4:
            empty(node.paths[disk - 1])
            wait_until(node, f"d{disk}", "health", "failed", "missing")
        lost = [path for path in BODIES if node.client().request("GET", path)[0] != 200]
        version = ["-bucket", "box", "-key", lost[0].split("/")[2], "-version-id", "null"]
        refusal = node.verb("accept-loss", "-force", *version).stderr
        assert "replace or drain it, then `hamster disk remove n1/d" in refusal
        for disk in 3, 4:
            empty(node.paths[disk - 1])
            do(node, "disk", "replace", f"d{disk}", "-no-wait")
        for disk in 3, 4:
            do(node, "disk", "remove", f"d{disk}", "-lost", "-force")
        do(node, "accept-loss", "-force", *version)
        for path in lost:
            (tmp_path / "copy").write_bytes(content(path, BODIES[path]))
            version[3] = path.split("/")[2]
            do(node, "put-back", str(tmp_path / "copy"), *version)
        check(node)
        wait_for("all is well", lambda: "All is well" in node.verb("status").stdout)


@pytest.mark.long
def test_a_scrub_without_a_leader_names_the_disk_that_it_has_not_read(tmp_path: Path) -> None:
    with node_on(tmp_path, 4) as n1, node_on(tmp_path, 1, "n2") as n2:
        fill(n1.found())
        n2.start("-accept-less-redundancy", token=n1.token())
        wait_for("n2 votes", lambda: "voter" in n1.verb("status").stdout)
        empty(n1.paths[3])
        wait_until(n1, "d4", "health", "failed", "missing")
        n2.kill()
        wait_for("no leader", lambda: not n1.members())
        run = n1.verb("scrub")
        assert run.returncode == 1 and "disks are down: n1/d4" in run.stderr, run.stdout


def relay(client: socket.socket, node: DiskNode) -> bytes:
    """Passes one connection on to the control socket. Returns what the client has sent."""
    sent = b""
    with client, socket.socket(socket.AF_UNIX) as server, contextlib.chdir(node.data_dir):
        server.connect("admin.sock")
        while True:
            source = select.select([client, server], [], [])[0][0]
            if not (data := source.recv(65536)):
                return sent
            (server if source is client else client).sendall(data)
            sent += data if source is client else b""


@pytest.mark.long
def test_a_scrub_reads_a_disk_that_opens_just_after_its_pass(tmp_path: Path) -> None:
    with (
        node_on(tmp_path, 3) as node,
        socket.socket(socket.AF_UNIX) as door,
        ThreadPoolExecutor() as pool,
    ):
        fill(node.found())
        assert node.stop() == 0
        os.rename(node.paths[2], tmp_path / "away")
        node.start()
        wait_for("the pass of the start", lambda: node.status()["scrub_passes"] == 1)
        with contextlib.chdir(tmp_path):
            door.bind("admin.sock")
        door.listen()
        run = pool.submit(hamster, "scrub", "-data-dir", str(tmp_path), limit_s=120)
        door.settimeout(60)
        while b"/v1/scrub" not in relay(door.accept()[0], node):
            pass
        wait_for("the pass", lambda: node.status()["scrub_passes"] == 2)
        os.rename(tmp_path / "away", node.paths[2])
        wait_until(node, "d3", "health", "ok")
        while not run.done():
            if select.select([door], [], [], 0.1)[0]:
                relay(door.accept()[0], node)
        assert "Everything was read" in run.result().stdout, run.result().stderr
        assert node.status()["scrub_passes"] == 3


@pytest.mark.long
def test_a_profile_that_waits_for_a_disk_says_so(tmp_path: Path) -> None:
    with node_on(tmp_path, 2) as n1, node_on(tmp_path, 1, "n2") as n2:
        assert "New objects are stored as 1+1" in do(n1.found(), "set-profile", "1+1")
        do(n2, "join", "-token", n1.token(), "-listen", n2.listen, "-accept-less-redundancy")
        assert "not in use yet: new objects are still stored as 1+1" in do(n1, "set-profile", "2+1")


def fills_last_disk(through: DiskNode, node: DiskNode) -> bool:
    fill(through)
    return bool(node.disks()["d5"]["stored_bytes"])


@pytest.mark.full
@pytest.mark.long
@pytest.mark.skipif(not can_make_disks(), reason="needs root and a loop device")
def test_a_disk_that_hangs_does_not_make_its_node_count_as_down(tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        n1, n2 = node_on(tmp_path, 1), node_on(tmp_path, 5, "n2")
        for path in n1.paths + n2.paths:
            stack.enter_context(own_disk(path, "512M"))
        stack.enter_context(n1).found()
        stack.enter_context(n2).start("-accept-less-redundancy", token=n1.token())
        wait_for("n2 has slots", lambda: n2.disks().get("d5", {}).get("slots"))
        wait_for("n2 takes shards", lambda: fills_last_disk(n1, n2))
        client = n1.client()
        # The slices that wait for the disk time out before it is taken out of use.
        with frozen(n2.paths[-1]):
            while "is out of use" not in n2.log():
                assert client.request("PUT", "/box/a", body=b"small")[0] == 200
                time.sleep(0.05)  # any answer of n2 would show that it is up
