"""What a lone node has stored becomes as safe as new objects when others join, by itself."""

import random

import pytest

from cluster import Cluster, all_there, wait_for


@pytest.mark.full
def test_old_objects_survive_any_dead_disk_after_growing(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        founder = cluster.any()
        client = founder.client(30)
        assert client.request("PUT", "/bucket")[0] == 200
        stored = {}
        for number, size in enumerate([1, 5000, 128 << 10, 200_000, 3 << 20] * 6):
            path = f"/bucket/{number}"
            stored[path] = random.Random(number).randbytes(size)
            assert client.request("PUT", path, body=stored[path])[0] == 200

        def has_no_bare_objects():
            layout = cluster.layout(founder)
            if layout is None or layout["profile"] != "2+1":
                return False
            return not any(kind["profile"].endswith("+0") for kind in layout["stored"])

        while len(cluster.nodes) < 3:
            cluster.grow()
        wait_for("all objects have redundancy", has_no_bare_objects)
        assert "on one disk only" not in founder.verb("status").stdout
        cluster.wait_redundant()
        for node in cluster.nodes:
            node.kill()
            for other in cluster.running():
                wait_for(
                    f"{other.name} serves", lambda n=other: n.client().request("GET", "/")[0] == 200
                )
                all_there(other, stored)
            node.start()
            cluster.wait_redundant()


def test_status_tells_of_objects_that_wait_for_their_parity(tmp_path):
    """They wait as long as the third node is down. With all nodes up it is over in a moment."""
    with Cluster(tmp_path) as cluster:
        first, _, last = cluster.nodes
        first.json("set-profile", "1+0")
        cluster.wait_profile("1+0")
        client = first.client(30)
        assert client.request("PUT", "/bucket")[0] == 200

        def stores_it_bare():
            """For a moment, writes may still follow the layout before."""
            assert client.request("PUT", "/bucket/bare", body=bytes(200_000))[0] == 200
            stored = (cluster.layout() or {}).get("stored", [])
            return any(kind["profile"] == "1+0" and kind["blobs"] for kind in stored)

        wait_for("an object without parity", stores_it_bare)
        last.kill()
        cluster.members()  # it may have led
        first.json("set-profile", "auto")
        wait_for("the alarm", lambda: "on one disk only" in first.verb("status").stdout)
