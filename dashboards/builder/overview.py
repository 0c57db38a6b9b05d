"""The dashboard to open first: is the cluster healthy, what may still fail, who leads, what fires."""
from .availability import availability
from .frame import AGENT_URL, CLUSTER_PAGE
from .model import (Color, Column, Dashboard, Lines, Link, Query, Section, Stat, State, Table,
                    Timeline, Unit)
from .promql import coded, each_tier, in_range, of_agents, of_cluster, over
from .shared import HEADROOM, SERVING, changes, headroom, leading, to
from .states import (NO_FAILOVER, NONE_IS_BETTER, NONE_IS_GOOD, PARTS, PLAIN, STANDS, SURVIVES,
                     TROUBLES, above)

ZOOKEEPER, METADATA, TIERS, AGENTS = (
    to("druidwatch-zookeeper", "ZooKeeper"), to("druidwatch-metadata", "Metadata store"),
    to("druidwatch-tiers", "Druid's processes"), to("druidwatch-agent", "The agent itself"))
ALERTS = Link("Alerts, with evidence", CLUSTER_PAGE)

EVENTS = "!~FailedOver|SinglePoint|Watchdog"  # they report something, but nothing is broken
VIOLATED = of_cluster("druid_ha_invariant", state="violated", invariant=EVENTS) + " == 1"
UNKNOWN = of_cluster("druid_ha_invariant", state="unknown") + " == 1"
UNWATCHED = f"absent({of_cluster('druid_ha_watch_complete')})"  # no agent exports this cluster


def stands() -> str:
    """The verdict of the agent's own page. It has no value while it is unknown."""
    return over("min", of_cluster("druid_ha_healthy"), "druid_cluster")


def not_serving() -> str:
    """If no node has a problem, but the state of a node is unknown, there is no value instead of 0."""
    def nodes(states: str) -> str:
        return f"sum({over('max', of_cluster('druid_ha_node_state', state=states), 'node')})"

    found = nodes("~degraded|rejected|silent|down")
    return f"{found} > 0 or ({found} unless {nodes('~unknown|not_allowed')} > 0)"


def firing(title: str, severity: str, description: str, state: str = "firing") -> Stat:
    alerts = of_cluster("druid_ha_alerts", severity=severity, state=state)
    return Stat(title=title, description=description, unit=Unit.NUMBER, width=4,
                queries=(Query(f"sum({over('max', alerts, 'severity')})", title),),
                steps=NONE_IS_GOOD if severity == "critical" else NONE_IS_BETTER, links=(ALERTS,))


def answers() -> Section:
    lowest = over("min", of_cluster("druid_ha_headroom", tier="cluster"), "druid_cluster")
    unchecked = over("max", of_cluster("druid_ha_invariant", state="unknown"), "tier", "invariant",
                     "node")
    age = f"time() - {of_agents('druidwatch_snapshot_timestamp_seconds')}"
    return Section("", (
        Stat(title="Is it healthy?",
             description="Yes: every watched part is proved to work. No: a part has stopped, or has "
                         "a critical fault. Unknown: a proof is missing, or no agent answers.",
             queries=(Query(stands(), "{{druid_cluster}}"),), unit=Unit.STATE, width=4,
             states=STANDS),
        Stat(title="Can it lose another node?",
             description="How many more nodes may fail in the worst case before the cluster stops: "
                         "the lowest number of all kinds of node. Unknown while it is unknown for one kind.",
             queries=(Query(lowest, "{{druid_cluster}}"),), unit=Unit.NUMBER, width=4,
             states=(*HEADROOM, State(0, "no", Color.ORANGE)), steps=SURVIVES),
        headroom(SERVING, 16, "Spare nodes", (ZOOKEEPER, METADATA, TIERS)),
        firing("Critical alerts", "critical", "Alerts that need a person now, or are only kept open after their fault."),
        firing("Warnings", "warning", "Alerts that fire and can wait until the next working day."),
        firing("About to fire", "~critical|warning",
               "Violations that have not yet lasted for their hold.", "pending"),
        Stat(title="Nodes not serving",
             description="Nodes that are down or silent, reject everybody, or answer but do not "
                         "serve as they should. Unknown while the state of a node is unknown and no "
                         "other node has a problem.",
             queries=(Query(not_serving(), "nodes"),), unit=Unit.NUMBER, width=4,
             steps=NONE_IS_BETTER),
        Stat(title="Could not be checked",
             description="Invariants that are unknown. All is well only if this is 0 and nothing is "
                         "violated.",
             queries=(Query(f"sum({unchecked})", "invariants"),), unit=Unit.NUMBER, width=4,
             steps=NONE_IS_BETTER),
        Stat(title="Age of these results",
             description="Age of the agent's newest results when Prometheus last scraped it. Of two "
                         "agents the older results count. An agent that hangs sends no alerts.",
             queries=(Query(f"max({age})", "age"),), unit=Unit.SECONDS, width=4, decimals=0,
             steps=above(60, 120), links=(AGENTS,)),
        Stat(title="What is proved",
             description="The parts that decide whether the cluster is healthy. If two agents "
                         "differ, the worse state is shown.",
             queries=(Query(coded("druid_ha_part_state", PARTS, "state", "part"), "{{part}}"),),
             unit=Unit.STATE, width=24, states=PARTS, named=True),
    ))


