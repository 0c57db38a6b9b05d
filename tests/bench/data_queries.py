"""Measures what the checks of tables and of ten named data sources cost a real Broker, as a share of a core.

The cluster has two Brokers, a Router and a load balancer, so each Broker gets two queries of each data source a minute. The agent asks
FASTER times as often as by default. Otherwise the cost would be smaller than the variation of a JVM's CPU time.
"""
import statistics
import time

from druid_questions import milliseconds
from lab import wait
from lab.cluster import DruidCluster
from lab.data import ROWS
from lab.questions import OF_ITSELF, TABLES
from lab.usage import cpu_seconds

SOURCES = [f"source{number}" for number in range(10)]
FASTER = 15
SECONDS = 20
PAIRS = 3
TABLES_SECONDS = 30  # poll.broker_view


def share_of_core(cluster: DruidCluster, asks: bool, seconds: float = SECONDS) -> float:
    """Of an average Broker, while an agent runs with or without the named data sources."""
    poll = {"data_sources": f"{60 // FASTER}s"}
    agent = cluster.agent(cluster.druidwatch_config(cluster={"druid": {"data_sources": SOURCES if asks else None}},
                                                    **{"global": {"poll": poll}})).start().await_ready()
    wait.let_pass(12)  # the agent asks more often after its start
    before, began = spent(cluster), time.monotonic()
    wait.let_pass(seconds)
    share = (spent(cluster) - before) / (time.monotonic() - began)
    agent.terminate()
    return share


def spent(cluster: DruidCluster) -> float:
    return float(statistics.mean(cpu_seconds(broker, but_for=OF_ITSELF) for broker in cluster.brokers))


def main() -> None:
    with DruidCluster(zookeepers=1, standbys=0, masters=1, data=True) as cluster:
        assert cluster.data
        for name in SOURCES:
            cluster.data.ingest(name)
        for name in SOURCES:
            wait.for_server(lambda name=name: cluster.data.rows(name) == ROWS, f"{name} is loaded", poll=1)
        share_of_core(cluster, True, 3 * SECONDS)  # the JVM compiles the code that answers
        queries = [(share_of_core(cluster, True) - share_of_core(cluster, False)) / FASTER for _ in range(PAIRS)]
        tables = sum(milliseconds(cluster.brokers[0], question, anew=False) for question in TABLES) / 1000 / TABLES_SECONDS
        print(f"queries of {len(SOURCES)} data sources: {', '.join(f'{share:.3%}' for share in queries)}")
        print(f"tables: {tables:.3%}")
        print(f"together: {statistics.median(queries) + tables:.3%} of a core for each Broker")


if __name__ == "__main__":
    main()
