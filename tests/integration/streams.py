"""Watches a Druid that works for an hour, and then loses segments in the middle of its work. The agent has its default settings.

DRUIDWATCH_WORK_MINUTES shortens the hour.
"""
import collections
import itertools
import os
import re
import subprocess
import sys
import time
import unittest

from lab.data import ROWS
from lab.harm import SOURCE
from lab.rolling_restart import restart_all
from lab.streams import BATCH, SOURCES, WorkingCluster
from stage import Journal, wait

MINUTES = float(os.environ.get("DRUIDWATCH_WORK_MINUTES", "60"))
PAGED_WITHIN = 30  # seconds after queries begin to count less
PERIOD = 60  # seconds between two runs of the Coordinator
CHECK_PAUSE = 11  # seconds; no part of the Coordinator's period
DROPPED = "abandoned"  # a data source
UNEXPLAINED_BATCH = rf"^DRUID UNKNOWN .*\nunknown: It is not known whether segments of {BATCH} \([^)]*\) went with a Historical.\nconfig"
FAULTS = ("critical", "warning")
LOST = {"alert": "DruidHaSegmentsUnavailable", "tier": "historical", "severity": "critical"}
# While a process is away, these warnings about it are true.
OF_A_STOPPED_PROCESS = {"DruidHa" + name for name in (
    "NodeDown", "MemberDown", "NoStandby", "NoRedundancy", "QuorumAtRisk", "NoFailoverCandidate", "ReplicationBroken")}


