"""Calls `aws s3api`."""

import json

from aws_cli import AWS


def api(run, *args, **kw):
    text = run(AWS, "s3api", *args, **kw)
    return json.loads(text) if isinstance(text, str) and text.strip() else text
