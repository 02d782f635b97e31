"""MinIO's variables and defaults under `hamster server`."""

import contextlib
import http.server
import json
import os
import pathlib
import re
import threading
import time
import urllib.parse

import pytest
from console_client import Console
from hamster_process import wait_for
from minio_style_server import KMS_KEY, SSE, Server, ask
from openid_provider import CLIENT, CLIENT_SECRET, Provider
from ports import free_port
from s3_client import ACCESS_KEY, SECRET_KEY, Client
from webhook_receiver import Receiver

WELL_KNOWN = ".well-known/openid-configuration"
NO_PAIR = {"HAMSTER_ACCESS_KEY_ID": "", "HAMSTER_SECRET_ACCESS_KEY": ""}
SWITCHES = ["allow-public-policies", "drop-first-slash", "folders-as-buckets"]


@pytest.fixture
def new(tmp_path):
    with contextlib.ExitStack() as stack:
        yield lambda name="n1": stack.enter_context(contextlib.closing(Server(tmp_path, name)))


@pytest.mark.quick
def test_the_variables_do_what_they_do_in_minio(new, tmp_path):
    node = new()
    (tmp_path / "secret").write_text(SECRET_KEY + "\n")
    (tmp_path / "kms").write_text(KMS_KEY + "\n")
    (tmp_path / "env").write_text(
        f'# mine\r\nexport MINIO_VOLUMES="{node.data_dir}"\r\nMINIO_SITE_REGION=home\r\n'
    )
    with Receiver() as receiver:
        variables = NO_PAIR | {
            "MINIO_CONFIG_ENV_FILE": f"{tmp_path}/env",
            "MINIO_ACCESS_KEY": ACCESS_KEY,
            "MINIO_SECRET_KEY_FILE": f"{tmp_path}/secret",
            "MINIO_SITE_REGION": "the-file-wins",
            "MINIO_DOMAIN": "a.test, s3.a.test",
            "MINIO_SERVER_URL": "https://s3.a.test",
            "MINIO_BROWSER_REDIRECT_URL": "https://a.test/console/",
            "MINIO_API_CORS_ALLOW_ORIGIN": "https://app.test",
            "MINIO_DEFAULT_BUCKETS": "all:public,down:download;inbox:upload own",
            "MINIO_KMS_SECRET_KEY_FILE": f"{tmp_path}/kms",
            "MINIO_KMS_AUTO_ENCRYPTION": "on",
            "MINIO_NOTIFY_WEBHOOK_ENABLE_ONE": "on",
            "MINIO_NOTIFY_WEBHOOK_ENDPOINT_ONE": receiver.url,
            "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_ONE": "hush",
        }
        node.run("--anonymous", **variables)
        assert node.log().count(f"API: {node.endpoint}\n") == 2
        for word in "no effect", "hush", SECRET_KEY, KMS_KEY[5:]:
            assert word not in node.log()
        rule = (
            b"<NotificationConfiguration><QueueConfiguration><Event>s3:ObjectCreated:*</Event>"
            b"<Queue>arn:minio:sqs:home:ONE:webhook</Queue>"
            b"</QueueConfiguration></NotificationConfiguration>"
        )
        node.s3("PUT", "/own", {"notification": ""}, body=rule)
        rights = {"all": [200, 200], "down": [200, 403], "inbox": [403, 200], "own": [403, 403]}
        for name, wanted in rights.items():
            assert SSE in node.s3("PUT", f"/{name}/a", body=b"x")[0]
            assert [ask(node.port, f"/{name}/a", how)[0] for how in ("GET", "PUT")] == wanted
        event = wait_for("an event", receiver.events)[0]
        assert (event.json["Key"], event.headers["Authorization"]) == ("own/a", "Bearer hush")
    for host, path in ("down.a.test", "/a"), ("down.s3.a.test", "/a"), ("s3.a.test", "/down/a"):
        assert ask(node.port, path, Host=host)[2] == b"x"
    assert ">home<" in node.s3("GET", "/own", {"location": ""})[1]
    status, headers, _ = ask(node.port, "/", Accept="text/html")
    assert (status, headers["Location"]) == (307, "https://a.test/console/")
    assert node.settings("cors-origins") == ["https://app.test"]
    for name in "mine", "arn:aws:kms:mine":
        node.put_with_key("/own/named", name)

    node.s3("DELETE", "/all", {"policy": ""})
    node.json("settings", "set", "cors-origins", "off")
    (tmp_path / "next").write_text("ab" * 32)
    variables["MINIO_DEFAULT_BUCKETS"] += ",more"
    node.run(**variables, HAMSTER_MASTER_KEY_FILE=f"{tmp_path}/next")
    assert "more" in node.buckets()
    assert ask(node.port, "/all/a")[0] == 403
    assert node.settings("cors-origins") == ["off"]
    assert node.s3("GET", "/own/named")[1] == "x"
    assert "MINIO_WORM" in node.refusal(**variables, MINIO_WORM="on")


