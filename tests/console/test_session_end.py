"""What was typed outlives a session: unseen, in no storage, and only for the same user."""

from access_steps import SIGN_IN, fill, user_with
from playwright.sync_api import expect
from transfer_steps import contents, ends_with, tray


def end_session(console):
    console.provokes(401)
    console.context.clear_cookies()
    console.page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    expect(console.title).to_have_text(SIGN_IN)


def test_a_page_and_dialogs_come_back_as_they_were(s3, console):
    page = console.sign_in(at="import").page
    fill(page, {"Secret key": "hush-hush"})
    end_session(console)
    expect(page.locator(".frame")).to_have_count(0)
    assert "hush" not in page.evaluate("JSON.stringify([localStorage, sessionStorage])")
    console.submit_key()
    expect(page).to_have_title("Import · Hamster")
    expect(page.get_by_label("Secret key")).to_have_value("hush-hush")
    expect(page.get_by_label("Secret key")).to_be_focused()

    s3.create_bucket(Bucket="drafts")
    console.go("buckets/drafts/settings/lifecycle")
    console.button("Add a rule").click()
    fill(console.dialog, {"Name of the rule": "much work"})
    console.button("Save").click()
    expect(console.dialog).to_contain_text("No current file")
    end_session(console)
    page.keyboard.press("Escape")
    console.submit_key()
    expect(page.locator("dialog:modal")).to_have_count(2)
    console.look("session-resumed")

    console.context.clear_cookies()
    console.button("Apply rule").click()
    console.submit_key()
    expect(page.get_by_role("list", name="Lifecycle rules")).to_contain_text("much work")


def test_a_step_does_not_run_by_itself_hours_later(s3, console):
    def press_and_leave(button):
        console.context.clear_cookies()
        console.button(button).click()
        expect(console.title).to_have_text(SIGN_IN)
        console.page.clock.fast_forward("03:00:00")
        console.submit_key()

    s3.create_bucket(Bucket="inbox")
    s3.put_object(Bucket="inbox", Key="mail/a")
    console.provokes(401)
    console.page.clock.install()
    console.sign_in().button("New bucket").first.click()
    fill(console.dialog, {"Name": "forgotten"})
    press_and_leave("Create bucket")
    expect(console.dialog).to_contain_text("your session had ended")
    console.look("session-late")
    assert "forgotten" not in str(s3.list_buckets())
    console.button("Create bucket").click()
    expect(console.title).to_have_text("forgotten")

    console.go("buckets/inbox")
    console.choose("Actions for mail/", "Delete")
    expect(console.dialog).to_contain_text("This deletes 1 file")
    press_and_leave("Delete")
    expect(tray(console)).to_contain_text("Paused")
    assert set(contents(s3, "inbox")) == {"mail/a"}
    console.button("Continue").click()
    ends_with(console, "Deleted 1 file")


def test_another_user_of_the_same_name_gets_neither_text_nor_step(root, s3, console):
    console.provokes(401)
    console.sign_in(*user_with(root, "kim"))
    console.button("New bucket").first.click()
    fill(console.dialog, {"Name": "of-the-first"})
    root.call("v1/users/delete", name="kim").ok()
    console.button("Create bucket").click()
    with console.page.expect_event("load"):
        console.submit_key(*user_with(root, "kim"))
    expect(console.title).to_have_text("Buckets")
    expect(console.page.get_by_role("dialog")).to_have_count(0)
    assert "of-the-first" not in str(s3.list_buckets())


def test_signing_out_in_another_tab_drops_the_text(console):
    console.provokes(401)
    fill(console.sign_in(at="import").page, {"Address": "typed"})
    other = console.context.new_page()
    other.goto(f"{console.url}#/nowhere")
    other.get_by_role("button", name="Account: root").click()
    other.get_by_text("Sign out").click()
    expect(other.get_by_role("heading", level=1)).to_have_text(SIGN_IN)
    expect(console.title).to_have_text(SIGN_IN)
    console.submit_key()
    expect(console.page.get_by_label("Address", exact=True)).to_have_value("")
