"""The command `ok-to-stop` and its API, with stand-ins for Druid. rolling_restart.py has real servers."""
import subprocess
import unittest

from lab import ask
from lab.agent import Agent
from lab.ok_to_stop import NO, NOT_NOW, UNKNOWN, YES, command, expect, sources_of
from lab.openapi import Description
from lab.place import Lab
from lab.standin_segments import READINESS, StandInSegments, list_path

COPIES = 10
NEXT_READING = 15  # seconds; the agent reads the lists at most once in 10 s


class OkToStop(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.lab = cls.enterClassContext(Lab())
        cls.cluster = StandInSegments(cls.lab, historicals=4, copies=COPIES)
        cls.druid, cls.nodes = cls.cluster.druid, cls.cluster.nodes
        cls.agent = Agent(cls.lab, cls.cluster.druidwatch_config()).start().await_ready()
        cls.by_url, cls.by_file = sources_of(cls.agent)
        expect(YES, cls.by_url, "--wait=20s", cls.druid.brokers[0], cls.nodes[0])

    def test_nodes_are_judged_together(self):
        first, second, third, _ = self.nodes
        for source in (self.by_url, self.by_file):
            self.assertIn("one replica is left of 20 segments of events", expect(YES, source, first, third, self.druid.brokers[0]))
        self.assertIn("5 segments of events would be unavailable", expect(NO, self.by_url, first, second))
        self.assertIn("No Broker would be left", expect(NO, self.by_url, *self.druid.brokers))

    def test_a_removal_needs_a_spare(self):
        expect(YES, self.by_url, "--remove", self.nodes[0])
        expect(NO, self.by_url, "--remove", self.druid.brokers[0])

    def test_a_copy_counts_only_if_each_broker_knows_it(self):
        known = dict.fromkeys(self.nodes, COPIES)
        self.addCleanup(self.cluster.let_know, self.druid.brokers[1], known)
        self.cluster.let_know(self.druid.brokers[1], known | {self.nodes[1]: COPIES - 1})
        self.assertIn(self.nodes[1], expect(NOT_NOW, self.by_url, "--wait=100ms", self.nodes[0]))

    def test_wait_says_for_what_and_ends_with_yes(self):
        historicals = self.cluster.historicals
        historicals.say(historicals.urls[1], READINESS, 503)
        with subprocess.Popen(command(self.by_url, "--wait=20s", self.nodes[0]), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as waiting:
            headline = waiting.stderr.readline()
            historicals.say(historicals.urls[1], READINESS)
            self.assertIn("Not now", headline)
            self.assertIn(self.nodes[1], waiting.stderr.read())
            self.assertIn("Yes", waiting.stdout.read())
        self.assertEqual(waiting.returncode, YES)

    def test_a_list_that_is_cut_off_is_unknown(self):
        leader, path = self.druid.leader, list_path(self.nodes[0])
        whole = ask.get(leader + path).text
        self.addCleanup(self.druid.say, leader, path, body=whole)
        self.druid.say(leader, path, body=whole[:-1])
        self.assertIn("can't be read", expect(UNKNOWN, self.by_url, self.nodes[0]))

    def test_a_mistake_is_unknown(self):
        self.assertIn("No node is called typo:1", expect(UNKNOWN, self.by_url, self.nodes[0], "typo:1"))
        expect(UNKNOWN, self.by_url)
        expect(UNKNOWN, self.by_url, self.nodes[0], "--accept=all")
        expect(UNKNOWN, f"--url=http://127.0.0.1:{self.lab.port('nobody')}", self.nodes[0])

    def test_the_api_answers_as_described(self):
        api, path = Description(self.agent.url), "/api/v1/ok-to-stop"
        self.assertEqual(api.check(f"{path}?node={self.nodes[0]}", NEXT_READING)["answer"], "yes")
        self.assertEqual(api.check(f"{path}?host=127.0.0.1", NEXT_READING)["answer"], "no")
        self.assertIn("error", api.check(path))
        steps = api.check(f"{path}?plan=true", 2 * NEXT_READING)["steps"]
        self.assertEqual([step["tier"] for step in steps], 4 * ["historical"] + 2 * ["broker"] + 2 * ["master"])
        self.assertEqual(steps[-1]["nodes"], [self.druid.leader.removeprefix("http://")])


if __name__ == "__main__":
    unittest.main()
