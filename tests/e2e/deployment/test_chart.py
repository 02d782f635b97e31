"""The Helm chart, by helm and by a real control plane. test_chart_pods.py runs its pods."""

import base64
import os
import re
from pathlib import Path

import pytest
import yaml
from chart import CHART, IMAGE, NAME, RELEASE, helm, needs_helm, rendered, template
from hamster_process import ROOT
from kube_api import KubeApi
from prometheus import RULES

from cluster import wait_for

ZONE = "topology.kubernetes.io/zone"
MACHINES = {"a1": "a", "a2": "a", "a3": "a", "b1": "b", "c1": "c"}  # and their zones
EVERYTHING = {
    "image": IMAGE["image"] | {"tag": "1", "pullSecrets": ["pull"]},
    "replicas": 4,
    "volume": {"count": 3, "size": "2Ti", "storageClass": "local"},
    "existingSecret": "keys",
    "masterKey": {"existingSecret": "master"},
    "tls": {"existingSecret": "certificate"},
    "buckets": ["photos", "logs"],
    "declaration": {"buckets": {"records": {"versioning": True}}},
    "declarationSecret": "app-keys",
    "trustedProxies": ["10.42.7.0/24", "fd00::/8"],
    "settings": {"region": "eu-1", "access-log": True, "capacity": 2_000_000_000_000},
    "spread": {"hosts": "preferred", "zones": "required"},
    "zones": ["a", "b", "c", "a"],
    "updateStrategy": "OnDelete",
    "service": {"type": "LoadBalancer", "port": 443, "annotations": {"a": "b: c"}},
    "console": {"expose": True, "allowHttp": True, "service": {"type": "NodePort"}},
    "website": {"expose": True, "domain": "sites.example.net"},
    "ingress": {
        "hosts": ["*.s3.example.com", "s3.example.com"],
        "consoleHost": "console.example.com",
        "websiteHosts": ["*.sites.example.net"],
        "className": "nginx",
        "tlsSecret": "outside",
    },
    "networkPolicy": {
        "enabled": True,
        "clients": [{"podSelector": {}}],
        "monitors": [{"namespaceSelector": {"matchLabels": {"team": "metrics"}}}],
    },
    "podLabels": {"team": "1"},
    "podAnnotations": {"note": "true"},
    "nodeSelector": {"disks": "yes"},
    "tolerations": [{"key": "storage", "operator": "Exists"}],
    "priorityClassName": "high",
    "extraEnv": [{"name": "HAMSTER_LOG_FORMAT", "value": "json"}],
    "extraVolumes": [{"name": "more", "emptyDir": {}}],
    "extraVolumeMounts": [{"name": "more", "mountPath": "/more"}],
}


def with_helm(test):
    return pytest.mark.full(needs_helm(test))


def test_the_chart_has_the_version_of_the_release():
    release = re.search(r"HAMSTER_VERSION (\S+)\)", Path(ROOT, "CMakeLists.txt").read_text())[1]
    chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
    assert (chart["version"], chart["appVersion"]) == (release, release)


# ---- helm alone -----------------------------------------------------------------------------


@with_helm
def test_helm_lint(tmp_path):
    for values in (IMAGE | {"existingSecret": "keys"}, EVERYTHING):
        run = helm(tmp_path, "lint", "--strict", CHART, values=values)
        assert (run.returncode, run.stderr) == (0, ""), run.stdout


@with_helm
def test_the_names_of_websites_lead_to_their_port(tmp_path: Path) -> None:
    objects = rendered(tmp_path, **EVERYTHING)
    rules = objects["Ingress", NAME]["spec"]["rules"]
    backends = {rule["host"]: rule["http"]["paths"][0]["backend"]["service"] for rule in rules}
    assert [one["port"]["name"] for one in backends.values()] == ["s3", "s3", "console", "website"]
    (port,) = objects["Service", backends["*.sites.example.net"]["name"]]["spec"]["ports"]
    (node,) = objects["StatefulSet", NAME]["spec"]["template"]["spec"]["containers"]
    (number,) = (one["containerPort"] for one in node["ports"] if one["name"] == port["targetPort"])
    assert {"name": "HAMSTER_WEBSITE", "value": f":{number}"} in node["env"]
    assert {"port": number} in objects["NetworkPolicy", NAME]["spec"]["ingress"][1]["ports"]
    # As after `helm upgrade --reuse-values` from a chart without websites.
    older = rendered(tmp_path, existingSecret="keys", website=None, ingress={"websiteHosts": None})
    assert "website" not in str(older).lower()


