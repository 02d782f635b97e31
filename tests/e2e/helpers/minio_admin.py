"""Users and policies through MinIO's admin API."""

import contextlib
import datetime
import hashlib
import json
import os
import types

import boto3
import pytest
from botocore.exceptions import ClientError
from Crypto.Cipher import AES
from hamster_process import ACCESS_KEY, SECRET_KEY
from minio import MinioAdmin
from minio.credentials import StaticProvider
from minio.error import MinioAdminException

SECRET, OTHER = "tk3Jq8vLw0Zr", "Xn5bR2mYc7Hd"


def rule(effect, actions, *places):
    resources = [f"arn:aws:s3:::{place}" for place in places] or ["*"]
    return {"Effect": effect, "Action": actions.split(), "Resource": resources}


def document(*statements):
    return {"Version": "2012-10-17", "Statement": list(statements)}


def in_days(days):
    return f"{datetime.datetime.now(datetime.UTC) + datetime.timedelta(days):%Y-%m-%d}T00:00:00Z"


def status_of(attempt, **arguments):
    try:
        return attempt(**arguments)["ResponseMetadata"]["HTTPStatusCode"]
    except ClientError as error:
        return error.response["ResponseMetadata"]["HTTPStatusCode"]


@contextlib.contextmanager
def refused(words="AccessDenied"):
    with pytest.raises(MinioAdminException, match=words):
        yield


def cipher_of(head, secret):
    """For a body of one piece, by the method of FIPS builds: it takes the least time."""
    key = hashlib.pbkdf2_hmac("sha256", secret.encode(), head[:32], 8192)
    first, second = (
        AES.new(key, AES.MODE_GCM, nonce=head[33:41] + bytes([n, 0, 0, 0])) for n in (0, 1)
    )
    return second.update(b"\x80" + first.digest())


class Person:
    def __init__(self, node, key, secret=SECRET, token=None):
        self.node, self.key, self.secret, self.token = node, key, secret, token
        keys = StaticProvider(key, secret, token)
        self.py = MinioAdmin(endpoint=f"127.0.0.1:{node.port}", credentials=keys, secure=False)

    def send(self, method, route, body, **query):
        head = os.urandom(32) + b"\2" + os.urandom(8)
        sealed = head + b"".join(
            cipher_of(head, self.secret).encrypt_and_digest(json.dumps(body).encode())
        )
        route = types.SimpleNamespace(value=route)
        data = self.py._url_open(method=method, command=route, query_params=query, body=sealed).data
        if not data:
            return None
        return json.loads(cipher_of(data, self.secret).decrypt_and_verify(data[41:-16], data[-16:]))

    def user(self, name, policy=None, secret=SECRET, status="enabled"):
        self.send("PUT", "add-user", {"secretKey": secret, "status": status}, accessKey=name)
        if isinstance(policy, dict):
            self.py.policy_add(name, policy=policy)
        if policy:
            self.py.policy_set(policy if isinstance(policy, str) else name, user=name)
        return Person(self.node, name, secret)

    def account(self, **wish):
        made = self.send("PUT", "add-service-account", wish)["credentials"]
        return Person(self.node, made["accessKey"], made["secretKey"])

    def edit(self, key, **wish):
        self.send("POST", "update-service-account", wish, accessKey=key)

    def move(self, way, user, *policies):
        return self.send("POST", f"idp/builtin/policy/{way}", {"user": user, "policies": policies})

    def aws(self, service="s3"):
        return boto3.client(
            service,
            "us-east-1",
            endpoint_url=self.node.endpoint,
            aws_access_key_id=self.key,
            aws_secret_access_key=self.secret,
            aws_session_token=self.token,
        )

    def session(self):
        made = self.aws("sts").get_session_token()["Credentials"]
        return Person(self.node, made["AccessKeyId"], made["SecretAccessKey"], made["SessionToken"])

    def can(self):
        s3, one = self.aws(), {"Bucket": "files", "Key": "a"}
        tried = {
            "get": status_of(s3.head_object, **one),
            "put": status_of(s3.put_object, **one),
            "list": status_of(s3.list_objects_v2, Bucket="files"),
        }
        assert set(tried.values()) <= {200, 403}
        return " ".join(what for what, status in tried.items() if status == 200)


def root_of(node):
    person = Person(node, ACCESS_KEY, SECRET_KEY)
    person.aws().create_bucket(Bucket="files")
    person.aws().put_object(Bucket="files", Key="a")
    return person
