"""Health, nodes and encryption: an operator's jobs, held against what the command line says."""

import base64
import copy
import glob
import hashlib
import itertools
import os
import re
import subprocess
from pathlib import Path

import pytest
from console_client import Console
from console_page import DESKTOP, PICTURES
from hamster_process import BINARY, environment
from master_keys import allow_encrypt
from own_kernel import after_boot, as_container
from playwright.sync_api import expect

from cluster import Cluster, Node, all_there, wait_for

ODD_KEY = "it's <b>$(id) `x` \x15 שלום 🐹 " + "long-" * 30 + ".txt"
NO_ANSWER = "ERR_CONNECTION_RE|ERR_EMPTY_RESPONSE"


def url_of(node):
    return f"http://127.0.0.1:{node.admin_port}"


def put(node, path, body=b"", **more):
    status, headers, said = node.client(60).request("PUT", path, body=body, **more)
    assert status == 200, said
    return headers


def verdict(console):
    return console.page.get_by_role("region", name="State of the data")


def panel(console):
    return console.page.locator(".side-panel")


def tile(console, name):
    return console.page.get_by_role("link", name=re.compile(rf"^{name} (Up|Down|Drain)"))


def setting(console, title):
    return console.page.get_by_role("group", name=title, exact=True)


def answer(console, button):
    """Presses a button of the dialog that has just been asked for."""
    console.dialog.get_by_role("button", name=button, exact=True).click()


def command_in(console, label="Command"):
    return console.dialog.get_by_role("group", name=label).locator("pre").inner_text()


def sign_in_with(policy, node, open_console):
    pair = node.json("user", "create", policy)
    node.json("policy", "attach", policy, policy)
    console = open_console(url_of(node))
    return console.sign_in(pair["access_key_id"], pair["secret_access_key"], at="health")


def buttons_on(console):
    """Without those that only copy, sort, or show a command."""
    harmless = "Copy|Bucket$|Objects$|Size$|What to do about"
    return console.page.get_by_role("main").get_by_role(
        "button", name=re.compile(f"^(?!{harmless})")
    )


@pytest.fixture
def cluster(tmp_path):
    made = Cluster(tmp_path)
    yield made
    made.close()


@pytest.fixture
def alone(cluster):
    return cluster.found()


def start_in_zones(cluster, size):
    """Each node sees a host name and a boot id of its own."""
    for number in range(size):
        token = cluster.any().token() if number else None
        node = cluster.new_node()
        node.prefix = [*after_boot(cluster.home), *as_container(f"store-{number + 1}")]
        node.flags = ["-zone", f"room-{'abc'[number % 3]}"]
        (node if token else node.init()).start(token=token)
    cluster.wait_profile({3: "2+1", 6: "4+2"}[size], limit_s=300)


