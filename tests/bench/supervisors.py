"""Measures what 500 supervisors of 100 partitions cost: the CPU time of a real Overlord, and the agent's memory and recording.

The agent asks 30 supervisors in 15 s, however many there are. So three real ones, asked ten times as often, cost the Overlord the same.
For the memory, a stand-in answers for 500 supervisors.
"""
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from lab import wait, yaml
from lab.agent import REPOSITORY, Agent
from lab.cluster import DruidCluster
from lab.place import Lab
from lab.usage import anonymous_bytes, cpu_seconds_of_threads
from large_cluster_questions import measure

PARTITIONS = 100
SUPERVISORS = 500
TOPICS = ["first", "second", "third"]
STATUSES_A_DAY = 30 * 24 * 3600 // 15
SECONDS = 60
STATS_EVERY_SECONDS = 15  # with 500 supervisors: stats_schedule.cpp
SPEC = json.loads((REPOSITORY / "tests/fixtures/druid-changes/supervisor-running.json").read_text())


def share_of_overlord() -> tuple[float, float]:
    """Of the threads that answer HTTP, with all other questions of the agent. And of all threads for `stats`, which go to the tasks."""
    cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=1, router=False, data=True, topics=TOPICS)
    assert cluster.ingestion
    cluster.ingestion.kafka.properties["num.partitions"] = PARTITIONS
    with cluster:
        for topic in TOPICS:
            cluster.ingestion.read(topic)
        cluster.ingestion.await_rows(*TOPICS)
        agent = cluster.agent(cluster.druidwatch_config(**{"global": {"poll": {"supervisors": "1500ms"}}})).start().await_ready()
        wait.let_pass(2 * SECONDS)  # the JVM compiles the code that answers
        assert len(cluster.ingestion.status(TOPICS[0])["activeTasks"][0]["currentOffsets"]) == PARTITIONS
        before = cpu_seconds_of_threads(cluster.masters[0], "qtp")
        wait.let_pass(SECONDS)
        of_all = float(cpu_seconds_of_threads(cluster.masters[0], "qtp") - before) / SECONDS
        agent.terminate()
        of_stats, _ = measure(cluster.masters[0], f"/druid/indexer/v1/supervisor/{TOPICS[0]}/stats", 100)
        return of_all, of_stats / STATS_EVERY_SECONDS


def status(name: str) -> dict[str, Any]:
    now = time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime())
    offsets = {str(partition): int(time.time() * (1000 + partition + hash(name) % 1000)) for partition in range(PARTITIONS)}
    return {"generationTime": now, "payload": {
        "dataSource": name, "activeTasks": [{"currentOffsets": offsets}], "latestOffsets": offsets, "offsetsLastUpdated": now,
        "minimumLag": {partition: offset % 997 for partition, offset in offsets.items()}, "state": "RUNNING", "detailedState": "RUNNING"}}


class Overlord(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1
    supervisors = 0
    statuses = 0

    def do_GET(self) -> None:
        parts = self.path.partition("?")[0].split("/")
        answers = {"isLeader": {"leader": True}, "workers": [], "history": [],
                   "supervisor": [f"stream{number}" for number in range(self.supervisors)]}
        if parts[-2] == "supervisor":
            answers[parts[-1]] = SPEC
        Overlord.statuses += parts[-1] == "status"
        body = json.dumps(status(parts[-2]) if parts[-1] == "status" else answers.get(parts[-1], {})).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


def memory_and_recording(supervisors: int) -> tuple[int, int]:
    """In bytes, after two passes over all supervisors. A shorter interval would keep more answers waiting for the recording."""
    Overlord.supervisors, Overlord.statuses = supervisors, 0
    with ThreadingHTTPServer(("127.0.0.1", 0), Overlord) as server, Lab() as lab:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        druid = {"discovery": "static", "coordinators": [f"http://127.0.0.1:{server.server_port}"]}
        agent = Agent(lab, yaml.dump({"storage": {"path": str(lab.folder("history"))},
                                      "clusters": [{"name": "wide", "druid": druid}]})).start().await_ready()
        for _ in range((SECONDS + 2 * supervisors * 15 // 30) // 5):
            wait.let_pass(5)
            agent.metrics()
        assert [one["state"] for one in agent.clusters()[0]["supervisors"]] == ["reading"] * supervisors
        memory = anonymous_bytes(agent)
        agent.terminate()
        server.shutdown()
        return memory, sum(file.stat().st_size for file in (lab.folder("history") / "recording").rglob("*") if file.is_file())


def main() -> None:
    without, wide = memory_and_recording(0), memory_and_recording(SUPERVISORS)
    print(f"memory of the agent: {(wide[0] - without[0]) / 1e6:.1f} MB more")
    print(f"recording: {(wide[1] - without[1]) / Overlord.statuses * STATUSES_A_DAY / 1e6:.0f} MB more in a day", flush=True)
    of_all, of_stats = share_of_overlord()
    print(f"the Overlord: {of_all:.2%} of a core; the counts of rows alone: {of_stats:.3%}")


if __name__ == "__main__":
    main()
