"""The clients of test_soak.py: writers of a ledger that take their time, and read in between."""

import contextlib
import copy
import random
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from ledger import Answer, Writer, bytes_of

from cluster import Node, wait_for

PATIENCE_S = 240  # a hang, not a promise
Find = Callable[[str], None]  # takes what is wrong; the run goes on


class PacedWriter(Writer):
    def __init__(self, node: Node, bucket: str, is_large: bool, find: Find) -> None:
        super().__init__(f"{node.name}-{'large' if is_large else 'small'}", node, 0, is_large)
        self.dice = random.Random()
        self.node, self.bucket, self.find = node, bucket, find
        self.pause_s = 1.5 if is_large else 0.25
        self.turn = threading.Lock()
        self.failures: list[str] = []
        self.reads = 0
        if bucket == "/shared" and not is_large:  # a deleted version would stay at the second site
            self.steps = [self.put_small] * 12 + [self.delete] * 2 + [self.record]
        self.steps += [self.read] * (len(self.steps) // 2)

    def work(self, stop: threading.Event) -> None:
        while not stop.wait(self.dice.uniform(0, 2 * self.pause_s)):
            with self.turn:
                self.dice.choice(self.steps)()

    def ask(self, *request, **more) -> Answer:
        answer = super().ask(*request, **more)
        if not answer.is_done() and (request[0], answer.status) != ("GET", 404):
            self.failures.append(f"{request[:2]}: {answer.status} {answer.body[:300]}")
            if answer.status not in (0, 200, 503):
                self.find(f"an answer that no fault excuses: {self.failures[-1]}")
        return answer

    def record(self) -> None:
        """A locked version. It stays to the end."""
        path, value = f"/records/{self.name}", self.value(16, 2000)
        if answer := self.write("PUT", path, body=bytes_of(value)):
            self.allowed[path, answer.headers["x-amz-version-id"]] = [value]

    def read(self) -> None:
        path = self.path(30)
        answer = self.ask("GET", path)
        if answer.status in (200, 404):
            self.reads += 1
            if not any(map(answer.shows, self.allowed.get((path, ""), [()]))):
                self.find(f"a read of {path} gave {answer.status} {answer.body[:15]}")

    def check_at(self, node: Node) -> list[str]:
        """Through any node of either site. It settles no doubt."""
        twin = copy.copy(self)
        twin.client, twin.allowed = node.client(), copy.deepcopy(self.allowed)
        twin.upload, twin.failures = None, []
        with contextlib.closing(twin.client):
            return [f"at {node.name}: {wrong}" for wrong in twin.check()]

    def abort_forgotten_uploads(self) -> None:
        listed = self.get(self.bucket, {"uploads": "", "prefix": f"{self.name}/"})
        for key, upload in zip(listed.all("Key"), listed.all("UploadId"), strict=True):
            if self.upload is None or self.upload.query["uploadId"] != upload:
                self.write("DELETE", f"{self.bucket}/{key}", {"uploadId": upload})


class Load:
    """/data and /versions stay at the first site. /shared and /records follow to the second."""

    def __init__(self, nodes: list[Node], find: Find) -> None:
        self.find = find
        self.writers = [
            PacedWriter(node, bucket, is_large, find)
            for node in nodes
            for bucket in ("/data", "/shared")
            for is_large in (False, True)
        ]
        self.followed = [one for one in self.writers if one.bucket == "/shared"]

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        stop = threading.Event()
        with ThreadPoolExecutor(len(self.writers)) as pool:
            jobs = [pool.submit(writer.work, stop) for writer in self.writers]
            try:
                yield
            finally:
                stop.set()
        for job in jobs:
            job.result()

    @contextlib.contextmanager
    def resting(self) -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            for writer in self.writers:
                stack.enter_context(writer.turn)
            yield

    @contextlib.contextmanager
    def hurrying(self) -> Iterator[None]:
        """So that a fault meets writes that are on their way."""
        pauses = {writer: writer.pause_s for writer in self.writers}
        for writer in pauses:
            writer.pause_s /= 20
        enough = self.acknowledged() + 40
        wait_for("writes", lambda: self.acknowledged() >= enough, PATIENCE_S, 0.02)
        yield
        for writer, pause_s in pauses.items():
            writer.pause_s = pause_s

    def acknowledged(self) -> int:
        return sum(writer.acknowledged for writer in self.writers)

    def wait_writes(self, nodes: list[Node]) -> None:
        before = {one: one.acknowledged for one in self.writers if one.node in nodes}

        def stuck() -> dict[str, list[str]]:
            return {w.name: w.failures[-1:] for w, n in before.items() if w.acknowledged == n}

        wait_for(stuck, lambda: not stuck(), PATIENCE_S)

    def records(self) -> set[str]:
        return {version for one in self.followed for _, version in list(one.allowed) if version}

    def check_through(self, node: Node) -> None:
        """While the other writers go on."""
        for writer in self.writers:
            with writer.turn:
                self._tell(writer.check_at(node))

    def settle(self) -> None:
        """While all rest. What the first site shows now must stay."""
        for writer in self.writers:
            self._tell(writer.check())
            writer.abort_forgotten_uploads()

    def check_copy(self, node: Node) -> None:
        """While all rest."""
        for writer in self.followed:
            self._tell(writer.check_at(node))

    def _tell(self, wrong: list[str]) -> None:
        if wrong:
            self.find(f"the ledger has {len(wrong)} faults: {wrong[:3]}")