@with_helm
@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"image": {}}, "image.repository is required"),
        ({"existingSecret": ""}, "would make new keys each time"),
        ({"release": "3rd"}, "must begin with a letter"),
        ({"replicas": 0}, "replicas"),
        ({"replicas": 2}, "two nodes serve only while both are up"),
        ({"volume": {"count": 61}}, "count"),
        ({"settings": {"disks": "/a"}}, "the chart decides this"),
        ({"declaration": {"users": {}}, "declarationText": "a"}, "not both"),
        ({"declaration": {"users": {"7": {}}}}, "changed this name"),
        ({"declaration": {"users": [False]}}, "changed this text"),
        (
            {"declaration": {"buckets": {"abc": {"lifecycle": [{"prefix": 1}]}}}},
            "changed this text",
        ),
        ({"declaration": {"webhooks": {"a": {"token": "b"}}}}, "no place for a secret"),
        ({"replica": 5}, "replica"),
        ({"zones": ["a", "b"]}, "2 entries for 3 replicas"),
        ({"buckets": ["a,b"]}, "buckets"),
        ({"settings": {"region": "a\npeers = b"}}, "region"),
        ({"settings": {"peers": "a"}}, "the chart decides this"),
        ({"settings": {"join-secret": "a"}}, "no place for a secret"),
        ({"console": {"expose": True}}, "in clear"),
        ({"ingress": {"consoleHost": "c.example.com"}}, "needs console.expose"),
        (
            {
                "console": {"expose": True},
                "trustedProxies": ["10.0.0.5"],
                "ingress": {"consoleHost": "c.example.com"},
            },
            "Set ingress.tlsSecret",
        ),
        ({"ingress": {"websiteHosts": ["a.example"]}}, "need website.expose"),
        (
            {"website": {"expose": True}, "ingress": {"hosts": ["a"], "websiteHosts": ["a"]}},
            "already the name of S3",
        ),
        ({"monitoring": {"rules": "hamster.rules.yml"}}, "--set-file"),
    ],
)
def test_wrong_values_are_refused(tmp_path, values, message):
    run = template(tmp_path, **values)
    assert run.returncode != 0 and message in run.stderr, run.stderr


@with_helm
@pytest.mark.parametrize(("count", "more"), [(None, []), (1, []), (3, ["data2", "data3"])])
def test_each_volume_is_claimed_mounted_and_named(tmp_path, count, more):
    spec = rendered(tmp_path, volume={"count": count})["StatefulSet", NAME]["spec"]
    (container,) = spec["template"]["spec"]["containers"]
    claims = [claim["metadata"]["name"] for claim in spec["volumeClaimTemplates"]]
    mounts = {mount["name"]: mount["mountPath"] for mount in container["volumeMounts"]}
    env = {variable["name"]: variable.get("value") for variable in container["env"]}
    assert claims == ["data", *more]
    assert env["HAMSTER_DATA_DIR"] == mounts["data"] == "/data"
    assert env.get("HAMSTER_DISKS") == (",".join(mounts[name] for name in more) or None)


@with_helm
def test_growing_restarts_no_pod_and_a_new_setting_restarts_all(tmp_path):
    def pod(**values):
        return rendered(tmp_path, **values)["StatefulSet", NAME]["spec"]["template"]

    assert pod() == pod(replicas=5) != pod(replicas=5, buckets=["photos"])
    assert pod(zones=list("abc")) == pod(replicas=4, zones=list("abca"))


@with_helm
def test_a_declaration_reaches_the_pods_as_it_is(tmp_path):
    file = {"buckets": {"007": {"quota": {"bytes": 20_000_000_000}}}}
    text = '\ufeffusers:\r\n  no: {description: "\u00e4\\n"}\r\n'
    objects = rendered(tmp_path, declaration=file), rendered(tmp_path, declarationText=text)
    of_values, of_text = (one["ConfigMap", NAME]["data"]["helm.yaml"] for one in objects)
    assert yaml.safe_load(of_values) == file and "20000000000" in of_values and of_text == text
    assert objects[0]["StatefulSet", NAME] != objects[1]["StatefulSet", NAME]
    assert rendered(tmp_path)["ConfigMap", NAME]["data"]["helm.yaml"] == "{}"


@with_helm
def test_the_monitor_finds_each_node_once_and_the_rules_are_those_of_deploy(tmp_path):
    monitoring = {"serviceMonitor": True, "rules": RULES.read_text(), "labels": {"release": "p"}}
    objects = rendered(tmp_path, **EVERYTHING, monitoring=monitoring)
    assert objects["PrometheusRule", NAME]["spec"] == yaml.safe_load(RULES.read_text())
    monitor = objects["ServiceMonitor", NAME]
    assert monitor["metadata"]["labels"]["release"] == "p"
    wanted = monitor["spec"]["selector"]["matchLabels"].items()
    (service,) = [
        each
        for (kind, _), each in objects.items()
        if kind == "Service" and wanted <= each["metadata"]["labels"].items()
    ]
    (endpoint,) = monitor["spec"]["endpoints"]
    assert endpoint["port"] in [port["name"] for port in service["spec"]["ports"]]
    assert endpoint["relabelings"][0]["replacement"].startswith("hamster")


# ---- with a control plane -------------------------------------------------------------------


