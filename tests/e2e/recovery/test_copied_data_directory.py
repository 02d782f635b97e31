"""A copy of a data directory does not act as the original."""

import contextlib
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from alert_checks import hears
from audit_downloads import download, findings
from botocore.exceptions import ClientError
from console_client import Console
from data_copies import copy_of
from hamster_process import ACCESS_KEY, MORE_ENVIRONMENT, SECRET_KEY
from marks import only_full
from paired_sites import client_at, pair_sites, site_call, verify_after_rollback, wait_site
from replicas import ROOT_PAIR, Site, connect
from s3_client import Client
from webhook_receiver import Receiver

from cluster import Cluster, Node, all_there, hamster, wait_for


def move(node):
    """To other files under the same path."""
    moved = copy_of(node, node.data_dir + ".moved")
    shutil.rmtree(node.data_dir)
    os.rename(moved, node.data_dir)


def alarms(node):
    return {one["name"] for one in node.status()["alarms"] if one["severity"] == "critical"}


def keys(site):
    return [row[0] for row in site.listing()]


def wait_until_held(site, *names):
    def held():
        return set(re.findall(r"\n(\S+).*\n.*confirm-move", site.run("jobs"))) == set(names)

    wait_for(lambda: site.run("jobs"), held)


def audit_log(site):
    listed = site.s3.list_objects_v2(Bucket="audit")["Contents"]
    files = (site.s3.get_object(Bucket="audit", Key=one["Key"]) for one in listed)
    return b"".join(file["Body"].read() for file in files)


@pytest.fixture
def linked():
    with Site() as first, Site() as second:
        for site in first, second:
            site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        connect(first, second)
        first.put("before")
        first.catch_up()
        yield first, second


@pytest.mark.full
def test_a_copy_says_that_it_holds_back_alerts(tmp_path):
    with Receiver() as receiver, Site() as original:
        original.run(f"alert add ops {receiver.url}")
        original.kill()
        with Site(copy_of(original, tmp_path / "copy")) as copy:
            hears(receiver, "began", "store_is_copy")
            assert copy.status()["copy"]["held_back"] == ["alerts"]


@pytest.mark.parametrize("tool", ["cp", "tar", *only_full("restic")])
def test_a_copy_is_known_and_the_original_never_is_one(tmp_path, tool):
    with Site() as original:
        original.kill()
        with Site(copy_of(original, tmp_path / "copy", tool)) as copy:
            assert copy.status()["copy"] == {"isolated": False, "held_back": []}
            assert not alarms(copy)
            assert "confirm-move" in copy.run("status")
        for file in Path(original.data_dir).rglob("*"):
            os.chown(file, os.getuid(), os.getgid())
            os.utime(file)
        original.data_dir = shutil.move(original.data_dir, original.data_dir + ".renamed")
        assert original.start().status()["copy"] is None


def test_a_restored_store_expires_nothing_before_its_locks_are_set_again():
    rule = {
        "Status": "Enabled",
        "Filter": {},
        "Expiration": {"Days": 1},
        "NoncurrentVersionExpiration": {"NoncurrentDays": 1},
    }
    with Site(extra=["-lifecycle-day", "1s"]) as site:

        def versions():
            return [one["Key"] for one in site.s3.list_object_versions(Bucket="data")["Versions"]]

        site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        site.put("evidence")
        site.put("other")
        assert site.stop() == 0
        move(site)
        site.start().s3.put_bucket_lifecycle_configuration(
            Bucket="data", LifecycleConfiguration={"Rules": [rule]}
        )
        wait_until_held(site, "expiry")
        assert site.status()["copy"]["held_back"] == ["lifecycle rules"]
        assert alarms(site) == {"store_is_copy"}
        assert versions() == ["evidence", "other"]
        site.hold("evidence", "ON")
        assert "revoked after the backup" in site.run("confirm-move", code=1)
        site.run("confirm-move -force")
        wait_for(versions, lambda: versions() == ["evidence"])
        assert not alarms(site)


