"""What the console plans for a copy, held against what S3 makes of the plan."""

import datetime

import pytest
from console_client import Console
from console_store import ARN, Store, allow, error_of, policy
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster

NOW = datetime.datetime.now(datetime.UTC)
GOVERNANCE, COMPLIANCE = "GOVERNANCE", "COMPLIANCE"


def retained(mode, days):
    return {"ObjectLockMode": mode, "ObjectLockRetainUntilDate": NOW + datetime.timedelta(days)}


def lock_of(head):
    days = (head["ObjectLockRetainUntilDate"] - NOW) / datetime.timedelta(1)
    return head["ObjectLockMode"], round(days)


def vault(store, mode=None, days=None):
    bucket = store.bucket(versions=True)
    rule = {"Rule": {"DefaultRetention": {"Mode": mode, "Days": days}}} if mode else {}
    store.s3.put_object_lock_configuration(
        Bucket=bucket, ObjectLockConfiguration={"ObjectLockEnabled": "Enabled"} | rule
    )
    return bucket


def with_acls(store, bucket):
    rules = {"Rules": [{"ObjectOwnership": "ObjectWriter"}]}
    store.s3.put_bucket_ownership_controls(Bucket=bucket, OwnershipControls=rules)
    store.s3.delete_public_access_block(Bucket=bucket)
    return bucket


def plan(who, bucket, to_bucket=None, to_key="b", **more):
    wanted = {"bucket": bucket, "key": "a", "to_bucket": to_bucket or bucket, "to_key": to_key}
    return who.call("plan-copy", **wanted | {"moves": True} | more)


def concerns(*where, **more):
    return plan(*where, **more).ok()["concerns"]


def carry_out(store, who, bucket, to_bucket):
    """The concerns, and the head of the copy."""
    planned = plan(who, bucket, to_bucket).ok()
    headers = planned["headers"] | {"x-amz-copy-source": f"{bucket}/a"}
    if "tags" in planned["concerns"]:
        headers["x-amz-tagging-directive"] = "REPLACE"
    answer = who.s3("PUT", to_bucket, "b", headers=headers)
    assert b"CopyObjectResult" in answer.body
    return planned["concerns"], store.s3.head_object(Bucket=to_bucket, Key="b")


@pytest.mark.parametrize(
    ("own", "default", "result", "asked"),
    [
        ((COMPLIANCE, 9), (), (COMPLIANCE, 9), []),
        ((COMPLIANCE, 9), (GOVERNANCE, 2), (COMPLIANCE, 9), []),
        ((GOVERNANCE, 2), (GOVERNANCE, 9), (GOVERNANCE, 9), []),
        ((GOVERNANCE, 2), (COMPLIANCE, 9), (COMPLIANCE, 9), []),
        ((GOVERNANCE, 9), (COMPLIANCE, 2), (COMPLIANCE, 9), ["stricter"]),
        ((COMPLIANCE, 2), (GOVERNANCE, 9), (COMPLIANCE, 9), ["stricter"]),
    ],
)
def test_the_stronger_retention_wins(store, own, default, result, asked):
    bucket = vault(store)
    store.s3.put_object(Bucket=bucket, Key="a", **retained(*own))
    told, head = carry_out(store, store.root, bucket, vault(store, *default))
    assert (told, lock_of(head)) == (asked, result)


def test_a_copy_that_nobody_could_delete_is_asked_about(store):
    bucket = vault(store)
    for mode, asked in ((GOVERNANCE, []), (COMPLIANCE, ["locked"])):
        store.s3.put_object(Bucket=bucket, Key="a", **retained(mode, 2))
        assert concerns(store.root, bucket, moves=False) == asked
    assert concerns(store.root, bucket, to_key="a", moves=False) == []
    assert concerns(store.root, bucket, vault(store, COMPLIANCE, 9), moves=False) == []


def test_a_move_into_the_reach_of_others(store):
    bucket = store.bucket("a", "team/a", "office/a")
    files = f"{ARN}{bucket}"
    user = store.user(
        allow("s3:GetObject", [f"{files}/team/*", files + "/${aws:username}/*"]),
        allow("s3:DeleteObject", f"{files}/bin/*"),
    )
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": user.arn}}
    store.iam.create_role(RoleName="staff", AssumeRolePolicyDocument=policy(trust))
    reads = policy(allow("s3:GetObject", f"{files}/staff/*"))
    store.iam.put_role_policy(RoleName="staff", PolicyName="p", PolicyDocument=reads)
    outside = {"NotIpAddress": {"aws:SourceIp": "127.0.0.0/8"}}
    rules = policy(
        allow("s3:GetObject", f"{files}/given/*", Principal={"AWS": user.arn}),
        allow("s3:GetObject", f"{files}/office/*", "Deny", Principal="*", Condition=outside),
    )
    store.s3.put_bucket_policy(Bucket=bucket, Policy=rules)
    for folder in ("team", user.name, "bin", "staff", "given"):
        assert concerns(store.root, bucket, to_key=f"{folder}/b") == ["others"], folder
    assert concerns(store.root, bucket, key="office/a") == ["others"]
    for key, to_key in (("a", "b"), ("team/a", "b"), ("team/a", "given/b"), ("a", "office/b")):
        assert concerns(store.root, bucket, key=key, to_key=to_key) == []


