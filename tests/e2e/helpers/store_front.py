"""Gives a node the habits and faults of another store."""

import contextlib
import http.client
import http.server
import re
import threading

from hamster_process import Hamster
from import_command import s3_of

DENIED = 403, b"<Error><Code>AccessDenied</Code><Message>Access Denied.</Message></Error>"


class Relay(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        front = self.server
        front.heard.append(f"{self.command} {self.path}")
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
        if instead := front.instead(self.path):
            status, body = instead
            headers = [("Content-Length", str(len(body)))]
        else:
            with contextlib.closing(http.client.HTTPConnection(front.behind)) as connection:
                connection.request(self.command, self.path, sent, headers=dict(self.headers))
                got = connection.getresponse()
                status, headers, body = got.status, got.getheaders(), got.read()
        headers, body = front.alter(self, headers, body)
        self.send_response_only(status)
        for name, value in headers + front.adds:
            if not name.lower().startswith(front.hides):
                self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_HEAD = do_POST = do_GET

    def log_message(self, *_):
        pass


class Front(http.server.ThreadingHTTPServer):
    """Stands before a node. `instead` may answer a path itself, with a status and a body."""

    request_queue_size = 64

    def __init__(self, node):
        super().__init__(("127.0.0.1", 0), Relay)
        self.behind, self.s3 = f"127.0.0.1:{node.port}", s3_of(node)
        self.source = "-from", f"http://127.0.0.1:{self.server_address[1]}"
        self.heard, self.hides, self.instead = [], (), lambda _: None
        self.adds, self.alter = [], lambda _request, headers, body: (headers, body)

    def deny(self, pattern):
        self.instead = lambda path: DENIED if re.search(pattern, path) else None


def document(root, inside):
    return 200, f"<{root}>{inside}</{root}>".encode()


@contextlib.contextmanager
def fronted_node(kind=Hamster):
    with kind() as node, Front(node) as front:
        front.node = node
        threading.Thread(target=front.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield front
        finally:
            front.shutdown()
