"""`hamster metrics` and `hamster top`, with real nodes and a real terminal."""

import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import sys
import termios

import pytest
from clocks import WRONG_CLOCK
from hamster_process import BINARY, environment
from stand_ins import certificate

from cluster import Cluster, wait_for

DAY_S = 86400


def series(answer, name, **labels):
    found = [
        one for metric in answer["metrics"] if metric["name"] == name for one in metric["series"]
    ]
    return [one for one in found if labels.items() <= one["labels"].items()]


def total(answer, name, field="value", **labels):
    return sum(one["total"][field] for one in series(answer, name, **labels) if "total" in one)


def silent(answer):
    return {node["name"] for node in answer["nodes"] if "silent" in node}


def metrics_when(node, what, condition, *flags):
    seen = []

    def look():
        seen[:] = [node.json("metrics", *flags)]
        return condition(seen[0])

    wait_for(lambda: f"{what}: {str(seen)[:2000]}", look)
    return seen[0]


def test_any_node_answers_for_the_cluster_while_others_are_down(tmp_path):
    with Cluster(tmp_path) as cluster:
        cluster.wait_profile("2+1")
        assert cluster.any().client().request("PUT", "/bucket")[0] == 200
        for count, node in enumerate(cluster.nodes, 1):
            for i in range(count):
                assert node.client().request("PUT", f"/bucket/{node.name}{i}", body=b"x")[0] == 200
        leader = cluster.leader()
        asked, other = (node for node in cluster.nodes if node is not leader)
        puts = {"operation": "PutObject"}

        def has_all(answer):
            counted = total(answer, "hamster_s3_request_duration_seconds", "count", **puts)
            return counted == 6 and answer["leader"] and not silent(answer)

        answer = metrics_when(asked, "all requests are counted", has_all)
        (requests,) = series(answer, "hamster_s3_requests_total", **puts)
        assert requests["nodes"] == {"n1": {"value": 1}, "n2": {"value": 2}, "n3": {"value": 3}}
        assert requests["total"] == {"value": 6}
        metrics_when(asked, "objects count once", lambda a: total(a, "hamster_objects") == 6)
        assert "total" not in series(answer, "hamster_uptime_seconds")[0]
        assert "6 objects in 1 bucket" in asked.verb("metrics").stdout
        assert [node["name"] for node in asked.json("metrics", "-node", "n2")["nodes"]] == ["n2"]

        other.signal(signal.SIGSTOP)
        assert leader.client().request("PUT", "/second")[0] == 200
        answer = metrics_when(
            asked,
            "the node that hangs is named, and lags",
            lambda a: (
                silent(a) == {other.name}
                and total(a, "hamster_raft_lag_entries", member=other.name) > 0
            ),
        )
        assert total(answer, "hamster_s3_requests_total", **puts) == 6 - int(other.name[1])

        other.kill()
        assert f"Without {other.name}: " in asked.verb("metrics", "-name", "raft_term").stdout
        assert asked.verb("metrics", "-node", other.name).returncode == 1
        leader.kill()
        # If it has been elected meanwhile, it leads for a moment longer.
        answer = metrics_when(asked, "nobody leads", lambda a: a["leader"] is None)
        assert silent(answer) == {leader.name, other.name}
        assert total(answer, "hamster_objects") == 6
        history = asked.json("metrics", "-history", "24h")
        assert (history["step_seconds"], silent(history)) == (60, silent(answer))
        assert {len(one["values"]) for one in history["series"]} == {1440}
        assert [one["values"][-1] for one in history["series"] if one["name"] == "nodes"] == [1]
        frame = asked.verb("top", "-frames", "1", "-interval", "100ms").stdout
        assert "3 nodes, 2 silent, no leader answers" in frame and "\x1b" not in frame


@pytest.mark.full
@pytest.mark.skipif(os.uname().machine != "x86_64", reason="wrong_clock.py is for x86-64")
def test_a_wrong_clock_shows_on_its_node(tmp_path):
    with Cluster(tmp_path, size=2) as cluster:
        wrong = cluster.new_node()
        wrong.prefix = [sys.executable, WRONG_CLOCK, "-90"]
        wrong.start(token=cluster.any().token())

        def has_offsets(answer):
            found = series(answer, "hamster_clock_ahead_seconds")
            seen = {name: round(v["value"]) for one in found for name, v in one["nodes"].items()}
            return seen == {"n1": 0, "n2": 0, "n3": -90}

        metrics_when(cluster.any(), "the clock of n3 is behind", has_offsets, "-name", "clock")


