"""Object lock for those who rely on it: the report for auditors, clocks that lie, restarts, and
metadata that goes back."""

import base64
import csv
import hashlib
import io
import os
import shutil
import sys
import time

import pytest
from clocks import WRONG_CLOCK
from s3_client import Client, OffClient

from cluster import Cluster

DAY_S = 24 * 3600
ODD_KEYS = ['=HYPERLINK("http://127.0.0.1","free")', "two\nlines, and é"]


def until(days):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + days * DAY_S))


def put_locked(client, key, mode, days):
    headers = {
        "x-amz-object-lock-mode": mode,
        "x-amz-object-lock-retain-until-date": until(days),
        "content-md5": base64.b64encode(hashlib.md5(b"x").digest()).decode(),
    }
    status, headers, body = client.request("PUT", f"/records/{key}", headers=headers, body=b"x")
    assert status == 200, body
    return headers["x-amz-version-id"]


def purge(client, key, version, bypass=False):
    headers = {"x-amz-bypass-governance-retention": "true"} if bypass else {}
    return client.request("DELETE", f"/records/{key}", {"versionId": version}, headers)[0]


def make_bucket(client):
    assert (
        client.request("PUT", "/records", headers={"x-amz-bucket-object-lock-enabled": "true"})[0]
        == 200
    )


