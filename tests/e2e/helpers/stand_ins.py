"""Small servers that play what a node asks: Vault, an OpenID provider, a proxy, a name server."""

import base64
import http.server
import json
import select
import socket
import ssl
import subprocess
import threading
import time
import uuid
from pathlib import Path


def certificate(home: Path, host: str) -> tuple[Path, Path]:
    """One that is its own CA, and its key."""
    stem = home / uuid.uuid4().hex
    files = stem.with_suffix(".pem"), stem.with_suffix(".key")
    words = f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={stem.name}"
    more = ["-addext", f"subjectAltName=DNS:{host}", "-out", files[0], "-keyout", files[1]]
    subprocess.run(["openssl", *words.split(), *more], check=True, capture_output=True)
    return files


class Web:
    """answer() gives the status and a value for JSON; with a redirect, the location instead."""

    def __init__(self, tls=None, host="localhost"):
        self.heard = []
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_GET(self):
                sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                outer.heard.append((self.path, self.headers))
                status, value = outer.answer(self, json.loads(sent or "{}"))
                if status is None:
                    return
                body = json.dumps(value).encode()
                self.send_response(status)
                if status // 100 == 3:
                    self.send_header("Location", value)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            do_POST = do_CONNECT = do_GET

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*tls)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.port = self.server.server_address[1]
        self.url = f"{'https' if tls else 'http'}://{host}:{self.port}"
        threading.Thread(target=self.server.serve_forever, args=[0.05], daemon=True).start()

    def answer(self, request, body):
        raise NotImplementedError

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()


class Vault(Web):
    def __init__(self, token="token", namespace=None, **more):
        self.token, self.namespace = token, namespace
        self.active = None  # of a standby: the URL of the active server
        self.is_sealed = False
        self.facts = {"ttl": 0}  # of the token
        self.wrapped = {}
        super().__init__(**more)
        self.key_url = self.url + "/transit/hamster"

    def answer(self, request, body):
        if self.active:
            return 307, self.active + request.path
        if self.is_sealed:
            return 503, {"errors": ["Vault is sealed"]}
        shown = request.headers["X-Vault-Token"], request.headers["X-Vault-Namespace"]
        if shown != (self.token, self.namespace):
            return 403, {"errors": ["permission denied"]}
        if request.path.endswith("/lookup-self"):
            return 200, {"data": self.facts}
        if request.path.endswith("/renew-self"):
            return 200, {"auth": {"lease_duration": self.facts["ttl"]}}
        if "plaintext" in body:
            name = "vault:v1:" + uuid.uuid4().hex
            self.wrapped[name] = body["plaintext"]
            return 200, {"data": {"ciphertext": name}}
        if body["ciphertext"] in self.wrapped:
            return 200, {"data": {"plaintext": self.wrapped[body["ciphertext"]]}}
        return 400, {"errors": ["cipher: message authentication failed"]}


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Provider(Web):
    """Both of its documents have moved. Its key has signed nothing."""

    KEYS = json.dumps({"keys": [{"kty": "RSA", "n": base64url(b"\xff" * 256), "e": "AQAB"}]})

    def answer(self, request, body):
        if not request.path.startswith("/moved"):
            return 301, "/moved" + request.path
        if request.path.endswith("/keys"):
            return 200, json.loads(self.KEYS)
        return 200, {"issuer": self.url, "jwks_uri": self.url + "/keys"}

    def token(self) -> str:
        claims = {"iss": self.url, "sub": "s", "aud": "hamster", "exp": 4_000_000_000}
        parts = [json.dumps(part).encode() for part in ({"alg": "RS256"}, claims)]
        return ".".join(map(base64url, [*parts, b"\1" * 256]))


class Proxy(Web):
    """Knows CONNECT only. Every name is on loopback."""

    def answer(self, request, body):
        if (
            request.headers["Proxy-Authorization"]
            != "Basic " + base64.b64encode(b"u:p@ss").decode()
        ):
            return 407, {}
        request.close_connection = True
        with socket.create_connection(("127.0.0.1", int(request.path.split(":")[1]))) as server:
            request.wfile.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            other = {server: request.connection, request.connection: server}
            while True:
                ready = select.select(list(other), [], [])[0][0]
                data = ready.recv(65536)
                if not data:
                    return None, None
                other[ready].sendall(data)


def serve_names(addresses: list[str], delay_s: float = 0) -> None:
    """On 127.0.0.1, until the process ends: every name has these IPv4 addresses. Names below
    .invalid are refused at once, and the first other answer takes `delay_s`. Like some routers, it
    drops questions with EDNS."""
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))

    def serve(wait_s=delay_s):
        while True:
            query, peer = server.recvfrom(512)
            end = query.index(0, 12) + 5
            if len(query) > end:
                continue
            if query[: end - 5].endswith(b"\x07invalid"):
                server.sendto(query[:2] + bytes.fromhex("8183") + query[4:], peer)
                continue
            known = addresses if query[end - 3] == 1 else []  # type A
            head = query[:2] + bytes.fromhex(f"8180 0001 {len(known):04x} 0000 0000")
            start = bytes.fromhex("c00c 0001 0001 00000001 0004")
            rows = b"".join(start + socket.inet_aton(one) for one in known)
            time.sleep(wait_s)
            wait_s = 0
            server.sendto(head + query[12:end] + rows, peer)

    threading.Thread(target=serve, daemon=True).start()
