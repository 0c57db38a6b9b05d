"""Measures what watching costs a ZooKeeper ensemble, by the counts of its members, and what it costs the agent. docs/costs.md has the
same figures."""
import itertools
import re
import threading
import time
import unittest

from measured import Metrics, missed_rounds, optimised
from stage import Agent, Lab, wait, yaml
from lab.usage import cpu_seconds
from lab.zookeeper import Ensemble

MEMBERS = 5
HANDSHAKES = 30  # how many handshakes are measured; one comes every 2 s
SECONDS_APART = 2
SUSPICIOUS_SECONDS = 10  # for so long after a change, the agent asks more often
# For each member and minute, with the default intervals, as in docs/costs.md:
WORDS = 12.2  # ruok and mntr every 10 s, conf every 5 min
HANDSHAKE_LINES = 30  # lines of log: every member logs each session
CLOSED_LINES = 30 / MEMBERS  # lines of log: the member that was asked also logs the end of the session
TRACES = 3  # how often a member may log a stack trace in a minute: it does so if this machine delays the end of a session
CONNECTIONS = 2  # kept connections: the held session; one member also has the session that watches the tree
CPU_SHARE = 0.003
OWN_WORDS_APART = 0.25  # seconds
SECONDS_OF_A_WORD = 0.00036  # CPU time of `Yardstick` beside other tests, on the machine of CPU_SHARE; a slower machine is allowed more


def handshakes(agent):
    """How many new sessions the agent has asked for since its start."""
    return sum(sample.value for sample in Metrics(agent)["druid_ha_probe_duration_seconds_count"]
               if sample.labels["question"] == "new_session")


def asks_in_usual_interval(agent):
    """After a change, the agent asks for ten sessions a second. An ensemble that has just started may still change."""
    before = handshakes(agent)
    wait.let_pass(SECONDS_APART)
    return handshakes(agent) - before <= 2


class Count:
    """What the members have counted up to now. Reading this costs each of them one four-letter word."""

    def __init__(self, ensemble):
        words = [member.word("mntr") for member in ensemble.members]
        told = [dict(line.split("\t", 1) for line in answer.splitlines()) for answer in words]
        self.connections = [int(one["zk_num_alive_connections"]) - 1 for one in told]  # without our own connection
        self.sessions = sum(int(one.get("zk_global_sessions", 0)) for one in told if one["zk_server_state"] == "leader")
        self.transactions = int(re.search(r"^Zxid: 0x([0-9a-f]+)", ensemble.leader().word("srvr"), re.MULTILINE)[1], 16)
        self.lines = [member.log.read_text(errors="replace").splitlines() for member in ensemble.members]


class Yardstick(threading.Thread):
    """Sends `ruok` to one member while the agent is measured, and counts its own CPU time. Like the agent, it sleeps between two words:
    beside other tests, each word then begins with cold caches, which a loop without pauses does not show."""

    def __init__(self, member):
        super().__init__(daemon=True)
        self.member, self.words, self.seconds, self.ends = member, 0, 0, threading.Event()

    def run(self):
        while not self.ends.wait(OWN_WORDS_APART):
            self.member.word("ruok")
            self.words, self.seconds = self.words + 1, time.thread_time()

    def stop(self):
        self.ends.set()
        self.join()