def test_a_copy_with_older_metadata_says_that_it_keeps_shards(tmp_path):
    with Site() as site:
        site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        assert site.stop() == 0
        mixed = copy_of(site, tmp_path / "mixed")
        site.start().put("later")
        assert site.stop() == 0
        shutil.rmtree(f"{mixed}/shards")
        subprocess.run(["cp", "-a", f"{site.data_dir}/shards", mixed], check=True)
    with Site(mixed) as copy:
        wait_until_held(copy, "orphans")
        assert alarms(copy) == {"store_is_copy"}
        assert "shards that its metadata does not know" in copy.run("status")
        copy.run("confirm-move -force")
        assert not alarms(copy)


def test_all_waits_until_the_move_is_confirmed(linked, tmp_path, monkeypatch):
    first, second = linked
    second.s3.create_bucket(Bucket="audit", ObjectLockEnabledForBucket=True)
    monkeypatch.setitem(MORE_ENVIRONMENT, "HAMSTER_EXPORT_SECRET_KEY", SECRET_KEY)
    first.run(f"audit export set audit -url {second.endpoint} -access-key {ACCESS_KEY} -retain 1y")
    with Receiver() as receiver:
        first.run(f"webhook add hook {receiver.url}")
        rule = {"QueueArn": "arn:hamster:sqs::hook:webhook", "Events": ["s3:ObjectCreated:*"]}
        first.s3.put_bucket_notification_configuration(
            Bucket="data", NotificationConfiguration={"QueueConfigurations": [rule]}
        )
        assert first.stop() == 0
        backup = copy_of(first, tmp_path / "backup")
        first.start().put("later")
        first.catch_up()
        assert first.stop() == 0
        heard, logged = len(receiver.heard), audit_log(second)

        with Site(backup) as copy:
            copy.put("restored")
            assert Client(copy.port, secret_key="wrong").request("GET", "/data/denied")[0] == 403
            assert copy.stop() == 0
            wait_until_held(copy.start(), "replication", "webhook", "audit-export")
            assert copy.status()["copy"]["held_back"] == ["replicas", "events", "audit files"]
            assert alarms(copy) == {"store_is_copy"}
            assert "confirm-move" in copy.run("replication status")
            assert "confirm-move" in copy.run("webhook test hook", 1)
            told = copy.run(f"import -from {second.endpoint}", 1, ROOT_PAIR, "SOURCE")
            assert "confirm-move" in told
            assert "-force" in copy.run("confirm-move", 1)
            assert (len(receiver.heard), audit_log(second)) == (heard, logged)
            assert keys(second) == ["before", "later"]

            copy.run("confirm-move -force")
            copy.catch_up()
            assert keys(second) == ["before", "later", "restored"]
            wait_for("the event", lambda: any("restored" in one.keys for one in receiver.taken))
            for word in b"restored", b"denied", b"ConfirmMove":
                wait_for(f"{word} in the audit log", lambda w=word: w in audit_log(second))
            copy.kill()
            assert copy.start().status()["copy"] is None
            assert not alarms(copy) | alarms(second)


def test_an_older_backup_contradicts_no_audit_file(tmp_path, monkeypatch):
    monkeypatch.setitem(MORE_ENVIRONMENT, "HAMSTER_EXPORT_SECRET_KEY", SECRET_KEY)
    with Site() as first, Site() as vault:

        def wait_for_file_with(key):
            folder = tmp_path / "files"
            wait_for(key, lambda: any(key in one.read_text() for one in download(vault.s3, folder)))

        first.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        vault.s3.create_bucket(Bucket="audit-log", ObjectLockEnabledForBucket=True)
        first.run(
            f"audit export set audit-log -url {vault.endpoint} -access-key {ACCESS_KEY} -retain 1y"
        )
        assert first.stop() == 0
        backup = copy_of(first, tmp_path / "backup")
        first.start().put("after-the-backup")
        wait_for_file_with("after-the-backup")
        first.kill()
        with Site(backup) as copy:
            copy.put("at-once")
            copy.kill()
            copy.start().put("after-a-restart")
            copy.run("confirm-move -force")
            wait_for_file_with("after-a-restart")
            key = copy.json("audit", "export")["public_key"]
            code, found = findings(tmp_path / "files", "-public-key", key)
            assert (code, [kind for kind, _ in found]) == (0, ["recovery"])
            assert "undone" in copy.run(f"events -from {found[0][1] + 1}", 4)
            assert copy.run("audit").count("went on from a copy") == 1


