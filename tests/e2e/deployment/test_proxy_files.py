"""What the proxies do with the files of deploy/proxies when nodes fail, are slow or are not ready.
Small servers play the nodes, and see what arrives."""

import concurrent.futures
import contextlib
import http.server
import threading
import time

import pytest
from proxies import CONSOLE_HOST, KINDS, S3_HOST, Proxy

from cluster import LIMIT_S, wait_for

PIECE = bytes(256 * 1024)
SILENCE_S = 65  # proxies like to give up after a minute


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def reply(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        if self.path == "/-/ready":  # so the first request needs a new connection
            self.send_header("Connection", "close")
        self.end_headers()

    def serve(self):
        node = self.server
        if self.path == "/-/ready":
            self.reply(200 if node.is_ready else 503)
            node.checks += 1
            return
        node.heard.append((self.command, self.path))
        length = int(self.headers["Content-Length"] or 0)
        if self.path == "/pieces":
            self.rfile.read(1)
            node.has_piece.set()
            length -= 1
        self.rfile.read(length)
        if self.path == "/slow":
            time.sleep(SILENCE_S)
        if self.path.startswith("/dies"):
            self.close_connection = True
        else:
            self.reply(503 if self.path.startswith("/busy") else 200)

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *_):
        pass


class Node(http.server.ThreadingHTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.port = self.console_port = self.server_port
        self.is_ready = True
        self.checks = 0
        self.heard = []
        self.has_piece = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_):
        """HAProxy ends each check with a reset."""

    def refuse_connections(self):
        self.shutdown()
        self.server_close()

    def __exit__(self, *_):
        self.refuse_connections()


@pytest.fixture
def nodes():
    with Node() as one, Node() as two, Node() as three:
        yield one, two, three


@pytest.fixture(params=KINDS)
def proxy(request, nodes, tmp_path):
    with Proxy(request.param, tmp_path, nodes) as running:
        yield running


def status_of(connection, method, path, body=None):
    connection.request(method, path, body)
    answer = connection.getresponse()
    answer.read()
    return answer.status


def ask(proxy, method, path, body=None):
    with proxy.connect() as connection:
        return status_of(connection, method, path, body)


@pytest.mark.parametrize("host", [S3_HOST, CONSOLE_HOST])
def test_a_write_that_a_node_may_have_done_is_not_repeated(proxy, nodes, host):
    writes = [("PUT", b""), ("PUT", b"small"), ("PUT", PIECE), ("DELETE", None), ("POST", b"x")]
    for number, (method, body) in enumerate(writes):
        for path, status in (f"/dies-{number}", 502), (f"/busy-{number}", 503):
            with proxy.connect(host) as connection:
                for _ in nodes:  # connections that were used before are treated differently
                    assert status_of(connection, "GET", "/") == 200
                try:
                    assert status_of(connection, method, path, body) == status
                except ConnectionError:  # HAProxy passes the end of such a connection on
                    assert (proxy.kind, status) == ("haproxy", 502)
            assert sum(node.heard.count((method, path)) for node in nodes) == 1


def test_a_write_that_no_node_has_seen_goes_to_the_next(proxy, nodes):
    """Also before a check has found out."""
    wait_for("the first checks", lambda: nodes[0].checks >= 2 or proxy.kind == "nginx")
    with proxy.connect() as connection:
        nodes[0].refuse_connections()
        assert {status_of(connection, "PUT", "/", body) for body in [b"1", PIECE] * 10} == {200}


def test_a_node_that_is_not_ready_gets_no_writes(proxy, nodes):
    nodes[0].is_ready = False

    def is_left_out():
        nodes[0].heard.clear()
        assert {ask(proxy, "PUT", "/", b"1") for _ in range(20)} == {200}
        return not nodes[0].heard

    wait_for("the node is left out", is_left_out)


def test_an_upload_passes_as_it_comes(proxy, nodes):
    with proxy.connect() as connection:
        connection.putrequest("PUT", "/pieces")
        connection.putheader("Content-Length", 2 * len(PIECE))
        connection.endheaders(PIECE)
        wait_for("the first piece", lambda: any(node.has_piece.is_set() for node in nodes))
        connection.send(PIECE)
        assert connection.getresponse().status == 200


@pytest.mark.full
@pytest.mark.long
def test_a_node_may_be_silent_for_more_than_a_minute(nodes, tmp_path_factory):
    def copy(proxy):
        with proxy.connect() as connection:
            connection.sock.settimeout(SILENCE_S + LIMIT_S)
            return status_of(connection, "PUT", "/slow", b"")

    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor() as pool:
        proxies = [
            stack.enter_context(Proxy(kind, tmp_path_factory.mktemp(kind), nodes))
            for kind in ("nginx", "haproxy", "caddy", "traefik")
        ]
        assert list(pool.map(copy, proxies)) == [200] * 4
