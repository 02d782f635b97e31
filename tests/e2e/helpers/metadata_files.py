"""Finds, enlarges and damages the files of a node's metadata store."""

import glob
import os
import secrets
from pathlib import Path

TABLES_FROM_BYTES = 16 << 20


def tables(node):
    """The tables of the metadata store in use."""
    found = glob.glob(os.path.join(node.data_dir, "meta", "store*", "*.sst"))
    assert found
    return found


def checkpoints(node):
    return sorted(glob.glob(os.path.join(node.data_dir, "checkpoints", "*.checkpoint")))


def flip(path, offset=None):
    """Some bytes, in the middle unless said otherwise."""
    with open(path, "r+b") as file:
        offset = os.path.getsize(path) // 2 if offset is None else offset
        file.seek(offset)
        before = file.read(8)
        file.seek(offset)
        file.write(bytes(byte ^ 0xFF for byte in before))


def flip_tables(node):
    paths = tables(node)
    for path in paths:
        flip(path)
    return paths


def damage_log(node):
    """The header of each file, without which nothing in it can be read."""
    for path in glob.glob(os.path.join(node.data_dir, "meta", "log", "*.wal")):
        flip(path, 0)


def make_large(node):
    """Long keys and metadata that cannot be compressed. The restart writes the tables."""
    client = node.client(30)
    assert client.request("PUT", "/large")[0] == 200
    for _ in range(4000):
        headers = {"x-amz-meta-x": secrets.token_urlsafe(1500)}
        path = "/large/" + secrets.token_urlsafe(760)
        assert client.request("PUT", path, headers=headers)[0] == 200
    client.close()
    assert node.stop() == 0
    assert sum(table.stat().st_size for table in tables_of(node)) > TABLES_FROM_BYTES
    node.start()


def tables_of(node, pattern="meta/store*/*.sst"):
    """The largest first."""
    return sorted(Path(node.data_dir).glob(pattern), key=lambda path: -path.stat().st_size)
