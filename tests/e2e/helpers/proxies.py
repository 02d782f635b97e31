"""nginx, Caddy, HAProxy and Traefik with the files of deploy/proxies, on loopback.

Only addresses, names and paths are replaced, and Caddy is kept from talking to anybody else.
"""

import contextlib
import http.client
import json
import os
import socket
import ssl
import subprocess
from pathlib import Path

import pytest
from hamster_process import ROOT, SERVERS
from marks import only_full
from ports import free_port
from stand_ins import certificate

from cluster import LIMIT_S, Cluster, wait_for

KINDS = ["nginx", "haproxy", *only_full("caddy", "traefik")]
S3_HOST = "s3.test"
CONSOLE_HOST = "console.test"
NGINX = Path(SERVERS, "nginx")
HAPROXY = Path(SERVERS, "haproxy")
CADDY = Path(ROOT, "build", "caddy", "bin", "caddy")
TRAEFIK = Path(ROOT, "build", "traefik", "bin", "traefik")
QUIET_CADDY = "admin off\nauto_https off\nocsp_stapling off\nskip_install_trust\n"


def nginx_command(home, inside_http):
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    folders = "".join(f"{kind}_temp_path {home}/{kind};" for kind in kinds)
    (home / "nginx.conf").write_text(
        f"daemon off; master_process off; pid {home}/pid; events {{}}\n"
        f"http {{ access_log off; {folders}\n{inside_http}\n}}"
    )
    return [NGINX, "-p", home, "-c", "nginx.conf", "-e", home / "error.log"]


def replaced(text, changes):
    for old, new in changes.items():
        assert old in text, old
        text = text.replace(old, str(new))
    return text


def capitalized(metadata):
    """With the names as Caddy and Traefik pass them on. The manual warns of this."""
    return {"-".join(map(str.capitalize, k.split("-"))): v for k, v in metadata.items()}


def as_answered(metadata):
    """As a client of the shared node of tests/compat gets it."""
    return capitalized(metadata) if os.environ.get("BEHIND_TRAEFIK") else metadata


def traefik_command(home, port):
    """With the routes of the file traefik-routes.yml in `home`."""
    if not TRAEFIK.exists():
        pytest.skip("`scripts/setup full` installs Traefik, but only with micromamba")
    text = Path(ROOT, "deploy", "proxies", "traefik.yml").read_text("utf-8")
    file = home / "traefik.yml"
    file.write_text(replaced(text, {":443": f"127.0.0.1:{port}", "/etc/traefik": home}))
    return [TRAEFIK, "--configFile", file]


