"""Measures what the requests about tasks cost a real Overlord with one worker, while many tasks have ended and as many wait.

As in leader_reads, no agent runs, only Jetty's threads count, and the requests come at the agent's interval.
"""
import statistics
from contextlib import closing

from druid_questions import WARM_UP
from lab import ask, questions, wait
from lab.cluster import DruidCluster
from lab.usage import cpu_seconds_of_threads
from leader_reads import AFTER_ANSWER_SECONDS, REQUESTS

INTERVAL_SECONDS = 15
TASKS = 100
API, RUNNER = "/druid/indexer/v1/", "/druid-internal/v1/httpRemoteTaskRunner/"
STATUSES = {RUNNER + "pendingTasksQueue": 200, RUNNER + "workerSyncerDebugInfo": 200, API + "supervisor/guessed/status": 404,
            API + "task/ended0/status": 200, API + "tasks?state=complete&datasource=ended&max=10": 200, API + "runningTasks": 200}


def make_tasks(cluster: DruidCluster) -> None:
    data, url = cluster.data, cluster.leader().url
    assert data

    def submit(source: str) -> None:
        assert data
        for number in range(TASKS):
            data.post(API + "task", {"type": "noop", "id": f"{source}{number}", "dataSource": source, "runTime": 1}, "overlord")

    submit("ended")
    wait.for_server(lambda: len(data.ended_tasks("ended", "SUCCESS")) == TASKS, "the tasks end", poll=1)
    ask.post_nothing(cluster.indexers[0].url + "/druid/worker/v1/disable")
    wait.for_server(lambda: not ask.get(url + API + "workers").json[0]["worker"]["version"], "the worker is disabled", poll=1)
    submit("waiting")
    wait.for_server(lambda: len(ask.get(url + RUNNER + "pendingTasksQueue").json) == TASKS, "the tasks wait", poll=1)


def main() -> None:
    cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=1, router=False, data=True, session_timeout_ms=30_000)
    cluster.historicals.clear()
    spent: dict[str, list[float]] = {path: [] for path in STATUSES}
    with cluster, closing(questions.connect(leader := cluster.leader())) as connection:
        make_tasks(cluster)
        for path in STATUSES:
            questions.ask(leader, ("GET", path, None), WARM_UP)
        connection.connect()
        for _ in range(REQUESTS):
            wait.let_pass(INTERVAL_SECONDS)
            for path, status in STATUSES.items():
                before = cpu_seconds_of_threads(leader, "qtp")
                connection.request("GET", path)
                body = (answer := connection.getresponse()).read()
                assert answer.status == status, (path, answer.status, body)
                wait.let_pass(AFTER_ANSWER_SECONDS)
                spent[path].append(1000 * (cpu_seconds_of_threads(leader, "qtp") - before))
    for path, times in spent.items():
        print(f"{path}: median {statistics.median(times):.1f} ms ({min(times):.1f} to {max(times):.1f})")


if __name__ == "__main__":
    main()
