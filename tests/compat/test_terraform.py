"""OpenTofu with the provider for AWS makes, changes and destroys what terraform/*.tf say."""

import json
import pathlib
import shutil

import pytest
from accounts import ACCOUNT, client, refused, verb
from hamster_process import ROOT
from ports import free_port
from webhook_receiver import Receiver

TOFU = pathlib.Path(ROOT, "build", "tofu")


@pytest.fixture
def receiver(fresh):
    with Receiver() as made:
        verb(fresh, "webhook", "add", "indexer", made.url)
        yield made


@pytest.mark.full
@pytest.mark.long
@pytest.mark.skipif(not TOFU.exists(), reason="`make setup` installs OpenTofu only with micromamba")
def test_whole_job(run, fresh, receiver, tmp_path):
    nowhere = f"http://127.0.0.1:{free_port()}"  # for whatever is not meant for loopback
    env = {"HTTP_PROXY": nowhere, "HTTPS_PROXY": nowhere, "TF_VAR_endpoint": fresh.endpoint}

    def tofu(*words):
        return run(TOFU / "bin" / "tofu", *words, extra_env={**env, "TF_CLI_ARGS": "-no-color"})

    for name in ("main.tf", "notification.tf", "website.tf"):
        shutil.copy(pathlib.Path(__file__).parent / "terraform" / name, tmp_path)
    tofu("init", f"-plugin-dir={TOFU / 'plugins'}")
    assert "16 added" in tofu("apply", "-auto-approve")
    key = json.loads((tmp_path / "terraform.tfstate").read_text())["outputs"]["key"]["value"]
    app, line = client(fresh, "s3", key), {"Bucket": "logs", "Key": "line"}
    app.put_object(**line, Body=b"x")
    assert receiver.wait_for(2)[1].keys == ["line"]  # after the test event
    with refused():
        app.get_object(**line)
    session = client(fresh, "sts", key).assume_role(
        RoleArn=ACCOUNT + "role/auditor", RoleSessionName="audit"
    )
    assert client(fresh, "s3", session["Credentials"]).get_object(**line)["Body"].read() == b"x"

    # All else reads back as it was written.
    said = tofu("apply", "-auto-approve", '-var=actions=["s3:GetObject"]')
    assert "0 added, 1 changed, 0 destroyed" in said
    assert app.get_object(**line)["Body"].read() == b"x"
    assert "16 destroyed" in tofu("destroy", "-auto-approve")
    assert client(fresh, "iam").list_users()["Users"] == []
