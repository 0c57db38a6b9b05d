"""Asks `ok-to-stop` about real clusters with data, and restarts them with `roll`. Only the extended suite runs this.

The tests of a class share its cluster. Those that change it for ever have the last names.
"""
import json
import subprocess
import time
import unittest
from datetime import UTC, datetime

from lab import ask, wait, yaml
from lab.agent import Agent, password_file
from lab.cluster import DruidCluster
from lab.data import Indexer, index_task
from lab.harm import Harm
from lab.ok_to_stop import NO, NOT_NOW, YES, command, document, expect, sources_of
from lab.roll import STOPPED, Programs, Roll, windows_of
from lab.rolling_restart import harm_of_restarts, load_rows, redundant_cluster, restart, restart_all, servers_of, switch_over
from lab.streams import SHORT_LOAD_REQUESTS
from lab.turns import in_background, ticks
from lab.users.requests import STREAM, Failover, NewRow, query
from lab.webhook import Webhook

WAIT = f"--wait={wait.SERVER_SECONDS}s"
INSTALLS = 20  # seconds between the end of a process and its start; longer than the holds of its warnings
GRACE = 300  # seconds; the default of alerting.restart_grace
FIXED_DELAY = 2  # seconds; less than a Historical needs to start
NEW_OFFSETS = 120  # seconds until the Overlord has asked the tasks for their offsets twice, and the agent has read that
LATE_MESSAGE = 60  # seconds in which a message about the end of a run would still come


