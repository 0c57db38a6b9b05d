"""A cluster with faults that leave each process running and ready: a node is slow, or only some requests fail.

Each fault lasts for a `with` statement, which begins when a user's request has shown the fault.
"""
import random
import string
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Self

from . import ask, lookups, segment_files, wait
from .busy import repeated_queries, sleeping_filter
from .cluster import DruidCluster
from .firewall import Firewall
from .path import Path

SOURCES = [*(f"source{number:02}" for number in range(1, 15)), "zebra"]
CHUNKS, CHUNK_HOURS = 3, 4  # of each data source
LOOKUP = "countries"
DELAY_SECONDS = 1.5
SLEEP_SECONDS = 1.2

Json = dict[str, Any]


def _query(source: str, interval: str = "2024/P1Y", **aggregator: str) -> Json:
    """It has the priority of the agent's queries, so that Druid runs both in the order of their arrival."""
    return {"queryType": "timeseries", "dataSource": source, "intervals": [interval], "granularity": "all",
            "aggregations": [{"type": "longMax", "name": "result", **aggregator}],
            "context": {"timeout": 5000, "priority": -1, "useCache": False}}


def _newest_time(source: str = SOURCES[0], interval: str = "2024/P1Y", name: str = "time") -> Json:
    return _query(source, interval, fieldName="__time", name=name)


