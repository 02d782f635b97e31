"""What a request to the admin API or to the console says is done or refused, never dropped."""

import json
import pathlib
import re

import pytest
from admin_api import POLICY, at_socket, printed
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from console_client import Console
from hamster_process import ACCESS_KEY, ROOT, SECRET_KEY, Hamster
from webhook_receiver import Receiver

VALUES = {"null": None, "boolean": True, "integer": 1, "string": "1", "array": [], "object": {}}


@pytest.fixture(scope="module")
def node():
    with Hamster() as one:
        one.json("user", "create", "1")  # so a request that lost a field would find something to do
        yield one


def with_signature(node):
    def send(method, path, body):
        request = AWSRequest(method, f"{node.admin}/api{path}", data=body)
        SigV4Auth(Credentials(ACCESS_KEY, SECRET_KEY), "admin", "us-east-1").add_auth(request)
        headers = dict(request.headers) | {"X-Hamster-Token": None}
        answer = Console(node.admin).send(method, f"api{path}", body, headers)
        return answer.status, answer.json()

    return send


def in_session(node):
    console = Console(node.admin).sign_in()

    def send(method, path, body):
        answer = console.send(method, f"api{path}", body)
        return answer.status, answer.json()

    return send


DOORS = [at_socket, with_signature, in_session]


class Requests:
    """Makes right and wrong requests from an OpenAPI document."""

    def __init__(self, document):
        self.document = document

    def plain(self, schema):
        """Without references, and with a list of types."""
        if "anyOf" in schema:
            return self.plain(schema["anyOf"][0]) | {"type": ["object", "null"]}
        if "$ref" in schema:
            schema = self.document["components"]["schemas"][schema["$ref"].split("/")[-1]]
        return schema if isinstance(schema["type"], list) else schema | {"type": [schema["type"]]}

    def right(self, schema):
        schema = self.plain(schema)
        if "required" in schema:
            return {name: self.right(schema["properties"][name]) for name in schema["required"]}
        return schema.get("enum", [VALUES[schema["type"][0]]])[0]

    def wrong(self, schema, path):
        """Values with one fault each, and where it is."""
        schema = self.plain(schema)
        values = [value for kind, value in VALUES.items() if kind not in schema["type"]]
        if "integer" in schema["type"]:
            values += [-1, 1.5, schema.get("maximum", 2**64 - 1) + 1]
        if "enum" in schema:
            values.append("no such choice")
        yield from ((value, path) for value in values)
        if "items" in schema:
            yield from (([one], at) for one, at in self.wrong(schema["items"], f"{path}[0]"))
        if element := schema.get("additionalProperties"):
            yield from (({"a": one}, at) for one, at in self.wrong(element, f"{path}.a"))
        if "properties" in schema:
            yield from self.wrong_members(schema, f"{path}.")

    def wrong_members(self, schema, prefix):
        right = self.right(schema)
        yield right | {"dryrun": True}, f"{prefix}dryrun"
        for name, member in self.plain(schema)["properties"].items():
            yield from ((right | {name: one}, at) for one, at in self.wrong(member, prefix + name))

    def all_wrong(self, is_socket):
        for path, methods in self.document["paths"].items():
            [(method, operation)] = methods.items()
            if operation.get("x-socket-only") and not is_socket:
                continue
            schema = {"type": "object", "properties": {}}
            for content in operation.get("requestBody", {}).get("content", {}).values():
                schema = content.get("x-first-line") or content["schema"]
            for request, at in self.wrong_members(schema, ""):
                yield method.upper(), path, json.dumps(request), at


def done(node, path, request=None):
    method = "GET" if request is None else "POST"
    status, answer = at_socket(node)(method, f"/v1/{path}", json.dumps(request or {}))
    assert status == 200, answer
    return answer


