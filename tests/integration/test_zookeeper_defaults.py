"""ZooKeeper with its default settings: members answer only `srvr`. Some have the AdminServer, which listens on port 8080 by default,
and others do not. Every fault must still raise its own alert.

With `DRUIDWATCH_EXTENDED=1`, this also tests the oldest and the newest version that are still in use, one after the other, and each fault
in ensembles of both kinds.
"""
import unittest

from ensembles import ROUND, SUSPICIOUS, TIMEOUT, EnsembleStage, down
from lab import network, zookeeper_jars
from lab.zookeeper import Ensemble, ZooKeeper
from measured import Metrics
from stage import WHOLE, wait

MEMBERS = 3
LOST, DOWN, AT_RISK, NOT_SERVING = 3, 10, 15, 15  # seconds; the holds of the alerts
GIVES_UP = 10  # seconds (tickTime times syncLimit) until a member gives up a silent leader
SILENT = 60  # seconds until a member counts as down if only the agent has lost it
FOUND = 20  # seconds for two rounds of four-letter words; then the agent has found the AdminServer
CAUSE = "zookeeper QuorumLost"
KILL = {"admin": ZooKeeper.kill, "bare": ZooKeeper.kill}


def setUpModule():
    """Fetches the other versions now: the tests run in a network of their own, without a way out."""
    for version in (zookeeper_jars.FIRST_CLOSED, zookeeper_jars.NEWEST) if WHOLE else ():
        zookeeper_jars.classpath(version)
    try:
        network.leave_the_machine()
    except OSError as trouble:
        raise unittest.SkipTest(str(trouble)) from trouble


def both_ways(one, other):
    """Two faults that raise the same alerts, by the kind of ensemble in which they happen at the same time. The extended suite then also
    swaps them."""
    ways = [{"admin": one, "bare": other}, {"admin": other, "bare": one}]
    return ways if WHOLE else ways[:1]


class InstalledVersion(EnsembleStage):
    version = None

    @classmethod
    def make(cls, lab):
        cls.network = network.Network(lab, 2 * MEMBERS)
        cls.addClassCleanup(cls.network.remove)
        seats = iter(cls.network.seats.values())
        classpath = zookeeper_jars.classpath(cls.version) if cls.version else None
        return {kind: Ensemble(lab, MEMBERS, kind[0], classpath, {"4lw.commands.whitelist": None, "admin.enableServer": admin},
                               sites={member: next(seats) for member in range(1, MEMBERS + 1)})
                for kind, admin in (("admin", None), ("bare", "false"))}

    def repair(self):
        self.network.heal()
        super().repair()
        # After a black hole, TCP needs seconds to send again. Until then, a member still suffers from the fault.
        self.await_sessions()

    def await_sessions(self):
        wait.for_server(lambda: all(sample.value for sample in Metrics(self.agent)["druid_ha_zookeeper_session_granted"]),
                        "every member grants sessions")

    def await_admin_servers(self):
        def known():
            """How many members have a gap, by ensemble."""
            return {one["name"]: len({node for gap in one["not_watched"] for node in gap["nodes"]}) for one in self.agent.clusters()}

        wait.until(lambda: known() == {"admin": 0, "bare": MEMBERS}, FOUND, "only members that have an AdminServer are watched whole")
        for name in self.ensembles:
            self.assertEqual({verdict["state"] for verdict in self.verdicts(name, "TargetUnknown", "agent").values()}, {"holds"})

    def break_some(self, what, count, breaking, must, within):
        """Breaks `count` followers of each ensemble, and checks the alerts. `breaking` has the function that breaks a member, by the name
        of the ensemble. `must` returns the alerts; it gets this name and the broken members."""
        # The agent must forget the earlier faults. Otherwise it rightly reports an ensemble that fails most of the time.
        self.agent.restart().await_ready()
        self.await_admin_servers()
        self.await_sessions()
        victims = {}
        for name, ensemble in self.ensembles.items():
            ensemble.await_leader()
            victims[name] = ensemble.followers()[:count]

        def hit(name, _):
            for victim in victims[name]:
                breaking[name](victim)
            return victims[name]

        expected = {alert: cause for name in victims for alert, cause in must(name, victims[name]).items()}
        self.provoke(what, hit, expected, within + ROUND + TIMEOUT)

    def cut_off(self, victim):
        self.network.black_hole(victim.site, *self.peers(victim))

    def stop_serving(self, victim):
        self.network.cut(victim.site, *self.peers(victim))

    def lose_host(self, victim):
        self.network.unplug(victim.site)

    def peers(self, victim):
        (ensemble,) = [ensemble for ensemble in self.ensembles.values() if victim in ensemble.members]
        return [member.site for member in ensemble.members if member is not victim]

    @staticmethod
    def is_down(name, victims):
        return {down(name, victims[0]): "", f"{name} zookeeper QuorumAtRisk": ""}

    @staticmethod
    def does_not_serve(name, victims):
        return {f"{name} zookeeper MemberNotServing {victims[0].address}": "", f"{name} zookeeper QuorumAtRisk": ""}

    @staticmethod
    def is_lost(name, _):
        return {f"{name} {CAUSE}": ""}

    def test_what_the_words_do_not_tell_is_told_by_the_admin_server_alone(self):
        self.await_admin_servers()

    def test_a_killed_member_is_down(self):
        self.break_some("kill one", 1, KILL, self.is_down, AT_RISK)

    def test_a_frozen_member_and_one_on_a_lost_host_are_down(self):
        for breaking in both_ways(ZooKeeper.freeze, self.lose_host):
            self.break_some("freeze one or lose its host", 1, breaking, self.is_down, SILENT + AT_RISK)

    def test_a_member_that_is_cut_off_from_its_peers_or_stops_serving_is_told_so(self):
        for breaking in both_ways(self.cut_off, self.stop_serving):
            self.break_some("cut one off or let it stop serving", 1, breaking, self.does_not_serve, GIVES_UP + NOT_SERVING)

    def test_a_killed_majority_is_a_lost_quorum_and_the_cause_of_the_rest(self):
        self.break_some("kill a majority", 2, KILL,
                        lambda name, victims: {**self.is_lost(name, victims), **{down(name, victim): CAUSE for victim in victims}},
                        DOWN + SUSPICIOUS)

    def test_a_frozen_majority_and_one_on_lost_hosts_are_a_lost_quorum(self):
        for breaking in both_ways(ZooKeeper.freeze, self.lose_host):
            self.break_some("freeze a majority or lose its hosts", 2, breaking, self.is_lost, LOST)

    def test_a_majority_that_is_cut_off_or_stops_serving_is_a_lost_quorum(self):
        for breaking in both_ways(self.cut_off, self.stop_serving):
            self.break_some("cut a majority off or let it stop serving", 2, breaking, self.is_lost, LOST)


if WHOLE:
    class FirstClosedVersion(InstalledVersion):
        version = zookeeper_jars.FIRST_CLOSED

    class NewestVersion(InstalledVersion):
        version = zookeeper_jars.NEWEST


if __name__ == "__main__":
    unittest.main()
