"""`hamster bucket`, and the other steps of the first hour."""

import json
import os
import re
import signal
import subprocess
import termios
import time

import pytest
from console_client import Console
from hamster_process import BINARY, LIMIT_S, DiskNode, Node, environment, wait_for
from hamster_process import hamster as run_hamster
from paired_sites import paired_sites, wait_site
from s3_client import Client


def refusal(node, *words):
    run = node.verb(*words)
    assert run.returncode == 1, run
    return run.stderr


def users(node):
    return [user["name"] for user in node.json("user", "list")["users"]]


def test_what_it_prints_is_enough_for_restic(fresh, tmp_path):
    said = fresh.verb("bucket", "create", "backups", "-user", "restic").stdout
    (export,) = re.findall(r"  export (?:.*\\\n)*.*", said)
    (tmp_path / "file").write_text("kept")
    script = f"{export}\nrestic init && restic backup file && restic dump latest file"
    env = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "RESTIC_PASSWORD": "password"}
    output = subprocess.check_output(["sh", "-c", script], env=env, cwd=tmp_path, text=True)
    assert output.endswith("kept")
    (bucket,) = fresh.json("bucket", "list")["buckets"]
    assert (bucket["name"], bucket["owner"], bucket["versioning"]) == ("backups", "restic", "off")
    assert bucket["objects"] > 0
    assert "so it is not deleted" in refusal(fresh, "bucket", "delete", "backups")


@pytest.mark.quick
def test_create_show_and_delete(hamster):
    made = hamster.json("bucket", "create", "s3://photos/", "-user", "ada", "-versioning")
    assert (made["endpoint"], made["region"]) == (hamster.endpoint, "us-east-1")
    ada = Client(hamster.port, made["user"]["access_key_id"], made["user"]["secret_access_key"])
    assert "x-amz-version-id" in ada.request("PUT", "/photos/a", body=b"1")[1]
    assert ada.request("DELETE", "/photos/a")[0] == 204
    assert "2 versions" in refusal(hamster, "bucket", "delete", "photos")

    assert "user" not in hamster.json("bucket", "create", "more", "-user", "ada")
    assert ada.request("GET", "/more")[0] == 200
    hamster.json("bucket", "create", "records", "-object-lock")
    assert ada.request("GET", "/records")[0] == 403
    assert hamster.client().request("GET", "/records", {"object-lock": ""})[0] == 200
    assert re.search("object lock +on", hamster.verb("bucket", "show", "records").stdout)
    assert re.search(r"photos +ada +\S+ +on +0", hamster.verb("bucket", "list").stdout)
    assert 'created the bucket "records"' in hamster.verb("audit", "-bucket", "records").stdout

    hamster.json("bucket", "delete", "more")
    assert "there is no bucket" in refusal(hamster, "bucket", "show", "more")


def test_a_refused_bucket_leaves_no_user(hamster):
    hamster.json("bucket", "create", "taken")
    assert "exists already" in refusal(hamster, "bucket", "create", "taken", "-user", "bob")
    assert "small letters" in refusal(hamster, "bucket", "create", "Upper", "-user", "bob")
    assert "IP address" in refusal(hamster, "bucket", "create", "192.168.1.1", "-user", "bob")
    assert "bob" not in users(hamster)
    refusal(hamster, "bucket", "create", "unmade", "-user", "no name")
    assert hamster.client().request("HEAD", "/unmade")[0] == 404


def test_it_says_what_a_user_lacks_who_existed(hamster):
    hamster.json("user", "create", "eve")
    assert "there is a user eve" in refusal(hamster, "bucket", "create", "of-eve", "-user", "Eve")
    hamster.json("user", "disable", "eve")
    assert "user enable eve" in hamster.verb("bucket", "create", "of-eve", "-user", "eve").stdout


