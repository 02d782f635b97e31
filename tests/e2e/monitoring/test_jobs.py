"""`hamster jobs` and `hamster report`, on a cluster in which things go wrong."""

import json

import pytest
from hamster_process import environment
from webhook_receiver import Receiver

from cluster import Cluster, hamster, wait_for

PRIVATE = "salaries-of-2027"
RULES = (
    b"<NotificationConfiguration><QueueConfiguration><Queue>arn:hamster:sqs::hook:webhook"
    b"</Queue><Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>"
)


@pytest.fixture
def troubled(tmp_path):
    """Three nodes, and a webhook whose receiver has gone."""
    with Cluster(tmp_path, 2) as cluster:
        node = cluster.grow("-access-log")
        cluster.wait_voters(3)
        cluster.wait_placed()
        client = node.client()
        assert client.request("PUT", "/files")[0] == 200
        with Receiver() as receiver:
            node.json("webhook", "add", "hook", f"{receiver.url}/{PRIVATE}?token={PRIVATE}")
            assert client.request("PUT", "/files", {"notification": ""}, body=RULES)[0] == 200
        assert client.request("PUT", f"/files/{PRIVATE}", body=b"x")[0] == 200
        wait_for("the webhook fails", lambda: webhook_job(node).get("state") == "failing")
        assert PRIVATE in node.log()
        yield cluster


def webhook_job(node):
    return next((job for job in node.json("jobs")["jobs"] if job["name"] == "webhook"), {})


def test_any_node_tells_the_jobs_of_all_and_names_what_it_cannot_know(troubled):
    leader = troubled.leader()
    asked, other = troubled.followers()
    job = webhook_job(asked)
    assert (job["subject"], job["node"], job["runs_on"]) == ("hook", leader.name, "leader")
    assert job["last_error"]
    assert job["last_error"] in asked.verb("jobs").stdout
    listed = asked.json("jobs", "-all")
    assert listed["not_known"] == []
    assert len({job["node"] for job in listed["jobs"] if job["name"] == "repair"}) == 3
    assert any(job["is_chore"] for job in listed["jobs"])
    assert {job["node"] for job in asked.json("jobs", "-node", other.name)["jobs"]} == {other.name}
    assert "no node has this name" in asked.verb("jobs", "-node", "nobody").stderr

    leader.kill()
    other.kill()
    told = asked.verb("jobs").stdout
    assert "as far as is known" in told
    assert f"The jobs of {other.name} are missing" in told
    assert "no leader has answered" in told
    assert asked.verb("jobs", "-node", other.name).returncode == 1


def test_a_report_has_all_nodes_and_nothing_private(troubled, tmp_path):
    asked, other = troubled.followers()
    secret = asked.json("user", "create", "app")["secret_access_key"]
    assert hamster("report", "-data-dir", asked.data_dir, cwd=tmp_path).returncode == 0
    (file,) = tmp_path.glob("hamster-report-*.json")
    text = file.read_text()
    for private in (PRIVATE, secret, environment()["HAMSTER_SECRET_ACCESS_KEY"]):
        assert private not in text
    report = json.loads(text)
    assert report["missing"] == []
    assert all(report[part] for part in ("status", "settings", "metrics", "history"))
    assert len(report["nodes"]) == 3
    for node in report["nodes"]:
        assert all(node[part] for part in ("version", "system", "status", "jobs", "log"))
        assert node["settings"]["data-dir"] == str(troubled.node(node["name"]).data_dir)
    assert report["nodes"][-1]["settings"]["token"] == "(hidden)"
    assert "File exists" in asked.verb("report", str(file)).stderr
    assert file.read_text() == text

    troubled.leader().kill()
    other.kill()
    alone = json.loads(asked.verb("report", "-").stdout)
    assert [node["name"] for node in alone["nodes"]] == [asked.name]
    assert any(other.name in what for what in alone["missing"])
