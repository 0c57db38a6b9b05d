"""Makes the data of a real Druid late in many ways, beside harmless work that looks alike. The agent has the plain file of `discover`.
Each test takes minutes."""
import subprocess
import time
import unittest

from lab import ask, kafka, wait
from lab.agent import Agent, default_binary
from lab.cluster import DruidCluster
from lab.data import index_task
from lab.ingestion import SLOWLY
from stage import Journal

TOLD_SECONDS = 360
ALL_CLEAR_SECONDS = 240
TASKS = "/druid/indexer/v1/task"


class Discovered(unittest.TestCase):
    def start_cluster(self, **shape):
        self.cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=1, router=False, data=True, session_timeout_ms=30_000,
                                    **shape)
        del self.cluster.historicals[2:]
        self.cluster.indexers[0].heap = "1g"
        self.data, self.ingestion = self.cluster.data, self.cluster.ingestion
        return self.cluster

    def watch(self, name="druidwatch"):
        found = subprocess.run([default_binary(), "discover", self.cluster.masters[0].url], capture_output=True, text=True, check=True)
        self.agent = Agent(self.cluster.lab, found.stdout, name=name).start().await_ready()
        self.journal = Journal(self.agent, lambda alert: (alert["alert"].removeprefix("DruidHa"), alert.get("node") or ""))

    def told(self):
        """The descriptions of all alerts about ingestion that have fired, by name and node. The cluster lacks spares on purpose."""
        self.journal.firing()
        return {key: alert["description"] for key, alert in self.journal.fired.items()
                if alert["tier"] in ("overlord", "ingestion") and key[0] != "NoStandby"}

    def await_told(self, key, since, seconds=TOLD_SECONDS):
        wait.until(lambda: key in self.told(), since + seconds - time.monotonic(), f"{key} is told", poll=1)
        print(f"\nafter {time.monotonic() - since:.0f} s: {self.told()[key]}", flush=True)
        return self.told()[key]

    def print_status(self):
        print(subprocess.run([self.agent.binary, "status", f"--url={self.agent.url}"], capture_output=True, text=True).stdout, flush=True)

    def data_source(self, name):
        return next(one for one in self.agent.clusters()[0]["data_sources"] if one["name"] == name)


class Streams(Discovered):
    def produce(self, topic, **settings):
        kafka.Producer(self.cluster.lab, self.ingestion.kafka, [topic], f"producer-{topic}", **settings).restart()

    def test_rows_that_are_not_kept_and_lag(self):
        cluster = self.start_cluster(topics=["slow", "hourly", "filtered"])
        cluster.indexers[0].properties["druid.worker.capacity"] = 10
        self.enterContext(cluster)
        for topic in ("unparseable", "too_late", "mostly_good"):
            self.produce(topic)
            self.ingestion.read(topic, lateMessageRejectionPeriod="PT1H")
        self.produce("idle", seconds=10)
        self.ingestion.read("idle")
        self.ingestion.read("hourly", schema={"granularitySpec": {"segmentGranularity": "hour", "queryGranularity": "hour"}})
        self.ingestion.read("filtered", schema={"transformSpec": {"filter": {"type": "like", "dimension": "id", "pattern": "%00"}}})
        self.ingestion.read("slow")
        self.ingestion.await_rows("unparseable", "too_late", "mostly_good", "slow")
        self.watch()
        wait.let_pass(60)  # a new spec ends only the tasks that the supervisor has already seen
        self.ingestion.read("slow", SLOWLY)
        wait.let_pass(240)

        began = time.monotonic()
        self.produce("unparseable", unparseable_percent=100)
        self.produce("too_late", age_seconds=7200)
        self.produce("mostly_good", unparseable_percent=33)
        self.assertIn("unparseable", self.await_told(("RowsNotKept", "unparseable"), began))
        self.assertIn("thrown away", self.await_told(("RowsNotKept", "too_late"), began))
        self.print_status()

        def lag_is_right_until_15_minutes():
            true, shown = self.ingestion.age_of_newest_row("slow"), self.data_source("slow")["lag_seconds"]
            print(f"true lag {true:.0f} s, shown {shown}", flush=True)
            self.assertAlmostEqual(shown, true, delta=max(30, true / 5))
            return self.told() and true > 900
        wait.until(lag_is_right_until_15_minutes, 1500, "the stream is 15 minutes late", poll=45)
        self.assertIn("slow", self.await_told(("DataLate", "slow"), time.monotonic(), 1))
        self.assertEqual(set(self.told()), {("RowsNotKept", "unparseable"), ("RowsNotKept", "too_late"), ("DataLate", "slow")})

        # A new agent beside a stream that is far behind, and catches up: 3 rows a second, of which 1 is new.
        for topic in ("unparseable", "too_late"):
            self.ingestion.tell(topic, "terminate")
        self.ingestion.read("slow", SLOWLY | {"fetch.max.wait.ms": 150})
        self.agent.terminate()
        self.watch("new-agent")
        self.assertFalse(wait.perhaps(self.told, 300, poll=1))
        self.print_status()


