"""A power cut brings back neither a used -accept-lost-segments nor the grants of a deleted user."""

import random
import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from admin_callers import ACCOUNT, shared_with
from faulty_disk import ClusterOnDisks, cut_power, needs_faulty_disks
from paired_sites import client_at, said
from several_disks import ACCEPT, empty

from cluster import wait_for

pytestmark = [needs_faulty_disks, pytest.mark.full]


@pytest.fixture
def lone(tmp_path):
    """A node, its disk, and what cuts their power."""
    dice = random.Random(1)
    with ClusterOnDisks(tmp_path, ["ext4"]) as one:
        yield one.nodes[0], one.disks[0], lambda: cut_power(one.disks, one.nodes, dice)


def test_an_accepted_loss(lone):
    def lose_an_object():
        client_at(node).put_object(Bucket="box", Key="a", Body=random.randbytes(100_000))
        assert node.stop() == 0
        empty(node.data_dir + "/shards/segments")
        disk.sync()

    node, disk, cut = lone
    client_at(node).create_bucket(Bucket="box")
    lose_an_object()
    node.start(ACCEPT)
    cut()
    assert "has no effect" in node.start(ACCEPT).log()
    lose_an_object()
    assert node.start(ACCEPT, wait=False).wait_end() == 1
    assert node.start(wait=False).wait_end() == 1
    cut()

    # The flag counts again, and is used up before the first client can come.
    with socket.create_server((node.host, node.port)):
        assert node.start(ACCEPT, wait=False).wait_end() == 1
    assert "as told" in node.log()
    cut()
    assert "has no effect" in node.start(ACCEPT).log()


def test_old_grants(lone):
    def grants():
        s3 = client_at(node)
        return sum(arn in s3.get_bucket_policy(Bucket=one)["Policy"] for one in buckets)

    def exists():
        return bool(client_at(node, service="iam").list_users()["Users"])

    node, disk, cut = lone
    said(node, "user create web")
    s3, arn = client_at(node), f"{ACCOUNT}user/web"
    buckets = [shared_with(s3, arn) for _ in range(40)]
    said(node, "user delete web")
    disk.be_hard_disk()
    with ThreadPoolExecutor() as pool:
        pool.submit(node.verb, "user", "create", "web")
        wait_for("the first ending", lambda: "does not get" in node.log(), every_s=0.005)
        cut()
    disk.mend()
    node.start()
    assert grants() < len(buckets)
    if not exists():
        said(node, "user create web")
        cut()
        node.start()
    assert exists() and grants() == 0
