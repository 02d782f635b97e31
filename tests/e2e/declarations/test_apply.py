"""`hamster apply`: what it changes, what it refuses, and who may ask."""

import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml
from botocore.exceptions import ClientError
from declaring import SECRET, anonymous, applied, as_key, last_record, refused, saved, user_with_key
from hamster_process import ROOT, Hamster, environment, free_port
from paired_sites import said

from cluster import wait_for


def allowing(*actions, **more):
    statement = {"Effect": "Allow", "Action": list(actions)} | (more or {"Resource": "*"})
    return {"Version": "2012-10-17", "Statement": [statement]}


@pytest.mark.quick
def test_the_file_of_the_guide(node, s3, tmp_path):
    page = Path(ROOT, "docs/guides/declare.md").read_text()
    path = tmp_path / "store.yaml"
    path.write_text(re.findall(r"```yaml\n(.*?)```", page, re.DOTALL)[0])
    s3.create_bucket(Bucket="by-hand")
    assert "SHOP_SECRET is not set" in said(node, f"apply {path}", 1)
    before = last_record(node)
    shown = said(node, f"apply {path} -dry-run", SHOP_SECRET=SECRET)
    assert "add bucket products\n  + owner: shop\n  + versioning: true\n" in shown
    assert "  bucket by-hand\n" in shown
    assert last_record(node) == before
    assert "Made 3 changes" in said(node, f"apply {path}", SHOP_SECRET=SECRET)
    for key, status in ("thumbnails/a", 200), ("private", 403):
        assert as_key(node, "shop").put_object(Bucket="products", Key=key)["VersionId"]
        assert anonymous(f"{node.endpoint}/products/{key}") == status
    before = last_record(node)
    with path.open() as stdin:
        assert "Nothing to change" in said(node, "apply -", stdin=stdin, SHOP_SECRET=SECRET)
    assert last_record(node) == before
    audit = said(node, "audit -limit all")
    assert 'set up the user "shop"' in audit
    assert SECRET not in shown + audit + Path(node.log_path).read_text()


def test_things_refer_to_each_other_and_a_second_run_finds_nothing(node, s3):
    url = f"http://127.0.0.1:{free_port()}"
    ada = {"AWS": "arn:aws:iam::000000000000:user/ada"}
    bucket = {
        "owner": "ada",
        "lock": {"mode": "governance", "days": 1},
        "encryption": {"key": "payroll"},
        "policy": allowing("s3:GetObject", Principal=ada, Resource="arn:aws:s3:::whole/*"),
        "object-ownership": "ObjectWriter",
        "acl": [{"user": "root", "permission": "read"}],
        "tags": {"b": "1", "a": "2"},
        "cors": [{"origins": ["*"], "methods": ["GET"]}],
        "lifecycle": [{"expire-days": 30}],
        "notifications": [{"webhook": "hook", "events": ["s3:ObjectCreated:*"]}],
        "replication": [{"remote": "far"}],
        "accept-replicas": {"user": "ada"},
        "audit-reads": True,
    }
    sign_in = {"client-id": "c", "client-secret": SECRET, "roles": ["guest"]}
    file = {
        "settings": {"feed-age": "200d", "root-quota": {"objects": 9999}},
        "buckets": {"whole": bucket},
        "master-keys": {"payroll": {}, "old": {"disabled": True}},
        "users": {"ada": {"groups": ["staff"], "quota": {"objects": 5}, "disabled": True}},
        "groups": {"staff": {"policies": ["read"]}},
        "policies": {"read": {"document": allowing("s3:GetObject")}},
        "roles": {"guest": {"trust": allowing("sts:AssumeRole", Principal=ada)}},
        "providers": {url: {"audiences": ["c"], "sign-in": sign_in}},
        "webhooks": {"hook": {"url": f"{url}/{SECRET}", "token": SECRET}},
        "remotes": {"far": {"url": url, "access-key": "far", "secret-key": SECRET}},
    }
    foreseen = applied(node, file, "-dry-run")
    assert len(foreseen) == 11 and applied(node, file) == foreseen
    assert SECRET not in json.dumps(foreseen)
    assert applied(node, file) == {}
    s3.put_object(Bucket="whole", Key="a", Body=b"1")
    head = s3.head_object(Bucket="whole", Key="a")
    assert "payroll" in head["SSEKMSKeyId"] and head["ObjectLockMode"] == "GOVERNANCE"
    assert head["ReplicationStatus"] and head["Expiration"]

    rotated = applied(node, json.loads(json.dumps(file).replace(SECRET, "another-" + SECRET)))
    assert list(rotated.values()) == [["~ a secret changes"]] * 3
    assert applied(node, {"buckets": {"whole": {"tags": {"b": "1", "a": "3"}}}})["bucket whole"]
    assert applied(node, {"buckets": {"whole": {"replication": "none"}}})
    assert s3.get_bucket_cors(Bucket="whole")["CORSRules"]
    assert "bucket whole" in applied(
        node, {"webhooks": {"hook": {"dialect": "minio"}}, "buckets": {"whole": bucket}}
    )


