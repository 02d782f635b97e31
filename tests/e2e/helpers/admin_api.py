"""Sends requests to the admin API, and runs the verbs that print its answers."""

import http.client
import json
import socket

from cluster import hamster

POLICY = '{"Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}]}'


def at_socket(node):
    def send(method, path, body):
        connection = http.client.HTTPConnection("node")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.connect(f"{node.data_dir}/admin.sock")
            connection.request(method, path, body)
            answer = connection.getresponse()
            return answer.status, json.load(answer)

    return send


def printed(*flags):
    run = hamster("openapi", *flags)
    assert run.returncode == 0, run.stderr
    return json.loads(run.stdout)


def ask(node, method, path, request):
    connection = http.client.HTTPConnection("node")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.connect(f"{node.data_dir}/admin.sock")
        connection.request(method, path, json.dumps(request) if method == "POST" else None)
        answer = connection.getresponse()
        return answer.status, json.load(answer)
