"""Nodes that know each other only by name, started as the Helm chart starts them (pods.py)."""

import os
import random
import secrets
import ssl
import subprocess

import pytest
from bodies import content, get_until_known, put_until_known
from chart import needs_helm
from hamster_process import ACCESS_KEY, SECRET_KEY
from pods import Pods

from cluster import is_whole, wait_for

pytestmark = [
    pytest.mark.full,
    pytest.mark.skipif(os.geteuid() != 0, reason="namespaces need root"),
    needs_helm,
]
# `echo` leaves the line feeds.
KEYS = {
    "access-key-id": ACCESS_KEY + "\n",
    "secret-access-key": SECRET_KEY + "\n",
    "join-secret": "known-to-all-of-the-pods\n",
}
VALUES = {"buckets": ["photos"]}
ZONE = "topology.kubernetes.io/zone"
MOVES_S = 600  # a hang, not a promise


@pytest.fixture
def pods(tmp_path, image):
    pods = Pods(tmp_path, image, {"keys": KEYS, "app-keys": {"app": "f3a9c1e07b5d42868d1c\n"}})
    yield pods
    pods.close()


def start(pods, *which):
    for pod in which:
        pod.start()
    pods.publish()
    for pod in which:
        pod.wait_probe("readiness")


def members(pod):
    listed = wait_for("a leader", lambda: pod.status().get("cluster", {}).get("members"))
    return {member["node"]: member for member in listed}


def identities(pod):
    return {name: member["node_id"] for name, member in members(pod).items()}


def wait_whole(pods):
    """Until the members are the pods, and each has all its shards."""
    told = {}

    def whole():
        told.update(pods.all[0].status().get("cluster", {}))
        listed = told.get("members", [])
        return (
            sorted(member["node"] for member in listed) == [pod.name for pod in pods.all]
            and all(m["state"] == "up" and is_whole(m["repair"]) for m in listed)
            and told["layout"]["slots_moving"] == 0
            and not told["layout"]["degraded"]
        )

    wait_for(lambda: f"a whole cluster: {told}", whole, MOVES_S, every_s=2)


def write(pod, label):
    stored = {}
    for size in (1, 70_000, 1_500_000):
        path = f"/photos/{label}-{size}"
        stored[path] = content(path, size)
        put_until_known([pod.client()], path, stored[path])
    return stored


def read(pod, stored):
    for path, body in stored.items():
        get_until_known([pod.client()], path, body)


def waits_for(pod, other):
    """Kubernetes leaves it alone and sends it no client, and its log says why."""
    pod.wait_probe("startup")
    wait_for(lambda: f"{other.name} in\n{pod.log()}", lambda: f"{other.name}." in pod.log())
    assert (pod.probe("liveness"), pod.probe("readiness")) == (200, 503)


def has_store(pod):
    return (pod.volume / "hamster.format").exists()


def leads(pod):
    return "\nhamster_raft_is_leader 1\n" in pod.get("admin", "/metrics")[1]


@pytest.fixture
def three(pods):
    """(the pods, what they store)"""
    nodes = pods.install(**VALUES)
    start(pods, *nodes)
    return nodes, write(nodes[0], "first")


