"""Single sign-on with a real provider, set up through the page, under a sub-path."""

import pytest
from access_steps import (
    MAY_DO,
    SIGN_IN,
    allowing,
    block,
    client,
    delete,
    fill,
    new_pair,
    refusal,
    submit,
    user_with,
)
from console_client import Console
from hamster_process import Hamster
from openid_provider import CLIENT, CLIENT_SECRET, Provider
from playwright.sync_api import expect

from cluster import wait_for

LABEL = "<b>Acme 🐹"
BUTTON = f"Sign in with {LABEL}"


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    with Provider(tmp_path_factory.mktemp("provider")) as made:
        yield made


@pytest.fixture(scope="module")
def node(provider):
    with Hamster(extra=["-oidc-ca", str(provider.ca)]) as started:
        yield started


def log_in(person, name):
    person.button(BUTTON).click()
    person.page.get_by_label("Name", exact=True).fill(name)
    person.button("Log in").click()


def set_up(console, provider):
    """The group staff may read, and admins may do everything. It starts the provider."""
    page = console.page
    console.sign_in(at="access/providers")
    console.link("Set up single sign-on").click()
    expect(block(page, "Redirect URI")).to_have_text(console.url)
    fill(page, {"Issuer URL": provider.url, "Client ID": CLIENT, "Client secret": CLIENT_SECRET})
    fill(page, {"Name on the button": LABEL, "Groups": "staff", MAY_DO: "Read all buckets"})
    console.look("sign-on-guide")
    console.provokes(502)
    console.button("Switch on single sign-on").click()
    expect(page.get_by_role("alert")).to_contain_text("People cannot sign in through this provider")
    provider.start(redirect_uris=[console.url])

    def is_reached():
        """The node does not ask again at once."""
        console.button("Test the connection").click()
        expect(page.get_by_role("alert")).to_be_visible()
        return "This node reaches the provider" in page.get_by_role("alert").inner_text()

    wait_for("the node reaches the provider", is_reached)

    console.link("Create a role").click()
    fill(console.dialog, {"Name": "admins", "Groups": "admins", MAY_DO: "Administer everything"})
    console.look("role-form")
    submit(console, "Create")
    expect(console.row("administrator")).to_be_visible()
    console.look("role")
    console.link(provider.name).click()
    console.choose("Actions for admins", "Try it earlier")
    expect(page.get_by_role("row").get_by_role("link")).to_have_text(["admins", "team"])
    console.choose("Change single sign-on", "Edit")
    fill(console.dialog, {"Scopes": "openid email profile"})
    submit(console, "Save")  # the secret stays
    console.look("provider")


def draft_outlives_the_session(ada):
    ada.link("Create a role").click()
    fill(ada.dialog, {"Name": "half-typed"})
    ada.context.clear_cookies()
    ada.page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    with ada.context.expect_page() as opened:
        ada.button(BUTTON).click()
    tab = opened.value
    tab.get_by_label("Name", exact=True).fill("ada")
    assert tab.evaluate("opener") is None
    with tab.expect_event("close"):
        tab.get_by_role("button", name="Log in").click(no_wait_after=True)
    expect(ada.dialog.get_by_label("Name", exact=True)).to_have_value("half-typed")
    submit(ada, "Cancel")


@pytest.mark.full
def test_from_nothing_to_a_team_that_signs_in(provider, node, behind_nginx, open_console):
    url = behind_nginx(node)
    console = open_console(url)
    set_up(console, provider)

    def browser_at(place):
        person = open_console(url, ignore_https_errors=True)
        person.visits(provider.url)
        person.provokes(400, 401, 403)
        person.go(place)
        return person

    bob = browser_at("keys")
    bob.button(BUTTON).click()
    expect(bob.title).to_have_text("Provider")
    bob.page.go_back()
    log_in(bob, "nobody")
    expect(bob.page.get_by_role("alert")).to_contain_text("access_denied")
    log_in(bob, "bob")
    expect(bob.button("Account: team/bob@example.com")).to_be_visible()
    expect(bob.page).to_have_url(f"{url}#/keys")
    expect(bob.page.get_by_text("Your keys are temporary")).to_be_visible()
    bob.look("my-keys-sign-on")
    bob.page.go_back()  # to the provider, whose page has expired
    bob.page.go_forward()
    bob.link("Create a key").click()
    expect(bob.dialog).to_contain_text("As late as it can")
    bob.button("Create").click()
    tool = client(node, "s3", *new_pair(bob), block(bob.dialog, "Session token").inner_text())
    expect(block(bob.dialog, "Settings")).to_contain_text("aws_session_token")
    submit(bob, "Done")
    tool.list_buckets()
    assert refusal(tool.create_bucket, Bucket="of-bob") == "AccessDenied"
    bob.choose("Account: team/bob@example.com", "Sign out")
    expect(bob.title).to_have_text(SIGN_IN)
    assert refusal(tool.list_buckets) == "InvalidAccessKeyId"

    bob.context.clear_cookies()
    log_in(bob, "eve")
    expect(bob.page.get_by_role("alert")).to_contain_text("groups=guests")
    assert "code=" not in bob.page.url
    bob.look("sign-on-refused")

    ada = browser_at("access/roles")
    log_in(ada, "ada")
    expect(ada.button("Account: admins/ada@example.com")).to_be_visible()
    expect(ada.row("team")).to_contain_text(f"People of {provider.name}, by groups: staff")
    ada.look("roles")
    draft_outlives_the_session(ada)
    ada.go(f"access/providers/{provider.name}")
    ada.button("Delete").click()
    expect(ada.dialog).to_contain_text("Your session ends at once")
    submit(ada, "Cancel")

    delete(console, provider.name)
    expect(console.page.get_by_text("No providers yet")).to_be_visible()
    ada.page.reload()
    expect(ada.title).to_have_text(SIGN_IN)


def test_a_provider_of_somebody_else_waits_for_root(provider, node, open_console):
    root = Console(node.admin).sign_in()
    document = allowing("admin:ListProviders", "admin:PutProvider")
    root.call("v1/policies/put", name="providers", document=document).ok()
    pat = open_console(node.admin)
    pat.provokes(403)
    pat.sign_in(*user_with(root, "pat", "providers"), at="access")
    pat.link("Add one for programs").click()
    fill(pat.dialog, {"Issuer URL": f"{provider.url}/jobs/", "Audiences": "ci\n\n deploy "})
    submit(pat, "Add")
    expect(pat.page.get_by_text("It is not in use until root approves it")).to_be_visible()
    expect(pat.button("Approve")).to_have_count(0)

    console = open_console(node.admin).sign_in(at=pat.place)
    expect(console.button("Approve")).to_be_visible()
    console.look("provider-not-approved")
    console.button("Approve").click()
    submit(console, "Approve")
    listed = root.send("GET", "api/v1/providers").ok()["providers"]
    (stored,) = [one for one in listed if one["name"].endswith("/jobs/")]
    assert (stored["approved"], stored["audiences"]) == (True, ["ci", "deploy"])
    delete(console, f"{provider.name}/jobs/")
