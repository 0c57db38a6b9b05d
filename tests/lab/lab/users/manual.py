"""Makes the short table of the results for docs/health.md."""
from collections import defaultdict
from collections.abc import Iterable

from .cases import Case
from .judge import MAY_WARN, MUST_PAGE, judge
from .observation import Observation
from .table import first_alert

HEAD = "| fault | what failed for the user | what druidwatch said | after |\n| --- | --- | --- | --- |"
WAYS = ("refused", "dropped", "intermittent")
KINDS = {"queries": "queries", "writes": "writes", "rows": "new rows"}  # by the first word of a service's name
WORDS = {"to": "→", "percent": "%", "zookeeper": "ZooKeeper", "balancer": "load balancer", "endpoint": "database endpoint",
         "harmless": "harmless:",
         **{word: word.title() for word in ("broker", "brokers", "historical", "historicals", "router", "kafka")}}


def table(results: Iterable[tuple[Case, Observation]]) -> str:
    """The ways to break one connection share a row, if they have the same result."""
    rows: dict[tuple[str, str, str], dict[str, float | None]] = defaultdict(dict)
    for case, seen in results:
        words = case.name.split("-")
        way = words.pop() if words[-1] in WAYS else ""
        said, at = _agent_said(case, seen)
        rows[" ".join(WORDS.get(word, word) for word in words), _user_saw(seen), said][way] = at
    return "\n".join([HEAD, *(f"| {fault}{_ways(list(times))} | {saw} | {said} | {_span(times.values())} |"
                              for (fault, saw, said), times in rows.items())])


def _ways(ways: list[str]) -> str:
    return "" if ways in ([""], list(WAYS)) else f" ({', '.join(ways)})"


def _span(times: Iterable[float | None]) -> str:
    seconds = sorted({round(at) for at in times if at is not None})
    if not seconds:
        return ""
    return f"{seconds[0]} s" if len(seconds) == 1 else f"{seconds[0]}–{seconds[-1]} s"


def _user_saw(seen: Observation) -> str:
    shares = {kind: max((one.failed_share(0, seen.held) for one in seen.services if one.name.startswith(word)), default=0)
              for word, kind in KINDS.items()}
    return ", ".join(kind if share >= MUST_PAGE else f"some {kind}" for kind, share in shares.items() if share >= MAY_WARN) or "nothing"


def _agent_said(case: Case, seen: Observation) -> tuple[str, float | None]:
    verdict = judge(seen, case.expected)
    mark = "**no verdict**: " if not verdict.is_clear else "**missed**: " if verdict.missed else "**wrong**: " if verdict.wrong else ""
    if not (first := first_alert(seen)):
        return mark + "no alert", None
    at, alert = first
    return f"{mark}{'critical' if alert.is_page else 'warning'} {alert.name.removeprefix('DruidHa')}", at
