"""An object with so many parts that its row is read in place, and only some parts are parsed."""

import hashlib
import itertools
import os
import re

from cluster import Cluster

COUNT = 1200


def test_ranges_parts_and_copies_have_the_right_bytes(tmp_path):
    with Cluster(tmp_path, 1) as cluster:
        client = cluster.any().client(60)

        def send(*request, **more):
            status, headers, body = client.request(*request, **more)
            assert status < 300, body
            return headers, body

        def assemble(path, sources):
            begun = send("POST", path, {"uploads": ""})[1].decode()
            upload, parts = {"uploadId": re.findall("<UploadId>(.*?)<", begun)[0]}, ""
            for number, (headers, etag) in enumerate(sources, 1):
                send("PUT", path, upload | {"partNumber": str(number)}, headers)
                parts += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
            body = f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>"
            send("POST", path, upload, body=body.encode())

        send("PUT", "/large")
        bodies, shared = [os.urandom((5 << 20) + i) for i in range(3)], []
        for i, body in enumerate(bodies):
            etag = send("PUT", f"/large/{i}", body=body)[0]["etag"]
            shared.append(({"x-amz-copy-source": f"large/{i}"}, etag))
        assemble("/large/all", shared * (COUNT // 3))
        bodies *= COUNT // 3
        ends = list(itertools.accumulate(map(len, bodies)))
        enabled = b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
        send("PUT", "/large", {"versioning": ""}, body=enabled)

        for before in 0, 1, 127, COUNT - 2:
            border = f"bytes={ends[before] - 5}-{ends[before] + 6}"
            wanted = bodies[before][-5:] + bodies[before + 1][:7]
            assert send("GET", "/large/all", None, {"range": border})[1] == wanted
            headers, body = send("GET", "/large/all", {"partNumber": str(before + 2)})
            assert body == bodies[before + 1]
            assert headers["content-range"].startswith(f"bytes {ends[before]}-")
            assert headers["x-amz-mp-parts-count"] == str(COUNT)
            source = {"x-amz-copy-source": "large/all", "x-amz-copy-source-range": border}
            assemble("/large/piece", [shared[0], (source, hashlib.md5(wanted).hexdigest())])
            assert send("GET", "/large/piece", None, {"range": "bytes=-12"})[1] == wanted
