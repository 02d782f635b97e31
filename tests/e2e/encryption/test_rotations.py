"""The cluster secret and the CA are replaced while clients go on and nodes die. Then an old secret
opens nothing, an old certificate opens no connection, and the new ones everything."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from admin_api import ask as ask_admin
from customer_keys import own_key
from every_kind import EveryKind, Headers, ask
from hamster_process import Hamster, environment
from metadata_files import damage_log, flip_tables
from s3_client import Client
from steady_load import SteadyClient

from cluster import Cluster, Node, wait_for

ENCRYPTED = (
    b"<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
    b"</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"
)


class Encrypting:
    """A client whose buckets are encrypted from the beginning."""

    def __init__(self, client: Client) -> None:
        self.client = client

    def request(
        self,
        method: str,
        path: str,
        query: Headers | None = None,
        headers: Headers | None = None,
        body: bytes = b"",
    ) -> tuple[int, Headers, bytes]:
        answer = self.client.request(method, path, query, headers, body)
        if method == "PUT" and path.count("/") == 1 and not query:
            ask(self.client, "PUT", path, {"encryption": ""}, body=ENCRYPTED)
        return answer


class Verb:
    """A command that runs until the cluster has done what it asks for."""

    def __init__(self, node: Node, verb: str) -> None:
        self.output = Path(node.log_path).with_name(verb + ".log")
        with self.output.open("wb") as file:
            command = [node.binary, verb, "-data-dir", node.data_dir]
            self.process = subprocess.Popen(
                command, env=environment(), stdout=subprocess.DEVNULL, stderr=file
            )

    def said(self) -> str:
        """On the way, so far."""
        return self.output.read_text()

    def finish(self) -> None:
        assert self.process.wait(240) == 0, self.said()

    def __enter__(self):
        return self

    def __exit__(self, *_) -> None:
        self.process.kill()
        self.process.wait()


def read(node: Node, name: str) -> bytes:
    with open(os.path.join(node.data_dir, name), "rb") as file:
        return file.read()


def notes(node: Node) -> str:
    cluster = (node.status() or {}).get("cluster") or {}
    return "\n".join(cluster.get("notes", []))


def wait_equal(cluster: Cluster, name: str, before: bytes) -> bytes:
    """The file as all nodes have it, once it is another one than before."""

    def same() -> bytes | None:
        found = {read(node, name) for node in cluster.nodes}
        return found.pop() if len(found) == 1 and before not in found else None

    return wait_for(f"another {name} on all nodes", same)


def replace_with_crashes(cluster: Cluster, verb: str) -> None:
    """One node is down when it begins, and the leader dies while it is under way."""
    leader = cluster.leader()
    down, asked = (node for node in cluster.nodes if node is not leader)
    down.kill()
    with Verb(asked, verb) as running:
        wait_for(f"{verb} waits for {down.name}", lambda: f"waits for {down.name}" in notes(asked))
        # It looks once a second, and only a leader can tell it.
        wait_for(f"{verb} says that it waits", lambda: "waiting for" in running.said())
        leader.kill()
        down.start(wait=False)
        leader.start(wait=False)
        down.wait_ready()
        leader.wait_ready()
        running.finish()


def rotate_key_with_a_crash(cluster: Cluster) -> None:
    """The leader dies as soon as there is a new key."""
    leader = cluster.leader()
    asked = next(node for node in cluster.nodes if node is not leader)
    assert asked.json("rotate-key", "-no-wait") == {}
    leader.kill()
    leader.start()
    wait_for("the old key to go", lambda: not own_key(asked)["rotating"], 120)
    assert own_key(asked)["version"] == 2


@pytest.mark.full
def test_nothing_is_lost_and_the_old_ones_are_worthless(tmp_path):
    with Cluster(tmp_path, size=3) as cluster:
        cluster.wait_profile("2+1")
        first = cluster.nodes[0]
        made = first.json("user", "create", "ann")
        keys = made["access_key_id"], made["secret_access_key"]
        kinds = EveryKind(Encrypting(Client(first.port, *keys, timeout=60)), "anns")
        before = kinds.check(Client(first.port, *keys, timeout=60))
        ask(Encrypting(first.client()), "PUT", "/load")
        load = [SteadyClient(cluster.nodes, "load", number) for number in range(2)]
        for client in load:
            client.start()
        old_secret, old_ca = read(first, "cluster.secret"), read(first, "ca.crt")

        replace_with_crashes(cluster, "rotate-secret")
        replace_with_crashes(cluster, "rotate-ca")
        rotate_key_with_a_crash(cluster)
        for client in load:
            client.finish()
            client.check_all(first)
        new_secret = wait_equal(cluster, "cluster.secret", old_secret)
        wait_equal(cluster, "ca.crt", old_ca)
        for node in cluster.nodes:
            assert kinds.check(Client(node.port, *keys, timeout=60)) == before, node.name
        kinds.finish_upload(Client(first.port, *keys, timeout=60))

        # Somebody has all disks as they are now, and the secret of before.
        for node in cluster.nodes:
            assert node.stop() == 0
            os.remove(os.path.join(node.data_dir, "cluster.secret.past"))
            with open(os.path.join(node.data_dir, "cluster.secret"), "wb") as file:
                file.write(old_secret)
        for node in cluster.nodes:
            node.start(wait=False)
        for node in cluster.nodes:
            node.wait_ready()
            root = node.client(60)
            for key in ("size-4096", "parts", "copy-small"):
                assert root.request("GET", f"/anns/{key}")[0] == 500, key
            assert Client(node.port, *keys, timeout=60).request("GET", "/anns")[0] == 500
            assert node.verb("token").returncode != 0, "the key of the CA"
        # One node with the new one is enough: the others get it from there.
        for node in cluster.nodes:
            assert node.stop() == 0
        with open(os.path.join(first.data_dir, "cluster.secret"), "wb") as file:
            file.write(new_secret)
        for node in cluster.nodes:
            node.start(wait=False)
        for node in cluster.nodes:
            node.wait_ready()
        wait_equal(cluster, "cluster.secret", old_secret)
        for node in cluster.nodes:
            kinds.check(Client(node.port, *keys, timeout=60))


def test_the_certificate_of_a_removed_node_opens_nothing(tmp_path):
    with Cluster(tmp_path, size=4) as cluster:
        first, removed = cluster.nodes[0], cluster.nodes[-1]
        assert first.verb("drain", removed.name, "-wait", limit_s=120).returncode == 0
        assert first.verb("remove", removed.name).returncode == 0
        removed.wait_end()
        removed.start(wait=False)
        removed.wait_end()
        assert "is not admitted to the cluster" in removed.log()
        late = first.token()
        assert first.verb("rotate-ca", limit_s=120).returncode == 0
        removed.start(wait=False)
        wait_for("a refusal", lambda: "was signed by another CA" in removed.log())
        wait_for("the cause", lambda: "have different CAs" in removed.verb("status").stdout)
        advice = "After a recovery, start all old members"
        wait_for("the advice", lambda: advice in " ".join(removed.verb("status").stdout.split()))
        removed.kill()
        cluster.forget(removed)

        # A token names the CA.
        newcomer = cluster.new_node()
        run = newcomer.verb(
            "join", "-node", newcomer.name, "-listen", newcomer.listen, "-token", late
        )
        assert run.returncode == 1 and "make a new token" in run.stderr, run
        newcomer.start(token=first.token())


def test_the_job_names_the_node_that_it_waits_for(tmp_path):
    with Cluster(tmp_path) as cluster:
        leader, down = cluster.leader(), cluster.followers()[0]

        def rotations():
            jobs = ask_admin(leader, "POST", "/v1/jobs", {})[1]["jobs"]
            return {(j["state"], j["waits_for"]) for j in jobs if j["name"] == "rotation"}

        assert down.stop() == 0
        assert leader.verb("rotate-secret", "-no-wait").returncode == 0
        waits = {("waiting", f"{down.name}, which is down"), ("waiting", "the other nodes")}
        wait_for(lambda: f"the waits: {rotations()}", lambda: rotations() == waits)
        down.start()
        wait_for("the end", lambda: rotations() == {("idle", "")})


def test_a_node_alone_can_go_back_to_metadata_of_before(tmp_path):
    backup = str(tmp_path / "metadata")
    with Hamster() as node:
        client = Client(node.port)
        ask(Encrypting(client), "PUT", "/bucket")
        ask(client, "PUT", "/bucket/early", body=b"early")
        place = ("-data-dir", node.data_dir)
        assert node.cli("backup-metadata", backup, *place).returncode == 0
        for _ in range(2):
            run = node.cli("rotate-secret", *place)
            assert run.returncode == 0, run.stderr
        ask(client, "PUT", "/bucket/late", body=b"late")
        assert node.stop() == 0
        flip_tables(node)
        damage_log(node)
        shutil.rmtree(os.path.join(node.data_dir, "checkpoints"))
        run = node.cli("recover", *place, "-from", backup, "-force")
        assert run.returncode == 0, run.stderr
        node.start()
        client = Client(node.port)
        assert ask(client, "GET", "/bucket/early")[1] == b"early"
        assert node.cli("rotate-secret", *place).returncode == 0
        assert ask(client, "GET", "/bucket/early")[1] == b"early"

        # Without the secret in use it does not even begin to write under another one.
        assert node.stop() == 0
        os.remove(os.path.join(node.data_dir, "cluster.secret.past"))
        with open(os.path.join(node.data_dir, "cluster.secret"), "wb") as file:
            file.write(bytes(32))
        node.start(wait=False)
        assert node.process.wait(timeout=60) == 1
        assert "Find the saved key files of this node" in node.log()
