"""`hamster trace`: each refusal with its reason, from every door and node, and no secret."""

import base64
import contextlib
import datetime
import http.client
import json
import re
import subprocess
import urllib.parse

import boto3
import pytest
import urllib3
from botocore.config import Config
from botocore.exceptions import ClientError
from console_client import Console
from hamster_process import ACCESS_KEY, BINARY, LIMIT_S, SECRET_KEY, environment, wait_for
from paired_sites import paired_sites
from s3_client import Client, OffClient

from cluster import Cluster

ROOT_PAIR = (ACCESS_KEY, SECRET_KEY)
ARN = "arn:aws:s3:::"


class Watch:
    def __init__(self, node, **only):
        self.console, self.only, self.cursor = Console(node.admin).sign_in(), only, ""
        self.seen, self.unread = [], []
        self.poll()

    def poll(self):
        news = self.console.call("v1/trace", cursor=self.cursor, **self.only).ok()
        self.cursor = news["cursor"]
        self.seen += news["requests"]
        self.unread += news["requests"]
        return news

    def next(self, **fields):
        def fitting():
            self.poll()
            return [one for one in self.unread if fields.items() <= one.items()]

        found = wait_for(lambda: (fields, self.unread), fitting)[0]
        self.unread.remove(found)
        return found

    def refusal(self, call, **arguments):
        with pytest.raises(ClientError) as refused:
            call(**arguments)
        assert "tatement" not in str(refused.value.response), "the client must not learn why"
        return self.next(request_id=refused.value.response["ResponseMetadata"]["RequestId"])


def aws(node, pair=ROOT_PAIR, service="s3", **config):
    names = ("aws_access_key_id", "aws_secret_access_key", "aws_session_token")
    config = Config(proxies={}, retries={"total_max_attempts": 1}, **config)
    keys = dict(zip(names, pair, strict=False))
    return boto3.client(service, "us-east-1", endpoint_url=node.endpoint, config=config, **keys)


def allow(action, resource="*", **more):
    return {"Effect": "Allow", "Action": action, "Resource": resource} | more


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def pair_in(made):
    return tuple(made[n] for n in ("AccessKeyId", "SecretAccessKey", "SessionToken") if n in made)


def new_user(node, name, *statements):
    iam = aws(node, service="iam")
    iam.create_user(UserName=name)
    if statements:
        made = iam.create_policy(PolicyName=f"of-{name}", PolicyDocument=policy(*statements))
        iam.attach_user_policy(UserName=name, PolicyArn=made["Policy"]["Arn"])
    return pair_in(iam.create_access_key(UserName=name)["AccessKey"])


