"""Who the records name; and refused requests, sign-ins and reads in the exported files."""

import json
import urllib.error
import urllib.request

import boto3
import botocore.config
import botocore.exceptions
import pytest
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from console_client import Console
from hamster_process import ACCESS_KEY, MORE_ENVIRONMENT, SECRET_KEY, Hamster
from s3_client import Client

from cluster import Cluster, wait_for

MISTYPED = "a-secret-in-the-wrong-field"
READ_POLICY = {
    "Effect": "Allow",
    "Action": ["s3:Get*", "s3:ListBucket"],
    "NotResource": "arn:aws:s3:::log*",
}


def client_of(node, service="s3", key=ACCESS_KEY, secret=SECRET_KEY):
    return boto3.client(
        service,
        endpoint_url=f"http://127.0.0.1:{node.port}",
        aws_access_key_id=key,
        aws_secret_access_key=secret,
        region_name="us-east-1",
        config=botocore.config.Config(signature_version="s3v4" if service == "s3" else "v4"),
    )


def refused(call, **arguments):
    """The id of the request."""
    with pytest.raises(botocore.exceptions.ClientError) as caught:
        call(**arguments)
    assert caught.value.response["ResponseMetadata"]["HTTPStatusCode"] == 403
    return caught.value.response["ResponseMetadata"]["RequestId"]


def status_of(request):
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


class Scene:
    """A node with an export. The bucket `watched` records its reads, `plain` does not."""

    def __init__(self, node):
        self.node, self.root = node, client_of(node)
        self.admin = f"http://127.0.0.1:{node.admin_port}"
        self.root.create_bucket(Bucket="log", ObjectLockEnabledForBucket=True)
        self.root.create_bucket(Bucket="watched", ObjectLockEnabledForBucket=True)
        self.root.create_bucket(Bucket="plain")
        self.root.put_object(Bucket="plain", Key="k", Body=b"plain")
        put = self.root.put_object(
            Bucket="watched", Key="k", Body=b"0123456789", ObjectLockLegalHoldStatus="ON"
        )
        self.version = put["VersionId"]
        iam = client_of(node, "iam")
        iam.create_user(UserName="ada")
        policy = json.dumps({"Statement": READ_POLICY})
        iam.put_user_policy(UserName="ada", PolicyName="read", PolicyDocument=policy)
        pair = iam.create_access_key(UserName="ada")["AccessKey"]
        self.key, self.secret = pair["AccessKeyId"], pair["SecretAccessKey"]
        self.ada = client_of(node, "s3", self.key, self.secret)
        said = node.verb("audit", "reads", "watched", "on").stdout
        assert "as soon as there is an audit export" in said
        node.json("audit", "export", "set", "log/audit", "-retain", "1d")

    def call_admin(self, key, secret):
        request = AWSRequest("POST", f"{self.admin}/api/v1/scrub", data=b"{}")
        SigV4Auth(Credentials(key, secret), "admin", "us-east-1").add_auth(request)
        return status_of(urllib.request.Request(request.url, b"{}", dict(request.headers)))

    def files(self):
        listed = self.root.list_objects_v2(Bucket="log").get("Contents", [])
        return {
            one["Key"]: self.root.get_object(Bucket="log", Key=one["Key"])["Body"].read().decode()
            for one in listed
        }

    def stream(self):
        """All records so far. A last refusal shows when the files have them."""
        last = refused(self.ada.delete_bucket, Bucket="log")
        wait_for("the last record", lambda: last in "".join(self.files().values()))
        texts = [text for name, text in sorted(self.files().items()) if "/nodes/" in name]
        lines = [json.loads(line) for text in texts for line in text.splitlines()]
        records = [one for one in lines if "kind" in one and one.get("request_id") != last]
        return [one | {"details": json.loads(one.get("details", "{}"))} for one in records]


