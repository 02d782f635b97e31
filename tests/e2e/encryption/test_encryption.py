"""With encryption on, no file of any node holds a readable piece of an object, also not after
kills, copies, a change of profile and a wider cluster."""

import hashlib
import os
import re
import subprocess
import threading
from collections.abc import Iterator

import pytest
from bodies import Writer, fill, read_all
from customer_keys import KEY, OWN_KEY, TakesKeys, own_key
from every_kind import Upload, ask
from master_keys import allow_encrypt

from cluster import Cluster, Node, wait_for

SECRET = b"nobody who has the disk reads me"  # 32 bytes: each 64 bytes of a body hold it whole
OPEN = b"this one is stored as it is sent"
SIZES = [64, 4096, 128 * 1024 + 1, 3 << 20]
PART = 5 << 20
ENCRYPTED = (
    b"<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
    b"</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"
)
KEY_MD5 = hashlib.md5(KEY).digest()


def text(size: int, of: bytes = SECRET) -> bytes:
    return (of * (size // len(of) + 1))[:size]


def files_with(cluster: Cluster, words: bytes) -> Iterator[str]:
    for node in cluster.nodes:
        for folder, _, names in os.walk(node.data_dir):
            for name in names:
                path = os.path.join(folder, name)
                if not os.path.isfile(path):  # the socket of the commands
                    continue
                with open(path, "rb") as file:
                    if words in file.read():
                        yield path


def expect_all(node: Node, bodies: dict[str, tuple[int, dict[str, str]]]) -> None:
    client = node.client(30)
    for path, (size, headers) in bodies.items():
        assert ask(client, "GET", path, headers=headers)[1] == text(size), path


def copy_in_parts(node: Node, source: str, target: str) -> None:
    """As the aws CLI copies large objects."""
    client = node.client(30)
    upload = Upload(client, target)
    query = {**upload.query, "partNumber": "1"}
    answer = ask(client, "PUT", target, query, {"x-amz-copy-source": source})[1]
    upload.parts[1] = re.findall("<ETag>(.*?)</ETag>", answer.decode())[0], b""
    upload.complete(client)


@pytest.mark.full
def test_a_key_is_replaced_while_everything_runs(tmp_path):
    with TakesKeys(tmp_path, size=3) as cluster:
        first, _, last = cluster.nodes
        client = first.client(30)
        ask(client, "PUT", "/bodies")
        ask(client, "PUT", "/bodies", {"encryption": ""}, body=ENCRYPTED)
        stored = fill(cluster, "before", sizes=[0, 100, 70_000, 1 << 20, (9 << 20) + 5])
        upload = Upload(client, "/bodies/late")
        upload.put(client, 1, text(PART))
        writers = [Writer(cluster, stored, number, pause_s=0.05) for number in range(2)]
        for writer in writers:
            writer.start()
        rotation = threading.Thread(
            target=lambda: answers.append(last.verb("rotate-key", limit_s=120))
        )
        answers: list[subprocess.CompletedProcess[str]] = []
        rotation.start()
        wait_for("a new key", lambda: own_key(last)["version"] == 2)
        first.kill()  # the node that does the work
        first.start("-allow-sse-c-http")
        rotation.join()
        assert answers[0].returncode == 0, answers[0].stderr
        for writer in writers:
            writer.stop()
        upload.put(first.client(30), 2, text(100))
        upload.complete(first.client(30))
        wait_for("the old key to go", lambda: not own_key(last)["rotating"])
        assert own_key(last)["version"] == 2
        assert own_key(last)["waiting"] == 0
        for node in cluster.nodes:
            read_all(node, stored)
        client = last.client(30)
        assert ask(client, "GET", "/bodies/late")[1] == text(PART) + text(100)

        run = last.verb("kms", "key", "create", "documents")
        assert run.returncode == 0, run.stderr
        by_name = {
            "x-amz-server-side-encryption": "aws:kms",
            "x-amz-server-side-encryption-aws-kms-key-id": "documents",
        }
        ask(client, "PUT", "/bodies/named", headers=by_name, body=b"text")
        assert last.verb("kms", "key", "rotate", "documents").returncode == 0
        assert ask(client, "GET", "/bodies/named")[1] == b"text"
        assert last.verb("kms", "key", "disable", "documents").returncode == 0
        status, _, answer = client.request("GET", "/bodies/named")
        assert status == 400 and b"KMS.DisabledException" in answer
        assert last.verb("kms", "key", "enable", "documents").returncode == 0
        assert ask(client, "GET", "/bodies/named")[1] == b"text"
        listed = last.verb("kms", "key", "list").stdout
        assert "documents" in listed and "the cluster's own" in listed


@pytest.mark.quick
def test_no_disk_holds_a_readable_object(tmp_path):
    with TakesKeys(tmp_path, size=1) as cluster:
        first = cluster.nodes[0]
        client = first.client(30)
        for bucket in "/safe", "/open":
            ask(client, "PUT", bucket)
        ask(client, "PUT", "/safe", {"encryption": ""}, body=ENCRYPTED)
        ask(client, "PUT", "/open/key", body=text(4096, OPEN))
        bodies: dict[str, tuple[int, dict[str, str]]] = {}
        for size in SIZES:
            ask(client, "PUT", f"/safe/{size}", body=text(size))
            ask(client, "PUT", f"/safe/own-{size}", headers=OWN_KEY, body=text(size))
            ask(client, "PUT", f"/safe/gone-{size}", body=text(size))
            ask(client, "PUT", f"/open/copy-{size}", headers={"x-amz-copy-source": f"/safe/{size}"})
            bodies |= {f"/safe/{size}": (size, {}), f"/safe/own-{size}": (size, OWN_KEY)}
            bodies[f"/open/copy-{size}"] = size, {}
        upload = Upload(client, "/safe/parts")
        upload.put(client, 1, text(PART))
        first.kill()
        first.start("-allow-sse-c-http")
        client = first.client(30)
        upload.put(client, 2, text(100))
        upload.complete(client)
        bodies["/safe/parts"] = PART + 100, {}
        copy_in_parts(first, "/safe/4096", "/open/parts")
        anew = {"x-amz-copy-source": "/open/parts", "x-amz-checksum-algorithm": "SHA1"}
        ask(client, "PUT", "/open/anew", headers=anew)
        bodies |= {"/open/parts": (4096, {}), "/open/anew": (4096, {})}
        for size in SIZES:
            ask(client, "DELETE", f"/safe/gone-{size}")

        while len(cluster.nodes) < 3:
            cluster.grow("-allow-sse-c-http")
        cluster.wait_profile("2+1")
        cluster.wait_redundant()
        run = first.verb("optimize", limit_s=120)
        assert run.returncode == 0, run.stderr
        cluster.wait_redundant()
        for node in cluster.nodes:
            expect_all(node, bodies)
        for node in cluster.nodes:
            assert node.stop() == 0
        assert list(files_with(cluster, OPEN)), "the search finds nothing at all"
        assert not list(files_with(cluster, SECRET))
        assert not list(files_with(cluster, KEY)), "the key of the client"


def test_what_is_there_becomes_encrypted(tmp_path):
    with TakesKeys(tmp_path, size=3) as cluster:
        first, second, last = cluster.nodes
        cluster.wait_profile("2+1")
        allow_encrypt(*cluster.nodes)
        client = first.client(30)
        ask(client, "PUT", "/bodies")
        stored = fill(cluster, "before", sizes=[0, 100, 70_000, 1 << 20, (9 << 20) + 5])
        ask(client, "PUT", "/bodies/copy", headers={"x-amz-copy-source": "/bodies/before-100"})
        upload = Upload(client, "/bodies/late")
        upload.put(client, 1, text(PART))
        writer = Writer(cluster, stored, 0, pause_s=0.05)
        writer.start()
        run = second.verb("encrypt", "-existing", "-no-wait")
        assert run.returncode == 0, run.stderr
        last.kill()
        last.start("-allow-sse-c-http")
        run = second.verb("encrypt", "-existing", limit_s=120)
        assert run.returncode == 0, run.stderr
        assert "All objects are encrypted" in run.stdout
        writer.stop()
        upload.put(client, 2, text(100))
        upload.complete(client)
        assert second.json("encrypt", "-existing")["blobs_left"] == 0
        assert own_key(last)["objects"] > 0
        for node in cluster.nodes:
            read_all(node, stored)
            assert node.status()["encrypts_all"]
        client = last.client(30)
        for key in "late", "copy", "before-100":
            answer = ask(client, "HEAD", f"/bodies/{key}")[0]
            assert answer["x-amz-server-side-encryption"] == "AES256"
        assert ask(client, "GET", "/bodies/late")[1] == text(PART) + text(100)
        assert last.verb("encrypt", "-off").returncode == 0
        ask(client, "PUT", "/bodies/open", body=b"text")
        assert "x-amz-server-side-encryption" not in ask(client, "HEAD", "/bodies/open")[0]
