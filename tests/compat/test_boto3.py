import hashlib
import io
import uuid

import boto3
import pytest
import urllib3
from botocore.config import Config
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY
from shrinking import shrinking
from proxies import as_answered


def client(endpoint, **kw):
    return boto3.client("s3", endpoint_url=endpoint, region_name="us-east-1",
                        aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY, **kw)


@pytest.fixture
def s3(hamster):
    return client(hamster.endpoint)


@pytest.fixture
def bucket(s3):
    name = "boto-" + uuid.uuid4().hex[:12]
    s3.create_bucket(Bucket=name)
    return name


def code_of(call, *args, **kw):
    with pytest.raises(ClientError) as e:
        call(*args, **kw)
    return e.value.response["Error"]["Code"]


@pytest.mark.quick
def test_whole_job(endpoint, new_bucket):
    s3 = client(endpoint)
    s3.create_bucket(Bucket=new_bucket)
    small, large, signed = shrinking(1000), shrinking(50 << 20), shrinking(100_000)
    s3.put_object(Bucket=new_bucket, Key="small", Body=small)
    s3.upload_fileobj(io.BytesIO(large), new_bucket, "large")
    s3.copy({"Bucket": new_bucket, "Key": "large"}, new_bucket, "copy")
    put = s3.generate_presigned_url("put_object", Params={"Bucket": new_bucket, "Key": "signed"})
    answer = urllib3.request("PUT", put, body=signed)
    assert answer.status == 200, answer.data
    want = {"copy": large, "large": large, "signed": signed, "small": small}
    assert [o["Key"] for o in s3.list_objects_v2(Bucket=new_bucket)["Contents"]] == list(want)
    for key, content in want.items():
        target = {"Bucket": new_bucket, "Key": key}
        assert s3.get_object(**target)["Body"].read() == content
        get = s3.generate_presigned_url("get_object", Params=target)
        assert urllib3.request("GET", get).data == content
        s3.delete_object(**target)
    s3.delete_bucket(Bucket=new_bucket)


def test_round_trip(s3, bucket):
    for size in (0, 1, 4096, 128 << 10, (128 << 10) + 1, 1 << 20, 3_333_333):
        data = shrinking(size)
        put = s3.put_object(Bucket=bucket, Key=f"k{size}", Body=data, Metadata={"n": str(size)})
        assert put["ETag"] == f'"{hashlib.md5(data).hexdigest()}"'
        got = s3.get_object(Bucket=bucket, Key=f"k{size}")
        assert got["Body"].read() == data and got["Metadata"] == as_answered({"n": str(size)})


def test_streaming_upload_and_download(s3, bucket):
    data = shrinking(40 << 20)
    s3.upload_fileobj(io.BytesIO(data), bucket, "managed")
    out = io.BytesIO()
    s3.download_fileobj(bucket, "managed", out)
    assert out.getvalue() == data


def test_keys_of_every_kind(s3, bucket):
    keys = ["a", "a/b", "a/b/c", "a//b", "../up", "./here", "sp ace", "plus+", "pct%41", "é", "日本語",
            "q?x=1&y", "tab\there", "'quote\"", "<xml>&amp;", "~tilde", "x" * 1024]
    for key in keys:
        s3.put_object(Bucket=bucket, Key=key, Body=key.encode())
    listed = [o["Key"] for o in s3.list_objects_v2(Bucket=bucket)["Contents"]]
    assert listed == sorted(keys, key=lambda k: k.encode())
    for key in keys:
        assert s3.get_object(Bucket=bucket, Key=key)["Body"].read() == key.encode()
    assert code_of(s3.put_object, Bucket=bucket, Key="x" * 1025, Body=b"") == "KeyTooLongError"


def test_listing(s3, bucket):
    for n in range(250):
        s3.put_object(Bucket=bucket, Key=f"dir{n % 5}/{n:03}", Body=b"")
    pages = list(s3.get_paginator("list_objects_v2").paginate(Bucket=bucket,
                                                              PaginationConfig={"PageSize": 17}))
    assert sum(p["KeyCount"] for p in pages) == 250
    top = s3.list_objects_v2(Bucket=bucket, Delimiter="/")
    assert [p["Prefix"] for p in top["CommonPrefixes"]] == [f"dir{n}/" for n in range(5)]
    v1 = list(s3.get_paginator("list_objects").paginate(Bucket=bucket, Prefix="dir1/",
                                                        PaginationConfig={"PageSize": 7}))
    assert sum(len(p["Contents"]) for p in v1) == 50
    versions = s3.list_object_versions(Bucket=bucket, MaxKeys=3)
    assert [v["VersionId"] for v in versions["Versions"]] == ["null"] * 3


