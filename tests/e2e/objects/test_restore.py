"""`hamster restore` brings a bucket back to a past moment, says what it cannot bring back, and goes
on after a crash."""

import json
import os
import re
import shlex
import subprocess
import time
import urllib.request

import pytest
from customer_keys import OWN_KEY, TakesKeys
from hamster_process import environment
from versioned_buckets import LONG_S, Bucket, body_of, md5_of

from cluster import Cluster, hamster, wait_for

MANY = int(os.environ.get("RESTORE_OBJECTS", "100000"))


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with TakesKeys(tmp_path_factory.mktemp("restore"), 1) as cluster:
        yield cluster.any()


@pytest.mark.quick
def test_a_bucket_comes_back_and_the_printed_command_undoes_it(node):
    bucket = Bucket(node, "photos", versioning=None)
    bucket.put("from-before-versioning", b"null")
    bucket.set_versioning("Enabled")
    said = {"content-type": "image/png", "x-amz-meta-by": "ada", "x-amz-tagging": "a=b"}
    bucket.put("described", b"good", said)
    bucket.put("secret", b"good", OWN_KEY)
    bucket.put_in_parts("parts", [b"1" * (5 << 20), b"2"])
    for key in "deleted", "same":
        bucket.put(key, b"good")
    then, was = bucket.moment(), bucket.objects()
    for key in "from-before-versioning", "described", "secret", "parts", "ransom-note":
        bucket.put(key, b"bad")
    bucket.ask("DELETE", "deleted")
    damaged = bucket.objects()

    preview = json.loads(bucket.restore("-to", then, "-dry-run", "-json").stdout)
    outcomes = {key["key"]: key["outcome"] for key in preview["keys"]}
    assert outcomes == dict.fromkeys(set(was) - {"same"}, "restored") | {"ransom-note": "deleted"}
    assert (preview["to"], preview["exact"], preview["counts"]["unchanged"]) == (then, True, 1)
    assert "say -force to agree" in bucket.restore("-to", then, code=1).stderr
    assert bucket.objects() == damaged

    told = bucket.restore("-to", then, "-force").stdout
    assert bucket.objects() == was
    headers, body = bucket.ask("GET", "described")
    assert (headers["content-type"], headers["x-amz-meta-by"], body) == (
        "image/png",
        "ada",
        b"good",
    )
    assert headers["x-amz-tagging-count"] == "1"
    assert bucket.ask("GET", "secret", headers=OWN_KEY)[1] == b"good"
    assert bucket.client.request("GET", "/photos/secret")[0] == 400
    assert bucket.client.request("GET", "/photos/parts", {"partNumber": "2"})[2] == b"2"
    assert "Nothing to do" in bucket.restore("-to", then).stdout
    assert bucket.restore("-watch").stdout == told

    undo = shlex.split(told.split("To undo it:")[1])
    assert hamster(*undo[1:], "-force").returncode == 0
    assert bucket.objects() == damaged


def test_what_was_removed_for_good_is_named_and_stays_as_it_is(node):
    bucket = Bucket(node, "removed")
    bucket.put("in/older", b"too old")
    gone = {key: bucket.put(key, b"good") for key in ("in/older", "in/only", "in/nothing-left")}
    then = bucket.moment()
    for key in "in/older", "in/only", "in/new", "outside":
        bucket.put(key, b"bad")
    for key, version in gone.items():
        bucket.ask("DELETE", key, {"versionId": version})
    flags = "-to", then, "-prefix", "in/"
    preview = bucket.restore(*flags, "-dry-run", code=4).stdout
    assert sorted(re.findall(r"(\S+)  \(removed at \S+ by root\)", preview)) == sorted(gone)
    done = json.loads(bucket.restore(*flags, "-force", "-json", code=4).stdout)
    assert sorted(key["key"] for key in done["left_out"]) == sorted(gone)
    assert sorted(bucket.objects()) == ["in/older", "in/only", "outside"]
    assert bucket.ask("GET", "in/older")[1] == b"bad"


def test_the_preview_counts_the_locks_that_stay_on_old_versions(node):
    bucket = Bucket(node, "locks")
    lock = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"
    lock = (lock + "</ObjectLockConfiguration>").encode()
    bucket.ask("PUT", "", {"object-lock": ""}, body=lock, headers=md5_of(lock))
    held = md5_of(b"good") | {"x-amz-object-lock-legal-hold": "ON"}
    retained = md5_of(b"good") | {
        "x-amz-object-lock-mode": "GOVERNANCE",
        "x-amz-object-lock-retain-until-date": "2099-01-01T00:00:00Z",
    }
    for key, headers in ("held", held), ("retained", retained), ("free", None), ("same", held):
        bucket.put(key, b"good", headers)
    flags = "-to", bucket.moment(), "-dry-run"
    for key in "held", "retained", "free":
        bucket.put(key, b"bad")
    preview = json.loads(bucket.restore(*flags, "-json").stdout)
    assert (preview["counts"]["restored"], preview["locked_before"]) == (3, 2)
    assert "For 2 keys, the old version" in bucket.restore(*flags).stdout


