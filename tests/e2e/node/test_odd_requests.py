"""No request stops the store, whatever bytes are in it. Headers come back as they came, by every way of
storing an object."""
import base64
import http.client
import urllib.parse
from xml.etree import ElementTree

import boto3
import pytest
from botocore.config import Config
from cluster import Cluster, Node
from hamster_process import ACCESS_KEY, SECRET_KEY

# As browsers, Node's fetch and Python's requests send "café": one Latin-1 byte. Then UTF-8, and the rest.
TEXTS = ["caf\xe9", "caf\xc3\xa9", "".join(chr(c) for c in range(0x80, 0x100))]
NAMES = ["cache-control", "content-disposition", "content-encoding", "content-language",
         "content-type", "expires", "x-amz-website-redirect-location"]
UNSIGNED = "UNSIGNED-PAYLOAD"
BUCKET = "odd"


def headers_of(text):
    """Every header that is stored, with the text in it. A str is Latin-1 here, as in http.client."""
    return {**{name: f"/{name}-{text}" for name in NAMES}, "x-amz-meta-odd": f"meta-{text}"}


def decoded(word):
    """The bytes behind an encoded word (RFC 2047), which must name its character set truly."""
    if not word.startswith("=?"):
        return word
    _, charset, coding, text, _ = word.split("?")
    raw = base64.b64decode(text)
    assert coding == "B" and charset in ("UTF-8", "ISO-8859-1"), word
    try:
        raw.decode()
        is_utf8 = True
    except UnicodeDecodeError:
        is_utf8 = False
    assert is_utf8 == (charset == "UTF-8"), word
    return raw.decode("latin-1")


