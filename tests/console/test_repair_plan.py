"""The health screen shows the plan of `hamster repair`, and takes the steps that need no shell."""

import os

import pytest
from damage_scene import place_of
from hamster_process import wait_for
from playwright.sync_api import expect

from cluster import Cluster

ALARM = "data_damaged"


@pytest.fixture
def damaged(tmp_path):
    """A node that has found one damaged object, and has another that it does not know of yet."""
    with Cluster(tmp_path, size=1) as cluster:
        (node,) = cluster.nodes
        client = node.client()
        assert client.request("PUT", "/box")[0] == 200
        for key in "found", "hidden":
            body = os.urandom(9000)
            assert client.request("PUT", f"/box/{key}", body=body)[0] == 200
            segment, at = place_of(node, body)
            with segment.open("r+b") as file:
                file.seek(at)
                file.write(bytes([body[0] ^ 1]))
        assert client.request("GET", "/box/found")[0] == 500
        wait_for("the alarm", lambda: ALARM in [one["name"] for one in node.status()["alarms"]])
        yield node


def card_of(console, alarm=ALARM):
    alarms = console.page.get_by_role("region", name="Alarms")
    return alarms.get_by_role("listitem").filter(
        has=console.page.locator(".row > code", has_text=alarm)
    )


def test_an_alarm_shows_its_steps_and_one_is_taken(damaged, open_console):
    console = open_console(damaged.admin)
    with console.page.expect_response("**/api/v1/repair") as answer:
        console.sign_in(at="health")
    problems = answer.value.json()["problems"]
    (steps,) = (one["steps"] for one in problems if one["alarm"]["name"] == ALARM)
    card = card_of(console)
    expect(card).to_contain_text("Run hamster repair on n1.")
    shown = card.get_by_role("listitem")
    expect(shown).to_contain_text([step["text"].replace("`", "") for step in steps])
    console.look("repair-plan")

    passes = damaged.status()["scrub_passes"]
    scrub = shown.nth([step["remedy"] for step in steps].index("scrub"))
    scrub.get_by_role("button", name="Scrub now").click()
    expect(scrub).to_contain_text("Damaged shards found since the node started:")
    assert damaged.status()["scrub_passes"] > passes
    wait_for("the other damage", lambda: "box/hidden" in damaged.verb("objects", "-lost").stdout)
    console.look("repair-scrubbed")
    console.page.close()


@pytest.mark.full
def test_only_steps_that_can_apply_are_shown_and_each_once(damaged, open_console):
    both = {"shards_beyond_repair", "objects_unreadable"}
    damaged.verb("scrub")
    wait_for("both alarms", lambda: both <= {one["name"] for one in damaged.status()["alarms"]})
    console = open_console(damaged.admin).sign_in(at="health")
    expect(card_of(console, "objects_unreadable")).to_contain_text(
        "The steps that it shares with shards_beyond_repair are shown there."
    )
    console.look("repair-shared-steps")
    screen = console.page.get_by_role("region", name="Alarms").inner_text()
    for text in screen, damaged.verb("repair", "-dry-run").stdout:
        assert text.count("hamster accept-loss -all") == 1, text
        assert "List the objects with" in text
        assert "hamster backup restore" not in text  # This store has no backup.
        for step in "Start the nodes", "Bring back the disks", "remove NODE", "remove DISK":
            assert step not in text
    console.page.close()


@pytest.mark.full
def test_no_step_is_offered_for_another_node_and_none_is_hidden_by_an_error(damaged, open_console):
    def of_another_node(route):
        plan = route.fetch().json()
        route.fulfill(json=plan | {"problems": [one | {"node": "n2"} for one in plan["problems"]]})

    console = open_console(damaged.admin)
    console.page.route("**/api/v1/repair", of_another_node)
    card = card_of(console.sign_in(at="health"))
    expect(card).to_contain_text("Run hamster repair on n2.")
    expect(card.get_by_role("button", name="Scrub now")).to_have_count(0)

    console.provokes(500)
    console.page.unroute_all(behavior="wait")
    console.page.route("**/api/v1/repair", lambda route: route.fulfill(status=500))
    with console.page.expect_response("**/api/v1/repair"):
        console.page.reload()
    (action,) = (one["action"] for one in damaged.status()["alarms"] if one["name"] == ALARM)
    expect(card).to_contain_text(action.replace("`", ""))
    console.page.close()