@pytest.mark.full
def test_a_move_says_when_it_has_not_compared_the_users():
    with Hamster() as node:
        crowded = Store(node)
        bucket = crowded.bucket("a")
        for number in range(1000):
            crowded.iam.create_user(UserName=f"u{number}")
        assert concerns(crowded.root, bucket) == []
        crowded.user()
        assert concerns(crowded.root, bucket) == ["unknown_others"]


def test_a_retention_beyond_todays_limit_is_cut(store, hamster):
    def limit(value):
        done = hamster.cli("settings", "set", "max-retention", value, "-data-dir", hamster.data_dir)
        assert done.returncode == 0, done

    bucket = vault(store)
    store.s3.put_object(Bucket=bucket, Key="a", **retained(COMPLIANCE, 90))
    limit("30d")
    told, head = carry_out(store, store.root, bucket, bucket)
    assert (told, lock_of(head)) == (["shorter"], (COMPLIANCE, 30))


@pytest.mark.parametrize(
    ("denied", "concern", "lost"),
    [
        ("GetObjectRetention", "unknown_lock", "ObjectLockMode"),
        ("PutObjectRetention", "retention", "ObjectLockMode"),
        ("GetObjectLegalHold", "unknown_lock", "ObjectLockLegalHoldStatus"),
        ("PutObjectLegalHold", "hold", "ObjectLockLegalHoldStatus"),
        ("GetObjectTagging", "tags", "tags"),
        ("PutObjectTagging", "tags", "tags"),
    ],
)
def test_only_what_a_user_may_not_carry_is_lost(store, denied, concern, lost):
    bucket = vault(store)
    locks = retained(GOVERNANCE, 2) | {"ObjectLockLegalHoldStatus": "ON"}
    store.s3.put_object(Bucket=bucket, Key="a", Tagging="secret=1", **locks)
    user = store.user(allow("s3:*", "*"), allow(f"s3:{denied}", "*", "Deny"))
    told, head = carry_out(store, user, bucket, bucket)
    head["tags"] = store.s3.get_object_tagging(Bucket=bucket, Key="b")["TagSet"]
    assert told == [concern]
    belongings = ("ObjectLockMode", "ObjectLockLegalHoldStatus", "tags")
    assert [name for name in belongings if not head.get(name)] == [lost]
    assert (b"secret" in plan(user, bucket).body) == (lost != "tags")


def test_a_plan_needs_the_rights_of_the_copy(store):
    bucket = store.bucket("a")
    for action in ("s3:GetObject", "s3:PutObject"):
        user = store.user(allow(action, "*"))
        for key in ("a", "missing"):
            assert error_of(plan(user, bucket, key=key)) == (403, "AccessDenied")
    assert error_of(plan(store.root, bucket, key="missing")) == (404, "NoSuchKey")


def test_a_place_that_protects_less(store):
    s3, root, bucket = store.s3, store.root, vault(store)
    s3.put_object(Bucket=bucket, Key="a", Tagging="open=yes", ObjectLockLegalHoldStatus="ON")
    assert concerns(root, bucket, store.bucket()) == ["no_lock", "versions"]
    assert concerns(root, bucket, store.bucket(), moves=False) == ["no_lock"]

    s3.delete_public_access_block(Bucket=bucket)
    tagged = {"StringEquals": {"s3:ExistingObjectTag/open": "yes"}}
    public = allow("s3:GetObject", f"{ARN}{bucket}/www/*", Principal="*", Condition=tagged)
    s3.put_bucket_policy(Bucket=bucket, Policy=policy(public))
    rules = [
        {"Status": "Enabled", "Filter": {"Prefix": prefix}, "Expiration": {"Days": days}}
        for prefix, days in (("", 90), ("tmp/", 1))
    ]
    s3.put_bucket_lifecycle_configuration(Bucket=bucket, LifecycleConfiguration={"Rules": rules})
    s3.put_object(Bucket=bucket, Key="www/a", Tagging="open=yes")
    s3.put_object(Bucket=bucket, Key="untagged")
    assert concerns(root, bucket) == []
    assert concerns(root, bucket, to_key="tmp/b") == ["expires"]
    assert concerns(root, bucket, to_key="www/b") == ["public"]
    assert concerns(root, bucket, to_key="www/b", key="www/a") == []
    assert concerns(root, bucket, to_key="www/b", key="untagged") == []


