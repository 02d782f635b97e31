"""Clients that go on using a cluster while its nodes come and go, as SDKs do: what fails, or has an unknown
outcome, is sent again through another node. Each has keys of its own, so it knows what every answer must be.
"""
import hashlib
import http.client
import random
import re
import threading
import time

from bodies import PART, PATIENCE_S, UNKNOWN, content
from cluster import Node
from every_kind import Client, Headers, Upload, ask

SIZES = [0, 100, 20_000, 128 * 1024 + 1, 600_000]
KEYS = 500      # of each client: some are written again
PAUSE_S = 0.02  # between two requests: the nodes shall be busy, not the machine


class PatientClient:
    """A request is over when its outcome is known."""

    def __init__(self, nodes: list[Node], first: int) -> None:
        self.clients = [node.client() for node in nodes]
        self.at = first
        self.requests = 0
        self.repeated = 0
        self.longest_s = 0.0

    def request(self, method: str, path: str, query: Headers | None = None, headers: Headers | None = None,
                body: bytes = b"") -> tuple[int, Headers, bytes]:
        begun = time.monotonic()
        answers: list[str] = []
        self.requests += 1
        while time.monotonic() - begun < PATIENCE_S:
            self.at = (self.at + 1) % len(self.clients)
            client = self.clients[self.at]
            try:
                status, answer, got = client.request(method, path, query, headers, body)
                if status not in UNKNOWN:
                    self.longest_s = max(self.longest_s, time.monotonic() - begun)
                    return status, answer, got
                answers.append(f"{client.port}: {status} {got[:300]!r}")
            except (OSError, http.client.HTTPException) as error:
                answers.append(f"{client.port}: {error!r}")
            self.repeated += 1
            time.sleep(min(1.0, 0.02 * 2 ** len(answers)) * random.random())
        raise AssertionError(f"{method} {path} {query}: failed for {PATIENCE_S} s: {answers[-10:]}")


class SteadyClient(threading.Thread):
    """Writes, reads, lists and deletes until it is told to stop; `stored` is what was acknowledged."""

    def __init__(self, nodes: list[Node], bucket: str, number: int) -> None:
        super().__init__(daemon=True)
        self.client = PatientClient(nodes, number)
        self.rng = random.Random(number)
        self.bucket = bucket
        self.prefix = f"{number}/"
        self.stored: dict[str, tuple[str, str]] = {}  # of a key: what this content is called, its digest
        self.deleted: set[str] = set()
        self.problem: BaseException | None = None
        self.stopping = threading.Event()

    def run(self) -> None:
        ways = {self.put: 40, self.upload: 5, self.get: 30, self.delete: 15, self.list: 10}
        try:
            while not self.stopping.wait(PAUSE_S):
                self.rng.choices(list(ways), list(ways.values()))[0]()
        except BaseException as problem:  # told by finish()
            self.problem = problem

    def finish(self) -> None:
        """Raises what went wrong."""
        self.stopping.set()
        self.join(2 * PATIENCE_S)
        assert not self.is_alive(), "a client hangs"
        if self.problem is not None:
            raise self.problem

    # ---- what it does, one by chance at a time --------------------------------------------------

    def put(self) -> None:
        key, name = self.next_content()
        body = content(name, self.rng.choice(SIZES))
        ask(self.client, "PUT", f"/{self.bucket}/{key}", headers=headers_of(name), body=body)
        self.keep(key, name, body)

    def upload(self) -> None:
        key, name = self.next_content()
        upload = Upload(self.client, f"/{self.bucket}/{key}", headers_of(name))
        for number, size in enumerate([PART, 1000] if self.rng.random() < 0.2 else [300_000], 1):
            upload.put(self.client, number, content(f"{name} {number}", size))
        self.keep(key, name, upload.complete(self.client))

    def get(self) -> None:
        if self.stored:
            self.check_one(self.client, self.rng.choice(list(self.stored)))

    def delete(self) -> None:
        if self.stored:
            key = self.rng.choice(list(self.stored))
            ask(self.client, "DELETE", f"/{self.bucket}/{key}")
            del self.stored[key]
            self.deleted.add(key)

    def list(self) -> None:
        self.check_list(self.client)

    def next_content(self) -> tuple[str, str]:
        return f"{self.prefix}{self.rng.randrange(KEYS)}", f"{self.prefix} {self.client.requests}"

    def keep(self, key: str, name: str, body: bytes) -> None:
        self.stored[key] = name, hashlib.sha256(body).hexdigest()
        self.deleted.discard(key)

    # ---- whether it is all there ----------------------------------------------------------------

    def check_one(self, client: Client, key: str) -> None:
        name, digest = self.stored[key]
        answer, got = ask(client, "GET", f"/{self.bucket}/{key}")
        sent = headers_of(name)
        assert {n: answer.get(n) for n in sent} == sent, (key, answer)
        assert hashlib.sha256(got).hexdigest() == digest, (key, name, len(got))

    def check_list(self, client: Client) -> None:
        _, got = ask(client, "GET", f"/{self.bucket}", {"list-type": "2", "prefix": self.prefix})
        listed = re.findall("<Key>(.*?)</Key>", got.decode())
        assert listed == sorted(self.stored), set(listed) ^ set(self.stored)

    def check_all(self, node: Node) -> None:
        """Through this node every acknowledged object is there, and no other one."""
        client = node.client(PATIENCE_S)
        self.check_list(client)
        for key in self.stored:
            self.check_one(client, key)
        for key in self.deleted:
            assert client.request("GET", f"/{self.bucket}/{key}")[0] == 404, key
        client.close()


def headers_of(name: str) -> Headers:
    return {"content-type": "text/plain", "x-amz-meta-name": name}
