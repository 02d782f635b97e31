"""A machine with several disks: they are added, replaced and removed in the console alone."""

import contextlib
import copy
import os
import re
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from console_page import ConsolePage
from hamster_process import BINARY, DiskNode, environment, wait_for
from own_disk import can_make_disks, own_disk
from playwright.sync_api import Locator, Route, expect
from steady_load import PatientClient

Mount = Callable[[int], str]
Open = Callable[[str], ConsolePage]
BODY = os.urandom(400_000)


@pytest.fixture
def mount(tmp_path: Path) -> Iterator[Mount]:
    """`mount(3)` is the path of a new, empty disk."""
    if not can_make_disks():
        pytest.skip("needs root and loop devices")
    with contextlib.ExitStack() as mounted:

        def one(number: int) -> str:
            path = str(tmp_path / f"disk{number}")
            mounted.enter_context(own_disk(path, "2G"))
            return path

        yield one


def fill(node: DiskNode) -> None:
    client = PatientClient([node], 0)
    assert client.request("PUT", "/box")[0] == 200
    for number in range(20):
        assert client.request("PUT", f"/box/{number}", body=BODY)[0] == 200


def check(node: DiskNode) -> None:
    for number in range(20):
        assert PatientClient([node], 0).request("GET", f"/box/{number}")[2] == BODY


@contextlib.contextmanager
def console_of(node: DiskNode, open_console: Open) -> Iterator[ConsolePage]:
    console = open_console(f"http://127.0.0.1:{node.admin_port}")
    yield console
    console.page.close()  # before its node stops


def bay(console: ConsolePage, text: str) -> Locator:
    bays = console.page.get_by_role("group", name="Disks of n1")
    return bays.get_by_role("link", name=re.compile(rf"^{text}\b"))


def verdict(console: ConsolePage) -> Locator:
    return console.page.get_by_role("region", name="State of the data")


def panel(console: ConsolePage) -> Locator:
    return console.page.locator(".side-panel")


def look_with_short_paths(console: ConsolePage, name: str, home: Path) -> None:
    """For the manual."""

    def shorten(route: Route) -> None:
        answer = route.fetch()
        route.fulfill(response=answer, body=answer.text().replace(str(home), "/mnt"))

    console.page.route("**/v1/status", shorten)
    expect(panel(console)).not_to_contain_text(str(home))
    console.look(name)
    console.page.unroute_all(behavior="wait")


def test_an_unknown_device_is_not_claimed(tmp_path: Path, mount: Mount, open_console: Open) -> None:
    node = DiskNode(tmp_path, "n1", [mount(1), mount(2), str(tmp_path / "memory")])
    node.flags = node.disk_flags
    os.mkdir(node.paths[2])
    in_memory = 'mount -t tmpfs -o size=2g,mode=700 none "$0" && exec "$@"'
    node.prefix = ["unshare", "--mount", "sh", "-c", in_memory, node.paths[2]]
    with node, console_of(node.found(), open_console) as console:
        fill(node)
        console.sign_in(at="health")
        expect(verdict(console)).to_contain_text("only if n1/d3 shares no device with another disk")
        expect(verdict(console).get_by_role("listitem")).to_have_text("1 disk not checked")


def test_a_dead_disk_is_replaced(tmp_path: Path, mount: Mount, open_console: Open) -> None:
    node = DiskNode(tmp_path, "n1", [mount(number) for number in range(1, 5)])
    node.flags = node.disk_flags
    with node, console_of(node.found(), open_console) as console:
        fill(node)
        console.sign_in(at="health")
        expect(verdict(console)).to_contain_text("object survives the loss of any disk.")
        console.look("disks-health")

        erase = ["find", node.paths[2], "-mindepth", "1", "-delete"]
        wait_for("d3 is erased", lambda: subprocess.call(erase) == 0)
        expect(verdict(console)).to_contain_text("would not survive the loss of one more disk")
        expect(console.page.get_by_role("group", name="Disks in use")).to_contain_text("3 of 4")
        expect(verdict(console)).to_contain_text("Needs your attention: disk n1/d3")
        title = console.page.get_by_role("heading", level=3, name="disk n1/d3")
        expect(title).to_have_text(re.compile(r"^disk n1/d3 (is missing|has failed)$"))
        expect(console.page.locator("main")).not_to_contain_text("`")
        to_dialog = "#/nodes/n1/d3?disk=replace"
        expect(console.link("Replace n1/d3")).to_have_attribute("href", to_dialog)
        console.look("disks-alarm")
        console.link("Open n1/d3").click()
        expect(panel(console)).to_contain_text(node.paths[2])
        expect(bay(console, "d3 (Failed|Missing)")).to_be_visible()
        expect(console.button("Remove")).to_have_count(0)
        look_with_short_paths(console, "disks", tmp_path)

        console.link("Replace disk").click()
        expect(console.dialog).to_contain_text(f"take it out: {node.paths[2]}, /dev/loop")
        expect(console.dialog).to_contain_text(f"chown --reference {node.paths[0]}/hamster.format")
        new = mount(5)
        console.dialog.get_by_role("radio", name=new, exact=True).check()
        console.look("disks-replace")
        console.button("Replace disk").click()
        expect(panel(console)).to_contain_text("n1/d5")
        expect(bay(console, "d5 Works")).to_be_visible()
        expect(bay(console, "d3")).to_have_count(0)
        console.go("health")
        expect(verdict(console)).to_contain_text("object survives the loss of any disk.")
        check(node)


