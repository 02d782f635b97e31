"""Data directories that an earlier release wrote open whole, also those that a header in Latin-1 had
stopped: its release could not start on them again."""
import os
import shutil

import contents
import feed_contents
import pytest
import transfer_contents
from cluster import Node, wait_for
from hamster_process import DiskNode
from marks import only_full
from import_command import importing, job_of, s3_of
from ports import fixed_ports
from admin_api import at_socket
from released_archives import NEWEST, OLDEST, PORTS, RELEASED, Sparse, open_whole

ARCHIVES = sorted(name for name in os.listdir(RELEASED) if name.endswith(".tar.xz"))


@pytest.fixture
def own_ports():
    with fixed_ports([*PORTS, feed_contents.RECEIVER_PORT]):
        yield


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


@pytest.mark.quick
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