def test_all_faults_come_with_their_lines_and_nothing_changes(node):
    before = last_record(node)
    told = refused(
        node,
        """settings: {max-retention: 20y}
buckets:
  fine: {}
  long: {lock: {mode: compliance, years: 21}}
  hooked:
    notifications: [{webhook: absent, events: ["s3:ObjectCreated:*"]}]
  sealed: {encryption: {key: absent}}
  owned: {owner: absent}
users:
  bob:
    policies: [absent]
    keys: [{access-key: bob, secret-key: a-good-secret-of-bob}]
  eve:
    keys:
      - {access-key: minioadmin, secret-key: minioadmin}
      - {access-key: without-secret}
webhooks:
  wrong: {url: "ftp://localhost"}
""",
    )
    assert [int(n) for n in re.findall(r"line (\d+):", told)] == [4, 6, 7, 8, 11, 15, 16, 18], told
    assert last_record(node) == before


def test_no_lock_gets_weaker(node):
    def locked(lock):
        return {"buckets": {"records": {"lock": lock}}}

    applied(node, locked({"mode": "compliance", "years": 1}))
    for lock in True, {"mode": "governance", "years": 2}, {"mode": "compliance", "days": 365}:
        assert "weakens no lock" in refused(node, locked(lock), "-force")
    assert "weakens no lock" in refused(node, {"settings": {"max-retention": "9d"}}, "-force")
    assert "needs versioning" in refused(
        node, {"buckets": {"records": {"versioning": "suspended"}}}
    )
    assert applied(node, locked({"mode": "compliance", "days": 366}))


def test_what_can_delete_data_needs_force(node, s3):
    rule = {"prefix": "tmp/", "expire-days": 30, "noncurrent-days": 9, "keep-versions": 2}

    def logs(change, versioning=True):
        return {"buckets": {"logs": {"versioning": versioning, "lifecycle": [rule | change]}}}

    applied(node, logs({}))
    s3.put_object(Bucket="logs", Key="a")
    for more in {"prefix": "t"}, {"expire-days": 29}, {"noncurrent-days": 8}, {"keep-versions": 1}:
        assert "-force" in refused(node, logs(more))
    for less in {"prefix": "tmp/a"}, {"expire-days": 31}, {"tags": {"a": "b"}}, {"disabled": True}:
        assert applied(node, logs(less), "-dry-run")
    assert "-force" in refused(node, logs({}, "suspended"))
    assert "suspended" in refused(node, logs({}, False), "-force")
    lines = applied(node, logs({"expire-days": 1}, "suspended"), "-force")["bucket logs"]
    assert lines[:3] == ["- versioning: true", "+ versioning: suspended", "  lifecycle:"]


