"""Fixtures that several files of this folder use."""

import pytest
from console_store import Store


@pytest.fixture(scope="module")
def store(hamster):
    return Store(hamster)
