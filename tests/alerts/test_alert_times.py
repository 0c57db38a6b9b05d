"""Holds the list in alerts/runbooks/README.md to the product: each alert fires with its listed severity, in its listed time."""
import itertools
import re
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import NamedTuple

import every_row
import promtool

LISTED = re.compile(r"^\| \[DruidHa(\w+)\]\S+ \| (.+?) \| (\w+) \| (.+?) \|", re.MULTILINE)
TIME = re.compile(r"\b(?:(\d+)\N{EN DASH})?(\d+) (s|min|h)\b")
SECONDS = {"s": 1, "m": 60, "min": 60, "h": 3600}

# A fault begins at different places between two checks: the second of the scenario, by its `timing`.
BEGINNINGS = {1: 60, 4: 114}
# So a few plays miss the extremes, and a listed range may be wider than their times by this factor.
WIDER = 1.5

# What Prometheus scrapes, in promtool's notation. The 21st scrape is the first that shows the fault.
SCRAPE_INTERVAL = 15
FAULT_SCRAPED_AT = 20 * SCRAPE_INTERVAL
AGENT = {'druidwatch_agent_info{agent="watch1"}': "1x100"}
SCRAPED = {
    "agent NoAgent": [{"druidwatch_build_info": "1x19 stale"}],
    "agent AgentDown": [{'up{job="druidwatch"}': "1x19 0x80"}],
    "agent AgentStalled": [{**AGENT, "druidwatch_snapshot_timestamp_seconds": "0+15x19 290x80"}],
    "agent ClusterUnwatched": [{'druid_ha_invariant{invariant="Unreachable",tier="cluster"}': "1x19 stale"}],
    "agent HistoryStopped": [{**AGENT, "druidwatch_history_up": "1x19 0x80"}],
    "agent RoundsMissed": [{**AGENT, "druidwatch_probes_total": "0+100x100", "druidwatch_missed_rounds_total": f"0x19 {share}+{share}x80"}
                           for share in (6, 100)],
}

# The simulation can't show these times, so they are only compared with the hold. Each value says what comes before the hold.
NOT_PLAYED = {
    "cluster VersionsDiffer": "a day",
    "zookeeper MemberRemoved": "up to one interval of `membership` in config.hpp",
    "master HostIsLocalhost": "up to one interval of `znodes` in config.hpp",
    "coordinator FailoverSlow": "the whole failover, whose end is no step of a scenario",
    "coordinator DutiesStale": "three periods since the last run. Druid's default is 1 min, but the model has 30 s",
    "overlord RowsNotPublished": "two tasks that fail at their end. Druid's default taskDuration is 1 h, but the model has 100 s",
    "agent AddressOfOthers": "nothing",
    "agent Watchdog": "nothing",
    "agent NotificationsFailing": "the first request that fails",
    "agent ResourcesExhausted": "nothing without file descriptors, and about 40 s without CPU time",
    "agent ConfigurationStale": "nothing",
}


class Row(NamedTuple):
    """A row of the list, with the shortest and the longest time that it names. The list rounds them by up to 10 % and 2 s."""

    alerts: tuple[str, ...]
    severity: str
    shortest: int
    longest: int

    @property
    def not_before(self) -> int:
        return round(self.shortest * 0.9) - 2

    @property
    def not_after(self) -> int:
        return round(self.longest * 1.1) + 2


def listed_rows() -> dict[str, Row]:
    """The rows by the tier and name of each alert: "broker NodeDown"."""
    rows = {}
    for name, tiers, severity, time in LISTED.findall((promtool.ALERTS / "runbooks/README.md").read_text(encoding="utf-8")):
        told = TIME.findall(time.replace("at once", "0 s"))
        times = [int(number) * SECONDS[unit] for *numbers, unit in told for number in numbers if number]
        if not times:
            raise ValueError(f"the list of alerts has no time for {name}")
        alerts = tuple(f"{tier} {name}" for tier in tiers.split(", "))
        rows |= dict.fromkeys(alerts, Row(alerts, severity, min(times), max(times)))
    return rows