@pytest.mark.parametrize(
    "line",
    [
        "KMS_AUTO_ENCRYPTION=on",
        "KMS_AUTO_ENCRYPTION='on'",
        "KMS_SECRET_KEY=hush",
        "KMS_SECRET_KEY_FILE=hush",
        "KMS_KES_ENDPOINT=hush",
        "IDENTITY_LDAP_SERVER_ADDR=hush",
        "IDENTITY_TLS_ENABLE=on",
        "IDENTITY_OPENID_CONFIG_URL_A=hush",
        "POLICY_PLUGIN_URL=hush",
        "AUDIT_WEBHOOK_ENABLE_first=on",
        "API_ROOT_ACCESS=off",
        "NOTIFY_WEBHOOK_CLIENT_CERT=hush",
        "STORAGE_CLASS_STANDARD=EC:1",
        "SCHEME=https",
        "DEFAULT_BUCKETS=app:pubilc",
        "SERVER_URL=hush",
        "VOLUMES=other",
        "CONFIG_ENV_FILE=missing",
    ],
)
def test_a_new_store_refuses_before_it_writes(new, line):
    node = new()
    node.mkdir("app")
    name, value = f"MINIO_{line}".split("=")
    said = node.refusal(**{name: value})
    assert name in said and "hush" not in said
    assert node.process.returncode == 2
    assert os.listdir(node.data_dir) == ["app"]


def test_defaults_are_set_once_and_folders_become_buckets(new, tmp_path):
    node = new()
    node.mkdir("app", "checkpoints", "lost+found", ".new-buckets/interrupted")
    node.run(MINIO_AUDIT_WEBHOOK_ENABLE="off", MINIO_API_ROOT_ACCESS="on")
    assert node.settings("cors-origins", *SWITCHES) == ["*", "on", "on", "on"]
    assert node.buckets() == ["app", "checkpoints", "interrupted"]
    node.s3("PUT", "/app/a", body=b"x")
    node.s3("DELETE", "/interrupted")
    node.mkdir("app", "checkpoints", "later", "full/inside", "../elsewhere")
    os.symlink(tmp_path / "elsewhere", f"{node.data_dir}/link")
    node.run()
    assert node.buckets() == ["app", "checkpoints", "later"]
    assert node.s3("GET", "/app/a")[1] == "x"
    assert {"link", "full"} < set(os.listdir(node.data_dir))
    node.json("settings", "set", "folders-as-buckets", "off")
    node.mkdir("last")
    node.run()
    assert node.settings(*SWITCHES) == ["on", "on", "off"]
    assert "last" not in node.buckets()


@pytest.mark.parametrize("name", ["meta", "reserve", "Capital", "full/inside"])
def test_a_folder_that_cannot_be_a_bucket_is_refused(new, name):
    node = new()
    node.mkdir("uploads", name)
    before = os.listdir(node.data_dir)
    assert name.split("/")[0] in node.refusal()
    assert os.listdir(node.data_dir) == before


def test_folders_on_several_disks(new):
    node = new()
    node.mkdir("1/one", "2/one", "3/two")
    words = [node.data_dir + "/{1...4}", "--development"]
    node.data_dir += "/1"
    node.run(*words, MINIO_STORAGE_CLASS_STANDARD="EC:1")
    node.mkdir("one", "../4/zero")
    node.run(*words, **NO_PAIR)
    listed = Client(node.port, "minioadmin", "minioadmin").request("GET", "/")[2]
    assert re.findall(b"<Name>(.*?)</Name>", listed) == [b"one", b"two", b"zero"]


