"""Restarts every process of a real cluster in the order of `ok-to-stop --plan`; `scripts/demo rolling-restart` calls this."""
import sys
import time
from collections.abc import Callable
from typing import Any

from . import wait
from .cluster import DruidCluster
from .data import ROWS, Indexer
from .druid import Router
from .harm import SOURCE, Harm, count_rows
from .ok_to_stop import YES, document, expect

WAIT = f"--wait={wait.SERVER_SECONDS}s"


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


def ask_first(source: str) -> Callable[[list[str]], None]:
    """`failover` is accepted because the script switches over. The command still waits until the standby can take over."""
    return lambda nodes: print(expect(YES, source, WAIT, "--accept=failover", *nodes), end="", flush=True)


def switch_over(cluster: Any, primary: Any) -> None:
    (standby,) = (node for node in cluster.replication.nodes if node is not primary)
    primary.terminate()
    cluster.endpoint.point_at(standby.promote())
    primary.follow_as_it_is(standby)


def restart(cluster: Any, server: Any, harm: Harm) -> None:
    """Like `systemctl restart`, it does not wait until the server serves again."""
    print(f"{time.strftime('%X')} restarting {server.name}\n", flush=True)
    if server in cluster.zookeepers and not all(member.mode() for member in cluster.zookeepers if member is not server):
        harm.add("quorum lost", f"{server.name} stops while another member does not serve")
    if server in cluster.indexers and not any(wait.perhaps(other.ready, 0) for other in cluster.indexers if other is not server):
        harm.add("no worker", f"{server.name} stops while the other one is away")
    if server in cluster.replication.nodes and server.is_primary:
        switch_over(cluster, server)
    else:
        server.restart()


def restart_all(cluster: Any, agent: Any, before_step: Callable[[list[str]], None]) -> Harm:
    plan = document(YES, f"--url={agent.url}", "--plan", WAIT)
    print(plan["text"], flush=True)
    servers = servers_of(cluster)
    with Harm(cluster.balancer.url, agent) as harm:
        for step in plan["steps"]:
            before_step(step["nodes"])
            for node in step["nodes"]:
                restart(cluster, servers[node], harm)
        for server in servers.values():
            server.await_ready()
        wait.for_server(lambda: harm.found or (agent.clusters()[0]["stands"] and cluster.settled()), "the cluster is whole again", poll=1)
    # Druid 33 stops reading its rules if the database is away while a Coordinator takes the lead.
    if not harm.found and not wait.perhaps(lambda: cluster.data.get("rules"), wait.ALLOWANCE_SECONDS):
        harm.add("no rules", "the leading Coordinator loads no segments")
    print(harm, flush=True)
    return harm


def main() -> int:
    print("starting a cluster of 15 processes: 1 to 2 minutes", flush=True)
    with redundant_cluster(name="demo") as cluster:
        load_rows(cluster)
        agent = cluster.agent(cluster.druidwatch_config()).start().await_ready()
        print(f"status page: {agent.url}/\nA client now counts rows through the load balancer.\n")
        return 1 if restart_all(cluster, agent, ask_first(f"--url={agent.url}")).found else 0


if __name__ == "__main__":
    sys.exit(main())
