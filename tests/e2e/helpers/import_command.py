"""Types `hamster import` for a node."""

import json
import subprocess

from hamster_process import ACCESS_KEY, BINARY, SECRET_KEY, START_LIMIT_S, environment
from other_stores import client_of


def s3_of(node, access_key=ACCESS_KEY, secret_key=SECRET_KEY):
    return client_of(node.endpoint, access_key, secret_key)


def importing(node, *words, keys=(ACCESS_KEY, SECRET_KEY), codes=(0,)):
    names = [f"HAMSTER_SOURCE_{n}" for n in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY", "SESSION_TOKEN")]
    run = subprocess.run(
        [BINARY, "import", *map(str, words), "-data-dir", node.data_dir],
        env=environment() | dict(zip(names, keys, strict=False)),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        timeout=START_LIMIT_S,
        check=False,
    )
    assert run.returncode in codes, (run, node.log())
    return run


def job_of(node, *words, **options):
    return json.loads(importing(node, *words, "-json", **options).stdout)["import"]


def findings_of(node, kind):
    findings = json.loads(importing(node, "report", "-json").stdout)["findings"]
    return "\n".join(f"{one['bucket']}: {one['text']}" for one in findings if one["kind"] == kind)


def is_complete_only_with(node, kinds, *words, **options):
    """Two runs: the first one names exactly these differences, and the second accepts them."""
    assert sorted(job_of(node, *words, codes=[4], **options)["undecided"]) == kinds.split(",")
    return job_of(node, *words, "-accept", kinds, **options)["complete"]
