"""What a lone node has stored becomes as safe as new objects when others join, by itself."""

import concurrent.futures
import random

from cluster import Cluster, all_there, wait_for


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
        shown = []

        def has_no_bare_objects():
            shown.append(founder.verb("status").stdout)
            layout = cluster.layout(founder)
            if layout is None or layout["profile"] != "2+1":
                return False
            return not any(kind["profile"].endswith("+0") for kind in layout["stored"])

        # It looks from the start: the objects may have their parity before the last node is ready.
        with concurrent.futures.ThreadPoolExecutor() as pool:
            looks = pool.submit(wait_for, "all objects have redundancy", has_no_bare_objects)
            while len(cluster.nodes) < 3:
                cluster.grow()
            looks.result()
        # Until then status says so first, and nobody is told that all is well.
        assert any("on one disk only" in text for text in shown), shown[-1]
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
