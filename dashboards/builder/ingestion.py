"""The dashboard about ingestion: how fresh each data source is, and the streams, tasks and workers behind it."""
from .model import Color, Column, Dashboard, Lines, Query, Section, Stat, State, Table, Timeline, Unit
from .promql import coded, of_cluster, over, per_second
from .shared import trend
from .states import NONE_IS_BETTER, NONE_IS_GOOD, PLAIN

# A worse state has a higher value. The API counts the same states as trouble.
CALM = (State(1, "reading", Color.GREEN), State(2, "completed", Color.BLUE), State(3, "suspended", Color.BLUE),
        State(4, "not_watched", Color.GREY), State(5, "unknown", Color.PURPLE))
LATE = (State(6, "behind", Color.ORANGE), State(7, "late", Color.ORANGE))
BROKEN = (State(8, "keeps_no_rows", Color.RED), State(9, "not_publishing", Color.RED), State(10, "stopped", Color.RED),
          State(11, "lost", Color.RED))

SUPERVISOR_STATES = (*CALM, *BROKEN)
DATA_SOURCE_STATES = (State(0, "batch", Color.BLUE), *CALM, *LATE, *BROKEN)
WORKER_STATES = (State(1, "enabled", Color.GREEN), State(2, "disabled", Color.BLUE), State(3, "blacklisted", Color.ORANGE),
                 State(4, "unreachable", Color.RED), State(5, "lost", Color.RED))
AT_LEAST = (State(0, "measured", Color.GREEN), State(1, "at least", Color.ORANGE))


def by_source(name: str, **labels: str) -> str:
    return over("max", of_cluster(f"druid_ha_ingestion_{name}", **labels), "datasource")


STATE = coded("druid_ha_data_source_state", DATA_SOURCE_STATES, "state", "datasource")
LAG = by_source("lag_seconds")
AGE = f"time() - {by_source('last_arrival_timestamp_seconds')}"
RUNNING, WAITING = by_source("tasks", state="running"), by_source("tasks", state="waiting")
FAILED = by_source("failed_jobs")
FREE_SLOTS = over("min", of_cluster("druid_ha_task_slots_free"), "druid_cluster")


def per_source(title: str, description: str, expression: str, unit: Unit = Unit.NUMBER, width: int = 12) -> Lines:
    return trend(title, description, expression, "{{datasource}}", unit, width=width, height=7)


def summary() -> Section:
    return Section("", (
        Stat(title="Data sources without fresh rows", description="They are behind or late, or their stream is not ingested.",
             queries=(Query(f"sum({STATE} >= bool {LATE[0].value})"),), unit=Unit.NUMBER, steps=NONE_IS_GOOD, width=6),
        Stat(title="Largest lag", description="Of all streams. Soon after the agent's start, the true lag may be longer.",
             queries=(Query(f"max({LAG})"),), unit=Unit.SECONDS, steps=PLAIN, width=6),
        Stat(title="Tasks that wait", description="For a lock or a slot. That is normal behind a busy job.",
             queries=(Query(f"sum({WAITING})"),), unit=Unit.NUMBER, steps=PLAIN, width=6),
        Stat(title="Free slots", description="Of the enabled workers. Unknown if tasks run as pods.",
             queries=(Query(FREE_SLOTS),), unit=Unit.NUMBER, steps=PLAIN, width=6),
        Table(title="Data sources", description="The worst state comes first. A dash: the figure is not known, or there is no stream.",
              queries=tuple(map(Query, (STATE, LAG, AGE, RUNNING, WAITING, FAILED))),
              unit=Unit.NUMBER, width=24, height=9, sort="State", descending=True,
              columns=(Column("datasource", "Data source"), Column("Value #A", "State", states=DATA_SOURCE_STATES),
                       Column("Value #B", "Lag", Unit.SECONDS, silent="-"),
                       Column("Value #C", "Since the last rows", Unit.SECONDS, silent="-"),
                       Column("Value #D", "Running tasks", silent="-"), Column("Value #E", "Waiting tasks", silent="-"),
                       Column("Value #F", "Failed jobs", Unit.NUMBER, steps=NONE_IS_BETTER, silent="-"))),
        per_source("Lag", "For how long the oldest unread row has been in the stream.", LAG, Unit.SECONDS),
        per_source("Time since the last rows", "Of a stream or a batch job. Beyond `max_age`, DataLate fires.", AGE, Unit.SECONDS),
    ))


