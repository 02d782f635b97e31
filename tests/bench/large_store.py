#!/usr/bin/env python3
"""Makes the data directory of one node with very many objects of one byte, without PUTs.

usage: tests/bench/large_store.py BINARY FOLDER OBJECTS

It needs `scripts/build release hamster-large-store`, or that program in HAMSTER_LARGE_STORE. The
bucket is `size`, the keys go from o/0000000000 up, and root's keys are those of tests/s3_client.py.
The first start counts and checks everything, and writes the first checkpoint.
"""

import os
import subprocess
import sys
import time
from pathlib import Path

import page
from nodes import Node

PROGRAM = os.environ.get("HAMSTER_LARGE_STORE", f"{page.ROOT}/build/release/hamster-large-store")
BUCKET = "size"
BODY = b"x"


def key_of(number: int) -> str:
    return f"o/{number:010}"


def make(binary: str, folder: Path, objects: int) -> None:
    """A node stores the first two. The program adds the others in their image."""
    node = Node(folder.parent, folder.name)
    node.binary = binary
    try:
        client = node.init().start("-console", "none").client()
        for path, body in [("", b""), (key_of(0), BODY), (key_of(1), BODY)]:
            time.sleep(0.01)  # so that they differ in their times
            status, _, answer = client.request("PUT", f"/{BUCKET}/{path}", body=body)
            if status != 200:
                raise RuntimeError(answer)
        client.close()
        node.stop()
    finally:
        node.close()
    subprocess.run([PROGRAM, folder, str(objects)], check=True)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    make(os.path.abspath(sys.argv[1]), Path(sys.argv[2]).resolve(), int(sys.argv[3]))
