"""The stores of test_soak.py, with every feature on, and a proof for each that it works."""

import base64
import contextlib
import hashlib
import http.client
import json
import os
import ssl
import time
import urllib.parse
import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path

from backup_command import NAME as BACKUP
from backup_command import Place
from console_client import Console
from faulty_disk import Disk, run
from hamster_process import ACCESS_KEY, SECRET_KEY, DiskNode, Node, hamster, wait_for
from ledger import VERSIONING, Answer, Writer
from openid_provider import Provider
from paired_sites import said, site_call
from ports import free_port
from s3_client import Client
from soak_load import PATIENCE_S
from stand_ins import certificate
from webhook_receiver import Receiver

DISK_MIB = 768
DAMAGED = "hamster_scrub_damaged_shards_total"
SIGNING_SECRET = "whsec_" + base64.b64encode(bytes(range(32))).decode()
TEXT = b"a line that compresses well\n" * 20_000
DECLARATION = """
settings: {feed-size: 1MiB}
master-keys: [ledger]
webhooks:
  hook: {url: "%(hook)s", signing-secret: "%(signing)s"}
remotes:
  outside:
    url: "%(outside)s"
    access-key: "%(access_key_id)s"
    secret-key: "%(secret_access_key)s"
providers:
  "%(provider)s": {audiences: [hamster], approved: true}
roles:
  staff: {policies: [readonly], trust: %(trust)s}
groups:
  readers: {policies: [readonly]}
users:
  app: {groups: [readers]}
buckets:
  data: {quota: {bytes: 10GiB}}
  versions: {versioning: true}
  shared:
    versioning: true
    encryption: {key: ledger}
    compression: also-encrypted
    lifecycle: [{noncurrent-days: 1}]
    audit-reads: true
  records:
    versioning: true
    lock: {mode: compliance, days: 1}
    notifications: [{webhook: hook, events: ["s3:ObjectCreated:*"]}]
    replication: [{remote: outside}]
  pages:
    protection: {days: 30, older: expire}
    compression: also-encrypted
    public: true
    website: {index: index.html}
    cors: [{origins: ["https://app.example.com"], methods: [GET]}]
  tight: {versioning: true, quota: {bytes: 1KiB}}
"""


def ask(client: Client, *request, status: int = 200, **more) -> Answer:
    """It repeats after a 503, as SDKs do."""

    def answered() -> Answer | None:
        answer = Answer(*client.request(*request, **more))
        return answer if answer.status != 503 else None

    with contextlib.closing(client):
        answer = wait_for(f"another answer than 503 for {request}", answered)
    assert answer.status == status, (request, answer.status, answer.body[:400])
    return answer


def do(node: Node, *words: object) -> str:
    done = node.verb(*words, limit_s=PATIENCE_S)
    assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
    return done.stdout


def with_small_caches(stack: contextlib.ExitStack, home: Path) -> list[str]:
    """A prefix under which a node believes that it has 128 MiB. Else its caches fill for hours,
    also with blocks of deleted tables, and hide a leak. It sees later mounts below `home`."""
    run("mount", "--bind", "--make-shared", home, home)
    stack.callback(run, "umount", "-l", home)
    limits = home / "cgroup"
    (limits / "memory").mkdir(parents=True)
    for name in "memory.max", "memory/memory.limit_in_bytes":
        (limits / name).write_text(str(128 << 20))
    script = 'mount --bind "$0" /sys/fs/cgroup && exec "$@"'
    return ["unshare", "--mount", "--propagation", "slave", "sh", "-c", script, str(limits)]


class Machine(DiskNode):
    def __init__(self, stack: contextlib.ExitStack, home: Path, name: str) -> None:
        self.devices = [
            stack.enter_context(Disk(home / f"{name}-{kind}", kind, DISK_MIB))
            for kind in ("ext4", "xfs", "btrfs")
        ]
        super().__init__(home, name, [str(disk.path) for disk in self.devices])
        self.website_port = free_port()
        self.flags = [*self.disk_flags, "-host", name, "-lifecycle-day", "10s"]
        self.flags += ["-website", f"127.0.0.1:{self.website_port}"]
        self.excused_damage: dict[int, float] = {}  # by the id of the process that has counted it
        stack.enter_context(self)

    def excuse_damage(self) -> None:
        """The scrub counts what it cannot read from a disk that the test has made fail."""
        self.excused_damage[self.process.pid] = self.metric(DAMAGED)

    def unexcused_damage(self) -> float:
        return self.metric(DAMAGED) - self.excused_damage.get(self.process.pid, 0)


