"""The words for a policy agree with the authorizer. Statements are generated, the page words them,
and what a reader takes from the words is held against the node's answers."""

import itertools
import json
import random

import pytest
from access_steps import client, user_with
from console_client import Console
from hamster_process import ACCESS_KEY, SECRET_KEY
from paired_sites import client_at
from playwright.sync_api import expect
from policy_reader import Request, claim

IAM = "arn:aws:iam::000000000000:"
S3 = "arn:aws:s3:::"
NOW, OLD = "2012-10-17", "2008-10-17"
EFFECTS = ("Allow", "Deny")
EDITORS = {"bucket": "buckets/papers/settings/policy", "identity": "access/policies?new=1"}
AT_ONCE = {"bucket": 60, "identity": 25}  # what fits into one policy
READS = {"Action": "s3:GetObject", "Resource": f"{S3}papers/*"}


@pytest.fixture(scope="module", autouse=True)
def users(s3, root):
    s3.create_bucket(Bucket="papers")
    s3.delete_public_access_block(Bucket="papers")
    s3.put_object(Bucket="papers", Key="a")
    return {name: user_with(root, name) for name in ("ann", "bob")}


def document(statements, version=NOW):
    return json.dumps({"Version": version, "Statement": statements}, separators=(",", ":"))


def worded(console, kind, statements, version=NOW):
    """Each statement with its words."""
    editor = console.page.locator(".owner-code textarea")
    sentences = console.page.get_by_role("list", name="What the policy says").locator("li")
    for at in range(0, len(statements), AT_ONCE[kind]):
        some = statements[at : at + AT_ONCE[kind]]
        editor.fill("")
        expect(sentences).to_have_count(0)
        editor.fill(document(some, version))
        expect(sentences).to_have_count(len(some))
        yield from zip(some, sentences.all_inner_texts(), strict=True)


def compare(console, root, kind, statements, requests_for, version=NOW):
    seen = set()
    for statement, words in worded(console, kind, statements, version):
        for request in requests_for(statement):
            bucket, _, key = request.path.partition("/")
            context = {name: ",".join(values) for name, values in request.facts.items()}
            answer = root.call(
                "explain-policy",
                kind=kind,
                document=document([statement], version),
                user=request.caller,
                action=request.action,
                bucket=bucket,
                key=key,
                context=context,
            ).ok()
            decided = answer["verdict"] if answer["statement"] else None
            assert claim(words, request) == decided, (statement, words, request, answer)
            seen.add(decided)
    assert seen == {"allowed", "denied", None}


def test_who(hamster, s3, users, console):
    """With real requests, because only they can be of a role's session."""
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": f"{IAM}user/bob"}}
    client_at(hamster, service="iam").create_role(
        RoleName="team", AssumeRolePolicyDocument=document([trust])
    )
    sts = client(hamster, "sts", *users["bob"])
    keys = {"root": (ACCESS_KEY, SECRET_KEY), **users}
    for name in ("one", "two"):
        made = sts.assume_role(RoleArn=f"{IAM}role/team", RoleSessionName=name)["Credentials"]
        keys[f"team/{name}"] = made["AccessKeyId"], made["SecretAccessKey"], made["SessionToken"]
    callers = {name: Console(hamster.admin).sign_in(*key) for name, key in keys.items()}

    names = [
        f"{IAM}root",
        f"{IAM}user/ann",
        f"{IAM}role/team",
        "arn:aws:sts::000000000000:assumed-role/team/one",
    ]
    lists = ["*", *(some for n in range(4) for some in itertools.combinations(names, n + 1))]
    forms = [("Allow", "Principal"), ("Deny", "Principal"), ("Deny", "NotPrincipal")]
    statements = [
        {"Effect": effect, element: {"AWS": some}, **READS}
        for effect, element in forms
        for some in lists
    ]
    for statement, words in worded(console.sign_in(at=EDITORS["bucket"]), "bucket", statements):
        others = [{"Effect": "Allow", "Principal": "*", **READS}] * (statement["Effect"] == "Deny")
        s3.put_bucket_policy(Bucket="papers", Policy=document([statement, *others]))
        for name, caller in callers.items():
            otherwise = "allowed" if others or name == "root" else "denied"
            said = claim(words, Request(name, "s3:GetObject", "papers/a")) or otherwise
            status = caller.s3("GET", "papers", "a").status
            assert status == {"allowed": 200, "denied": 403}[said], (statement, words, name)
    s3.delete_bucket_policy(Bucket="papers")


def test_a_role_that_is_named_by_its_id(console):
    role = "AROA" + "X" * 17
    names = [f"{IAM}root", role, "arn:aws:sts::000000000000:assumed-role/team/one"]
    statements = [
        {"Effect": "Deny", "NotPrincipal": {"AWS": names}, **READS},
        {"Effect": "Deny", "NotPrincipal": {"AWS": names[:2]}, **READS},
        {"Effect": "Deny", "Principal": {"AWS": role}, **READS},
    ]
    console.sign_in(at=EDITORS["bucket"])
    both, alone, plain = (words for _, words in worded(console, "bucket", statements))
    assert f"but root and the session team/one (if its role has the id {role}) to" in both
    assert "everybody but root to" in alone
    assert f"for the role with the id {role} to" in plain


