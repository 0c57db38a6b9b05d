"""Druid's own processes: masters with their two roles, Brokers, load balancers and Routers."""
from .data import data
from .model import (Color, Column, Dashboard, Lines, Query, Section, Stat, State, Table, Timeline,
                    Unit)
from .promql import coded, each_tier, of_cluster, over
from .queries import named_queries
from .shared import headroom, leading, trend, verdicts
from .states import (AT_LEAST_ONE, EXACTLY_ONE, FATES, NODE_STATES, STANDBYS, UNKNOWN, YES,
                     above)

ROLES = "~coordinator|overlord"
DRUID = "~coordinator|overlord|broker|balancer|router"
WITH_HEADROOM = "~coordinator|overlord|historical|broker|balancer"
PERIODS = 3  # after this time without a finished run, DutiesStale is violated


def ready_brokers() -> str:
    """If no Broker is ready, but one gives no answer, there is no value instead of 0."""
    down = over("max", of_cluster("druid_ha_node_state", tier="broker", state="down"), "node")
    known = f"{over('max', of_cluster('druid_ha_broker_ready'), 'node')} or 0 * ({down} == 1)"
    return f"sum({known}) > 0 or (sum({known}) unless count({down} unless ({known})))"


def state() -> Section:
    leaders = each_tier("max", "druid_ha_leaders", ROLES)
    standbys = each_tier("min", "druid_ha_standbys", ROLES)
    return Section("", (
        headroom(WITH_HEADROOM, 8),
        Stat(title="Leaders", description="Masters that say that they lead, by role. 0 is normal "
             "during a failover; NoLeader fires when it takes too long.",
             queries=(Query(leaders, "{{tier}}"),), unit=Unit.NUMBER, width=6, states=(UNKNOWN,),
             steps=EXACTLY_ONE, named=True),
        Stat(title="Would take over", description="Healthy masters that wait in ZooKeeper's leader latch "
             "behind the leader.", queries=(Query(standbys, "{{tier}}"),), unit=Unit.NUMBER,
             width=6, states=(UNKNOWN,), steps=STANDBYS, named=True),
        Stat(title="Brokers that are ready", description="Brokers that say that they are ready. "
             "Whether they answer queries is below. Unknown while no Broker says that it is ready and one of "
             "them gives no answer.", queries=(Query(ready_brokers(), "ready"),), unit=Unit.NUMBER, width=4,
             steps=AT_LEAST_ONE),
    ))


def nodes() -> Section:
    states = coded("druid_ha_node_state", NODE_STATES, "state", "tier", "node", tier=DRUID)
    quiet = over("max", of_cluster("druid_ha_last_answer_timestamp_seconds", tier=DRUID), "tier",
                 "node")
    announced = over("max", of_cluster("druid_ha_node_announced", tier=DRUID), "tier", "node")
    first_end = over("min", of_cluster("druid_ha_certificate_expiry_timestamp_seconds"), "side")
    return Section("Nodes", (
        Timeline(title="State", description="The result of all questions to a node. A silent "
                 "node may be alive.", queries=(Query(states, "{{tier}} {{node}}"),),
                 states=NODE_STATES, width=16, height=10),
        Table(title="Nodes", description="When each node last answered, and whether it is announced "
              "in ZooKeeper.", queries=(Query(f"1000 * {quiet}"), Query(announced)),
              unit=Unit.NUMBER, width=8, height=10, sort="Kind",
              columns=(Column("tier", "Kind", width=100), Column("node", "Node"),
                       Column("Value #A", "Last answer", Unit.SINCE),
                       Column("Value #B", "Announced", states=YES, width=95))),
        versions(),
        trend("Time until the first certificate ends", "Of the cluster's servers, and of the agent as their client. Empty without TLS.",
              f"{first_end} - time()", "{{side}}", Unit.SECONDS),
    ))


def versions() -> Table:
    version = over("max", of_cluster("druid_ha_process_info"), "tier", "node", "version")
    started = over("max", of_cluster("druid_ha_process_start_time_seconds"), "tier", "node")
    return Table(title="Versions and starts", description="The version of each process, and when it started. If a process does not "
                 "tell its start, the time is known only if an agent saw it start.",
                 queries=(Query(version), Query(f"1000 * {started}")), unit=Unit.NUMBER, sort="Kind",
                 columns=(Column("tier", "Kind", width=110), Column("node", "Node"), Column("version", "Version", width=110),
                          Column("Value #B", "Started", Unit.SINCE, width=130)))