def send(node, target, method="GET", body=None, headers=()):
    """Answers the id of the request."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port)) as connection:
        connection.request(method, target.removeprefix(node.endpoint), body, dict(headers))
        return connection.getresponse().getheader("x-amz-request-id")


@pytest.fixture(scope="module")
def s3(hamster):
    client = aws(hamster)
    client.create_bucket(Bucket="photos")
    client.put_object(Bucket="photos", Key="cat")
    return client


@pytest.fixture(scope="module")
def shared_watch(hamster, s3):
    return Watch(hamster)


@pytest.fixture
def watch(shared_watch):
    shared_watch.poll()
    shared_watch.unread.clear()
    return shared_watch


@pytest.mark.quick
def test_it_names_the_statement_and_the_condition(hamster, watch):
    office = {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}
    plain = {"Bool": {"aws:SecureTransport": "false"}}
    statements = [
        allow("s3:PutObject", ARN + "photos/ada/*"),
        allow("s3:ListBucket", Condition=office),
        allow("s3:DeleteObject", Effect="Deny", Sid="OnlyTls", Condition=plain),
        allow("s3:GetObject", ARN + "farther/*"),
        allow("s3:GetObject", ARN + "photos/ada/*"),
    ]
    ada = aws(hamster, new_user(hamster, "ada", *statements))
    copy = {"Key": "ada/x", "CopySource": "photos/cat"}
    for call, arguments, action, statement, words in [
        (ada.put_object, {"Key": "x"}, "s3:PutObject", 1, f'only on "{ARN}photos/ada/*"'),
        (ada.list_objects, {}, "s3:ListBucket", 2, '/8" fails: the request has "127.0.0.1"'),
        (ada.delete_object, {"Key": "x"}, "s3:DeleteObject", 3, 'transport "false" holds'),
        (ada.copy_object, copy, "s3:GetObject", 5, f"on {ARN}photos/cat:"),
        (ada.put_object, {"Key": "ada/x", "Tagging": "a=b"}, "s3:PutObjectTagging", 0, '"of-ada"'),
        (ada.head_object, {"Key": "ada/missing"}, "", 0, "lacks s3:ListBucket"),
    ]:
        got = watch.refusal(call, Bucket="photos", **arguments)
        assert (got["user"], got["action"], got["statement"]) == ("ada", action, statement)
        assert words in got["reason"] and got["policy"] == ("of-ada" if statement else "")


def test_it_says_whose_inline_policy_and_why_more_is_needed(hamster, watch):
    clerk, iam = aws(hamster, new_user(hamster, "clerk")), aws(hamster, service="iam")
    iam.create_group(GroupName="finance")
    iam.add_user_to_group(GroupName="finance", UserName="clerk")
    document = policy(allow("s3:PutObject", ARN + "photos/in"))
    iam.put_group_policy(GroupName="finance", PolicyName="base", PolicyDocument=document)
    named = 'inline policy "base" of group "finance"'
    got = watch.refusal(clerk.put_object, Bucket="photos", Key="out")
    assert f"1 of {named} allows" in got["reason"] and got["policy"] == "base of finance"
    at = {"Bucket": "photos", "Key": "in"}
    assert watch.refusal(clerk.put_object, **at, Tagging="a=b")["reason"].endswith(
        f": {named}. PutObject needs s3:PutObjectTagging because the request sets tags."
    )
    got = watch.refusal(clerk.put_object_tagging, **at, Tagging={"TagSet": []})
    assert "because" not in got["reason"]


def test_filters_that_match_nothing(hamster, s3):
    key, _ = new_user(hamster, "sought")
    for flag, value, words in [
        ("-bucket", "s3://photos", "only the name"),
        ("-bucket", "photos/", "only the name"),
        ("-user", "arn:aws:iam::1:user/sought", "only the name"),
        ("-user", key, "an access key"),
        ("-user", ACCESS_KEY, "an access key"),
    ]:
        run = hamster.verb("trace", flag, value)
        assert run.returncode != 0 and words in run.stderr
    watch = Watch(hamster, user="Sought", bucket="fotos")
    assert len(watch.poll()["notes"]) == 2
    for user in "sought", "root", "anonymous", "id.example.org:ada":
        watch.only = {"user": user, "bucket": "photos"}
        assert watch.poll()["notes"] == []
    command = [BINARY, "trace", "-data-dir", hamster.data_dir, "-user", "nobody"]
    with subprocess.Popen(command, env=environment(), stderr=subprocess.PIPE, text=True) as verb:
        first = verb.stderr.readline()
        verb.kill()
    assert "No user or role" in first


def test_the_policies_of_keys_sessions_and_roles(hamster, watch, tmp_path):
    sts = aws(hamster, new_user(hamster, "bob", allow("s3:*")), "sts")
    narrow = policy(allow("s3:GetObject", ARN + "other/*"))
    (tmp_path / "p").write_text(narrow)
    key = hamster.json("key", "create", "bob", "-policy", str(tmp_path / "p"))
    limited = aws(hamster, (key["access_key_id"], key["secret_access_key"]))
    assert watch.refusal(limited.get_object, Bucket="photos", Key="cat")["policy_kind"] == "key"

    iam = aws(hamster, service="iam")
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole"}
    trust["Principal"] = {"AWS": sts.get_caller_identity()["Arn"]}
    trust["Condition"] = {"StringEquals": {"sts:ExternalId": "open-sesame"}}
    arn = iam.create_role(RoleName="reader", AssumeRolePolicyDocument=policy(trust))["Role"]["Arn"]
    iam.put_role_policy(RoleName="reader", PolicyName="all", PolicyDocument=policy(allow("s3:*")))
    role = {"RoleArn": arn, "RoleSessionName": "job", "Policy": narrow}
    got = watch.refusal(sts.assume_role, ExternalId="shut-sesame", **role)
    assert got["policy_kind"] == "trust" and "sts:externalid fails" in got["reason"]
    assert "sesame" not in str(got)
    session = pair_in(sts.assume_role(ExternalId="open-sesame", **role)["Credentials"])
    got = watch.refusal(aws(hamster, session).get_object, Bucket="photos", Key="cat")
    assert (got["user"], got["role"], got["policy_kind"]) == ("bob", "reader", "session")
    got = watch.refusal(aws(hamster, session[:2]).list_buckets)
    assert "without its session token" in got["reason"]


def test_public_access_and_quota(hamster, s3, watch):
    def anonymous(path):
        return watch.next(request_id=send(hamster, path), user="anonymous")

    s3.create_bucket(Bucket="site")
    assert "Neither the caller nor the bucket has a policy" in anonymous("/site/a")["reason"]
    s3.delete_public_access_block(Bucket="site")
    public = allow("s3:GetObject", ARN + "site/www/*", Principal="*")
    s3.put_bucket_policy(Bucket="site", Policy=policy(public))
    assert anonymous("/site/a")["policy_kind"] == "bucket"
    block = {"RestrictPublicBuckets": True}
    s3.put_public_access_block(Bucket="site", PublicAccessBlockConfiguration=block)
    assert "Block Public Access" in anonymous("/site/www/a")["reason"]
    hamster.json("quota", "set", "bucket", "site", "-bytes", "1")
    assert "quota" in watch.refusal(s3.put_object, Bucket="site", Key="a", Body=b"123")["reason"]


def test_keys_that_are_refused_inside_a_200(hamster, s3, watch):
    s3.create_bucket(Bucket="vault", ObjectLockEnabledForBucket=True)
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
    locks = {"free": {}, "denied": {}, "held": {"ObjectLockLegalHoldStatus": "ON"}}
    locks["kept"] = {"ObjectLockMode": "COMPLIANCE", "ObjectLockRetainUntilDate": until}
    objects = [
        {"Key": key, "VersionId": s3.put_object(Bucket="vault", Key=key, **lock)["VersionId"]}
        for key, lock in locks.items()
    ]
    deny = allow("s3:*", ARN + "vault/denied", Effect="Deny")
    cleaner = aws(hamster, new_user(hamster, "cleaner", allow("s3:*"), deny))
    cleaner.delete_objects(Bucket="vault", Delete={"Objects": objects, "Quiet": True})
    assert "3 of 4" in watch.next(operation="DeleteObjects", status=200)["reason"]
    for key, words in {"denied": "statement 2", "held": "legal hold", "kept": "COMPLIANCE"}.items():
        assert words in watch.next(operation="DeleteObjects.Key", key=key, status=403)["reason"]
    assert "legal hold" in watch.refusal(s3.delete_object, Bucket="vault", **objects[2])["reason"]


def test_what_is_wrong_with_a_key_or_a_signature(hamster, watch):
    def reason(pair, user="eve"):
        got = watch.refusal(aws(hamster, pair).list_buckets)
        assert (got["user"], got["is_verified"], got["operation"]) == (user, False, "ListBuckets")
        return got["reason"]

    eve = new_user(hamster, "eve")
    console = Console(hamster.admin).sign_in(*eve)
    assert "wrong secret key" in reason((eve[0], "wrong"))
    assert "no such access key" in reason(("unheard-of", "wrong"), user="")
    aws(hamster, service="iam").update_access_key(
        UserName="eve", AccessKeyId=eve[0], Status="Inactive"
    )
    assert reason(eve) == "The access key is disabled."
    hamster.json("user", "disable", "eve")
    assert reason(eve) == "The user eve is disabled."
    console.s3("GET", "photos")
    assert watch.next(via="console", status=401)["reason"] == "The user eve is disabled."
    hamster.json("user", "enable", "eve")
    aws(hamster, service="iam").update_access_key(
        UserName="eve", AccessKeyId=eve[0], Status="Active"
    )
    console.s3("GET", "photos")
    assert "before it was disabled" in watch.next(via="console", status=401)["reason"]
    with contextlib.closing(OffClient(hamster.port, 3600)) as early:
        early.request("GET", "/photos/cat")
    assert "clock" in watch.next(error="RequestTimeTooSkewed", user="root")["reason"]
    old = aws(hamster, signature_version="s3")
    link = old.generate_presigned_url("get_object", {"Bucket": "photos", "Key": "cat"}, -60)
    assert "link expired" in watch.next(request_id=send(hamster, link), user="root")["reason"]


def test_the_other_doors_and_who_may_watch(hamster, watch):
    pair = new_user(hamster, "viewer", allow(["admin:Get*", "admin:List*"]))
    assert watch.refusal(aws(hamster, pair, "iam").list_users)["action"] == "iam:ListUsers"
    console = Console(hamster.admin).sign_in(*pair)
    assert console.call("v1/trace").status == 403
    assert watch.next(user="viewer", action="admin:TraceRequests")["status"] == 403
    console.s3("GET", "photos", "cat")
    assert watch.next(via="console", key="cat")["action"] == "s3:GetObject"
    console.call("browse", bucket="photos")
    assert watch.next(operation="console:browse", bucket="photos")["action"] == "s3:ListBucket"
    console.call("sign-in", access_key_id=pair[0], secret_access_key="wrong")
    assert watch.next(user="viewer", is_verified=False)["reason"] == "The secret key is wrong."
    hamster.cli("jobs", "-endpoint", hamster.admin)
    watch.next(via="admin", operation="admin:ListJobs", user="root", status=200)
    assert [one["status"] for one in watch.seen if "Trace" in one["operation"]] == [403]
    for wrong in ({"status": "4"}, {"status": "9xx"}, {"cursor": "nonsense"}):
        assert watch.console.call("v1/trace", **wrong).status == 400


@pytest.mark.parametrize("version", ["s3", "s3v4"])
def test_no_way_of_signing_shows_a_secret(hamster, watch, version):
    good = pair_in(aws(hamster, service="sts").get_session_token()["Credentials"])
    own_key = base64.b64encode(b"k" * 32).decode()
    field = "x-amz-server-side-encryption-customer-key"
    secrets, ids = [SECRET_KEY, own_key, *good[1:]], []

    def note_signature(request, **_):
        secrets.append(request.headers["Authorization"].decode()[-27:])

    for pair in (good, (good[0], "wrong", good[2]), (SECRET_KEY, ACCESS_KEY)):
        s3 = aws(hamster, pair, signature_version=version)
        s3.meta.events.register("before-send", note_signature)
        cat = {"Bucket": "photos", "Key": "cat"}
        watch.refusal(s3.get_object, SSECustomerAlgorithm="AES256", SSECustomerKey="k" * 32, **cat)
        link = s3.generate_presigned_url("get_object", cat)
        secrets.append(urllib.parse.unquote(re.search("Signature=([^&]+)", link)[1]))
        escaped = link.replace("=", "%3D").replace("&", "%26")
        for target in (link, link.replace("?", "%3F"), link.replace("&", "&amp;"), escaped):
            ids += [send(hamster, target), send(hamster, target, "PUT", b"")]
        form = s3.generate_presigned_post("photos", "up", Conditions=[{field: own_key}])["fields"]
        secrets.append(form.get("signature") or form["x-amz-signature"])
        body, kind = urllib3.encode_multipart_formdata(form | {"file": ("up", b"1")})
        ids.append(send(hamster, "/photos", "POST", body, {"Content-Type": kind}))
    swapped = {"access_key_id": SECRET_KEY, "secret_access_key": ACCESS_KEY}
    ids.append(Console(hamster.admin).call("sign-in", **swapped).headers["x-amz-request-id"])
    for request_id in ids:
        got = watch.next(request_id=request_id)
        assert got["reason"] or got["status"] == 200
    shown = urllib.parse.unquote(str(watch.seen))
    assert [one for one in [*secrets, watch.console.token] if one in shown] == []


@pytest.mark.parametrize("way", ["-data-dir", "-endpoint"])
def test_the_verb_filters_and_keeps_text_as_text(hamster, s3, way):
    key = "a\x1b[2J\nb"

    def shown(*flags):
        command = [BINARY, "trace", way, hamster.admin if way == "-endpoint" else hamster.data_dir]
        command += ["-user", "root", "-bucket", "photos", "-status", "4xx", "-limit", "1", *flags]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        with subprocess.Popen(command, env=environment(), **pipes) as verb:
            try:
                assert "Watching" in verb.stderr.readline()
                send(hamster, "/photos/cat")
                with contextlib.closing(Client(hamster.port)) as client:
                    for path in ("/photos/cat", "/elsewhere/cat", f"/photos/{key}"):
                        client.request("GET", path)
                assert verb.wait(LIMIT_S) == 0
                return verb.stdout.read()
            finally:
                verb.kill()

    line, reason = shown().splitlines()
    assert line.endswith(r"root  GetObject photos/a\x1b[2J\nb") and "NoSuchKey: " in reason
    assert json.loads(shown("-json"))["key"] == key


def test_mc_admin_is_refused_with_a_reason(hamster):
    pair = new_user(hamster, "mc-user", allow("admin:GetStatus") | {"Effect": "Deny"})
    watch = Watch(hamster)
    for secret, reason in (pair[1], "of-mc-user"), ("wrong", "signature"):
        with contextlib.closing(Client(hamster.port, pair[0], secret)) as client:
            client.request("GET", "/minio/admin/v3/info")
        assert reason in watch.next(operation="mc-admin:info", status=403)["reason"]


def test_mc_is_told_the_command(hamster):
    with contextlib.closing(Client(hamster.port)) as client:
        assert b"`hamster trace`" in client.request("GET", "/minio/admin/v3/trace")[2]


@pytest.mark.full
def test_a_second_site_says_that_it_is_read_only():
    with paired_sites() as (_, second):
        assert (
            "read-only" in Watch(second).refusal(aws(second).create_bucket, Bucket="new")["reason"]
        )


def test_all_nodes_are_watched_and_a_gap_is_told(tmp_path):
    with Cluster(tmp_path, 2) as cluster:
        first, second = cluster.node("n1"), cluster.node("n2")
        watch = Watch(first)
        wait_for("both", lambda: watch.poll()["watched"] == ["n1", "n2"])
        for node in (first, second):
            assert watch.next(request_id=send(node, "/"))["node"] == node.name
        second.kill()
        assert "The requests of n2 are missing" in watch.poll()["not_known"][0]
        second.start()
        wait_for("the gap", lambda: "n2" in watch.poll()["interrupted"])
        watch.next(request_id=send(second, "/"))
