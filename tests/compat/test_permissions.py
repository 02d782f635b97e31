"""Each operation needs the permissions that AWS asks for: no fewer, and no more."""

import botocore
import pytest
import urllib3
from accounts import client, policy_of, refused, statement

ALL = statement("Allow", "s3:*")


@pytest.fixture
def where(root, new_bucket):
    """Of an object that exists."""
    root.put_object(Bucket=new_bucket, Key="key", Body=b"precious")
    return {"Bucket": new_bucket, "Key": "key"}


@pytest.mark.parametrize("denied", ["s3:DeleteObject", "s3:DeleteObjectVersion"])
def test_either_deny_keeps_an_object_without_versions(root, user_that, where, denied):
    s3 = user_that(ALL, statement("Deny", denied))
    for version in ({}, {"VersionId": "null"}):
        with refused():
            s3.delete_object(**where, **version)
        many = {"Objects": [{"Key": "key", **version}]}
        answer = s3.delete_objects(Bucket=where["Bucket"], Delete=many)
        assert [error["Code"] for error in answer["Errors"]] == ["AccessDenied"]
    root.head_object(**where)


def test_a_deny_of_versions_allows_a_delete_marker(root, user_that, where):
    root.put_bucket_versioning(
        Bucket=where["Bucket"], VersioningConfiguration={"Status": "Enabled"}
    )
    s3 = user_that(ALL, statement("Deny", "s3:DeleteObjectVersion"))
    assert s3.delete_object(**where)["DeleteMarker"]


@pytest.mark.parametrize(
    ("denied", "operation"),
    [
        ("s3:GetObject", "get_object"),
        ("s3:GetObjectTagging", "get_object_tagging"),
        ("s3:DeleteObjectTagging", "delete_object_tagging"),
        ("s3:GetObjectAcl", "get_object_acl"),
    ],
)
def test_the_version_null_does_not_pass_a_deny(user_that, where, denied, operation):
    with refused():
        getattr(user_that(ALL, statement("Deny", denied)), operation)(**where, VersionId="null")


def test_comparing_an_etag_is_reading(root, user_that, where):
    etag = root.head_object(**where)["ETag"]
    s3 = user_that(statement("Allow", ["s3:PutObject", "s3:DeleteObject"]))
    for call in (s3.put_object, s3.delete_object):
        with refused():
            call(**where, IfMatch=etag)
    s3.delete_object(**where, IfMatch="*")


@pytest.mark.parametrize("denied", ["s3:GetObjectTagging", "s3:PutObjectTagging"])
def test_a_copy_reads_and_writes_the_tags_of_its_source(root, user_that, where, denied):
    s3 = user_that(ALL, statement("Deny", denied))
    copy = {"Bucket": where["Bucket"], "Key": "copy", "CopySource": where}
    s3.copy_object(**copy)
    root.put_object(**where, Tagging="class=public")
    with refused():
        s3.copy_object(**copy)
    s3.copy_object(**copy, TaggingDirective="REPLACE")
    assert root.get_object_tagging(Bucket=where["Bucket"], Key="copy")["TagSet"] == []


def test_a_write_grant_spares_what_is_somebody_elses(hamster, root, user_that, where):
    bucket = where["Bucket"]
    root.delete_public_access_block(Bucket=bucket)
    root.delete_bucket_ownership_controls(Bucket=bucket)
    root.put_bucket_acl(Bucket=bucket, ACL="public-read-write")
    guest, nobody = user_that(), client(hamster, "s3", signature_version=botocore.UNSIGNED)
    for call in (nobody.delete_object, nobody.put_object, guest.create_multipart_upload):
        with refused():
            call(**where)
    for call in (nobody.put_object, nobody.put_object, nobody.delete_object):
        call(Bucket=bucket, Key="own")

    new = {"Bucket": bucket, "Key": "new"}
    theirs, own = (s3.create_multipart_upload(**new)["UploadId"] for s3 in (root, guest))
    for call, more in ((guest.upload_part, {"PartNumber": 1}), (guest.abort_multipart_upload, {})):
        with refused():
            call(**new, UploadId=theirs, **more)
        call(**new, UploadId=own, **more)


def test_a_deny_of_a_named_key_counts(root, user_that, where, kms_key):
    named = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "alias/" + kms_key}
    root.put_object(**where, Body=b"x", **named)
    upload = {"UploadId": root.create_multipart_upload(**where, **named)["UploadId"]}
    other = {"Bucket": where["Bucket"], "Key": "other"}

    def reads(s3):
        yield lambda: s3.get_object(**where)
        yield lambda: s3.copy_object(**other, CopySource=where)
        yield lambda: s3.upload_part(**where, **upload, PartNumber=1)

    def writes(s3):
        yield lambda: s3.put_object(**other, **named)
        yield lambda: s3.create_multipart_upload(**other, **named)
        yield lambda: s3.upload_part(**where, **upload, PartNumber=1)

    for action, uses in (("kms:Decrypt", reads), ("kms:GenerateDataKey", writes)):
        for use in uses(
            user_that(ALL, statement("Deny", action, f"arn:aws:kms:eu-west-1:1:alias/{kms_key}"))
        ):
            with refused():
                use()
    through_s3 = {"StringNotLike": {"kms:ViaService": "s3.*.amazonaws.com"}}
    s3 = user_that(
        ALL,
        statement("Deny", "kms:*", "arn:aws:kms:*:*:key/another"),
        statement("Deny", "kms:*", Condition=through_s3),
    )
    for use in (*reads(s3), *writes(s3)):
        use()
    never = user_that(ALL, statement("Deny", "kms:*"))
    never.head_object(**where)
    never.put_object(**other, ServerSideEncryption="AES256")


