"""An ensemble with its server list in zoo.cfg grows from three members to five, and shrinks again. For this, its members are restarted
one after the other. In the meantime, their lists differ, but they must still count as one ensemble.

The agent learns a member's list from its word `conf`, or from its AdminServer. Here, some members tell it in one way and some in the
other. With `DRUIDWATCH_EXTENDED=1`, there are two ensembles instead, one for each way.
"""
import concurrent.futures
import time
import unittest

from ensembles import SUSPICIOUS, EnsembleStage
from lab import network
from lab.zookeeper import Ensemble, ZooKeeper
from stage import WHOLE, Journal, troubles, wait

FEW, MANY = 3, 5
DOWN = 10  # seconds until a missing member is reported as down
NO_QUORUM = 3  # seconds until an ensemble without a leader is reported


def setUpModule():
    try:
        network.leave_the_machine()
    except OSError as trouble:
        raise unittest.SkipTest(str(trouble)) from trouble


class LeaderGap:
    """Measures the longest time in which nobody saw a leader of an ensemble. On a busy machine, the election after a restart may take
    many seconds."""

    def __init__(self, ensemble):
        self.ensemble, self.seen, self.longest = ensemble, time.monotonic(), 0

    def look(self):
        if self.ensemble.leader():
            now = time.monotonic()
            self.longest = max(self.longest, now - self.seen)
            self.seen = now


class Growth(EnsembleStage):
    @classmethod
    def make(cls, lab):
        by_default = {"4lw.commands.whitelist": None, "admin.enableServer": None}
        told_by_admin = {"told-by-conf": (), "told-by-admin": (1, 2, 3)} if WHOLE else {"told-by-both": (2, 3)}
        seats = iter(network.Network(lab, MANY * len(told_by_admin)).seats.values())
        cls.sites = {name: [next(seats) for _ in range(MANY)] for name in told_by_admin}
        return {name: Ensemble(lab, FEW, name, settings_of=dict.fromkeys(members, by_default), sites=dict(enumerate(cls.sites[name], 1)))
                for name, members in told_by_admin.items()}

    def longer_list(self, name):
        """The server lines of five members, and the two new members."""
        ensemble = self.ensembles[name]
        servers, new = dict(ensemble[1].servers), []
        for number in range(FEW + 1, MANY + 1):
            prefix, site = f"{name}{number}", self.sites[name][number - 1]
            servers[number] = f"{site.host}:{self.lab.port(prefix + '-quorum')}:{self.lab.port(prefix + '-election')}"
            new.append(ZooKeeper(self.lab, prefix, number, None, ensemble[1].classpath, ensemble[1].settings, site))
        for member in new:
            member.servers = servers
        return servers, new

    def restart_all(self, ensemble, servers):
        """Restarts the three members that stay with this list of servers, one after the other, the leader last. Returns the seconds of
        the slowest restart."""
        slowest = 0
        leader = ensemble.await_leader()
        for member in sorted(ensemble.members[:FEW], key=lambda member: member is leader):
            began = time.monotonic()
            member.servers = servers
            member.restart().await_ready()
            slowest = max(slowest, time.monotonic() - began)
            ensemble.await_leader()
            wait.let_pass(3)  # the time in which an operator checks that all is well
        return slowest

    @staticmethod
    def take_the_lead_from(fourth, fifth, ensemble):
        """Makes one of the three members that stay the leader. A member that restarts with the short list does not follow a leader that
        is not in the list. The fifth member has the highest number, so it is stopped first. Then one of the three leads as soon as the
        fourth is away. Returns the seconds for which the fourth was away."""
        fifth.terminate()
        if ensemble.await_leader() is not fourth:
            return 0
        began = time.monotonic()
        fourth.terminate()
        ensemble.await_leader()
        fourth.start().await_ready()
        return time.monotonic() - began

    def grow_and_shrink(self, name):
        ensemble = self.ensembles[name]
        short = ensemble[1].servers
        long, new = self.longer_list(name)
        for member in new:
            member.start().await_ready()
        ensemble.members += new
        slowest = self.restart_all(ensemble, long)
        self.agent.reload(self.configuration())
        self.await_verdict(name, "QuorumAtRisk", "", "holds", DOWN)
        wait.let_pass(DOWN)
        slowest = max(slowest, self.take_the_lead_from(*new, ensemble))
        slowest = max(slowest, self.restart_all(ensemble, short))
        del ensemble.members[FEW:]
        self.agent.reload(self.configuration())
        new[0].terminate()
        self.await_verdict(name, "QuorumAtRisk", "", "holds", DOWN)
        return slowest, f"{name} zookeeper MemberDown {new[1].address}"

    def test_growing_and_shrinking_raises_only_what_is_true(self):
        journal = Journal(self.agent, self.identity)
        gaps = {name: LeaderGap(ensemble) for name, ensemble in self.ensembles.items()}
        with concurrent.futures.ThreadPoolExecutor(len(self.ensembles)) as pool:
            rolling = [pool.submit(self.grow_and_shrink, name) for name in self.ensembles]
            while not all(one.done() for one in rolling):  # this ends, because each step has its own deadline
                journal.watch(0.2)
                for gap in gaps.values():
                    gap.look()
        slowest, stopped = max(one.result()[0] for one in rolling), [one.result()[1] for one in rolling]
        without_leader = {name: round(gap.longest, 1) for name, gap in gaps.items()}
        fired = {name: alert["description"] for name, alert in journal.fired.items() if troubles([alert])}
        print(f"the slowest restart took {slowest:.1f} s; seconds without a leader: {without_leader}; meanwhile fired {fired}")
        # An alert is right if a restart or an election took that long. The agent sees a new leader up to one question later. While the
        # list gets shorter, the fourth member runs, but the leader does not know it any more.
        away = ("MemberDown", "QuorumAtRisk", "MemberNotServing") if slowest + SUSPICIOUS > DOWN else ()
        leaderless = [f"{name} zookeeper QuorumLost" for name, seconds in without_leader.items() if seconds + SUSPICIOUS > NO_QUORUM]
        false = [name for name in fired if name.split()[2] not in away and name not in (*stopped, *leaderless)]
        self.assertFalse(journal.told(false))
        for name in self.ensembles:
            self.assertEqual({verdict["state"] for verdict in self.verdicts(name, "MemberForeign").values()}, {"holds"})


if __name__ == "__main__":
    unittest.main()
