"""The `mc` of the image for development, from the source tree, against a node."""

import json
import os
import shlex
import subprocess
import urllib.error
import urllib.request
from pathlib import Path

import pytest
from hamster_process import ACCESS_KEY, LIMIT_S, ROOT, SECRET_KEY, Hamster
from s3_client import Client

MC = Path(ROOT, "packaging/development/mc")
NAMES = ["a.png", "deep/er/b c+d&e%20.txt", ".hidden", "ünï/'\"#?.css", "empty"]


@pytest.fixture(scope="module")
def node():
    with Hamster() as started:
        started.json("settings", "set", "allow-public-policies", "on")
        yield started


@pytest.fixture
def mc(node, tmp_path):
    def run(line, code=0, given=""):
        env = {"PATH": os.environ["PATH"], "MC_CONFIG_DIR": str(tmp_path / "config")}
        done = subprocess.run(
            [MC, *shlex.split(line)],
            env=env,
            cwd=tmp_path,
            input=given,
            capture_output=True,
            text=True,
            timeout=LIMIT_S,
            check=False,
        )
        assert done.returncode == code, done
        return done.stdout + done.stderr

    run(f"alias set h {node.endpoint} {ACCESS_KEY} {SECRET_KEY} --api S3v4")
    return run


def files_in(folder):
    paths = (path for path in folder.rglob("*") if path.is_file())
    return {str(path.relative_to(folder)): path.read_bytes() for path in paths}


def anonymous(node, method, path):
    body = b"1" if method == "PUT" else None
    try:
        request = urllib.request.Request(f"{node.endpoint}/{path}", body, method=method)
        return urllib.request.urlopen(request, timeout=LIMIT_S).status
    except urllib.error.HTTPError as error:
        return error.code


def test_an_alias_is_checked(node, mc):
    assert "signature" in mc(f"config host add bad {node.endpoint} {ACCESS_KEY} -wrong", 1)
    assert "no alias bad" in mc("mb bad/app", 1)
    assert "is ready" in mc("ready h")
    for line in "", "ls --json h", "ilm add h/app", "cp only-one", "anonymous set list h/app":
        assert "Nothing has been done" in mc(line, 1)


def test_buckets(node, mc):
    mc("mb h/one h/two/folder")
    assert "already own it" in mc("mb h/one", 1)
    mc("mb -p h/one --region=eu-west-1")
    mc("mb --with-lock h/locked")
    assert "is un-versioned" in mc("version info h/one")
    mc("version enable h/one")
    for bucket in "one", "locked":
        assert "versioning is enabled" in mc(f"version info h/{bucket}")
    assert "one/" in mc("ls h")
    assert "folder/" in mc("ls h/two")
    mc("stat h/one h/two/folder")
    mc("stat h/missing", 1)
    mc("stat h/one/missing", 1)
    mc("rb h/two", 1)
    mc("rb --force h/two")
    assert node.client().request("HEAD", "/two")[0] == 404


def test_files_go_there_and_back(node, mc, tmp_path):
    for name in NAMES:
        (tmp_path / "seed" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "seed" / name).write_text("" if name == "empty" else name)
    mc("mirror seed h/files")
    mc("cp --recursive seed/ h/files/contents/")
    mc("cp -r seed h/files/itself")
    mc("cp -r h/files/contents/ h/files/copy")
    for number, place in enumerate(["contents", "itself/seed", "copy"]):
        mc(f"mirror h/files/{place} back{number}")
        assert files_in(tmp_path / f"back{number}") == files_in(tmp_path / "seed")
    assert node.client().request("HEAD", "/files/a.png")[1]["content-type"] == "image/png"
    assert "deep/er/b c+d&e%20.txt" in mc("ls -r h/files/copy")

    (tmp_path / "seed/a.png").write_text("new")
    mc("mirror seed h/files")
    assert mc("cat h/files/a.png") == "a.png"
    mc("mirror --overwrite seed h/files")
    mc("cp seed/a.png h/files/renamed")
    mc("cp seed/a.png seed/empty h/files/into/")
    assert {mc(f"cat h/files/{key}") for key in ("a.png", "renamed", "into/a.png")} == {"new"}
    mc("pipe h/files/piped", given="text")
    assert mc("cat h/files/piped") == "text"
    assert "use --recursive" in mc("cp seed h/files", 1)
    assert "does not exist" in mc("cp seed/a.png h/no-bucket/", 1)
    mc("rm -r --force h/files/copy")
    assert mc("ls h/files/copy/") == ""


