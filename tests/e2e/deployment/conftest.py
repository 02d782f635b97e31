"""Fixtures that several files of this folder use."""

import tempfile

import pytest
from image import Image, output
from release_signing import EXPIRED, OTHER, OURS


@pytest.fixture(scope="module")
def keys():
    # Not under tmp_path, which can be too long for the agent's socket.
    with tempfile.TemporaryDirectory() as home, pytest.MonkeyPatch.context() as patch:
        patch.setenv("GNUPGHOME", home)
        make = ["gpg", "--batch", "--passphrase", "", "--faked-system-time", "20250101T000000"]
        for name, life in ((OURS, "never"), (OTHER, "never"), (EXPIRED, "1d")):
            output(*make, "--quick-generate-key", name, "ed25519", "sign", life)
        yield
        output("gpgconf", "--kill", "gpg-agent")


@pytest.fixture(scope="module")
def image(tmp_path_factory):
    return Image(tmp_path_factory.mktemp("image"))
