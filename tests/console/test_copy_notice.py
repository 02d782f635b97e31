"""An operator confirms that a restored store takes the place of the original."""

import subprocess

from hamster_process import Hamster
from playwright.sync_api import expect


def test_a_move_is_confirmed(tmp_path, open_console):
    with Hamster() as original:
        assert original.stop() == 0
        subprocess.run(["cp", "-a", original.data_dir, tmp_path / "copy"], check=True)
    with Hamster(str(tmp_path / "copy")) as copy:
        console = open_console(copy.admin).sign_in(at="health")
        notice = console.page.get_by_text("This store runs from a copy")
        expect(notice).to_be_visible()
        console.look("copy")
        console.button("Confirm the move").click()
        console.dialog.get_by_role("button", name="Confirm the move").click()
        expect(notice).to_be_hidden()
        assert copy.status()["copy"] is None
        console.page.goto("about:blank")
