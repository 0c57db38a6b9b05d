"""Measures what the sizes of the data sources and the list of tasks cost a real leader of a large cluster, in CPU time.

Real Historicals would need hours to load so many segments. So the servers are stand-ins: znodes, as a Historical writes them for
`druid.serverview.type=batch`. The Coordinator keeps them in the same structures as the segments of real servers.
"""
import argparse
import gzip
import json
import time
from datetime import UTC, datetime, timedelta
from typing import Any

from lab import ask, questions, wait, znodes
from lab.cluster import DruidCluster
from lab.usage import cpu_seconds

SIZES, TASKS = "/druid/coordinator/v1/datasources?simple", "/druid/indexer/v1/tasks?max=50"
TIME_CHUNKS = "/druid/coordinator/v1/datasources/source0/intervals?simple"
JOB = "/druid/indexer/v1/task/index_source_1/status"
JOBS = "/druid/indexer/v1/tasks?state=complete&createdTimeInterval=2000-01-01_2001-01-01&datasource=source1&max=20"
SERVERS, REPLICAS, SEGMENTS_OF_ZNODE = 20, 2, 2000
PAUSE_PER_COST, SHORTEST_PAUSE_SECONDS, TASKS_EVERY_SECONDS = 2000, 120, 30  # count_schedule.cpp, master_probe_tasks.cpp
JOBS_EVERY_SECONDS = 10  # at most: master_probe_arrivals.cpp

OLD_TASKS = """
INSERT INTO druid_tasks (id, created_date, datasource, payload, status_payload, active, type, group_id)
SELECT id, to_char(now() AT TIME ZONE 'UTC' - number * interval '0.5 s', 'YYYY-MM-DD"T"HH24:MI:SS.000"Z"'), 'source' || number %% 1000,
       convert_to(json_build_object('type', 'noop', 'id', id)::text, 'UTF8'),
       convert_to(json_build_object('id', id, 'status', 'SUCCESS', 'duration', 5000)::text, 'UTF8'), false, 'index', id
FROM generate_series(1, %d) AS number, LATERAL (SELECT 'index_source_' || number AS id) AS ids; ANALYZE druid_tasks
"""


def segment(number: int, sources: int) -> dict[str, object]:
    start = datetime(2020, 1, 1, tzinfo=UTC) + timedelta(hours=number // sources)
    return {"dataSource": f"source{number % sources}", "interval": f"{start:%FT%TZ}/PT1H", "version": "v1", "size": 500_000_000,
            "loadSpec": {}, "binaryVersion": 9, "shardSpec": {"type": "numbered", "partitionNum": 0, "partitions": 1}}


def announce_servers(cluster: Any, segments: int, sources: int) -> None:
    with znodes.Session(cluster.zookeepers[0].port, timeout=60, lasts=40) as session:
        for server in range(SERVERS):
            name = f"127.0.0.1:{server + 1}"
            held = [number for number in range(segments) if (number // sources - server) % SERVERS < REPLICAS]
            for first in range(0, len(held), SEGMENTS_OF_ZNODE):
                batch = [segment(number, sources) for number in held[first:first + SEGMENTS_OF_ZNODE]]
                session.create(f"/druid/segments/{name}/{first}", gzip.compress(json.dumps(batch).encode(), 1))
            about = {"name": name, "host": name, "maxSize": 10**15, "type": "historical", "tier": "_default_tier", "priority": 0}
            session.create(f"/druid/announcements/{name}", json.dumps(about).encode())


def measure(leader: Any, path: str, times: int) -> tuple[float, float]:
    """The CPU time of an answer with the garbage collector, and the time until the answer, in seconds."""
    questions.ask(leader, ("GET", path, None), times)
    before, began = cpu_seconds(leader, but_for=questions.COMPILERS), time.monotonic()
    questions.ask(leader, ("GET", path, None), times)
    return (cpu_seconds(leader, but_for=questions.COMPILERS) - before) / times, (time.monotonic() - began) / times


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--segments", type=int, default=500_000)
    parser.add_argument("--sources", type=int, default=1000)
    parser.add_argument("--tasks", type=int, default=100_000)
    wanted = parser.parse_args()
    cluster = DruidCluster(zookeepers=1, masters=1, brokers=0, router=False, standbys=0, session_timeout_ms=40_000)
    leader = cluster.masters[0]
    leader.heap = "4g"
    leader.properties |= {"druid.serverview.type": "batch", "druid.coordinator.startDelay": "PT1H"}
    with cluster:
        cluster.replication.first.query(OLD_TASKS % wanted.tasks, "druid")
        announce_servers(cluster, wanted.segments, wanted.sources)

        def loaded() -> int:
            return sum(one["properties"]["segments"]["count"] for one in ask.get(leader.url + SIZES, timeout=60).json)
        wait.until(lambda: loaded() == wanted.segments, 600, "the Coordinator knows all segments", poll=5)
        assert len(ask.get(leader.url + TASKS, timeout=60).json) == 50
        cpu, took = measure(leader, SIZES, 10)
        pause = max(SHORTEST_PAUSE_SECONDS, PAUSE_PER_COST * took)
        print(f"{SIZES}: {1000 * cpu:.0f} ms of CPU time, every {pause:.0f} s: {100 * cpu / pause:.3f} % of a core")
        cpu, _ = measure(leader, TIME_CHUNKS, 10)
        print(f"{TIME_CHUNKS}: {1000 * cpu:.0f} ms of CPU time, once after a data source has shrunk")
        assert len(ask.get(leader.url + JOBS, timeout=60).json) == min(20, wanted.tasks // 1000)
        for path, pause in {TASKS: TASKS_EVERY_SECONDS, JOBS: JOBS_EVERY_SECONDS, JOB: JOBS_EVERY_SECONDS}.items():
            cpu, _ = measure(leader, path, 300)
            print(f"{path}: {1000 * cpu:.1f} ms of CPU time, every {pause} s: {100 * cpu / pause:.3f} % of a core")


if __name__ == "__main__":
    main()