def test_a_disk_is_prepared_by_the_commands(
    tmp_path: Path, mount: Mount, open_console: Open
) -> None:
    node = DiskNode(tmp_path, "n1", [mount(1), mount(2)])
    node.flags = node.disk_flags
    image, place = tmp_path / "image", tmp_path / "new"
    image.touch()
    os.truncate(image, 512 << 20)
    with contextlib.ExitStack() as stack:
        stack.callback(subprocess.call, ["umount", place])
        console = stack.enter_context(console_of(stack.enter_context(node).found(), open_console))
        console.sign_in(at="nodes/n1?disk=add")
        console.dialog.locator("summary").click()
        script = "\n".join(console.dialog.locator("pre").all_inner_texts())
        script = script.replace("/dev/NEW", str(image)).replace("/mnt/disk3", str(place))
        assert "/mnt/" not in script.replace(str(tmp_path), "")
        script = script.replace("\nhamster ", f"\n{BINARY} ")
        subprocess.run(["/bin/sh", "-ec", script], env=environment(), check=True)
        wait_for(node.disks, lambda: list(node.disks()) == ["d1", "d2", "d3"])


def test_with_one_of_two_disks_dead_nothing_fits(tmp_path: Path, open_console: Open) -> None:
    node = DiskNode(tmp_path, "n1", [str(tmp_path / "d1"), str(tmp_path / "d2")])
    with node, console_of(node.found(), open_console) as console:
        fill(node)
        erase = ["find", node.paths[1], "-mindepth", "1", "-delete"]
        wait_for("d2 is erased", lambda: subprocess.call(erase) == 0)
        console.sign_in(at="health")
        expect(verdict(console)).to_contain_text("Act now: uploads fail, while n1/d2 is down")
        expect(console.page.get_by_role("group", name="Space for")).to_contain_text(
            re.compile(r"(?<![\d.])0 B")
        )
        assert node.client().request("PUT", "/box/new", body=BODY)[0] == 503
        console.look("uploads-fail")


@pytest.mark.full
def test_a_lone_node_grows_and_shrinks(tmp_path: Path, mount: Mount, open_console: Open) -> None:
    node = DiskNode(tmp_path, "n1", [mount(1)])
    node.flags = []
    with node, console_of(node.found(), open_console) as console:
        fill(node)
        console.sign_in(at="nodes/n1")
        for number in 2, 3:
            console.link("Add disk").click()
            expect(console.button("Add disk")).to_be_disabled()
            console.dialog.get_by_role("radio", name=mount(number), exact=True).check()
            console.button("Add disk").click()
            expect(bay(console, f"d{number} Works")).to_be_visible()
        wait_for("2+1", lambda: node.status()["cluster"]["layout"]["profile"] == "2+1")
        console.button("Drain").click()
        expect(console.dialog).to_contain_text("only two disks remain")
        console.look("disks-drain-to-two")
        console.dialog.get_by_role("button", name="Drain", exact=True).click()
        expect(console.dialog).to_contain_text("what changes without n1/d3")
        console.look("disks-drain")
        console.dialog.get_by_role("button", name="1+1").click()
        expect(console.button("Cancel the drain")).to_be_visible()
        console.button("Remove").click()
        with console_of(node, open_console) as late:
            late.provokes(404)
            late.holds_toasts()
            late.sign_in(at="nodes/n1/d3").button("Remove").click()
            console.dialog.get_by_role("button", name="Remove", exact=True).click()
            expect(panel(late)).to_contain_text("n1/d3 was removed")
            late.button("Remove").click()
            expect(late.page.get_by_text("Somebody else has removed n1/d3")).to_be_visible()
            late.look("disks-removed-meanwhile")
        expect(panel(console)).to_contain_text("n1/d3 was removed")
        assert list(node.disks()) == ["d1", "d2"]
        check(node)


@pytest.mark.full
def test_a_viewer_sees_many_disks_and_changes_none(tmp_path: Path, open_console: Open) -> None:
    def with_more_machines(route: Route) -> None:
        status = route.fetch().json()
        members = status["cluster"]["members"]
        for name, count in ("n2", 12), ("n3", 60):
            member = copy.deepcopy(members[0]) | {"node": name, "node_id": name, "host": name}
            member["disks"] = [
                member["disks"][0] | {"disk": f"{name}/d{n}", "disk_id": f"{name}{n}"}
                for n in range(1, count + 1)
            ]
            member["disks"][4] |= {"health": "hangs", "state": "rebuilding"}
            members.append(member)
        route.fulfill(json=status)

    node = DiskNode(tmp_path, "n1", [str(tmp_path / name) for name in "ab"])
    with node, console_of(node.found(), open_console) as console:
        fill(node)
        pair = node.json("user", "create", "viewer")
        node.json("policy", "attach", "viewer", "auditor")
        console.sign_in(pair["access_key_id"], pair["secret_access_key"], at="health")
        expect(verdict(console)).to_contain_text("would not survive the loss of one more disk")
        console.link("Show the disks").click()
        bay(console, "d2").click()
        expect(panel(console)).to_contain_text("on the same device as n1/d1")
        for control in (
            console.link("Add disk"),
            console.link("Replace disk"),
            console.button("Drain"),
        ):
            expect(control).to_have_count(0)
        console.page.route("**/v1/status", with_more_machines)
        console.go("nodes")
        largest = console.page.get_by_role("group", name="Disks of n3")
        expect(largest.get_by_role("link")).to_have_count(60)
        console.look("disks-many")
        console.page.unroute_all(behavior="wait")

        # Its path is that of good disks too, as when disks have changed places.
        with console_of(node, open_console) as root:
            root.page.route("**/v1/status", with_more_machines)
            root.page.route("**/v1/disks/free", lambda route: route.fulfill(json={"paths": []}))
            root.sign_in(at="nodes/n2/d5?disk=replace")
            expect(root.dialog).to_contain_text("Unmount nothing: n2/d1 works")
            expect(root.dialog).to_contain_text("n2 sees no empty disk yet")
            root.page.unroute_all(behavior="wait")
