"""A site that Hugo makes and the aws CLI puts up, as a visitor sees it."""

import contextlib
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from console_page import ConsolePage
from hamster_process import Hamster, aws_environment
from playwright.sync_api import expect

pytestmark = pytest.mark.full

SECRET = "the salaries"
ODD_FILES = ["a b.txt", "a+b.txt", "a%20b.txt", "100%.txt", "why?#.txt", "q&a=;'<i>.txt", "🐹.txt"]
ODD_PAGES = ["größe", "日本語", "c++", "v1.2"]
SOURCES = {
    "config.toml": 'title = "Blog"\ndisableKinds = ["taxonomy", "term", "RSS"]',
    "layouts/_default/baseof.html": """<!doctype html><meta charset="utf-8">
        <link rel="icon" href="data:,">
        {{ with resources.Get "site.css" | fingerprint }}
        <link rel="stylesheet" href="{{ .RelPermalink }}" integrity="{{ .Data.Integrity }}">
        {{ end }}
        <script type="module" src="/site.js"></script>
        <h1>{{ .Title }}</h1>{{ block "main" . }}{{ end }}""",
    "layouts/_default/list.html": """{{ define "main" }}
        {{ range .Pages }}<p><a href="{{ .RelPermalink }}">{{ .Title }}</a>{{ end }}{{ end }}""",
    "layouts/_default/single.html": '{{ define "main" }}{{ .Content }}{{ end }}',
    "layouts/404.html": '{{ define "main" }}<p>Nothing here{{ end }}',
    "assets/site.css": "h1 { color: rgb(1, 2, 3) }",
    "static/site.js": "document.body.dataset.script = 'ran'",
    "static/drafts/index.html": SECRET,
    "content/posts/first/index.md": "---\ntitle: First\naliases: [/2020/]\n---\n![Dot](dot.svg)",
    "content/posts/first/dot.svg": '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>',
    **{f"content/posts/{name}.md": f"---\ntitle: {name}\n---\n" for name in ODD_PAGES},
    **{f"static/files/{name}": name for name in ODD_FILES},
}


@pytest.fixture(scope="module")
def hamster(website_port):
    with Hamster(extra=["-website", f"127.0.0.1:{website_port}"]) as node:
        yield node


@pytest.fixture(scope="module")
def visitor(hamster, website_port, s3, browser, tmp_path_factory):
    url = f"http://blog.localhost:{website_port}/"
    home = tmp_path_factory.mktemp("blog")
    for name, text in SOURCES.items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(text, encoding="utf-8")
    # Without themes and modules, Hugo fetches nothing.
    hugo = ["hugo", "--baseURL", url, "--cacheDir", home / "cache"]
    subprocess.run(hugo, cwd=home, env={"PATH": os.environ["PATH"], "HOME": home}, check=True)

    def aws(*words):
        program = [Path(sys.executable).with_name("aws"), "--endpoint-url", hamster.endpoint, "s3"]
        subprocess.run([*program, *words], cwd=home, env=aws_environment(hamster, home), check=True)

    s3.create_bucket(Bucket="blog")
    s3.put_bucket_versioning(Bucket="blog", VersioningConfiguration={"Status": "Enabled"})
    s3.put_object(Bucket="blog", Key="index.html", Body=SECRET, ContentType="text/html")
    aws("sync", "public", "s3://blog")
    aws("website", "s3://blog", "--index-document", "index.html", "--error-document", "404.html")
    reading = {"Principal": "*", "Action": "s3:GetObject"}
    statements = [
        reading | {"Effect": "Allow", "Resource": "arn:aws:s3:::blog/*"},
        reading | {"Effect": "Deny", "Resource": "arn:aws:s3:::blog/drafts/*"},
    ]
    s3.delete_public_access_block(Bucket="blog")
    s3.put_bucket_policy(Bucket="blog", Policy=json.dumps({"Statement": statements}))
    with contextlib.closing(ConsolePage(browser, url, base_url=url)) as profile:
        profile.provokes(403, 404)
        yield profile


def test_pages_come_with_their_style_script_and_pictures(visitor):
    page = visitor.page
    assert page.goto("/").status == 200
    visitor.link("Posts").click()
    visitor.link("First").click()
    expect(visitor.title).to_have_text("First")
    expect(visitor.title).to_have_css("color", "rgb(1, 2, 3)")
    expect(page.locator("body")).to_have_attribute("data-script", "ran")
    expect(page.get_by_alt_text("Dot")).to_have_js_property("naturalWidth", 9)


def test_odd_names(visitor):
    page = visitor.page
    for name in ODD_PAGES:
        page.goto("/posts/")
        visitor.link(name).click()
        expect(visitor.title).to_have_text(name)
        folder = page.url
        assert page.goto(folder.removesuffix("/")).status == 200
        expect(visitor.title).to_have_text(name)
        assert page.url.endswith("/")
    read = "async (name) => (await fetch(`/files/${encodeURIComponent(name)}`)).text()"
    assert [page.evaluate(read, name) for name in ODD_FILES] == ODD_FILES


def test_redirects(visitor, s3):
    page, first = visitor.page, f"{visitor.url}posts/first/"
    s3.put_object(Bucket="blog", Key="latest", WebsiteRedirectLocation="/posts/first/")
    for path, status in [("latest", 301), ("posts/first", 302)]:
        assert page.goto(f"/{path}").request.redirected_from.response().status == status
        assert page.url == first
    page.goto("/2020/", wait_until="commit")  # Hugo's own kind
    page.wait_for_url(first)


@pytest.mark.parametrize("path", ["posts/second/", "nothing.html", "files/"])
def test_a_missing_page(visitor, path):
    assert visitor.page.goto(f"/{path}").status == 404
    expect(visitor.page.get_by_text("Nothing here")).to_be_visible()
    expect(visitor.title).to_have_css("color", "rgb(1, 2, 3)")


def test_nothing_private_is_shown(visitor, s3):
    page = visitor.page
    _, older = s3.list_object_versions(Bucket="blog", Prefix="index.html")["Versions"]
    for path in (f"index.html?versionId={older['VersionId']}", "?list-type=2", "?policy"):
        page.goto(f"/{path}")
        expect(visitor.title).to_have_text("Blog")

    s3.create_bucket(Bucket="closed")
    s3.put_object(Bucket="closed", Key="index.html", Body=SECRET, ContentType="text/html")
    index = {"IndexDocument": {"Suffix": "index.html"}, "ErrorDocument": {"Key": "index.html"}}
    s3.put_bucket_website(Bucket="closed", WebsiteConfiguration=index)
    closed = visitor.url.replace("blog", "closed")
    visitor.visits(closed)
    for url, status in {
        "/drafts/": 403,
        "/drafts/missing.html": 403,
        "/drafts": 404,
        "/closed/index.html": 404,
        closed: 403,
    }.items():
        assert page.goto(url).status == status, url
        assert SECRET not in page.content()
