"""A page in a public bucket has the console's host, and so its cookies. They are no use to it."""

import json

import pytest
from console_client import Console
from console_page import FAR_HOST
from hamster_process import Hamster
from playwright.sync_api import expect
from transfer_steps import set_policy

# Each way gives what the page has learned by it.
TRY_ALL = """async ({at, ticket, token, pair}) => {
    const file = (key) => `${at}api/s3?x-bucket=private&x-key=${key}&x-ticket=${ticket}`;
    const ask = (url, options) => fetch(url, {credentials: "include", ...options}).then(
        (answer) => answer.text(), () => "");
    const add = (tag, attributes) => new Promise((resolve) => {
        const element = Object.assign(document.createElement(tag), attributes);
        element.onload = element.onerror = () => resolve(element);
        document.body.append(element);
    });
    const look = (other) => { try { return other.document.body.innerText; } catch { return ""; } };
    const post = async (action, name) => {
        const frame = await add("iframe", {name: `to${frames.length}`});
        const form = document.body.appendChild(document.createElement("form"));
        Object.assign(form, {action, method: "post", enctype: "text/plain", target: frame.name});
        form.append(Object.assign(document.createElement("input"), {name, value: '"}'}));
        await new Promise((resolve) => { frame.onload = resolve; form.submit(); });
        return look(frame.contentWindow);
    };
    const headers = {"X-Hamster-Token": token};
    const blind = (body) => ({method: "POST", mode: "no-cors", body});
    const newUser = `${at}api/v1/users/create?x-ticket=${ticket}`;
    const signIn = JSON.stringify(pair);
    return {
        cookie: document.cookie,
        storage: Object.keys(localStorage).join(),
        read: await ask(file("secret.js")),
        readWithToken: await ask(file("secret.js"), {headers}),
        remove: await ask(file("secret.js"), {method: "DELETE", headers}),
        blindChange: await ask(newUser, blind('{"name": "intruder"}')),
        blindSignIn: await ask(`${at}api/sign-in`, blind(signIn)),
        blindSignOut: await ask(`${at}api/sign-out?x-ticket=${ticket}`, blind("{}")),
        formChange: await post(newUser, '{"name": "intruder'),
        formSignIn: await post(`${at}api/sign-in`, signIn.slice(0, -2)),
        picture: (await add("img", {src: file("secret.svg")})).naturalWidth || "",
        script: await add("script", {src: file("secret.js")}).then(() => window.secret ?? ""),
        frame: look((await add("iframe", {src: at, name: "console"})).contentWindow),
    };
}"""


@pytest.fixture(scope="module")
def hamster(website_port):
    websites = ["-website", f"127.0.0.1:{website_port}", "-website-domain", FAR_HOST]
    with Hamster(extra=["-console-allow-http", *websites]) as node:
        yield node


@pytest.fixture(scope="module")
def other_user(s3, root):
    """The key pair of who has put the page there."""
    s3.create_bucket(Bucket="private")
    svg = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>'
    s3.put_object(Bucket="private", Key="secret.svg", Body=svg, ContentType="image/svg+xml")
    s3.put_object(
        Bucket="private", Key="secret.js", Body="secret = 1", ContentType="text/javascript"
    )
    s3.create_bucket(Bucket="site")
    set_policy(s3, "site", "*", "s3:GetObject")
    s3.put_object(Bucket="site", Key="index.html", Body="<body>Hello", ContentType="text/html")
    root.call("v1/publish", bucket="site", do="on").ok()
    made = root.call("v1/users/create", name="mallory").ok()
    return {name: made[name] for name in ("access_key_id", "secret_access_key")}


# Beyond loopback, over plain HTTP, browsers do not tell the server where a request comes from.
@pytest.mark.parametrize(
    ("host", "is_website"), [("127.0.0.1", False), (FAR_HOST, False), (FAR_HOST, True)]
)
def test_a_page_from_a_bucket_cannot_act(
    hamster, website_port, s3, root, other_user, open_console, host, is_website
):
    console = open_console(hamster.admin.replace("127.0.0.1", host)).sign_in(at="buckets/private")
    console.provokes(
        401,
        403,
        404,
        "CORS",
        "ERR_FAILED",
        "ERR_BLOCKED",
        "frame-ancestors",
        "sandboxed",
        "X-Frame-Options",
    )
    site = f"http://{host}:{hamster.port}/site"
    reach = ""
    if is_website:  # below the console's host, for which it can set cookies
        site, reach = f"http://site.{host}:{website_port}", f"; domain={host}"
    console.visits(site)
    cookies = console.context.cookies()
    foreign = console.context.new_page()
    assert foreign.goto(f"{site}/index.html").ok

    # It cannot know the token and the ticket. Here it is even given them.
    kept = json.loads(console.page.evaluate("localStorage['hamster:/:session']"))
    learned = foreign.evaluate(TRY_ALL, {"at": console.url, "pair": other_user} | kept)
    assert {way: what for way, what in learned.items() if what != ""} == {}
    assert console.context.cookies() == cookies
    assert not foreign.frame("console").url.startswith(console.url)
    with foreign.expect_popup() as popup:
        foreign.evaluate(
            "(url) => { window.other = open(url); }", f"{console.url}#/buckets/private"
        )
    expect(popup.value.get_by_role("heading", level=1)).to_have_text("private")
    assert (
        foreign.evaluate("() => { try { return other.document.title; } catch { return ''; } }")
        == ""
    )
    popup.value.close()
    assert "intruder" not in root.send("GET", "api/v1/users").body.decode()
    assert s3.get_object(Bucket="private", Key="secret.js")["Body"].read() == b"secret = 1"

    # It plants a session of its own: beside the user's, and then in its place.
    planted = Console(hamster.admin)
    planted.origin = console.url.rstrip("/")
    name, value = (
        planted.send(
            "POST", "api/sign-in", json.dumps(other_user), {"Sec-Fetch-Site": "same-origin"}
        )
        .headers["Set-Cookie"]
        .split(";")[0]
        .split("=", 1)
    )
    plant = "(cookies) => cookies.forEach((cookie) => (document.cookie = cookie))"
    foreign.evaluate(
        plant, [f"{name}={value}; path={path}{reach}" for path in ("/", "/api", "/api/session")]
    )
    console.page.reload()
    expect(console.button("Account: root")).to_be_visible()
    console.context.clear_cookies()
    foreign.evaluate(plant, [f"{name}={value}; path=/api{reach}"])
    console.page.reload()
    expect(console.title).to_have_text("Sign in to Hamster")
