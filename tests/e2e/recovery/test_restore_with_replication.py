"""Going back in time where versions were copied: `restore` at either site, and `recover`."""

import re
import shutil
from pathlib import Path

import pytest
from replicas import LATER, ROOT_PAIR, Site, connect

from cluster import wait_for

KEY = {"Bucket": "data", "Key": "k"}


def times_of(site, version):
    """Those in the first line of the audit log about this version."""
    lines = sorted(line for line in site.run("audit -bucket data").splitlines() if version in line)
    return re.findall(r"\d{4}-\S+Z", lines[0])


def served(site):
    return site.s3.get_object(**KEY)["Body"].read()


def spoil(site):
    """Gives the good version and its date, which is not that of the bad one."""
    good = site.put("k", b"good")
    date = times_of(site, good)[0]
    site.put("k", b"bad")
    return good, date


def test_a_replica_is_restored_by_the_date_that_the_audit_log_shows(sites):
    first, second = sites
    good, date = spoil(first)
    connect(first, second)
    first.catch_up()
    assert times_of(second, good)[1] == date
    second.run(f"restore data -to {date} -force")
    assert served(second) == b"good"


def test_imported_history_is_older_than_its_bucket():
    with Site() as source, Site() as store:
        source.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        _, date = spoil(source)
        store.run(f"import -from {source.endpoint}", pair=ROOT_PAIR, of="SOURCE")
        assert "did not exist" in store.run("restore data -to 7d -force", code=1)
        told = store.run(f"restore data -to {date} -force", code=4)
        assert "does not tell" in told and f"of {date}" in told
        assert served(store) == b"good"


def test_a_purged_version_that_has_come_back_is_restored(sites):
    first, second = sites
    connect(first, second)
    good, date = spoil(first)
    first.catch_up()
    first.s3.delete_object(**KEY, VersionId=good)
    first.run(f"restore data -to {date} -force", code=4)
    first.run(f"import -from {second.endpoint}", pair=ROOT_PAIR, of="SOURCE")
    first.run(f"restore data -to {date} -force")
    assert served(first) == b"good"


def recover(first, tmp_path):
    first.stop()
    for folder in ("meta", "checkpoints"):
        shutil.rmtree(Path(first.data_dir, folder))
    first.run(f"recover -from {tmp_path}/backup -force")
    first.start()


@pytest.mark.full
def test_a_recovery_lifts_no_lock_at_the_second_site(sites, tmp_path):
    first, second = sites
    connect(first, second)
    second.accept("-unlocks")
    first.put("k", ObjectLockLegalHoldStatus="OFF")
    first.catch_up()
    first.run(f"backup-metadata {tmp_path}/backup")
    first.hold("k", "ON")
    first.s3.put_object_retention(**KEY, Retention={"Mode": "GOVERNANCE", "RetainUntilDate": LATER})
    first.s3.put_object_tagging(**KEY, Tagging={"TagSet": [{"Key": "keep", "Value": "yes"}]})
    first.catch_up()
    locked = first.descriptions()

    recover(first, tmp_path)
    wait_for(first.link, lambda: first.link()["copied"] + first.link()["failed"] > 1)
    assert second.descriptions() == locked

    first.hold("k", "OFF")
    wait_for(first.link, lambda: second.head("k")["ObjectLockLegalHoldStatus"] == "OFF")
    assert second.head("k")["ObjectLockRetainUntilDate"] == LATER


@pytest.mark.full
def test_a_recovery_repeats_no_shortening_that_was_overtaken(sites, tmp_path):
    first, second = sites

    def retain(year):
        lock = {"Mode": "GOVERNANCE", "RetainUntilDate": f"{year}-01-01"}
        first.s3.put_object_retention(**KEY, Retention=lock, BypassGovernanceRetention=True)

    connect(first, second)
    second.accept("-unlocks")
    first.put("k", ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=LATER)
    first.catch_up()
    second.stop()
    retain(2050)
    first.run(f"backup-metadata {tmp_path}/backup")
    retain(2080)
    first.stop()  # so that nothing is on its way
    second.start()
    first.start()
    first.catch_up()
    recover(first, tmp_path)
    wait_for(first.link, lambda: first.link()["copied"] + first.link()["failed"] > 1)
    assert second.head("k")["ObjectLockRetainUntilDate"].year == 2080


def test_a_hold_that_a_recovery_has_lost_is_fetched_back(sites, tmp_path):
    first, second = sites
    first.put("k")
    first.run(f"backup-metadata {tmp_path}/backup")
    first.hold("k", "ON")
    connect(first, second)
    first.catch_up()
    recover(first, tmp_path)
    line = f"import -from {second.endpoint} -bucket data -fetch-back"
    first.run(line, pair=ROOT_PAIR, of="SOURCE")
    assert first.head("k").get("ObjectLockLegalHoldStatus") == "ON"
