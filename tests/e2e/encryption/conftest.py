"""Fixtures that several files of this folder use."""

import os
import subprocess

import pytest
from vault_server import VAULT, RealVault

from cluster import Cluster, wait_for


@pytest.fixture
def node(tmp_path):
    cluster = Cluster(tmp_path, size=1)
    try:
        yield cluster.new_node().init()
    finally:
        cluster.close()


@pytest.fixture
def real_vault(tmp_path, monkeypatch):
    if not VAULT.exists():
        pytest.skip("Vault is not installed: `make setup` does it with micromamba")
    vault = RealVault(tmp_path)
    monkeypatch.setenv("VAULT_TOKEN", "a-token-of-the-test")
    monkeypatch.setenv("VAULT_CACERT", str(vault.ca))
    with open(tmp_path / "vault.log", "wb") as log:
        process = subprocess.Popen(
            [
                VAULT,
                "server",
                "-dev-tls",
                f"-dev-tls-cert-dir={tmp_path}",
                "-dev-no-store-token",
                "-dev-root-token-id=a-token-of-the-test",
                f"-dev-listen-address={vault.address}",
            ],
            stdout=log,
            stderr=log,
            env={**os.environ, "HOME": str(tmp_path)},
        )
    try:
        wait_for("Vault", vault.has_mounted_transit)
        vault.ask("transit/keys/hamster", {})
        yield vault
    finally:
        process.terminate()
        process.wait()
