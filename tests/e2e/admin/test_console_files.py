"""The console's operations for buckets and files: buckets, bucket, browse, zip and share."""

import gzip
import http.client
import io
import json
import random
import socket
import subprocess
import urllib.parse
import zipfile
import zlib

import pytest
from console_client import Console
from console_store import ARN, Store, allow, client, error_of, policy
from hamster_process import ACCESS_KEY, SECRET_KEY, START_LIMIT_S, Hamster

WEEK_S = 7 * 24 * 3600


def pages(console, route, **request):
    while True:
        page = console.call(route, **request).ok()
        yield page
        if "cursor" not in page:
            return
        request["cursor"] = page["cursor"]


def buckets_of(console, **request):
    cards = [card for page in pages(console, "buckets", **request) for card in page["buckets"]]
    assert len({card["name"] for card in cards}) == len(cards)
    return {card["name"]: card for card in cards}


def names_in(console, bucket, **request):
    found = list(pages(console, "browse", bucket=bucket, **request))
    folders = [folder["prefix"] for page in found for folder in page["folders"]]
    return folders + [file["key"] for page in found for file in page["files"]]


def zip_path(console, bucket, names=(), **query):
    words = [("bucket", bucket), *query.items(), *(("name", name) for name in names)]
    return "api/zip?" + urllib.parse.urlencode(
        [*words, ("x-ticket", console.ticket)], quote_via=urllib.parse.quote
    )


def zip_of(console, bucket, names=(), **query):
    path = zip_path(console, bucket, names, **query)
    return console.send("GET", path, headers={"X-Hamster-Token": None})


def unpacked(body):
    with zipfile.ZipFile(io.BytesIO(body)) as archive:
        assert len(set(archive.namelist())) == len(archive.namelist())
        return {name: archive.read(name) for name in archive.namelist()}


def begin_download(console, bucket, version):
    connection = socket.create_connection(("127.0.0.1", console.url.port), START_LIMIT_S)
    cookies = "; ".join(f"{name}={value}" for name, value in console.cookies.items())
    head = f"GET /{zip_path(console, bucket)} {version}\r\nHost: {console.url.netloc}\r\n"
    connection.sendall(f"{head}Cookie: {cookies}\r\n\r\n".encode())
    answer = http.client.HTTPResponse(connection)
    connection.close()  # the answer keeps it open
    answer.begin()
    assert answer.status == 200
    return answer


def follow(node, url):
    """Status, body and headers. The host of the URL is only named: the request goes to the node."""
    parts = urllib.parse.urlsplit(url)
    connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=START_LIMIT_S)
    connection.request("GET", f"{parts.path}?{parts.query}", headers={"Host": parts.netloc})
    with connection.getresponse() as answer:
        return answer.status, answer.read(), answer.headers


def test_root_sees_every_bucket_with_its_facts(store):
    names = [store.bucket("a", "b", name="facts", versions=True) for _ in range(3)]
    store.s3.delete_object(Bucket=names[0], Key="a")
    done = store.node.cli(
        "quota", "set", "bucket", names[0], "-objects", "9", "-data-dir", store.node.data_dir
    )
    assert done.returncode == 0, done.stderr
    store.s3.delete_public_access_block(Bucket=names[1])
    store.s3.put_public_access_block(
        Bucket=names[1], PublicAccessBlockConfiguration={"BlockPublicPolicy": False}
    )
    everybody = allow("s3:GetObject", f"{ARN}{names[1]}/*", Principal="*")
    store.s3.put_bucket_policy(Bucket=names[1], Policy=policy(everybody))

    cards = buckets_of(store.root, filter="FACTS-", limit=2)
    assert list(cards) == sorted(names)
    assert [cards[name]["is_public"] for name in names] == [False, True, False]
    card = cards[names[0]]
    assert (card["may_list"], card["versioning"], card["has_lock"]) == (True, "enabled", False)
    usage = {"objects": 1, "bytes": 2, "versions": 2, "markers": 1, "uploads": 0}
    assert card["usage"] == usage | {"quota_objects": 9}
    assert card["last_write_ms"] >= card["created_ms"] and "is_write_overdue" not in card
    first = store.root.call("buckets").ok()
    assert first["sees_all"] and first["may_create"]

    locked = "locked-" + names[0]
    store.s3.create_bucket(Bucket=locked, ObjectLockEnabledForBucket=True)
    rule = {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 3}}
    store.s3.put_object_lock_configuration(
        Bucket=locked, ObjectLockConfiguration={"ObjectLockEnabled": "Enabled", "Rule": rule}
    )
    details = store.root.call("bucket", bucket=locked).ok()
    assert details["default_retention"] == {"mode": "GOVERNANCE", "days": 3}
    assert (details["owner"], details["usage"]["locked_bytes"]) == ("root", 0)
    every = (True, {"read": True, "write": True})
    assert not {name for name, hint in details["may"].items() if hint not in every}
    assert error_of(store.root.call("bucket", bucket="not-there")) == (404, "NoSuchBucket")
    assert error_of(store.root.call("buckets", cursor="x")) == (400, "ValidationError")


