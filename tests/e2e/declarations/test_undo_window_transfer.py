"""The undo window travels with `apply`, `export` and an import."""

import yaml
from declaring import applied, refused, saved
from hamster_process import Hamster
from import_command import findings_of, importing, job_of, s3_of
from paired_sites import said


def windows(node):
    buckets = yaml.safe_load(said(node, "export"))["buckets"]
    return {name: one.get("protection") for name, one in buckets.items()}


def window(days, older):
    return {"days": days, "older": older}


def test_a_file_expires_nothing_unasked_and_ends_nothing_at_once(fresh):
    applied(fresh, {"buckets": {"old": {"versioning": True}}})
    s3_of(fresh).put_object(Bucket="old", Key="a", Body=b"1")
    week = {"protection": {"days": 7}}
    file = {"buckets": {"old": week, "new": week | {"lock": True}}}
    assert applied(fresh, file) and not applied(fresh, file)
    assert not applied(fresh, {"buckets": ["old", "new"]})
    assert windows(fresh) == {"old": window(7, "keep"), "new": window(7, "expire")}
    assert "-force" in refused(fresh, {"buckets": {"old": {"protection": window(7, "expire")}}})
    assert "needs versioning" in refused(fresh, {"buckets": {"new": {"versioning": "suspended"}}})
    for _ in range(2):
        answer = fresh.json("apply", saved(fresh, {"buckets": {"old": {"protection": "none"}}}))
        assert "ends only 7 days after" in str(answer["warnings"])


def test_an_export_says_which_buckets_lack_the_default(fresh):
    buckets = {"usual": {}, "bare": {"protection": "none"}, "long": {"protection": {"days": 400}}}
    file = {"settings": {"protect-new-buckets": "30d"}, "buckets": buckets}
    assert applied(fresh, file) and not applied(fresh, file)
    expected = {"usual": window(30, "expire"), "bare": "none", "long": window(400, "expire")}
    assert windows(fresh) == expected
    text = said(fresh, "export")
    with Hamster() as empty:
        applied(empty, text)
        assert said(empty, "export") == text


def test_an_import_brings_the_window_and_keeps_the_history(fresh):
    with Hamster() as old:
        days = {"new": 30, "longer-here": 3, "too-long": 300}
        applied(old, {"buckets": {name: {"protection": {"days": n}} for name, n in days.items()}})
        here = {"longer-here": {"protection": {"days": 9}}}
        applied(fresh, {"settings": {"max-protection": "90d"}, "buckets": here})
        for _ in range(2):
            assert job_of(fresh, "-from", old.endpoint)["complete"]
        assert windows(fresh) == {
            "new": window(30, "keep"),
            "longer-here": window(9, "expire"),
            "too-long": window(90, "keep"),
        }
        assert "EXPIRE" in findings_of(fresh, "note")


def test_an_import_without_versions_says_what_the_default_window_refuses(fresh):
    applied(fresh, {"settings": {"protect-new-buckets": "30d"}})
    with Hamster() as old:
        s3 = s3_of(old)
        s3.create_bucket(Bucket="files")
        for key in "abc":
            s3.put_object(Bucket="files", Key=key, Body=b"1")
        assert job_of(fresh, "-from", old.endpoint)["complete"]
        assert windows(fresh) == {"files": window(30, "keep")}
        s3.put_object(Bucket="files", Key="a", Body=b"22")
        s3.delete_object(Bucket="files", Key="b")
        importing(fresh, "-from", old.endpoint, "-mirror", "-force", codes=[4])
        assert "The bucket is protected" in findings_of(fresh, "note")
        assert "The bucket is protected" in findings_of(fresh, "left_out")
    for key in "ab":
        assert s3_of(fresh).get_object(Bucket="files", Key=key)["Body"].read() == b"1"
