"""Clients that write in every way, and know afterwards what a store may hold."""

import base64
import contextlib
import hashlib
import http.client
import itertools
import random
import re
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from cluster import Node, wait_for

MIB = 1 << 20
NOISE = memoryview(random.Random(0).randbytes(8 * MIB))
STAMPS = itertools.count(1)
VERSIONING = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"

Value = tuple[tuple[int, int], ...]  # stamp and size of each part; empty: there is no object


def bytes_of(value: Value) -> bytes:
    return b"".join(b"%15d " % n + NOISE[n * 4099 % MIB :][: size - 16] for n, size in value)


class Answer(NamedTuple):
    status: int  # 0: none, or it broke off
    headers: dict[str, str]
    body: bytes

    def is_done(self) -> bool:
        return self.status in (200, 204) and b"<Error>" not in self.body

    def shows(self, value: Value) -> bool:
        return (self.status, self.body) == (200, bytes_of(value)) if value else self.status == 404

    def all(self, element: str) -> list[str]:
        return re.findall(f"<{element}>(.*?)</{element}>", self.body.decode())


class Upload(NamedTuple):
    path: str
    query: dict[str, str]
    parts: dict[str, Value]  # by ETag


class Writer:
    """Owns its keys, and never repeats a write."""

    bucket = "/data"

    def __init__(self, name: str, node: Node, seed: float, writes_large: bool) -> None:
        self.name = name
        self.client = node.client()
        self.dice = random.Random(seed)
        # By path and version: the last acknowledged value, and later ones without a clear answer.
        self.allowed: dict[tuple[str, str], list[Value]] = {}
        self.upload: Upload | None = None
        self.acknowledged = 0
        self.steps = [self.put_small] * 12 + [self.version, self.delete] * 2 + [self.delete_many]
        if writes_large:
            self.steps = [self.put_large] * 6 + [self.multipart, self.copy, self.delete]

    def work(self, stop: threading.Event) -> None:
        while not stop.is_set():
            self.dice.choice(self.steps)()

    def ask(self, *request, **more) -> Answer:
        try:
            return Answer(*self.client.request(*request, **more, payload_hash="UNSIGNED-PAYLOAD"))
        except OSError, http.client.HTTPException:
            return Answer(0, {}, b"")

    def write(self, *request, **more) -> Answer | None:
        answer = self.ask(*request, **more)
        if not answer.is_done():
            time.sleep(0.1)
            return None
        self.acknowledged += 1
        return answer

    def change(self, key: tuple[str, str], value: Value, *request, **more) -> None:
        self.allowed.setdefault(key, [()]).append(value)
        if self.write(*request, **more):
            self.allowed[key] = [value]

    def value(self, least: int, most: int) -> Value:
        return ((next(STAMPS), self.dice.randint(least, most)),)

    def path(self, count: int) -> str:
        """Some keys live long, so that segments get sparse and not empty."""
        return f"{self.bucket}/{self.name}/{int(count * self.dice.random() ** 3)}"

    def put(self, path: str, value: Value) -> None:
        self.change((path, ""), value, "PUT", path, body=bytes_of(value))

    def put_small(self) -> None:
        self.put(self.path(30), self.value(16, self.dice.choice([5000, 140_000])))

    def put_large(self) -> None:
        self.put(self.path(8), self.value(140_000, 3 * MIB // 2))

    def delete(self) -> None:
        path = self.path(30)
        self.change((path, ""), (), "DELETE", path)

    def copy(self) -> None:
        source, path = self.path(8), self.path(3) + "-copy"
        value, *doubts = self.allowed.get((source, ""), [()])
        if value and not doubts:
            self.change((path, ""), value, "PUT", path, headers={"x-amz-copy-source": source})

    def delete_many(self) -> None:
        """One key among long ones that do not exist. That fills the log, and brings checkpoints."""
        path = self.path(30)
        names = [path.removeprefix(f"{self.bucket}/"), *(f"{n:01000}" for n in range(500))]
        keys = "".join(f"<Object><Key>{name}</Key></Object>" for name in names)
        body = f"<Delete><Quiet>true</Quiet>{keys}</Delete>".encode()
        digest = {"content-md5": base64.b64encode(hashlib.md5(body).digest()).decode()}
        self.change((path, ""), (), "POST", self.bucket, {"delete": ""}, digest, body)

    def version(self) -> None:
        path = f"/versions/{self.name}"
        versions = [name for (_, name), values in self.allowed.items() if name and any(values)]
        if len(versions) > 8:
            version = self.dice.choice(versions)
            self.change((path, version), (), "DELETE", path, {"versionId": version})
            return
        value = self.value(16, 20_000)
        if answer := self.write("PUT", path, body=bytes_of(value)):
            self.allowed[path, answer.headers["x-amz-version-id"]] = [value]

    def multipart(self) -> None:
        """One step of an upload, so that uploads go on across restarts."""
        if self.upload is None:
            path = f"{self.bucket}/{self.name}/parts"
            if answer := self.write("POST", path, {"uploads": ""}):
                self.upload = Upload(path, {"uploadId": answer.all("UploadId")[0]}, {})
            return
        path, query, parts = self.upload
        if len(parts) < 2:
            value = self.value(16, 300_000) if parts else self.value(5 * MIB, 5 * MIB + 9999)
            number = {"partNumber": str(len(parts) + 1)}
            if answer := self.write("PUT", path, query | number, body=bytes_of(value)):
                parts[answer.headers["etag"].strip('"')] = value
            return
        self.upload = None
        listed = "".join(
            f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
            for number, etag in enumerate(parts, 1)
        )
        body = f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode()
        self.change((path, ""), sum(parts.values(), ()), "POST", path, query, body=body)

    def get(self, path: str, query: dict[str, str]) -> Answer:
        def answered() -> Answer | None:
            answer = self.ask("GET", path, query)
            return answer if answer.status != 503 else None

        return wait_for(f"another answer than 503 for {path}", answered)

    def check(self) -> list[str]:
        """What is wrong. What it finds counts as acknowledged from now on."""
        self.client.close()
        wrong = []
        for (path, version), values in self.allowed.items():
            answer = self.get(path, {"versionId": version} if version else {})
            if found := [value for value in values if answer.shows(value)]:
                values[:] = found[:1]
            else:
                wrong.append(f"{path} {version}: {answer.status} {answer.body[:15]}, not {values}")
        listed = self.get(self.bucket, {"prefix": f"{self.name}/"}).all("Key")
        there = {path for (path, version), all in self.allowed.items() if all[0] and not version}
        if differ := there ^ {f"{self.bucket}/{key}" for key in listed}:
            wrong.append(f"the listing differs in {differ}")
        if self.upload:
            path, query, parts = self.upload
            answer = self.get(path, query)
            if answer.status != 200 or any(etag.encode() not in answer.body for etag in parts):
                wrong.append(f"{path}: the upload or one of its parts is gone")
        return wrong


class Ledger:
    def __init__(self, nodes: list[Node], dice: random.Random) -> None:
        client = nodes[0].client()
        for bucket in "/data", "/versions":
            assert client.request("PUT", bucket)[0] == 200
        assert client.request("PUT", "/versions", {"versioning": ""}, body=VERSIONING)[0] == 200
        self.writers = [
            Writer(f"w{n}", nodes[n % len(nodes)], dice.random(), writes_large=n < 6)
            for n in range(12)
        ]

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        stop = threading.Event()
        with ThreadPoolExecutor(len(self.writers)) as pool:
            jobs = [pool.submit(writer.work, stop) for writer in self.writers]
            try:
                yield
            finally:
                stop.set()
        for job in jobs:
            job.result()

    def acknowledged(self) -> int:
        return sum(writer.acknowledged for writer in self.writers)

    def wait_writes(self, count: int) -> None:
        enough = self.acknowledged() + count
        wait_for(f"{count} more writes", lambda: self.acknowledged() >= enough, every_s=0.01)

    def check(self) -> list[str]:
        return [wrong for writer in self.writers for wrong in writer.check()]
