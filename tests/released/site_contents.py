"""Sites in the data directories of releases that have them: a promoted site, with a bucket and a
user of its first site, that waits for a new second one. See make.py."""

from feed_contents import VERSIONING, put
from transfer_contents import NOBODY, WITHOUT_TRANSFER

WITHOUT_SITES = WITHOUT_TRANSFER | {"35b7131"}
BUCKET, USER = "followed", "of-first-site"


def fill(node, first):
    put(first, f"/{BUCKET}")
    put(first, f"/{BUCKET}", query={"versioning": ""}, body=VERSIONING)
    put(first, f"/{BUCKET}/a", body=b"from the first site")
    first.json("user", "create", USER)
    node.json("site", "pair", "-token", first.json("site", "pair", node.endpoint)["token"])
    assert first.verb("site", "status", "-watch").returncode == 0
    node.json("site", "promote", "-force", "-pair", NOBODY)


def check(node):
    _, headers, body = node.client(60).request("GET", f"/{BUCKET}/a")
    assert (body, headers["x-amz-replication-status"]) == (b"from the first site", "REPLICA")
    assert USER in node.verb("user", "list").stdout
    assert NOBODY in node.verb("site", "status").stdout