@pytest.fixture(scope="module")
def api(tmp_path_factory):
    if os.geteuid() != 0:
        pytest.skip("a network of its own needs root")
    api = KubeApi(tmp_path_factory.mktemp("kube"))
    try:
        api.start()
        yield api
    finally:
        api.close()


def restricted(api, namespace):
    labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
    api.create({"kind": "Namespace", "metadata": {"name": namespace, "labels": labels}})
    return namespace


def install(api, namespace, **values):
    return api.helm("upgrade", "--install", RELEASE, CHART, "-n", namespace, values=IMAGE | values)


def installed(api, namespace, **values):
    """The notes. A warning of the server, as about an unknown field, fails."""
    run = install(api, namespace, **values)
    assert (run.returncode, run.stderr) == (0, "")
    return run.stdout


def pods_of(api, namespace, count, condition=lambda pod: True):
    def found():
        pods = api.get(namespace, "pods")["items"]
        return pods if len(pods) == count and all(map(condition, pods)) else None

    return wait_for(
        lambda: f"{count} pods\n" + api.kubectl("events", "-n", namespace).stdout, found, every_s=2
    )


def machine(name, zone):
    labels = {"kubernetes.io/hostname": name, ZONE: zone}
    room = {"cpu": "8", "memory": "32Gi", "pods": "100"}
    return {
        "kind": "Node",
        "metadata": {"name": name, "labels": labels},
        "status": {"capacity": room, "allocatable": room},
    }


def volume(name):
    spec = {"capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"]}
    spec["csi"] = {"driver": "disks.example.com", "volumeHandle": name}
    return {"kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}


@with_helm
def test_the_pods_are_admitted_as_restricted_and_spread_over_hosts_and_zones(api):
    namespace = restricted(api, "spread")
    api.create(*[machine(*each) for each in MACHINES.items()], *map(volume, MACHINES))
    installed(api, namespace, spread={"zones": "required"})
    pods = pods_of(api, namespace, 3, lambda pod: "nodeName" in pod["spec"])
    assert sorted(MACHINES[pod["spec"]["nodeName"]] for pod in pods) == ["a", "b", "c"]
    for pod in pods:
        assert pod["metadata"]["labels"][ZONE] == MACHINES[pod["spec"]["nodeName"]]
        assert pod["spec"]["subdomain"] == f"{NAME}-nodes"
    wait_for(
        "the budget counts the pods",
        lambda: api.get(namespace, "pdb", NAME)["status"]["desiredHealthy"] == 2,
        every_s=2,
    )
    installed(api, namespace, replicas=5)
    pods = pods_of(api, namespace, 5, lambda pod: "nodeName" in pod["spec"])
    assert sorted(pod["spec"]["nodeName"] for pod in pods) == list(MACHINES)


@with_helm
def test_the_server_takes_every_value(api):
    namespace = restricted(api, "everything")
    priority = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "value": 1}
    api.create(priority | {"metadata": {"name": "high"}})
    notes = installed(api, namespace, **EVERYTHING)
    assert "https://s3.example.com\n" in notes and "https://console.example.com/" in notes
    pods_of(api, namespace, 4)


@with_helm
def test_the_keys_outlive_upgrades_and_the_release_and_shrinking_is_refused(api):
    namespace = restricted(api, "life")
    notes = installed(api, namespace, replicas=1, volume={"storageClass": "none"})
    keys = api.get(namespace, "secret", NAME)["data"]
    assert len(set(keys.values())) == 3
    assert not [key for key in keys.values() if base64.b64decode(key).decode() in notes]

    same = {"volume": {"storageClass": "none"}}
    installed(api, namespace, replicas=5, **same)
    installed(api, namespace, replicas=4, shrinkTo=4, **same)
    run = install(api, namespace, replicas=3, shrinkTo=4, **same)
    assert run.returncode != 0 and "say shrinkTo=3" in run.stderr, run.stderr
    assert api.get(namespace, "statefulset", NAME)["spec"]["replicas"] == 4

    for _ in range(2):
        installed(api, namespace, replicas=5, shrinkTo=4, **same)
    run = install(api, namespace, replicas=4, shrinkTo=4, **same)
    assert run.returncode != 0 and "left over from an earlier shrink" in run.stderr, run.stderr
    installed(api, namespace, replicas=5, shrinkTo=0, **same)
    installed(api, namespace, replicas=5, shrinkTo=4, **same)
    installed(api, namespace, replicas=4, shrinkTo=4, **same)

    assert api.helm("uninstall", RELEASE, "-n", namespace).returncode == 0
    installed(api, namespace, replicas=4, shrinkTo=3, **same)
    assert api.get(namespace, "secret", NAME)["data"] == keys
    assert "left over" in install(api, namespace, replicas=3, shrinkTo=3, **same).stderr


@with_helm
def test_keys_are_made_in_a_namespace_that_helm_makes(api):
    run = api.helm("install", "hamster", CHART, "-n", "new", "--create-namespace", values=IMAGE)
    assert run.returncode == 0, run.stderr
    assert "join-secret" in api.get("new", "secret", "hamster")["data"]
