"""Fixtures that several files of this folder use."""

import pytest
from store_front import fronted_node


@pytest.fixture(name="old")
def old_store():
    with fronted_node() as front:
        yield front
