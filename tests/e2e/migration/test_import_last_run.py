"""The last `hamster import`, with -mirror: access ends as at the source, and rules start."""

import json
import zipfile

import boto3
import pytest
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster, wait_for
from import_command import findings_of, importing, is_complete_only_with, job_of, s3_of
from minio_admin import Person

MIRROR = "-mirror", "-force"


def reading(resource, **more):
    allow = {"Effect": "Allow", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{resource}"}
    return {"Version": "2012-10-17", "Statement": [allow | more]}


class Export:
    """What `mc admin cluster iam export` writes."""

    def __init__(self, folder):
        self.path, self.secrets = folder / "iam.zip", {}
        names = "policies", "users", "user_mappings", "groups", "group_mappings", "svcaccts"
        self.files = {name: {} for name in names}

    def __getitem__(self, name):
        return self.files[name]

    def user(self, name, policy="", secret="first"):
        self.secrets[name] = f"{secret}-secret-of-{name}"
        self["users"][name] = {"secretKey": self.secrets[name], "status": "enabled"}
        self["user_mappings"][name] = {"policy": policy}

    def delete_user(self, name):
        del self["users"][name], self["user_mappings"][name]

    def group(self, name, policy, *members):
        self["groups"][name] = {"status": "enabled", "members": members}
        self["group_mappings"][name] = {"policy": policy}

    def account(self, name, parent, **more):
        self.secrets[name] = f"secret-of-{name}"
        fields = {"parent": parent, "secretKey": self.secrets[name], "status": "on"}
        self["svcaccts"][name] = fields | {"claims": {"sa-policy": "inherited-policy"}} | more

    def flags(self):
        with zipfile.ZipFile(self.path, "w") as packed:
            for name, content in self.files.items():
                packed.writestr(f"iam-assets/{name}.json", json.dumps(content))
        return "-iam", self.path


def readers(node, secrets):
    def reads(name):
        try:
            return s3_of(node, name, secrets[name]).get_object(Bucket="files", Key="a")["ETag"]
        except ClientError:
            return None

    return sorted(filter(reads, secrets))


def iam_of(node):
    session = boto3.Session(ACCESS_KEY, SECRET_KEY, region_name="us-east-1")
    return session.client("iam", endpoint_url=node.endpoint)


def fill(s3, bucket="files", **options):
    s3.create_bucket(Bucket=bucket, **options)
    s3.put_object(Bucket=bucket, Key="a", Body=b"1")


def publish(s3, bucket, keys="*"):
    s3.delete_public_access_block(Bucket=bucket)
    s3.put_bucket_policy(
        Bucket=bucket, Policy=json.dumps(reading(f"{bucket}/{keys}", Principal="*"))
    )


def policy_of(s3, bucket):
    try:
        return s3.get_bucket_policy(Bucket=bucket)["Policy"]
    except ClientError as error:
        return error.response["Error"]["Code"]


def test_each_kind_of_access_ends_as_in_minio(fresh, tmp_path):
    fill(s3_of(fresh))
    export = Export(tmp_path)
    export["policies"].update({name: reading("files/*") for name in ("read", "shrinks", "goes")})
    for name in "stays", "leaver", "rotates", "detached":
        export.user(name, "read")
    export.user("narrowed", "shrinks")
    export.user("orphan", "goes")
    for name in "member", "ex-member", "of-closed", "of-emptied":
        export.user(name)
    export.group("staff", "read", "member", "ex-member")
    export.group("closed", "read", "of-closed")
    export.group("emptied", "read", "of-emptied")
    for name in "job", "deleted-job", "limited-job":
        export.account(name, "stays")
    export.account("leavers-job", "leaver")
    importing(fresh, *export.flags())
    before = dict(export.secrets)
    assert readers(fresh, before) == sorted(before)

    export.delete_user("leaver")
    export.user("rotates", "read", secret="second")
    export.user("detached")
    export.user("orphan")
    export["policies"]["shrinks"] = reading("files/other")
    export.group("staff", "read", "member")
    export.group("emptied", "", "of-emptied")
    export.account("limited-job", "stays", sessionPolicy=reading("files/other"))
    del export["policies"]["goes"], export["groups"]["closed"], export["group_mappings"]["closed"]
    del export["svcaccts"]["deleted-job"], export["svcaccts"]["leavers-job"]
    assert "-mirror removes it" in importing(fresh, *export.flags(), codes=[4]).stdout
    assert "user leaver" in importing(fresh, *export.flags(), "-mirror", codes=[1]).stdout
    importing(fresh, *export.flags(), "-mirror", "-dry-run")
    assert readers(fresh, before) == sorted(before)

    importing(fresh, *export.flags(), *MIRROR)
    assert readers(fresh, before) == ["job", "member", "stays"]
    assert readers(fresh, export.secrets) == ["job", "member", "rotates", "stays"]
    iam = iam_of(fresh)
    assert "leaver" not in [one["UserName"] for one in iam.list_users()["Users"]]
    assert sorted(one["GroupName"] for one in iam.list_groups()["Groups"]) == ["emptied", "staff"]
    assert "goes" not in [one["PolicyName"] for one in iam.list_policies()["Policies"]]
    again = json.loads(importing(fresh, *export.flags(), "-mirror", "-json").stdout)
    assert {one["outcome"] for one in again["iam"]["items"]} == {"unchanged"}


def test_what_was_changed_here_or_comes_from_another_minio_stays(fresh, tmp_path):
    fill(s3_of(fresh))
    export, other, iam = Export(tmp_path), Export(tmp_path), iam_of(fresh)
    for one in export, other:
        one["policies"]["read"] = reading("files/*")
    export["policies"]["shared"] = reading("files/other")
    for name in "stays", "edited", "has-own-key":
        export.user(name, "read")
    other.user("foreign", "read")
    importing(fresh, *export.flags())
    importing(fresh, *other.flags())
    iam.put_user_policy(
        UserName="edited", PolicyName="p", PolicyDocument=json.dumps(reading("b/*"))
    )
    made = [fresh.json("key", "create", "has-own-key"), fresh.json("user", "create", "local")]
    shared = iam.list_policies(Scope="Local")["Policies"]
    arn = next(one["Arn"] for one in shared if one["PolicyName"] == "shared")
    iam.attach_user_policy(UserName="local", PolicyArn=arn)

    export.delete_user("edited")
    export.delete_user("has-own-key")
    export["policies"]["shared"] = reading("files/*")
    told = json.loads(importing(fresh, *export.flags(), *MIRROR, "-json", codes=[4]).stdout)
    left = {one["name"] for one in told["iam"]["items"] if one["outcome"] == "left_out"}
    assert left == {"edited", "has-own-key", "foreign", "shared"}
    secrets = export.secrets | other.secrets
    secrets |= {one["access_key_id"]: one["secret_access_key"] for one in made}
    assert set(readers(fresh, secrets)) == {"stays", "foreign", made[0]["access_key_id"]}
    export["policies"]["shared"] = reading("files/other")
    importing(fresh, *export.flags(), *MIRROR, "-accept", "deleted")


def test_an_import_gives_no_role_admin_actions(fresh, tmp_path):
    export, iam = Export(tmp_path), iam_of(fresh)
    export["policies"]["held"] = reading("files/*")
    importing(fresh, *export.flags())
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "000000000000"}}
    iam.create_role(RoleName="any", AssumeRolePolicyDocument=json.dumps({"Statement": [trust]}))
    held = iam.list_policies(Scope="Local")["Policies"][0]
    iam.attach_role_policy(RoleName="any", PolicyArn=held["Arn"])

    wide = reading("*", Action=["*", "admin:*", "sts:AssumeRole"])
    export["policies"].update(held=wide, new=wide)
    told = json.loads(importing(fresh, *export.flags(), *MIRROR, "-json", codes=[4]).stdout)
    outcomes = {one["name"]: one["outcome"] for one in told["iam"]["items"]}
    assert outcomes == {"held": "left_out", "new": "narrowed"}
    stored = fresh.verb("export").stdout
    assert "s3:*" in stored and "admin:" not in stored
    assert "admin actions" not in fresh.verb("status").stdout


