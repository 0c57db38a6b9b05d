"""The base of the integration tests: it breaks real servers while an agent watches them, and checks which alerts fire."""
import math
import os
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lab"))

from lab import ask, viewpoint, wait, yaml  # noqa: E402,F401
from lab.agent import Agent  # noqa: E402,F401
from lab.alertmanager import Alertmanager  # noqa: E402
from lab.artifacts import Unavailable  # noqa: E402
from lab.cluster import DruidCluster, merged  # noqa: E402
from lab.faults import FAULTS  # noqa: E402
from lab.place import Lab  # noqa: E402,F401
from lab.webhook import Webhook  # noqa: E402

import shipped  # noqa: E402
from tiles import WORDS, Tiles  # noqa: E402

WATCHDOG = "DruidHaWatchdog"
TIMEOUT = 2  # seconds that one question may take
SENT = 1  # seconds until Alertmanager knows that an alert fires or has resolved
WHOLE = os.environ.get("DRUIDWATCH_EXTENDED") == "1"
RECORDINGS = os.environ.get("DRUIDWATCH_RECORDINGS")  # a folder for a recording of each class of tests
RECORDED_EVERY = 11  # seconds: an agent writes its recording every 10 s
SERIES_ENDS = 120  # seconds for which the alert about a series of outages stays after the repair (docs/health.md)
CALM_AGAIN = 30  # seconds until all alerts have resolved after a repair; the agent asks some questions only so often


def identity(alert):
    """Two alerts with the same identity are the same alert: "master NodeDown 127.0.0.1:8081"."""
    return " ".join(filter(None, [alert["tier"], alert["alert"].removeprefix("DruidHa"), alert.get("node")]))


def invariant(name):
    """The tier and the name in an identity."""
    return tuple(name.split()[:2])


def group(tier, name):
    """The group of an invariant's alerts in the shipped alertmanager.yml."""
    return name if name == "HostDown" else "master" if tier in ("coordinator", "overlord") else tier


def alerting(holds=()):
    """The section `alerting` of a configuration, with other holds by the names of invariants. Flap damping is switched off, because the
    tests break the same things again and again."""
    return {"overrides": [{"alert": "DruidHa" + name, "hold": hold} for name, hold in dict(holds).items()],
            "flap_damping": {"calm": "0s"}}


def extended(test):
    """Marks a test that only DRUIDWATCH_EXTENDED=1 runs, because another one shows the same without servers: tests/scripts/test_recordings.py
    replays what an agent was told during this fault, or a unit test counts the time."""
    test.is_extended = True
    return test


def is_wanted(test):
    """Whether this run has this method of a test class."""
    return WHOLE or bool(RECORDINGS) or not getattr(test, "is_extended", False)


