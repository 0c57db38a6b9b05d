"""What panels show while nodes are down or silent, or hide something. promtool evaluates their queries."""
import json
import re
import shutil
import subprocess
import tempfile
import unittest

from reading import dashboards, panels, substituted, tile

CLUSTER = {"job": "druidwatch", "instance": "watch1:19105", "druid_cluster": "production"}
NODE_STATES = ("up", "down", "silent")
VERDICTS = ("holds", "violated", "unknown")

# The two Brokers, each with its answer (None: it gives no answer) and its state; then the number of ready Brokers (None: unknown).
BROKERS = [
    ([(1, "up"), (1, "up")], 2),
    ([(1, "up"), (None, "silent")], 1),
    ([(0, "up"), (None, "down")], 0),
    ([(None, "down"), (None, "down")], 0),
    ([(None, "down"), (None, "silent")], None),
    ([(0, "up"), (None, "silent")], None),
    ([(None, "silent"), (None, "silent")], None),
]

# The number of commits that wait (None: the agent exports none) and the verdict of CommitsStalled; then the value of the panel
# (-1: no standby is synchronous, None: unknown).
COMMITS = [
    ((0, "holds"), 0),
    ((3, "violated"), 3),
    ((None, "holds"), -1),
    ((None, "unknown"), None),
]

# The agents, each with its start and its count of changes in each minute; then the minutes that get a mark.
CHANGES = {
    "two changes": ([("watch1", "1111111", "0011122")], [2, 5]),
    "the second agent sees it later": ([("watch1", "1111111", "0011111"), ("watch2", "2222222", "0000011")], [2]),
    "the agent restarts": ([("watch1", "111-555", "011-001")], [1, 6]),
    "the agent restarts between two scrapes": ([("watch1", "1113333", "0220001")], [1, 6]),
    "the first agent is away, and catches up": ([("watch1", "11---55", "00---01"), ("watch2", "2222222", "0001111")], [3]),
    "an older agent watches another cluster": ([("watch1", "1111111", "0111111", "staging"), ("watch2", "2222222", "0000111")], [4]),
}


def series(name, value, **labels):
    selected = ",".join(f'{label}="{text}"' for label, text in {**CLUSTER, **labels}.items())
    return {"series": f"{name}{{{selected}}}", "values": f"{value}x2"}


def series_of_brokers(brokers):
    """What the agent exports about these Brokers."""
    for number, (ready, state) in enumerate(brokers):
        node = f"b{number}:8082"
        if ready is not None:
            yield series("druid_ha_broker_ready", ready, node=node)
        for each in NODE_STATES:
            yield series("druid_ha_node_state", int(each == state), tier="broker", node=node, state=each)


def series_of_commits(waiting, verdict):
    """What the agent exports about the commits of a primary."""
    yield series("druid_ha_leader", 1, tier="metadata", node="pg1:5432")
    if waiting is not None:
        yield series("druid_ha_synchronous_commits_waiting", waiting, node="pg1:5432")
    for each in VERDICTS:
        yield series("druid_ha_invariant", int(each == verdict), tier="metadata", invariant="CommitsStalled", state=each)


def series_of_minutes(agent, letters):
    """The counters of an agent at each full minute. After a pause, they begin at 0."""
    for state in ("proved", "broken", "unknown", "maintenance"):
        values = ["_" if f"-{letters}-"[at:at + 2] == "--" else str(60 * letters[:at].rpartition("-")[2].count(state[0]))
                  for at in range(len(letters) + 1)]
        yield {**series("druid_ha_part_seconds_total", 0, instance=agent, part="queries", state=state), "values": " ".join(values)}


def series_of_ingestion(agent, state, lag):
    """What an agent exports about one stream, one data source of batch jobs and one worker."""
    of_views = {"instance": agent, "datasource": "views"}
    yield series("druid_ha_data_source_state", 1, **of_views, state=state)
    yield series("druid_ha_data_source_state", 1, instance=agent, datasource="nightly", state="batch")
    yield series("druid_ha_supervisor_state", 1, **of_views, supervisor="views", state="reading")
    for name, value in {"lag_seconds": lag, "lag_at_least": 0, "lag_rows": 3162, "last_arrival_timestamp_seconds": 20, "failed_jobs": 3,
                        "oldest_wait_seconds": 30, "proved_timestamp_seconds": 20}.items():
        yield series(f"druid_ha_ingestion_{name}", value, **of_views)
    for outcome in ("kept", "unparseable", "thrown_away"):
        yield series("druid_ha_ingestion_rows_total", "0+60", **of_views, outcome=outcome)
    for of_tasks, tasks in {"running": 1, "waiting": 2}.items():
        yield series("druid_ha_ingestion_tasks", tasks, **of_views, state=of_tasks)
    yield series("druid_ha_worker_state", 1, instance=agent, node="w1:8091", state="enabled")
    for name, value in {"worker_slots": 4, "worker_slots_used": 1}.items():
        yield series(f"druid_ha_{name}", value, instance=agent, node="w1:8091")
    for name, value in {"task_slots_free": 3, "workers": 1, "workers_enabled": 1}.items():
        yield series(f"druid_ha_{name}", value, instance=agent)