def test_the_preview_lists_the_keys_that_end_with_a_replaced_secret(fresh, tmp_path):
    export = Export(tmp_path)
    export["policies"]["read"] = reading("files/*")
    for name in "stays", "rotates":
        export.user(name, "read")
    importing(fresh, *export.flags())
    made = Person(fresh, "rotates", export.secrets["rotates"]).account()
    further = made.account()
    export.user("rotates", "read", secret="second")
    told = json.loads(importing(fresh, *export.flags(), "-mirror", "-dry-run", "-json").stdout)
    removed = {one["name"] for one in told["iam"]["items"] if one["outcome"] == "removed"}
    assert removed == {"rotates", made.key, further.key}


def test_the_url_tells_the_store_when_no_secret_is_the_same(old, fresh, tmp_path):
    fill(old.s3)
    export = Export(tmp_path)
    export["policies"]["read"] = reading("files/*")
    export.user("shop", "read")
    importing(fresh, *old.source, *export.flags())
    leaked = dict(export.secrets)
    export.user("shop", "read", secret="second")
    assert job_of(fresh, *old.source, *export.flags(), *MIRROR)["complete"]
    assert (readers(fresh, leaked), readers(fresh, export.secrets)) == ([], ["shop"])


def test_bucket_policies_follow_unless_they_were_changed_here(old, fresh):
    here, names = s3_of(fresh), ["closed", "edited", "narrowed", "unread"]
    for name in names:
        fill(old.s3, name)
        publish(old.s3, name)
    importing(fresh, *old.source)
    publish(here, "edited", "own/*")
    publish(old.s3, "narrowed", "open/*")
    for name in "closed", "edited":
        old.s3.delete_bucket_policy(Bucket=name)
    old.deny(r"/unread\?policy")
    importing(fresh, *old.source, "-mirror", "-dry-run", codes=[4])
    assert "closed/*" in policy_of(here, "closed")

    assert job_of(fresh, *old.source, *MIRROR, codes=[4])["undecided"] == ["policy"]
    assert "edited: policy: the bucket here has this setting" in findings_of(fresh, "note")
    now = [policy_of(here, name) for name in names]
    assert now[0] == "NoSuchBucketPolicy" and "edited/own/*" in now[1]
    assert "narrowed/open/*" in now[2] and "unread/*" in now[3]
    with pytest.raises(ClientError, match="AccessDenied"):
        here.put_bucket_policy(Bucket="closed", Policy=now[3].replace("unread", "closed"))


