"""The base of tests on a real Druid that demands logins and reads from Kafka. The agent has its default settings."""
import subprocess
import unittest
from typing import Any

from lab import logins, wait
from lab.cluster import DruidCluster
from lab.rolling_restart import load_rows
from lab.streams import SHORT_LOAD_REQUESTS

STREAM = "clicks"


class WithLogins(unittest.TestCase):
    """The tests share the cluster. Each test begins with the rights of the manual, and starts its own agent."""

    shape: dict[str, Any] = {}  # arguments of DruidCluster
    properties: dict[str, str] = {}  # of each process of Druid
    other_topics: list[str] = []
    task_duration = "PT1H"

    @classmethod
    def setUpClass(cls) -> None:
        cluster = DruidCluster(data=True, logins=True, topics=[STREAM, *cls.other_topics], session_timeout_ms=30_000, **cls.shape)
        del cluster.historicals[2:]
        for druid in cluster.druids:
            druid.properties |= {"druid.server.http.numThreads": None, **SHORT_LOAD_REQUESTS, **cls.properties}
        cls.cluster, cls.data, cls.ingestion = cls.enterClassContext(cluster), cluster.data, cluster.ingestion
        cls.ingestion.read(STREAM, taskDuration=cls.task_duration)
        load_rows(cluster)
        cls.ingestion.await_rows(STREAM)

    def setUp(self) -> None:
        self.cluster.logins.allow(*logins.OF_THE_MANUAL)

    def start_agent(self, **druid: object) -> None:
        storage = {"path": str(self.cluster.lab.folder(self._testMethodName))}
        self.agent = self.cluster.agent(self.cluster.druidwatch_config(cluster={"druid": druid}, storage=storage))
        self.addCleanup(self.agent.terminate)
        self.agent.start().await_ready()

    def start_supervisor(self, topic: str, **settings: Any) -> None:
        self.ingestion.read(topic, **settings)
        self.addCleanup(self.ingestion.tell, topic, "terminate")

    def view(self) -> Any:
        return self.agent.clusters()[0]

    def supervisors(self) -> dict[str, str]:
        return {one["id"]: one["state"] for one in self.view()["supervisors"]}

    def await_reading(self, name: str = STREAM) -> None:
        wait.until(lambda: self.supervisors().get(name) == "reading", 120, f"the agent knows that {name} is read", poll=1)

    def output_of(self, *arguments: str, status: int = 0) -> str:
        done = subprocess.run([self.agent.binary, *arguments], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout
