"""Two sites with every feature on meet one fault after the other, under load. No acknowledged write
is lost, each verdict is true, and nothing creeps. SOAK_MINUTES repeats the round for so long; `-s`
shows the progress and the samples."""

import collections
import contextlib
import json
import os
import random
import re
import shutil
import signal
import statistics
import time
import traceback
from collections.abc import Callable
from pathlib import Path

import pytest
from faulty_disk import MIB, cut_power, needs_faulty_disks
from master_keys import key_file
from soak_load import PATIENCE_S, Load
from soak_sites import BACKUP, PROOFS, SIGNING_SECRET, Machine, Sites, ask, do

from cluster import Node, wait_for

pytestmark = [needs_faulty_disks, pytest.mark.full, pytest.mark.long]

MINUTES = float(os.environ.get("SOAK_MINUTES", "0"))
WARM_MINUTES = 20  # in a shorter run, logs and buffers still fill after the first third
# For each sample: its most, and by how much its median may rise from the second third to the last.
# On each disk, the log and the segments grow and shrink in steps of 24 MiB; the log in six files.
LIMITS = {
    "memory_mib": (550, 16),
    "descriptors": (400, 18),
    "threads": (200, 16),
    "first_site_mib": (9 * 250, 9 * 12),
    "second_site_mib": (3 * 250, 3 * 12),
}


