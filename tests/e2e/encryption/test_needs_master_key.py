"""Encryption of all objects begins only with a master key, and a new master key protects what is
there without further commands."""

from pathlib import Path

from backup_command import Place, back_up
from hamster_process import Hamster, wait_for
from import_command import s3_of
from master_keys import give_master_key

from cluster import Cluster

ADVICE = "needs a master key", "openssl rand", "another machine", "container", "-master-key-file"
NAMED = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "team"}


def alarms_of(node):
    return [alarm["name"] for alarm in node.status()["alarms"]]


def test_nothing_switches_it_on_without_a_master_key(fresh, tmp_path):
    file = tmp_path / "store.yaml"
    file.write_text("settings: {encrypt-all: true}\nbuckets: {declared: {}}")
    for words in ["encrypt"], ["encrypt", "-existing"], ["apply", file]:
        run = fresh.verb(*words)
        assert run.returncode != 0 and all(text in run.stderr for text in ADVICE), run
    s3 = s3_of(fresh)
    assert not fresh.status()["encrypts_all"] and not s3.list_buckets()["Buckets"]
    fresh.json("encrypt", "-off")

    s3.create_bucket(Bucket="box")
    asked = s3.put_object(Bucket="box", Key="a", Body=b"x", ServerSideEncryption="AES256")
    assert asked["ServerSideEncryption"] == "AES256"
    assert "master_key_missing" not in alarms_of(fresh)
    give_master_key(fresh)
    fresh.json("apply", file)
    assert fresh.status()["encrypts_all"]


def test_a_restore_returns_the_objects_and_reports_the_missing_key(fresh, tmp_path):
    give_master_key(fresh)
    fresh.json("encrypt")
    s3_of(fresh).create_bucket(Bucket="box")
    s3_of(fresh).put_object(Bucket="box", Key="a", Body=b"x")
    place = Place(tmp_path)
    place.add_to(fresh)
    back_up(fresh)
    with Hamster() as new:
        run = place.restore(new)
        assert run.returncode != 0 and "needs a master key" in run.stdout + run.stderr, run
        assert not new.status()["encrypts_all"]
        got = s3_of(new).get_object(Bucket="box", Key="a")
        assert got["ServerSideEncryption"] == "AES256" and got["Body"].read() == b"x"


def test_a_store_that_encrypts_without_one_goes_on_with_an_alarm(fresh):
    give_master_key(fresh)
    fresh.json("encrypt")
    key = fresh.flags[-1]
    fresh.stop()
    fresh.flags = ["-old-master-key", f"file:{key}"]  # the way back to cluster.secret
    fresh.start().json("rotate-key")
    wait_for("the alarm", lambda: "master_key_missing" in alarms_of(fresh))
    fresh.json("encrypt", "-existing")
    s3_of(fresh).create_bucket(Bucket="box")
    assert s3_of(fresh).put_object(Bucket="box", Key="a")["ServerSideEncryption"] == "AES256"
    fresh.flags = []
    give_master_key(fresh)
    wait_for("its end", lambda: "master_key_missing" not in alarms_of(fresh))


def test_a_new_master_key_starts_the_rotations(tmp_path):
    with Cluster(tmp_path, size=3) as cluster:
        first = cluster.nodes[0]
        first.json("kms", "key", "create", "team")
        s3 = s3_of(first)
        s3.create_bucket(Bucket="box")
        s3.put_object(Bucket="box", Key="own", Body=b"1", ServerSideEncryption="AES256")
        s3.put_object(Bucket="box", Key="named", Body=b"2", **NAMED)
        user = first.json("user", "create", "ada")
        give_master_key(*cluster.nodes)

        def keys():
            listed = first.json("kms", "key", "list")["keys"]
            return [(key["version"], key["kept_by"][:8], key["rotating"]) for key in listed]

        wait_for(keys, lambda: keys() == [(2, "key file", False)] * 2)
        assert s3.get_object(Bucket="box", Key="named")["Body"].read() == b"2"

        # Each rotation happens once.
        for node in cluster.nodes:
            assert node.stop() == 0
            node.start()
        cluster.wait_voters(3)
        assert not any("predates" in node.log() for node in cluster.nodes)
        assert user["access_key_id"] in first.verb("key", "list").stdout
        assert Path(first.data_dir, "cluster.secret.past").exists()
