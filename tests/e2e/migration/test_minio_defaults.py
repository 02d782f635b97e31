"""The settings that applications of MinIO rely on."""

import contextlib
import http.client
import json
import re
import urllib.parse

import pytest
from botocore.exceptions import ClientError
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster, wait_for
from import_command import findings_of, importing, job_of
from minio_admin import Person
from other_stores import minio
from paired_sites import client_at, pair_sites, paired_sites, said, versioned_bucket, wait_site

LIKE_MINIO = {
    "cors-origins": "*",
    "allow-public-policies": "on",
    "drop-first-slash": "on",
    "folders-as-buckets": "on",
}
PAGE = "https://app.example.com"
LOCAL_PAGE = "http://localhost:3000"
ALLOWED = "Access-Control-Allow-Origin"


def like_minio(node):
    for name, value in LIKE_MINIO.items():
        assert node.json("settings", "set", name, value)[name] == value
    return node


@pytest.fixture(scope="module")
def shared():
    with Hamster() as one:
        yield one


@pytest.fixture
def node(shared):
    return like_minio(shared)


def unsigned(method, url, headers=(), body=None):
    at = urllib.parse.urlsplit(url)
    with contextlib.closing(http.client.HTTPConnection(at.netloc, timeout=30)) as connection:
        connection.request(method, url.split(at.netloc, 1)[1], body, dict(headers))
        answer = connection.getresponse()
        answer.read()
        return answer


def is_let_in(url, origin=PAGE):
    asked = {"Origin": origin, "Access-Control-Request-Method": "PUT"}
    answers = [unsigned("OPTIONS", url, asked), unsigned("PUT", url, {"Origin": origin})]
    (verdict,) = {answer.getheader(ALLOWED) == origin for answer in answers}
    return verdict


def post_form(s3, bucket, key):
    form = s3.generate_presigned_post(bucket, key)
    part = '--b\r\nContent-Disposition: form-data; name="{}"\r\n\r\n{}\r\n'
    fields = form["fields"] | {'file"; filename="f': "x"}
    body = "".join(part.format(*field) for field in fields.items()) + "--b--\r\n"
    kind = {"Content-Type": "multipart/form-data; boundary=b"}
    return unsigned("POST", form["url"], kind, body).status


def keys_in(s3, bucket, **more):
    return [one["Key"] for one in s3.list_objects_v2(Bucket=bucket, **more).get("Contents", [])]


def for_all(effect, action, path):
    return {
        "Effect": effect,
        "Principal": "*",
        "Action": action,
        "Resource": f"arn:aws:s3:::{path}",
    }


def set_policy(s3, bucket, *statements):
    policy = {"Version": "2012-10-17", "Statement": statements}
    s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps(policy))


