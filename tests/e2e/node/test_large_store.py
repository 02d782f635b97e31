"""A store that was made without PUTs is one that a node could have written."""

import os
import re
import shutil
import subprocess
import sys
import urllib.request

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
        assert not re.search("(WARN|ERROR) +(meta|kv|shards|reconcile) ", node.log()), node.log()


def compared_rows(node):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=30) as page:
        return int(re.search(r"\nhamster_compared_rows_total (\d+)", page.read().decode())[1])


@pytest.mark.full
def test_a_start_reads_no_rows_and_still_finds_an_old_image(tmp_path):
    folder = tmp_path / "made"
    large_store.make(BINARY, folder, 200_000)
    with Server(BINARY, folder, None) as node:
        node.serve()
        node.wait_checked()
    shutil.copytree(folder / "shards", tmp_path / "image")
    with Server(BINARY, folder, None) as node:
        node.serve()
        assert node.client().request("PUT", f"/{BUCKET}/late", body=b"x")[0] == 200
        node.process.kill()
        node.process.wait()
        node.serve()
        node.wait_checked()
        assert node.status()["verdict"] == "ok"
        assert compared_rows(node) < 50_000  # a few pages, while the counts are loaded
    shutil.rmtree(folder / "shards")
    shutil.move(tmp_path / "image", folder / "shards")
    with Server(BINARY, folder, None) as node:
        node.serve()

        def has_found_it():
            status = node.status()
            assert status["verdict"] != "ok"
            return status["cluster"]["members"][0]["repair"]["beyond_repair"] == 1

        wait_for("the lost shard", has_found_it)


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
