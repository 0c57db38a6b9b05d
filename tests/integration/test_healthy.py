"""druidwatch has no complaint about a healthy Druid with settings of production. `scripts/test --release healthy` tries many more."""
import unittest

from lab.artifacts import Unavailable
from lab.druid_releases import DEFAULT
from lab.healthy import judge, site, trial
from lab.healthy.plan import Plan
from lab.healthy.table import ROWS

# None of these needs a further JVM, or shortens a timeout.
NAMES = ("clustered-example", "caches", "default-context", "context-rights", "hidden-addresses", "hidden-errors", "high-and-low-lanes",
         "sql-planner", "tombstones", "rewritten")
QUIET_SECONDS = 75


class Healthy(unittest.TestCase):
    maxDiff = None

    def test_the_agent_and_the_commands_have_no_complaint(self):
        plan = Plan(DEFAULT).adding(ROWS[name] for name in NAMES)
        self.assertEqual(plan.objection(), "")
        try:
            site.download(plan)
        except Unavailable as reason:
            self.skipTest(f"real Druid can't be had: {reason}")
        self.assertEqual(judge.complaints(plan, trial.play(plan, quiet_seconds=QUIET_SECONDS)), [])


if __name__ == "__main__":
    unittest.main()
