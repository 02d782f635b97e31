#!/usr/bin/env python3
"""The commands of gh that packaging/publish uses. The folder $GITHUB holds the releases.

$GH_FAILS names a command that fails: `create` after its first upload, `edit` at once.
"""

import json
import os
import shutil
import sys
from pathlib import Path

HOME = Path(os.environ["GITHUB"])
words = [word for word in sys.argv[1:] if not word.startswith("--")]
flags = dict(word[2:].partition("=")[::2] for word in sys.argv[1:] if word.startswith("--"))
state = json.loads((HOME / "state.json").read_text())
releases = state["releases"]
fails = os.environ.get("GH_FAILS") == words[1]


def find(tag):
    (found,) = [each for each in releases if each["tag_name"] == tag]
    return found


def tick():
    state["clock"] += 1
    return state["clock"]


match words:
    case ["api", "repos/Owner/hamster/pages"]:
        print(json.dumps(state["pages"] or sys.exit("gh: Not Found (HTTP 404)")))
    case ["api", "repos/Owner/hamster/releases", ".[] | @json"]:
        for each in reversed(releases):
            print(json.dumps(each))
    case ["api", path] if flags == {"method": "DELETE"}:
        releases[:] = [each for each in releases if not path.endswith(f"/releases/{each['id']}")]
    case ["release", "create", tag, *files] if "draft" in flags:
        new = {"id": tick(), "tag_name": tag, "draft": True, "published_at": None, "assets": []}
        releases.append(new | {"prerelease": flags["prerelease"] == "true", "body": flags["notes"]})
        (HOME / str(new["id"])).mkdir()
        for file in files[:1] if fails else files:
            shutil.copy(file, HOME / str(new["id"]))
            new["assets"].append({"name": Path(file).name})
    case ["release", "edit", tag] if flags["draft"] == "false":
        if not fails:
            find(tag).update(draft=False, published_at=f"2027-01-01T00:00:{tick():02}Z")
            if flags["latest"] == "true":
                state["latest"] = tag
    case ["release", "download", tag]:
        for word in sys.argv:
            if word.startswith("--pattern="):
                shutil.copy(HOME / str(find(tag)["id"]) / word.partition("=")[2], flags["dir"])
    case _:
        sys.exit(f"gh: unknown command {sys.argv}")
(HOME / "state.json").write_text(json.dumps(state))
sys.exit("gh: Bad Gateway (HTTP 502)" if fails else 0)
