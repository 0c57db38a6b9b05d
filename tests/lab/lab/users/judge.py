"""Decides whether the agent's alerts fit what the user saw. It knows no alert's name. tests/lab/README.md has the rules as a table."""
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise

from .observation import Alert, Observation, Sample, Service

# The promised boundaries are 50 % and 10 % of the requests. Between each pair of these shares, either answer is right.
MUST_PAGE, MAY_PAGE = 0.6, 0.4
MUST_WARN, MAY_WARN = 0.15, 0.05

PAGE_SECONDS, WARNING_SECONDS, RESOLVE_SECONDS = 120, 360, 180
TWO_LEADERS_RESOLVE_SECONDS = 330  # Druid 33 may get a false leader when ZooKeeper returns, and the agent keeps that alert for 5 min
OUTAGE_SECONDS = 30  # an outage of this length may page, even if Druid then recovers by itself
STEADY_SECONDS = 90  # how long an alert is watched for gaps
UNNOTICED_SECONDS = 180  # how long a fault is watched that the user does not notice


@dataclass(frozen=True)
class Expectation:
    """What is known about a fault before it is caused."""

    is_harmless: bool = False  # nothing is broken, so even a warning is wrong
    hurts: bool = False  # if the user notices nothing, the lab has failed to cause the fault
    only_warns: bool = False  # a warning takes the place of the page: a node is only busy, or a deletion may be intended
    page_names_culprit: bool = False
    warns_within: float | None = None  # also if the user notices nothing


@dataclass(frozen=True)
class Demand:
    """An alert that must come. A page also counts as a warning."""

    deadline: float
    is_page: bool = False
    names_culprit: bool = False

    def __str__(self) -> str:
        return ("page" if self.is_page else "alert") + (" that names the node" if self.names_culprit else "")

    def is_met(self, sample: Sample, culprits: list[str]) -> bool:
        return any(not self.names_culprit or _names(f"{alert.node} {alert.description}", culprits)
                   for alert in (sample.pages if self.is_page else sample.alerts))


@dataclass(frozen=True)
class Verdict:
    missed: list[str]  # what the agent did not say, or not all the time
    wrong: list[str]  # all other mistakes
    is_clear: bool  # whether the fault has lasted long enough


def judge(seen: Observation, expected: Expectation) -> Verdict:
    demands = list(_demands(seen, expected))
    missed = [mistake for demand in demands for mistake in _unmet(seen, demand)]
    wrong = [*_false_alerts(seen, expected), *_late_end(seen)]
    if demands and not _may_page(seen):
        wrong += _surplus_warnings(seen)
    is_clear = seen.held >= _needed_seconds(seen, expected, demands)
    if is_clear and expected.hurts and _worst_share(seen) < MAY_WARN:
        wrong.append("the lab's fault had no effect on the user")
    if is_clear and expected.is_harmless and demands:
        wrong.append("the lab's fault was not harmless to the user")
    return Verdict(missed, wrong, is_clear)


def _names(text: str, culprits: list[str]) -> bool:
    return any(re.search(rf"\b{re.escape(culprit)}\b", text) for culprit in culprits)


def _worst_share(seen: Observation) -> float:
    return max(service.failed_share(0, seen.held) for service in seen.services)


def _lasting_share(service: Service) -> float:
    """Counts only the second half, because some faults need time to hurt, and Druid recovers from others."""
    end = service.requests[-1].at if service.requests else 0
    return service.failed_share(end / 2, end)


def _onset(services: list[Service]) -> float:
    return min(request.at for service in services for request in service.requests if request.error)


def _demands(seen: Observation, expected: Expectation) -> Iterator[Demand]:
    def failing(share: float, is_ingestion: bool = False) -> list[Service]:
        return [one for one in seen.services if one.is_ingestion == is_ingestion and _lasting_share(one) >= share]

    if (services := failing(MUST_PAGE)) and not expected.only_warns:
        yield Demand(_onset(services) + PAGE_SECONDS, is_page=True, names_culprit=expected.page_names_culprit)
    elif services := failing(MUST_WARN):
        rightly_paged = _may_page(seen) and any(sample.pages for sample in seen.during)  # a page may be about a whole service
        yield Demand(_onset(services) + WARNING_SECONDS, names_culprit=not rightly_paged)
    elif services := failing(MUST_PAGE, is_ingestion=True):  # there are too few tasks to measure a smaller share
        yield Demand(_onset(services) + WARNING_SECONDS)
    if expected.warns_within:
        yield Demand(expected.warns_within, names_culprit=True)