def test_a_mirror_does_not_publish_objects_that_were_here_before(old, fresh):
    here = s3_of(fresh)
    here.create_bucket(Bucket="files")
    here.put_object(Bucket="files", Key="private", Body=b"1")
    fill(old.s3)
    deny = reading("files/secret", Principal="*", Effect="Deny")
    old.s3.put_bucket_policy(Bucket="files", Policy=json.dumps(deny))
    importing(fresh, *old.source, "-accept", "written-here")
    publish(old.s3, "files")
    importing(fresh, *old.source, *MIRROR, "-accept", "written-here", codes=[4])
    assert "Allow" not in policy_of(here, "files")


def test_lifecycle_rules_wait_for_the_last_run(old):
    def expire_after(days):
        rule = {"ID": "r", "Status": "Enabled", "Filter": {}, "Expiration": {"Days": days}}
        old.s3.put_bucket_lifecycle_configuration(
            Bucket="files", LifecycleConfiguration={"Rules": [rule]}
        )

    fill(old.s3)
    expire_after(3000)
    with Hamster(extra=["-lifecycle-day", "1s"]) as node:
        assert "No lifecycle rule acts on files" in importing(node, *old.source).stdout
        assert "until the last import" in node.verb("status").stdout
        expire_after(1)
        assert "No lifecycle rule acts" not in importing(node, *old.source, *MIRROR).stdout
        wait_for("it expires", lambda: not s3_of(node).list_objects_v2(Bucket="files")["KeyCount"])


def test_an_import_from_minio_is_complete_only_if_hidden_keys_are_accepted(old, fresh):
    old.alter = lambda _, headers, body: ([("Server", "MinIO"), *headers], body)
    fill(old.s3)
    assert is_complete_only_with(fresh, "unlisted", *old.source)


@pytest.mark.parametrize("has_versions", [False, True])
def test_a_dry_run_names_a_key_that_has_other_content_here(old, fresh, has_versions):
    fill(old.s3, ObjectLockEnabledForBucket=has_versions)
    s3_of(fresh).create_bucket(Bucket="files", ObjectLockEnabledForBucket=has_versions)
    s3_of(fresh).put_object(Bucket="files", Key="a", Body=b"other")
    foreseen = job_of(fresh, *old.source, "-dry-run", codes=[4])
    done = job_of(fresh, *old.source, codes=[4])
    assert foreseen["undecided"] == done["undecided"] == ["written-here"]
    assert foreseen["counts"]["left_out"] == done["counts"]["left_out"]


def test_a_stopped_import_counts_what_it_has_copied_behind_a_key_that_waits(old, fresh):
    fill(old.s3)
    for key in "bcd":
        old.s3.put_object(Bucket="files", Key=key, Body=b"1")
    slow_down = 503, b"<Error><Code>SlowDown</Code></Error>"
    old.instead = lambda path: slow_down if path == "/files/a" else None
    importing(fresh, *old.source, "-no-wait")
    wait_for("three copies", lambda: job_of(fresh, "status")["counts"]["copied"] == 3)
    assert job_of(fresh, "-stop")["counts"]["copied"] == 3
    report = json.loads(importing(fresh, "report", "-json").stdout)
    assert report["buckets"][0]["counts"]["copied_bytes"] == 3
