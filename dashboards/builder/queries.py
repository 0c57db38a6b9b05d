"""The row about the queries of `druid.queries`."""
from .model import Query, Section, Timeline, Unit
from .promql import of_cluster, over
from .shared import trend
from .states import YES


def named_queries() -> Section:
    def by_query(how: str, metric: str) -> str:
        return over(how, of_cluster(f"druid_ha_named_query_{metric}"), "query")

    return Section("Named queries", (
        Timeline(title="Queries have the expected answer", description="Empty without `druid.queries` in the agent's configuration.",
                 queries=(Query(by_query("min", "success"), "{{query}}"),), states=YES, width=8, height=7),
        trend("Duration of the queries", "At the Broker whose turn it was, without caches.", by_query("max", "duration_seconds"),
              "{{query}}", Unit.SECONDS, width=8, height=7),
        trend("First column of the answers", "A number, or 1 for true and 0 for false.", by_query("max", "value"), "{{query}}",
              Unit.NUMBER, width=8, height=7),
    ))
