"""`druidwatch report`, its API and its counter. Druid's processes are stand-ins."""
import json
import shutil
import subprocess
import time
import unittest

from lab import ask, wait
from lab.agent import REPOSITORY, Agent
from lab.openapi import Description
from lab.place import Lab
from lab.standin_druid import StandInDruid


class Report(unittest.TestCase):
    def setUp(self):
        lab = self.enterContext(Lab())
        shutil.copy(REPOSITORY / "tests/fixtures/history/format-1.db", lab.folder("history") / "druidwatch.db")
        self.druid = StandInDruid(lab, brokers=2).start().await_ready()
        self.began = time.time()
        self.agent = Agent(lab, json.dumps({
            "clusters": [{"name": "eu_1", "druid": {"brokers": self.druid.brokers}}],
            "alerting": {"overrides": [{"alert": "DruidHaNoneServing", "hold": "1s"}]},
            "storage": {"path": str(lab.folder("history")), "retention": "3650d"}})).start().await_ready()

    def report(self, *words, status=0):
        done = subprocess.run([self.agent.binary, "report", f"--url={self.agent.url}", *words], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def await_queries(self, state):
        wait.until(lambda: self.agent.clusters()[0]["parts"]["queries"] == state, 60, f"queries are {state}")

    def test_an_outage_has_one_duration_everywhere_and_outlives_the_agent(self):
        self.await_queries("proved")
        self.druid.kill()
        self.agent.await_alert("DruidHaNoneServing", 30)
        self.druid.start().await_ready()
        self.await_queries("proved")
        series = 'druid_ha_part_seconds_total{druid_cluster="eu_1",part="queries",state="broken"} '
        counted = float(self.agent.metrics().partition(series)[2].split()[0])
        self.agent.restart().await_ready()

        report = json.loads(self.report("--format=json", "--cluster.name=eu_1"))
        queries, (incident,) = report["clusters"][0]["parts"]["queries"], report["incidents"]
        self.assertGreater(counted, 0.5)
        self.assertAlmostEqual(queries["broken_seconds"], counted, delta=1.1)  # a snapshot may be a second late
        self.assertAlmostEqual(incident["impact"][0]["broken_seconds"], queries["broken_seconds"], delta=0.01)
        self.assertAlmostEqual(sum(value for key, value in queries.items() if key.endswith("_seconds")), 30 * 86_400, delta=0.01)
        self.assertEqual(sorted(incident["nodes"]), sorted(url.removeprefix("http://") for url in self.druid.brokers))
        self.assertRegex(self.report(), incident["id"] + ".* critical +queries +No Broker serves")
        self.assertRegex(self.report("--objective=99.9"), r"Queries: no verdict, because too little is known\. .* against 99\.9 %")
        self.assertIn("Queries: missed. ", self.report("--objective=99.9", f"--from={incident['began']}"))
        self.assertIn("write a percentage", self.report("--objective=0.999", status=2))
        self.assertRegex(self.report(incident["id"], "--format=markdown"),
                         r"(?s)^# Incident eu\\_1-.*\| Broken: queries.*DruidHaNoneServing \(broker\) fires.*Proved to work: queries")
        for path in ("availability?cluster=eu_1&details=true", "incidents", "incidents?brief=true", f"incidents/{incident['id']}"):
            Description(self.agent.url).check(f"/api/v1/{path}")

    def test_the_time_of_an_older_release_is_unrecorded_and_a_bad_period_is_refused(self):
        report = json.loads(self.report("--format=json", "--from=2026-01-01T00:00:00Z"))
        self.assertTrue(report["failovers"])
        for cluster in report["clusters"]:
            self.assertLess(cluster["parts"]["queries"]["proved_seconds"], time.time() - self.began)
        self.assertIn("`from` is in the future", self.report("--from=2200-01-01T00:00:00Z", status=1))
        self.assertIn("no cluster is called us", self.report("--cluster.name=us", status=1))
        self.assertIn("has no incident", self.report("eu_1-20260101T000000Z", status=1))
        for query, error in (("to=yesterday", "is not a time"), ("from=2026-02-01T00:00:00Z&to=2026-01-01T00:00:00Z", "must be before")):
            for path in ("availability", "incidents"):
                answer = ask.get(f"{self.agent.url}/api/v1/{path}?{query}")
                self.assertEqual((answer.status, error in answer.json["error"]), (400, True))


if __name__ == "__main__":
    unittest.main()
