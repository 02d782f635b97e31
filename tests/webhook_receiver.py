"""A receiver of webhooks on loopback that can be down, slow, failing, redirecting, or use TLS.

with Receiver() as receiver:        # it is up; receiver.url has a path
    receiver.status = 500           # also .delay_s, .body, .headers, .hangs
    receiver.refuses = lambda request: "bad" in request.keys
    receiver.down(); receiver.up()  # on the same port
    receiver.wait_for(3)            # requests that it has answered with 2xx
"""

import base64
import contextlib
import dataclasses
import hmac
import http.server
import json
import socket
import ssl
import threading
import time
import urllib.parse
from email.message import Message

from ports import free_port

LIMIT_S = 120  # a hang, not a promise


@dataclasses.dataclass
class Request:
    path: str
    headers: Message
    body: bytes

    @property
    def json(self):
        return json.loads(self.body)

    @property
    def sequence(self) -> int:
        return int(self.headers["webhook-id"].rpartition("_")[2])

    @property
    def records(self) -> list[dict]:
        """Empty for a test event."""
        return self.json.get("Records", [])

    @property
    def keys(self) -> list[str]:
        return [urllib.parse.unquote_plus(one["s3"]["object"]["key"]) for one in self.records]

    def is_signed_with(self, secret: str) -> bool:
        key = base64.b64decode(secret.removeprefix("whsec_"))
        start = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}."
        signature = base64.b64encode(hmac.digest(key, start.encode() + self.body, "sha256"))
        return self.headers["webhook-signature"] == "v1," + signature.decode()


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        receiver = self.server.receiver
        size = int(self.headers.get("Content-Length", 0))
        request = Request(self.path, self.headers, self.rfile.read(size))
        if len(request.body) < size:
            self.close_connection = True
            return
        receiver.heard.append(request)
        if receiver.hangs:
            self.rfile.read()  # until the other side closes
            self.close_connection = True
            return
        time.sleep(receiver.delay_s)
        status = 400 if receiver.refuses(request) else receiver.status
        if status // 100 == 2:
            receiver.take(request)
        self.send_response(status)
        for name, value in ({"Content-Length": len(receiver.body)} | receiver.headers).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(receiver.body)

    do_GET = do_POST

    def log_message(self, *_):
        pass


class _Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def finish_request(self, request, client_address):
        receiver = self.receiver
        # A sender may go away at any moment, or refuse the certificate.
        with contextlib.suppress(OSError):
            if receiver.tls:
                request = receiver.tls.wrap_socket(request, server_side=True)
            with request:
                receiver.connections.append(request)
                super().finish_request(request, client_address)


class Receiver:
    """`tls`: the files of a certificate for localhost, and of its key."""

    def __init__(self, tls=None, path="/events", is_up=True, address="127.0.0.1"):
        self.status, self.headers, self.body = 200, {}, b""
        self.delay_s = 0
        self.hangs = False
        self.refuses = lambda request: False
        self.heard: list[Request] = []
        self.taken: list[Request] = []  # those that it has answered with 2xx
        self.connections = []  # all that it has had
        self.tls = None
        if tls:
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(*tls)
        self.address, self.port = address, free_port()
        self.origin = f"https://localhost:{self.port}" if tls else f"http://{address}:{self.port}"
        self.url = self.origin + path
        self._server = None
        self._changed = threading.Condition()
        if is_up:
            self.up()

    def up(self):
        self._server = _Server((self.address, self.port), _Handler)
        self._server.receiver = self
        threading.Thread(target=self._server.serve_forever, args=[0.05], daemon=True).start()

    def down(self):
        if self._server:
            self._server.shutdown()
            self._server.server_close()
            self._server = None
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def take(self, request):
        with self._changed:
            self.taken.append(request)
            self._changed.notify_all()

    def wait_for(self, count) -> list[Request]:
        """All that it has taken, once these are `count` at least."""
        with self._changed:
            assert self._changed.wait_for(lambda: len(self.taken) >= count, LIMIT_S), (
                f"it has taken {len(self.taken)} requests of {count}, and heard {len(self.heard)}"
            )
            return list(self.taken)

    def events(self) -> list[Request]:
        """What it has taken, in that order, without repeats and without test events."""
        first = {}
        for request in list(self.taken):
            first.setdefault(request.headers["webhook-id"], request)
        return [request for request in first.values() if request.records]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.down()
