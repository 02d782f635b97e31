"""Types `hamster import` for a node."""

import json
import subprocess

from hamster_process import ACCESS_KEY, BINARY, SECRET_KEY, START_LIMIT_S, environment
from other_stores import client_of


def s3_of(node, access_key=ACCESS_KEY, secret_key=SECRET_KEY):
    return client_of(node.endpoint, access_key, secret_key)


def importing(node, *words, keys=(ACCESS_KEY, SECRET_KEY), codes=(0,)):
    names = "HAMSTER_SOURCE_ACCESS_KEY_ID", "HAMSTER_SOURCE_SECRET_ACCESS_KEY"
    run = subprocess.run(
        [BINARY, "import", *map(str, words), "-data-dir", node.data_dir],
        env=environment() | dict(zip(names, keys, strict=True)),
        capture_output=True,
        encoding="utf-8",
        timeout=START_LIMIT_S,
        check=False,
    )
    assert run.returncode in codes, (run, node.log())
    return run


def job_of(node, *words, **options):
    return json.loads(importing(node, *words, "-json", **options).stdout)["import"]
