"""Messages without Alertmanager, the operator's labels, and `test-alert`. Druid's processes and the webhooks are stand-ins."""
import json
import subprocess
import unittest

from lab.agent import default_binary, password_file
from lab.alertmanager import Alertmanager
from lab.standin_chats import CHATS, StandInChat
from lab.standin_druid import StandInDruid
from lab.webhook import Webhook
from stage import Agent, Lab, wait

SOON = 40  # seconds


class Webhooks(unittest.TestCase):
    def setUp(self):
        lab = self.enterContext(Lab())
        self.slack, self.hook, self.team = (self.enterContext(Webhook(lab, name)) for name in ("slack", "hook", "team"))
        self.brokers = StandInDruid(lab, brokers=2)
        self.alertmanager = Alertmanager(lab, configuration=json.dumps({
            "route": {"receiver": "nobody", "group_wait": "50s", "routes": [{"matchers": ["team=data", "env=lab"], "receiver": "data"}]},
            "receivers": [{"name": "nobody"}, {"name": "data", "webhook_configs": [{"url": self.team.url}]}]})).start().await_ready()
        self.agent = Agent(lab, json.dumps({
            "clusters": [{"name": "eu", "labels": {"team": "data"}, "druid": {"brokers": self.brokers.brokers}}],
            "storage": {"path": str(lab.folder("storage"))},
            "alerting": {"alertmanagers": [self.alertmanager.url], "external_labels": {"team": "platform", "env": "lab"}, "webhooks": [
                {"url_file": str(password_file(lab.root, one.url + "secret-path", f"{kind}.url")), "format": kind}
                for kind, one in (("slack", self.slack), ("alertmanager", self.hook))]}}))
        self.agent.prepare()

    def run_command(self, name):
        return subprocess.run([self.agent.binary, name, f"--config.file={self.agent.config_file}"], capture_output=True, text=True)

    def test_a_cause_is_told_once_and_then_its_end_despite_errors_and_a_restart(self):
        self.slack.status = 500
        self.agent.start().await_ready()
        self.hook.await_request(bool, SOON)
        wait.until(lambda: len(self.slack.received) > 1, SOON, "it tries again")
        self.alertmanager.await_alert(SOON, alertname="DruidHaNoneServing", team="data", env="lab")
        self.alertmanager.await_alert(SOON, alertname="DruidHaWatchdog", team="platform")
        self.assertIn('druid_ha_watch_complete{druid_cluster="eu",env="lab",team="data"} 1', self.agent.metrics())
        self.agent.terminate()
        self.slack.status, self.slack.received = 200, []
        self.agent.start()
        self.assertIn("[FIRING] eu", self.slack.await_request(bool, SOON).json["text"])
        self.brokers.start()
        self.hook.await_request(lambda request: request.json["status"] == "resolved", SOON + 60)
        self.assertEqual([(alert["labels"]["alertname"], alert["status"]) for _, alert in self.hook.alerts()],
                         [("DruidHaNoneServing", "firing"), ("DruidHaNoneServing", "resolved")])
        self.assertNotIn("secret-path", self.agent.log.read_text())

    def test_a_test_alert_reaches_the_team_and_ends(self):
        self.slack.status = 404
        done = self.run_command("test-alert")
        self.assertEqual((done.returncode, sorted(done.stdout.splitlines())), (1, [
            f"FAILED  webhook 1 at 127.0.0.1:{self.slack.port}: HTTP 404 {{}}",
            f"ok      Alertmanager {self.alertmanager.url}: accepted the alert and the message that resolves it; its route leads to data",
            f"ok      webhook 2 at 127.0.0.1:{self.hook.port}: accepted the alert and the message that resolves it"]))
        self.assertEqual(self.alertmanager.alerts(), [])
        real, ours = self.team.await_request(bool, SOON).json, self.hook.received[0].json
        self.assertEqual((ours.keys(), ours["alerts"][0].keys()), (real.keys(), real["alerts"][0].keys()))
        self.assertEqual(ours["commonLabels"], real["commonLabels"])

    def test_rules_give_the_labels_that_the_agent_gives(self):
        (self.agent.folder / "rules.yml").write_text(self.run_command("rules").stdout)
        (self.agent.folder / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "tests": [{
            "interval": "1m",
            "input_series": [
                {"series": f'druid_ha_invariant{{druid_cluster="{name}",invariant="NoneServing",state="violated",tier="broker"}}',
                 "values": "1 1 1"} for name in ("eu", "us")],
            "promql_expr_test": [{"expr": 'count by (druid_cluster, team) (ALERTS{env="lab",tier="broker"})', "eval_time": "2m",
                                  "exp_samples": [{"labels": '{druid_cluster="eu",team="data"}', "value": 1},
                                                  {"labels": '{druid_cluster="us",team="platform"}', "value": 1}]}]}]}))
        subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=self.agent.folder, check=True)


class Receivers(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())

    def configuration(self, webhooks, name="eu"):
        return json.dumps({
            "clusters": [{"name": name, "druid": {"brokers": [f"http://127.0.0.1:{self.lab.port('closed')}"]}}],
            "storage": {"path": str(self.lab.folder("storage"))},
            "alerting": {"webhooks": [{"url_file": str(password_file(self.lab.root, url, f"{number}.url")), "format": kind}
                                      for number, (url, kind) in enumerate(webhooks)]}})

    def send_test(self, webhooks, *flags):
        return subprocess.run([default_binary(), "test-alert", "--config.file=/dev/stdin", *flags], input=self.configuration(webhooks),
                              capture_output=True, text=True)

    def test_each_chat_posts_its_own_format_at_the_largest_size(self):
        chats = [self.enterContext(StandInChat(self.lab, name)) for name in CHATS]
        wrong = self.send_test([(chat.url, "alertmanager") for chat in chats]).stdout
        self.assertEqual((wrong.count("check that `format` fits"), wrong.count("202 only means queued")), (4, 1), wrong)
        right = self.send_test([(chat.url, chat.name) for chat in chats], "--largest")
        self.assertEqual(right.returncode, 0, right.stdout)
        for chat in chats:
            firing, resolved = chat.posted
            self.assertIn("[FIRING] eu: This is a test", firing)
            self.assertGreater(len(firing), 1980)
            self.assertIn("[RESOLVED]", resolved)

    def test_a_restart_awaits_a_slow_answer_and_a_renamed_cluster_resolves(self):
        arrived = []

        def answer(request):
            arrived.append(request)
            if len(arrived) == 1:
                return 429, b"", {"Retry-After": 4}
            wait.let_pass(3 if len(arrived) == 2 else 0)
            return 200, b"x" * 70_000, {}

        webhooks = [(self.enterContext(Webhook(self.lab, status=answer)).url, "alertmanager")]
        agent = Agent(self.lab, self.configuration(webhooks)).start().await_ready()
        wait.until(lambda: len(arrived) == 2, SOON, "the second try")
        self.assertGreaterEqual(arrived[1].at - arrived[0].at, 4)
        agent.terminate()
        agent.start().await_ready()
        wait.let_pass(8)  # a repetition would come in this time
        agent.reload(self.configuration(webhooks, "europe"))
        wait.until(lambda: len(arrived) >= 4, SOON, "the alert with the new name")
        self.assertEqual([(one.json["groupLabels"]["druid_cluster"], one.json["status"]) for one in arrived[1:]],
                         [("eu", "firing"), ("eu", "resolved"), ("europe", "firing")])


if __name__ == "__main__":
    unittest.main()
