"""Older metadata may lack locks, so lifecycle rules wait until the recovery is finished."""

import pytest
from paired_sites import client_at
from recovery_steps import lose_metadata, recovered

from cluster import Cluster, wait_for


@pytest.mark.full
@pytest.mark.parametrize("joining", [0, 2])
def test_nothing_expires_before_a_recovery_is_finished(tmp_path, joining):
    with Cluster(tmp_path / "nodes", size=1) as cluster:
        node = cluster.nodes[0]
        s3 = client_at(node)
        s3.create_bucket(Bucket="data")
        s3.put_object(Bucket="data", Key="evidence", Body=b"x")
        assert node.verb("backup-metadata", tmp_path / "backup").returncode == 0
        assert node.stop() == 0
        lose_metadata(node)
        recovered(node, "-from", tmp_path / "backup")
        node.flags = cluster.flags = ["-lifecycle-day", "1s"]
        node.start()
        for _ in range(joining):
            cluster.grow()
        cluster.wait_voters(1 + joining)
        rule = {"Status": "Enabled", "Filter": {}, "Expiration": {"Days": 1}}
        s3.put_bucket_lifecycle_configuration(
            Bucket="data", LifecycleConfiguration={"Rules": [rule]}
        )

        def is_gone():
            return s3.list_objects_v2(Bucket="data")["KeyCount"] == 0

        def waits_for(what):
            return any(what in one.verb("jobs").stdout for one in cluster.nodes)

        wait_for("the rule is due", lambda: is_gone() or waits_for("-drop-unknown"))
        assert not is_gone()
        assert node.stop() == 0
        if later := cluster.nodes[1:]:
            for one in later:  # they forget what the first node has told
                one.kill()
            for one in later:
                one.start(wait=False)
            for one in later:
                one.wait_ready()
            s3 = client_at(later[0])
            wait_for("they ask", lambda: is_gone() or waits_for(f"{node.name}, which knows"))
            assert not is_gone()
        recovered(node, "-drop-unknown")
        node.start()
        wait_for("the rule acts", is_gone)
