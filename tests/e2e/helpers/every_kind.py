"""Objects of every kind that clients can store, and all that a node answers about them: no upgrade may
change a byte of it."""
import re
import urllib.parse
from typing import Any, Protocol

from bodies import MIB, PART, content

Headers = dict[str, str]

# Nothing, inline, the largest of whole copies and a byte more, several stripes.
SIZES = [0, 1, 4096, 128 * 1024, 128 * 1024 + 1, 2 * MIB + 12345]
KEYS = ["a//b", "a/../b", "../up", "folder/", " spaces ", "+&=?#%41;,:@$!*'()", "<\"quoted\">", "caf\xe9/\U0001f439",
        "tab\tand\x01", "k" * 1024]
ALGORITHMS = ["CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256"]
STORED = {"cache-control": "no-cache", "content-disposition": 'attachment; filename="caf\xc3\xa9.txt"',
          "content-encoding": "identity", "content-language": "de", "content-type": "text/plain",
          "expires": "Wed, 21 Oct 2099 07:28:00 GMT", "x-amz-website-redirect-location": "/elsewhere",
          "x-amz-meta-name": "value", "x-amz-meta-empty": ""}
TAGS = {"x-amz-tagging": "project=x&caf%C3%A9=%F0%9F%90%B9&empty="}
ATTRIBUTES = {"x-amz-object-attributes": "ETag,Checksum,ObjectParts,StorageClass,ObjectSize"}
# What every answer has anew, and what releases before 0.3.0 said of buckets alone.
PASSING = {"date", "x-amz-request-id", "x-amz-id-2", "connection", "x-amz-bucket-region"}


class Client(Protocol):
    """An s3_client.Client, or what asks several of them."""

    def request(self, method: str, path: str, query: Headers | None = None, headers: Headers | None = None,
                body: bytes = b"") -> tuple[int, Headers, bytes]: ...


def ask(client: Client, method: str, path: str, query: Headers | None = None, headers: Headers | None = None,
        body: bytes = b"") -> tuple[Headers, bytes]:
    """What is answered to a request that must succeed."""
    status, answer, got = client.request(method, path, query, headers, body)
    assert status in (200, 204) and b"<Error>" not in got, (method, path, query, status, got[:500])
    return answer, got


def ask_list(client: Client, path: str, query: Headers | None = None) -> bytes:
    """The listing, with times in whole seconds, as they are since 0.3.0, and without what 0.7.0 adds."""
    listed = re.sub(rb"\.\d{3}Z<", b".000Z<", ask(client, "GET", path, query)[1])
    return re.sub(rb"<(BucketArn|NextKeyMarker|NextUploadIdMarker)>[^<]*</\1>", b"", listed)


class Upload:
    """A multipart upload, in as many sittings as it takes."""

    def __init__(self, client: Client, path: str, headers: Headers | None = None) -> None:
        self.path = path
        self.parts: dict[int, tuple[str, bytes]] = {}
        _, got = ask(client, "POST", path, {"uploads": ""}, headers)
        self.query = {"uploadId": re.findall("<UploadId>(.*?)</UploadId>", got.decode())[0]}

    def put(self, client: Client, number: int, body: bytes) -> None:
        answer, _ = ask(client, "PUT", self.path, {**self.query, "partNumber": str(number)}, body=body)
        self.parts[number] = answer["etag"], body

    def complete(self, client: Client) -> bytes:
        """The body of the object."""
        parts = "".join(f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
                        for number, (etag, _) in sorted(self.parts.items()))
        ask(client, "POST", self.path, self.query,
            body=f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode())
        return b"".join(body for _, (_, body) in sorted(self.parts.items()))


