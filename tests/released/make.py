"""Makes the archives that tests/e2e/upgrades/test_released_data.py opens: data directories of a lone node and of
three, written by the binary of a release, and stopped by a header in Latin-1 at the end; and the four disks
of one node.

usage: HAMSTER=path/to/the/hamster/of/that/release build/venv/bin/python tests/released/make.py COMMIT
"""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.dirname(HERE), os.path.join(os.path.dirname(HERE), "e2e", "helpers")]

import contents  # noqa: E402
import feed_contents  # noqa: E402
import key_contents  # noqa: E402
import minio_contents  # noqa: E402
import protection_contents  # noqa: E402
import revoked_contents  # noqa: E402
import site_contents  # noqa: E402
import transfer_contents  # noqa: E402
import website_contents  # noqa: E402
from cluster import Cluster, Node  # noqa: E402
from hamster_process import DiskNode  # noqa: E402

# Of the members: they are in the metadata, so the test uses them again.
LISTEN_PORTS = [11946, 11956, 11966]


class FixedCluster(Cluster):
    """The nodes listen where the test expects them, and take keys of customers."""

    def found(self) -> Node:
        return self.new_node().init().start("-allow-sse-c-http")

    def grow(self, *extra: str) -> Node:
        return super().grow("-allow-sse-c-http", *extra)

    def new_node(self, name: str | None = None) -> Node:
        node = super().new_node(name)
        node.listen_port = LISTEN_PORTS[len(self.nodes) - 1]
        return node


def pack(home: str, names: list[str], archive: str) -> None:
    """Log files and segments are mostly holes."""
    for name in names:
        pathlib.Path(home, name, "admin.sock").unlink(missing_ok=True)
        os.remove(os.path.join(home, name, "disk.birth"))  # else it would unpack as a copy
    tar = ["tar", "-C", home, "--sparse", "--hole-detection=raw", "--owner=0", "--group=0", "-cf", "-"]
    with open(archive, "wb") as out:
        packed = subprocess.run([*tar, *names], check=True, capture_output=True).stdout
        subprocess.run(["xz", "-9e", "-c"], input=packed, stdout=out, check=True)
    print(f"{archive}: {os.path.getsize(archive)} bytes")


def make(size: int, archive: str) -> None:
    home = tempfile.mkdtemp(prefix="hamster-released-")
    try:
        with FixedCluster(home, size) as cluster:
            if size > 1:
                cluster.wait_profile("2+1")
            with tempfile.TemporaryDirectory() as elsewhere, Cluster(elsewhere, 1) as first:
                site_contents.fill(cluster.nodes[0], first.nodes[0])
            contents.fill(cluster.nodes[0].client(60))
            contents.fill_records(cluster.nodes[0].client(60))
            made = cluster.nodes[0].verb("kms", "key", "create", contents.KMS_KEY)
            if made.returncode != 0:
                sys.exit(made.stderr)
            contents.fill_sealed(cluster.nodes[0].client(60))
            contents.fill_shared(cluster.nodes[0])
            contents.fill_limits(cluster.nodes[0])
            contents.fill_sign_on(cluster.nodes[0])
            key_contents.fill(cluster.nodes[0])
            minio_contents.fill(cluster.nodes[0])
            website_contents.fill(cluster.nodes[0])
            revoked_contents.fill(cluster.nodes[0])
            protection_contents.fill(cluster.nodes[0])
            feed_contents.fill(cluster.nodes[0])
            with tempfile.TemporaryDirectory() as elsewhere, Cluster(elsewhere, 1) as source:
                transfer_contents.fill(cluster.nodes[0], source.nodes[0])
            headers = {"content-disposition": contents.LATIN1}
            status, _, _ = cluster.nodes[0].client(60).request(
                "PUT", f"/{contents.BUCKET}/latin1", headers=headers, body=b"x")
            print(f"{size} nodes: the last PUT was answered {status}")
            for node in cluster.nodes:
                node.close()
            pack(home, [node.name for node in cluster.nodes], archive)
    finally:
        shutil.rmtree(home)


def make_disks(archive: str) -> None:
    names = ["d1", "d2", "d3", "d4"]
    with tempfile.TemporaryDirectory(prefix="hamster-released-") as home:
        with DiskNode(home, "n1", [os.path.join(home, name) for name in names]) as node:
            contents.fill(node.found().client(60))
            contents.fill_records(node.client(60))
            headers = {"content-disposition": contents.LATIN1}
            node.client(60).request("PUT", f"/{contents.BUCKET}/latin1", headers=headers, body=b"x")
        pack(home, names, archive)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    make(1, os.path.join(HERE, f"{sys.argv[1]}-one.tar.xz"))
    make(3, os.path.join(HERE, f"{sys.argv[1]}-three.tar.xz"))
    make_disks(os.path.join(HERE, "disks", f"{sys.argv[1]}.tar.xz"))


main()
