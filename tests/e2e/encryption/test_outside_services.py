"""How a node reaches Vault and OpenID providers: names, CAs, proxies, redirects."""

import functools
import os
import resource
import shutil
import socket
import subprocess
import sys
import urllib.error
import urllib.parse
import urllib.request
import uuid
from pathlib import Path

import pytest
from stand_ins import Provider, Proxy, Vault, certificate, serve_names

from cluster import hamster, wait_for


@pytest.fixture(autouse=True)
def plain_environment(monkeypatch):
    for name in list(os.environ):
        if name.upper().endswith("_PROXY") or name.startswith(("SSL_CERT_", "VAULT_")):
            monkeypatch.delenv(name)
    monkeypatch.setenv("VAULT_TOKEN", "token")


def apart(test):
    """Runs a test in a process with its own mounts, and a network that has only loopback."""

    @functools.wraps(test)
    def run(**fixtures):
        if os.environ.get("TEST_IS_APART"):
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            test(**fixtures)
            return
        words = ["unshare", "--net", "--mount", sys.executable, "-m", "pytest", "-q"]
        words += ["-p", "no:cacheprovider", f"--basetemp={fixtures['tmp_path']}/apart"]
        inner = subprocess.run(
            [*words, f"{__file__}::{test.__name__}"],
            env={**os.environ, "TEST_IS_APART": "1"},
            capture_output=True,
            text=True,
            check=False,
        )
        assert inner.returncode == 0, inner.stdout + inner.stderr

    return pytest.mark.skipif(os.geteuid() != 0, reason="only root can make namespaces")(run)


def own_names(home: Path, addresses: list[str], delay_s: float = 0) -> None:
    (home / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    subprocess.run(["mount", "--bind", home / "resolv.conf", "/etc/resolv.conf"], check=True)
    serve_names(addresses, delay_s)


def complaint_about(vault: Vault, home: Path) -> str:
    """`init` has a key wrapped and opened. Empty: it has worked."""
    run = hamster("init", "-data-dir", home / uuid.uuid4().hex, "-master-key-vault", vault.key_url)
    assert (run.returncode == 0) == ("Initialised" in run.stdout), run.stderr
    return "" if run.returncode == 0 else run.stderr


def has_keys_of(provider: Provider, node) -> bool:
    form = {
        "Action": "AssumeRoleWithWebIdentity",
        "Version": "2011-06-15",
        "RoleArn": "arn:aws:iam::000000000000:role/any",
        "RoleSessionName": "job",
        "WebIdentityToken": provider.token(),
    }
    with pytest.raises(urllib.error.HTTPError) as refusal:
        url = f"http://127.0.0.1:{node.port}/"
        urllib.request.urlopen(url, urllib.parse.urlencode(form).encode(), timeout=60)
    return b"No key of the provider has signed" in refusal.value.read()


@apart
def test_a_busy_node_finds_a_provider_at_its_last_address(tmp_path, node):
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    own_names(tmp_path, ["127.0.0.2", "127.0.0.3", "127.0.0.1"])
    tls = certificate(tmp_path, "login.test")
    with Provider(tls=tls, host="login.test") as provider:
        node.start("-oidc-ca", str(tls[0]))
        add = ["oidc", "add", provider.url, "-audience", "hamster"]
        wait_for("the provider", lambda: node.verb(*add).returncode == 0)
        idle = [socket.create_connection(("127.0.0.1", node.port)) for _ in range(1100)]
        wait_for("all of them", lambda: len(os.listdir(f"/proc/{node.process.pid}/fd")) > len(idle))
        assert has_keys_of(provider, node), node.log()


@apart
def test_a_slow_answer_after_the_quick_ones_for_a_search_list(tmp_path, monkeypatch):
    own_names(tmp_path, ["127.0.0.1"], delay_s=2.5)
    with (tmp_path / "resolv.conf").open("a") as file:  # as in a pod
        file.write("search a.invalid b.invalid c.invalid\noptions ndots:5\n")
    tls = certificate(tmp_path, "vault.test")
    monkeypatch.setenv("VAULT_CACERT", str(tls[0]))
    with Vault(tls=tls, host="vault.test") as vault:
        assert complaint_about(vault, tmp_path) == ""


@apart
def test_the_cas_of_each_system(tmp_path, monkeypatch):
    tls, other = certificate(tmp_path, "localhost"), certificate(tmp_path, "localhost")
    for folder in "/etc", "/usr/lib/ssl", "/var/lib":
        subprocess.run(["mount", "-t", "tmpfs", "none", folder], check=True)
    with Vault(tls=tls) as vault:
        assert "certificate verify failed" in complaint_about(vault, tmp_path)
        for name in [
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem",
        ]:
            os.makedirs(os.path.dirname(name), exist_ok=True)
            shutil.copy(tls[0], name)
            assert complaint_about(vault, tmp_path) == "", name
            os.remove(name)
        shutil.copy(tls[0], "/etc/ssl/certs/own.pem")
        subprocess.run(["openssl", "rehash", "/etc/ssl/certs"], check=True)
        assert complaint_about(vault, tmp_path) == ""
        monkeypatch.setenv("VAULT_CACERT", str(other[0]))
        assert "certificate verify failed" in complaint_about(vault, tmp_path)


@apart
def test_a_proxy(tmp_path, monkeypatch):
    tls = certificate(tmp_path, "vault.test")
    monkeypatch.setenv("VAULT_CACERT", str(tls[0]))
    with Vault(tls=tls, host="vault.test") as vault, Proxy() as proxy:
        monkeypatch.setenv("HTTPS_PROXY", f"http://u:wrong@127.0.0.1:{proxy.port}")
        said = complaint_about(vault, tmp_path)
        assert "407" in said and "wrong" not in said
        monkeypatch.setenv("https_proxy", f"u:p%40ss@127.0.0.1:{proxy.port}")
        assert complaint_about(vault, tmp_path) == ""
        assert [path for path, _ in proxy.heard] == [f"vault.test:{vault.port}"] * 2  # it was kept
        assert not any("X-Vault-Token" in headers for _, headers in proxy.heard)
        assert not any("Proxy-Authorization" in headers for _, headers in vault.heard)
        monkeypatch.setenv("NO_PROXY", "example.com, .test")
        own_names(tmp_path, ["127.0.0.1"])
        assert complaint_about(vault, tmp_path) == ""
        assert len(proxy.heard) == 2


def test_a_token_follows_a_standby_only_to_a_server_of_the_same_ca(tmp_path, monkeypatch):
    tls = certificate(tmp_path, "localhost")
    monkeypatch.setenv("VAULT_CACERT", str(tls[0]))
    with (
        Vault(tls=tls) as standby,
        Vault(tls=tls) as active,
        Vault(tls=certificate(tmp_path, "localhost")) as stranger,
        Vault() as plain,
    ):
        standby.active = active.url
        assert complaint_about(standby, tmp_path) == ""
        active.heard.clear()
        standby.active = stranger.url
        assert "certificate verify failed" in complaint_about(standby, tmp_path)
        standby.active = active.url.replace("localhost", "127.0.0.1")
        assert "mismatch" in complaint_about(standby, tmp_path)
        standby.active = plain.url
        assert "from https to http" in complaint_about(standby, tmp_path)
        assert active.heard == stranger.heard == plain.heard == []
