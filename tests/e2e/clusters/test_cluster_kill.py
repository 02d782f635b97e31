"""The leader is killed or frozen under load: writes resume within 2 s, nothing acknowledged is
lost, nothing is applied twice.

32 clients write through the nodes that are not hit. Each makes keys of its own with
If-None-Match: * (a create that the cluster applied twice would be answered 412), raises a counter
of its own with If-Match (an increment that is lost or applied twice breaks the chain), and puts
plain objects. A request whose outcome is unknown is sent again with the same body until it is
known; only then either answer is right.
"""
import hashlib
import http.client
import os
import random
import re
import signal
import statistics
import threading
import time

import pytest
from cluster import Cluster, wait_for
from marks import only_full

ROUNDS = int(os.environ.get("ROUNDS", "5"))
IS_RECORD = "ROUNDS" in os.environ  # the promise in seconds is for a quiet machine
CLIENTS = 32
RESUME_WITHIN_S = 2.0
LOAD_S = 0.7            # of undisturbed load before each blow, and after it
PATIENCE_S = 30         # a hang, not a promise
UNKNOWN = (500, 502, 503, 504)


def content(key, size):
    seed = hashlib.sha256(key.encode()).digest()
    return (seed * (size // len(seed) + 1))[:size]


class Load:
    """What the clients share: where they may write, and whether they go on."""

    def __init__(self):
        self.nodes = []
        self.running = True
        self.problems = []

    def stop(self):
        self.running = False


class Writer(threading.Thread):
    """One client. Everything it was told is in `stored`, which is read back in the end."""

    def __init__(self, load, number):
        super().__init__(daemon=True)
        self.load = load
        self.number = number
        self.rng = random.Random(number)
        self.clients = {}
        self.stored = {}          # path -> body
        self.acks = []            # (begun, ended, node) of every acknowledged write
        self.sent_again = 0
        self.counter = 0
        self.counter_tag = None
        self.made = 0

    def run(self):
        try:
            while self.load.running:
                kind = self.rng.random()
                if kind < 0.4:
                    self.create()
                elif kind < 0.7:
                    self.count()
                else:
                    self.put()
        except AssertionError as e:
            self.load.problems.append(e)
        except Exception as e:
            self.load.problems.append(AssertionError(f"client {self.number}: {e!r}"))
        finally:
            for client in self.clients.values():
                client.close()

    def send(self, path, body, headers, done):
        """Until the outcome is known. `done(status, headers, is_first)` judges a definite answer."""
        is_first = True
        limit = time.monotonic() + PATIENCE_S
        while True:
            node = self.rng.choice(self.load.nodes)
            client = self.clients.setdefault(node.name, node.client(timeout=10))
            begun = time.monotonic()
            try:
                status, answered, text = client.request("PUT", path, headers=headers, body=body)
            except (OSError, http.client.HTTPException):
                status, text = None, b""
            ended = time.monotonic()
            if status is not None and status not in UNKNOWN:
                done(status, answered, is_first, text, node)
                if status == 200:
                    self.acks.append((begun, ended, node.name))
                self.stored[path] = body
                return
            assert ended < limit, f"{path}: no answer but {status} {text[:300]} for {PATIENCE_S} s"
            is_first = False
            self.sent_again += 1
            time.sleep(0.02)

    def create(self):
        self.made += 1
        path = f"/load/new/{self.number}/{self.made}"
        body = content(path, self.rng.choice([0, 100, 4096, 20_000]))

        def done(status, _, is_first, text, node):
            expected = (200,) if is_first else (200, 412)
            assert status in expected, (
                f"create of {path} on {node.name}: {status} at the {'first' if is_first else 'next'}"
                f" try: applied twice? {text[:300]}")
        self.send(path, body, {"if-none-match": "*"}, done)

    def count(self):
        path = f"/load/count/{self.number}"
        body = f"{self.number}:{self.counter + 1}".encode()
        condition = {"if-match": self.counter_tag} if self.counter else {"if-none-match": "*"}

        def done(status, _, is_first, text, node):
            expected = (200,) if is_first else (200, 412)
            assert status in expected, (
                f"counter {path} to {self.counter + 1} on {node.name}: {status} at the "
                f"{'first' if is_first else 'next'} try: lost or applied twice? {text[:300]}")
        self.send(path, body, condition, done)
        self.counter += 1
        self.counter_tag = f'"{hashlib.md5(body).hexdigest()}"'

    def put(self):
        path = f"/load/put/{self.number}/{self.rng.randrange(200)}"
        body = content(f"{path}/{self.rng.random()}", self.rng.choice([10, 1000, 150_000]))

        def done(status, _headers, _is_first, text, node):
            assert status == 200, f"{path} on {node.name}: {status} {text[:300]}"
        self.send(path, body, {}, done)


def first_ack_after(writers, moment, node=None):
    """When the first write that was sent after the moment was acknowledged; None: not yet."""
    ends = [ended for writer in writers for begun, ended, by in writer.acks[-200:]
            if begun >= moment and (node is None or by == node)]
    return min(ends, default=None)


def term(node):
    return wait_for(f"a term\n{node.log()[-1000:]}",
                    lambda: ((node.status() or {}).get("cluster") or {}).get("term"))


class Report:
    """The times of all rounds, printed in the end."""

    def __init__(self, what):
        self.what = what
        self.resumed = []         # first acknowledged write through any survivor
        self.resumed_all = []     # ... through the last survivor to do so
        self.recovered = []       # until the node hit is a voter that has caught up
        self.terms = []           # how many terms each round took: more than 1 is a split vote

    def line(self, name, times):
        return (f"{name}: max {max(times):.2f} s, median {statistics.median(times):.2f} s, "
                f"all {' '.join(f'{t:.2f}' for t in times)}")

    def show(self, writers, checked):
        acks = sum(len(w.acks) for w in writers)
        again = sum(w.sent_again for w in writers)
        print(f"\n{self.what}, {len(self.resumed)} rounds, {CLIENTS} clients: {acks} writes "
              f"acknowledged, {again} sent again, {checked} objects read back and equal")
        print(self.line("writes resumed (first survivor)", self.resumed))
        print(self.line("writes resumed (every survivor)", self.resumed_all))
        print(self.line("the node voted again, caught up", self.recovered))
        print(f"terms it took: {' '.join(map(str, self.terms))}")


def blow(load, writers, report, victim, survivors, strike):
    """Strikes the leader under load and measures until writes are acknowledged again."""
    load.nodes = survivors
    time.sleep(LOAD_S)
    assert not load.problems, load.problems[0]
    before = term(survivors[0])
    moment = time.monotonic()
    strike(victim)
    struck = time.monotonic()

    def resumed():
        assert not load.problems, load.problems[0]
        times = [first_ack_after(writers, struck, n.name) for n in survivors]
        return times if all(times) else None

    def missed():
        return f"an acknowledged write through each of {[n.name for n in survivors]}\n" + "\n".join(
            f"{n.name}: {n.log()[-3000:]}" for n in survivors)
    times = wait_for(missed, resumed, every_s=0.01)
    report.resumed.append(min(times) - moment)
    report.resumed_all.append(max(times) - moment)
    report.terms.append(term(survivors[0]) - before)
    time.sleep(LOAD_S)


def read_back(cluster, writers):
    """Every object through one node, a third of them through each."""
    expected = [(path, body) for writer in writers for path, body in writer.stored.items()]
    wrong = []

    def read(node, part):
        client = node.client(timeout=30)
        for path, body in part:
            status, _, got = client.request("GET", path)
            if status != 200 or got != body:
                wrong.append(f"{path} through {node.name}: {status}, {len(got)} bytes "
                             f"{got[:200]!r}, not {len(body)} bytes {body[:40]!r}")
        client.close()
    parts = [threading.Thread(target=read, args=(node, expected[n::len(cluster.nodes)]))
             for n, node in enumerate(cluster.nodes)]
    for part in parts:
        part.start()
    for part in parts:
        part.join()
    assert not wrong, f"{len(wrong)} of {len(expected)} are lost or wrong: {wrong[:10]}"
    # And no key that nobody was told of.
    for writer in writers:
        prefix = f"new/{writer.number}/"
        listed, after = [], ""
        while True:
            query = {"list-type": "2", "prefix": prefix, "start-after": after}
            status, _, body = cluster.any().client(30).request("GET", "/load", query)
            assert status == 200, body
            keys = re.findall(r"<Key>([^<]+)</Key>", body.decode())
            listed += keys
            if b"<IsTruncated>true" not in body:
                break
            after = keys[-1]
        told = sorted(p[len("/load/"):] for p in writer.stored if p.startswith(f"/load/{prefix}"))
        assert listed == told, set(listed) ^ set(told)
    return len(expected)


@pytest.fixture
def loaded(tmp_path):
    with Cluster(tmp_path) as cluster:
        status, _, body = cluster.any().client().request("PUT", "/load")
        assert status == 200, body
        load = Load()
        load.nodes = list(cluster.nodes)
        writers = [Writer(load, n) for n in range(CLIENTS)]
        for writer in writers:
            writer.start()
        try:
            yield cluster, load, writers
        finally:
            load.stop()
            for writer in writers:
                writer.join(timeout=PATIENCE_S)


def finish(cluster, load, writers, report):
    load.stop()
    for writer in writers:
        writer.join(timeout=PATIENCE_S + 10)
        assert not writer.is_alive(), f"client {writer.number} hangs"
    assert not load.problems, load.problems[0]
    cluster.wait_voters(len(cluster.nodes))
    report.show(writers, read_back(cluster, writers))
    slow = [f"{t:.2f}" for t in report.resumed if t > RESUME_WITHIN_S]
    if IS_RECORD:
        assert not slow, f"{len(slow)} of {len(report.resumed)} rounds took longer: {slow}"
    elif slow:
        print(f"{len(slow)} of {len(report.resumed)} rounds took longer than the promise: {slow}")


def recovered(cluster, survivors):
    """Seconds until all vote again and are at most a moment's load behind."""
    start = time.monotonic()
    cluster.wait_voters(len(cluster.nodes), lag=200, of=survivors[0])
    return time.monotonic() - start


@pytest.mark.parametrize("rounds", [1, *only_full(ROUNDS)])
def test_kill_of_the_leader_under_load(loaded, rounds):
    cluster, load, writers = loaded
    report = Report("kill -9 of the leader")
    for _ in range(rounds):
        victim = cluster.leader()
        survivors = [n for n in cluster.nodes if n is not victim]
        blow(load, writers, report, victim, survivors, lambda node: node.kill())
        begun = time.monotonic()
        victim.start()
        recovered(cluster, survivors)
        report.recovered.append(time.monotonic() - begun)
        assert not load.problems, load.problems[0]
    finish(cluster, load, writers, report)


def put_witness(node, body):
    """Beside the load, of which a busy node sheds some."""
    client = node.client(timeout=PATIENCE_S)
    wait_for(f"the witness says {body}",
             lambda: client.request("PUT", "/load/witness", body=body)[0] == 200)


def stale_reader(node, answers):
    """Sent to a frozen node, answered once it goes on."""
    try:
        answers.append(node.client(timeout=30).request("GET", "/load/witness"))
    except (OSError, http.client.HTTPException) as e:
        answers.append((None, {}, repr(e).encode()))


@pytest.mark.full
@pytest.mark.parametrize("rounds", [1, *only_full(ROUNDS)])
def test_freeze_of_the_leader_under_load(loaded, rounds):
    cluster, load, writers = loaded
    report = Report("SIGSTOP of the leader for 3 to 8 s")
    rng = random.Random(1)
    for number in range(rounds):
        victim = cluster.leader()
        survivors = [n for n in cluster.nodes if n is not victim]
        put_witness(survivors[0], b"old")
        frozen = time.monotonic()
        blow(load, writers, report, victim, survivors, lambda node: node.signal(signal.SIGSTOP))
        new = f"new {number}".encode()
        put_witness(survivors[1], new)
        answers = []
        readers = [threading.Thread(target=stale_reader, args=(victim, answers)) for _ in range(4)]
        for reader in readers:
            reader.start()
        time.sleep(max(0.0, frozen + rng.uniform(3, 8) - time.monotonic()))
        begun = time.monotonic()
        victim.signal(signal.SIGCONT)
        for reader in readers:
            reader.join()
        for status, _, body in answers:
            assert status in (200, 503, None), (status, body)
            assert status != 200 or body == new, f"round {number}: a stale read of {body}"
        recovered(cluster, survivors)
        report.recovered.append(time.monotonic() - begun)
        assert not load.problems, load.problems[0]
    finish(cluster, load, writers, report)
