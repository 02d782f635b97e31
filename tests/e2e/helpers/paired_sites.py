"""Two sites of real processes. A site is named by one of its nodes."""

import contextlib
import subprocess

import boto3
from botocore.config import Config
from console_client import Console
from hamster_process import ACCESS_KEY, CLI_LIMIT_S, SECRET_KEY, Hamster, environment, wait_for


def client_at(node, keys=None, service="s3"):
    """boto3 that tries once. `keys`: as `user create -json` prints them; else root's."""
    pair = (keys["access_key_id"], keys["secret_access_key"]) if keys else (ACCESS_KEY, SECRET_KEY)
    return boto3.client(
        service,
        endpoint_url=node.endpoint,
        region_name="us-east-1",
        aws_access_key_id=pair[0],
        aws_secret_access_key=pair[1],
        config=Config(proxies={}, retries={"total_max_attempts": 1}),
    )


def versioned_bucket(s3, bucket):
    s3.create_bucket(Bucket=bucket)
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})


def site_call(node, route, **fields):
    """POST /v1/site/ROUTE as root; it must succeed."""
    return Console(node.admin).sign_in().call(f"v1/site/{route}", **fields).ok()


def wait_site(node, **wanted):
    """The status of the site, once it has these values: `wait_site(first, ready=True)`."""
    console, status = Console(node.admin).sign_in(), {}

    def has_them():
        status.clear()
        status.update(console.send("GET", "api/v1/site").json())
        return all(status.get(name) == value for name, value in wanted.items())

    wait_for(lambda: f"{wanted} in {status}", has_them)
    return status


def pair_sites(first, second):
    site_call(second, "pair", token=site_call(first, "pair", url=second.endpoint)["token"])


@contextlib.contextmanager
def paired_sites(*flags):
    """Two empty nodes with these flags of `serve`: the first site and the second."""
    with Hamster(extra=flags) as first, Hamster(extra=flags) as second:
        pair_sites(first, second)
        yield first, second


def said(node, line, code=0, stdin=subprocess.DEVNULL, **variables):
    """What a verb prints; with its errors, if it is to fail."""
    env = {k: v for k, v in environment(node.binary).items() if "proxy" not in k.lower()}
    run = subprocess.run(
        [node.binary, *line.split(), "-data-dir", node.data_dir],
        env=env | variables,
        stdin=stdin,
        capture_output=True,
        timeout=CLI_LIMIT_S,
        encoding="utf-8",
        check=False,
    )
    assert run.returncode == code, f"{line}: {run.stdout}{run.stderr}"
    return run.stdout + (run.stderr if code != 0 else "")


def alarms_of(node):
    """The names of those about sites."""
    return [one["name"] for one in node.status()["alarms"] if one["name"].startswith("site_")]


def expire_after(s3, bucket, days):
    rule = {"ID": "old", "Status": "Enabled", "Filter": {}, "Expiration": {"Days": days}}
    s3.put_bucket_lifecycle_configuration(Bucket=bucket, LifecycleConfiguration={"Rules": [rule]})


def verify_after_rollback(first):
    """What the first site asks for when the second has gone back to older metadata."""

    def is_verified():
        status = wait_site(first)
        if any("may serve other versions" in reason for reason in status["reasons"]):
            asked.append(first.verb("site", "verify").returncode)
        return asked and (status["ready"] or status["nothing_missing"])

    asked = []
    wait_for(lambda: wait_site(first), is_verified)
