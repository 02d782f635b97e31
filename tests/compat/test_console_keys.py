"""Own keys and the policy editor of the console, over its routes and with real clients."""

import json
import time

import pytest
from accounts import ACCOUNT, client, key_from, policy_of, refused, statement, user_with
from aws_cli import AWS
from console_client import Console
from hamster_process import Hamster

HOUR_MS = 3_600_000


@pytest.fixture(scope="module")
def hamster():
    with Hamster() as node:
        yield node


def pair(made):
    return {"AccessKeyId": made["access_key_id"], "SecretAccessKey": made["secret_access_key"]}


def session(node, key):
    secrets = key["SecretAccessKey"], key.get("SessionToken", "")
    return Console(node.admin).sign_in(key["AccessKeyId"], *secrets)


def new_user(node, *statements):
    key = user_with(client(node, "iam"), *statements)
    return key, session(node, key)


def fails(answer, code, text=""):
    assert answer.json().get("error") == code, answer
    assert text in answer.json()["message"]


def test_anybody_manages_their_own_keys_and_no_others(hamster):
    key, page = new_user(hamster)
    other, _ = new_user(hamster)
    made = page.call("create-my-key").ok()
    listed = page.call("my-keys")
    assert made["secret_access_key"].encode() not in listed.body
    assert [(one["access_key_id"], one["is_current"]) for one in listed.ok()["keys"]] == [
        (key["AccessKeyId"], True),
        (made["access_key_id"], False),
    ]
    second = session(hamster, pair(made))
    fails(page.call("revoke-my-key", access_key_id=other["AccessKeyId"]), "NoSuchEntity")
    page.call("revoke-my-key", access_key_id=made["access_key_id"]).ok()
    assert second.call("my-keys").status == 401
    assert "CreateMyKey" in hamster.log() and "RevokeMyKey" in hamster.log()
    assert made["secret_access_key"] not in hamster.log()

    for wrong in {"expires_ms": 1}, {"expires_ms": "soon"}, {"policy": {}}, {"access": {"x": 1}}:
        fails(page.call("create-my-key", **wrong), "ValidationError")
    fails(page.call("create-my-key", policy="{}"), "MalformedPolicyDocument")
    for _ in range(99):
        page.call("create-my-key").ok()
    fails(page.call("create-my-key"), "LimitExceeded")
    assert not page.call("my-keys").ok()["can_create"]


def test_nobody_gets_more_by_making_keys(hamster):
    key, page = new_user(hamster, statement("Allow", "s3:*"))
    end = int(time.time() * 1000) + HOUR_MS
    ending = session(hamster, pair(page.call("create-my-key", expires_ms=end).ok()))
    assert ending.call("create-my-key").ok()["expires_ms"] == end
    fails(ending.call("create-my-key", expires_ms=end + 1), "AccessDenied", "cannot last longer")
    fails(ending.call("revoke-my-key", access_key_id=key["AccessKeyId"]), "AccessDenied")

    access = {"bucket": "some", "access": "read"}
    application = session(hamster, pair(page.call("create-my-key", access=access).ok()))
    assert application.call("my-keys").ok()["keys"] == []
    fails(application.call("create-my-key"), "AccessDenied", "limit")

    limit = policy_of(statement("Allow", ["s3:GetObject", "iam:*"]))
    limited = session(hamster, pair(page.call("create-my-key", policy=limit).ok()))
    assert limited.call("create-my-key").ok()["policy"] == limit
    fails(limited.call("create-my-key", access=access), "AccessDenied", "same")
    fails(limited.call("revoke-my-key", access_key_id=key["AccessKeyId"]), "AccessDenied")

    temporary = session(hamster, client(hamster, "sts", key).get_session_token()["Credentials"])
    for who, kind in (temporary, "temporary"), (Console(hamster.admin).sign_in(), "root"):
        assert who.call("my-keys").ok()["kind"] == kind
        fails(who.call("create-my-key"), "AccessDenied")
        fails(who.call("revoke-my-key", access_key_id=key["AccessKeyId"]), "AccessDenied")

    own = ACCOUNT + "user/${aws:username}"
    key, denied = new_user(hamster, statement("Deny", "iam:*AccessKey*", own))
    facts = denied.call("my-keys").ok()
    assert (facts["keys"], facts["can_list"], facts["can_create"]) == ([], False, False)
    fails(denied.call("create-my-key"), "AccessDenied", "iam:CreateAccessKey")
    fails(denied.call("revoke-my-key", access_key_id=key["AccessKeyId"]), "AccessDenied")


