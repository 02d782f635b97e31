"""An import copies nothing into a bucket whose own settings expire what the source keeps."""

import pytest
from declaring import applied
from hamster_process import Hamster
from import_command import findings_of, importing, job_of, s3_of
from paired_sites import said

MIRROR = "-mirror", "-force"


@pytest.fixture(name="old")
def old_store():
    with Hamster() as node:
        yield node


def expire(node, bucket, *rules):
    whole = [{"Status": "Enabled", "Filter": {}} | rule for rule in rules]
    s3_of(node).put_bucket_lifecycle_configuration(
        Bucket=bucket, LifecycleConfiguration={"Rules": whole}
    )


def after(days, prefix=""):
    return {"Filter": {"Prefix": prefix}, "Expiration": {"Days": days}}


def noncurrent(**fields):
    return {"NoncurrentVersionExpiration": {"NoncurrentDays": 9} | fields}


def fill(node, buckets):
    applied(node, {"buckets": buckets})
    s3 = s3_of(node)
    for bucket in buckets:
        for body in b"1", b"2", b"3":
            s3.put_object(Bucket=bucket, Key="a", Body=body)


def count_versions(node, bucket):
    return len(s3_of(node).list_object_versions(Bucket=bucket).get("Versions", []))


def left_out(node):
    return {line.split(":")[0] for line in findings_of(node, "left_out").splitlines()}


def test_a_rule_that_expires_earlier_here_stops_the_copy(old, fresh):
    # The rule here, and the rule of the source.
    earlier = {
        "only-here": (after(9), None),
        "dated": ({"Expiration": {"Date": "2020-01-01T00:00:00Z"}}, after(9)),
        "sooner": (after(8), after(9)),
        "wider": (after(9), after(9, "logs/")),
        "off-there": (after(9), after(9) | {"Status": "Disabled"}),
        "keeps-fewer": (noncurrent(), noncurrent(NewerNoncurrentVersions=2)),
    }
    harmless = {
        "same": (after(9) | {"ID": "ours"}, after(9) | {"ID": "theirs"}),
        "later-and-narrower": (after(10, "logs/"), after(9)),
        "off-here": (after(9) | {"Status": "Disabled"}, None),
        "uploads": ({"AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 1}}, None),
    }
    buckets = {name: {"versioning": True} for name in earlier | harmless}
    fill(old, buckets)
    applied(fresh, {"buckets": buckets})
    for name, (here, there) in (earlier | harmless).items():
        expire(fresh, name, here)
        if there:
            expire(old, name, there)
    source = "-from", old.endpoint
    for words in ["-dry-run"], [], MIRROR:
        assert "-accept expires-here" in importing(fresh, *source, *words, codes=[4]).stdout
        assert left_out(fresh) == set(earlier)
    assert {name for name in buckets if count_versions(fresh, name) == 0} == set(earlier)

    s3_of(fresh).delete_bucket_lifecycle(Bucket="only-here")
    importing(fresh, *source, "-bucket", "only-here")
    assert "Complete, but for" in importing(fresh, *source, "-accept", "expires-here").stdout
    assert {count_versions(fresh, name) for name in buckets} == {3}


def test_a_window_that_expires_earlier_here_stops_the_copy(old, fresh):
    def window(days, older):
        return {"protection": {"days": days, "older": older}}

    earlier = {
        "versioned": {"versioning": True},
        "keeps": window(9, "keep"),
    }
    harmless = {"plain": {}, "longer": window(30, "expire"), "ruled": {"versioning": True}}
    fill(old, earlier | harmless)
    expire(old, "ruled", noncurrent())
    applied(fresh, {"buckets": {name: window(9, "expire") for name in earlier | harmless}})
    for words in ["-dry-run"], []:
        job = job_of(fresh, "-from", old.endpoint, *words, codes=[4])
        assert job["undecided"] == ["expires-here"] and left_out(fresh) == set(earlier)
    for name in earlier:
        assert count_versions(fresh, name) == 0
        assert f"hamster protect {name} -older keep" in findings_of(fresh, "left_out")
        said(fresh, f"protect {name} -older keep")
    assert job_of(fresh, "-from", old.endpoint)["complete"]
    assert {count_versions(fresh, name) for name in earlier} == {3}


def test_rules_that_an_import_has_brought_stop_no_later_run(old, fresh):
    fill(old, {"files": {"versioning": True}})
    expire(old, "files", after(9))
    source = "-from", old.endpoint
    for _ in range(2):
        importing(fresh, *source)
    expire(old, "files", after(90))
    importing(fresh, *source)
    s3_of(old).delete_bucket_lifecycle(Bucket="files")
    importing(fresh, *source)
    importing(fresh, *source, *MIRROR)
    assert count_versions(fresh, "files") == 3