@pytest.mark.parametrize(
    ("door", "flags", "least"),
    [
        (at_socket, [], 2000),
        (in_session, ["-console"], 300),
        pytest.param(with_signature, [], 2000, marks=pytest.mark.full),
        pytest.param(in_session, [], 2000, marks=pytest.mark.full),
    ],
)
def test_each_wrong_value_of_each_field_is_refused_and_changes_nothing(node, door, flags, least):
    send = door(node)
    position = done(node, "events", {"from_now": True})["next"]
    requests = list(Requests(printed(*flags)).all_wrong(door is at_socket))
    assert len(requests) > least
    for method, path, body, at in requests:
        status, answer = send(method, path, body)
        assert status == 400 and answer["message"].startswith(f'"{at}" '), (path, body, answer)
    assert done(node, "events", {"from": position})["records"] == []  # each change has one


@pytest.mark.parametrize("door", DOORS)
def test_each_door_has_the_same_rules_and_the_same_form_of_error(node, door):
    send = door(node)
    users = done(node, "users")
    for method, path, body, said in [
        ("POST", "keys/create", '{"name":"1","expires":1}', '"expires" must be a text'),
        ("POST", "keys/create", '{"name":"1","expires":"2099-01-01","expires":null}', "twice"),
        ("POST", "keys/create?until=2099-01-01", '{"name":"1"}', '"until" cannot stand'),
        ("POST", "keys/create", json.dumps({"name": "1", "policy": " " * 70_000}), "too large"),
        ("POST", "rotate-secret", "dry_run=true", "send a JSON object"),
        ("GET", "users?name=ada", None, '"name" cannot stand'),
        ("GET", "users", '{"name":"ada"}', '"name" is an unknown field'),
    ]:
        status, answer = send(method, f"/v1/{path}", body)
        assert status == (413 if door is at_socket and said == "too large" else 400), answer
        assert answer.keys() == {"error", "message"} and said in answer["message"]
    assert send("GET", "/v1/users?_=1418795063", None) == (200, users)


@pytest.mark.parametrize(
    ("path", "fields", "said"),
    [
        ("v1/keys/create-limited", {"name": "1", "policy": ""}, "is empty"),
        ("create-my-key?expires_ms=1", {}, "cannot stand"),
        ("v1/policies/attach", {"name": "readonly", "user": "1", "group": "g"}, "not both"),
        ("v1/policies/test", {"user": "1", "context": [["s3:prefix", "a", "b"]]}, "one value"),
        ("v1/quotas/set", {"of": "user", "name": "1", "bytes": 1, "remove": ["bytes"]}, "not both"),
        ("v1/usage/buckets", {"bucket": "box", "owner": "1"}, "not both"),
        ("v1/quotas/clear", {"of": "user", "name": "1", "bytes": 1}, '"bytes"'),
        ("v1/users/delete", {"name": "1", "access_key_ids": ["A"]}, '"access_key_ids"'),
        ("v1/users/disable", {"name": "1", "access_key_id": "A"}, '"access_key_id"'),
        ("v1/users/create", {"name": "2", "disabled": True}, '"disabled"'),
        ("v1/imports/stop", {"dry_run": True}, '"dry_run"'),
        ("v1/usage/owners", {"bucket": "box"}, '"bucket"'),
        (
            "v1/providers/put",
            {"name": "https://localhost", "keys": "{}", "keep_keys": True},
            "both",
        ),
    ],
)
def test_what_would_not_count_is_refused(node, path, fields, said):
    status, answer = in_session(node)("POST", f"/{path}", json.dumps(fields))
    assert status == 400 and said in answer["message"], answer


def test_an_empty_policy_makes_no_key_in_the_console(node):
    pair = node.json("user", "create", "ada")
    console = Console(node.admin).sign_in(pair["access_key_id"], pair["secret_access_key"])
    assert console.call("create-my-key", policy="").json()["message"] == "The policy is empty."


