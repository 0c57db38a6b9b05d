"""The requests of the user. Each raises OSError if it does not get the right answer."""
import itertools
import time
from collections.abc import Callable
from typing import Any, TypeVar

from .. import ask, znodes
from ..data import ROWS, index_task
from ..harm import COUNT

ARRIVALS = ("arrivals", "departures")  # the data sources of the user's tasks
STREAM = "clicks"  # the data source of Kafka
HOURS = 3  # each of ARRIVALS has so many segments
QUERY_SECONDS = 3
# A write that hangs keeps a thread of the leader, also after the client has left. Quick retries would use up all threads.
WRITE_SECONDS = 30
STREAM_LAG_SECONDS = 30

Result = TypeVar("Result")


def _checked(answer: ask.Answer) -> ask.Answer:
    if answer.status != 200:
        raise ConnectionError(f"HTTP {answer.status}: {' '.join(answer.text.split())[:400]}")
    return answer


def query(url: str, aggregator: str, column: str, **changes: object) -> int:
    """It reads a column, because Druid counts rows without reading the files of a segment."""
    document: dict[str, object] = {
        **COUNT, "aggregations": [{"type": aggregator, "name": "value", "fieldName": column}],
        "context": {"useCache": False, "timeout": 1000 * QUERY_SECONDS}, **changes}
    return sum(row["result"]["value"] or 0 for row in _checked(ask.post(url + "/druid/v2", document, QUERY_SECONDS)).json)


def read_all_rows(url: str) -> None:
    if (total := query(url, "longSum", "id")) != sum(range(ROWS)):
        raise ConnectionError(f"the sum of all rows is {total}, not {sum(range(ROWS))}")


def newest_of_stream(url: str) -> float:
    return query(url, "longMax", "__time", dataSource=STREAM, intervals=["2020/2100"]) / 1000


def read_new_row_of_stream(url: str) -> None:
    if newest_of_stream(url) < time.time() - STREAM_LAG_SECONDS:
        raise ConnectionError(f"the newest row is older than {STREAM_LAG_SECONDS} s")


class Failover:
    """A client of several servers. It stays with one of them until that fails."""

    def __init__(self, servers: list[Any]) -> None:
        self.servers, self.current = servers, servers[0]

    def use(self, request: Callable[[Any], Result]) -> Result:
        errors = []
        for server in sorted(self.servers, key=lambda one: one is not self.current):
            try:
                result = request(server)
            except OSError as error:
                errors.append(f"{server.name}: {error}")
            else:
                self.current = server
                return result
        raise ConnectionError("; ".join(errors))


def post_to_leader(masters: Failover, path: str, document: object) -> ask.Answer:
    """A standby answers with a redirect, so the next master is tried."""
    return masters.use(lambda master: _checked(ask.post(master.url + path, document, WRITE_SECONDS)))


def write_rule(masters: Failover) -> None:
    """Each rule is different, because Druid does not write a rule that it has already."""
    post_to_leader(masters, "/druid/coordinator/v1/rules/written", [{"type": "dropByPeriod", "period": f"PT{time.monotonic():.3f}S"}])


def write_worker_strategy(masters: Failover) -> None:
    post_to_leader(masters, "/druid/indexer/v1/worker", {"selectStrategy": {"type": "equalDistribution"}})


def write_znode(member: Any) -> None:
    with znodes.Session(member.port, timeout=2) as session:
        session.create("/written")
        session.write("/written", b"by the user")


class NewRow:
    """One row that a task ingests. Each replaces an older row, so the number of segments does not grow."""

    _numbers = itertools.count(1)

    def __init__(self, masters: Failover, entries: Failover) -> None:
        self.masters, self.entries = masters, entries
        self.number = next(self._numbers)
        self.source = ARRIVALS[self.number % len(ARRIVALS)]
        self.hour = f"2024-01-01T{self.number // len(ARRIVALS) % HOURS:02}:00:00Z"
        self.task: str | None = None
        self.state = ""

    def follow(self) -> None:
        """Submits the task, asks for its state, and looks for the row. The next call goes on with the step that has failed."""
        if not self.task:
            task = index_task(self.source, {"inputSource": {"type": "inline", "data": f"{self.hour},{self.number}"}})
            self.task = post_to_leader(self.masters, "/druid/indexer/v1/task", task).json["task"]
        if self.state not in ("SUCCESS", "FAILED"):
            path = f"/druid/indexer/v1/task/{self.task}/status"
            self.state = self.masters.use(lambda master: _checked(ask.get(master.url + path, WRITE_SECONDS))).json["status"]["status"]
        if self.state != "SUCCESS":
            raise ConnectionError(f"the task is {self.state}")
        found = self.entries.use(lambda entry: query(entry.url, "longMax", "id", dataSource=self.source, intervals=[f"{self.hour}/PT1H"]))
        if found != self.number:
            raise ConnectionError("the task has succeeded, but no query finds its row")
