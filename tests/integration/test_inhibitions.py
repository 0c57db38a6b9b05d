"""Checks the shipped inhibitions in a real Alertmanager. Each cause must silence its consequences, but no other alerts."""
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "alerts"))

import shipped
from stage import Lab, ask, wait
from lab.webhook import Webhook
from promtool import RULES, alerts_of
from test_alertmanager_config import inhibitions

# A cause of these alerts counts only for the same node: a broken standby is no reason why another one lags.
SAME_NODE = {("metadata", "ReplicationLag"), ("metadata", "ReplicationLagSevere"), ("zookeeper", "RequestsBacklogged")}


class Inhibitions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        lab = Lab()
        cls.addClassCleanup(lab.remove)
        cls.manager = shipped.alertmanager(lab, Webhook(lab)).start().await_ready()

    def raise_alerts(self, alerts):
        """Sends the alerts, each given as (tier, name, labels). Returns for each of them whether it is inhibited."""
        labels = [{"tier": tier, "alertname": f"DruidHa{name}", **more} for tier, name, more in alerts]
        answer = ask.post(self.manager.url + "/api/v2/alerts", [{"labels": each} for each in labels])
        self.assertEqual(answer.status, 200, answer.text)

        def states():
            found = [self.manager.alerts(**each) for each in labels]
            return found if all(len(each) == 1 for each in found) else None
        held = wait.for_server(states, "Alertmanager holds them all")
        return [bool(alert["status"]["inhibitedBy"]) for (alert,) in held]

    def test_every_cause_inhibits_its_consequence_in_its_own_cluster(self):
        pairs = [(cause, target) for target, causes in sorted(inhibitions().items()) for cause in sorted(causes)]
        self.assertGreater(len(pairs), 60)
        alerts = []
        for number, (cause, target) in enumerate(pairs):  # each pair has its own cluster
            here, elsewhere = ({"druid_cluster": f"{where}{number}", "node": "n1"} for where in ("here", "elsewhere"))
            alerts += [(*cause, {**here, "severity": "critical"}), (*target, {**here, "severity": "warning"}),
                       (*target, {**elsewhere, "severity": "warning"})]
        inhibited = self.raise_alerts(alerts)
        for number, (cause, target) in enumerate(pairs):
            agents = target[0] == cause[0] == "agent"  # alerts about agents belong to no cluster
            self.assertEqual(inhibited[3 * number:3 * number + 3], [False, True, agents], (cause, target))

    def test_a_warning_hides_no_critical_alert(self):
        where = {"druid_cluster": "lagging", "node": "n1"}
        alerts = [("metadata", "ReplicationBroken", {**where, "severity": "warning"}),
                  ("metadata", "ReplicationLag", {**where, "severity": "warning"}),
                  ("metadata", "ReplicationLagSevere", {**where, "severity": "critical"})]
        self.assertEqual(self.raise_alerts(alerts), [False, True, False])

    def test_if_no_agent_runs_a_person_is_paged_once_and_not_for_each_cluster(self):
        unwatched = [("agent", "ClusterUnwatched", {"druid_cluster": name, "severity": "critical"}) for name in ("production", "staging")]
        no_agent = ("agent", "NoAgent", {"node": "watch1", "severity": "critical"})
        self.assertEqual(self.raise_alerts([no_agent, *unwatched]), [False, True, True])

    def test_of_causes_that_are_of_a_node_only_those_of_the_same_node_count(self):
        for number, target in enumerate(sorted(SAME_NODE)):
            for cause in inhibitions()[target]:
                where = {"druid_cluster": f"nodes-{number}-{cause[1]}"}
                alerts = [(*cause, {**where, "node": "n1", "severity": "critical"}),
                          (*target, {**where, "node": "n2", "severity": "warning"})]
                of_whole_store = cause == ("metadata", "WritesBlocked")
                self.assertEqual(self.raise_alerts(alerts), [False, of_whole_store], (cause, target))

    def test_a_lost_host_hides_only_its_own_nodes(self):
        for tier, down in (("zookeeper", "MemberDown"), *((tier, "NodeDown") for tier in ("metadata", "master", "broker", "router"))):
            where = {"druid_cluster": f"lost-host-{tier}", "severity": "warning"}
            alerts = [(tier, "HostDown", {**where, "node": "n1"}), (tier, down, {**where, "node": "n1"}), (tier, down, {**where, "node": "n2"})]
            self.assertEqual(self.raise_alerts(alerts), [False, True, False], tier)

    def test_one_agent_that_reaches_nothing_silences_nothing_that_another_proves(self):
        of_a_cluster = [key for key in alerts_of(RULES.read_text()) if key[0] not in ("agent", "cluster")]
        others = [(tier, name, {"druid_cluster": "cut-off", "node": name, "severity": "warning"}) for tier, name in of_a_cluster]
        causes = {cause for sources in inhibitions().values() for cause in sources}
        unreached = self.raise_alerts([("cluster", "Unreachable", {"druid_cluster": "cut-off", "severity": "critical"}),
                                       *(other for other in others if other[:2] not in inhibitions() and other[:2] not in causes)])
        self.assertFalse(any(unreached))


if __name__ == "__main__":
    unittest.main()