def test_the_key_of_an_application_opens_its_folder_only(hamster, root, new_bucket):
    _, page = new_user(hamster, statement("Allow", "s3:*"))
    folder = 'a*?${aws:username}"ü'
    inside = {"Bucket": new_bucket, "Key": folder + "/file"}

    def application(access):
        wanted = {"bucket": new_bucket, "prefix": folder, "access": access}
        made = page.call("create-my-key", access=wanted).ok()
        assert made["policy"] == page.call("app-policy", **wanted).ok()["policy"]
        assert page.call("check-policy", kind="key", document=made["policy"]).ok()["warnings"] == []
        return client(hamster, "s3", pair(made))

    reader, writer, both = map(application, ["read", "write", "read-write"])
    writer.put_object(**inside, Body=b"x")
    assert reader.get_object(**inside)["Body"].read() == b"x"
    assert reader.list_objects_v2(Bucket=new_bucket, Prefix=folder + "/")["KeyCount"] == 1
    for forbidden in reader.put_object, writer.get_object, writer.delete_object:
        with refused():
            forbidden(**inside)
    for key in folder + "-other/file", folder.replace("*?", "bc") + "/file":
        with refused():
            both.put_object(Bucket=new_bucket, Key=key)
    with refused():
        both.list_objects_v2(Bucket=new_bucket)
    both.delete_object(**inside)


def test_real_clients_work_with_the_key_of_an_application(hamster, root, new_bucket, run, tmp_path):
    _, page = new_user(hamster, statement("Allow", "s3:*"))

    def environment(prefix):
        access = {"bucket": new_bucket, "prefix": prefix, "access": "read-write"}
        made = page.call("create-my-key", access=access).ok()
        return {
            "AWS_ACCESS_KEY_ID": made["access_key_id"],
            "AWS_SECRET_ACCESS_KEY": made["secret_access_key"],
            "RESTIC_PASSWORD": "password",
            "RESTIC_REPOSITORY": f"s3:{hamster.endpoint}/{new_bucket}/app/restic",
        }

    files, config = tmp_path / "files", tmp_path / "rclone.conf"
    files.mkdir()
    (files / "large").write_bytes(bytes(9 << 20))
    config.write_text(
        "[h]\ntype = s3\nprovider = Other\nenv_auth = true\nno_check_bucket = true\n"
        f"endpoint = {hamster.endpoint}\nupload_cutoff = 5M\n"
    )
    # restic 0.14 stops if HeadBucket is denied, as it is to a key for one folder.
    run("restic", "--no-cache", "init", extra_env=environment(""))
    env = environment("app")
    for words in (
        f"{AWS} s3 sync {files} s3://{new_bucket}/app/aws",
        f"rclone --config {config} sync {files} h:{new_bucket}/app/rclone",
        f"rclone --config {config} check --download {files} h:{new_bucket}/app/rclone",
        f"restic --no-cache backup {files}",
    ):
        run(*words.split(), extra_env=env)