class Soak:
    """The process of n1 lives through all rounds, so that a leak adds up in it."""

    def __init__(self, sites: Sites) -> None:
        self.sites = sites
        self.n1, *self.mortal = sites.first
        self.dice = random.Random()  # no seed repeats the races of real processes
        self.load = Load(sites.first, self.find)
        self.findings: list[str] = []
        self.samples: list[dict[str, int]] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.begun = time.monotonic()

    def say(self, text: object) -> None:
        print(f"{time.strftime('%T')} {time.monotonic() - self.begun:5.0f} s  {text}", flush=True)

    def find(self, text: str) -> None:
        self.findings.append(text)
        self.say(f"WRONG: {text}")

    def prove(self, proof: Callable[..., None], *arguments: object) -> None:
        try:
            proof(*arguments)
        except AssertionError:
            self.find(traceback.format_exc())

    # Verdicts.

    def says_no(self, node: Node, line: str) -> None:
        """At once: the test knows that a yes would be false."""
        run = node.verb(*line.split(), limit_s=PATIENCE_S)
        self.counts["verdicts of no"] += 1
        if run.returncode == 0 or "hamster help" in run.stderr:
            self.find(f"`{line}` at {node.name} did not say no: {run.stdout}{run.stderr}")

    def comes_to_yes(self, node: Node, line: str) -> None:
        runs = []

        def is_yes() -> bool:
            runs.append(node.verb(*line.split(), limit_s=PATIENCE_S))
            # True on a busy machine, where the process of a device waits for a core.
            if slow := re.search(r"disk (\w+/d\d+) .* its disk is slow", runs[-1].stdout):
                self.counts["slow disks"] += 1
                owner = next(n for n in self.sites.machines if slow[1].startswith(f"{n.name}/"))
                owner.verb("accept-disk", slow[1])
            return runs[-1].returncode == 0

        self.counts["verdicts of yes"] += 1
        self.prove(wait_for, lambda: runs[-1], is_yes, PATIENCE_S, 1)

    def nothing_is_lost(self, node: Node) -> None:
        if lost := node.json("objects", "-lost")["objects"]:
            self.find(f"{node.name} calls objects lost: {lost[:3]}")

    def others(self, node: Machine) -> list[Machine]:
        return [other for other in self.sites.first if other is not node]

    def goes_on_without(self, node: Machine) -> None:
        """This is what the last "All is well" has promised."""
        self.says_no(self.n1, "status -check")
        self.says_no(self.n1, "can-stop -self")
        self.load.wait_writes(self.others(node))
        self.load.check_through(self.n1)
        self.prove(self.nothing_is_lost, self.n1)

    def cut(self, nodes: list[Machine]) -> None:
        assert all(node.is_running() for node in nodes)
        with self.load.hurrying():
            cut_power([disk for node in nodes for disk in node.devices], nodes, self.dice)

    def start(self, nodes: list[Machine]) -> None:
        for node in nodes:
            node.start(wait=False)
        for node in nodes:
            node.wait_ready(PATIENCE_S)

    # Faults.

    def kill_of_the_leader(self) -> None:
        def leader() -> Machine | None:
            return next((n for n in self.mortal if n.metric("hamster_raft_is_leader")), None)

        self.n1.signal(signal.SIGSTOP)  # if it leads, another one takes over
        node = wait_for("another leader", leader)
        self.n1.signal(signal.SIGCONT)
        self.comes_to_yes(self.n1, f"can-stop -node {node.name}")
        with self.load.hurrying():
            assert node.kill() == -signal.SIGKILL
        self.goes_on_without(node)
        self.start([node])

    def power_cut_of_a_node(self) -> None:
        node = self.dice.choice(self.mortal)
        self.cut([node])
        self.goes_on_without(node)
        self.start([node])

    def power_cut_of_the_majority(self) -> None:
        self.cut(self.mortal)
        self.says_no(self.n1, "status -check")
        self.says_no(self.n1, "can-stop -self")
        self.start(self.mortal)

    def failed_disk(self) -> None:
        """At n1 a disk without the metadata store, whose loss would free the node's memory."""
        node = self.sites.machines[self.counts["failed_disk"] % 4]
        disk = node.devices[1 if node is self.n1 else 0]
        (name,) = (name for name, row in node.disks().items() if row["path"] == str(disk.path))
        assert node.unexcused_damage() == 0, node.name
        disk.fail()
        wait_for(node.disks, lambda: node.disks().get(name, {}).get("health") == "failed")
        self.says_no(node, "status -check")
        self.load.wait_writes(self.sites.first)
        self.load.check_through(self.n1)
        disk.exchange()
        do(node, "disk", "replace", name)
        node.excuse_damage()

    def orderly_restart(self) -> None:
        node = self.dice.choice(self.mortal)
        self.load.wait_writes(self.sites.first)
        self.comes_to_yes(node, "can-stop -self")
        before = {one: len(one.failures) for one in self.load.writers if one.node is not node}
        assert node.stop() == 0
        self.goes_on_without(node)
        self.start([node])
        if failed := [failure for one, n in before.items() for failure in one.failures[n:]]:
            self.find(f"requests have failed although {node.name} could stop: {failed}")

    def power_cut_of_the_second_site(self) -> None:
        self.cut([self.sites.second])
        self.load.wait_writes(self.sites.first)
        self.says_no(self.n1, "site status")
        self.says_no(self.n1, "site verify")
        with self.load.resting():
            self.load.settle()
            self.start([self.sites.second])
            self.compare_sites()

    # Checks.

    def compare_sites(self) -> None:
        """The copy is read as soon as it is called ready."""
        self.comes_to_yes(self.n1, "site status")
        self.load.check_copy(self.sites.second)
        self.comes_to_yes(self.n1, "site verify")
        self.comes_to_yes(self.sites.second, "site status")
        self.prove(self.nothing_is_lost, self.sites.second)

    def heal(self) -> None:
        self.comes_to_yes(self.n1, f"backup run {BACKUP}")
        for node in self.sites.second, self.n1:
            self.comes_to_yes(node, "status -check")

    def sample(self) -> None:
        def used_mib(nodes: list[Machine]) -> int:
            return sum(shutil.disk_usage(path).used for n in nodes for path in n.paths) // MIB

        process = Path(f"/proc/{self.n1.process.pid}")
        status = dict(re.findall(r"(\w+):\s+(\d+)", (process / "status").read_text()))
        sample = {
            "memory_mib": int(status["RssAnon"]) >> 10,
            "descriptors": len(os.listdir(process / "fd")),
            "threads": int(status["Threads"]),
            "first_site_mib": used_mib(self.sites.first),
            "second_site_mib": used_mib([self.sites.second]),
        }
        self.samples.append(sample)
        self.say(f"  {sample}, {self.load.acknowledged()} writes")

    def nothing_creeps(self) -> None:
        assert self.n1.log().count(" ready: ") == 1, "n1 has begun anew"
        third = len(self.samples) // 3
        for name, (most, rise) in LIMITS.items():
            values = [sample[name] for sample in self.samples]
            parts = values[:third], values[third:-third], values[-third:]
            medians = [statistics.median(part) for part in parts]
            self.say(f"{name}: medians of the thirds {medians}, at most {max(values)}")
            if max(values) > most or (MINUTES >= WARM_MINUTES and medians[2] > medians[1] + rise):
                self.find(f"{name} creeps: {values}")

    def each_record_has_its_event(self) -> None:
        def missing() -> set[str]:
            events = [e for e in self.sites.receiver.events() if e.is_signed_with(SIGNING_SECRET)]
            heard = {one["s3"]["object"]["versionId"] for e in events for one in e.records}
            return self.load.records() - heard

        assert self.load.records()
        wait_for(missing, lambda: not missing(), PATIENCE_S)

    def each_record_has_its_replica(self) -> None:
        self.comes_to_yes(self.n1, "replication verify records -remote outside")
        there = self.sites.outside.client()
        for writer in self.load.followed:
            for (path, version), values in writer.allowed.items():
                if version:
                    assert ask(there, "GET", path, {"versionId": version}).shows(values[0])

    def each_record_is_in_the_audit_files(self) -> None:
        def missing() -> set[str]:
            files = self.sites.download_audit_files().rglob("*.jsonl")
            lines = [json.loads(line) for file in files for line in file.read_text().splitlines()]
            found = {line.get(field) for line in lines for field in ("version_id", "kind")}
            return (self.load.records() | {"read"}) - found

        wait_for(missing, lambda: not missing(), PATIENCE_S, 3)
        code, told = self.sites.verify_audit_files()
        assert code == 0, told
        file = max((self.sites.home / "audit").rglob("feed/**/*.jsonl"), key=os.path.getsize)
        file.write_bytes(file.read_bytes().replace(b'"shared"', b'"shaded"', 1))
        code, told = self.sites.verify_audit_files()
        assert code == 1, told

    def the_backup_has_every_write(self) -> None:
        with contextlib.closing(Node(self.sites.home, "restored")) as new:
            new.flags = ["-master-key-file", key_file(self.sites.home, "restored.key")]
            run = self.sites.place.restore(new.init().start())
            assert run.returncode == 0, run
            self.load.check_through(new)

    def a_real_loss_is_named(self) -> None:
        """At the store without redundancy. So the same question at the sites could have failed."""
        node, body = self.sites.outside, os.urandom(1000)
        ask(node.client(), "PUT", "/moved/doomed", body=body)
        assert node.stop() == 0
        for file in filter(Path.is_file, Path(node.data_dir, "shards").rglob("*")):
            if (at := file.read_bytes().find(body)) >= 0:
                with file.open("r+b") as opened:
                    os.pwrite(opened.fileno(), bytes(100), at)
        node.start().verb("scrub")
        self.says_no(node, "status -check")
        listed = node.json("objects", "-lost")["objects"]
        assert [(one["key"], one["state"]) for one in listed] == [("doomed", "lost")]

    # The run.

    def round(self) -> None:
        faults = [
            self.kill_of_the_leader,
            self.power_cut_of_a_node,
            self.power_cut_of_the_majority,
            self.failed_disk,
            self.orderly_restart,
            self.power_cut_of_the_second_site,
        ]
        self.dice.shuffle(faults)
        for fault in faults:
            self.say(fault.__name__)
            do(self.n1, "backup", "run", BACKUP, "-no-wait")
            fault()
            self.counts[fault.__name__] += 1
            self.heal()
            self.sample()
        for proof in PROOFS:
            self.say(proof.__name__)
            self.prove(proof, self.sites)
        self.heal()

    def run(self) -> None:
        with self.load.running():
            self.heal()
            self.round()
            while time.monotonic() - self.begun < 60 * MINUTES:
                self.round()
            self.prove(self.nothing_creeps)
            self.say("the power fails at both sites")
            self.cut(self.sites.machines)
        self.start(self.sites.machines)
        self.load.settle()
        self.compare_sites()
        self.heal()
        self.prove(self.each_record_has_its_event)
        self.prove(self.each_record_has_its_replica)
        self.prove(self.each_record_is_in_the_audit_files)
        self.say("the first site is lost")
        for node in self.sites.first:
            node.kill()
        do(self.sites.second, "site", "promote", "-force")
        ask(self.sites.second.client(), "PUT", "/shared/afterwards", body=b"it goes on")
        self.load.check_copy(self.sites.second)
        self.prove(self.the_backup_has_every_write)
        self.prove(self.a_real_loss_is_named)
        self.counts["acknowledged writes"] = self.load.acknowledged()
        self.counts["reads between them"] = sum(one.reads for one in self.load.writers)
        self.counts["locked versions"] = len(self.load.records())
        self.say(dict(self.counts))


def test_two_sites_with_every_feature_outlast_their_faults(tmp_path):
    with contextlib.ExitStack() as stack:
        soak = Soak(Sites(stack, tmp_path))
        soak.run()
    assert soak.findings == []
