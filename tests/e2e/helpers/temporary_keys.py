"""Asks STS for temporary keys, with an access key or with a web token."""

import base64
import json
import subprocess
import time

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from s3_client import ACCESS_KEY, SECRET_KEY
from site_steps import document

ROOT = ACCESS_KEY, SECRET_KEY
ACCOUNT, S3 = "arn:aws:iam::000000000000:", "arn:aws:s3:::"
ISSUER = "https://localhost/realm"  # it is never asked: its keys are given
DENIED, ENDED = "AccessDenied", "InvalidAccessKeyId"


def rule(action, resource="*", effect="Allow", **more):
    return {"Effect": effect, "Action": action, "Resource": resource, **more}


def client(node, service, keys=ROOT):
    names = "aws_access_key_id", "aws_secret_access_key", "aws_session_token"
    config = Config(proxies={}, retries={"total_max_attempts": 1}, parameter_validation=False)
    pair = dict(zip(names, keys, strict=False))
    return boto3.client(service, "us-east-1", endpoint_url=node.endpoint, config=config, **pair)


def outcome(call, *words, **arguments):
    try:
        call(*words, **arguments)
    except ClientError as error:
        return error.response["Error"]["Code"]
    return "done"


def keys_in(answer):
    return [answer["Credentials"][n] for n in ("AccessKeyId", "SecretAccessKey", "SessionToken")]


def assume(node, keys=ROOT, **asked):
    return keys_in(client(node, "sts", keys).assume_role(**asked))


def writes(node, keys, *names):
    s3 = client(node, "s3", keys)
    return [outcome(s3.put_object, Bucket="lake", Key=name) for name in names]


def user(node, name, *statements):
    iam = client(node, "iam")
    iam.create_user(UserName=name)
    iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=document(*statements))
    key = iam.create_access_key(UserName=name)["AccessKey"]
    return key["AccessKeyId"], key["SecretAccessKey"]


def policy(node, name, *statements):
    made = client(node, "iam").create_policy(PolicyName=name, PolicyDocument=document(*statements))
    return made["Policy"]["Arn"]


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Issuer:
    def __init__(self, home):
        self.key, self.key_set = home / "key.pem", home / "keys.json"
        subprocess.run(["openssl", "genrsa", "-out", self.key], check=True)
        said = subprocess.check_output(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"])
        modulus = encoded(bytes.fromhex(said.decode().split("=")[1]))
        self.key_set.write_text(json.dumps({"keys": [{"kty": "RSA", "e": "AQAB", "n": modulus}]}))

    def words(self, *flags):
        return "oidc", "add", ISSUER, "-audience", "app", "-jwks", str(self.key_set), *flags

    def token(self, **claims):
        claims = {"iss": ISSUER, "sub": "ada", "aud": "app", "exp": time.time() + 3600} | claims
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        sign = ["openssl", "dgst", "-sha256", "-sign", self.key]
        return f"{text}.{encoded(subprocess.check_output(sign, input=text.encode()))}"

    def assume(self, node, asked=None, **claims):
        call = client(node, "sts").assume_role_with_web_identity
        return keys_in(call(WebIdentityToken=self.token(**claims), **asked or {}))
