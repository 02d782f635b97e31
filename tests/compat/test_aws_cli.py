import base64
import hashlib
import json
import os
import urllib.request

import pytest
from aws_cli import AWS
from shrinking import shrinking
from trees import same
from proxies import as_answered
from aws_s3api import api


@pytest.mark.quick
def test_whole_job(run, endpoint, new_bucket, tmp_path):
    def aws(*args):
        return run(AWS, "--endpoint-url", endpoint, *args)

    small, large, back = shrinking(1000), shrinking(50 << 20), tmp_path / "back"
    (tmp_path / "large").write_bytes(large)
    (tmp_path / "small").write_bytes(small)
    url = f"s3://{new_bucket}"
    aws("s3", "mb", url)
    aws("s3", "cp", "small", f"{url}/small")
    aws("s3", "cp", "large", f"{url}/large")
    aws("s3", "cp", f"{url}/large", f"{url}/copy")
    aws("s3", "cp", f"{url}/copy", back)
    assert back.read_bytes() == large
    listed = aws("s3", "ls", url).split()
    assert listed[3::4] == ["copy", "large", "small"]
    # This client presigns GET only.
    signed = aws("s3", "presign", f"{url}/small").strip()
    assert urllib.request.urlopen(signed).read() == small
    aws("s3", "rb", url, "--force")


def test_s3_commands(run, tree, tmp_path):
    for path in tree.rglob("*"):  # objects have whole seconds: a file of the same one looks newer
        second = path.stat().st_mtime_ns // 10**9
        os.utime(path, (second, second))
    run(AWS, "s3", "mb", "s3://aws-high")
    run(AWS, "s3", "cp", tree, "s3://aws-high/tree", "--recursive")
    assert "big.bin" in run(AWS, "s3", "ls", "s3://aws-high", "--recursive")
    run(AWS, "s3", "sync", "s3://aws-high/tree", tmp_path / "back")
    same(tree, tmp_path / "back")
    assert run(AWS, "s3", "sync", tree, "s3://aws-high/tree").strip() == ""  # nothing changed
    run(AWS, "s3", "mv", "s3://aws-high/tree/big.bin", "s3://aws-high/moved.bin")
    assert run(AWS, "s3", "cp", "s3://aws-high/tree/one", "-").encode(errors="replace")
    run(AWS, "s3", "cp", "-", "s3://aws-high/stdin", input=b"from stdin")
    assert run(AWS, "s3", "cp", "s3://aws-high/stdin", "-") == "from stdin"
    url = run(AWS, "s3", "presign", "s3://aws-high/stdin").strip()
    assert urllib.request.urlopen(url).read() == b"from stdin"
    run(AWS, "s3", "rb", "s3://aws-high", "--force")
    code, text = run(AWS, "s3", "ls", "s3://aws-high", ok=False)
    assert code != 0 and "NoSuchBucket" in text


def test_api(run, tree, tmp_path):
    api(run, "create-bucket", "--bucket", "aws-api")
    assert "aws-api" in [b["Name"] for b in api(run, "list-buckets")["Buckets"]]
    put = api(run, "put-object", "--bucket", "aws-api", "--key", "k", "--body", tree / "small.txt",
              "--metadata", "colour=blue", "--content-type", "text/x-test", "--tagging", "a=1&b=2")
    checksum = next(name for name in put if name.startswith("Checksum") and name != "ChecksumType")
    head = api(run, "head-object", "--bucket", "aws-api", "--key", "k", "--checksum-mode", "ENABLED")
    assert head["Metadata"] == as_answered({"colour": "blue"}) and head["ContentType"] == "text/x-test"
    assert head["ContentLength"] == 1000 and head["ETag"] == put["ETag"]
    assert head[checksum] == put[checksum]
    tags = api(run, "get-object-tagging", "--bucket", "aws-api", "--key", "k")["TagSet"]
    assert tags == [{"Key": "a", "Value": "1"}, {"Key": "b", "Value": "2"}]
    for algorithm in ("CRC32", "CRC32C", "SHA1", "SHA256", "CRC64NVME"):
        answer = api(run, "put-object", "--bucket", "aws-api", "--key", algorithm, "--body",
                     tree / "small.txt", "--checksum-algorithm", algorithm)
        got = api(run, "get-object", "--bucket", "aws-api", "--key", algorithm, "--checksum-mode",
                  "ENABLED", tmp_path / "out")
        assert got[f"Checksum{algorithm}"] == answer[f"Checksum{algorithm}"]
    got = api(run, "get-object", "--bucket", "aws-api", "--key", "k", "--range", "bytes=10-19",
              tmp_path / "range")
    assert got["ContentRange"] == "bytes 10-19/1000"
    assert (tmp_path / "range").read_bytes() == (tree / "small.txt").read_bytes()[10:20]
    api(run, "copy-object", "--bucket", "aws-api", "--key", "copy", "--copy-source", "aws-api/k")
    attributes = api(run, "get-object-attributes", "--bucket", "aws-api", "--key", "copy",
                     "--object-attributes", "ETag", "ObjectSize", "StorageClass", "Checksum")
    assert attributes["ObjectSize"] == 1000 and attributes["StorageClass"] == "STANDARD"
    code, text = run(AWS, "s3api", "put-object", "--bucket", "aws-api", "--key", "k",
                     "--if-none-match", "*", "--body", tree / "one", ok=False)
    assert code != 0 and "PreconditionFailed" in text
    gone = api(run, "delete-objects", "--bucket", "aws-api", "--delete",
               json.dumps({"Objects": [{"Key": "k"}, {"Key": "copy"}, {"Key": "never"}]}))
    assert len(gone["Deleted"]) == 3
    assert api(run, "get-bucket-location", "--bucket", "aws-api")["LocationConstraint"] is None


