"""Tests the example receivers with a real Alertmanager. Slack, PagerDuty and the mail server are stand-ins."""
import http.server
import json
import re
import shutil
import textwrap
import threading
import unittest
from datetime import UTC, datetime

import promtool
from lab import ask, wait
from lab.alertmanager import Alertmanager
from lab.place import Lab
from lab.standin_smtp import standin_smtp
from lab.webhook import Webhook


def alert(node, severity, **more):
    return {"labels": {"alertname": "DruidHaNodeDown", "severity": severity, "tier": "broker", "druid_cluster": "lab", "node": node},
            "annotations": {"summary": "A Broker is down.", "description": f"Broker {node} is down."}, **more}


class StandInSlack(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.messages += json.loads(self.rfile.read(int(self.headers["Content-Length"])))["attachments"]
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\nok")  # a current Alertmanager takes any other text for an error


class Receivers(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())

    def start_slack(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", self.lab.port("slack")), StandInSlack))
        server.messages = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}", server.messages

    def start(self, text, **values):
        """Starts Alertmanager with other values for some keys. Returns its address for alerts."""
        for key, value in values.items():
            text, count = re.subn(rf"\b{key}: .*", f"{key}: {value}", text)
            self.assertEqual(count, 1, key)
        manager = Alertmanager(self.lab, configuration=text)
        shutil.copy(promtool.ALERTS / "druidwatch.tmpl", manager.folder)
        return manager.start().await_ready().url + "/api/v2/alerts"

    def assert_both_brokers(self, text):
        self.assertCountEqual(re.findall(r"Broker (\w+) is down", str(text)), ["b1", "b2"])

    def test_the_short_configuration_tells_slack_and_mail_of_start_and_end(self):
        slack_url, messages = self.start_slack()
        port = self.lab.port("smtp")
        mails = self.enterContext(standin_smtp(port))
        url = self.start((promtool.ALERTS / "alertmanager-short.yml").read_text(), api_url=slack_url,
                         smarthost=f"127.0.0.1:{port}", require_tls="false", group_wait="1s", group_interval="1s")
        severities = {"b1": "critical", "b2": "warning", "b3": "info", "b4": "none"}
        for count, status in enumerate(("[FIRING:2]", "[RESOLVED]"), 1):
            end = {"endsAt": datetime.now(UTC).isoformat()} if mails else {}
            ask.post(url, [alert(*each, **end) for each in severities.items()])
            wait.until(lambda: len(mails) == len(messages) == count, 2, f"{status} is told once to each")
            slack = messages[-1]
            self.assertIn(f"{status} lab: A Broker is down", slack["title"])
            self.assertEqual(mails[-1]["Subject"], slack["title"])
            self.assert_both_brokers(slack["text"])
            self.assertEqual(mails[-1].get_body().get_content().split(), slack["text"].split())

    def test_pagerduty_gets_every_alert_and_its_severity(self):
        pagerduty = self.enterContext(Webhook(self.lab))
        example = re.search(r"  # - name: critical\n(?:  #  .*\n)+", promtool.ALERTMANAGER.read_text())[0]
        url = self.start(f"global: {{pagerduty_url: '{pagerduty.url}'}}\ntemplates: [druidwatch.tmpl]\n"
                         "route: {receiver: critical, group_by: [severity], group_wait: 1s}\n"
                         "receivers:\n" + textwrap.dedent(example.replace("#", " ")))
        ask.post(url, [alert(node, severity) for node in ("b1", "b2") for severity in ("critical", "warning")])
        wait.until(lambda: len(pagerduty.received) == 2, 2, "PagerDuty is told")
        events = [request.json["payload"] for request in pagerduty.received]
        for event in events:
            self.assert_both_brokers(event["custom_details"]["text"])
        self.assertCountEqual([event["severity"] for event in events], ["critical", "warning"])

    def test_two_leaders_after_a_lost_quorum_are_one_page_that_waits_for_no_earlier_alert(self):
        pager = self.enterContext(Webhook(self.lab))
        text = re.sub(r"- url: \S+", f"- url: {pager.url}", promtool.ALERTMANAGER.read_text())
        url = self.start(text.replace("group_wait: 15s", "group_wait: 1s").replace("group_interval: 1m", "group_interval: 1h"))

        def critical(name, *tiers):
            return [{"labels": {"alertname": f"DruidHa{name}", "severity": "critical", "tier": tier, "druid_cluster": "lab"}}
                    for tier in tiers]
        ask.post(url, critical("NoLeader", "coordinator", "overlord") + critical("QuorumLost", "zookeeper"))
        wait.until(lambda: pager.received, 2, "the lost quorum is told")
        ask.post(url, [{**each, "endsAt": datetime.now(UTC).isoformat()} for each in critical("QuorumLost", "zookeeper")])
        ask.post(url, critical("MultipleLeaders", "coordinator", "overlord"))
        wait.until(lambda: len(pager.received) > 1, 2, "the two leaders are told")
        self.assertEqual([[each["labels"]["alertname"] for each in page.json["alerts"]] for page in pager.received],
                         [["DruidHaQuorumLost"], ["DruidHaMultipleLeaders"] * 2])


if __name__ == "__main__":
    unittest.main()