def test_three_pods_form_one_cluster_in_any_order(pods):
    nodes = pods.install(**VALUES)
    for pod, zone in zip(nodes, "abc", strict=True):
        pod.labels[ZONE] = zone
    first, second, last = random.sample(nodes, 3)
    print("the order:", first.name, second.name, last.name)
    waits_for(first.start(), second)  # no name exists yet
    second.start()
    pods.publish()
    for pod in (first, second):
        waits_for(pod, last)
        assert pod.get("s3", "/")[0] is None and not has_store(pod)
    assert second.end() == 0  # a pod that waits is quick to delete
    second.start()
    pods.publish()
    waits_for(second, last)
    last.start().wait_probe("startup")  # it finds the others, but they do not find it
    assert last is nodes[0] or not any(map(has_store, nodes))  # only the first one founds

    pods.publish()
    for pod in nodes:
        pod.wait_probe("readiness")
    stored = write(last, "first")
    assert len({pod.status()["cluster_id"] for pod in nodes}) == 1
    told = {name: (m["address"], m["host"], m["zone"]) for name, m in members(first).items()}
    assert told == {p.name: (f"{p.dns_name}:7946", p.machine, p.labels[ZONE]) for p in nodes}
    check = first.exec("config", "check")
    warnings = [line for line in check.stderr.splitlines() if "TEST_SETTINGS" not in line]
    assert (check.returncode, warnings) == (0, [])  # every variable of the chart is known
    for pod in nodes:
        assert not [key for key in KEYS.values() if len(key) > 16 and key.strip() in pod.log()]
        assert pod.get("console", "/")[0] is None  # only for port-forward

    first.kill()  # the first object has its redundancy
    read(second, stored)
    second.kill()
    last.wait_probe("readiness", 503)
    assert last.probe("liveness") == 200
    assert last.begin_stop_hook().wait(timeout=120) == 1  # it has nothing to wait for


def test_the_cluster_goes_on_when_all_addresses_change(pods, three):
    nodes, stored = three
    before = identities(nodes[0])
    for change in ("new", "swapped"):
        old = [pod.address for pod in nodes]
        for pod in nodes:
            pod.kill()
        for pod, address in zip(nodes, old[1:] + old[:1], strict=True):
            pod.start(address if change == "swapped" else None)
        for pod in nodes:  # the names still lead to nobody, or to the wrong node
            wait_for(pod.log, lambda p=pod: "no leader" in p.get("admin", "/readyz")[1])
            assert (pod.probe("liveness"), pod.probe("readiness")) == (200, 503)
        pods.publish()
        for pod in nodes:
            pod.wait_probe("readiness")
            stored |= write(pod, f"{change}-{pod.name}")
            read(pod, stored)
        assert identities(nodes[0]) == before


@pytest.mark.parametrize("ordinal", [0, 2])  # the first one has founded the cluster
def test_a_pod_with_an_empty_volume_takes_its_own_place(pods, three, ordinal):
    nodes, stored = three
    emptied = nodes[ordinal]
    other, third = [pod for pod in nodes if pod is not emptied]
    before = identities(other)
    emptied.kill()
    stored |= write(other, "meanwhile")
    emptied.get_empty_volume()
    start(pods, emptied)
    wait_whole(pods)
    after = identities(emptied)
    assert [name for name in after if after[name] != before[name]] == [emptied.name]
    other.kill()
    for pod in (emptied, third):
        read(pod, stored)
    write(emptied, "afterwards")


def test_two_empty_volumes_found_nothing(pods, three):
    (first, second, keeper), stored = three
    before = identities(keeper)
    volumes = first.volume, second.volume
    for pod in (first, second, keeper):
        pod.kill()
    for pod in (first, second):
        pod.get_empty_volume()
        pod.start()
    pods.publish()
    for pod in (first, second):
        waits_for(pod, keeper)
    keeper.start()  # it has the cluster, but no quorum that could admit them
    pods.publish()
    for pod in (first, second):
        wait_for(pod.log, lambda p=pod: "cannot join yet" in p.log())
    for pod in pods.all:
        assert (pod.probe("liveness"), pod.probe("readiness")) == (200, 503)
    assert not has_store(first) and not has_store(second)

    for pod, volume in zip((first, second), volumes, strict=True):  # they were only not mounted
        assert pod.end() == 0
        pod.volume = volume
    start(pods, first, second)
    read(first, stored)
    assert identities(first) == before


def test_a_stop_waits_for_the_others_and_hands_leadership_over(pods, three):
    nodes, stored = three
    (leader,) = wait_for("a leader", lambda: list(filter(leads, nodes)))
    away, other = [pod for pod in nodes if pod is not leader]
    assert away.begin_stop_hook().wait() == 0
    assert away.end() == 0
    pods.publish()
    stored |= write(other, "meanwhile")

    hook = leader.begin_stop_hook()
    assert hook.stderr.readline().startswith("Waiting: ")
    stored |= write(leader, "while-it-waits")
    assert hook.poll() is None
    start(pods, away)
    assert hook.wait() == 0, hook.communicate()
    assert leader.exec("transfer-leadership", "-to", leader.name).returncode == 0
    assert leader.end() == 0
    assert "stopping as leader" not in leader.log() and (leads(away) or leads(other))
    read(away, stored)  # with two shards of three: so it has fetched what it missed
    write(away, "afterwards")