class EveryKind:
    """Stores them in a bucket of its own; `bodies` says what was acknowledged."""

    def __init__(self, client: Client, bucket: str) -> None:
        self.bucket = "/" + bucket
        self.bodies: dict[str, bytes] = {}
        self.dressed = ["all-headers", "parts"]  # those with all headers and tags
        ask(client, "PUT", self.bucket)
        for size in SIZES:
            self.put(client, f"size-{size}", size)
        for key in KEYS:
            self.put(client, key, 100)
        self.put(client, "all-headers", 100, {**STORED, **TAGS})
        self.put(client, "tagged-later", 100)
        ask(client, "PUT", f"{self.bucket}/tagged-later", {"tagging": ""},
            body=b"<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>")
        self.put(client, "overwritten", 2 * MIB)
        self.put(client, "overwritten", 200)
        self.make_uploads(client)
        self.make_copies(client)
        self.delete_some(client)

    def put(self, client: Client, key: str, size: int, headers: Headers | None = None) -> None:
        body = content(f"{self.bucket}/{key}", size)
        ask(client, "PUT", f"{self.bucket}/{key}", headers=headers, body=body)
        self.bodies[key] = body

    def make_uploads(self, client: Client) -> None:
        upload = Upload(client, f"{self.bucket}/parts", {**STORED, **TAGS, "x-amz-checksum-algorithm": "CRC32C",
                                                         "x-amz-checksum-type": "FULL_OBJECT"})
        for number, size in [(7, 1000), (2, PART), (5, PART + 54321), (2, PART + 1)]:
            upload.put(client, number, content(f"part {number}", size))
        self.bodies["parts"] = upload.complete(client)
        self.under_way: Upload | None = Upload(client, f"{self.bucket}/under-way", {**STORED, **TAGS})
        self.under_way.put(client, 1, content("first", PART))
        self.under_way.put(client, 2, content("second", PART + 1))
        aborted = Upload(client, f"{self.bucket}/aborted")
        aborted.put(client, 1, b"aborted")
        ask(client, "DELETE", aborted.path, aborted.query)

    def make_copies(self, client: Client) -> None:
        copies = {f"copy-{name}": (source, headers) for name, source, headers in [
            ("small", "all-headers", {}), ("large", f"size-{SIZES[-1]}", {}), ("parts", "parts", {}),
            ("replaced", "all-headers", {"x-amz-metadata-directive": "REPLACE", "x-amz-meta-other": "one"}),
            *((name, f"size-{SIZES[-1]}", {"x-amz-checksum-algorithm": name}) for name in ALGORITHMS)]}
        for key, (source, headers) in copies.items():
            ask(client, "PUT", f"{self.bucket}/{key}",
                headers={**headers, "x-amz-copy-source": f"{self.bucket}/{source}"})
            self.bodies[key] = self.bodies[source]

    def delete_some(self, client: Client) -> None:
        for key in ("deleted", "deleted-large", "again"):
            self.put(client, key, MIB if "large" in key else 100)
            ask(client, "DELETE", f"{self.bucket}/{key}")
            del self.bodies[key]
        self.put(client, "again", 300)

    def check(self, client: Client) -> dict[str, Any]:
        """The keys and bodies are right. All that the node has answered, by what it was asked."""
        seen: dict[str, Any] = {}
        for key, body in self.bodies.items():
            path = f"{self.bucket}/{key}"
            for method in ("GET", "HEAD"):
                answer, got = ask(client, method, path, headers={"x-amz-checksum-mode": "ENABLED"})
                assert got == (body if method == "GET" else b""), (method, path, len(got), len(body))
                assert key not in self.dressed or STORED.items() <= answer.items(), (path, answer)
                seen[f"{method} {key}"] = {n: v for n, v in answer.items() if n not in PASSING}
            seen[f"tags {key}"] = ask(client, "GET", path, {"tagging": ""})[1]
            seen[f"attributes {key}"] = ask(client, "GET", path, {"attributes": ""}, ATTRIBUTES)[1]
        for query in ({"versions": ""}, {"uploads": ""}, {"list-type": "2", "fetch-owner": "true"}):
            listed = ask_list(client, self.bucket, {**query, "encoding-type": "url"})
            seen[f"list {query}"] = listed
        keys = {urllib.parse.unquote_plus(key) for key in re.findall("<Key>(.*?)</Key>", listed.decode())}
        assert keys == set(self.bodies), keys ^ set(self.bodies)
        if self.under_way:
            seen["list parts"] = ask_list(client, self.under_way.path, self.under_way.query)
        return seen

    def finish_upload(self, client: Client) -> None:
        """The one that was under way gets its last part."""
        assert self.under_way
        self.under_way.put(client, 3, content("third", 1000))
        self.bodies["under-way"] = self.under_way.complete(client)
        self.dressed.append("under-way")
        self.under_way = None
