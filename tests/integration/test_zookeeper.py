"""Checks which alerts the faults of a real ensemble raise while a real Druid uses it. Also checks that druidwatch's own questions do
not make a fault worse."""
import unittest

from stage import TIMEOUT, WHOLE, Journal, Stage

POLL = 2
BUDGET = 11  # seconds: Druid's session timeout here, and 5 s
GIVES_UP = 4  # seconds: two thirds of that timeout; then a leader that hears nothing from ZooKeeper stops leading


class ZooKeeper(Stage):
    shape = {"brokers": 1, "router": False, "standbys": 0}
    standing = frozenset({"broker NoRedundancy", "metadata NoFailoverCandidate"})  # these are right in so small a cluster
    # After an outage, Druid 33 may have two leaders, or a master that is in no latch. Then these alerts are right, and the lab repairs it.
    AFTERMATH = [f"{role} {name}" for role in ("coordinator", "overlord") for name in ("MultipleLeaders", "NoStandby", "NoLeader",
                                                                                        "LeaderFlapping", "FailoverSlow")]

    def no_quorum(self):
        cause = "zookeeper QuorumLost"
        return {cause: "", "coordinator NoLeader": cause, "overlord NoLeader": cause}

    def members(self, servers):
        return {f"zookeeper MemberDown 127.0.0.1:{server.port}" for server in servers}

    def aftermath(self):
        masters = [f"master NodeDown 127.0.0.1:{master.port}" for master in self.cluster.masters]
        # People may be notified of the standing alerts during the first fault.
        return [*self.AFTERMATH, *masters, "master NoneServing", "zookeeper QuorumAtRisk", *self.members(self.cluster.zookeepers),
                *self.standing]

    def test_a_killed_member_puts_the_quorum_at_risk(self):
        self.cluster.ensemble.await_leader()
        victim = self.cluster.ensemble.followers()[0]
        self.provoke("zookeeper", {f"zookeeper MemberDown 127.0.0.1:{victim.port}": "", "zookeeper QuorumAtRisk": ""},
                     15 + POLL + TIMEOUT, may=self.aftermath())

    def test_a_frozen_majority_is_a_lost_quorum_whatever_the_survivor_says(self):
        self.provoke("quorum-frozen", self.no_quorum(), BUDGET + POLL + TIMEOUT + GIVES_UP, may=self.aftermath())

    if WHOLE:  # test_zookeeper_ensembles.py has the same fault, without Druid and Alertmanager
        def test_a_killed_majority_is_a_lost_quorum(self):
            self.provoke("quorum", self.no_quorum(), BUDGET + POLL + TIMEOUT + GIVES_UP, may=self.aftermath())

    def test_a_rolling_restart_raises_nothing_critical(self):
        # With the outages of the earlier tests in its memory, the agent may rightly say that ZooKeeper fails most of the time.
        self.agent.restart().await_ready()
        # After an earlier test, the alert about two leaders may stay for minutes, without its evidence.
        earlier = {alert["since"] for alert in self.agent.alerts(state="firing") if alert.get("over_since")}
        journal = Journal(self.agent)
        for member in self.cluster.zookeepers:
            member.terminate()
            member.start().await_ready()
            self.cluster.ensemble.await_leader()
            journal.watch(3)
        critical = [alert for alert in journal.fired.values()
                    if alert["severity"] == "critical" and alert["since"] not in earlier and not self.two_lead(alert)]
        self.assertFalse(critical)

    @staticmethod
    def two_lead(alert):
        """Whether the alert about two leaders is right. Druid 33 may have two leaders after a member was restarted. Then the evidence
        names both."""
        saying_so = {word["who"] for word in alert["evidence"] if word["said"] == "isLeader: yes"}
        return alert["alert"] == "DruidHaMultipleLeaders" and len(saying_so) == 2


if __name__ == "__main__":
    unittest.main()
