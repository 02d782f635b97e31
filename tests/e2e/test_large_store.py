"""A store that was made without PUTs is one that a node could have written."""

import os
import re
import shutil
import subprocess
import sys

import pytest
from hamster_process import BINARY, ROOT, wait_for

sys.path.append(os.path.join(ROOT, "tests", "bench"))

import large_store
from large_store import BODY, BUCKET, key_of
from size_node import Server
from size_requests import send_all, signed

OBJECTS = 1500  # some in each level
KEYS = [key_of(number) for number in range(OBJECTS)]


@pytest.fixture
def folder(tmp_path):
    large_store.make(BINARY, tmp_path / "made", OBJECTS)
    return tmp_path / "made"


def assert_all_there(node):
    node.wait_checked()
    assert node.status()["verdict"] == "ok"
    client = node.client()
    for key in KEYS:
        assert client.request("GET", f"/{BUCKET}/{key}")[::2] == (200, BODY), key
    pages = (client.request("GET", f"/{BUCKET}", {"marker": key})[2] for key in ("", KEYS[999]))
    assert re.findall("<Key>([^<]+)", b"".join(pages).decode()) == KEYS


def test_a_node_reads_counts_and_deletes_all_of_it(folder):
    with Server(BINARY, folder, None) as node:
        node.serve()
        node.wait_checkpoint()  # which verifies the sum of the rows
        assert_all_there(node)
        assert node.json("scrub")["damaged_shards"] == 0
        status = node.status()
        cluster = status["cluster"]
        assert {OBJECTS} == {
            status["objects"],
            status["object_bytes"],
            node.json("usage")["owners"][0]["versions"],
            cluster["members"][0]["blobs"],
            cluster["members"][0]["repair"]["held"]["shards"],
            cluster["layout"]["stored"][0]["blobs"],
            cluster["durability"]["nodes"]["survives"][0]["objects"],
        }
        send_all(node.port, [signed(node.port, "DELETE", key) for key in KEYS])
        assert node.client().request("DELETE", f"/{BUCKET}")[0] == 204
        assert node.status()["contradictions"]["count"] == 0
        assert not re.search(r"\b(warn|error)\b", node.log(), re.IGNORECASE), node.log()


def test_its_segments_give_the_index_back(folder):
    shutil.rmtree(folder / "shards" / "index")
    with Server(BINARY, folder, None) as node:
        node.serve()
        assert_all_there(node)


def test_a_store_with_other_objects_is_refused_and_kept(folder):
    again = subprocess.run([large_store.PROGRAM, folder, "100"], capture_output=True, check=False)
    assert again.returncode != 0
    with Server(BINARY, folder, None) as node:
        node.serve()
        assert wait_for("a status", node.status)["objects"] == OBJECTS


@pytest.mark.full
def test_each_step_of_the_benchmark_gives_its_figures(tmp_path):
    words = [sys.executable, "-B", f"{ROOT}/tests/bench/size.py", BINARY, tmp_path]
    words += ["--millions", "2", "--cgroup", tmp_path]
    shown = subprocess.check_output(words, env=os.environ | {"BENCH_QUICK": "1"}, text=True)
    assert "| DELETE |" in shown and "not measured" not in shown
    assert "not limited" in shown
