"""A process that may open few files: it serves any number of segments, and clients who take all
connections leave the stores their files."""

import os
import pathlib
import re
import resource
import shutil
import socket
import struct
import time
from concurrent.futures import ThreadPoolExecutor

import hamster_process
import pytest
import xxhash
from s3_client import Client
from several_disks import check, fill, node_on, refusal
from steady_load import PatientClient

from cluster import wait_for

LIMIT = 512
OBJECTS = 50
SEGMENTS = 20_000
OBJECT_BYTES = 1000

# docs/formats/segments.md
BLOCK = 4096
HEADER_BYTES = 80
SLICE_START = b"HMR1\x01\x02"
GROUP_START = 1


@pytest.fixture
def limited(request, tmp_path, monkeypatch, real_sizes):
    """A node that is started after `ulimit` with the parameter of the test."""
    script = tmp_path / "hamster"
    script.write_text(f'#!/bin/sh\nulimit {request.param}\nexec {hamster_process.BINARY} "$@"\n')
    script.chmod(0o755)
    monkeypatch.setattr(hamster_process, "BINARY", str(script))
    with hamster_process.Hamster() as node:
        yield node


def open_files(node):
    return len(os.listdir(f"/proc/{node.process.pid}/fd"))


def connections(node):
    return node.metric("hamster_s3_connections")


def bench(node, mode, *flags):
    which = ["-size", str(OBJECT_BYTES), "-objects", str(SEGMENTS), "-requests", str(SEGMENTS)]
    run = node.cli("bench", mode, "-endpoint", node.endpoint, *which, *flags)
    assert run.returncode == 0, run.stdout + run.stderr


def moved(header, segment, offset, flags=0):
    """The header of a record as it would be at another place."""
    fields = header[:7] + struct.pack("<BIIQ", flags, segment, offset, segment) + header[24:72]
    return fields + struct.pack("<Q", xxhash.xxh3_64_intdigest(fields))


def give_each_shard_a_segment(shards):
    """As if the node had been restarted after each write. It makes a new index by itself."""
    files = {path: path.read_bytes() for path in (shards / "segments").glob("*.small")}
    for path in files:
        path.unlink()
    shutil.rmtree(shards / "index")
    segment = 0
    for old in files.values():
        at = 0
        while (at := old.find(SLICE_START, at)) >= 0:
            segment += 1
            header = old[at : at + HEADER_BYTES]
            payload = old[at + HEADER_BYTES : at + HEADER_BYTES + OBJECT_BYTES]
            blocks = [moved(old, segment, 0), moved(old, segment, BLOCK)]
            blocks.append(moved(header, segment, 2 * BLOCK, GROUP_START) + payload)
            content = b"".join(block.ljust(BLOCK, b"\0") for block in blocks)
            (shards / "segments" / f"{segment:08x}.small").write_bytes(content)
            at += HEADER_BYTES + OBJECT_BYTES
    assert segment == SEGMENTS


@pytest.mark.full
@pytest.mark.parametrize("limited", ["-n 1024"], indirect=True)
def test_far_more_segments_than_open_files(limited):
    bench(limited, "put", "-keep")
    assert limited.stop() == 0
    give_each_shard_a_segment(pathlib.Path(limited.data_dir, "shards"))
    for _ in range(2):
        limited.start()
        at_start = limited.metric("hamster_shards_segments")
        assert at_start > 2 * 1024
        bench(limited, "get", "-reuse", "-verify")
        assert Client(limited.port).request("PUT", "/hamster-bench/new", body=b"new")[0] == 200
        wait_for("compaction", lambda n=at_start: limited.metric("hamster_shards_segments") < n)
        assert limited.stop() == 0


@pytest.mark.parametrize("limited", [f"-S -n {LIMIT}"], indirect=True)
def test_a_soft_limit_is_raised(limited):
    soft, hard = resource.prlimit(limited.process.pid, resource.RLIMIT_NOFILE)
    assert soft == hard > LIMIT


@pytest.mark.parametrize("limited", [f"-n {LIMIT}"], indirect=True)
def test_connections_leave_room(limited):
    client = Client(limited.port)
    assert client.request("PUT", "/few")[0] == 200
    crowd = [socket.create_connection(("127.0.0.1", limited.port)) for _ in range(LIMIT)]
    wait_for("the crowd to be let in", lambda: connections(limited) == LIMIT * 3 // 8)
    body = os.urandom(300_000)
    for number in range(OBJECTS):
        assert client.request("PUT", f"/few/{number}", body=body)[0] == 200
    assert open_files(limited) < LIMIT * 3 // 4
    for connection in crowd:
        connection.close()
    assert limited.stop() == 0  # with all stores flushed
    limited.start()
    client = Client(limited.port)
    for number in range(OBJECTS):
        assert client.request("GET", f"/few/{number}")[2] == body


def test_too_few_descriptors_refuse_the_start(tmp_path):
    with node_on(tmp_path, 4) as node:
        node.prefix = ["prlimit", "--nofile=200"]
        said = refusal(node, "-init")
        assert "LimitNOFILE" in said
        assert not any(os.path.exists(path) for path in node.paths)
        node.prefix[1] = "--nofile=" + re.findall(r"4 disks needs (\d+) open files", said)[0]
        node.found()
        fill(node)
        check(node)
        assert "work waits" not in node.log()


@pytest.mark.full
def test_disks_that_are_not_named_count_too(tmp_path):
    with node_on(tmp_path, 4) as node:
        node.found()
        assert node.stop() == 0
        node.flags = ["-same-device"]
        node.prefix = ["prlimit", "--nofile=200"]
        assert "a node with 4 disks needs" in refusal(node)


@pytest.mark.full
@pytest.mark.parametrize("disks", [1, 4])
def test_work_waits_for_descriptors_and_no_disk_is_blamed(tmp_path, monkeypatch, disks):
    """The load fills several segments and files of the log, which the node cannot open."""
    settings = "files=4MiB,disk=1GiB,probe=100ms,hang=5s"
    monkeypatch.setitem(hamster_process.MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS", settings)
    with node_on(tmp_path, disks) as node, ThreadPoolExecutor(1) as pool:
        node.found()
        client = PatientClient([node], 0)
        assert client.request("PUT", "/box")[0] == 200
        body = os.urandom(100_000)
        padding = {"x-amz-meta-padding": "p" * 1900}

        def write():
            for n in range(2500):
                sent = body if n % 10 == 0 else b""
                assert client.request("PUT", f"/box/k{n}", None, padding, sent)[0] == 200

        limit = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (0, limit[1]))
        written = pool.submit(write)
        wait_for(node.log, lambda: "work waits for a resource" in node.log())
        time.sleep(17)  # longer than a probe or a call may take
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, limit)
        written.result()
        for n in range(0, 2500, 10):
            assert client.request("GET", f"/box/k{n}")[2] == body
        blame = "out of use|no current copy|disk_(down|failed)|stops taking writes|degraded|hangs"
        assert not re.search(blame, node.log()), node.log()
        assert node.stop() == 0
