"""A node that is behind knows the members as well as the leader does."""

import json
import os
import signal
import socket

from cluster import Cluster


def test_a_node_that_was_paused_knows_who_has_joined(tmp_path):
    with Cluster(tmp_path) as cluster:
        behind = cluster.followers()[-1]
        behind.signal(signal.SIGSTOP)
        try:
            body = json.dumps({"node": cluster.grow().name})
            asked = {}
            # The requests wait for the node, and reach it before the log does.
            for verb in ("can-stop", "undrain", "transfer"):
                asked[verb] = socket.socket(socket.AF_UNIX)
                asked[verb].connect(os.path.join(behind.data_dir, "admin.sock"))
                head = f"POST /v1/cluster/{verb} HTTP/1.1\r\nHost: a\r\nContent-Length: {len(body)}"
                asked[verb].sendall(f"{head}\r\n\r\n{body}".encode())
        finally:
            behind.signal(signal.SIGCONT)
        for verb, connection in asked.items():
            with connection, connection.makefile() as lines:
                answer = lines.read()
            assert answer.startswith("HTTP/1.1 ") and "no member is called" not in answer, verb