def test_a_user_of_one_prefix_finds_it_and_learns_nothing_else(store):
    home = store.bucket("home/ann/a.txt", "home/ann/x/b.txt", "home/bob/secret", versions=True)
    own = {"StringLike": {"s3:prefix": ["home/${aws:username}", "home/${aws:username}/*"]}}
    ann = store.user(
        allow("s3:ListBucket", ARN + home, Condition=own),
        allow(["s3:GetObject", "s3:PutObject"], f"{ARN}{home}/home/${{aws:username}}/*"),
        allow("s3:PutObject", f"{ARN}{home}/inbox/*"),
        name="ann",
    )
    card = {"name": home, "may_list": False, "prefixes": ["home/ann/"]}
    assert buckets_of(ann) == {home: card | {"unlisted_prefixes": ["inbox/"]}}
    first = ann.call("buckets").ok()
    assert not first["sees_all"] and not first["may_create"]
    assert ann.call("bucket", bucket=home, prefix="home/").ok()["prefixes"] == ["home/ann/"]
    details = ann.call("bucket", bucket=home, prefix="home/ann/").ok()
    assert set(details) == {*card, "unlisted_prefixes", "is_public_here", "may"}
    none = (False, {"read": False, "write": False})
    may = {name for name, hint in details["may"].items() if hint not in none}
    assert may == {"list", "read", "write"}

    page = ann.call("browse", bucket=home, prefix="home/ann/").ok()
    assert page["folders"] == [{"prefix": "home/ann/x/", "is_deleted": False, "is_public": False}]
    assert set(page["files"][0]) == {"key", "size", "modified_ms", "etag"}
    for more in [
        {},
        {"prefix": "home/bob/"},
        {"filter": "secret", "recursive": True},
        {"prefix": "home/ann/", "deleted": True},
        {"prefix": "home/ann/", "at_ms": 1},
    ]:
        assert error_of(ann.call("browse", bucket=home, **more)) == (403, "AccessDenied")
    assert list(unpacked(zip_of(ann, home, prefix="home/ann/").body)) == ["a.txt", "x/b.txt"]
    for route, more in [
        ("zip-check", {"prefix": "home/"}),
        ("zip-check", {"names": ["home/bob/secret"]}),
        ("share", {"key": "home/bob/secret", "seconds": 60}),
        ("share", {"key": "home/bob/nothing", "seconds": 60}),
    ]:
        assert error_of(ann.call(route, bucket=home, **more)) == (403, "AccessDenied")
    assert error_of(zip_of(ann, home)) == (403, "AccessDenied")


