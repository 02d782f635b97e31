"""Events as receivers read them: AWS's with a parser of AWS, and MinIO's with minio-py."""

import concurrent.futures
import datetime
import itertools

import pytest
import urllib3
from accounts import ROOT_KEY, client, policy_of, refused, statement, user_with, verb
from aws_lambda_powertools.utilities.data_classes import S3Event
from aws_lambda_powertools.utilities.parser.models import S3Model
from hamster_process import Hamster
from minio import Minio, S3Error
from s3_model import MODEL
from waiting import LIMIT_S, wait_for
from webhook_receiver import Receiver

ARN = "arn:hamster:sqs::hook:webhook"
KEY = "day=1/a b+ü.txt"
TO_LISTEN = ["s3:ListenBucketNotification", "s3:ListBucket"]
BUCKET = "arn:aws:s3:::bkt"
EVENTS = [
    "s3:ObjectCreated:*",
    "s3:ObjectRemoved:*",
    "s3:LifecycleExpiration:*",
    "s3:ObjectTagging:*",
    "s3:ObjectAcl:Put",
    "s3:ObjectRetention:Put",
    "s3:ObjectLegalHold:Put",
]


def set_rule(s3, bucket, events, arn=ARN, **more):
    rule = {"Id": "all", "QueueArn": arn, "Events": events}
    s3.put_bucket_notification_configuration(
        Bucket=bucket, NotificationConfiguration={"QueueConfigurations": [rule]}, **more
    )


def cause_each_type(s3):
    """The answer to the first request."""
    where = {"Bucket": "bkt", "Key": KEY}
    put = s3.put_object(**where, Body=b"seven b")
    s3.put_object_tagging(**where, Tagging={"TagSet": [{"Key": "a", "Value": "b"}]})
    s3.delete_object_tagging(**where)
    s3.put_object_acl(**where, ACL="private")
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
    s3.put_object_retention(**where, Retention={"Mode": "GOVERNANCE", "RetainUntilDate": until})
    s3.put_object_legal_hold(**where, LegalHold={"Status": "OFF"})
    s3.copy_object(Bucket="bkt", Key="copy", CopySource=where)
    s3.delete_object(**where)
    s3.delete_object(**where, VersionId=put["VersionId"], BypassGovernanceRetention=True)
    form = s3.generate_presigned_post("bkt", "form")
    fields = {**form["fields"], "file": ("f", b"")}
    assert urllib3.request("POST", form["url"], fields=fields).status == 204
    parts = {"Bucket": "bkt", "Key": "old"}
    parts["UploadId"] = s3.create_multipart_upload(**parts)["UploadId"]
    part = {"PartNumber": 1, "ETag": s3.upload_part(**parts, PartNumber=1, Body=b"x")["ETag"]}
    s3.complete_multipart_upload(**parts, MultipartUpload={"Parts": [part]})
    rule = {"Status": "Enabled", "Filter": {"Prefix": "old"}, "Expiration": {"Days": 1}}
    rule["NoncurrentVersionExpiration"] = {"NoncurrentDays": 1}
    s3.put_bucket_lifecycle_configuration(Bucket="bkt", LifecycleConfiguration={"Rules": [rule]})
    return put


