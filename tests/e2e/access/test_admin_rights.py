"""Who may call which admin operation, and that nobody gives an admin action that they lack."""

import pathlib
import re

import pytest
from admin_callers import (
    ACCOUNT,
    HARMLESS,
    JOIN,
    MANAGES,
    ROOT_KEY,
    TAGS,
    Manager,
    Site,
    allow,
    document,
    inline,
    is_denied,
    key_in,
    name_in,
    new_name,
    role_for,
    says,
    send,
    trusting,
)
from botocore.credentials import Credentials
from console_client import Console
from hamster_process import ACCESS_KEY, ROOT

from cluster import Cluster

OPERATOR = "arn:aws:iam::aws:policy/operator"


@pytest.fixture(scope="module")
def table(hamster):
    """Each route with its action; None if it is for the control socket only."""
    paths = Console(hamster.admin).send("GET", "api/v1/openapi.json").ok()["paths"]
    found = {
        f"{method.upper()} {path}": None if one["x-socket-only"] else one["x-permission"]
        for path, methods in paths.items()
        for method, one in methods.items()
    }
    assert len(found) > 60 and found["POST /v1/time/accept"] is None
    return found


def test_no_operation_answers_without_a_caller(site, table):
    for route in table:
        for key in None, Credentials(ACCESS_KEY, "not-the-secret-of-root"):
            assert site.send(key, route).status in (401, 403), route


@pytest.mark.parametrize(
    "statement",
    [allow("s3:*"), allow("*"), {"Effect": "Allow", "NotAction": "s3:*", "Resource": "*"}],
)
def test_no_operation_answers_without_a_grant(site, table, statement):
    key = site.key(site.user(statement))
    session = Console(site.node.admin).sign_in(key.access_key, key.secret_key)
    for route, action in table.items():
        assert is_denied(site.send(key, route), action or "-data-dir"), route
        method, path = route.split()
        answer = session.send(method, "api" + path, "{}" if method == "POST" else None)
        assert is_denied(answer, action or "-data-dir"), route


def test_each_operation_needs_its_action_and_no_other(fresh, table):
    site = Site(fresh)
    user, actions = site.user(), set(table.values()) - {None}
    key = site.key(user)
    group = site.group(allow("s3:GetObject"), member=user)

    def give(*given):  # they are too many for a policy of the user
        policy = document(allow(*given))
        site.iam.put_group_policy(GroupName=group, PolicyName="p", PolicyDocument=policy)

    for route, action in table.items():
        give(*(actions - {action}))
        assert is_denied(site.send(key, route), action or "-data-dir"), route
        if action:
            give(action)
            if action == "admin:PairSite":
                assert is_denied(site.send(key, route), "gives away all data")
                give("admin:*", JOIN)
            if action == "admin:ExportDeclaration":
                assert is_denied(site.send(key, route), JOIN)
                give("admin:*", JOIN)
            assert site.send(key, route).status in (200, 400, 404, 409), route


def test_what_can_lose_data_is_refused_for_root(site, table):
    for route in (route for route, action in table.items() if action is None):
        assert is_denied(site.send(ROOT_KEY, route), "-data-dir"), route
    for route, body in [
        ("cluster/remove", '{"node": "gone", "lost": true}'),
        ("cluster/remove", '{"node": "gone", "l\\u006fst": true}'),
        ("master-keys/rotate", '{"name": "gone", "lost": true}'),
        ("settings/set", '{"name": "max-retention", "value": "1d"}'),
        ("settings/set", '{"name": "feed-age", "value": "1d", "agreed": true}'),
        ("cluster/profile", '{"profile": "1+0"}'),
    ]:
        assert is_denied(site.send(ROOT_KEY, f"POST /v1/{route}", body), "-data-dir"), body
    twice = '{"node": "gone", "lost": false, "l\\u006fst": true}'
    assert site.send(ROOT_KEY, "POST /v1/cluster/remove", twice).status == 400
    assert site.call(ROOT_KEY, "cluster/remove", node="gone", lost=False).status == 404


def test_the_manual_has_every_action(site, table):
    expected = {}
    for route, action in table.items():
        if action:
            expected.setdefault(action, set()).add(route)
    for policy in "operator", "auditor":
        user = site.user()
        site.call(ROOT_KEY, "policies/attach", user=user, name=policy).ok()
        for action, cells in expected.items():
            if site.call(ROOT_KEY, "policies/test", user=user, action=action).ok()["allowed"]:
                cells.add(policy)
    page = pathlib.Path(ROOT, "docs", "reference", "permissions.md").read_text()
    rows = re.findall(r"^\| `(admin:\w+)` (.*)", page, re.MULTILINE)
    assert {action: set(re.findall("`(.*?)`", rest)) for action, rest in rows} == expected


