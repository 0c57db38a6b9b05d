"""Two real agents send to one chat. No message may be lost, and without a fault of the agents none may come twice."""
import json
import re
import threading
import time
import unittest

from lab import wait
from lab.agent import Agent, password_file
from lab.path import Path
from lab.place import Lab
from lab.standin_druid import StandInDruid
from lab.webhook import Webhook
from side_by_side import SideBySide

FIRES = 10  # seconds for a poll, the hold, and the time in which the agent collects alerts
ALL_CLEAR = 30 + FIRES  # seconds from the repair to its message
WAITS_CRITICAL, WAITS = 20, 60  # seconds for which the second agent leaves a message to the first one
UNHEARD = 10  # seconds after which it does not wait for a silent agent
PEER_INTERVAL = 5
OUTAGE = ["FIRING", "RESOLVED"]


class OneChat(unittest.TestCase):
    def setUp(self):
        lab = self.enterContext(Lab())
        self.druid = StandInDruid(lab, masters=2, brokers=2).start().await_ready()
        self.chat = self.enterContext(Webhook(lab))
        url_file = password_file(lab.root, self.chat.url, "chat.url")
        self.first, self.second = agents = [Agent(lab, None, [f"--web.external-url=http://{name}.example"], name) for name in ("a", "b")]
        self.paths = [Path(lab, f"to-{agent.name}", [agent.port]).start() for agent in agents]
        for agent, path in zip(agents, self.paths[::-1], strict=True):
            agent.configuration = json.dumps({
                "clusters": [{"name": "lab", "druid": {"discovery": "static", "coordinators": self.druid.masters,
                                                       "brokers": self.druid.brokers}}],
                "storage": {"path": str(agent.folder / "storage")},
                "alerting": {"peers": [f"http://127.0.0.1:{path.port}"], "restart_grace": "0s",
                             "overrides": [{"alert": "DruidHaNoneServing", "hold": "1s"}],
                             "webhooks": [{"url_file": str(url_file), "format": "slack", "min_severity": "warning"}]}})
            agent.start()
        for server in (*agents, *self.paths):
            server.await_ready()
        self.await_contact()

    def await_contact(self):
        for agent in (self.first, self.second):
            wait.until(lambda: agent.clusters()[0]["stands"] and re.search(r"(?m)^druidwatch_peer_up\S* 1$", agent.metrics()),
                       3 * PEER_INTERVAL, f"{agent.name} says healthy, and hears its peer")

    def kinds(self, about="] lab:"):
        """The first word of each message whose first line has this text. By default, that leaves out those about a silent agent."""
        titles = [one.json["text"].splitlines()[0] for one in self.chat.received]
        return [re.search(r"\[(\w+)\]", title)[1] for title in titles if about in title]

    def break_brokers(self):
        for broker in self.druid.brokers:
            self.druid.close(broker)

    def repair_brokers(self):
        for broker in self.druid.brokers:
            self.druid.open(broker)

    def await_message(self, kind, seconds):
        began = time.monotonic()
        wait.until(lambda: kind in self.kinds(), seconds, f"the chat has {kind}")
        print(f"{self._testMethodName}: {kind} after {time.monotonic() - began:.0f} s")

    def test_without_a_fault_an_outage_and_its_end_come_once(self):
        self.break_brokers()
        self.await_message("FIRING", FIRES)
        wait.let_pass(WAITS_CRITICAL + FIRES)
        self.repair_brokers()
        self.await_message("RESOLVED", ALL_CLEAR)
        wait.let_pass(WAITS + FIRES)
        self.assertEqual(self.kinds(about=""), OUTAGE)

    def test_without_a_fault_a_warning_and_its_end_come_once(self):
        self.druid.close(self.druid.brokers[0])
        self.await_message("FIRING", 30 + FIRES)
        wait.let_pass(WAITS + FIRES)
        self.druid.open(self.druid.brokers[0])
        self.await_message("RESOLVED", ALL_CLEAR)
        wait.let_pass(WAITS + FIRES)
        texts = [one.json["text"].splitlines()[0] for one in self.chat.received]
        self.assertCountEqual(texts, set(texts))

    def test_the_first_agent_dies_while_it_sends(self):
        arrived, may_answer = threading.Event(), threading.Event()

        def lose_first_request(_):
            if arrived.is_set():
                return 200
            arrived.set()
            may_answer.wait()
            raise ConnectionError

        self.chat.status = lose_first_request
        self.addCleanup(may_answer.set)
        self.break_brokers()
        wait.until(arrived.is_set, FIRES, "the first agent sends")
        self.first.kill()
        self.await_message("FIRING", UNHEARD + PEER_INTERVAL)
        self.repair_brokers()
        self.await_message("RESOLVED", ALL_CLEAR)
        self.assertEqual(self.kinds(), OUTAGE)

    def test_the_first_agent_dies_during_an_outage(self):
        self.break_brokers()
        self.await_message("FIRING", FIRES)
        wait.let_pass(WAITS_CRITICAL + FIRES)
        self.first.kill()
        self.repair_brokers()
        self.await_message("RESOLVED", ALL_CLEAR + UNHEARD)
        self.assertEqual(self.kinds(), OUTAGE)

    def test_the_second_agent_dies_and_comes_back_and_then_the_first_one_dies(self):
        self.second.kill()
        self.break_brokers()
        self.await_message("FIRING", FIRES)
        self.second.start().await_ready()
        self.second.await_alert("DruidHaNoneServing", FIRES)
        self.first.kill()
        self.repair_brokers()
        self.await_message("RESOLVED", ALL_CLEAR + UNHEARD)

    def test_the_first_agent_is_frozen(self):
        self.first.freeze()
        self.break_brokers()
        self.await_message("FIRING", FIRES + UNHEARD)

    def test_after_a_cut_between_the_agents_messages_come_once_again(self):
        for path in self.paths:
            path.black_hole()
        self.break_brokers()
        self.await_message("FIRING", FIRES)
        wait.until(lambda: self.kinds().count("FIRING") == 2, WAITS_CRITICAL, "in doubt, both agents send")
        for path in self.paths:
            path.heal()
        self.repair_brokers()
        self.await_message("RESOLVED", ALL_CLEAR)
        wait.let_pass(WAITS + FIRES)
        self.assertEqual(self.kinds(), ["FIRING", *OUTAGE])


def load_tests(loader, _tests, _pattern):
    return SideBySide(loader, OneChat, pause=1)


if __name__ == "__main__":
    unittest.main()
