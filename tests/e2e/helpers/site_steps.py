"""Steps that the tests of two paired sites share."""

import json
import shutil

from botocore.exceptions import ClientError
from hamster_process import ACCESS_KEY, SECRET_KEY
from paired_sites import client_at, site_call, wait_site

DATA = {"Bucket": "data"}
K = {"Bucket": "data", "Key": "k"}
OF_SOURCE = {
    "HAMSTER_SOURCE_ACCESS_KEY_ID": ACCESS_KEY,
    "HAMSTER_SOURCE_SECRET_ACCESS_KEY": SECRET_KEY,
}


def works(node, keys):
    try:
        client_at(node, keys, "sts").get_caller_identity()
    except ClientError:
        return False
    return True


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def waiting(node):
    items = site_call(node, "consent")["items"]
    return {(one["name"], one["what"]): one for one in items if one["state"] == "waiting"}


def decide(first, second, how):
    """About the one thing that waits."""
    wait_site(first, waiting=1)
    (item,) = waiting(second).values()
    site_call(second, "consent/decide", **{how: [item["digest"]]})
    wait_site(first, ready=True)


def back_up(node):
    assert node.verb("backup-metadata", f"{node.home}/backup").returncode == 0


def go_back(node):
    assert node.stop() == 0
    for folder in "meta", "checkpoints":
        shutil.rmtree(f"{node.data_dir}/{folder}")
    run = node.verb("recover", "-from", f"{node.home}/backup", "-force")
    assert run.returncode == 0, run.stderr
    node.start()


def listing(node):
    page = client_at(node).list_object_versions(**DATA)
    return page.get("Versions", []) + page.get("DeleteMarkers", [])
