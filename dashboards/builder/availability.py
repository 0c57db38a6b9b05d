"""How available each part was in the time that the overview shows. It needs no recorded rules."""
from .model import Column, Query, Section, Stat, Table, Unit
from .promql import of_cluster, over, per_second
from .states import NONE_IS_BETTER, NONE_IS_GOOD, PLAIN

STATES = ("maintenance", "broken", "proved", "unknown")  # if agents differ, the earlier one counts
STEPS = "[$__range:$__interval]"
ALL_STEPS = f"scalar(count_over_time(vector(1){STEPS}))"


def steps_up_to(state: str) -> str:
    """The steps in this state or an earlier one. Each step counts once, however many agents watch."""
    states = "|".join(STATES[:STATES.index(state) + 1])
    shares = per_second(of_cluster("druid_ha_part_seconds_total", state=f"~{states}"))
    most = over("max", over("sum", shares, "job", "instance", "part"), "part")
    return f"sum_over_time(({most}){STEPS})"


def steps_in(state: str) -> str:
    place = STATES.index(state)
    return f"({steps_up_to(state)} - {steps_up_to(STATES[place - 1])})" if place else steps_up_to(state)


def seconds(steps: str) -> Query:
    return Query(f"round($__range_s * {steps} / {ALL_STEPS})")


def availability() -> Section:
    recorded = steps_up_to("unknown")
    available = f"{steps_in('proved')} / ({recorded} - {steps_in('maintenance')} > 0)"
    return Section("Availability", (
        Stat(title="Available in the recorded time",
             description="Proved time, divided by proved, broken and unknown time. Maintenance and "
                         "time without an agent are left out; the table shows them.",
             queries=(Query(available, "{{part}}"),), unit=Unit.RATIO, decimals=3, width=24,
             steps=PLAIN, named=True),
        Table(title="Time that was not proved",
              description="Estimated from the rates of the agents' counters. Not recorded: no agent "
                          "was scraped, or Prometheus has deleted the values.",
              queries=(*(seconds(steps_in(state)) for state in ("broken", "unknown", "maintenance")),
                       seconds(f"clamp_min({ALL_STEPS} - {recorded}, 0)")),
              unit=Unit.SECONDS, width=24, height=9, sort="Part",
              columns=(Column("part", "Part"),
                       Column("Value #A", "Broken", Unit.SECONDS, steps=NONE_IS_GOOD),
                       Column("Value #B", "Unknown", Unit.SECONDS, steps=NONE_IS_BETTER),
                       Column("Value #C", "Maintenance", Unit.SECONDS),
                       Column("Value #D", "Not recorded", Unit.SECONDS))),
    ))
