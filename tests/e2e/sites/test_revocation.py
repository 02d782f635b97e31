"""After a revocation, nothing that was derived from it works at either site, except the keys that
the operator was shown and kept."""

import dataclasses
import json
import os
import random
from collections.abc import Callable

import boto3
import pytest
import urllib3
from botocore.config import Config
from botocore.exceptions import ClientError
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster, wait_for
from minio_admin import Person, refused
from openid_provider import Provider
from paired_sites import client_at, paired_sites, said, versioned_bucket, wait_site

OBJECT = {"Bucket": "data", "Key": "a"}
USERS = ("ada", "bob", "cy")
ROLE = "arn:aws:iam::000000000000:role/reader"
SESSION = boto3.Session(region_name="us-east-1")  # a new one takes long to load its models


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def signer(node, keys, service="s3", version=None):
    """`keys` are an id, a secret, and perhaps a token."""
    names = "aws_access_key_id", "aws_secret_access_key", "aws_session_token"
    config = Config(proxies={}, retries={"total_max_attempts": 1}, signature_version=version)
    given = dict(zip(names, keys, strict=False))
    return SESSION.client(service, endpoint_url=node.endpoint, config=config, **given)


def is_served(url):
    status = urllib3.request("GET", url, retries=False).status
    assert status < 500
    return status == 200


def reads(s3):
    try:
        return s3.get_object(**OBJECT)["Body"].read() == b"1"
    except ClientError as error:
        assert error.response["ResponseMetadata"]["HTTPStatusCode"] in (400, 403)
        return False


def keys_in(answer):
    return tuple(
        answer["Credentials"][name] for name in ("AccessKeyId", "SecretAccessKey", "SessionToken")
    )


def pair_in(answer):
    return answer["access_key_id"], answer["secret_access_key"]


@dataclasses.dataclass
class LastingKey:
    pair: tuple[str, str]
    user: str
    is_active: bool = True
    is_deleted: bool = False


@dataclasses.dataclass
class Derived:
    """A session, a temporary key or a link."""

    what: str
    node: Hamster
    sources: set[str]  # it ends with any of these
    works: Callable[[], bool]
    keys: tuple[str, ...] = ()
    has_ended: bool = False


