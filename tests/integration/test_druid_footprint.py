"""Measures what watching costs Druid's processes and the agent, by the CPU time that the kernel counts. docs/costs.md has the same
figures.

The limits are for the machine on which those were measured. If curl needs more CPU time on this machine for the same work, the limits
are higher.
"""
import statistics
import unittest
from time import monotonic

from measured import Metrics, optimised
from stage import DruidCluster, Unavailable, alerting, wait
from lab.place import in_parallel
from lab.questions import OF_ITSELF, QUESTIONS, ask
from lab.usage import cpu_seconds
from yardstick import Curl

BROKERS = 4
WARM_UP = 200  # times that each question is asked first; only then has the JVM compiled the code that answers it
SUSPICIOUS_SECONDS = 12  # the agent asks more often for ten seconds after a change, and the start brings changes
WATCHED_SECONDS = 30  # every question comes at least once, apart from the one for the properties
ALONE_SECONDS = 15
PAIRS = 2  # measurements with and without the agent, in turn, because the CPU time of a JVM varies
AGENT_SHARE = 0.015
DRUID_SHARE = 0.005
CURLS_SHARE = 0.014  # the share of a core that curl uses on the machine of the documentation
CURL_SECONDS = 15
WAVERS = 0.001  # the least variation that is assumed, because two measurements may be equal by chance


def warm_up(druid):
    for question in QUESTIONS[druid.role]:
        ask(druid, question, WARM_UP)


def spent_in(long, counts):
    """By how much each of the counts grows per second, measured for `long` seconds; and how many seconds these really were."""
    before, began = counts(), monotonic()
    wait.let_pass(long)
    seconds = monotonic() - began
    return [(late - early) / seconds for early, late in zip(before, counts())], seconds


class DruidFootprint(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        try:
            cls.cluster = DruidCluster(brokers=BROKERS, tls=True)
            cls.cluster.start().await_ready()
        except Unavailable as reason:
            raise unittest.SkipTest(f"real Druid can't be had: {reason}")
        cls.addClassCleanup(cls.cluster.down)
        # With its own hold, SinglePoint would be pending for an hour, and in the first minute the agent would ask the balancer more often.
        settled = alerting({"SinglePoint": "1s"})
        cls.agent = cls.cluster.agent(cls.cluster.druidwatch_config([], alerting=settled))
        cls.curls = [Curl(cls.cluster.lab, druid, cls.cluster.tls.section()) for druid in cls.cluster.druids]
        in_parallel([lambda druid=druid: warm_up(druid) for druid in cls.cluster.druids])
        cls.measure()

    @classmethod
    def rounds(cls):
        """How often the first master was asked whether it leads."""
        return max(sample.value for sample in Metrics(cls.agent)["druid_ha_probe_duration_seconds_count"]
                   if sample.labels["question"] == "coordinator_is_leader") / len(cls.cluster.masters)

    @classmethod
    def measure(cls):
        cls.watched, cls.alone, cls.agents, cls.curled = [], [], [], []
        for _ in range(PAIRS):
            cls.agent.start().await_ready()
            wait.until(lambda: cls.rounds() > SUSPICIOUS_SECONDS, SUSPICIOUS_SECONDS,
                       "its first seconds are over, in which it asks more", poll=1)
            begun, own = cls.rounds(), cpu_seconds(cls.agent)
            shares, seconds = cls.shares(WATCHED_SECONDS)  # nobody scrapes the agent in this time
            cls.watched.append(shares)
            cls.agents.append((cpu_seconds(cls.agent) - own) / seconds)
            if cls.rounds() < begun + 0.8 * WATCHED_SECONDS:
                raise AssertionError("it did not ask every second")
            cls.agent.terminate()
            cls.alone.append(cls.shares(ALONE_SECONDS)[0])
            cls.curled.append(cls.share_of_curls())
        cls.slowness = max(1, min(cls.curled) / CURLS_SHARE)
        print(f"curl takes {100 * min(cls.curled):.2f} % of a core: the bounds are {cls.slowness:.2f} times those of the documentation")

    @classmethod
    def share_of_curls(cls):
        in_parallel([lambda curl=curl: curl.start().await_ready() for curl in cls.curls])
        (share,), _ = spent_in(CURL_SECONDS, lambda: [sum(map(cpu_seconds, cls.curls))])
        in_parallel([curl.kill for curl in cls.curls])
        return share

    @classmethod
    def shares(cls, long):
        """The share of a core that each of Druid's processes uses, measured for `long` seconds; and how many seconds these really
        were."""
        return spent_in(long, lambda: [cpu_seconds(druid, but_for=OF_ITSELF) for druid in cls.cluster.druids])

    def test_the_agent_takes_little_of_a_core(self):
        share = min(self.agents)  # the smallest, because other work on this machine can only increase it
        print(f"the agent takes {100 * share:.2f} % of a core for {len(self.cluster.druids)} processes of Druid, by TLS, ZooKeeper and the metadata store")
        if not optimised(self.agent.binary):
            self.skipTest("a build for debugging or with sanitizers: its time says nothing about the one that is shipped")
        self.assertLess(share, AGENT_SHARE * self.slowness)

    def more_than_alone(self, druid):
        index = self.cluster.druids.index(druid)
        watched, alone = (min(shares[index] for shares in runs) for runs in (self.watched, self.alone))
        print(f"{druid.name}: {100 * (watched - alone):.2f} % of a core, {100 * watched:.2f} % watched and {100 * alone:.2f} % alone")
        return watched - alone

    def wavers(self, druid):
        """By how much the share of this process differs between two measurements without the agent."""
        alone = [shares[self.cluster.druids.index(druid)] for shares in self.alone]
        return max(WAVERS, max(alone) - min(alone))

    def test_each_process_of_druid_takes_hardly_more_than_alone(self):
        for alike in (self.cluster.masters, self.cluster.brokers, self.cluster.routers):
            more, wavers = (statistics.mean(map(of_one, alike)) for of_one in (self.more_than_alone, self.wavers))
            print(f"{alike[0].name} and those alike waver by {100 * wavers:.2f} % alone")
            with self.subTest(alike[0].name):
                self.assertLess(more, DRUID_SHARE * self.slowness + wavers)


if __name__ == "__main__":
    unittest.main()
