"""Breaks each tier of a real cluster while an agent records. Alertmanager must get the alerts, and a replay must raise the same ones."""
import json
import subprocess
import unittest
from datetime import datetime
from urllib.request import urlopen

from lab.alertmanager import Alertmanager
from lab.artifacts import Unavailable
from lab.cluster import DruidCluster
from stage import identity, wait

FIRES_WITHIN = 60  # seconds; other tests check how soon each alert comes
SAME_TIME = 3  # seconds: a cluster is evaluated every 2 s, and equal answers are recorded without their exact times


def fired(history):
    """When each alert about the cluster first fired. The events are ordered newest first."""
    return {identity(event): datetime.fromisoformat(event["at"]).timestamp()
            for event in history["events"] if event["kind"] == "alert_fired" and event["druid_cluster"]}


class Replay(unittest.TestCase):
    def setUp(self):
        self.cluster = DruidCluster()
        self.addCleanup(self.cluster.down)
        try:
            self.cluster.start().await_ready()
        except Unavailable as reason:
            self.skipTest(f"real Druid can't be had: {reason}")

    def test_a_replay_raises_the_alerts_that_the_agent_sent(self):
        cluster = self.cluster
        storage = cluster.lab.folder("storage-of-druidwatch")
        alertmanager = Alertmanager(cluster.lab).start().await_ready()
        agent = cluster.agent(cluster.druidwatch_config([alertmanager.url], storage={"path": str(storage)})).start().await_ready()
        wait.until(lambda: agent.clusters()[0]["stands"], FIRES_WITHIN, "the cluster is healthy")

        def kill(servers, *alerts):
            for server in servers:
                server.kill()
            for tier, name in map(str.split, alerts):
                alertmanager.await_alert(FIRES_WITHIN, tier=tier, alertname=f"DruidHa{name}")

        kill([cluster.masters[0], *cluster.brokers], "master NodeDown", "broker NoneServing")
        kill(cluster.replication.nodes, "metadata NoPrimary")
        kill(cluster.zookeepers[:2], "zookeeper QuorumLost", "zookeeper MemberDown")
        sent = {identity({**alert["labels"], "alert": alert["labels"]["alertname"]})
                for alert in alertmanager.alerts() if "druid_cluster" in alert["labels"]}
        until = datetime.now().timestamp()
        wait.let_pass(SAME_TIME + 1)
        with urlopen(f"{agent.url}/api/v1/history") as answer:
            live = fired(json.load(answer))
        agent.terminate()

        again = fired(json.loads(subprocess.check_output([agent.binary, "replay", storage / "recording", "--format=json"])))
        self.assertLessEqual(sent, set(again))
        for name in {name for name, at in [*live.items(), *again.items()] if at <= until}:
            self.assertAlmostEqual(again.get(name, 0), live.get(name, 0), delta=SAME_TIME, msg=name)


if __name__ == "__main__":
    unittest.main()