class Sites:
    """`first` has three machines, `second` is one. `outside` is a store without faults: it takes
    replicas, backups and the audit export, and is the source of imports."""

    def __init__(self, stack: contextlib.ExitStack, home: Path) -> None:
        self.home = home
        prefix = with_small_caches(stack, home)
        self.receiver = stack.enter_context(Receiver())
        self.provider = stack.enter_context(Provider(home))
        self.provider.start()
        self.outside = stack.enter_context(contextlib.closing(Node(home, "outside")))
        self.machines = [Machine(stack, home, name) for name in ("n1", "n2", "n3", "far")]
        *self.first, self.second = self.machines
        self.node = self.first[0]
        self.node.prefix = prefix
        self.cert, key = certificate(home, "localhost")
        self.tls = ssl.create_default_context(cafile=self.cert)
        self.tls.check_hostname = False
        for site in self.first, [self.second]:
            master_key = home / f"{site[0].name}.key"
            master_key.touch(0o600)
            master_key.write_text(os.urandom(32).hex())
            for node in site:
                node.tls = self.tls
                node.flags += ["-tls-cert", self.cert, "-tls-key", key]
                node.flags += ["-master-key-file", master_key, "-oidc-ca", self.provider.ca]
            site[0].found()
            for node in site[1:]:
                node.start(token=site[0].token())
        self.outside.init().start()
        self._age_second_site()
        self._declare()
        self._pair()
        self._add_backup()
        ask(self.node.client(), "PUT", "/shared/text", body=TEXT)

    def _age_second_site(self) -> None:
        """Its log grows until the second checkpoint. Replicas alone need half an hour for that."""
        do(self.second, "settings", "set", "feed-size", "1MiB")
        filler = Writer("filler", self.second, 0, writes_large=False)
        ask(filler.client, "PUT", filler.bucket)

        def is_aged() -> bool:
            filler.delete_many()
            return self.second.log().count("wrote a checkpoint") >= 2

        wait_for("two checkpoints", is_aged, PATIENCE_S, 0.05)
        ask(filler.client, "DELETE", filler.bucket, status=204)

    def _declare(self) -> None:
        there = self.outside.client()
        for bucket in "/records", "/audit":
            ask(there, "PUT", bucket, headers={"x-amz-bucket-object-lock-enabled": "true"})
        ask(there, "PUT", "/moved")
        ask(there, "PUT", "/moved", {"versioning": ""}, body=VERSIONING)
        values = self.outside.json("replication", "accept", "records") | {
            "hook": self.receiver.url,
            "signing": SIGNING_SECRET,
            "outside": self.outside.endpoint,
            "provider": self.provider.url,
            "trust": self.provider.trusting("staff"),
        }
        (self.home / "store.yaml").write_text(DECLARATION % values)
        do(self.node, "apply", self.home / "store.yaml")
        export = f"audit export set audit -url {self.outside.endpoint} -access-key {ACCESS_KEY}"
        told = said(self.node, f"{export} -retain 1d -json", HAMSTER_EXPORT_SECRET_KEY=SECRET_KEY)
        self.public_key = json.loads(told)["public_key"]

    def _pair(self) -> None:
        url = f"https://localhost:{self.second.port}"
        token = self.node.json("site", "pair", url, "-ca", self.cert)["token"]
        for bucket in "data", "versions":
            do(self.node, "site", "leave-out", bucket)
        do(self.second, "site", "pair", "-token", token)

        def is_ready() -> bool:
            items = site_call(self.second, "consent")["items"]
            if waiting := [one["digest"] for one in items if one["state"] == "waiting"]:
                site_call(self.second, "consent/decide", accept=waiting)
            return self.node.verb("site", "status").returncode == 0

        wait_for(lambda: self.second.verb("site", "consent").stdout, is_ready, PATIENCE_S)

    def _add_backup(self) -> None:
        ask(self.outside.client(), "PUT", "/vault")
        self.place = Place(self.home)
        self.place.in_bucket(self.outside.endpoint, ACCESS_KEY, SECRET_KEY)
        self.place.add_to(self.node)

    def unsigned(self, port: int, *request, **more) -> Answer:
        link = http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=self.tls)
        with contextlib.closing(link):
            link.request(*request, **more)
            got = link.getresponse()
            return Answer(got.status, {k.lower(): v for k, v in got.getheaders()}, got.read())

    def download_audit_files(self) -> Path:
        there, query = self.outside.client(), {}
        while keys := ask(there, "GET", "/audit", query).all("Key"):
            for key in keys:
                if not (file := self.home / "audit" / key).exists():
                    file.parent.mkdir(parents=True, exist_ok=True)
                    file.write_bytes(ask(there, "GET", f"/audit/{key}").body)
            query = {"marker": keys[-1]}
        return self.home / "audit"

    def verify_audit_files(self) -> tuple[int, str]:
        done = hamster("audit", "verify", self.home / "audit", "-public-key", self.public_key)
        return done.returncode, done.stdout


def website_protection_and_restore(sites: Sites) -> None:
    client, page = sites.node.client(), uuid.uuid4().bytes + TEXT
    version = ask(client, "PUT", "/pages/index.html", body=page).headers["x-amz-version-id"]
    time.sleep(2)  # the moment is given in whole seconds
    moment = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    time.sleep(1)
    ask(client, "PUT", "/pages/index.html", body=b"defaced")
    ask(client, "DELETE", "/pages/index.html", {"versionId": version}, status=403)
    do(sites.node, "restore", "pages", "-to", moment, "-force")
    headers = {"Host": "pages.localhost", "Origin": "https://app.example.com"}
    answer = sites.unsigned(sites.node.website_port, "GET", "/", headers=headers)
    assert answer.body == page, answer.body[:200]
    assert answer.headers["access-control-allow-origin"] == headers["Origin"]


