"""Checks which alerts fire when a whole tier of a real Druid cluster is gone, a Broker, the balancer, or the network path to the
cluster."""
from druid_masters import HOLD, POLL, TAKE_OVER, node, of_both_roles
from measured import Metrics
from stage import TIMEOUT, extended, wait

SLOWEST_POLL = 10
NONE = 5  # the hold of alerts about a tier without any node that serves


class Tiers:
    def test_all_masters_killed_is_one_cause(self):
        cause = "master NoneServing"
        self.provoke("masters", {
            cause: "", **{f"master NodeDown {node(master)}": cause for master in self.cluster.masters},
            "coordinator NoLeader": cause, "overlord NoLeader": cause,
            "coordinator NoStandby": "coordinator NoLeader", "overlord NoStandby": "overlord NoLeader"}, NONE + POLL + TIMEOUT,
            # The repair in the lab takes long, so the failover may count as slow.
            may=[*of_both_roles("FailoverSlow"), *(f"router NoLeaderRoute {node(router)}" for router in self.cluster.routers)])

    @extended
    def test_a_killed_broker_leaves_no_redundancy(self):
        self.provoke("broker", {f"broker NodeDown {node(self.cluster.brokers[0])}": "", "broker NoRedundancy": ""},
                     HOLD + POLL + TIMEOUT)

    @extended
    def test_a_frozen_broker_is_down_once_its_announcement_is_gone(self):
        self.provoke("broker-frozen", {f"broker NodeDown {node(self.cluster.brokers[0])}": "", "broker NoRedundancy": ""},
                     HOLD + POLL + TIMEOUT + TAKE_OVER)

    def brokers_down(self):
        cause = "broker NoneServing"
        return {cause: "", "broker NoRedundancy": cause,
                **{f"broker NodeDown {node(broker)}": cause for broker in self.cluster.brokers}}

    @extended
    def test_all_brokers_killed_is_one_cause(self):
        self.provoke("brokers", self.brokers_down(), NONE + POLL + TIMEOUT)

    @extended
    def test_all_brokers_frozen_is_one_cause(self):
        self.provoke("brokers-frozen", self.brokers_down(), NONE + POLL + TIMEOUT + TAKE_OVER)

    @extended
    def test_a_killed_balancer_is_down_while_brokers_serve(self):
        self.provoke("balancer", {f"balancer Down {node(self.cluster.balancer)}": ""}, HOLD + POLL + TIMEOUT)

    def test_a_cluster_that_is_out_of_reach_is_one_alert(self):
        if not self.cluster.viewpoint:
            self.skipTest("this machine lets nobody make a network namespace")
        self.provoke("unreachable", {"cluster Unreachable": ""}, 15 + SLOWEST_POLL + TIMEOUT)

    def views_told(self):
        """How often a Broker has told which servers it sees."""
        return sum(sample.value for sample in Metrics(self.agent)["druid_ha_probe_duration_seconds_count"]
                   if sample.labels["question"] == "sys_servers")

    @extended
    def test_a_broker_with_an_old_view_diverges(self):
        # An earlier test was without ZooKeeper. Then Brokers don't answer this question, and the agent asks it rarely for a while.
        enough = self.views_told() + 3 * len(self.cluster.brokers)
        wait.for_server(lambda: self.views_told() >= enough, "the Brokers tell their view in the usual interval", poll=1)
        diverges = f"broker ViewDiverges {node(self.cluster.brokers[0])}"
        # This test shortens the hold of ViewDiverges. So that alert is sent before its cause NotAnnounced fires.
        self.provoke("broker-behind", {diverges: "broker NotAnnounced", f"historical NodeDown {node(self.cluster.historicals[0])}": ""},
                     HOLD + TAKE_OVER + 3 * POLL + TIMEOUT, may=[diverges])