class RealCluster(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(redundant_cluster())
        load_rows(cls.cluster)
        cls.start_agent()

    @classmethod
    def start_agent(cls):
        cls.servers = servers_of(cls.cluster)
        cls.west = [address for address, server in cls.servers.items() if server.name.endswith("2")]
        zones = {"west": cls.west, "east": [address for address in cls.servers if address not in cls.west]}
        cls.agent = cls.cluster.agent(cls.cluster.druidwatch_config(cluster={"zones": zones})).start().await_ready()
        cls.by_url, cls.by_file = sources_of(cls.agent)

    def setUp(self):
        for node in self.west:
            self.await_yes(node, "--accept=failover")

    def await_yes(self, *words):
        expect(YES, self.by_url, WAIT, *words)

    def check(self, status, text, *words):
        for source in (self.by_url, self.by_file):
            with self.subTest(source=source, words=words):
                self.assertIn(text, expect(status, source, *words))

    def test_a_broker_that_the_balancer_does_not_use_is_no_spare(self):
        first, second = self.cluster.brokers
        self.cluster.balancer.order(f"set server brokers/{second.name} state drain")
        self.addCleanup(self.cluster.balancer.order, f"set server brokers/{second.name} state ready")
        self.check(NOT_NOW, "only to nodes that would stop", first.address)
        self.check(YES, "no other Broker may fail", second.address)

    def test_a_historical_may_restart_but_not_leave(self):
        first, second = (one.address for one in self.cluster.historicals)
        self.check(YES, "12 segments of double", first)
        self.check(NO, "The rules need 2", first, "--remove")
        self.check(NO, "all replicas are on these nodes", first, second)

    def test_a_host_has_all_its_processes(self):
        for source in (self.by_url, self.by_file):
            self.assertCountEqual(document(NO, source, "--host=127.0.0.1")["nodes"],
                                  [*self.servers, *(f"127.0.0.1:{one.port}" for one in (self.cluster.balancer, self.cluster.endpoint))])

    def test_a_primary_needs_a_switchover(self):
        self.check(NO, "Switch over", self.cluster.replication.first.address)

    def test_a_running_task_keeps_its_worker(self):
        data, api = self.cluster.data, "/druid/indexer/v1/"
        # The task must outlast four questions, and the agent reads the list of workers only once in 10 s.
        data.post(api + "task", {"type": "noop", "runTime": 45_000}, "overlord")
        url = self.cluster.leader("overlord").url + api + "workers"
        (busy,) = wait.for_server(lambda: [one["worker"]["host"] for one in ask.get(url).json if one["runningTasks"]],
                                  "the task runs", poll=0.5)
        self.check(NOT_NOW, "no replica on another worker: noop", busy)
        self.check(YES, "Accepted", busy, "--accept=tasks")
        self.await_yes(busy)

    def test_a_single_copy_must_be_accepted(self):
        data = self.cluster.data
        data.set_copies("single", 1)
        data.ingest("single")
        data.await_whole()
        holder = data.holder_of_only_copies().address
        self.check(NO, "of single would be unavailable: the rules want only one replica", holder)
        self.check(YES, "Accepted", holder, "--accept=single-copy")
        data.set_copies("single", 2)
        wait.for_server(lambda: len({one["currSize"] for one in data.get("servers?simple") if one["type"] == "historical"}) == 1,
                        "both have all segments", poll=1)
        self.await_yes(holder)

    def test_a_zone_may_stop_unless_it_has_the_quorum(self):
        for source in (self.by_url, self.by_file):
            self.assertCountEqual(document(YES, source, "--zone=west")["nodes"], self.west)
        self.check(NO, "ZooKeeper would lose its quorum", "--zone=east")

    def test_audit_says_which_losses_the_cluster_survives(self):
        done = subprocess.run([self.agent.binary, "audit", self.by_file, "--format=json"], capture_output=True, check=False)
        losses = json.loads(done.stdout)["clusters"][0]["losses"]
        self.assertEqual({loss["name"]: loss["survives"] for loss in losses},
                         {"host 127.0.0.1": "no", "zone east": "no", "zone west": "yes"}, losses)

    def agent_with_chat(self, name, file):
        chat = self.enterContext(Webhook(self.cluster.lab, name + "-chat"))
        url_file = password_file(self.cluster.lab.root, chat.url, name + ".url")
        alerting = yaml.dump({"alerting": {"webhooks": [{"url_file": str(url_file), "format": "slack"}]}})
        agent = Agent(self.cluster.lab, file + alerting, name=name).start().await_ready()
        self.addCleanup(agent.kill)
        wait.for_server(lambda: agent.clusters()[0]["stands"], f"{name} says healthy", poll=1)
        return chat

    def test_an_upgrade_sends_no_message_until_a_process_stays_away(self):
        cluster = self.cluster
        found = subprocess.run([self.agent.binary, "discover", cluster.routers[0].url], capture_output=True, text=True, check=True)
        listed = {"druid": {"discovery": "static", "historicals": [one.url for one in cluster.historicals]}}
        chats = [self.agent_with_chat("discovered", found.stdout),
                 self.agent_with_chat("listed", cluster.druidwatch_config(cluster=listed))]
        for step in document(YES, self.by_url, "--plan", WAIT)["steps"]:
            for server in (self.servers[node] for node in step["nodes"] if self.servers[node] in cluster.druids):
                self.await_yes(server.address)
                server.terminate()
                wait.let_pass(INSTALLS)
                server.start().await_ready()
        missing = cluster.brokers[0]
        self.await_yes(missing.address)
        missing.terminate()
        self.addCleanup(missing.start)
        wait.let_pass(GRACE - 10)
        self.assertEqual([one.json["text"] for chat in chats for one in chat.received], [])
        wait.let_pass(60)
        for chat in chats:
            texts = [one.json["text"] for one in chat.received]
            self.assertEqual(len(texts), 1, texts)
            self.assertRegex(texts[0], rf"(?s)^\*\[FIRING\].*:{missing.port}")

    def restart_by_plan(self, before_step):
        """Restarts all processes as a script without `roll` does."""
        steps = document(YES, self.by_url, "--plan", WAIT)["steps"]
        with harm_of_restarts(self.cluster, self.agent) as harm:
            for step in steps:
                before_step(step["nodes"])
                for server in map(self.servers.get, step["nodes"]):
                    if server in self.cluster.replication.nodes and server.is_primary:
                        switch_over(self.cluster, server)
                    else:
                        restart(self.cluster, server, harm)
        return harm

    def test_restart_that_asks_without_an_agent_does_no_harm(self):
        processes = {server.name: server.process for server in self.servers.values()}
        harm = self.restart_by_plan(lambda nodes: expect(YES, self.by_file, WAIT, "--accept=failover", *nodes))
        self.assertEqual(harm.found, {})
        self.assertGreater(harm.queries, len(processes))
        self.assertEqual([name for name, process in processes.items() if process.alive], [])

    def test_restart_with_a_fixed_delay_does_harm(self):
        self.assertIn("wrong count", self.restart_by_plan(lambda _: wait.let_pass(FIXED_DELAY)).found)


class UserOfStream:
    """Counts the rows of the stream, and writes rows with tasks."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.counts, self.written, self.complaints = [], 0, []

    def working(self):
        return in_background(self.read, self.write)

    def read(self, ended):
        """The stream only grows, so an answer with fewer rows than the one before lacks rows."""
        for _ in ticks(0.5, ended):
            for is_last_try in (False, True):
                try:
                    rows = query(self.cluster.balancer.url, "count", "id", dataSource=STREAM, intervals=["2020/2100"])
                except OSError as error:
                    if is_last_try:
                        print(f"{time.strftime('%X')} a query of the stream failed twice: {error}", flush=True)
                    continue
                if self.counts and rows < self.counts[-1]:
                    self.complain(f"the stream has {rows} rows, and had {self.counts[-1]}")
                self.counts.append(rows)
                break

    def write(self, ended):
        masters, entries = Failover(self.cluster.masters), Failover([self.cluster.balancer])
        for _ in ticks(31, ended):
            row = NewRow(masters, entries)
            if wait.perhaps(lambda: row.follow() or True, wait.SERVER_SECONDS, poll=2):
                self.written += 1
            else:
                self.complain(f"no query finds the row of {row.task}, which is {row.state}")

    def complain(self, text):
        print(time.strftime("%X"), text, flush=True)
        self.complaints.append(text)


class RollWithStream(unittest.TestCase):
    """The agent has its default settings, and discovers the Historicals and the workers."""

    @classmethod
    def setUpClass(cls):
        cluster = redundant_cluster(historicals=3, topics=[STREAM])
        for master in cluster.masters:
            master.properties |= SHORT_LOAD_REQUESTS
        cls.cluster = cls.enterClassContext(cluster)
        cluster.ingestion.read(STREAM, taskDuration="PT60S")
        load_rows(cluster)
        cluster.ingestion.await_rows(STREAM)
        cls.chat = cls.enterClassContext(Webhook(cluster.lab, "chat"))
        webhooks = [{"url_file": str(password_file(cluster.root, cls.chat.url, "chat.url")), "format": "slack"}]
        file = cluster.druidwatch_config(cluster={"druid": {"data_sources": [STREAM]}}, alerting={"webhooks": webhooks},
                                         storage={"path": str(cluster.lab.folder("history"))})
        cls.agent = cluster.agent(file).start().await_ready()

    def setUp(self):
        wait.for_server(lambda: self.agent.clusters()[0]["stands"], "the agent says healthy", poll=1)
        self.told_before = len(self.chat.received)

    def messages(self):
        return [one.json["text"] for one in self.chat.received[self.told_before:]]

    def report(self, since, *words):
        return subprocess.run([self.agent.binary, "report", f"--url={self.agent.url}", f"--from={since:%FT%TZ}", *words],
                              capture_output=True, text=True, check=True).stdout

    def test_1_nobody_notices_a_restart_of_every_process(self):
        began, user = datetime.now(UTC), UserOfStream(self.cluster)
        processes = {server.name: server.process for server in servers_of(self.cluster).values()}
        with user.working():
            harm = restart_all(self.cluster, self.agent)
            windows, took = windows_of(self.agent), datetime.now(UTC) - began
            wait.let_pass(LATE_MESSAGE)
        print(f"{len(processes)} processes in {took}; {len(user.counts)} answers about the stream; {user.written} rows of tasks")
        print(self.report(began), flush=True)
        parts = json.loads(self.report(began, "--format=json"))["clusters"][0]["parts"]
        found = {"not restarted": [name for name, process in processes.items() if process.alive],
                 "harm": harm.found, "complaints": user.complaints, "messages": self.messages(), "windows": windows,
                 "broken seconds": {name: part["broken_seconds"] for name, part in parts.items() if part["broken_seconds"]}}
        self.assertEqual({name: what for name, what in found.items() if what}, {})
        self.assertGreater(min(harm.queries, len(user.counts)), took.total_seconds() / 2)
        self.assertGreater(user.counts[-1] - user.counts[0], took.total_seconds())
        self.assertGreater(user.written, 2)

    def test_2_a_release_that_does_not_start_takes_only_one_historical(self):
        servers, programs = servers_of(self.cluster), self.enterContext(Programs(self.cluster.lab))

        def install_bad_release(call):
            server = servers[call.node].terminate()
            server.astray = {"druid.extensions.loadList": '["missing"]'}
            server.start()

        program = programs.add("install-bad-release", install_bad_release)
        with Harm(self.cluster.balancer.url, self.agent) as harm, Roll(self.agent, WAIT, "--for=90s", "--", program) as roll:
            self.assertEqual(roll.await_end(), STOPPED)
            ended = time.monotonic()
            (call,) = programs.calls
            self.assertIn(servers[call.node], self.cluster.historicals)
            self.assertEqual([server.address for server in servers.values() if not server.running], [call.node])
            self.assertIn(f"Not back within 1 min 30 s: {call.node}", roll.text)
            wait.until(lambda: not windows_of(self.agent), 1, "the API's next snapshot lacks the window that has run out")
            wait.until(self.messages, GRACE, "a message", poll=1)
            print(f"told {time.monotonic() - ended:.0f} s after the end of the run: {self.messages()}", flush=True)
            wait.let_pass(LATE_MESSAGE)
        self.assertEqual(len(self.messages()), 1, self.messages())
        self.assertRegex(self.messages()[0], rf"(?s)^\*\[FIRING\].*{call.node}")
        self.assertEqual(harm.found, {})


class Workers(unittest.TestCase):
    """Each of two workers may have something that a running task needs."""

    @classmethod
    def setUpClass(cls):
        cluster = DruidCluster(zookeepers=1, standbys=0, masters=1, brokers=1, router=False, data=True, topics=[STREAM],
                               session_timeout_ms=30_000)
        del cluster.historicals[1:]
        cluster.indexers[0].properties["druid.worker.capacity"] = 2
        cluster.indexers.append(Indexer(cluster.lab, "indexer2", cluster.indexers[0].properties))
        cls.cluster = cls.enterClassContext(cluster)
        cls.first, cls.second = cluster.indexers
        cls.by_url, _ = sources_of(cluster.agent(cluster.druidwatch_config()).start().await_ready())

    def tasks_at(self, worker):
        workers = ask.get(self.cluster.leader("overlord").url + "/druid/indexer/v1/workers").json
        return next(one["runningTasks"] for one in workers if one["worker"]["host"] == worker.address)

    def tell(self, worker, path):
        self.assertIn(ask.post_nothing(f"{worker.url}/druid/worker/v1/{path}").status, (200, 202))

    def await_answer(self, status, worker):
        words, began = (self.by_url, worker.address), time.monotonic()
        wait.perhaps(lambda: subprocess.run(command(*words), capture_output=True, check=False).returncode == status, NEW_OFFSETS, poll=2)
        text = expect(status, *words)
        print(f"after {time.monotonic() - began:.0f} s: {text}", flush=True)
        return text

    def test_1_an_idle_worker_may_have_shuffle_files(self):
        """The job and its task that hangs take both slots of the first worker. So its short task runs at the second one."""
        data = self.cluster.data
        inputs = {"type": "http", "uris": [uri for seconds in (None, 1) for uri in data.row_source.input_source(seconds)["uris"]]}
        job = index_task("hashed", {"type": "index_parallel", "inputSource": inputs}, intervals=["2024-01-01/P1D"])
        job["spec"]["tuningConfig"] = {"type": "index_parallel", "maxNumConcurrentSubTasks": 2, "forceGuaranteedRollup": True,
                                       "partitionsSpec": {"type": "hashed", "numShards": 2}}
        self.tell(self.second, "disable")
        self.addCleanup(data.row_source.kill)  # an Indexer keeps a canceled task until its source ends
        self.addCleanup(data.cancel_tasks, "hashed")
        data.post("/druid/indexer/v1/task", job | {"type": "index_parallel"}, "overlord")
        wait.for_server(lambda: len(self.tasks_at(self.first)) == 2, "the first worker is full", poll=1)
        self.tell(self.second, "enable")
        wait.for_server(lambda: data.ended_tasks("hashed", "SUCCESS") and not self.tasks_at(self.second), "the short task ends", poll=1)
        self.assertTrue(list(self.second.folder.glob("**/intermediary-segments/*")))
        self.assertIn("shuffle files", self.await_answer(NOT_NOW, self.second))
        data.cancel_tasks("hashed")
        self.await_answer(YES, self.second)

    def test_2_a_replica_that_is_behind_does_not_count(self):
        ingestion = self.cluster.ingestion
        ingestion.read(STREAM, replicas=2)
        wait.for_server(lambda: all([STREAM in task for task in self.tasks_at(worker)] == [True] for worker in self.cluster.indexers),
                        "each worker has a replica, and no other task", poll=1)
        ingestion.await_rows(STREAM)
        self.assertIn("replica", self.await_answer(YES, self.first))
        (replica,) = self.tasks_at(self.second)
        self.tell(self.second, f"chat/{replica}/pause")
        self.assertIn("behind", self.await_answer(NOT_NOW, self.first))
        expect(YES, self.by_url, self.second.address)
        self.tell(self.second, f"chat/{replica}/resume")
        self.await_answer(YES, self.first)


if __name__ == "__main__":
    unittest.main()
