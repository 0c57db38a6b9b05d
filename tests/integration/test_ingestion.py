"""Stops the ingestion of a real Druid with real Kafka in many ways. The agent has its default settings, so each test takes minutes."""
import os
import subprocess
import time
import unittest

from lab import kafka
from lab.ingestion import EXTENSIONS, SLOWLY
from stage import DruidCluster, Journal, ask, wait

TOLD_WITHIN = 240  # seconds
STOPPED = "DruidHaIngestionStopped"
LONGER_THAN_A_STOP = 230  # seconds


class Ingestion(unittest.TestCase):
    """The file names `clicks`, whose tasks end every minute. The tasks of `views` run for an hour."""

    @classmethod
    def setUpClass(cls):
        cluster = DruidCluster(zookeepers=1, standbys=0, brokers=1, router=False, data=True, session_timeout_ms=30_000,
                               topics=["clicks", "views", "slow", "deleted", "ahead"])
        cls.cluster = cls.enterClassContext(cluster)
        cls.ingestion = cluster.ingestion
        cls.ingestion.read("clicks", taskDuration="PT60S")
        cls.ingestion.read("views")
        cls.ingestion.await_rows("clicks", "views")
        file = cluster.druidwatch_config(cluster={"druid": {"data_sources": ["clicks"]}},
                                         storage={"path": str(cluster.lab.folder("history"))})
        cls.agent = cluster.agent(file).start().await_ready()

    @classmethod
    def tearDownClass(cls):
        if folder := os.environ.get("DRUIDWATCH_RECORDINGS"):
            wait.let_pass(12)  # the agent writes every 10 s
            subprocess.run([cls.agent.binary, "record", f"--url={cls.agent.url}", "--from=2h", "--anonymous",
                            f"--out={folder}/druid-ingestion.recording"], check=True)

    def setUp(self):
        self.await_reading("clicks", "views")

    def run_command(self, *arguments):
        return subprocess.run([self.agent.binary, *arguments], capture_output=True, text=True)

    def states(self):
        return {one["id"]: one["state"] for one in self.agent.clusters()[0]["supervisors"]}

    def await_reading(self, *streams):
        wait.for_server(lambda: all(self.states().get(name) == "reading" for name in streams), f"{streams} are read", poll=1)

    def start(self, topic, *consumer, **io_config):
        self.ingestion.read(topic, *consumer, **io_config)
        self.addCleanup(lambda: ask.post_nothing(f"{self.cluster.leader('overlord').url}/druid/indexer/v1/supervisor/{topic}/terminate"))

    def await_stop(self, since, supervisor, cause, severity="warning"):
        alert = self.agent.await_alert(STOPPED, since + TOLD_WITHIN - time.monotonic(), node=supervisor, severity=severity)
        print(f"\nwithin {time.monotonic() - since:.0f} s: {alert['description']}", flush=True)
        self.assertIn(cause, alert["description"])

    def about_ingestion(self, journal):
        return [alert["description"] for alert in journal.fired.values() if alert["alert"] in (STOPPED, "DruidHaSupervisorLost")]

    def test_streams_that_are_idle_slow_or_suspended_and_a_failover_raise_nothing(self):
        for topic, settings in {"idle": {}, "transactions": {"transactions": 3}}.items():
            self.addCleanup(kafka.Producer(self.cluster.lab, self.ingestion.kafka, [topic], topic, seconds=10, **settings).start().kill)
        self.start("transactions")
        self.start("idle", idleConfig={"enabled": True, "inactiveAfterMillis": 30_000}, taskDuration="PT60S")
        self.start("slow", SLOWLY)
        self.await_reading("transactions", "idle", "slow")
        self.ingestion.tell("views", "suspend")
        self.addCleanup(self.ingestion.tell, "views", "resume")
        journal = Journal(self.agent)
        journal.watch(90)
        drill = self.enterContext(subprocess.Popen([self.agent.binary, "drill", f"--url={self.agent.url}", "--timeout=4m"],
                                                   stdout=subprocess.PIPE, text=True))
        journal.watch(2)
        self.cluster.leader("overlord").kill().start().await_ready()
        journal.watch(LONGER_THAN_A_STOP)

        self.assertEqual(self.about_ingestion(journal), [])
        self.assertEqual(self.ingestion.status("transactions")["aggregateLag"], 3 * kafka.PARTITIONS)
        self.assertEqual(self.ingestion.status("idle")["state"], "IDLE")
        self.assertEqual(self.states(), {"views": "suspended"} | dict.fromkeys(("clicks", "transactions", "idle", "slow"), "reading"))
        print(report := drill.communicate()[0], flush=True)
        self.assertIn("lab slow: no stall was seen", report)

    def test_each_stream_tells_its_own_fault(self):
        self.start("deleted")
        self.start("ahead")
        self.await_reading("deleted", "ahead")
        self.ingestion.tell("deleted", "suspend")
        wait.for_server(lambda: (status := self.ingestion.status("deleted"))["state"] == "SUSPENDED" and not status["publishingTasks"]
                        and self.cluster.data.get("loadstatus").get("deleted") == 100, "its rows are published", poll=2)
        self.ingestion.kafka.delete_rows("deleted")

        began = time.monotonic()
        self.ingestion.tell("deleted", "resume")
        self.start("broken", {"security.protocol": "nonsense"})
        self.ingestion.tell_task("views", "pause")
        self.addCleanup(self.ingestion.tell_task, "views", "resume")
        self.ingestion.tell("ahead", "resetOffsets",
                            {"type": "kafka", "partitions": {"type": "end", "stream": "ahead", "partitionOffsetMap": {"0": 10**6}}})
        self.await_stop(began, "broken", "Invalid value nonsense")
        self.await_stop(began, "deleted", "is no longer available")
        self.await_stop(began, "views", "may be paused")
        self.await_stop(began + 30, "ahead", "(partition 0) has stopped: the position is after the end")  # the reset moves it once
        self.assertEqual(self.states()["clicks"], "reading")
        print(self.run_command("status", f"--url={self.agent.url}").stdout, flush=True)

    def lose_kafka(self, how):
        began = time.monotonic()
        how()
        self.addCleanup(self.ingestion.start)
        self.await_stop(began, "clicks", "the stream does not answer", "critical")
        self.await_stop(began, "views", "the stream does not answer")
        check = self.run_command("check", f"--config.file={self.agent.config_file}")
        self.assertEqual(check.returncode, 2, check.stdout)
        self.assertIn("Ingestion of clicks", check.stdout)

    def test_kafka_is_frozen(self):
        self.lose_kafka(self.ingestion.kafka.freeze)

    def test_kafka_is_killed(self):
        self.lose_kafka(self.ingestion.kafka.kill)

    def test_the_worker_is_disabled(self):
        url = self.cluster.indexers[0].url + "/druid/worker/v1/"
        ask.post_nothing(url + "disable")
        self.addCleanup(ask.post_nothing, url + "enable")
        # The supervisor shows no start time for a task that the worker has just taken. So only the worker's list counts.
        wait.for_server(lambda: not any("_clicks_" in task for task in ask.get(url + "tasks").json), "the task ends", poll=1)
        self.await_stop(time.monotonic(), "clicks", "no worker takes the task", "critical")
        self.agent.await_alert("DruidHaNoWorkersEnabled", 1, severity="warning")
        self.assertEqual(self.states()["views"], "reading")

    def test_the_worker_is_frozen(self):
        began = time.monotonic()
        indexer = self.cluster.indexers[0].freeze()
        self.addCleanup(lambda: indexer.kill().start().await_ready())
        self.await_stop(began, "clicks", "the Overlord has no worker", "critical")
        self.assertEqual(self.agent.alerts(alert=STOPPED, node="clicks")[0]["probable_cause"], "overlord NoWorkers")

    def test_without_the_database_only_the_cause_pages(self):
        journal = Journal(self.agent)
        database = self.cluster.replication.first.freeze()
        self.addCleanup(database.thaw)
        journal.watch(LONGER_THAN_A_STOP)
        self.assertEqual(self.agent.clusters()[0]["parts"]["ingestion"], "unknown")
        database.thaw()
        journal.watch(90)
        self.assertEqual(self.about_ingestion(journal), [])
        self.assertEqual([alert["alert"] for alert in journal.fired.values()
                          if alert["severity"] == "critical" and not alert["probable_cause"]], ["DruidHaNoPrimary"])

    def test_a_new_leader_without_the_extension_loses_the_supervisors(self):
        self.start("slow")
        self.await_reading("slow")
        leader, (standby,) = self.cluster.leader("overlord"), self.cluster.standbys("overlord")
        standby.stray({EXTENSIONS: "[]"})
        self.addCleanup(self.cluster.repair)
        self.cluster.await_settled()
        self.ingestion.tell("slow", "terminate")
        leader.terminate()
        for name in ("clicks", "views"):
            print(self.agent.await_alert("DruidHaSupervisorLost", TOLD_WITHIN, node=name, severity="critical")["description"], flush=True)
        self.assertEqual(self.states(), {"clicks": "lost", "views": "lost"})


if __name__ == "__main__":
    unittest.main()
