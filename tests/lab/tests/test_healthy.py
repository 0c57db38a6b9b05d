"""Tests the table and the judge of the healthy clusters, with invented observations."""
import json
import tempfile
import unittest
from dataclasses import asdict, replace
from pathlib import Path

from lab.healthy import druid_log
from lab.healthy.__main__ import OBSERVATION, PLAN, stored
from lab.healthy.commands import WITH_ADDRESS, WITH_FILE
from lab.healthy.judge import LASTING_SECONDS, complaints
from lab.healthy.observation import Alert, Command, Fault, Gap, LogEntry, Observation, Reply, Sample
from lab.healthy.plain_requests import MISSING_TABLE
from lab.healthy.plan import Plan
from lab.healthy.row import RELEASES
from lab.healthy.table import DEFAULT_SEEDS, ROWS, plan_of

END = 120
HEALTHY = "lab is healthy. Spare: 1 Broker."


def plan(*rows, release=33):
    return Plan(release).adding(ROWS[name] for name in rows)


def quiet(**changes):
    return Observation(**{"samples": [Sample(at, True, HEALTHY) for at in range(END)], "queries": {"historical1": {"sample": 3}}} | changes)


def saying(seconds=range(END), **changes):
    """The agent's samples have these changes in these seconds."""
    return quiet(samples=[replace(sample, **changes) if sample.at in seconds else sample for sample in quiet().samples])


def audit(title, **answers):
    sentences = [{"id": name.replace("_", "."), "answer": answer, "text": ""} for name, answer in answers.items()]
    return quiet(commands=[Command(f"audit {title}", 0, json.dumps({"clusters": [{"sentences": sentences, "not_watched": []}]}))])


class Table(unittest.TestCase):
    def test_each_ten_seeds_have_each_row_and_release_without_a_conflict(self):
        for first in (0, 10, 20, 1000):
            plans = [plan_of(first + seed) for seed in DEFAULT_SEEDS]
            self.assertEqual({row.name for one in plans for row in one.rows}, set(ROWS))
            self.assertEqual({one.release for one in plans}, set(RELEASES))
            self.assertEqual([one.objection() for one in plans], [""] * len(plans))
            self.assertGreaterEqual(min(len(one.rows) for one in plans), 6)

    def test_later_seeds_have_other_combinations(self):
        self.assertEqual(len({str(plan_of(seed)) for seed in range(1, 31)}), 30)

    def test_each_conflict_names_a_row(self):
        self.assertEqual({name for row in ROWS.values() for name in row.conflicts} - set(ROWS), set())

    def test_a_plan_gets_what_its_rows_need(self):
        self.assertEqual(str(plan("task-replicas")), "Druid 33: peons stream task-replicas")

    def test_objections(self):
        self.assertIn("conflicts", plan("peons", "tls").objection())
        self.assertIn("conflicts", plan("manual-lanes", "high-and-low-lanes").objection())  # by the value of a property
        self.assertIn("Druid 25", plan("blocklist", release=25).objection())

    def test_no_row_beside_the_old_rights_or_the_faults_excuses_missing_samples(self):
        without_samples = quiet(queries={"historical1": {}})
        for one in map(plan_of, range(1, 31)):
            if one.has(ROWS["context-rights"]) or one.has(ROWS["faults"]):
                self.assertTrue(complaints(one, without_samples), one)

    def test_a_stored_result_counts_only_for_its_plan(self):
        seen = replace(saying(alerts=[Alert("A", "pending", "")], gaps=[Gap("a", "b")]), faults=[Fault("f", "A", 1, None)])
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / PLAN).write_text(str(plan("tls")))
        (folder / OBSERVATION).write_text(json.dumps(asdict(seen)))
        self.assertEqual(stored(plan("tls"), folder), seen)
        self.assertIsNone(stored(plan("tls", "caches"), folder))


