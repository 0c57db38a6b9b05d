"""Sends the plain requests with which the agent checks a failure of its own special requests.

The agent sends them only after such a failure, so no healthy cluster would show that one of them is wrong for a release or a setting."""
import json
from collections.abc import Iterator
from contextlib import closing
from typing import Any

from .. import questions
from ..logins import MONITOR, login
from .observation import Reply
from .shapes import PLAIN, TODAY
from .site import COORDINATOR, OVERLORD, Site
from .source import Json
from .user import NATIVE, SQL

MISSING_TABLE = "SQL of a missing table"
KEPT_CHARACTERS = 300


def send_all(site: Site) -> list[Reply]:
    headers = {"Content-Type": "application/json", **(login(MONITOR) if site.logins else {})}
    replies = []
    for druid, title, path, document in _requests(site):
        with closing(questions.connect(druid)) as connection:
            connection.request("POST" if document else "GET", path, json.dumps(document) if document else None, headers)
            answer = connection.getresponse()
            replies.append(Reply(druid.name, title, answer.status, answer.read().decode(errors="replace")[:KEPT_CHARACTERS]))
    return replies


def _requests(site: Site) -> Iterator[tuple[Any, str, str, Json | None]]:
    paths = [(site.coordinators, COORDINATOR + path) for path in ("tiers", "metadata/datasources", "config/history?count=1")]
    paths += [(site.overlords, OVERLORD + path) for path in ("supervisor", "worker", "worker/history?count=1")]
    paths += [(site.brokers, "/druid/broker/v1/loadstatus"), (site.historicals, "/druid/historical/v1/loadstatus")]
    for druids, path in [*paths, ([site.router], "/status")]:
        yield from ((druid, path, path, None) for druid in druids)

    tables = {MISSING_TABLE: "missing"}
    if PLAIN in site.plan.sources:
        tables["SQL of a table"] = PLAIN.name
        common: Json = {"dataSource": PLAIN.name, "context": {"queryId": "plain-request"}}
        timeseries: Json = {"queryType": "timeseries", "intervals": [f"{TODAY}/P1D"], "granularity": "all", "limit": 1,
                            "aggregations": [{"type": "longMax", "name": "t", "fieldName": "__time"}], **common}
        yield from ((druid, "timeseries", NATIVE, timeseries) for druid in (*site.brokers, *site.historicals))
        yield from ((druid, "timeBoundary", NATIVE, {"queryType": "timeBoundary", **common}) for druid in (*site.brokers, site.router))
    for title, table in tables.items():
        yield site.sql_brokers[0], title, SQL, {"query": f'SELECT __time FROM "{table}" WHERE __time < CURRENT_TIMESTAMP LIMIT 0'}
