"""Fixtures that several files of this folder use."""

import pytest
from paired_sites import client_at


@pytest.fixture(scope="module")
def s3(node):
    return client_at(node)
