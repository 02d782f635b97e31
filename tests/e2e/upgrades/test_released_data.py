"""Data directories that an earlier release wrote open whole, also those that a header in Latin-1 had
stopped: its release could not start on them again."""
import os
import shutil
import tarfile

import contents
import feed_contents
import key_contents
import minio_contents
import protection_contents
import pytest
import revoked_contents
import site_contents
import transfer_contents
import website_contents
from cluster import Cluster, Node, wait_for
from hamster_process import ROOT, DiskNode
from marks import only_full
from import_command import importing, job_of, s3_of
from ports import fixed_ports
from test_admin_requests import at_socket

RELEASED = os.path.join(ROOT, "tests", "released")

ARCHIVES = sorted(name for name in os.listdir(RELEASED) if name.endswith(".tar.xz"))
# `make test` opens what a node alone wrote in each format, but clusters and several disks only in the
# oldest and the newest one.
OLDEST, NEWEST = "4c1e2eb", "58a2e1e"
PORTS = [11946, 11956, 11966]  # of the three: their metadata names them
PIECE = 1 << 16


class Sparse(tarfile.TarFile):
    """Most of an archive is zeros, up to 900 MiB. They become holes: the disk has other work."""

    def makefile(self, tarinfo, targetpath):
        zeros = bytes(PIECE)
        with self.extractfile(tarinfo) as source, open(targetpath, "wb") as target:
            while piece := source.read(PIECE):
                if piece == zeros:
                    target.seek(PIECE, os.SEEK_CUR)
                else:
                    target.write(piece)
            target.truncate()


@pytest.fixture
def own_ports():
    with fixed_ports([*PORTS, feed_contents.RECEIVER_PORT]):
        yield


def check_usage(node):
    """What the release did not count is counted by now, and a quota holds against it."""
    wait_for("the usage is counted", lambda: node.json("usage")["state"] == "counted")
    usage = node.json("usage", "-owner", "root")
    for count in "objects", "versions", "delete_markers", "uploads", "bytes", "locked_bytes":
        assert usage["owners"][0][count] == sum(row[count] for row in usage["buckets"])
    for row in usage["buckets"]:
        expected = (1, len(b"firstsecond")) if row["name"] == contents.RECORDS else (0, 0)
        if row["name"] == feed_contents.AUDIT:
            expected = (0, row["bytes"])
        assert (row["delete_markers"], row["locked_bytes"]) == expected
    node.json("quota", "set", "user", "root", "-bytes", usage["owners"][0]["bytes"] + 1)
    for key, status in ("fits", 200), ("too-much", 403):
        assert node.client(60).request("PUT", f"/{contents.BUCKET}/{key}", body=b"x")[0] == status


def open_whole(archive, tmp_path, make_node=Node):
    with Sparse.open(os.path.join(RELEASED, archive)) as packed:
        packed.extractall(tmp_path)
    names = sorted(name for name in os.listdir(tmp_path) if (tmp_path / name).is_dir())
    cluster = Cluster(tmp_path, len(names))
    cluster.nodes = [make_node(tmp_path, name, port) for name, port in zip(names, PORTS)]
    try:
        for node in cluster.nodes:
            node.start("-allow-sse-c-http", wait=False)
        for node in cluster.nodes:
            node.wait_ready()
        cluster.wait_voters(len(names))
        contents.check(cluster.nodes[-1].client(60))
        if archive.split("-")[0] not in contents.WITHOUT_VERSIONS:
            contents.check_records(cluster.nodes[-1].client(60))
        if archive.split("-")[0] not in contents.WITHOUT_ENCRYPTION:
            contents.check_sealed(cluster.nodes[-1].client(60))
        if archive.split("-")[0] not in contents.WITHOUT_POLICIES:
            contents.check_shared(cluster.nodes[-1])
        if archive.split("-")[0] not in contents.WITHOUT_QUOTAS:
            contents.check_limits(cluster.nodes[-1])
        if archive.split("-")[0] not in contents.WITHOUT_SIGN_ON:
            contents.check_sign_on(cluster.nodes[-1])
        if archive.split("-")[0] not in feed_contents.WITHOUT_FEED:
            feed_contents.check(cluster.nodes[-1], tmp_path / "exported")
        if archive.split("-")[0] not in transfer_contents.WITHOUT_TRANSFER:
            transfer_contents.check(cluster.nodes[-1])
        if archive.split("-")[0] not in site_contents.WITHOUT_SITES:
            site_contents.check(cluster.nodes[-1])
        if archive.split("-")[0] not in key_contents.WITHOUT_KEY_NAMES:
            key_contents.check(cluster.nodes[-1])
        if archive.split("-")[0] not in minio_contents.WITHOUT_MINIO:
            minio_contents.check(cluster.nodes[-1])
        if archive.split("-")[0] not in website_contents.WITHOUT_WEBSITES:
            website_contents.check(cluster.nodes[-1])
        if archive.split("-")[0] not in revoked_contents.WITHOUT_REVOKED:
            revoked_contents.check(cluster.nodes[-1])
        if archive.split("-")[0] not in protection_contents.WITHOUT_PROTECTION:
            protection_contents.check(cluster.nodes[-1])
        for node in cluster.nodes:
            assert node.client().request("PUT", f"/{contents.BUCKET}/by-{node.name}", body=b"new")[0] == 200
            assert node.status()["contradictions"]["count"] == 0
        check_usage(cluster.nodes[0])
        cluster.nodes[0].json("backup-metadata", str(tmp_path / "backup"))  # only whole rows give one
        for node in cluster.nodes:
            assert "is not whole" not in node.log() and "index is damaged" not in node.log()
    finally:
        cluster.close()


