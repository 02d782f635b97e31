"""Checks audit files as docs/formats/audit-files.md says, without Hamster's code. The tables come
from that page, so a page that is wrong fails the tests."""

import datetime
import hashlib
import json
import re
import subprocess
import tempfile
from pathlib import Path

from hamster_process import ROOT

PAGE = Path(ROOT, "docs/formats/audit-files.md").read_text()
FIELDS = {
    key: (int(number), kind)
    for number, key, kind in re.findall(r"^\| (\d+) \| `(\w+)` \| (\w+) \|$", PAGE, re.MULTILINE)
}
NAMES = {
    key: {name: int(number) for name, number in re.findall(r"`([\w-]+)` (\d+)", names)}
    for key, names in re.findall(r"^\| `(\w+)` \| (`[\w-]+` \d+, .*) \|$", PAGE, re.MULTILINE)
}
EXAMPLE = PAGE.split("```json\n")[1].split("```")[0].encode()
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def stands_for(key, value):
    kind = FIELDS[key][1]
    if kind == "time":
        return (datetime.datetime.fromisoformat(value) - EPOCH) // datetime.timedelta(
            milliseconds=1
        )
    if kind == "name":
        return NAMES[key][value]
    if kind == "id":
        return bytes(16) if value == "null" else bytes.fromhex(value)
    return value.encode() if kind == "text" else int(value)


def bytes_of(record):
    out = b""
    for key in sorted(record.keys() - {"chain"}, key=FIELDS.__getitem__):
        field, value = FIELDS[key][0], stands_for(key, record[key])
        if isinstance(value, int):
            out += varint(field * 8) + varint(value) if value else b""
        elif value:
            out += varint(field * 8 + 2) + varint(len(value)) + value
    return out


def is_signed(key, signed, signature):
    with tempfile.TemporaryDirectory() as home:
        Path(home, "key.der").write_bytes(bytes.fromhex("302a300506032b6570032100" + key))
        Path(home, "signed").write_bytes(signed)
        Path(home, "signature").write_bytes(bytes.fromhex(signature))
        command = re.search(r"^openssl .*", PAGE, re.MULTILINE)[0].split()
        return subprocess.run(command, cwd=home, capture_output=True, check=False).returncode == 0


def read_file(data, key):
    """Its head and its records."""
    lines = data.split(b"\n")
    assert lines.pop() == b""
    head, *records, end = map(json.loads, lines)
    assert (head["format"], head["version"]) == ("hamster-audit", 1)
    assert is_signed(key, data[: -len(lines[-1]) - 1], end["signature"])
    assert [record["sequence"] for record in records] == [*range(head["first"], head["last"] + 1)]
    chain = bytes.fromhex(head["chain_before"])
    for record in records:
        chain = hashlib.sha256(chain + bytes_of(record)).digest()
        assert chain.hex() == record["chain"], record
    return head, records


def read_streams(files, key):
    """{(cluster, node, run): its records, each once and in order}"""
    read = sorted((read_file(data, key) for data in files), key=lambda file: file[0]["first"])
    streams, chains = {}, {}
    for head, records in read:
        name = head["cluster"], head.get("node"), head.get("run")
        seen = streams.setdefault(name, {})
        resumes = head.get("resumed_at") == head["first"]
        before = (head["undone_from"] if resumes else head["first"]) - 1
        owed = head["gap_from"] - 1 if "gap_from" in head else before
        assert not seen or owed < min(seen) or owed in seen, head
        told = [(before, head["chain_before"]), *((r["sequence"], r["chain"]) for r in records)]
        for sequence, chain in told:
            assert chains.setdefault((name, sequence), chain) == chain, head
        seen.update((record["sequence"], record) for record in records)
    return {name: [seen[at] for at in sorted(seen)] for name, seen in streams.items()}
