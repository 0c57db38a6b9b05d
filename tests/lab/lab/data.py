"""Gives a cluster of the lab real segments: an Indexer ingests them, and Historicals serve them."""
import uuid
from pathlib import Path
from typing import Any

from . import ask, wait
from .druid import Druid, _processing
from .row_source import RowSource

COPIES = {"single": 1, "double": 2}  # by data source
SEGMENTS, ROWS = 12, 300  # of each data source
STUCK = "nightly"  # the data source of the fault `task-stuck`
API = "/druid/coordinator/v1/"

# With Druid's defaults, the first segment would be loaded after five minutes.
FAST_COORDINATOR = {"druid.coordinator.startDelay": "PT2S", "druid.coordinator.period": "PT5S", "druid.indexer.queue.startDelay": "PT1S",
                    "druid.manager.segments.pollDuration": "PT2S", "druid.manager.rules.pollDuration": "PT2S",
                    "druid.segmentCache.dropSegmentDelayMillis": 0}  # or a Historical could load a dropped segment from its own disk


def index_task(name: str, io_config: dict[str, Any], **granularity: object) -> dict[str, Any]:
    """A task that reads lines with a time and an id into the data source `name`."""
    return {"type": "index", "spec": {
        "dataSchema": {"dataSource": name, "timestampSpec": {"column": "time"}, "dimensionsSpec": {"dimensions": ["id"]},
                       "granularitySpec": {"segmentGranularity": "hour", "rollup": False, **granularity}},
        "ioConfig": {"type": "index", "inputFormat": {"type": "csv", "columns": ["time", "id"]}, **io_config}}}


class Indexer(Druid):
    role, service, heap = "indexer", "druid/indexer", "384m"  # type: ignore[assignment]

    def special(self) -> dict[str, object]:
        return {"druid.worker.capacity": 2, "druid.worker.baseTaskDirs": f'["{self.folder}/tasks"]', **_processing(self.folder)}


class Data:
    """The data sources of a `DruidCluster`."""

    def __init__(self, cluster: Any) -> None:
        self.cluster = cluster
        self.deep_storage: Path = cluster.lab.folder("storage") / "deep-storage"
        self.row_source = RowSource(cluster.lab)

    def get(self, path: str) -> Any:
        return ask.get(self.cluster.leader().url + API + path, timeout=30).json

    def post(self, path: str, document: object, role: str = "coordinator", headers: dict[str, str] | None = None) -> None:
        wait.for_server(lambda: ask.post(self.cluster.leader(role).url + path, document, 30, headers=headers).status in (200, 202),
                        f"Druid takes {path}", poll=1)

    def set_copies(self, name: str, copies: int) -> None:
        self.post(f"{API}rules/{name}", [{"type": "loadForever", "tieredReplicants": {"_default_tier": copies}}])

    def configure(self, **settings: object) -> None:
        """Changes the Coordinator's dynamic configuration."""
        self.post(API + "config", settings)

    def ingest(self, name: str, day: int = 1, count: int = ROWS, **granularity: object) -> None:
        """Starts a task that writes, or replaces, the rows of one day."""
        rows = "\n".join(f"2024-01-{day:02}T{row % SEGMENTS:02}:00:00Z,{row}" for row in range(count))
        self.start_task(name, {"inputSource": {"type": "inline", "data": rows}}, **granularity)

    def start_task(self, name: str, io_config: dict[str, Any], **granularity: object) -> None:
        self.post("/druid/indexer/v1/task", index_task(name, io_config, **granularity), "overlord")

    def ended_tasks(self, name: str, status: str) -> list[Any]:
        """The tasks of a data source that have ended with SUCCESS, or with FAILED."""
        tasks = ask.get(f"{self.cluster.leader('overlord').url}/druid/indexer/v1/tasks?state=complete&datasource={name}", timeout=30).json
        return [task for task in tasks if task["statusCode"] == status]

    def read_slowly(self, name: str, seconds: int | None, day: int = 1, **io_config: object) -> str:
        """Starts a task that locks one day, and reads rows for that time. With None, it reads some rows and hangs. Returns its id."""
        # Without intervals, the task would read all its input before it asks for a lock or a segment.
        task = index_task(name, {"inputSource": self.row_source.input_source(seconds, day), **io_config},
                          intervals=[f"2024-01-{day:02}/P1D"])
        task_id = f"{name}_{'hangs' if seconds is None else 'reads'}_{uuid.uuid4().hex[:8]}"
        self.post("/druid/indexer/v1/task", task | {"id": task_id}, "overlord")
        return task_id

    def ingest_after_lock(self, name: str) -> None:
        """Starts a task that waits in Druid's queue while another one has the first day. Without intervals, it would wait in a slot."""
        self.ingest(name, intervals=["2024-01-01/P1D"])

    def cancel_tasks(self, name: str) -> None:
        api = self.cluster.leader("overlord").url + "/druid/indexer/v1"
        for task in ask.get(f"{api}/tasks?datasource={name}", timeout=30).json:
            if task["statusCode"] == "RUNNING":  # also while it waits
                ask.post_nothing(f"{api}/task/{task['id']}/shutdown")

    def load(self) -> None:
        for name, copies in COPIES.items():
            self.set_copies(name, copies)
            self.ingest(name)
        self.await_whole()

    def await_whole(self) -> None:
        def is_whole() -> bool:
            copies = self.get("loadstatus?full").get("_default_tier", {})
            return all(copies.get(name) == 0 and self.rows(name) == ROWS for name in COPIES)
        wait.for_server(is_whole, "all segments have their copies", poll=1)

    def rows(self, name: str = "single", interval: str = "2024-01-01/P1D") -> int | None:
        """What a query counts; None if it fails or hangs. It also reads a column, because Druid counts rows without reading files."""
        query = {"queryType": "timeseries", "dataSource": name, "intervals": [interval], "granularity": "all",
                 "aggregations": [{"type": "count", "name": "rows"}, {"type": "longMax", "name": "newest", "fieldName": "__time"}],
                 "context": {"timeout": 1000, "useCache": False}}
        try:
            answer = ask.post(self.cluster.brokers[-1].url + "/druid/v2", query, 2)
            return sum(row["result"]["rows"] for row in answer.json) if answer.status == 200 else None
        except OSError:
            return None

    def holder_of_only_copies(self) -> Any:
        """A Historical with segments of `single`, after all surplus copies are dropped."""
        def find() -> Any:
            held: dict[Any, int] = {
                one: sum(segment.startswith("single_") for segment in self.get(f"servers/{one.address}/segments"))
                for one in self.cluster.historicals if one.running and not one.frozen}
            return sum(held.values()) <= SEGMENTS and max(held, key=lambda one: held[one])
        return wait.for_server(find, "each segment of `single` has one copy", poll=1)

    def lose_rows(self) -> None:
        """A task replaces the rows of `double` by half of them."""
        self.ingest("double", count=ROWS // 2)
        wait.for_server(lambda: self.rows("double") == ROWS // 2, "half of the rows are gone", poll=1)

    def restore_rows(self) -> None:
        if self.rows("double") == ROWS // 2:
            self.ingest("double")
            wait.for_server(lambda: self.rows("double") == ROWS, "all rows are back", poll=1)

    def hide_deep_storage(self) -> None:
        """Makes a loss last. Otherwise other Historicals load these tiny segments within seconds."""
        if self.deep_storage.exists():
            self.deep_storage.rename(self.deep_storage.with_suffix(".away"))

    def restore_deep_storage(self) -> None:
        if (away := self.deep_storage.with_suffix(".away")).exists():
            away.rename(self.deep_storage)
