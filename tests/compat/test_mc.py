"""mc, the client of MinIO, with both versions of signatures."""

import base64
import json
import os
import pathlib
import subprocess

import pytest
from accounts import verb
from hamster_process import ACCESS_KEY, ROOT, SECRET_KEY
from proxies import as_answered
from shrinking import shrinking
from trees import same
from waiting import wait_for
from webhook_receiver import Receiver

MC = pathlib.Path(ROOT, "build", "mc", "bin", "mc")
pytestmark = pytest.mark.skipif(
    not MC.exists(), reason="`make setup` installs mc only with micromamba"
)


@pytest.fixture(params=["S3v4", "S3v2"])
def mc(request, run, hamster, tmp_path):
    """Runs mc, which knows the server as h/ and no other one, and looks for no update."""
    config = tmp_path / "mc"
    config.mkdir()
    # Without a file it would add public servers.
    (config / "config.json").write_text('{"version": "10", "aliases": {}}')

    def call(*words, **options):
        return run(
            MC, "--config-dir", config, "--quiet", *words, extra_env={"MC_UPDATE": "off"}, **options
        )

    call("alias", "set", "h", hamster.endpoint, ACCESS_KEY, SECRET_KEY, "--api", request.param)
    return call


def rows(text):
    return [json.loads(line) for line in text.splitlines()]


def test_encrypted_in_parts(mc, new_bucket, kms_key, tmp_path):
    top = f"h/{new_bucket}"
    large = shrinking(17 << 20)  # parts begin above 16 MiB
    (tmp_path / "large").write_bytes(large)
    own = ["--enc-c", f"{top}/own={base64.b64encode(os.urandom(32)).decode().rstrip('=')}"]
    mc("mb", top)
    for key, to_write, to_read, header in (
        ("cluster", ["--enc-s3", top], [], "X-Amz-Server-Side-Encryption"),
        (
            "named",
            ["--enc-kms", f"{top}={kms_key}"],
            [],
            "X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id",
        ),
        ("own", own, own, "X-Amz-Server-Side-Encryption-Customer-Algorithm"),
    ):
        mc("cp", *to_write, "large", f"{top}/{key}")
        mc("cp", *to_read, f"{top}/{key}", "back")
        assert (tmp_path / "back").read_bytes() == large
        [told] = rows(mc("--json", "stat", "--no-list", *to_read, f"{top}/{key}"))
        assert told["etag"].endswith("-2") and header in told["metadata"]
    mc("pipe", "--part-size", "5MiB", "--enc-s3", top, f"{top}/piped", input=b"from a pipe")
    assert mc("cat", f"{top}/piped") == "from a pipe"
    mc("rb", "--force", top)


def test_mirror(mc, new_bucket, tree, tmp_path):
    top = f"h/{new_bucket}"
    mc("mb", top)
    for path in tree.rglob("*"):  # objects have whole seconds: a file of the same one looks newer
        os.utime(path, (1e9, 1e9))
    mc("mirror", "--storage-class", "REDUCED_REDUNDANCY", tree, top)
    (tree / "one").unlink()
    (tree / "small.txt").write_text("changed")
    mc("mirror", "--overwrite", "--remove", tree, top)
    mc("mirror", top, "back")
    same(tree, tmp_path / "back")
    classes = {row["key"]: row["storageClass"] for row in rows(mc("--json", "ls", "-r", top))}
    assert (classes["big.bin"], classes["small.txt"]) == ("REDUCED_REDUNDANCY", "STANDARD")
    mc("rb", "--force", top)


@pytest.mark.parametrize("alias", ["h", "other"])  # within one alias, the server copies
@pytest.mark.parametrize("flag", ["--preserve", "--watch"])
def test_mirror_keeps_names_that_xml_lacks(
    mc, hamster, root, new_bucket, env, tmp_path, alias, flag
):
    metadata = {"a+b": "c", "plain": "d"}
    root.put_object(Bucket=new_bucket, Key="from/k", Body=b"x", Metadata=metadata)
    mc("alias", "set", "other", hamster.endpoint, ACCESS_KEY, SECRET_KEY, "--api", "S3v4")
    command = [MC, "--config-dir", tmp_path / "mc", "--quiet", "mirror", flag]
    command += [f"h/{new_bucket}/from", f"{alias}/{new_bucket}/to"]
    with subprocess.Popen(command, env={**env, "MC_UPDATE": "off"}) as mirror:
        try:
            wait_for("the copy", lambda: root.list_objects_v2(Bucket=new_bucket)["KeyCount"] == 2)
        finally:
            mirror.kill()
    there = root.head_object(Bucket=new_bucket, Key="to/k")["Metadata"]
    there.pop("mm-source-mtime", None)  # of mc itself
    assert there == as_answered(metadata)