@pytest.mark.parametrize("acl", ["private", "bucket-owner-full-control"])
def test_an_acl_that_shares_nothing_needs_no_permission(root, user_that, where, acl):
    s3 = user_that(statement("Allow", ["s3:PutObject", "s3:GetObject"]))
    s3.put_object(**where, ACL=acl, Tagging="")
    s3.copy_object(Bucket=where["Bucket"], Key="copy", CopySource=where, ACL=acl)
    s3.create_multipart_upload(**where, ACL=acl)
    root.delete_public_access_block(Bucket=where["Bucket"])
    root.delete_bucket_ownership_controls(Bucket=where["Bucket"])
    with refused():
        s3.put_object(**where, ACL="public-read")


def test_bypassing_needs_no_permission_where_nothing_is_locked(user_that, where):
    s3 = user_that(statement("Allow", "s3:DeleteObject*"))
    s3.delete_object(**where, VersionId="null", BypassGovernanceRetention=True)


def test_a_key_is_called_missing_where_one_may_list(root, user_that, new_bucket):
    own = {"StringLike": {"s3:prefix": "own/*"}}
    s3 = user_that(
        statement("Allow", ["s3:GetObject", "s3:PutObject"]),
        statement("Allow", "s3:ListBucket", Condition=own),
    )
    for key, answer in (("own/none", "NoSuchKey"), ("other/none", "AccessDenied")):
        with refused(answer):
            s3.get_object(Bucket=new_bucket, Key=key)
        with refused(answer):
            s3.copy_object(Bucket=new_bucket, Key="own/copy", CopySource=f"{new_bucket}/{key}")


def test_tags_of_a_new_bucket_need_a_permission(user_that, new_bucket):
    s3 = user_that(statement("Allow", "s3:CreateBucket"))
    with refused():
        tags = [{"Key": "team", "Value": "red"}]
        s3.create_bucket(Bucket=new_bucket, CreateBucketConfiguration={"Tags": tags})
    s3.create_bucket(Bucket=new_bucket)


def test_without_a_signature_no_upload_begins_and_nothing_is_copied(hamster, root, where):
    bucket = where["Bucket"]
    root.delete_public_access_block(Bucket=bucket)
    everybody = statement("Allow", "s3:*Object", f"arn:aws:s3:::{bucket}/*", Principal="*")
    root.put_bucket_policy(Bucket=bucket, Policy=policy_of(everybody))
    nobody = client(hamster, "s3", signature_version=botocore.UNSIGNED)
    nobody.put_object(**where)
    with refused():
        nobody.create_multipart_upload(**where)
    with refused():
        nobody.copy_object(Bucket=bucket, Key="copy", CopySource=where)


@pytest.mark.parametrize("ownership", ["BucketOwnerEnforced", "ObjectWriter"])
def test_full_control_for_the_owner_needs_no_acl_permission(root, new_bucket, user_that, ownership):
    rules = {"Rules": [{"ObjectOwnership": ownership}]}
    root.put_bucket_ownership_controls(Bucket=new_bucket, OwnershipControls=rules)
    owner = f'id="{root.get_bucket_acl(Bucket=new_bucket)["Owner"]["ID"]}"'
    user = user_that(statement("Allow", ["s3:PutObject", "s3:GetObject"]))
    at = {"Bucket": new_bucket, "Key": "k"}
    root.put_object(Bucket=new_bucket, Key="source")
    signers = 'uri="http://acs.amazonaws.com/groups/global/AuthenticatedUsers"'
    for write, more in (
        (user.put_object, {}),
        (user.copy_object, {"CopySource": f"{new_bucket}/source"}),
        (user.create_multipart_upload, {}),
    ):
        write(**at, **more, GrantFullControl=owner)
        for wider in (
            {"GrantFullControl": f"{owner}, {signers}"},
            {"GrantFullControl": "id=" + "1" * 32},
            {"GrantFullControl": owner, "GrantRead": owner},
        ):
            with refused():
                write(**at, **more, **wider)
    grant = {"x-amz-grant-full-control": owner}
    form = user.generate_presigned_post(new_bucket, "k", dict(grant), [grant])
    fields = form["fields"] | {"file": ("f", b"x")}
    assert urllib3.request("POST", form["url"], fields=fields).status == 204
    [given] = root.get_object_acl(**at)["Grants"]
    assert given["Permission"] == "FULL_CONTROL" and given["Grantee"]["ID"] in owner
