"""What level 16 stores for applications of MinIO: their settings, a user and a service account of
`mc admin`, and a provider's rules for tokens without a role. See make.py."""

import json
import re

from contents import BODIES, BUCKET
from key_contents import WITHOUT_KEY_NAMES
from minio import MinioAdmin
from minio.credentials import StaticProvider
from s3_client import ACCESS_KEY, SECRET_KEY, Client

from cluster import Node

WITHOUT_MINIO = WITHOUT_KEY_NAMES | {"40c5ae4", "71833fc"}
SETTINGS = {
    "cors-origins": "https://app.invalid",
    "allow-public-policies": "on",
    "drop-first-slash": "on",
    "folders-as-buckets": "on",
}
USER, IDLE_USER, ACCOUNT, SECRET = "of-mc-admin", "without-policy", "described", "tk3Jq8vLw0Zr"
DESCRIPTION, CLAIM = "reads the reports", "rights-in-store"


def admin_of(node: Node, key: str = ACCESS_KEY, secret: str = SECRET_KEY) -> MinioAdmin:
    keys = StaticProvider(key, secret)
    return MinioAdmin(endpoint=f"127.0.0.1:{node.port}", credentials=keys, secure=False)


def fill(node: Node) -> None:
    """After contents.fill_sign_on(), whose provider gets the rules."""
    for name, value in SETTINGS.items():
        node.json("settings", "set", name, value)
    for user in USER, IDLE_USER:
        admin_of(node).user_add(user, SECRET)
    admin_of(node).policy_set("readonly", user=USER)
    admin_of(node, USER, SECRET).add_service_account(
        access_key=ACCOUNT, secret_key=SECRET, description=DESCRIPTION
    )
    node.json("oidc", "add", "https://login.invalid", "-audience", "a", "-policy-claim", CLAIM)


def check(node: Node) -> None:
    shown = node.verb("settings", "show").stdout
    for name, value in SETTINGS.items():
        assert re.search(rf"{name}:? +{value}\s", shown), shown
    for key in USER, ACCOUNT:
        client = Client(node.port, key, SECRET)
        assert client.request("GET", f"/{BUCKET}//small")[2] == BODIES["small"]
        assert client.request("PUT", f"/{BUCKET}/small")[0] == 403
    assert b"AccessDenied" in Client(node.port, IDLE_USER, SECRET).request("PUT", "/its-own")[2]
    account = json.loads(admin_of(node).get_service_account(ACCOUNT))
    assert (account["parentUser"], account["description"]) == (USER, DESCRIPTION)
    assert CLAIM in json.dumps(node.json("oidc", "list"))