@pytest.mark.quick
def test_the_report_of_a_bucket(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        node = cluster.nodes[0]
        client = Client(node.port)
        make_bucket(client)
        for key in ODD_KEYS:
            put_locked(client, key, "COMPLIANCE", 10)
        freed = put_locked(client, "freed", "GOVERNANCE", 10)
        assert purge(client, "freed", freed) == 403
        assert purge(client, "freed", freed, bypass=True) == 204
        assert client.request("PUT", "/records/plain", body=b"x")[0] == 200

        report = node.json("retention", "report", "records")
        assert {v["key"] for v in report["versions"]} == set(ODD_KEYS)
        assert all(v["locked"] and v["mode"] == "COMPLIANCE" for v in report["versions"])
        assert [b["user"] for b in report["bypasses"]] == ["root"]
        assert report["bypasses"][0]["times"] == 1
        assert report["bypasses"][0]["last_version_id"] == freed

        rows = list(
            csv.DictReader(io.StringIO(node.verb("retention", "report", "records", "-csv").stdout))
        )
        assert [row["record"] for row in rows] == ["version", "version", "bypass"]
        assert rows[0]["key"] == "'" + ODD_KEYS[0] and rows[1]["key"] == ODD_KEYS[1]
        text = node.verb("retention", "report", "records").stdout
        assert "2 versions are locked" in text and "root bypassed governance mode 1 time," in text

        assert client.request("PUT", "/unlocked")[0] == 200
        for bucket in "unlocked", "absent":
            run = node.verb("retention", "report", bucket)
            assert run.returncode == 1 and bucket in run.stderr, run


@pytest.mark.skipif(os.uname().machine != "x86_64", reason="wrong_clock.py is for x86-64")
def test_a_clock_that_leaps_ends_no_lock(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        node = cluster.nodes[0]
        client = Client(node.port)
        make_bucket(client)
        version = put_locked(client, "key", "COMPLIANCE", 10)
        node.stop()
        leap_s = 30 * DAY_S + 1800  # not at the edge of an hour: the clocks count whole ms
        node.prefix = [
            sys.executable,
            WRONG_CLOCK,
            str(leap_s),
        ]
        node.start()
        client = OffClient(node.port, leap_s)
        assert (
            client.request("PUT", "/records/other", body=b"x")[0] == 200
        )  # cluster time leaps with it
        assert purge(client, "key", version) == 403
        assert abs(node.status()["lock_seconds_behind"] - leap_s) < 60
        assert "locks have not counted 30 d 0 h" in node.verb("status").stdout
        refused = node.verb("accept-time")
        assert refused.returncode == 1 and "-force" in refused.stderr, refused
        assert purge(client, "key", version) == 403

        assert node.verb("accept-time", "-force").returncode == 0
        assert node.status()["lock_seconds_behind"] < 60
        assert purge(client, "key", version) == 204


def test_no_restart_makes_locks_longer(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        node = cluster.nodes[0]
        before = node.status()["lock_seconds_behind"]  # as long as the very first commit took
        for end in node.kill, node.stop:
            end()
            time.sleep(1.2)
            node.start()
        assert node.status()["lock_seconds_behind"] <= before


def test_older_metadata_lifts_no_lock(tmp_path):
    backup = str(tmp_path / "metadata")
    with Cluster(tmp_path / "nodes", size=1) as cluster:
        node = cluster.nodes[0]
        client = Client(node.port)
        make_bucket(client)
        versions = {
            key: client.request("PUT", f"/records/{key}", body=b"x")[1]["x-amz-version-id"]
            for key in ("held", "longer")
        }
        assert node.verb("backup-metadata", backup).returncode == 0

        def send(method, path, query, body):
            md5 = base64.b64encode(hashlib.md5(body).digest()).decode()
            return client.request(method, path, query, {"content-md5": md5}, body)

        hold = b"<LegalHold><Status>ON</Status></LegalHold>"
        date = f"<Mode>COMPLIANCE</Mode><RetainUntilDate>{until(3650)}</RetainUntilDate>"
        retention = f"<Retention>{date}</Retention>".encode()
        assert send("PUT", "/records/held", {"legal-hold": ""}, hold)[0] == 200
        assert send("PUT", "/records/longer", {"retention": ""}, retention)[0] == 200
        assert node.json("retention", "release", "records")["released"] is False
        node.stop()
        shutil.rmtree(os.path.join(node.data_dir, "meta"))
        shutil.rmtree(os.path.join(node.data_dir, "checkpoints"), ignore_errors=True)
        recovered = node.verb("recover", "-from", backup, "-force")
        assert recovered.returncode == 0, recovered
        node.start()

        client = Client(node.port)
        for key, version in versions.items():
            status, _, body = client.request("DELETE", f"/records/{key}", {"versionId": version})
            assert status == 403 and b"retention release" in body, body
            assert purge(client, key, version, bypass=True) == 403
            one = f"<Object><Key>{key}</Key><VersionId>{version}</VersionId></Object>"
            body = send("POST", "/records", {"delete": ""}, f"<Delete>{one}</Delete>".encode())[2]
            assert b"AccessDenied" in body and b"retention release" in body, body
            assert client.request("GET", f"/records/{key}", {"versionId": version})[2] == b"x"
        assert node.status()["held_buckets"] == {"count": 1, "first": ["records"]}
        assert "the metadata went back: records" in node.verb("status").stdout
        report = node.json("retention", "report", "records")
        assert report["held"] and [r["source"] for r in report["rollbacks"]] == ["backup"]
        refused = node.verb("retention", "release", "records")
        assert refused.returncode == 1 and "may be lost" in refused.stderr, refused
        assert purge(client, "held", versions["held"]) == 403

        assert send("PUT", "/records/held", {"legal-hold": ""}, hold)[0] == 200
        assert node.json("retention", "release", "records", "-force")["released"] is True
        assert purge(client, "held", versions["held"]) == 403
        assert purge(client, "longer", versions["longer"]) == 204
        assert "buckets_held" not in node.verb("status").stdout
        report = node.json("retention", "report", "records")
        assert not report["held"] and report["rollbacks"][0]["released"]
        text = node.verb("retention", "report", "records").stdout
        assert "ROLLBACK" in text and "the operator released the bucket" in text
        table = node.verb("retention", "report", "records", "-csv").stdout
        last = list(csv.DictReader(io.StringIO(table)))[-1]
        assert last["record"] == "rollback" and "released" in last["last_action"]
