"""Keeps the simulation strict. None of this needs a build."""
import re
import runpy
import unittest
from itertools import accumulate
from pathlib import Path

SIMULATION = Path(__file__).resolve().parents[1] / "simulation"

# The judge is frozen. Lower these numbers when an excuse goes. Never raise them: mend the agent instead.
MOST_ALLOWANCES = 29
MOST_PLACES_THAT_ALLOW = 36
MOST_PLACES_THAT_EXCUSE = 12
# Only the expectations of a new alert change these.
PLACES_THAT_ACCEPT = 70
PLACES_THAT_DEMAND = 116

# What the agent watches, reaches or has seen.
SIGHT = re.compile(r"watches|sees_|\.lists\(|in_sight|out_of_sight|cut_off_from_agent|has_seen_whole|may_not_know|restarted_at|blind_at")


def judge():
    return "".join(source.read_text() for source in sorted(SIMULATION.glob("judge/*.cpp")))


def calls_of(function):
    """The arguments of each call, up to the parenthesis that closes it."""
    for rest in judge().split(function + "(")[1:]:
        depths = accumulate({"(": 1, ")": -1}.get(letter, 0) for letter in rest)
        yield rest[:next(at for at, depth in enumerate(depths) if depth < 0)]


class Simulation(unittest.TestCase):
    def test_each_planted_fault_fits_the_sources(self):
        planted = runpy.run_path(str(SIMULATION / "planted_faults.py"))["planted_sources"]()
        self.assertTrue(planted)

    def test_the_judge_has_no_new_allowance(self):
        names = re.search(r"BOOST_DEFINE_ENUM_CLASS\(Allowance,(.*?)\)", (SIMULATION / "judge/allowances.hpp").read_text(), re.S)[1]
        self.assertEqual(len(names.split(",")), MOST_ALLOWANCES)

    def test_the_judge_allows_a_wrong_alert_in_no_new_place(self):
        self.assertEqual(judge().count("alerts.allow("), MOST_PLACES_THAT_ALLOW)
        self.assertEqual(judge().count(".excuse("), MOST_PLACES_THAT_EXCUSE)

    def test_the_judge_accepts_no_more_and_demands_no_less(self):
        self.assertEqual(judge().count("alerts.may("), PLACES_THAT_ACCEPT)
        self.assertEqual(judge().count("alerts.must("), PLACES_THAT_DEMAND)

    def test_only_an_allowance_depends_on_the_sight_of_the_agent(self):
        # The alerts of the tier `agent` are about that sight.
        uncounted = [call for call in calls_of("alerts.may") if SIGHT.search(call) and not call.lstrip().startswith('"agent ')]
        self.assertEqual(uncounted, [])


if __name__ == "__main__":
    unittest.main()