def test_a_script_can_send_back_what_it_has_listed(node):
    done(node, "policies/put", {"name": "zone", "document": POLICY})
    done(node, "quotas/set", {"of": "user", "name": "1", "bytes": 5})
    done(node, "providers/put", {"name": "https://localhost", "audiences": ["a"]})
    pair = {"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY}
    done(node, "remotes/add", {"name": "far", "url": node.endpoint, "accept": ["tags"]} | pair)
    with Receiver() as receiver:
        done(node, "webhooks/add", {"name": "hook", "url": f"{receiver.url}?secret=1"})
        for things, query, verb, change in [
            ("policies", None, "put", {"document": POLICY.replace("Get", "Put")}),
            ("quotas", {}, "set", {"objects": 7}),
            ("providers", None, "put", {"audiences": ["b"]}),
            ("remotes", None, "set", {"bytes_per_second": 1 << 20}),
            ("webhooks", None, "change", {"dialect": "minio"}),
        ]:
            changed = done(node, things, query)[things][-1] | change
            done(node, f"{things}/{verb}", changed)
            assert done(node, things, query)[things][-1] == changed
        assert done(node, "webhooks/test", changed)["ok"]
        assert receiver.heard[-1].path == "/events?secret=1"
    assert done(node, "losses", {"after": None})["next"] is None


def test_a_script_can_name_a_thing_by_what_it_was_told(node):
    pair = done(node, "users/create", {"name": "zoe"})
    done(node, "keys/create", {"name": "zoe", "policy": POLICY})
    done(node, "keys/revoke", pair)
    done(node, "users/disable", pair)
    done(node, "users/enable", {"name": "zoe", "created": "2020-01-01"})
    done(node, "quotas/set", {"of": "user", "name": "zoe", "bytes": 5})
    done(node, "policies/put", {"name": "zoe", "document": POLICY})
    done(node, "groups/create", {"name": "zoe"})
    done(node, "providers/put", {"name": "https://localhost/zoe", "audiences": ["a"]})
    for things in "quotas", "policies", "groups", "providers", "users":
        query, verb = ({}, "clear") if things == "quotas" else (None, "delete")
        [row] = [one for one in done(node, things, query)[things] if one["name"].endswith("zoe")]
        more = json.dumps(row | {"dry_run": True})
        status, answer = at_socket(node)("POST", f"/v1/{things}/{verb}", more)
        assert status == 400 and answer["message"].startswith('"dry_run"')
        done(node, f"{things}/{verb}", row)
        assert row not in done(node, things, query)[things]
    hook = done(node, "webhooks/add", {"name": "zoe", "url": node.endpoint})
    done(node, "webhooks/remove", hook)
    [member] = done(node, "status")["cluster"]["members"]
    send = at_socket(node)
    assert send("POST", "/v1/cluster/undrain", json.dumps(member)) == send(
        "POST", "/v1/cluster/undrain", json.dumps({"node": member["node"]})
    )


def test_a_listed_row_makes_its_like_unless_that_would_lack_a_protection(node):
    for things, protection in ("users", {"disabled": True}), ("groups", {"policies": ["p"]}):
        done(node, f"{things}/create", {"name": "model"})
        [row] = [one for one in done(node, things)[things] if one["name"] == "model"]
        row["name"] = "twin"
        assert (
            at_socket(node)("POST", f"/v1/{things}/create", json.dumps(row | protection))[0] == 400
        )
        done(node, f"{things}/create", row)
    site = done(node, "site")
    send = at_socket(node)
    assert send("POST", "/v1/site/set", json.dumps(site)) == send(
        "POST", "/v1/site/set", json.dumps({"bytes_per_second": 0})
    )


def test_the_table_of_answers_that_come_back_has_real_names():
    document = printed()
    known = {one["operationId"] for path in document["paths"].values() for one in path.values()}
    source = pathlib.Path(ROOT, "src", "control", "admin", "echoed_response.cc").read_text()
    rows = re.findall(r'type_of<(\w+)>,\s+" ([^"]+) "(?:,\s+" ([^"]+) ")?}', source)
    assert len(rows) == source.count("type_of<")
    for answer, operations, fields in rows:
        assert set(operations.split()) <= known
        assert set(fields.split()) <= document["components"]["schemas"][answer]["properties"].keys()


def test_each_list_can_begin_after_null():
    requests = Requests(printed())
    for name, schema in requests.document["components"]["schemas"].items():
        if schema.get("additionalProperties") is False and "after" in schema["properties"]:
            assert "null" in requests.plain(schema["properties"]["after"])["type"], name


@pytest.mark.parametrize(
    ("action", "resource", "said"),
    [
        ("s3:DeleteObjekt", "box/*", "Did you mean s3:DeleteObject?"),
        ("s3:DeleteObject", "box", "never applies"),
        ("s3:DeleteObject*", "box", "never applies"),
        ("s3:Delete*", "box", None),
        ("*", "box/*", None),
    ],
)
def test_verbs_warn_of_a_policy_as_the_console_does(node, tmp_path, action, resource, said):
    deny = {"Effect": "Deny", "Action": action, "Resource": f"arn:aws:s3:::{resource}"}
    file = tmp_path / "policy.json"
    file.write_text(json.dumps({"Statement": [deny]}, indent=1))
    console = Console(node.admin).sign_in()
    review = console.call("check-policy", kind="identity", document=file.read_text()).ok()
    told = "".join(
        f"hamster: warning: {file}, line 5: {one['message']}\n" for one in review["warnings"]
    )
    assert said in told if said else not told
    for verb in ["policy", "create", "guard"], ["key", "create", "1", "-policy"]:
        run = node.verb(*verb, str(file), "-json")
        if action == "s3:DeleteObjekt":
            assert run.returncode == 1 and run.stderr.startswith(told)
            continue
        assert (run.returncode, run.stderr) == (0, told)
        json.loads(run.stdout)


@pytest.mark.parametrize(
    ("resource", "key", "said"),
    [
        ("us-east-1::plain/*", "aws:SourceIp", "no region"),
        ("::s3://plain/*", "aws:SourceIp", "must come first"),
        ("::/plain/*", "aws:SourceIp", "must come first"),
        ("::Plain/*", "aws:SourceIp", "small letters"),
        ("::plain-/*", "aws:SourceIp", "no bucket can"),
        ("::plain/*", "aws:SourceIpp", "Did you mean aws:SourceIp?"),
        ("::plain/*", "s3:prefx", "No request has"),
        ("*:*:plain/*", "aws:PrincipalTag/team", None),
        ("::p*Big", "s3:ExistingObjectTag/a", None),
        ("::of-${aws:username}/A", "id.example.org:sub", None),
    ],
)
def test_a_deny_that_can_never_apply_gets_a_warning(node, tmp_path, resource, key, said):
    deny = {"Effect": "Deny", "Action": "s3:*", "Resource": f"arn:aws:s3:{resource}"}
    deny["Condition"] = {"StringEquals": {key: "a"}}
    (tmp_path / "p").write_text(json.dumps({"Version": "2012-10-17", "Statement": [deny]}))
    run = node.verb("policy", "create", "guard", str(tmp_path / "p"))
    assert run.returncode == (1 if key in ("aws:SourceIpp", "s3:prefx") else 0)
    assert said in run.stderr if said else not run.stderr


@pytest.mark.parametrize(
    "document",
    [
        POLICY + " " * 40_000,
        POLICY.replace('"*"', json.dumps([f"arn:aws:s3:::box/{n}" for n in range(1000)])),
        json.dumps({f"k{n}": 1 for n in range(300)}),
    ],
    ids=["file", "policy", "members"],
)
def test_a_document_that_is_too_large_is_called_that(node, tmp_path, document):
    (tmp_path / "p").write_text(document)
    run = node.verb("policy", "create", "big", str(tmp_path / "p"))
    assert run.returncode == 1 and "too large" in run.stderr
