"""Starts `hamster server` as MinIO is started, and asks it at MinIO's paths."""

import base64
import http.client
import os
import re

from hamster_process import Node, environment, wait_for

KMS_KEY = "mine:" + base64.b64encode(b"k" * 32).decode()
SSE = "x-amz-server-side-encryption"


def ask(port, path, method="GET", **headers):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request(method, path, headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read()
    finally:
        connection.close()


class Server(Node):
    def begin(self, *words, **variables):
        own = {
            "HOME": os.path.dirname(self.data_dir),
            "MINIO_ADDRESS": f"127.0.0.1:{self.port}",
            "HAMSTER_LISTEN": self.listen,
            "HAMSTER_ADMIN": f"127.0.0.1:{self.admin_port}",
        }
        command = [self.binary, "server", *(words or [self.data_dir])]
        self.spawn(command, environment() | own | variables)

    def run(self, *words, **variables):
        self.close()
        self.begin(*words, **variables)
        self.wait_ready()

    def wait_ready(self):
        super().wait_ready()
        wait_for(self.log, lambda: ask(self.port, "/-/ready")[0] == 200)

    def refusal(self, **variables):
        self.close()
        self.begin(**variables)
        assert self.wait_end() != 0
        return self.log()

    def mkdir(self, *names):
        for name in names:
            os.makedirs(f"{self.data_dir}/{name}", exist_ok=True)

    def s3(self, *request, **more):
        status, headers, body = self.client().request(*request, **more)
        assert status < 300, body
        return headers, body.decode()

    def buckets(self):
        return re.findall("<Name>(.*?)</Name>", self.s3("GET", "/")[1])

    def settings(self, *names):
        shown = self.verb("settings", "show").stdout
        return [re.search(rf"{name}:? +(\S+)", shown)[1] for name in names]

    def put_with_key(self, path, name):
        self.s3("PUT", path, headers={SSE: "aws:kms", f"{SSE}-aws-kms-key-id": name}, body=b"x")
