"""Fixtures that several files of this folder use."""

import os

import pytest
from backup_command import Place, back_up
from bodies import MIB
from hamster_process import ACCESS_KEY, SECRET_KEY
from import_command import s3_of
from store_front import fronted_node
from unfinished_restores import DenyingRelay


@pytest.fixture
def place(tmp_path):
    return Place(tmp_path)


@pytest.fixture
def node(fresh):
    fresh.json("bucket", "create", "photos")
    return fresh


@pytest.fixture
def stuck(place, fresh):
    """A repository in a bucket, whose objects' bytes are denied until `go_on()`."""
    with fronted_node() as front:
        front.RequestHandlerClass, front.denies = DenyingRelay, True
        front.s3.create_bucket(Bucket="vault")
        place.in_bucket(front.node.endpoint, ACCESS_KEY, SECRET_KEY)
        place.body = os.urandom(MIB)
        fresh.json("bucket", "create", "docs", "-versioning")
        s3_of(fresh).put_object(Bucket="docs", Key="plan", Body=place.body)
        place.add_to(fresh)
        back_up(fresh)
        place.text = place.text.replace(front.node.endpoint, front.source[1])
        place.go_on = lambda: setattr(front, "denies", False)
        yield place
