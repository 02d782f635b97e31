"""Helps to share out the cases of a test between `make test` and `make test-full`."""

import pytest


def only_full(*values):
    """Parameters that only `make test-full` tries."""
    return [pytest.param(value, marks=pytest.mark.full) for value in values]