def series_of_changes(agent, started, counts, cluster="production"):
    """`counts` has a digit for each minute: the changes of rules that the agent has counted; "-" if it does not run. `started` has
    a digit for each minute, too."""
    for name, digits, labels in (("druid_ha_changes_total", counts, {"druid_cluster": cluster, "kind": "rules"}),
                                 ("druid_ha_changes_total", re.sub(r"\d", "0", counts), {"druid_cluster": cluster, "kind": "lookup"}),
                                 ("process_start_time_seconds", started, {"druid_cluster": ""})):
        yield {**series(name, 0, instance=agent, **labels), "values": " ".join(digits).replace("-", "stale")}


def panel(dashboard, title):
    (found,) = [each for each in panels(dashboards()[dashboard]) if each["title"] == title]
    return found


class Panels(unittest.TestCase):
    def assert_values(self, panel, cases, **chosen):
        """`cases` has pairs: the series, and the value of the panel's query (None: no value)."""
        (target,) = panel["targets"]
        question = substituted(target["expr"], **CLUSTER | chosen)
        tests = [{"interval": "1m", "input_series": list(exported), "promql_expr_test": [
                     {"expr": question, "eval_time": "1m",
                      "exp_samples": [] if value is None else [{"labels": "{}", "value": value}]}]}
                 for exported, value in cases]
        self.assert_promtool_passes(tests)

    def assert_promtool_passes(self, tests):
        if not shutil.which("promtool"):
            self.skipTest("there is no promtool")
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:  # JSON is YAML
            json.dump({"rule_files": [], "tests": tests}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_availability_counts_two_agents_once_and_no_time_without_an_agent(self):
        # A letter is a minute: proved, broken, unknown, maintenance, or "-" if the agent does not run.
        minutes = {"watch1": "ppbbbupmm---------pp", "watch2": "ppbbppubbpu---------"}
        exported = [each for agent, letters in minutes.items() for each in series_of_minutes(agent, letters)]
        targets = [target for title in ("Available in the recorded time", "Time that was not proved")
                   for target in panel("overview", title)["targets"]]
        times = {"__range": "20m", "__interval": "1m", "__rate_interval": "60001ms"}  # both ends of a minute, also in Prometheus 3
        self.assert_promtool_passes([{"interval": "1m", "input_series": exported, "promql_expr_test": [
            {"expr": f"round({substituted(target['expr'], druid_cluster='production', **times)}, 0.01)", "eval_time": "20m1s",
             "exp_samples": [{"labels": '{part="queries"}', "value": value}]}
            for target, value in zip(targets, (round(7 / 11, 2), 180, 60, 120, 420), strict=True)]}])

    def test_ingestion_counts_two_agents_once_and_shows_the_worse(self):
        calm = [*series_of_ingestion("watch1:19105", "reading", 2)]
        both = [*calm, *series_of_ingestion("watch2:19105", "behind", 1620)]
        for title, of_one, of_both in (("Data sources without fresh rows", 0, 1), ("Largest lag", 2, 1620), ("Tasks that wait", 2, 2)):
            self.assert_values(panel("ingestion", title), [(calm, of_one), (both, of_both), ([], None)], instance=".+")

    def test_every_query_about_ingestion_has_data(self):
        # The cluster of integration/test_dashboards.py has no data source.
        targets = [target for each in panels(dashboards()["ingestion"]) for target in each["targets"]]
        self.assert_promtool_passes([{
            "interval": "1m", "input_series": list(series_of_ingestion("watch1:19105", "behind", 1620)), "promql_expr_test": [
                {"expr": f"count({substituted(target['expr'], **CLUSTER, __rate_interval='2m')}) > bool 0", "eval_time": "2m",
                 "exp_samples": [{"labels": "{}", "value": 1}]} for target in targets]}])

    def test_the_time_of_a_query_is_that_of_the_slower_agent(self):
        # The cluster of integration/test_dashboards.py has no segments, so it gets no sample queries.
        (target,) = panel("tiers", "Time of a small query")["targets"]
        exported = [series("druid_ha_query_seconds", seconds, instance=agent, tier="historical", node="h2:8083")
                    for agent, seconds in {"watch1:19105": 0.04, "watch2:19105": 3.1}.items()]
        self.assert_promtool_passes([{"interval": "1m", "input_series": exported, "promql_expr_test": [
            {"expr": substituted(target["expr"], **CLUSTER | {"instance": ".+"}), "eval_time": "1m",
             "exp_samples": [{"labels": '{node="h2:8083",tier="historical"}', "value": 3.1}]}]}])

    def test_a_fault_of_one_minute_is_seen_in_a_step_of_twenty(self):
        (critical,) = [each for each in dashboards()["overview"]["annotations"]["list"] if each["name"] == "Critical alerts"]
        cases = ((panel("overview", "What was violated, and when")["targets"][0], "druid_ha_invariant", "0x5 1 0x20",
                  {"state": "violated", "tier": "broker"}, '{tier="broker"}', 1),
                 (panel("overview", "Spare nodes over time")["targets"][0], "druid_ha_headroom", "1x5 -1 1x20",
                  {"tier": "broker"}, '{tier="broker"}', -1),
                 (critical, "druid_ha_alerts", "0x5 1 0x20", {"state": "firing", "severity": "critical"}, '{severity="critical"}', 1))
        self.assert_promtool_passes([
            {"interval": "1m", "input_series": [series(metric, 0, **labels) | {"values": values}], "promql_expr_test": [
                {"expr": substituted(query["expr"], **CLUSTER, __interval="20m"), "eval_time": "20m",
                 "exp_samples": [{"labels": row, "value": worst}]}]}
            for query, metric, values, labels, row, worst in cases])

    def test_the_timeline_of_violations_has_a_row_in_a_healthy_cluster(self):
        checked = {"targets": panel("overview", "What was violated, and when")["targets"][1:]}
        self.assert_values(checked, [([series("druid_ha_watch_complete", 1)], 0), ([], 2)])

    def test_a_tier_is_full_when_its_growth_has_used_its_room(self):
        (target,) = panel("tiers", "Time until each tier is full")["targets"]
        self.assert_promtool_passes([
            {"interval": "1m", "input_series": [series("druid_ha_tier_capacity_bytes", 10**9, druid_tier="hot"),
                                                series("druid_ha_tier_used_bytes", used, druid_tier="hot")],
             "promql_expr_test": [{"expr": f"round({substituted(target['expr'], **CLUSTER)})", "eval_time": "2m",
                                   "exp_samples": [{"labels": '{druid_tier="hot"}', "value": seconds}]}]}
            for used, seconds in (("0+100000000", 480), ("500+0", 90 * 86400), ("500-100", 90 * 86400))])

    def test_a_change_gets_one_mark(self):
        (expression,) = {each["expr"] for dashboard in dashboards().values() for each in dashboard["annotations"]["list"]
                         if each["name"] == "Changes"}
        question = substituted(expression, druid_cluster="production", __rate_interval="60001ms")
        for name, (agents, marked) in CHANGES.items():
            with self.subTest(name):
                self.assert_promtool_passes([{
                    "interval": "1m", "input_series": [each for agent in agents for each in series_of_changes(*agent)],
                    "promql_expr_test": [{"expr": f"sgn({question})", "eval_time": f"{minute}m",
                                          "exp_samples": [{"labels": '{kind="rules"}', "value": 1}] if minute in marked else []}
                                         for minute in range(7)]}])

    def test_a_process_has_one_row_with_the_newest_start_that_an_agent_knows(self):
        broker = {"tier": "broker", "node": "b1:8082"}
        exported = [each for agent, started in {"watch1:19105": 20, "watch2:19105": 50}.items()
                    for each in (series("druid_ha_process_info", 1, instance=agent, **broker, version="33.0.0"),
                                 series("druid_ha_process_start_time_seconds", started, instance=agent, **broker))]
        rows = ({"labels": '{node="b1:8082",tier="broker",version="33.0.0"}', "value": 1},
                {"labels": '{node="b1:8082",tier="broker"}', "value": 50_000})
        self.assert_promtool_passes([{"interval": "1m", "input_series": exported, "promql_expr_test": [
            {"expr": substituted(target["expr"], druid_cluster="production"), "eval_time": "1m", "exp_samples": [row]}
            for target, row in zip(panel("tiers", "Versions and starts")["targets"], rows, strict=True)]}])

    def test_a_broker_without_an_answer_is_not_counted_as_not_ready(self):
        ready = panel("tiers", "Brokers that are ready")
        self.assert_values(ready, [(series_of_brokers(brokers), count) for brokers, count in BROKERS])
        self.assertEqual([tile(ready, value) for value in (2, 0, None)], [("2", "green"), ("0", "red"), ("unknown", "purple")])

    def test_commits_that_the_agent_may_not_see_are_unknown(self):
        commits = panel("metadata", "Commits that wait")
        self.assert_values(commits, [(series_of_commits(*exported), value) for exported, value in COMMITS])
        self.assertEqual([tile(commits, value) for value in (0, 3, -1, None)],
                         [("0", "green"), ("3", "orange"), ("no synchronous standby", "blue"), ("unknown", "purple")])


if __name__ == "__main__":
    unittest.main()
