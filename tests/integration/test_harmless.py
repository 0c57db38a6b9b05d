"""Counts at the server's side what the commands cost Druid. Druid and the token service are stand-ins.

tests/simulation/visitors.cpp does the same for ten minutes of `/probe` and `ok-to-stop`."""
import json
import os
import signal
import subprocess
import unittest
from urllib.parse import urlsplit

from lab import ask
from lab.agent import default_binary, password_file
from lab.data import API
from lab.standin_druid import StandInDruid
from lab.standin_segments import StandInSegments
from lab.webhook import Webhook
from stage import Agent, Lab, wait

OK, WARNING, CRITICAL, UNKNOWN = range(4)
SOON = 30  # seconds


class Harmless(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())

    def segments(self, missing_copies=0):
        """A cluster whose last run of the duties has seen all Historicals."""
        cluster = StandInSegments(self.lab, historicals=2, copies=2)
        self.druid, self.file = cluster.druid, self.lab.root / "druidwatch.yml"
        self.file.write_text(cluster.druidwatch_config())
        announced = [{"service": "druid/historical", "host": "127.0.0.1", "plaintextPort": urlsplit(url).port}
                     for url in cluster.historicals.urls]
        self.say("cluster", ask.get(f"{self.druid.leader}{API}cluster").json | {"historical": announced})
        self.say("loadqueue?simple", {node: {} for node in cluster.nodes})
        self.say("loadstatus", {"events": 100})
        self.say("loadstatus?simple", {"events": 0})
        self.say("loadstatus?full", {"_default_tier": {"events": missing_copies}})
        return cluster

    def say(self, path, answer):
        self.druid.say(self.druid.leader, API + path, body=json.dumps(answer))

    def check(self, *words):
        return subprocess.run([default_binary(), "check", f"--config.file={self.file}", *words], stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, env=os.environ | {"XDG_CACHE_HOME": str(self.lab.root)}, check=False)

    def counts(self):
        return {path.removeprefix(API): len(times) for path, times in self.druid.asked(self.druid.leader).items() if "loadstatus" in path}

    def test_check_sends_one_count_to_a_healthy_cluster(self):
        self.segments()
        done = self.check()
        self.assertEqual((done.returncode, self.counts()), (OK, {"loadstatus?full": 1}), done.stdout)
        self.assertIn("'lab_historical_headroom'=1", done.stdout)

    def test_check_asks_further_if_copies_are_missing(self):
        """No Historical is absent, so the copy may be that of a hand-off."""
        self.segments(missing_copies=1)
        done = self.check()
        self.assertEqual((done.returncode, self.counts()), (OK, {"loadstatus?full": 1, "loadstatus": 1, "loadstatus?simple": 1}))

    def test_check_does_not_trust_a_run_from_before_a_historical_left(self):
        cluster = self.segments()
        self.say("loadqueue?simple", {node: {} for node in [*cluster.nodes, "gone:8083"]})
        self.say("loadstatus", {"events": 50})
        self.assertIn("Segments of events", self.check().stdout)

    def test_check_sends_no_count_before_the_first_run_of_the_duties(self):
        self.segments()
        self.say("duties", {"dutyGroups": [{"name": "HistoricalManagementDuties", "period": "PT60S"}]})
        done = self.check("--timeout=3s")
        self.assertEqual((done.returncode, self.counts()), (UNKNOWN, {}))
        self.assertIn("does the leader's work. It is a new leader, and has not begun to run its duties.", done.stdout)
        self.assertIn("segments are available. The Coordinator is a new leader", done.stdout)

    def test_the_next_check_does_not_add_to_a_count_that_hangs(self):
        self.segments()
        self.druid.hang(self.druid.leader, API + "loadstatus?full")
        self.assertEqual([self.check().returncode for _ in range(2)], [UNKNOWN, UNKNOWN])
        self.assertEqual(self.counts(), {"loadstatus?full": 1})

    def test_a_refused_login_pauses_until_a_signal_but_not_until_a_reload_over_http(self):
        broker = self.enterContext(Webhook(self.lab, "broker", lambda request: 200 if request.path.endswith("/readiness") else 401))
        login = {"username": "monitor", "password_file": str(password_file(self.lab.root))}
        file = json.dumps({"global": {"poll": {"broker_query": "100ms"}},
                           "clusters": [{"name": "lab", "druid": {"brokers": [broker.url], "basic_auth": login}}]})
        agent = Agent(self.lab, file).start().await_ready()

        def logins():
            return [request.at for request in broker.received if not request.path.endswith("/readiness")]

        # After the logins at 0, 5 and 10 s, the next one is due at 20 s.
        wait.until(lambda: logins() and logins()[-1] > logins()[0] + 10, SOON, "the third login")
        before = logins()
        self.assertLess(len(before), 10)
        for _ in range(5):
            agent.reload(file)
            wait.let_pass(0.2)
        self.assertEqual(logins(), before)
        agent.process.signal_alone(signal.SIGHUP)
        wait.until(lambda: logins() != before, 1, "the next login")

    def test_one_token_serves_the_agent_and_its_visitors(self):
        token = json.dumps({"access_token": "the-token", "expires_in": 0}).encode()  # some services write 0 for "not known"
        service = self.enterContext(Webhook(self.lab, "tokens", lambda _: (200, token, {})))
        druid = StandInDruid(self.lab, brokers=1).start().await_ready()
        login = {"client_id": "agent", "client_secret_file": str(password_file(self.lab.root)), "token_url": service.url}
        nodes = {"discovery": "static", "coordinators": druid.masters, "brokers": druid.brokers}
        agent = Agent(self.lab, json.dumps({"clusters": [{"name": "lab", "druid": nodes | {"oauth2": login}}]})).start().await_ready()
        self.assertIn("probe_success 1", ask.get(f"{agent.url}/probe?cluster=lab&module=broker&target={druid.brokers[0]}").text)
        self.assertIn("steps", ask.get(f"{agent.url}/api/v1/ok-to-stop?plan=true").json)
        wait.let_pass(1)
        self.assertEqual(len(service.received), 1)


if __name__ == "__main__":
    unittest.main()