class History:
    """Does random things at two sites, and knows what must work after each."""

    def __init__(self, first, second, provider, seed):
        self.first, self.second, self.provider = first, second, provider
        self.random = random.Random(seed)
        self.iam = client_at(first, service="iam")
        self.keys: dict[str, LastingKey] = {}
        self.makings = set()  # of (maker, made), also from earlier uses of an id
        self.derived: list[Derived] = []
        self.enabled: dict[str, bool] = {}  # of the users that exist
        self.has_role = self.has_rule = False
        self.consoles = [Console(node.admin).sign_in() for node in (first, second)]
        self.readers = {}
        self.story = []
        versioned_bucket(client_at(first), "data")
        client_at(first).put_object(**OBJECT, Body=b"1")
        # With these rights, users make keys for each other.
        rights = {"Effect": "Allow", "Resource": "*"}
        rights["Action"] = ["s3:GetObject", "sts:AssumeRole", "iam:CreateAccessKey"]
        self.iam.create_policy(PolicyName="staff", PolicyDocument=document(rights))
        for begin in self.toggle_role, self.toggle_rule, self.toggle_user, self.toggle_user:
            begin()
        self.settle()

    def settle(self):
        """The operator of the second site agrees to everything, which is the worst case."""

        def is_ready():
            items = second.call("v1/site/consent").ok()["items"]
            waiting = [one["digest"] for one in items if one["state"] == "waiting"]
            if waiting:
                second.call("v1/site/consent/decide", accept=waiting)
            return first.send("GET", "api/v1/site").json()["ready"]

        first, second = self.consoles
        wait_for("the second site", is_ready)

    def end(self, source):
        self.story.append(f"end {source}")
        for one in self.derived:
            one.has_ended |= source in one.sources

    def is_usable(self, key):
        return key.is_active and not key.is_deleted and self.enabled[key.user]

    def some_key(self, condition=lambda key: not key.is_deleted):
        fit = [key for key in self.keys.values() if condition(key)]
        return self.random.choice(fit) if fit else None

    def add_key(self, pair, user, made_by=None):
        self.story.append(f"key {pair[0]} of {user}, made by {made_by}")
        self.keys[pair[0]] = LastingKey(pair, user)
        self.makings.add((made_by, pair[0]))

    def made_with(self, *ids):
        found = set(ids)
        while more := {made for maker, made in self.makings if maker in found} - found:
            found |= more
        return {i for i in found - set(ids) if not self.keys[i].is_deleted}

    def check_shown(self, shown, *ids):
        assert {key["access_key_id"] for key in shown} == self.made_with(*ids), self.story

    # ---- what people do with their keys ---------------------------------------------------------

    def make_key(self):
        maker = self.some_key(self.is_usable)
        if maker is None:
            return
        if self.random.random() < 0.5:
            made = Person(self.first, *maker.pair).account()
            self.add_key((made.key, made.secret), maker.user, maker.pair[0])
            return
        user = self.random.choice(sorted(self.enabled))
        try:
            made = signer(self.first, maker.pair, "iam").create_access_key(UserName=user)
        except ClientError as error:
            assert error.response["Error"]["Code"] == "LimitExceeded"
            return
        pair = made["AccessKey"]["AccessKeyId"], made["AccessKey"]["SecretAccessKey"]
        self.add_key(pair, user, maker.pair[0])

    def add_derived(self, what, node, sources, works, keys=()):
        self.story.append(f"{what} at {node.port} from {sorted(sources)}")
        self.derived.append(Derived(what, node, sources, works, keys))

    def add_temporary(self, what, node, sources, keys):
        s3 = signer(node, keys)
        self.add_derived(what, node, sources, lambda: reads(s3), keys)

    def derive(self):
        living = [one for one in self.derived if one.keys and not one.has_ended]
        key = self.some_key(self.is_usable)
        if living and (key is None or self.random.random() < 0.4):
            parent = self.random.choice(living)
            node, keys, sources = parent.node, parent.keys, parent.sources
        elif key is not None:
            node = self.random.choice([self.first, self.second])
            keys, sources = key.pair, {key.pair[0], key.user}
        else:
            return
        kinds = [
            "s3v4",
            "s3",
            "console",
            *(["role"] if self.has_role and "rule" not in sources else []),
        ]
        kind = self.random.choice(kinds + (["session"] if len(keys) == 2 else []))
        if kind == "session":
            made = signer(node, keys, "sts").get_session_token()
            self.add_temporary(kind, node, sources, keys_in(made))
        elif kind == "role":
            made = signer(node, keys, "sts").assume_role(RoleArn=ROLE, RoleSessionName="job")
            self.add_temporary(kind, node, sources | {"role"}, keys_in(made))
        elif kind == "console":
            page = Console(node.admin).sign_in(*keys)
            self.add_derived(kind, node, sources, lambda: page.call("session").status == 200)
            if len(keys) == 2:
                url = page.call("share", bucket="data", key="a", seconds=3600).ok()["url"]
                self.add_derived("shared link", node, sources, lambda: is_served(url))
        else:
            s3, links = signer(node, keys, version=kind), []

            # A link has its time in whole seconds, so one of the second of a stop is refused.
            def is_new_link_served():
                links.append(s3.generate_presigned_url("get_object", OBJECT))
                return is_served(links[-1])

            wait_for(lambda: f"a link that works: {self.story}", is_new_link_served)
            self.add_derived(f"{kind} link", node, sources, lambda: is_served(links[-1]))

    def exchange_token(self):
        if not self.has_rule:
            return
        node = self.random.choice([self.first, self.second])
        made = client_at(node, service="sts").assume_role_with_web_identity(
            RoleArn="arn:xxx:xxx:xxx:xxxx",
            RoleSessionName="job",
            WebIdentityToken=self.provider.token(),
        )
        self.add_temporary("token", node, {"rule"}, keys_in(made))

    # ---- what the operator does -----------------------------------------------------------------

    def delete_key(self):
        key = self.some_key()
        if key is None:
            return
        shown = self.first.json("key", "delete", key.pair[0]).get("made_keys", [])
        self.check_shown(shown, key.pair[0])
        ended = {key.pair[0]}
        if self.random.random() < 0.5:
            gone = self.first.json("key", "delete", key.pair[0], "-with-made")
            self.check_shown(gone.get("deleted_made_keys", []), key.pair[0])
            ended |= self.made_with(key.pair[0])
        for one in ended:
            self.keys[one].is_deleted = True
            self.end(one)

    def set_key_again(self):
        user = self.random.choice(sorted(self.enabled))
        key = self.some_key(lambda key: key.is_deleted)
        if key is None:
            self.add_key(pair_in(self.first.json("key", "create", user)), user)
            return
        secret = f"{self.first.home}/secret"
        with open(secret, "w") as file:
            file.write(key.pair[1])
        said(self.first, f"key create {user} -access-key {key.pair[0]} -secret-key-file {secret}")
        self.add_key(key.pair, user)

    def switch_key(self):
        key = self.some_key(lambda key: not key.is_deleted and not key.is_active) or self.some_key()
        if key is None:
            return
        key.is_active = not key.is_active
        status = "Active" if key.is_active else "Inactive"
        self.iam.update_access_key(UserName=key.user, AccessKeyId=key.pair[0], Status=status)
        if not key.is_active:
            self.end(key.pair[0])
            shown = self.first.json("key", "list", "-made-by", key.pair[0])["keys"]
            self.check_shown(shown, key.pair[0])

    def ids_of(self, user):
        return [i for i, key in self.keys.items() if key.user == user and not key.is_deleted]

    def switch_user(self):
        disabled = [user for user, is_on in self.enabled.items() if not is_on]
        user = self.random.choice(disabled or sorted(self.enabled))
        self.enabled[user] = not self.enabled[user]
        answer = self.first.json("user", "enable" if self.enabled[user] else "disable", user)
        if not self.enabled[user]:
            self.check_shown(answer.get("made_keys", []), *self.ids_of(user))
            self.end(user)

    def toggle_user(self):
        absent = [user for user in USERS if user not in self.enabled]
        if absent:
            user = absent[0]
            self.enabled[user] = True
            self.add_key(pair_in(self.first.json("user", "create", user)), user)
            self.first.json("policy", "attach", user, "staff")
            return
        user = self.random.choice(USERS)
        ids = self.ids_of(user)
        self.check_shown(self.first.json("user", "delete", user).get("made_keys", []), *ids)
        del self.enabled[user]
        for one in ids:
            self.keys[one].is_deleted = True
        self.end(user)

    def toggle_role(self):
        self.has_role = not self.has_role
        policy = {"RoleName": "reader", "PolicyArn": "arn:aws:iam::000000000000:policy/staff"}
        if self.has_role:
            trust = {"Effect": "Allow", "Principal": {"AWS": "000000000000"}}
            trust["Action"] = "sts:AssumeRole"
            self.iam.create_role(RoleName="reader", AssumeRolePolicyDocument=document(trust))
            self.iam.attach_role_policy(**policy)
        else:
            self.iam.detach_role_policy(**policy)
            self.iam.delete_role(RoleName="reader")
            self.end("role")

    def toggle_rule(self):
        self.has_rule = not self.has_rule
        rule = ["-policies", "staff", "-force"] if self.has_rule else ["-no-policies"]
        self.first.json("oidc", "add", self.provider.url, "-audience", "hamster", *rule)
        if not self.has_rule:
            self.end("rule")

    def step(self):
        for _ in range(3):
            self.random.choice([self.derive] * 4 + [self.exchange_token, self.make_key])()
            self.settle()
        changes = [self.delete_key, self.set_key_again, self.switch_key, self.switch_user]
        changes += [self.toggle_user, self.toggle_role, self.toggle_rule]
        self.random.choice(changes)()
        self.settle()

    def check(self):
        for one in self.derived:
            assert one.works() != one.has_ended, (one.what, one.sources, self.story)
        for key in self.keys.values():
            for node in self.first, self.second:
                if (key.pair, node) not in self.readers:
                    self.readers[key.pair, node] = signer(node, key.pair)
                assert reads(self.readers[key.pair, node]) == self.is_usable(key), (key, self.story)


