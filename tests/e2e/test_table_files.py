"""A large metadata store goes to a joining node, and into checkpoints, as its table files."""

import re
import secrets
from pathlib import Path

import pytest
from hamster_process import wait_for
from test_disks import check, fill, node_on
from test_lost_store import lose_store
from test_metadata_checkpoints import flip

TABLES_FROM_BYTES = 16 << 20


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


@pytest.mark.long
def test_a_node_joins_by_files_and_makes_its_store_anew_from_their_copies(tmp_path):
    with node_on(tmp_path, 1) as n1, node_on(tmp_path, 2, "n2") as n2:
        fill(n1.found("-host", "n1"))
        make_large(n1)
        n2.start("-host", "n2", "-accept-less-redundancy", token=n1.token())
        check(n2)
        assert "as table files" in n1.log()
        wait_for("a checkpoint of tables", lambda: "bytes were copied" in n2.log())
        wait_for("two mirrors", lambda: sum(d["metadata"] for d in n2.disks().values()) >= 2)
        n2.kill()
        lose_store(n2)
        flip(tables_of(n2, "checkpoints/*.sst")[0])
        check(n2.start())
        assert re.search(r"made anew from the log and checkpoints/\d+", n2.log()), n2.log()
        assert n2.log().count("installed a snapshot") == 1


@pytest.mark.full
def test_damaged_files_are_not_installed_and_their_sender_learns_of_it(tmp_path):
    with node_on(tmp_path, 1) as n1, node_on(tmp_path, 1, "n2") as n2:
        fill(n1.found("-host", "n1"))
        make_large(n1)
        flip(tables_of(n1)[0])
        n2.start("-host", "n2", token=n1.token(), wait=False)
        wait_for("the refusal", lambda: "It is not installed" in n2.log())
        wait_for("the alarm", lambda: "metadata_damaged" in str(n1.status()))
        assert "installed a snapshot" not in n2.log()
        n1.stop()
        n1.start()
        n2.wait_ready()
        check(n2)
