"""How destinations of alerts are added, changed and removed: by verb, with a key, and by `apply`.
What they then hear is in test_alerts.py."""

import json

import pytest
import yaml
from alert_checks import messages
from declaring import applied, refused, saved
from hamster_process import Hamster, hamster
from stand_ins import certificate
from webhook_receiver import Receiver

pytestmark = pytest.mark.full

SECRET_PATH = "/nobody-guesses-this"


@pytest.fixture
def old():
    with Receiver(path=SECRET_PATH) as made:
        yield made


@pytest.fixture
def new():
    with Receiver(path=SECRET_PATH) as made:
        yield made


def urls(node):
    return {one["name"]: one["url"] for one in node.json("alert", "list")["alerts"]}


def with_key(node, *words):
    return hamster(*words, "-endpoint", node.admin)


def test_a_key_cannot_silence_a_destination_unnoticed(fresh, old, new):
    assert "Nobody is told of alarms" in fresh.verb("status").stdout
    assert with_key(fresh, "alert", "add", "ops", old.url).stdout.startswith("Added ops (json, ")
    assert "Nobody is told of alarms" not in fresh.verb("status").stdout
    assert with_key(fresh, "alert", "add", "ops", old.url).stdout.startswith("Kept ops")
    assert not messages(old, "change")

    old.status = 500
    for words in ["add", "ops", new.url], ["add", "ops", new.url, "-heartbeat"], ["remove", "ops"]:
        run = with_key(fresh, "alert", *words, *["-no-test"] * (words[0] == "add"))
        assert run.returncode == 1 and "ops could not be told of this change" in run.stderr
    assert urls(fresh) == {"ops": f"{old.origin}/..."}
    assert fresh.verb("alert", "test", "ops").returncode == 1

    old.status = 200
    assert with_key(fresh, "alert", "add", "ops", new.url).stdout.startswith("Changed ops")
    (change,) = messages(old, "change")
    assert f"is changing the alert destination ops to {new.origin}/..." in change["text"]
    assert SECRET_PATH not in json.dumps(change)
    assert fresh.json("alert", "test", "ops")["has_arrived"]

    new.status = 500
    assert "could not be told" in fresh.json("alert", "remove", "ops")["warning"]
    assert not urls(fresh)


def test_the_end_of_a_heartbeat_is_told_to_the_others(fresh, old, new):
    fresh.json("alert", "add", "ops", old.url)
    fresh.json("alert", "add", "pulse", new.url, "-heartbeat")
    new.status = 500
    assert with_key(fresh, "alert", "remove", "pulse").returncode == 0
    (change,) = messages(old, "change")
    assert "is removing the alert destination pulse" in change["text"]


def test_a_later_or_removed_expected_write_is_told(fresh, old):
    fresh.json("alert", "add", "ops", old.url)
    fresh.json("bucket", "create", "backups")
    for every in "26h", "25h":
        fresh.json("bucket", "expect", "backups", every)
    assert not messages(old, "change")
    assert with_key(fresh, "bucket", "expect", "backups", "366d").returncode == 0
    applied(fresh, "buckets: {backups: {expect-write: off}}")
    later, removed = (one["text"] for one in messages(old, "change"))
    assert "is changing the expected write of the bucket backups to every " in later
    assert "is removing the expected write of the bucket backups" in removed


def test_mistakes_are_refused_and_leave_no_secret(fresh, old):
    fresh.json("alert", "add", "ops", old.url)
    for words, why in [
        ([old.url, "ops"], "the name of an alert destination"),
        (["node", old.url], "choose another"),
        (["OPS", old.url], "upper and lower case"),
        (["mail", "mail+" + old.url], "is none of json, text"),
        (["pulse", "text+" + old.url, "-heartbeat"], "a heartbeat has no format"),
    ]:
        run = fresh.verb("alert", "add", *words)
        assert run.returncode != 0 and why in run.stderr and SECRET_PATH not in run.stderr
    for n in range(7):
        fresh.json("alert", "add", f"more{n}", f"{old.url}{n}", "-no-test")
    assert "remove one first" in fresh.verb("alert", "add", "ninth", old.url).stderr
    shown = [fresh.verb(*words).stdout for words in (["report", "-"], ["export"], ["audit"])]
    assert all(shown) and SECRET_PATH not in "".join([*shown, fresh.log()])


def test_an_answer_that_shows_that_nobody_is_told_fails_the_test(fresh, old):
    of_ntfy = b'{"id":"a","time":1,"event":"message","topic":"t","message":"m"}'
    for old.status, old.body, flags, why in [
        (200, b"OK (not found)", ["-heartbeat"], "does not know this check"),
        (200, b"OK (rate limited)", ["-heartbeat"], "ignores this one"),
        (200, b"\n<!DOCTYPE html><html>", ["-heartbeat"], "a web page"),
        (200, b"<!doctype html><html>", [], "a web page"),
        (400, b"", [], "another format"),
        (200, of_ntfy, [], "put ntfy+ before the URL"),
    ]:
        run = fresh.verb("alert", "add", "ops", old.url, *flags)
        assert run.returncode == 1 and why in run.stderr, run
    assert fresh.json("alert", "add", "ops", "ntfy+" + old.url)["is_tested"]


def test_a_url_and_its_ca_outlast_a_new_secret_and_a_restart(tmp_path):
    files = certificate(tmp_path, "localhost")
    with Receiver(tls=files) as receiver, Hamster() as node:
        assert node.verb("alert", "add", "ops", receiver.url).returncode == 1
        words = "alert", "add", "ops", "-", "-ca", files[0], "-data-dir", node.data_dir
        assert hamster(*words, input=receiver.url + "\n").returncode == 0
        assert node.verb("rotate-secret").returncode == 0
        assert node.stop() == 0
        assert node.start().json("alert", "test", "ops")["has_arrived"]


def test_a_declaration_adds_changes_and_removes_them(fresh, old, new):
    def store(**alerts):
        return {"name": "store", "alerts": alerts}

    assert 'needs a "url"' in refused(fresh, store(ops={"heartbeat": False}))
    assert list(applied(fresh, store(ops={"url": old.url}), "-dry-run")) == ["alert ops"]
    assert not old.heard and not urls(fresh)
    assert list(applied(fresh, store(ops={"url": old.url}))) == ["alert ops"]
    assert not applied(fresh, store(ops={"url": old.url}))
    assert len(messages(old, "test")) == 1
    exported = yaml.safe_load(fresh.verb("export").stdout)
    assert exported["alerts"] == {"ops": {"url": {"env": "ALERT_URL_OPS"}}}

    new.status = 500
    (warning,) = fresh.json("apply", saved(fresh, store(ops={"url": new.url})))["warnings"]
    assert warning.startswith("alert ops: the test has not arrived")
    assert len(messages(old, "change")) == 1 and urls(fresh) == {"ops": f"{new.origin}/..."}

    fresh.json("alert", "add", "by-hand", old.url)
    run = with_key(fresh, "apply", saved(fresh, {"name": "store"}))
    assert run.returncode == 1 and "could not be told" in run.stderr
    new.status = 200
    assert list(applied(fresh, {"name": "store"})) == ["alert ops"]
    assert len(messages(new, "change")) == 1 and list(urls(fresh)) == ["by-hand"]