def test_multipart_and_its_errors(s3, bucket):
    upload = s3.create_multipart_upload(Bucket=bucket, Key="m")["UploadId"]
    first = shrinking(5 << 20)
    one = s3.upload_part(Bucket=bucket, Key="m", UploadId=upload, PartNumber=1, Body=first)
    s3.put_object(Bucket=bucket, Key="source", Body=shrinking(6 << 20))
    two = s3.upload_part_copy(Bucket=bucket, Key="m", UploadId=upload, PartNumber=2,
                              CopySource=f"{bucket}/source", CopySourceRange="bytes=0-5242879")
    uploads = s3.list_multipart_uploads(Bucket=bucket)["Uploads"]
    assert [u["UploadId"] for u in uploads] == [upload]
    wrong = {"Parts": [{"PartNumber": 1, "ETag": '"0"'}]}
    assert code_of(s3.complete_multipart_upload, Bucket=bucket, Key="m", UploadId=upload,
                   MultipartUpload=wrong) == "InvalidPart"
    parts = {"Parts": [{"PartNumber": 1, "ETag": one["ETag"]},
                       {"PartNumber": 2, "ETag": two["CopyPartResult"]["ETag"]}]}
    done = s3.complete_multipart_upload(Bucket=bucket, Key="m", UploadId=upload,
                                        MultipartUpload=parts)
    again = s3.complete_multipart_upload(Bucket=bucket, Key="m", UploadId=upload,
                                         MultipartUpload=parts)
    assert done["ETag"] == again["ETag"]
    head = s3.head_object(Bucket=bucket, Key="m", PartNumber=1)
    assert head["PartsCount"] == 2 and head["ContentLength"] == 5 << 20
    other = s3.create_multipart_upload(Bucket=bucket, Key="n")["UploadId"]
    s3.abort_multipart_upload(Bucket=bucket, Key="n", UploadId=other)
    assert code_of(s3.list_parts, Bucket=bucket, Key="n", UploadId=other) == "NoSuchUpload"


def test_conditions(s3, bucket):
    etag = s3.put_object(Bucket=bucket, Key="c", Body=b"1", IfNoneMatch="*")["ETag"]
    assert code_of(s3.put_object, Bucket=bucket, Key="c", Body=b"2",
                   IfNoneMatch="*") == "PreconditionFailed"
    assert code_of(s3.get_object, Bucket=bucket, Key="c", IfMatch='"x"') == "PreconditionFailed"
    assert code_of(s3.get_object, Bucket=bucket, Key="c", IfNoneMatch=etag) == "304"
    s3.put_object(Bucket=bucket, Key="c", Body=b"3", IfMatch=etag)
    assert code_of(s3.put_object, Bucket=bucket, Key="c", Body=b"4",
                   IfMatch=etag) == "PreconditionFailed"
    assert code_of(s3.get_object, Bucket=bucket, Key="none") == "NoSuchKey"


def test_copy_and_tags(s3, bucket):
    s3.put_object(Bucket=bucket, Key="from", Body=b"x" * 300_000, Metadata={"a": "1"}, Tagging="t=1")
    s3.copy_object(Bucket=bucket, Key="to", CopySource={"Bucket": bucket, "Key": "from"})
    s3.delete_object(Bucket=bucket, Key="from")
    got = s3.get_object(Bucket=bucket, Key="to")
    assert got["Body"].read() == b"x" * 300_000 and got["Metadata"] == as_answered({"a": "1"})
    assert s3.get_object_tagging(Bucket=bucket, Key="to")["TagSet"] == [{"Key": "t", "Value": "1"}]
    s3.put_object_tagging(Bucket=bucket, Key="to",
                          Tagging={"TagSet": [{"Key": "u", "Value": "2"}]})
    assert s3.get_object(Bucket=bucket, Key="to")["TagCount"] == 1
    s3.delete_object_tagging(Bucket=bucket, Key="to")
    assert s3.get_object_tagging(Bucket=bucket, Key="to")["TagSet"] == []
    assert code_of(s3.copy_object, Bucket=bucket, Key="to",
                   CopySource=f"{bucket}/to") == "InvalidRequest"


