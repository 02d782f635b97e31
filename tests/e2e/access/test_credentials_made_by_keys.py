"""What an access key has made is found, and ends with it: keys, join tokens and audit records."""

import json

import pytest
from admin_callers import send
from botocore.credentials import Credentials
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster, wait_for
from minio_admin import OTHER, Person, document, refused, root_of, rule, status_of
from paired_sites import paired_sites, said


def token_of(person):
    """Makes a join token with the person's key."""
    key = Credentials(person.key, person.secret, person.token)
    return send(person.node.admin, key, "POST /v1/cluster/token").ok()["token"]


def tokens_made_with(person):
    tokens = person.node.json("token", "list")["tokens"]
    return [one for one in tokens if one.get("made_by") == person.key]


def refusal_of(node, token, place):
    words = "-data-dir", str(place), "-node", "newcomer", "-listen", "127.0.0.1:1", "-token", token
    done = node.cli("join", *words)
    assert done.returncode != 0 and not (place / "cluster.secret").exists()
    return done.stderr


def makers_of_keys(node, user):
    keys = node.json("key", "list", "-user", user)["keys"]
    return {key["access_key_id"]: key.get("ends_with") for key in keys}


def role_session(root, person, role):
    """The role may do everything with objects, and make join tokens."""
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole"}
    trust["Principal"] = {"AWS": f"arn:aws:iam::000000000000:user/{person.key}"}
    iam = root.aws("iam")
    made = iam.create_role(RoleName=role, AssumeRolePolicyDocument=json.dumps(document(trust)))
    rights = json.dumps(document(rule("Allow", "s3:* admin:CreateJoinToken")))
    iam.put_role_policy(RoleName=role, PolicyName="p", PolicyDocument=rights)
    keys = person.aws("sts").assume_role(RoleArn=made["Role"]["Arn"], RoleSessionName="job")
    names = "AccessKeyId", "SecretAccessKey", "SessionToken"
    return Person(root.node, *(keys["Credentials"][name] for name in names))


ENDINGS = {
    "verb": lambda root, key: root.node.json("key", "delete", key.key),
    "iam": lambda root, key: root.aws("iam").delete_access_key(UserName="iam", AccessKeyId=key.key),
    "mc-admin": lambda root, key: root.py.delete_service_account(key.key),
    "secret": lambda root, key: root.edit(key.key, newSecretKey=OTHER),
}


@pytest.mark.parametrize("way", ENDINGS)
def test_keys_made_without_a_permission_end_with_their_maker(root, way):
    root.user(way, "readonly")
    leaked = root.account(targetUser=way)
    made = leaked.account()
    further = made.account()
    assert further.can() == "get"
    ENDINGS[way](root, leaked)
    assert (made.can(), further.can()) == ("", "")
    assert not {made.key, further.key} & set(makers_of_keys(root.node, way))
    [last, *_] = root.node.json("audit", "-subject", further.key)["records"]
    assert last["is_removed"] and last["value"] == way


def test_they_rest_while_their_maker_is_inactive(root):
    maker = root.user("resting", "readonly").account()
    further = maker.account().account()
    for status, can in ("Inactive", ""), ("Active", "get"):
        root.aws("iam").update_access_key(UserName="resting", AccessKeyId=maker.key, Status=status)
        assert further.can() == can


def test_a_key_made_with_a_permission_stays(root):
    made = root.user("allowed", document(rule("Allow", "s3:* iam:CreateAccessKey"))).account()
    assert made.key in said(root.node, "key delete allowed").split("STILL WORK")[1]
    assert made.can()


def test_a_user_who_changes_the_own_password_keeps_the_keys(root):
    user = root.user("careful", "readonly")
    made = user.account()
    user.user("careful", secret=OTHER)
    assert made.can() == "get"


def test_who_rotates_a_key_says_which_to_keep(root):
    old = root.user("rotating", "readonly").account()
    new, other = old.account(), old.account()
    tool = new.account()
    with refused(f"DeleteConflict.*{new.key}"):
        old.py.delete_service_account(old.key)
    new.py.delete_service_account(old.key)
    assert (new.can(), other.can()) == ("get", "")
    # The successor takes the place of the old key, and is not free of that key's maker.
    expected = {"rotating": None, new.key: "rotating", tool.key: new.key}
    assert makers_of_keys(root.node, "rotating") == expected

    page = Console(root.node.admin).sign_in(new.key, new.secret)
    assert page.call("revoke-my-key", access_key_id=new.key).status == 409
    page.call("revoke-my-key", access_key_id=new.key, keep=[tool.key]).ok()
    lost = Person(root.node, "rotating").account()
    assert "no key that ends with" in said(root.node, "key delete rotating -keep typo", code=1)
    told = said(root.node, f"key delete rotating -keep {tool.key}")
    assert lost.key in told.split("STILL WORK")[0]
    assert makers_of_keys(root.node, "rotating") == {tool.key: None}