def quota_and_lock(sites: Sites) -> None:
    client = sites.node.client()
    assert b"QuotaExceeded" in ask(client, "PUT", "/tight/a", body=bytes(2000), status=403).body
    version = ask(client, "PUT", "/records/kept", body=b"kept").headers["x-amz-version-id"]
    ask(client, "DELETE", "/records/kept", {"versionId": version}, status=403)


def encryption_and_compression(sites: Sites) -> None:
    client, key, sse = sites.node.client(), os.urandom(32), "x-amz-server-side-encryption"
    own = {
        f"{sse}-customer-algorithm": "AES256",
        f"{sse}-customer-key": base64.b64encode(key).decode(),
        f"{sse}-customer-key-md5": base64.b64encode(hashlib.md5(key).digest()).decode(),
    }
    assert ask(client, "PUT", "/data/secret", body=b"plain").headers[sse] == "AES256"
    ask(client, "PUT", "/data/secret", headers=own, body=TEXT)
    ask(client, "GET", "/data/secret", status=400)
    assert ask(client, "GET", "/data/secret", headers=own).body == TEXT
    for node in sites.node, sites.second:
        answer = sites.unsigned(node.port, "GET", node.client().presign("GET", "/shared/text", {}))
        assert (answer.headers[sse], answer.body) == ("aws:kms", TEXT)
        assert node.metric("hamster_compression_frames_read_total") > 0, node.name


def keys_follow_to_the_second_site(sites: Sites) -> None:
    key = sites.node.json("key", "create", "app")
    pair = key["access_key_id"], key["secret_access_key"]
    here, there = (Client(node.port, *pair, tls=sites.tls) for node in (sites.node, sites.second))
    ask(here, "PUT", "/data/forbidden", status=403)
    wait_for("the key", lambda: there.request("HEAD", "/shared/text")[0] == 200)
    do(sites.node, "key", "delete", pair[0])
    ask(here, "HEAD", "/shared/text", status=403)
    wait_for("its end", lambda: there.request("HEAD", "/shared/text")[0] == 403)


def role_by_openid(sites: Sites) -> None:
    form = {
        "Action": "AssumeRoleWithWebIdentity",
        "Version": "2011-06-15",
        "RoleArn": "arn:aws:iam::000000000000:role/staff",
        "RoleSessionName": "soak",
        "WebIdentityToken": sites.provider.token(),
    }
    kind = {"Content-Type": "application/x-www-form-urlencoded"}
    got = sites.unsigned(sites.node.port, "POST", "/", urllib.parse.urlencode(form), kind)
    assert got.status == 200, got
    pair = *got.all("AccessKeyId"), *got.all("SecretAccessKey")
    token = {"x-amz-security-token": got.all("SessionToken")[0]}
    ask(Client(sites.node.port, *pair, tls=sites.tls), "HEAD", "/shared/text", headers=token)


def console_and_other_views(sites: Sites) -> None:
    assert Console(sites.node.admin).sign_in().s3("GET", "shared", "text").body == TEXT
    info = json.loads(ask(sites.node.client(), "GET", "/minio/admin/v3/info").body)
    assert len(info["servers"]) == len(sites.first)
    assert "shared" in do(sites.node, "trace", "-bucket", "shared", "-limit", 3)
    assert "kept" in do(sites.node, "events", "-bucket", "records")
    assert "kept" in do(sites.node, "audit", "-bucket", "records", "-key", "kept")


def import_from_outside(sites: Sites) -> None:
    body = os.urandom(20_000)
    ask(sites.outside.client(), "PUT", "/moved/file", body=body)
    said(
        sites.node,
        f"import -from {sites.outside.endpoint} -bucket moved",
        HAMSTER_SOURCE_ACCESS_KEY_ID=ACCESS_KEY,
        HAMSTER_SOURCE_SECRET_ACCESS_KEY=SECRET_KEY,
    )
    assert ask(sites.node.client(), "GET", "/moved/file").body == body


def rotations_and_backup(sites: Sites) -> None:
    for verb in "rotate-key", "rotate-secret", "rotate-ca":
        do(sites.node, verb)
    do(sites.node, "backup-metadata", sites.home / "backup")
    (sites.home / "backup").unlink()
    do(sites.node, "backup", "verify", BACKUP)


def lifecycle(sites: Sites) -> None:
    for site in sites.first, [sites.second]:
        wait_for(
            f"an expiry at the site of {site[0].name}",
            lambda site=site: any(node.metric("hamster_lifecycle_expired_total") for node in site),
        )


def scrub(sites: Sites) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: do(node, "scrub"), sites.machines))
    for node in sites.machines:
        assert node.metric("hamster_scrubbed_bytes_total") > 0, node.name
        assert node.unexcused_damage() == 0, node.name


PROOFS = [
    website_protection_and_restore,
    quota_and_lock,
    console_and_other_views,
    encryption_and_compression,
    keys_follow_to_the_second_site,
    role_by_openid,
    import_from_outside,
    rotations_and_backup,
    lifecycle,
    scrub,
]