def test_a_copy_that_is_stored_anew_has_another_etag_for_if_match(s3, bucket):
    at = {"Bucket": bucket, "Key": "k"}
    upload = s3.create_multipart_upload(**at)["UploadId"]
    part = s3.upload_part(**at, UploadId=upload, PartNumber=1, Body=b"same bytes")["ETag"]
    old = s3.complete_multipart_upload(
        **at, UploadId=upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part}]})["ETag"]
    s3.copy_object(Bucket=bucket, Key="between", CopySource=at, ChecksumAlgorithm="SHA256")
    new = s3.copy_object(**at, CopySource=f"{bucket}/between")["CopyObjectResult"]["ETag"]
    assert old.endswith('-1"') and new == f'"{hashlib.md5(b"same bytes").hexdigest()}"'
    assert code_of(s3.put_object, **at, Body=b"next", IfMatch=old) == "PreconditionFailed"
    s3.put_object(**at, Body=b"next", IfMatch=new)
    assert s3.get_object(**at)["Body"].read() == b"next"


# At its defaults boto3 presigns with signature version 2 for endpoints that are not AWS's.
@pytest.mark.parametrize("config", [None, Config(signature_version="s3v4")], ids=["default", "v4"])
def test_presigned_and_post(hamster, bucket, config):
    s3 = client(hamster.endpoint, config=config)
    put = s3.generate_presigned_url("put_object", Params={"Bucket": bucket, "Key": "p"})
    assert urllib3.request("PUT", put, body=b"signed").status == 200
    get = s3.generate_presigned_url("get_object", Params={
        "Bucket": bucket, "Key": "p", "ResponseContentType": "text/x"}, ExpiresIn=60)
    answer = urllib3.request("GET", get)
    assert answer.data == b"signed" and answer.headers["Content-Type"] == "text/x"
    form = s3.generate_presigned_post(bucket, "form-${filename}",
                                      Conditions=[["content-length-range", 1, 100]])
    answer = urllib3.request("POST", form["url"], fields={
        **form["fields"], "file": ("f.txt", b"form data")})
    assert answer.status == 204, answer.data
    assert s3.get_object(Bucket=bucket, Key="form-f.txt")["Body"].read() == b"form data"


@pytest.mark.parametrize("extra, read", [
    ({"ServerSideEncryption": "AES256"}, {}),
    ({"ServerSideEncryption": "aws:kms"}, {}),
    ({"SSECustomerAlgorithm": "AES256", "SSECustomerKey": b"k" * 32},
     {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": b"k" * 32})])
def test_encrypted(s3, bucket, extra, read):
    large = shrinking(20 << 20)
    s3.put_object(Bucket=bucket, Key="small", Body=b"small", **extra)
    s3.upload_fileobj(io.BytesIO(large), bucket, "large", ExtraArgs=extra)
    for key, content in ("small", b"small"), ("large", large):
        answer = s3.get_object(Bucket=bucket, Key=key, **read)
        assert answer["Body"].read() == content
        assert {k: answer[k] for k in extra if k != "SSECustomerKey"} == {
            k: v for k, v in extra.items() if k != "SSECustomerKey"}
    into = io.BytesIO()
    s3.download_fileobj(bucket, "large", into, ExtraArgs=read)
    assert into.getvalue() == large
    source = {f"CopySource{name}": value for name, value in read.items()}
    s3.copy({"Bucket": bucket, "Key": "large"}, bucket, "copy", ExtraArgs={**source, **extra})
    assert s3.get_object(Bucket=bucket, Key="copy", **read)["Body"].read() == large


def test_bucket_encryption(s3, bucket):
    rule = {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}, "BucketKeyEnabled": False}
    s3.put_bucket_encryption(Bucket=bucket, ServerSideEncryptionConfiguration={"Rules": [rule]})
    told = s3.get_bucket_encryption(Bucket=bucket)["ServerSideEncryptionConfiguration"]
    assert told == {"Rules": [rule]}
    assert s3.put_object(Bucket=bucket, Key="k", Body=b"x")["ServerSideEncryption"] == "AES256"
    s3.delete_bucket_encryption(Bucket=bucket)
    assert "ServerSideEncryption" not in s3.put_object(Bucket=bucket, Key="k", Body=b"x")


def test_what_is_not_there_says_so(s3, bucket):
    assert code_of(s3.put_bucket_request_payment, Bucket=bucket,
                   RequestPaymentConfiguration={"Payer": "Requester"}) == "NotImplemented"
    assert code_of(s3.put_object, Bucket=bucket, Key="k", Body=b"",
                   ServerSideEncryption="aws:kms:dsse") == "NotImplemented"
    assert code_of(s3.create_bucket, Bucket="Bad_Name_X") in ("InvalidBucketName",)
    assert "Status" not in s3.get_bucket_versioning(Bucket=bucket)