def seeds():
    first = int(os.environ.get("SEED", "1"))
    return [first, *(pytest.param(first + i, marks=pytest.mark.full) for i in range(1, 6))]


@pytest.mark.parametrize("seed", seeds())
def test_nothing_outlives_its_revocation(tmp_path, seed):
    with Provider(tmp_path) as idp, paired_sites("-oidc-ca", str(idp.ca)) as (first, second):
        idp.start()
        history = History(first, second, idp, seed)
        for _ in range(15):
            history.step()
            history.check()
        assert sum(one.has_ended for one in history.derived) >= 5


def test_the_finder_of_a_key_is_shown_and_cannot_set_it_again():
    with Hamster() as node:
        leaked = pair_in(node.json("user", "create", "app"))
        own_keys = {"Effect": "Allow", "Action": "iam:CreateAccessKey", "Resource": "*"}
        client_at(node, service="iam").put_user_policy(
            UserName="app", PolicyName="keys", PolicyDocument=document(own_keys)
        )
        spare = Person(node, *leaked).account()
        told = said(node, f"key delete {leaked[0]}")
        assert spare.key in told and f"key delete {leaked[0]} -with-made" in told
        with refused():
            spare.account(accessKey=leaked[0], secretKey=leaked[1])
        further = spare.account()
        told = said(node, f"key delete {leaked[0]} -with-made")
        assert spare.key in told and further.key in told
        assert node.json("key", "list")["keys"] == []
        assert Person(node, ACCESS_KEY, SECRET_KEY).account().key in said(
            node, f"key list -made-by {ACCESS_KEY}"
        )
        assert "no user has or had" in said(node, "key list -made-by mistyped", code=1)


