"""What the dashboards show while something is wrong or unknown. Programs play stories of clusters, and a real Prometheus scrapes them
and evaluates the queries."""
import sys
import unittest
from pathlib import Path

from lab.prometheus import Prometheus
from stage import Lab, ask

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "browser"))

from chromium import PageServer  # noqa: E402
from reading import panels, substituted  # noqa: E402
from tiles import WORDS, Tiles  # noqa: E402

CLUSTER = "production"
LATER = 110  # seconds after the start of a story: by then its alerts fire
STORIES = {"healthy": LATER, "two-leaders": LATER, "quorum-lost": LATER, "silent-zookeeper": LATER, "silent-broker": LATER,
           "unreachable": LATER, "stopped-stream": LATER, "lagging-stream": LATER, "starting": 0}
NOBODY = "nobody"  # a job without targets
GONE = "gone"  # a job whose agent has ended
UNKNOWN = ("unknown", "purple")


def configuration(ports):
    jobs = "".join(f"  - {{job_name: {job}, static_configs: [{{targets: ['127.0.0.1:{port}']}}]}}\n" for job, port in ports.items())
    return "global: {scrape_interval: 1s, evaluation_interval: 1s}\nscrape_configs:\n" + jobs


class InTrouble(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        lab = Lab()
        cls.addClassCleanup(lab.remove)
        cls.pages = {story: PageServer(story, seconds) for story, seconds in STORIES.items()}
        cls.pages[GONE] = PageServer("healthy", LATER)
        for page in cls.pages.values():
            cls.addClassCleanup(page.stop)
        ports = {job: page.url.rstrip("/").rpartition(":")[2] for job, page in cls.pages.items()}
        ports["prometheus"] = lab.port("prometheus")  # Prometheus itself, which no dashboard may show
        cls.prometheus = Prometheus(lab, configuration=configuration(ports)).start().await_ready()
        cls.seen = Tiles(cls.prometheus)
        cls.documents = cls.seen.documents
        cls.prometheus.await_value(f"count(count_over_time(druidwatch_build_info[1m]) >= 3) == {len(cls.pages)}")
        cls.pages[GONE].stop()
        cls.prometheus.await_value(f'up{{job="{GONE}"}} == 0')

    def tiles(self, dashboard, title, job):
        return self.seen.all(dashboard, title, job, CLUSTER)

    def one(self, title, job, dashboard="overview"):
        return self.seen.one(dashboard, title, job, CLUSTER)

    def test_the_first_panel_says_what_the_page_says(self):
        for story in STORIES:
            with self.subTest(story):
                (cluster,) = [one for one in ask.get(self.pages[story].url + "api/v1/clusters").json["clusters"] if one["name"] == CLUSTER]
                self.assertEqual(self.one("Is it healthy?", story)[0], WORDS[cluster["stands"]])

    def test_a_zookeeper_that_is_silent_is_not_well(self):
        story = "silent-zookeeper"
        self.assertEqual(self.one("Is it healthy?", story), ("no", "red"))
        self.assertEqual(self.one("Can it lose another node?", story), UNKNOWN)
        self.assertEqual(self.tiles("overview", "Spare nodes", story)["zookeeper"], UNKNOWN)
        self.assertEqual(self.one("Critical alerts", story)[1], "red")
        for title in ("Failures it survives", "Leaders", "Voters that serve"):
            self.assertEqual(self.one(title, story, "zookeeper"), UNKNOWN, title)

    def test_a_tier_that_is_unknown_is_shown_as_that(self):
        story = "silent-broker"
        self.assertEqual(self.one("Critical alerts", story), ("0", "green"))
        self.assertEqual(self.one("Is it healthy?", story), UNKNOWN)
        survives = self.tiles("overview", "Spare nodes", story)
        self.assertEqual({tier for tier, said in survives.items() if said == UNKNOWN}, {"broker"})
        self.assertEqual(set(survives), {"zookeeper", "metadata", "coordinator", "overlord", "broker", "balancer"})

    def test_a_leader_that_is_unknown_is_shown_as_that(self):
        for title in ("Leaders", "Would take over"):
            self.assertEqual(self.tiles("tiers", title, "unreachable"), {"coordinator": UNKNOWN, "overlord": UNKNOWN}, title)

    def test_each_supervisor_is_shown_with_its_state(self):
        self.assertEqual(self.tiles("ingestion", "Supervisors", "stopped-stream"),
                         {"clicks": ("reading", "green"), "orders": ("stopped", "red"), "views": ("suspended", "blue")})
        (panel,) = [panel for panel in panels(self.documents["ingestion"]) if panel["title"] == "Time since the last progress"]
        question = substituted(panel["targets"][0]["expr"], job="stopped-stream", druid_cluster=CLUSTER)
        seconds = {labels["supervisor"]: value for labels, value in self.prometheus.query(question)}
        self.assertGreater(seconds["orders"], seconds["clicks"] + 180)

    def test_a_stopped_stream_counts_as_a_data_source_without_fresh_rows(self):
        self.assertEqual(self.one("Data sources without fresh rows", "stopped-stream", "ingestion"), ("1", "red"))

    def test_a_lag_and_free_slots_are_shown(self):
        self.assertGreater(float(self.one("Largest lag", "lagging-stream", "ingestion")[0]), 20)
        self.assertEqual(self.one("Free slots", "lagging-stream", "ingestion")[0], "3")

    def test_nothing_is_well_where_no_agent_tells(self):
        for name, document in self.documents.items():
            for panel in panels(document):
                if panel["type"] == "stat":
                    with self.subTest(f"{name}: {panel['title']}"):
                        self.assertEqual(self.one(panel["title"], NOBODY, name), UNKNOWN)

    def test_the_table_of_what_is_wrong_names_a_cluster_without_agent(self):
        (panel,) = [panel for panel in panels(self.documents["overview"]) if panel["title"] == "What is violated or unknown"]
        question = substituted(panel["targets"][0]["expr"], job=NOBODY, druid_cluster=CLUSTER)
        self.assertEqual(self.prometheus.query(question), [({"tier": "agent", "invariant": "ClusterUnwatched", "runbook": "agent"}, 2)])

    def test_the_table_of_what_is_wrong_has_a_row_if_all_invariants_hold(self):
        (panel,) = [panel for panel in panels(self.documents["overview"]) if panel["title"] == "What is violated or unknown"]
        question = substituted(panel["targets"][0]["expr"], job="healthy", druid_cluster=CLUSTER)
        self.assertEqual(self.prometheus.query(question), [({}, 0)])

    def test_the_agents_are_those_that_are_there_and_those_that_are_gone_and_nobody_else(self):
        up = self.tiles("agent", "Answers scrapes", ".+")
        address = {job: page.url.removeprefix("http://").rstrip("/") for job, page in self.pages.items()}
        self.assertEqual(up, {address[job]: ("down", "red") if job == GONE else ("up", "green") for job in address})
        self.assertEqual(set(self.tiles("agent", "Started", ".+")), set(address.values()) - {address[GONE]})


if __name__ == "__main__":
    unittest.main()
