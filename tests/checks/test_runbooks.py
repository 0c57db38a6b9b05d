import tempfile
import unittest
from pathlib import Path

import runbooks

PRINTED = """\
{"tier":"zookeeper","runbook":"zookeeper/QuorumLost","severity":"critical","hold":3,"lasts":[],"summary":"ZooKeeper can't write."}
{"tier":"zookeeper","runbook":"zookeeper/MemberDown","severity":"warning","hold":10,"lasts":[],"summary":"A member is down."}
{"tier":"coordinator","runbook":"role/FailedOver","severity":"info","hold":0,"lasts":[900],"summary":"Two Coordinators lead."}
{"tier":"overlord","runbook":"role/FailedOver","severity":"info","hold":0,"lasts":[900],"summary":"Two Overlords lead."}
"""
METRICS = "| `druid_ha_headroom` | gauge | … |\n| `druid_ha_failover_duration_seconds` | histogram | … |\n"
PURPOSE = "**Find out which members still serve.**"
COMMAND = "printf ruok | nc zk1 2181"
ASK = "druidwatch ok-to-stop --url=http://watch1:19105 zk1:2181"
RESTART = "ssh zk1 systemctl restart zookeeper"


def block(command):
    effect = "" if command in (COMMAND, ASK) else " stops"
    return f"   ```sh{effect}\n   {command}\n   ```\n"


def step(number, *commands):
    return f"{number}. {PURPOSE}\n" + "   Then:\n".join(map(block, commands))


def runbook(title, body=""):
    first, *others = (f"## {heading}\n\n" for heading in runbooks.HEADINGS)
    return f"# {title}\n\n{body}\n\n{first}{step(1, COMMAND)}\n" + "".join(others)


class Runbooks(unittest.TestCase):
    """Three alerts whose runbooks are right. A test then writes a mistake into one of them."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.program = self.write("print_catalog", f"#!/bin/sh\ncat <<'END'\n{PRINTED}END\n")
        self.program.chmod(0o755)
        self.write(runbooks.METRICS, METRICS)
        self.lost = self.write("alerts/runbooks/zookeeper/QuorumLost.md", runbook(
            "DruidHaQuorumLost", "See [down](MemberDown.md#never), DruidHaMemberDown, `druid_ha_headroom`."))
        self.down = self.write("alerts/runbooks/zookeeper/MemberDown.md", runbook(
            "DruidHaMemberDown (zookeeper)", "https://x.example/a, [b](https://x.example/b), druidwatch, druid_cluster"))
        self.over = self.write("alerts/runbooks/role/FailedOver.md", runbook("DruidHaFailedOver"))
        self.index = self.write("alerts/runbooks/README.md", f"""\
{runbooks.HEAD_OF_LIST}
| --- | --- | --- | --- | --- |
| [DruidHaQuorumLost](zookeeper/QuorumLost.md) | zookeeper | critical | 3 s | ZooKeeper can't write |
| [DruidHaMemberDown](zookeeper/MemberDown.md) | zookeeper | warning | 10 s | A member is down |
| [DruidHaFailedOver](role/FailedOver.md) | coordinator, overlord | info | at once | Two Coordinators or Overlords lead |