class Journal:
    """Keeps every alert that fired while a fault lasted."""

    def __init__(self, agent, identity=identity):
        self.agent, self.identity = agent, identity
        self.fired = {}

    def firing(self):
        """The alerts that fire now, by identity."""
        now = {self.identity(alert): alert for alert in self.agent.alerts(state="firing") if alert["alert"] != WATCHDOG}
        for name, alert in now.items():
            self.fired.setdefault(name, alert)
        return now

    def told(self, names=None):
        """What these alerts said when they first fired, with their evidence."""
        return {name: [alert["since"], alert["description"], *(f"{word['who']}: {word['said']} ({word['at']})" for word in alert["evidence"])]
                for name, alert in self.fired.items() if names is None or name in names}

    def watch(self, seconds):
        """Collects the firing alerts for `seconds` seconds."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.firing()
            wait.let_pass(0.2)


# These alerts are about the past, so they fire for minutes after the end of the fault.
OF_THE_PAST = ("DruidHaMultipleLeaders", "DruidHaLeaderFlapping", "DruidHaFailoverSlow", "DruidHaFailsOften")


def troubles(alerts):
    """Leaves out events, and alerts about the past. The others say what is wrong now."""
    return [alert for alert in alerts if alert["severity"] in ("critical", "warning") and alert["alert"] not in OF_THE_PAST]


class Watched(unittest.TestCase):
    """The base of tests with an `agent` that watches healthy servers. Each test breaks them and repairs them."""

    agent = None
    identity = staticmethod(identity)
    standing = frozenset()  # identities of alerts that fire all the time, because they are true there

    def setUp(self):
        self.await_calm()

    def await_calm(self):
        """Waits until no alert is firing or pending, apart from alerts about the past."""
        def open_troubles():
            return {self.identity(alert): alert["description"] for alert in troubles(self.agent.alerts())
                    if alert["state"] in ("firing", "pending") and self.identity(alert) not in self.standing}
        try:
            wait.until(lambda: not open_troubles(), self.time_to_calm(), "druidwatch calls all of it healthy", poll=0.2)
        except wait.NotInTime as late:
            self.fail(f"{late}: {open_troubles()}")

    def time_to_calm(self):
        """If the outages of several tests follow each other closely, the agent rightly reports a service that fails most of the time."""
        is_series = any("most of the time" in alert["summary"] for alert in self.agent.alerts(state="firing"))
        return CALM_AGAIN + (SERIES_ENDS if is_series else 0)

    def see_through(self, what, breaking, healing, must, within, may=()):
        """Causes a fault, waits until everything in `must` fires, repairs it, and waits until all alerts have resolved.

        `must` maps the identity of an alert to the cause that it must name. The cause "" means that it must name no cause; None means
        that both is right. All of them must fire within `within` seconds. That is what druidwatch promises: the longest hold among
        them, the poll interval, the timeout, and the time that other witnesses need. Every other alert that fires must be in `may`.
        Alerts with the severity info may always fire, for example that another node leads. While servers come back, warnings may fire
        too: a slow machine needs longer for that than their holds.
        """
        self.await_end_told(must)
        journal = Journal(self.agent, self.identity)
        before = set(journal.firing()) | self.standing
        broken_at = time.monotonic()
        touched = []
        try:
            touched += breaking()
            self.await_fired(journal, must, within, what)
            self.check_notified(what, must, may, broken_at)
        finally:
            took = time.monotonic() - broken_at
            journal.firing()
            of_the_fault = set(journal.fired)
            healing()
        print(f"{what} ({', '.join(touched)}): all {len(must)} alerts after {took:.1f} s", flush=True)
        self.await_resolved(journal, what)
        others = {name for name in self.others(journal, [*must, *may, *before])
                  if name in of_the_fault or journal.fired[name]["severity"] == "critical"}
        others = {name for name in others if " FailsOften " not in name}  # true, if earlier tests have broken the same node
        self.assertFalse(others, f"{what} raised more than the catalog says: {journal.told(others)}")

    def await_end_told(self, must):
        """Waits until a person was told that earlier alerts like these are over. Only `Stage` does that."""

    def check_notified(self, what, must, may, since):
        """Checks what a person was notified of. Only `Stage` does that."""

    def await_resolved(self, journal, what):
        def left():
            return troubles(alert for name, alert in journal.firing().items() if name not in self.standing)
        try:
            wait.until(lambda: not left(), self.time_to_calm(), f"{what}: what fired resolves after healing", poll=0.2)
        except wait.NotInTime as late:
            self.fail(f"{late}; there is still {left()}")

    def await_fired(self, journal, must, within, what):
        """Waits until each of these alerts has fired at some time, and checks that it has its cause and evidence."""
        def all_known():
            journal.firing()
            return set(must) <= set(journal.fired)
        try:
            wait.until(all_known, within, f"{what}: {sorted(must)}", poll=0.1)
        except wait.NotInTime as late:
            self.fail(f"{late}; it raised {journal.told()}")
        for name, cause in must.items():
            if cause is not None:
                self.assertEqual(journal.fired[name]["probable_cause"], cause, f"{what}: the cause of {name}; it raised {journal.told()}")
            self.assertTrue(journal.fired[name]["evidence"], f"{what}: {name} names no evidence")

    @staticmethod
    def others(journal, expected):
        return {name for name, alert in journal.fired.items() if name not in expected and alert["severity"] != "info"}


class Stage(Watched):
    """The base of tests with a real Druid cluster, which all tests of a class share. The agent sends its alerts to a real Alertmanager."""

    shape = {}
    settings = {}
    old_groups = frozenset()  # of warnings, which Alertmanager still had when the fault began

    @classmethod
    def setUpClass(cls):
        try:
            cls.cluster = DruidCluster(watched_through_paths=viewpoint.possible(), **cls.shape)
            cls.cluster.start().await_ready()
        except Unavailable as reason:
            raise unittest.SkipTest(f"real Druid can't be had: {reason}")
        cls.addClassCleanup(cls.cluster.down)
        if cls.cluster.data:
            cls.cluster.data.load()
        cls.alertmanager = Alertmanager(cls.cluster.lab)
        settings = merged({"alerting": alerting()}, cls.settings)
        if RECORDINGS:
            settings["storage"] = {"path": str(cls.cluster.lab.folder("storage-of-druidwatch"))}
        cls.agent = cls.cluster.agent(cls.cluster.druidwatch_config([cls.alertmanager.url], **settings))
        if WHOLE:
            cls.webhook = Webhook(cls.cluster.lab).start()
            cls.addClassCleanup(cls.webhook.stop)
            cls.alertmanager.configuration = shipped.receivers(shipped.printed(cls.agent, "alertmanager"), cls.webhook)
            cls.tiles = Tiles(shipped.prometheus(cls.cluster.lab, cls.agent, cls.alertmanager).start().await_ready())
        cls.alertmanager.start().await_ready()
        cls.agent.start().await_ready()
        if RECORDINGS:
            cls.addClassCleanup(cls.save_recording)

    @classmethod
    def save_recording(cls):
        """Saves everything that the agent was told, and the alerts that this raised. test_recordings.py can replay that."""
        wait.let_pass(RECORDED_EVERY)
        file = Path(RECORDINGS, cls.__name__.lower() + ".recording")
        subprocess.run([cls.agent.binary, "record", f"--url={cls.agent.url}", "--from=1h", "--anonymous", f"--out={file}"], check=True)
        replayed = subprocess.run([cls.agent.binary, "replay", file], check=True, capture_output=True, text=True).stdout
        file.with_suffix(".txt").write_text(replayed)

    def await_end_told(self, must):
        """If an alert fires again before Alertmanager has told its end, Alertmanager sends nothing new."""
        if not WHOLE:
            return

        def told_last():
            return {name: status for receiver in ("critical", "warning") for notification in shipped.notified(self.webhook, receiver)
                    for name, status in notification.items()}
        names = {invariant(name) for name in must}
        wait.perhaps(lambda: all(status != "firing" for name, status in told_last().items() if name in names),
                     shipped.longest("group_interval", self.alertmanager.configuration), poll=1)
        # The agent repeats the end of an alert as long as it lists it. That keeps the group.
        self.old_groups = {group(*invariant(identity(alert))) for alert in self.agent.alerts(severity="warning")
                           if alert["state"] != "pending"}

    def check_notified(self, what, must, may, since):
        """With DRUIDWATCH_EXTENDED=1, keeps the fault until Alertmanager has notified. Each cause must be told once, and nothing that
        has a cause. And the dashboard must say what the agent's page says."""
        if not WHOLE:
            return
        causes = {invariant(name) for name, cause in must.items() if cause == ""}
        complete_at = time.monotonic() + SENT
        wait.let_pass(shipped.longest("group_wait", self.alertmanager.configuration) + SENT)
        (cluster,) = self.agent.clusters()
        shown, _ = self.tiles.one("overview", "Is it healthy?", "druidwatch", cluster["name"])
        self.assertEqual(shown, WORDS[cluster["stands"]], what)

        def sent(receiver, after, before=math.inf):
            """If an alert joins a group, Alertmanager sends the older alerts of that group again. These do not count twice."""
            names = []
            for notification in shipped.notified(self.webhook, receiver, after, before):
                listed = [name for name, status in notification.items() if status == "firing"]
                names += [name for name in listed if name not in names] or listed
            return names

        def firing():
            """An old group does not wait (alerts/README.md). So it may send a warning while only some of these alerts fire."""
            in_old_group = {name for name in map(invariant, must) if group(*name) in self.old_groups}
            later = sent("warning", complete_at)
            early = [name for name in sent("warning", since, complete_at)
                     if name not in in_old_group or (name in causes and name not in later)]
            return [*sent("critical", since), *early, *later]

        # If the group has just notified of an earlier fault, Alertmanager waits for its group_interval.
        wait.perhaps(lambda: causes <= set(firing()), shipped.longest("group_interval", self.alertmanager.configuration))
        told = firing()
        print(f"{what}: notified of {told}", flush=True)
        unexpected = set(told) - causes - {invariant(name) for name in may}
        self.assertEqual({name for name in unexpected if "DruidHa" + name[1] not in OF_THE_PAST}, set(), what)
        self.assertEqual({name: told.count(name) for name in causes}, dict.fromkeys(causes, 1), what)

    def provoke(self, fault, must, within, may=()):
        """Causes a fault of the lab, by its name. `see_through` explains the other arguments."""
        self.see_through(fault, lambda: FAULTS[fault](self.cluster), self.cluster.repair, must, within, may)
        self.held_by_alertmanager(must)

    def held_by_alertmanager(self, must):
        """Checks that none of these alerts is active in Alertmanager any more, so that it was told of their end."""
        names = {name for name in must if not any(past.removeprefix("DruidHa") in name for past in OF_THE_PAST)}
        def told():
            active = {" ".join(filter(None, [alert["labels"]["tier"], alert["labels"]["alertname"].removeprefix("DruidHa"),
                                             alert["labels"].get("node")])) for alert in self.alertmanager.alerts()}
            return not active & names
        wait.until(told, SENT, "Alertmanager knows that it is over", poll=0.2)
