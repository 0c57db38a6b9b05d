"""A user who works with a cluster all the time, and notes which requests fail or stall."""
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from functools import partial
from threading import Event
from typing import Any

from ..turns import in_background, ticks
from . import requests
from .observation import Request, Service
from .requests import Failover, NewRow

PATIENCE_SECONDS = 2.5  # a later answer counts as a stall
NEW_ROW_SECONDS = 60


@dataclass
class Activity:
    """One kind of request. It is due at fixed times, also while others hang, so the share of failed requests is a share of time."""

    name: str
    send: Callable[[], object]
    period: float
    connections: int = 1
    patience: float = PATIENCE_SECONDS
    is_ingestion: bool = False
    _sent: list[tuple[float, Future[str]]] = field(default_factory=list)

    def run(self, ended: Event) -> None:
        with ThreadPoolExecutor(self.connections) as pool:
            for due in ticks(self.period, ended):
                self._sent.append((due, pool.submit(self._error_of_request, due + self.patience)))

    def _error_of_request(self, deadline: float) -> str:
        try:
            if time.monotonic() < deadline:  # else it has waited too long for a connection
                self.send()
        except OSError as error:
            return str(error) or type(error).__name__
        return "" if time.monotonic() < deadline else self._stalled

    @property
    def _stalled(self) -> str:
        return f"no answer within {self.patience:g} s"

    def results(self, since: float) -> Service:
        """Leaves out all requests that still have time. Otherwise, good answers would count earlier than stalls."""
        newest = time.monotonic() - self.patience
        return Service(self.name, [Request(due - since, error.result() if error.done() else self._stalled)
                                   for due, error in self._sent if since <= due <= newest], self.is_ingestion)

    def has_succeeded(self, since: float) -> bool:
        return any(due >= since and error.done() and not error.result() for due, error in self._sent)


class User:
    """`entries` are the load balancers and Routers that it queries."""

    def __init__(self, cluster: Any, entries: list[Any]) -> None:
        self._overlord, self._entries = Failover(cluster.masters), Failover(entries)
        self._ended = Event()
        # No period divides that of a fault. Otherwise, the requests would always meet the same moments of its turns.
        self.activities = [
            *(Activity(f"queries at the {entry.name}", partial(requests.read_all_rows, entry.url), 0.47, connections=8)
              for entry in entries),
            Activity("writes at the Coordinator", partial(requests.write_rule, Failover(cluster.masters)), 0.9),
            Activity("writes at the Overlord", partial(requests.write_worker_strategy, self._overlord), 0.9),
            Activity("writes to ZooKeeper", partial(Failover(cluster.zookeepers).use, requests.write_znode), 0.9),
            Activity("rows of tasks", self._ingest_row, 19, connections=4, patience=NEW_ROW_SECONDS, is_ingestion=True)]
        if cluster.ingestion:
            self.activities += [
                Activity("queries of the stream", partial(requests.newest_of_stream, entries[0].url), 0.9, connections=4),
                Activity("rows of the stream", partial(requests.read_new_row_of_stream, entries[0].url), 3.1, is_ingestion=True)]

    def working(self) -> AbstractContextManager[None]:
        return in_background(self._pass_on_end, *(activity.run for activity in self.activities))

    def results(self, since: float) -> list[Service]:
        return [activity.results(since) for activity in self.activities]

    def complaints(self, since: float) -> list[str]:
        """What has not yet worked since then, or has failed in the last ten seconds."""
        return [one.name for one in self.activities
                if not one.has_succeeded(since) or any(request.error for request in one.results(time.monotonic() - 10).requests)]

    def _pass_on_end(self, ended: Event) -> None:
        ended.wait()
        self._ended.set()

    def _ingest_row(self) -> None:
        row, pause = NewRow(self._overlord, self._entries), 3
        last_try = time.monotonic() + NEW_ROW_SECONDS - pause
        while True:
            try:
                return row.follow()
            except OSError:
                if time.monotonic() >= last_try or self._ended.wait(pause):
                    raise