The end.
""")

    def write(self, file, text=""):
        path = self.root / file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def main(self, *arguments):
        return runbooks.main([*arguments, str(self.program)], self.root)

    def objections(self):
        return list(runbooks.objections(self.root, runbooks.catalog(self.program)))

    def assert_objects(self, *because):
        found = self.objections()
        self.assertEqual(len(found), len(because), found)
        for objection, words in zip(found, because):
            self.assertIn(words, objection)

    def replace(self, path, old, new):
        text = path.read_text()
        self.assertIn(old, text)
        path.write_text(text.replace(old, new, 1))

    def test_all_is_well(self):
        self.assertEqual(self.objections(), [])
        self.assertEqual(self.main(), 0)

    def test_each_severity_of_an_alert_has_its_own_row_and_a_new_row_has_no_time(self):
        self.replace(self.program, '"info"', '"critical"')
        self.main("--write")
        self.assertIn("| coordinator | critical | ? | Two Coordinators lead |", self.index.read_text())
        self.assertIn("| overlord | info | at once | Two Overlords lead |", self.index.read_text())

    def test_a_shared_row_names_each_kind_of_node(self):
        summaries = [f"It fails through a {node}" for node in ("Broker", "load balancer", "Router")]
        self.assertEqual(runbooks.one_summary(summaries), "It fails through a Broker, load balancer or Router")

    def test_a_row_without_a_runbook(self):
        self.down.rename(self.root / "elsewhere.md")
        self.assert_objects("zookeeper/MemberDown.md: missing",
                            "README.md:4: the link to zookeeper/MemberDown.md leads nowhere",
                            "QuorumLost.md:3: the link to MemberDown.md leads nowhere")
        self.assertEqual(self.main(), 1)

    def test_a_runbook_without_a_row(self):
        self.write("alerts/runbooks/zookeeper/Gone.md", runbook("DruidHaFailedOver"))
        self.assert_objects("Gone.md: the catalog has no such row", "Gone.md:1: the title")

    def test_a_runbook_in_another_tiers_folder(self):
        self.write("alerts/runbooks/broker/MemberDown.md", runbook("DruidHaMemberDown"))
        self.assert_objects("broker/MemberDown.md: the catalog has no such row")

    def test_an_alert_that_does_not_exist(self):
        self.replace(self.lost, "DruidHaMemberDown,", "DruidHaMemberGone,")
        self.assert_objects("QuorumLost.md:3: no alert is called DruidHaMemberGone")

    def test_a_metric_that_does_not_exist(self):
        self.replace(self.lost, "druid_ha_headroom", "druid_ha_headroom_nodes")
        self.assert_objects("QuorumLost.md:3: no metric is called druid_ha_headroom_nodes")
        self.replace(self.lost, "druid_ha_headroom_nodes", "druidwatch_rounds_total")
        self.assert_objects("QuorumLost.md:3: no metric is called druidwatch_rounds_total")

    def test_a_histogram_is_scraped_as_buckets(self):
        self.replace(self.lost, "druid_ha_headroom", "druid_ha_failover_duration_seconds_bucket")
        self.assertEqual(self.objections(), [])
        self.replace(self.lost, "druid_ha_failover_duration_seconds_bucket", "druid_ha_headroom_bucket")
        self.assert_objects("no metric is called druid_ha_headroom_bucket")

    def test_a_heading_that_is_missing_unknown_or_out_of_order(self):
        for wrong in ("", "## How it ends\n\n## More\n"):
            self.assert_change_objects("## How it ends\n", wrong, "QuorumLost.md:1: its headings are not")
        self.assert_change_objects("## Never\n\n## How it ends", "## How it ends\n\n## Never", "its headings are not")

    def test_two_headings_are_optional(self):
        for heading in ("Never", "False alarms"):
            self.assert_change_objects(f"## {heading}\n", "")

    def test_another_alerts_title(self):
        self.replace(self.lost, "# DruidHaQuorumLost", "# DruidHaMemberDown")
        self.assert_objects("QuorumLost.md:1: the title is not `# DruidHaQuorumLost`")

    def test_a_link_that_leads_nowhere(self):
        self.replace(self.lost, "(MemberDown.md#never)", "(../metadata/NodeDown.md#never)")
        self.assert_objects("QuorumLost.md:3: the link to ../metadata/NodeDown.md leads nowhere")

    def test_the_index_has_the_list_of_the_catalog(self):
        right = self.index.read_text()
        self.replace(self.index, "A member is down", "A member is up")
        self.assert_objects("| 10 s | A member is down", "write it with runbooks.py --write: | [DruidHaMemberDown]")
        self.assertEqual(self.main("--write"), 0)
        self.assertEqual(self.index.read_text(), right)

    def assert_change_objects(self, old, new, *because):
        right = self.lost.read_text()
        with self.subTest(new):
            self.replace(self.lost, old, new)
            self.assert_objects(*because)
        self.lost.write_text(right)

    def assert_steps_object(self, steps, *because):
        self.assert_change_objects("\n## Never", f"{steps}\n## Never", *because)

    def test_a_first_command_that_is_too_far_down(self):
        self.assert_change_objects(PURPOSE, PURPOSE + "\n   More." * 4)
        self.assert_change_objects(PURPOSE, PURPOSE + "\n   More." * 5, "no fenced block begins within the first 12 lines")
        self.assert_change_objects(block(COMMAND), f"   `{COMMAND}`\n", "no fenced block begins")

    def test_each_step_begins_with_one_bold_sentence(self):
        self.assert_steps_object("2. **Read `zoo.cfg` on zk1.** Then **wait**.\n")
        for wrong in ("Wait.", "Now **wait.**", "**Wait**", "**Wait. Look.**", "**Wait and\n   look.**"):
            self.assert_steps_object(f"2. {wrong}\n", "QuorumLost.md:11: the step does not begin with its purpose")

    def test_a_command_that_changes_something_has_no_example_value(self):
        for statement in ("select pg_terminate_backend(%s);", "KILL %s;", "alter role druid connection limit %s;"):
            steps = f"2. **End it.** Run:\n   ```sql\n   {statement}\n   ```\n"
            self.assert_steps_object(steps % "THE_NUMBER")
            self.assert_steps_object(steps % "4711", "write a word that begins with THE_")

    def test_the_first_step_can_be_printed_alone(self):
        self.assert_change_objects("1. ", "2. ", "there is no step 1")
        self.assert_change_objects(PURPOSE, f"**{'a' * 109}.** Ask `zk1`:")
        self.assert_change_objects(PURPOSE, f"**{'a' * 110}.**", "more than 110 characters")
        for wrong in (*"`<>*|&", "[this](MemberDown.md)", "http://a", "zk1", "pg-vip", "brokers.example", "druidwatch-0", "if"):
            self.assert_change_objects(PURPOSE, f"**Check {wrong} now.**", "QuorumLost.md:7: the purpose of step 1 is printed alone")

    def test_a_block_in_another_form(self):
        self.assert_change_objects("```sh", "```", "neither sh nor sql")
        self.assert_change_objects(PURPOSE, PURPOSE + "\n", "does not follow a line that introduces it")
        self.assert_steps_object("   Then:\n   ```sh\n   date\n", "not closed")

    def test_a_command_that_can_not_be_copied(self):
        self.assert_change_objects(COMMAND, "echo 'ruok", "QuorumLost.md:8: bash does not accept")
        for wrong in ("$ date", "jstat <pid> 1000"):
            self.assert_change_objects(COMMAND, wrong, "can't be copied")
        self.assert_change_objects(f"sh\n   {COMMAND}", "sql\n   select pg_reload_conf();")

    def test_commands_that_may_print_nothing_for_a_healthy_server(self):
        for wrong in ("echo srvr | nc zk1 2181", "nc zk1 2181 <<< mntr"):
            self.assert_change_objects(COMMAND, wrong, "with printf")
        workers = "http://master1:8081/druid/indexer/v1/workers"
        self.assert_change_objects(COMMAND, f"curl -s {workers}", "without -L")
        self.assert_change_objects(COMMAND, f"curl -s -L -u monitor {workers}", "without --location-trusted")
        self.assert_change_objects(COMMAND, f"curl -s -L {workers}; curl -s http://master1:8081/druid/indexer/v1/isLeader")

    def test_a_block_that_changes_something_says_so(self):
        self.assert_change_objects(COMMAND, "ssh zk1 systemctl start zookeeper", "```sh changes")
        self.assert_steps_object(step(2, ASK, RESTART).replace("sh stops", "sh changes"), "```sh stops")

    def test_marks_name_what_the_runbook_has(self):
        end = "## False alarms\n\n"
        self.assert_change_objects(end, end + "<!-- culprit=zk1 repair=1 -->\n")
        self.assert_change_objects(end, end + "<!-- culprit=zk2 repair=2 -->\n", "no step 2", "marked name zk2")
        self.assert_change_objects(end, end + "<!-- guilty=zk1 -->\n", "another form")

    def test_commands_are_not_run(self):
        self.assert_change_objects(COMMAND, f"touch {self.root}/ran")
        self.assertFalse((self.root / "ran").exists())

    def test_a_step_asks_before_it_stops_a_node(self):
        for stop in (RESTART, "systemctl stop postgresql", "kubectl -n druid delete pod zk1", "kill -9 THE_PID", "pg_ctl -m fast stop"):
            self.assert_steps_object(step(2, stop), "QuorumLost.md:12: the block stops a node")
            self.assert_steps_object(step(2, ASK, COMMAND, stop))

    def test_asking_elsewhere_does_not_count(self):
        for steps in (step(2, RESTART, ASK), step(2, ASK) + step(3, RESTART), step(2, f"{ASK}; {RESTART}")):
            self.assert_steps_object(steps, "the block stops a node")

    def test_the_agent_and_dead_processes_need_no_asking(self):
        self.assert_steps_object(step(2, "systemctl restart druidwatch", "kubectl delete pod druidwatch-0", "systemctl start zookeeper"))
        self.assert_steps_object("   To end the wait of CrashLoopBackOff:\n" + block("kubectl delete pod zk1"))

    def test_times_are_those_of_the_product(self):
        self.write("agent/config/config.hpp", "PollInterval zookeeper_member{10s, 1s};\n")
        self.replace(self.lost, "## How it ends\n", "## How it ends\n\nWithin 10 s\n(`poll.zookeeper_member`). Druid: 30 s by default.\n")
        self.assertEqual(self.objections(), [])
        self.replace(self.lost, "Within 10 s", "Within 2 s")
        self.assert_objects("`2 s (`poll.zookeeper_member`)`: the default of poll.zookeeper_member is 10 s")

    def test_a_question_that_holds_up_others_is_told_with_the_time(self):
        self.write("agent/config/config.hpp", "    PollInterval master_slow{10s, 2s};\n")
        self.write(runbooks.GATE, "static constexpr seconds next_poll_after{180};\n")
        self.replace(self.lost, "## How it ends\n", "## How it ends\n\nAsked every 10 s (`poll.master_slow`).\n")
        self.assert_objects("holds up the next ones for 3 min")
        self.replace(self.lost, "master_slow`).", "master_slow`), after a timeout within 3 min.")
        self.assert_objects()

    def test_a_time_in_which_an_alert_ends_has_a_source(self):
        self.replace(self.lost, "## How it ends\n", "## How it ends\n\nWithin 5 min.\n")
        self.assert_objects("`5 min` in How it ends has no key of `poll`")
        self.replace(self.lost, "Within 5 min.", "Soon.")
        self.replace(self.over, "## How it ends\n", "## How it ends\n\nAfter 15 min.\n")
        self.assertEqual(self.objections(), [])
        foreign = self.write("alerts/runbooks/zookeeper/MemberForeign.md", runbook("DruidHaMemberForeign").replace(
            "## How it ends\n", "## How it ends\n\nRead every 5 min.\n"))
        self.write("agent/cluster/zookeeper_view.hpp", "inline constexpr milliseconds membership = 5min;\n")
        self.assertNotIn("5 min", "".join(self.objections()))
        self.replace(foreign, "every 5 min", "every 2 min")
        self.assertIn("`2 min` in How it ends", "".join(self.objections()))

    def test_rules_and_their_tests_name_only_what_exists_too(self):
        self.write("alerts/druidwatch.rules.yml", "alert: DruidHaQuorumLost\nexpr: druid_ha_headroom < 0\n")
        self.write("alerts/tests/some.yml", "alertname: DruidHaMemberDown\n")
        self.assertEqual(self.main(), 0)
        self.write("alerts/druidwatch.rules.yml", "alert: DruidHaQuorumLoss\nexpr: druid_ha_headrooms < 0\n")
        self.assert_objects("alerts/druidwatch.rules.yml:1: no alert is called DruidHaQuorumLoss",
                            "alerts/druidwatch.rules.yml:2: no metric is called druid_ha_headrooms")
        self.write("alerts/druidwatch.rules.yml")
        self.write("alerts/tests/some.yml", "alertname: DruidHaMemberUp\n")
        self.assert_objects("alerts/tests/some.yml:1: no alert is called DruidHaMemberUp")


if __name__ == "__main__":
    unittest.main()
