import io
from datetime import timedelta
from urllib.parse import urlsplit

import urllib3
from hamster_process import ACCESS_KEY, SECRET_KEY
from minio import Minio
from minio.commonconfig import CopySource
from minio.datatypes import PostPolicy
from minio.deleteobjects import DeleteObject
from minio.time import utcnow
from shrinking import shrinking


def content(client, bucket, key):
    answer = client.get_object(bucket, key)
    try:
        return answer.read()
    finally:
        answer.close()
        answer.release_conn()


def test_whole_job(endpoint, new_bucket):
    client = Minio(urlsplit(endpoint).netloc, ACCESS_KEY, SECRET_KEY, secure=False)
    client.make_bucket(new_bucket)
    assert client.bucket_exists(new_bucket)
    small, large, signed = shrinking(1000), shrinking(50 << 20), shrinking(100_000)
    client.put_object(new_bucket, "small", io.BytesIO(small), len(small))
    client.put_object(new_bucket, "large", io.BytesIO(large), len(large))
    client.put_object(new_bucket, "stream", io.BytesIO(large), -1, part_size=10 << 20)
    client.copy_object(new_bucket, "copy", CopySource(new_bucket, "large"))
    answer = urllib3.request("PUT", client.presigned_put_object(new_bucket, "signed"), body=signed)
    assert answer.status == 200, answer.data
    want = {"copy": large, "large": large, "signed": signed, "small": small, "stream": large}
    assert [o.object_name for o in client.list_objects(new_bucket)] == list(want)
    for key, data in want.items():
        assert content(client, new_bucket, key) == data
        assert urllib3.request("GET", client.presigned_get_object(new_bucket, key)).data == data
    client.remove_object(new_bucket, "copy")
    rest = [DeleteObject(key) for key in want if key != "copy"]
    assert list(client.remove_objects(new_bucket, rest)) == []
    client.remove_bucket(new_bucket)


def test_form(hamster, new_bucket):
    client = Minio(f"localhost:{hamster.port}", ACCESS_KEY, SECRET_KEY, secure=False)
    client.make_bucket(new_bucket)
    policy = PostPolicy(new_bucket, utcnow() + timedelta(minutes=1))
    policy.add_equals_condition("key", "form")
    policy.add_equals_condition("x-amz-storage-class", "STANDARD_IA")
    fields = client.presigned_post_policy(policy)
    answer = urllib3.request(
        "POST",
        f"http://localhost:{hamster.port}/{new_bucket}",
        fields={
            **fields,
            "key": "form",
            "x-amz-storage-class": "STANDARD_IA",
            "file": ("f.txt", b"form data"),
        },
    )
    assert answer.status == 204, answer.data
    assert content(client, new_bucket, "form") == b"form data"
    assert [o.storage_class for o in client.list_objects(new_bucket)] == ["STANDARD_IA"]