class Judge(unittest.TestCase):
    def right(self, seen, *rows, release=33):
        self.assertEqual(complaints(plan(*rows, release=release), seen), [])

    def wrong(self, seen, text, *rows, release=33):
        (found,) = complaints(plan(*rows, release=release), seen)
        self.assertIn(text, found)

    def test_a_quiet_agent_is_right_only_if_it_has_watched(self):
        self.right(quiet())
        self.wrong(quiet(samples=[]), "too briefly")
        self.wrong(quiet(queries={"historical1": {"timeseries": 5}}), "no sample query")

    def test_an_alert_is_false_at_once_if_it_fires(self):
        self.wrong(saying([70], alerts=[Alert("DataQueriesFail", "firing", "")]), "from 70 s, DataQueriesFail is firing")

    def test_a_doubt_counts_if_it_lasts_or_comes_back_often(self):
        for doubt in ({"alerts": [Alert("A", "pending", "")]}, {"unknown": {"broker A": ""}}, {"is_healthy": False}):
            self.right(saying(range(LASTING_SECONDS - 1), **doubt))
            self.wrong(saying(range(10, 10 + LASTING_SECONDS), **doubt), "from 10 s")
            self.wrong(saying(range(10, END, 2), **doubt), "from 10 s")

    def test_a_missing_standby_is_true_only_without_standbys(self):
        seen = saying(alerts=[Alert("NoStandby", "firing", ""), Alert("Watchdog", "firing", "")])
        self.right(seen)
        self.wrong(seen, "NoStandby", "standbys")

    def test_only_the_gaps_of_the_rows_are_allowed(self):
        gaps = "queries (SQL is off) and queries of real data at 1.2.3.4:1 and 1.2.3.4:2 (a, b (c) and d)"
        seen = replace(saying(summary=f"{HEALTHY} Not watched: {gaps}."), queries={})
        self.right(seen, "virtual-storage", release=37)
        self.wrong(seen, "not watched without need", release=37)
        self.wrong(saying(gaps=[Gap("Queries of plain (HTTP 400)", "Wait.")]), "Queries of plain", release=37)

    def test_an_enumeration_of_data_sources_hides_no_other_gap(self):
        def listing(text):
            return replace(saying(gaps=[Gap(text, "Wait.")]), queries={})

        self.right(listing("Queries of plain, large and 2 more"), "virtual-storage", "million-rows", release=37)
        self.wrong(listing('Queries of plain and the check "tables" at b:1'), "not watched", "virtual-storage", release=37)

    def test_a_remedy_may_ask_for_no_right_even_in_an_allowed_gap(self):
        self.wrong(saying([3], gaps=[Gap("Queries of real data", '"action": "WRITE"')]), "asks for a right", "only-tombstones")
        self.wrong(quiet(commands=[Command("discover", 0, "", 'Add "READ".')]), "asks for a right")

    def test_check(self):
        def check(status, *lines):
            return quiet(commands=[Command(f"check {WITH_FILE}", status, "\n".join(["DRUID", *lines]))])

        true_warning = "warning: DruidHaNoStandby (overlord): None."
        self.right(check(0))
        self.right(check(1, true_warning))
        self.wrong(check(1, true_warning), "NoStandby", "standbys")
        self.wrong(check(1, true_warning, "unknown: No table."), "No table")
        self.wrong(check(2, "critical: DruidHaQuorumLost (zookeeper): Gone."), "QuorumLost")
        self.wrong(check(3), "ends with 3")

    def test_audit_may_neither_invent_nor_miss_a_fault(self):
        self.right(audit(WITH_FILE, segments_available="kept", zookeeper_size="broken"))
        self.wrong(audit(WITH_ADDRESS, segments_available="broken"), "segments.available is broken", "rewritten")
        self.wrong(audit(WITH_ADDRESS, zookeeper_size="kept"), "zookeeper.size is kept")
        self.wrong(quiet(commands=[Command(f"audit {WITH_FILE}", 3, "")]), "without a result")

    def test_audit_with_the_configuration_needs_a_reason_for_unknown(self):
        self.right(audit(WITH_ADDRESS, segments_available="unknown"))
        self.right(audit(WITH_FILE, segments_available="unknown"), "rewritten")
        self.wrong(audit(WITH_FILE, segments_available="unknown"), "is unknown")

    def test_discover_and_its_file_must_work(self):
        self.wrong(quiet(commands=[Command("discover", 0, "", "An agent would page.")]), "would page")
        self.wrong(quiet(commands=[Command("--config.check of the discovered file", 1, "", "line 3")]), "line 3")

    def test_errors_in_the_log_and_warnings_about_our_queries(self):
        self.right(quiet(log_of_agent=[LogEntry("broker1", "WARN", "slow")]))
        self.right(quiet(log_of_agent=[LogEntry("b", "WARN", "[druidwatch-1] Watcher for node role [peon] returned an empty collection.")]))
        self.wrong(quiet(log_of_agent=[LogEntry("broker1", "WARN", "queryId [druidwatch-1]")]), "broker1 logs 1 errors for the agent")
        seen = quiet(log_of_commands=[LogEntry("master1", "ERROR", "BaseDynamicConfigSyncer failed")])
        self.wrong(seen, "for the commands")
        self.right(seen, release=37)

    def test_refusals_must_be_rare(self):
        refusal = LogEntry("native-broker", "WARN", "queryId [druidwatch-1] blocked by rule[a]")
        self.right(quiet(log_of_agent=[refusal] * 6), "blocklist", release=37)  # it has two data sources
        self.wrong(quiet(log_of_agent=[refusal] * 7), "refusals", "blocklist", release=37)
        self.wrong(quiet(log_of_agent=[refusal]), "errors", release=37)
        self.wrong(quiet(), "has tested nothing", "blocklist", release=37)
        self.right(saying(summary="Not watched: sample queries of blocked (blocked by rule[a])."), "blocklist", release=37)

    def test_no_query_may_reach_virtual_storage(self):
        self.right(quiet(queries={"historical1": {"sample": 1}, "historical2": {}}), "virtual-cold-tier", release=37)
        self.wrong(quiet(queries={"historical2": {"timeBoundary": 1}}), "historical2 has virtual storage", "virtual-cold-tier", release=37)

    def test_a_plain_request_must_work(self):
        self.right(quiet(replies=[Reply("b", "timeseries", 200, ""), Reply("b", MISSING_TABLE, 400, "")]))
        self.wrong(quiet(replies=[Reply("b", "timeseries", 400, "")]), "b answers timeseries with 400")
        self.wrong(quiet(replies=[Reply("b", MISSING_TABLE, 200, "")]), "with 200")

    def test_a_true_fault_must_be_told_in_time(self):
        self.right(quiet(faults=[Fault("cut", "A", 120, 125)]))
        for after in (131, None):
            self.wrong(quiet(faults=[Fault("cut", "A", 120, after)]), "did not fire within 120 s")
        self.wrong(quiet(faults=[Fault("cut", "A", 120, None, was_caused=False)]), "did not say healthy")


class Log(unittest.TestCase):
    def test_an_entry_has_its_exception_but_not_the_stack(self):
        text = "10:00:00.001 INFO  [a] B fine\n10:00:00.002 WARN  [a] B failed\njava.Error: why\n\tat C.d\n10:00:00.003 ERROR [a] B worse\n"
        self.assertEqual(druid_log.complaints("p", text),
                         [LogEntry("p", "WARN", "[a] B failed java.Error: why"), LogEntry("p", "ERROR", "[a] B worse")])

    def test_only_our_requests_count_and_only_a_success_is_a_sample(self):
        sample = 'LoggingRequestLogger {"queryType":"timeseries","context":{"bySegment":true,"queryId":"druidwatch-1"}} {"success":true}'
        text = "\n".join([sample, sample.replace('"success":true', '"success":false'), sample.replace("druidwatch-", "user-")])
        self.assertEqual(druid_log.kinds_of_queries(druid_log.our_requests(text)), {"sample": 1, "timeseries": 1})


if __name__ == "__main__":
    unittest.main()
