"""What a declaration has granted ends when its line goes, and nothing else does."""

import json
from contextlib import closing

import pytest
import yaml
from declared_keys import keys, signs_in, works
from declaring import SECRET, anonymous, applied, as_key, refused, saved, user_with_key
from earlier_releases import binary_of
from hamster_process import Hamster
from minio_admin import OTHER, Person
from paired_sites import client_at, paired_sites, said, wait_site

from cluster import wait_for

BEFORE_LEVEL_21 = "41a0d2d"
NOBODY = "http://127.0.0.1:1"


def policy(*statements):
    return {"Version": "2012-10-17", "Statement": list(statements)}


def statement(effect, action, resource="*", **more):
    return {"Effect": effect, "Action": action, "Resource": resource} | more


def exported(node):
    return yaml.safe_load(said(node, "export"))


def test_a_folder_and_a_key_end_and_return_with_their_lines(node, s3):
    def shop(*names, **bucket):
        buckets = {"products": {"owner": "shop", "quota": {"objects": 9}} | bucket}
        return {"buckets": buckets, "users": {"shop": {"keys": keys(*names)}}}

    def apply(file, flags=""):
        return said(node, f"apply {saved(node, file, 'shop.yaml')} {flags}")

    def access():
        return anonymous(f"{node.endpoint}/products/drafts/a"), signs_in(node, "contractor")

    whole = shop("shop", "contractor", "leaked-key-of-the-shop", public=["drafts/"])
    apply(whole)
    s3.put_object(Bucket="products", Key="drafts/a")
    iam = client_at(node, service="iam")
    iam.update_access_key(UserName="shop", AccessKeyId="leaked-key-of-the-shop", Status="Inactive")
    by_hand = node.json("key", "create", "shop")
    shown = apply(shop("shop"), "-dry-run")
    assert "change key contractor" in shown and "- public: [drafts/]" in shown
    assert access() == (200, True)
    assert "Made 2 changes" in apply(shop("shop"))
    assert access() == (403, False)
    client_at(node, by_hand).get_object(Bucket="products", Key="drafts/a")
    assert "Nothing to change" in apply(shop("shop"))
    apply(whole)
    assert access() == (200, True) and not signs_in(node, "leaked-key-of-the-shop")


