"""The base of the tests in which a client writes while a fault lasts. The agent has its default settings, and a real Alertmanager with
the shipped routes counts the notifications."""
import re
import time
import unittest
from contextlib import suppress

import shipped
from lab import ok_to_stop
from lab.agent import password_file
from stage import CALM_AGAIN, SENT, WHOLE, Agent, Alertmanager, Journal, Watched, Webhook, identity, invariant, troubles, wait, yaml

# All times are in seconds.
PAGES_WITHIN, WARNS_WITHIN = 90, 120
GROUP_WAIT = 15  # of critical alerts
GROUP_INTERVAL = 60

WRITES_BLOCKED = "metadata WritesBlocked"


class WritesStage(unittest.TestCase):
    """A test starts its servers, sets `writer`, calls `watch`, and causes a fault."""

    maxDiff = None

    def watch(self, lab, standing=(), **sections):
        """`standing` has the alerts that are true without a fault."""
        self.standing = set(standing)
        self.webhook = self.enterContext(Webhook(lab))
        manager = Alertmanager(lab)
        self.agent = Agent(lab, yaml.dump({"clusters": [{"name": "lab", **sections}], "alerting": {"alertmanagers": [manager.url]}}))
        manager.configuration = shipped.receivers(shipped.printed(self.agent, "alertmanager"), self.webhook)
        manager.start().await_ready()
        self.agent.start().await_ready()
        wait.until(lambda: self.is_healthy() and not self.open_alerts(), CALM_AGAIN, "all is healthy", poll=0.5)
        self.begin()

    def begin(self):
        """The next fault begins now."""
        self.journal, self.began = Journal(self.agent), time.monotonic()

    def is_healthy(self):
        return self.agent.clusters()[0]["stands"]

    def open_alerts(self):
        return [alert for alert in troubles(self.agent.alerts())
                if alert["state"] != "resolved" and identity(alert) not in self.standing]

    def await_alert(self, name, severity, within, patterns):
        alert = wait.perhaps(lambda: self.journal.firing().get(name), within - (time.monotonic() - self.began), poll=0.5)
        self.assertTrue(alert, f"no {name} within {within} s; there is {self.open_alerts()}")
        print(f"{self._testMethodName}: {name} after {time.monotonic() - self.began:.0f} s: {alert['description']}", flush=True)
        self.assertEqual(alert["severity"], severity)
        for pattern in patterns:
            self.assertRegex(alert["description"], re.compile(pattern, re.IGNORECASE))
        return alert

    def notifications(self):
        return [(receiver, names) for receiver in ("critical", "warning") for sent in shipped.notified(self.webhook, receiver, self.began)
                if (names := {name for name, status in sent.items() if status == "firing"} - set(map(invariant, self.standing)))]

    def expect_page(self, name, *patterns):
        """Writes have stopped, this alert fires without a gap, and a person gets no other notification."""
        alert = self.await_alert(name, "critical", PAGES_WITHIN, patterns)
        fired_at = time.monotonic()
        wait.until(self.notifications, GROUP_WAIT + SENT, "the notification", poll=0.5)
        wait.stays(lambda: name in self.journal.firing() and not self.is_healthy(), GROUP_INTERVAL + 5 if WHOLE else 5, name, poll=0.5)
        self.assertEqual(self.notifications(), [("critical", {invariant(name)})], self.journal.told())
        self.assertLess(self.writer.written_at, fired_at, "the fault has not stopped the writes")
        return alert

    def expect_page_for_hanging_disk(self, disk):
        disk.stall()
        self.expect_page(WRITES_BLOCKED, "disk")
        disk.recover()
        self.expect_recovery()

    def expect_doubt_while_full(self, server, write, within):
        """`write` runs until the disk of the server has no room for it."""
        def fails():
            with suppress(ConnectionError):
                write()
                return False
            return True

        server.site.fill(server.process)
        wait.for_server(fails, "a write fails at once")
        wait.until(lambda: self.is_healthy() is None, within, "the proof ends", poll=0.5)
        self.assertRegex(self.agent.clusters()[0]["sentence"], f"not known .* {server.address} has no room")
        wait.stays(lambda: self.is_healthy() is None, 5, "the doubt", poll=0.5)
        self.expect_only()  # a row that is only changed needs no room
        server.site.free(server.process)

    def expect_warning(self, name, *patterns, also=(), within=WARNS_WITHIN):
        """Writes go on, and this warning fires without a gap. Only the alerts in `also` may fire beside it."""
        self.await_alert(name, "warning", within, patterns)
        wait.stays(lambda: name in self.journal.firing(), 20, name, poll=0.5)
        self.expect_only(name, *also)

    def expect_only(self, *names):
        """Writes go on, and no other alert has fired."""
        self.writer.await_write()
        self.assertEqual(self.journal.told(Watched.others(self.journal, {*names, *self.standing})), {})

    def expect_silence(self, seconds=PAGES_WITHIN):
        self.journal.watch(seconds)
        self.expect_only()
        self.assertTrue(self.is_healthy())

    def expect_about_stop(self, status, server):
        return [ok_to_stop.expect(status, source, server.address) for source in ok_to_stop.sources_of(self.agent)]

    def expect_recovery(self, within=CALM_AGAIN):
        self.writer.await_write()
        wait.perhaps(lambda: self.is_healthy() and not self.open_alerts(), within + wait.ALLOWANCE_SECONDS, poll=0.5)
        self.assertEqual(self.open_alerts(), [])
        self.assertTrue(self.is_healthy())


def store_section(lab, store, endpoint):
    return {"kind": store.kind, "password_file": str(password_file(lab.root)), "druid_user": "druid",
            "nodes": [f"host=127.0.0.1 port={node.port} {store.words}" for node in store.nodes],
            "endpoint": f"host=127.0.0.1 port={endpoint.port} {store.words}"}
