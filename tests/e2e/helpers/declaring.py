"""Declarations for the tests of `apply` and `serve -apply`."""

import itertools
import urllib.error
import urllib.request
from pathlib import Path

import boto3
import yaml
from botocore.config import Config

SECRET = "f3a9c1e07b5d42868d1c"
NUMBERS = itertools.count()


def saved(node, file, name="store.yaml"):
    path = Path(node.log_path).with_name(name)
    path.write_text(file if isinstance(file, str) else yaml.safe_dump(file))
    return path


def applied(node, file, *flags):
    """{"bucket photos": the lines of its difference}. Each file without a `name` is a declaration
    of its own."""
    changes = node.json("apply", saved(node, file, f"applied{next(NUMBERS)}.yaml"), *flags)[
        "changes"
    ]
    return {f"{one['kind']} {one['name']}": one["lines"] for one in changes}


def refused(node, file, *flags):
    run = node.verb("apply", saved(node, file, "refused.yaml"), *flags)
    assert run.returncode == 1 and "nothing has changed" in run.stderr, run.stdout + run.stderr
    return run.stderr


def user_with_key(name, secret=SECRET, policies=("readwrite",), **limits):
    key = {"access-key": name, "secret-key": secret} | limits
    return {"users": {name: {"policies": list(policies), "keys": [key]}}}


def as_key(node, key, secret=SECRET, token=None, service="s3"):
    return boto3.client(
        service,
        endpoint_url=node.endpoint,
        region_name="us-east-1",
        aws_access_key_id=key,
        aws_secret_access_key=secret,
        aws_session_token=token,
        config=Config(
            proxies={},
            retries={"total_max_attempts": 1},
            signature_version="s3v4" if service == "s3" else "v4",
        ),
    )


def anonymous(url):
    """The status of a GET; None if nobody listens."""
    try:
        with urllib.request.urlopen(url, timeout=30) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code
    except OSError:
        return None


def last_record(node):
    run = node.verb("audit", "-limit", "1", "-json")
    assert run.returncode == 0, run.stderr
    return run.stdout