def test_the_admin_action_alone_gives_no_right_in_s3(hamster):
    root = Console(hamster.admin).sign_in()
    pair = hamster.json("user", "create", "clerk")

    def allow(*actions):
        statement = {"Effect": "Allow", "Action": actions, "Resource": "*"}
        document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
        root.call("v1/policies/put", name="clerk", document=document).ok()

    allow("admin:CreateBucket", "admin:DeleteBucket")
    hamster.json("policy", "attach", "clerk", "clerk")
    hamster.json("bucket", "create", "of-root")
    clerk = Console(hamster.admin).sign_in(pair["access_key_id"], pair["secret_access_key"])
    assert clerk.call("v1/buckets/create", bucket="of-clerk").status == 403
    assert clerk.call("v1/buckets/delete", bucket="of-root").status == 403
    allow("admin:CreateBucket", "admin:DeleteBucket", "s3:CreateBucket", "s3:DeleteBucket")
    assert clerk.call("v1/buckets/create", bucket="of-clerk", object_lock=True).status == 403
    assert clerk.call("v1/buckets/create", bucket="of-clerk", protect_days=7).status == 403
    clerk.call("v1/buckets/create", bucket="of-clerk").ok()
    clerk.call("v1/buckets/delete", bucket="of-root").ok()


def test_a_protected_bucket_from_its_creation_to_its_deletion(fresh):
    assert "always has versioning" in refusal(
        fresh, "bucket", "create", "kept", "-protect", "30", "-no-versioning"
    )
    assert fresh.verb("bucket", "create", "kept", "-protect", "0").returncode == 2
    [made] = fresh.json("bucket", "create", "kept", "-protect", "30")["buckets"]
    window = made["window"]
    assert (made["versioning"], window["days"], window["keeps_older"]) == ("on", 30, False)
    for body in b"old", b"newer":
        assert fresh.client().request("PUT", "/kept/a", body=body)[0] == 200
    assert re.search(r"\nkept +3 B +\S+ +30 days", fresh.verb("usage").stdout)
    assert fresh.status()["undo_windows"]["held_bytes"] == 3
    assert "hamster erase" in refusal(fresh, "bucket", "delete", "kept")
    fresh.json("protect", "kept", "-days", "7")
    assert "30 days; shrinks to 7 days" in fresh.verb("bucket", "show", "kept").stdout
    assert "`hamster protect kept -days 30` cancels" in fresh.verb("status").stdout
    fresh.json("protect", "kept", "-days", "30")
    assert "protection_shrinks" not in fresh.verb("status").stdout

    fresh.json("bucket", "create", "empty", "-protect", "30")
    assert Console(fresh.admin).sign_in().call("v1/buckets/delete", bucket="empty").status == 409
    fresh.json("bucket", "delete", "empty")
    assert fresh.status()["undo_windows"]["buckets"] == 1


def test_a_key_makes_no_bucket_that_would_lack_its_window(fresh):
    fresh.json("settings", "set", "protect-new-buckets", "10d")
    root = Console(fresh.admin).sign_in()
    for days in 9, 367:
        assert root.call("v1/buckets/create", bucket="kept", protect_days=days).status == 400
    assert fresh.json("bucket", "list")["buckets"] == []
    [made] = fresh.json("bucket", "create", "kept", "-protect", "9")["buckets"]
    assert (made["window"]["days"], made["window"]["next_days"]) == (9, None)


def test_newer_buckets_do_not_hide_a_window_that_shrinks(fresh):
    root = Console(fresh.admin).sign_in()
    names = ["real", *(f"decoy{i}" for i in range(21))]
    for name in names:
        root.call("v1/buckets/create", bucket=name, protect_days=30).ok()
    for name in reversed(names):
        root.call("v1/protection/set", bucket=name, days=0).ok()
    alarms = fresh.status()["alarms"]
    subjects = {one["subject"] for one in alarms if one["name"] == "protection_shrinks"}
    assert {"", "real"} < subjects and len(subjects) == 21


def test_a_new_bucket_of_a_paired_site_is_copied():
    with paired_sites() as (first, second):
        first.json("bucket", "create", "copied")
        first.json("bucket", "create", "scratch", "-no-versioning")
        wait_for("the copy", lambda: second.verb("bucket", "show", "copied").returncode == 0)
        wait_site(first, unversioned_names=["scratch"])
        assert "read-only" in refusal(second, "bucket", "create", "own")
        assert "read-only" in refusal(second, "bucket", "delete", "copied")