def test_every_kind_of_grant_ends(node, s3):
    ada = {"AWS": "arn:aws:iam::000000000000:user/ada"}
    reads = statement("Allow", "s3:GetObject")
    deny = statement("Deny", "s3:DeleteObject", "arn:aws:s3:::kinds/*", Principal="*")
    bucket = {
        "versioning": True,
        "policy": policy(
            deny, statement("Allow", "s3:GetObject", "arn:aws:s3:::kinds/*", Principal=ada)
        ),
        "object-ownership": "ObjectWriter",
        "block-public-access": False,
        "acl": [
            {"group": "everybody", "permission": "read"},
            {"user": "ada", "permission": "read"},
        ],
        "accept-replicas": {"user": "ada"},
        "notifications": [{"webhook": "hook", "events": ["s3:ObjectCreated:*"]}],
        "replication": [{"remote": "far"}],
        "lifecycle": [{"expire-days": 30}],
    }
    rights = {"policies": ["read"], "inline-policies": {"own": policy(reads)}}
    trust = policy({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": ada})
    provider = {
        "audiences": ["c"],
        "sign-in": {"client-id": "c", "roles": ["guest"]},
        "tokens": [{"audience": "c", "policies": ["read"]}],
    }
    file = {
        "name": "kinds",
        "buckets": {"kinds": bucket},
        "users": {"ada": rights | {"groups": ["staff"], "own-buckets": True, "keys": keys("ada")}},
        "groups": {"staff": rights},
        "policies": {"read": {"document": policy(reads)}},
        "roles": {"guest": rights | {"trust": trust}},
        "providers": {NOBODY: provider},
        "webhooks": {"hook": {"url": NOBODY}},
        "remotes": {"far": {"url": NOBODY, "access-key": "far", "secret-key": SECRET}},
    }
    file = json.loads(json.dumps(file))
    applied(node, file, "-force")  # every token gets a policy
    before = exported(node)
    assert applied(node, {"name": "kinds"}, "-dry-run") == applied(node, {"name": "kinds"})
    assert applied(node, {"name": "kinds"}) == {}

    run = node.verb("export")
    assert "a new store" not in run.stderr
    now = yaml.safe_load(run.stdout)
    left, user = now["buckets"]["kinds"], now["users"]["ada"]
    assert left["policy"] == policy(deny)
    assert all(
        s3.get_public_access_block(Bucket="kinds")["PublicAccessBlockConfiguration"].values()
    )
    assert left["replication"][0]["disabled"] and left["lifecycle"]
    assert not left.keys() & {"acl", "accept-replicas", "notifications"}
    assert user["disabled"] and user["keys"][0]["disabled"] and not user["own-buckets"]
    for holder in user, now["groups"]["staff"] or {}, now["roles"]["guest"]:
        assert not holder.keys() & {"policies", "inline-policies", "groups"}
    assert "Allow" not in str([now["policies"]["read"], now["roles"]["guest"]])
    assert not now["providers"][NOBODY].keys() & provider.keys()
    assert "hook" not in now.get("webhooks", {})

    applied(node, file, "-force")
    assert exported(node) == before


def test_the_denies_of_a_policy_outlast_it(node, s3):
    s3.create_bucket(Bucket="guarded")
    mixed = policy(statement("Allow", "s3:ListBucket"), statement("Deny", "s3:DeleteObject"))
    own = {"keys": keys("bob"), "inline-policies": {"w": policy(statement("Allow", "s3:*Object"))}}

    def with_rights(**more):
        users = {"bob": own | more}
        return {"name": "denies", "policies": {"mixed": {"document": mixed}}, "users": users}

    applied(node, with_rights(policies=["mixed"]))
    applied(node, with_rights())
    assert applied(node, with_rights()) == {}
    bob = as_key(node, "bob")
    bob.put_object(Bucket="guarded", Key="a")
    assert not works(bob.list_objects_v2, Bucket="guarded")
    assert not works(bob.delete_object, Bucket="guarded", Key="a")
    applied(node, with_rights(policies=["mixed"]))
    assert list(exported(node)["users"]["bob"]["inline-policies"]) == ["w"]


def test_a_policy_that_returns_gives_nothing_to_its_former_holder(node, s3):
    s3.create_bucket(Bucket="returns")
    mixed = policy(statement("Allow", "s3:ListBucket"), statement("Deny", "s3:DeleteObject"))
    policies = {"policies": {"returns": {"document": mixed}}}
    file = {"name": "returns", "users": {"eve": {"keys": keys("eve")}}}
    applied(node, file | policies | user_with_key("eve", policies=["returns"]))
    assert works(as_key(node, "eve").list_objects_v2, Bucket="returns")
    applied(node, file)
    applied(node, file | policies)
    assert not works(as_key(node, "eve").list_objects_v2, Bucket="returns")


def test_a_folder_is_found_in_a_policy_that_somebody_has_rewritten(node, s3):
    applied(node, {"name": "site", "buckets": {"site": {"public": ["a/"]}}})
    both = ["arn:aws:s3:::site/a/*", "arn:aws:s3:::site/b/*"]
    merged = statement("Allow", ["s3:GetObject"], both, Principal={"AWS": ["*"]}, Sid="mc")
    s3.put_bucket_policy(Bucket="site", Policy=json.dumps(policy(merged)))
    applied(node, {"name": "site"})
    for key, status in ("a/1", 403), ("b/1", 200):
        s3.put_object(Bucket="site", Key=key)
        assert anonymous(f"{node.endpoint}/site/{key}") == status


def test_one_declaration_ends_no_grant_of_another(node):
    shared = user_with_key("shared")
    applied(node, shared | {"name": "one"})
    applied(node, shared | {"name": "two"})
    other = {"name": "three", "users": {"shared": {"policies": ["readonly"]}}}
    assert "which the declaration one gives" in refused(node, other)
    assert "the declaration two gives it too" in said(node, f"apply {saved(node, {'name': 'one'})}")
    assert signs_in(node, "shared")
    applied(node, {"name": "two"})
    assert not signs_in(node, "shared")


def test_a_name_that_may_be_shared_by_chance_ends_nothing(node):
    said(node, f"apply {saved(node, user_with_key('first'), 'same.yaml')}")
    path = saved(node, user_with_key("second"), "same.yaml")
    assert "`name: same`" in said(node, f"apply {path} -force", 1)
    with path.open() as stdin:
        said(node, "apply -", stdin=stdin)
    with saved(node, {"users": {"second": {"description": "a patch"}}}).open() as stdin:
        assert "`name: input`" in said(node, "apply -", 1, stdin=stdin)
    assert signs_in(node, "first") and signs_in(node, "second")


def test_a_grant_follows_the_id_of_its_user(node):
    applied(node, user_with_key("before") | {"name": "renamed"})
    iam = client_at(node, service="iam")
    iam.update_user(UserName="before", NewUserName="after")
    namesake = node.json("user", "create", "before")
    assert sorted(applied(node, {"name": "renamed"})) == ["key before", "user after"]
    client_at(node, namesake).list_buckets()


def test_a_grant_follows_the_id_of_the_group_or_user_that_it_names(node):
    said(node, "group create crew")
    said(node, "user create guest")
    bucket = {
        "versioning": True,
        "object-ownership": "ObjectWriter",
        "acl": [{"user": "guest", "permission": "read"}],
        "accept-replicas": {"user": "guest"},
    }
    users = {"member": {"groups": ["crew"]}}
    applied(node, {"name": "named", "users": users, "buckets": {"named": bucket}})
    iam = client_at(node, service="iam")
    iam.update_group(GroupName="crew", NewGroupName="team")
    iam.update_user(UserName="guest", NewUserName="visitor")
    applied(node, {"name": "named", "users": ["member"], "buckets": ["named"]})
    now = exported(node)
    assert "groups" not in now["users"]["member"]
    assert not now["buckets"]["named"].keys() & {"acl", "accept-replicas"}


def test_the_plan_lists_the_keys_that_a_new_secret_deletes(node):
    applied(node, user_with_key("maker") | {"name": "maker"})
    made = Person(node, "maker", SECRET).account()
    path = saved(node, user_with_key("maker", OTHER) | {"name": "maker"})
    for flags in ["-dry-run"], []:
        assert works(made.aws().list_buckets)
        told = node.json("apply", path, *flags)
        assert [one["name"] for one in told["changes"]] == ["maker", made.key]
        assert made.key not in str(told["not_named"])
    assert not works(made.aws().list_buckets)


@pytest.mark.parametrize(
    "release",
    [None, pytest.param(BEFORE_LEVEL_21, marks=pytest.mark.full)],
    ids=["new", "upgraded"],
)
def test_a_start_ends_what_the_file_no_longer_has(release):
    with closing(Hamster(init=False)) as node:
        node.flags = ["-init", "-apply", saved(node, user_with_key("old"))]
        if release:
            binary, node.binary = node.binary, binary_of(release)
            node.start().stop()
            node.binary = binary
        node.start()
        wait_for("the records", lambda: applied(node, {"name": "store"}, "-dry-run"))
        node.stop()
        saved(node, user_with_key("new"))
        node.start()
        assert signs_in(node, "new") and not signs_in(node, "old")


@pytest.mark.full
def test_a_promoted_site_knows_what_was_granted():
    app = {"AWS": "arn:aws:iam::000000000000:user/app"}
    reads = statement("Allow", "s3:GetObject", "arn:aws:s3:::read/*", Principal=app)
    buckets = {"read": {"versioning": True, "policy": policy(reads)}}
    file = user_with_key("app") | {"name": "all", "buckets": buckets}
    with paired_sites() as (first, second):
        applied(first, file)
        wait_for("the key", lambda: signs_in(second, "app"))
        wait_site(first, ready=True)
        first.stop()
        said(second, "site promote -force")
        assert sorted(applied(second, {"name": "all"})) == ["bucket read", "key app", "user app"]
        assert not signs_in(second, "app")


@pytest.mark.full
def test_a_restored_store_knows_what_was_granted(tmp_path):
    file = user_with_key("app") | {"name": "all", "buckets": {"open": {"public": True}}}
    file["webhooks"] = {"hook": {"url": NOBODY, "buckets": ["open"]}}
    (tmp_path / "password").write_text(SECRET)
    repository = f"{tmp_path}/repository -password-file {tmp_path}/password"
    with Hamster() as old, Hamster() as new:
        applied(old, file)
        said(old, f"backup add all -to {repository} -force")
        said(old, "backup run all")
        said(new, f"backup restore -from {repository} -force")
        assert exported(new)["webhooks"]["hook"]["buckets"] == ["open"]
        ended = sorted(applied(new, {"name": "all"}))
        assert ended == ["bucket open", "key app", "user app", "webhook hook"]
