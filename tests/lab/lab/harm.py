"""Finds out what users and the person on call notice of a cluster's maintenance."""
import time
from concurrent.futures import ThreadPoolExecutor
from threading import Event
from typing import Any, Self

from . import ask
from .data import ROWS

SOURCE = "double"
COUNT = {"queryType": "timeseries", "dataSource": SOURCE, "intervals": ["2024-01-01/P1D"], "granularity": "all",
         "aggregations": [{"type": "count", "name": "rows"}], "context": {"useCache": False, "useResultLevelCache": False}}
PAUSE_SECONDS = 0.2


def count_rows(url: str) -> int:
    answer = ask.post(url + "/druid/v2", COUNT, timeout=15)
    if answer.status != 200:
        raise ConnectionError(f"HTTP {answer.status}: {answer.text[:300]}")
    return sum(row["result"]["rows"] for row in answer.json)


class Harm:
    """Within a `with` statement, it counts rows at `url` again and again, and looks for critical alerts."""

    def __init__(self, url: str, agent: Any) -> None:
        self.url, self.agent = url, agent
        self.found: dict[str, str] = {}  # each kind of harm, with its first example
        self.queries = self.retries = 0
        self._ended = Event()
        self._thread = ThreadPoolExecutor(1)

    def __enter__(self) -> Self:
        self._watching = self._thread.submit(self._watch)
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._thread.shutdown()
        self._watching.result()

    def __str__(self) -> str:
        return f"{self.queries} queries, {self.retries} of them sent twice. Harm: {', '.join(self.found) or 'none'}."

    def add(self, kind: str, example: str) -> None:
        if kind not in self.found:
            self.found[kind] = example
            print(f"{time.strftime('%X')} {kind}: {example}", flush=True)

    def _watch(self) -> None:
        while not self._ended.wait(PAUSE_SECONDS):
            try:
                if (rows := self._count_with_one_retry()) != ROWS:
                    self.add("wrong count", f"{rows} of {ROWS} rows")
            except OSError as error:
                self.add("query failed twice", str(error))
            for alert in self.agent.alerts(severity="critical", state="firing"):
                self.add(alert["alert"], alert["description"])

    def _count_with_one_retry(self) -> int:
        self.queries += 1
        try:
            return count_rows(self.url)
        except OSError:
            self.retries += 1
            return count_rows(self.url)
