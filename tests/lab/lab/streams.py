"""A cluster that works as in production: it reads streams from Kafka, hands segments over, runs batch jobs, and compacts."""
import itertools
from concurrent.futures import ThreadPoolExecutor
from threading import Event
from typing import Any, Self

from . import ask, wait
from .data import API, Data
from .rolling_restart import load_rows, redundant_cluster

STREAMS = {"clicks": "PT60S", "views": "PT3M"}  # how long each task reads, before it hands its segments over
BATCH = "nightly"
BATCH_PAUSE_SECONDS = 170  # no multiple of the Coordinator's period, so that the jobs end at all moments of that period
SOURCES = [*STREAMS, BATCH]
# The lab's segments load in milliseconds. If a load ends before the request waits for it, the Historical never answers
# (SegmentLoadDropHandler.processBatch). That Historical then gets no segment until this timeout ends: five minutes by default.
SHORT_LOAD_REQUESTS = {"druid.coordinator.loadqueuepeon.http.hostTimeout": "PT10S"}


class WorkingCluster:
    """Within a `with` statement, `cluster` works. Each of its segments has so many `copies`.

    The Coordinator runs once a minute, as by default. So a hand-off and a new batch segment stay in its counts for up to a minute.
    """

    def __init__(self, copies: int, **shape: Any) -> None:
        self.copies = copies
        self.cluster = cluster = redundant_cluster(historicals=3, topics=STREAMS, **shape)
        self.data: Data = cluster.data
        for master in cluster.masters:
            master.properties |= {"druid.coordinator.period": "PT1M", "druid.coordinator.period.indexingPeriod": "PT2M"}
            master.properties |= SHORT_LOAD_REQUESTS
        self._ended = Event()
        self._thread = ThreadPoolExecutor(1)

    def __enter__(self) -> Self:
        self.cluster.__enter__()
        try:
            self._begin_work()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._thread.shutdown()
        self.cluster.down()

    def _begin_work(self) -> None:
        for name in SOURCES:
            self.data.set_copies(name, self.copies)
        for stream, duration in STREAMS.items():
            self.cluster.ingestion.read(stream, taskDuration=duration)
            self.data.post(API + "config/compaction", {"dataSource": stream, "skipOffsetFromLatest": "PT5M"})
        self._thread.submit(self._run_batch_jobs)
        load_rows(self.cluster, self.copies)
        wait.for_server(lambda: all(self.data.get("loadstatus").get(name) == 100 for name in ("clicks", BATCH)),
                        "the first segments are loaded", poll=2)

    def _run_batch_jobs(self) -> None:
        """From the fourth job on, each job replaces the segments of an earlier one."""
        for day in itertools.cycle((1, 2, 3)):
            self.data.ingest(BATCH, day)
            if self._ended.wait(BATCH_PAUSE_SECONDS):
                return

    def is_handing_over(self) -> bool:
        """Whether a task of a stream has stopped reading, and waits for a Historical to take its segments."""
        return bool(self.cluster.ingestion.status("clicks")["publishingTasks"])

    def does_batch_segment_wait(self) -> bool:
        return bool(self.data.get("loadstatus").get(BATCH, 100) < 100)

    def has_ended_a_run(self) -> bool:
        """Until then, `check` does not trust the leader's count of copies. `loadstatus?full` answers earlier, in the middle of the run."""
        return any(group["name"] == "HistoricalManagementDuties" and group["lastRunEnd"] for group in self.data.get("duties")["dutyGroups"])

    def segments_at(self, historical: Any, source: str) -> set[str]:
        return {name for name in self.data.get(f"servers/{historical.address}/segments") if name.startswith(source)}

    def drop(self, source: str) -> None:
        """Marks all its segments as unused. The Historicals drop them after the Coordinator's next run."""
        url = f"{self.cluster.leader().url}{API}datasources/{source}"
        wait.for_server(lambda: ask.delete(url).status == 200, f"Druid drops {source}", poll=1)

    def finished_tasks(self) -> list[str]:
        """The type of each task that has ended well."""
        tasks = ask.get(self.cluster.leader("overlord").url + "/druid/indexer/v1/completeTasks", timeout=30).json
        return [task["type"] for task in tasks if task["statusCode"] == "SUCCESS"]