def send(node, method, target, headers, body=b""):
    connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=30)
    try:
        connection.request(method, target, body=body, headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


def signed_put(node, key, headers):
    return node.client().request("PUT", f"/{BUCKET}/{key}", headers=headers, body=b"body",
                                 payload_hash=UNSIGNED)[::2]


def presigned_put(node, key, headers):
    """What begins with x-amz- has to be signed; the rest is the browser's own."""
    amazon = {n: v for n, v in headers.items() if n.startswith("x-amz-")}
    return send(node, "PUT", node.client().presign("PUT", f"/{BUCKET}/{key}", amazon), headers, b"body")


def upload(node, key, headers):
    client = node.client()
    path = f"/{BUCKET}/{key}"
    status, _, body = client.request("POST", path, {"uploads": ""}, headers)
    if status != 200:
        return status, body
    upload_id = body.split(b"<UploadId>")[1].split(b"<")[0].decode()
    status, answer, body = client.request("PUT", path, {"partNumber": "1", "uploadId": upload_id},
                                          body=b"body")
    assert status == 200, body
    part = f"<Part><PartNumber>1</PartNumber><ETag>{answer['etag']}</ETag></Part>"
    whole = f"<CompleteMultipartUpload>{part}</CompleteMultipartUpload>".encode()
    # No object has that ETag: refused, and the upload goes on.
    status, _, body = client.request("POST", path, {"uploadId": upload_id},
                                     {"if-match": '"caf\xe9"'}, whole)
    assert status in (404, 412), body
    return client.request("POST", path, {"uploadId": upload_id}, body=whole)[::2]


def copy(node, key, headers):
    assert signed_put(node, "source", {})[0] == 200
    headers = {**headers, "x-amz-copy-source": f"{BUCKET}/source",
               "x-amz-metadata-directive": "REPLACE"}
    return node.client().request("PUT", f"/{BUCKET}/{key}", headers=headers)[::2]


def form(node, key, headers, file_name="f"):
    sdk = boto3.client("s3", endpoint_url=f"http://127.0.0.1:{node.port}", region_name="us-east-1",
                       aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY,
                       config=Config(signature_version="s3v4"))
    conditions = [["starts-with", f"${name}", ""] for name in headers]
    post = sdk.generate_presigned_post(BUCKET, key, Conditions=conditions)
    body = b""
    for name, value in {**post["fields"], **headers}.items():
        body += (f'--edge\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                 .encode("latin-1"))
    body += (f'--edge\r\nContent-Disposition: form-data; name="file"; filename="{file_name}"'
             '\r\n\r\nbody\r\n--edge--\r\n').encode()
    return send(node, "POST", urllib.parse.urlsplit(post["url"]).path,
                {"content-type": "multipart/form-data; boundary=edge"}, body)


WAYS = [signed_put, presigned_put, upload, copy, form]


@pytest.fixture(scope="module", params=[1, 3], ids=["one-node", "three-nodes"])
def nodes(request, tmp_path_factory):
    """The nodes that write, and those that read."""
    home = tmp_path_factory.mktemp("headers")
    if request.param == 1:
        node = Node(home, "n1").init().start()
        try:
            assert node.client().request("PUT", f"/{BUCKET}")[0] == 200
            yield [node]
        finally:
            node.close()
    else:
        with Cluster(home) as cluster:
            assert cluster.any().client().request("PUT", f"/{BUCKET}")[0] == 200
            yield cluster.nodes


def check(node, key, headers):
    for method in ("GET", "HEAD"):
        status, got, _ = node.client().request(method, f"/{BUCKET}/{key}")
        assert status == 200
        assert decoded(got["x-amz-meta-odd"]) == headers["x-amz-meta-odd"]
        assert {n: got.get(n) for n in NAMES} == {n: headers[n] for n in NAMES}


@pytest.mark.parametrize("way", WAYS, ids=lambda way: way.__name__)
def test_every_way_keeps_every_byte(nodes, way):
    for number, text in enumerate(TEXTS):
        headers = headers_of(text)
        key = f"{way.__name__}-{number}"
        status, body = way(nodes[0], key, headers)
        assert status in (200, 204), (text, status, body)
        for node in nodes:
            check(node, key, headers)


def test_conditions_and_tags_are_refused_by_name(nodes):
    """What can match nothing, and what must be UTF-8."""
    client = nodes[-1].client()
    path = f"/{BUCKET}/conditions"
    assert client.request("PUT", path, body=b"1")[0] == 200
    odd = {"if-match": '"caf\xe9"'}
    assert client.request("PUT", path, headers=odd, body=b"2")[0] == 412
    assert client.request("DELETE", path, headers=odd)[0] == 412
    for tag in ("caf%E9=1", "a=caf%E9", "a=caf\xe9"):
        status, _, body = client.request("PUT", path, headers={"x-amz-tagging": tag}, body=b"3")
        assert status == 400, (tag, body)
        body.decode()  # an error document is XML, whatever it quotes
    assert client.request("GET", path)[2] == b"1"


def test_no_part_list_is_too_long(nodes):
    """One that no message between nodes holds stopped all writes."""
    client = nodes[-1].client()
    path = f"/{BUCKET}/long"
    _, _, body = client.request("POST", path, {"uploads": ""})
    upload_id = body.split(b"<UploadId>")[1].split(b"<")[0].decode()
    for size in (100, 5_000_000, 8_000_000, 9_000_000):
        part = f"<Part><PartNumber>1</PartNumber><ETag>{'e' * size}</ETag></Part>"
        whole = f"<CompleteMultipartUpload>{part}</CompleteMultipartUpload>".encode()
        status, _, body = client.request("POST", path, {"uploadId": upload_id}, body=whole)
        assert status == 400, (size, body[:200])
        assert client.request("PUT", path, body=b"goes on")[0] == 200


def test_a_form_cannot_grow_without_end(nodes):
    """${filename} stands for the name of the file, as often as a field has it."""
    status, _ = form(nodes[0], "grown", {"content-type": "${filename}" * 1000}, file_name="f" * 10_000)
    assert status == 400
    assert signed_put(nodes[0], "grown", {})[0] == 200


def test_errors_are_xml_whatever_they_quote(nodes):
    client = nodes[0].client()
    for name in ("x-amz-storage-class", "x-amz-tagging", "x-amz-copy-source", "x-amz-if-match-size"):
        status, _, body = client.request("DELETE" if "match" in name else "PUT", f"/{BUCKET}/quoted",
                                         headers={name: "caf\xe9%"})
        assert 400 <= status < 500, (name, status)
        ElementTree.fromstring(body.decode())
    _, signed = client.sign("GET", f"/{BUCKET}/k", {}, {}, UNSIGNED)
    signed["authorization"] = signed["authorization"].replace("us-east-1", "caf\xe9")
    status, body = send(nodes[0], "GET", f"/{BUCKET}/k", signed)
    assert status in (400, 403)
    ElementTree.fromstring(body.decode())


def test_all_is_there_after_a_restart(nodes):
    key, headers = "kept", headers_of(TEXTS[0])
    assert signed_put(nodes[0], key, headers)[0] == 200
    for node in nodes:
        node.kill()
    for node in nodes:
        node.start(wait=False)
    for node in nodes:
        node.wait_ready()
        check(node, key, headers)
    assert signed_put(nodes[0], "after", {})[0] == 200