def test_built_in_policies_read_no_objects(site):
    bucket = new_name()
    site.client("s3", ROOT_KEY).create_bucket(Bucket=bucket)
    for policy in "operator", "auditor":
        user = site.user()
        site.call(ROOT_KEY, "policies/attach", user=user, name=policy).ok()
        for action in "s3:GetObject", "s3:ListBucket", "iam:CreateAccessKey", "sts:AssumeRole":
            verdict = site.call(
                ROOT_KEY, "policies/test", user=user, action=action, resource=bucket
            )
            assert not verdict.ok()["allowed"]


def test_a_stored_policy_keeps_its_name(fresh):
    site = Site(fresh)
    site.call(ROOT_KEY, "policies/put", name="operator", document=document(allow("s3:*"))).ok()
    user = site.user()
    key = site.key(user)
    site.call(ROOT_KEY, "policies/attach", user=user, name="operator").ok()
    assert not site.has_status(key)
    listed = {one["name"]: one for one in site.send(ROOT_KEY, "GET /v1/policies").ok()["policies"]}
    assert listed["operator"]["users"] == [user] and listed[OPERATOR]["built_in"]
    site.call(ROOT_KEY, "policies/attach", user=user, name=OPERATOR).ok()
    assert site.has_status(key)
    unclear = site.call(ROOT_KEY, "policies/detach", user=user, name="operator")
    assert unclear.status == 400 and OPERATOR in unclear.json()["message"]


def test_conditions_and_a_join_token(site):
    user = site.user(allow("admin:*", Condition={"IpAddress": {"aws:SourceIp": "127.0.0.0/8"}}))
    key = site.key(user)
    assert site.has_status(key)
    assert is_denied(site.call(key, "cluster/token"), JOIN)
    told = site.node.cli(
        "policy", "test", "-user", user, "-action", JOIN, "-data-dir", site.node.data_dir
    )
    assert told.returncode == 1 and "exact name" in told.stdout
    site.put(
        user, says("Deny", "*", Condition={"Bool": {"aws:SecureTransport": "false"}}), name="q"
    )
    assert not site.has_status(key)


def test_limited_and_temporary_keys_gain_nothing(site):
    user = site.user(allow("*", "admin:*"))
    key, everything = site.key(user), document(allow("*", "admin:*"))
    assert not site.has_status(site.limited_key(user, allow("*")))
    assert site.has_status(site.limited_key(user, allow("admin:Get*")))
    for sts in site.client("sts", key), site.client("sts", ROOT_KEY):
        assert not site.has_status(key_in(sts.get_session_token()))
        assert not site.has_status(
            key_in(sts.get_federation_token(Name="guest", Policy=everything))
        )
    role = site.role(trusting(f"{ACCOUNT}user/{user}"), allow("admin:*"))
    assert site.has_status(site.assume(key, role))
    assert site.has_status(site.assume(key, role, Policy=everything))
    assert site.has_status(site.assume(key, role, PolicyArns=[{"arn": OPERATOR}]))
    assert not site.has_status(site.assume(key, role, Policy=document(allow("*"))))
    narrowed = site.assume(key, role, PolicyArns=[{"arn": site.policy(allow("*", "admin:*"))}])
    assert not site.has_status(narrowed)
    further = site.role(trusting(f"{ACCOUNT}role/{role}"), allow("admin:*"))
    assert not site.has_status(site.assume(narrowed, further))


# Each way sets a scene as root, and returns a change that gives admin:GetStatus to somebody:
# the name of a call of IAM or the path of an admin operation, and its arguments.
GRANT = allow("admin:GetStatus")
BAR = says("Deny", "admin:*")
SOMETIMES = {"Condition": {"StringEquals": {"aws:PrincipalTag/team": "ops"}}}


def ways_by_policies(site):
    plain, grant = site.user(), site.policy(GRANT)
    group, role = site.group(HARMLESS), role_for(site, site.user())
    yield "put_user_policy", {"UserName": plain, **inline(GRANT)}
    yield "put_user_policy", {"UserName": site.user(), **inline(GRANT | SOMETIMES)}
    yield "put_user_policy", {"UserName": site.user(GRANT | SOMETIMES), **inline(GRANT)}
    yield "put_user_policy", {"UserName": site.user(GRANT), **inline(GRANT), "PolicyName": "again"}
    yield "put_group_policy", {"GroupName": group, **inline(GRANT)}
    yield "put_role_policy", {"RoleName": role, **inline(GRANT)}
    yield "attach_user_policy", {"UserName": plain, "PolicyArn": grant}
    yield "attach_group_policy", {"GroupName": group, "PolicyArn": grant}
    yield "attach_role_policy", {"RoleName": role, "PolicyArn": grant}
    yield "add_user_to_group", {"UserName": plain, "GroupName": group}
    yield "create_policy", {**inline(GRANT), "PolicyName": new_name()}
    arn = site.policy(HARMLESS, holder=site.user())
    yield "create_policy_version", {"PolicyArn": arn, "PolicyDocument": document(GRANT)}
    yield "set_default_policy_version", {"PolicyArn": arn, "VersionId": "v2"}
    yield "policies/put", {"name": name_in(site.policy(HARMLESS)), "document": document(GRANT)}
    yield "policies/attach", {"name": name_in(grant), "user": site.user()}
    yield "groups/add", {"name": group, "user": site.user()}


