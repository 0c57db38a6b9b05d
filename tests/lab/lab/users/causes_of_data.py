"""The faults after which Druid answers as usual, but lacks rows; and the routine work that looks alike."""
import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from threading import Event
from typing import Any

from .. import wait
from ..data import API, ROWS
from ..harm import SOURCE
from ..turns import in_background, ticks
from .causes import NoEffect, Servers
from .requests import ARRIVALS
from .site import OLD_DAYS, OLD_SOURCES, Site

BACKFILLED_DAYS = range(3, 13)


def _load_only(data: Any, name: str, interval: str) -> None:
    data.post(f"{API}rules/{name}", [{"type": "loadByInterval", "interval": interval, "tieredReplicants": {"_default_tier": 2}},
                                     {"type": "dropForever"}])


@contextmanager
def wrong_drop_rule(site: Site) -> Iterator[None]:
    data = site.cluster.data
    _load_only(data, SOURCE, "2024-01-01/PT2H")
    try:
        yield
    finally:
        data.set_copies(SOURCE, 2)
        data.ingest(SOURCE)


@contextmanager
def database_empty(_: Site, primaries: Servers) -> Iterator[None]:
    primaries[0].query("CREATE TABLE saved AS SELECT * FROM druid_segments; DELETE FROM druid_segments", "druid")
    try:
        yield
    finally:
        primaries[0].query("INSERT INTO druid_segments SELECT * FROM saved ON CONFLICT DO NOTHING; DROP TABLE saved", "druid")


@contextmanager
def data_source_ignored(_: Site, brokers: Servers) -> Iterator[None]:
    """The repair of the site restarts the Broker with its own properties."""
    brokers[0].terminate().stray({"druid.broker.segment.watchedDataSources": json.dumps(ARRIVALS)})
    yield


@contextmanager
def clock_differs(site: Site, masters: Servers, *, seconds: int) -> Iterator[None]:
    site.clocks[masters[0]].set_ahead(seconds)
    try:
        yield
    finally:
        site.clocks[masters[0]].set_ahead(0)


@contextmanager
def deep_storage_unreadable(site: Site, historicals: Servers) -> Iterator[None]:
    """Each Historical sees an empty folder there. Tasks still write to the real folder."""
    def for_each_historical(*command: str) -> None:
        for one in historicals:
            subprocess.run(["nsenter", "--mount", f"--target={one.process.pid}", *command, site.cluster.data.deep_storage], check=True)

    for_each_historical("mount", "-t", "tmpfs", "none")
    try:
        yield
    finally:
        for_each_historical("umount", "--lazy")


@contextmanager
def disks_full(_: Site, servers: Servers) -> Iterator[None]:
    """Another program also takes the space that Druid frees."""
    def fill(ended: Event) -> None:
        for _ in ticks(0.1, ended):
            for server in servers:
                server.disk.fill(server.process)

    try:
        with in_background(fill):
            yield
    finally:
        for server in servers:
            server.disk.free(server.process)


@contextmanager
def routine_work(site: Site) -> Iterator[None]:
    """Retention drops a day, compaction runs, reindexing leaves a tenth of the bytes, a backfill runs, and five tasks are bad."""
    data = site.cluster.data
    dropped, compacted, reindexed = OLD_SOURCES
    days = f"2024-01-01/P{len(OLD_DAYS)}D"

    def loaded(name: str) -> Any:
        return data.get(f"datasources/{name}")["segments"]

    data.configure(millisToWaitBeforeDeleting=0)  # or a new leader keeps the replaced segments for 15 minutes
    bytes_before = loaded(reindexed)["size"]
    bad_file = site.cluster.root / "rows.csv.gz"
    bad_file.write_text("not compressed")
    for name in (*ARRIVALS, *OLD_SOURCES):
        data.start_task(name, {"inputSource": {"type": "local", "files": [str(bad_file)]}})
    _load_only(data, dropped, "2024-01-02/P1Y")
    data.post("/druid/indexer/v1/task", {"type": "compact", "dataSource": compacted, "interval": days,
                                         "granularitySpec": {"segmentGranularity": "day"}}, "overlord")
    one_row_a_day = "\n".join(f"2024-01-{day:02}T00:00:00Z,1" for day in OLD_DAYS)
    data.start_task(reindexed, {"inputSource": {"type": "inline", "data": one_row_a_day}}, segmentGranularity="day")
    for day in BACKFILLED_DAYS:
        data.ingest("backfill", day)
        wait.let_pass(5)
    yield
    if data.rows(dropped, days) != ROWS or data.rows("backfill", "2024/P1Y") != ROWS * len(BACKFILLED_DAYS):
        raise NoEffect("the retention rule or the backfill has not changed the rows")
    if loaded(compacted)["count"] != len(OLD_DAYS) or loaded(reindexed)["size"] > bytes_before / 10:
        raise NoEffect("compaction has left the segments, or reindexing the bytes")
    if not all(data.ended_tasks(name, "FAILED") for name in OLD_SOURCES):
        raise NoEffect("a bad task has not failed")