@pytest.mark.full
def test_multipart_api(run, tmp_path):
    api(run, "create-bucket", "--bucket", "aws-parts")
    upload = api(run, "create-multipart-upload", "--bucket", "aws-parts", "--key", "m",
                 "--checksum-algorithm", "CRC32C")["UploadId"]
    parts, whole = [], b""
    for number in (1, 2, 3):
        data = shrinking(5 << 20 if number < 3 else 100)
        whole += data
        (tmp_path / "part").write_bytes(data)
        answer = api(run, "upload-part", "--bucket", "aws-parts", "--key", "m", "--upload-id", upload,
                     "--part-number", number, "--body", tmp_path / "part", "--checksum-algorithm",
                     "CRC32C")
        parts.append({"PartNumber": number, "ETag": answer["ETag"],
                      "ChecksumCRC32C": answer["ChecksumCRC32C"]})
    listed = api(run, "list-parts", "--bucket", "aws-parts", "--key", "m", "--upload-id", upload)
    assert [p["PartNumber"] for p in listed["Parts"]] == [1, 2, 3]
    done = api(run, "complete-multipart-upload", "--bucket", "aws-parts", "--key", "m", "--upload-id",
               upload, "--multipart-upload", json.dumps({"Parts": parts}))
    assert done["ETag"].strip('"').endswith("-3") and done["ChecksumCRC32C"].endswith("-3")
    api(run, "get-object", "--bucket", "aws-parts", "--key", "m", tmp_path / "back")
    assert (tmp_path / "back").read_bytes() == whole
    part = api(run, "head-object", "--bucket", "aws-parts", "--key", "m", "--part-number", 2)
    assert part["PartsCount"] == 3 and part["ContentLength"] == 5 << 20


def try_encrypted(run, bucket, tmp_path, to_write, told, to_read=(), source=(), to_head=()):
    """What is stored or copied comes back, and answers tell how it is encrypted."""
    url = f"s3://{bucket}"
    small, large = shrinking(1000), shrinking(20 << 20)
    (tmp_path / "small").write_bytes(small)
    (tmp_path / "large").write_bytes(large)
    run(AWS, "s3", "cp", "small", f"{url}/small", *to_write)
    run(AWS, "s3", "cp", "large", f"{url}/large", *to_write)  # in parts
    run(AWS, "s3", "cp", f"{url}/large", f"{url}/copy", *source, *to_write)
    for key, content in ("small", small), ("copy", large):
        run(AWS, "s3", "cp", f"{url}/{key}", "back", *to_read)
        assert (tmp_path / "back").read_bytes() == content
        head = api(run, "head-object", "--bucket", bucket, "--key", key, *to_head)
        assert {name: head[name] for name in head if name.startswith(("Server", "SSE"))} == told


@pytest.mark.full
def test_encrypted_with_keys_of_the_server(run, new_bucket, kms_key, tmp_path):
    run(AWS, "s3", "mb", f"s3://{new_bucket}")
    try_encrypted(run, new_bucket, tmp_path, ["--sse"], {"ServerSideEncryption": "AES256"})
    try_encrypted(run, new_bucket, tmp_path, ["--sse", "aws:kms", "--sse-kms-key-id", kms_key],
                  {"ServerSideEncryption": "aws:kms",
                   "SSEKMSKeyId": f"arn:aws:kms:us-east-1:000000000000:key/{kms_key}"})


@pytest.mark.full
def test_encrypted_with_an_own_key(run, new_bucket, tmp_path):
    own = os.urandom(32)
    (tmp_path / "own.key").write_bytes(own)
    key = ["--sse-c", "AES256", "--sse-c-key", "fileb://own.key"]
    told = {"SSECustomerAlgorithm": "AES256",
            "SSECustomerKeyMD5": base64.b64encode(hashlib.md5(own).digest()).decode()}
    run(AWS, "s3", "mb", f"s3://{new_bucket}")
    try_encrypted(
        run, new_bucket, tmp_path, key, told, to_read=key,
        source=["--sse-c-copy-source", "AES256", "--sse-c-copy-source-key", "fileb://own.key"],
        to_head=["--sse-customer-algorithm", "AES256", "--sse-customer-key", "fileb://own.key"])
    code, text = run(AWS, "s3api", "get-object", "--bucket", new_bucket, "--key", "small", "stolen",
                     ok=False)
    assert code != 0 and "InvalidRequest" in text
    assert run(AWS, "s3", "cp", f"s3://{new_bucket}/small", "stolen", ok=False)[0] != 0
    assert not (tmp_path / "stolen").exists()