class Streams(unittest.TestCase):
    """The tests are numbered, because the losses need the data of the hour."""

    copies: int

    @classmethod
    def setUpClass(cls):
        cls.work = cls.enterClassContext(WorkingCluster(cls.copies))
        cls.cluster = cluster = cls.work.cluster
        cls.work.data.set_copies(DROPPED, cls.copies)
        cls.work.data.ingest(DROPPED)
        wait.for_server(lambda: cls.work.data.rows(DROPPED) == ROWS, f"{DROPPED} is loaded", poll=1)
        file = cluster.druidwatch_config(cluster={"druid": {"data_sources": [*SOURCES, SOURCE]}},
                                         storage={"path": str(cluster.lab.folder("history"))},
                                         alerting={"flap_damping": {"calm": "0s"}})  # or the second loss would find the alert firing
        cls.agent = cluster.agent(file).start().await_ready()

    @classmethod
    def tearDownClass(cls):
        if folder := os.environ.get("DRUIDWATCH_RECORDINGS"):
            wait.let_pass(12)  # the agent writes every 10 s
            subprocess.run([cls.agent.binary, "record", f"--url={cls.agent.url}", "--from=2h", "--anonymous",
                            f"--out={folder}/druid-streams-{cls.copies}.recording"], check=True)

    def setUp(self):
        self.await_calm()

    def await_calm(self):
        def is_calm():
            alerts = [alert for alert in self.agent.alerts() if alert["state"] != "resolved" and alert["severity"] in FAULTS]
            (shown,) = self.agent.clusters()
            return not alerts and shown["stands"] and shown["headroom"]["historical"] == self.copies - 1
        wait.for_server(is_calm, "the cluster is healthy, and its copies are counted", poll=1)

    def check_until(self, moment):
        """Runs `check` again and again. Notes what Druid was doing meanwhile."""
        was_ok = True
        while time.monotonic() < moment:
            doing = {"a hand-off": self.work.is_handing_over(), "a waiting segment": self.work.does_batch_segment_wait(), "all": True}
            check = subprocess.run([self.agent.binary, "check", f"--config.file={self.agent.config_file}"], capture_output=True, text=True)
            self.checks.update(name for name, is_so in doing.items() if is_so)
            # While a batch job's segments are being loaded, a single count can't tell them from lost ones. The next run must know.
            is_loading = was_ok and doing["a waiting segment"] and re.search(UNEXPLAINED_BATCH, check.stdout)
            was_ok = check.returncode == 0
            if not was_ok and not is_loading:
                self.wrong.append(f"{time.strftime('%X')} {doing}: {check.stdout}")
                print(self.wrong[-1], file=sys.__stderr__, flush=True)  # sys.stdout appears only after the hour
            self.calm.watch(CHECK_PAUSE)

    def during(self, maintenance):
        """Only warnings about the stopped processes may fire."""
        before = {(alert["alert"], alert["since"]) for alert in self.agent.alerts()}
        maintenance()
        wait.for_server(self.work.has_ended_a_run, "the new Coordinator has ended its first run", poll=1)
        self.await_calm()
        for alert in self.agent.alerts():
            if (alert["alert"], alert["since"]) in before or alert["state"] == "pending" or alert["severity"] not in FAULTS:
                continue
            print(f"{alert['severity']} during {maintenance.__name__}: {alert['description']}", flush=True)
            if alert["alert"] not in OF_A_STOPPED_PROCESS:
                self.wrong.append(alert["description"])

    def kill_leader(self):
        leader = self.cluster.leader()
        leader.kill().start().await_ready()
        self.cluster.await_settled()

    def crash_historical(self):
        victim = self.cluster.historicals[0].kill()
        wait.let_pass(self.cluster.session_timeout + 45)  # the Brokers send queries to it until its session ends
        victim.start().await_ready()

    def move_segments(self):
        """Decommissioning makes the Coordinator move segments. Its own balancing may move none in so small a cluster."""
        data = self.work.data
        leaving = max(self.cluster.historicals, key=lambda one: len(self.work.segments_at(one, SOURCE)))
        held = self.work.segments_at(leaving, SOURCE)

        def is_done():
            self.calm.firing()
            return held - self.work.segments_at(leaving, SOURCE)

        data.configure(decommissioningNodes=[leaving.address])
        wait.for_server(is_done, "segments have moved", poll=1)
        data.configure(decommissioningNodes=[])
        # Until its next run, the Coordinator may count a moved segment as unavailable. `check` looks only once, and would warn.
        self.calm.watch(PERIOD + CHECK_PAUSE)

    def restart_all(self):
        self.wrong += restart_all(self.cluster, self.agent).found.values()

    def test_1_an_hour_of_work_raises_nothing(self):
        self.checks, self.wrong, self.calm = collections.Counter(), [], Journal(self.agent)
        began = time.monotonic()
        self.move_segments()
        self.check_until(began + MINUTES * 15)
        self.during(self.kill_leader)
        if self.copies > 1:
            self.during(self.crash_historical)
            self.check_until(began + MINUTES * 25)
            self.during(self.restart_all)
        self.check_until(began + MINUTES * 60)

        tasks = collections.Counter(self.work.finished_tasks())
        print(f"runs of check: {dict(self.checks)}; tasks: {dict(tasks)}", flush=True)
        self.assertEqual(self.wrong, [])
        self.assertEqual({name: alert["description"] for name, alert in self.calm.fired.items() if alert["severity"] != "info"}, {})
        self.assertEqual(set(self.checks), {"all", "a hand-off", "a waiting segment"})
        self.assertEqual(set(tasks), {"index_kafka", "index", "compact"})

    def holders_of_most_segments(self):
        """As many Historicals as a segment has copies."""
        historicals = self.cluster.historicals
        held = {one: self.work.segments_at(one, SOURCE) for one in historicals}

        def only_there(group):
            return set.union(*held.values()).difference(*(held[one] for one in historicals if one not in group))
        return max(itertools.combinations(historicals, self.copies), key=lambda group: len(only_there(group)))

    def lose_when(self, is_time):
        # Without deep storage, the Coordinator can't replace the copies.
        files = self.work.data.deep_storage / SOURCE
        wait.for_server(is_time, is_time.__name__, poll=0.5)
        victims = self.holders_of_most_segments()
        files.rename(files.with_suffix(".away"))
        try:
            for victim in victims:
                victim.terminate()
            wait.for_server(lambda: self.work.data.rows(SOURCE) not in (None, ROWS), "a query counts less", poll=0.3)
            began = time.monotonic()
            text = self.agent.await_alert(seconds=PAGED_WITHIN, **LOST)["description"]
            print(f"{is_time.__name__}: paged {time.monotonic() - began:.1f} s after a query counted less: {text}", flush=True)
            self.assertIn(f"{SOURCE} (", text)
        finally:
            files.with_suffix(".away").rename(files)
            for victim in victims:
                victim.start().await_ready()

    def test_2_a_loss_in_a_hand_off_pages(self):
        self.lose_when(self.work.is_handing_over)

    def test_3_a_loss_pages_while_a_batch_segment_waits(self):
        self.lose_when(self.work.does_batch_segment_wait)

    def test_4_a_dropped_data_source_is_no_lost_segment(self):
        """It comes last, because the data is unknown for an hour if the data source has 2 % of all bytes."""
        journal = Journal(self.agent)
        self.work.drop(DROPPED)
        wait.for_server(lambda: self.work.data.rows(DROPPED) == 0, f"{DROPPED} is gone", poll=1)
        journal.watch(180)
        raised = {alert["alert"] for alert in journal.fired.values() if alert["severity"] in FAULTS}
        self.assertLessEqual(raised, {"DruidHaDataSourceShrank"})
