"""Measures what it costs a real leader to prove that it reaches its database, as a share of a core.

With the argument `changes`, it measures the requests that find changes. Druid then has 500 suspended supervisors, a compaction
configuration for each, a lookup, and a million rows in its audit table.

The cost is smaller than the variation of a JVM's CPU time. So no agent runs, and only Jetty's threads count, from each request until
shortly after its answer. The requests have pauses between them, because requests in a row find warm caches and cost less.
"""
import argparse
import statistics
from contextlib import closing
from datetime import UTC, datetime, timedelta

from druid_questions import WARM_UP
from lab import ask, ingestion, lookups, questions, wait
from lab.cluster import DruidCluster
from lab.data import API
from lab.druid import Master
from lab.usage import cpu_seconds_of_threads

INTERVAL_SECONDS = 10
AFTER_ANSWER_SECONDS = 0.05
REQUESTS = 12
LIMIT = 0.0005

SUPERVISORS, AUDIT_ROWS = 500, 1_000_000
WORKER = "/druid/indexer/v1/worker"
TIMES_A_MINUTE = {f"{ingestion.API}/source0": 8, API + "config/compaction": 1, lookups.CONFIG + "/all": 1, WORKER: 1}
HISTORIES = [API + "rules/source0/history", API + "config/history", API + "config/compaction/source0/history", WORKER + "/history"]
# The old rows have the keys that the agent asks for, so only the time can narrow the search.
OLD_AUDIT = """
INSERT INTO druid_audit (audit_key, type, author, comment, created_date, payload)
SELECT (ARRAY['source0', 'coordinator.config', 'coordinator.compaction.config', 'worker.config'])[number %% 4 + 1],
       (ARRAY['rules', 'coordinator.config', 'coordinator.compaction.config', 'worker.config'])[number %% 4 + 1], 'ann', '',
       to_char(now() AT TIME ZONE 'UTC' - interval '1 h' - number * interval '5 s', 'YYYY-MM-DD"T"HH24:MI:SS.000"Z"'), '{}'
FROM generate_series(1, %d) AS number; ANALYZE druid_audit
"""


def seconds_of_requests(leader: Master, path: str, pause: float = INTERVAL_SECONDS) -> list[float]:
    expected = ask.get(leader.url + path, timeout=30)
    assert expected.status == 200, path
    questions.ask(leader, ("GET", path, None), WARM_UP)
    spent = []
    with closing(questions.connect(leader)) as connection:
        connection.connect()
        for _ in range(REQUESTS):
            wait.let_pass(pause)
            before = cpu_seconds_of_threads(leader, "qtp")
            connection.request("GET", path)
            assert connection.getresponse().read() == expected.body
            wait.let_pass(AFTER_ANSWER_SECONDS)
            spent.append(cpu_seconds_of_threads(leader, "qtp") - before)
    print(f"{path}: {len(expected.body)} bytes, {1000 * min(spent):.1f} to {1000 * max(spent):.1f} ms, "
          f"on average {1000 * statistics.mean(spent):.1f} ms", flush=True)
    return spent


def share_of_proofs() -> float:
    """Of the role for which it is larger."""
    with DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=1, router=False) as cluster:
        spent = [seconds_of_requests(cluster.leader(), path) for _, path, _ in questions.READS_DATABASE]
    return max(map(statistics.mean, spent)) / INTERVAL_SECONDS


def fill(cluster: DruidCluster, lookup_rows: int) -> None:
    for number in range(SUPERVISORS):
        name = f"source{number}"
        spec = cluster.ingestion.spec("rows", schema={"dataSource": name}, period="PT1H")
        cluster.data.post(ingestion.API, spec | {"suspended": True}, "overlord")
        cluster.data.post(API + "config/compaction", {"dataSource": name})
    assert len(ask.get(cluster.leader().url + ingestion.API, timeout=30).json) == SUPERVISORS
    assert len(cluster.data.get("config/compaction")["compactionConfigs"]) == SUPERVISORS
    rows = {f"key{number}": f"value{number}" for number in range(lookup_rows)}
    cluster.data.post(lookups.CONFIG, {})
    cluster.data.post(f"{lookups.CONFIG}/__default/names", {"version": "v1", "lookupExtractorFactory": {"type": "map", "map": rows}})
    cluster.replication.first.query(OLD_AUDIT % AUDIT_ROWS, "druid")


def change_each_configuration(cluster: DruidCluster) -> str:
    """Returns an interval that has only these changes."""
    began = datetime.now(UTC)
    cluster.data.set_copies("source0", 1)
    cluster.data.configure(maxSegmentsToMove=50)
    cluster.data.post(API + "config/compaction", {"dataSource": "source0", "skipOffsetFromLatest": "PT1H"})
    cluster.data.post(WORKER, {"selectStrategy": {"type": "fillCapacity"}}, "overlord")
    return "/".join(f"{moment:%FT%T.%f}"[:-3] + "Z" for moment in (began, began + timedelta(minutes=2)))


def share_of_changes(lookup_rows: int) -> float:
    """Of both roles together. The audit history is not in the sum, because the agent reads it only after a change."""
    cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=0, router=False, data=True, topics=["rows"],
                           session_timeout_ms=40_000)
    cluster.historicals, cluster.indexers = [], []
    (leader,) = cluster.masters
    leader.heap = "2g"
    leader.properties["druid.coordinator.startDelay"] = "PT1H"  # or it deletes the compaction of data sources without segments
    with cluster:
        fill(cluster, lookup_rows)
        interval = change_each_configuration(cluster)
        share = sum(statistics.mean(seconds_of_requests(leader, path)) * times / 60 for path, times in TIMES_A_MINUTE.items())
        for history in HISTORIES:
            path = f"{history}?interval={interval}"
            assert len(ask.get(leader.url + path, timeout=30).json) == 1, path
            seconds_of_requests(leader, path, pause=2)
    return share


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("requests", nargs="?", choices=["proofs", "changes"], default="proofs")
    parser.add_argument("--lookup-rows", type=int, default=10_000)
    wanted = parser.parse_args()
    share = share_of_changes(wanted.lookup_rows) if wanted.requests == "changes" else share_of_proofs()
    print(f"{share:.3%} of a core")
    assert 0 < share <= LIMIT, f"allowed are {LIMIT:.2%} of a core"


if __name__ == "__main__":
    main()
