"""The row about supervisors and workers."""
from .model import Color, Query, Section, State, Timeline, Unit
from .promql import coded, of_cluster, over
from .shared import trend

STATES = (State(1, "reading", Color.GREEN), State(2, "suspended", Color.BLUE), State(3, "not_watched", Color.GREY),
          State(4, "unknown", Color.PURPLE), State(5, "stopped", Color.RED), State(6, "lost", Color.RED),
          State(7, "not_publishing", Color.RED), State(8, "completed", Color.BLUE))


def ingestion() -> Section:
    proved = over("max", of_cluster("druid_ha_ingestion_proved_timestamp_seconds"), "supervisor")
    listed, enabled = (over("min", of_cluster(metric), "druid_cluster") for metric in ("druid_ha_workers", "druid_ha_workers_enabled"))
    return Section("Ingestion", (
        Timeline(title="Supervisors", description="Whether the tasks of each supervisor read all partitions, by their offsets.",
                 queries=(Query(coded("druid_ha_supervisor_state", STATES, "state", "supervisor"), "{{supervisor}}"),),
                 states=STATES, width=12, height=7),
        trend("Time since the last progress", "Druid reads the offsets every 30 s. After three minutes, IngestionStopped fires.",
              f"time() - {proved}", "{{supervisor}}", Unit.SECONDS, width=12, height=7),
        trend("Workers", "MiddleManagers and Indexers of the leading Overlord.", listed, "listed", Unit.NUMBER, width=12, height=5),
        trend("Workers that take tasks", "Without those that are disabled or blacklisted.", enabled, "enabled", Unit.NUMBER,
              width=12, height=5),
    ))
