"""Saving a dialog unchanged changes nothing, and editing one field changes only that. A dialog
that was opened before that edit notices it. What is stored comes from the APIs, with values that a
form rounds or has no field for."""

import contextlib
import json
from collections.abc import Callable
from dataclasses import dataclass

import boto3
import pytest
from access_steps import allowing, fill, submit, user_with
from botocore.config import Config
from console_client import Console
from console_page import ConsolePage
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster, wait_for
from paired_sites import client_at, pair_sites, site_call, versioned_bucket
from playwright.sync_api import expect
from ports import free_port
from stand_ins import certificate

HUGE = 2**53 + 1  # JavaScript rounds it
NOBODY = f"https://127.0.0.1:{free_port()}"


@dataclass
class Form:
    place: str
    opener: str | tuple  # a button, or a menu and its item
    read: Callable
    edit: dict  # by labels; True and False tick and untick
    change: tuple  # a piece of the stored JSON, before and after
    question: str = ""  # the button of a question that follows the edit
    save: str = "Save"
    unchanged: str = ""  # the button to press without an edit, if `save` is disabled then


def fill_in(console, form, edit):
    if isinstance(form.opener, str):
        console.button(form.opener).click()
    else:
        console.choose(*form.opener)
    console.dialog.evaluate("d => d.querySelectorAll('details').forEach(e => e.open = true)")
    for label, value in edit.items():
        if isinstance(value, bool):
            console.dialog.get_by_label(label).set_checked(value)
        else:
            fill(console.dialog, {label: value})


def check(console, late, form):
    """`late` is the console of somebody who makes the same edit, and saves it afterwards."""

    def stored():
        return json.dumps(form.read(), default=str)

    def save(edit):
        fill_in(console, form, edit)
        console.button(form.save if edit else form.unchanged or form.save).click()
        if form.question and (edit or form.question == "Close"):
            console.button(form.question).click()
        expect(console.page.get_by_role("dialog")).to_have_count(0)

    before = stored()
    assert before.count(form.change[0]) == 1, before
    console.go(form.place)
    save({})
    assert stored() == before
    late.go(form.place)
    fill_in(late, form, form.edit)
    save(form.edit)
    assert stored() == before.replace(*form.change)
    late.button(form.save).click()
    expect(late.dialog).to_contain_text("Somebody else has changed")


def of_bucket(s3, bucket, setting, tab, *rest, **stored):
    s3.create_bucket(Bucket=bucket, ObjectLockEnabledForBucket=True)
    getattr(s3, f"put_{setting}")(Bucket=bucket, **stored)

    def read():
        return getattr(s3, f"get_{setting}")(Bucket=bucket) | {"ResponseMetadata": None}

    return Form(f"buckets/{bucket}/settings/{tab}", rest[0], read, *rest[1:])


def getter(root, route, *fields):
    def read():
        answer = root.send("GET", f"api/v1/{route}").ok()
        return {name: answer[name] for name in fields or answer}

    return read


EDIT_RULE = ("Actions for theirs", "Edit")
RENAME = ({"Name of the rule": "mine"}, ("theirs", "mine"))


def lifecycle(s3, **_):
    sizes = {"ObjectSizeGreaterThan": 1_000_001, "ObjectSizeLessThan": HUGE}
    rule = {
        "ID": "theirs",
        "Status": "Enabled",
        "Filter": {"And": {"Prefix": "old/", "Tags": [{"Key": "a b", "Value": ""}], **sizes}},
        "Expiration": {"Date": "2090-01-01T00:00:00Z"},
    }
    edit = {"Paths that begin with": "new/"}, ("old/", "new/"), "Apply rule"
    return of_bucket(
        s3,
        "sizes",
        "bucket_lifecycle_configuration",
        "lifecycle",
        EDIT_RULE,
        *edit,
        LifecycleConfiguration={"Rules": [rule]},
    )


def old_lifecycle(s3, **_):
    rule = {"Status": "Enabled", "Expiration": {"ExpiredObjectDeleteMarker": False}}
    rules = [rule | {"ID": "theirs", "Prefix": " a\nb"}, rule | {"ID": "other", "Prefix": "c"}]
    return of_bucket(
        s3,
        "older",
        "bucket_lifecycle_configuration",
        "lifecycle",
        EDIT_RULE,
        *RENAME,
        LifecycleConfiguration={"Rules": rules},
    )


def cors(s3, **_):
    rule = {"ID": "theirs", "AllowedMethods": ["PUT", "GET"], "MaxAgeSeconds": 0}
    rule |= {"AllowedOrigins": ["https://a.test, *", "https://b.test"], "ExposeHeaders": ["a,b"]}
    edit = {"Sites": "https://a.test, *\nhttps://c.test"}, ("b.test", "c.test")
    return of_bucket(
        s3, "cors", "bucket_cors", "cors", EDIT_RULE, *edit, CORSConfiguration={"CORSRules": [rule]}
    )


