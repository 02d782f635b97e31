"""Each command of mc runs with a real MinIO and with Hamster, on buckets with the same content.

Output, downloaded files and buckets must be the same afterwards. Or Hamster refuses the command,
changes nothing, and the manual lists that refusal.
"""

import contextlib
import hashlib
import io
import json
import os
import re
import shlex
import subprocess
import tarfile
import types
import zipfile

import other_stores
import pytest
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster
from minio_manual import rows_under
from store_processes import MC

pytestmark = pytest.mark.full

# By the kind of the bucket B. OLD is the id of the first version of a.txt. `;` parts commands.
COMMANDS = {
    "plain": """
        mb B-new
        mb --ignore-existing B
        mb --with-lock B-new
        mb --with-versioning B-new
        mb B/folder/
        ! rb B
        rb --force B
        ls B
        ls --recursive --summarize B
        ls --incomplete B/begun
        refused ls --zip B/files.zip/
        tree --files B
        du B
        stat B/a.txt
        stat --recursive B/dir/
        ! stat B/missing
        cat B/a.txt
        cat --offset 3 B/a.txt
        cat --tail 4 B/a.txt
        cat --part-number 1 B/a.txt
        refused cat --zip B/files.zip/inner.txt
        head -n 1 B/a.txt
        get B/a.txt back
        put local/one.txt B/new
        put --part-size 5MiB large B/new
        pipe --attr Colour=green --tags x=y B/new
        cp --recursive local B
        cp --recursive B/dir back
        cp --attr Cache-Control=no-store;City=Bern --tags x=y&z=1 local/one.txt B
        cp --attr City=Zürich local/one.txt B ; find B --metadata City=ü ; rm B/one.txt
        refused cp --attr snowball-auto-extract=true files.tar B
        cp --storage-class REDUCED_REDUNDANCY local/one.txt B
        cp --checksum SHA256 local/one.txt B ; stat B/one.txt
        cp --enc-s3 B local/one.txt B ; find B --metadata X-Amz-Server-Side-Encryption=AES
        cp --disable-multipart large B
        cp large B
        cp B/a.txt B/copy
        cp --preserve B/a.txt B/copy
        cp --attr Shape=round B/a.txt B/copy
        cp --tags x=y B/a.txt B/copy
        refused cp --zip B/files.zip/inner.txt back
        mv B/a.txt B/moved
        mv --recursive B/dir/ B/other/
        mirror --overwrite --remove local B/dir
        mirror --preserve B/dir B/other ; mirror --preserve B/dir B/other
        mirror --exclude *.zip B back
        diff local B/dir
        find B --name *.txt --larger 5B
        find B --tags keep=yes
        find B --tags 'note=a b\\+c'
        find B --tags keep= --exec 'mc rm {}'
        find B --metadata Colour=red
        find B --metadata X-Amz-Meta-Colour=
        find B --metadata content-type=text/plain
        rm B/a.txt
        rm --recursive --force B/dir
        rm --recursive --force --older-than 1d B
        rm --incomplete --recursive --force B/begun
        rm --force --purge B/a.txt
        refused rm --force --purge B/dir
        tag set B/a.txt x=y ; tag list B/a.txt
        tag set --recursive B/dir x=y
        tag remove B/a.txt
        tag set B x=y ; tag list B
        refused sql --query 'select * from S3Object' B/dir/table.csv
        version enable B ; version info B
        refused version enable --excluded-prefixes dir/ B
        refused version enable --exclude-folders B
        encrypt set sse-s3 B ; encrypt info B
        encrypt set sse-s3 B ; encrypt clear B
        ilm rule add --prefix dir/ --tags x=y --size-gt 1KiB --expire-days 9 B ; ilm rule export B
        ilm rule add --expire-days 9 B ; ilm rule rm --all --force B
        refused anonymous set download B
        anonymous get B
        event ls B
        quota set B --size 1GiB
        quota info B
        quota clear B
    """,
    "versioned": """
        ls --versions --recursive B
        du --versions B
        stat --version-id OLD B/a.txt
        cat --version-id OLD B/a.txt
        cp --version-id OLD B/a.txt B/copy
        ls --rewind 2090.01.01 B
        find B --versions --tags age=old
        tag set --version-id OLD B/a.txt x=y
        rm B/a.txt
        rm --version-id OLD B/a.txt
        rm --recursive --versions --force B/dir
        rm --recursive --versions --non-current --force B
        rm --force --purge B/missing
        refused rm --force --purge B/a.txt
        undo B/a.txt
        undo B/gone
        version suspend B ; cp local/one.txt B/a.txt
        ilm rule add --noncurrent-expire-days 9 --noncurrent-expire-newer 2 B
        ilm rule add --expire-delete-marker B
        refused ilm rule add --expire-days 9 --expire-all-object-versions B
        rb --force B
    """,
    "locked": """
        retention set --default compliance 3d B ; retention info --default B
        retention set governance 1d B/a.txt ; retention info B/a.txt
        retention set governance 1d B/a.txt ; retention clear B/a.txt
        retention set --version-id OLD governance 1d B/a.txt ; rm --bypass --version-id OLD B/a.txt
        ! retention set --version-id OLD compliance 1d B/a.txt ; rm --version-id OLD B/a.txt
        legalhold set B/a.txt ; find B --metadata x-amz-object-lock-legal-hold=ON
        legalhold set B/a.txt ; legalhold clear B/a.txt ; legalhold info B/a.txt
        cp --retention-mode governance --retention-duration 1d --legal-hold on local/one.txt B
    """,
}
# A row that begins with `!` fails with both stores, one with `refused` only with Hamster.
ROWS = [(kind, row.strip()) for kind, text in COMMANDS.items() for row in text.strip().splitlines()]
VARYING = {
    "DATE": r"\d{4}-\d\d-\d\d[T ][\d:.]+(Z|\+00:00)?",
    "HOST": r"127\.0\.0\.1:\d+",
    "RULE": r'(?i)(?<="id": ")[0-9a-v]{20}',
    "VERSION": r'(?i)(?<="versionid": ")[0-9a-f-]{32,36}',
}
# Of a transfer that is still going on, and of the machine.
PROGRESS = {"speed", "duration", "totalCount", "totalSize", "transferred"}