def _prlimit(server: Any, *options: str) -> str:
    """It runs in the server's group. In a container, root may change only the limits of a process with its own user and group."""
    command = ["prlimit", f"--pid={server.process.pid}", *options]
    return subprocess.run(command, group=server.gid, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def _await_effect(is_there: Callable[[], object], what: str) -> None:
    wait.for_server(is_there, f"a user sees that {what}", poll=0.5)


class HiddenFaults:
    """Starts the cluster, with 15 data sources and a lookup. It needs root, and `network.leave_the_machine()` before it.

    Only `slow_historical` can be made slow, because all its connections go through a path.
    """

    def __init__(self) -> None:
        cluster = DruidCluster(data=True, session_timeout_ms=30_000)
        self.cluster: Any = cluster
        self.lookups = lookups.Lookups(cluster)
        for historical in cluster.historicals:
            historical.properties["druid.javascript.enabled"] = "true"
        self.slow_historical = cluster.historicals[-1]
        self._path = Path(cluster.lab, "path-slow-historical", [self.slow_historical.port])
        self._firewall = Firewall(cluster.lab.servers)
        self._firewall.divert(self._path)

    def __enter__(self) -> Self:
        try:
            self._path.start().await_ready()
            self.cluster.start().await_ready()
            self._load()
        except BaseException:
            self.cluster.down()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.cluster.down()

    def _load(self) -> None:
        # If the Coordinator moved a damaged segment, it would repair it.
        self.cluster.data.configure(smartSegmentLoading=False, maxSegmentsToMove=0)
        for source in SOURCES:
            self.cluster.data.ingest(source, segmentGranularity={"type": "period", "period": f"PT{CHUNK_HOURS}H"})
        self.lookups.put(LOOKUP, "v1", {"1": "Austria", "2": "Brazil"})
        self._await_replicas()

    def _await_replicas(self) -> None:
        wait.for_server(lambda: all([len(one["locations"]) for one in self.segments(source)] == [2] * CHUNKS for source in SOURCES),
                        "each segment has two replicas", poll=2)

    def segments(self, source: str) -> list[Json]:
        """What a Broker knows about each segment: `interval`, `version` and `locations`."""
        return list(ask.get(f"{self.cluster.brokers[0].url}/druid/v2/datasources/{source}/candidates?intervals=2024/P1Y", 10).json)

    def _segment_at(self, historical: Any) -> tuple[str, str]:
        """The data source and the interval of a segment that this Historical has."""
        return next((source, one["interval"]) for source in SOURCES for one in self.segments(source)
                    if any(location["host"] == historical.address for location in one["locations"]))

    def _await_error(self, query: Json, status: int, text: str, what: str) -> None:
        def fails() -> bool:
            answer = ask.post(self.cluster.brokers[0].url + "/druid/v2", query, 10)
            return bool(answer.status == status and text in answer.text)
        _await_effect(fails, what)

    def _await_slow_answer(self, server: Any, historical: Any, seconds: float) -> None:
        """Asks the server for a segment of the Historical."""
        query = _newest_time(*self._segment_at(historical))

        def is_slow() -> bool:
            began = time.monotonic()
            return ask.post(server.url + "/druid/v2", query, 10).status == 200 and time.monotonic() - began >= seconds
        _await_effect(is_slow, f"{server.name} answers after {seconds} s")

    # only some requests fail

    @contextmanager
    def no_new_connections(self, broker: Any) -> Iterator[None]:
        """The Broker gets no new file descriptor. So it also can't replace a connection to a Historical."""
        before = _prlimit(broker, "--nofile", "--output=SOFT", "--noheadings")
        _prlimit(broker, "--nofile=3:")
        try:
            _await_effect(lambda: not ask.says_ok(broker.url + "/status/health"), f"a new connection to {broker.name} hangs")
            yield
        finally:
            _prlimit(broker, f"--nofile={before}:")

    @contextmanager
    def large_answers_lost(self, historical: Any) -> Iterator[None]:
        noise = "".join(random.choices(string.ascii_letters, k=4096))  # random, because a Historical compresses its answers
        query = _newest_time(*self._segment_at(historical), name=noise)
        with self._firewall.large_answers_lost(self.cluster.brokers, [historical.port]):
            self._await_error(query, 504, historical.address, "a large answer does not come")
            yield

    @contextmanager
    def segment_damaged(self, source: str, interval: str) -> Iterator[None]:
        try:
            for historical in self.cluster.historicals:
                segment_files.damage(historical, source, interval)
            self._await_error(_newest_time(source), 500, "IllegalArgumentException", f"a query of {source} fails")
            yield
        finally:
            for historical in self.cluster.historicals:
                segment_files.restore(historical)

    @contextmanager
    def lookup_missing(self, historical: Any) -> Iterator[None]:
        query = _query(*self._segment_at(historical), expression=f"lookup(id, '{LOOKUP}')")
        with lookups.kept_away(historical, LOOKUP):
            self._await_error(query, 500, historical.address, "a query with the lookup fails")
            yield

    # requests are slow

    @contextmanager
    def late_answers(self) -> Iterator[None]:
        """Each answer of `slow_historical` comes `DELAY_SECONDS` later."""
        self._path.delay(DELAY_SECONDS / 2)
        try:
            self._await_slow_answer(self.cluster.brokers[0], self.slow_historical, DELAY_SECONDS)
            yield
        finally:
            self._path.heal()

    @contextmanager
    def pauses(self, historical: Any) -> Iterator[None]:
        """The Historical stands still for 2.7 s in each 3.1 s. With exactly 3 s, a check every 5 s would meet only three moments of it."""
        self.cluster.stalls.begin([historical], seconds=2.7, period=3.1)
        try:
            self._await_slow_answer(self.cluster.brokers[0], historical, 1.5)
            yield
        finally:
            self.cluster.stalls.terminate()

    @contextmanager
    def busy_users(self) -> Iterator[None]:
        """Two users query each Historical, which has one thread for queries. Each query sleeps, so it needs no CPU time."""
        historicals = self.cluster.historicals
        sleeps = {"filter": sleeping_filter(SLEEP_SECONDS / CHUNK_HOURS)}
        with repeated_queries([(one.url, _newest_time(*self._segment_at(one)) | sleeps) for one in historicals] * 2):
            for historical in historicals:
                self._await_slow_answer(historical, historical, SLEEP_SECONDS)
            yield

    def restart_slow_historical(self) -> None:
        self.slow_historical.properties["druid.lookup.enableLookupSyncOnStartup"] = "true"  # Druid's default
        self.slow_historical.restart().await_ready()
        self._await_replicas()
