"""Restarts every process of a real cluster with `druidwatch roll`; `scripts/demo rolling-restart` calls this."""
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from . import wait
from .cluster import DruidCluster
from .data import ROWS, Indexer
from .druid import Router
from .harm import SOURCE, Harm, count_rows
from .roll import DONE, FOR_WORKERS, Programs, Roll


def redundant_cluster(historicals: int = 2, **shape: Any) -> Any:
    """It has three ZooKeeper members, and two of each other process. The session timeout is Druid's default."""
    cluster = DruidCluster(data=True, session_timeout_ms=30_000, **shape)
    del cluster.historicals[historicals:]
    cluster.routers.append(Router(cluster.lab, "router2", cluster.routers[0].properties))
    cluster.indexers.append(Indexer(cluster.lab, "indexer2", cluster.indexers[0].properties))
    return cluster


def servers_of(cluster: Any) -> dict[str, Any]:
    return {server.address: server for server in (*cluster.zookeepers, *cluster.replication.nodes, *cluster.druids)}


def load_rows(cluster: Any, copies: int = 2) -> None:
    cluster.data.set_copies(SOURCE, copies)
    cluster.data.ingest(SOURCE)
    wait.for_server(lambda: all(count_rows(broker.url) == ROWS for broker in cluster.brokers), "the Brokers have all rows", poll=1)


def switch_over(cluster: Any, primary: Any) -> None:
    (standby,) = (node for node in cluster.replication.nodes if node is not primary)
    primary.terminate()
    cluster.endpoint.point_at(standby.promote())
    primary.follow_as_it_is(standby)


def restart(cluster: Any, server: Any, harm: Harm) -> None:
    """Like `systemctl restart`, it does not wait until the server serves again."""
    print(f"{time.strftime('%X')} restarting {server.name}", flush=True)
    if server in cluster.zookeepers and not all(member.mode() for member in cluster.zookeepers if member is not server):
        harm.add("quorum lost", f"{server.name} stops while another member does not serve")
    if server in cluster.indexers and not any(wait.perhaps(other.ready, 0) for other in cluster.indexers if other is not server):
        harm.add("no worker", f"{server.name} stops while the other one is away")
    if server in cluster.replication.nodes and server.is_primary:
        harm.add("no primary", f"{server.name} stops without a switchover")
    server.restart()


@contextmanager
def harm_of_restarts(cluster: Any, agent: Any) -> Iterator[Harm]:
    """Looks for harm during the `with` statement, and after it until the cluster is whole again."""
    with Harm(cluster.balancer.url, agent) as harm:
        yield harm
        for server in servers_of(cluster).values():
            server.await_ready()
        wait.for_server(lambda: harm.found or (agent.clusters()[0]["stands"] and cluster.settled()), "the cluster is whole again", poll=1)
    # Druid 33 stops reading its rules if the database is away while a Coordinator takes the lead.
    if not harm.found and not wait.perhaps(lambda: cluster.data.get("rules"), wait.ALLOWANCE_SECONDS):
        harm.add("no rules", "the leading Coordinator loads no segments")
    print(harm, flush=True)


def restart_all(cluster: Any, agent: Any) -> Harm:
    servers = servers_of(cluster)
    with Programs(cluster.lab) as programs, harm_of_restarts(cluster, agent) as harm:
        switchover = programs.add("switchover", lambda call: switch_over(cluster, servers[call.node]))
        restart_node = programs.add("restart-node", lambda call: restart(cluster, servers[call.node], harm))
        with Roll(agent, "--wait=15m", "--for=10m", *FOR_WORKERS, f"--switchover={switchover}", "--", restart_node) as roll:
            if (status := roll.await_end()) != DONE:
                harm.add("unfinished run", f"roll has ended with {status}")
    return harm


def main() -> int:
    print("starting a cluster of 15 processes: 1 to 2 minutes", flush=True)
    with redundant_cluster(name="demo") as cluster:
        load_rows(cluster)
        agent = cluster.agent(cluster.druidwatch_config()).start().await_ready()
        print(f"status page: {agent.url}/\nA client now counts rows through the load balancer.\n")
        return 1 if restart_all(cluster, agent).found else 0


if __name__ == "__main__":
    sys.exit(main())
