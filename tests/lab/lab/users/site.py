"""The cluster that the user works with: real Druid with its default timeouts, behind the lab's firewall."""
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Self

from ..cluster import DruidCluster
from ..disk import StallingDisk
from ..firewall import Firewall
from ..harm import SOURCE
from ..rolling_restart import load_rows
from .requests import STREAM

QUERY_LIMIT = 4


@dataclass(frozen=True, order=True)
class Setup:
    """What only some faults need. It would change the effect of the others."""

    stream: bool = False
    stalling_disks: bool = False
    query_limit: bool = False


def _fullest_historical(cluster: Any) -> list[Any]:
    def segments(historical: Any) -> int:
        return sum(name.startswith(SOURCE) for name in cluster.data.get(f"servers/{historical.address}/segments"))
    return [max(cluster.historicals, key=segments)]


# They are looked up when a fault begins, because leaders change.
GROUPS: dict[str, Callable[[Any], Any]] = {
    "balancer": lambda cluster: [cluster.balancer],
    "router": lambda cluster: cluster.routers,
    "brokers": lambda cluster: cluster.brokers,
    "one-broker": lambda cluster: cluster.brokers[:1],
    "historicals": lambda cluster: cluster.historicals,
    "one-historical": _fullest_historical,
    "worker": lambda cluster: cluster.indexers,
    "masters": lambda cluster: cluster.masters,
    "leader": lambda cluster: [cluster.leader()],
    "standby-master": lambda cluster: cluster.standbys(),
    "endpoint": lambda cluster: [cluster.endpoint],
    "primary": lambda cluster: [cluster.replication.first],
    "standby": lambda cluster: cluster.replication.standbys,
    "zookeeper": lambda cluster: cluster.zookeepers,
    "zookeeper-leader": lambda cluster: [cluster.ensemble.await_leader()],
    "one-follower": lambda cluster: cluster.ensemble.followers()[:1],
    "kafka": lambda cluster: [cluster.ingestion.kafka],
}


class Site:
    """The cluster runs within a `with` statement. Call `network.leave_the_machine()` first."""

    def __init__(self, setup: Setup) -> None:
        self.setup = setup
        self.cluster: Any = DruidCluster(data=True, session_timeout_ms=30_000, topics=[STREAM] if setup.stream else [])
        for druid in self.cluster.druids:
            druid.properties["druid.server.http.numThreads"] = None  # with few threads, each hanging request would soon stop the node
            druid.properties["druid.javascript.enabled"] = "true"  # for queries that sleep
        if setup.query_limit:
            for broker in self.cluster.brokers:
                broker.properties |= {"druid.query.scheduler.numThreads": QUERY_LIMIT,
                                      "druid.server.http.enableQueryRequestsQueuing": "false"}
        if setup.stalling_disks:
            for server in self.servers("primary", "zookeeper"):
                server.site = StallingDisk(server.folder)
                server.settings |= {"forceSync": "yes"} if server in self.cluster.zookeepers else {"fsync": "on"}
        self.firewall = Firewall(self.cluster.lab.servers)

    def __enter__(self) -> Self:
        try:
            load_rows(self.cluster.start().await_ready())
            if self.cluster.ingestion:
                self.cluster.ingestion.read(STREAM)
                self.cluster.ingestion.await_rows(STREAM)
        except BaseException:
            self.cluster.down()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.cluster.down()

    def servers(self, *groups: str) -> list[Any]:
        return [server for group in groups for server in GROUPS[group](self.cluster)]

    def ports(self, servers: list[Any]) -> list[int]:
        """All ports at which others reach these servers, also those of the paths that lead to them."""
        own = [server.port for server in servers]
        own += [self.cluster.lab.port(f"{server.name}-{kind}")
                for server in servers if server in self.cluster.zookeepers for kind in ("quorum", "election")]
        return own + [port for path in self.cluster.paths for port, target in zip(path.ports, path.targets, strict=True) if target in own]

    def unite_leaders(self) -> None:
        """Lets one master lead in both roles, so that a fault of the leader or the standby is the same in each run."""
        if (overlord := self.cluster.leader("overlord")) is not self.cluster.leader():
            overlord.restart().await_ready()
            self.cluster.await_settled()
