"""`hamster compress` reaches every way of writing, and no client can tell."""

import random
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import accounts
import pytest
import urllib3
from hamster_process import Hamster, wait_for
from shrinking import shrinking

FRAME = 256 << 10
PART = 5 << 20
RNG = random.Random(1)
TEXT = b"".join(b"GET /page/%d 200\n" % number for number in range(2000))
MIXED = shrinking(FRAME, RNG) + RNG.randbytes(FRAME) + bytes(PART - 2 * FRAME) + TEXT
OF_THE_MOMENT = {"LastModified", "date", "last-modified", "x-amz-request-id", "x-amz-id-2"}


@pytest.fixture(scope="module")
def hamster() -> Iterator[Hamster]:
    """Not the shared one: these tests count what the whole cluster has compressed."""
    with Hamster(extra=["-allow-sse-c-http"]) as node:
        node.json("compress", "off")
        yield node


def packed(node: Hamster) -> int:
    """The plain bytes of all compressed bodies."""
    counts = wait_for("the count", lambda: node.json("usage").get("compressed"))
    return int(counts["plain_bytes"])


def lasting(fields: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if name not in OF_THE_MOMENT}


def write_in_all_ways(s3: Any, bucket: str) -> tuple[dict[str, bytes], list[Any]]:
    """The objects, and what ListParts has shown."""
    bodies = {"empty": b"", "one": b"1", "text": TEXT, "frame": bytes(FRAME), "mixed": MIXED}
    for key, body in bodies.items():
        s3.put_object(Bucket=bucket, Key=key, Body=body)
    form = s3.generate_presigned_post(bucket, "form")
    fields = form["fields"] | {"file": ("form", TEXT)}
    assert urllib3.request("POST", form["url"], fields=fields).status == 204
    source = f"{bucket}/mixed"
    s3.copy_object(Bucket=bucket, Key="shared", CopySource=source)
    s3.copy_object(Bucket=bucket, Key="rewritten", CopySource=source, ChecksumAlgorithm="SHA256")

    upload = {"Bucket": bucket, "Key": "parts"}
    upload["UploadId"] = s3.create_multipart_upload(**upload, ChecksumAlgorithm="CRC32")["UploadId"]
    s3.upload_part(**upload, PartNumber=1, Body=MIXED, ChecksumAlgorithm="CRC32")
    s3.upload_part_copy(
        **upload, PartNumber=2, CopySource=source, CopySourceRange=f"bytes=1-{PART}"
    )
    parts = [lasting(part) for part in s3.list_parts(**upload)["Parts"]]
    named = [
        {name: part[name] for name in ("PartNumber", "ETag", "ChecksumCRC32")} for part in parts
    ]
    s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": named})
    copies = {"shared": MIXED, "rewritten": MIXED, "parts": MIXED + MIXED[1 : PART + 1]}
    return bodies | copies | {"form": TEXT}, parts


def all_that_a_client_sees(s3: Any, bucket: str) -> list[Any]:
    bodies, seen = write_in_all_ways(s3, bucket)

    def read(key: str, wanted: bytes, **how: Any) -> None:
        got = s3.get_object(Bucket=bucket, Key=key, ChecksumMode="ENABLED", **how)
        is_right = got["Body"].read() == wanted
        assert is_right, (key, how)
        seen.append(lasting(got["ResponseMetadata"]["HTTPHeaders"]))

    attributes = ["ETag", "Checksum", "ObjectParts", "ObjectSize", "StorageClass"]
    for key, body in bodies.items():
        read(key, body)
        for first in (0, FRAME - 1, 2 * FRAME - 1, len(MIXED) - 1, len(body) - 1):
            if 0 <= first < len(body):
                read(key, body[first : first + 3], Range=f"bytes={first}-{first + 2}")
        about = s3.get_object_attributes(Bucket=bucket, Key=key, ObjectAttributes=attributes)
        seen.append(lasting(about) | {"ResponseMetadata": None})
    read("parts", MIXED[1 : PART + 1], PartNumber=2)
    return seen + [lasting(row) for row in s3.list_objects_v2(Bucket=bucket)["Contents"]]


def encrypt(s3: Any, bucket: str) -> None:
    rule = {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}
    s3.put_bucket_encryption(Bucket=bucket, ServerSideEncryptionConfiguration={"Rules": [rule]})


