"""Parameters of URLs: what cannot change the meaning passes, and a checksum is checked."""

import base64
import hashlib
import urllib.parse
import zlib

import pytest
import urllib3
from accounts import policy_of, statement
from botocore.auth import S3SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from hamster_process import ACCESS_KEY, SECRET_KEY
from s3_model import request_of, table

DIGESTS = {
    "X-Amz-Checksum-Sha256": lambda body: hashlib.sha256(body).digest(),
    "x-amz-checksum-crc32": lambda body: zlib.crc32(body).to_bytes(4, "big"),
    "Content-MD5": lambda body: hashlib.md5(body).digest(),
}


@pytest.fixture
def by_url(hamster, root, new_bucket):
    def request(method, query, body=None):
        url = f"{hamster.endpoint}/{new_bucket}/k?{urllib.parse.urlencode(query)}"
        signed = AWSRequest(method, url)
        S3SigV4QueryAuth(Credentials(ACCESS_KEY, SECRET_KEY), "s3", "us-east-1").add_auth(signed)
        return urllib3.request(method, signed.url, body=body)

    return request


def checksum(name, body):
    return {name: base64.b64encode(DIGESTS[name](body)).decode()}


def test_unknown_parameters_pass_only_in_reads(hamster, root, new_bucket, by_url):
    root.delete_public_access_block(Bucket=new_bucket)
    public = statement("Allow", "s3:*Object", f"arn:aws:s3:::{new_bucket}/*", Principal="*")
    root.put_bucket_policy(Bucket=new_bucket, Policy=policy_of(public))

    def statuses(query):
        url = f"{hamster.endpoint}/{new_bucket}/k?{query}"
        return [urllib3.request(method, url).status for method in ("GET", "HEAD", "PUT", "DELETE")]

    assert by_url("PUT", {"response-content-type": "image/png"}, b"x").status == 200
    for query in "1418795063", "v=", "v=1", "session=7":
        assert statuses(query) == [200, 200, 501, 501], query
    assert statuses("torrent") == [501] * 4
    assert statuses("response-content-type=a/b") == [400, 400, 200, 204]


def test_no_missing_operation_is_taken_for_a_read(by_url):
    for name, answer in table().items():
        query = request_of(name)[2]
        if answer == "refused" and query:
            assert by_url("GET", query).status == 501, name


@pytest.mark.parametrize("name", DIGESTS)
def test_a_checksum_in_the_url_is_checked(by_url, root, new_bucket, name):
    upload = root.create_multipart_upload(Bucket=new_bucket, Key="k")["UploadId"]
    for more in {}, {"uploadId": upload, "partNumber": 1}:
        query = checksum(name, b"meant") | more
        assert by_url("PUT", query, b"meant").status == 200
        assert b"BadDigest" in by_url("PUT", query, b"other").data
    assert by_url("GET", {}).data == b"meant"


def test_the_checksum_that_sdks_add_without_a_body_is_not(by_url):
    assert by_url("PUT", checksum("x-amz-checksum-crc32", b""), b"x").status == 200
    empty = checksum("X-Amz-Checksum-Sha256", b"")
    assert by_url("PUT", empty | {"x-amz-sdk-checksum-algorithm": "SHA256"}, b"x").status == 200
    assert b"BadDigest" in by_url("PUT", empty, b"x").data
