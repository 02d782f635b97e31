"""Downloads the files of the audit export, and verifies them."""

import json

from cluster import hamster as typed


def names_in(s3, part=""):
    listed = s3.list_objects_v2(Bucket="audit-log").get("Contents", [])
    return [one["Key"] for one in listed if one["Key"].endswith(".jsonl") and part in one["Key"]]


def download(s3, folder):
    for name in names_in(s3):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(s3.get_object(Bucket="audit-log", Key=name)["Body"].read())
    return sorted(folder.rglob("*.jsonl"))


def verify(*words):
    done = typed("audit", "verify", *words, "-json")
    return done.returncode, json.loads(done.stdout)


def findings(*words):
    code, verdict = verify(*words)
    return code, [(one["kind"], one["sequence"]) for one in verdict["findings"]]