class Footprint(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.lab = Lab()
        cls.addClassCleanup(cls.lab.remove)
        cls.ensemble = Ensemble(cls.lab, members=MEMBERS)
        for member in cls.ensemble.members:
            member.nice_when_ready = -15  # if a member answers late, the agent asks all of them more often
        cls.ensemble.start().await_ready()
        cls.ensemble.await_leader()
        watched = {"name": "zookeeper", "zookeeper": {"ensemble": [member.address for member in cls.ensemble.members]}}
        cls.agent = Agent(cls.lab, yaml.dump({"clusters": [watched]})).start().await_ready()
        wait.until(lambda: not cls.agent.alerts(state="pending"), 10, "no alert is pending")
        wait.until(lambda: asks_in_usual_interval(cls.agent), SUSPICIOUS_SECONDS + 2 * SECONDS_APART, "the usual interval")
        cls.measure()

    @classmethod
    def measure(cls):
        """Measures from one handshake until `HANDSHAKES` more have followed."""
        first = handshakes(cls.agent)
        wait.until(lambda: handshakes(cls.agent) > first, SECONDS_APART + 2, "a handshake begins the measurement", poll=0.02)
        first, cls.before, cpu, began = handshakes(cls.agent), Count(cls.ensemble), cpu_seconds(cls.agent), time.monotonic()
        cls.yardstick = Yardstick(cls.ensemble.members[0])
        cls.yardstick.start()
        wait.until(lambda: handshakes(cls.agent) >= first + HANDSHAKES, SECONDS_APART * HANDSHAKES,
                   f"{HANDSHAKES} handshakes", poll=5)  # polls seldom, because each poll is a scrape of the agent
        cls.yardstick.stop()
        cls.minutes = (time.monotonic() - began) / 60
        cls.handshakes, cls.after, cls.cpu = handshakes(cls.agent) - first, Count(cls.ensemble), cpu_seconds(cls.agent) - cpu

    def lines_of_member(self, index):
        """How many new lines the member's log has without stack traces, how many of them are about four-letter words, and how many stack
        traces there are. Leaves out the lines of our own words."""
        new = self.after.lines[index][len(self.before.lines[index]):]
        entries = [line for line in new if re.match(r"\d\d:\d\d:", line)]
        traces = sum(line.startswith("\tat ") and not before.startswith("\tat ") for before, line in itertools.pairwise(new))
        ours = sum("srvr command" in line for line in entries) + 1 + (self.yardstick.words if index == 0 else 0)
        return len(entries) - ours, sum("command from" in line for line in entries) - ours, traces

    def test_sessions_are_asked_for_no_oftener_than_promised(self):
        self.assertLessEqual(self.handshakes / self.minutes, 60 / SECONDS_APART * 1.1)

    def test_a_handshake_is_two_transactions_and_nothing_else_is_written(self):
        written = self.after.transactions - self.before.transactions
        print(f"{written} transactions for {self.handshakes:.0f} handshakes in {self.minutes:.2f} min")
        self.assertLessEqual(written, 2 * self.handshakes + 2)

    def test_sessions_are_not_left_behind(self):
        print(f"{self.after.sessions} sessions; connections of each member: {self.after.connections}")
        self.assertLessEqual(self.after.sessions, MEMBERS + 2)  # the held sessions, the one that watches, and one handshake in progress
        self.assertLessEqual(max(self.after.connections), CONNECTIONS + 1)

    def test_each_members_log_grows_slowly(self):
        for index, member in enumerate(self.ensemble.members):
            lines, words, traces = self.lines_of_member(index)
            print(f"{member.name}: {words / self.minutes:.1f} words, {lines / self.minutes:.1f} lines of log and "
                  f"{traces / self.minutes:.1f} stack traces a minute")
            self.assertLessEqual(words, WORDS * self.minutes + 2)
            self.assertLessEqual(lines, (WORDS + HANDSHAKE_LINES + CLOSED_LINES) * self.minutes + 3 + TRACES)
            self.assertLessEqual(traces, TRACES * self.minutes)

    def test_it_takes_little_of_a_core(self):
        share, word = self.cpu / (60 * self.minutes), self.yardstick.seconds / self.yardstick.words
        print(f"the agent takes {100 * share:.2f} % of a core for {MEMBERS} members; one ruok takes {1e6 * word:.0f} µs of this process")
        self.assertLessEqual(*missed_rounds(self.agent))
        if not optimised(self.agent.binary):
            self.skipTest("a build for debugging or with sanitizers: its time says nothing about the one that is shipped")
        self.assertLess(share, CPU_SHARE * max(1, word / SECONDS_OF_A_WORD))


if __name__ == "__main__":
    unittest.main()