def ways_past_a_deny(site):
    for bar in BAR, says("Deny", "*", **SOMETIMES):
        user = site.user(GRANT)
        site.put(user, bar, name="bar")
        yield "delete_user_policy", {"UserName": user, "PolicyName": "bar"}
    yield "put_user_policy", {"UserName": site.user(GRANT, BAR), **inline(GRANT)}
    yield "detach_user_policy", {"UserName": user, "PolicyArn": site.policy(BAR, holder=user)}
    yield "policies/detach", {"user": user, "name": name_in(site.policy(BAR, holder=user))}
    edit = {"PolicyDocument": document(HARMLESS), "SetAsDefault": True}
    yield "create_policy_version", {"PolicyArn": site.policy(BAR, holder=user), **edit}
    yield "remove_user_from_group", {"UserName": user, "GroupName": site.group(BAR, member=user)}
    yield "groups/remove", {"user": user, "name": site.group(BAR, member=user)}
    yield "delete_group_policy", {"GroupName": site.group(BAR, member=user), "PolicyName": "p"}


def ways_by_keys_and_names(site):
    user = site.user(GRANT | SOMETIMES)
    key = {"UserName": user, "AccessKeyId": site.key(user).access_key}
    site.iam.update_access_key(**key, Status="Inactive")
    yield "update_access_key", {**key, "Status": "Active"}
    yield "create_access_key", {"UserName": user}
    yield "keys/create", {"name": user}
    yield "keys/create-limited", {"name": user, "policy": document(allow("admin:*"))}
    site.call(ROOT_KEY, "users/disable", name=user).ok()
    yield "users/enable", {"name": user}
    yield "tag_user", {"UserName": user, "Tags": TAGS}
    yield "untag_user", {"UserName": user, "TagKeys": ["team"]}
    yield "update_user", {"UserName": user, "NewPath": "/ops/"}
    gone = site.user()
    for way in [
        ("create_user", {"UserName": gone}),
        ("users/create", {"name": gone}),
        ("update_user", {"UserName": site.user(), "NewUserName": gone}),
    ]:
        role_for(site, gone, GRANT)
        site.call(ROOT_KEY, "users/delete", name=gone).ok()
        yield way


def ways_by_roles(site):
    user = site.user()
    role = role_for(site, user, GRANT)
    other = trusting(f"{ACCOUNT}user/{site.user()}")
    yield "create_access_key", {"UserName": user}
    yield "update_assume_role_policy", {"RoleName": role, "PolicyDocument": other}
    yield "tag_role", {"RoleName": role, "Tags": TAGS}
    for principal in f"{ACCOUNT}role/%s", "arn:aws:sts::000000000000:assumed-role/%s/job":
        step = role_for(site, user)
        site.role(trusting(principal % step), GRANT)
        yield "update_assume_role_policy", {"RoleName": step, "PolicyDocument": other}
        site.iam.delete_role(RoleName=step)
        yield "create_role", {"RoleName": step, "AssumeRolePolicyDocument": other}
    with_id = {"StringEquals": {"sts:ExternalId": "agreed"}}
    role = site.role(trusting(f"{ACCOUNT}root", Condition=with_id), GRANT)
    way_in = allow("sts:AssumeRole", Resource=f"{ACCOUNT}role/{role}")
    yield "put_user_policy", {"UserName": site.user(), **inline(way_in)}
    yield "put_user_policy", {"UserName": site.user(), **inline(allow("*"))}
    yield "put_role_policy", {"RoleName": role_for(site, user), **inline(way_in)}
    yield "put_group_policy", {"GroupName": site.group(HARMLESS, member=user), **inline(way_in)}
    barred = site.user(way_in, says("Deny", "sts:*"))
    yield "put_user_policy", {"UserName": barred, **inline(way_in)}


def ways_by_providers(site):
    host = new_name() + ".invalid"
    url, arn = f"https://{host}", f"{ACCOUNT}oidc-provider/{host}"
    site.role(trusting(arn), GRANT)
    yield "create_open_id_connect_provider", {"Url": url, "ClientIDList": ["a"]}
    named = {"OpenIDConnectProviderArn": arn}
    yield "add_client_id_to_open_id_connect_provider", {**named, "ClientID": "b"}
    yield "providers/put", {"name": url, "audiences": ["c"]}
    site.iam.delete_open_id_connect_provider(**named)
    yield "providers/put", {"name": url, "audiences": ["c"]}


