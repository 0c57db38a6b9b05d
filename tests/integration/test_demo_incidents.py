"""Each single fault of the demo is at most one incident, and at most four messages in a chat. DRUIDWATCH_FAULTS selects faults by name."""
import os
import time
import unittest

from lab import ask, viewpoint, wait
from lab.agent import password_file
from lab.cluster import DruidCluster
from lab.demo import DRUID, FOLLOW_SECONDS, STREAM
from lab.faults import FAULTS
from lab.webhook import Webhook

FAULT_STAYS = 45  # seconds after its alert, so that its consequences can fire
LATE_MESSAGES = 20  # seconds
SEGMENT_SECONDS = 300
# broker-behind is two faults. It raises one warning about the Historical and two about the Broker, and each warning has an all-clear.
MOST_MESSAGES = {"broker-behind": 6}


def is_short_second_leader(incident):
    """After its pause, the old leader says that it leads until it has noticed the end of its session. The agent may see that moment."""
    return incident["severity"] == "info" and incident["probable_cause"]["alert"] == "DruidHaMultipleLeaders"


class DemoIncidents(unittest.TestCase):
    def test_each_fault(self):
        cluster = self.enterContext(DruidCluster(name="demo", data=True, topics=[STREAM], watched_through_paths=viewpoint.possible()))
        cluster.ingestion.read(STREAM)
        cluster.data.load()
        cluster.ingestion.await_rows(STREAM)
        chat = self.enterContext(Webhook(cluster.lab))
        webhook = {"url_file": str(password_file(cluster.root, chat.url, "chat.url")), "format": "slack"}
        for name in os.environ.get("DRUIDWATCH_FAULTS", "").split() or FAULTS:
            # If each master leads in one role, a fault of the standby also causes a failover. That is a second incident.
            if (overlord := cluster.leader("overlord")) is not cluster.leader():
                overlord.terminate().start().await_ready()
                cluster.await_settled()
            # A new history for each fault: a series of faults would count as flapping.
            agent = cluster.agent(cluster.druidwatch_config(cluster={"druid": DRUID}, alerting={"webhooks": [webhook]},
                                                            storage={"path": str(cluster.lab.folder(f"history-{name}"))}))
            with self.subTest(name):
                self.play(name, cluster, agent.restart().await_ready(), chat)

    def play(self, name, cluster, agent, chat):
        def incidents():
            return ask.get(f"{agent.url}/api/v1/incidents").json["incidents"]

        def await_health():
            wait.until(lambda: agent.clusters()[0]["stands"] and all(one["ended"] for one in incidents()), 480, "all is well", poll=1)

        fault = FAULTS[name]
        await_health()
        # If the stream's task needs a new segment while the database is read-only, the task fails, and Druid 33 may keep it pending
        # for ever. That is a second outage.
        if "metadata" in fault.tiers and (until_next_segment := -time.time() % SEGMENT_SECONDS) < 120:
            wait.let_pass(until_next_segment + 10)
        chat.received.clear()
        began = time.monotonic()
        try:
            fault(cluster)
            agent.await_alert(fault.alert, FOLLOW_SECONDS)
            wait.let_pass(FAULT_STAYS)
            has_paged = bool(agent.alerts(severity="critical", state="firing"))
        finally:
            cluster.repair()
        await_health()
        wait.let_pass(LATE_MESSAGES)
        messages = [one.json["text"] for one in chat.received]
        print(f"\n== {name}: {len(incidents())} incidents, {len(messages)} messages, {time.monotonic() - began:.0f} s", *messages,
              sep="\n\n", flush=True)
        self.assertIn(len(messages), [0] if name == "leader-terminated" else range(1, MOST_MESSAGES.get(name, 4) + 1))
        counted = [one for one in incidents() if not (name == "leader-frozen" and is_short_second_leader(one))]
        self.assertIn(len(counted), (1,) if has_paged else (0, 1), counted)
        if has_paged:
            self.assertEqual(sum("The incident is over" in text for text in messages), 1)


if __name__ == "__main__":
    unittest.main()