def test_buckets_are_found_by_patterns_and_grants_but_not_for_being_public(store):
    teams = [store.bucket(name="team") for _ in range(3)]
    by_policy, by_acl, public = (store.bucket(name="other") for _ in range(3))
    user = store.user(
        allow(["s3:ListBucket", "s3:CreateBucket"], [ARN + "team-*", ARN + "not-there"]),
        allow("s3:*", ARN + teams[0], "Deny"),
    )
    grant = allow("s3:ListBucket", ARN + by_policy, Principal={"AWS": user.arn})
    store.s3.put_bucket_policy(Bucket=by_policy, Policy=policy(grant))
    store.s3.put_public_access_block(
        Bucket=public, PublicAccessBlockConfiguration={"BlockPublicPolicy": False}
    )
    everybody = allow("s3:ListBucket", ARN + public, Principal="*")
    store.s3.put_bucket_policy(Bucket=public, Policy=policy(everybody))
    for limit in (1, 100):
        cards = buckets_of(user, limit=limit)
        assert set(cards) == {*teams[1:], by_policy}
    assert cards[teams[1]]["usage"] == {"objects": 0}
    assert user.call("buckets").ok()["may_create"]
    assert user.call("bucket", bucket=public).ok()["may_list"]

    made = store.node.cli("user", "create", "olga", "-json", "-data-dir", store.node.data_dir)
    pair = json.loads(made.stdout)
    olga = Console(store.node.admin).sign_in(pair["access_key_id"], pair["secret_access_key"])
    assert olga.s3("PUT", "of-olga").status == 200
    store.s3.put_bucket_ownership_controls(
        Bucket=by_acl, OwnershipControls={"Rules": [{"ObjectOwnership": "ObjectWriter"}]}
    )
    olgas_id = store.s3.get_bucket_acl(Bucket="of-olga")["Owner"]["ID"]
    store.s3.put_bucket_acl(Bucket=by_acl, GrantRead=f"id={olgas_id}")
    cards = buckets_of(olga, limit=1)
    assert list(cards) == ["of-olga", by_acl]
    assert ["created_ms" in card for card in cards.values()] == [True, False]


def test_many_buckets_come_page_by_page(fresh):
    store = Store(fresh)
    names = [f"many-{i:03}" for i in range(300)]
    for name in names:
        assert store.root.s3("PUT", name).status == 200
    user = store.user(allow("s3:ListBucket", [ARN + "many-*0", ARN + "many-2*", ARN + "many-007"]))
    grant = allow("s3:ListBucket", ARN + "many-199", Principal={"AWS": user.arn})
    store.s3.put_bucket_policy(Bucket="many-199", Policy=policy(grant))
    assert list(buckets_of(store.root, limit=200)) == names
    led_to = [name for name in names if name[-1] == "0" or name[5] == "2" or name == "many-007"]
    for limit in (50, 200):
        assert list(buckets_of(user, limit=limit)) == [*led_to, "many-199"]


def test_browse_filters_shows_what_was_deleted_and_goes_back_in_time(store):
    odd = "odd\x01\n\u202e😀"
    bucket = store.bucket("Report.txt", "gone/a", "kept/report", odd, versions=True)
    root = store.root
    old = root.call("browse", bucket=bucket).ok()["files"]
    then = max(file["modified_ms"] for file in old)
    while (
        root.call("browse", bucket=bucket, at_ms=then).ok()
        == root.call("browse", bucket=bucket, at_ms=then + 10**9).ok()
    ):
        store.put(bucket, "new/a", b"")
    marker = store.s3.delete_object(Bucket=bucket, Key="Report.txt")["VersionId"]
    store.s3.delete_object(Bucket=bucket, Key="gone/a")

    assert names_in(root, bucket, limit=1) == ["kept/", "new/", odd]
    assert names_in(root, bucket, filter="REPORT", recursive=True) == ["kept/report"]
    page = root.call("browse", bucket=bucket, deleted=True).ok()
    assert [folder["is_deleted"] for folder in page["folders"]] == [True, False, False]
    deleted = page["files"][0]
    assert (deleted["marker"], deleted["version"], deleted["size"]) == (
        marker,
        old[0]["version"],
        10,
    )
    assert root.call("browse", bucket=bucket, at_ms=then).ok()["files"] == old
    assert names_in(root, bucket, at_ms=1) == []
    assert unpacked(zip_of(root, bucket, ["gone/", "Report.txt"], at_ms=then).body) == {
        "Report.txt": b"Report.txt",
        "gone/a": b"gone/a",
    }
    for wrong in [{"cursor": "?"}, {"limit": 0}, {"limit": 1001}, {"at_ms": -1}]:
        assert error_of(root.call("browse", bucket=bucket, **wrong)) == (400, "ValidationError")
    assert error_of(root.call("browse", bucket="")) == (400, "InvalidBucketName")


