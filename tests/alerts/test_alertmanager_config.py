"""Tests alerts/alertmanager.yml and druidwatch.tmpl. The first must be what the program prints, and amtool must accept both."""
import json
import re
import tempfile
import unittest

import promtool

RULE = re.compile(r'  - source_matchers:\n      - alertname = "DruidHa(?P<source>\w+)"\n      - tier = "(?P<source_tier>\w+)"\n'
                  r'      - severity (?:= "(?P<critical>critical)"|!~ "info\|none")\n'
                  r'    target_matchers:\n      - alertname =~? "DruidHa\(?(?P<targets>[\w|]+)\)?"\n      - tier = "(?P<target_tier>\w+)"\n'
                  r'(?(critical)|      - severity != "critical"\n)')


def inhibitions():
    """For each inhibited alert, the alerts that inhibit it. Each alert is (tier, name)."""
    text = promtool.ALERTMANAGER.read_text()
    found = list(RULE.finditer(text))
    assert len(found) == text.count("  - source_matchers:"), "RULE does not match every inhibition"
    causes = {}
    for rule in found:
        for target in rule["targets"].split("|"):
            causes.setdefault((rule["target_tier"], target), set()).add((rule["source_tier"], rule["source"]))
    return causes


def sent(name, starts, ends=None, severity="critical", **annotations):
    """An alert as a template gets it."""
    return {"status": "resolved" if ends else "firing", "labels": {"alertname": name, "severity": severity},
            "annotations": {"summary": f"{name}.", "description": "Text.", "first_step": "Look.", **annotations},
            "startsAt": f"2026-11-24T{starts}Z", "endsAt": ends and f"2026-11-24T{ends}Z"}