def test_a_parser_of_aws_reads_each_type():
    with Hamster(extra=["-lifecycle-day", "1s"]) as node, Receiver() as receiver:
        s3 = client(node, "s3")
        verb(node, "webhook", "add", "hook", receiver.url)
        s3.create_bucket(
            Bucket="bkt", ObjectLockEnabledForBucket=True, ObjectOwnership="ObjectWriter"
        )
        set_rule(s3, "bkt", EVENTS, SkipDestinationValidation=True)
        set_rule(s3, "bkt", EVENTS)
        put = cause_each_type(s3)
        wait_for("all events", lambda: len(receiver.events()) >= 13)
    tests = {request.sequence: request.json for request in receiver.taken if not request.records}
    assert [(test["Event"], test["Bucket"]) for test in tests.values()] == [("s3:TestEvent", "bkt")]
    events = sorted(receiver.events(), key=lambda request: request.sequence)
    records = [S3Model.model_validate_json(request.body).Records[0] for request in events]
    assert [record.eventName for record in records[:13]] == [
        "ObjectCreated:Put",
        "ObjectTagging:Put",
        "ObjectTagging:Delete",
        "ObjectAcl:Put",
        "ObjectRetention:Put",
        "ObjectLegalHold:Put",
        "ObjectCreated:Copy",
        "ObjectRemoved:DeleteMarkerCreated",
        "ObjectRemoved:Delete",
        "ObjectCreated:Post",
        "ObjectCreated:CompleteMultipartUpload",
        "LifecycleExpiration:DeleteMarkerCreated",
        "LifecycleExpiration:Delete",
    ]
    assert S3Event(events[0].json).object_key == KEY
    first, told = records[0], records[0].s3.object
    assert (told.size, f'"{told.eTag}"', told.versionId) == (7, put["ETag"], put["VersionId"])
    assert first.responseElements.x_amz_request_id == put["ResponseMetadata"]["RequestId"]
    assert (first.userIdentity.principalId, first.s3.configurationId) == ("root", "all")
    assert str(first.requestParameters.sourceIPAddress) == "127.0.0.1/32"
    assert records[-1].userIdentity.principalId == "s3.amazonaws.com"
    sequencers = [record.s3.object.sequencer for record in records]
    assert sequencers == sorted(set(sequencers))


def test_each_event_of_aws_is_known(root, hamster, new_bucket):
    arn, events = f"arn:hamster:sqs::{new_bucket}:webhook", MODEL["shapes"]["Event"]["enum"]
    with Receiver() as receiver:
        verb(hamster, "webhook", "add", new_bucket, receiver.url)
        set_rule(root, new_bucket, events, arn)
        with refused("NotImplemented"):
            set_rule(root, new_bucket, ["s3:Replication:*"], arn)
        rules = root.get_bucket_notification_configuration(Bucket=new_bucket)
        assert rules["QueueConfigurations"] == [{"Id": "all", "QueueArn": arn, "Events": events}]
        verb(hamster, "webhook", "remove", new_bucket, "-force")


@pytest.fixture
def listen(fresh):
    """Begins minio-py's listener on `bkt`; the future of its first events."""
    client(fresh, "s3").create_bucket(Bucket="bkt")
    pool = concurrent.futures.ThreadPoolExecutor()

    def hear(key, count):
        pair = key["AccessKeyId"], key["SecretAccessKey"]
        minio = Minio(f"127.0.0.1:{fresh.port}", *pair, secure=False, region="us-east-1")
        with minio.listen_bucket_notification("bkt") as events:
            return [event["Records"][0] for event in itertools.islice(events, count)]

    def begin(key, count):
        before = fresh.metric("hamster_s3_listeners")
        heard = pool.submit(hear, key, count)
        wait_for("a listener", lambda: fresh.metric("hamster_s3_listeners") > before)
        return heard

    yield begin
    pool.shutdown(wait=False)


def test_minio_py_listens(fresh, listen):
    s3, iam = client(fresh, "s3"), client(fresh, "iam")
    s3.put_object(Bucket="bkt", Key="before")
    heard = listen(ROOT_KEY, 2)
    may_only_listen = listen(user_with(iam, statement("Allow", TO_LISTEN)), 1)
    s3.put_object(Bucket="bkt", Key=KEY, ContentType="text/plain")
    s3.delete_object(Bucket="bkt", Key=KEY)
    made, deleted = heard.result(LIMIT_S)
    assert made["eventName"] == "s3:ObjectCreated:Put"
    assert (made["s3"]["object"]["key"], deleted["eventName"]) == (KEY, "s3:ObjectRemoved:Delete")
    assert may_only_listen.result(LIMIT_S)[0]["s3"]["object"]["key"] == KEY
    wait_for("their places", lambda: fresh.metric("hamster_s3_listeners") == 0)


def listing(effect, **conditions):
    return statement(effect, "s3:ListBucket", BUCKET, Condition=conditions)


