"""What is around every screen: signing in and out, the menu, URLs, themes, proxies."""

import re
import urllib.parse

from console_page import FAR_HOST
from hamster_process import ACCESS_KEY, SECRET_KEY, Hamster
from playwright.sync_api import expect

SIGN_IN = "Sign in to Hamster"
ACCOUNT = "Account: root"


def menu(console):
    return console.page.get_by_role("navigation", name="Main").get_by_role("link")


def new_user(root, name):
    made = root.call("v1/users/create", name=name).ok()
    return made["access_key_id"], made["secret_access_key"]


def test_signing_in_and_out(console):
    page = console.page
    console.provokes(403)
    page.goto(console.url)
    console.submit_key(ACCESS_KEY, "not-the-secret")
    expect(page.get_by_role("alert")).to_contain_text("secret key is wrong")
    console.look("sign-in")

    console.submit_key(f" {ACCESS_KEY} ", f"{SECRET_KEY}\t")
    expect(menu(console)).to_have_text(
        [
            *("Health", "Buckets", "Nodes", "Access", "Encryption", "Requests", "Audit log"),
            *("Alerts", "Webhooks", "Import", "Backups", "Replication", "Sites", "My keys"),
        ]
    )
    expect(page).to_have_url(f"{console.url}#/health")
    expect(page.get_by_text("not encrypted. Others")).to_have_count(0)
    assert SECRET_KEY not in str(console.context.storage_state())
    assert page.evaluate("document.cookie") == ""

    other_tab = console.context.new_page()
    other_tab.goto(f"{console.url}#/nowhere")
    expect(other_tab.get_by_role("heading", level=1)).to_have_text("Page not found")
    console.provokes(401)  # a screen may just be asking
    console.choose(ACCOUNT, "Sign out")
    expect(console.title).to_have_text(SIGN_IN)
    expect(other_tab.get_by_role("heading", level=1)).to_have_text(SIGN_IN)
    assert console.context.cookies() == []


def test_signing_out_does_not_wait_for_the_server(console):
    console.sign_in()
    console.page.route("**/api/sign-out", lambda _: None)  # it is never answered
    console.choose(ACCOUNT, "Sign out")
    expect(console.page.locator(".frame")).to_have_count(0)
    console.page.close()
    next_visitor = console.context.new_page()
    next_visitor.goto(console.url)
    expect(next_visitor.get_by_role("heading", level=1)).to_have_text(SIGN_IN)


def test_a_session_that_ends_returns_to_the_same_place(root, console):
    pair = new_user(root, "ann")
    console.page.clock.install()
    console.sign_in(*pair, at="")
    expect(console.page).to_have_url(f"{console.url}#/buckets")
    expect(menu(console)).to_have_text(["Buckets", "My keys"])
    console.go("nowhere?a=b")

    console.provokes(401)
    root.call("v1/users/disable", name="ann").ok()
    console.page.clock.fast_forward("01:01")
    expect(console.page.get_by_role("alert")).to_contain_text("Your session has ended")
    root.call("v1/users/enable", name="ann").ok()
    console.submit_key(*pair)
    expect(console.title).to_have_text("Page not found")
    assert console.place == "nowhere?a=b"


def test_only_the_user_keeps_a_session_alive(console):
    page = console.page
    page.clock.install()
    console.sign_in(at="nowhere")
    renewals = []
    page.on("request", lambda request: request.url.endswith("/renew") and renewals.append(request))
    with page.expect_response("**/api/session"):
        page.clock.fast_forward("10:00")
    assert not renewals
    with page.expect_response("**/api/renew") as renewal:
        page.keyboard.press("Shift")
    assert renewal.value.ok


def test_back_the_keyboard_and_the_theme(console):
    page = console.page
    console.sign_in(at="nowhere")
    console.link("Go to buckets").click()
    expect(console.title).to_have_text("Buckets")
    expect(console.title).to_be_focused()
    expect(page).to_have_title("Buckets · Hamster")
    page.go_back()
    expect(console.title).to_have_text("Page not found")

    console.look("frame")
    console.button(ACCOUNT).press("Enter")
    expect(page.get_by_role("menuitemradio", name="System theme")).to_be_focused()
    for key in ("ArrowDown", "ArrowDown", "Enter"):
        page.keyboard.press(key)
    expect(console.button(ACCOUNT)).to_be_focused()
    page.reload()
    expect(page.locator("html")).to_have_css("color-scheme", "dark")

    with console.on_phone():
        expect(menu(console)).to_have_count(0)
        console.button("Menu").click()
        menu(console).get_by_text("Buckets").click()
        expect(console.title).to_have_text("Buckets")
        expect(menu(console)).to_have_count(0)


def test_any_text_survives_the_url_and_stays_text(console):
    console.provokes(400, 404)
    name = "<b>a/b?c#d%e+\u202egpj.\n👩‍👩‍👧"
    console.sign_in(at=f"buckets/{urllib.parse.quote(name, safe='')}")
    expect(console.title).to_have_text("<b>a/b?c#d%e+[U+202E]gpj.\\n👩‍👩‍👧")


def test_under_a_sub_path_and_when_the_node_is_gone(fresh, behind_nginx, open_console):
    console = open_console(behind_nginx(fresh)).sign_in(at="nowhere")
    console.provokes(502, "ERR_CONNECTION")
    console.choose(ACCOUNT, "Sign out")
    expect(console.page).to_have_url(console.url)
    expect(console.title).to_have_text(SIGN_IN)
    fresh.kill()
    console.submit_key()
    alert = console.page.locator("form").get_by_role("alert")
    expect(alert).to_contain_text("The proxy in front of Hamster cannot reach it")


def test_nobody_signs_in_beside_s3(hamster, behind_nginx, open_console):
    console = open_console(behind_nginx(hamster, at_root=hamster.endpoint))
    console.go()
    console.submit_key()
    expect(console.page.locator("form").get_by_role("alert")).to_contain_text("also serves S3")
    console.look("beside-s3")
    open_console(behind_nginx(hamster, at_root=hamster.admin)).sign_in()


def test_plain_http_beyond_loopback_works_and_warns(open_console):
    with Hamster(extra=["-console-allow-http"]) as node:
        console = open_console(f"http://{FAR_HOST}:{node.admin_port}")
        warning = console.page.get_by_text(re.compile("This connection is not encrypted"))
        console.go()
        expect(warning).to_be_visible()
        console.sign_in(at="nowhere")
        expect(warning).to_be_visible()
        console.page.close()