def run_application(s3):
    url, at = s3.meta.endpoint_url, {"Bucket": "app"}
    versioned_bucket(s3, "app")
    old = s3.put_object(**at, Key="/d/a +%ü", Body=b"old")["VersionId"]
    for key in ("d/a +%ü", "//d/b", "/d//c", "/folder/"):
        s3.put_object(**at, Key=key, Body=b"new")
    s3.copy_object(**at, Key="/copy", CopySource={**at, "Key": "/d/a +%ü", "VersionId": old})
    upload = {**at, "Key": "/parts"}
    upload["UploadId"] = s3.create_multipart_upload(**upload)["UploadId"]
    part = s3.upload_part_copy(**upload, PartNumber=1, CopySource="app/copy")["CopyPartResult"]
    parts = {"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]}
    assert s3.complete_multipart_upload(**upload, MultipartUpload=parts)["Key"] == "parts"
    assert s3.get_object(**at, Key="/parts")["Body"].read() == b"old"
    link = s3.generate_presigned_url("put_object", {**at, "Key": "/link"})
    assert unsigned("PUT", link).status == 200
    assert post_form(s3, "app", "/form") == 204
    s3.delete_object(**at, Key="/copy")
    (deleted,) = s3.delete_objects(**at, Delete={"Objects": [{"Key": "/d/b"}]})["Deleted"]
    assert deleted["Key"] == "d/b"
    with pytest.raises(ClientError) as refused:
        s3.put_object(**at, Key="/")
    assert refused.value.response["ResponseMetadata"]["HTTPStatusCode"] == 400
    assert keys_in(s3, "app") == ["d/a +%ü", "d/c", "folder/", "form", "link", "parts"]
    assert keys_in(s3, "app", Prefix="/") == keys_in(s3, "app", Prefix="/d/") == []

    assert all(is_let_in(url + path, LOCAL_PAGE) for path in ("/", "/app/a", "/absent/a"))
    assert unsigned("GET", url + "/app//d/c").status == 403
    set_policy(s3, "app", for_all("Allow", "s3:GetObject", "app/d/*"))
    answer = unsigned("GET", url + "/app//d/c", {"Origin": LOCAL_PAGE, "Range": "bytes=0-1"})
    assert answer.status == 206
    assert answer.getheader("Access-Control-Allow-Credentials") == "true"
    exposed = answer.getheader("Access-Control-Expose-Headers").lower().split(", ")
    assert {"etag", "content-range"} <= set(exposed)
    picture = unsigned("GET", url + "/app/d/c", {"User-Agent": "Mozilla/5.0"})
    assert "Origin" in picture.getheader("Vary")


def test_an_application_of_minio_works(node):
    run_application(client_at(node))


@pytest.mark.full
def test_minio_does_the_same_and_its_import_names_what_is_off(tmp_path):
    with minio(tmp_path) as old, Hamster() as new:
        run_application(old.client())

        def named():
            keys = old.access_key, old.secret_key
            run = importing(new, "-from", old.url, "-accept", "unlisted", "-dry-run", keys=keys)
            return re.findall(r"settings\s+set\s+(\S+)", run.stdout)

        assert named() == ["cors-origins", "drop-first-slash", "allow-public-policies"]
        like_minio(new)
        assert named() == []


def test_a_slash_gets_past_no_deny(node):
    root, at = client_at(node), {"Bucket": "guarded"}
    root.create_bucket(**at)
    root.put_object(**at, Key="my/secret")
    allow, deny = (
        for_all("Allow", "s3:*", "guarded/*"),
        for_all("Deny", "s3:*", "guarded/my/secret"),
    )
    set_policy(root, "guarded", allow, deny)
    guest = client_at(node, node.json("user", "create", "guest"))
    guest.put_object(**at, Key="/open")
    for key in ("/my/secret", "//my//secret"):
        for call in (guest.get_object, guest.put_object, guest.delete_object):
            with pytest.raises(ClientError, match="AccessDenied"):
                call(**at, Key=key)
        with pytest.raises(ClientError, match="AccessDenied"):
            guest.copy_object(**at, Key="copy", CopySource={**at, "Key": key})
        (error,) = guest.delete_objects(**at, Delete={"Objects": [{"Key": key}]})["Errors"]
        assert error["Code"] == "AccessDenied"
        assert post_form(guest, "guarded", key) == 403
        asked = "-user=guest", "-action=s3:GetObject", f"-resource=guarded/{key}", "-json"
        assert not json.loads(node.verb("policy", "test", *asked).stdout)["allowed"]
    assert unsigned("GET", node.endpoint + "/guarded/%2Fmy/secret").status == 403
    assert keys_in(root, "guarded") == ["my/secret", "open"]


@pytest.mark.parametrize("holder", ["bucket", "user"])
def test_a_deny_that_is_written_with_the_slash_holds(node, holder):
    root, name = client_at(node), f"slashed-{holder}"
    root.create_bucket(Bucket=name)
    guest = client_at(node, node.json("user", "create", name))
    allow = for_all("Allow", "s3:*", f"{name}/*")
    denies = [for_all("Deny", "s3:*", f"{name}/{keys}") for keys in ("/my/*", "*/open")]
    set_policy(root, name, allow, *(denies if holder == "bucket" else []))
    if holder == "user":
        own = [{k: v for k, v in one.items() if k != "Principal"} for one in denies]
        text = json.dumps({"Version": "2012-10-17", "Statement": own})
        iam = Person(node, ACCESS_KEY, SECRET_KEY).aws("iam")
        iam.put_user_policy(UserName=name, PolicyName="deny", PolicyDocument=text)
    guest.put_object(Bucket=name, Key="/open")
    for key in ("/my/secret", "my/secret"):
        with pytest.raises(ClientError, match="AccessDenied"):
            guest.put_object(Bucket=name, Key=key)
        asked = f"-user={name}", "-action=s3:PutObject", f"-resource={name}/{key}", "-json"
        assert not json.loads(node.verb("policy", "test", *asked).stdout)["allowed"]


def test_no_key_becomes_unreachable(node):
    s3, at = client_at(node), {"Bucket": "older", "Key": "/a"}
    versioned_bucket(s3, "older")
    for call in (s3.put_object, s3.delete_object, s3.create_multipart_upload):
        with pytest.raises(ClientError, match="drop-first-slash off"):
            call(Bucket="older", Key="/")
    assert Console(node.admin).sign_in().s3("PUT", "older", "/a", body=b"x").status == 400

    said(node, "settings set drop-first-slash off")
    for make, remove, name in [
        (s3.put_object, s3.delete_object, "VersionId"),
        (s3.delete_object, s3.delete_object, "VersionId"),
        (s3.create_multipart_upload, s3.abort_multipart_upload, "UploadId"),
    ]:
        made = {name: make(**at)[name]}
        assert "bucket older" in said(node, "settings set drop-first-slash on", 1)
        remove(**at, **made)
    said(node, "settings set drop-first-slash on")


def test_an_import_merges_no_keys(node):
    with Hamster() as source:
        client_at(source).create_bucket(Bucket="both")
        for key in ("a", "/a"):
            client_at(source).put_object(Bucket="both", Key=key, Body=key)
        for flags in (["-dry-run"], []):
            assert not job_of(node, "-from", source.endpoint, *flags, codes=[4])["complete"]
            assert "drop-first-slash off" in findings_of(node, "left_out")
    assert keys_in(client_at(node), "both") == ["a"]
    assert client_at(node).get_object(Bucket="both", Key="a")["Body"].read() == b"a"


def test_only_the_named_origins_and_only_without_rules(node):
    s3, url = client_at(node), node.endpoint + "/web/a"
    s3.create_bucket(Bucket="web")
    assert not is_let_in(node.admin.rstrip("/") + "/api/v1/settings")
    assert not is_let_in(node.endpoint + "/minio/admin/v3/info")
    node.json("settings", "set", "cors-origins", f"{PAGE}/, http://*.test:*")
    for wrong in ("", "on", "example.com", PAGE + "/page", "*,,*", "'*'", "*," * 101):
        assert node.verb("settings", "set", "cors-origins", wrong).returncode != 0, wrong
    assert is_let_in(url)
    assert is_let_in(url, "http://a.test:3000")
    for origin in (PAGE + ".other", "http://a.test.other:3000", "null"):
        assert not is_let_in(url, origin)
    rule = {"AllowedOrigins": ["https://own.test"], "AllowedMethods": ["PUT"]}
    s3.put_bucket_cors(Bucket="web", CORSConfiguration={"CORSRules": [rule]})
    assert is_let_in(url, "https://own.test")
    assert not is_let_in(url)
    s3.delete_bucket_cors(Bucket="web")
    said(node, "settings set cors-origins off")
    assert not is_let_in(url)


def test_any_page_may_sign_but_not_read_a_public_bucket(node):
    s3, at = client_at(node), {"Bucket": "intranet", "Key": "a"}
    s3.create_bucket(Bucket="intranet")
    s3.put_object(**at)
    set_policy(s3, "intranet", for_all("Allow", "s3:GetObject", "intranet/*"))
    public, link = node.endpoint + "/intranet/a", s3.generate_presigned_url("get_object", at)

    def reads(url, origin=PAGE, **headers):
        answer = unsigned("GET", url, {"Origin": origin, **headers})
        assert answer.status == 200
        return answer.getheader(ALLOWED) == origin

    for anybody in "*", "https://*":
        node.json("settings", "set", "cors-origins", anybody)
        assert reads(link) and not reads(public)
        assert reads(public, "https://localhost:3000") and not reads(public, "https://localhost.a")
        assert reads(public, Host="app.example.com:9000")
    node.json("settings", "set", "cors-origins", "*,https://*.example.com")
    assert reads(public) and not reads(public, "null")


def test_public_policies_open_nothing_else(node):
    s3 = client_at(node)
    s3.create_bucket(Bucket="open")
    with pytest.raises(ClientError, match="AccessControlListNotSupported"):
        s3.put_object(Bucket="open", Key="a", ACL="public-read")
    with pytest.raises(ClientError, match="BlockPublicAcls"):
        s3.create_bucket(Bucket="acls", ACL="public-read", ObjectOwnership="ObjectWriter")
    said(node, "settings set block-public-access on")
    with pytest.raises(ClientError, match="block-public-access off"):
        set_policy(s3, "open", for_all("Allow", "s3:GetObject", "open/*"))
    said(node, "settings set block-public-access off")
    said(node, "settings set allow-public-policies off")
    s3.create_bucket(Bucket="closed")
    with pytest.raises(ClientError, match="allow-public-policies on"):
        set_policy(s3, "closed", for_all("Allow", "s3:GetObject", "closed/*"))


def decide(second, name, decision="-accept"):
    pattern = re.compile(rf"{name}.*?  id +(\w+)", re.DOTALL)
    found = wait_for(name, lambda: pattern.search(said(second, "site consent")))
    said(second, f"site consent {decision} {found[1]}")


def test_a_second_site_takes_them_with_consent():
    with paired_sites() as (first, second):
        like_minio(first)
        wait_for("the last", lambda: "folders-as-buckets" in said(second, "site consent"))
        assert {second.json("settings", "show")[name] for name in LIKE_MINIO} == {"off"}
        for name in LIKE_MINIO:
            decide(second, name)
        wait_for("all", lambda: second.json("settings", "show") == first.json("settings", "show"))
        versioned_bucket(client_at(first), "data")
        client_at(first).put_object(Bucket="data", Key="/a")
        wait_site(first, ready=True)
        assert keys_in(client_at(second), "data") == ["a"]


@pytest.mark.full
def test_a_replica_waits_until_its_key_can_be_kept():
    with paired_sites() as (first, second):
        said(second, "settings set drop-first-slash on")
        here, there = client_at(first), client_at(second)
        versioned_bucket(here, "data")
        for key in ("a", "/a"):
            here.put_object(Bucket="data", Key=key, Body=key)
        wait_for("why", lambda: "drop-first-slash off" in said(first, "replication status data"))
        decide(second, "drop-first-slash")
        wait_for("it", lambda: second.json("settings", "show")["drop-first-slash"] == "off")
        tags = {"TagSet": [{"Key": "a", "Value": "b"}]}  # a change is tried at once
        here.put_object_tagging(Bucket="data", Key="/a", Tagging=tags)
        wait_site(first, ready=True)
        wait_for("both", lambda: keys_in(there, "data") == ["/a", "a"])
        for key in ("a", "/a"):
            assert there.get_object(Bucket="data", Key=key)["Body"].read() == key.encode()


@pytest.mark.full
def test_a_second_site_keeps_its_own_keys_reachable():
    with Hamster() as first, Hamster() as second:
        there, at = client_at(second), {"Bucket": "own", "Key": "/a"}
        there.create_bucket(Bucket="own")
        there.put_object(**at)
        pair_sites(first, second)
        said(first, "settings set drop-first-slash on")
        decide(second, "drop-first-slash")
        wait_for(
            "the conflict", lambda: "bucket own has keys" in second.verb("site", "status").stdout
        )
        first.json("user", "create", "later")
        wait_for("the rest", lambda: "later" in said(second, "user list"))
        there.head_object(**at)
        decide(second, "drop-first-slash", "-refuse")
        wait_site(first, ready=True)
