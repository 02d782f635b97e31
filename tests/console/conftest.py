"""A browser for each worker, a profile for each test, and nginx in front of a node."""

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import boto3
import pytest
from botocore.config import Config
from console_client import Console
from console_page import FAR_HOST, ConsolePage
from hamster_process import ACCESS_KEY, ROOT, SECRET_KEY, Hamster
from playwright.sync_api import sync_playwright
from ports import free_port, port_is_free
from proxies import nginx_command

from cluster import wait_for

KNOWN_HOSTS = ", ".join(
    f"MAP {host} 127.0.0.1, MAP *.{host} 127.0.0.1" for host in (FAR_HOST, "localhost")
)
# This list replaces that of Playwright. The first ones draw the browser's own bars, which costs
# more for each profile than most tests do. The others ask other hosts, or disturb automation.
UNWANTED = (
    "InitialWebUI,PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,"
    "WebUIOmniboxFullPopup,WebUIReloadButton,AimEnabled,LensOverlay,MediaRouter,OptimizationHints,"
    "NetworkTimeServiceQuerying,PreconnectToSearch,HttpsUpgrades,HttpsFirstBalancedModeAutoEnable,"
    "AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose,PaintHolding,"
    "SpareRendererForSitePerProcess"
)
FLAGS = [
    f"--disable-features={UNWANTED}",
    "--disable-gpu",
    "--disable-quic",
    # An animated scroll can end early if the page has just grown and no frame has been drawn yet.
    "--disable-smooth-scrolling",
    "--disable-sync",
    "--no-first-run",
    "--no-proxy-server",
    "--disable-background-networking",
    "--disable-component-update",
    f"--host-resolver-rules={KNOWN_HOSTS}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
]


@pytest.fixture(scope="session")
def browser():
    """It knows no host but this one."""
    program = shutil.which("chromium")
    assert program, "chromium is missing: run `make setup`"
    with tempfile.TemporaryDirectory() as home, sync_playwright() as playwright:
        environment = {**os.environ, "HOME": home}
        chromium = playwright.chromium.launch(executable_path=program, args=FLAGS, env=environment)
        yield chromium
        chromium.close()


@pytest.fixture
def open_console(browser):
    """`open_console(url)` is a new browser profile for the console at this URL. The test fails if
    one has faults at its end. Name this fixture after those of the nodes, so that it ends first."""
    with contextlib.ExitStack() as opened:
        yield lambda url, **options: opened.enter_context(
            contextlib.closing(ConsolePage(browser, url, **options))
        )


@pytest.fixture
def console(hamster, open_console):
    """At the node that the tests of a file share. Nobody is signed in yet."""
    return open_console(hamster.admin)


@pytest.fixture(scope="module")
def s3(hamster):
    """boto3 as root, to prepare and to check."""
    return boto3.client(
        "s3",
        endpoint_url=hamster.endpoint,
        region_name="us-east-1",
        aws_access_key_id=ACCESS_KEY,
        aws_secret_access_key=SECRET_KEY,
        config=Config(proxies={}),
    )


@pytest.fixture(scope="module")
def root(hamster):
    """The routes of the console as root, without a browser."""
    return Console(hamster.admin).sign_in()


@pytest.fixture(scope="module")
def website_port():
    return free_port()


@pytest.fixture
def behind_nginx(tmp_path_factory):
    """`behind_nginx(node)` is the URL of its console under a sub-path, as the manual sets it up:
    it refuses requests of more than 100 MB, or than `most_bytes`. `at_root` is a URL that the
    proxy serves at its root."""
    proxies = []

    def start(node, most_bytes=None, at_root=None):
        home, port = tmp_path_factory.mktemp("nginx"), free_port()
        manual = Path(ROOT, "docs", "guides", "console.md").read_text(encoding="utf-8")
        location = re.search(r"```nginx\n(.*?)```", manual, re.DOTALL)[1]
        location = location.replace("https://127.0.0.1:9001/", f"{node.admin}/")
        if most_bytes:
            location = re.sub(r"(?<=client_max_body_size )\w+", str(most_bytes), location)
        if at_root:
            location += f"location / {{ proxy_pass {at_root}; proxy_http_version 1.1; }}"
        command = nginx_command(home, f"server {{ listen 127.0.0.1:{port}; {location} }}")
        proxies.append(subprocess.Popen(command))
        wait_for("nginx listens", lambda: not port_is_free(port))
        return f"http://127.0.0.1:{port}/tools/storage/"

    yield start
    for proxy in proxies:
        proxy.kill()
        proxy.wait()


@pytest.fixture
def second():
    with Hamster() as node:
        yield node