FENCES = {
    "one prefix": [listing("Allow", StringLike={"s3:prefix": "team/*"})],
    "some folders": [
        listing("Allow", StringEquals={"s3:delimiter": "/", "s3:prefix": ["", "team/"]})
    ],
    "a denied prefix": [
        statement("Allow", "s3:List*"),
        listing("Deny", StringLike={"s3:prefix": "hr/*"}),
    ],
    "denied objects": [statement("Allow", "s3:*"), statement("Deny", "s3:*", BUCKET + "/hr/*")],
}


def test_a_listener_hears_only_of_keys_that_it_could_list(fresh, listen):
    s3, iam = client(fresh, "s3"), client(fresh, "iam")
    may_listen = statement("Allow", "s3:ListenBucketNotification")
    heard = {name: listen(user_with(iam, may_listen, *fence), 1) for name, fence in FENCES.items()}
    s3.put_object(Bucket="bkt", Key="hr/pay")
    s3.delete_object(Bucket="bkt", Key="hr/pay")
    s3.put_object(Bucket="bkt", Key="team/plan")
    for name, events in heard.items():
        assert events.result(LIMIT_S)[0]["s3"]["object"]["key"] == "team/plan", name

    key = user_with(iam, may_listen)
    pair = key["AccessKeyId"], key["SecretAccessKey"]
    deaf = Minio(f"127.0.0.1:{fresh.port}", *pair, secure=False, region="us-east-1")
    with pytest.raises(S3Error, match="s3:ListBucket"):
        next(deaf.listen_bucket_notification("bkt"))


@pytest.mark.parametrize("fenced", ["before", "meanwhile", "never"])
def test_what_a_bucket_policy_hid_stays_hidden_when_the_bucket_goes(fresh, listen, fenced):
    s3 = client(fresh, "s3")
    fence = policy_of(listing("Deny", StringLike={"s3:prefix": "hr/*"}) | {"Principal": "*"})
    s3.put_object(Bucket="bkt", Key="hr/pay")
    if fenced == "before":
        s3.put_bucket_policy(Bucket="bkt", Policy=fence)
    heard = listen(user_with(client(fresh, "iam"), statement("Allow", "s3:List*")), 1)
    if fenced == "meanwhile":
        s3.put_bucket_policy(Bucket="bkt", Policy=fence)
    s3.delete_object(Bucket="bkt", Key="hr/pay")
    s3.delete_bucket(Bucket="bkt")
    if fenced == "never":
        assert heard.result(LIMIT_S)[0]["s3"]["object"]["key"] == "hr/pay"
    else:
        assert "NoSuchBucket" in str(heard.exception(LIMIT_S))


def test_who_may_not_read_hears_no_metadata(fresh, listen):
    key = user_with(client(fresh, "iam"), statement("Allow", "s3:List*"))
    both = listen(ROOT_KEY, 1), listen(key, 1)
    client(fresh, "s3").put_object(Bucket="bkt", Key="k", Metadata={"color": "red"})
    whole, bare = (heard.result(LIMIT_S)[0]["s3"]["object"] for heard in both)
    assert whole["userMetadata"]["X-Amz-Meta-Color"] == "red"
    assert "userMetadata" not in bare


@pytest.mark.parametrize("code", ["InvalidAccessKeyId", "AccessDenied"])
def test_a_listener_ends_with_its_rights(fresh, listen, code):
    s3, iam = client(fresh, "s3"), client(fresh, "iam")
    key = user_with(iam, statement("Allow", TO_LISTEN))
    heard = listen(key, 1)
    if code == "AccessDenied":
        deny = statement("Deny", "s3:ListenBucketNotification", "arn:aws:s3:::bkt", Principal="*")
        s3.put_bucket_policy(Bucket="bkt", Policy=policy_of(deny))
    else:
        iam.delete_access_key(UserName=key["UserName"], AccessKeyId=key["AccessKeyId"])
    s3.put_object(Bucket="bkt", Key="secret")
    with pytest.raises(S3Error, match=code):
        heard.result(LIMIT_S)