@pytest.mark.xdist_group("released")
def test_names_wait_until_every_member_can_dial_them(tmp_path, own_ports):
    with Sparse.open(os.path.join(RELEASED, "6337ff7-one.tar.xz")) as packed:
        packed.extractall(tmp_path)
    (name,) = (name for name in os.listdir(tmp_path) if (tmp_path / name).is_dir())
    node, newcomer = Node(tmp_path, name, PORTS[0]), Node(tmp_path, "newcomer")
    assert node.verb("hold-level").returncode == 0
    try:
        node.start("-advertise", f"old.localhost:{PORTS[0]}")
        wait_for(node.log, lambda: "until the cluster has level 10" in node.log())
        assert node.members()[name]["address"] == node.listen
        joined = newcomer.verb("join", "-listen", f"new.localhost:{newcomer.listen_port}", "-token", node.token())
        assert joined.returncode == 1 and "needs level 10" in joined.stderr
        for words in (["events", "-follow"], ["audit"], ["settings", "set", "feed-age", "1y"]):
            assert "not upgraded yet" in node.verb(*words).stderr, words
        assert "needs level 16" in node.verb("settings", "set", "drop-first-slash", "on").stderr
        status, said = at_socket(node)("POST", "/v1/settings/set", '{"name": "drop-first-slash", "value": "on"}')
        assert status == 409, said
        assert node.status()["feed"] is None
        assert node.verb("hold-level", "-off").returncode == 0
        wait_for("its name", lambda: node.members()[name]["address"] == f"old.localhost:{PORTS[0]}")
    finally:
        node.close()


@pytest.mark.full
@pytest.mark.xdist_group("released")
def test_what_was_imported_at_level_12_is_mirrored_if_its_source_is_known(tmp_path, own_ports, fresh):
    with Sparse.open(os.path.join(RELEASED, "35b7131-one.tar.xz")) as packed:
        packed.extractall(tmp_path)
    (name,) = (name for name in os.listdir(tmp_path) if (tmp_path / name).is_dir())
    node, there, source = Node(tmp_path, name, PORTS[0]), s3_of(fresh), ("-from", fresh.endpoint)
    assert node.verb("hold-level").returncode == 0
    for bucket in "new", transfer_contents.BUCKET:  # another store has filled the second one
        there.create_bucket(Bucket=bucket)
    there.put_object(Bucket="new", Key="gone")
    try:
        node.start()
        importing(node, *source, "-bucket", "new")
        there.delete_object(Bucket="new", Key="gone")
        importing(node, *source, "-bucket", "new", codes=[4])
        assert "needs level 13" in importing(node, *source, "-mirror", codes=[1]).stderr
        assert node.verb("hold-level", "-off").returncode == 0
        wait_for("the level", lambda: node.status()["level"] > 12)
        assert job_of(node, *source, "-mirror", "-force", codes=[4])["counts"]["removed"] == 1
        assert "add -unmarked" in importing(node, "report").stdout
        assert job_of(node, *source, "-mirror", "-force", "-unmarked")["counts"]["removed"] == 2
    finally:
        node.close()


def cases_of(archives):
    quick = [name for name in archives if "-one" in name or name.startswith((OLDEST, NEWEST))]
    return quick + only_full(*(name for name in archives if name not in quick))


@pytest.mark.long
@pytest.mark.xdist_group("released")
@pytest.mark.parametrize("archive", cases_of(ARCHIVES))
def test_it_opens_whole(archive, tmp_path, own_ports):
    open_whole(archive, tmp_path)


@pytest.mark.parametrize("lost", [None, "d1"])
@pytest.mark.parametrize("archive", cases_of(sorted(os.listdir(os.path.join(RELEASED, "disks")))))
def test_the_disks_of_a_node_open_whole(archive, lost, tmp_path):
    with Sparse.open(os.path.join(RELEASED, "disks", archive)) as packed:
        packed.extractall(tmp_path)
    with DiskNode(tmp_path, "n1", sorted(map(str, tmp_path.iterdir()))) as node:
        if lost:
            shutil.rmtree(tmp_path / lost)
        node.start("-listen", node.listen)
        contents.check(node.client(60))
        contents.check_records(node.client(60))