@pytest.mark.full
@pytest.mark.parametrize("kind", EDITORS)
def test_what_and_where(kind, root, console):
    draw = random.Random(1)
    actions = ["*", "s3:*", "s3:Get*", "s3:Put*", "s3:GetObject", "s3:PutObject", "s3:ListBucket"]
    places = ["", "/*", "/a/*", "/a*", "/?/b", "/${*}/*", "/${aws:referer}/*"]
    resources = [f"{S3}papers{place}" for place in places]
    asked = [
        (f"s3:{verb}Object", f"papers/{key}")
        for verb in ("Get", "Put")
        for key in ("a/b", "ab", "*/c")
    ]
    asked += [
        (f"s3:{name}", "papers")
        for name in ("ListBucket", "PutBucketPolicy", "PutReplicationConfiguration")
    ]
    if kind == "identity":
        actions += ["admin:*", "admin:Create*", "admin:CreateJoinToken"]
        resources += ["*", f"{S3}*", f"{S3}p*"]
        asked += [("admin:GetStatus", ""), ("admin:CreateJoinToken", "")]

    def statements(version):
        while True:
            one = {"Effect": draw.choice(EFFECTS)} | (
                {"Principal": "*"} if kind == "bucket" else {}
            )
            for name, values in (("Action", actions), ("Resource", resources)):
                one[draw.choice([name, name, f"Not{name}"])] = draw.sample(
                    values, draw.randint(1, 2)
                )
            review = root.call(
                "check-policy", kind=kind, bucket="papers", document=document([one], version)
            )
            if review.ok()["ok"]:
                yield one

    def requests_for(statement):
        callers = ["ann"] if kind == "identity" else ["ann", ""]
        callers += ["root"] * (kind == "bucket" and statement["Effect"] == "Deny")
        return [
            Request(draw.choice(callers), *one, draw.choice([{}, {"aws:referer": ["a"]}]))
            for one in asked
        ]

    console.sign_in(at=EDITORS[kind])
    for version, count in ((NOW, 100), (OLD, 25)):
        some = list(itertools.islice(statements(version), count))
        compare(console, root, kind, some, requests_for, version)


ORDERS = ["Equals", "NotEquals", "LessThan", "LessThanEquals", "GreaterThan", "GreaterThanEquals"]
LIKES = ["Equals", "NotEquals", "Like", "NotLike"]
DAYS = [f"2030-01-0{day}T00:00:00Z" for day in (1, 2, 3)]
# Operators, the values of the policy, and those of requests.
FAMILIES = [
    (
        [f"String{name}" for name in [*LIKES, "EqualsIgnoreCase", "NotEqualsIgnoreCase"]],
        ["a*", "b"],
        ["ab", "b", "B"],
    ),
    (["StringEquals", "StringNotEquals"], ["${aws:useragent}", "b"], ["a", "b"]),
    ([f"Numeric{name}" for name in ORDERS], ["2"], ["1", "2", "3", "x"]),
    ([f"Date{name}" for name in ORDERS], DAYS[1:2], [*DAYS, "x"]),
    ([f"Arn{name}" for name in LIKES], [f"{S3}a*"], [f"{S3}ab", f"{S3}b"]),
    (["IpAddress", "NotIpAddress"], ["127.0.0.0/24"], ["127.0.0.1", "127.0.1.1", "x"]),
    (["Bool"], ["true"], ["true", "false"]),
    (["BinaryEquals"], ["YQ=="], ["a", "b"]),
    (["Null"], ["true"], ["a"]),
    (["Null"], ["false"], ["a"]),
]
ONE, SEVERAL = "aws:referer", "s3:x-amz-grant-read"


@pytest.mark.full
def test_conditions(root, console):
    forms = [("{}", ONE), ("{}IfExists", ONE), ("{}", SEVERAL)]
    forms += [(form, SEVERAL) for form in ("ForAnyValue:{}", "ForAllValues:{}")]
    statements = [
        {
            "Effect": effect,
            "Principal": "*",
            **READS,
            "Action": "s3:PutObject",
            "Condition": {form.format(name): {key: values}},
        }
        for names, values, _ in FAMILIES
        for name, (form, key), effect in itertools.product(names, forms, EFFECTS)
        if name != "Null" or form == "{}"
    ]

    def requests_for(statement):
        ((key, values),) = next(iter(statement["Condition"].values())).items()
        given = next(family[2] for family in FAMILIES if family[1] is values)
        facts = [{}, *({key: [one]} for one in given), {key: given[:1], "aws:useragent": ["a"]}]
        facts += [{key: given}] * (key == SEVERAL)
        return [Request("ann", "s3:PutObject", "papers/a", some) for some in facts]

    compare(console.sign_in(at=EDITORS["bucket"]), root, "bucket", statements, requests_for)

    spares = {"Effect": "Deny", "NotPrincipal": {"AWS": [f"{IAM}root", f"{IAM}user/ann"]}, **READS}
    both = {"StringNotLike": {ONE: "https://*"}, "Bool": {"aws:SecureTransport": "false"}}
    ((_, words),) = worded(console, "bucket", [spares | {"Condition": both}])
    assert "or if it is missing" in words and "And only if" in words
    console.look("policy-words")
