"""Reads the console's English for one statement, and says whether it is about a request. It sees
no JSON, and fails on words that it does not know."""

import base64
import ipaddress
import operator
import re
from dataclasses import dataclass, field
from datetime import datetime
from fnmatch import fnmatchcase


@dataclass
class Request:
    caller: str  # a user, ROLE/SESSION, or "" without a key
    action: str
    path: str  # BUCKET, BUCKET/KEY, or "" for the cluster
    facts: dict = field(default_factory=dict)  # lists of values


DEEDS = {
    "do anything": ["*"],
    "do anything in S3": ["s3:*"],
    "do anything in S3, IAM and STS": ["s3:*", "iam:*", "sts:*"],
    "run the cluster": ["admin:*"],
    "add nodes": ["admin:CreateJoinToken"],
    "read files": ["s3:GetObject"],
    "read files and settings": ["s3:Get*"],
    "write files": ["s3:PutObject"],
    "list files": ["s3:ListBucket"],
}
PARSERS = {"number": float, "time": datetime.fromisoformat, "address": ipaddress.ip_network}
RELATIONS = {
    "is": (str, operator.eq),
    "is, ignoring case,": (str.lower, operator.eq),
    "is, in base64,": (str, lambda a, b: a.encode() == base64.b64decode(b)),
    "matches": (str, fnmatchcase),
    "matches the ARN": (str, fnmatchcase),
    "is the number": (float, operator.eq),
    "is less than": (float, operator.lt),
    "is at most": (float, operator.le),
    "is more than": (float, operator.gt),
    "is at least": (float, operator.ge),
    "is the time": (PARSERS["time"], operator.eq),
    "is before": (PARSERS["time"], operator.lt),
    "is at or before": (PARSERS["time"], operator.le),
    "is after": (PARSERS["time"], operator.gt),
    "is at or after": (PARSERS["time"], operator.ge),
    "is in": (PARSERS["address"], lambda a, b: a.subnet_of(b)),
}
OPPOSITES = {
    "is not": "is",
    "is not, ignoring case,": "is, ignoring case,",
    "does not match": "matches",
    "does not match the ARN": "matches the ARN",
    "is a number other than": "is the number",
    "is a time other than": "is the time",
    "is an address outside": "is in",
}
NEEDS = r"(?: \(this needs a value for \$\{(.*)\}\))?"


def items(words):
    return re.split(r"(?:,? and |,? or |, )(?!IAM|STS|settings|their files)", words)


def is_who(words, caller):
    if words.startswith("everybody but "):
        return not is_who(words.removeprefix("everybody but "), caller)
    if words in ("everybody, with or without a key,", "whoever has this policy"):
        return True

    def is_named(one):
        if named := re.fullmatch(r"the (user|session|role) (\S+)", one):
            return caller.startswith(f"{named[2]}/") if named[1] == "role" else caller == named[2]
        return {"nobody": False, "root": caller == "root", "everybody with a key": caller}[one]

    return any(map(is_named, items(words)))


def is_what(words, action):
    words, _, others = words.partition(" but ")
    named = [[one[4:]] if one.startswith("use ") else DEEDS[one] for one in items(words)]
    is_other = any(fnmatchcase(action, one) for one in items(others))
    return not is_other and any(fnmatchcase(action, one) for some in named for one in some)


def is_where(words, path, filled):
    if words in ("everything", "the cluster with all buckets and their files"):
        return True
    if words == "all buckets and their files":
        return path != ""
    if words.startswith("what matches "):
        return fnmatchcase(path, filled(words.removeprefix("what matches ")))
    if words.startswith("the bucket "):
        return words == f"the bucket “{path}”"
    files = r"(?:all files|files (?:under|whose paths begin with) (.*)) in “(.*)”"
    prefix, bucket = re.fullmatch(files, words).groups("")
    return path.startswith(f"{bucket}/{prefix}")


def is_met(words, facts, filled):
    if asked := re.fullmatch(r"(\S+) is (missing|there)", words):
        return (asked[1] in facts) == (asked[2] == "there")
    some, key, relation, quoted, needed, other, or_missing = re.fullmatch(
        rf"(?:(some|each) value of )?(\S+) (.*?) “(.*)”{NEEDS}"
        r"(?:, or is no (\w+))?(, or if it is missing)?",
        words,
    ).groups()
    if key not in facts:
        return bool(or_missing)
    if needed and needed not in facts:
        return False
    parse, compare = RELATIONS[OPPOSITES.get(relation, relation)]

    def passes(value):
        try:
            actual = parse(value)
        except ValueError:
            return PARSERS.get(other) == parse
        fits = any(compare(actual, parse(filled(one))) for one in quoted.split("” or “"))
        return fits != (relation in OPPOSITES)

    assert some or len(facts[key]) == 1, f"silent on several values: {words}"
    return (all if some == "each" else any)(map(passes, facts[key]))


def claim(text, request):
    """ "allowed", "denied", or None if the words are not about this request."""
    first, *lines = text.splitlines()
    first = first[0].lower() + first[1:]
    forbids = re.fullmatch(r"it is forbidden for (.*?) to (.*)\.", first)
    who, what = (forbids or re.fullmatch(r"(.*?) may (.*)\.", first)).groups()
    facts, action = request.facts, request.action

    def filled(pattern):
        if "${…} is no variable here" in text:
            return pattern
        return re.sub(r"\$\{([\w:]+)\}", lambda name: facts.get(name[1], ["\0"])[0], pattern)

    def holds(line):
        if on := re.fullmatch(rf"On (everything but )?(.*?){NEEDS}", line):
            is_named = any(is_where(one, request.path, filled) for one in items(on[2]))
            return is_named != bool(on[1]) and (not on[3] or on[3] in facts)
        if condition := re.fullmatch(r"(?:Only|And only) if (.*)", line):
            return is_met(condition[1], facts, filled)
        if line.startswith("Not adding nodes"):
            return action != "admin:CreateJoinToken"
        if line.startswith("Not setting up replication"):
            return action != "s3:PutReplicationConfiguration"
        if line.endswith("can still read and change the bucket policy."):
            return request.caller != "root" or not action.endswith("BucketPolicy")
        assert re.search("NotPrincipal spares|Naming the account|is no variable", line), line
        return True

    if is_who(who, request.caller) and is_what(what, action) and all(map(holds, lines)):
        return "denied" if forbids else "allowed"
    return None
