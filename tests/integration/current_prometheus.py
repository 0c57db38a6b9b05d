"""Counts notifications while the agent and Prometheus 3, or vmalert, send to a current Alertmanager. Druid is a stand-in.
All times are the shipped ones. `scripts/test --release prometheus` fetches the programs and runs this."""
import re
import textwrap
import time
import unittest
from datetime import datetime

import shipped
from lab import ask, wait, yaml
from lab.agent import REPOSITORY, Agent
from lab.place import Lab
from lab.prometheus import Prometheus
from lab.standin_druid import StandInDruid
from lab.victoria_metrics import Victoria
from lab.webhook import Webhook

GROUP_INTERVAL = 60
BY_RULE = 120  # seconds for the hold, a scrape, evaluations, and the 30 s that vmalert stays behind


def documented(beginning):
    """The example of docs/prometheus.md that begins with this text."""
    text = (REPOSITORY / "docs" / "prometheus.md").read_text()
    return textwrap.dedent(re.search(rf"^    {beginning}.*\n(?:    .*\n)+", text, re.MULTILINE)[0])


def has_ended(alert):
    return datetime.fromisoformat(alert["endsAt"]).timestamp() <= time.time()


def version(text):
    return tuple(map(int, text.split(".")[:2]))


class CurrentPrometheus(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())
        druid = StandInDruid(self.lab, "druid", masters=2, brokers=2).start().await_ready()
        self.failing = StandInDruid(self.lab, "failing", brokers=2).start().await_ready()
        self.person = self.enterContext(Webhook(self.lab, "person"))
        self.copies = self.enterContext(Webhook(self.lab, "copies"))  # stands in for a second Alertmanager, which only the rules reach
        self.manager = shipped.alertmanager(self.lab, self.person).start().await_ready()
        self.assertGreaterEqual(version(ask.get(self.manager.url + "/api/v2/status").json["versionInfo"]["version"]), (0, 30))
        self.configuration = yaml.dump({
            "clusters": [{"name": "lab", "druid": {"discovery": "static", "coordinators": druid.masters,
                                                   "brokers": druid.brokers + self.failing.brokers}}],
            "alerting": {"alertmanagers": [self.manager.url]}})
        self.agent = Agent(self.lab, self.configuration).start().await_ready()
        self.rules = {"druidwatch.rules.yml": shipped.printed(self.agent, "prometheus")}

    def filled_in(self, text):
        for example, ports in (("watch1:19105, watch2:19105", [self.agent.port]),
                               ("am1:9093, am2:9093", [self.manager.port, self.copies.port])):
            text = text.replace(example, ", ".join(f'"127.0.0.1:{port}"' for port in ports))
        self.assertNotRegex(text, r'targets: \[(?!"127)')
        return text

    def notifications(self):
        return [request for request in list(self.person.received) if request.path != "/watchdog"]

    def told(self):
        """For each notification: the status, name and node of its alerts."""
        return [sorted((alert["status"], alert["labels"]["alertname"], alert["labels"].get("node")) for alert in request.json["alerts"])
                for request in self.notifications()]

    def assert_one_notification_for_the_start_and_one_for_the_end(self, seconds_left):
        """The fault ends `seconds_left` before Alertmanager's next time for a notification."""
        nodes = sorted(url.removeprefix("http://") for url in self.failing.brokers)
        firing, resolved = ([(status, "DruidHaNodeDown", node) for node in nodes] for status in ("firing", "resolved"))

        def by_rules():
            return {alert["labels"]["node"]: alert for _, alert in self.copies.alerts()
                    if alert["labels"]["alertname"] == "DruidHaNodeDown"}

        self.failing.kill()
        wait.until(lambda: self.told() and sorted(by_rules()) == nodes, BY_RULE, "a person is told, and the rules fire")
        self.assertEqual(by_rules()[nodes[0]]["annotations"]["runbook_url"].partition("/runbooks/")[2], "broker/NodeDown")
        wait.let_pass(GROUP_INTERVAL + 5)
        self.assertEqual(self.told(), [firing])

        wait.let_pass((self.notifications()[0].at - seconds_left - time.monotonic()) % GROUP_INTERVAL)
        self.failing.start().await_ready()
        wait.until(lambda: resolved in self.told(), BY_RULE + GROUP_INTERVAL, "the end is told")
        # A rule that still fires would send the alert again within a minute.
        wait.until(lambda: all(map(has_ended, by_rules().values())), 2, "the rules have ended the alerts, too")
        wait.let_pass(GROUP_INTERVAL + 5)
        self.assertEqual(self.told(), [firing, resolved])

    def test_with_prometheus_3(self):
        configuration = self.filled_in((shipped.ALERTS / "prometheus.yml").read_text())
        prometheus = Prometheus(self.lab, configuration=configuration, rules=self.rules).start().await_ready()
        self.assertGreaterEqual(version(ask.get(prometheus.url + "/api/v1/status/buildinfo").json["data"]["version"]), (3, 0))
        # Without resolve_delay, this holds only if the time is enough for a scrape and an evaluation.
        self.assert_one_notification_for_the_start_and_one_for_the_end(seconds_left=45)

    def test_with_vmalert(self):
        self.agent.reload(self.configuration.replace("alerting:\n", documented("alerting:")))
        job = {"job_name": "druidwatch", "scrape_interval": "15s", "static_configs": [{"targets": [f"127.0.0.1:{self.agent.port}"]}]}
        store = Victoria(self.lab, "store", "victoria-metrics", ["-storageDataPath=data", "-promscrape.config=scrape.yml"],
                         {"scrape.yml": yaml.dump({"scrape_configs": [job]})}).start().await_ready()
        wait.for_server(lambda: ask.get(store.url + "/api/v1/query?query=druidwatch_build_info").json["data"]["result"], "it has values")
        program, *flags = re.sub(r"http://\S+", store.url, documented("vmalert ")).replace("\\", "").split()
        files = {**self.rules, "notifiers.yml": self.filled_in(documented("static_configs:"))}
        Victoria(self.lab, "vmalert", program, flags, files).start().await_ready()
        self.assert_one_notification_for_the_start_and_one_for_the_end(seconds_left=15)


if __name__ == "__main__":
    unittest.main()
