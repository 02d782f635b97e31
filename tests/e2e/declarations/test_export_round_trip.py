"""`apply` takes what `export` wrote, whatever has happened to the store, and the new store reads
back through S3 as the old one does."""

import contextlib
import json
import os
import random
import re
import subprocess

import pytest
from botocore.exceptions import ClientError
from hamster_process import Hamster, environment
from paired_sites import client_at

ACCOUNT = "arn:aws:iam::000000000000"
BLOCKS = "BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"
BUCKETS, USERS, WEBHOOKS = ("one", "two", "locked"), ("ada", "bob", "no"), ("app", "log")
TEXTS = (
    "plain",
    "007",
    "no",
    "a: b",
    " padded ",
    "line\n",
    "caf\xe9 \U0001f4f7",
    "{env: X}",
    "#",
    "~",
)
SETTINGS = (
    "cors",
    "encryption",
    "lifecycle_configuration",
    "ownership_controls",
    "tagging",
    "versioning",
    "website",
)


def document(statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow"} | statement]})


class History:
    """Each `do_` method tries one change. Many are refused, as they are for people."""

    def __init__(self, node, seed):
        self.node, self.random = node, random.Random(seed)
        self.s3, self.iam = client_at(node), client_at(node, service="iam")
        self.pick = self.random.choice
        for name in BUCKETS:
            self.s3.create_bucket(Bucket=name, ObjectLockEnabledForBucket=name == "locked")

    def step(self):
        change = self.pick([name for name in dir(self) if name.startswith("do_")])
        with contextlib.suppress(ClientError):
            getattr(self, change)(self.pick(BUCKETS))

    def do_user(self, _):
        self.node.verb(
            "user", self.pick(["create", "create", "delete", "disable"]), self.pick(USERS)
        )

    def do_group(self, _):
        self.node.verb("group", self.pick(["create", "delete"]), "staff")
        self.iam.add_user_to_group(GroupName="staff", UserName=self.pick(USERS))

    def do_user_tag(self, _):
        self.iam.tag_user(UserName=self.pick(USERS), Tags=[{"Key": "k", "Value": self.pick(TEXTS)}])

    def do_role(self, _):
        who = {"AWS": f"{ACCOUNT}:user/{self.pick(USERS)}"}
        trust = document({"Action": "sts:AssumeRole", "Principal": who})
        self.iam.create_role(
            RoleName=self.pick(["r1", "r2"]),
            AssumeRolePolicyDocument=trust,
            Description=self.pick(TEXTS),
        )

    def do_policy(self, bucket):
        users = [f"{ACCOUNT}:user/{name}" for name in self.random.sample(USERS, self.pick([1, 2]))]
        grant = {"Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{bucket}/*"}
        grant |= {
            "Principal": self.pick(["*", {"AWS": users}]),
            "Effect": self.pick(["Allow"] * 3 + ["Deny"]),
        }
        self.s3.put_bucket_policy(Bucket=bucket, Policy=document(grant))

    def do_block(self, bucket):
        chance = self.pick([0, 0, 0.5, 1])
        blocks = {name: self.random.random() < chance for name in BLOCKS}
        self.s3.put_public_access_block(Bucket=bucket, PublicAccessBlockConfiguration=blocks)

    def do_acl(self, bucket):
        rules = [{"ObjectOwnership": self.pick(["ObjectWriter", "BucketOwnerPreferred"])}]
        self.s3.put_bucket_ownership_controls(Bucket=bucket, OwnershipControls={"Rules": rules})
        self.s3.put_bucket_acl(
            Bucket=bucket, ACL=self.pick(["public-read", "authenticated-read", "private"])
        )

    def do_webhook(self, _):
        name = self.pick(WEBHOOKS)
        if self.node.verb("webhook", "add", name, "http://127.0.0.1:1").returncode != 0:
            self.node.verb("webhook", "remove", name, "-force")

    def do_notification(self, bucket):
        rule = {
            "QueueArn": f"arn:minio:sqs::{self.pick(WEBHOOKS)}:webhook",
            "Events": ["s3:ObjectCreated:*"],
        }
        self.s3.put_bucket_notification_configuration(
            Bucket=bucket,
            SkipDestinationValidation=True,
            NotificationConfiguration={"QueueConfigurations": [rule]},
        )

    def do_retention(self, bucket):
        default = {"Mode": "GOVERNANCE"} | self.pick([{"Days": 3}, {"Years": 5}])
        lock = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": default}}
        self.s3.put_object_lock_configuration(Bucket=bucket, ObjectLockConfiguration=lock)

    def do_setting(self, _):
        setting = self.pick(
            [
                ("max-retention", "1y"),
                ("max-retention", "off"),
                ("block-public-access", "on"),
                ("block-public-access", "off"),
            ]
        )
        self.node.verb("settings", "set", *setting, "-force")

    def do_cors(self, bucket):
        rule = {"ID": self.pick(TEXTS), "AllowedMethods": ["GET"]}
        rule["AllowedOrigins"] = ["https://example.com" + self.pick(["", "\n"])]
        self.s3.put_bucket_cors(Bucket=bucket, CORSConfiguration={"CORSRules": [rule]})

    def do_lifecycle(self, bucket):
        rule = {"ID": self.pick(TEXTS), "Filter": {"Prefix": self.pick(TEXTS)}}
        rule |= {"Status": self.pick(["Enabled", "Disabled"]), "Expiration": {"Days": 7}}
        self.s3.put_bucket_lifecycle_configuration(
            Bucket=bucket, LifecycleConfiguration={"Rules": [rule]}
        )

    def do_tags(self, bucket):
        tag = {"Key": self.pick(TEXTS), "Value": self.pick(TEXTS)}
        self.s3.put_bucket_tagging(Bucket=bucket, Tagging={"TagSet": [tag]})

    def do_versioning(self, bucket):
        status = {"Status": self.pick(["Enabled", "Suspended"])}
        self.s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration=status)

    def do_website(self, bucket):
        site = {
            "IndexDocument": {"Suffix": "index.html"},
            "ErrorDocument": {"Key": self.pick(TEXTS)},
        }
        self.s3.put_bucket_website(Bucket=bucket, WebsiteConfiguration=site)

    def do_encryption(self, bucket):
        key = self.pick(["team", "finance"])
        self.node.verb("kms", "key", self.pick(["create", "create", "disable"]), key)
        default = self.pick(
            [{"SSEAlgorithm": "AES256"}, {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key}]
        )
        rules = {"Rules": [{"ApplyServerSideEncryptionByDefault": default}]}
        self.s3.put_bucket_encryption(Bucket=bucket, ServerSideEncryptionConfiguration=rules)


