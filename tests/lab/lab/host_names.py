"""Lets druidwatch call each server of a cluster by a host name, such as broker1. All names lead to 127.0.0.1."""
import re
from typing import Any

from . import druid_hosts
from .cluster import merged


class HostNames:
    """Only the agent knows the names: it gets its own /etc/hosts. If this machine forbids that, the servers keep their addresses."""

    def __init__(self, cluster: Any) -> None:
        self.cluster = cluster
        self.names: dict[int, str] = {port: name for name, port in cluster.targets().items()} if druid_hosts.possible() else {}

    def node(self, port: int) -> str:
        return f"{self.names.get(port, '127.0.0.1')}:{port}"

    def agent(self, section: dict[str, Any], alertmanagers: tuple[str, ...] = (), **overrides: Any) -> Any:
        """The arguments are those of `druidwatch_config`. The Historicals are listed, because they announce only their addresses."""
        listed = merged({"druid": {"historicals": [one.url for one in self.cluster.historicals]}}, section)
        text = self.cluster.druidwatch_config(alertmanagers, cluster=listed, **overrides)
        agent = self.cluster.agent(re.sub(r"127\.0\.0\.1(:| port=)(\d+)", self._named, text))
        if self.names:
            lines = [f"127.0.0.1 {name}" for name in ("localhost", *self.names.values())]
            agent.wrapper = druid_hosts.HostsFile(agent.folder / "hosts", lines).inside([])
        return agent

    def _named(self, address: re.Match[str]) -> str:
        return self.names.get(int(address[2]), "127.0.0.1") + address[1] + address[2]