def test_a_new_secret_keeps_the_limits_and_ends_temporary_keys(node, s3):
    s3.create_bucket(Bucket="limited")
    applied(node, user_with_key("rota", policy=allowing("s3:ListBucket", "sts:*")))
    issued = as_key(node, "rota", service="sts").get_session_token()["Credentials"]
    temporary = as_key(
        node, issued["AccessKeyId"], issued["SecretAccessKey"], issued["SessionToken"]
    )
    temporary.list_objects_v2(Bucket="limited")
    assert list(applied(node, user_with_key("rota", "new-" + SECRET))) == ["key rota"]
    for old in as_key(node, "rota"), temporary:
        with pytest.raises(ClientError, match="SignatureDoesNotMatch|InvalidAccessKeyId|Token"):
            old.list_objects_v2(Bucket="limited")
    new = as_key(node, "rota", "new-" + SECRET)
    assert anonymous(new.generate_presigned_url("list_objects_v2", {"Bucket": "limited"})) == 200
    with pytest.raises(ClientError, match="AccessDenied"):
        new.put_object(Bucket="limited", Key="a")
    shown = applied(node, user_with_key("rota", "new-" + SECRET, disabled=True))["key rota"]
    assert shown[-1] == "+   disabled: true"
    with pytest.raises(ClientError, match="InvalidAccessKeyId"):
        new.list_objects_v2(Bucket="limited")
    assert "somebody else" in refused(
        node, {"users": {"other": {"keys": [{"access-key": "rota"}]}}}
    )


@pytest.mark.parametrize("policies", [[], ["readonly"]])
def test_a_user_has_only_the_policies_that_are_named(node, policies):
    name = f"reader{len(policies)}"
    applied(node, user_with_key(name, policies=policies))
    with pytest.raises(ClientError, match="AccessDenied"):
        as_key(node, name).create_bucket(Bucket=name)


def test_the_block_of_the_cluster_holds(node):
    applied(node, {"settings": {"block-public-access": True}})
    file = {"buckets": {"open": {"public": True}}}
    assert "block-public-access" in refused(node, file)
    assert applied(node, file | {"settings": {"block-public-access": False}})


def test_a_field_that_is_no_longer_named_is_listed(node):
    def warnings(file):
        return node.json("apply", saved(node, file | {"name": "shrinking"}))["warnings"]

    bucket = {"lock": True, "public": True, "lifecycle": [{"expire-days": 1}]}
    file = user_with_key("paused", disabled=True) | {"buckets": {"shrunk": bucket}}
    assert warnings(file) == warnings(file) == []
    assert warnings(user_with_key("paused") | {"buckets": {"shrunk": {"lock": True}}}) == [
        "bucket shrunk: it keeps what the file does not name: lifecycle",
        "key paused: it keeps what the file does not name: disabled",
    ]
    file = {"master-keys": {"shut": {"disabled": True}}}
    assert (
        "writes fail" in warnings(file | {"buckets": {"shut": {"encryption": {"key": "shut"}}}})[0]
    )


def test_a_bucket_with_a_public_acl_does_not_pass_for_private(node):
    acl = [{"group": "everybody", "permission": "read"}]
    bucket = {"object-ownership": "ObjectWriter", "block-public-access": False, "acl": acl}
    applied(node, {"buckets": {"granted": bucket}})
    for folders in False, ["a/"]:
        assert "acl: none" in refused(node, {"buckets": {"granted": {"public": folders}}})
    path = saved(node, {"buckets": {"granted": {"public": False, "acl": "none"}}}, "acl.yaml")
    assert "objects with a public ACL" in said(node, f"apply {path}")
    assert anonymous(node.endpoint + "/granted") == 403


def test_a_disabled_group_stays_so(node):
    def holding(name, document):
        return {"groups": {"barred": {"inline-policies": {name: document}}}}

    file = user_with_key("member")
    file["users"]["member"]["groups"] = ["barred"]
    applied(
        node, file | holding("disabled-by-mc-admin", allowing("*", Effect="Deny", Resource="*"))
    )
    path = saved(node, holding("all", allowing("s3:*")), "barred.yaml")
    assert "stays disabled" in said(node, f"apply {path}")
    with pytest.raises(ClientError, match="AccessDenied"):
        as_key(node, "member").create_bucket(Bucket="barred")


@pytest.mark.parametrize(
    ("file", "why"),
    [
        ("buckets: {abc: {block-public-access: {}}}", "all four"),
        ("buckets: {abc: {block-public-access: {block-acls: false}}}", "all four"),
        (user_with_key("unfilled", "<no value>"), "not replaced"),
        (user_with_key("unfilled", "{{ app_secret }}"), "not replaced"),
        (user_with_key("quoted", "{env: APP_SECRET}"), "{env: "),
        (user_with_key("quoted", "{file: secrets/app}"), "{file: "),
        (user_with_key("quoted", "env:APP_SECRET"), "{env: "),
        ("buckets:\n\u00a0\u00a0abc: {}", "no-break spaces"),
    ],
)
def test_slips_of_templates_and_editors_are_refused(node, file, why):
    assert why in refused(node, file)


