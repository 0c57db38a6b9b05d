"""Every query of every dashboard must return data. A real Prometheus scrapes a real agent for this, during failovers of a real cluster."""
import math
import sys
import time
import unittest
from pathlib import Path

from stage import Agent, Alertmanager, DruidCluster, FAULTS, Unavailable, wait
from lab.prometheus import Prometheus

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dashboards"))

from reading import dashboards, panels, questions, substituted  # noqa: E402

SCRAPE_SECONDS = 1
CLUSTER = "production"

# Metrics that this cluster does not have, and why.
NOT_HERE = {
    "druid_ha_metadata_group_": "groups are MySQL's and MariaDB's",
    "druid_ha_replication_lag_transactions": "PostgreSQL counts bytes",
    "_certificate_expiry_": "it has no TLS",
    **dict.fromkeys(("druid_ha_segments_loaded", "druid_ha_segments_unavailable", "druid_ha_segment_copies", "druid_ha_data_headroom",
                     "druid_ha_data_incomplete"),
                    "it has no segments; test_druid_data.py asks these"),
    "druid_ha_query_seconds": "it has no segments; test_slow_and_hidden.py and dashboards/test_panels.py ask it",
    **dict.fromkeys(("druid_ha_supervisor_", "druid_ha_ingestion_", "druid_ha_data_source_"),
                    "it has no data source; test_dashboards_in_trouble.py and dashboards/test_panels.py ask these"),
    **dict.fromkeys(("druid_ha_worker_state", "druid_ha_worker_slots", "druid_ha_task_slots_free"),
                    "it has no worker; test_dashboards_in_trouble.py and dashboards/test_panels.py ask these"),
}


def configuration(scraped):
    return f"""\
global: {{scrape_interval: {SCRAPE_SECONDS}s, evaluation_interval: {SCRAPE_SECONDS}s}}
scrape_configs:
  - job_name: druidwatch
    static_configs: [{{targets: ["127.0.0.1:{scraped.port}"]}}]
"""


class Dashboards(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        try:
            cls.cluster = DruidCluster(historical=True, name=CLUSTER)
            cls.cluster.start().await_ready()
        except Unavailable as reason:
            raise unittest.SkipTest(f"real Druid can't be had: {reason}")
        cls.addClassCleanup(cls.cluster.down)
        lab = cls.cluster.lab
        cls.alertmanager = Alertmanager(lab).start().await_ready()
        cls.agent = Agent(lab, cls.cluster.druidwatch_config(
            [cls.alertmanager.url, "http://127.0.0.1:1"],  # the second one does not exist
            storage={"path": str(lab.folder("storage-of-druidwatch"))},
            cluster={"druid": {"queries": [{"name": "two", "sql": "SELECT 1 + 1", "interval": "10s"}]}},
            alerting={"peers": ["http://127.0.0.1:1"]},  # this one does not exist either
            **{"global": {"poll": {"properties": "5s", "duties": "3s", "router_slow": "2s"}}}),
            ["--web.external-url=http://watch1:19105"]).start().await_ready()
        cls.prometheus = Prometheus(lab, configuration=configuration(cls.agent)).start().await_ready()
        cls.live_through_it()
        cls.ended = time.time()

    @classmethod
    def live_through_it(cls):
        """Makes events for the dashboards: a Coordinator, the metadata store's primary and a ZooKeeper member are lost, one after the
        other."""
        told = cls.prometheus.await_value
        told("min(druid_ha_watch_complete) == 1")
        told('druid_ha_standbys{tier="metadata"} == 1')
        cls.await_first_panel(stands=True)
        cls.began = time.time()
        cls.let_a_commit_wait()
        FAULTS["leader"](cls.cluster)
        told('max(druid_ha_leader_changes_total{tier=~"coordinator|overlord"}) >= 1')  # the roles may have different leaders
        told('druid_ha_changes_total{kind="process"} >= 1')
        cls.fail_over_the_metadata_store()
        FAULTS["zookeeper"](cls.cluster)
        told("druid_ha_zookeeper_quorum_serving == 2")
        told('sum(druid_ha_alerts{state="firing", severity="warning"}) >= 3')

    @classmethod
    def await_first_panel(cls, stands):
        """Waits until the first panel of the overview and the agent's page both say whether the cluster stands, and are right."""
        first = next(panels(dashboards()["overview"]))["targets"][0]["expr"]

        def agree():
            said = cls.prometheus.query(substituted(first, druid_cluster=CLUSTER))
            return cls.agent.clusters()[0]["stands"] is stands and [value for _, value in said] == [int(stands)]
        wait.for_server(agree, f"page and dashboard say {'that' if stands else 'no longer that'} the cluster stands")

    @classmethod
    def let_a_commit_wait(cls):
        """Makes one commit wait for a synchronous standby that is cut off. Other commits do not wait."""
        replication = cls.cluster.replication
        first, (standby,) = replication.first, replication.standbys
        first.alter(synchronous_commit="local", synchronous_standby_names="*")
        replication.paths[standby.name].cut()
        waiting = first.session("waits", "SET synchronous_commit = on; CREATE TABLE waits ()").start()
        cls.prometheus.await_value("druid_ha_synchronous_commits_longest_wait_seconds > 0")
        replication.paths[standby.name].heal()
        wait.for_server(lambda: not waiting.running, "the commit is through")
        cls.prometheus.await_value('druid_ha_replication_streaming == 1')
        replication.await_streaming()

    @classmethod
    def fail_over_the_metadata_store(cls):
        (standby,) = cls.cluster.replication.standbys
        FAULTS["primary"](cls.cluster)
        cls.prometheus.await_value('druid_ha_alerts{state="firing", severity="critical"} > 0')
        cls.await_first_panel(stands=False)
        standby.promote()
        cls.cluster.endpoint.point_at(standby)
        cls.prometheus.await_value('druid_ha_leader_changes_total{tier="metadata"} >= 1')

    def seconds(self):
        return round(self.ended - self.began)

    def brings_data(self, question):
        """Whether the query returned a number at any time. Panels that show only the present are asked for the whole time, too."""
        expression = substituted(question.expression, druid_cluster=CLUSTER, __interval=f"{SCRAPE_SECONDS}s",
                                 __rate_interval=f"{4 * SCRAPE_SECONDS}s", __range=f"{self.seconds()}s")
        series = self.prometheus.query_range(expression, self.began, self.ended, SCRAPE_SECONDS)
        return any(not math.isnan(value) for _, points in series for _, value in points)

    def test_every_query_of_every_panel_brings_data(self):
        empty = []
        for name, dashboard in dashboards().items():
            for question in questions(name, dashboard):
                excused = any(part in question.expression for part in NOT_HERE)
                if not self.brings_data(question) and not excused:
                    empty.append(str(question))
        self.assertFalse(empty, f"{len(empty)} queries bring nothing")


if __name__ == "__main__":
    unittest.main()
