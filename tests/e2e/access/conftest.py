"""Fixtures that several files of this folder use."""

import pytest
from admin_callers import Site
from temporary_keys import Issuer


@pytest.fixture(scope="module")
def site(hamster):
    return Site(hamster)


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    return Issuer(tmp_path_factory.mktemp("issuer"))