@pytest.mark.parametrize("disks", ["", "/{1...2}"])
def test_for_development_a_folder_becomes_a_bucket_whenever_it_is_made(new, disks):
    """Also in the middle of the first start, as by a hook of Kubernetes."""
    node = new()
    words = [node.data_dir + disks, "--development"]
    node.data_dir += "/1" if disks else ""
    node.begin(*words)
    names = [f"bucket-{number}" for number in range(8)]
    for name in names[:-1]:
        node.mkdir(name)
        time.sleep(0.015)
    node.wait_ready()
    node.mkdir(names[-1])
    wait_for(node.log, lambda: node.buckets() == names)
    wait_for("the folders go", lambda: not set(names) & set(os.listdir(node.data_dir)))


def test_refused_disks_keep_their_folders_and_accepted_ones_get_their_parity(new):
    node = new()
    node.mkdir("1/app")
    disks = node.data_dir + "/{1...4}"
    node.data_dir += "/1"
    node.begin(disks)
    assert node.wait_end() != 0 and "Nothing has been changed" in node.log()
    assert os.listdir(node.data_dir) == ["app"]
    node.run(disks, "--same-device", MINIO_STORAGE_CLASS_STANDARD="EC:2")
    node.s3("PUT", "/app/a", body=b"x" * 300_000)
    assert "2+2" in node.verb("status").stdout
    assert "2+1" not in node.log() and "no effect" not in node.log()


def test_a_changed_word_opens_no_existing_bucket_further(new):
    node = new()
    node.run(MINIO_DEFAULT_BUCKETS="inbox:upload,site:download,swap:upload")
    node.run(MINIO_DEFAULT_BUCKETS="inbox:public,site:public,swap:download")
    for name, wanted in ("inbox", [403, 200]), ("site", [200, 403]), ("swap", [403, 403]):
        node.s3("PUT", f"/{name}/a", body=b"x")
        assert [ask(node.port, f"/{name}/a", how)[0] for how in ("GET", "PUT")] == wanted
    assert "inbox exists already, so it is not opened further" in node.log()


def test_changed_variables_count_or_the_log_says_what_stays(new):
    node = new()
    hook = {"MINIO_NOTIFY_WEBHOOK_ENABLE": "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT": node.endpoint}
    buckets = "one:public,two:public,same:public,gone:download,hand:download"
    node.run(**hook, MINIO_DEFAULT_BUCKETS=buckets, MINIO_KMS_SECRET_KEY_FILE="kms_master_key")
    assert "gives no master key" in node.log()
    assert "needs a master key" in node.verb("encrypt").stderr
    node.json("encrypt", "-off")

    def public():
        return [name for name in node.buckets() if ask(node.port, f"/{name}")[0] == 200]

    edited = node.s3("GET", "/hand", {"policy": ""})[1].replace("GetBucketLocation", "GetBucketAcl")
    node.s3("PUT", "/hand", {"policy": ""}, body=edited.encode())
    node.run(
        MINIO_DEFAULT_BUCKETS="one,two:download,same:public,hand",
        MINIO_NOTIFY_WEBHOOK_ENABLE="off",
        MINIO_KMS_SECRET_KEY=KMS_KEY,
        MINIO_KMS_AUTO_ENCRYPTION="on",
    )
    assert SSE in node.s3("PUT", "/one/a", body=b"x")[0]
    assert re.findall(r"(\w+) exists already, so it keeps", node.log()) == ["hand"]
    assert public() == ["hand", "same", "two"]
    assert "s3:PutObject" not in node.s3("GET", "/two", {"policy": ""})[1]
    assert node.json("webhook", "list")["webhooks"] == []

    node.run(**hook, MINIO_DEFAULT_BUCKETS="off", MINIO_KMS_SECRET_KEY=KMS_KEY)
    assert public() == ["hand"] and len(node.json("webhook", "list")["webhooks"]) == 1


def test_without_its_key_a_store_takes_no_objects(new):
    node = new()
    node.run(MINIO_DEFAULT_BUCKETS="app", MINIO_KMS_SECRET_KEY=KMS_KEY)
    node.close()
    node.begin()
    wait_for(node.log, lambda: "API: " in node.log())
    assert node.client().request("PUT", "/app/a", body=b"x")[0] == 503
    assert "MINIO_KMS_SECRET_KEY" in node.log()