@pytest.fixture
def scene(tmp_path, monkeypatch):
    settings = MORE_ENVIRONMENT["HAMSTER_TEST_SETTINGS"]
    monkeypatch.setitem(MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS", settings + ",export=100ms")
    with Cluster(tmp_path, 1) as cluster:
        yield Scene(cluster.any())


def brief(records, *names):
    return [tuple(one.get(name, one["details"].get(name)) for name in names) for one in records]


def test_every_entrance_records_what_it_refuses_and_no_secret(scene):
    node, page = scene.node, Console(scene.admin)
    where = {"Bucket": "watched", "Key": "k"}
    first = refused(scene.ada.put_object, **where)
    refused(scene.root.delete_object, **where, VersionId=scene.version)
    keys = {"Objects": [{"Key": "a"}, {"Key": "b"}]}
    assert len(scene.ada.delete_objects(Bucket="plain", Delete=keys)["Errors"]) == 2
    refused(client_of(node, "s3", scene.key, "wrong").get_object, **where)
    refused(client_of(node, "s3", MISTYPED, "wrong").get_object, **where)
    assert status_of(f"http://127.0.0.1:{node.port}/plain/k") == 403
    refused(client_of(node, "iam", scene.key, scene.secret).create_user, UserName="eve")
    refused(client_of(node, "sts", MISTYPED, "wrong").get_caller_identity)
    assert scene.call_admin(scene.key, scene.secret) == 403
    assert scene.call_admin(MISTYPED, "wrong") == 403
    for key in MISTYPED, scene.key:
        assert page.call("sign-in", access_key_id=key, secret_access_key="wrong").status == 403
    assert page.call("session").status == 401  # as every page asks at first
    page.sign_in(scene.key, scene.secret)
    assert page.s3("DELETE", "plain", "k").status == 403
    assert page.call("v1/scrub").status == 403
    assert page.call("browse", bucket="log", prefix="p/").status == 403

    records = scene.stream()
    denied, unknown = "AccessDenied", "InvalidAccessKeyId"
    assert brief(records, "kind", "operation", "via", "user", "key", "error") == [
        ("refused", "PutObject", "s3", "ada", "k", denied),
        ("refused", "DeleteObject", "s3", "root", "k", denied),
        ("refused", "DeleteObjects", "s3", "ada", "a", denied),
        ("refused", "DeleteObjects", "s3", "ada", "b", denied),
        ("refused", "GetObject", "s3", None, "k", "SignatureDoesNotMatch"),
        ("refused", "GetObject", "s3", None, "k", unknown),
        ("refused", "GetObject", "s3", "anonymous", "k", denied),
        ("refused", "CreateUser", "iam", "ada", None, denied),
        ("refused", "Unknown", "iam", None, None, unknown),
        ("refused", "StartScrub", "signature", "ada", None, denied),
        ("refused", "StartScrub", "signature", None, None, unknown),
        ("sign-in", "SignIn", "console", None, None, "WrongKey"),
        ("sign-in", "SignIn", "console", None, None, "WrongKey"),
        ("sign-in", "SignIn", "console", "ada", None, None),
        ("refused", "DeleteObject", "console", "ada", "k", denied),
        ("refused", "StartScrub", "console", "ada", None, denied),
        ("refused", "browse", "console", "ada", "p/", denied),
    ]
    assert {one["client"] for one in records} == {"127.0.0.1"}
    assert records[0]["request_id"] == first
    assert "lock" in records[1]["details"]["reason"] and records[1]["version_id"] == scene.version
    claims = [i for i, one in enumerate(records) if one["details"].get("claimed_access_key")]
    assert claims == [4, 12] and "access_key" not in records[4]
    assert records[7]["subject"] == "user/eve"
    everything = "".join(scene.files().values())
    assert not [one for one in (MISTYPED, scene.secret, SECRET_KEY) if one in everything]


def test_reads_are_recorded_where_a_bucket_asks_for_it(scene):
    node, ada, where = scene.node, scene.ada, {"Bucket": "watched", "Key": "k"}
    assert node.json("audit", "reads", "log", "on") == {
        "bucket": "log",
        "on": True,
        "has_export": True,
    }
    ada.get_object(Bucket="plain", Key="k")
    ada.get_object(**where, Range="bytes=2-3")
    ada.head_object(**where)
    with pytest.raises(ada.exceptions.NoSuchKey):
        ada.get_object(Bucket="watched", Key="absent")
    ada.list_objects_v2(Bucket="watched", Prefix="p/")
    ada.get_bucket_versioning(Bucket="watched")
    scene.root.copy_object(Bucket="plain", Key="copy", CopySource=where)
    scene.root.put_object_tagging(**where, Tagging={"TagSet": []})
    assert status_of(ada.generate_presigned_url("get_object", where)) == 200
    page = Console(scene.admin).sign_in(scene.key, scene.secret)
    page.call("browse", bucket="watched").ok()
    assert page.send("GET", "api/zip?bucket=watched").status == 200
    assert node.verb("audit", "reads", "watched", "off").stdout.endswith("are not recorded\n")
    ada.get_object(**where)

    scene.stream()  # which reads the files
    reads = [one for one in scene.stream() if one["kind"] == "read"]
    assert brief(reads, "operation", "via", "user", "bucket", "key", "version_id") == [
        ("GetObject", "s3", "ada", "watched", "k", scene.version),
        ("HeadObject", "s3", "ada", "watched", "k", scene.version),
        ("GetObject", "s3", "ada", "watched", "absent", None),
        ("ListObjectsV2", "s3", "ada", "watched", "p/", None),
        ("CopyObject", "s3", "root", "watched", "k", scene.version),
        ("GetObject", "s3", "ada", "watched", "k", scene.version),
        *[("ListObjectsV2", "console", "ada", "watched", None, None)] * 3,  # a ZIP counts first
        ("GetObject", "console", "ada", "watched", "k", scene.version),
    ]
    assert brief(reads[:1], "range", "size") == [("bytes=2-3", 10)]
    assert reads[2]["error"] == "NoSuchKey"
    assert reads[4]["details"]["target_key"] == "copy" and reads[5]["details"]["presigned"]
    assert "no bucket" in node.verb("audit", "reads", "absent", "on").stderr
    assert node.verb("audit", "reads", "watched", "yes").returncode == 2


def test_a_flood_of_strangers_is_counted_and_hides_no_user(scene):
    stranger = scene.node.client()
    stranger.secret_key = "wrong"
    for _ in range(150):
        assert stranger.request("GET", "/plain/" + "k" * 1000)[0] == 403
    records = scene.stream()  # it waits for a record of ada
    wait_for("the count", lambda: "left-out" in "".join(scene.files().values()))
    kept = [one for one in records if one["kind"] == "refused"]
    counted = [one for one in scene.stream() if one["kind"] == "left-out"]
    assert 0 < len(kept) < 100 and len(kept) + sum(one["count"] for one in counted) == 150
    assert set(brief(counted, "subject", "value")) == {("refused", "strangers_refused")}


def changes(node, operation, **more):
    page = Console(f"http://127.0.0.1:{node.admin_port}").sign_in()
    return page.call("v1/audit", operation=operation, **more).ok()["records"]


def test_changes_say_by_which_entrance_they_came(scene):
    page = Console(scene.admin).sign_in()
    assert page.s3("PUT", "plain", "new", body=b"1").status == 200
    assert changes(scene.node, "PutObject", key="new")[0]["via"] == "console"
    assert scene.call_admin(ACCESS_KEY, SECRET_KEY) == 200
    page.call("v1/scrub").ok()
    scene.node.json("scrub")
    # An operation waits only a second for its record.
    wait_for("three records", lambda: len(changes(scene.node, "StartScrub")) >= 3)
    socket, *others = changes(scene.node, "StartScrub")
    assert [(one["via"], one["user"], one["client"]) for one in others] == [
        ("console", "root", "127.0.0.1"),
        ("signature", "root", "127.0.0.1"),
    ]
    assert socket["via"] == "socket" and socket["user"] and "uid" in json.loads(socket["details"])

    pair = scene.node.json("user", "create", "bob")
    bob = Console(scene.admin).sign_in(pair["access_key_id"], pair["secret_access_key"])
    made = bob.call("create-my-key").ok()["access_key_id"]
    bob.call("revoke-my-key", access_key_id=made).ok()
    bob.call("sign-out").ok()
    for operation in "CreateMyKey", "RevokeMyKey", "SignOut":
        (record,) = changes(scene.node, operation)
        assert (record["user"], record["access_key"]) == ("bob", pair["access_key_id"])


def test_an_operation_without_a_leader_succeeds_and_gets_its_record_later(tmp_path):
    with Cluster(tmp_path) as cluster:
        node, others = cluster.leader(), cluster.followers()
        for other in others:
            other.kill()
        node.json("scrub")
        for other in others:
            other.start(wait=False)
        for one in cluster.nodes:
            one.wait_ready()
        found = wait_for("the record", lambda: changes(others[0], "StartScrub"))
        assert [(one["subject"], one["via"]) for one in found] == [(node.name, "socket")]


def test_mc_admin_records_what_it_refuses(scene):
    for key in scene.key, MISTYPED:
        client = Client(scene.node.port, key, scene.secret)
        assert client.request("PUT", "/minio/admin/v3/set-config-kv")[0] == 403
    assert brief(scene.stream(), "kind", "operation", "via", "user") == [
        ("refused", "AddWebhook", "mc-admin", "ada"),
        ("refused", "set-config-kv", "mc-admin", None),
    ]
    assert MISTYPED not in "".join(scene.files().values())


def test_a_link_that_was_escaped_again_leaves_no_signature_in_the_log():
    with Hamster(extra=["-access-log"]) as node:
        link = client_of(node).generate_presigned_url("get_object", {"Bucket": "abc", "Key": "k"})
        with pytest.raises(urllib.error.HTTPError):
            urllib.request.urlopen(link.replace("?", "%3F"))
        wait_for("the line", lambda: "X-Amz-Credential" in node.log())
        assert link.rsplit("=", 1)[1] not in node.log()
