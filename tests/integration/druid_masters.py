"""Breaks the masters of a real Druid cluster in many ways, alone and together with the metadata store.

Here, the agent asks masters ten times a second. If it asked them once a second, it would know the end of a lead only to a second.
"""
import contextlib

from measured import Metrics, optimised
from stage import FAULTS, TIMEOUT, Agent, extended, wait
from lab.reign import Reign

HOLD = 3
POLL = 1  # seconds between two questions to any other node than a master
TAKE_OVER = 9  # seconds until a silent node's session ends: Druid's session timeout here, and up to half of it more in ZooKeeper
BUDGET = 11  # the session timeout and 5 s
# By how many seconds the durations of a failover may differ that druidwatch tells and that the lab measures: for an optimised build,
# and for any other.
APART_SECONDS, APART_UNDER_SANITIZERS = 0.2, 0.5


def node(server):
    return f"127.0.0.1:{server.port}"


def of_both_roles(name):
    return [f"{role} {name}" for role in ("coordinator", "overlord")]


def of_a_slow_failover(cluster, role):
    """The alerts that are right if the role has no leader for longer than `BUDGET`. On a busy machine, Druid may need that long."""
    return [f"{role} FailoverSlow", f"{role} NoLeader", *(f"router NoLeaderRoute {node(router)}" for router in cluster.routers)]