class Proxy:
    """In front of three nodes, each with a `port` and a `console_port`. A context manager."""

    def __init__(self, kind, home, nodes):
        self.kind, self.home, self.nodes = kind, home, nodes
        self.port = free_port()
        self.endpoint = f"https://{S3_HOST}:{self.port}"
        self.console = f"https://{CONSOLE_HOST}:{self.port}"
        self.ca = str(home / "cert.pem")
        self.process = None

    def _text_of(self, name, changes):
        changes = changes | {"example.com": "test", "/etc/ssl/hamster": self.home}
        for number, node in enumerate(self.nodes, 1):
            changes[f"10.0.0.{number}:9000"] = f"127.0.0.1:{node.port}"
            changes[f"10.0.0.{number}:9001"] = f"127.0.0.1:{node.console_port}"
        return replaced(Path(ROOT, "deploy", "proxies", name).read_text("utf-8"), changes)

    def _addresses(self):
        return {"0.0.0.0:443": f"127.0.0.1:{self.port}", "[::]:443": f"127.0.0.2:{self.port}"}

    def _nginx(self):
        changes = self._addresses() | {"/var/log/nginx/hamster.log": self.home / "log"}
        changes["proxy_read_timeout 3s"] = "proxy_read_timeout 20s"  # a test machine may be slow
        # As many a main file does.
        compresses = "gzip on; gzip_types *;\n"
        return nginx_command(self.home, compresses + self._text_of("nginx.conf", changes))

    def _haproxy(self):
        changes = {"/dev/log": "stdout", "user haproxy": "", "group haproxy": ""}
        # A test machine may allow few open files, and be slow.
        changes |= {"maxconn 8000": "maxconn 200", "timeout check 3s": "timeout check 20s"}
        file = self.home / "haproxy.cfg"
        file.write_text(self._text_of(file.name, self._addresses() | changes))
        return [HAPROXY, "-db", "-f", file]

    def _caddy(self):
        if not CADDY.exists():
            pytest.skip("`scripts/setup full` installs Caddy, but only with micromamba")
        changes = {
            ":443": f":{self.port}",
            "\n{\n": f"\n{{\n{QUIET_CADDY}default_bind 127.0.0.1\n",
            "servers {": "servers {\nprotocols h1 h2",  # a free port may be taken for UDP
        }
        file = self.home / "Caddyfile"
        file.write_text(self._text_of(file.name, changes))
        return [CADDY, "run", "--config", file]

    def _traefik(self):
        routes = self.home / "traefik-routes.yml"
        routes.write_text(self._text_of(routes.name, {"timeout: 3s": "timeout: 20s"}))
        return traefik_command(self.home, self.port)

    def __enter__(self):
        cert, key = certificate(self.home, f"{S3_HOST},DNS:*.{S3_HOST},DNS:{CONSOLE_HOST}")
        (self.home / "both.pem").write_bytes(cert.read_bytes() + key.read_bytes())
        cert.rename(self.ca)
        key.rename(self.home / "key.pem")
        command = getattr(self, "_" + self.kind)()
        with open(self.home / "log", "ab") as log:
            self.process = subprocess.Popen(
                command, env={"HOME": str(self.home)}, stdout=log, stderr=log
            )
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            wait_for(f"{self.kind} listens", self._listens)
            on_failure.pop_all()
        return self

    def _listens(self):
        assert self.process.poll() is None, self.log()
        # Not by binding the port: the proxy would fail if it tried at that moment.
        with (
            contextlib.suppress(ConnectionError),
            socket.create_connection(("127.0.0.1", self.port)),
        ):
            return self.kind != "traefik" or self._has_routes()
        return False

    def _has_routes(self):
        """Traefik listens before it has read them, and its certificate."""
        with contextlib.suppress(ssl.SSLError), self.connect() as connection:
            connection.request("GET", "/-/ready")
            return connection.getresponse().status == 200
        return False

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def log(self):
        return (self.home / "log").read_text(errors="replace")

    def connect(self, host=S3_HOST, source="127.0.0.1"):
        """A connection that does not open itself again."""
        tls = ssl.create_default_context(cafile=self.ca)
        connection = http.client.HTTPConnection(host, self.port)
        plain = socket.create_connection(("127.0.0.1", self.port), LIMIT_S, (source, 0))
        connection.sock = tls.wrap_socket(plain, server_hostname=host)
        connection.auto_open = False
        return contextlib.closing(connection)


class ClusterForProxies(Cluster):
    """Its nodes have the settings of the manual."""

    def new_node(self, name=None):
        node = super().new_node(name)
        node.console_port = free_port()
        node.flags = ["-console", f"127.0.0.1:{node.console_port}", "-domain", S3_HOST]
        node.flags += ["-trusted-proxy", "127.0.0.1", "-allow-sse-c-http"]
        return node


class PlainTraefik:
    """In front of one node, for every host and without TLS, as compose files have it."""

    def __init__(self, node):
        self.port, home = free_port(), Path(node.home)
        routes = {
            "routers": {"all": {"rule": "PathPrefix(`/`)", "service": "node"}},
            "services": {"node": {"loadBalancer": {"servers": [{"url": node.endpoint}]}}},
        }
        (home / "traefik-routes.yml").write_text(json.dumps({"http": routes}))
        command = traefik_command(home, self.port)
        self.process = subprocess.Popen(command, env={}, stdout=subprocess.DEVNULL)
        wait_for("Traefik has its route", self._is_ready)

    def _is_ready(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=LIMIT_S)
        with contextlib.closing(connection), contextlib.suppress(ConnectionError):
            connection.request("GET", "/-/ready")
            return connection.getresponse().status == 200
        return False

    def close(self):
        self.process.kill()
        self.process.wait()
