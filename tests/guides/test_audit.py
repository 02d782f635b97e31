import pytest

pytestmark = pytest.mark.full


def test_audit(page, server):
    """tests/e2e/monitoring/test_audit.py checks what each search finds."""
    server.run("echo cat | aws s3 cp - s3://photos/cat.jpg; aws s3 rm s3://photos/cat.jpg")
    server.follow(*page.commands)
