"""Measures what it costs a real leader to prove that it reaches its database, as a share of a core.

The cost is smaller than the variation of a JVM's CPU time. So no agent runs, and only Jetty's threads count, from each request until
shortly after its answer. The requests come at the agent's interval, because requests in a row find warm caches and cost less.
"""
import statistics
from contextlib import closing

from druid_questions import WARM_UP
from lab import wait
from lab.cluster import DruidCluster
from lab.druid import Master
from lab.questions import READS_DATABASE, ask, connect
from lab.usage import cpu_seconds_of_threads

INTERVAL_SECONDS = 10
AFTER_ANSWER_SECONDS = 0.05
REQUESTS = 12
LIMIT = 0.0005


def seconds_of_requests(leader: Master, path: str) -> list[float]:
    spent = []
    with closing(connect(leader)) as connection:
        connection.connect()
        for _ in range(REQUESTS):
            wait.let_pass(INTERVAL_SECONDS)
            before = cpu_seconds_of_threads(leader, "qtp")
            connection.request("GET", path)
            assert connection.getresponse().read() == b"[]"
            wait.let_pass(AFTER_ANSWER_SECONDS)
            spent.append(cpu_seconds_of_threads(leader, "qtp") - before)
    return spent


def main() -> None:
    shares = []
    with DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=1, router=False) as cluster:
        for question in READS_DATABASE:
            ask(cluster.leader(), question, WARM_UP)
            spent = seconds_of_requests(cluster.leader(), question[1])
            shares.append(statistics.mean(spent) / INTERVAL_SECONDS)
            print(f"{question[1]}: {1000 * min(spent):.1f} to {1000 * max(spent):.1f} ms, {shares[-1]:.3%} of a core", flush=True)
    assert 0 < max(shares) <= LIMIT, f"allowed are {LIMIT:.2%} of a core"


if __name__ == "__main__":
    main()
