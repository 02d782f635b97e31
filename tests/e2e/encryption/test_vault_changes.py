"""What happens to Vault over the years: its tokens end, and it is replaced by another one."""

import json

from key_steps import BODY, get, metric, put, restart
from stand_ins import Vault, certificate

from cluster import Cluster, Node, wait_for


def alarm(one: Node) -> str:
    return wait_for("the members", one.members)[one.name]["key_alarm"]


def test_real_tokens(tmp_path, node, real_vault, monkeypatch):
    rights = 'path "transit/+/hamster" { capabilities = ["update"] }'
    real_vault.ask("sys/policies/acl/hamster", {"policy": rights})
    file, audit = tmp_path / "token", tmp_path / "vault-audit"
    real_vault.ask("sys/audit/file", {"type": "file", "options": {"file_path": str(audit)}})

    def give(**kind) -> str:
        made = real_vault.ask("auth/token/create", {"policies": ["hamster"], **kind})
        file.with_suffix(".new").write_text(made["auth"]["client_token"])
        file.with_suffix(".new").replace(file)
        return made["auth"]["client_token"]

    def facts(token: str) -> dict:
        return real_vault.ask("auth/token/lookup", {"token": token})["data"]

    def renewals() -> int:
        """By Vault's log: the facts have only the last one, and the first two are 3 s apart."""
        entries = map(json.loads, audit.read_text().split("\n")[:-1])
        granted = (one for one in entries if one["type"] == "response" and not one.get("error"))
        return sum(one["request"]["path"] == "auth/token/renew-self" for one in granted)

    def expect(text: str) -> None:
        wait_for(lambda: f"{text}, not {alarm(node)}", lambda: text in alarm(node))

    periodic = give(period="1h")
    monkeypatch.setenv("VAULT_TOKEN_FILE", str(file))
    node.start("-master-key-vault", real_vault.key_url)
    wait_for("two renewals", lambda: renewals() >= 2)
    renewed = facts(periodic)["last_renewal_time"]
    assert alarm(node) == "" and metric(node, "hamster_key_service_alarm") == 0
    assert metric(node, "hamster_key_service_token_end_seconds") > renewed

    give(period="1h", no_default_policy=True)
    expect("can neither renew")
    give(ttl="3s", renewable=False)
    expect("the token has ended")
    assert metric(node, "hamster_key_service_alarm") == 1
    assert f"WARNING: on {node.name}: Vault at https://" in node.verb("status").stdout
    assert f"Put a new token into {file}" in node.log()
    give(num_uses=100)
    expect("number of uses")
    give(ttl="1h")
    wait_for("the end of the alarm", lambda: alarm(node) == "")

    # Its limit shows only in what renewals grant.
    real_vault.ask("sys/auth/token/tune", {"default_lease_ttl": "1h", "max_lease_ttl": "48h"})
    monkeypatch.delenv("VAULT_TOKEN_FILE")
    monkeypatch.setenv("VAULT_TOKEN", give())
    restart(node, "-master-key-vault", real_vault.key_url)
    expect("cannot be renewed beyond that. Restart the node with a new token in VAULT_TOKEN")


def test_a_sealed_vault_is_an_alarm(node, monkeypatch):
    monkeypatch.setenv("VAULT_TOKEN", "token")
    with Vault() as vault:
        vault.facts = {"ttl": 5, "renewable": True}  # so the node looks every second
        node.start("-master-key-vault", vault.key_url)
        vault.is_sealed = True
        wait_for("the alarm", lambda: "Vault is sealed. If the node starts now" in alarm(node))
        vault.is_sealed = False
        wait_for("its end", lambda: alarm(node) == "")


def test_the_alarm_of_the_old_vault_names_its_variable(node, monkeypatch):
    monkeypatch.setenv("VAULT_TOKEN", "new")
    with Vault("old") as old, Vault("new") as new:
        monkeypatch.setenv("OLD_VAULT_TOKEN", "ended")
        node.start("-master-key-vault", new.key_url, "-old-master-key", "vault:" + old.key_url)
        assert wait_for("the alarm", lambda: alarm(node)).endswith(" in OLD_VAULT_TOKEN")


def test_a_token_goes_only_to_its_own_server(node, monkeypatch):
    monkeypatch.setenv("VAULT_TOKEN", "new")
    with Vault("old") as old, Vault("new") as new:
        flags = ["-master-key-vault", new.key_url, "-old-master-key"]
        run = node.verb("config", "check", *flags, "vault:" + old.key_url)
        assert run.returncode != 0 and "set OLD_VAULT_TOKEN" in run.stderr, run
        ports = ["-s3", "127.0.0.1:0", "-admin", "none"]
        run = node.verb("serve", *ports, *flags, "vault:" + old.key_url)
        assert run.returncode != 0 and "set OLD_VAULT_TOKEN" in run.stderr, run
        assert not old.heard
        node.start(*flags, f"vault:{new.key_url}-before")


def test_moving_to_a_vault_whose_key_has_the_same_name(tmp_path, monkeypatch):
    old_tls, new_tls = certificate(tmp_path, "localhost"), certificate(tmp_path, "localhost")
    monkeypatch.setenv("VAULT_TOKEN", "old")
    monkeypatch.setenv("VAULT_CACERT", str(old_tls[0]))
    with (
        Vault("old", tls=old_tls) as old,
        Vault("new", "team", tls=new_tls) as new,
        Cluster(tmp_path, size=1) as cluster,
    ):
        first = cluster.nodes[0]
        restart(first, "-master-key-vault", old.key_url)
        second = cluster.grow("-master-key-vault", old.key_url)
        wait_for("a bucket", lambda: first.client().request("PUT", "/bodies")[0] == 200)
        wait_for("encryption", lambda: "x-amz-server-side-encryption" in put(first, "first")[1])

        for name, value in {
            "VAULT_TOKEN": "new",
            "VAULT_CACERT": str(new_tls[0]),
            "VAULT_NAMESPACE": "team",
            "OLD_VAULT_TOKEN": "old",
            "OLD_VAULT_CACERT": str(old_tls[0]),
            "OLD_VAULT_NAMESPACE": "",
        }.items():
            monkeypatch.setenv(name, value)
        both = ["-master-key-vault", new.key_url, "-old-master-key", "vault:" + old.key_url]
        restart(first, *both)
        wait_for("the object", lambda: get(first, "first") == (200, BODY))
        wait_for(
            "the other node", lambda: (first.members() or {}).get("n2", {}).get("uptime_seconds")
        )

        def is_refused_for_the_other() -> bool:
            run = first.verb("rotate-key", "-no-wait")
            assert run.returncode != 0
            # Until the leader has heard of the restart, it names n1.
            return "n2 may not be able to open" in run.stderr

        wait_for("the refusal", is_refused_for_the_other)
        restart(second, *both)
        assert "needs -old-master-key" in first.verb("kms", "key", "list").stdout
        assert first.status()["cluster"]["key_difference"] == ""
        wait_for("the note", lambda: "need -old-master-key" in second.verb("status").stdout)
        wait_for("the rotation", lambda: first.verb("rotate-key").returncode == 0)
        wait_for("its end", lambda: "-old-master-key" not in second.verb("status").stdout)
        assert "-old-master-key" not in first.verb("kms", "key", "list").stdout
        assert {headers["X-Vault-Token"] for _, headers in old.heard} == {"old"}
        assert {headers["X-Vault-Token"] for _, headers in new.heard} == {"new"}

        old.is_sealed = True
        restart(second, "-master-key-vault", new.key_url)
        wait_for("the object", lambda: get(second, "first") == (200, BODY))
