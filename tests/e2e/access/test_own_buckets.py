"""A user's first policy or group takes away no bucket that the user owns."""

import json

import pytest
from minio_admin import Person, root_of, status_of


@pytest.fixture(scope="module")
def root(hamster):
    hamster.json("group", "create", "readers")
    return root_of(hamster)


def declare(root, name, folder):
    path = folder / "store.json"
    path.write_text(json.dumps({"name": name, "users": {name: {"groups": ["readers"]}}}))
    root.node.json("apply", str(path))


GRANTS = {
    "group": lambda root, name, _: root.node.json("group", "add", "readers", name),
    "policy": lambda root, name, _: root.node.json("policy", "attach", name, "writeonly"),
    "mc-group": lambda root, name, _: root.py.group_add("readers", [name]),
    "mc-policy": lambda root, name, _: root.move("attach", name, "writeonly"),
    "apply": declare,
}


@pytest.mark.parametrize("way", GRANTS)
def test_an_owner_keeps_its_buckets_and_a_new_user_can_create_none(root, way, tmp_path):
    def user(name):
        pair = root.node.json("user", "create", name)
        return Person(root.node, pair["access_key_id"], pair["secret_access_key"]).aws()

    owner, newcomer = user(f"owner-{way}"), user(f"new-{way}")
    owner.create_bucket(Bucket=f"of-{way}")
    for name in f"owner-{way}", f"new-{way}":
        GRANTS[way](root, name, tmp_path)
    assert status_of(owner.list_objects_v2, Bucket=f"of-{way}") == 200
    assert status_of(newcomer.create_bucket, Bucket=f"new-{way}") == 403
