"""Checks the queries that `discover` suggests, and those of the manual, on a real Druid. Each test takes minutes."""
import re
import subprocess
import textwrap
import time
import unittest
from contextlib import suppress

from lab import ask, wait
from lab.agent import REPOSITORY
from lab.cluster import DruidCluster
from lab.data import API, ROWS
from lab.turns import in_background
from stage import Journal

STREAM = "clicks"
TOLD_SECONDS = 240
LOOKUP = {"names": {"version": "1", "lookupExtractorFactory": {"type": "map", "map": {"1": "one"}}}}
# Each of these holds a merge buffer of a Historical for 20 s.
SLEEPING_GROUP_BY = {"queryType": "groupBy", "dataSource": "orders", "intervals": ["2024/P1Y"], "granularity": "all", "dimensions": ["id"],
                     "filter": {"type": "javascript", "dimension": "id",
                                "function": "function(id) { if (id < 12) java.lang.Thread.sleep(2500); return true }"},
                     "context": {"useCache": False, "timeout": 22000}}


def queries_of_the_manual():
    """The lines of the list, as `discover` indents them."""
    block = re.search(r"```yaml\nqueries:\n(.*?)```", (REPOSITORY / "docs/queries.md").read_text(), re.DOTALL)[1]
    return textwrap.indent(block, " " * 6)


class NamedQueries(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, data=True, topics=[STREAM], session_timeout_ms=30_000)
        del cluster.historicals[2:]
        for druid in cluster.druids:
            druid.properties |= {"druid.javascript.enabled": "true", "druid.processing.numThreads": 4, "druid.server.http.numThreads": None,
                                 "druid.manager.lookups.period": 2000}
        cls.cluster = cls.enterClassContext(cluster)
        cluster.ingestion.read(STREAM)
        cluster.data.set_copies("orders", 1)
        cluster.data.ingest("orders")
        for lookups in ({}, {"__default": LOOKUP}):
            ask.post(cluster.leader().url + API + "lookups/config", lookups)
        cluster.ingestion.await_rows(STREAM)
        wait.for_server(lambda: cluster.data.rows("orders") == ROWS, "the orders are loaded", poll=1)
        cls.victim = max(cluster.historicals, key=lambda one: len(cluster.data.get(f"servers/{one.address}/segments")))
        cls.agent = cluster.agent(None)
        cls.suggested = cls.output_of("discover", cluster.routers[0].url).stdout
        for broker in cluster.brokers:
            sql = {"query": f"SELECT LOOKUP('1', 'names'), COUNT(*) FROM orders CROSS JOIN (SELECT COUNT(*) FROM {STREAM})"}
            wait.for_server(lambda broker=broker, sql=sql: ask.post(broker.url + "/druid/v2/sql", sql, 30).status == 200,
                            "the Broker has the tables and the lookup", poll=1)

    @classmethod
    def output_of(cls, *arguments):
        return subprocess.run([cls.agent.binary, *arguments], capture_output=True, text=True, check=False)

    def start_agent(self, further_queries=""):
        """With the file of `discover`, in which the suggestions are uncommented."""
        block = re.search(r"^#      queries:\n(?:#       .*\n)+", self.suggested, re.MULTILINE)[0]
        queries = re.sub(r"(?m)^#", "", block) + further_queries
        self.agent = self.cluster.agent(self.suggested.replace(block, queries))
        self.addCleanup(self.agent.terminate)
        self.agent.start().await_ready()
        self.journal = Journal(self.agent)
        wait.until(lambda: set(self.states().values()) == {"works"}, 90, "each query works", poll=1)

    def states(self):
        return {one["name"]: one["state"] for one in self.agent.clusters()[0]["named_queries"]}

    def await_alert(self, query):
        began = time.monotonic()
        alert = wait.until(lambda: self.journal.firing().get(f"cluster NamedQueryFails {query}"), TOLD_SECONDS, "the alert", poll=1)
        print(f"\nafter {time.monotonic() - began:.0f} s: {alert['description']}", flush=True)
        return alert

    def await_end(self):
        wait.until(lambda: not self.agent.alerts(alert="DruidHaNamedQueryFails", state="firing"), TOLD_SECONDS, "the alert ends", poll=1)

    def test_used_up_merge_buffers_name_the_historical(self):
        def hold_buffer(ended):
            while not ended.is_set():
                with suppress(OSError):
                    ask.post(self.victim.url + "/druid/v2", SLEEPING_GROUP_BY, 40)

        self.start_agent()
        with in_background(*[hold_buffer] * 4):
            self.assertEqual(self.await_alert("orders-groups")["nodes"], [self.victim.address])
        self.await_end()

    def test_a_missing_lookup_names_the_historical(self):
        self.start_agent(queries_of_the_manual())
        self.assertIn("names-are-looked-up", self.output_of("status", f"--url={self.agent.url}").stdout)
        self.addCleanup(lambda: self.victim.come_back().await_ready())
        self.victim.terminate().stray({"druid.lookup.lookupTier": "other"})
        alert = self.await_alert("names-are-looked-up")
        self.assertEqual(alert["nodes"], [self.victim.address])
        self.assertIn("names", alert["description"])

    def test_a_stream_gets_an_entry_of_data_sources_and_no_query_of_freshness(self):
        self.assertRegex(self.suggested, rf'(?m)^#      data_sources:\n#        - {{name: "{STREAM}"')
        self.assertRegex(self.suggested, r'(?m)^#        - {name: "orders", max_age: 26h}')
        self.assertNotIn("is-fresh", self.suggested)

    def test_check_tells_a_mistake_from_a_fault(self):
        def check(sql):
            druid = {"queries": [{"name": "mine", "sql": sql, "expect": True, "severity": "critical"}]}
            file = self.cluster.root / "check.yml"
            file.write_text(self.cluster.druidwatch_config(cluster={"druid": druid}))
            return self.output_of("check", f"--config.file={file}")

        self.assertNotIn("mine", check("SELECT COUNT(*) > 0 FROM orders").stdout)
        wrong, mistaken = check("SELECT COUNT(*) = 0 FROM orders"), check("SELECT nope FROM orders")
        self.assertEqual(wrong.returncode, 2, wrong.stdout)
        self.assertIn("the answer is false", wrong.stdout)
        self.assertEqual(mistaken.returncode, 1, mistaken.stdout)
        self.assertIn("Column 'nope' not found", mistaken.stdout)


if __name__ == "__main__":
    unittest.main()
