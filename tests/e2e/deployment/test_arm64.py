"""The arm64 binary under qemu-user: its kernels are right, it shares data directories with this
machine's binary, and both make one cluster. `scripts/test arm64` builds it and runs these tests.

qemu shows what is computed. It shows neither speed nor the weaker order of memory of real hardware.
"""

import base64
import hashlib
import json
import os
import re
import shlex
import struct
import subprocess
import zlib
from pathlib import Path

import contents
import pytest
import xxhash
from arm64_binary import ARM64, assert_built
from awscrt import checksums
from bodies import MIB, content
from every_kind import EveryKind, ask
from hamster_process import BINARY, ROOT
from ports import fixed_ports
from protobuf_fields import fields_of
from released_archives import PORTS, open_whole

from cluster import Cluster, Node, all_there, hamster, wait_for

pytestmark = [pytest.mark.full, pytest.mark.arm64]

SYSROOT = Path(ROOT, "build/arm64-root")  # for the one test that links ISA-L
OLDEST = "cortex-a53"  # ARMv8.0: any newer instruction ends the process
NEWEST = "max,sve=off,pauth=off"  # these two are very slow in qemu
PATIENCE_S = 600  # a hang, not a promise
CHECKSUMS = {
    "crc32": lambda body: zlib.crc32(body).to_bytes(4),
    "crc32c": lambda body: checksums.crc32c(body).to_bytes(4),
    "crc64nvme": lambda body: checksums.crc64nvme(body).to_bytes(8),
    "sha1": lambda body: hashlib.sha1(body).digest(),
    "sha256": lambda body: hashlib.sha256(body).digest(),
}


@pytest.fixture(autouse=True)
def built():
    assert_built()


def emulated(home, cpu, **variables):
    """A program that runs the arm64 binary, to be a node's `binary`."""
    settings = [f"{name}={value}" for name, value in variables.items()]
    command = shlex.join(["env", *settings, "qemu-aarch64", "-cpu", cpu, str(ARM64)])
    program = Path(home, f"hamster-{cpu.split(',')[0]}")
    program.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    program.chmod(0o755)
    return str(program)


class AnyNode(Node):
    """Its status, which tests ask for often, comes from the native binary: that starts faster."""

    def __init__(self, home, name, listen_port=None, binary=BINARY):
        super().__init__(home, name, listen_port)
        self.binary = binary

    def status(self):
        run = hamster("status", "-json", "-data-dir", self.data_dir)
        return json.loads(run.stdout) if run.returncode == 0 else None


# ---- kernels ------------------------------------------------------------------------------------


@pytest.mark.parametrize("cpu", [OLDEST, NEWEST])
@pytest.mark.parametrize(
    ("program", "must_run"),
    [
        ("foundation/base/base_test", "Hash.LongInput"),
        ("storage/erasure/erasure_test", "Kernels.CombineAsDefinedAtAllLengthsAndAlignments"),
        ("storage/erasure/erasure_oracle_test", "Oracle."),
        (
            "foundation/crypto/crypto_test",
            "CrcKernels.FoldingEqualsTheTablesAtAllLengthsAndAlignments",
        ),
    ],
)
def test_the_unit_tests_of_the_kernels_pass(program, must_run, cpu, tmp_path):
    run = subprocess.run(
        ["qemu-aarch64", "-cpu", cpu, "-L", SYSROOT, ARM64.parent / "src" / program],
        cwd=tmp_path,
        env=os.environ | {"RC_PARAMS": "max_success=20"},
        capture_output=True,
        text=True,
        errors="replace",
        timeout=PATIENCE_S,
        check=False,
    )
    assert run.returncode == 0, run.stdout[-4000:] + run.stderr[-4000:]
    assert f"OK ] {must_run}" in run.stdout
    assert "SKIPPED" not in run.stdout


def test_it_fits_kernels_with_pages_of_16_and_64_kib():
    """jemalloc does not start if the system's pages are larger than those it was built for."""
    run = subprocess.run(
        ["qemu-aarch64", ARM64, "version"],
        env=os.environ | {"MALLOC_CONF": "stats_print:true"},
        capture_output=True,
        text=True,
        check=True,
    )
    assert re.findall(r"^Page size: (\d+)", run.stderr, re.MULTILINE) == ["65536"]
    image = ARM64.read_bytes()
    (table,), (size, count) = (
        struct.unpack_from("<Q", image, 32),
        struct.unpack_from("<HH", image, 54),
    )
    segments = [struct.unpack_from("<I44xQ", image, table + n * size) for n in range(count)]
    assert {alignment for kind, alignment in segments if kind == 1} == {65536}  # what is loaded
    assert not any(kind == 3 for kind, _ in segments), "it names a dynamic loader"


# ---- data ---------------------------------------------------------------------------------------


def put_checked_and_encrypted(client, bucket):
    """With checksums that were computed here. {path: body}"""
    stored = {}
    for size in 63, 4099, MIB + 77:
        for name, checksum in CHECKSUMS.items():
            path = f"/{bucket}/{name}-{size}"
            body = stored[path] = content(path, size)
            headers = {
                f"x-amz-checksum-{name}": base64.b64encode(checksum(body)).decode(),
                "x-amz-server-side-encryption": "AES256",
            }
            status, _, answer = client.request("PUT", path, headers=headers, body=body[::-1])
            assert status == 400 and b"BadDigest" in answer, (path, status, answer)
            answer, _ = ask(client, "PUT", path, headers=headers, body=body)
            assert headers.items() <= answer.items()
            assert answer["etag"] == f'"{hashlib.md5(body).hexdigest()}"'
    return stored


