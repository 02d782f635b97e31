"""Steps in the settings of a bucket."""

from playwright.sync_api import expect


def setting(console, title):
    return console.page.get_by_role("group", name=title, exact=True).first


def field(console, label):
    return console.dialog.get_by_label(label, exact=True)


def press(console, button, in_dialog):
    """In the dialog whose title has this text, once it is open."""
    dialog = console.page.get_by_role("dialog", name=in_dialog)
    dialog.get_by_role("button", name=button, exact=True).click()


def all_closed(console):
    expect(console.page.get_by_role("dialog")).to_have_count(0)
