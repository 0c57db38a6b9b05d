"""Watches a cluster with segments of each release of Druid that the lab has. The agent has its default holds and intervals.

DRUIDWATCH_DRUID_RELEASES="25 37" runs only these releases.
"""
import os
import subprocess
import unittest

from druid_masters import node, of_a_slow_failover, of_both_roles
from lab.artifacts import Unavailable, druid_classpath
from lab.data import API, ROWS
from lab.druid_releases import RELEASES
from stage import FAULTS, TIMEOUT, WATCHDOG, Journal, Stage, ask, wait

ROLES = ("coordinator", "overlord")
# All in seconds.
SESSION = 15  # with a shorter one, so many processes lose their sessions on a busy machine
BUDGET = SESSION + 5  # of a failover
NO_STANDBY = 15  # its hold
POLL = 2
SLOW_POLL = 60  # of the rules and the counts of segments
PAGED_WITHIN = 30  # after queries begin to count less


class AnyRelease(Stage):
    """The tests are numbered, because alerts about a past failover stay for minutes, and a lost quorum may leave two leaders."""

    release: int

    @classmethod
    def setUpClass(cls):
        try:
            druid_classpath(cls.release)
        except Unavailable as reason:  # after a skip, the run would pass without this release
            raise AssertionError(str(reason)) from None
        cls.shape = {"release": cls.release, "data": True, "session_timeout_ms": SESSION * 1000}
        super().setUpClass()

    def test_1_a_healthy_cluster_is_silent_and_says_what_is_not_watched(self):
        self.assertEqual({ask.get(druid.url + "/status").json["version"] for druid in self.cluster.druids},
                         {RELEASES[self.release].version})
        journal = Journal(self.agent)
        journal.watch(SLOW_POLL)
        self.assertEqual(journal.told(), {})
        self.assertEqual([alert["labels"]["alertname"] for alert in self.alertmanager.alerts()], [WATCHDOG])
        # Some holds are longer than this test. SinglePoint is right, because all servers are on one host.
        self.assertEqual([alert for alert in self.agent.alerts(state="pending") if alert["alert"] != "DruidHaSinglePoint"], [])

        (shown,) = self.agent.clusters()
        print(shown["sentence"])
        self.assertTrue(shown["stands"], shown["sentence"])
        not_watched = shown["sentence"].partition("Not watched:")[2]
        self.assertEqual("duties" in not_watched, self.release < 32, shown["sentence"])
        self.assertEqual("SQL" in not_watched, not RELEASES[self.release].has_sql, shown["sentence"])
        self.assertEqual((check := self.check()).returncode, 0, check.stdout + check.stderr)

    def check(self):
        return subprocess.run([self.agent.binary, "check", f"--config.file={self.agent.config_file}"], capture_output=True, text=True)

    def test_1_segments_that_stay_in_deep_storage_are_no_fault(self):
        data = self.cluster.data
        data.post(f"{API}rules/archive", [{"type": "loadByInterval", "interval": "2024-01-01/PT3H",
                                           "tieredReplicants": {"_default_tier": 1}},
                                          {"type": "loadForever", "tieredReplicants": {"_default_tier": 0}}])
        data.ingest("archive")
        wait.for_server(lambda: data.get("loadstatus").get("archive") == 25, "the newer segments are loaded", poll=1)
        wait.let_pass(12)  # two runs of the duties
        print("loadstatus?simple:", data.get("loadstatus?simple"))
        self.assertEqual((check := self.check()).returncode, 0, check.stdout)

    def test_2_a_lost_historical_with_only_copies_pages_beside_a_new_data_source(self):
        data = self.cluster.data
        data.read_slowly("fresh", None, appendToExisting=True)  # so it has a pending segment, as a new stream has
        self.addCleanup(data.cancel_tasks, "fresh")
        wait.for_server(lambda: "GET" in data.row_source.log_tail(), "the task reads", poll=1)
        if self.release >= 37:
            wait.for_server(lambda: data.get("loadstatus").get("fresh") == "NaN", "the Coordinator lists the new data source", poll=1)
        victim = data.holder_of_only_copies()

        def lose():
            data.hide_deep_storage()
            victim.kill()
            wait.for_server(lambda: data.rows() not in (None, ROWS), "a query counts less", poll=0.3)
            text = self.agent.await_alert("DruidHaSegmentsUnavailable", PAGED_WITHIN, tier="historical", severity="critical")["description"]
            self.assertIn("single (", text)
            self.assertIn(victim.address, text)
            self.assertNotIn("double", text)
            return [victim.name]

        def heal():
            self.cluster.repair()
            data.await_whole()

        must = {"historical SegmentsUnavailable": "", f"historical NodeDown {node(victim)}": None}
        self.see_through("historical", lose, heal, must, POLL)
        self.held_by_alertmanager(must)

    def test_3_a_killed_leader_is_a_master_down_and_a_failover(self):
        old, (new,) = self.cluster.leader(), self.cluster.standbys()
        must = {f"master NodeDown {node(old)}": "", **dict.fromkeys(of_both_roles("NoStandby"), "master NodeDown")}
        may = []

        def kill():
            touched = FAULTS["leader"](self.cluster)
            # The agent knows the time without a leader only to a poll.
            wait.perhaps(lambda: all(map(new.leads, ROLES)), BUDGET - POLL)
            may.extend(name for role in ROLES if not new.leads(role) for name in of_a_slow_failover(self.cluster, role))
            wait.for_server(lambda: all(map(new.leads, ROLES)), f"{new.name} leads")
            self.assertIn(node(new), self.agent.await_alert("DruidHaFailedOver", POLL + TIMEOUT, tier="coordinator")["description"])
            return touched

        self.see_through("leader", kill, self.cluster.repair, must, NO_STANDBY + POLL + TIMEOUT, may)
        self.held_by_alertmanager(must)

    def test_4_a_lost_quorum_is_the_cause_of_no_leader(self):
        cause = "zookeeper QuorumLost"
        may = [*(f"zookeeper MemberDown {node(member)}" for member in self.cluster.zookeepers), *of_both_roles("NoStandby")]
        if self.release < 37:  # their Curator may leave two leaders when the quorum is back
            may += of_both_roles("MultipleLeaders")
        self.provoke("quorum", {cause: "", **dict.fromkeys(of_both_roles("NoLeader"), cause)}, BUDGET + POLL + TIMEOUT, may)


def load_tests(loader, tests, pattern):
    releases = os.environ.get("DRUIDWATCH_DRUID_RELEASES", "").split() or RELEASES
    classes = [type(f"Druid{release}", (AnyRelease,), {"release": int(release)}) for release in releases]
    return unittest.TestSuite(map(loader.loadTestsFromTestCase, classes))


if __name__ == "__main__":
    unittest.main()