def test_a_plain_move_breaks_nothing(linked, tmp_path):
    first, second = linked
    first.s3.create_bucket(Bucket="audit-log", ObjectLockEnabledForBucket=True)
    first.run("audit export set audit-log -retain 1y")
    first.run("user create idle")
    with Receiver() as receiver:
        first.run(f"webhook add hook {receiver.url}")
        rule = {"QueueArn": "arn:hamster:sqs::hook:webhook", "Events": ["s3:ObjectCreated:*"]}
        first.s3.put_bucket_notification_configuration(
            Bucket="data", NotificationConfiguration={"QueueConfigurations": [rule]}
        )
        version = first.put("last")
        last = json.loads(first.run("events -bucket data -json").splitlines()[-2])
        assert first.stop() == 0
        move(first)
        first.start().put("moved")
        assert "never" not in first.run("key list"), "it may be an old backup"
        first.run("confirm-move -force")
        assert "moved" in first.run(f"events -from {last['sequence'] + 1}")
        wait_for("events", lambda: {"last", "moved"} <= {k for e in receiver.taken for k in e.keys})
    first.catch_up()
    first.verify()
    files = tmp_path / "files"
    wait_for("the file", lambda: any("moved" in f.read_text() for f in download(first.s3, files)))
    key = first.json("audit", "export")["public_key"]
    verified = hamster("audit", "verify", str(files), "-public-key", key)
    assert verified.returncode == 0
    assert "No undone record" in verified.stdout
    assert "forks" not in verified.stdout
    preview = (
        Console(first.admin).sign_in().call("v1/restore/preview", bucket="data", to=last["time"])
    )
    assert preview.ok()["unknown_before"] is None
    first.s3.delete_object(Bucket="data", Key="last", VersionId=version)  # no bucket is held
    assert not alarms(first) | alarms(second)


def test_a_hold_that_an_older_backup_lacks_is_fetched_back(linked, tmp_path):
    first, second = linked
    assert first.stop() == 0
    backup = copy_of(first, tmp_path / "backup")
    first.start().hold("before", "ON")
    first.catch_up()
    first.kill()
    with Site(backup) as copy:
        copy.run("confirm-move -force")
        copy.catch_up()
        copy.run(f"import -from {second.endpoint} -bucket data -fetch-back", 0, ROOT_PAIR, "SOURCE")
        assert copy.head("before").get("ObjectLockLegalHoldStatus") == "ON"


def test_isolation_outlasts_its_flag(linked):
    first, second = linked
    assert first.stop() == 0
    first.extra = ["-isolated"]
    first.start().put("test")
    assert "-isolated" in first.run("confirm-move -force", 1)
    first.kill()
    first.extra = []
    wait_until_held(first.start(), "replication")
    assert keys(second) == ["before"]
    first.run("confirm-move -force")
    first.catch_up()


def test_a_receiver_refuses_a_clone_until_the_operator_chooses_it(linked, tmp_path):
    first, second = linked
    first.kill()
    cloned = copy_of(first, tmp_path / "clone", "blocks")
    first.start().put("first")
    first.catch_up()
    with Site(cloned) as clone:
        clone.put("clone")
        wait_for("both alarms", lambda: alarms(clone) == alarms(second) == {"second_sender"})
        first.put("goes on")
        first.catch_up()
        assert keys(second) == ["before", "first", "goes on"]
        assert not alarms(first)

        clone.run("confirm-move -force")
        clone.catch_up()
        first.put("too late")
        wait_for("its alarm", lambda: alarms(first) == {"second_sender"})
        assert keys(second) == ["before", "clone", "first", "goes on"]
        assert not alarms(clone)


