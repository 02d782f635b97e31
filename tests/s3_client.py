"""A small signing S3 client on http.client, for load and for requests no SDK would send."""
import datetime
import hashlib
import hmac
import http.client
import time
import urllib.parse

ACCESS_KEY = "hamster"
SECRET_KEY = "keep-this-one-secret"
IDLE_S = 25  # a node ends a connection that has been idle for 30 s


def _hmac(key, text):
    return hmac.new(key, text.encode(), hashlib.sha256).digest()


def _quoted(path):
    return urllib.parse.quote(path, safe="/-_.~")


def _canonical(query):
    return "&".join(f"{urllib.parse.quote(k, safe='-_.~')}={urllib.parse.quote(v, safe='-_.~')}"
                    for k, v in sorted(query.items()))


class Client:
    """One connection; not thread-safe. Requests raise OSError or HTTPException when it breaks."""

    def __init__(self, port, access_key=ACCESS_KEY, secret_key=SECRET_KEY, timeout=60, tls=None):
        self.port = port
        self.tls = tls  # an ssl.SSLContext; None: plain HTTP
        self.access_key = access_key
        self.secret_key = secret_key
        self.timeout = timeout
        self.connection = None
        self.used_at = 0.0

    def sign(self, method, path, query, headers, payload_hash, now=None):
        """The target and all headers. A str in a header is Latin-1, as http.client sends it."""
        stamp, scope = self._when(now)
        headers = {**headers, "host": f"127.0.0.1:{self.port}", "x-amz-date": stamp,
                   "x-amz-content-sha256": payload_hash}
        signature = self._signature(method, path, query, headers, payload_hash, stamp, scope)
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={self.access_key}/{scope}, "
                                    f"SignedHeaders={';'.join(sorted(headers))}, Signature={signature}")
        return _quoted(path) + ("?" + _canonical(query) if query else ""), headers

    def presign(self, method, path, headers):
        """The target of a URL that anybody may use for ten minutes, with these headers."""
        stamp, scope = self._when(None)
        headers = {**headers, "host": f"127.0.0.1:{self.port}"}
        query = {"X-Amz-Algorithm": "AWS4-HMAC-SHA256", "X-Amz-Date": stamp, "X-Amz-Expires": "600",
                 "X-Amz-Credential": f"{self.access_key}/{scope}",
                 "X-Amz-SignedHeaders": ";".join(sorted(headers))}
        signature = self._signature(method, path, query, headers, "UNSIGNED-PAYLOAD", stamp, scope)
        return f"{_quoted(path)}?{_canonical(query)}&X-Amz-Signature={signature}"

    @staticmethod
    def _when(now):
        stamp = (now or datetime.datetime.now(datetime.timezone.utc)).strftime("%Y%m%dT%H%M%SZ")
        return stamp, f"{stamp[:8]}/us-east-1/s3/aws4_request"

    def _signature(self, method, path, query, headers, payload_hash, stamp, scope):
        names = sorted(headers)
        canonical = "\n".join([method, _quoted(path), _canonical(query),
                               *(f"{n}:{headers[n].strip()}" for n in names), "",
                               ";".join(names), payload_hash])
        to_sign = "\n".join(["AWS4-HMAC-SHA256", stamp, scope,
                             hashlib.sha256(canonical.encode("latin-1")).hexdigest()])
        key = ("AWS4" + self.secret_key).encode()
        for step in scope.split("/"):
            key = _hmac(key, step)
        return hmac.new(key, to_sign.encode(), hashlib.sha256).hexdigest()

    def request(self, method, path, query=None, headers=None, body=b"", payload_hash=None):
        """(status, headers, body)"""
        payload_hash = payload_hash or hashlib.sha256(body).hexdigest()
        target, signed = self.sign(method, path, query or {}, headers or {}, payload_hash)
        if time.monotonic() - self.used_at > IDLE_S:
            self.close()
        if self.connection is None:
            self.connection = self._connect()
        try:
            self.connection.request(method, target, body=body, headers=signed)
            answer = self.connection.getresponse()
            return answer.status, dict((k.lower(), v) for k, v in answer.getheaders()), answer.read()
        except Exception:
            self.close()
            raise
        finally:
            self.used_at = time.monotonic()

    def _connect(self):
        if self.tls is None:
            return http.client.HTTPConnection("127.0.0.1", self.port, timeout=self.timeout)
        return http.client.HTTPSConnection("127.0.0.1", self.port, timeout=self.timeout,
                                           context=self.tls)

    def close(self):
        if self.connection is not None:
            self.connection.close()
            self.connection = None


class OffClient(Client):
    """Of a machine whose clock is as wrong as the node's."""

    def __init__(self, port, offset_s):
        super().__init__(port, timeout=30)
        self.offset = datetime.timedelta(seconds=offset_s)

    def sign(self, *args, now=None):
        now = now or datetime.datetime.now(datetime.timezone.utc)
        return super().sign(*args, now=now + self.offset)