def test_an_auditor_may_look_but_not_restore(node):
    bucket = Bucket(node, "audited")
    then = bucket.moment()
    bucket.put("new", b"bad")
    pair = node.json("user", "create", "checker")
    node.json("policy", "attach", "checker", "auditor")
    env = environment() | {
        "HAMSTER_ACCESS_KEY_ID": pair["access_key_id"],
        "HAMSTER_SECRET_ACCESS_KEY": pair["secret_access_key"],
    }
    command = [node.binary, "restore", "audited", "-to", then]
    command += ["-endpoint", f"http://127.0.0.1:{node.admin_port}"]
    looked, tried = (
        subprocess.run(
            [*command, flag], env=env, capture_output=True, text=True, timeout=LONG_S, check=False
        )
        for flag in ("-dry-run", "-force")
    )
    assert looked.returncode == 0 and "1 deleted" in looked.stdout, looked
    assert tried.returncode != 0 and "admin:RestoreBucket" in tried.stderr, tried
    assert list(bucket.objects()) == ["new"]


def test_mistakes_get_guidance(node):
    bucket = Bucket(node, "mistakes", versioning=None)
    assert "never had versioning" in bucket.restore("-to", "now", code=1).stderr
    bucket.set_versioning("Suspended")
    assert "Enable versioning first" in bucket.restore("-to", "now", code=1).stderr
    bucket.set_versioning("Enabled")
    for flags, code, words in [
        ("", 2, "-to needs the time"),
        ("-to soon", 2, "how long ago"),
        ("-to 2099-01-01", 1, "in the future"),
        ("-to 2h", 1, "it was made at"),
        ("-to now -prefix /a", 1, "no key of bucket mistakes begins with"),
        ("-to now -prefix=", 2, "-prefix"),
        ("-to now -stop", 2, "leave out -to"),
        ("-stop", 1, "has had no restore"),
    ]:
        assert words in bucket.restore(*flags.split(), code=code).stderr
    assert "as the prefix" in node.verb("restore", "mistakes/a", "-to", "now").stderr


def keys_done_by(nodes):
    texts = [
        urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics").read().decode()
        for node in nodes
    ]
    return sum(
        map(int, re.findall(r"^hamster_restore_keys_total\S* (\d+)", "".join(texts), re.MULTILINE))
    )


def restore_with_a_kill(cluster, bucket, then, was):
    """True if the next leader had to go on with it."""
    cluster.wait_voters(3)
    leader = cluster.leader()
    others = [node for node in cluster.nodes if node is not leader]
    bucket.node, bucket.client = others[0], others[0].client(60)
    before = keys_done_by(others)

    def first():
        return bucket.ask("HEAD", "0000000")[0]["etag"].strip('"')

    bucket.restore("-to", then, "-force", "-no-wait")
    wait_for("the first step", lambda: first() in was["0000000"], every_s=0.001)
    leader.kill()
    wait_for("a leader", lambda: bucket.client.request("HEAD", "/many")[0] == 200)
    bucket.restore("-to", then)  # it only watches, and so asks nothing
    counts = json.loads(bucket.restore("-watch", "-json").stdout)["counts"]
    assert (counts["restored"], counts["unchanged"]) == (len(was), 0)  # each key once
    assert bucket.objects() == was
    assert others[0].json("status")["restores"] == []
    leader.start()
    return keys_done_by(others) > before


@pytest.mark.full
def test_it_goes_on_when_the_leader_is_killed(tmp_path):
    with Cluster(tmp_path, 3) as cluster:
        bucket = Bucket(cluster.any(), "many")
        past = []
        for word in "good", "bad":
            bucket.put_many(1000, word)
            past.append((bucket.moment(), bucket.objects()))
        # There and back, until a kill has come in the middle.
        assert any(restore_with_a_kill(cluster, bucket, *one) for one in past * 5)


@pytest.mark.full
def test_many_overwritten_objects_come_back_without_their_bytes(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        node = cluster.any()
        bucket = Bucket(node, "many")
        bucket.put_many(MANY, "good")
        then, was = bucket.moment(), bucket.objects()
        bucket.put_many(MANY, "bad")
        assert len(was) == MANY
        assert not set(was.values()) & set(bucket.objects().values())

        def on_disk():
            return int(subprocess.check_output(["du", "-sB1", node.data_dir]).split()[0])

        shards, disk, begun = node.json("status")["stored_bytes"], on_disk(), time.monotonic()
        done = json.loads(bucket.restore("-to", then, "-force", "-json").stdout)
        took = time.monotonic() - begun
        grown = node.json("status")["stored_bytes"] - shards
        print(
            f"\n{MANY} objects restored in {took:.1f} s, with the preview. Shards grew by {grown} "
            f"bytes, the data directory by {(on_disk() - disk) / 2**20:.1f} MiB"
        )
        assert (done["exact"], done["counts"]["restored"], grown) == (True, MANY, 0)
        assert bucket.objects() == was
        for number in range(0, MANY, 97):
            assert bucket.ask("GET", f"{number:07}")[1] == body_of("good", number)
