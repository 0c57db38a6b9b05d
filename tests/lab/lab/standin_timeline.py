"""The segments of a stand-in for Druid, and the answers to the agent's timeseries queries. The answers have the form of Druid 33."""
import functools
import random
from collections.abc import Collection, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import parse_qs

QUERY, SOURCES = "/druid/v2", "/druid/v2/datasources"
SOURCE, VERSION = "events", "2024-01-03T03:04:05.678Z"
START, HOUR, HOURS = datetime(2024, 1, 1, tzinfo=UTC), timedelta(hours=1), 48
REPLICAS = 2

Json = dict[str, Any]


def _text(time: datetime) -> str:
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _time(text: str) -> datetime:
    """Druid also knows years before 1 and after 9999, and Python does not."""
    if text.startswith(("-", "0000")):
        return START
    return START + HOURS * HOUR if text.index("-") > 4 else datetime.fromisoformat(text).replace(tzinfo=UTC)


def _chunks(interval: str) -> Iterator[tuple[int, str, str]]:
    """Each time chunk that the interval touches: its number, and the start and end of the common part."""
    start, end = map(_time, interval.split("/"))
    for hour in range(max(0, (start - START) // HOUR), min(HOURS, -((START - end) // HOUR))):
        yield hour, _text(max(start, START + hour * HOUR)), _text(min(end, START + (hour + 1) * HOUR))


class Timeline:
    """One data source with a time chunk for each hour. The replicas are on random Historicals, which are the same in each process."""

    def __init__(self, historicals: tuple[str, ...]) -> None:
        self.sources = [SOURCE] if historicals else []
        self._random = random.Random(0)
        self._partitions = range(len(historicals) // 4 + 1)
        self._holders = {(hour, partition): self._random.sample(historicals, min(REPLICAS, len(historicals)))
                         for hour in range(HOURS) for partition in self._partitions}

    def describe(self, target: str) -> object:
        """A Broker's answer to a GET request that begins with SOURCES."""
        path, _, query = target.partition("?")
        name, _, question = path.removeprefix(SOURCES).strip("/").partition("/")
        if not name:
            return self.sources
        if question == "candidates":
            return self._candidates(parse_qs(query)["intervals"][0]) if name in self.sources else []
        chunks = list(_chunks(parse_qs(query)["interval"][0])) if name in self.sources else []
        return {f"{chunks[0][1]}/{chunks[-1][2]}": {"dimensions": ["id"], "metrics": []}} if chunks else {}

    def _candidates(self, intervals: str) -> list[Json]:
        server = {"hostAndTlsPort": None, "maxSize": 10**13, "type": "historical", "tier": "_default_tier", "priority": 0}
        return [{"interval": f"{start}/{end}", "version": VERSION, "partitionNumber": partition, "size": 10**8,
                 "locations": [{"name": node, "host": node, **server} for node in self._holders[hour, partition]]}
                for interval in sorted(intervals.split(",")) for hour, start, end in _chunks(interval) for partition in self._partitions]

    def at_broker(self, query: Json, unreachable: Collection[str]) -> tuple[int, object]:
        """The status and the body. Like Druid, it picks a random replica for each slice, and tries no other one after an error."""
        slices = list(self._slices(query))
        for holders, _ in slices:
            if (node := self._random.choice(holders)) in unreachable:
                return 500, {"error": "Unknown exception", "errorClass": "org.jboss.netty.channel.ChannelException", "host": node,
                             "errorMessage": "Faulty channel in resource pool"}
        if not slices and not _is_by_segment(query):  # a Broker makes up a row if the time chunk exists, although the segment does not
            starts = [start for one in self._segments(query["intervals"]) for _, start, _ in _chunks(one["itvl"])]
            return 200, [_row(query, min(starts))] if starts and query["dataSource"] in self.sources else []
        return 200, _result(query, [row for _, row in slices])

    def time_boundary(self, query: Json) -> list[Json]:
        result = {"minTime": _text(START), "maxTime": _text(START + (HOURS - 1) * HOUR)}
        return [{"timestamp": _text(START), "result": result}] if query["dataSource"] in self.sources else []

    def at_historical(self, query: Json, node: str) -> list[Json]:
        return _result(query, [row for holders, row in self._slices(query) if node in holders])

    def _segments(self, intervals: Json | list[str]) -> list[Json]:
        """A sample query names its segments. A user's query names intervals, and so reaches each segment in them."""
        if isinstance(intervals, dict) and intervals["type"] == "segments":
            return list(intervals["segments"])
        return [{"itvl": interval, "ver": VERSION, "part": partition}
                for interval in (intervals["intervals"] if isinstance(intervals, dict) else intervals) for partition in self._partitions]

    def _slices(self, query: Json) -> Iterator[tuple[list[str], Json]]:
        """The Historicals and the result of each slice whose segment exists."""
        for one in self._segments(query["intervals"]):
            for hour, start, _ in _chunks(one["itvl"]):
                if query["dataSource"] in self.sources and one["ver"] == VERSION and one["part"] in self._partitions:
                    chunk = _text(START + hour * HOUR), _text(START + (hour + 1) * HOUR)
                    segment = "_".join([SOURCE, *chunk, VERSION]) + (f"_{one['part']}" if one["part"] else "")
                    result = {"results": [_row(query, start)], "segment": segment, "interval": one["itvl"]}
                    yield self._holders[hour, one["part"]], {"timestamp": chunk[0], "result": result}


def _row(query: Json, time: str) -> Json:
    return {"timestamp": time, "result": {aggregator["name"]: None for aggregator in query.get("aggregations", ())}}


def _is_by_segment(query: Json) -> bool:
    return bool(query.get("context", {}).get("bySegment"))


def _result(query: Json, by_segment: list[Json]) -> list[Json]:
    return by_segment if _is_by_segment(query) else [row["result"]["results"][0] for row in by_segment[:1]]


timeline_of = functools.cache(Timeline)
