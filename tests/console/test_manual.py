"""The manual that the binary serves, and the links that lead into it."""

import functools
import pathlib
import re
import urllib.parse

import pytest
from playwright.sync_api import expect

ROOT = pathlib.Path(__file__).parents[2]


def test_every_page_and_anchor_that_is_named_is_served_without_a_session(console):
    console.go()
    start = urllib.parse.urljoin(console.page.url, "manual/")

    @functools.cache
    def text_at(url):
        answer = console.page.request.get(url)
        assert answer.status == 200, url
        return answer.text() if "html" in answer.headers["content-type"] else ""

    named = {str(page.relative_to(ROOT)) for page in ROOT.glob("docs/**/*.md")} - {"docs/README.md"}
    for source in [
        ROOT / "src/control/admin/alarms/alarm.cc",
        *ROOT.glob("src/control/console/web/src/**/*.ts*"),
    ]:
        named |= set(re.findall(r'"(docs/[\w/-]+\.md[#\w-]*)"', source.read_text()))
    assert len([page for page in named if "#" in page]) > 20
    links = {start + page.removeprefix("docs/").replace(".md", ".html") for page in named}
    for url in [start, *(link for link in links if "#" not in link)]:
        targets = re.findall(r' (?:href|src)="([^":]*)"', text_at(url))
        links |= {urllib.parse.urljoin(url, target) for target in targets}
    for url, anchor in map(urllib.parse.urldefrag, links):
        text = text_at(url)
        assert not anchor or f' id="{anchor}"' in text, (url, anchor)


@pytest.mark.full
def test_each_place_has_its_own_help(console):
    page = console.sign_in().page
    places = page.get_by_role("navigation", name="Main").get_by_role("link")
    expect(places.first).to_be_visible()
    for place in places.all():
        place.click()
        expect(place).to_have_attribute("aria-current", "page")
        expect(console.link("Help for this page")).to_have_attribute("href", re.compile(r"\.html"))
    console.link("Webhooks").click()
    console.look("manual-links")
    for name in ("Help for this page", "Read more in the manual"):
        with page.context.expect_page() as opened:
            console.link(name).click()
        expect(opened.value.get_by_role("heading", level=1)).to_have_text("Notifications")


def test_a_search_leads_to_a_section(console):
    page = console.page
    console.go()
    url = urllib.parse.urljoin(page.url, "manual")
    assert 'rel="icon"' in page.request.get(url).text()  # or the browser may ask for /favicon.ico
    page.goto(url)
    expect(page.get_by_role("heading", level=1)).to_have_text("The manual")
    search = page.get_by_label("Search the manual")
    search.fill("<b>no-such-word")
    expect(page.get_by_role("heading", level=1)).to_have_text("No section has all these words")
    search.fill('"disk dead"')
    expect(page.get_by_role("heading", level=1)).to_have_text("No section has all these words")
    search.fill('the "systemctl disable --now"')
    expect(page.locator("#found p").first).to_contain_text("systemctl disable --now")
    expect(page.locator("#found p", has_not_text="systemctl disable --now")).to_have_count(0)
    console.look("manual-search-phrase")
    search.fill('Replace "Dead disk"')
    expect(page.get_by_role("heading", level=1)).to_have_text("Found in the manual")
    console.look("manual-search")
    page.get_by_role("link", name="Replace a node or a dead disk").click()
    expect(page.get_by_role("heading", name="Replace a node or a dead disk")).to_be_in_viewport()
    console.look("manual-page")