def test_another_store_ignores_them_until_it_is_told(new):
    node = new().init()
    node.mkdir("folder")
    variables = {"MINIO_DEFAULT_BUCKETS": "app:public", "MINIO_KMS_SECRET_KEY": KMS_KEY}
    node.run(**variables, MINIO_API_ROOT_ACCESS="off", MINIO_CONFIG_ENV_FILE="missing")
    assert "HAMSTER_MINIO_VARIABLES=true" in node.log()
    assert node.buckets() == []
    node.run(**variables, HAMSTER_MINIO_VARIABLES="true")
    assert node.buckets() == ["app"]
    assert SSE in node.s3("PUT", "/app/a", body=b"x")[0]
    node.put_with_key("/app/a", "mine")
    assert node.settings("cors-origins", *SWITCHES) == ["off"] * 4


@pytest.mark.full
def test_nodes_that_join_another_store_change_nothing(new):
    n1, n2, n3 = new().init().start(), new("n2"), new("n3")
    variables = {"MINIO_DEFAULT_BUCKETS": "app:public", "MINIO_KMS_SECRET_KEY": KMS_KEY}
    n2.mkdir("folder")
    n2.run(**variables, HAMSTER_TOKEN=n1.token())
    disks = [n3.data_dir, n3.data_dir + "b", "--same-device"]
    n3.run(*disks, **variables, MINIO_API_ROOT_ACCESS="off", HAMSTER_TOKEN=n1.token())
    for node in n2, n3:
        assert "HAMSTER_MINIO_VARIABLES=true" in node.log()
    assert n2.buckets() == []
    assert n2.settings("cors-origins", *SWITCHES) == ["off"] * 4
    # One node after the other is told. The first is ready although the others lack the key.
    n2.run(**variables, HAMSTER_MINIO_VARIABLES="true")
    assert "kms key create mine" in n2.log()


@pytest.mark.full
def test_peers_form_a_store_like_minio(new):
    nodes = [new(name) for name in ("n1", "n2", "n3")]
    variables = {
        "HAMSTER_PEERS": ",".join(node.listen for node in nodes),
        "HAMSTER_JOIN_SECRET": "0123456789abcdef0123456789abcdef",
        "MINIO_DEFAULT_BUCKETS": "app:download",
        "MINIO_DOMAIN": "a.test",
        "MINIO_KMS_SECRET_KEY": KMS_KEY,
        "MINIO_STORAGE_CLASS_STANDARD": "EC:1",
    }
    for node in nodes:
        node.mkdir("folder")
        node.begin(**variables)
    for node in nodes:
        node.wait_ready()
    for node in nodes:
        assert "like-minio: yes" in pathlib.Path(node.data_dir, "hamster.format").read_text()
        assert node.buckets() == ["app", "folder"]
        node.put_with_key("/app/named", "mine")
        assert SSE in node.s3("PUT", "/app/a", body=b"x")[0]
        assert ask(node.port, "/a", Host="app.a.test")[2] == b"x"
    assert nodes[0].settings("cors-origins", *SWITCHES) == ["*", "on", "on", "on"]


@pytest.mark.full
def test_openid_lets_people_in_while_its_variables_are_there(new, tmp_path):
    node = new()
    with Provider(tmp_path) as provider:
        ca = {"HAMSTER_OIDC_CA": str(provider.ca)}
        variables = ca | {
            "MINIO_IDENTITY_OPENID_CONFIG_URL_A": f"{provider.url}/{WELL_KNOWN}",
            "MINIO_IDENTITY_OPENID_CLIENT_ID_A": "hamster",
            "MINIO_IDENTITY_OPENID_CLIENT_SECRET_A": "hush",
            "MINIO_IDENTITY_OPENID_ROLE_POLICY_A": "readonly",
            "MINIO_IDENTITY_OPENID_DISPLAY_NAME_A": "Staff",
        }
        node.run(**variables)
        assert "while the provider runs" in node.log()
        provider.start()
        query = {
            "Action": "AssumeRoleWithWebIdentity",
            "Version": "2011-06-15",
            "RoleArn": "arn:minio:iam:::role/any",
            "WebIdentityToken": provider.token(),
        }

        def answer():
            return ask(node.port, "/?" + urllib.parse.urlencode(query), "POST")[2]

        assert b"<SessionToken>" in answer()
        assert "Staff" in str(node.json("oidc", "list"))
        node.run(**ca)
        assert b"<Error>" in answer()
        node.run(**variables)
        assert "while the provider runs" not in node.log()
        assert b"<SessionToken>" in answer()