@pytest.mark.parametrize("mode", ["on", "also-encrypted"])
def test_no_client_can_tell(hamster: Hamster, mode: str) -> None:
    s3 = accounts.client(hamster, "s3", signature_version="s3v4")
    before, seen = packed(hamster), []
    for choice in ("off", mode):
        bucket = f"{mode}-{choice}"
        s3.create_bucket(Bucket=bucket)
        if mode == "also-encrypted":
            encrypt(s3, bucket)
        hamster.json("compress", bucket, choice)
        seen.append(all_that_a_client_sees(s3, bucket))
    assert seen[0] == seen[1]
    assert packed(hamster) - before == 2 * len(TEXT) + FRAME + 3 * len(MIXED) + PART


def test_quotas_and_records_count_plain_bytes(hamster: Hamster, root: Any, new_bucket: str) -> None:
    hamster.json("compress", new_bucket, "on")
    hamster.json("quota", "set", "bucket", new_bucket, "-bytes", 2 * len(TEXT) - 1)
    root.put_object(Bucket=new_bucket, Key="a", Body=TEXT)
    with accounts.refused("Quota"):
        root.put_object(Bucket=new_bucket, Key="b", Body=TEXT)
    records = hamster.verb("audit", "-bucket", new_bucket, "-key", "a", "-json").stdout
    assert f'"size":{len(TEXT)}' in records.replace(" ", "")


def test_what_each_choice_compresses(fresh: Hamster) -> None:
    s3 = accounts.client(fresh, "s3")
    s3.create_bucket(Bucket="logs")
    keys: list[str] = []

    def shrinks(**how: str) -> bool:
        before = packed(fresh)
        keys.append(str(len(keys)))
        s3.put_object(Bucket="logs", Key=keys[-1], Body=TEXT, **how)
        return packed(fresh) > before

    for words, plain, encrypted in [
        ("default", False, False),
        ("on", True, False),
        ("logs off", False, False),
        ("also-encrypted", False, False),
        ("logs default", True, True),
        ("logs ON", True, False),
        ("off", True, False),
    ]:
        fresh.json("compress", *words.split())
        assert (shrinks(), shrinks(ServerSideEncryption="AES256")) == (plain, encrypted), words
    assert all(s3.get_object(Bucket="logs", Key=key)["Body"].read() == TEXT for key in keys)
    said = fresh.verb("audit").stdout
    assert 'set the compression of the cluster to "also-encrypted"' in said
    assert 'set the compression of the bucket "logs" to "off"' in said
    assert 'let the bucket "logs" follow the compression of the cluster' in said


def test_what_encryption_keeps_out(hamster: Hamster, root: Any, new_bucket: str) -> None:
    assert "none is compressed" not in hamster.verb("compress", new_bucket, "on").stdout
    root.put_object(Bucket=new_bucket, Key="a", Body=TEXT)
    before = packed(hamster)
    encrypt(root, new_bucket)
    assert "none is compressed" in hamster.verb("compress", new_bucket).stdout
    root.copy_object(Bucket=new_bucket, Key="b", CopySource=f"{new_bucket}/a")
    hamster.json("compress", new_bucket, "also-encrypted")
    own = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
    root.put_object(Bucket=new_bucket, Key="c", Body=TEXT, **own)
    assert packed(hamster) == before


def test_a_slip_does_not_switch_the_cluster(hamster: Hamster) -> None:
    for words, code in [(["", "on"], 1), (["missing", "on"], 1), (["onn"], 1), (["on", "logs"], 2)]:
        assert hamster.verb("compress", *words).returncode == code, words
    assert hamster.json("compress")["mode"] == "off"


@pytest.mark.usefixtures("root")
def test_rclone_finds_its_sizes_and_hashes(
    hamster: Hamster, new_bucket: str, rclone: Callable[..., str], tree: Path
) -> None:
    hamster.json("compress", new_bucket, "on")
    before = packed(hamster)
    rclone("sync", tree, f"h:{new_bucket}")
    rclone("check", tree, f"h:{new_bucket}")
    rclone("check", "--download", tree, f"h:{new_bucket}")
    assert packed(hamster) - before > (tree / "big.bin").stat().st_size