@pytest.mark.parametrize(("tool", "alarm"), [("cp", "store_is_copy"), ("blocks", "second_sender")])
def test_a_copy_of_a_first_site_changes_nothing_at_the_second(tmp_path, tool, alarm):
    with Site() as first, Site() as second:
        pair_sites(first, second)
        wait_site(first, ready=True)
        first.kill()
        copies = [copy_of(first, tmp_path / name, tool) for name in ("test", "restored")]
        first.start().run("user create real")
        wait_for("the user", lambda: "real" in second.run("user list"))
        with Site(copies[0]) as copy:
            copy.run("user create tester")
            wait_for("its alarm", lambda: alarm in alarms(copy))
            wait_for("the reason", lambda: "confirm-move" in copy.run("site status", 1))
            if tool == "cp":
                assert "confirm-move" in copy.run("site hand-over", 1)
            assert "could not be told" in str(site_call(copy, "unpair"))
        wait_site(first, ready=True)
        assert ("two stores" in wait_site(second, ready=tool == "cp")["error"]) == (tool != "cp")
        assert "tester" not in second.run("user list")
        first.kill()
        with Site(copies[1]) as copy:
            copy.run("confirm-move -force")
            copy.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
            copy.put("restored")
            wait_for("the bucket", lambda: second.s3.list_buckets()["Buckets"])
            wait_for("the version", lambda: keys(second) == ["restored"])


def test_a_restored_first_site_brings_no_revoked_key_back(tmp_path):
    with Site() as first, Site() as second:
        pair_sites(first, second)
        leaked = first.json("user", "create", "alice")
        wait_site(first, ready=True)
        first.kill()
        backup = copy_of(first, tmp_path / "backup")
        first.start().json("key", "delete", leaked["access_key_id"])
        wait_site(first, ready=True)
        first.kill()
        with Site(backup) as restored:
            restored.run("confirm-move -force")
            restored.run("user create later")
            wait_for("the user", lambda: "later" in second.run("user list"))
            wait_site(second, waiting=1)
            with pytest.raises(ClientError, match="InvalidAccessKeyId"):
                client_at(second, leaked).list_buckets()


@pytest.mark.full
@pytest.mark.parametrize("side", [0, 1], ids=["sender", "receiver"])
def test_a_recovery_makes_neither_a_copy_nor_a_second_sender(linked, tmp_path, side):
    first, second = linked
    hurt = linked[side]
    hurt.run(f"backup-metadata {tmp_path}/backup")
    first.kill()
    first.start().put("later")
    first.catch_up()
    hurt.kill()
    for folder in "meta", "checkpoints":
        shutil.rmtree(Path(hurt.data_dir, folder), ignore_errors=True)
    hurt.run(f"recover -from {tmp_path}/backup -force")
    hurt.start()
    first.put("recovered")
    wait_for(first.link, lambda: "recovered" in keys(second))
    for site in linked:
        assert (site.status()["copy"], site.status()["second_senders"]) == (None, [])


def test_a_restored_sender_is_not_up_to_date_until_it_has_compared(linked, tmp_path):
    first, _ = linked
    first.kill()
    backup = copy_of(first, tmp_path / "backup")
    first.start().put("before", b"newer")
    first.catch_up()
    first.kill()
    with Site(backup) as restored:
        restored.run("confirm-move -force")
        assert restored.link()["may_differ"]
        restored.put("before", b"chosen")
        wait_for(restored.link, lambda: restored.link()["copied"] > 1)
        restored.catch_up()
        restored.verify()
        assert not restored.link()["may_differ"]


@pytest.mark.full
@pytest.mark.parametrize(
    ("is_site", "tool"),
    [
        (False, "cp"),
        (True, "blocks"),
        pytest.param(False, "blocks", marks=pytest.mark.full),
        pytest.param(True, "cp", marks=pytest.mark.full),
    ],
)
def test_a_restored_receiver_gets_again_what_it_has_lost(tmp_path, is_site, tool):
    with Site() as first, Site() as second:

        def send(key, restarts=False):
            if restarts:  # the baton goes on, as after a minute
                first.kill()
                first.start()
            first.put(key)
            wait_site(first, ready=True) if is_site else first.catch_up()

        for site in [first] if is_site else [first, second]:
            site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        (pair_sites if is_site else connect)(first, second)
        send("a")
        second.kill()
        backup = copy_of(second, tmp_path / "backup", tool)
        second.start()
        for key in "bc":
            send(key, restarts=tool == "blocks")
        second.kill()
        shutil.rmtree(second.data_dir)
        shutil.move(backup, second.data_dir)
        second.start()
        if is_site:
            verify_after_rollback(first)
        send("d")
        wait_for(lambda: keys(second), lambda: keys(second) == list("abcd"))
        assert not alarms(first) | alarms(second)


