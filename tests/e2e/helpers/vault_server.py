"""A real Vault on loopback."""

import json
import ssl
import urllib.request
from pathlib import Path

from hamster_process import ROOT
from ports import free_port

VAULT = Path(ROOT, "build/vault/bin/vault")


class RealVault:
    def __init__(self, home: Path):
        self.ca = home / "vault-ca.pem"
        self.address = f"127.0.0.1:{free_port()}"
        self.key_url = f"https://{self.address}/transit/hamster"

    def ask(self, path: str, body: dict) -> dict:
        request = urllib.request.Request(
            f"https://{self.address}/v1/{path}",
            json.dumps(body).encode(),
            {"X-Vault-Token": "a-token-of-the-test"},
        )
        trusted = ssl.create_default_context(cafile=self.ca)
        with urllib.request.urlopen(request, context=trusted, timeout=30) as answer:
            return json.loads(answer.read() or "{}")

    def has_mounted_transit(self) -> bool:
        try:
            self.ask("sys/mounts/transit", {"type": "transit"})
        except OSError:
            return False
        return True