def test_anonymous_access_adds_up_and_ends(node, mc):
    mc("mb h/shared")
    for key in "public/a", "inbox/a", "private/a":
        mc(f"pipe h/shared/{key}", given="1")

    def open_to(method):
        folders = ("public", "inbox", "private")
        return [one for one in folders if anonymous(node, method, f"shared/{one}/a") == 200]

    mc("anonymous set download h/shared/public")
    mc("policy set upload h/shared/inbox")
    assert (open_to("GET"), open_to("PUT")) == (["public"], ["inbox"])
    assert anonymous(node, "GET", "shared") == 403
    mc("anonymous set public h/shared")
    assert len(open_to("GET")) == len(open_to("PUT")) == 3
    mc("anonymous set none h/shared")
    mc("anonymous set none h/shared/inbox")
    assert (open_to("GET"), open_to("PUT")) == (["public"], [])
    mc("anonymous set private h/shared/public")
    mc("anonymous get-json h/shared", 1)


def test_anonymous_access_keeps_a_deny_of_somebody_else(node, mc, tmp_path):
    mc("mb h/guarded")
    everybody = {"Principal": "*", "Action": "s3:GetObject"}
    statements = [
        everybody | {"Effect": effect, "Resource": "arn:aws:s3:::guarded/" + keys}
        for effect, keys in (("Deny", "s}*"), ("Allow", "*"))
    ]
    policy = {"Version": "2012-10-17", "Statement": statements}
    (tmp_path / "policy.json").write_text(json.dumps(policy, indent=2))
    mc("anonymous set-json policy.json h/guarded")
    mc("anonymous set none h/guarded")
    assert json.loads(mc("anonymous get-json h/guarded"))["Statement"] == statements[:1]


def test_users_and_policies(node, mc, tmp_path):
    mc("mb h/app")
    allowed = {"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::app/*"}
    (tmp_path / "app.json").write_text(
        json.dumps({"Version": "2012-10-17", "Statement": [allowed]})
    )
    secret = '-a"long\\secret'
    mc(f"admin user add h writer {shlex.quote(secret)}")

    def put(key="writer", secret=secret):
        return Client(node.port, key, secret).request("PUT", "/app/k")[0]

    assert put() == 403
    mc("admin policy create h '/app writers' app.json")
    for _ in range(2):
        mc("admin policy attach h '/app writers' --user writer")
    assert put() == 200
    assert json.loads(mc("admin user ls h"))["writer"]["policyName"] == "/app writers"
    mc("admin user svcacct add h writer --access-key job --secret-key of-the-job-1")
    assert put("job", "of-the-job-1") == 200
    mc("admin policy detach h '/app writers' --user=writer")
    assert put() == 403
    mc("admin group add h staff writer")
    mc("admin policy set h readwrite group=staff")
    assert put() == 200
    assert "`auditor` does its job" in mc("admin policy attach h diagnostics --user writer", 1)
    mc("admin user disable h writer")
    assert put() == 403
    mc("admin user rm h writer")
    mc("admin user info h writer", 1)


def test_a_policy_as_large_as_minio_takes(node, mc, tmp_path, monkeypatch):
    """What Hamster adds to this one would be more than 64 KiB if it were not joined."""

    def policy(buckets):
        actions = ["s3:DeleteObject", "s3:GetObject", "s3:ListBucket"]
        statements = [
            {"Effect": "Allow", "Action": actions, "Resource": [f"arn:aws:s3:::b{number:03}/*"]}
            for number in range(buckets)
        ]
        document = {"Version": "2012-10-17", "Statement": statements}
        (tmp_path / "large.json").write_text(json.dumps(document, separators=(",", ":")))
        return document

    policy(180)
    assert "too large" in mc("admin policy create h large large.json", 1)
    largest = policy(179)
    assert 20_000 < (tmp_path / "large.json").stat().st_size <= 20_480
    mc("admin policy create h large large.json")
    assert json.loads(mc("admin policy info h large")) == largest
    mc("mb h/b178")
    mc("admin user add h many a-long-secret")
    mc("admin policy attach h large --user many")
    assert Client(node.port, "many", "a-long-secret").request("GET", "/b178")[0] == 200
    (tmp_path / "store.yaml").write_text(node.verb("export").stdout)
    monkeypatch.setenv("SECRET_KEY_MANY", "a-long-secret")
    applied = node.verb("apply", tmp_path / "store.yaml")
    assert applied.returncode == 0, applied.stderr


def test_parameters_that_are_switched_off_are_accepted(node):
    def status(value):
        return node.client().request("GET", "/minio/admin/v3/groups", {"newer": value})[0]

    assert [status(value) for value in ("", "false", "true")] == [200, 200, 501]
