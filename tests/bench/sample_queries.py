"""Measures the CPU time that sample queries and their search add to a real Broker and a real Historical, as a share of a core.

Several agents with default intervals run at once, and the result is divided by their number. The cost of one agent would be smaller than
the variation of a JVM's CPU time. A shorter interval would not do, because it does not make the search more frequent.
"""
import argparse
import statistics
import sys
import time
from typing import Any

from lab import wait
from lab.agent import Agent
from lab.cluster import DruidCluster
from lab.data import index_task
from lab.questions import OF_ITSELF
from lab.usage import cpu_seconds

SOURCES = ("clicks", "events", "views")  # the agent takes samples of three data sources
START_MS, HOUR_MS = 1_704_067_200_000, 3_600_000  # 2024-01-01
LIMITS = {"Broker": 0.002, "Historical": 0.001}
AGENTS = 10
SAMPLE_SECONDS, SEARCH_SECONDS = 25, 120


def load(cluster: Any, rows: int) -> None:
    """Each data source gets one segment. Its rows are spread over the whole hour, up to the last millisecond."""
    path = cluster.lab.folder("input") / "rows.csv"
    with path.open("w") as file:
        file.writelines(f"{START_MS + (row + 1) * HOUR_MS // rows - 1},{row % 1000}\n" for row in range(rows))
    for name in SOURCES:
        task = index_task(name, {"inputSource": {"type": "local", "files": [str(path)]}}, intervals=["2024-01-01/P1D"])
        cluster.data.post("/druid/indexer/v1/task", task, "overlord")
    wait.for_server(lambda: all(cluster.data.rows(name) == rows for name in SOURCES), "the rows are loaded", poll=2)
    wait.for_server(lambda: all(cluster.data.get(f"servers/{one.address}/segments") for one in cluster.historicals),
                    "each Historical has a segment", poll=2)


def agent_for(cluster: Any, number: int, samples: bool, **poll: str) -> Agent:
    file = cluster.druidwatch_config(cluster={"druid": {"sample_queries": samples, "load_balancers": None}, "metadata_store": None},
                                     **{"global": {"poll": poll} if poll else None})
    return Agent(cluster.lab, file, name=f"agent{number}")


def spent(cluster: Any) -> dict[str, float]:
    return {kind: statistics.mean(cpu_seconds(one, but_for=OF_ITSELF) for one in processes)
            for kind, processes in zip(LIMITS, (cluster.brokers, cluster.historicals), strict=True)}


def shares_of_core(cluster: Any, samples: bool) -> dict[str, float]:
    agents = [agent_for(cluster, number, samples) for number in range(AGENTS)]
    for agent in agents:
        agent.start()
        wait.let_pass(SAMPLE_SECONDS / AGENTS)  # queries that come together would be cheaper
    wait.let_pass(12)  # an agent asks more often after its start
    before, began = spent(cluster), time.monotonic()
    wait.let_pass(SEARCH_SECONDS)
    shares = {kind: (seconds - before[kind]) / (time.monotonic() - began) for kind, seconds in spent(cluster).items()}
    for agent in agents:
        if not (shown := agent.clusters()[0])["stands"]:
            sys.exit(f"the figures are only valid for a healthy cluster: {shown['sentence']}")
        agent.terminate()
    return shares


def warm_up(cluster: Any) -> None:
    """Lets the JVMs compile the code that answers."""
    agents = [agent_for(cluster, number, True, sample_queries="1s", broker_view="2s").start().await_ready() for number in range(AGENTS)]
    wait.let_pass(45)
    for agent in agents:
        agent.terminate()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000, help="of each segment")
    rows = parser.parse_args().rows
    cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, router=False, data=True, session_timeout_ms=30_000)
    cluster.indexers[0].heap = "2g"
    with cluster:
        load(cluster, rows)
        warm_up(cluster)
        on, off = shares_of_core(cluster, True), shares_of_core(cluster, False)
    added = {kind: (on[kind] - off[kind]) / AGENTS for kind in LIMITS}
    for kind, limit in LIMITS.items():
        print(f"{kind}, {rows} rows in a segment: one agent adds {added[kind]:.3%} of a core, and the limit is {limit:.1%} "
              f"({AGENTS} agents: {on[kind]:.2%} with sample queries, {off[kind]:.2%} without)")
    sys.exit(any(added[kind] > limit for kind, limit in LIMITS.items()))


if __name__ == "__main__":
    main()
