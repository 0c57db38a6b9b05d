"""Keeps the simulation strict. None of this needs a build."""
import re
import runpy
import unittest
from pathlib import Path

SIMULATION = Path(__file__).resolve().parents[1] / "simulation"

# Lower these numbers when an allowance goes. Never raise them: mend the agent instead.
MOST_ALLOWANCES = 21
MOST_PLACES_THAT_ALLOW = 27


class Simulation(unittest.TestCase):
    def test_each_planted_fault_fits_the_sources(self):
        planted = runpy.run_path(str(SIMULATION / "planted_faults.py"))["planted_sources"]()
        self.assertTrue(planted)

    def test_the_judge_has_no_new_allowance(self):
        names = re.search(r"BOOST_DEFINE_ENUM_CLASS\(Allowance,(.*?)\)", (SIMULATION / "judge/allowances.hpp").read_text(), re.S)[1]
        self.assertEqual(len(names.split(",")), MOST_ALLOWANCES)

    def test_the_judge_allows_a_wrong_alert_in_no_new_place(self):
        places = sum(source.read_text().count("alerts.allow(") for source in SIMULATION.glob("judge/*.cpp"))
        self.assertEqual(places, MOST_PLACES_THAT_ALLOW)


if __name__ == "__main__":
    unittest.main()