def test_browse_is_judged_by_delimiter_and_max_keys(store):
    bucket = store.bucket("a/b", versions=True)
    condition = {"StringEquals": {"s3:delimiter": "/"}, "NumericLessThan": {"s3:max-keys": "11"}}
    user = store.user(allow("s3:ListBucket*", ARN + bucket, Condition=condition))
    assert names_in(user, bucket, limit=10) == ["a/"]
    # What is in a folder, and when it came, is not for this user to know.
    assert names_in(user, bucket, limit=10, at_ms=1) == ["a/"]
    for more in [{"limit": 11}, {"limit": 10, "recursive": True}]:
        assert user.call("browse", bucket=bucket, **more).status == 403


def test_a_zip_has_every_byte_under_a_harmless_name(store, tmp_path):
    keys = ["d/", "d/../up", "d/C:\\x", "d/both", "d/both/in", "d/empty/", "d/Größe 😀", "other"]
    bucket = store.bucket(*keys)
    large = random.Random(1).randbytes(3 << 20)
    store.put(bucket, "d/large", large)
    store.put(bucket, "d/nothing", b"")
    check = store.root.call("zip-check", bucket=bucket, prefix="d/").ok()
    answer = zip_of(store.root, bucket, prefix="d/")
    assert answer.headers["Content-Disposition"].endswith("''d.zip")
    files = unpacked(answer.body)
    assert files.pop("RENAMED FILES.txt").decode().splitlines()[2:] == [
        '"d/../up"\t__/up',
        '"d/C:\\\\x"\tC__x',
        '"d/both/in"\tboth (2)/in',
    ]
    assert check["renamed"] == 2
    assert files == {
        "__/up": b"d/../up",
        "C__x": b"d/C:\\x",
        "Größe 😀": keys[6].encode(),
        "both": b"d/both",
        "both (2)/in": b"d/both/in",
        "empty/": b"",
        "large": large,
        "nothing": b"",
    }
    size = sum(map(len, files.values()))
    assert (check["files"], check["bytes"]) == (7, size)
    made = store.s3.head_object(Bucket=bucket, Key="d/large")["LastModified"]
    written = zipfile.ZipFile(io.BytesIO(answer.body)).getinfo("large").date_time
    assert written == (*made.timetuple()[:5], made.second // 2 * 2)
    (tmp_path / "d.zip").write_bytes(answer.body)
    subprocess.run(["unzip", "-tq", tmp_path / "d.zip"], check=True)

    with begin_download(store.root, bucket, "HTTP/1.0") as old:
        assert not old.chunked
        assert unpacked(old.read())["d/large"] == large
    some = zip_of(store.root, bucket, ["both/", "both", "both/in", "both"], prefix="d/")
    assert list(unpacked(some.body)) == ["both", "both (2)/in", "RENAMED FILES.txt"]
    assert error_of(zip_of(store.root, bucket, prefix="none/")) == (404, "NoSuchKey")
    assert error_of(zip_of(store.root, "not-there")) == (404, "NoSuchBucket")
    assert error_of(zip_of(store.root, bucket, [""])) == (400, "ValidationError")


def test_a_zip_names_what_it_lacks(store):
    bucket = store.bucket("MISSING FILES.txt", "open", "secret\n")
    user = store.user(
        allow("s3:*", f"{ARN}{bucket}*"), allow("s3:GetObject", f"{ARN}{bucket}/secret*", "Deny")
    )
    assert user.call("zip-check", bucket=bucket).ok()["denied"] == 1
    files = unpacked(zip_of(user, bucket).body)
    assert list(files) == ["MISSING FILES.txt", "open", "MISSING FILES (2).txt"]
    assert b'"secret\\n"\tAccessDenied' in files["MISSING FILES (2).txt"]
    files = unpacked(zip_of(user, bucket, ["open", "gone"]).body)
    assert b'"gone"\tNoSuchKey' in files["MISSING FILES.txt"]


@pytest.mark.parametrize("how", ["revoked", "signed out"])
def test_a_zip_breaks_off_with_its_session(store, how):
    bucket = store.bucket()
    store.put(bucket, "a", bytes(4 << 20))
    for i in range(20):  # more than the buffers of a connection hold
        store.s3.copy_object(Bucket=bucket, Key=str(i), CopySource=f"{bucket}/a")
    user = store.user(allow("s3:*", f"{ARN}{bucket}*"))
    with begin_download(user, bucket, "HTTP/1.1") as answer:
        if how == "revoked":
            store.iam.delete_access_key(UserName=user.name, AccessKeyId=user.key[0])
        else:
            user.call("sign-out").ok()
        with pytest.raises((http.client.IncompleteRead, ConnectionResetError)):
            answer.read()


def test_a_link_outlives_the_session_and_ends_with_its_key_or_user(store):
    key = "a/../b *?$+%ü"
    bucket = store.bucket(key, versions=True)
    first = store.root.call("browse", bucket=bucket, recursive=True).ok()["files"][0]["version"]
    store.put(bucket, key, b"")
    for end in ("key", "user"):
        user = store.user(allow("s3:GetObject*", f"{ARN}{bucket}/*"))
        request = {"bucket": bucket, "key": key, "seconds": WEEK_S}
        link = user.call("share", **request, version=first, download=True).ok()
        newest = user.call("share", **request).ok()
        assert not link["is_shortened"] and "/../" not in link["url"]
        user.call("sign-out").ok()
        status, body, headers = follow(store.node, link["url"])
        assert (status, body) == (200, key.encode())
        assert headers["Content-Disposition"].startswith("attachment")
        assert follow(store.node, newest["url"])[:2] == (200, b"")
        if end == "key":
            store.iam.delete_access_key(UserName=user.name, AccessKeyId=user.key[0])
        else:
            store.node.cli("user", "disable", user.name, "-data-dir", store.node.data_dir)
        assert follow(store.node, link["url"])[0] == 403
    log = store.node.log()
    assert f"ShareObject ok via=console user={user.name}" in log
    assert link["url"].split("X-Amz-Signature=")[1] not in log
    for wrong, error in [
        ({"seconds": WEEK_S + 1}, "ValidationError"),
        ({"seconds": 0}, "ValidationError"),
        ({"key": ""}, "ValidationError"),
        ({"key": "none"}, "NoSuchKey"),
    ]:
        assert store.root.call("share", **request | wrong).json()["error"] == error


def test_no_link_is_made_that_a_policy_forbids(store):
    bucket = store.bucket("a")
    by_link = {"StringEquals": {"s3:authType": "REST-QUERY-STRING"}}
    user = store.user(allow("s3:GetObject", "*"), allow("s3:*", "*", "Deny", Condition=by_link))
    answer = user.call("share", bucket=bucket, key="a", seconds=600)
    assert answer.status == 403 and "not by a link" in answer.json()["message"]


def test_a_link_ends_with_a_temporary_key_that_was_typed_in_and_with_its_role(store):
    bucket = store.bucket("a")
    user = store.user()
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": user.arn}}
    role = store.iam.create_role(RoleName="reader", AssumeRolePolicyDocument=policy(trust))
    reading = allow("s3:GetObject", f"{ARN}{bucket}/*", Principal={"AWS": role["Role"]["Arn"]})
    store.s3.put_bucket_policy(Bucket=bucket, Policy=policy(reading))
    key = client(store.node, "sts", *user.key).assume_role(
        RoleArn=role["Role"]["Arn"], RoleSessionName="job"
    )["Credentials"]
    console = Console(store.node.admin)
    console.sign_in(key["AccessKeyId"], key["SecretAccessKey"], key["SessionToken"])
    assert buckets_of(console)[bucket]["unlisted_prefixes"] == [""]
    link = console.call("share", bucket=bucket, key="a", seconds=WEEK_S).ok()
    assert link["is_shortened"] and link["ends_ms"] == key["Expiration"].timestamp() * 1000
    assert follow(store.node, link["url"])[0] == 200
    store.iam.delete_role(RoleName="reader")
    assert follow(store.node, link["url"])[0] == 403


def test_a_link_has_the_public_url_and_shows_no_page_at_the_origin_of_the_console():
    with Hamster(extra=["-domain", "files.test", "-region", "home"]) as node:
        sessions = []
        for origin, is_download in [("https://admin.test", False), ("https://files.test", True)]:
            console = Console(node.admin)
            console.origin = origin
            pair = json.dumps({"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY})
            own_page = {"Sec-Fetch-Site": "same-origin"}
            console.enter(console.send("POST", "api/sign-in", pair, own_page))
            sessions.append((console, is_download))
        # Nobody can sign in at the origin of S3, so only an earlier session can be there.
        node.stop()
        node.extra += ["-public-url", "https://files.test:443"]
        node.start()
        for console, is_download in sessions:
            place = "<LocationConstraint>home</LocationConstraint>"
            console.s3(
                "PUT",
                "pages",
                body=f"<CreateBucketConfiguration>{place}</CreateBucketConfiguration>",
            )
            console.s3("PUT", "pages", "a.html", body=b"<p>", headers={"Content-Type": "text/html"})
            link = console.call("share", bucket="pages", key="a.html", seconds=600).ok()
            assert link["url"].startswith("https://files.test/pages/a.html?")
            status, _, headers = follow(node, link["url"])
            assert (status, link["is_download"]) == (200, is_download)
            assert (headers["Content-Type"] == "text/html") != is_download


def test_a_file_with_an_encoding_is_saved_unpacked_or_with_its_ending(store):
    text = random.Random(1).randbytes(300_000) + bytes(300_000)
    packed = gzip.compress(text)
    bomb = gzip.compress(bytes(1 << 20)) * 257
    cases = [  # key, encoding, stored; then the name and content that are saved
        ("a.txt", "gzip", packed, "a.txt", text),
        ("members", "GZIP", packed * 2, "members", text * 2),
        ("zlib", "deflate", zlib.compress(text), "zlib", text),
        ("empty", "gzip", gzip.compress(b""), "empty", b""),
        ("nothing", "gzip", b"", "nothing", b""),
        ("a.tar.gz", "gzip", packed, "a.tar.gz", packed),
        ("cut", "gzip", packed[:-1], "cut.gz", packed[:-1]),
        ("trailed", "gzip", packed + b"more", "trailed.gz", packed + b"more"),
        ("bomb", "gzip", bomb, "bomb.gz", bomb),
        ("mislabelled", "gzip", b"plain text", "mislabelled", b"plain text"),
        ("brotli", "br", b"bytes", "brotli.br", b"bytes"),
        ("charset", "utf-8", b"bytes", "charset", b"bytes"),
    ]
    bucket = store.bucket()
    for key, encoding, stored, name, content in cases:
        store.s3.put_object(Bucket=bucket, Key=key, Body=stored, ContentEncoding=encoding)
        saved = store.root.send("GET", f"api/unpacked?bucket={bucket}&key={key}")
        assert (saved.headers.get_filename(), saved.body) == (name, content)
    assert unpacked(zip_of(store.root, bucket).body) == dict(case[3:] for case in cases)

    path = f"api/unpacked?bucket={bucket}&key=a.txt"
    assert error_of(store.user().send("GET", path)) == (403, "AccessDenied")
    shown = store.root.send("GET", f"{path}&shown_as=text/html").headers
    assert (shown["Content-Encoding"], shown["Content-Type"]) == (
        "gzip",
        "application/octet-stream",
    )
    assert shown["Content-Security-Policy"].startswith("sandbox;")
