"""Sharing buckets: policies, public access and ACLs through the aws CLI and boto3."""

import json
import os
import urllib.error
import urllib.request
import uuid

import boto3
import pytest
from aws_cli import AWS
from aws_s3api import api
from botocore.exceptions import ClientError
from hamster_process import BINARY


@pytest.fixture
def user(run, hamster):
    """A new user's name, and a client with its key pair."""
    name = "user-" + uuid.uuid4().hex[:8]
    made = run(os.path.abspath(BINARY), "user", "create", name, "-data-dir", hamster.data_dir)
    pair = dict(line.split(maxsplit=1) for line in made.splitlines()[:3])
    client = boto3.client(
        "s3",
        endpoint_url=hamster.endpoint,
        region_name="us-east-1",
        aws_access_key_id=pair["access_key_id"],
        aws_secret_access_key=pair["secret_access_key"],
    )
    return name, client


def status(url):
    try:
        with urllib.request.urlopen(url) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        return error.code, b""


def policy(bucket, principal, *actions):
    return {
        "Version": "2012-10-17",
        "Statement": [
            {
                "Effect": "Allow",
                "Principal": principal,
                "Action": list(actions),
                "Resource": [f"arn:aws:s3:::{bucket}", f"arn:aws:s3:::{bucket}/*"],
            }
        ],
    }


@pytest.mark.quick
def test_one_application_reads_the_bucket_of_another(run, new_bucket, user, tmp_path):
    name, client = user
    api(run, "create-bucket", "--bucket", new_bucket)
    (tmp_path / "body").write_bytes(b"shared")
    api(run, "put-object", "--bucket", new_bucket, "--key", "a/b c", "--body", "body")
    with pytest.raises(ClientError, match="AccessDenied"):
        client.get_object(Bucket=new_bucket, Key="a/b c")
    # As editors on Windows save it.
    text = json.dumps(
        policy(
            new_bucket,
            {"AWS": f"arn:aws:iam::000000000000:user/{name}"},
            "s3:GetObject",
            "s3:ListBucket",
        ),
        indent=2,
    ).replace("\n", "\r\n")
    (tmp_path / "policy.json").write_bytes(text.encode("utf-8-sig"))
    api(run, "put-bucket-policy", "--bucket", new_bucket, "--policy", "file://policy.json")
    told = api(run, "get-bucket-policy", "--bucket", new_bucket)["Policy"]
    assert json.loads(told.lstrip("\ufeff")) == json.loads(text)
    assert client.get_object(Bucket=new_bucket, Key="a/b c")["Body"].read() == b"shared"
    assert [o["Key"] for o in client.list_objects_v2(Bucket=new_bucket)["Contents"]] == ["a/b c"]
    with pytest.raises(ClientError, match="AccessDenied"):
        client.put_object(Bucket=new_bucket, Key="new", Body=b"x")
    api(run, "delete-bucket-policy", "--bucket", new_bucket)
    with pytest.raises(ClientError, match="AccessDenied"):
        client.get_object(Bucket=new_bucket, Key="a/b c")


def test_a_bucket_becomes_public_and_private_again(run, hamster, new_bucket, tmp_path):
    url = f"{hamster.endpoint}/{new_bucket}/index.html"
    api(run, "create-bucket", "--bucket", new_bucket)
    (tmp_path / "body").write_bytes(b"<p>hello")
    api(
        run,
        "put-object",
        "--bucket",
        new_bucket,
        "--key",
        "index.html",
        "--body",
        "body",
        "--content-type",
        "text/html",
    )
    public = json.dumps(policy(new_bucket, "*", "s3:GetObject"))
    public = public.replace(f'"arn:aws:s3:::{new_bucket}", ', "")
    rc, said = api(run, "put-bucket-policy", "--bucket", new_bucket, "--policy", public, ok=False)
    assert rc != 0 and "BlockPublicPolicy" in said
    api(run, "delete-public-access-block", "--bucket", new_bucket)
    api(run, "put-bucket-policy", "--bucket", new_bucket, "--policy", public)
    assert api(run, "get-bucket-policy-status", "--bucket", new_bucket) == {
        "PolicyStatus": {"IsPublic": True}
    }
    assert status(url) == (200, b"<p>hello")
    assert status(url + "x")[0] == 403
    run(AWS, "--no-sign-request", "s3", "cp", f"s3://{new_bucket}/index.html", "back")
    assert (tmp_path / "back").read_bytes() == b"<p>hello"
    api(
        run,
        "put-public-access-block",
        "--bucket",
        new_bucket,
        "--public-access-block-configuration",
        "BlockPublicAcls=true,IgnorePublicAcls=true,BlockPublicPolicy=true,RestrictPublicBuckets=true",
    )
    assert status(url)[0] == 403


