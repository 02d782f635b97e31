import pytest

from . import first_pages

pytestmark = pytest.mark.full


def test_install(page, lab):
    machine = lab.bare()
    first_pages.install(machine, page)
    machine.run("systemctl is-active hamster", fails=True)
    page.leave_out(page["signed-by"], because="tests/e2e/deployment/test_signed_release.py runs it")
