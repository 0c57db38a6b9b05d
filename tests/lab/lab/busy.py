"""Keeps servers of Druid busy with queries."""
from collections.abc import Iterable
from contextlib import AbstractContextManager, suppress
from functools import partial
from threading import Event

from . import ask
from .data import SEGMENTS
from .turns import in_background, ticks


def sleeping_filter(seconds: float) -> dict[str, str]:
    """It sleeps at one row of each hour, so a query takes a thread but no CPU time. Druid needs `druid.javascript.enabled` for it."""
    sleep = f"function(id) {{ if (id < {SEGMENTS}) java.lang.Thread.sleep({seconds * 1000:.0f}) }}"
    return {"type": "javascript", "dimension": "id", "function": sleep}


def repeated_queries(clients: Iterable[tuple[str, object]]) -> AbstractContextManager[None]:
    """Meanwhile, each client sends its native query to its URL again and again, and ignores the answer."""
    def send(url: str, query: object, ended: Event) -> None:
        for _ in ticks(0.3, ended):
            with suppress(OSError):
                ask.post(url + "/druid/v2", query, timeout=15)
    return in_background(*(partial(send, url, query) for url, query in clients))
