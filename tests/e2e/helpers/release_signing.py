"""Signs a release with keys that the tests make."""

import tempfile
from pathlib import Path

from image import PACKAGING, output

OURS, OTHER, EXPIRED = "our-key", "other-key", "expired-key"


def sign(dist, key=OURS):
    output("env", f"SIGNING_KEY={key}", PACKAGING / "sign", dist)


def empty_release(dist, number, text="empty"):
    """Packages without files, for both architectures."""
    dist.mkdir(exist_ok=True)
    for arch in ("amd64", "arm64"):
        with tempfile.TemporaryDirectory() as tree:
            output("install", "-d", "-m", "755", tree, f"{tree}/DEBIAN")
            Path(tree, "DEBIAN/control").write_text(
                f"Package: hamster\nVersion: {number}\nArchitecture: {arch}\n"
                f"Maintainer: test\nDescription: {text}\n"
            )
            output("dpkg-deb", "--build", tree, dist)
    output("env", "-C", dist, "sh", "-ec", f"sha256sum hamster_{number}_*.deb > SHA256SUMS")