def test_join_tokens_are_listed_revoked_and_end_with_their_maker(root, tmp_path):
    node, ops = root.node, root.user("ops", document(rule("Allow", "admin:CreateJoinToken")))
    first = token_of(ops)
    [listed] = tokens_made_with(ops)
    assert listed["maker"] == "ops" and listed["token_id"] in said(node, "token list")
    said(node, f"token delete {listed['token_id']}")
    assert "does not know the token" in refusal_of(node, first, tmp_path / "first")
    assert "no such token" in said(node, f"token delete {listed['token_id']}", code=1)

    second = token_of(role_session(root, ops, "joiner"))
    node.json("user", "disable", "ops")
    assert "is disabled" in refusal_of(node, second, tmp_path / "second")
    [listed] = tokens_made_with(ops)
    assert listed["token_id"] in said(node, "key delete ops -with-made")
    assert "does not know the token" in refusal_of(node, second, tmp_path / "third")


def test_what_a_former_key_of_root_has_made_is_deleted(tmp_path):
    pairs = tmp_path / "root.env"
    pairs.touch(mode=0o600)
    lines = "HAMSTER_ACCESS_KEY_ID{0}={1}\nHAMSTER_SECRET_ACCESS_KEY{0}={2}\n".format
    pairs.write_text(lines("", ACCESS_KEY, SECRET_KEY) + lines("_2", "former", OTHER * 2))
    with Hamster(extra=["-root-key-file", str(pairs)]) as node:
        former = Person(node, "former", OTHER * 2)
        made, token = former.account(), token_of(former)
        assert "still works" in said(node, "key delete former -with-made", code=1)
        pairs.write_text(lines("", ACCESS_KEY, SECRET_KEY))
        node.stop()
        node.start()
        told = said(node, "key delete former -with-made")
        assert made.key in told and "join tokens" in told
        assert node.json("key", "list")["keys"] == []
        assert "does not know the token" in refusal_of(node, token, tmp_path / "newcomer")
        said(node, "key delete former -with-made")
        assert "no such access key" in said(node, "key delete typo -with-made", code=1)


def test_temporary_keys_are_listed_and_the_audit_log_follows_all_derived_keys(root):
    node, leaked = root.node, root.user("audited", "readwrite")
    made = leaked.account()
    keys = {"own": leaked, "made": made, "session": leaked.session(), "further": made.session()}
    for name, key in (keys | {"unrelated": root.user("bystander", "readwrite")}).items():
        key.aws().put_object(Bucket="files", Key=name)

    def temporary():
        listed = node.json("key", "list", "-temporary", "-made-by", "audited")["keys"]
        return {key["access_key_id"]: key["made_by"] for key in listed}

    assert temporary() == {keys["session"].key: "audited", keys["further"].key: made.key}
    node.json("key", "delete", keys["session"].key)
    assert keys["session"].can() == ""
    node.json("key", "delete", "audited")
    assert temporary() == {}
    records = node.json("audit", "-access-key", "audited", "-bucket", "files")["records"]
    parents = {record["key"]: record.get("parent_key") for record in records}
    assert parents == {"own": None, "made": None, "session": "audited", "further": made.key}


def test_disabling_a_group_ends_the_sessions_of_its_members(root):
    member, other = root.user("member", "readonly"), root.user("other", "readonly")
    root.py.group_add("paused", ["member"])
    session, unrelated = role_session(root, member, "first"), role_session(root, other, "second")
    assert session.can()
    root.py.group_disable("paused")
    assert session.can() == ""
    root.py.group_enable("paused")
    assert (session.can(), member.can(), unrelated.can()) == ("", "get", "get put list")


@pytest.mark.full
def test_a_second_site_keeps_and_ends_the_same_keys():
    with paired_sites() as (first, second):
        user = root_of(first).user("app", "readonly")
        kept, lost = user.account(), user.account()

        def works(key):
            return status_of(Person(second, key.key, key.secret).aws().list_buckets) == 200

        wait_for("the keys", lambda: works(kept) and works(lost))
        session = Person(second, kept.key, kept.secret).session()
        first.json("key", "delete", "app", "-keep", kept.key)
        wait_for("the deletion", lambda: makers_of_keys(second, "app") == {kept.key: None})
        assert works(kept) and not works(lost)
        assert status_of(session.aws().list_buckets) == 200