class Tasks(Discovered):
    SLOTS, QUEUE = 4, 12

    def setUp(self):
        cluster = self.start_cluster()
        cluster.indexers[0].properties["druid.worker.capacity"] = self.SLOTS
        cluster.masters[0].properties["druid.indexer.queue.maxSize"] = self.QUEUE
        self.enterContext(cluster)
        for name in ("orders", "visits"):
            self.data.ingest(name)
            wait.for_server(lambda: self.data.rows(name), f"{name} has rows", poll=1)
        self.watch()

    def assert_told_until_canceled(self, began, *words):
        description = self.await_told(("TasksNotStarted", ""), began)
        self.print_status()
        self.assertTrue(any(word in description for word in words), description)
        for name in ("orders", "visits"):
            self.data.cancel_tasks(name)
        self.agent.await_quiet(ALL_CLEAR_SECONDS, alert="DruidHaTasksNotStarted")
        self.assertEqual(set(self.told()), {("TasksNotStarted", "")})

    def test_harmless_work(self):
        """Two long backfills, a task that waits behind each, canceled tasks, and a user's bad files."""
        bad_file = self.cluster.root / "rows.csv.gz"
        bad_file.write_text("not compressed")
        for name in ("orders", "visits"):
            self.data.read_slowly(name, 400)
            self.data.ingest_after_lock(name)
        for day in range(2, 8):
            for name in ("orders", "visits"):
                task = self.data.read_slowly(name, 15, day)  # an Indexer keeps its slot until the source ends
                wait.let_pass(5)
                ask.post_nothing(f"{self.cluster.leader().url}{TASKS}/{task}/shutdown")
            self.data.start_task("mistaken", {"inputSource": {"type": "local", "files": [str(bad_file)]}})
            self.assertFalse(wait.perhaps(self.told, 30, poll=1))
        self.print_status()
        wait.until(lambda: self.told() or len(self.data.ended_tasks("visits", "SUCCESS")) == 3, 400, "the tasks succeed", poll=1)
        self.assertEqual(self.told(), {})
        wait.until(lambda: self.data_source("visits").get("last_arrival_at"), 60, "the last arrival is known", poll=1)

    def test_stuck_lock(self):
        stuck = self.data.read_slowly("orders", None)
        self.data.ingest_after_lock("orders")
        self.assert_told_until_canceled(time.monotonic(), stuck)

    def test_hogged_slots(self):
        stuck = [self.data.read_slowly("orders", None, day) for day in range(1, self.SLOTS + 1)]
        self.data.ingest("visits")
        self.assert_told_until_canceled(time.monotonic(), *stuck)

    def test_full_queue(self):
        task = index_task("orders", {"inputSource": self.data.row_source.input_source(600)}, intervals=["2024-01-01/P1D"])
        wait.for_server(lambda: ask.post(self.cluster.leader().url + TASKS, task, 30).status != 200, "Druid refuses a task")
        self.assert_told_until_canceled(time.monotonic(), "druid.indexer.queue.maxSize")


if __name__ == "__main__":
    unittest.main()