def test_a_policy_is_checked_as_it_is_typed(hamster, root, new_bucket):
    _, stranger = new_user(hamster)
    owner = Console(hamster.admin).sign_in()
    objects = f"arn:aws:s3:::{new_bucket}/*"

    def check(page, kind, *statements):
        document = json.dumps({"Version": "2012-10-17", "Statement": statements}, indent=1)
        return page.call("check-policy", kind=kind, bucket=new_bucket, document=document).ok()

    def codes(review):
        return [warning["code"] for warning in review["warnings"]]

    problem = stranger.call("check-policy", kind="identity", document='{\n "ü": x}').ok()["problem"]
    assert (problem["line"], problem["column"]) == (2, 7)
    typo = check(stranger, "identity", statement("Allow", "s3:GetObjekt"))
    assert typo["ok"] and "mean s3:GetObject?" in typo["warnings"][0]["message"]
    assert typo["warnings"][0]["line"] == typo["statements"][0]["line"] == 6
    typo = check(stranger, "bucket", statement("Allow", "s3:GetObjekt", objects, Principal="*"))
    assert not typo["ok"] and "mean s3:GetObject?" in typo["problem"]["message"]
    astray = statement("Allow", ["s3:ListBucket", "admin:Get*"], objects)
    assert codes(check(stranger, "identity", astray)) == ["never-matches"]
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": "*"}
    assert codes(check(stranger, "trust", trust)) == ["no-condition"]

    public = statement("Allow", "s3:GetObject", objects, Principal="*")
    assert codes(check(owner, "bucket", public)) == ["public", "blocked"]
    assert codes(check(stranger, "bucket", public)) == ["public"]
    nobody = public | {"Principal": {"AWS": ACCOUNT + "user/nobody"}}
    assert "does not exist" in check(owner, "bucket", nobody)["problem"]["message"]
    assert check(stranger, "bucket", nobody)["ok"]
    actions = stranger.call("policy-actions").ok()["actions"]
    assert {"name": "s3:GetObject", "on": "object"} in actions


def test_a_decision_is_explained_without_the_policies_of_others(hamster, new_bucket):
    key = key_from(hamster, "user", "create", new_bucket)
    client(hamster, "s3", key).create_bucket(Bucket=new_bucket)
    owner, root = session(hamster, key), Console(hamster.admin).sign_in()
    other, stranger = new_user(hamster, statement("Allow", "s3:GetObject", Sid="Private"))
    name, arn = other["UserName"], f"arn:aws:s3:::{new_bucket}"
    asked = {"kind": "bucket", "bucket": new_bucket, "action": "s3:GetObject", "key": "a/b"}

    def explain(page, **more):
        answer = page.call("explain-policy", **(asked | more)).ok()
        assert page is root or "Private" not in answer["why"]
        return answer["verdict"], answer["statement"]

    fails(stranger.call("explain-policy", **asked), "AccessDenied")
    assert explain(root, user=name) == ("allowed", 0)
    assert explain(owner, user=name) == ("undecided", 0)
    assert explain(owner, user=new_bucket) == ("allowed", 0)
    assert explain(owner) == ("denied", 0)
    far = {"NotIpAddress": {"aws:SourceIp": "10.0.0.0/8"}}
    named = {"AWS": ACCOUNT + "user/" + name}
    draft = policy_of(
        statement("Allow", "s3:GetObject", arn + "/*", Principal=named),
        statement("Deny", "s3:GetObject", arn + "/a/*", Principal="*", Condition=far),
    )
    assert explain(owner, user=name, document=draft) == ("denied", 2)
    near = {"aws:SourceIp": "10.0.0.7"}
    assert explain(owner, user=name, document=draft, context=near) == ("allowed", 1)
    client(hamster, "s3", key).put_bucket_policy(Bucket=new_bucket, Policy=draft)
    assert explain(root, user=name) == ("denied", 2)
    assert explain(root, user=name, document="") == ("allowed", 0)
    public = policy_of(statement("Allow", "s3:GetObject", arn + "/*", Principal="*"))
    assert "Block Public" in owner.call("explain-policy", **asked, document=public).ok()["why"]
    fails(owner.call("explain-policy", **asked, document="{"), "MalformedPolicyDocument")

    home = policy_of(statement("Allow", "s3:*", arn + "/${aws:username}/*"))
    assert explain(stranger, kind="identity", document=home, user="a") == ("allowed", 1)
    assert explain(stranger, kind="identity", document=home, user="b") == ("denied", 0)
