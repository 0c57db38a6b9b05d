"""Breaks a real Druid cluster in every way that the lab knows. Most tests share one cluster. In the extended suite, they use
the five minutes in which the alert about two leaders must go on firing."""
import unittest

from druid_lost_zookeeper import LostZooKeeper
from druid_masters import HOLD, Masters, node, of_both_roles
from druid_tiers import SLOWEST_POLL, Tiers
from stage import TIMEOUT, WHOLE, Stage, alerting, is_wanted

DISAGREE = 30  # seconds; the hold of LeadersDisagree
SHORTENED = ("NodeDown", "NoStandby", "NoRedundancy", "StandbyNotCandidate", "ViewDiverges", "ConfigurationDiverges", "DruidOnStandby",
             "Down")


class Druid(LostZooKeeper, Masters, Tiers, Stage):
    shape = {"historical": True}
    settings = {"global": {"poll": {"master": "100ms", "broker_view": "2s", "duties": "3s"}},
                "alerting": alerting({name: f"{HOLD}s" for name in SHORTENED})}
    # In these tests, the leaders really change very often.
    standing = frozenset(of_both_roles("LeaderFlapping"))


class TwoLeaders(Stage):
    """Has a cluster of its own, because the alert about two leaders stays for minutes, and because it needs the usual holds."""

    def test_a_master_with_another_base_path_is_one_notification(self):
        (standby,) = self.cluster.standbys()
        must = {"master ConfigurationDiverges": "", **dict.fromkeys(of_both_roles("MultipleLeaders"), ""),
                **{f"{role} LeadersDisagree": f"{role} MultipleLeaders" for role in ("coordinator", "overlord")}}
        while_it_restarts = [f"master NodeDown {node(standby)}", *of_both_roles("NoStandby")]
        self.provoke("standby-apart", must, DISAGREE + SLOWEST_POLL + TIMEOUT, may=while_it_restarts)


def load_tests(loader, tests, pattern):
    """Runs the test that makes two leaders first, and the test that their alert ends last."""
    def place(name):
        return "forgotten" in name, "without_zookeeper" not in name
    names = [name for name in loader.getTestCaseNames(Druid) if is_wanted(getattr(Druid, name))]
    return unittest.TestSuite([*map(Druid, sorted(names, key=place)), *(loader.loadTestsFromTestCase(TwoLeaders) if WHOLE else ())])


if __name__ == "__main__":
    unittest.main()