def test_only_who_may_do_everything_applies(node, tmp_path):
    def asked_by_ci(file):
        (tmp_path / "file").write_text(yaml.safe_dump(file))
        keys = {"HAMSTER_ACCESS_KEY_ID": "deploy", "HAMSTER_SECRET_ACCESS_KEY": SECRET}
        command = [node.binary, "apply", tmp_path / "file", "-endpoint", node.admin]
        return subprocess.run(
            command, env=environment() | keys, capture_output=True, text=True, check=False
        )

    def give(*actions):
        file = user_with_key("deploy", policies=["deploy"])
        applied(node, file | {"policies": {"deploy": {"document": allowing(*actions)}}})

    give("admin:*")
    assert "It needs root" in asked_by_ci({"buckets": {"remote": {}}}).stderr
    give("admin:*", "admin:CreateJoinToken")
    assert "Made 1 change" in asked_by_ci({"buckets": {"remote": {}}}).stdout
    for setting in {"max-retention": "99y"}, {"feed-age": "2d"}:
        assert "-data-dir" in asked_by_ci({"settings": setting}).stderr
    assert "only root" in asked_by_ci({"providers": {"https://localhost:1": {}}}).stderr


@pytest.mark.full
def test_two_files_set_up_replication(node, s3):
    with Hamster() as far:
        copies = {"versioning": True, "accept-replicas": {"user": "near"}}
        file = user_with_key("near", policies=["copy"]) | {"buckets": {"copies": copies}}
        rights = allowing("s3:ReplicateObject", "s3:ReplicateDelete", "s3:ReplicateTags")
        applied(far, file | {"policies": {"copy": {"document": rights}}})
        remote = {"url": far.endpoint, "access-key": "near", "secret-key": SECRET}
        sent = {"versioning": True, "replication": [{"remote": "there", "bucket": "copies"}]}
        applied(node, {"remotes": {"there": remote}, "buckets": {"sent": sent}})
        s3.put_object(Bucket="sent", Key="a")
        wait_for("the copy", lambda: far.client().request("HEAD", "/copies/a")[0] == 200)


def test_the_limits_of_s3_and_iam_hold(node, s3):
    large = allowing("s3:GetObject", Resource="arn:aws:s3:::data/" + "a" * 800)
    policies = {f"p{i}": large for i in range(20)}
    assert "2048" in refused(node, {"users": {"wide": {"inline-policies": policies}}})
    origins = [f"https://{i}.{'a' * 180}.example" for i in range(1000)]
    refused(node, {"buckets": {"wide": {"cors": [{"origins": origins, "methods": ["GET"]}]}}})
    with pytest.raises(ClientError, match="404"):
        s3.head_bucket(Bucket="wide")


def test_valid_json_is_read(node, s3):
    file = {"buckets": {"json": {"lifecycle": [{"prefix": "\U0001f4f7/", "expire-days": 7}]}}}
    applied(node, "\t" + json.dumps(file, indent="\t", separators=(",", "\n: ")))
    (rule,) = s3.get_bucket_lifecycle_configuration(Bucket="json")["Rules"]
    assert rule["Filter"]["Prefix"] == "\U0001f4f7/"


def test_a_role_for_everybody_at_a_provider_needs_force():
    url = "https://localhost:1"
    who = {"Federated": "arn:aws:iam::000000000000:oidc-provider/localhost:1"}
    roles = {"roles": {"open": {"trust": allowing("sts:AssumeRoleWithWebIdentity", Principal=who)}}}
    file = roles | {"providers": {url: {"audiences": ["hamster"], "approved": True}}}
    with Hamster() as one:
        assert "-force" in refused(one, file)
        applied(one, file, "-force")
        assert "can take the role open" in one.verb("status").stdout
        one.json("oidc", "remove", url)
        assert "-force" in said(one, f"oidc add {url} -audience hamster", code=1)
        said(one, f"oidc add {url} -audience hamster -force")
