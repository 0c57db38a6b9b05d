"""Makes a node of a real Druid slow, or lets only some requests fail, beside harmless work that looks alike. It needs root.

The tests share a cluster and an agent, and run in the order of their numbers. Each takes minutes.
"""
import os
import re
import time
import unittest
from contextlib import ExitStack, contextmanager

from lab import network, wait
from lab.artifacts import druid_classpath
from lab.hidden import LOOKUP, SOURCES, HiddenFaults
from lab.standin_chats import StandInChat
from lab.turns import in_background, ticks
from stage import Journal, identity

HIDDEN_TOLD_SECONDS = 360
SLOW_TOLD_SECONDS = 240
ALL_CLEAR_SECONDS = 330  # FailsOften stays for up to 5 minutes
LEARNING_SECONDS = 75  # the agent compares a node with its own past
WARM_UP_SECONDS = 300  # after a node's start, the agent does not judge its speed
PAUSES_SECONDS = 150  # the agent judges a series of failures after 2 minutes
ADDRESS = r"127\.0\.0\.1:\d+"


def setUpModule():
    if os.getuid() != 0:
        raise unittest.SkipTest("the firewall needs root")
    druid_classpath()  # now, because the tests run in a network of their own
    try:
        network.leave_the_machine()
    except OSError as trouble:
        raise unittest.SkipTest(str(trouble)) from trouble


def is_trouble(alert):
    return alert["severity"] in ("warning", "critical")


def nodes_blamed_in(message):
    """A chat's message has them after its title, or in a line of their own. The description may name other nodes as witnesses."""
    lines = [line for line in message.splitlines() if line.startswith(("*[", "Nodes:", "The same alert for"))]
    return set(re.findall(ADDRESS, "\n".join(lines)))


