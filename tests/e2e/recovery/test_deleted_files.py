"""Somebody deletes the files of a running node that has one disk."""

import os
import shutil
from pathlib import Path

import pytest
from repair import repair
from several_disks import node_on

from cluster import wait_for

WARNING = "destroys the last copy"


@pytest.mark.parametrize("folder", ["shards/segments", pytest.param("", marks=pytest.mark.full)])
def test_writes_are_refused_and_reads_go_on(tmp_path, folder):
    with node_on(tmp_path, 1) as node:
        client = node.found().client()
        body = os.urandom(100_000)
        assert client.request("PUT", "/box")[0] == 200
        assert client.request("PUT", "/box/old", body=body)[0] == 200
        for path in (Path(node.data_dir) / folder).iterdir():
            if path.is_dir():
                shutil.rmtree(path, ignore_errors=True)
            else:
                path.unlink(missing_ok=True)

        wait_for("the warning in the log", lambda: WARNING in node.log())
        assert client.request("PUT", "/box/new", body=body)[0] >= 500
        if folder:  # Otherwise the control socket is deleted too.
            wait_for("the alarm", lambda: WARNING in str(node.status()["alarms"]))
            run = repair(node)
            assert run.code != 0
            assert not run.steps
            assert WARNING in run.next
        else:
            wait_for("a refusal", lambda: client.request("PUT", "/box/empty")[0] >= 500)
        assert client.request("PUT", "/box/new", body=body)[0] >= 500
        assert client.request("GET", "/box")[0] == 200
        assert client.request("GET", "/box/old")[2] == body