@pytest.fixture(scope="module")
def stores(tmp_path_factory):
    with other_stores.minio(tmp_path_factory.mktemp("stores")) as minio, Hamster() as node:
        yield (
            (minio.url, minio.access_key, minio.secret_key),
            (node.endpoint, ACCESS_KEY, SECRET_KEY),
        )


def fill_bucket(s3, bucket, kind):
    """Returns OLD."""

    def put(key, body, **more):
        more = {"ContentType": "text/plain", "ChecksumAlgorithm": "CRC32"} | more
        return s3.put_object(Bucket=bucket, Key=key, Body=body, **more).get("VersionId", "")

    s3.create_bucket(Bucket=bucket, ObjectLockEnabledForBucket=kind == "locked")
    if kind == "versioned":
        s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    old = put("a.txt", b"old\n", Tagging="age=old")
    put("a.txt", b"first\nsecond\n", Tagging="keep=yes&note=a%20b%2Bc", Metadata={"colour": "red"})
    put("dir/b ü+.txt", b"b\n", Tagging="keep=too", Metadata={"colour": "grey"})
    put("dir/table.csv", b"a,b\n1,2\n", ContentType="text/csv")
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr(zipfile.ZipInfo("inner.txt"), "inner")
    put("files.zip", packed.getvalue(), ContentType="application/zip")
    put("gone", b"x")
    s3.delete_object(Bucket=bucket, Key="gone")
    s3.create_multipart_upload(Bucket=bucket, Key="begun")
    return old


def fill_folder(folder):
    (folder / "local" / "deep").mkdir(parents=True)
    (folder / "local" / "one.txt").write_text("one")
    (folder / "local" / "deep" / "two.txt").write_text("two")
    with (folder / "large").open("wb") as large:
        large.truncate(17 << 20)  # parts begin above 16 MiB
    with tarfile.open(folder / "files.tar", "w") as archive:
        archive.addfile(tarfile.TarInfo("inner.txt"))
    (folder / ".mc").mkdir()  # without a file, mc would add public servers
    (folder / ".mc" / "config.json").write_text('{"version": "10", "aliases": {}}')


def steady(value):
    text = json.dumps(value, sort_keys=True, default=str, ensure_ascii=False)
    for name, pattern in VARYING.items():
        text = re.sub(pattern, name, text)
    return text.replace(', "BucketKeyEnabled": false', "")  # MinIO leaves this default out


