"""Versions between two sites: what arrives, what waits for consent, and who can change nothing."""

import datetime
import json
import random
import urllib.error
import urllib.request

import pytest
from botocore.exceptions import ClientError
from hamster_process import Hamster, wait_for
from paired_sites import (
    client_at,
    pair_sites,
    paired_sites,
    said,
    site_call,
    versioned_bucket,
    wait_site,
)
from site_steps import DATA, OF_SOURCE, K, listing

LATER = datetime.datetime(2099, 1, 1, tzinfo=datetime.UTC)
CLIENTS_KEY = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}


def fetch(url, body=None, headers=None):
    """Status and body, without a signature."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(urllib.request.Request(url, body, headers or {})) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read()


def waiting(second):
    return [one for one in site_call(second, "consent")["items"] if one["state"] == "waiting"]


def accept(second, items):
    site_call(second, "consent/decide", accept=[one["digest"] for one in items])


def accept_until_ready(first, second):
    def is_ready():
        if items := waiting(second):
            accept(second, items)
        return wait_site(first)["ready"]

    wait_for(lambda: wait_site(first), is_ready)


def set_policy(s3, effect, action, condition):
    statement = {"Effect": effect, "Action": action, "Principal": "*", "Condition": condition}
    statement["Resource"] = "arn:aws:s3:::data/*"
    policy = {"Version": "2012-10-17", "Statement": [statement]}
    s3.put_bucket_policy(**DATA, Policy=json.dumps(policy))


def tag(s3, key, name):
    s3.put_object_tagging(**DATA, Key=key, Tagging={"TagSet": [{"Key": name, "Value": "yes"}]})


def put_parts(s3, key, bodies):
    name = {**DATA, "Key": key, **CLIENTS_KEY}
    name["UploadId"] = s3.create_multipart_upload(**name)["UploadId"]
    parts = [
        {"PartNumber": n, "ETag": s3.upload_part(**name, PartNumber=n, Body=body)["ETag"]}
        for n, body in enumerate(bodies, 1)
    ]
    s3.complete_multipart_upload(**name, MultipartUpload={"Parts": parts})


def test_every_version_arrives_and_a_promoted_site_passes_it_on():
    flag = "-allow-sse-c-http"
    with paired_sites(flag) as (first, second), Hamster(extra=[flag]) as third:
        s3 = client_at(first)
        s3.create_bucket(**DATA, ObjectOwnership="ObjectWriter")
        s3.put_object(**K, Body=b"null")
        s3.put_bucket_versioning(**DATA, VersioningConfiguration={"Status": "Enabled"})
        ada = json.loads(said(first, "user create ada -json"))
        ada_id = client_at(first, ada).list_buckets()["Owner"]["ID"]
        s3.put_bucket_acl(**DATA, GrantWrite=f"id={ada_id}")
        client_at(first, ada).put_object(**DATA, Key="hers", Body=b"hers")
        large = random.Random(1).randbytes(5 * 2**20 + 77)
        sealed = {"empty": b"", "small": b"secret", "large": large}
        for key, body in sealed.items():
            s3.put_object(**DATA, Key=key, Body=body, **CLIENTS_KEY)
        put_parts(s3, "parts", [large, b"end"])
        s3.delete_object(**DATA, Key="gone")
        set_policy(s3, "Deny", "s3:Replicate*", {"Bool": {"aws:SecureTransport": "false"}})
        wait_site(first, ready=True)
        s3.put_object_acl(**K, GrantRead=f"id={ada_id}")
        wait_site(first, ready=True)
        said(first, "replication verify data")

        token = site_call(second, "promote", agreed=True, url=third.endpoint)["token"]
        site_call(third, "pair", token=token)
        wait_site(second, ready=True)
        assert listing(third) == listing(first)
        assert client_at(third, ada).get_object(**K)["Body"].read() == b"null"
        last = client_at(third)
        for key, body in {**sealed, "parts": large + b"end"}.items():
            assert last.get_object(**DATA, Key=key, **CLIENTS_KEY)["Body"].read() == body
        with pytest.raises(ClientError, match="AccessDenied"):
            last.get_object(**DATA, Key="small", **{**CLIENTS_KEY, "SSECustomerKey": "x" * 32})


def test_ordinary_replication_becomes_a_pairing_that_clients_cannot_see_or_drop():
    with Hamster() as first, Hamster() as second:
        s3 = client_at(first)
        for node in first, second:
            versioned_bucket(client_at(node), "data")
        made = json.loads(said(second, "replication accept data -json"))
        said(
            first,
            f"remote add far {second.endpoint}",
            HAMSTER_REMOTE_ACCESS_KEY_ID=made["access_key_id"],
            HAMSTER_REMOTE_SECRET_ACCESS_KEY=made["secret_access_key"],
        )
        said(first, "replication add data far")
        s3.put_object(**K)
        wait_for("the replica", lambda: listing(second))
        pair_sites(first, second)
        accept_until_ready(first, second)
        wait_for("the rule to go", lambda: "far" not in said(first, "replication status -json"))

        with pytest.raises(ClientError, match="ReplicationConfigurationNotFound"):
            s3.get_bucket_replication(**DATA)
        s3.delete_bucket_replication(**DATA)
        with pytest.raises(ClientError, match="site leave-out"):
            s3.put_bucket_versioning(**DATA, VersioningConfiguration={"Status": "Suspended"})
        s3.put_object(**K)
        wait_site(first, ready=True)
        assert listing(second) == listing(first)
        assert site_call(second, "only-here")["total"] == 0


def test_a_quota_that_has_followed_refuses_no_replica():
    with paired_sites() as (first, second):
        s3 = client_at(first)
        versioned_bucket(s3, "data")
        said(first, "quota set bucket data -objects 1")
        version = s3.put_object(**K)["VersionId"]
        wait_site(first, ready=True)
        s3.delete_object(**K, VersionId=version)
        s3.put_object(**K)
        wait_for("both versions", lambda: len(listing(second)) == 2)


def assert_read_only(node, other):
    s3 = client_at(node)
    for change in (
        lambda: s3.put_object(**K, Body=b"x"),
        lambda: s3.copy_object(**DATA, Key="copy", CopySource="data/k"),
        lambda: s3.create_multipart_upload(**K),
        lambda: s3.delete_object(**K),
        lambda: s3.delete_objects(**DATA, Delete={"Objects": [{"Key": "k"}]}),
        lambda: tag(s3, "k", "new"),
        lambda: s3.delete_bucket_lifecycle(**DATA),
        lambda: s3.create_bucket(Bucket="new"),
        lambda: s3.delete_bucket(**DATA),
    ):
        with pytest.raises(ClientError, match=r"AccessDenied.*read-only"):
            change()
    form = s3.generate_presigned_post(**K)
    body = "".join(
        f'--x\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
        for name, value in {**form["fields"], "file": "x"}.items()
    )
    kind = {"Content-Type": "multipart/form-data; boundary=x"}
    status, text = fetch(form["url"], f"{body}--x--\r\n".encode(), kind)
    assert status == 403 and b"read-only" in text
    assert "read-only" in said(node, f"import -from {other.endpoint}", code=1, **OF_SOURCE)
    assert s3.get_object(**K)["Body"].read() == b"kept"
    client_at(node, service="sts").get_session_token()


def test_only_the_first_site_takes_writes_and_the_audit_export_goes_on():
    with Hamster() as first, Hamster() as second:
        own = client_at(second)
        own.create_bucket(Bucket="audit", ObjectLockEnabledForBucket=True)
        versioned_bucket(client_at(first), "data")
        client_at(first).put_object(**K, Body=b"kept")
        pair_sites(first, second)
        wait_site(first, ready=True)
        said(second, "audit export set audit -retain 1d")
        site_call(first, "hand-over")
        assert_read_only(first, second)
        assert_read_only(second, first)
        wait_for("an audit file", lambda: own.list_objects_v2(Bucket="audit")["KeyCount"])


def test_only_the_second_sites_own_users_remove_what_the_first_has_deleted():
    with paired_sites() as (first, second):
        ada = json.loads(said(first, "user create ada -json"))
        s3, own = client_at(first, ada), client_at(second)
        versioned_bucket(s3, "data")
        version = s3.put_object(**K)["VersionId"]
        wait_site(first, ready=True)
        s3.delete_object(**K, VersionId=version)
        s3.delete_bucket(**DATA)
        versioned_bucket(s3, "data")
        s3.put_object(**DATA, Key="anew")
        wait_for("a question", lambda: site_call(second, "consent")["items"])
        with pytest.raises(ClientError, match="site allow data -deletes"):
            own.delete_object(**K, VersionId=version)
        site_call(second, "allow", bucket="data", deletes=True)
        with pytest.raises(ClientError, match="AccessDenied"):
            client_at(second, ada).delete_object(**K, VersionId=version)
        own.delete_object(**K, VersionId=version)
        own.delete_bucket(**DATA)
        wait_site(first, ready=True)
        assert listing(second) == listing(first)


def test_what_would_unlock_expire_or_publish_a_version_waits():
    with paired_sites() as (first, second):
        s3, copy = client_at(first), client_at(second)
        s3.create_bucket(**DATA, ObjectLockEnabledForBucket=True, ObjectOwnership="ObjectWriter")
        s3.delete_public_access_block(**DATA)
        set_policy(
            s3, "Allow", "s3:GetObject", {"StringEquals": {"s3:ExistingObjectTag/open": "yes"}}
        )
        rule = {"Status": "Enabled", "Expiration": {"Days": 1}}
        rule["Filter"] = {"Tag": {"Key": "brief", "Value": "yes"}}
        s3.put_bucket_lifecycle_configuration(**DATA, LifecycleConfiguration={"Rules": [rule]})
        s3.put_object(**K, ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=LATER)
        s3.put_object(**DATA, Key="tagged")
        accept_until_ready(first, second)

        def seen():
            head = copy.head_object(**K)
            public = [fetch(f"{second.endpoint}/data/{key}")[0] for key in ("tagged", "granted")]
            return "ObjectLockMode" in head, "Expiration" in head, public

        tag(s3, "k", "brief")
        s3.put_object_retention(**K, Retention={}, BypassGovernanceRetention=True)
        s3.put_object_legal_hold(**K, LegalHold={"Status": "ON"})
        tag(s3, "tagged", "open")
        s3.put_object(**DATA, Key="granted", ACL="public-read")
        for node in first, second:
            wait_site(node, owed=0, waiting=1, ready=False)
        assert seen() == (True, False, [403, 403])
        assert copy.head_object(**K)["ObjectLockLegalHoldStatus"] == "ON"
        (item,) = waiting(second)
        assert "3 versions" in item["proposed"] and "brief=yes" in item["proposed"]
        accept(second, [item])
        assert seen() == (False, True, [200, 200])

        tag(s3, "tagged", "closed")
        s3.put_object_acl(**DATA, Key="granted", ACL="private")
        wait_site(first, ready=True)
        assert seen() == (False, True, [403, 403])


def test_a_lifted_hold_is_refused_taken_back_and_accepted():
    with paired_sites() as (first, second):
        s3, copy = client_at(first), client_at(second)
        s3.create_bucket(**DATA, ObjectLockEnabledForBucket=True)
        s3.put_object(**K, ObjectLockLegalHoldStatus="ON")
        wait_site(first, ready=True)
        for is_taken_back in True, False:
            s3.put_object_legal_hold(**K, LegalHold={"Status": "OFF"})
            wait_site(first, waiting=1)
            site_call(second, "consent/decide", refuse=[waiting(second)[0]["digest"]])
            tag(s3, "k", str(is_taken_back))
            wait_site(first, ready=True, refused=1)
            assert copy.head_object(**K)["ObjectLockLegalHoldStatus"] == "ON"
            if is_taken_back:
                s3.put_object_legal_hold(**K, LegalHold={"Status": "ON"})
            else:
                accept(second, site_call(second, "consent")["items"])
            wait_site(first, ready=True, refused=0)
        assert copy.head_object(**K)["ObjectLockLegalHoldStatus"] == "OFF"


def expire_by_tags(s3, **days):
    rules = [
        {
            "Status": "Enabled",
            "Filter": {"Tag": {"Key": name, "Value": "yes"}},
            "Expiration": {"Days": count},
            "NoncurrentVersionExpiration": {"NoncurrentDays": count},
        }
        for name, count in days.items()
    ]
    s3.put_bucket_lifecycle_configuration(**DATA, LifecycleConfiguration={"Rules": rules})


def test_a_tag_that_lets_a_version_live_longer_follows_at_once():
    with paired_sites() as (first, second):
        s3 = client_at(first)
        versioned_bucket(s3, "data")
        expire_by_tags(s3, brief=7, long=365)
        s3.put_object(**K, Tagging="brief=yes")
        accept_until_ready(first, second)
        tag(s3, "k", "long")
        wait_site(first, ready=True)
        tag(s3, "k", "brief")
        wait_site(first, waiting=1)
        assert client_at(second).get_object_tagging(**K)["TagSet"][0]["Key"] == "long"


def test_no_version_expires_by_its_old_tag_while_the_new_one_waits():
    with paired_sites("-lifecycle-day", "200ms") as (first, second):
        s3 = client_at(first)
        versioned_bucket(s3, "data")
        expire_by_tags(s3, long=30000)
        for _ in "noncurrent", "current":
            s3.put_object(**K, Tagging="brief=yes")
        s3.put_object(**DATA, Key="witness", Tagging="brief=yes")
        accept_until_ready(first, second)
        kept = listing(first)[:2]
        for one in kept:
            tags = {"TagSet": [{"Key": "long", "Value": "yes"}]}
            s3.put_object_tagging(**K, VersionId=one["VersionId"], Tagging=tags)
        wait_site(first, owed=0, waiting=1)
        expire_by_tags(s3, long=30000, brief=1)
        wait_site(first, waiting=2)
        accept(second, [one for one in waiting(second) if one["what"] == "lifecycle"])
        versions = client_at(second).list_object_versions
        wait_for("the witness to go", lambda: "Versions" not in versions(**DATA, Prefix="witness"))
        assert listing(second)[:2] == kept


def test_what_waits_is_decided_after_a_promotion_and_before_a_hand_over():
    with paired_sites() as (old, new):
        s3 = client_at(old)
        versioned_bucket(s3, "data")
        expire_by_tags(s3, long=30000)
        s3.put_object(**K, Tagging="brief=yes")
        accept_until_ready(old, new)
        tag(s3, "k", "long")
        wait_site(old, owed=0, waiting=1)
        site_call(new, "promote", agreed=True)
        pair_sites(new, old)
        wait_site(new, owed=0, waiting=1)  # the old site does not take the old tag
        site_call(old, "consent/decide", refuse=[waiting(old)[0]["digest"]])
        wait_site(new, waiting=0)
        assert "Decide them here" in said(new, "site hand-over", 1)
        assert "tags long=yes" in said(new, "site consent")
        accept(new, waiting(new))
        wait_site(new, owed=0, waiting=0, refused=0)
        for site in old, new:
            assert client_at(site).get_object_tagging(**K)["TagSet"][0]["Key"] == "long"


def test_markers_of_a_lifecycle_rule_come_with_the_consent_to_it():
    with paired_sites("-lifecycle-day", "1s") as (first, second):
        s3 = client_at(first)
        versioned_bucket(s3, "data")
        s3.put_object(**K)
        wait_site(first, ready=True)
        rule = {"Status": "Enabled", "Filter": {}, "Expiration": {"Days": 1}}
        s3.put_bucket_lifecycle_configuration(**DATA, LifecycleConfiguration={"Rules": [rule]})
        wait_site(first, owed=0, waiting=2)
        client_at(second).head_object(**K)
        accept(second, [one for one in waiting(second) if one["what"] == "lifecycle"])
        wait_site(first, ready=True)
        assert listing(second) == listing(first)


def test_what_only_the_old_first_site_has_is_listed_and_can_be_imported():
    with paired_sites() as (old, new), Hamster() as stranger:
        s3 = client_at(old)
        versioned_bucket(s3, "data")
        s3.put_object(**K, Body=b"both")
        s3.delete_object(**DATA, Key="gone")
        wait_site(old, ready=True)
        site_call(old, "set", url=stranger.endpoint)  # so it does not hear of the promotion
        token = site_call(new, "promote", agreed=True, url=old.endpoint)["token"]
        unsent = s3.put_object(**K, Body=b"unsent")["VersionId"]
        versioned_bucket(s3, "young")
        for start in 0, 600:
            keys = [{"Key": f"m{i}"} for i in range(start, start + 600)]
            s3.delete_objects(Bucket="young", Delete={"Objects": keys})
        site_call(old, "pair", token=token)
        client_at(new).put_object(**DATA, Key="new")
        wait_site(new, buckets=1, owed=0, is_sweeping=False)

        page = site_call(old, "only-here")
        rest = site_call(old, "only-here", after=page["next"])
        listed = page["versions"] + rest["versions"]
        assert page["total"] == len(listed) == 1201 and rest["next"] == ""
        assert (listed[0]["version_id"], listed[0]["is_current"]) == (unsent, False)
        assert s3.get_object(**K)["Body"].read() == b"both"
        said(new, f"import -bucket data -fetch-back -from {old.endpoint}", **OF_SOURCE)
        wait_site(old, only_here=1200)
        assert client_at(new).get_object(**K)["Body"].read() == b"unsent"
        assert [one["VersionId"] for one in listing(old)] == [
            one["VersionId"] for one in listing(new)
        ]
