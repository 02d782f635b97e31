"""A store with users and policies, for the tests of the console's operations."""

import json
import uuid

import boto3
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY

ARN = "arn:aws:s3:::"


def allow(action, resource, effect="Allow", **more):
    return {"Effect": effect, "Action": action, "Resource": resource, **more}


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def client(node, service, access_key=ACCESS_KEY, secret=SECRET_KEY):
    return boto3.client(
        service,
        endpoint_url=node.endpoint,
        region_name="us-east-1",
        aws_access_key_id=access_key,
        aws_secret_access_key=secret,
    )


class Store:
    def __init__(self, node):
        self.node = node
        self.s3, self.iam = client(node, "s3"), client(node, "iam")
        self.root = Console(node.admin).sign_in()

    def bucket(self, *keys, name="b", versions=False):
        """Each object has its key as its body, but for folders."""
        name = f"{name}-{uuid.uuid4().hex[:8]}"
        self.s3.create_bucket(Bucket=name)
        if versions:
            self.s3.put_bucket_versioning(
                Bucket=name, VersioningConfiguration={"Status": "Enabled"}
            )
        for key in keys:
            self.put(name, key, b"" if key.endswith("/") else key.encode())
        return name

    def put(self, bucket, key, body):
        answer = self.root.s3("PUT", bucket, key, body=body)
        assert answer.status == 200, answer
        return answer.headers["x-amz-version-id"]

    def user(self, *statements, name=None):
        """Signed in, with `name`, `arn` and `key`."""
        name = name or "u" + uuid.uuid4().hex[:8]
        arn = self.iam.create_user(UserName=name)["User"]["Arn"]
        if statements:
            self.iam.put_user_policy(
                UserName=name, PolicyName="p", PolicyDocument=policy(*statements)
            )
        made = self.iam.create_access_key(UserName=name)["AccessKey"]
        console = Console(self.node.admin).sign_in(made["AccessKeyId"], made["SecretAccessKey"])
        console.name, console.arn = name, arn
        console.key = (made["AccessKeyId"], made["SecretAccessKey"])
        return console


def error_of(answer):
    return answer.status, answer.json()["error"]