def test_versions_and_retention(mc, new_bucket, tmp_path):
    top = f"h/{new_bucket}"
    key = f"{top}/report"
    mc("mb", "--with-lock", top)
    for text in "first", "second":
        (tmp_path / "report").write_text(text)
        mc("cp", "report", key)
    newer, older = (row["versionId"] for row in rows(mc("--json", "ls", "--versions", key)))
    assert mc("cat", "--version-id", older, key) == "first"
    mc("rm", key)
    mc("undo", key)
    assert mc("cat", key) == "second"
    mc("retention", "set", "governance", "1d", key)
    assert rows(mc("--json", "retention", "info", key))[0]["mode"] == "GOVERNANCE"
    status, said = mc("rm", "--version-id", newer, key, ok=False)
    assert status != 0 and "object lock" in said
    mc("rm", "--bypass", "--version-id", newer, key)
    assert mc("cat", key) == "first"
    mc("rb", "--force", top)


def test_event(mc, hamster, new_bucket):
    top, arn = f"h/{new_bucket}", f"arn:minio:sqs::{new_bucket}:webhook"
    mc("mb", top)
    assert "there is no webhook" in mc("event", "add", top, arn, ok=False)[1]
    with Receiver() as receiver:
        verb(hamster, "webhook", "add", new_bucket, receiver.url, "-dialect", "minio")
        assert "Reads make no events" in mc("event", "add", top, arn, "--event", "get", ok=False)[1]
        mc("event", "add", top, arn, "--prefix", "in/")
        other = [top, arn.replace("minio", "hamster"), "--prefix", "out/", "--suffix", "*.txt"]
        mc("event", "add", *other, "--event", "put,delete,get,ilm")
        first, second = rows(mc("--json", "event", "ls", top))
        assert (first["arn"], first["prefix"], second["suffix"]) == (arn, "in/", "*.txt")
        for key in ("none", "in/a b", "out/c.txt"):
            mc("pipe", "--attr", "Color=red", f"{top}/{key}", input=b"x")
        heard = {request.json["Key"]: request.records[0] for request in receiver.wait_for(2)}
        assert set(heard) == {f"{new_bucket}/in/a b", f"{new_bucket}/out/c.txt"}
        told = heard[f"{new_bucket}/in/a b"]["s3"]["object"]
        assert (told["key"], told["userMetadata"]["X-Amz-Meta-Color"]) == ("in%2Fa+b", "red")
        mc("event", "rm", top, arn, "--event", "put,delete,get", "--prefix", "in/")
        assert rows(mc("--json", "event", "ls", top)) == [second]
        mc("event", "rm", top, "--force")
        assert rows(mc("--json", "event", "ls", top)) == []


@pytest.mark.parametrize("of_all", [False, True])
def test_watch(mc, root, new_bucket, env, tmp_path, of_all):
    words = ["--json", "watch", "h" if of_all else f"h/{new_bucket}", "--suffix", new_bucket]
    output = tmp_path / "watched"
    with output.open("w") as out:
        watch = subprocess.Popen(
            [MC, "--config-dir", tmp_path / "mc", *words],
            env={**env, "MC_UPDATE": "off"},
            stdout=out,
            stderr=out,
        )

    def seen():
        """For all buckets, mc sends no suffix, and other tests write too."""
        events = [row["events"] for row in rows(output.read_text().rpartition("\n")[0])]
        return [event for event in events if not of_all or new_bucket in event["path"]]

    def has_seen(text):
        assert watch.poll() is None, output.read_text()
        return any(text in event["type"] for event in seen())

    where = {"Bucket": new_bucket, "Key": "a b/" + new_bucket}
    try:
        # Nothing says when it has begun to listen.
        wait_for("a first event", lambda: root.put_object(**where, Body=b"x") and has_seen("Put"))
        root.delete_object(**where)
        wait_for("the deletion", lambda: has_seen("Removed"))
    finally:
        watch.kill()
        watch.wait()
    first, *_, last = seen()
    assert (first["type"], first["size"]) == ("s3:ObjectCreated:Put", 1)
    assert last["type"] == "s3:ObjectRemoved:Delete"
    assert last["path"].endswith(f"/{new_bucket}/a b/{new_bucket}")