def test_the_provider_tells_its_issuer(new):
    class Discovery(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"issuer": issuer}).encode())

    node = new()
    with http.server.HTTPServer(("127.0.0.1", free_port()), Discovery) as provider:
        issuer = f"http://127.0.0.1:{provider.server_port}/app/"
        variables = {
            "MINIO_IDENTITY_OPENID_CONFIG_URL": issuer + WELL_KNOWN,
            "MINIO_IDENTITY_OPENID_CLIENT_ID": "app",
        }
        threading.Thread(target=provider.handle_request, daemon=True).start()
        node.run(**variables)
    listed = node.json("oidc", "list")
    assert [one["name"] for one in listed["providers"]] == [issuer]
    node.run(**variables)
    assert node.json("oidc", "list") == listed
    assert issuer in node.verb("export").stdout


@pytest.mark.full
def test_a_person_signs_in_by_a_claim_and_shares_a_link(new, tmp_path):
    node = new()
    page = Console(f"http://127.0.0.1:{node.admin_port}")
    rule = {"Effect": "Allow", "Action": "s3:*", "Resource": "arn:aws:s3:::app/*"}
    policy = {"document": {"Version": "2012-10-17", "Statement": [rule]}}
    (tmp_path / "store").write_text(json.dumps({"policies": {"staff": policy}}))
    with Provider(tmp_path) as provider:
        provider.start(redirect_uris=[page.origin + "/"])
        node.run(
            HAMSTER_APPLY=f"{tmp_path}/store",
            HAMSTER_OIDC_CA=str(provider.ca),
            MINIO_DEFAULT_BUCKETS="app,other",
            MINIO_SERVER_URL="https://s3.a.test",
            MINIO_IDENTITY_OPENID_CONFIG_URL=f"{provider.url}/{WELL_KNOWN}",
            MINIO_IDENTITY_OPENID_CLIENT_ID=CLIENT,
            MINIO_IDENTITY_OPENID_CLIENT_SECRET=CLIENT_SECRET,
            MINIO_IDENTITY_OPENID_CLAIM_NAME="groups",
        )
        begun = page.call("sign-on-begin", provider=provider.name, redirect_uri=page.origin + "/")
        back = provider.log_in(begun.ok()["url"], "bob")
        page.enter(page.call("sign-on-finish", **back, proof=begun.ok()["proof"]))
    assert [page.s3("PUT", name, "a", body=b"x").status for name in ("app", "other")] == [200, 403]
    link = page.call("share", bucket="app", key="a", seconds=60).ok()["url"]
    assert link.startswith("https://s3.a.test/app/a?")


@pytest.mark.full
def test_peers_found_no_store_with_a_refused_variable(new):
    nodes = [new(name) for name in ("n1", "n2", "n3")]
    variables = {
        "HAMSTER_PEERS": ",".join(node.listen for node in nodes),
        "HAMSTER_JOIN_SECRET": "0123456789abcdef0123456789abcdef",
        "MINIO_KMS_AUTO_ENCRYPTION": "on",
    }
    for node in nodes:
        node.mkdir("app")
        node.begin(**variables)
    wait_for("the end of the founder", lambda: any(node.process.poll() for node in nodes))
    for node in nodes:
        node.close()
        assert "needs a key" in node.log()
        assert "hamster.format" not in os.listdir(node.data_dir)
    for node in nodes:
        node.begin(**variables, MINIO_KMS_SECRET_KEY=KMS_KEY)
    for node in nodes:
        node.wait_ready()
        assert SSE in node.s3("PUT", "/app/a", body=b"x")[0]


@pytest.mark.full
def test_a_cluster_that_is_told_later_stores_no_clear_text(new):
    nodes = [new(name) for name in ("n1", "n2", "n3")]
    nodes[0].run(MINIO_DEFAULT_BUCKETS="app")
    for node in nodes[1:]:
        node.run(HAMSTER_TOKEN=nodes[0].token())
    for node in nodes[0], *nodes:
        assert node.stop() == 0
        node.begin(MINIO_KMS_SECRET_KEY=KMS_KEY, MINIO_KMS_AUTO_ENCRYPTION="on")
        if node is nodes[0]:
            wait_for(node.log, lambda: "serves no client until" in nodes[0].log())
            assert "API: " not in node.log()
    for node in nodes:
        node.wait_ready()
        assert SSE in node.s3("PUT", "/app/a", body=b"x")[0]
