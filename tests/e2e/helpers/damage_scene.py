"""For tests that damage the files of a node: what is stored before, and what must hold after."""

import http.client
from pathlib import Path

from bodies import content
from every_kind import ask

from cluster import wait_for

SPARED = ["hamster.format", "node.key", "node.crt", "ca.crt", "node.told"]
DISPENSABLE = ["scrub", "disk.birth", "disk.probe", "reserve", "shards/segments/segments.here"]
OF_INDEX = [
    f"shards/index/{name}" for name in ("*.sst", "MANIFEST-*", "CURRENT", "OPTIONS-*", "IDENTITY")
]


def fill(node, small=8):
    """{path: body}: small ones, and then two large ones."""
    sizes = [9000] * small + [1 << 20] * 2
    bodies = {f"/bucket/{n}": content(str(n), size) for n, size in enumerate(sizes)}
    client = node.client()
    ask(client, "PUT", "/bucket")
    for path, body in bodies.items():
        ask(client, "PUT", path, body=body)
    return bodies


def newest(node, pattern):
    return max(Path(node.data_dir).glob(pattern))


def place_of(node, body):
    """The segment in which the body begins, and where."""
    segments = sorted(Path(node.data_dir, "shards", "segments").iterdir())
    places = ((path, path.read_bytes().find(body[:100])) for path in segments)
    return next((path, at) for path, at in places if at >= 0)


def unreadable(node, bodies):
    """The paths that give an error. No answer may be wrong."""
    failed = []
    for path, body in bodies.items():
        try:
            status, _, got = node.client().request("GET", path)
        except http.client.IncompleteRead as cut:
            assert body.startswith(cut.partial), path
            status, got = 500, b""
        assert status == 500 or (status, got) == (200, body), (path, status, got[:200])
        if status != 200:
            failed.append(path)
    return failed


def wait_named_as_lost(node, paths):
    """Without a read of them."""

    def is_named():
        told = node.verb("objects", "-lost", "-json").stdout
        return all(f'"{path.rpartition("/")[2]}"' in told for path in paths)

    wait_for(node.log, lambda: "shards_beyond_repair" in node.verb("status", "-json").stdout)
    wait_for(node.log, is_named)


def refusal(node):
    """What a start says last, which must fail."""
    assert node.start(wait=False).wait_end() == 1, node.log()
    return node.log().splitlines()[-1]
