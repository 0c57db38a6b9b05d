"""Freezes the Brokers of a real Druid behind a real HAProxy. Druid has its default session timeout, so the Brokers are still announced
when the alert must come. The agent has its default settings."""
import time
import unittest

from lab.alertmanager import Alertmanager
from lab.artifacts import Unavailable
from lab.cluster import DruidCluster
from lab.druid import Router
from lab.faults import FAULTS
from stage import CALM_AGAIN, wait, yaml

PAGED_WITHIN = 30  # seconds
FOUND_WITHIN = 60  # a Broker that has just started needs long for its first queries


class FrozenBrokers(unittest.TestCase):
    def setUp(self):
        self.cluster = DruidCluster(zookeepers=1, masters=1, standbys=0, session_timeout_ms=30_000)
        self.addCleanup(self.cluster.down)
        # Druid's default: no management proxy.
        self.plain_router = Router(self.cluster.lab, "plain-router", self.cluster.routers[0].properties,
                                   {"druid.router.managementProxy.enabled": "false"})
        try:
            self.cluster.start()
        except Unavailable as reason:
            self.skipTest(f"real Druid can't be had: {reason}")
        self.plain_router.start().await_ready()
        self.cluster.await_ready()

    def test_alertmanager_hears_that_no_query_is_answered(self):
        cluster = self.cluster
        files = {"zookeeper": {"zookeeper": {"ensemble": [cluster.zookeepers[0].address]},
                               "druid": {"load_balancers": [cluster.balancer.url]}},
                 "router": {"druid": {"routers": [cluster.routers[0].url]}},
                 "plain-router": {"druid": {"routers": [self.plain_router.url]}}}
        alertmanager = Alertmanager(cluster.lab).start().await_ready()
        agent = cluster.agent(yaml.dump({"clusters": [{"name": name, **file} for name, file in files.items()],
                                         "alerting": {"alertmanagers": [alertmanager.url]}})).start().await_ready()

        def is_healthy():
            return all(one["stands"] and one["headroom"]["broker"] == 1 for one in agent.clusters())

        def pages():
            labels = [alert["labels"] for alert in alertmanager.alerts()]
            return {(one["druid_cluster"], one["tier"], one["alertname"]) for one in labels if one["severity"] == "critical"}

        wait.until(is_healthy, FOUND_WITHIN, "each file leads to the master and both Brokers")
        began = time.monotonic()
        FAULTS["brokers-frozen"](cluster)
        expected = {(name, "broker", "DruidHaNoneServing") for name in files}
        wait.perhaps(lambda: pages() >= expected, PAGED_WITHIN)
        print(f"frozen Brokers: paged after {time.monotonic() - began:.1f} s", flush=True)
        self.assertEqual(pages(), expected)
        for broker in cluster.brokers:
            broker.thaw()
        wait.until(lambda: is_healthy() and not pages(), CALM_AGAIN, "the alerts end")


if __name__ == "__main__":
    unittest.main()
