"""Describes a data source by the tasks that write it."""
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]

HOURS, ROWS_PER_HOUR = (0, 6, 12, 18), 12
ROWS_PER_DAY = len(HOURS) * ROWS_PER_HOUR
DISTINCT_IDS = 1000


@dataclass(frozen=True)
class Task:
    """A batch task. A row has a time, the dimension `id`, and the metric `n`, which counts the lines of the input."""

    days: tuple[str, ...]
    segments: str | Json = "day"  # the segment granularity
    hours: tuple[int, ...] = HOURS
    rows_per_hour: int = ROWS_PER_HOUR
    partitions: Json | None = None
    has_rollup: bool = False
    appends: bool = False
    replaces: str = ""  # an interval; each day of it that gets no row gets a tombstone

    def lines(self) -> Iterator[str]:
        for day in self.days:
            for hour in self.hours:
                yield from (f"{day}T{hour:02}:17:05Z,id{row % DISTINCT_IDS}\n" for row in range(self.rows_per_hour))

    def spec(self, source: str, file: Path) -> Json:
        """`file` has the `lines`."""
        partitioning = self.partitions["type"] if self.partitions else "dynamic"
        kind = "index_parallel" if self.replaces or partitioning == "range" else "index"
        granularity: Json = {"segmentGranularity": self.segments, "rollup": self.has_rollup,
                             "queryGranularity": "day" if self.has_rollup else "none"}
        if self.replaces:
            granularity["intervals"] = [self.replaces]
        tuning: Json = {"type": kind, "partitionsSpec": self.partitions, "forceGuaranteedRollup": partitioning != "dynamic"}
        if partitioning == "range":  # only subtasks can write such partitions
            tuning |= {"maxNumConcurrentSubTasks": 2, "taskStatusCheckPeriodMs": 200}
        return {"type": kind, "spec": {
            "dataSchema": {"dataSource": source, "timestampSpec": {"column": "time"}, "dimensionsSpec": {"dimensions": ["id"]},
                           "metricsSpec": [{"type": "count", "name": "n"}], "granularitySpec": granularity},
            "ioConfig": {"type": kind, "inputSource": {"type": "local", "files": [str(file)]},
                         "inputFormat": {"type": "csv", "columns": ["time", "id"]},
                         "appendToExisting": self.appends, "dropExisting": bool(self.replaces)},
            "tuningConfig": tuning}}


@dataclass(frozen=True)
class Source:
    name: str
    tasks: tuple[Task, ...]  # they run one after the other
    rows: int  # the sum of `n` that a query must find afterwards
    rules: tuple[Json, ...] = ()  # a load rule without replicas gets those of the cluster
    is_named: bool = True  # in the agent's `data_sources`, if it has rows
