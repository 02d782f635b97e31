"""Previews and links: each kind is shown, and nothing in a file runs."""

import base64
import gzip
import io
import struct
import urllib.request
import wave
import zlib

import pdf_files
import pytest
from playwright.sync_api import expect
from transfer_steps import open_file

from cluster import wait_for

RECORD_VIDEO = """async () => {
    const canvas = Object.assign(document.createElement("canvas"), {width: 64, height: 36});
    const recorder = new MediaRecorder(canvas.captureStream(), {mimeType: "video/webm;codecs=vp8"});
    const chunks = [];
    const paint = setInterval(() => canvas.getContext("2d").fillRect(0, 0, 64, 36), 30);
    recorder.ondataavailable = ({data}) => {
        chunks.push(data);
        if (data.size > 30 && recorder.state === "recording") recorder.stop();
    };
    recorder.start(100);
    await new Promise((resolve) => (recorder.onstop = resolve));
    clearInterval(paint);
    return [...new Uint8Array(await new Blob(chunks).arrayBuffer())];
}"""

IS_RED_IN_THE_MIDDLE = """async (png) => {
    const bytes = Uint8Array.from(atob(png), (letter) => letter.charCodeAt(0));
    const picture = await createImageBitmap(new Blob([bytes]));
    const canvas = new OffscreenCanvas(1, 1).getContext("2d");
    canvas.drawImage(picture, -picture.width >> 1, -picture.height >> 1);
    const [red, green] = canvas.getImageData(0, 0, 1, 1).data;
    return red > 200 && green < 50;
}"""

WHAT_IT_REACHES = """async (url) => {
    const attempts = {
        cookies: () => document.cookie,
        storage: () => localStorage.length,
        page: () => parent.document.title,
        fetch: () => fetch(url, {mode: "no-cors"}),
        picture: () => Object.assign(new Image(), {src: url}).decode(),
    };
    const reached = [];
    for (const [name, attempt] of Object.entries(attempts)) {
        await Promise.resolve().then(attempt).then(() => reached.push(name), () => {});
    }
    return reached;
}"""


def png(width, height):
    def chunk(data):
        return struct.pack(">I", len(data) - 4) + data + struct.pack(">I", zlib.crc32(data))

    head = struct.pack(">IIBBBBB", width, height, 8, 0, 0, 0, 0)
    rows = (b"\0" + bytes(x % 256 for x in range(width))) * height
    chunks = [b"IHDR" + head, b"IDAT" + zlib.compress(rows), b"IEND"]
    return b"\x89PNG\r\n\x1a\n" + b"".join(map(chunk, chunks))


def silence(seconds):
    sound = io.BytesIO()
    with wave.open(sound, "wb") as writer:
        writer.setparams((1, 2, 8000, 0, "NONE", ""))
        writer.writeframes(bytes(16000 * seconds))
    return sound.getvalue()


def show(console, s3, key, body, **headers):
    s3.create_bucket(Bucket="shown")
    s3.put_object(Bucket="shown", Key=key, Body=body, **headers)
    open_file(console, "shown", key)
    name = f"Preview of {key}"
    page = console.page
    return page.get_by_label(name).or_(page.get_by_alt_text(name)).or_(page.get_by_title(name))


def wait_until_red(console, frame):
    def is_red():
        picture = console.page.screenshot(clip=frame.bounding_box(), caret="initial")
        return console.page.evaluate(IS_RED_IN_THE_MIDDLE, base64.b64encode(picture).decode())

    wait_for("the viewer shows the page", is_red)


def test_each_kind_is_shown(s3, console):
    page = console.page
    console.sign_in()
    expect(show(console, s3, "ramp.png", png(600, 400))).to_have_js_property("naturalWidth", 600)
    console.look("transfer-picture")
    for key, encoding in (("a.csv", "utf-8"), ("b.json", "utf-16"), ("c", "cp1252")):
        expect(show(console, s3, key, "grüße;5 €\n".encode(encoding))).to_have_text("grüße;5 €")
    code = show(console, s3, "a.ts", "let a\u202e;".encode(), ContentType="video/mp2t")
    expect(code).to_have_text("let a[U+202E];")

    log = show(
        console, s3, "long.log", b"".join(b"%d %s\n" % (n, b"word " * 40) for n in range(2000))
    )
    expect(log).to_contain_text("0 word")
    expect(log).not_to_contain_text("1999 word")
    console.button("Show the end").click()
    expect(log).to_contain_text("1999 word")
    console.look("transfer-text")

    sound = show(console, s3, "quiet.wav", silence(60))
    expect(sound).to_have_js_property("duration", 60)
    sound.evaluate(
        "(player) => new Promise((ok) => { player.onseeked = ok; player.currentTime = 55; })"
    )
    expect(sound).to_have_js_property("currentTime", 55)
    film = show(console, s3, "film.webm", bytes(page.evaluate(RECORD_VIDEO)))
    expect(film).to_have_js_property("videoWidth", 64)

    for key, body, said in (
        ("data.bin", bytes(range(256)), "There is no preview"),
        ("empty.txt", b"", "This file is empty"),
        ("broken.jpg", b"\0\1\2", "Your browser cannot show this file"),
        ("secret.pdf", pdf_files.with_password(), "This PDF needs a password"),
        ("half.pdf", pdf_files.pdf()[:200], "This file is damaged"),
        ("no-pages.pdf", pdf_files.pdf(pages=0), "This file is damaged"),
    ):
        show(console, s3, key, body)
        expect(page.get_by_text(said)).to_be_visible()
        console.go("buckets")
        expect(console.title).to_have_text("Buckets")


