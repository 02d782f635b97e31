"""The result of the cross build, for the tests that are marked `arm64`."""

import os
from pathlib import Path

from hamster_process import ROOT

# The unit tests are below its folder.
ARM64 = Path(os.environ.get("HAMSTER_ARM64", Path(ROOT, "build/arm64/hamster"))).absolute()


def assert_built() -> None:
    assert ARM64.exists(), f"{ARM64} is missing: run `scripts/test arm64`"
