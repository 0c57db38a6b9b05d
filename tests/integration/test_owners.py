"""Alerts reach the team that owns a data source or a query. Prometheus and Alertmanager are real, and Druid's processes are stand-ins."""
import json
import unittest

import shipped
from lab import wait
from lab.agent import Agent, password_file
from lab.alertmanager import Alertmanager
from lab.place import Lab, in_parallel
from lab.standin_segments import StandInSegments
from lab.webhook import Webhook
from stage import SENT

TOLD = 30  # seconds for the polls, the holds, and a chat's pause
SQL = "SELECT COUNT(*) > 100 FROM events"
RUNBOOK = "https://wiki.example/clicks"
SUMMARY = "Too few clicks arrive."
OF_DATA_SOURCE = {"alertname": "DruidHaDataSourceDown", "severity": "critical", "tier": "broker", "druid_cluster": "lab"}
OF_QUERY = {"alertname": "DruidHaNamedQueryFails", "severity": "warning", "tier": "cluster", "druid_cluster": "lab"}


class Owners(unittest.TestCase):
    """The stand-ins have only the data source `events`, and answer SQL with `false`."""

    def watch(self, **druid):
        lab = self.enterContext(Lab())
        self.chats = {team: self.enterContext(Webhook(lab, team)) for team in ("a", "b", "idle")}
        self.manager = Alertmanager(lab).start()
        cluster = StandInSegments(lab, historicals=2, copies=2)
        cluster.druid.know(sql={SQL: [[False]]})
        settings = json.loads(cluster.druidwatch_config())
        settings["clusters"][0]["druid"] |= druid
        settings["clusters"][0]["labels"] = {"team": "platform"}
        settings["global"] = {"poll": {"data_sources": "1s", "broker_view": "1s"}}
        settings["alerting"] = {
            "alertmanagers": [self.manager.url],
            "overrides": [{"alert": one["alertname"], "hold": "1s"} for one in (OF_DATA_SOURCE, OF_QUERY)],
            "webhooks": [{"url_file": str(password_file(lab.root, chat.url, team + ".url")), "format": "slack", "min_severity": "warning",
                          "match": {"team": team}} for team, chat in self.chats.items()]}
        self.agent = Agent(lab, json.dumps(settings))
        prometheus = shipped.prometheus(lab, self.agent, self.manager)
        self.of_rules = self.enterContext(Webhook(lab, "second-alertmanager"))
        target = f'"127.0.0.1:{self.manager.port}"'
        prometheus.configuration = prometheus.configuration.replace(target, f'{target}, "127.0.0.1:{self.of_rules.port}"')
        in_parallel([server.start().await_ready for server in (self.manager, self.agent, prometheus)])

    def assert_one_alert_each(self, name, expected):
        """Both sources have these labels, and Alertmanager has no other alert of this name."""
        def of_rules():
            return {json.dumps(alert["labels"], sort_keys=True): alert
                    for _, alert in self.of_rules.alerts() if alert["labels"]["alertname"] == name}.values()

        wait.until(lambda: min(len(self.agent.alerts(alert=name, state="firing")), len(of_rules())) >= len(expected), TOLD,
                   "the agent and Prometheus have sent the alerts")
        self.assertCountEqual([alert["labels"] for alert in of_rules()], expected)
        wait.until(lambda: len(self.manager.alerts(alertname=name)) >= len(expected), SENT, "Alertmanager has them")
        self.assertCountEqual([alert["labels"] for alert in self.manager.alerts(alertname=name)], expected)
        return [*of_rules(), *self.manager.alerts(alertname=name)]

    def message_of(self, team):
        return self.chats[team].await_request(bool, TOLD, f"a message for {team}").json["text"]

    def test_a_data_source_with_labels_has_an_alert_of_its_own_and_the_others_stay_together(self):
        self.watch(data_sources=[{"name": "ads", "labels": {"team": "a"}}, {"name": "bills", "labels": {"team": "b"}},
                                 {"name": "events", "labels": {"team": "idle"}}, "plain", "simple"])
        self.assert_one_alert_each("DruidHaDataSourceDown", [
            OF_DATA_SOURCE | labels for labels in ({"datasource": "ads", "team": "a"}, {"datasource": "bills", "team": "b"},
                                                   {"team": "platform"})])
        for team, own in (("a", "ads"), ("b", "bills")):
            self.assertRegex(self.message_of(team), rf"\b{own}\b")
        self.assertEqual(self.chats["idle"].received, [])

    def test_a_query_has_its_own_labels_text_and_runbook(self):
        self.watch(queries=[{"name": "clicks-arrive", "sql": SQL, "expect": True, "interval": "10s",
                             "labels": {"team": "a"}, "summary": SUMMARY, "runbook_url": RUNBOOK}])
        for alert in self.assert_one_alert_each("DruidHaNamedQueryFails", [OF_QUERY | {"node": "clicks-arrive", "team": "a"}]):
            self.assertEqual((alert["annotations"]["summary"], alert["annotations"]["runbook_url"]), (SUMMARY, RUNBOOK))
        self.assertIn(SUMMARY, self.message_of("a"))
        self.assertIn(RUNBOOK, self.message_of("a"))
        self.assertEqual(self.chats["b"].received, [])


if __name__ == "__main__":
    unittest.main()
