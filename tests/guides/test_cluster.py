import pytest

from .clusters import SECRETS, SETTLED, assert_serves, new_machine, three_peers
from .page import Page

pytestmark = [pytest.mark.full, pytest.mark.long]


def test_cluster(page, lab, server):
    def join(block, **replace):
        machine = new_machine(lab)
        machine.follow(page["first-start.env"])
        machine.write(SECRETS, server.read(SECRETS))
        token = server.follow(page["hamster token\n"]).strip()
        named = {"n2": machine.name, "10.0.0.2": machine.address}
        machine.follow(block, replace=named | {"TOKEN": token})
        return machine

    server.configure(page["listen ="])
    server.run("systemctl restart hamster")
    add = page["join -node n2"]
    join(add)
    third = join(add)
    server.follow(page["hamster status\n"], wait_s=120)
    server.run(f"hamster status | grep 'profile 6+3' && {SETTLED}", wait_s=120)
    server.follow(page["hamster optimize"], page["can-stop"])
    server.follow(page["reset-dates"], answers=["y"])

    third.switch_off()
    join(page["join -node n4 -listen 10.0.0.4:7946 -replaces n3 -token"])
    server.run("! hamster status | grep -w n3", wait_s=120)
    join(add)  # or the drain would wait for a smaller profile, which takes a minute
    server.run(SETTLED, wait_s=120)
    server.follow(page["hamster drain"], answers=["y"])
    server.follow(page["hamster remove"], wait_s=60)
    assert_serves(server)

    page.leave_out(*page.section("Let the nodes find each other"), because="see the next test")
    page.leave_out(page["/mnt/old"], because="see the next test")
    page.leave_out(
        *page.section("Try it on one machine"), because="e2e/project/test_readme.py runs them"
    )


def test_peers_and_an_old_disk_beside_the_node_that_came_back_empty(lab, server):
    first, second, third = three_peers(lab, server, lambda lab: lab.after("install"))
    second.run("systemctl stop hamster; cp -a /var/lib/hamster /mnt/old; rm -r /var/lib/hamster/*")
    second.run("systemctl start hamster")
    third.run("systemctl stop hamster")  # so that the old member is needed
    serve = Page("cluster")["/mnt/old"]
    second.follow(serve, replace={"-no-s3": "-no-s3 > /root/old.log 2>&1 &"})
    try:
        # `status` may never show it there: with so few shards it leaves within a moment.
        known = "the cluster knows this node as n2.old-.* at n2.example.com:7950"
        second.run(f"grep '{known}' /root/old.log", wait_s=60)
    finally:
        print(second.read("/root/old.log"))
    third.run("systemctl start hamster")
    first.run("hamster status -check && ! hamster status | grep n2.old", wait_s=120)
    assert_serves(first)
