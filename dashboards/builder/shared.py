"""Panels that several dashboards have."""
from .model import Color, Lines, Link, Query, Stat, State, Timeline, Unit
from .promql import each_tier, in_range, of_cluster, over
from .states import LEADS, PLAIN, SURVIVES, UNKNOWN, VERDICTS

HEADROOM = (UNKNOWN, State(-1, "stopped", Color.RED, or_less=True))
SERVING = "~zookeeper|metadata|coordinator|overlord|historical|broker|balancer"  # the tiers with a headroom


def to(uid: str, title: str) -> Link:
    """A link to another dashboard, for the same cluster and time."""
    return Link(title, f"/d/{uid}?${{__url_time_range}}&${{datasource:queryparam}}"
                       "&${druid_cluster:queryparam}&${job:queryparam}&${instance:queryparam}")


def of_tiers(tiers: str, legend: str) -> str:
    """Adds the tier to the legend if the panel has several tiers."""
    return "{{tier}} " + legend if tiers.startswith("~") else legend


def headroom(tiers: str, width: int, title: str = "Failures it survives",
             links: tuple[Link, ...] = ()) -> Stat:
    return Stat(
        title=title,
        description="How many more nodes may fail in the worst case without an outage. At 0 the "
                    "next failure may stop it. If two agents differ, the lower number is shown.",
        queries=(Query(each_tier("min", "druid_ha_headroom", tiers), "{{tier}}"),),
        unit=Unit.NUMBER, width=width, states=HEADROOM, steps=SURVIVES, links=links, named=True)


def verdicts(tiers: str, height: int, width: int = 24) -> Timeline:
    states = " or ".join(
        ("" if state.value == 1 else f"{state.value} * ")
        + of_cluster("druid_ha_invariant", tier=tiers, state=state.word) for state in VERDICTS)
    return Timeline(
        title="Invariants",
        description="Every invariant of these nodes. Unknown: it could not be checked, so it may "
                    "hold or not. An alert fires when a violation has lasted for its hold.",
        queries=(Query(over("max", states, "tier", "invariant", "node"),
                       of_tiers(tiers, "{{invariant}} {{node}}")),),
        states=VERDICTS, width=width, height=height)


def leading(tiers: str, height: int, *, title: str = "Who leads", width: int = 12,
            states: tuple[State, ...] = LEADS) -> Timeline:
    return Timeline(
        title=title,
        description="What each node says about itself. A gap: it did not answer. During a normal "
                    "change of leader two nodes may seem to lead for a moment; if two really lead, "
                    "the alert MultipleLeaders or SplitBrain fires.",
        queries=(Query(over("max", of_cluster("druid_ha_leader", tier=tiers), "tier", "node"),
                       of_tiers(tiers, "{{node}}")),),
        states=states, width=width, height=height)


def changes(tiers: str, width: int) -> Stat:
    counted = in_range(of_cluster("druid_ha_leader_changes_total", tier=tiers))
    return Stat(
        title="Leader changes in this time",
        description="Changes that the agent saw. It does not count changes before its start.",
        queries=(Query(f"round({over('max', counted, 'tier')})", "{{tier}}"),),
        unit=Unit.NUMBER, width=width, steps=PLAIN, named=True)


def trend(title: str, description: str, expression: str, legend: str, unit: Unit, *,
          width: int = 12, height: int = 8) -> Lines:
    return Lines(title=title, description=description, queries=(Query(expression, legend),),
                 unit=unit, width=width, height=height)