def read_back(node):
    s3, told = client_at(node), {}
    calls = [f"get_bucket_{name}" for name in SETTINGS]
    for call in *calls, "get_public_access_block", "get_object_lock_configuration":
        for bucket in BUCKETS:
            try:
                told[bucket, call] = getattr(s3, call)(Bucket=bucket) | {"ResponseMetadata": None}
            except ClientError as error:
                told[bucket, call] = error.response["Error"]["Code"]
    return told


def apply_text(node, text, *flags):
    """Each secret gets a value."""
    secrets = {name: f"secret-of-{name}" for name in re.findall(r"\{env: (\w\w+)\}", text)}
    command = [node.binary, "apply", "-", "-data-dir", node.data_dir, *flags]
    return subprocess.run(
        command,
        input=text,
        env=environment() | secrets,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )


def seeds():
    first = int(os.environ.get("SEED", "1"))
    later = (pytest.param(first + i, marks=pytest.mark.full) for i in range(3, 40))
    return [first, first + 1, first + 2, *later]


@pytest.mark.parametrize("seed", seeds())
def test_a_new_store_takes_the_export(seed):
    with Hamster() as old, Hamster() as new:
        history = History(old, seed)
        for _ in range(120):
            history.step()
        export = old.verb("export")
        assert export.returncode == 0, export.stderr
        run = apply_text(new, export.stdout, "-force")
        if "a new store refuses" in export.stderr:
            assert run.returncode == 1 and "nothing has changed" in run.stderr
            assert not re.search("block-public-access.*(false|off)", export.stderr + run.stderr)
            return
        assert run.returncode == 0, run.stderr + export.stdout
        assert "-force" in export.stderr or "-force" not in run.stdout + run.stderr
        assert new.verb("export").stdout == export.stdout
        assert read_back(new) == read_back(old)
