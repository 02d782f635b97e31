"""operations.txt against AWS's own model, a running node, and the manual."""

import os
import re

from hamster_process import ROOT
from s3_client import Client
from s3_model import MODEL, request_of, table
from waiting import wait_for


def test_the_table_has_every_operation():
    assert sorted(table()) == sorted(MODEL["operations"])


def test_each_is_answered_as_the_table_says(fresh):
    client = Client(fresh.port)  # it counts requests: no other client may come
    for name, answer in table().items():
        assert client.request("PUT", "/bkt")[0] == 200
        puts = counted(fresh, "PutObject")
        assert client.request("PUT", "/bkt/key", body=b"precious")[0] == 200
        wait_for_one_more(fresh, "PutObject", puts, "the PUT of the key")
        served = {"served": name}.get(answer, answer.removeprefix("as "))
        before = counted(fresh, served)
        method, path, params, headers = request_of(name)
        status, _, body = client.request(method, path, params, headers)
        if answer == "refused":
            assert status in (400, 501), (name, status, body)
            assert client.request("GET", "/bkt/key")[2] == b"precious", name
        else:
            assert status != 501 and status != 500, (name, status, body)
            wait_for_one_more(fresh, served, before, (name, status, body))


def wait_for_one_more(hamster, operation, before, what):
    """A request is counted when its answer has gone out, which may be a moment later."""
    wait_for(f"{what} as {operation}", lambda: counted(hamster, operation) == before + 1)


def counted(hamster, operation):
    label = f'operation="{operation}"'
    lines = hamster.metrics().splitlines()
    return sum(
        float(line.rsplit(" ", 1)[1])
        for line in lines
        if line.startswith("hamster_s3_requests_total{") and label in line
    )


def test_the_manual_agrees():
    with open(os.path.join(ROOT, "docs", "reference", "s3-api.md"), encoding="utf-8") as manual:
        text = manual.read()
    offered = text[: text.index("## Signatures")]
    missing = [
        n for n, a in table().items() if a == "served" and not re.search(rf"\b{n}\b", offered)
    ]
    assert not missing
    refused = [n for n, a in table().items() if a == "refused" and re.search(rf"\b{n}\b", offered)]
    assert not refused
