"""Users, roles and policies for the tests of who may call which admin operation."""

import json
import uuid

import boto3
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY

ACCOUNT = "arn:aws:iam::000000000000:"
ROOT_KEY = Credentials(ACCESS_KEY, SECRET_KEY)
JOIN = "admin:CreateJoinToken"
TAGS = [{"Key": "team", "Value": "ops"}]


def says(effect, action, **more):
    return {"Effect": effect, "Action": action, "Resource": "*", **more}


def allow(*actions, **more):
    return says("Allow", actions, **more)


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def trusting(arn, **more):
    web = ":oidc-provider/" in arn
    action = "sts:AssumeRoleWithWebIdentity" if web else "sts:AssumeRole"
    principal = {"Federated" if web else "AWS": arn}
    return document({"Effect": "Allow", "Action": action, "Principal": principal, **more})


def key_in(answer):
    made = answer.get("AccessKey") or answer["Credentials"]
    return Credentials(made["AccessKeyId"], made["SecretAccessKey"], made.get("SessionToken"))


def new_name():
    return "n" + uuid.uuid4().hex[:12]


def send(url, key, route, body="{}"):
    """`route`: "GET /v1/status"."""
    method, path = route.split()
    body = body if method == "POST" else None
    request = AWSRequest(method, f"{url}/api{path}", data=body)
    if key:
        SigV4Auth(key, "admin", "us-east-1").add_auth(request)
    unused = {"Origin": None, "X-Hamster-Token": None}
    return Console(url).send(method, "api" + path, body, unused | dict(request.headers))


class Site:
    """A node, and root's ways to set the scene."""

    def __init__(self, node):
        self.node = node
        self.iam = self.client("iam", ROOT_KEY)

    def client(self, service, key):
        return boto3.client(
            service,
            endpoint_url=self.node.endpoint,
            region_name="us-east-1",
            aws_access_key_id=key.access_key,
            aws_secret_access_key=key.secret_key,
            aws_session_token=key.token,
            config=Config(retries={"max_attempts": 0}),
        )

    def send(self, key, route, body="{}"):
        return send(self.node.admin, key, route, body)

    def call(self, key, path, /, **fields):
        return self.send(key, f"POST /v1/{path}", json.dumps(fields))

    def has_status(self, key):
        status = self.send(key, "GET /v1/status").status
        assert status in (200, 403)
        return status == 200

    def put(self, user, *statements, name="p"):
        self.iam.put_user_policy(
            UserName=user, PolicyName=name, PolicyDocument=document(*statements)
        )

    def user(self, *statements):
        name = new_name()
        self.iam.create_user(UserName=name)
        if statements:
            self.put(name, *statements)
        return name

    def key(self, user):
        return key_in(self.iam.create_access_key(UserName=user))

    def limited_key(self, user, *statements):
        made = self.call(ROOT_KEY, "keys/create-limited", name=user, policy=document(*statements))
        return Credentials(made.ok()["access_key_id"], made.ok()["secret_access_key"])

    def group(self, *statements, member=None):
        name = new_name()
        self.iam.create_group(GroupName=name)
        self.iam.put_group_policy(
            GroupName=name, PolicyName="p", PolicyDocument=document(*statements)
        )
        if member:
            self.iam.add_user_to_group(GroupName=name, UserName=member)
        return name

    def policy(self, *statements, holder=None):
        made = self.iam.create_policy(PolicyName=new_name(), PolicyDocument=document(*statements))
        if holder:
            self.iam.attach_user_policy(UserName=holder, PolicyArn=made["Policy"]["Arn"])
        return made["Policy"]["Arn"]

    def role(self, trust, *statements):
        name = new_name()
        self.iam.create_role(RoleName=name, AssumeRolePolicyDocument=trust)
        if statements:
            self.iam.put_role_policy(
                RoleName=name, PolicyName="p", PolicyDocument=document(*statements)
            )
        return name

    def assume(self, key, role, **more):
        sts = self.client("sts", key)
        return key_in(
            sts.assume_role(RoleArn=f"{ACCOUNT}role/{role}", RoleSessionName="job", **more)
        )


def is_denied(answer, text):
    failure = answer.json() if answer.status == 403 else {}
    return failure.get("error") == "AccessDenied" and text in failure["message"]


HARMLESS = allow("s3:GetObject")


def inline(*statements):
    return {"PolicyName": "p", "PolicyDocument": document(*statements)}


def name_in(arn):
    return arn.rsplit("/", 1)[1]


def role_for(site, user, *statements):
    return site.role(trusting(f"{ACCOUNT}user/{user}"), *statements)


MANAGES = allow(
    "iam:*",
    *(f"admin:*{end}" for end in ("User", "Policy", "Group", "Provider")),
    "admin:CreateKey",
)


class Manager:
    """Somebody who may manage all users, keys and policies."""

    def __init__(self, site, *statements):
        self.site, self.name = site, site.user(MANAGES, *statements)
        self.key = site.key(self.name)
        self.iam = site.client("iam", self.key)

    def refusal(self, what, arguments):
        """None: it is done."""
        if "/" in what:
            answer = self.site.call(self.key, what, **arguments)
            assert answer.status == 200 or is_denied(answer, ""), answer
            return answer.json().get("message")
        try:
            getattr(self.iam, what)(**arguments)
        except ClientError as error:
            assert error.response["Error"]["Code"] == "AccessDenied", error
            return str(error)
        return None


def listing(bucket, arn, effect="Allow", element="Principal"):
    about = {"Action": "s3:ListBucket", "Resource": f"arn:aws:s3:::{bucket}"}
    return {"Effect": effect, element: {"AWS": arn}} | about


def shared_with(s3, arn):
    bucket = new_name()
    s3.create_bucket(Bucket=bucket)
    s3.put_bucket_policy(Bucket=bucket, Policy=document(listing(bucket, arn)))
    return bucket
