"""A real OpenID provider on loopback: compat/js/provider.mjs. Nodes need `-oidc-ca` with its `ca`.

People: ada (groups staff and admins), bob (staff), eve (guests); NAME@example.com. Its login page
has the field "Name" and the button "Log in"."""

import base64
import http.cookiejar
import json
import pathlib
import ssl
import subprocess
import urllib.parse
import urllib.request

from hamster_process import ROOT
from ports import free_port

SCRIPT = pathlib.Path(ROOT, "tests", "compat", "js", "provider.mjs")
PUBLIC_CLIENT = "console"
CLIENT, CLIENT_SECRET = "console:secret", "s3cret +%/:&"


class Provider:
    def __init__(self, home):
        self.port = free_port()
        self.name = f"localhost:{self.port}"
        self.url = f"https://{self.name}"
        self.ca, self.key = home / "ca.pem", home / "key.pem"
        self.process = None
        words = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        names = "-subj /CN=localhost -addext subjectAltName=DNS:localhost"
        files = ["-out", self.ca, "-keyout", self.key]
        subprocess.run([*words.split(), *names.split(), *files], check=True, capture_output=True)

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self.stop()

    def start(self, algorithm="RS256", redirect_uris=()):
        """With `redirect_uris`, the URLs of consoles, it has the two clients for them."""
        words = [str(self.port), algorithm, self.ca, self.key, *redirect_uris]
        with SCRIPT.open() as script:
            self.process = subprocess.Popen(
                ["node", "--input-type=module", "-", *words],
                cwd=pathlib.Path(ROOT, "build", "js"),
                stdin=script,
                stdout=subprocess.PIPE,
            )
        assert b"ready\n" in self.process.stdout

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def ask(self, path, form=None, headers=()):
        request = urllib.request.Request(self.url + path, form, dict(headers))
        with urllib.request.urlopen(
            request, context=ssl.create_default_context(cafile=self.ca)
        ) as answer:
            return json.load(answer)

    def token(self, name="builder"):
        login = {"Authorization": b"Basic " + base64.b64encode(f"{name}:secret".encode())}
        return self.ask("/token", b"grant_type=client_credentials", login)["access_token"]

    def trusting(self, group, claim="groups"):
        """The trust policy of a role for the people of this group."""
        statement = {
            "Effect": "Allow",
            "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": {"Federated": f"arn:aws:iam::000000000000:oidc-provider/{self.name}"},
            "Condition": {"ForAnyValue:StringEquals": {f"{self.name}:{claim}": group}},
        }
        return json.dumps({"Version": "2012-10-17", "Statement": [statement]})

    def log_in(self, url, person):
        """As a new browser that is sent to `url`. Answers the query with which it is sent back."""
        browser = urllib.request.OpenerDirector()  # it follows no redirect
        context = ssl.create_default_context(cafile=self.ca)
        browser.add_handler(urllib.request.HTTPSHandler(context=context))
        browser.add_handler(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
        while url.startswith(self.url + "/"):
            form = f"name={person}".encode() if "/interaction/" in url else None
            with browser.open(url, form) as answer:
                assert "Location" in answer.headers, answer.read()
                url = urllib.parse.urljoin(url, answer.headers["Location"])
        return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))
