"""The Helm chart of deploy/, through the real helm."""

import json
import subprocess
from pathlib import Path

import pytest
import yaml
from hamster_process import ROOT

CHART = Path(ROOT, "deploy", "helm", "hamster")
PROGRAMS = Path(ROOT, "build", "kube", "bin")
RELEASE = "store"
NAME = "store-hamster"
NAMESPACE = "storage"
IMAGE = {"image": {"repository": "registry.example.com/hamster"}}

needs_helm = pytest.mark.skipif(
    not PROGRAMS.exists(), reason="`scripts/setup full` installs helm only with micromamba"
)


def helm(home, *args, values=None, prefix=()):
    """Knows no cluster but that of home/kubeconfig."""
    return subprocess.run(
        [*prefix, PROGRAMS / "helm", *args, *([] if values is None else ["--values", "-"])],
        input=json.dumps(values),
        env={"HOME": str(home), "KUBECONFIG": f"{home}/kubeconfig", "PATH": "/usr/bin"},
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )


def template(home, release=RELEASE, **values):
    values = IMAGE | {"existingSecret": "keys"} | values
    return helm(home, "template", release, CHART, "--namespace", NAMESPACE, values=values)


def rendered(home, **values):
    """{(kind, name): object}"""
    run = template(home, **values)
    assert run.returncode == 0, run.stderr
    return {(o["kind"], o["metadata"]["name"]): o for o in yaml.safe_load_all(run.stdout) if o}
