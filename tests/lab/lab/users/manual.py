"""Makes the tables of the results for README.md and tests/lab/FAULTS.md."""
from collections import defaultdict
from collections.abc import Iterable
from statistics import median

from .cases import Case
from .judge import MAY_WARN, MUST_PAGE, judge
from .observation import Observation
from .table import first_alert, row_of

HEAD = "| fault | what failed for the user | what druidwatch said | after |\n| --- | --- | --- | --- |"
SUMMARY_HEAD = ("| what failed for the user | faults | critical alert | only a warning | no alert | alert after: median, longest |\n"
                "| --- | --- | --- | --- | --- | --- |")
HARMS = MOST, SOME, ROWS, NOTHING = "most queries or writes", "some queries or writes", "only new rows", "nothing"
WAYS = ("refused", "dropped", "intermittent")
KINDS = {"queries": "queries", "writes": "writes", "rows": "new rows"}  # by the first word of a service's name
WORDS = {"to": "→", "percent": "%", "zookeeper": "ZooKeeper", "balancer": "load balancer", "endpoint": "database endpoint",
         "harmless": "harmless:",
         **{word: word.title() for word in ("broker", "brokers", "historical", "historicals", "router", "kafka")}}


def summary(results: Iterable[Observation]) -> str:
    """Counts the faults by the worst thing that the user saw."""
    alerts = defaultdict(list)
    for seen in results:
        alerts[_harm(seen)].append(first_alert(seen))
    lines = [SUMMARY_HEAD]
    for harm in HARMS:
        told = [first for first in alerts[harm] if first]
        faults, pages, times = len(alerts[harm]), sum(alert.is_page for _, alert in told), [at for at, _ in told]
        after = f"{median(times):.0f} s, {max(times):.0f} s" if times else ""
        lines.append(f"| {harm} | {faults} | {pages} | {len(told) - pages} | {faults - len(told)} | {after} |")
    return "\n".join(lines)


def table(results: Iterable[tuple[Case, Observation]]) -> str:
    """Lists the faults that the user noticed, and each mistake. The ways to break one connection share a row if their results agree."""
    rows: dict[tuple[str, str, str], dict[str, float | None]] = defaultdict(dict)
    for case, seen in results:
        words = case.name.split("-")
        way = words.pop() if words[-1] in WAYS else ""
        said, at = _agent_said(case, seen)
        if _harm(seen) == NOTHING and row_of(case, seen).has_passed:
            continue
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


def _failed_shares(seen: Observation) -> dict[str, float]:
    return {kind: max((one.failed_share(0, seen.held) for one in seen.services if one.name.startswith(word)), default=0)
            for word, kind in KINDS.items()}


def _harm(seen: Observation) -> str:
    shares = _failed_shares(seen)
    if (of_requests := max(shares["queries"], shares["writes"])) >= MAY_WARN:
        return MOST if of_requests >= MUST_PAGE else SOME
    return ROWS if shares["new rows"] >= MAY_WARN else NOTHING


def _user_saw(seen: Observation) -> str:
    return ", ".join(kind if share >= MUST_PAGE else f"some {kind}"
                     for kind, share in _failed_shares(seen).items() if share >= MAY_WARN) or NOTHING


def _agent_said(case: Case, seen: Observation) -> tuple[str, float | None]:
    verdict = judge(seen, case.expected)
    mark = "**no verdict**: " if not verdict.is_clear else "**missed**: " if verdict.missed else "**wrong**: " if verdict.wrong else ""
    if not (first := first_alert(seen)):
        return mark + "no alert", None
    at, alert = first
    return f"{mark}{'critical' if alert.is_page else 'warning'} {alert.name.removeprefix('DruidHa')}", at
