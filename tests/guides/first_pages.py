"""Follows the five first pages. Each function leaves a machine as its page does."""

import re

from webhook_receiver import Receiver

# Or each node would write 800 MB of empty files. A package gets no test settings.
SMALL_FILES = "[Manager]\nDefaultEnvironment=HAMSTER_TEST_SETTINGS=files=4MiB\n"


def install(machine, page):
    from_source, from_package = page["make -C hamster install"], page["./hamster_*.deb"]
    machine.follow(page["e2fsprogs"])
    if machine.path("/dist/staged").exists():
        machine.write("/etc/systemd/system.conf.d/test.conf", SMALL_FILES)
        # The last step of `make install`. test_make_install.py in tests/e2e clones and compiles.
        last_step = {from_source.text: "/dist/staged/install"}
        machine.follow(from_source, replace=last_step)
        page.leave_out(from_package, because="it is run if HAMSTER_PACKAGE is set")
    else:
        machine.run("cp /dist/*.deb .")
        machine.follow(from_package)
        page.leave_out(from_source, because="the package is installed instead")
    machine.follow(page["openssl req"], replace={"SERVER_IP": machine.address})
    assert "CA:TRUE" not in machine.run("openssl x509 -noout -text -in /etc/hamster/cert.pem")
    machine.configure(page["tls-cert ="])
    machine.follow(page["config check"])


def mount_disks(machine, page):
    """The steps of disks.md before the first start, which a node of a cluster also takes."""
    for number in range(1, 5):
        machine.follow(page["mkfs"], replace={"NUMBER": number, "/dev/sdX": machine.add_disk()})
    machine.configure(page["data-dir ="])


def disks(machine, page):
    mount_disks(machine, page)
    machine.follow(page["systemctl enable"])
    machine.follow(page["disk list"], wait_s=30)
    machine.follow(page["hamster-keys.tar"])


def key_pair_in(printed):
    """The access key ID and the secret, from what `hamster user create` has printed."""
    return re.search(r"(?s)\b([A-Z0-9]{20})\b.*?[\s=]([\w+/-]{40})\n", printed).groups()


def users(machine, page):
    key_pair = key_pair_in(machine.follow(page["user create"]))
    machine.follow(page["endpoint_url"])
    machine.follow(page["aws configure\n"], answers=[*key_pair, "", ""])
    machine.follow(page["s3 mb"], page["hello.txt"], page["hamster protect"])


def second_copy(machine, page):
    device = machine.add_disk()
    machine.run(f"mkfs.ext4 -q {device}; mkdir /mnt/usb")
    machine.run(f"echo {device} /mnt/usb ext4 nofail >> /etc/fstab; systemctl daemon-reload")
    machine.run("mount /mnt/usb")
    machine.follow(*page.section("Back up to a disk"))


def pair(first, second, page):
    """The optional part of second-copy.md. `second` has followed install.md and disks.md."""
    address = {"SECOND_IP": second.address}
    first.write("/root/second.pem", second.read("/etc/hamster/cert.pem"))
    printed = first.follow(page["site pair https"], replace=address)
    token = re.search(r"-token (\S+)", printed)[1]
    second.follow(page["site pair -token"], replace={"TOKEN": token})
    waiting = second.follow(page["site consent\n"], wait_s=60)
    second.follow(page["-accept"], replace={"ID": re.search(r"\b[0-9a-f]{6,}\b", waiting)[0]})
    first.follow(page["site status -watch"])
    first.follow(page["site verify"], replace=address)


def add_destinations(machine, page, alerts, beats):
    machine.follow(page["ALERT_URL"], replace={"ALERT_URL": alerts.url})
    machine.follow(page["HEARTBEAT_URL"], replace={"HEARTBEAT_URL": beats.url})


def monitoring(machine, page):
    """The receiver does not outlive this call. So the destinations are removed again, or the
    machine would raise `alert_failing` in the middle of another test."""
    with machine.network.within(Receiver) as receiver:
        add_destinations(machine, page, receiver, receiver)
        machine.run("hamster alert remove pulse; hamster alert remove phone")


ALL = {
    "install": install,
    "disks": disks,
    "users": users,
    "second-copy": second_copy,
    "monitoring": monitoring,
}