@pytest.mark.parametrize(
    "ways",
    [ways_by_policies, ways_past_a_deny, ways_by_keys_and_names, ways_by_roles, ways_by_providers],
)
def test_nobody_gives_what_they_lack(site, ways):
    here = {"IpAddress": {"aws:SourceIp": "127.0.0.0/8"}}
    lacking = [Manager(site), Manager(site, GRANT | {"Condition": here})]
    having = Manager(site, GRANT)
    for way in ways(site):
        for manager in lacking:
            assert "give somebody admin:GetStatus" in (manager.refusal(*way) or ""), way
        assert having.refusal(*way) is None, way


def test_what_gives_no_admin_action_stays_allowed(site):
    manager, operator, name = Manager(site), site.user(GRANT, BAR | SOMETIMES), new_name()
    role_for(site, operator, GRANT)
    for way in [
        ("users/create", {"name": name}),
        ("keys/create", {"name": name}),
        ("policies/attach", {"user": name, "name": "readwrite"}),
        ("tag_user", {"UserName": name, "Tags": TAGS}),
        ("attach_user_policy", {"UserName": operator, "PolicyArn": site.policy(HARMLESS)}),
        ("keys/create-limited", {"name": operator, "policy": document(allow("s3:*"))}),
        ("users/disable", {"name": operator}),
        ("users/delete", {"name": operator}),
    ]:
        assert manager.refusal(*way) is None, way
    assert site.call(manager.key, "users/create", name=name).json()["error"] == "already exists"


def test_own_keys_keep_their_limits(site):
    user = site.user(MANAGES, GRANT | SOMETIMES)
    limited = site.limited_key(user, MANAGES)
    assert is_denied(site.call(limited, "keys/create", name=user), "admin:GetStatus")
    key = site.key(user)
    site.call(key, "keys/create", name=user).ok()


def test_a_wildcard_gives_no_join_token(site):
    manager = Manager(site, allow("admin:*"))
    assert manager.refusal("policies/attach", {"user": site.user(), "name": "operator"}) is None
    assert JOIN in manager.refusal(
        "put_user_policy", {"UserName": site.user(), **inline(allow(JOIN))}
    )


def test_only_root_makes_nodes_ask_a_provider(site):
    url = f"https://{new_name()}.invalid"
    manager = Manager(site, allow("admin:*"))
    for key, approved in (manager.key, False), (ROOT_KEY, True), (manager.key, True):
        site.call(key, "providers/put", name=url, audiences=["a"]).ok()
        listed = site.send(ROOT_KEY, "GET /v1/providers").ok()["providers"]
        assert [one["approved"] for one in listed if one["name"] == url] == [approved]


def test_root_approves_no_client_unseen(site):
    url = f"https://{new_name()}.invalid"
    planted = {"client_id": "planted", "roles": ["ops"]}
    site.call(
        Manager(site, allow("admin:*")).key, "providers/put", name=url, audiences=[], **planted
    ).ok()
    site.call(ROOT_KEY, "providers/put", name=url, audiences=["a"]).ok()
    listed = site.send(ROOT_KEY, "GET /v1/providers").ok()["providers"]
    assert [one.get("sign_on") for one in listed if one["name"] == url] == [None]


def test_the_log_names_the_caller(fresh):
    site = Site(fresh)
    user = site.user(allow("admin:CreateUser"))
    key = site.key(user)
    session = Console(fresh.admin).sign_in(key.access_key, key.secret_key)
    secret = site.call(key, "users/create", name="ada").ok()["secret_access_key"]
    assert session.call("v1/users/delete", name="ada").status == 403
    who = f"user={user} access_key={key.access_key} client=127.0.0.1"
    assert f"CreateUser ok via=signature {who}" in fresh.log()
    assert f"DeleteUser AccessDenied via=console {who}" in fresh.log()
    assert secret not in fresh.log()


def test_only_root_needs_no_quorum(tmp_path):
    with Cluster(tmp_path, size=3) as cluster:
        node = cluster.nodes[0]
        url = f"http://127.0.0.1:{node.admin_port}"
        made = node.json("user", "create", "olga")
        node.json("policy", "attach", "olga", "operator")
        key = Credentials(made["access_key_id"], made["secret_access_key"])
        send(url, key, "GET /v1/status").ok()
        for other in cluster.nodes[1:]:
            other.kill()
        send(url, ROOT_KEY, "GET /v1/status").ok()
        assert send(url, key, "GET /v1/status").status == 503
