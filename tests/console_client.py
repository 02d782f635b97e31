"""What the page of the console sends, without a browser."""

import dataclasses
import http.client
import json
import urllib.parse

from hamster_process import ACCESS_KEY, SECRET_KEY, START_LIMIT_S


@dataclasses.dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self):
        return json.loads(self.body)

    def ok(self):
        """Its JSON; it must have succeeded."""
        assert self.status == 200, self
        return self.json()


class Console:
    """One browser at the console whose URL is given, such as Hamster.admin."""

    def __init__(self, url, tls=None):
        self.url = urllib.parse.urlsplit(url)
        self.tls = tls
        self.origin = f"{self.url.scheme}://{self.url.netloc}"
        self.cookies = {}
        self.token = "none"
        self.ticket = None

    def send(self, method, path, body=None, headers=()):
        """`path` has no slash before it. A header whose value is None is left out."""
        cookies = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        usual = {"Origin": self.origin, "X-Hamster-Token": self.token, "Cookie": cookies or None}
        sent = {name: value for name, value in (usual | dict(headers)).items() if value is not None}
        if self.tls:
            connection = http.client.HTTPSConnection(
                self.url.netloc, timeout=START_LIMIT_S, context=self.tls
            )
        else:
            connection = http.client.HTTPConnection(self.url.netloc, timeout=START_LIMIT_S)
        try:
            connection.request(method, f"{self.url.path.rstrip('/')}/{path}", body, sent)
            got = connection.getresponse()
            answer = Answer(got.status, got.headers, got.read())
        finally:
            connection.close()
        for cookie in answer.headers.get_all("Set-Cookie", []):
            name, value = cookie.split(";")[0].split("=", 1)
            self.cookies[name] = value
            if not value:
                del self.cookies[name]
        return answer

    def call(self, route, /, **fields):
        """An operation of the console, or a POST of the admin API, such as v1/users/create."""
        return self.send("POST", f"api/{route}", json.dumps(fields))

    def s3(self, method, bucket=None, key=None, query=(), body=None, headers=()):
        named = {"x-bucket": bucket, "x-key": key} | dict(query)
        text = urllib.parse.urlencode({k: v for k, v in named.items() if v is not None})
        return self.send(method, f"api/s3?{text}", body, headers)

    def enter(self, answer):
        """Takes the answer of an operation that signs in."""
        entry = answer.ok()
        self.token, self.ticket = entry["token"], entry["ticket"]
        return self

    def sign_in(self, access_key=ACCESS_KEY, secret=SECRET_KEY, session_token=""):
        pair = {"access_key_id": access_key, "secret_access_key": secret}
        return self.enter(self.call("sign-in", **pair, session_token=session_token))
