"""The files of deploy/, and a real Prometheus on loopback that uses them with shorter times."""

import json
import math
import re
import subprocess
import urllib.parse
import urllib.request
from pathlib import Path

import yaml
from hamster_process import ROOT, SERVERS
from ports import free_port

from cluster import LIMIT_S, wait_for

DEPLOY = Path(ROOT, "deploy")
RULES = DEPLOY / "hamster.rules.yml"
RULE_TESTS = DEPLOY / "hamster.rules.test.yml"
CONFIG = DEPLOY / "prometheus.yml"
DASHBOARD = DEPLOY / "hamster.dashboard.json"

SECONDS_FOR_A_MINUTE = 2
# What a busy machine causes is over by then. No rule waits longer in the copy.
HOLD_S = 8

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def fetch(url):
    with DIRECT.open(url, timeout=LIMIT_S) as answer:
        return answer.read().decode()


def promtool(*arguments, given=None):
    """What it complains of; empty if it is content."""
    command = [Path(SERVERS, "promtool"), *arguments]
    run = subprocess.run(command, input=given, capture_output=True, text=True, check=False)
    return f"exit {run.returncode}\n{run.stdout}{run.stderr}" if run.returncode else ""


def rules_in(text):
    return [rule for group in yaml.safe_load(text)["groups"] for rule in group["rules"]]


def panels():
    """Without the rows, and with what collapsed rows hold."""
    listed = json.loads(DASHBOARD.read_text())["panels"]
    return [panel for entry in listed for panel in entry.get("panels", [entry])]


def shortened_rules():
    def short(minutes):
        return f"{minutes[1]}{int(minutes[2]) * SECONDS_FOR_A_MINUTE}s"

    text = re.sub(r"( for: )\d+m", rf"\g<1>{HOLD_S}s", RULES.read_text())
    return re.sub(r"(\[|keep_firing_for: )(\d+)m", short, text)


class Prometheus:
    """Scrapes these nodes each second, as the first job of the example. A context manager."""

    def __init__(self, home, nodes):
        example = yaml.safe_load(CONFIG.read_text())
        self.job = example["scrape_configs"][0]["job_name"]
        # Built anew, so that no address of the example is ever used.
        targets = [
            {"targets": [f"127.0.0.1:{node.admin_port}"], "labels": {"instance": node.name}}
            for node in nodes
        ]
        config = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": example["rule_files"],
            "scrape_configs": [{"job_name": self.job, "static_configs": targets}],
        }
        home.mkdir()
        (home / CONFIG.name).write_text(yaml.safe_dump(config))
        (home / RULES.name).write_text(shortened_rules())
        self.home = home
        self.address = f"127.0.0.1:{free_port()}"

    def __enter__(self):
        command = [
            Path(SERVERS, "prometheus"),
            f"--config.file={self.home / CONFIG.name}",
            f"--storage.tsdb.path={self.home / 'data'}",
            f"--web.listen-address={self.address}",
        ]
        with open(self.home / "log", "wb") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log, start_new_session=True)
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def wait_ready(self):
        def is_ready():
            log = (self.home / "log").read_text()
            assert self.process.poll() is None, log
            return "Server is ready" in log

        wait_for("Prometheus is ready", is_ready)

    def ask(self, what, **parameters):
        url = f"http://{self.address}/api/v1/{what}?{urllib.parse.urlencode(parameters)}"
        return json.loads(fetch(url))["data"]

    def query(self, expression):
        """[(labels, value)], without what is not a number."""
        found = self.ask("query", query=expression)["result"]
        numbers = [(series["metric"], float(series["value"][1])) for series in found]
        return [(labels, value) for labels, value in numbers if math.isfinite(value)]

    def now(self):
        return self.ask("query", query="time()")["result"][0]

    def alerts(self):
        """Sorted [(state, summary)]: those that fire, and those that are pending."""
        found = self.ask("alerts")["alerts"]
        return sorted((alert["state"], alert["annotations"]["summary"]) for alert in found)

    def fired_since(self, time):
        """The name of the alarm, or else of the rule, of all that have fired for any moment."""
        now = self.now()
        expression = f'ALERTS{{alertstate="firing"}}[{math.ceil((now - time) * 1000)}ms]'
        found = self.ask("query", query=expression, time=now)["result"]
        return {series["metric"].get("name", series["metric"]["alertname"]) for series in found}

    def broken_rules(self):
        rules = [rule for group in self.ask("rules")["groups"] for rule in group["rules"]]
        return {rule["name"]: rule.get("lastError") for rule in rules if rule["health"] != "ok"}
