"""What level 20 stores: an undo window, a block of SSE-C, and a backup plan. See make.py."""

import tempfile
from pathlib import Path

from backup_command import NAME, Place, back_up, plan_of
from every_kind import ask
from revoked_contents import WITHOUT_REVOKED

WITHOUT_PROTECTION = WITHOUT_REVOKED | {"58a2e1e"}
BUCKET = "with-undo-window"
DAYS = 366
BLOCK = (
    b"<ServerSideEncryptionConfiguration><Rule><BlockedEncryptionTypes><EncryptionType>SSE-C"
    b"</EncryptionType></BlockedEncryptionTypes></Rule></ServerSideEncryptionConfiguration>"
)


def fill(node):
    client = node.client(60)
    ask(client, "PUT", f"/{BUCKET}")
    ask(client, "PUT", f"/{BUCKET}", {"encryption": ""}, body=BLOCK)
    node.json("protect", BUCKET, "-days", DAYS)
    ask(client, "PUT", f"/{BUCKET}/key", body=b"current")
    with tempfile.TemporaryDirectory() as home:
        Place(Path(home)).add_to(node, "-buckets", BUCKET)
        back_up(node)


def check(node):
    client = node.client(60)
    assert node.json("protect", BUCKET)["window"]["days"] == DAYS
    version = {"versionId": client.request("HEAD", f"/{BUCKET}/key")[1]["x-amz-version-id"]}
    assert client.request("DELETE", f"/{BUCKET}/key", version)[0] == 403
    assert b">SSE-C<" in client.request("GET", f"/{BUCKET}", {"encryption": ""})[2]
    plan = plan_of(node)
    assert (plan["name"], plan["buckets"]) == (NAME, [BUCKET]) and plan["last_complete"]
