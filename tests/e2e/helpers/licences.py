"""Which licence texts must go with the binary, wherever it goes."""

import json
import re
from pathlib import Path

from hamster_process import ROOT
from image import PACKAGING, architecture

SYSROOT = Path(ROOT, f"build/{architecture()}-root")
WEB = Path(ROOT, "src/control/console/web")


def linked():
    """The name of each Debian package."""
    rows = (PACKAGING / "linked.txt").read_text().splitlines()
    return dict(row.split()[:2] for row in rows if not row.startswith("#"))


def bundled():
    """The version of each npm package."""
    return json.loads((WEB / "package.json").read_text())["dependencies"]


def assert_licences_in(folder):
    texts = [path.read_bytes() for path in (folder / "licences").rglob("*") if path.is_file()]
    needed = [SYSROOT / f"usr/share/doc/{package}/copyright" for package in linked()]
    needed += [WEB / f"node_modules/{name}/LICENSE" for name in bundled()]
    needed += [PACKAGING / "LICENSE.leveldb", PACKAGING / "LICENSE.unicode"]
    assert [path for path in needed if path.read_bytes() not in texts] == []
    in_pdfjs = (folder / "licences/pdfjs-dist-parts").read_text()
    assert [n for n in ("Adobe", "PDFium", "Louvain", "qcms", "core-js") if n not in in_pdfjs] == []

    pointers = re.findall(rb"/usr/share/common-licenses/([\w.+-]+)", b"\n".join(texts))
    names = {name.decode().rstrip(".") for name in pointers}
    assert {"LGPL-2.1", "GPL-3", "Apache-2.0"} <= names
    for name in names:
        text = (SYSROOT / "usr/share/common-licenses" / name).read_bytes()
        assert (folder / "licences/common-licenses" / name).read_bytes() == text
    assert (folder / "NOTICE").read_bytes() == Path(ROOT, "NOTICE").read_bytes()
