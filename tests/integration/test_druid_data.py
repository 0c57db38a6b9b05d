"""Loses the only copies of real segments in every way, and does what must page nobody. The agent has its default settings."""
import json
import os
import re
import subprocess
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from lab.alertmanager import Alertmanager
from lab.cluster import DruidCluster
from lab.data import ROWS
from lab.debugger import hold_thread
from lab.prometheus import Prometheus
from stage import WHOLE, Agent, wait

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dashboards"))

from reading import dashboards, questions, substituted

PAGED_WITHIN = 30  # seconds after queries begin to count less
HEALTHY_WITHIN = 180  # seconds after a series of outages, as in the test that kills one leader after the other
LOST = {"tier": "historical", "alertname": "DruidHaSegmentsUnavailable", "severity": "critical"}


@unittest.skipUnless(WHOLE, "scripts/test --release runs it; the recording druid-data has its answers")
class RealSegments(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = DruidCluster(data=True, session_timeout_ms=15_000)
        cls.addClassCleanup(cluster.down)
        cls.data = cluster.start().await_ready().data
        cls.data.load()
        cls.alertmanager = Alertmanager(cluster.lab).start().await_ready()
        # These faults follow each other so closely that damping would keep the alert firing.
        cls.agent = cluster.agent(cluster.druidwatch_config([cls.alertmanager.url], storage={"path": str(cluster.lab.folder("history"))},
                                                            alerting={"flap_damping": {"calm": "0s"}})).start().await_ready()

    @classmethod
    def tearDownClass(cls):
        if folder := os.environ.get("DRUIDWATCH_RECORDINGS"):
            wait.let_pass(12)  # the agent writes every 10 s
            subprocess.run([cls.agent.binary, "record", f"--url={cls.agent.url}", "--from=1h", "--anonymous",
                            f"--out={folder}/druid-data.recording"], check=True)

    def heal(self):
        self.cluster.repair()
        self.data.configure(pauseCoordination=False, decommissioningNodes=[])
        self.data.await_whole()
        wait.until(lambda: self.agent.clusters()[0]["stands"] and not self.alertmanager.alerts(**LOST), HEALTHY_WITHIN, "it is healthy")

    setUp = heal

    def lose(self, how, before=lambda: None):
        victim = self.data.holder_of_only_copies()
        self.data.hide_deep_storage()
        before()
        getattr(victim, how)()
        wait.for_server(lambda: self.data.rows() not in (None, ROWS), "a query counts less", poll=0.3)
        began = time.monotonic()
        pages = wait.perhaps(lambda: self.alertmanager.alerts(**LOST), PAGED_WITHIN)
        self.assertTrue(pages, (self.data.rows(), self.data.get("loadstatus"), self.agent.clusters()[0]["sentence"]))
        text = pages[0]["annotations"]["description"]
        print(f"{how}: paged {time.monotonic() - began:.1f} s after a query counted less: {text}", flush=True)
        self.assertIn("Segments of single (", text)
        self.assertIn(victim.address, text)
        self.assertEqual(self.data.rows("double"), ROWS)
        check = subprocess.run([self.agent.binary, "check", f"--config.file={self.agent.config_file}"], capture_output=True, text=True)
        self.assertIn("Segments of single (", check.stdout)
        self.assertIn(check.returncode, (1, 2))
        self.heal()

    def test_a_loss_pages(self):
        for how in ("kill", "freeze", "terminate"):
            self.lose(how)

    def test_a_loss_pages_while_coordination_is_paused(self):
        self.lose("terminate", lambda: self.data.configure(pauseCoordination=True))

    def test_a_loss_pages_right_after_an_election(self):
        self.lose("terminate", lambda: self.cluster.leader().terminate())

    def test_no_command_deadlocks_a_new_leader(self):
        # Up to a minute after a segment has changed, a Broker asks the Coordinator for its data sources (BrokerSegmentMetadataCache.java).
        # That request causes the deadlock, too. A new Broker sends it before it is ready.
        for broker in self.cluster.brokers:
            broker.restart().await_ready()
        leader = self.cluster.leader()
        (standby,) = [master for master in self.cluster.masters if master is not leader]
        self.addCleanup(standby.kill)  # a deadlock would fail the next tests, too
        file, url, historical = f"--config.file={self.agent.config_file}", f"--url={self.agent.url}", self.cluster.historicals[0].address
        is_over = threading.Event()

        def repeat(*words):
            while not is_over.wait(0.5):
                subprocess.run([self.agent.binary, *words], capture_output=True, check=False)

        def elect():
            leader.kill()
            wait.for_server(lambda: standby.leads("coordinator"), "the standby leads", poll=0.05)
            for words in (("check", file), ("ok-to-stop", file, historical), ("ok-to-stop", url, historical)):
                commands.submit(repeat, *words)

        with ThreadPoolExecutor() as commands:
            try:
                # Here the new leader has the lock, and has not yet started to poll.
                hold_thread(standby, "org.apache.druid.metadata.SqlSegmentsMetadataManager$PeriodicDatabasePoll.<init>", 10, elect)
            finally:
                is_over.set()
        self.assertIn("single", self.data.get("loadstatus"))

    def test_maintenance_during_ingestion_pages_nobody(self):
        def pages():
            """FailsOften is right if the earlier tests have restarted the same Historical."""
            return {(alert["alert"], alert["since"]) for alert in self.agent.alerts(tier="historical")
                    if alert["state"] != "pending" and alert["alert"] != "DruidHaFailsOften"}

        before = pages()
        self.data.set_copies("cold", 0)
        self.data.ingest("cold")
        leaving = self.data.holder_of_only_copies()
        self.data.configure(decommissioningNodes=[leaving.address])
        wait.for_server(lambda: not self.data.get(f"servers/{leaving.address}/segments"), "it is drained", poll=1)
        leaving.restart().await_ready()
        self.data.configure(decommissioningNodes=[])
        self.data.set_copies("single", 2)
        self.addCleanup(self.data.set_copies, "single", 1)
        wait.for_server(lambda: self.agent.clusters()[0]["headroom"]["historical"] == 1, "each segment has two copies", poll=1)
        for historical in self.cluster.historicals:
            self.data.ingest("double", day=2)  # from the second time on it overshadows segments, as compaction does
            historical.terminate()
            wait.let_pass(18)  # longer than the holds
            historical.start().await_ready()
            self.data.await_whole()
        self.assertEqual(pages() - before, set())

    def test_each_kind_of_discovery_finds_the_historicals(self):
        cluster = self.cluster
        urls = {key: [node.url for node in nodes] for key, nodes in
                {"coordinators": cluster.masters, "brokers": cluster.brokers, "historicals": cluster.historicals}.items()}
        ways = {"static": urls, "dns": urls, "router": {"routers": [cluster.routers[0].url]},
                "coordinator": {"coordinators": urls["coordinators"]}}
        file = {"clusters": [{"name": way, "druid": {"discovery": way, **keys}} for way, keys in ways.items()]}
        agent = Agent(cluster.lab, json.dumps(file), name="discovering").start().await_ready()
        self.addCleanup(agent.kill)

        def up(shown):
            return sum(node["state"] == "up" for tier in shown["tiers"] if tier["tier"] == "historical" for node in tier["nodes"])

        wait.perhaps(lambda: all(up(shown) == len(cluster.historicals) for shown in agent.clusters()), 40)
        self.assertEqual({shown["name"]: up(shown) for shown in agent.clusters()}, dict.fromkeys(ways, len(cluster.historicals)))

    def test_status_and_audit_show_the_data(self):
        for command, where, expected in (("status", f"--url={self.agent.url}", "_default_tier"),
                                         ("audit", f"--config.file={self.agent.config_file}", "no unavailable segment")):
            shown = subprocess.run([self.agent.binary, command, where], capture_output=True, text=True).stdout
            self.assertIn(expected, shown)

    def test_each_panel_about_the_data_has_values(self):
        scraping = {"job_name": "druidwatch", "scrape_interval": "1s", "static_configs": [{"targets": [f"127.0.0.1:{self.agent.port}"]}]}
        prometheus = Prometheus(self.cluster.lab, configuration=json.dumps({"scrape_configs": [scraping]})).start().await_ready()
        self.addCleanup(prometheus.kill)
        queries = [one.expression for one in questions("tiers", dashboards()["tiers"]) if re.search("_segment|_data_", one.expression)]
        self.assertTrue(queries)
        for query in queries:
            prometheus.await_value(substituted(query, druid_cluster="lab"))

    def test_without_its_indexer_the_overlord_has_no_workers(self):
        self.cluster.indexers[0].terminate()
        self.agent.await_alert("DruidHaNoWorkers", 15, state="pending")


if __name__ == "__main__":
    unittest.main()