class Masters:
    def told_durations(self, role):
        """What the agent tells about the role's failovers: how many there were, and how many seconds they took together."""
        metrics = Metrics(self.agent)
        return [sum(sample.value for sample in metrics["druid_ha_failover_duration_seconds_" + what] if sample.labels["tier"] == role)
                for what in ("count", "sum")]

    def fail_over(self, fault, must, within, may=()):
        """Makes another master lead by a fault, and checks the alerts and the time without a leader. `must` is a function of the old
        leader's name. To measure that time, every master is asked each 10 ms."""
        old, (new,) = self.cluster.leader(), self.cluster.standbys()
        roles = [role for role in ("coordinator", "overlord") if self.cluster.leaders(role) == [old]]
        gaps = {}
        may = [*may, *of_both_roles(f"StandbyNotCandidate {node(old)}")]  # until it is back in the latch
        at_most = APART_SECONDS if optimised(self.agent.binary) else APART_UNDER_SANITIZERS

        def breaking():
            before = {role: self.told_durations(role) for role in roles}
            with contextlib.ExitStack() as open_ones:
                reigns = {role: open_ones.enter_context(Reign(self.cluster.masters, role)) for role in roles}
                wait.for_server(lambda: all(reign.leads(old.name) for reign in reigns.values()), f"{old.name} leads")
                touched = FAULTS[fault](self.cluster)
                wait.for_server(lambda: all(reign.leads(new.name) for reign in reigns.values()), f"{new.name} leads")
                wait.until(lambda: all(self.told_durations(role)[0] > before[role][0] for role in roles), POLL + TIMEOUT,
                           "druidwatch has seen it")
            for role, reign in reigns.items():
                gaps[role] = measured, told = reign.gap(old.name, new.name), self.told_durations(role)[1] - before[role][1]
                print(f"{fault}: no {role} for {measured:.3f} s by the lab's clock, for {told:.3f} s by druidwatch's", flush=True)
                if measured + at_most > BUDGET:
                    may.extend(of_a_slow_failover(self.cluster, role))
            if not expected:
                wait.let_pass(within)  # a warning would fire in this time
            return touched

        expected = must(node(old))
        self.see_through(fault, breaking, self.cluster.repair, expected, within, may)
        self.held_by_alertmanager(expected)
        for role, (measured, told) in gaps.items():
            self.assertLess(abs(measured - told), at_most, role)

    @staticmethod
    def without(old):
        """The alerts when one of two masters is gone."""
        return {f"master NodeDown {old}": "", **dict.fromkeys(of_both_roles("NoStandby"), "master NodeDown")}

    @staticmethod
    def no_candidate(old):
        """The alerts when a master is healthy, but can't reach ZooKeeper."""
        return {**dict.fromkeys(of_both_roles(f"StandbyNotCandidate {old}"), ""),
                **{f"{role} NoStandby": f"{role} StandbyNotCandidate" for role in ("coordinator", "overlord")}}

    def test_a_killed_leader_is_a_master_down_and_no_standby_until_it_is_back(self):
        self.fail_over("leader", self.without, HOLD + POLL + TIMEOUT + TAKE_OVER)

    @extended
    def test_a_terminated_leader_hands_over_at_once_and_raises_no_warning(self):
        self.fail_over("leader-terminated", lambda _: {}, HOLD + POLL + TIMEOUT)

    @extended
    def test_a_frozen_leader_is_down_once_another_leads_and_thawed_it_is_no_second_leader(self):
        self.fail_over("leader-frozen", self.without, HOLD + POLL + TIMEOUT + TAKE_OVER)

    def test_a_leader_cut_off_from_zookeeper_by_silence_leads_no_more_and_is_no_candidate(self):
        self.fail_over("leader-cut", self.no_candidate, HOLD + POLL + TIMEOUT + TAKE_OVER)

    @extended
    def test_a_leader_cut_off_from_zookeeper_by_resets_leads_no_more_and_is_no_candidate(self):
        self.fail_over("leader-reset", self.no_candidate, HOLD + POLL + TIMEOUT + TAKE_OVER)

    def test_without_its_database_druid_looks_well_until_its_leader_dies(self):
        primary, standby = (f"127.0.0.1:{node.port}" for node in self.cluster.replication.nodes)
        old, (new,) = self.cluster.leader(), self.cluster.standbys()
        cause = "metadata NoPrimary"
        must = {cause: "", "metadata EndpointNotPrimary": cause,
                f"metadata NodeDown {primary}": cause, f"metadata ReplicationBroken {standby}": cause,
                f"master NodeDown {node(old)}": "", "coordinator NoStandby": "master NodeDown"}
        # Which role gets a leader differs from run to run. test_druid_outages.cpp checks that with captured outages.
        outcomes = ["overlord NoLeader", "overlord NoStandby", f"coordinator LeaderNotInitialized {node(new)}"]

        def breaking():
            touched = FAULTS["primary"](self.cluster)
            self.agent.await_alert("DruidHaNoPrimary", 5 + 2 * POLL + TIMEOUT)
            told = {alert["tier"] for alert in self.agent.alerts(state="firing") if alert["severity"] in ("critical", "warning")}
            self.assertLessEqual(told & {"master", "broker", "router", "balancer"}, set())
            return touched + FAULTS["leader"](self.cluster)

        def repairing():
            # A Coordinator that was elected without its database may never read its rules. Only a restart helps.
            leader = self.cluster.repair().leader()
            if not wait.perhaps(leader.has_rules, 5, 0.2):
                leader.kill()
                self.cluster.repair()

        self.see_through("database and leader", breaking, repairing, must, 5 + 2 * TAKE_OVER + BUDGET + TIMEOUT,
                         may=[*outcomes, *of_both_roles("FailoverSlow"), f"overlord LeaderNotInitialized {node(new)}",
                              f"overlord StandbyNotCandidate {node(new)}",  # it joins the latch and leaves it every few seconds
                              *(f"router NoLeaderRoute {node(router)}" for router in self.cluster.routers)])

    @extended
    def test_druid_that_follows_a_database_left_behind_is_told(self):
        left = self.cluster.replication.first
        self.provoke("database-left-behind", {"metadata EndpointNotPrimary": "",
                                              f"metadata DruidOnStandby 127.0.0.1:{left.port}": "metadata EndpointNotPrimary"},
                     5 + HOLD + 2 * POLL + TIMEOUT, may=[f"metadata NodeDown 127.0.0.1:{left.port}", "metadata NoFailoverCandidate"])

    @extended
    def test_a_standby_with_another_metadata_store_is_told_with_the_property(self):
        (standby,) = self.cluster.standbys()
        self.provoke("standby-elsewhere", {"master ConfigurationDiverges": ""}, HOLD + POLL + TIMEOUT,
                     may=[f"master NodeDown {node(standby)}", *of_both_roles("NoStandby")])

    def test_where_no_endpoint_is_configured_what_druid_itself_connects_to_is_watched(self):
        untold = self.cluster.druidwatch_config(cluster={"metadata_store": {"endpoint": None}})
        agent = Agent(self.cluster.lab, untold, name="untold").start().await_ready()
        self.addCleanup(agent.terminate)

        def endpoint():
            tiers = {tier["tier"]: tier["nodes"] for tier in agent.clusters()[0]["tiers"]}
            return [node for node in tiers["metadata"] if node["note"].startswith("endpoint") and node["state"] == "up"]
        (found,) = wait.until(endpoint, 5 + TIMEOUT, "the masters' connectURI is asked")
        self.assertEqual(found["node"], f"127.0.0.1:{self.cluster.endpoint.port}")