@pytest.mark.full
def test_pdfs_with_scans_and_without_their_fonts(hamster, s3, behind_nginx, open_console):
    console = open_console(behind_nginx(hamster)).sign_in()
    for key, body in pdf_files.red_scans().items():
        wait_until_red(console, show(console, s3, key, body))
    frame = show(console, s3, "fonts.pdf", pdf_files.without_its_fonts())
    wait_until_red(console, frame)
    expect(frame.content_frame.get_by_text("日本語")).to_be_visible()
    word = frame.content_frame.get_by_text("Lease")
    word.dblclick()
    assert word.evaluate("() => getSelection().toString()") == "Lease"
    console.look("transfer-pdf-fonts")


@pytest.mark.full
def test_a_long_pdf_is_drawn_where_the_user_looks(s3, console):
    console.sign_in()
    to_the_end = b"<</Subtype/Link/Rect[0 250 99 300]/Dest[304 0 R/Fit]>>"
    note = b"<</Subtype/Text/Rect[170 270 190 290]/Contents(Sign here)>>"
    padding = pdf_files.stream(b"", bytes(200_000))  # more than the first request gets
    book = pdf_files.pdf(pages=300, in_page=b"/Annots[%s%s]" % (to_the_end, note), fourth=padding)
    frame = show(console, s3, "book.pdf", book)
    expect(console.page.get_by_text("Page 1 of 300")).to_be_visible()
    wait_until_red(console, frame)
    last = frame.content_frame.locator(".page").last
    expect(last.locator("canvas")).to_have_count(0)
    frame.content_frame.get_by_role("link").first.click()
    expect(console.page.get_by_text("Page 300 of 300")).to_be_visible()
    wait_until_red(console, frame)
    assert frame.content_frame.locator("canvas").count() <= 10
    console.look("transfer-pdf-book")

    def share_of_width():
        return last.bounding_box()["width"] / frame.bounding_box()["width"]

    for button, least, most in (("Zoom in", 1.1, 2), ("Fit width", 0.9, 1), ("Zoom out", 0.5, 0.9)):
        console.button(button).click()
        wait_for(button, lambda least=least, most=most: least < share_of_width() <= most)


def test_the_viewer_comes_only_for_a_pdf_and_reaches_nothing(s3, console):
    page, asked = console.page, []
    console.context.on("request", lambda request: asked.append(request.url))
    console.sign_in()
    expect(show(console, s3, "first.txt", b"words")).to_have_text("words")
    assert [url for url in asked if "/pdf/" in url] == []
    assert page.evaluate("typeof pdfjsLib") == "undefined"
    wait_until_red(console, show(console, s3, "red.pdf", pdf_files.pdf()))
    loaded = {url.split("/pdf/")[1] for url in asked if "/pdf/" in url}
    assert loaded == {"viewer.html", "worker.js.gz"}

    # Without the server's headers, so that only the frame's own policy keeps it from this file.
    url = f"{console.url}open.png"
    console.context.route(url, lambda route: route.fulfill(body=png(1, 1)))
    assert page.evaluate(WHAT_IT_REACHES, url) == ["cookies", "storage", "page", "fetch", "picture"]
    console.provokes("Content Security Policy")
    (viewer,) = page.main_frame.child_frames
    assert viewer.evaluate("origin") == "null"
    assert viewer.evaluate(WHAT_IT_REACHES, url) == []
    page.goto(viewer.url)  # nor has it an origin outside of the frame
    assert page.evaluate("origin") == "null"


def test_a_viewer_that_does_not_load_is_not_blamed_on_the_file(s3, console):
    console.sign_in().provokes(502)
    console.context.route("**/worker.js.gz", lambda route: route.fulfill(status=502))
    show(console, s3, "good.pdf", pdf_files.pdf())
    expect(console.page.get_by_text("The viewer could not be loaded")).to_be_visible()


