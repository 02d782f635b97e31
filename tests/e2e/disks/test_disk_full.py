"""A full disk: a lone node answers writes with 507, reads and deletes go on, and space returned is
space used. In a cluster the other nodes take what a full one does not."""
import base64
import collections
import contextlib
import glob
import hashlib
import os
import shutil
import subprocess
import time

import pytest
from bodies import content, put_multipart
from cluster import Cluster, Node, all_there, wait_for
from hamster_process import DiskNode, Hamster
from master_keys import allow_encrypt
from s3_client import Client
from full_disks import leave_free
from versioned_buckets import Bucket

MIB = 1 << 20

pytestmark = pytest.mark.usefixtures("real_sizes")


@pytest.fixture
def small_disk(tmp_path, request):
    """A disk of 1 GiB, or of the size that the test gives."""
    if os.geteuid() != 0:
        pytest.skip("mounting a tmpfs needs root")
    mount = tmp_path / "disk"
    mount.mkdir()
    size = f"size={getattr(request, 'param', '1g')}"
    subprocess.run(["mount", "-t", "tmpfs", "-o", size, "tmpfs", str(mount)], check=True)
    yield str(mount)
    subprocess.run(["umount", "-l", str(mount)], check=True)


def fill(client, size, limit=4000):
    """Puts until refused; the number stored and the answer that refused."""
    data = os.urandom(size)
    for number in range(limit):
        status, _, body = client.request("PUT", f"/full/{size}/{number}", body=data)
        if status != 200:
            return data, number, status, body
    raise AssertionError("the disk never filled up")


def test_full_disk(small_disk):
    with Hamster(data_dir=os.path.join(small_disk, "data")) as node:
        client = Client(node.port)
        assert client.request("PUT", "/full")[0] == 200
        data, stored, status, body = fill(client, 8 * MIB)
        assert status == 507 and b"InsufficientStorage" in body, (status, body)
        assert stored > 10
        # Small ones are refused as well in the end, never half done.
        small, small_stored, status, body = fill(client, 4096, limit=200_000)
        assert status == 507, (status, body)

        assert client.request("GET", f"/full/{8 * MIB}/0")[2] == data
        status, _, body = client.request("GET", "/full", {"list-type": "2", "max-keys": "5"})
        assert status == 200 and b"<KeyCount>5</KeyCount>" in body

        # A restart on the full disk works, and everything stored is still there.
        node.kill()
        node.start()
        client = Client(node.port)
        assert client.request("GET", f"/full/{8 * MIB}/{stored - 1}")[2] == data
        for number in range(stored):
            assert client.request("DELETE", f"/full/{8 * MIB}/{number}")[0] == 204
        for number in range(small_stored):
            assert client.request("GET", f"/full/4096/{number}")[2] == small
        # Space returns by itself; bounded by tries, each waiting for the node's own rounds.
        import time
        for _ in range(600):
            status, _, _ = client.request("PUT", "/full/again", body=data)
            if status == 200:
                break
            time.sleep(0.5)
        assert status == 200
        assert client.request("GET", "/full/again")[2] == data


@pytest.mark.parametrize("small_disk", ["400m"], indirect=True)
def test_a_protected_bucket_is_restored_and_its_junk_erased_on_a_full_disk(small_disk):
    with Hamster(data_dir=os.path.join(small_disk, "data")) as node:
        bucket = Bucket(node, "full", versioning=None)
        node.json("protect", "full", "-days", 30)
        good = os.urandom(MIB)
        bucket.put("good", good)
        then, began = bucket.moment(), bucket.moment()
        bucket.put("good", b"bad")
        for size in 8 * MIB, MIB // 4, 4096:
            _, _, status, body = fill(bucket.client, size, limit=200_000)
            assert status == 507, (status, body)

        assert node.json("restore", "full", "-to", then, "-force")["exact"]
        assert list(bucket.objects()) == ["good"]
        assert node.json("erase", "full", "-from", began, "-force")["bytes"] > 8 * MIB
        again = os.urandom(8 * MIB)
        wait_for("space comes back", lambda: node.client(60).request("PUT", "/full/again", body=again)[0] == 200, 300)
        assert bucket.ask("GET", "good")[1] == good


