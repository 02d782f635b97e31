"""A newcomer finds the cause of an AccessDenied with the console alone."""

import json

from playwright.sync_api import expect
from s3_client import Client


def test_a_refusal_leads_to_its_policy_and_its_user(hamster, s3, console, tmp_path):
    s3.create_bucket(Bucket="photos")
    rule = {"Effect": "Allow", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::photos/in/*"}
    (tmp_path / "p").write_text(json.dumps({"Statement": [rule]}))
    key = hamster.json("user", "create", "ada")
    hamster.json("policy", "create", "uploads", str(tmp_path / "p"))
    hamster.json("policy", "attach", "ada", "uploads")
    ada = Client(hamster.port, key["access_key_id"], key["secret_access_key"])
    page = console.sign_in().page

    def row(text):
        return page.get_by_role("row").filter(has_text=text)

    console.link("Requests").click()
    expect(page.get_by_text("Send the request again")).to_be_visible()
    console.look("requests-empty")

    ada.request("PUT", "/photos/in/good.jpg")
    ada.request("GET", "/photos/<img src=x>\u202e" + "long" * 40)
    Client(hamster.port, secret_key="wrong").request("GET", "/photos")
    ada.request("PUT", "/photos/cat.jpg")
    expect(row("cat.jpg")).to_contain_text("Statement 1 of policy uploads allows")
    expect(row("GetObject")).to_contain_text("<img src=x>[U+202E]")
    expect(row("ListObjects")).to_contain_text("root (unproven)")
    expect(row("good.jpg")).to_have_count(0)
    console.look("requests")

    page.get_by_label("User or role").fill("ada")
    expect(row("ListObjects")).to_have_count(0)
    console.link("PutObject photos/cat.jpg").click()
    console.look("requests-refusal")
    for way, title in (("Open policy uploads", "uploads"), ("Open user ada", "ada")):
        console.link(way).click()
        expect(page.get_by_role("heading", level=1)).to_have_text(title)
        page.go_back()

    with page.expect_response(lambda got: '"status":""' in (got.request.post_data or "")):
        page.get_by_label("Status").select_option("all")
    ada.request("PUT", "/photos/in/next.jpg")
    expect(row("next.jpg")).to_contain_text("200")
    console.button("Pause").click()
    expect(page.get_by_text("Paused.")).to_be_visible()
    console.button("Clear").click()
    expect(row("next.jpg")).to_have_count(0)


def test_filters_that_match_nothing(console):
    page = console.sign_in(at="requests?user=nobody").page
    expect(page.get_by_text("No user or role has this name")).to_be_visible()
    console.provokes(400)
    page.get_by_label("Bucket", exact=True).fill("s3://media")
    expect(page.get_by_text("only the name of the bucket")).to_be_visible()
    page.get_by_label("Bucket", exact=True).fill("media")
    expect(page.get_by_text("No bucket has this name")).to_be_visible()


def test_it_says_what_is_missing(console):
    news = {"requests": [], "dropped": 1200, "watched": ["n1"], "interrupted": ["n1"], "cursor": ""}
    news["not_known"] = ["The requests of n2 are missing: it has not answered within 2 s."]
    console.page.route("**/api/v1/trace", lambda route: route.fulfill(json=news))
    page = console.sign_in(at="requests").page
    for words in ("n2 are missing", "came too fast", "has a gap for n1"):
        expect(page.get_by_text(words)).to_be_visible()
    console.look("requests-missing")
