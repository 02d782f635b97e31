"""Lifecycle rules as clients set them, read them back and delete them. java/Lifecycle.java does the
same with the SDK for Java."""

import copy
import datetime
import json

import boto3
import pytest
from aws_cli import AWS
from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY

RULES = [
    {
        "ID": "Old versions",
        "Filter": {},
        "Status": "Enabled",
        "Expiration": {"ExpiredObjectDeleteMarker": True},
        "NoncurrentVersionExpiration": {"NoncurrentDays": 30, "NewerNoncurrentVersions": 3},
        "AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 2},
    },
    {
        "ID": "Temporary files",
        "Filter": {"Prefix": "tmp/"},
        "Status": "Enabled",
        "Expiration": {"Days": 7},
    },
    {
        "ID": "Drafts",
        "Filter": {"Tag": {"Key": "kind", "Value": "scratch & draft"}},
        "Status": "Disabled",
        "Expiration": {"Days": 90},
    },
    {
        "ID": "Huge",
        "Filter": {"ObjectSizeGreaterThan": 5 << 30},
        "Status": "Enabled",
        "Expiration": {"Date": "2099-01-01T00:00:00.000Z"},
    },
    {
        "ID": "Small drafts",
        "Filter": {
            "And": {
                "Prefix": "documents/",
                "Tags": [{"Key": "kind", "Value": "draft"}, {"Key": "team", "Value": ""}],
                "ObjectSizeGreaterThan": 0,
                "ObjectSizeLessThan": 1 << 20,
            }
        },
        "Status": "Enabled",
        "Expiration": {"Days": 365},
    },
]
# Files from before there were filters have such rules.
OLD_FORM = {"ID": "Logs", "Prefix": "logs/", "Status": "Enabled", "Expiration": {"Days": 30}}
REFUSED = {
    "ID": "Uploads have no tags",
    "Filter": {"Tag": {"Key": "kind", "Value": "draft"}},
    "Status": "Enabled",
    "AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 1},
}


@pytest.mark.full
def test_aws_cli(run, new_bucket, tmp_path):
    def lifecycle(verb, *args, **options):
        return run(AWS, "s3api", verb, "--bucket", new_bucket, *args, **options)

    def put(*rules, **options):
        (tmp_path / "rules.json").write_text(json.dumps({"Rules": rules}, indent=4))
        file = ["--lifecycle-configuration", "file://rules.json"]
        return lifecycle("put-bucket-lifecycle-configuration", *file, **options)

    def get(**options):
        return lifecycle("get-bucket-lifecycle-configuration", **options)

    run(AWS, "s3", "mb", f"s3://{new_bucket}")
    put(OLD_FORM)
    assert json.loads(get())["Rules"] == [OLD_FORM]
    put(*RULES)
    assert json.loads(get())["Rules"] == RULES
    code, text = put(REFUSED, ok=False)
    assert code != 0 and "InvalidRequest" in text
    assert json.loads(get())["Rules"] == RULES
    lifecycle("delete-bucket-lifecycle")
    code, text = get(ok=False)
    assert code != 0 and "NoSuchLifecycleConfiguration" in text


def test_boto3(hamster, new_bucket):
    s3 = boto3.client(
        "s3",
        endpoint_url=hamster.endpoint,
        region_name="us-east-1",
        aws_access_key_id=ACCESS_KEY,
        aws_secret_access_key=SECRET_KEY,
    )

    def put(*rules):
        s3.put_bucket_lifecycle_configuration(
            Bucket=new_bucket, LifecycleConfiguration={"Rules": rules}
        )

    def get():
        return s3.get_bucket_lifecycle_configuration(Bucket=new_bucket)["Rules"]

    s3.create_bucket(Bucket=new_bucket)
    rules = copy.deepcopy(RULES)
    rules[3]["Expiration"]["Date"] = datetime.datetime(2099, 1, 1, tzinfo=datetime.UTC)
    put(*rules)
    assert get() == rules
    with pytest.raises(ClientError, match="InvalidRequest"):
        put(REFUSED)
    assert get() == rules
    s3.delete_bucket_lifecycle(Bucket=new_bucket)
    with pytest.raises(ClientError, match="NoSuchLifecycleConfiguration"):
        get()
