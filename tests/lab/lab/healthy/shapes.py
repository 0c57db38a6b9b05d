"""The rows with shapes of data."""
from datetime import UTC, datetime, timedelta

from .layouts import LOGINS, REAL_DATA
from .row import Allowed, Row
from .source import ROWS_PER_DAY, ROWS_PER_HOUR, Source, Task


def _in_days(days: int) -> str:
    return (datetime.now(UTC) + timedelta(days=days)).date().isoformat()


TODAY, YESTERDAY = _in_days(0), _in_days(-1)
OLD, SECOND_DAY, THIRD_DAY = "2024-01-01", "2024-01-02", "2024-01-03"
ONE_DAY, THREE_DAYS = Task((OLD,)), Task((OLD, SECOND_DAY, THIRD_DAY))
DELETE_ALL = Task(("2023-01-01",), replaces=f"{OLD}/P1D")  # its rows are outside of the interval, so it writes only a tombstone


def _written_once(name: str, task: Task, is_named: bool = True) -> Source:
    return Source(name, (task,), len(task.days) * len(task.hours) * task.rows_per_hour, is_named=is_named)


def _shape(name: str, sentence: str, *sources: Source, releases: tuple[int, ...] = (25, 33, 37), share: float = 0.15) -> Row:
    """A Peon needs ten seconds for each task, so only an Indexer writes these shapes."""
    return Row(name, sentence, sources=sources, releases=releases, conflicts=("peons", "only-tombstones"), share=share)


# Each cluster has this data source, except one with ONLY_TOMBSTONES.
PLAIN = _written_once("plain", Task((OLD, YESTERDAY, TODAY), "six_hour"))
EMPTIED = Source("emptied", (ONE_DAY, DELETE_ALL), 0)
LARGE = _written_once("large", Task((YESTERDAY,), rows_per_hour=250_000))

PARTITIONS = _shape(
    "partitions", "Time chunks with hashed partitions, with ranges, and with appended segments.",
    _written_once("hashed", Task((OLD, TODAY), partitions={"type": "hashed", "numShards": 5, "partitionDimensions": ["id"]})),
    _written_once("ranges", Task((OLD,), partitions={"type": "range", "partitionDimensions": ["id"], "targetRowsPerSegment": 16})),
    Source("appended", (Task((OLD,), partitions={"type": "dynamic", "maxRowsPerSegment": 10}), Task((OLD,), appends=True)),
           2 * ROWS_PER_DAY), share=0)
PARTLY_OVERSHADOWED = _shape(
    "partly-overshadowed", "Newer segments hide a day in the middle of a segment of a month, and its last hour.",
    Source("patched", (Task((OLD,), "month"), Task(("2024-01-15",)), Task(("2024-01-31",), "hour", hours=(23,))),
           2 * ROWS_PER_DAY + ROWS_PER_HOUR))
TOMBSTONES = _shape(
    "tombstones", "Data sources that end with tombstones, that also begin with one, and that have nothing else.",
    Source("cut-off", (THREE_DAYS, Task((OLD,), replaces=f"{OLD}/P3D")), ROWS_PER_DAY),
    Source("only-the-middle", (THREE_DAYS, Task((SECOND_DAY,), replaces=f"{OLD}/P3D")), ROWS_PER_DAY), EMPTIED, releases=(33, 37))
GRANULARITIES = _shape(
    "granularities", "Segments of a second, a year, all time, and a day of another time zone; and a month with rollup.",
    _written_once("seconds", Task((OLD,), "second")), _written_once("years", Task((OLD, TODAY), "year")),
    _written_once("eternity", Task((OLD,), "all")), _written_once("rolled-up", Task((OLD, TODAY), "month", has_rollup=True)),
    _written_once("indian-days", Task((OLD, TODAY), {"type": "period", "period": "P1D", "timeZone": "Asia/Kolkata"})))
FAR_TIMES = _shape(
    "far-times", "Rows of the future, of the first hour of 1970, and from before 1970.",
    _written_once("future", Task((_in_days(30), "2999-01-01"))), _written_once("epoch", Task(("1970-01-01",), "hour", hours=(0,))),
    _written_once("archive", Task(("1955-06-01",))))
LOAD_RULES = _shape(
    "load-rules", "A broadcast data source, one that stays in deep storage, and one whose old segments are dropped.",
    Source("broadcast", (Task((OLD,), "all"),), ROWS_PER_DAY, ({"type": "broadcastForever"},)),
    Source("unloaded", (ONE_DAY,), 0, ({"type": "loadForever", "tieredReplicants": {}, "useDefaultTierForNull": False},)),
    Source("recent", (Task((OLD, TODAY)),), ROWS_PER_DAY, ({"type": "loadByPeriod", "period": "P1M"}, {"type": "dropForever"})),
    releases=(33, 37))
ODD_NAMES = _shape(
    "odd-names", "Names of data sources with spaces, dots, quotes, the signs of URLs, and other alphabets.",
    *(_written_once(name, ONE_DAY) for name in ("web logs.v2", "Bob's \"top\" 5% a+b;c?d#e&f", "größe_размер_大小")))
MANY_SOURCES = _shape(
    "many-sources", "Sixty more data sources.",
    *(_written_once(f"tenant{number:02}", Task((TODAY if number % 2 else OLD,), hours=(0,)), is_named=False) for number in range(60)),
    share=0)
MILLION_ROWS = _shape("million-rows", "A segment of a million rows.", LARGE, share=0)
# Before Druid 32, no request shows the Coordinator's runs, or safely rules out overshadowing. The agent then rightly says "unknown".
REWRITTEN = Row(
    "rewritten", "A day was written twice between two runs of the Coordinator, which keeps overshadowed segments for three hours.",
    sources=(Source("rewritten", (ONE_DAY, ONE_DAY), ROWS_PER_DAY),), coordinator_config={"millisToWaitBeforeDeleting": 3 * 3600 * 1000},
    releases=(33, 37), conflicts=("peons", "only-tombstones", "faults"), share=0, allowed=Allowed(unknown=("segments.available",)))
ONLY_TOMBSTONES = Row(
    "only-tombstones", "The only data source has no rows left.", sources=(EMPTIED,), releases=(33, 37),
    conflicts=("peons", "stream", "faults", "broker-tiers", "standbys", "tls"), share=0,
    allowed=Allowed(gaps=(REAL_DATA, "queries of each data source")))  # the configuration names none

SHAPES = (PARTITIONS, PARTLY_OVERSHADOWED, TOMBSTONES, GRANULARITIES, FAR_TIMES, LOAD_RULES, ODD_NAMES)
NARROW_USERS = Row(
    "narrow-users", "The agent takes samples of only a few data sources. So `check` also runs as users that see one shape each.",
    needs=(LOGINS, *SHAPES), conflicts=("faults", "many-sources", "million-rows", "full-low-lane"), share=0)

ROWS = (*SHAPES, MANY_SOURCES, MILLION_ROWS, REWRITTEN, ONLY_TOMBSTONES, NARROW_USERS)
