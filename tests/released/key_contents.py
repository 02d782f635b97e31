"""Keys in the data directories of releases that name them: one that has a name and was used, of a
user who was disabled for a while. See make.py."""

from hamster_process import wait_for
from s3_client import Client
from site_contents import WITHOUT_SITES

WITHOUT_KEY_NAMES = WITHOUT_SITES | {"94a00be"}
USER, NAME = "with-named-key", "nightly backup"


def key_in(node):
    [key] = node.json("key", "list", "-user", USER)["keys"]
    return key


def fill(node):
    made = node.json("user", "create", USER)
    node.json("key", "rename", made["access_key_id"], NAME)
    node.json("user", "disable", USER)
    node.json("user", "enable", USER)
    client = Client(node.port, made["access_key_id"], made["secret_access_key"])
    assert client.request("GET", "/")[0] == 200
    wait_for("the use of the key", lambda: "last" in key_in(node)["use"])


def check(node):
    key = key_in(node)
    assert key["key_name"] == NAME and "last" in key["use"]