def website(s3, root, **_):
    rule = {"Condition": {"KeyPrefixEquals": "a/"}, "Redirect": {"ReplaceKeyPrefixWith": ""}}
    pages = {"IndexDocument": {"Suffix": "theirs"}, "ErrorDocument": {"Key": " a\nb"}}
    form = of_bucket(
        s3,
        "website",
        "bucket_website",
        "website",
        "Change: Website",
        {"Index page": "mine"},
        RENAME[1],
        WebsiteConfiguration=pages | {"RoutingRules": [rule]},
    )
    root.call("v1/publish", bucket="website", do="on").ok()
    return form


def compression(s3, root, **_):
    s3.create_bucket(Bucket="packed")
    root.call("v1/compression/set", bucket="packed", mode="off").ok()
    return Form(
        "buckets/packed/settings",
        "Change: Compression",
        lambda: root.call("v1/compression", bucket="packed").ok(),
        {"Follow the cluster": True},
        ('follows_cluster": false', 'follows_cluster": true'),
    )


def expected_write(s3, root, **_):
    s3.create_bucket(Bucket="nightly")
    root.call("v1/buckets/expect", bucket="nightly", every_seconds=26 * 3600 + 60).ok()
    return Form(
        "buckets/nightly/settings",
        "Change: Expected write",
        lambda: root.call("v1/buckets", bucket="nightly").ok(),
        {"Longest time without a write": "1500"},
        ('expected_write_seconds": 93660', 'expected_write_seconds": 90000'),
    )


def notifications(s3, root, **_):
    root.call("v1/webhooks/add", name="told", url=NOBODY).ok()
    filters = [{"Name": "Suffix", "Value": " .jpg"}, {"Name": "Prefix", "Value": ""}]
    rule = {"Id": "theirs", "TopicArn": "arn:minio:sqs::told:webhook"}
    rule |= {"Events": ["s3:ObjectCreated:Copy"], "Filter": {"Key": {"FilterRules": filters}}}
    return of_bucket(
        s3,
        "events",
        "bucket_notification_configuration",
        "notifications",
        EDIT_RULE,
        *RENAME,
        NotificationConfiguration={"TopicConfigurations": [rule]},
        SkipDestinationValidation=True,
    )


def encryption(s3, root, **_):
    root.call("v1/master-keys/create", name="legal").ok()
    rule = {
        "ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms"},
        "BucketKeyEnabled": True,
    }
    edit = {"A named key": True, "Name of the key": "legal"}
    change = '"aws:kms"', '"aws:kms", "KMSMasterKeyID": "legal"'
    return of_bucket(
        s3,
        "sealed",
        "bucket_encryption",
        "protection",
        "Change: Encryption",
        edit,
        change,
        ServerSideEncryptionConfiguration={"Rules": [rule]},
    )


def no_encryption(s3, **_):
    s3.create_bucket(Bucket="plain")
    return Form(
        "buckets/plain/settings/protection",
        "Change: Encryption",
        lambda: s3.put_object(Bucket="plain", Key="a").get("ServerSideEncryption"),
        {"The key of the cluster": True},
        ("null", '"AES256"'),
    )


def retention(s3, **_):
    rule = {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 365}}
    edit = {"Governance": True}, ("COMPLIANCE", "GOVERNANCE")
    return of_bucket(
        s3,
        "locked",
        "object_lock_configuration",
        "protection",
        "Change: Default retention",
        *edit,
        ObjectLockConfiguration={"ObjectLockEnabled": "Enabled", "Rule": rule},
    )


def acls(s3, **_):
    edit = {"writers can hand": True}, ("ObjectWriter", "BucketOwnerPreferred")
    return of_bucket(
        s3,
        "acls",
        "bucket_ownership_controls",
        "access",
        "Change: ACLs",
        *edit,
        OwnershipControls={"Rules": [{"ObjectOwnership": "ObjectWriter"}]},
    )


def block(s3, **_):
    edit = {"Refuse public ACLs": True}, ('BlockPublicAcls": false', 'BlockPublicAcls": true')
    return of_bucket(
        s3,
        "block",
        "public_access_block",
        "access",
        "Change: Block of public access",
        *edit,
        PublicAccessBlockConfiguration={"IgnorePublicAcls": True},
    )


def tags(s3, **_):
    stored = [{"Key": "a", "Value": "theirs"}, {"Key": "z é", "Value": " 1 "}]
    return of_bucket(
        s3,
        "tags",
        "bucket_tagging",
        "",
        "Change: Tags",
        {"Value 1": "mine"},
        RENAME[1],
        Tagging={"TagSet": stored},
    )