def roles() -> Section:
    holder = over("max", of_cluster("druid_ha_latch_holder", tier=ROLES), "tier", "node")
    stands = over("max", of_cluster("druid_ha_latch_candidate", tier=ROLES), "tier", "node")
    fate = coded("druid_ha_leader_request", FATES, "fate", "tier", "node", tier=ROLES)
    named = over("max", of_cluster("druid_ha_leader_named_info", tier=ROLES), "tier", "node",
                 "leader")
    since = over("min", of_cluster("druid_ha_leader_since_timestamp_seconds"), "tier", "node")
    first = (State(0, "not first", Color.BLUE), State(1, "first", Color.GREEN))
    return Section("Masters", (
        leading(ROLES, 8),
        Timeline(title="Who is first in the latch", description="The first master in ZooKeeper's "
                 "latch should lead. During a failover they differ for a moment; if it lasts, "
                 "LatchMismatch fires.",
                 queries=(Query(holder, "{{tier}} {{node}}"),), states=first),
        Timeline(title="Who is in the latch",
                 description="A healthy master that is not in the latch "
                 "would not take over: StandbyNotCandidate.",
                 queries=(Query(stands, "{{tier}} {{node}}"),), states=YES),
        Timeline(title="Requests for the leader", description="What each master does with a "
                 "request for the leader: the leader answers it, a standby redirects it. Nowhere: "
                 "it does neither, RedirectBroken.",
                 queries=(Query(fate, "{{tier}} {{node}}"),), states=FATES),
        Table(title="Leader that each master names",
              description="What each master answers to /leader. If they differ, LeadersDisagree "
              "fires.", queries=(Query(named),), unit=Unit.NUMBER, height=6,
              sort="Kind",
              columns=(Column("tier", "Kind", width=110), Column("node", "Master"),
                       Column("leader", "Names"))),
        Table(title="Leading since", description="Since when the leader has said without a break that it leads.",
              queries=(Query(f"1000 * {since}"),), unit=Unit.NUMBER, sort="Kind", height=6,
              columns=(Column("tier", "Kind", width=110), Column("node", "Leader"),
                       Column("Value #A", "Since", Unit.SINCE))),
        duties(),
        trend("Candidates in the latch", "Masters in the latch of each role. The leader is one of them.",
              over("max", of_cluster("druid_ha_latch_candidates"), "tier"), "{{tier}}",
              Unit.NUMBER),
    ))


def duties() -> Lines:
    run = over("max", of_cluster("druid_ha_duties_run_timestamp_seconds"), "node", "group")
    period = over("max", of_cluster("druid_ha_duties_period_seconds"), "node", "group")
    return Lines(title="Age of the Coordinator's duties", description="Time since the end of the last "
                 "run, as a multiple of the duties' period. From the line on, DutiesStale is violated. Needs "
                 "Druid 32 or later.",
                 queries=(Query(f"(time() - {run}) / {period}", "{{group}} on {{node}}"),),
                 unit=Unit.NUMBER, decimals=1, steps=above(PERIODS))


def front() -> Section:
    def flag(title: str, description: str, metric: str, legend: str, *by: str,
             width: int = 12) -> Timeline:
        return Timeline(title=title, description=description, states=YES, width=width, height=7,
                        queries=(Query(over("min", of_cluster(metric), *by), legend),))

    share = over("max", of_cluster("druid_ha_balancer_share_ratio"), "node", "broker")
    passed = over("min", of_cluster("druid_ha_balancer_success_ratio"), "node")
    took = over("max", of_cluster("druid_ha_query_seconds"), "tier", "node")
    seen = over("max", of_cluster("druid_ha_servers_seen"), "tier", "node")
    return Section("Brokers, load balancer, Routers", (
        flag("Brokers are ready", "What each Broker's readiness check answers.", "druid_ha_broker_ready",
             "{{node}}", "node"),
        flag("Brokers answer queries", "The query SELECT 1. If a ready Broker fails it, "
             "QueryFails fires.", "druid_ha_broker_query_success", "{{node}}", "node"),
        trend("Time of a small query", "The median of the agent's last five sample queries, at the ten slowest Historicals, Brokers and "
              "Routers. If one stays far slower than its peers, NodeSlow fires.", f"topk(10, {took})", "{{tier}} {{node}}", Unit.SECONDS,
              width=24),
        Lines(title="Requests through the load balancer", description="Share of the last "
              "20 requests that a ready Broker answered.", queries=(Query(passed, "{{node}}"),),
              unit=Unit.RATIO),
        Lines(title="Brokers behind the load balancer",
              description="Each Broker's share of the last 20 answers. If a ready Broker gets no "
              "requests, Skewed fires.",
              queries=(Query(share, "{{broker}} behind {{node}}"),), unit=Unit.RATIO, stacked=True),
        trend("Historicals that each node knows", "As each Broker and the leading Coordinator report. "
              "If they differ for long, ViewDiverges fires.", seen, "{{tier}} {{node}}", Unit.NUMBER, width=9,
              height=7),
        flag("Routers find the leaders", "Whether a Router forwards to the leader of each role. "
             "Empty while the Router's management proxy is off, which is the default.", "druid_ha_router_route",
             "{{leader_tier}} through {{node}}", "node", "leader_tier", width=10),
        addresses(),
    ))


def addresses() -> Table:
    found = over("max", of_cluster("druid_ha_balancer_addresses"), "node")
    return Table(title="Load balancer addresses", description="How many addresses its name has. With "
                 "one, SinglePoint fires.", queries=(Query(found),), unit=Unit.NUMBER, width=5, height=7,
                 columns=(Column("node", "Load balancer"), Column("Value #A", "Addresses")))


TIERS = Dashboard(
    "druidwatch-tiers", "Druid HA: Druid's processes",
    "Coordinators and Overlords, the data, Brokers, the load balancer and Routers.",
    (state(), nodes(), roles(), data(), front(), named_queries(),
     Section("Verdicts", (verdicts(f"{DRUID}|master", 34),))))
