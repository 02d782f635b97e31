"""/metrics shows the names of buckets and users only on loopback, or with its token."""

import http.client
import re

from hamster_process import Hamster, wait_for
from paired_sites import client_at

AFAR = {"X-Forwarded-For": "192.0.2.7"}


def scrape(node, headers, after_console=False):
    connection = http.client.HTTPConnection("127.0.0.1", node.admin_port, timeout=60)
    try:
        if after_console:  # the console then serves the connection, as it does for a proxy
            connection.request("GET", "/")
            connection.getresponse().read()
        connection.request("GET", "/metrics", headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def test_others_get_the_same_series_under_pseudonyms():
    with Hamster(extra=["-metrics-token", "hush"]) as node:
        s3 = client_at(node, node.json("user", "create", "secret-user"))
        s3.create_bucket(Bucket="secret-bucket")
        for holder in ("user", "secret-user"), ("bucket", "secret-bucket"):
            node.json("quota", "set", *holder, "-objects", "1")
        s3.put_object(Bucket="secret-bucket", Key="a")
        alarm = re.compile(r'name="quota_nearly_full".*subject="[^"]*secret-user"\} 1')
        wait_for(node.metrics, lambda: alarm.search(node.metrics()))

        for after_console in False, True:
            for headers in {}, AFAR | {"Authorization": "Bearer hush"}:
                assert 'bucket="secret-bucket"' in scrape(node, headers, after_console)[1]
            assert scrape(node, {"Authorization": "Bearer wrong"}, after_console)[0] == 401
            status, text = scrape(node, AFAR, after_console)
            assert status == 200 and "secret-" not in text
            (name,) = re.findall(r'hamster_s3_bucket_requests_total\{bucket="(hidden-\w+)"', text)
            assert f'hamster_quota_used{{name="{name}"' in text
            assert re.search(r'name="quota_nearly_full".*subject="hidden-\w+"\} 1', text)
        assert "hush" not in node.log()