def write_for(cluster, seconds):
    """Bodies through every node in turn; what is stored, and how often each status was answered."""
    answers, stored = collections.Counter(), {}
    clients = [node.client(60) for node in cluster.nodes]
    end = time.monotonic() + seconds
    while time.monotonic() < end or len(stored) < 30:
        number = sum(answers.values())
        path, body = f"/full/{number}", os.urandom(MIB if number % 2 else 50_000)
        status, _, answer = clients[number // 2 % len(clients)].request("PUT", path, body=body)
        answers[status] += 1
        if status == 200:
            stored[path] = body
        assert status in (200, 503), (number, status, answer, answers)
        time.sleep(0.1)
    return stored, answers


@pytest.mark.full
@pytest.mark.long
@pytest.mark.parametrize("small_disk", ["400m"], indirect=True)
def test_one_full_node_of_three(small_disk, tmp_path):
    with Cluster(tmp_path / "nodes", 2) as cluster:
        full = Node(cluster.home, "n3", data_dir=os.path.join(small_disk, "data"))
        cluster.nodes.append(full)
        full.start(token=cluster.any().token())
        cluster.wait_voters(3)
        cluster.wait_profile("2+1")
        n1 = cluster.node("n1")
        assert n1.client().request("PUT", "/full")[0] == 200
        wait_for("nothing is in the air", lambda: n1.verb("can-stop", "-self", "-dry-run").returncode == 0)

        ballast = leave_free(small_disk, 40 * MIB)
        stored, answers = write_for(cluster, 25)
        print("answers", dict(answers))
        assert answers[503] <= 3, "each node finds out once at most"
        put_multipart(full.client(60), "/full/parts", "parts", 11 * MIB)
        stored["/full/parts"] = content("parts", 11 * MIB)

        run = n1.verb("can-stop", "-node", "n1")
        assert run.returncode == 1 and "n3 accepts no new data: its disk is full" in run.stdout, run
        run = n1.verb("can-stop", "-node", "n3")
        assert run.returncode == 0, run
        full.kill()
        all_there(n1, stored)

        os.unlink(ballast)
        full.start()
        wait_for("there is space again", lambda: n1.verb("can-stop", "-node", "n1").returncode == 0)
        cluster.wait_redundant()
        all_there(full, stored)


@pytest.mark.full
@pytest.mark.parametrize("small_disk", ["500m"], indirect=True)
def test_new_nodes_relieve_a_full_one(small_disk, tmp_path):
    with contextlib.closing(Cluster(tmp_path / "nodes")) as cluster:
        founder = Node(cluster.home, "n1", data_dir=os.path.join(small_disk, "data"))
        cluster.nodes.append(founder)
        cluster.made = 1
        founder.init().start()
        client = founder.client(60)
        assert client.request("PUT", "/full")[0] == 200
        data, count, status, _ = fill(client, 8 * MIB)
        assert status == 507 and count > 10
        stored = {f"/full/{8 * MIB}/{number}": data for number in range(count)}
        free = shutil.disk_usage(small_disk).free
        cluster.grow()
        cluster.grow()
        cluster.wait_voters(3)
        cluster.wait_profile("2+1", limit_s=300)

        def has_no_bare_objects():
            layout = cluster.layout()
            return layout and not any(of["profile"].endswith("+0") for of in layout["stored"])

        wait_for("all objects have redundancy", has_no_bare_objects, limit_s=300)
        cluster.wait_redundant(limit_s=300)
        # The old copies go only some seconds after the new ones are there.
        wait_for("space comes back", lambda: shutil.disk_usage(small_disk).free > free + 64 * MIB, limit_s=300)
        assert client.request("PUT", "/full/again", body=data)[0] == 200
        founder.kill()
        cluster.members()  # it may have led, and a read waits only 5 s for the next leader
        all_there(cluster.any(), stored | {"/full/again": data})


@pytest.mark.full
@pytest.mark.parametrize("size", [1, 3])
@pytest.mark.parametrize("small_disk", ["400m"], indirect=True)
def test_unpacking_to_encrypt_leaves_room_for_clients(small_disk, tmp_path, size):
    """Only the last node has the small disk: the others write to it too."""
    class OneSmall(Cluster):
        def new_node(self, name=None):
            node = super().new_node(name)
            if self.made == size:
                node.data_dir = os.path.join(small_disk, "data")
            return node

    with OneSmall(tmp_path, size=size) as cluster:
        if size > 1:
            cluster.wait_profile("2+1")
        allow_encrypt(*cluster.nodes)
        node = cluster.nodes[0]
        node.json("compress", "on")
        assert node.client(60).request("PUT", "/logs")[0] == 200
        body = b"one line" * MIB
        stored = {f"/logs/{number}": body for number in range(40 if size == 1 else 80)}
        for path in stored:
            assert node.client(60).request("PUT", path, body=body)[0] == 200
        node.json("encrypt", "-existing", "-no-wait")
        wait_for("the limit", lambda: shutil.disk_usage(small_disk).free < 125 * MIB, 300)
        wait_for("the pause", lambda: "encrypting pauses" in node.verb("jobs").stdout)
        for number in range(10):  # while the nodes look at the space twice more
            assert node.client(60).request("PUT", f"/logs/new{number}", body=bytes(MIB))[0] == 200
            time.sleep(1)
        assert node.json("usage")["compressed"]["bodies"] > 0
        subprocess.run(["mount", "-o", "remount,size=2g", small_disk], check=True)
        assert node.verb("encrypt", "-existing").returncode == 0
        assert "the disk is full" not in cluster.nodes[-1].log()
        all_there(node, stored)


@pytest.fixture
def four_small_disks(tmp_path):
    if os.geteuid() != 0:
        pytest.skip("mounting a tmpfs needs root")
    paths = [str(tmp_path / f"d{number}") for number in range(4)]
    with contextlib.ExitStack() as mounts:
        for path in paths:
            os.mkdir(path)
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=512m", "tmpfs", path], check=True)
            mounts.callback(subprocess.run, ["umount", "-l", path], check=True)
        yield paths


def checkpoint_bytes(disk):
    return max(map(os.path.getsize, glob.glob(f"{disk}/checkpoints/*.checkpoint")), default=0)


@pytest.mark.full
@pytest.mark.parametrize("with_one_disk", [[], ["n2", "n3"]], ids=["alone", "mixed"])
def test_encrypting_leaves_the_room_that_disks_keep_for_metadata(four_small_disks, tmp_path, with_one_disk):
    with DiskNode(tmp_path, "n1", four_small_disks) as node, contextlib.ExitStack() as stack:
        client = node.found().client(60)
        nodes = [node]
        for name in with_one_disk:
            nodes.append(stack.enter_context(DiskNode(tmp_path, name, [str(tmp_path / name)])))
            nodes[-1].start("-host", name, token=node.token())
        allow_encrypt(*nodes)
        for number in range(400):
            origins = "".join(f"<AllowedOrigin>{os.urandom(100).hex()}</AllowedOrigin>" for _ in range(25))
            rule = f"<CORSRule><AllowedMethod>GET</AllowedMethod>{origins}</CORSRule>"
            cors = f"<CORSConfiguration>{rule * 10}</CORSConfiguration>".encode()
            md5 = {"content-md5": base64.b64encode(hashlib.md5(cors).digest()).decode()}
            assert client.request("PUT", f"/bucket{number}")[0] == 200
            assert client.request("PUT", f"/bucket{number}", {"cors": ""}, body=cors, headers=md5)[0] == 200
        wait_for("a large checkpoint", lambda: max(map(checkpoint_bytes, node.paths)) > 10 * MIB)
        stored = {f"/bucket0/{number}": os.urandom(2 * MIB) for number in range(24)}
        for path, body in stored.items():
            assert client.request("PUT", path, body=body)[0] == 200
        for one in nodes:
            one.stop()
            one.start()  # it measures its metadata now
        without_mirror = min(node.paths, key=checkpoint_bytes)
        kept = 64 * MIB + 4 * max(map(checkpoint_bytes, node.paths))
        ballast = os.path.join(without_mirror, "ballast")
        with open(ballast, "wb") as file:
            os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(without_mirror).free - kept - 24 * MIB)
        time.sleep(3)  # until the node has told its free space
        node.json("encrypt", "-existing", "-no-wait")
        for one in nodes[1:] or nodes:
            wait_for("the pause", lambda one=one: "encrypting pauses" in one.verb("jobs").stdout)
        assert all("hamster_reencoded_blobs_total 0" in one.metrics() for one in nodes)
        os.remove(ballast)
        assert node.verb("encrypt", "-existing").returncode == 0
        assert "the disk is full" not in node.log()
        all_there(node, stored)