def make_traffic(node, steps):
    """Until so many steps of the history have requests."""
    routes = Console(url_of(node)).sign_in()
    put(node, "/photos")
    put(node, "/backups")
    rounds = itertools.count()

    def has_history():
        number = next(rounds)
        path = f"/{'photos' if number % 3 else 'backups'}/{number}"
        put(node, path, os.urandom(140_000 + number % 60 * 4000))
        for _ in range(1 + number // 25 % 4):
            assert node.client().request("GET", path)[0] == 200
        series = routes.call("v1/metrics/history", seconds=900).ok()["series"]
        requests = next(one for one in series if one["name"] == "requests_per_second")
        return sum(map(bool, requests["values"])) >= steps

    wait_for("traffic in the history", has_history, limit_s=60 + 10 * steps, every_s=0.6)


@pytest.mark.full
def test_a_cluster_is_watched_while_its_nodes_die(cluster, open_console):
    # The picture for the manual has more to show.
    size, steps, losses = (
        (6, 30, "any 2 nodes, any 2 hosts") if PICTURES else (3, 1, "any node, any host")
    )
    start_in_zones(cluster, size)
    first, second, third = cluster.nodes[:3]
    make_traffic(first, steps)
    console = open_console(url_of(first)).sign_in(at="")
    page = console.page
    expect(verdict(console)).to_contain_text(
        f"Your data is safe: every object survives the loss of {losses}, or any zone."
    )
    heading = verdict(console).get_by_role("heading")
    wait_for("the same summary", lambda: heading.inner_text() == first.status()["summary"])
    expect(setting(console, "Nodes up")).to_contain_text(f"{size} of {size}")
    expect(page.get_by_role("slider")).to_have_count(6)
    page.set_viewport_size(DESKTOP | {"height": 1100})  # all of it in one picture
    console.look("health")

    requests = page.get_by_role("slider", name="Requests")
    requests.press("Home")
    expect(requests).to_have_attribute("aria-valuenow", "0")
    requests.press("ArrowRight")
    expect(requests).to_have_attribute("aria-valuenow", "1")
    expect(requests).to_have_attribute("aria-valuetext", re.compile(r"UTC, Answered: (\d|no v)"))
    expect(requests).to_have_accessible_description(
        re.compile(r"Answered: between .* and [\d.]+/s")
    )
    page.get_by_label("Time range").select_option(label="Last 24 hours")
    expect(page.get_by_text(re.compile(r"goes back only \d+ minutes?"))).to_be_visible()
    assert console.place == "health?range=24h"

    console.link("Nodes").click()
    zone = page.get_by_role("region", name="room-b")
    expect(zone.get_by_role("group", name="Host store-2")).to_contain_text("n2")
    console.look("nodes")
    console.link("Can I stop…?").click()
    page.get_by_label("Node, host or zone").select_option(label="Zone room-b")
    expect(console.dialog).to_contain_text("Yes: the others keep serving without n2")
    console.look("can-stop")
    answer(console, "Close")

    successor = second if cluster.leader() is first else first
    if cluster.leader() is not successor:
        tile(console, successor.name).click()
        console.choose(f"Actions for {successor.name}", "Make it the leader")
        expect(tile(console, successor.name)).to_contain_text("Leader")
    assert cluster.leader() is successor

    third.kill()
    console.link("Health").click()
    alarms = page.get_by_role("region", name="Alarms")
    expect(alarms.get_by_role("heading", name="n3 is down")).to_be_visible()
    [told, *_] = wait_for(
        "the alarm", lambda: [one for one in first.status()["alarms"] if one["name"] == "node_down"]
    )
    # The card names the node for `hamster repair`, and has the steps as a list.
    steps = re.sub(r"^Run `hamster repair`[^.]*\. ", "", told["action"]).split(". ")
    for text in (told["name"], told["meaning"], "Run hamster repair on n1.", *steps):
        expect(alarms.get_by_role("listitem").first).to_contain_text(text.replace("`", ""))
    served = told["manual"].replace("docs/", "manual/").replace(".md", ".html")
    expect(alarms.get_by_role("link", name="the manual").first).to_have_attribute("href", served)
    expect(verdict(console)).to_contain_text("Needs your attention: n3 is down")
    expect(verdict(console)).not_to_contain_text("is safe")
    page.get_by_text("What survives how many more losses").click()
    console.look("health-alarm")

    console.link("Open n3").click()
    expect(panel(console)).to_contain_text("systemctl start hamster")
    console.look("node-down")
    console.link("Replace").click()
    page.get_by_label("Address", exact=True).fill("10.0.0.4:7946")
    page.get_by_role("radio", name="As the installed service").check()
    answer(console, "Show the command")
    assert re.fullmatch(
        rf"runuser -u hamster -- hamster join -node n{size + 1}"
        r" -listen 10.0.0.4:7946 -zone room-c -replaces n3 -token \S+ &&\n"
        "systemctl enable --now hamster",
        command_in(console),
    )
    console.go("nodes?stop=zone:room-b")
    expect(console.dialog).to_contain_text("No, do not stop it")

    console.provokes(503, NO_ANSWER)
    console.go("health")
    for node in cluster.running()[1:]:
        node.kill()
    expect(verdict(console)).to_contain_text("not known while no leader answers")
    expect(alarms).to_contain_text("no_leader")
    console.look("health-no-leader")

    first.kill()
    expect(page.get_by_role("alert").first).to_contain_text("n1 does not answer")
    expect(verdict(console)).to_contain_text("The present state is not known.")
    console.look("health-old")


def add_by_the_command(console, node, tmp_path):
    """Runs what the page shows, in a shell."""
    page = console.page
    console.link("Add a node").click()
    expect(console.dialog).to_contain_text("Other machines cannot reach n1")
    expect(page.get_by_label("Name", exact=True)).to_have_value(node.name)
    page.get_by_label("Name", exact=True).fill("n1")
    expect(console.dialog).to_contain_text("A member has this name.")
    page.get_by_label("Name", exact=True).fill(node.name)
    page.get_by_label("Address", exact=True).fill(node.listen)
    page.get_by_label("Data directory").fill(node.data_dir)
    page.get_by_label("S3 address").fill(f"127.0.0.1:{node.port}")
    console.look("add-node")
    answer(console, "Show the command")
    expect(console.dialog).to_contain_text(f"Waiting for {node.name} to join")
    console.look("add-node-command")

    programs = tmp_path / "bin"
    programs.mkdir()
    (programs / "hamster").symlink_to(BINARY)
    command = ["/bin/sh", "-c", f"exec {command_in(console)}"]
    node.spawn(command, env=environment() | {"PATH": str(programs)}, cwd=tmp_path)
    expect(console.dialog).to_contain_text(f"{node.name} has joined")
    answer(console, "Close")


@pytest.mark.full
@pytest.mark.long
def test_a_node_is_added_and_drained_under_a_sub_path(
    cluster, alone, behind_nginx, open_console, tmp_path
):
    cluster.grow()
    cluster.wait_profile("1+1")
    put(alone, "/photos")
    stored = {f"/photos/{number}": os.urandom(200_000) for number in range(4)}
    for path, body in stored.items():
        put(alone, path, body)
    console = open_console(behind_nginx(alone)).sign_in(at="nodes")
    page = console.page

    third = Node(tmp_path, "n3", data_dir=str(tmp_path / "it's $HOME"))
    cluster.nodes.append(third)
    add_by_the_command(console, third, tmp_path)
    cluster.wait_profile("2+1")
    assert cluster.members(third)["n3"]["address"] == third.listen

    profile = page.get_by_role("region", name="Storage profile")
    console.button("Change profile").click()
    expect(page.get_by_role("radio", name="3+2")).to_be_disabled()
    page.get_by_role("radio", name="1+1").check()
    console.look("profile")
    answer(console, "Save")
    expect(profile).to_contain_text("Chosen")
    assert wait_for("the layout", cluster.layout)["pinned"] == "1+1"
    cluster.wait_profile("1+1")  # or it may come after the wait for 2+1 below
    console.button("Change profile").click()
    page.get_by_role("radio", name="Automatic").check()
    answer(console, "Save")
    cluster.wait_profile("2+1")
    expect(profile).to_contain_text("2+1: 67%")

    console.button("Optimize").click()
    expect(console.dialog).to_contain_text("Store older objects")
    expect(console.dialog).not_to_contain_text("backup")
    made = alone.verb("backup-metadata", tmp_path / "backup")
    assert made.returncode == 0, made
    expect(console.dialog).to_contain_text("hamster backup-metadata")
    answer(console, "Optimize")

    def is_optimized():
        layout = wait_for("the layout", cluster.layout)
        blobs = {some["profile"]: some["blobs"] for some in layout["stored"]}
        return blobs.get("2+1") == len(stored) and not layout["reencode"]

    wait_for("all objects are 2+1", is_optimized)

    tile(console, "n3").click()
    for agrees in (False, True):
        panel(console).get_by_role("button", name="Drain", exact=True).click()
        expect(console.dialog).to_contain_text("all reads and writes fail")
        console.look("drain-to-two")
        answer(console, "Drain")
        expect(console.dialog).to_contain_text("Without n3, objects have 2 nodes.")
        expect(console.dialog).to_contain_text("1+1: 50% of the capacity is usable")
        assert not cluster.members(alone)["n3"]["leaving"]
        if agrees:
            console.look("drain-question")
        answer(console, "Drain and use 1+1" if agrees else "Cancel")
    expect(panel(console).get_by_role("progressbar")).to_be_visible()
    expect(panel(console).get_by_role("button", name="Cancel the drain")).to_be_visible()
    console.look("draining")

    wait_for("n3 is empty", lambda: cluster.members(alone)["n3"]["state"] == "drained", limit_s=180)
    panel(console).get_by_role("button", name="Remove").click()
    expect(console.dialog).to_contain_text("still holds the metadata, the cluster secret")
    answer(console, "Remove")
    expect(panel(console)).to_contain_text("n3 is no member any more")
    expect(panel(console)).to_contain_text("Erase the disk")
    expect(panel(console)).to_contain_text("also runs n1 and n2")
    expect(panel(console)).not_to_contain_text("systemctl")
    console.link("Add a node").click()
    expect(page.get_by_label("Name", exact=True)).to_have_value("n4")
    assert sorted(cluster.members(alone)) == ["n1", "n2"]
    all_there(alone, stored)


def test_encryption_needs_a_master_key(alone, open_console):
    console = open_console(url_of(alone)).sign_in(at="encryption")
    console.provokes(409)
    console.button("Turn on").click()
    answer(console, "Turn on")
    expect(console.dialog.get_by_role("alert")).to_contain_text("needs a master key")
    console.look("encryption-refused")
    assert not alone.status()["encrypts_all"]


def test_a_lone_node_is_encrypted_and_its_keys_are_rotated(alone, open_console):
    allow_encrypt(alone)
    console = open_console(url_of(alone)).sign_in(at="health")
    page = console.page
    expect(verdict(console)).to_contain_text("objects do not survive the loss of its disk")
    expect(verdict(console)).not_to_contain_text("is safe")
    expect(console.button("New bucket")).to_be_visible()
    console.look("health-empty")

    put(alone, "/photos")
    put(alone, "/photos/old", b"plain")
    console.link("Encryption").click()
    expect(setting(console, "Stored objects")).to_contain_text("Not encrypted: 1 object (5 B).")
    console.look("encryption-off")
    console.button("Turn on").click()
    answer(console, "Turn on")
    expect(setting(console, "New objects")).to_contain_text("All new objects are encrypted.")
    assert alone.status()["encrypts_all"]
    console.button("Encrypt all").click()
    answer(console, "Encrypt all")
    expect(setting(console, "Stored objects")).to_contain_text("No stored object is unencrypted.")

    console.provokes(400)
    console.button("Create a key").click()
    page.get_by_label("Name", exact=True).fill("no spaces")
    answer(console, "Create")
    expect(console.dialog.get_by_role("alert")).to_contain_text("1 to 64 letters")
    page.get_by_label("Name", exact=True).fill("project-x")
    answer(console, "Create")
    row = console.row("project-x")
    expect(row).to_contain_text("Ready")
    sse = "x-amz-server-side-encryption"
    put(alone, "/photos/plan", b"x", headers={sse: "aws:kms", f"{sse}-aws-kms-key-id": "project-x"})
    for action, state, is_read in (("Disable", "Disabled", False), ("Enable", "Ready", True)):
        console.choose("Actions for project-x", action)
        answer(console, action)
        expect(row).to_contain_text(state)
        assert (alone.client().request("GET", "/photos/plan")[0] == 200) == is_read
    console.choose("Actions for project-x", "Rotate")
    answer(console, "Rotate")
    expect(row).to_contain_text("2 · ")
    assert [key["version"] for key in alone.json("kms", "key", "list")["keys"]] == [1, 2]

    console.button("Rotate the CA").click()
    answer(console, "Rotate the CA")
    expect(setting(console, "Certificates of the nodes")).to_contain_text("old ones are refused")
    secret = Path(alone.data_dir, "cluster.secret")
    before = secret.read_bytes()
    console.button("Rotate the secret").click()
    console.look("rotate-secret")
    answer(console, "Rotate the secret")
    expect(setting(console, "Cluster secret")).to_contain_text("Now replace your safe copy")
    assert secret.read_bytes() != before
    page.reload()
    expect(setting(console, "Cluster secret")).to_contain_text("Now replace your safe copy")
    console.look("encryption")
    console.button("I have replaced it").click()
    expect(setting(console, "Cluster secret")).not_to_contain_text("Now replace")
    all_there(alone, {"/photos/old": b"plain", "/photos/plan": b"x"})


def damage(node, body):
    for path in glob.glob(f"{node.data_dir}/shards/segments/*"):
        with open(path, "r+b") as file:
            if (found := file.read().find(body)) >= 0:
                file.seek(found)
                file.write(bytes([body[0] ^ 1]))
                return
    raise AssertionError("the bytes are nowhere")


def test_an_operator_acts_and_an_auditor_only_looks(alone, open_console):
    body = os.urandom(2000)
    put(alone, "/records", headers={"x-amz-bucket-object-lock-enabled": "true"})
    digest = base64.b64encode(hashlib.sha256(body).digest()).decode()
    held = {"x-amz-object-lock-legal-hold": "ON", "x-amz-checksum-sha256": digest}
    put(alone, f"/records/{ODD_KEY}", body, headers=held)
    console = sign_in_with("operator", alone, open_console)
    page = console.page

    console.link("Usage").click()
    console.button("Quota of records").click()
    page.get_by_label("Objects", exact=True).fill("1")
    console.look("quota")
    answer(console, "Save")
    expect(console.row("records")).to_contain_text("100% of 1 object")
    assert alone.client().request("PUT", "/records/more", body=b"x")[0] == 403
    console.look("usage")
    console.button("Quota of records").click()
    answer(console, "Remove quota")
    expect(console.row("records")).to_contain_text("None")
    page.get_by_label("Show usage").select_option(label="By owner")
    console.button("Set a user’s quota").click()
    page.get_by_label("User", exact=True).fill("operator")
    page.get_by_label("Size", exact=True).fill("2")
    answer(console, "Save")
    expect(console.row("operator")).to_contain_text("0% of 2 GiB")
    quotas = alone.json("quota", "list")["quotas"]
    assert [(quota["name"], quota["bytes"]) for quota in quotas] == [("operator", 2 << 30)]

    damage(alone, body)
    console.go("nodes/n1")
    console.button("Scrub now").click()
    expect(panel(console)).to_contain_text("Damaged shards found since the node started: 1.")
    expect(console.link("Add a node")).to_have_count(0)
    console.look("node")
    console.go("health")
    expect(verdict(console)).to_contain_text("Act now")
    console.link("List the objects").first.click()
    remedies = page.get_by_role("button", name="What to do about")
    expect(remedies).to_have_text("What to do")
    console.look("lost-objects")
    remedies.click()
    console.look("lost")
    accept = command_in(console, "If you have no copy").removeprefix("hamster ")
    assert accept.isprintable()
    installed = environment() | {"HAMSTER_DATA_DIR": alone.data_dir}
    subprocess.run(["bash", "-c", f"{BINARY} {accept} -force"], check=True, env=installed)
    console.go("encryption")
    expect(console.button("Rotate the CA")).to_be_visible()
    expect(console.button("Rotate the secret")).to_have_count(0)
    expect(console.button("Turn on")).to_have_count(0)

    console = sign_in_with("auditor", alone, open_console)
    page = console.page
    for place, text in {
        "health": "This is the only node",
        "health/usage": "records",
        "health/objects": "loss accepted",
        "nodes": "1 data and 0 parity shards",
        "encryption": "Certificates of the nodes",
    }.items():
        console.go(place)
        expect(page.get_by_role("main")).to_contain_text(text)
        expect(page.locator(".loading")).to_have_count(0)
        expect(buttons_on(console)).to_have_count(0)
    console.go("health/objects")
    console.look("objects")
    console.link("Locks").click()
    page.get_by_label("Bucket", exact=True).fill("records")
    console.button("Show report").click()
    expect(page.get_by_role("main")).to_contain_text("1 version is locked; 0 more had a lock.")
    console.look("locks")


@pytest.mark.full
def test_sixty_nodes_of_two_releases(alone, open_console):
    """The answer of one real node, with its member made sixty."""
    status = alone.status()
    [real] = status["cluster"]["members"]
    members = []
    for number in range(60):
        member = copy.deepcopy(real)
        member.update(node=f"n{number + 1}", node_id=f"{number:032x}", role="learner", leader=False)
        member.update(zone=f"room-{'abc'[number % 3]}", host=f"store-{number % 15}.example.org")
        if number % 2:
            member.update(version="0.7.0", vitals=None, repair=None, disk_free_bytes=None)
        members.append(member)
    members[6].update(state="down", silent_ms=90_000)
    members[8].update(node="long-" * 12, state="degraded", full=True, disk_free_bytes=0)
    status["cluster"].update(
        members=members,
        next_level={"level": status["level"] + 1, "waits_for": ["n2 runs 0.7.0"]},
        releases={
            release: [member["node"] for member in members if member["version"] == release]
            for release in ("0.7.0", real["version"])
        },
    )
    console = open_console(url_of(alone))
    console.page.route("**/api/v1/status", lambda route: route.fulfill(json=status))
    console.sign_in(at="nodes")
    expect(console.page.get_by_role("main")).to_contain_text("waits for this: n2 runs 0.7.0")
    console.look("nodes-60")
    console.page.get_by_role("searchbox").fill("down")
    expect(console.page.locator(".operator-node")).to_have_count(1)
    expect(tile(console, "n7")).to_contain_text("Silent for 2 minutes")
