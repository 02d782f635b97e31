"""What the repositories in tests/released/backups hold, and how one is made.

usage: HAMSTER=path/to/the/hamster/of/that/release build/venv/bin/python \\
    tests/released/backup_contents.py COMMIT
"""

import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "e2e" / "helpers")]

from backup_command import Place, back_up
from bodies import MIB, content
from hamster_process import Hamster
from import_command import s3_of

BUCKET, USER = "records", "archivist"
# The versions of each key, the oldest first. None is a delete marker.
HISTORY: dict[str, list[bytes | None]] = {
    "a/changed": [b"first", b"second"],
    "a/deleted": [b"gone", None],
    "../odd name": [content("odd", 20_000)],
    "zeros": [bytes(9 * MIB)],
}


def history_in(s3: Any) -> dict[str, list[bytes | None]]:
    listed = s3.list_object_versions(Bucket=BUCKET)
    found: dict[str, list[bytes | None]] = {}
    for one in reversed(listed["Versions"]):
        got = s3.get_object(Bucket=BUCKET, Key=one["Key"], VersionId=one["VersionId"])
        found.setdefault(one["Key"], []).append(got["Body"].read())
    for one in listed.get("DeleteMarkers", []):
        found[one["Key"]].append(None)
    return found


def make(commit: str) -> None:
    """There is a snapshot of each key's first version, and one of all that builds on it."""
    with tempfile.TemporaryDirectory() as home, Hamster() as node:
        place, s3 = Place(Path(home)), s3_of(node)
        node.json("bucket", "create", BUCKET, "-versioning")
        node.json("user", "create", USER)
        for step in range(2):
            for key, bodies in HISTORY.items():
                for body in bodies[step : step + 1]:
                    if body is None:
                        s3.delete_object(Bucket=BUCKET, Key=key)
                    else:
                        s3.put_object(Bucket=BUCKET, Key=key, Body=body)
            if step == 0:
                place.add_to(node)
            back_up(node)
        with tarfile.open(HERE / "backups" / f"{commit}.tar.xz", "w:xz") as archive:
            archive.add(place.folder, arcname=place.folder.name)


if __name__ == "__main__":
    make(sys.argv[1])