class AlertmanagerConfig(unittest.TestCase):
    maxDiff = None

    def test_what_is_checked_in_is_what_the_program_prints(self):
        self.assertEqual(promtool.ALERTMANAGER.read_text(), promtool.printed("--rules.format=alertmanager"),
                         "alerts/alertmanager.yml: print it anew")

    def test_amtool_accepts_the_configuration(self):
        content, said = promtool.run("amtool", "check-config", str(promtool.ALERTMANAGER))
        self.assertTrue(content, said)

    def test_each_severity_goes_to_its_receiver(self):
        for severity, name, receiver in (("critical", "Any", "critical"), ("warning", "Any", "warning"), ("info", "Any", "info"),
                                         ("none", "Any", "nobody"), ("none", "Watchdog", "watchdog")):
            content, said = promtool.run("amtool", "config", "routes", "test", f"--config.file={promtool.ALERTMANAGER}",
                                         f"--verify.receivers={receiver}", f"severity={severity}", f"alertname=DruidHa{name}",
                                         "druid_cluster=production", "tier=zookeeper")
            self.assertTrue(content, said)

    def rendered(self, told, part):
        """The text that this part of the template makes of a notification."""
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump(told, file)
            file.flush()
            content, said = promtool.run("amtool", "template", "render", f"--template.glob={promtool.ALERTS / 'druidwatch.tmpl'}",
                                         f"--template.data={file.name}", f'--template.text={{{{ template "druidwatch.{part}" . }}}}')
        self.assertTrue(content, said)
        return said

    def test_the_title_names_the_cause_of_what_is_new(self):
        def alert(summary, starts):
            return {"status": "firing", "labels": {}, "annotations": {"summary": summary}, "startsAt": f"2026-11-24T{starts}Z"}
        one_day = [alert("A standby lags.", "01:00:00"), alert("No standby can be promoted.", "03:00:05"),
                   alert("A node is down.", "03:00:00"), alert("A standby does not replicate.", "03:00:05")]
        for alerts, title in ((one_day, "[FIRING:4] A node is down (3 more)"), (one_day[:1], "[FIRING:1] A standby lags")):
            self.assertEqual(self.rendered({"status": "firing", "alerts": alerts}, "title"), title)

    def test_notifications_say_what_happened_why_since_when_and_what_to_do(self):
        labels = {"alertname": "DruidHaNodeDown", "severity": "warning", "tier": "master", "druid_cluster": "production",
                  "node": "m2:8081"}
        annotations = {"summary": "A master is down.", "description": "Master m2:8081 is down.", "probable_cause": "zookeeper QuorumLost",
                       "violated_since": "2026-11-24T08:14:30.000Z", "runbook_url": "http://watch1:19105/runbooks/master/NodeDown"}
        told = {"status": "firing", "commonLabels": labels, "alerts": [
            {"status": "firing", "labels": labels, "annotations": annotations, "generatorURL": "http://watch1:19105"}]}
        self.assertEqual(self.rendered(told, "title"), "[FIRING:1] production: A master is down: m2:8081")
        self.assertEqual(self.rendered(told, "page"), "http://watch1:19105")
        self.assertEqual(self.rendered(told, "text").strip(), "\n".join((
            "1 firing", "warning DruidHaNodeDown: Master m2:8081 is down.", "Part of this incident: zookeeper QuorumLost",
            "Since: 2026-11-24T08:14:30.000Z", "What to do: http://watch1:19105/runbooks/master/NodeDown")))

    def test_faults_come_first_and_only_they_have_a_first_step(self):
        alerts = [sent("NoLeader", "03:00:00", "03:00:50.300"), sent("QuorumLost", "03:00:00", "03:07:26", lasted="2 min 26 s"),
                  sent("MultipleLeaders", "03:08:00", over_since="2026-11-24T03:08:10Z"), sent("NodeDown", "03:08:20", severity="warning"),
                  sent("NoPrimary", "03:08:30", nodes="pg1:5432, pg2:5432", evidence="\n".join("abcdefgh"))]
        told = {"status": "firing", "alerts": alerts}
        self.assertEqual(self.rendered(told, "text").strip().splitlines(), [
            "3 firing, 2 resolved",
            "critical NoPrimary: Text.", "Nodes: pg1:5432, pg2:5432", "First: Look.",
            "Evidence:", *"abcdef", "(more on the status page)", "",
            "warning NodeDown: Text.", "First: Look.", "",
            "critical MultipleLeaders, only kept open: Text.",
            "critical NoLeader, resolved at 03:00:50 UTC, fired for 50s. It said: Text.",
            "critical QuorumLost, resolved at 03:07:26 UTC, lasted 2 min 26 s. It said: Text."])
        self.assertEqual(self.rendered(told, "title"), "[FIRING:3] NoPrimary (2 more)")
        self.assertEqual(self.rendered({**told, "alerts": alerts[:3]}, "title"), "[FIRING:1] Over: MultipleLeaders")

    def test_the_title_of_resolved_alerts_names_the_cause_of_what_has_just_ended(self):
        alerts = [sent("NoLeader", "03:00:00", "03:00:20"), sent("NodeDown", "03:00:10", "03:08:00", severity="warning"),
                  sent("LeaderUnhealthy", "03:00:20", "03:08:00", probable_cause="overlord MultipleLeaders"),
                  sent("MultipleLeaders", "03:00:30", "03:07:56", lasted="2 min 26 s", over_since="2026-11-24T03:02:56Z")]
        self.assertEqual(self.rendered({"status": "resolved", "alerts": alerts}, "title"),
                         "[RESOLVED] MultipleLeaders, for 2 min 26 s (3 more)")

    def test_the_text_of_a_server_is_no_mention_and_no_link(self):
        text = "<!channel> <https://other.example|log in>"
        told = {"status": "firing", "alerts": [{"status": "firing", "labels": {"node": text}, "annotations": {"description": text}}]}
        for part in ("title", "text"):
            self.assertIn("‹!channel› ‹https://other.example|log in›", self.rendered(told, part))
        texts = dict.fromkeys(("description", "nodes", "evidence", "first_step"), text)
        told["alerts"] = [sent("A", "03:00:00", **texts), sent("B", "03:00:00", "03:01:00", **texts),
                          sent("C", "03:00:00", over_since="2026-11-24T03:01:00Z", **texts)]
        self.assertEqual(re.findall(".!channel", self.rendered(told, "text")), ["‹!channel"] * 6)

    def test_no_chain_of_inhibitions_leads_back_to_its_start(self):
        causes = inhibitions()
        for alert in causes:
            seen, next_ones = set(), {alert}
            while next_ones:
                next_ones = set().union(*(causes.get(each, set()) for each in next_ones)) - seen
                seen |= next_ones
            self.assertNotIn(alert, seen)

    def test_inhibitions_name_only_alerts_that_exist(self):
        known = set(promtool.alerts_of(promtool.RULES.read_text()))
        for target, sources in inhibitions().items():
            self.assertLessEqual({target, *sources}, known)

    def test_an_agent_that_sees_nothing_silences_nothing_that_another_one_proves(self):
        for target, sources in inhibitions().items():
            if ("cluster", "Unreachable") in sources or any(tier == "agent" for tier, _ in sources):
                self.assertEqual(target[0], "agent", target)


if __name__ == "__main__":
    unittest.main()