def test_status_says_how_much_fits_after_parity(tmp_path):
    paths = [str(tmp_path / f"disk{number}") for number in range(4)]
    with DiskNode(tmp_path, "n1", paths).found() as node:

        def layout():
            found = node.status()["cluster"]["layout"]
            return found if found["profile"] != "1+0" and "fits_bytes" in found else None

        k, m = map(int, wait_for("a layout", layout)["profile"].split("+"))
        free = max(disk["free_bytes"] for disk in node.disks().values())  # of their one device
        assert free / 3 < layout()["fits_bytes"] < free * k / (k + m)
        assert re.search("About .* more of large objects fit", node.verb("status").stdout)


def test_new_nodes_are_named_after_their_host(tmp_path):
    first, second, third = (Node(tmp_path, name) for name in "abc")
    try:
        first.start("-init", "-listen", first.listen, "-host", "nas.example.com")
        for node, host in (second, "backup"), (third, "nas"):
            words = ["-listen", node.listen, "-host", host, "-token", first.token()]
            node.start(*words, "-accept-less-redundancy")
        assert [node.status()["node"] for node in (first, second)] == ["nas", "backup"]
        assert re.fullmatch("nas-[0-9a-f]{4}", third.status()["node"])
        second.stop()
        assert second.start().status()["node"] == "backup"
    finally:
        for node in first, second, third:
            node.close()


@pytest.mark.parametrize(
    "flags, said",
    [
        (["-disks", "{}/disk*"], "no wildcard"),
        (["-disks", "{}/disk2"], "device"),
        (["-disks", "{}/full", "-same-device"], "it is not empty"),
        (["-token", "junk"], "not a join token"),
        (["-s3", "192.0.2.1:9000"], "does not have the address"),
    ],
)
def test_config_check_refuses_what_serve_would(tmp_path, flags, said):
    for name in "disk1", "disk2", "full/folder":
        (tmp_path / name).mkdir(parents=True)
    words = ["-data-dir", tmp_path / "disk1", "-admin", "none"]
    words += [] if "-token" in flags else ["-init"]
    words += [flag.format(tmp_path) for flag in flags]
    check = run_hamster("config", "check", *words)
    assert (check.returncode, said in check.stderr) == (2, True), check
    assert not any((tmp_path / "disk1").iterdir())
    serve = run_hamster("serve", *words, "-listen", Node(tmp_path, "n").listen)
    assert (serve.returncode != 0, said in serve.stderr) == (True, True), serve


@pytest.mark.parametrize("verb", ["trace", "status -watch", "events -watch"])
def test_a_verb_that_waits_never_catches_a_signal(hamster, verb):
    """A handler that lives only during each request can drop the signal."""
    words = [BINARY, *verb.split(), "-data-dir", hamster.data_dir]
    with subprocess.Popen(words, env=environment(), stdout=subprocess.DEVNULL) as process:
        try:
            for _ in range(3000):
                with open(f"/proc/{process.pid}/status") as status:
                    caught = int(re.search(r"SigCgt:\s+(\w+)", status.read())[1], 16)
                assert not caught >> (signal.SIGTERM - 1) & 1
                time.sleep(0.0002)
        finally:
            process.terminate()
        assert process.wait(LIMIT_S) == -signal.SIGTERM


def test_a_signal_at_the_prompt_for_a_secret_restores_the_echo(hamster):
    keyboard, terminal = os.openpty()
    words = [BINARY, "user", "create", "typed", "-access-key", "typed", "-secret-key-file", "-"]

    def has_echo():
        return bool(termios.tcgetattr(terminal)[3] & termios.ECHO)

    try:
        words += ["-data-dir", hamster.data_dir]
        with subprocess.Popen(words, env=environment(), stdin=terminal) as process:
            try:
                wait_for("the prompt", lambda: not has_echo())
            finally:
                process.terminate()
        assert has_echo()
    finally:
        os.close(keyboard)
        os.close(terminal)