def _since_met(seen: Observation, demand: Demand) -> list[Sample]:
    samples = seen.during
    return next((samples[index:] for index, sample in enumerate(samples) if demand.is_met(sample, seen.culprits)), [])


def _needed_seconds(seen: Observation, expected: Expectation, demands: list[Demand]) -> float:
    if not demands:
        return WARNING_SECONDS if expected.is_harmless else UNNOTICED_SECONDS
    ends = [told[0].at + STEADY_SECONDS if (told := _since_met(seen, demand)) else demand.deadline for demand in demands]
    return max(PAGE_SECONDS, *ends)


def _unmet(seen: Observation, demand: Demand) -> Iterator[str]:
    told = _since_met(seen, demand)
    if (told[0].at if told else seen.held) >= demand.deadline:
        yield f"no {demand} within {demand.deadline:.0f} s"
    if gaps := [sample.at for sample in told if not demand.is_met(sample, seen.culprits)]:
        yield f"the {demand} has a gap at {gaps[0]:.0f} s"
    # The first breaks of a fault that comes and goes look like its repair. By the deadline, the agent must know the pattern.
    healthy = [sample.at for sample in told if sample.is_healthy and not (sample.at < demand.deadline and _is_break(seen, sample.at))]
    if demand.is_page and healthy:
        yield f'"healthy" at {healthy[0]:.0f} s'


def _is_break(seen: Observation, at: float) -> bool:
    """Whether each service has answered two requests in a row at about that time."""
    return all(any(not first.error and not second.error for first, second in pairwise(service.requests) if abs(second.at - at) <= 2)
               for service in seen.services if not service.is_ingestion)


def _had_outage(service: Service) -> bool:
    starts = [request.at for request in service.requests if request.error and request.at + OUTAGE_SECONDS <= service.requests[-1].at]
    return any(service.failed_share(start, start + OUTAGE_SECONDS) >= MUST_PAGE for start in starts)


def _may_page(seen: Observation) -> bool:
    return _worst_share(seen) >= MAY_PAGE or any(_lasting_share(one) >= MUST_PAGE or _had_outage(one) for one in seen.services)


def firings(samples: list[Sample]) -> list[tuple[float, Alert]]:
    """Each time that an alert begins to fire."""
    return [(sample.at, alert) for before, sample in pairwise([Sample(0, True, []), *samples])
            for alert in sample.alerts if alert not in before.alerts]


def _false_alerts(seen: Observation, expected: Expectation) -> Iterator[str]:
    may_page = _may_page(seen) and not expected.only_warns
    # A repair may restart servers, and alerts about that are right. A harmless fault needs no repair.
    for at, alert in firings(seen.samples if expected.is_harmless else seen.during):
        if expected.is_harmless or (alert.is_page and not may_page):
            yield f"false {'page' if alert.is_page else 'warning'} at {at:.0f} s: {alert}"


def _surplus_warnings(seen: Observation) -> Iterator[str]:
    """An alert with a cause is part of that cause's incident, so it does not count."""
    warnings = [alert for _, alert in firings(seen.during) if not alert.is_page and not alert.has_cause]
    for (tier, node), count in Counter((alert.tier, alert.node) for alert in warnings).items():
        if node and not _names(node, seen.culprits):
            yield f"a warning blames {tier} {node}"
        elif count > 1:
            yield f"{count} warnings about {tier} {node}".strip()


def _late_end(seen: Observation) -> Iterator[str]:
    if seen.repaired is None:
        return
    for sample in seen.samples:
        for page in sample.pages:
            limit = TWO_LEADERS_RESOLVE_SECONDS if page.name == "DruidHaMultipleLeaders" else RESOLVE_SECONDS
            if sample.at > seen.repaired + limit:
                yield f"a page still fires {limit} s after the repair"
                return