def test_a_new_user_is_warned_of_the_grants_of_an_earlier_one():
    with Hamster() as node:
        s3 = client_at(node)
        s3.create_bucket(Bucket="data")
        s3.put_object(**OBJECT, Body=b"1")
        assert "warning" not in node.json("user", "create", "ada")
        grant = {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::data/*"}
        grant["Principal"] = {"AWS": "arn:aws:iam::000000000000:user/ada"}
        s3.put_bucket_policy(Bucket="data", Policy=document(grant))
        node.json("user", "delete", "ada")
        again = node.json("user", "create", "ada")
        assert "data" in again["warning"]
        assert not reads(signer(node, pair_in(again)))


@pytest.mark.full
def test_large_settings_of_one_user_hold_up_no_revocation():
    rule = {"Status": "Disabled", "Filter": {"Prefix": "a" * 1000}, "Expiration": {"Days": 9}}
    rules = {"Rules": [rule | {"ID": str(i)} for i in range(1000)]}
    with paired_sites() as (first, second):
        versioned_bucket(client_at(first), "data")
        client_at(first).put_object(**OBJECT, Body=b"1")
        leaked = pair_in(first.json("user", "create", "app"))
        first.json("policy", "attach", "app", "readonly")
        wait_site(first, ready=True)
        assert reads(signer(second, leaked))
        tenant = client_at(first, first.json("user", "create", "tenant"))
        for i in range(70):  # together they pass 64 MiB
            versioned_bucket(tenant, f"big-{i}")
            tenant.put_bucket_lifecycle_configuration(
                Bucket=f"big-{i}", LifecycleConfiguration=rules
            )
        first.json("key", "delete", leaked[0])
        wait_for("the revocation", lambda: not reads(signer(second, leaked)))
        wait_site(first, ready=True)
        copied = client_at(second).get_bucket_lifecycle_configuration(Bucket="big-69")
        assert len(copied["Rules"]) == 1000
