"""What the binary, NOTICE and the licences say of the libraries, against what is linked."""

import json
import os
import re
from pathlib import Path

from hamster_process import BINARY, ROOT
from image import PACKAGING, output, version
from licences import SYSROOT, assert_licences_in, bundled, linked

QUERY = ["dpkg-query", f"--admindir={SYSROOT}/var/lib/dpkg"]
ONLY_HEADERS = {"boost", "fmt", "xxhash"}


def test_version_names_each_library():
    said = json.loads(output(BINARY, "version", "-json"))
    debian = {name: output(*QUERY, "-Wf", "${Version}", each) for each, name in linked().items()}
    assert said == {"version": version(), "libraries": debian | bundled()}
    # What the libraries say of themselves.
    binary = Path(BINARY).read_bytes()
    upstream = {name: re.match(r"[\d.]+", text)[0] for name, text in debian.items()}
    marks = [f"OpenSSL {upstream['openssl']} ", f"{upstream['jemalloc']}-0-g"]
    assert [mark for mark in marks if mark.encode() not in binary] == []


def test_the_list_has_what_the_linker_takes(tmp_path):
    build, root = Path(ROOT, "build/release").resolve(), SYSROOT.resolve()
    link = output("ninja", "-C", build, "-t", "commands", "-s", "hamster")
    link = re.sub(r"(?<=--dependency-file=)\S+", f"{tmp_path}/link.d", link)
    assert " -o hamster " in link
    link = link.replace(" -o hamster ", f" -o {tmp_path}/hamster -Wl,--trace,--strip-all ")
    lines = output("env", "-C", build, "sh", "-c", link).splitlines()
    taken = {(build / name).resolve() for name in {line.split("(")[0] for line in lines}}
    foreign = [path for path in taken if not path.is_relative_to(build)]
    assert [path for path in foreign if not path.is_relative_to(root)] == []
    owners = output(*QUERY, "-S", *(f"/{path.relative_to(root)}" for path in foreign))
    assert {line.split(":")[0] for line in owners.splitlines()} == {
        package for package, name in linked().items() if name not in ONLY_HEADERS
    }


def test_the_notice_names_each_library():
    notice = Path(ROOT, "NOTICE").read_text().lower().replace("boost.json", "boost-json")
    names = [*linked().values(), *bundled(), "unicode"]
    assert [name for name in names if name not in notice] == []


def test_make_install_has_all_licences_and_needs_no_dpkg(tmp_path):
    for name in ("dpkg", "dpkg-query"):
        (tmp_path / name).symlink_to("/bin/false")
    env = ["env", f"PATH={tmp_path}:{os.environ['PATH']}", f"DESTDIR={tmp_path}", "PREFIX=/opt"]
    output(*env, PACKAGING / "stage", tmp_path / "staged", BINARY)
    output(*env, tmp_path / "staged/install")
    assert_licences_in(tmp_path / "opt/share/doc/hamster")
