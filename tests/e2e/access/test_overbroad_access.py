"""Set-ups that would admit more people than was meant: an unknown proxy, an unverified e-mail
address, policies for every token, and admin actions for the whole account."""

import json

import pytest
import urllib3
from botocore.exceptions import ClientError
from declaring import SECRET, applied, refused
from hamster_process import Hamster
from paired_sites import said
from site_steps import document
from temporary_keys import ACCOUNT, DENIED, ISSUER, S3, client, outcome, policy, rule, user, writes

AFAR = "203.0.113.9"
OPERATOR = "arn:aws:iam::aws:policy/operator"


@pytest.fixture(scope="module")
def node():
    with Hamster() as started:
        client(started, "s3").create_bucket(Bucket="lake")
        yield started


def status_of(url, headers=None):
    return urllib3.request("GET", url, headers=headers).status


@pytest.mark.parametrize("header", ["X-Forwarded-For", "Forwarded", "X-Real-IP"])
def test_the_address_behind_an_untrusted_proxy_is_unknown(node, header):
    s3, bucket = client(node, "s3"), header.lower()
    s3.create_bucket(Bucket=bucket)
    for key in "lan", "barred":
        s3.put_object(Bucket=bucket, Key=key)
    here = {"IpAddress": {"aws:SourceIp": "127.0.0.1/32"}}
    there = {"IpAddress": {"aws:SourceIp": AFAR}}
    text = document(
        rule("s3:*Object", f"{S3}{bucket}/*", Principal="*", Condition=here),
        rule("s3:GetObject", f"{S3}{bucket}/barred", "Deny", Principal="*", Condition=there),
    )
    s3.put_bucket_policy(Bucket=bucket, Policy=text)
    url, form = f"{node.endpoint}/{bucket}", {"key": "new", "file": ("new", b"x")}
    assert status_of(f"{url}/lan") == 200
    assert status_of(f"{url}/lan", {header: AFAR}) == 403
    assert urllib3.request("POST", url, fields=form).status == 204
    assert urllib3.request("POST", url, fields=form, headers={header: AFAR}).status == 403
    link = s3.generate_presigned_url("get_object", {"Bucket": bucket, "Key": "barred"})
    assert (status_of(link), status_of(link, {header: AFAR})) == (200, 403)


def test_the_console_refuses_a_proxy_without_tls(node):
    far = {"Host": "store.example.com", "X-Forwarded-For": AFAR, "X-Forwarded-Proto": "http"}
    url = f"{node.admin}/api/v1/openapi.json"
    assert status_of(url, far) == 403
    assert status_of(f"{node.admin}/readyz", far) == 200
    assert status_of(url, far | {"X-Forwarded-Proto": "https"}) == 200
    assert status_of(url, far | {"X-Forwarded-For": "127.0.0.1"}) == 200
    assert status_of(url, far | {"Host": "127.0.0.1:9001"}) == 200


def test_an_unverified_email_is_unknown(node, issuer):
    node.json(*issuer.words("-policy-claim", "policy"))
    ada = {"email": "ada@example.com"}
    who = {"Federated": ACCOUNT + "oidc-provider/localhost/realm"}
    trust = {"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity", "Principal": who}
    trust["Condition"] = {"StringEquals": {"localhost/realm:email": ada["email"]}}
    client(node, "iam").create_role(RoleName="ada", AssumeRolePolicyDocument=document(trust))
    role = {"RoleArn": ACCOUNT + "role/ada", "RoleSessionName": "job"}
    of_eve = {"StringEquals": {"jwt:email": "eve@example.com"}}
    policy(
        node,
        "home",
        rule("s3:PutObject", [S3 + "lake/${jwt:email}", S3 + "lake/all", S3 + "lake/most"]),
        rule("s3:PutObject", S3 + "lake/most", "Deny", Condition=of_eve),
    )
    for verified, result in (None, "done"), (True, "done"), (False, DENIED), ("false", DENIED):
        claims = ada | ({} if verified is None else {"email_verified": verified})
        assert outcome(issuer.assume, node, role, **claims) == result
        keys = issuer.assume(node, policy="home", **claims)
        assert writes(node, keys, "all", ada["email"], "most") == ["done", result, result]
    policy(node, ada["email"], rule("s3:*"))
    node.json(*issuer.words("-policy-claim", "email"))
    assert outcome(issuer.assume, node, email_verified=True, **ada) == "done"
    assert outcome(issuer.assume, node, email_verified=False, **ada) == DENIED


def test_policies_for_every_token_need_force(node, issuer):
    note = "gets policies through the client app"
    node.json(*issuer.words("-no-policies"))
    run = node.verb(*issuer.words("-policies", "readwrite"))
    assert run.returncode == 1 and "everybody" in run.stderr and "-force" in run.stderr, run
    tokens = [{"audience": "app", "policies": ["readwrite"]}]
    file = {"providers": {ISSUER: {"audiences": ["app"], "tokens": tokens}}}
    assert "everybody who has an account" in refused(node, file)
    assert note not in node.verb("status").stdout
    node.json(*issuer.words("-policies", "readwrite", "-force"))
    assert writes(node, issuer.assume(node), "a") == ["done"]
    assert note in node.verb("status").stdout
    node.json(*issuer.words())  # what is open already needs no second consent


