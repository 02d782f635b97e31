"""Slices go by connections of the I/O loops, and by the bulk lane to a release that has none."""

import re
import subprocess
import urllib.request

import pytest
from bodies import MIB, fill, read_all
from hamster_process import ROOT

from cluster import BINARY, Cluster, wait_for

SIZES = [4096, 300_000, 3 * MIB + 1]
WITHOUT_THEM = "ff1717e"


def connections(node):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics") as answer:
        return float(re.search(rb"^hamster_body_connections (\S+)", answer.read(), re.MULTILINE)[1])


def use_until_connected(cluster, nodes, stored):
    def are_connected():
        for node in cluster.running():
            read_all(node, stored)
        return all(connections(node) > 0 for node in nodes)

    wait_for("connections for bodies", are_connected)


def test_bodies_take_their_own_connections_also_after_a_crash(tmp_path):
    with Cluster(tmp_path, 3) as cluster:
        cluster.wait_profile("2+1")
        use_until_connected(cluster, cluster.nodes, fill(cluster, "a", SIZES, multipart=False))
        stored = fill(cluster, "b", SIZES, multipart=False)
        cluster.nodes[2].kill()
        read_all(cluster.nodes[0], stored)
        cluster.nodes[2].start()
        use_until_connected(cluster, cluster.nodes, stored)
        assert [node.stop() for node in cluster.nodes] == [0, 0, 0]


def test_loops_share_connections_when_there_are_too_few(tmp_path):
    script = tmp_path / "limited"  # to three connections in each direction
    script.write_text(f'#!/bin/sh\nulimit -n 127\nexec {BINARY} "$@"\n')
    script.chmod(0o755)
    with Cluster(tmp_path, 3, binary=str(script)) as cluster:
        cluster.wait_profile("2+1")
        use_until_connected(cluster, cluster.nodes, fill(cluster, "a", SIZES, multipart=False))
        use_until_connected(cluster, cluster.nodes, fill(cluster, "b", SIZES * 3, multipart=False))
        assert max(map(connections, cluster.nodes)) <= 4  # with each other node, one each way
        assert [node.stop() for node in cluster.nodes] == [0, 0, 0]


@pytest.mark.full
@pytest.mark.long
def test_a_node_of_an_older_release_is_asked_as_before(tmp_path):
    words = [f"{ROOT}/scripts/released", WITHOUT_THEM]
    built = subprocess.run(words, stdout=subprocess.PIPE, text=True, check=False)
    if built.returncode == 3:
        pytest.skip(f"this clone is shallow, and lacks {WITHOUT_THEM}")
    assert built.returncode == 0
    with Cluster(tmp_path, 3, binary=built.stdout.strip()) as cluster:
        cluster.wait_profile("2+1")
        stored = fill(cluster, "a", SIZES, multipart=False)
        for node in cluster.nodes[:2]:
            assert node.stop() == 0
            node.binary = BINARY
            node.start()
            cluster.wait_redundant()
        use_until_connected(cluster, cluster.nodes[:2], stored)
        stored = fill(cluster, "b", SIZES)
        for node in cluster.nodes:
            read_all(node, stored)
        assert "not known here" not in cluster.nodes[2].log()
