"""Helps to share out the cases of a test between `make test-gate` and `make test-full`."""

import pytest


def only_full(*values):
    """Parameters that only `make test-full` tries. A tuple has the values of several names."""
    rows = (value if isinstance(value, tuple) else (value,) for value in values)
    return [pytest.param(*row, marks=pytest.mark.full) for row in rows]
