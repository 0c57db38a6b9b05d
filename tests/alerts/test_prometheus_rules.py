"""Tests alerts/druidwatch.rules.yml: it must be what the program prints, and promtool must accept it. Each rule has a test."""
import re
import shutil
import tempfile
import unittest
from pathlib import Path

import every_row
import promtool

# The annotations of a rule.
SENTENCES = re.compile(r"summary: '(?P<summary>(?:[^']|'')*)'\n +description: '(?P<description>(?:[^']|'')*)'\n"
                       r" +message: '(?P=description)'\n +runbook_url: '\{\{[^']*\}\}/runbooks/(?P<runbook>[\w/]+)\{\{ else \}\}")


def annotations_of(rule):
    """The annotations that the rule's alert has in the tests of `every_row`."""
    words = SENTENCES.search(rule)
    text = words["description"].replace("{{ $labels.druid_cluster }}", every_row.CLUSTER)
    text = text.replace("{{ with $labels.datasource }}: {{ . }}{{ end }}", "")  # their series have no data source
    text = text.replace("{{ $labels.node }}", every_row.NODE).replace("''", "'")
    return {"summary": words["summary"].replace("''", "'"), "description": text, "message": text,
            "runbook_url": f"{every_row.EXTERNAL_URL}/runbooks/{words['runbook']}"}


def form_of(rule, tier, name):
    """The expression and the hold of a rule, without its names. Rules of the same form end in the same way."""
    logic = rule[rule.index("expr:"):rule.index("labels:")]
    return logic.replace(f'invariant="{name}"', "").replace(f'alertname="DruidHa{name}"', "").replace(f'tier="{tier}"', "")


class PrometheusRules(unittest.TestCase):
    maxDiff = None

    def test_what_is_checked_in_is_what_the_program_prints(self):
        self.assertEqual(promtool.RULES.read_text(), promtool.printed(), "alerts/druidwatch.rules.yml: print it anew")

    def test_promtool_accepts_the_rules(self):
        content, said = promtool.run("promtool", "check", "rules", "--lint=all", "--lint-fatal", str(promtool.RULES))
        self.assertTrue(content, said)
        self.assertNotIn("duplicate", said)

    def test_every_alert_fires_and_ends_at_the_right_time(self):
        with tempfile.TemporaryDirectory() as folder:
            files, tested_forms = [], set()
            for row in every_row.rows():
                rule = promtool.rule_of(*row[:2])
                form = form_of(rule, *row[:2])
                document = every_row.document(*row, annotations_of(rule), only_fires=form in tested_forms)
                tested_forms.add(form)
                files.append(promtool.write_test(Path(folder), "-".join(row[:2]), rule, document))
            content, said = promtool.run("promtool", "test", "rules", *files)
        self.assertTrue(content, said)

    def test_every_released_alert_is_still_there(self):
        present = {(tier, name, severity, of_a_node) for tier, name, severity, _, of_a_node in every_row.rows()}
        self.assertEqual(set(every_row.released()) - present, set())

    def test_the_tests_in_alerts_pass(self):
        # Tests of recorded series get only those rules, because promtool evaluates all rules at each step.
        rules = promtool.RULES.read_text()
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / promtool.RULES.name).write_text("groups:\n" + rules[rules.index("  - name: druid-ha-serving"):])
        copies = shutil.copytree(promtool.ALERTS / "tests", folder / "tests")
        for file in sorted((promtool.ALERTS / "tests").glob("*.yml")):
            with self.subTest(file.name):
                tested = file if "alertname" in file.read_text() else copies / file.name
                content, said = promtool.run("promtool", "test", "rules", str(tested))
                self.assertTrue(content, said)

    def test_an_unwatched_cluster_is_critical_for_an_hour_and_then_a_warning_for_a_day(self):
        text = "No agent watches renamed. It was watched within the last day."

        def alerts(*severities):
            return [{"exp_labels": {"severity": severity, "tier": "agent", "druid_cluster": "renamed"},
                     "exp_annotations": {"summary": "A Druid cluster is no longer watched.",
                                         "runbook_url": "/targets",  # on Prometheus, because no agent answers
                                         "description": text, "message": text}}
                    for severity in severities]
        series = 'druid_ha_invariant{druid_cluster="renamed",tier="cluster",invariant="Unreachable",state="holds"}'
        story = {"interval": "1m", "input_series": [{"series": series, "values": "1x5 _x1500"}],  # watched until 0:05
                 "alert_rule_test": [{"eval_time": at, "alertname": "DruidHaClusterUnwatched", "exp_alerts": alerts(*severities)}
                                     for at, *severities in (("8m",), ("10m", "critical"), ("64m", "critical"), ("66m", "warning"),
                                                             ("23h", "warning"), ("25h",))]}
        with tempfile.TemporaryDirectory() as folder:
            rules = "".join(promtool.rules_of("agent", "ClusterUnwatched"))
            file = promtool.write_test(Path(folder), "unwatched", rules, {"evaluation_interval": "1m", "tests": [story]})
            content, said = promtool.run("promtool", "test", "rules", file)
        self.assertTrue(content, said)

    def test_every_rule_has_a_test(self):
        rules = promtool.RULES.read_text()
        stories = "".join(file.read_text() for file in (promtool.ALERTS / "tests").glob("*.yml"))
        told = {(tier, name) for tier, name, *_ in every_row.rows()}
        told |= {("agent", name) for name in re.findall(r"alertname: DruidHa(\w+)", stories)}
        self.assertEqual(set(promtool.alerts_of(rules)) - told, set(), "alerts without a test")
        self.assertEqual({tier_name for tier_name in told if tier_name[0] != "agent"} - set(promtool.alerts_of(rules)), set(),
                         "tests of alerts that there are not")
        self.assertEqual([record for record in promtool.records_of(rules) if f"expr: {record}" not in stories], [],
                         "records without a test")

    def test_every_alert_links_to_a_runbook(self):
        runbooks = re.findall(r"/runbooks/([\w/]+)\{\{ else \}\}", promtool.RULES.read_text())
        self.assertEqual(len(runbooks), promtool.RULES.read_text().count("runbook_url:"))
        for runbook in runbooks:
            self.assertTrue((promtool.ALERTS / "runbooks" / f"{runbook}.md").is_file(), runbook)


if __name__ == "__main__":
    unittest.main()
