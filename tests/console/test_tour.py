"""An ordinary bucket, as the manual shows it: `make pictures`."""

import math
import struct
import zlib

import pytest
from playwright.sync_api import expect

FILES = {
    "contracts/lease.pdf": 412_000,
    "invoices/2026-11.csv": 9_000,
    "annual-report.pdf": 2_400_000,
    "budget.xlsx": 86_000,
    "launch.mp4": 7_300_000,
    "minutes.txt": 4_200,
}


def hills(width=640, height=360):
    """A PNG."""
    ridges = [(150, 70, (205, 122, 86)), (215, 45, (146, 78, 66)), (280, 95, (84, 48, 52))]

    def pixel(x, y):
        for top, length, colour in reversed(ridges):
            if y > top + 22 * math.sin(x / length + top):
                return colour
        return (255, 244, 214) if math.hypot(x - 450, y - 95) < 42 else (252, 214 - y // 4, 150)

    def chunk(kind, data):
        return (
            struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))
        )

    rows = b"".join(
        b"\0" + bytes(c for x in range(width) for c in pixel(x, y)) for y in range(height)
    )
    head = chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
    return b"\x89PNG\r\n\x1a\n" + head + chunk(b"IDAT", zlib.compress(rows)) + chunk(b"IEND", b"")


@pytest.mark.full
def test_a_tour(s3, console):
    s3.create_bucket(Bucket="archive", ObjectLockEnabledForBucket=True)
    rule = {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 30}}
    lock = {"ObjectLockEnabled": "Enabled", "Rule": rule}
    s3.put_object_lock_configuration(Bucket="archive", ObjectLockConfiguration=lock)
    rules = [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]
    s3.put_bucket_encryption(Bucket="archive", ServerSideEncryptionConfiguration={"Rules": rules})
    for name, size in FILES.items():
        s3.put_object(Bucket="archive", Key=f"2026/{name}", Body=bytes(size))
    s3.put_object(Bucket="archive", Key="2026/hills.png", Body=hills(), ContentType="image/png")

    console.sign_in(at="buckets/archive?prefix=2026%2F")
    console.link("hills.png").click()
    expect(console.page.locator(".side-panel img")).to_have_js_property("naturalWidth", 640)
    console.look("files")
    console.go("buckets/archive/settings/protection")
    expect(console.page.get_by_text("with the key of the cluster")).to_be_visible()
    console.look("settings")