def test_nothing_in_a_file_runs(hamster, s3, console):
    page = console.page
    alerts = []
    console.context.on("dialog", lambda alert: (alerts.append(alert.message), alert.dismiss()))
    console.sign_in()
    elsewhere = f"{hamster.endpoint}/shown/elsewhere"  # a request to it fails the test
    markup = f'<script>alert("ran")</script><image href="{elsewhere}" src="{elsewhere}"/>'
    svg = f'<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9">{markup}</svg>'
    picture = show(console, s3, "a.svg", svg, ContentType="image/svg+xml")
    expect(picture).to_have_js_property("naturalWidth", 9)
    console.provokes(403, 404)  # what the other tabs ask for by themselves
    tab = console.context.new_page()
    tab.goto(f"{console.url}icon.svg")
    with tab.expect_download():  # "Open image in new tab"
        tab.evaluate("(url) => { location = url; }", picture.evaluate("(img) => img.src"))
    tab.close()
    expect(show(console, s3, "a.html", markup, ContentType="text/html")).to_have_text(markup)
    show(console, s3, "html.pdf", markup)
    expect(page.get_by_text("it is no PDF")).to_be_visible()
    playlist = f"#EXTM3U\n#EXT-X-TARGETDURATION:1\n#EXTINF:1,\n{elsewhere}\n#EXT-X-ENDLIST\n"
    expect(show(console, s3, "list.mp4", playlist)).to_contain_text("#EXTM3U")

    action = b"<</S/Java#53cript/#4aS(app.alert\\('ran'\\))>>"
    link = b"/Annots[<</Subtype/Link/Rect[0 0 200 300]/A<</S/URI/URI(%s)>>>>]" % elsewhere.encode()
    at_opening = b"/Open#41ction%s/Names<</JavaScript<</Names[(a)%s]>>>>" % (action, action)
    pdf = pdf_files.pdf(in_catalog=at_opening, in_page=b"/AA<</O%s>>%s" % (action, link))
    frame = show(console, s3, "active.pdf", pdf, ContentType="application/pdf")
    wait_until_red(console, frame)
    frame.click()
    console.button("Enlarge").click()
    wait_until_red(console, console.dialog.locator("iframe"))
    console.look("transfer-pdf")
    console.button("Close").click()
    assert alerts == []
    assert page.url.startswith(console.url)

    # The same files do run where nothing stops them.
    console.visits(elsewhere)
    tab = console.context.new_page()
    # Wait for each script: Chromium crashes if a profile is closed while a PDF shows an alert.
    for key, scripts in (("a.svg", 1), ("a.html", 1), ("active.pdf", 3)):
        alerts.clear()
        with tab.expect_event("dialog", lambda _, scripts=scripts: len(alerts) == scripts):
            tab.goto(s3.generate_presigned_url("get_object", {"Bucket": "shown", "Key": key}))
        assert alerts == ["ran"] * scripts


@pytest.mark.full
def test_a_link_works_after_signing_out(s3, console):
    key = "plan +1 ü?.txt"
    s3.create_bucket(Bucket="shared")
    s3.put_object(Bucket="shared", Key=key, Body=b"the plan")
    console.sign_in(at="buckets/shared")
    console.choose(f"Actions for {key}", "Share")
    console.dialog.get_by_label("Valid for").select_option(label="7 days")
    console.look("transfer-share")
    console.button("Create link").click()
    expect(console.dialog).to_contain_text("works only on the machine")
    expect(console.dialog).to_contain_text("The link works until")
    console.look("transfer-link")
    url = console.dialog.locator("pre").inner_text()
    console.button("Close").click()
    console.choose("Account: root", "Sign out")
    expect(console.title).to_have_text("Sign in to Hamster")
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as answer:
        assert answer.read() == b"the plan"


@pytest.mark.full
def test_files_with_a_content_encoding(s3, console):
    s3.create_bucket(Bucket="packed")
    console.provokes("ERR_CONTENT_DECODING_FAILED")
    preview = console.sign_in().page.locator(".transfer-preview")

    def show(key, body, encoding="gzip"):
        s3.put_object(Bucket="packed", Key=key, Body=body, ContentEncoding=encoding)
        open_file(console, "packed", key)

    text = b"a line of the log\n" * 10_000
    show("log.txt", gzip.compress(text))
    expect(preview).to_contain_text("a line of the log")
    expect(preview).to_contain_text("The first 128 KiB")
    with console.page.expect_download() as download:
        console.button("Download").click()
    assert download.value.suggested_filename == "log.txt"
    assert download.value.path().read_bytes() == text
    show("a.png", gzip.compress(png(30, 20)))
    expect(preview.get_by_role("img")).to_have_js_property("naturalWidth", 30)
    show("a.pdf", gzip.compress(pdf_files.pdf(pages=2)))
    expect(preview).to_contain_text("Page 1 of 2")
    show("brotli.txt", b"\x0b\x02\x80hello\x03", "br")
    expect(preview.locator("pre")).to_have_text("hello")
    show("mislabelled.txt", b"never packed")
    expect(preview).to_contain_text("never packed")
