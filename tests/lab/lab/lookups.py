"""Gives a cluster of the lab lookups, and takes one away from a single process."""
from contextlib import AbstractContextManager, suppress
from threading import Event
from typing import Any

from . import ask, wait
from .data import API
from .druid import Druid
from .turns import in_background, ticks

CONFIG = API + "lookups/config"
LISTENER = "/druid/listen/v1/lookups"


def version_at(druid: Druid, name: str) -> str | None:
    """The version of a lookup that this process has loaded."""
    version: str | None = ask.get(druid.url + LISTENER, timeout=10).json["current"].get(name, {}).get("version")
    return version


def kept_away(druid: Druid, name: str) -> AbstractContextManager[None]:
    """Meanwhile, it deletes the lookup at this process each time that the Coordinator has sent it again."""
    def delete(ended: Event) -> None:
        for _ in ticks(0.2, ended):
            with suppress(OSError):
                if version_at(druid, name):
                    ask.delete(f"{druid.url}{LISTENER}/{name}")
    return in_background(delete)


class Lookups:
    """The lookups of the default tier. Make it before the cluster starts. Each change waits until Brokers and Historicals have it."""

    def __init__(self, cluster: Any) -> None:
        self.cluster = cluster
        for master in cluster.masters:
            master.properties["druid.manager.lookups.period"] = 20_000  # by default, a change would take up to two minutes

    def put(self, name: str, version: str, pairs: dict[str, str]) -> None:
        """Adds or changes a lookup. A new version must sort after the old one."""
        self.cluster.data.post(CONFIG, {})  # Druid demands this before the first lookup
        self.cluster.data.post(f"{CONFIG}/__default/{name}", {"version": version, "lookupExtractorFactory": {"type": "map", "map": pairs}})
        self._await(name, version)

    def remove(self, name: str) -> None:
        ask.delete(f"{self.cluster.leader().url}{CONFIG}/__default/{name}")
        self._await(name, None)

    def _await(self, name: str, version: str | None) -> None:
        wait.for_server(lambda: all(version_at(druid, name) == version for druid in self.cluster.brokers + self.cluster.historicals),
                        f"the version of the lookup {name} is {version} everywhere", poll=1)