def test_a_node_knows_its_descriptors_and_when_its_certificates_end(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        node = cluster.any()
        node.stop()
        cert, key = certificate(tmp_path, "localhost")  # of 30 days
        node.start("-tls-cert", cert, "-tls-key", key)

        def values(answer, name, **labels):
            return [one["nodes"]["n1"]["value"] for one in series(answer, name, **labels)]

        name = "hamster_expires_in_seconds"
        answer = metrics_when(
            node,
            "all is measured",
            lambda a: len(values(a, name)) == 3 and series(a, "hamster_open_descriptors"),
        )
        assert round(values(answer, name, what="tls_certificate")[0] / DAY_S) == 30
        assert round(values(answer, name, what="ca")[0] / DAY_S / 365) == 100
        (used,), (limit,) = (
            values(answer, f"hamster_{n}") for n in ("open_descriptors", "descriptor_limit")
        )
        assert 10 < used < 200 < limit
        assert values(answer, "hamster_rocksdb_stall_seconds_total") == [0, 0]
        assert values(answer, "hamster_disk_full_in_seconds") == []


@pytest.mark.parametrize(
    ("words", "code", "text"),
    [
        ("metrics -history 2d", 2, "from 1m to 24h"),
        ("metrics -history 1h -name nonsense", 1, "no series"),
        ("metrics -name nonsense", 1, "no metric"),
        ("metrics -node nobody", 1, "no node has this name"),
        ("top -frames 0", 2, "1 or more"),
        ("top -interval 1ms", 2, "100ms or more"),
    ],
)
def test_mistakes_are_explained(hamster, words, code, text):
    run = hamster.cli(*words.split(), "-data-dir", hamster.data_dir)
    assert (run.returncode, run.stdout) == (code, "")
    assert text in run.stderr


def test_top_prints_json_until_nobody_reads(hamster):
    command = [BINARY, "top", "-data-dir", hamster.data_dir, "-json", "-interval", "100ms"]
    with subprocess.Popen(command, env=environment(), stdout=subprocess.PIPE) as top:
        try:
            frame = json.loads(top.stdout.readline())
            top.stdout.close()
            assert top.wait(timeout=60) == 0
        finally:
            top.kill()
    assert frame["requests_per_second"] == 0
    assert frame["nodes"][0]["disk_free_bytes"] > 0


def test_output_that_cannot_be_written_is_a_failure(hamster):
    command = [BINARY, "metrics", "-data-dir", hamster.data_dir, "-json"]
    with open("/dev/full", "w") as full:
        run = subprocess.run(
            command, env=environment(), stdout=full, stderr=subprocess.PIPE, check=False
        )
    assert run.returncode == 1 and b"could not be written" in run.stderr


def test_top_says_in_json_that_no_node_runs(tmp_path):
    command = [BINARY, "top", "-data-dir", tmp_path, "-json", "-frames", "1"]
    run = subprocess.run(command, env=environment(), capture_output=True, check=False)
    assert (run.returncode, json.loads(run.stdout)) == (3, {"error": "the node is not running"})


class Top:
    """`hamster top` on a terminal of its own."""

    def __init__(self, data_dir):
        self.master, self.slave = pty.openpty()
        self.resize(24, 80)
        self.modes = termios.tcgetattr(self.slave)
        self.output = b""
        self.process = subprocess.Popen(
            ["setsid", "--ctty", BINARY, "top", "-data-dir", data_dir, "-interval", "200ms"],
            env=environment() | {"TERM": "xterm", "LC_ALL": "C.UTF-8"},
            stdin=self.slave,
            stdout=self.slave,
            stderr=self.slave,
        )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.master)
        os.close(self.slave)

    def resize(self, lines, columns):
        fcntl.ioctl(self.master, termios.TIOCSWINSZ, struct.pack("4H", lines, columns, 0, 0))

    def read(self):
        while select.select([self.master], [], [], 0)[0]:
            self.output += os.read(self.master, 65536)
        return self.output.decode(errors="replace")

    def wait_frame(self, condition):
        """The lines of a whole frame from here on that meets the condition."""

        def found():
            frames = self.read().split("\x1b[H")[1:-1]
            plain = [re.sub(r"\r|\x1b\[[\d;]*[a-zA-Z]", "", frame).splitlines() for frame in frames]
            return next(filter(condition, plain), None)

        self.output = b""
        return wait_for(lambda: f"a frame in {self.output[-3000:]}", found)

    def wait_end(self):
        wait_for("top ends", lambda: self.read() is not None and self.process.poll() is not None)
        assert self.process.returncode == 0
        assert self.read().endswith("\x1b[?25h\x1b[?1049l")
        assert termios.tcgetattr(self.slave) == self.modes


def test_top_fits_the_terminal_and_outlives_a_restart(fresh):
    with Top(fresh.data_dir) as top:
        frame = top.wait_frame(lambda lines: any(line.startswith("HISTORY") for line in lines))
        assert len(frame) <= 24 and max(map(len, frame)) <= 80
        top.resize(9, 40)
        top.wait_frame(lambda lines: len(lines) <= 9 and max(map(len, lines)) <= 40)
        fresh.stop()
        top.wait_frame(lambda lines: lines[0].startswith("No answer since"))
        fresh.start()
        top.wait_frame(lambda lines: lines[0].startswith("hamster top"))
        fresh.process.send_signal(signal.SIGSTOP)  # a question that hangs does not hold up q
        os.write(top.master, b"q")
        top.wait_end()


@pytest.mark.parametrize("how", ["Ctrl-C", "SIGTERM"])
def test_top_gives_the_terminal_back(hamster, how):
    with Top(hamster.data_dir) as top:
        top.wait_frame(bool)
        if how == "Ctrl-C":
            os.write(top.master, b"\x03")
        else:
            top.process.terminate()
        top.wait_end()
