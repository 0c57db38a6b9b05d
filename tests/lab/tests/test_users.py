"""Tests the judge with invented observations, and how the user counts."""
import tempfile
import time
import unittest
from dataclasses import replace
from pathlib import Path
from threading import Event, Lock
from unittest import mock

from lab import wait
from lab.turns import in_background
from lab.users import manual
from lab.users.__main__ import open_cases, play_all, store, stored_row
from lab.users.cases import ANY, CASES, HARMLESS, HURTS, NAMED, WARNS
from lab.users.judge import Expectation, judge
from lab.users.observation import Alert, Observation, Request, Sample, Service
from lab.users.site import GROUPS
from lab.users.user import Activity

PAGE, WARNING = Alert("P", True), Alert("W", False, "broker", "b:80")
END = 400


def seen(percent, *alerts, held=END, failing=range(END), healthy=(), is_ingestion=False):
    """`percent` of the requests fail in the seconds `failing`. Each alert comes with its first and its last second."""
    requests = [Request(at, "error" if at in failing and at * percent % 100 < percent else "") for at in range(held)]
    services = [Service("good", [Request(at) for at in range(held)]), Service("queries", requests, is_ingestion)]
    samples = [Sample(at, at in healthy, [alert for alert, first, last in alerts if first <= at <= last]) for at in range(held + 400)]
    return Observation(["b:80"], services, samples, held, repaired=held)


class Judge(unittest.TestCase):
    def check(self, observation, *mistakes, expected=ANY):
        verdict = judge(observation, expected)
        self.assertEqual(verdict.missed + verdict.wrong, list(mistakes))

    def test_an_outage_pages_within_two_minutes_of_the_first_failure(self):
        self.check(seen(70, (PAGE, 119, END)))
        self.check(seen(70, (PAGE, 121, END)), "no page within 120 s")
        self.check(seen(70, (WARNING, 5, END)), "no page within 120 s")
        self.check(seen(100, (PAGE, 149, END), failing=range(30, END)))

    def test_a_page_has_no_gap_but_another_page_may_take_over(self):
        self.check(seen(90, (PAGE, 10, 50), (PAGE, 52, END)), "the page has a gap at 51 s")
        self.check(seen(90, (PAGE, 10, 50), (Alert("Q", True), 51, END)))

    def test_an_outage_is_not_healthy(self):
        self.check(seen(90, (PAGE, 10, END), healthy=[5, 70, END + 1]), '"healthy" at 70 s')

    def test_only_an_early_break_of_an_outage_may_be_healthy(self):
        failing = set(range(END)) - {*range(20, 24), *range(200, 204)}
        self.check(seen(100, (PAGE, 10, END), failing=failing, healthy=[22]))
        self.check(seen(100, (PAGE, 10, END), failing=failing, healthy=[27]), '"healthy" at 27 s')
        self.check(seen(100, (PAGE, 10, END), failing=failing, healthy=[202]), '"healthy" at 202 s')

    def test_a_page_resolves_within_three_minutes(self):
        self.check(seen(90, (PAGE, 10, END + 179)))
        self.check(seen(90, (PAGE, 10, END + 181)), "a page still fires 180 s after the repair")

    def test_the_page_about_two_leaders_is_kept_for_five_minutes(self):
        page = Alert("DruidHaMultipleLeaders", True)
        self.check(seen(90, (page, 10, END + 329)))
        self.check(seen(90, (page, 10, END + 331)), "a page still fires 330 s after the repair")

    def test_some_failures_warn_about_the_right_node(self):
        missing = "no alert that names the node within 360 s"
        self.check(seen(30, (WARNING, 359, END)))
        self.check(seen(30, (WARNING, 361, END)), missing)
        self.check(seen(30, (replace(WARNING, node="b:8082"), 9, END)), missing, "a warning blames broker b:8082")
        self.check(seen(30, (WARNING, 9, END), (PAGE, 20, 30)), "false page at 20 s: P")

    def test_some_failures_warn_once_but_consequences_do_not_count(self):
        self.check(seen(30, (WARNING, 9, END), (replace(WARNING, name="V"), 20, 30)), "2 warnings about broker b:80")
        self.check(seen(30, (WARNING, 9, END), (Alert("V", False, "router", "r:80", has_cause=True), 20, 30)))

    def test_near_a_boundary_either_answer_is_right(self):
        for percent in (45, 55):
            self.check(seen(percent, (PAGE, 60, END)))
            self.check(seen(percent, (WARNING, 60, END)))
            self.check(seen(percent), "no alert that names the node within 360 s")
        self.check(seen(10))
        self.check(seen(10, (WARNING, 60, END)))

    def test_an_unnoticed_fault_may_warn_but_not_page(self):
        self.check(seen(0, (WARNING, 9, END), (PAGE, 20, 30)), "false page at 20 s: P")

    def test_a_short_outage_may_page(self):
        self.check(seen(100, (PAGE, 20, 50), failing=range(40)))
        self.check(seen(100, failing=range(40)))

    def test_a_harmless_fault_raises_nothing(self):
        self.check(seen(1), expected=HARMLESS)
        self.check(seen(1, (WARNING, 9, 10)), "false warning at 9 s: broker W b:80", expected=HARMLESS)

    def test_missing_rows_are_told(self):
        self.check(seen(100, (WARNING, 300, END), is_ingestion=True))
        self.check(seen(100, is_ingestion=True), "no alert within 360 s")

    def test_a_fault_can_demand_more(self):
        self.check(seen(0), "no alert that names the node within 120 s", expected=WARNS)
        self.check(seen(90, (PAGE, 9, END)), "no page that names the node within 120 s", expected=NAMED)
        self.check(seen(90, (replace(PAGE, description="Queries fail at b:80."), 9, END)), expected=NAMED)
        self.check(seen(90, (WARNING, 300, END), (PAGE, 320, END)), "false page at 320 s: P", expected=Expectation(only_warns=True))

    def test_a_fault_without_effect_does_not_pass(self):
        self.check(seen(0), "the lab's fault had no effect on the user", expected=HURTS)

    def test_a_fault_lasts_until_the_verdict_is_clear(self):
        for seconds, percent, alerts, expected in ((120, 90, [], ANY), (150, 90, [(PAGE, 60, END)], ANY), (360, 30, [], ANY),
                                                   (120, 30, [(WARNING, 5, END)], ANY), (180, 0, [], ANY), (360, 0, [], HARMLESS)):
            clear = [judge(seen(percent, *alerts, held=held), expected).is_clear for held in (seconds - 1, seconds)]
            self.assertEqual(clear, [False, True], (seconds, percent))


