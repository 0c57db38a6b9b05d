"""Stops new data on its way through a real Druid, while another stream hands segments over every minute. Each test takes minutes."""
import time
import unittest
from typing import Any

from lab import wait
from lab.data import SEGMENTS
from stage import Journal, troubles
from with_logins import STREAM, WithLogins

STOP_TOLD_SECONDS, NOT_LOADED_TOLD_SECONDS = 240, 1200
# At first, the segments look like new ones. The Coordinator runs within a minute, and the agent then counts three times, once a minute.
# After the third count, the agent waits three more minutes for progress (DataState::patience).
STALL_PROVED_SECONDS = 420
OF_A_SMALL_CLUSTER = {"QuorumAtRisk", "EnsembleSizeUnsafe", "NoFailoverCandidate", "NoRedundancy", "NoStandby"}


class Arrival(WithLogins):
    shape = {"zookeepers": 1, "standbys": 0, "masters": 1, "brokers": 1, "router": False}
    properties = {"druid.coordinator.period": "PT1M"}  # Druid's default; so nearly each count has a segment of the stream that waits
    other_topics = ["unpublished", "unparsed"]
    task_duration = "PT60S"

    def setUp(self) -> None:
        super().setUp()
        self.start_agent()
        self.await_reading()
        self.journal = Journal(self.agent)
        self.began = time.monotonic()

    def fired(self) -> set[str]:
        return {alert["alert"].removeprefix("DruidHa") for alert in troubles(self.journal.fired.values())} - OF_A_SMALL_CLUSTER

    def await_text(self, identity: str, seconds: float) -> str:
        text = wait.until(lambda: self.journal.firing().get(identity), seconds, identity, poll=1)["description"]
        print(f"\nafter {time.monotonic() - self.began:.0f} s: {text}", flush=True)
        return text

    def failed_tasks(self, source: str, error: str = "") -> list[Any]:
        return [task for task in self.data.ended_tasks(source, "FAILED") if error in task["errorMsg"]]

    def test_tasks_that_cannot_publish(self) -> None:
        source, error = "unpublished", "Cannot create directory"
        identity = f"overlord RowsNotPublished {source}"
        obstacle = self.data.deep_storage / source  # a file in place of the folder, because permissions do not stop root
        obstacle.touch()
        self.start_supervisor(source, taskDuration="PT60S")
        # The supervisor also kills the successor of each task that fails. Those have another error.
        wait.for_server(lambda: identity in self.journal.firing() or len(self.failed_tasks(source, error)) >= 3, "three tasks fail", poll=1)
        self.assertIn(error, self.await_text(identity, 1))
        wait.stays(lambda: identity in self.journal.firing(), 75, "the alert, while the next task reads and fails", poll=1)
        self.assertNotEqual(self.view()["parts"]["ingestion"], "proved")

        obstacle.unlink()
        wait.for_server(lambda: self.data.ended_tasks(source, "SUCCESS"), "a task publishes", poll=1)
        wait.until(lambda: identity not in self.journal.firing(), 60, "the alert ends", poll=1)
        self.assertEqual(self.fired(), {"RowsNotPublished"})

    def test_tasks_that_crash_at_once(self) -> None:
        source = "unparsed"
        self.data.ingest(source)  # the agent can't list supervisors, and these tasks are too short to show the name
        self.start_supervisor(source, tuning={"maxParseExceptions": 0}, inputFormat={"type": "json"})
        wait.for_server(lambda: source in self.supervisors(), "the agent finds the supervisor", poll=1)
        text = self.await_text(f"overlord IngestionStopped {source}", STOP_TOLD_SECONDS)
        self.assertIn("Max parse exceptions", text)
        self.assertNotIn("worker", text)
        self.assertEqual(self.fired(), {"IngestionStopped"})

    def test_bad_batch_tasks_of_a_user_raise_nothing(self) -> None:
        """They are for the data source of the stream, so they are in the same list as the stream's tasks."""
        tasks, file = 8, self.cluster.root / "rows.csv.gz"
        file.write_text("not compressed")
        for _ in range(tasks):
            self.data.start_task(STREAM, {"inputSource": {"type": "local", "files": [str(file)]}, "appendToExisting": True},
                                 intervals=["2024-01-01/P1D"])
            self.journal.watch(STOP_TOLD_SECONDS / tasks)
        self.assertEqual([task["type"] for task in self.failed_tasks(STREAM)], ["index"] * tasks)
        self.assertEqual(self.fired(), set())

    def test_segments_that_never_load(self) -> None:
        source, identity = "lost", "coordinator SegmentsUnavailable"
        self.data.set_copies(source, 0)
        self.data.ingest(source)
        wait.for_server(lambda: self.data.ended_tasks(source, "SUCCESS"), "the segments are published", poll=1)
        files = sorted((self.data.deep_storage / source).rglob("index.zip"))
        self.assertEqual(len(files), SEGMENTS)
        for file in files[:2]:
            file.unlink()
        self.data.set_copies(source, 2)
        self.addCleanup(self.data.set_copies, source, 0)
        self.began, handed_over = time.monotonic(), len(self.data.ended_tasks(STREAM, "SUCCESS"))
        self.journal.watch(STALL_PROVED_SECONDS)

        def is_told() -> bool:
            self.assertLessEqual((view := self.view())["headroom"]["historical"] or 0, 0, view["sentence"])
            return identity in self.journal.firing()
        wait.until(is_told, NOT_LOADED_TOLD_SECONDS - STALL_PROVED_SECONDS, identity, poll=1)
        self.assertIn(source, self.await_text(identity, 1))
        self.assertGreater(len(self.data.ended_tasks(STREAM, "SUCCESS")), handed_over)


if __name__ == "__main__":
    unittest.main()