def plain_faults() -> dict[str, list[str]]:
    """The faults of each alert. `kill|freeze b1` is two faults."""
    faults: dict[str, list[str]] = {}
    for alert, fault in re.findall(r"^(\w+ \w+): (.+)$", Path(__file__).with_name("plain_faults.txt").read_text(), re.MULTILINE):
        faults.setdefault(alert, []).extend(map(" ".join, itertools.product(*(word.split("|") for word in fault.split()))))
    return faults


class AlertTimes(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.rows = listed_rows()
        self.longest_holds = {f"{row['tier']} {Path(row['runbook']).name}": row.get("longest_hold", row["hold"])
                              for row in every_row.catalog()}

    def seconds_until(self, alert: str, fault: str, timing: int) -> int:
        """Plays the fault. The alert must fire with its listed severity before its listed time is over."""
        row, lines, began = self.rows[alert], fault.split("; "), 0
        if not lines[-1].startswith(("cluster ", "file ", "at ")):
            began = BEGINNINGS[timing]
            lines[-1] = f"at {began}s {lines[-1]}"
        file = self.folder / "scenario.txt"
        file.write_text("\n".join([f"play judge=no show=info timing={timing} until={began + row.not_after + 1}s", *lines, ""]))
        done = subprocess.run([every_row.program("simulate"), "--rewrite", file], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        # 1m5s to 2m  warning: broker NodeDown b1 (by broker HostDown), broker NoRedundancy
        fired = re.search(rf"^(\w+) .* {row.severity}: (?:.*, )?{alert}\b", file.read_text(), re.MULTILINE)
        if not fired:
            self.fail(f"no {row.severity} {alert} within the listed {row.longest} s:\n{file.read_text()}")
        return sum(int(number) * SECONDS[unit] for number, unit in re.findall(r"(\d+)([hms])", fired[1])) - began

    def test_each_row_is_checked_in_one_way(self) -> None:
        checked = [self.rows[alert] for alert in (*plain_faults(), *SCRAPED, *NOT_PLAYED)]
        self.assertCountEqual(checked, set(self.rows.values()), "a new alert needs a line in plain_faults.txt")

    def test_no_time_is_shorter_than_the_hold(self) -> None:
        for alert, hold in self.longest_holds.items():
            with self.subTest(alert):
                self.assertGreaterEqual(self.rows[alert].shortest if alert in NOT_PLAYED else self.rows[alert].longest, hold)

    def test_the_agent_alerts_in_the_listed_time(self) -> None:
        for alert, faults in plain_faults().items():
            with self.subTest(alert):
                row = self.rows[alert]
                times = [self.seconds_until(alert, fault, timing) for fault in faults for timing in BEGINNINGS]
                seen = f"it fired after {min(times)} to {max(times)} s, but the list says {row.shortest} to {row.longest} s"
                self.assertTrue(row.not_before <= min(times) <= row.shortest * WIDER + 3, seen)
                self.assertLessEqual(row.longest, max(*times, self.longest_holds[alert]) * WIDER + 3, seen)

    def test_prometheus_alerts_in_the_listed_time(self) -> None:
        for alert, faults in SCRAPED.items():
            with self.subTest(alert):
                row = self.rows[alert]
                firing = [{"labels": f'{{severity="{row.severity}"}}', "value": 1}]
                checks = [{"expr": 'count by (severity) (ALERTS{alertstate="firing"})', "eval_time": f"{FAULT_SCRAPED_AT + after}s",
                           "exp_samples": samples} for after, samples in ((row.not_before, []), (row.not_after, firing))]
                tests = [{"interval": f"{SCRAPE_INTERVAL}s", "promql_expr_test": checks,
                          "input_series": [{"series": series, "values": values} for series, values in fault.items()]} for fault in faults]
                file = promtool.write_test(self.folder, "alert", "".join(promtool.rules_of(*alert.split())),
                                           {"evaluation_interval": f"{SCRAPE_INTERVAL}s", "tests": tests})
                self.assertTrue(*promtool.run("promtool", "test", "rules", file))


if __name__ == "__main__":
    unittest.main()
