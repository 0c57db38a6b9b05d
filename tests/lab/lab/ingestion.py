"""Lets a cluster of the lab read streams from Kafka."""
import time
from datetime import datetime
from typing import Any

from . import ask, kafka, wait

API = "/druid/indexer/v1/supervisor"
EXTENSIONS = "druid.extensions.loadList"
SLOWLY = {"max.partition.fetch.bytes": 1, "fetch.min.bytes": 1_000_000, "fetch.max.wait.ms": 2000}  # a consumer: one row in four seconds


class Ingestion:
    """The Kafka server of a `DruidCluster`, a producer that writes to the `topics`, and Druid's supervisors."""

    def __init__(self, cluster: Any, topics: list[str]) -> None:
        self.cluster, self.topics = cluster, topics
        self.kafka = kafka.Kafka(cluster.lab)
        self.producer = kafka.Producer(cluster.lab, self.kafka, topics)
        for process in cluster.masters + cluster.indexers:
            process.properties |= {EXTENSIONS: f'["{kafka.druid_extension(cluster.release)}"]',
                                   "druid.segment.handoff.pollDuration": "PT10S", "druid.worker.capacity": 2 * len(topics) + 2}

    def start(self) -> None:
        """Also repairs Kafka and the producer."""
        self.kafka.thaw().start().await_ready()
        self.producer.start().await_ready()

    def restore_speed(self) -> None:
        """Repairs each supervisor that reads `SLOWLY`."""
        for spec in ask.get(f"{self.cluster.leader('overlord').url}{API}?full", timeout=30).json:
            if SLOWLY.items() <= spec["spec"]["spec"]["ioConfig"]["consumerProperties"].items():
                self.read(spec["id"])

    def read(self, topic: str, consumer: dict[str, Any] | None = None, **more: Any) -> None:
        """Starts a supervisor, or replaces its spec. It takes the arguments of `spec`."""
        self.cluster.data.post(API, self.spec(topic, consumer, **more), "overlord")

    def spec(self, topic: str, consumer: dict[str, Any] | None = None, tuning: dict[str, Any] | None = None,
             schema: dict[str, Any] | None = None, **io_config: object) -> dict[str, Any]:
        """The supervisor's name and its data source are the name of the topic."""
        return {"type": "kafka", "spec": {
            "dataSchema": {"dataSource": topic, "timestampSpec": {"column": "time", "format": "millis"},
                           "dimensionsSpec": {"dimensions": ["id"]},
                           "granularitySpec": {"segmentGranularity": "five_minute", "rollup": False}, **(schema or {})},
            "tuningConfig": {"type": "kafka", **(tuning or {})},
            "ioConfig": {"topic": topic, "consumerProperties": {"bootstrap.servers": self.kafka.address, **(consumer or {})},
                         "inputFormat": {"type": "csv", "columns": ["time", "id"]}, "useEarliestOffset": True, **io_config}}}

    def tell(self, supervisor: str, verb: str, document: object = None) -> None:
        """`verb` is the end of Druid's path, such as suspend, resume or terminate."""
        self.cluster.data.post(f"{API}/{supervisor}/{verb}", document, "overlord")

    def status(self, supervisor: str) -> Any:
        return ask.get(f"{self.cluster.leader('overlord').url}{API}/{supervisor}/status", timeout=30).json["payload"]

    def tell_task(self, supervisor: str, verb: str) -> None:
        """Pauses or resumes the task that reads."""
        (task,) = self.status(supervisor)["activeTasks"]
        ask.post_nothing(f"{self.cluster.indexers[0].url}/druid/worker/v1/chat/{task['id']}/{verb}")

    def rows(self, topic: str) -> int | None:
        """What a query counts; None if it fails or hangs."""
        rows: int | None = self.cluster.data.rows(topic, "2020/2100")
        return rows

    def age_of_newest_row(self, topic: str) -> float:
        """In seconds. While the producer writes, that is the true lag."""
        query = {"queryType": "timeBoundary", "dataSource": topic, "bound": "maxTime", "context": {"useCache": False}}
        (answer,) = ask.post(self.cluster.brokers[-1].url + "/druid/v2", query, 30).json
        return time.time() - datetime.fromisoformat(answer["result"]["maxTime"]).timestamp()

    def await_rows(self, *topics: str) -> None:
        wait.for_server(lambda: all(map(self.rows, topics)), "a query counts rows of each stream", poll=1)
