"""Measures what questions cost a leading Coordinator with many segments in its metadata store, in CPU time.

For each answer to `loadstatus`, it copies all segments. druidwatch asks that until the leader has answered once, and then asks for
`loadqueue?simple`.
"""
import argparse

from lab import ask as http
from lab import wait
from lab.cluster import DruidCluster
from lab.questions import COMPILERS, ask
from lab.usage import cpu_seconds

API = "/druid/coordinator/v1/"
QUESTIONS = ("loadstatus", "loadqueue?simple", "duties", "servers?simple", "isLeader")
DATASOURCES = 10
HEAP = "3g"

# For each datasource, one segment an hour, as Druid's IndexerSQLMetadataStorageCoordinator writes them.
ROWS = """
INSERT INTO druid_segments (id, datasource, created_date, start, "end", partitioned, version, used, payload, used_status_last_updated)
SELECT name || '_' || begun || '_' || ended || '_v1', name, begun, begun, ended, true, 'v1', true, convert_to(json_build_object(
  'dataSource', name, 'interval', begun || '/' || ended, 'version', 'v1', 'loadSpec', json_build_object('type', 'local', 'path', '/none'),
  'dimensions', 'channel,page,user', 'metrics', 'count,added', 'shardSpec', json_build_object('type', 'numbered', 'partitionNum', 0,
  'partitions', 1), 'binaryVersion', 9, 'size', 500000000, 'identifier', name || begun)::text, 'UTF8'), begun
FROM (SELECT 'datasource' || (number %% %(datasources)d) AS name, to_char(hour, pattern) AS begun,
             to_char(hour + interval '1 hour', pattern) AS ended
      FROM generate_series(0, %(segments)d - 1) AS number,
           LATERAL (SELECT timestamp '2000-01-01' + number / %(datasources)d * interval '1 hour' AS hour,
                           'YYYY-MM-DD"T"HH24:MI:SS.000"Z"'::text AS pattern) AS times) AS segments
"""


def cpu(druid):
    return cpu_seconds(druid, but_for=COMPILERS)


def milliseconds_of(druid, path, times):
    """The CPU time of the Coordinator, with its garbage collector."""
    question = ("GET", API + path, None)
    answer = http.get(druid.url + API + path, timeout=60)
    if answer.status != 200:
        raise RuntimeError(f"{path}: {answer.status} {answer.text}")
    ask(druid, question, times)
    before = cpu(druid)
    ask(druid, question, times)
    return 1000 * (cpu(druid) - before) / times


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--segments", type=int, default=500_000)
    parser.add_argument("--times", type=int, default=40, help="how often each question is asked")
    arguments = parser.parse_args()
    cluster = DruidCluster(zookeepers=1, masters=1, brokers=1, router=False, standbys=0)
    leader = cluster.masters[0]
    leader.heap = HEAP
    with cluster:
        store = cluster.replication.first
        store.query(ROWS % {"segments": arguments.segments, "datasources": DATASOURCES}, "druid")
        wait.for_server(lambda: len(http.get(leader.url + API + "loadstatus", timeout=60).json) == DATASOURCES,
                        "the Coordinator has read the segments")
        print(f"{arguments.segments} segments; ms of the Coordinator's CPU for an answer:")
        for path in QUESTIONS:
            print(f"  {path:<18} {milliseconds_of(leader, path, arguments.times):8.2f}")


if __name__ == "__main__":
    main()