@pytest.mark.long
@pytest.mark.parametrize("founder", ["x86-64", "arm64"])
def test_a_data_directory_goes_to_the_other_processor_and_back(founder, tmp_path):
    # OpenSSL is told that there is NEON and nothing else, as on a Raspberry Pi 4.
    arm = emulated(tmp_path, OLDEST, OPENSSL_armcap=1)
    first, second = (arm, BINARY) if founder == "arm64" else (BINARY, arm)
    node = AnyNode(tmp_path, "n1", binary=first)
    try:
        client = node.init().start().client(PATIENCE_S)
        kinds = EveryKind(client, "kinds")
        ask(client, "PUT", "/checked")
        stored = put_checked_and_encrypted(client, "checked")
        answers = kinds.check(client)
        node.kill()  # the other one has to apply the log

        node.binary = second
        client = node.start().client(PATIENCE_S)
        assert kinds.check(client) == answers
        all_there(node, stored)
        kinds.finish_upload(client)
        answers = kinds.check(client)
        assert node.stop() == 0  # the other one has to read the tables

        node.binary = first
        assert kinds.check(node.start().client(PATIENCE_S)) == answers
        all_there(node, stored)
        assert node.status()["contradictions"]["count"] == 0
    finally:
        node.close()


@pytest.mark.long
@pytest.mark.parametrize("archive", ["4c1e2eb-one.tar.xz", "6337ff7-three.tar.xz"])
def test_it_opens_what_releases_wrote_on_x86_64(archive, tmp_path):
    arm = emulated(tmp_path, NEWEST)
    with fixed_ports(PORTS):
        open_whole(archive, tmp_path, lambda *place: AnyNode(*place, binary=arm))


# ---- a mixed cluster ----------------------------------------------------------------------------

UNSUMMED_TABLES = b"eq+>#"  # docs/formats/keyspace.md


def rows_of(node, file):
    """{key: value} of the node's own replica (docs/formats/checkpoints.md). Its sum is checked."""
    file.unlink(missing_ok=True)
    node.json("backup-metadata", file)
    data, at, rows = file.read_bytes(), 16, {}
    while at < len(data):
        size, kind = struct.unpack_from("<II", data, at)
        for number, row in fields_of(data[at + 8 : at + 8 + size]):
            if (kind, number) == (2, 6):
                both = dict(fields_of(row))
                rows[both[1]] = both.get(2, b"")
        at += size + 16
    own = dict(fields_of(dict(fields_of(rows.pop(b"sapplied")))[7]))
    rows = {key: value for key, value in rows.items() if not key.startswith(b"r")}
    summed = [(k, v) for k, v in rows.items() if k[0] not in UNSUMMED_TABLES]
    total = sum(xxhash.xxh3_64_intdigest(v, xxhash.xxh3_64_intdigest(k)) for k, v in summed)
    assert own[1] == (total % 2**64).to_bytes(8, "little"), node.name
    return rows


def wait_for_the_same_rows(nodes, file):
    different = set()

    def are_equal():
        first, *others = [set(rows_of(node, file).items()) for node in nodes]
        different.clear()
        different.update(key for other in others for key, _ in first ^ other)
        # Each look is a backup, which leaves a record in the feed.
        last = max(key for key, _ in first if key.startswith(b"e"))
        later = {key for key in different if key.startswith(b"e") and key > last}
        return different <= {b"sbackup", b"sfeed", *later}

    wait_for(lambda: f"the same rows on all nodes: {different}", are_equal)


@pytest.mark.long
def test_both_processors_make_one_cluster(tmp_path):
    binaries = [BINARY, emulated(tmp_path, OLDEST), emulated(tmp_path, NEWEST)]
    cluster = Cluster(tmp_path)
    cluster.nodes = [AnyNode(tmp_path, f"n{n}", binary=b) for n, b in enumerate(binaries, 1)]
    native, old, new = cluster.nodes
    try:
        native.init().start()
        old.start(token=native.token())
        new.start(token=old.token())
        cluster.wait_voters(3)
        cluster.wait_profile("2+1", PATIENCE_S)
        ask(native.client(PATIENCE_S), "PUT", "/mixed")
        # Enough of them that each node has data slices of each writer, whatever the layout.
        stored = {}
        for node in cluster.nodes:
            for n in range(8):
                path = f"/mixed/{node.name}-caf\xe9-{n}"
                stored[path] = content(path, 300_001 + n)
                ask(node.client(PATIENCE_S), "PUT", path, body=stored[path])
        contents.fill_records(old.client(PATIENCE_S))
        cluster.wait_redundant(PATIENCE_S)
        wait_for_the_same_rows(cluster.nodes, tmp_path / "rows")

        for down in cluster.nodes:
            # A node whose rows differ gets new ones, and would look right afterwards.
            assert "not what most others have" not in down.log()
            assert down.stop() == 0
            cluster.wait_voters(2)
            for node in cluster.running():
                all_there(node, stored)
            down.start()
            cluster.wait_voters(3)
        contents.check_records(new.client(PATIENCE_S))
        wait_for_the_same_rows(cluster.nodes, tmp_path / "rows")
        for node in cluster.nodes:
            assert "not what most others have" not in node.log()
            assert node.status()["contradictions"]["count"] == 0
    finally:
        cluster.close()
