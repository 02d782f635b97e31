"""A new webhook or key pair of root does not take over what belongs to another with its name."""

import signal

from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster, wait_for
from paired_sites import client_at, said

URL = "http://127.0.0.1:1"


def test_a_new_webhook_gets_the_rules_of_a_removed_one_only_on_request(fresh, tmp_path):
    file = tmp_path / "store.yaml"
    s3 = client_at(fresh)
    s3.create_bucket(Bucket="notes")
    said(fresh, f"webhook add w {URL}")
    rule = {"QueueArn": "arn:hamster:sqs::w:webhook", "Events": ["s3:ObjectCreated:*"]}
    s3.put_bucket_notification_configuration(
        Bucket="notes",
        SkipDestinationValidation=True,
        NotificationConfiguration={"QueueConfigurations": [rule]},
    )
    exported = said(fresh, "export")
    said(fresh, "webhook remove w -force")

    file.write_text(f"webhooks: {{w: {{url: '{URL}'}}}}")
    for line in f"webhook add w {URL}", f"apply {file}":
        run = fresh.verb(*line.split())
        assert run.returncode != 0 and "in the rules of 1 bucket (notes)" in run.stderr, run
    assert not fresh.json("webhook", "list")["webhooks"]

    for line in f"webhook add w {URL} -buckets notes", f"apply {file} -force":
        said(fresh, line)
        said(fresh, "webhook remove w -force")
    file.write_text(exported)
    said(fresh, f"apply {file}")
    assert fresh.json("webhook", "list")["webhooks"][0]["buckets"]["first"] == ["notes"]


def test_root_does_not_load_the_access_key_of_a_user(tmp_path):
    pairs = tmp_path / "root.env"
    lines = "HAMSTER_ACCESS_KEY_ID{0}={1}\nHAMSTER_SECRET_ACCESS_KEY{0}={2}\n".format
    pairs.write_text(lines("", ACCESS_KEY, SECRET_KEY))
    with Hamster(extra=["-root-key-file", str(pairs)]) as node:
        ada = node.json("user", "create", "ada")
        taken = lines("_2", ada["access_key_id"], "another-long-secret")
        pairs.write_text(pairs.read_text() + taken)
        node.process.send_signal(signal.SIGHUP)
        wait_for(node.log, lambda: "is in use by a user" in node.log())
        assert client_at(node, ada, "sts").get_caller_identity()["Arn"].endswith("/ada")
