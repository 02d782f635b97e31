import pytest

from .clusters import assert_serves, three_peers
from .page import Page

pytestmark = [pytest.mark.full, pytest.mark.long]


def test_recover_cluster(page, lab, server):
    first, second, third = three_peers(lab, server)
    second.run("systemctl stop hamster")
    third.switch_off()
    first.follow(page["hamster status"], wait_s=60)

    recover, start, give_up = page.section("Most voters are lost for good")
    first.follow(recover, answers=["yes"])
    first.follow(start)
    second.follow(start)
    first.follow(give_up, answers=["y"], wait_s=60)
    assert_serves(first)
    second.run("curl -f http://127.0.0.1:10000/readyz", wait_s=60)
    for node in first, second:
        node.follow(page["-drop-unknown"], answers=["yes"])
    first.run("hamster status -check", wait_s=120)
    page.leave_out(*page.section("Two clusters"), because="see the next test")


def test_two_clusters(lab, server):
    page = Page("recover-cluster")
    nodes = first, second, third = three_peers(lab, server)
    for node in nodes:
        node.run("systemctl stop hamster")
    for node in first, third:
        node.run("hamster recover -force; systemctl start hamster")
        node.run(f"hamster bucket create only-{node.name}; systemctl stop hamster")
    for node in nodes:
        node.run("systemctl start --no-block hamster")
    first.run("hamster status | grep two_clusters", wait_s=60)

    for node in second, third:
        node.run("systemctl stop hamster")
    for node in second, third:
        node.follow(page["-rejoin"], answers=["yes"])
    for node in second, third:
        node.run("systemctl start hamster")
    third.follow(page["history -restore"], answers=["y"], wait_s=60)
    buckets = first.run("hamster bucket list")
    assert "only-n1" in buckets and "only-n3" in buckets
    assert_serves(first)
