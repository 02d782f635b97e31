"""A key that may manage users cannot leave its limit or its end behind."""

import pytest
from admin_callers import (
    ACCOUNT,
    HARMLESS,
    JOIN,
    ROOT_KEY,
    TAGS,
    Manager,
    allow,
    document,
    inline,
    is_denied,
    name_in,
    new_name,
    role_for,
    says,
    trusting,
)
from botocore.credentials import Credentials
from console_client import Console

EVERYTHING = allow("*", "admin:*", JOIN)
NO_OBJECTS = document(allow("iam:*", "sts:*", "admin:*", JOIN))
END = {"expires": "2099-01-01"}
REFUSAL = "an end or a policy of its own"


def administrator(site, limits=None, session=None):
    """With `session`, it acts through a role."""
    who = Manager(site, EVERYTHING)
    if limits:
        made = site.call(ROOT_KEY, "keys/create-limited", name=who.name, **limits).ok()
        who.key = Credentials(made["access_key_id"], made["secret_access_key"])
    if session is not None:
        who.key = site.assume(who.key, role_for(site, who.name, EVERYTHING), **session)
    who.iam = site.client("iam", who.key)
    return who


@pytest.fixture(scope="module")
def limited(site):
    keys = END, {"policy": NO_OBJECTS}
    by_key = [administrator(site, limits, session) for limits in keys for session in (None, {})]
    return [*by_key, administrator(site, session={"Policy": NO_OBJECTS})]


def ways_to_more(site):
    user, bar = site.user(HARMLESS), says("Deny", "s3:*")
    key = {"UserName": user, "AccessKeyId": site.key(user).access_key}
    site.iam.update_access_key(**key, Status="Inactive")
    site.call(ROOT_KEY, "users/disable", name=user).ok()
    trust = trusting(f"{ACCOUNT}user/{user}")
    yield "update_access_key", {**key, "Status": "Active"}
    yield "users/enable", {"name": user}
    yield "create_access_key", {"UserName": user}
    yield "keys/create", {"name": user}
    yield "users/create", {"name": new_name()}
    yield "create_role", {"RoleName": new_name(), "AssumeRolePolicyDocument": trust}
    role = role_for(site, site.user())
    yield "update_assume_role_policy", {"RoleName": role, "PolicyDocument": trust}
    yield "put_user_policy", {"UserName": user, **inline(allow("s3:*"))}
    yield "tag_user", {"UserName": user, "Tags": TAGS}
    yield "policies/attach", {"user": user, "name": "ownbuckets"}
    yield "policies/put", {"name": name_in(site.policy(bar)), "document": document(HARMLESS)}
    yield "policies/detach", {"user": user, "name": name_in(site.policy(bar, holder=user))}
    yield "groups/add", {"user": user, "name": site.group(HARMLESS)}
    yield "groups/remove", {"user": user, "name": site.group(bar, member=user)}
    yield "providers/put", {"name": f"https://{new_name()}.invalid", "audiences": ["a"]}


def test_it_gives_nothing_but_a_whole_session_does(site, limited):
    whole = administrator(site, session={})
    for way in ways_to_more(site):
        for who in limited:
            assert REFUSAL in (who.refusal(*way) or ""), way
        assert whole.refusal(*way) is None, way


def test_nor_to_itself_in_the_console_or_by_a_file(site, limited):
    for who in limited:
        assert REFUSAL in who.refusal("keys/create", {"name": who.name})
        answer = site.call(who.key, "declaration/apply", text="users: {more: {}}")
        assert answer.status == 400 and REFUSAL in answer.json()["message"]
    who = limited[0]
    session = Console(site.node.admin).sign_in(who.key.access_key, who.key.secret_key)
    assert is_denied(session.call("v1/keys/create", name=who.name), REFUSAL)
    session.call("v1/keys/create-limited", name=who.name, **END).ok()


def test_it_still_takes_away(site, limited):
    for who in limited:
        user = site.user(HARMLESS)
        key = {"UserName": user, "AccessKeyId": site.key(user).access_key}
        for way in [
            ("update_access_key", {**key, "Status": "Inactive"}),
            ("delete_access_key", key),
            ("groups/remove", {"user": user, "name": site.group(HARMLESS, member=user)}),
            ("delete_user_policy", {"UserName": user, "PolicyName": "p"}),
            ("put_user_policy", {"UserName": user, **inline(says("Deny", "*"))}),
            ("users/disable", {"name": user}),
            ("users/delete", {"name": user}),
        ]:
            assert who.refusal(*way) is None, way


def test_it_lets_no_node_join_and_pairs_no_site(site, limited):
    for who in limited:
        assert is_denied(site.call(who.key, "cluster/token"), REFUSAL)
        for route in "site/pair", "site/set", "site/promote":
            assert is_denied(site.call(who.key, route, url=site.node.endpoint), REFUSAL)
    site.call(administrator(site, session={}).key, "cluster/token").ok()


def test_a_bucket_policy_does_not_lift_its_limit(site):
    who = administrator(site, END | {"policy": document(allow("s3:Create*", "s3:PutBucketPolicy"))})
    s3, bucket = site.client("s3", who.key), new_name()
    s3.create_bucket(Bucket=bucket)
    own = {"Principal": {"AWS": f"{ACCOUNT}user/{who.name}"}, "Resource": f"arn:aws:s3:::{bucket}"}
    s3.put_bucket_policy(Bucket=bucket, Policy=document(allow("s3:*") | own))
    with pytest.raises(s3.exceptions.ClientError, match="AccessDenied"):
        s3.list_objects_v2(Bucket=bucket)


def test_it_deletes_no_deny_that_a_token_can_name(hamster, site, limited):
    name, url = new_name(), "https://localhost:1"
    hamster.json("oidc", "add", url, "-audience", "hamster", "-policy-claim", "groups")
    try:
        iam = site.client("iam", ROOT_KEY)
        fence = iam.create_policy(PolicyName=name, PolicyDocument=document(says("Deny", "s3:*")))
        for who in limited:
            assert REFUSAL in who.refusal("delete_policy", {"PolicyArn": fence["Policy"]["Arn"]})
    finally:
        hamster.json("oidc", "remove", url)
