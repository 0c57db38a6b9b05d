"""Builds the parts of queries. Each selector has the agents and, if it is about a cluster, the cluster.

Several agents may watch one cluster. So each query says which of their values it takes, with `over`.
"""
import re

from .model import State
from .states import UNKNOWN

AGENTS = 'job=~"$job", instance=~"$instance"'
CLUSTER = f'{AGENTS}, druid_cluster="$druid_cluster"'


def _select(metric: str, always: str, labels: dict[str, str]) -> str:
    """`labels` has the wanted values. "~a|b" is a pattern, and "!a" or "!~a|b" excludes."""
    def matcher(label: str, value: str) -> str:
        text = value.lstrip("!~")
        sign = {"": "=", "~": "=~", "!": "!=", "!~": "!~"}[value[:len(value) - len(text)]]
        return f'{label}{sign}"{text}"'

    own = [matcher(label, value) for label, value in labels.items()]
    return f"{metric}{{{', '.join([always, *own])}}}"


def of_cluster(metric: str, **labels: str) -> str:
    return _select(metric, CLUSTER, labels)


def of_agents(metric: str, **labels: str) -> str:
    return _select(metric, AGENTS, labels)


def over(aggregation: str, expression: str, *by: str) -> str:
    return f"{aggregation} by ({', '.join(by)}) ({expression})"


def per_second(counter: str) -> str:
    return f"rate({counter}[$__rate_interval])"


def worst_of_step(aggregation: str, expression: str) -> str:
    """Grafana takes one sample for each step, which is about 20 minutes in a range of 30 days. This takes the worst sample of the step.
    A step that is shorter than the scrape interval may have no sample, and then gets the last one."""
    return re.sub(r"\w+\{[^}]*\}", lambda found: f"({aggregation}_over_time({found[0]}[$__interval]) or {found[0]})", expression)


def in_range(counter: str) -> str:
    """The growth of a counter in the time that the dashboard shows."""
    return f"increase({counter}[$__range])"


def each_tier(aggregation: str, metric: str, tiers: str) -> str:
    """A value for each tier. If the cluster has a tier without this metric, its value is UNKNOWN.
    Without that, the panel would leave out the tier and look as if all were well."""
    value = over(aggregation, of_cluster(metric, tier=tiers), "tier")
    judged = over("max", of_cluster("druid_ha_invariant", tier=tiers, state="unknown"), "tier")
    if "historical" in tiers:  # a cluster without segments has their invariants, and no headroom
        of_data = over("max", of_cluster("druid_ha_invariant", tier="historical", state="unknown"), "tier")
        judged = f"({judged} unless {of_data} == 0)"
    return f"{value} or {UNKNOWN.value} * ({judged} >= bool 0)"


def of_druidwatch(metric: str) -> str:
    """A metric that other programs have, too, such as `up`. Selects only the agents, because the
    variables job and instance match every target while "All" is chosen."""
    return f"{of_agents(metric)} and on (job, instance) {of_agents('druidwatch_build_info')}"


def coded(metric: str, states: tuple[State, ...], label: str, *by: str, **labels: str) -> str:
    """The value of the current state. The metric has a series for each state, which is 1 for the
    current one. If several agents differ, the highest value counts."""
    def times(state: State) -> str:
        series = of_cluster(metric, **labels, **{label: state.word})
        return series if state.value == 1 else f"{state.value} * {series}"

    return over("max", " or ".join(map(times, states)), *by)
