"""The agent and Prometheus's rules both report the same fault. Alertmanager must have only one alert, which ends when both say so."""
import unittest

import shipped
from stage import SENT, Agent, Lab, wait, yaml
from lab.webhook import Webhook
from lab.zookeeper import Ensemble

HOLD = 2
LOST = 3  # seconds until the agent knows that the quorum is lost
BY_RULE = 4  # more seconds until Prometheus has scraped this, evaluated its rule twice and sent the alert
GROUP_WAIT = 15  # seconds, for critical alerts in the shipped configuration


class OneFaultToldTwice(unittest.TestCase):
    def setUp(self):
        lab = Lab()
        self.addCleanup(lab.remove)
        self.webhook = Webhook(lab).start()
        self.addCleanup(self.webhook.stop)
        self.ensemble = Ensemble(lab).start()
        self.manager = shipped.alertmanager(lab, self.webhook).start()
        self.agent = Agent(lab, yaml.dump({
            "clusters": [{"name": "lab", "zookeeper": {"ensemble": [member.address for member in self.ensemble.members]}}],
            "alerting": {"alertmanagers": [self.manager.url], "overrides": [{"alert": "DruidHaQuorumLost", "hold": f"{HOLD}s"}]},
        }))
        self.prometheus = shipped.prometheus(lab, self.agent, self.manager).start()
        self.ensemble.await_ready()
        for server in (self.manager, self.agent.start(), self.prometheus):
            server.await_ready()
        self.prometheus.await_value('druid_ha_invariant{invariant="QuorumLost",state="holds"} == 1')

    def held(self):
        """The alerts in Alertmanager about the fault. Also notes who sent the newest state, and the highest number of alerts."""
        alerts = self.manager.alerts(alertname="DruidHaQuorumLost")
        self.tellers.update("agent" if alert["generatorURL"].startswith(self.agent_url) else "prometheus" for alert in alerts)
        self.most = max(self.most, len(alerts))
        return alerts

    def test_one_alert_with_two_tellers_and_one_notification(self):
        self.tellers, self.most = set(), 0
        (info,) = self.prometheus.await_value("druidwatch_agent_info")
        self.agent_url = info[0]["external_url"]
        (watchdog,) = wait.until(lambda: self.manager.alerts(alertname="DruidHaWatchdog"), SENT, "the watchdog")

        for member in self.ensemble.members[:2]:
            member.kill()
        wait.until(lambda: self.held() and self.tellers == {"agent", "prometheus"}, LOST + HOLD + BY_RULE,
                   "both have told of it", poll=0.05)
        (alert,) = self.held()
        self.assertEqual(alert["labels"], {"alertname": "DruidHaQuorumLost", "severity": "critical", "tier": "zookeeper",
                                           "druid_cluster": "lab"})
        by_prometheus = f"{self.agent_url}/runbooks/zookeeper/QuorumLost"
        self.assertIn(alert["annotations"]["runbook_url"], (by_prometheus, by_prometheus + "?cluster=lab&tier=zookeeper"))
        page = self.webhook.await_request(lambda request: request.path == "/critical", GROUP_WAIT, "the page")
        self.assertIn("evidence", page.json["alerts"][0]["annotations"], "the text of the agent, although Prometheus has sent its own")

        for member in self.ensemble.members[:2]:
            member.start()
        self.ensemble.await_ready()
        wait.until(lambda: not self.held(), LOST + BY_RULE, "both say that it is over", poll=0.05)
        wait.until(lambda: not self.prometheus.query('ALERTS{alertstate="firing",severity!="none"}'), BY_RULE,
                   "nothing fires in Prometheus")
        self.assertEqual(self.most, 1)
        self.assertEqual(shipped.notified(self.webhook, "critical"), [{("zookeeper", "QuorumLost"): "firing"}])
        (still,) = self.manager.alerts(alertname="DruidHaWatchdog")
        self.assertEqual(still["fingerprint"], watchdog["fingerprint"])


if __name__ == "__main__":
    unittest.main()
