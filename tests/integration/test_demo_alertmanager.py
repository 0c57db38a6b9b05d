"""The Alertmanagers of the demo and the tests send only to loopback, and that of the demo has the shipped inhibitions."""
import json
import unittest

import shipped
from lab import ask, demo, wait
from lab.alertmanager import Alertmanager
from lab.place import Lab


def with_receiver(kind, **settings):
    return json.dumps({"route": {"receiver": "team"}, "receivers": [{"name": "team", f"{kind}_configs": [settings]}]})


class OnlyLoopback(unittest.TestCase):
    def prepare(self, configuration):
        """Each start and each reload does this first. No process starts here, so nothing is sent even if the check is broken."""
        with Lab() as lab:
            Alertmanager(lab, configuration=configuration).prepare()

    def test_other_hosts_are_refused(self):
        for configuration, named in (
                ((shipped.ALERTS / "alertmanager-short.yml").read_text(), "hooks.slack.com, mail.example.org:587"),
                ((shipped.ALERTS / "alertmanager.yml").read_text(), "pager.example"),
                (with_receiver("webhook", url="http://127.0.0.1.example/"), "127.0.0.1.example"),
                (with_receiver("email", smarthost="192.0.2.1:25"), "192.0.2.1"),
                (with_receiver("slack", api_url_file="slack.url"), "api_url_file"),
                (with_receiver("pagerduty", routing_key="key"), "default address of pagerduty")):
            with self.subTest(named), self.assertRaisesRegex(ValueError, named):
                self.prepare(configuration)

    def test_loopback_is_accepted(self):
        for host in ("127.0.0.1", "localhost", "[::1]"):
            self.prepare(with_receiver("webhook", url=f"http://{host}:9000/"))


class Demo(unittest.TestCase):
    def test_it_notifies_nobody_and_a_cause_inhibits_its_consequence(self):
        manager = Alertmanager(self.enterContext(Lab()), configuration=demo.routing()).start().await_ready()
        self.assertNotIn("_configs:", ask.get(manager.url + "/api/v2/status").json["config"]["original"])
        ask.post(manager.url + "/api/v2/alerts", [
            {"labels": {"alertname": name, "tier": tier, "severity": "critical", "druid_cluster": "demo"}}
            for name, tier in (("DruidHaQuorumLost", "zookeeper"), ("DruidHaNoLeader", "coordinator"))])
        wait.until(lambda: [alert["labels"]["tier"] for alert in manager.alerts() if alert["status"]["inhibitedBy"]] == ["coordinator"],
                   2, "only the consequence is inhibited")


if __name__ == "__main__":
    unittest.main()