def start_all(nodes, *flags):
    for node in nodes:
        node.start(*flags, wait=False)
    for node in nodes:
        node.wait_ready()


def stop_all(nodes):
    for node in nodes:
        assert node.stop() == 0


@pytest.mark.full
def test_members_move_one_by_one_but_a_whole_cluster_needs_the_operator(tmp_path):
    with Cluster(tmp_path) as cluster:
        nodes = cluster.nodes
        for node in nodes:
            assert node.stop() == 0
            move(node)
            assert node.start().status()["copy"] is None
            wait_for("its files say so", lambda n=node: "counts as the original" in n.log())
        stop_all(nodes)
        for node in nodes:
            move(node)
        start_all(nodes)
        cluster.grow()  # its files are new, but it is a part of the copy
        assert all(node.status()["copy"] for node in nodes)
        assert nodes[3].stop() == 0
        assert nodes[1].json("confirm-move", "-force")["not_told"] == ["n4: it was not reached"]
        nodes[3].start()
        assert not any(node.status()["copy"] for node in nodes)


@pytest.mark.full
def test_isolated_members_form_a_cluster_and_one_command_ends_that(tmp_path):
    with Cluster(tmp_path) as cluster:
        nodes = cluster.nodes
        for flags in ["-isolated"], []:
            stop_all(nodes)
            start_all(nodes, *flags)
            assert all(node.status()["copy"]["isolated"] for node in nodes)
        cluster.wait_voters(3)
        assert cluster.leader().json("confirm-move", "-force")["not_told"] == []
        assert not any(node.status()["copy"] for node in nodes)

        for flags in ["-isolated"], []:  # one member, by mistake
            assert nodes[0].stop() == 0
            nodes[0].start(*flags, wait=False)
            wait_for("its status", nodes[0].status)
            wait_for("its alarm", lambda: "store_is_copy" in alarms(nodes[0]))
        nodes[0].json("confirm-move", "-force")
        cluster.wait_voters(3)


@pytest.mark.full
def test_copies_beside_their_cluster_do_not_disturb_it(tmp_path):
    with Cluster(tmp_path) as cluster, contextlib.ExitStack() as stack:
        nodes = cluster.nodes
        assert nodes[0].client().request("PUT", "/data")[0] == 200
        stop_all(nodes)
        copies = [Node(tmp_path, node.name + "-copy") for node in nodes]
        for node, copy in zip(nodes, copies, strict=True):
            stack.callback(copy.close)
            copy_of(node, copy.data_dir)
        # Its later epoch would make each member set its metadata aside.
        assert copies[0].verb("recover", "-force").returncode == 0
        copies[0].start("-listen", copies[0].listen)
        start_all(nodes)
        assert nodes[0].client().request("PUT", "/data/key", body=b"real")[0] == 200
        for copy in copies[1:]:
            copy.start("-listen", copy.listen, wait=False)
        for copy in copies:
            refusal = "an isolated copy of node " + wait_for("its status", copy.status)["node_id"]
            names = refusal, "an isolated copy of node " + copy.name.removesuffix("-copy")
            wait_for(refusal, lambda t=names: any(one in node.log() for node in nodes for one in t))
        for node in nodes:
            all_there(node, {"/data/key": b"real"})
            assert not alarms(node)
            assert cluster.members()[node.name]["address"] == node.listen


@pytest.mark.full
def test_a_cloned_member_keeps_apart_from_its_original_which_can_still_move(tmp_path):
    with Cluster(tmp_path) as cluster, contextlib.closing(Node(tmp_path, "clone")) as clone:
        node = cluster.followers()[0]
        assert node.stop() == 0
        copy_of(node, clone.data_dir, "blocks")
        node.start()
        clone.start("-listen", clone.listen, wait=False)
        wait_for(clone.log, lambda: f"original of this node runs at {node.listen}" in clone.log())
        wait_for("its alarm", lambda: clone.status() and "store_is_copy" in alarms(clone))
        assert clone.status()["copy"]["isolated"]
        assert cluster.members()[node.name]["address"] == node.listen
        clone.kill()
        assert node.stop() == 0
        assert node.start("-listen", clone.listen).status()["copy"] is None
