"""A policy that would give more than its author meant is refused when it is written."""

import json
import re

import boto3
import pytest
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster

GITHUB = "token.actions.githubusercontent.com"


@pytest.fixture(scope="module")
def node():
    with Hamster() as one:
        one.json("user", "create", "ada")
        yield one


SESSION = boto3.Session(ACCESS_KEY, SECRET_KEY, region_name="us-east-1")


def refusal(node, service, operation, **arguments):
    try:
        getattr(SESSION.client(service, endpoint_url=node.endpoint), operation)(**arguments)
    except ClientError as error:
        assert error.response["Error"]["Code"].startswith("MalformedPolicy")
        return error.response["Error"]["Message"]
    return ""


def policy(**statement):
    return json.dumps({"Statement": {"Effect": "Deny", "Resource": "*"} | statement})


def asks(key, operator="StringEquals"):
    return {"Action": "s3:*", "Condition": {operator: {key: "a"}}}


def trust(provider, **claims):
    statement = {
        "Effect": "Allow",
        "Action": "sts:AssumeRoleWithWebIdentity",
        "Principal": {"Federated": f"arn:aws:iam::000000000000:oidc-provider/{provider}"},
    }
    if claims:
        statement["Condition"] = {"StringLike": {f"{provider}:{k}": v for k, v in claims.items()}}
    return json.dumps({"Statement": statement})


def test_misspelled_names_are_refused_and_real_ones_are_not(node):
    def put(**statement):
        names = {"UserName": "ada", "PolicyName": "guard"}
        return refusal(node, "iam", "put_user_policy", **names, PolicyDocument=policy(**statement))

    for action in "s3:Delte*", "s3:PutBucketLifecycle", "iam:CraeteUser", "admin:DeleteUsers":
        assert action in put(Action=["s3:GetObject", action])
        assert action in put(Effect="Allow", NotAction=action)
        assert not put(Effect="Allow", Action=action)
    assert "mean admin:Delete*?" in put(Action="admin:Delte*")
    assert "mean iam:Create*?" in put(Action="iam:Craete*")
    for service in "iam", "kms", "sts":
        model = SESSION.client(service, endpoint_url=node.endpoint).meta.service_model
        for name in model.operation_names:
            ends = [word.end() for word in re.finditer("[a-z]+", name)]
            assert not put(Action=[f"{service}:{name[:end]}*" for end in ends])
    assert "prohibited field aws:sourcevpce" in put(**asks("aws:SourceVpce"))
    real = "s3:*AccessPoint* s3:ForceDeleteBucket S3:deleteobject admin:GetPolicy admin:Heal"
    assert not put(Action=[*real.split(), "kms:Encrypt", "sts:AssumeRoot", "ec2:*"])
    for key in "aws:securetransprot", "s3:prefx", "aws:principaltags/a":
        assert key in put(**asks(key))
        assert key in put(Effect="Allow", **asks(key, "StringNotEquals"))
        assert key in put(Effect="Allow", Action="s3:*", Condition={"Null": {key: "true"}})
        assert not put(Effect="Allow", Action="s3:*", Condition={"Null": {key: "false"}})
    for key in "aws:SourceAccount", "aws:PrincipalOrgID", "aws:PrincipalTag/a", "jwt:sub":
        assert not put(**asks(key))


def test_managed_session_and_bucket_policies_are_checked_too(node):
    typo, hint = policy(Action="s3:DeleteObjects"), "mean s3:DeleteObject?"
    assert hint in refusal(node, "iam", "create_policy", PolicyName="p", PolicyDocument=typo)
    assert hint in refusal(node, "sts", "get_federation_token", Name="guest", Policy=typo)
    assert not refusal(node, "s3", "create_bucket", Bucket="box")
    typo = policy(Principal="*", Resource="arn:aws:s3:::box/*", **asks("aws:Referrer"))
    assert "aws:Referer?" in refusal(node, "s3", "put_bucket_policy", Bucket="box", Policy=typo)


def test_a_role_for_web_tokens_says_who_gets_it(node):
    def create(name, text):
        return refusal(node, "iam", "create_role", RoleName=name, AssumeRolePolicyDocument=text)

    for text in trust(GITHUB), trust(GITHUB, aud="hamster"), trust(GITHUB, sub="*"):
        assert "everybody" in create("open", text)
    for sub in "repo:*", "repo:*/*:ref:refs/heads/main", "repo:ours*", "*:environment:prod":
        assert "everybody" in create("open", trust(GITHUB, sub=["repo:ours/*", sub]))
    assert "everybody" in create("open", trust(GITHUB, ref="refs/heads/main", environment="prod"))
    assert not create("owner", trust(GITHUB, sub="repo:*", repository_owner_id="7"))
    assert not create("group", trust("gitlab.com", project_path="ours/*"))
    for_all = trust(GITHUB, sub="repo:ours/x:*").replace("StringLike", "ForAllValues:StringLike")
    assert not create("one", for_all)
    for key in "token.actions.github.com:sub", "gitlab.com:sub", f"{GITHUB}:x:sub":
        assert "everybody" in create("open", for_all.replace(f"{GITHUB}:sub", key))
    assert "everybody" in create("open", trust(GITHUB, job_workflow_ref="ours/x/ci.yml@main"))
    for sub in "ref:refs/heads/main", "environment:prod", "job_workflow_ref:ours/x/ci.yml@*":
        assert "everybody" in create("open", trust(GITHUB, sub=sub))
    assert "everybody" in create("open", trust(GITHUB, sub="pull_request"))
    assert "everybody" in create("open", trust("gitlab.com", runner_id="7"))
    assert "everybody" in create("open", trust(GITHUB, repo_property_team_id="7"))
    for sub in "environment:repo:ref:refs/heads/main", "environment:prod:repository_owner:*":
        assert "everybody" in create("open", trust(GITHUB, sub=sub))
    assert not create("second", trust(GITHUB, sub="environment:prod:repository_owner:ours"))
    cluster_id = "0191f956-0000-4000-8000-000000000007"
    assert not create("kite", trust("agent.buildkite.com", sub=cluster_id))
    assert not create("by-id", trust(GITHUB, sub="repository_owner_id:7:*"))
    assert not create("lab", trust("gitlab.com", sub="project_path:ours/*"))
    assert not create("runs", trust("app.terraform.io", sub="organization:ours:*"))
    assert not create("all", trust("id.invalid"))
    assert not create("client", trust("id.invalid", aud="hamster"))
    assert not create("ci", trust(GITHUB, sub="repo:ours/*"))


def test_apply_refuses_what_a_start_still_takes(node, tmp_path):
    file = tmp_path / "store.yaml"
    file.write_text(
        f"policies:\n  guard:\n    document: {policy(Action='s3:DeleteObjekt')}\n"
        f"roles:\n  open:\n    trust: {trust(GITHUB)}\n"
    )
    run = node.verb("apply", str(file))
    assert run.returncode != 0 and "DeleteObjekt" in run.stderr and "everybody" in run.stderr
    with Hamster(extra=["-apply", str(file)]) as started:
        assert not started.json("apply", str(file))["changes"]
        file.write_text(file.read_text() + "    max-session: 2h\n")
        assert started.json("apply", str(file))["changes"]
