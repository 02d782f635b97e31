"""Buckets with versions, for the tests that restore, protect or erase them."""

import base64
import concurrent.futures
import hashlib
import re

from cluster import wait_for

LONG_S = 3600


class Bucket:
    def __init__(self, node, name, versioning="Enabled"):
        self.node = node
        self.name = name
        self.client = node.client(60)
        self.ask("PUT", "")
        if versioning:
            self.set_versioning(versioning)

    def ask(self, method, key, query=None, **more):
        path = f"/{self.name}/{key}" if key else f"/{self.name}"
        status, headers, body = self.client.request(method, path, query, **more)
        assert status in (200, 204), body
        return headers, body

    def set_versioning(self, status):
        body = f"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>"
        self.ask("PUT", "", {"versioning": ""}, body=body.encode())

    def put(self, key, body, headers=None):
        return self.ask("PUT", key, body=body, headers=headers)[0].get("x-amz-version-id")

    def put_in_parts(self, key, parts):
        begun = self.ask("POST", key, {"uploads": ""})[1].decode()
        upload = {"uploadId": re.findall("<UploadId>(.*?)<", begun)[0]}
        listed = ""
        for number, part in enumerate(parts, 1):
            etag = self.ask("PUT", key, upload | {"partNumber": str(number)}, body=part)[0]["etag"]
            listed += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
        body = f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>"
        self.ask("POST", key, upload, body=body.encode())

    def put_many(self, count, word):
        def some(first, step=16):
            client = self.node.client(60)
            for number in range(first, count, step):
                path = f"/{self.name}/{number:07}"
                assert client.request("PUT", path, body=body_of(word, number))[0] == 200

        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            list(pool.map(some, range(16)))

    def objects(self):
        """The ETag of each key."""
        found, query = {}, {"list-type": "2"}
        while True:
            page = self.ask("GET", "", query)[1].decode()
            found.update(re.findall("<Key>(.*?)</Key>.*?<ETag>(.*?)</ETag>", page))
            token = re.findall("<NextContinuationToken>(.*?)<", page)
            if not token:
                return found
            query["continuation-token"] = token[0]

    def moment(self):
        """A time after all that has happened, and before all that will."""
        then = self.node.json("status")["time"]
        wait_for("the clock", lambda: self.node.json("status")["time"] > then, every_s=0.01)
        return then

    def restore(self, *flags, code=0):
        run = self.node.verb("restore", self.name, *flags, limit_s=LONG_S)
        assert run.returncode == code, run
        return run


def md5_of(body):
    return {"content-md5": base64.b64encode(hashlib.md5(body).digest()).decode()}


def body_of(word, number):
    return f"{word} {number}".encode().ljust(1024)


def protected(node, name, days=30):
    bucket = Bucket(node, name, versioning=None)
    node.json("protect", name, "-days", days)
    return bucket