def test_a_role_with_admin_actions_does_not_trust_the_whole_account(node, tmp_path):
    def trusting(who):
        return document({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": who}})

    def is_refused(call, **arguments):
        with pytest.raises(ClientError, match="InvalidInput.*whole account"):
            call(**arguments)

    iam, admin = client(node, "iam"), document(rule("admin:GetStatus"))
    user(node, "olga", rule("*"))
    iam.create_role(RoleName="ops", AssumeRolePolicyDocument=trusting(ACCOUNT + "user/olga"))
    iam.attach_role_policy(RoleName="ops", PolicyArn=OPERATOR)
    for who in ACCOUNT + "root", "000000000000", "*":
        is_refused(iam.update_assume_role_policy, RoleName="ops", PolicyDocument=trusting(who))

    iam.create_role(RoleName="any", AssumeRolePolicyDocument=trusting(ACCOUNT + "root"))
    held = policy(node, "held", rule("*"))
    iam.attach_role_policy(RoleName="any", PolicyArn=held)
    is_refused(iam.attach_role_policy, RoleName="any", PolicyArn=OPERATOR)
    is_refused(iam.put_role_policy, RoleName="any", PolicyName="p", PolicyDocument=admin)
    is_refused(iam.create_policy_version, PolicyArn=held, PolicyDocument=admin, SetAsDefault=True)
    (tmp_path / "admin.json").write_text(admin)
    run = node.verb("policy", "create", "held", str(tmp_path / "admin.json"))
    assert run.returncode == 1 and "whole account" in run.stderr, run

    file = {"roles": {"any": {"trust": json.loads(trusting("*")), "policies": ["operator"]}}}
    assert "whole account" in refused(node, file)
    assert "the role any" not in node.verb("status").stdout
    applied(node, file, "-force")
    assert "the role any, which has admin actions" in node.verb("status").stdout
    iam.tag_role(RoleName="any", Tags=[{"Key": "k", "Value": "v"}])


def test_a_restore_opens_an_admin_role_only_to_the_users_of_its_snapshot(tmp_path):
    def role(who):
        trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": ACCOUNT + who}}
        return {"trust": document(trust), "policies": ["operator"]}

    def roles_of(store):
        return sorted(one["RoleName"] for one in client(store, "iam").list_roles()["Roles"])

    (tmp_path / "password").write_text(SECRET)
    repository = f"{tmp_path}/repository -password-file {tmp_path}/password"
    with Hamster() as old, Hamster() as empty, Hamster() as used:
        roles = {"open": role("root"), "closed": role("user/olga")}
        applied(old, {"buckets": ["lake"], "users": ["olga"], "roles": roles}, "-force")
        said(old, f"backup add all -to {repository} -force")
        said(old, "backup run all")
        said(empty, f"backup restore -from {repository} -force")
        assert roles_of(empty) == ["closed", "open"]
        user(used, "other", rule("*"))
        told = said(used, f"backup restore -from {repository} -force", 4)
        assert "The role open is not restored" in told
        assert roles_of(used) == ["closed"]


def test_policy_test_considers_acls(node):
    def verdict(action, resource):
        words = "-user", "web", "-action", action, "-resource", resource, "-json"
        return json.loads(node.verb("policy", "test", *words).stdout)

    s3, web = client(node, "s3"), client(node, "s3", user(node, "web", rule("iam:GetUser")))
    s3.create_bucket(Bucket="shown", ObjectOwnership="ObjectWriter")
    s3.delete_public_access_block(Bucket="shown")
    s3.put_bucket_acl(Bucket="shown", ACL="public-read-write")
    s3.put_object(Bucket="shown", Key="public", ACL="public-read")
    s3.put_object(Bucket="shown", Key="private")
    assert "an ACL grants it" in verdict("s3:GetObject", "shown/public")["why"]
    assert verdict("s3:ListBucket", "shown")["allowed"]
    for action, call, key, is_allowed in (
        ("s3:GetObject", web.get_object, "public", True),
        ("s3:GetObject", web.get_object, "private", False),
        ("s3:PutObject", web.put_object, "new", True),
        ("s3:PutObject", web.put_object, "private", False),
        ("s3:DeleteObject", web.delete_object, "private", False),
    ):
        assert verdict(action, f"shown/{key}")["allowed"] == is_allowed
        assert outcome(call, Bucket="shown", Key=key) == ("done" if is_allowed else DENIED)
    ignoring = {"IgnorePublicAcls": True}
    s3.put_public_access_block(Bucket="shown", PublicAccessBlockConfiguration=ignoring)
    assert not verdict("s3:GetObject", "shown/public")["allowed"]