class SlowAndHidden(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.faults = cls.enterClassContext(HiddenFaults())
        cls.cluster = cluster = cls.faults.cluster
        cls.chat = cls.enterClassContext(StandInChat(cluster.lab, "slack"))
        url_file = cluster.root / "chat.url"
        url_file.write_text(cls.chat.url)
        cls.agent = cluster.agent(cluster.druidwatch_config(
            cluster={"druid": {"data_sources": SOURCES[:1]}},
            alerting={"webhooks": [{"url_file": str(url_file), "format": "slack"}]})).start().await_ready()
        cls.watched_since = time.monotonic()

    def setUp(self):
        wait.let_pass_until(self.watched_since + LEARNING_SECONDS)
        self.await_calm()

    def troubles(self):
        return {identity(alert): alert["description"] for alert in self.agent.alerts(state="firing") if is_trouble(alert)}

    def await_calm(self, seconds=ALL_CLEAR_SECONDS):
        began = time.monotonic()
        wait.perhaps(lambda: not self.troubles(), seconds + wait.ALLOWANCE_SECONDS, poll=1)
        self.assertEqual(self.troubles(), {})
        print(f"no alert fires after {time.monotonic() - began:.0f} s", flush=True)

    @contextmanager
    def watching(self):
        """Meanwhile, it notes the alerts and the pictures each second, and prints each new alert."""
        self.journal = Journal(self.agent, lambda alert: (identity(alert), alert["severity"], alert["description"]))
        self.first_seen, self.pictures = {}, []
        began, printed = time.monotonic(), set()

        def look():
            for key in self.journal.firing():
                self.first_seen.setdefault(key, time.monotonic())
                if key[:2] not in printed:
                    printed.add(key[:2])
                    print(f"at {time.monotonic() - began:.0f} s:", *key, flush=True)
            self.pictures.append(self.agent.clusters()[0]["picture"])
            return True

        def watch(ended):
            for _ in ticks(1, ended):
                wait.until(look, 2, "the agent's API answers")

        with in_background(watch):
            yield

    def fired(self, *severities):
        return {name: description for name, severity, description in list(self.first_seen) if severity in severities}

    def assert_warning(self, name, since, seconds, pattern=""):
        """Checks that this warning fires in time, with the pattern in its description. A name without a node stands for any node."""
        def told():
            return [(at, text) for (found, severity, text), at in list(self.first_seen.items())
                    if found.startswith(name) and severity == "warning" and re.search(pattern, text)]

        deadline = since + seconds + wait.ALLOWANCE_SECONDS
        self.assertTrue(wait.perhaps(told, deadline - time.monotonic(), poll=1), f"no {name} /{pattern}/ in {self.fired('warning')}")
        at, description = told()[0]
        print(f"{name} was told after {at - since:.0f} s: {description}", flush=True)
        self.assertLess(at, deadline)

    def assert_only(self, *names):
        """Checks that no alert has paged, and that none of these warnings has fired for another node."""
        self.assertEqual(self.fired("critical"), {})
        kinds = {name.split()[1] for name in names}
        self.assertEqual({name for name in self.fired("warning") if name.split()[1] in kinds} - set(names), set())

    def query_seconds(self, node):
        values = re.findall(rf'^druid_ha_query_seconds{{.*node="{re.escape(node.address)}".*}} (\S+)', self.agent.metrics(), re.MULTILINE)
        self.assertEqual(len(values), 1, f"the gauge of {node.name}")
        return float(values[0])

    def test_1_hidden_faults(self):
        faults, broker = self.faults, self.cluster.brokers[1]
        loses_answers, lacks_lookup, _ = self.cluster.historicals
        source = SOURCES[-1]
        segment = faults.segments(source)[1]
        start = segment["interval"].partition("/")[0][:len("2024-01-01T04")]
        # A Broker without descriptors can't replace the connections that lost answers cost. So these two faults take turns.
        in_turn = [(f"broker NewConnectionsFail {broker.address}", faults.no_new_connections(broker), ""),
                   (f"historical QueriesTimeOut {loses_answers.address}", faults.large_answers_lost(loses_answers), "arge answers")]
        all_the_time = [(f"historical LookupMissing {lacks_lookup.address}", faults.lookup_missing(lacks_lookup), LOOKUP),
                        ("historical SegmentsUnreadable", faults.segment_damaged(source, segment["interval"]),
                         f"(?s)(?=.*{source}).*({start}|{segment['version']})")]

        with self.watching():
            with ExitStack() as lasting:
                began = {}
                for name, fault, _ in all_the_time:
                    began[name] = time.monotonic()
                    lasting.enter_context(fault)
                for name, fault, pattern in in_turn:
                    since = time.monotonic()
                    with self.subTest(name), fault:
                        self.assert_warning(name, since, HIDDEN_TOLD_SECONDS, pattern)
                for name, _, pattern in all_the_time:
                    with self.subTest(name):
                        self.assert_warning(name, began[name], HIDDEN_TOLD_SECONDS, pattern)
            with self.subTest("all-clear"):
                self.await_calm()
        self.assert_only(*(name for name, *_ in in_turn + all_the_time),
                         *(f"historical SegmentsUnreadable {replica['host']}" for replica in segment["locations"]))

    def test_2_slow_historical(self):
        slow = self.faults.slow_historical
        name = f"historical NodeSlow {slow.address}"
        wait.let_pass_until(self.watched_since + WARM_UP_SECONDS + LEARNING_SECONDS)
        with self.watching():
            began = time.monotonic()
            with self.faults.late_answers():
                self.assert_warning(name, began, SLOW_TOLD_SECONDS)
                wait.let_pass(35)  # one more round of sample queries, in which the agent could blame a Broker
                seconds = {node.name: self.query_seconds(node) for node in self.cluster.historicals}
            print(seconds, flush=True)
            self.assertEqual([node for node, value in seconds.items() if value > 1], [slow.name])
            self.await_calm()
        self.assert_only(name)

    def test_3_busy_users_and_new_lookups_are_silent(self):
        lookups = self.faults.lookups
        with self.watching(), self.faults.busy_users():
            began = time.monotonic()
            lookups.put("shops", "v1", {"1": "Vienna"})
            wait.let_pass(30)
            lookups.put("shops", "v2", {"1": "Vienna", "2": "Recife"})
            wait.let_pass(30)
            lookups.remove("shops")
            wait.let_pass_until(began + SLOW_TOLD_SECONDS)
        self.assertEqual(self.fired("warning", "critical"), {})

    def test_4_warm_up_is_silent(self):
        # With so little data, a new JVM is fast at once. So the lab delays its answers.
        began = time.monotonic()
        self.faults.restart_slow_historical()
        with self.faults.late_answers():
            self.await_calm(90)  # the restart itself may raise alerts
            with self.watching():
                wait.let_pass_until(max(began + SLOW_TOLD_SECONDS, time.monotonic() + 30))
        self.assertEqual(self.fired("warning", "critical"), {})

    def test_5_historical_that_pauses_is_the_only_culprit(self):
        victim = self.cluster.historicals[0]
        earlier = len(self.chat.posted)

        def is_all_clear():
            return "[RESOLVED]" in "".join(self.chat.posted[before_repair:]) and not self.troubles() and not self.pictures[-1]["culprits"]

        with self.watching():
            began = time.monotonic()
            with self.faults.pauses(victim):
                wait.perhaps(lambda: "[FIRING]" in "".join(self.chat.posted[earlier:]), HIDDEN_TOLD_SECONDS, poll=1)
                wait.let_pass_until(began + PAUSES_SECONDS)
                before_repair = len(self.chat.posted)
            has_ended = wait.perhaps(is_all_clear, ALL_CLEAR_SECONDS + wait.ALLOWANCE_SECONDS, poll=1)
        messages = self.chat.posted[earlier:]
        print(*messages, sep="\n\n", flush=True)

        with self.subTest("chat"):
            self.assertEqual({node for message in messages for node in nodes_blamed_in(message)}, {victim.address})
            self.assertNotIn("is cut", "\n".join(messages))
        with self.subTest("culprits in the picture"):
            self.assertEqual({(one["tier"], one["node"]) for picture in self.pictures for one in picture["culprits"]},
                             {("historical", victim.address)})
        with self.subTest("connections in the picture"):
            self.assertEqual({(one["from"], one["to"]) for picture in self.pictures for one in picture["connections"]
                              if one["state"] == "broken" or one["cuts"]}, set())
        self.assertTrue(has_ended, f"no all-clear: {self.troubles()}")


if __name__ == "__main__":
    unittest.main()