def test_acls_of_an_older_application(run, hamster, new_bucket, user, tmp_path):
    _, client = user
    api(run, "create-bucket", "--bucket", new_bucket, "--object-ownership", "ObjectWriter")
    api(run, "delete-public-access-block", "--bucket", new_bucket)
    api(run, "put-bucket-acl", "--bucket", new_bucket, "--acl", "public-read-write")
    client.put_object(Bucket=new_bucket, Key="key", Body=b"x", ACL="public-read")
    assert status(f"{hamster.endpoint}/{new_bucket}/key") == (200, b"x")
    acl = api(run, "get-object-acl", "--bucket", new_bucket, "--key", "key")
    assert [grant["Permission"] for grant in acl["Grants"]] == ["FULL_CONTROL", "READ"]
    client.put_object_acl(Bucket=new_bucket, Key="key", ACL="private")
    assert status(f"{hamster.endpoint}/{new_bucket}/key")[0] == 403
    client.put_object_acl(
        Bucket=new_bucket,
        Key="key",
        AccessControlPolicy={"Owner": acl["Owner"], "Grants": acl["Grants"]},
    )  # written back as it was read
    assert status(f"{hamster.endpoint}/{new_bucket}/key") == (200, b"x")


def test_what_holds_for_all_buckets(run, hamster, tmp_path):
    def settings(*words):
        return run(
            os.path.abspath(BINARY), "settings", *words, "-json", "-data-dir", hamster.data_dir
        )

    assert json.loads(settings("show")) == {
        "default-object-ownership": "BucketOwnerEnforced",
        "block-public-access": "off",
        "max-retention": "off",
        "feed-size": "256MiB",
        "feed-age": "90d",
        "cors-origins": "off",
        "allow-public-policies": "off",
        "drop-first-slash": "off",
        "folders-as-buckets": "off",
        "protect-new-buckets": "off",
        "max-protection": "366d",
        "max-protected-retention": "1y",
    }
    rc, said = run(
        os.path.abspath(BINARY),
        "settings",
        "set",
        "block-public-access",
        "maybe",
        "-data-dir",
        hamster.data_dir,
        ok=False,
    )
    assert rc != 0 and "on or off" in said


def test_a_user_may_only_do_what_its_policies_allow(run, hamster, new_bucket, user, tmp_path):
    name, client = user

    def policy_verb(*words, **kw):
        return run(os.path.abspath(BINARY), "policy", *words, "-data-dir", hamster.data_dir, **kw)

    def may(action, resource):
        rc, _ = policy_verb(
            "test", "-user", name, "-action", action, "-resource", resource, ok=False
        )
        return rc == 0

    api(run, "create-bucket", "--bucket", new_bucket)
    (tmp_path / "body").write_bytes(b"x")
    api(run, "put-object", "--bucket", new_bucket, "--key", "in/a", "--body", "body")
    assert not may("s3:GetObject", f"{new_bucket}/in/a")
    policy_verb("attach", name, "readonly")
    assert may("s3:GetObject", f"{new_bucket}/in/a")
    assert client.get_object(Bucket=new_bucket, Key="in/a")["Body"].read() == b"x"
    assert new_bucket in [b["Name"] for b in client.list_buckets()["Buckets"]]
    with pytest.raises(ClientError, match="AccessDenied"):
        client.put_object(Bucket=new_bucket, Key="in/b", Body=b"x")
    with pytest.raises(ClientError, match="AccessDenied"):
        client.create_bucket(Bucket=new_bucket + "-2")
    policy_verb("detach", name, "readonly")

    (tmp_path / "own.json").write_text(
        json.dumps(
            {
                "Version": "2012-10-17",
                "Statement": [
                    {
                        "Effect": "Allow",
                        "Action": ["s3:PutObject", "s3:GetObject"],
                        "Resource": f"arn:aws:s3:::{new_bucket}/${{aws:username}}/*",
                    }
                ],
            }
        )
    )
    policy_verb("create", f"own-{name}", "own.json")
    policy_verb("attach", name, f"own-{name}")
    client.put_object(Bucket=new_bucket, Key=f"{name}/c", Body=b"x")
    with pytest.raises(ClientError, match="AccessDenied"):
        client.get_object(Bucket=new_bucket, Key="in/a")
    rc, said = policy_verb("delete", f"own-{name}", ok=False)
    assert rc != 0 and "detach" in said
    policy_verb("detach", name, f"own-{name}")
    policy_verb("delete", f"own-{name}")
    (tmp_path / "bad.json").write_text(
        '{"Version": "2012-10-17",\n "Statement": {"Effect": "Allow"}}'
    )
    rc, said = policy_verb("create", "bad", "bad.json", ok=False)
    assert rc != 0 and "line 2" in said
