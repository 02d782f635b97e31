"""Fixtures that tests of several subjects use."""

import pytest
from hamster_process import MORE_ENVIRONMENT, Hamster
from minio_admin import root_of
from replicas import Site


@pytest.fixture
def quick_disks(monkeypatch: pytest.MonkeyPatch) -> None:
    usual = MORE_ENVIRONMENT["HAMSTER_TEST_SETTINGS"]
    monkeypatch.setitem(MORE_ENVIRONMENT, "HAMSTER_TEST_SETTINGS", usual + ",retry=1s")


@pytest.fixture
def sites():
    with Site() as first, Site() as second:
        for site in (first, second):
            site.s3.create_bucket(Bucket="data", ObjectLockEnabledForBucket=True)
        yield first, second


@pytest.fixture(scope="module")
def root(hamster):
    return root_of(hamster)


@pytest.fixture(scope="module")
def node():
    with Hamster() as one:
        yield one
