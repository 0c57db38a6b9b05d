"""Asks `ok-to-stop` about a real cluster with data, and restarts all of it. Only the extended suite runs this.

The tests share the cluster. Those that change it for ever have the last names.
"""
import json
import subprocess
import unittest

from lab import ask, wait, yaml
from lab.agent import Agent, password_file
from lab.ok_to_stop import NO, NOT_NOW, YES, document, expect, sources_of
from lab.rolling_restart import WAIT, ask_first, load_rows, redundant_cluster, restart_all, servers_of
from lab.webhook import Webhook

INSTALLS = 20  # seconds between the end of a process and its start; longer than the holds of its warnings
GRACE = 300  # seconds; the default of alerting.restart_grace
FIXED_DELAY = 2  # seconds; less than a Historical needs to start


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

    def check_restart(self, source):
        processes = {server.name: server.process for server in self.servers.values()}
        harm = restart_all(self.cluster, self.agent, ask_first(source))
        self.assertEqual(harm.found, {})
        self.assertGreater(harm.queries, len(processes))
        self.assertEqual([name for name, process in processes.items() if process.alive], [])

    def test_restart_that_asks_the_agent_does_no_harm(self):
        self.check_restart(self.by_url)

    def test_restart_that_asks_without_an_agent_does_no_harm(self):
        self.check_restart(self.by_file)

    def test_restart_with_a_fixed_delay_does_harm(self):
        harm = restart_all(self.cluster, self.agent, lambda _: wait.let_pass(FIXED_DELAY))
        self.assertIn("wrong count", harm.found)


if __name__ == "__main__":
    unittest.main()