def limits(root):
    """Without the limit of the metadata, which follows from the others."""
    names = "name", "bytes", "objects", "requests_per_second", "bytes_per_second"
    return [{name: one[name] for name in names} for one in root.call("v1/quotas").ok()["quotas"]]


def bucket_quota(s3, root, **_):
    s3.create_bucket(Bucket="quota")
    root.call("v1/quotas/set", of="bucket", name="quota", bytes=HUGE, objects=777).ok()
    return Form(
        "buckets/quota/settings",
        "Change: Quota",
        lambda: limits(root),
        {"File limit": "778"},
        ("777", "778"),
    )


def user_quota(root, **_):
    user_with(root, "una")
    root.call("v1/quotas/set", of="user", name="una", bytes=HUGE, requests_per_second=555).ok()
    return Form(
        "access/users/una",
        "Set limits",
        lambda: limits(root),
        {"Requests per second": "556"},
        ("555", "556"),
    )


def quota_in_usage(s3, root, **_):
    s3.create_bucket(Bucket="listed")
    root.call("v1/quotas/set", of="bucket", name="listed", objects=888).ok()
    return Form(
        "health/usage",
        "Quota of listed",
        lambda: limits(root),
        {"Objects": "889"},
        ("888", "889"),
        unchanged="Cancel",
    )


def key_name(root, **_):
    key, _ = user_with(root, "kim")
    root.call("v1/keys/rename", access_key_id=key, key_name="theirs").ok()
    return Form(
        "access/users/kim",
        (f"Actions for {key}", "Rename"),
        lambda: [one["key_name"] for one in root.call("v1/keys", user="kim").ok()["keys"]],
        {"Name": "mine"},
        RENAME[1],
    )


def replicas(s3, root, **_):
    s3.create_bucket(Bucket="copies", ObjectLockEnabledForBucket=True)
    user_with(root, "sender")
    root.call("v1/replication/accept", bucket="copies", user="sender", unlocks=True).ok()
    return Form(
        "buckets/copies/settings/replication",
        "Change",
        lambda: root.call("bucket", bucket="copies").ok()["replicas"],
        {"Also lift locks that are lifted there": False},
        ("true", "false"),
    )


def policy(root, **_):
    text = allowing("s3:GetObject", resource="arn:aws:s3:::theirs/*")
    root.call("v1/policies/put", name="terse", document=text).ok()
    return Form(
        "access/policies/terse",
        "Edit",
        getter(root, "policies"),
        {"Policy": text.replace("theirs", "mine")},
        RENAME[1],
    )


def role(root, iam, **_):
    user_with(root, "rob")
    user = {"AWS": "arn:aws:iam::000000000000:user/rob"}
    trust = {
        "Statement": {"Sid": "A", "Effect": "Allow", "Action": "sts:AssumeRole", "Principal": user}
    }
    iam.create_role(
        RoleName="odd",
        AssumeRolePolicyDocument=json.dumps(trust),
        MaxSessionDuration=3601,
        Description="theirs",
    )
    return Form(
        "access/roles/odd",
        "Edit",
        lambda: iam.get_role(RoleName="odd")["Role"],
        {"Description": "mine"},
        RENAME[1],
    )


def provider(root, name):
    client = {
        "client_id": "c",
        "client_secret": "hush",
        "roles": ["b", "a"],
        "scopes": f"openid {name}-s",
    }
    root.call(
        "v1/providers/put", name=f"{NOBODY}/{name}", audiences=["a b", f"{name}-a"], **client
    ).ok()
    return f"access/providers/{NOBODY.removeprefix('https://')}/{name}"


def provider_tokens(root, **_):
    return Form(
        provider(root, "one"),
        "Edit",
        getter(root, "providers"),
        {"Audiences": "a b\nmine"},
        ("one-a", "mine"),
    )


def provider_client(root, **_):
    return Form(
        provider(root, "two"),
        ("Change single sign-on", "Edit"),
        getter(root, "providers"),
        {"Scopes": "openid mine"},
        ("two-s", "mine"),
    )


def webhook(root, ca, **_):
    secrets = {"token": "hush", "make_signing_secret": True, "ca": ca, "allowed_buckets": ["a-*"]}
    root.call(
        "v1/webhooks/add", name="hook", url=f"{NOBODY}/a?b=c", dialect="minio", **secrets
    ).ok()
    return Form(
        "webhooks/hook",
        "Change",
        lambda: getter(root, "webhooks")()["webhooks"][0],
        {"Remove the token": True},
        ('has_token": true', 'has_token": false'),
    )


def remote(root, store, **_):
    root.call("v1/remotes/add", name="far", bytes_per_second=HUGE, **store).ok()
    return Form(
        "replication",
        ("Actions for far", "Change"),
        getter(root, "remotes"),
        {"Region": "us-east-1"},
        ('region": ""', 'region": "us-east-1"'),
    )


