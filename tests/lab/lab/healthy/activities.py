"""The rows with what users and operators do while druidwatch watches. Each activity checks that it has its effect."""
import http.client
import json
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from threading import Event
from typing import Any

from .. import ask, questions, wait
from ..turns import in_background, ticks
from .layouts import NAMED_SOURCES, REAL_DATA
from .row import Allowed, Row
from .settings import SCHEDULER
from .shapes import DELETE_ALL, LARGE, MILLION_ROWS, ONE_DAY, PLAIN, TODAY, YESTERDAY
from .site import Site
from .source import ROWS_PER_DAY, Source, Task
from .user import NATIVE, SQL, NotHealthy, native_sum, run_task, sql_of_all_time

DELETED = Source("deleted", (ONE_DAY,), ROWS_PER_DAY, is_named=False)
DELETE_AFTER_SECONDS = 15  # the agent has seen the table by then
# The agent prefers named data sources for its samples. It asks for a name with timeBoundary, which the blocklist lets pass.
BLOCKED = Source("blocked", (Task((YESTERDAY, TODAY), "six_hour"),), 2 * ROWS_PER_DAY)
BUSY_CLIENTS, BUSY_PERIOD_SECONDS = 2, 0.7
LOW_LANE = 2  # queries at a time


@contextmanager
def deleting_all_rows(site: Site) -> Iterator[None]:
    def delete(ended: Event) -> None:
        ended.wait(DELETE_AFTER_SECONDS)
        run_task(site, DELETED.name, DELETE_ALL)

    with in_background(delete):
        yield
    if any(row["result"]["n"] for row in site.request(site.router, NATIVE, native_sum(DELETED.name))):
        raise NotHealthy("a query still finds the deleted rows")


@contextmanager
def querying_all_the_time(site: Site) -> Iterator[None]:
    query = {"query": sql_of_all_time("id, SUM(n) AS n", LARGE.name) + " GROUP BY id",
             "context": {"useCache": False, "useResultLevelCache": False}}

    def repeat(ended: Event) -> None:
        for _ in ticks(BUSY_PERIOD_SECONDS, ended):
            if (total := sum(row["n"] for row in site.request(site.router, SQL, query))) != LARGE.rows:
                raise NotHealthy(f"a query finds {total} of {LARGE.rows} rows")

    with in_background(*[repeat] * BUSY_CLIENTS):
        yield


def _start_export(broker: Any) -> http.client.HTTPConnection:
    """Nobody reads the answer. It is larger than the buffers of the connection, so the query keeps its place in the lane."""
    query = {"query": sql_of_all_time("REPEAT(id, 30000)", PLAIN.name), "context": {"priority": -1}}
    connection: http.client.HTTPConnection = questions.connect(broker)
    headers = {"Content-Type": "application/json", **ask.default_headers.get(broker.address, {})}
    connection.request("POST", SQL, json.dumps(query), headers)
    return connection


@contextmanager
def exporting(site: Site) -> Iterator[None]:
    def is_only_low_lane_full(broker: Any) -> bool:
        low, usual = ({**native_sum(PLAIN.name), "context": {"priority": priority}} for priority in (-1, 0))
        return [ask.post(broker.url + NATIVE, query, context=broker.context).status for query in (low, usual)] == [429, 200]

    with ExitStack() as exports:
        for broker in site.brokers:
            for _ in range(LOW_LANE):
                exports.enter_context(exports.enter_context(closing(_start_export(broker))).getresponse())
            wait.for_server(lambda: is_only_low_lane_full(broker), f"the exports fill the lane `low` of {broker.name}", poll=1)
        yield
        if not all(map(is_only_low_lane_full, site.brokers)):
            raise NotHealthy("the exports have not filled the lane `low` until the end")


@contextmanager
def blocking(site: Site) -> Iterator[None]:
    rule = {"ruleName": "too-costly", "dataSources": [BLOCKED.name], "queryTypes": ["timeseries"]}
    site.of_coordinator("broker/config", {"queryBlocklist": [rule]})
    wait.for_server(lambda: ask.post(site.native_broker.url + NATIVE, native_sum(BLOCKED.name)).status != 200,
                    "the Broker refuses the blocked data source", poll=1)
    site.request(site.native_broker, NATIVE, native_sum(PLAIN.name))
    yield


@contextmanager
def waiting_for_limit(site: Site) -> Iterator[None]:
    site.of_overlord("worker", {"selectStrategy": {"type": "equalDistribution", "taskLimits": {"maxSlotCountByType": {"noop": 1}}}})
    for number in (1, 2):
        site.of_overlord("task", {"type": "noop", "id": f"limited{number}", "dataSource": f"limited{number}", "runTime": 3600 * 1000})
        wait.for_server(lambda: site.of_overlord("runningTasks"), "the first task runs", poll=1)
    yield
    if not site.of_overlord("pendingTasks"):
        raise NotHealthy("no task waits for the limit of its type")


@contextmanager
def compacting(site: Site) -> Iterator[None]:
    site.of_overlord("compaction/config/cluster", {"useSupervisors": True, "engine": "native"})
    site.of_overlord("supervisor", {"type": "autocompact", "spec": {"dataSource": PLAIN.name, "skipOffsetFromLatest": "P36500D"}})
    yield


ROWS = (
    Row("rows-deleted", "A user deletes all rows of a data source while the agent runs.", sources=(DELETED,), activity=deleting_all_rows,
        releases=(33, 37), conflicts=("peons", "only-tombstones", "narrow-users", "rewritten"), share=0.1,
        allowed=Allowed(alerts=("DataSourceShrank",))),
    Row("busy-user", "Two clients group a million rows all the time.", needs=(MILLION_ROWS,), activity=querying_all_the_time,
        conflicts=("faults", "stream", "virtual-storage"), share=0),
    Row("full-low-lane", "Exports that last for minutes fill the lane `low`. Other queries work.",
        {"broker": {SCHEDULER + "numThreads": 10 * LOW_LANE, SCHEDULER + "laning.strategy": "hilo",
                    SCHEDULER + "laning.maxLowPercent": 10}},
        activity=exporting, releases=(25, 33), conflicts=("faults", "only-tombstones", "stream"), share=0,
        allowed=Allowed(gaps=(REAL_DATA, NAMED_SOURCES), refusals=("Too many concurrent queries for lane",))),
    Row("blocklist", "The Broker of Druid 37 refuses the timeseries queries of one data source.", sources=(BLOCKED,), activity=blocking,
        releases=(37,), conflicts=("only-tombstones", "virtual-cold-tier"), share=0,
        allowed=Allowed(gaps=(f"(sample )?queries of {BLOCKED.name}",), refusals=("blocked by rule",))),
    Row("task-limits", "A task waits although slots are free, because only one task of its type may run.", activity=waiting_for_limit,
        releases=(33, 37), conflicts=("peons", "remote-runner"), share=0.1),
    Row("compaction-supervisor", "A supervisor compacts a data source, and has nothing to do.", activity=compacting, releases=(33,),
        conflicts=("only-tombstones",)),
)