def settings_of(s3, bucket):
    found = {}
    for read, field in (
        (s3.get_bucket_versioning, "Status"),
        (s3.get_bucket_tagging, "TagSet"),
        (s3.get_bucket_policy, "Policy"),
        (s3.get_bucket_lifecycle_configuration, "Rules"),
        (s3.get_object_lock_configuration, "ObjectLockConfiguration"),
        (s3.get_bucket_encryption, "ServerSideEncryptionConfiguration"),
    ):
        with contextlib.suppress(ClientError):
            answer = read(Bucket=bucket)
            if "x-hamster-unset" not in answer["ResponseMetadata"]["HTTPHeaders"]:
                found[field] = answer.get(field)
    return found


def state_of(s3, prefix):
    found = []
    for bucket in (one["Name"] for one in s3.list_buckets()["Buckets"]):
        if not bucket.startswith(prefix):
            continue
        listed = other_stores.versions_in(s3, bucket)
        for one in listed["Versions"]:
            one["Metadata"] = {name.lower(): value for name, value in one["Metadata"].items()}
            head = s3.head_object(Bucket=bucket, Key=one["Key"], VersionId=one["VersionId"])
            one |= {name: head.get(name) for name in ("StorageClass", "ServerSideEncryption")}
        uploads = s3.list_multipart_uploads(Bucket=bucket, Prefix="begun").get("Uploads", [])
        found += [bucket, settings_of(s3, bucket), len(uploads)]
        found += listed["Versions"] + listed["DeleteMarkers"]
    return [steady(one) for one in found]


def lines_of(output):
    """Sorted, because mc works on several objects at once."""
    lines = []
    # `mc pipe` draws its progress by the clock, also with --json.
    for line in re.sub(r"\n \d+ B / \?[^{\n]*", "", output).splitlines():
        said = json.loads(line) if line.startswith("{") else {"text": line}
        if said.keys() & {"source", "speed"}:
            said = {name: value for name, value in said.items() if name not in PROGRESS}
        # In these two Hamster answers as AWS does, and the manual says so.
        if said.get("isDeleteMarker"):
            said.pop("storageClass", None)
        if said.get("key", "").endswith("/gone"):
            said.pop("deleteMarker", None)
        lines.append(steady(said))
    return sorted(lines)


def play(store, folder, bucket, kind, commands):
    url, access_key, secret_key = store
    s3 = other_stores.client_of(*store)
    old = fill_bucket(s3, bucket, kind)
    fill_folder(folder)
    env = {
        "PATH": f"{MC.parent}:{os.environ['PATH']}",
        "HOME": str(folder),
        "MC_CONFIG_DIR": str(folder / ".mc"),
        "MC_UPDATE": "off",
        "MC_HOST_s": url.replace("//", f"//{access_key}:{secret_key}@"),
    }
    seen = types.SimpleNamespace(before=state_of(s3, bucket), output="", failed=False)
    for command in commands.split(" ; "):
        assert not seen.failed, seen.output
        words = shlex.split(re.sub(r"\bB\b", f"s/{bucket}", command).replace("OLD", old))
        done = subprocess.run(
            [MC, "--json", *words],
            env=env,
            cwd=folder,
            input="piped",
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        seen.output += (done.stdout + done.stderr).replace(str(folder), "")
        seen.failed = done.returncode != 0 or '"status":"error"' in seen.output
    seen.after = state_of(s3, bucket)
    seen.files = {
        path.relative_to(folder): hashlib.sha256(path.read_bytes()).hexdigest()
        for path in [folder / "back", *folder.glob("back/**/*")]
        if path.is_file()
    }
    return seen


def is_about(listed, row):
    return set(listed.split()[1:]) <= set(row.split())


@pytest.mark.parametrize(("kind", "row"), ROWS)
def test_command(stores, tmp_path, new_bucket, kind, row):
    commands = row.removeprefix("! ").removeprefix("refused ")
    theirs, ours = (
        play(store, tmp_path / str(number), new_bucket, kind, commands)
        for number, store in enumerate(stores)
    )
    assert theirs.failed == row.startswith("!"), theirs.output
    assert ours.failed == (row != commands), ours.output
    if row.startswith("refused"):
        [says] = [says for listed, says, _ in rows_under("mc") if is_about(listed, row)]
        assert says in ours.output
        assert (ours.after, ours.files) == (ours.before, {})
        return
    assert ours.after == theirs.after
    assert ours.files == theirs.files
    if not theirs.failed:
        assert lines_of(ours.output) == lines_of(theirs.output)


def test_each_refusal_of_the_manual_is_tried():
    for listed, *_ in rows_under("mc"):
        assert any(row.startswith("refused") and is_about(listed, row) for _, row in ROWS), listed