def test_three_grow_to_four_and_shrink_again(pods, three):
    nodes, stored = three
    fourth = pods.install(**VALUES, replicas=4)[3]
    assert nodes[1].end() == 0
    start(pods, nodes[1])  # it has the longer list, and does not wait for the pending pod
    start(pods, fourth)
    wait_whole(pods)
    read(fourth, stored)

    for step in (["drain", fourth.name, "-wait"], ["remove", fourth.name]):
        run = nodes[0].exec(*step)
        assert run.returncode == 0, run.stderr
    assert fourth.process.wait(timeout=120) == 1
    fourth.end()
    fourth.start()  # as the kubelet does until `replicas` is lower: it must not come back
    pods.publish()
    assert fourth.process.wait(timeout=120) == 1
    assert sorted(members(nodes[0])) == [pod.name for pod in nodes]
    nodes[0].kill()
    read(nodes[1], stored)


def test_one_pod_with_tls_and_a_master_key_grows_to_three(pods, tmp_path):
    request = "req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=test -keyout key -out crt"
    names = ["-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(["openssl", *request.split(), *names], cwd=tmp_path, check=True)
    pods.tls = ssl.create_default_context(cafile=tmp_path / "crt")
    pods.secrets["tls"] = {f"tls.{end}": (tmp_path / end).read_text() for end in ("crt", "key")}
    pods.secrets["master"] = {"master-key": secrets.token_hex(32) + "\n"}
    values = VALUES | {
        "tls": {"existingSecret": "tls"},
        "masterKey": {"existingSecret": "master"},
        "console": {"expose": True},
        "zones": ["a", "b", "c"],
        "trustedProxies": ["10.42.7.0/24"],
        "settings": {"access-log": True, "capacity": 2_000_000_000_000},
        "ingress": {"hosts": ["s3.example.com"]},
    }
    (first,) = pods.install(**values, replicas=1)
    start(pods, first)
    stored = write(first, "alone")
    for path in stored:
        assert first.client().request("HEAD", path)[1]["x-amz-server-side-encryption"] == "AES256"
    console = first.client()
    console.port = first.port("console")
    assert console.request("GET", "/-/ready")[0] == 200

    _, *others = pods.install(**values, replicas=3)
    start(pods, *others)
    assert [members(first)[pod.name]["zone"] for pod in pods.all] == values["zones"]
    run = first.exec("can-stop", "-self", "-wait", "8m")
    assert run.returncode == 0, run.stdout
    first.kill()
    read(others[0], stored)


def test_a_pod_with_several_volumes_stays_itself_when_the_first_is_replaced(pods):
    nodes = pods.install(**VALUES, volume={"count": 3}, settings={"same-device": True})
    start(pods, *nodes)
    stored = write(nodes[0], "first")
    before = identities(nodes[0])
    nodes[1].kill()
    stored |= write(nodes[0], "without a host")
    nodes[1].get_empty_volume()
    start(pods, nodes[1])
    assert identities(nodes[0]) == before and not has_store(nodes[1])
    run = nodes[1].exec("disk", "replace", "d1", "/data", "-same-device")
    assert run.returncode == 0, run.stderr
    wait_whole(pods)
    nodes[2].kill()
    read(nodes[1], stored)


def test_a_pod_applies_the_declaration_of_the_chart(pods):
    key = {"access-key": "app", "secret-key": {"file": "../declared/app"}}
    file = {"users": {"app": {"keys": [key]}}}
    (pod,) = pods.install(replicas=1, declaration=file, declarationSecret="app-keys")
    start(pods, pod)
    assert "added key app" in pod.log()