def streams() -> Section:
    def rows(title: str, description: str, outcome: str) -> Lines:
        rate = per_second(of_cluster("druid_ha_ingestion_rows_total", outcome=outcome))
        return per_source(title, description, over("max", rate, "datasource"), Unit.PER_SECOND, width=8)

    proved = over("max", of_cluster("druid_ha_ingestion_proved_timestamp_seconds"), "supervisor")
    return Section("Streams", (
        Timeline(title="Supervisors", description="Whether the tasks of each supervisor read all partitions, by their offsets.",
                 queries=(Query(coded("druid_ha_supervisor_state", SUPERVISOR_STATES, "state", "supervisor"), "{{supervisor}}"),),
                 states=SUPERVISOR_STATES, height=7),
        trend("Time since the last progress", "Druid reads the offsets every 30 s. After three minutes, IngestionStopped fires.",
              f"time() - {proved}", "{{supervisor}}", Unit.SECONDS, height=7),
        per_source("Unread rows", "They tell whether a lag grows. Kinesis does not tell them.", by_source("lag_rows")),
        Timeline(title="Is the lag measured?", description="At least: the oldest unread row is older than the agent's first offsets.",
                 queries=(Query(by_source("lag_at_least"), "{{datasource}}"),), states=AT_LEAST, height=7),
        rows("Rows kept", "The agent asks for these counts rarely, so the line has peaks.", "kept"),
        rows("Unparseable rows", "If a stream that kept rows keeps none any more, RowsNotKept fires.", "unparseable"),
        rows("Rows thrown away", "By a filter, or because their time is too early or too late.", "thrown_away"),
    ))


def tasks() -> Section:
    return Section("Tasks", (
        per_source("Running tasks", "Of streams and of batch jobs.", RUNNING),
        per_source("Waiting tasks", "For a lock or a slot.", WAITING),
        per_source("Oldest wait", "Empty while no task waits. If the tasks in its way make no progress, TasksNotStarted fires.",
                   by_source("oldest_wait_seconds"), Unit.SECONDS),
        per_source("Failed jobs", "Batch jobs since the last success, without compactions and canceled tasks.", FAILED),
    ))


def workers() -> Section:
    listed, enabled = (over("min", of_cluster(metric), "druid_cluster") for metric in ("druid_ha_workers", "druid_ha_workers_enabled"))
    slots, used = (over("max", of_cluster(metric), "node") for metric in ("druid_ha_worker_slots", "druid_ha_worker_slots_used"))
    return Section("Workers", (
        Timeline(title="State of each worker", description="As the leading Overlord sees it. Lost: it has left while it had tasks.",
                 queries=(Query(coded("druid_ha_worker_state", WORKER_STATES, "state", "node"), "{{node}}"),),
                 states=WORKER_STATES, height=7),
        Lines(title="Workers", description="MiddleManagers and Indexers of the leading Overlord. Only enabled ones take new tasks.",
              queries=(Query(listed, "listed"), Query(enabled, "enabled")), unit=Unit.NUMBER, height=7),
        Lines(title="Slots", description="Of all workers. A slot is free only on an enabled worker.",
              queries=(Query(f"sum({slots})", "all"), Query(f"sum({used})", "used"), Query(FREE_SLOTS, "free")),
              unit=Unit.NUMBER, height=7),
        trend("How full each worker is", "The share of its slots that tasks hold.", f"{used} / {slots}", "{{node}}", Unit.RATIO, height=7),
    ))


INGESTION = Dashboard(
    "druidwatch-ingestion", "Druid HA: Ingestion", "How fresh each data source is, and the streams, tasks and workers behind it.",
    (summary(), streams(), tasks(), workers()))