class Results(unittest.TestCase):
    def test_the_next_run_leaves_out_only_what_has_passed(self):
        results = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, observation in (("brokers-stall", seen(90, (PAGE, 9, END))), ("leader-stalls", seen(90)),
                                  ("router-stalls", seen(90, (PAGE, 9, 30), held=30))):
            (results / name).mkdir()
            store(observation, results / name)
        self.assertEqual(set(CASES) - {case.name for case in open_cases(results)}, {"brokers-stall"})

    def test_the_manual_joins_equal_rows_and_shows_each_mistake(self):
        results = {"router-to-brokers-refused": seen(90, (PAGE, 9, END)), "router-to-brokers-dropped": seen(90, (PAGE, 20, END)),
                   "router-to-brokers-intermittent": seen(30), "harmless-errors": seen(1, (WARNING, 5, END)), "harmless-pauses": seen(0)}
        self.assertEqual(manual.table((CASES[name], one) for name, one in results.items()).splitlines()[2:], [
            "| Router → Brokers (refused, dropped) | queries | critical P | 9–20 s |",
            "| Router → Brokers (intermittent) | some queries | **missed**: no alert |  |",
            "| harmless: errors | nothing | **wrong**: warning W | 5 s |"])

    def test_the_summary_counts_each_fault_once(self):
        results = [seen(90, (PAGE, 9, END)), seen(90, (WARNING, 5, END), (PAGE, 20, END)), seen(90, (WARNING, 70, END)), seen(30), seen(0)]
        self.assertEqual(manual.summary(results).splitlines()[2:], [
            "| most queries or writes | 3 | 2 | 1 | 0 | 20 s, 70 s |", "| some queries or writes | 1 | 0 | 0 | 1 |  |",
            "| only new rows | 0 | 0 | 0 | 0 |  |", "| nothing | 1 | 0 | 0 | 1 |  |"])

    def test_a_cluster_that_does_not_start_fails_only_one_fault(self):
        results = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch("lab.network.leave_the_machine"))
        self.enterContext(mock.patch("lab.users.__main__.Site", side_effect=[wait.NotInTime("first"), wait.NotInTime("second")]))
        cases = [CASES["brokers-stall"], CASES["router-stalls"]]
        play_all(cases, results, hold=1, starting=Lock())
        self.assertIn("FAILED in the lab: first", str(stored_row(cases[0], results)))
        self.assertIn("FAILED in the lab: second", str(stored_row(cases[1], results)))

    def test_each_fault_names_known_groups(self):
        self.assertLessEqual({group for case in CASES.values() for group in case.groups}, set(GROUPS))


class User(unittest.TestCase):
    def test_requests_count_as_stalled_while_they_wait_behind_a_hanging_one(self):
        answered = Event()
        activity = Activity("writes", lambda: answered.wait(30), period=0.02, patience=0.2)
        with in_background(activity.run):
            wait.until(lambda: len(activity.results(0).requests) >= 5, 1, "five requests are overdue")
            answered.set()
            repaired = time.monotonic()
            wait.until(lambda: activity.has_succeeded(repaired), 1, "a request succeeds")
        self.assertEqual({request.error for request in activity.results(0).requests[:5]}, {"no answer within 0.2 s"})