def now() -> Section:
    unwatched = f'label_replace({UNWATCHED}, "tier", "agent", "", "")'
    unwatched = f'label_replace({unwatched}, "invariant", "ClusterUnwatched", "", "")'
    troubles = over("min", f"{VIOLATED} or 2 * ({UNKNOWN}) or 2 * {unwatched}",
                    "tier", "invariant", "node")
    copied = f'label_replace({troubles}, "runbook", "$1", "tier", "(.+)")'
    runbooks = f'label_replace({copied}, "runbook", "role", "tier", "coordinator|overlord")'
    leads = over("max", of_cluster("druid_ha_leader"), "tier", "node") + " == 1"
    since = over("min", of_cluster("druid_ha_leader_since_timestamp_seconds"), "tier", "node")
    page = Link("Runbook",
                AGENT_URL + "/runbooks/${__data.fields.Runbook}/${__data.fields.Invariant}")
    return Section("Now", (
        Table(title="What is violated or unknown",
              description="Invariants that are violated, also before their alert fires, and "
                          "invariants that could not be checked. Each row leads to its runbook.",
              # A table also has no data while Prometheus is down. So the query itself says that all invariants hold.
              queries=(Query(f"{runbooks} or on () vector(0)"),), unit=Unit.NUMBER,
              columns=(Column("Value #A", "State", states=(State(0, "all hold", Color.GREEN), *TROUBLES), width=90),
                       Column("tier", "Kind", width=110),
                       Column("invariant", "Invariant", link=page), Column("node", "Node", silent="–"),
                       Column("runbook", "Runbook", hidden=True)),
              sort="State"),
        Table(title="Who leads",
              description="Nodes that say that they lead. In the metadata store: nodes "
                          "that take writes. Two rows of one kind are two leaders.",
              queries=(Query(leads), Query(f"1000 * {since}")), unit=Unit.NUMBER,
              silent="no leader is known",
              columns=(Column("tier", "Kind", width=130), Column("node", "Node"),
                       Column("Value #B", "Leads since", Unit.SINCE, silent="–")),
              sort="Kind"),
    ))


def course() -> Section:
    alerts = over("max", of_cluster("druid_ha_alerts", state="firing"), "severity")
    violated = over("max", VIOLATED, "tier", "invariant", "node")
    return Section("What happened", (
        Timeline(title="What was violated, and when",
                 description="Each violation from its first evidence to the proof of its end. The "
                             "row \"not all was checked\" shows when something was unknown.",
                 queries=(Query(violated, "{{tier}} {{invariant}} {{node}}"),
                          # Grafana shows an error in a timeline without any series, so this one always exists.
                          Query(f"2 * max({UNKNOWN} or {UNWATCHED}) or on () vector(0)", "not all was checked")),
                 states=(State(0, "all was checked", Color.GREEN), *TROUBLES), height=10),
        leading("~.+", 10, title="Who led, and when"),
        Lines(title="Alerts that fire", description="Alerts of the agent, by severity.",
              queries=(Query(alerts, "{{severity}}"),), unit=Unit.NUMBER, decimals=0,
              colors=(("critical", Color.RED), ("warning", Color.ORANGE), ("info", Color.BLUE))),
        Timeline(title="Spare nodes over time",
                 description="How many more nodes could fail at that time. A gap: no agent "
                             "answered.",
                 queries=(Query(each_tier("min", "druid_ha_headroom", SERVING), "{{tier}}"),),
                 unit=Unit.NUMBER, states=HEADROOM, steps=SURVIVES),
    ))


def failovers() -> Section:
    def of(part: str) -> str:
        return in_range(of_cluster(f"druid_ha_failover_duration_seconds_{part}"))

    mean = over("max", f"{of('sum')} / {of('count')}", "tier")
    longest = f"histogram_quantile(1, {over('max', of('bucket'), 'tier', 'le')})"
    none = f"0 * {over('max', of('count'), 'tier')}"
    budget = of_cluster("druid_ha_failover_budget_seconds")
    return Section("Failovers", (
        changes("~.+", 8),
        Stat(title="Failovers took on average", unit=Unit.SECONDS, width=6, steps=PLAIN,
             description="How long there was no leader, as exactly as the answers show it, for the "
                         "failovers in this time.",
             queries=(Query(f"{mean} > 0 or {none}", "{{tier}}"),), decimals=1, states=NO_FAILOVER,
             named=True),
        Stat(title="The longest took at most", unit=Unit.SECONDS, width=6, steps=PLAIN,
             description="The upper bound of the histogram bucket of the longest failover in this "
                         "time. The largest bound is 1 h, also for a longer failover.",
             queries=(Query(f"{longest} > 0 or {none}", "{{tier}}"),), decimals=1,
             states=NO_FAILOVER, named=True),
        Stat(title="Budget", unit=Unit.SECONDS, width=4, steps=PLAIN,
             description="How long a role may have no leader before NoLeader is critical: as "
                         "configured, else Druid's session timeout and 5 s.",
             queries=(Query(f"max({budget})", "budget"),), decimals=0),
    ))


OVERVIEW = Dashboard(
    "druidwatch-overview", "Druid HA: overview",
    "Whether the cluster is healthy, what it survives, who leads, what fires, its availability, and past failovers.",
    (answers(), now(), availability(), course(), failovers()))