def test_a_file_keeps_its_master_key_or_gets_that_of_its_bucket(store, hamster):
    for name in ("own", "usual"):
        assert not hamster.cli(
            "kms", "key", "create", name, "-data-dir", hamster.data_dir
        ).returncode
    bucket, sealed = store.bucket(), store.bucket()
    default = {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": "usual"}
    rules = {"Rules": [{"ApplyServerSideEncryptionByDefault": default}]}
    store.s3.put_bucket_encryption(Bucket=sealed, ServerSideEncryptionConfiguration=rules)
    own = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "own"}
    for stored, target, expected in (
        ({"ServerSideEncryption": "AES256"}, sealed, ([], "usual")),
        (own, bucket, ([], "own")),
        (own, sealed, (["other_key"], "own")),
    ):
        store.s3.put_object(Bucket=bucket, Key="a", Body=b"a", **stored)
        told, head = carry_out(store, store.root, bucket, target)
        assert (told, head["SSEKMSKeyId"].split("/")[-1]) == expected


def test_acls_go_along_and_open_nothing_unasked(store):
    s3, root = store.s3, store.root
    bucket, other = (with_acls(store, store.bucket(versions=True)) for _ in range(2))
    old = s3.put_object(Bucket=bucket, Key="a", ACL="public-read")["VersionId"]
    assert carry_out(store, root, bucket, other)[0] == []
    before, after = (
        sorted(map(str, s3.get_object_acl(Bucket=where, Key=key)["Grants"]))
        for where, key in ((bucket, "a"), (other, "b"))
    )
    assert before == after
    assert carry_out(store, root, bucket, store.bucket(versions=True))[0] == ["acl"]
    made = root.call("v1/users/create", name="tenant").ok()
    everything = policy(allow("s3:*", "*"))
    store.iam.put_user_policy(UserName="tenant", PolicyName="p", PolicyDocument=everything)
    tenant = Console(store.node.admin).sign_in(made["access_key_id"], made["secret_access_key"])
    assert concerns(tenant, bucket) == ["owner"]
    plain_user = store.user(allow(["s3:GetObject", "s3:PutObject"], "*"))
    assert concerns(plain_user, bucket) == ["unknown_acl"]

    s3.put_object(Bucket=bucket, Key="a")
    assert concerns(root, bucket, to_key="a", version=old, moves=False) == ["old_acl", "public"]
    ignored = {"IgnorePublicAcls": True}
    s3.put_public_access_block(Bucket=other, PublicAccessBlockConfiguration=ignored)
    assert concerns(root, other, bucket, key="b") == ["public"]


def test_a_move_out_of_what_is_replicated(store):
    bucket = store.bucket("a", versions=True)
    rule = {
        "Priority": 1,
        "Status": "Enabled",
        "Filter": {"Prefix": "a"},
        "DeleteMarkerReplication": {"Status": "Disabled"},
        "Destination": {"Bucket": "arn:hamster:replication::far:copy"},
    }
    with Hamster() as far:
        pair = {"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY}
        store.root.call("v1/remotes/add", name="far", url=far.endpoint, **pair).ok()
        rules = {"Role": "arn:aws:iam::1:role/far", "Rules": [rule]}
        store.s3.put_bucket_replication(Bucket=bucket, ReplicationConfiguration=rules)
        assert concerns(store.root, bucket) == ["replication"]
        assert concerns(store.root, bucket, to_key="a2") == []
        store.s3.delete_bucket_replication(Bucket=bucket)


def test_a_delete_with_the_mark_spares_a_file_whose_tags_acl_or_lock_have_changed(store):
    bucket = with_acls(store, vault(store))
    file = {"Bucket": bucket, "Key": "a"}
    store.s3.put_object(**file, Body=b"x")

    def condition():
        return {"x-hamster-if-mark": plan(store.root, bucket, to_key="").ok()["mark"]}

    until = NOW + datetime.timedelta(1)
    for change, more in [
        (store.s3.put_object_tagging, {"Tagging": {"TagSet": [{"Key": "k", "Value": "v"}]}}),
        (store.s3.put_object_acl, {"ACL": "public-read"}),
        (store.s3.put_object_legal_hold, {"LegalHold": {"Status": "ON"}}),
        (
            store.s3.put_object_retention,
            {"Retention": {"Mode": GOVERNANCE, "RetainUntilDate": until}},
        ),
    ]:
        before = condition()
        change(**file, **more)
        assert store.root.s3("DELETE", bucket, "a", headers=before).status == 412
    assert store.root.s3("DELETE", bucket, "a", headers=condition()).status == 204
    assert store.s3.list_objects_v2(Bucket=bucket)["KeyCount"] == 0