def audit_export(root, store, **_):
    root.call("v1/audit/export/set", bucket="audit", retain="1y", mode="GOVERNANCE", **store).ok()
    read = getter(root, "audit/export", "url", "prefix", "has_ca", "retain", "mode", "public_key")
    return Form(
        "audit/retention",
        "Change",
        read,
        {"Lock each file for": "2y"},
        ('"1y"', '"2y"'),
        "Close",
        "Test and save",
    )


def audit_limits(root, **_):
    root.call("v1/settings/set", name="feed-size", value="99000000001").ok()
    root.call("v1/settings/set", name="feed-age", value="444d").ok()
    return Form(
        "audit/retention",
        "Change: Limits of the log",
        getter(root, "settings"),
        {"Days": "445"},
        ("444d", "445d"),
    )


def cors_origins(root, **_):
    root.call("v1/settings/set", name="cors-origins", value="https://a.test,http://*:80").ok()
    edit = {"Sites": "https://b.test\nhttp://*:80"}
    read = getter(root, "settings")
    return Form("access/settings", "Choose sites", read, edit, ("a.test", "b.test"))


FORMS = [
    *(lifecycle, old_lifecycle, cors, notifications, encryption, no_encryption, retention, acls),
    *(block, tags, bucket_quota, user_quota, replicas, policy, role, provider_tokens),
    *(provider_client, webhook, remote, audit_export, audit_limits, cors_origins),
    *(website, compression, expected_write, quota_in_usage, key_name),
]


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    """The way to another store, which needs its CA."""
    ca, key = certificate(tmp_path_factory.mktemp("store"), "localhost")
    with contextlib.closing(Hamster(extra=["-tls-cert", str(ca), "-tls-key", str(key)])) as node:
        node.start(wait=False)
        wait_for(node.log, lambda: " ready: " in node.log())
        url = f"https://localhost:{node.port}"
        there = boto3.Session(ACCESS_KEY, SECRET_KEY, region_name="us-east-1").client(
            "s3", endpoint_url=url, verify=str(ca), config=Config(proxies={})
        )
        there.create_bucket(Bucket="audit", ObjectLockEnabledForBucket=True)
        keys = {"access_key_id": ACCESS_KEY, "secret_access_key": SECRET_KEY}
        yield {"url": url, "ca": ca.read_text(), **keys}


@pytest.fixture(scope="module")
def signed_in(hamster, browser):
    with contextlib.closing(ConsolePage(browser, hamster.admin)) as console:
        yield console.sign_in()


@pytest.fixture(scope="module")
def late(hamster, browser):
    with contextlib.closing(ConsolePage(browser, hamster.admin)) as console:
        yield console.sign_in()


@pytest.mark.parametrize("prepare", FORMS)
def test_only_what_was_edited_changes(prepare, hamster, s3, root, store, signed_in, late):
    for console in signed_in, late:
        console.go("nowhere")
        expect(console.title).to_have_text("Page not found")
    iam = client_at(hamster, service="iam")
    check(signed_in, late, prepare(s3=s3, root=root, iam=iam, store=store, ca=store["ca"]))


def test_an_import_is_repeated_with_its_choices(root, store, signed_in):
    job = root.call("v1/imports/begin", dry_run=True, mirror=True, unmarked=True, **store).ok()
    signed_in.go(f"import?again={job['number']}")
    expect(
        signed_in.page.get_by_label("Earlier imports that recorded no source are from this source")
    ).to_be_checked()


def test_the_dialogs_of_sites(fresh, second, open_console):
    versioned_bucket(client_at(fresh), "photos")
    pair_sites(fresh, second)
    site_call(fresh, "set", bytes_per_second=HUGE)
    way = getter(Console(fresh.admin).sign_in(), "site", "peer_url", "bytes_per_second")
    form = Form(
        "sites",
        ("More actions", "Change the address or limit"),
        way,
        {"Limit per second": ""},
        (str(HUGE), "0"),
    )
    check(open_console(fresh.admin).sign_in(), open_console(fresh.admin).sign_in(), form)

    wait_for("the bucket follows", lambda: client_at(second).list_buckets()["Buckets"])
    site_call(second, "allow", bucket="photos", unlocks=True)
    far = open_console(second.admin).sign_in(at="sites")
    far.button("Add an exception").click()
    fill(far.dialog, {"Bucket": "photos"})
    far.dialog.get_by_role("checkbox").last.check()
    submit(far, "Save")
    (allowed,) = getter(Console(second.admin).sign_in(), "site/allowances")()["buckets"]
    assert allowed["unlocks"] and allowed["deletes"] and not allowed["tags"]
