"""Puts the results into a table in Markdown."""
from dataclasses import dataclass

from .cases import Case
from .judge import firings, judge
from .observation import Alert, Observation

HEAD = "| fault | the user's failures | druidwatch said | after | verdict |\n| --- | --- | --- | --- | --- |"


@dataclass(frozen=True)
class Row:
    fault: str
    has_passed: bool
    verdict: str
    user_saw: str = ""
    agent_said: str = ""
    after: str = ""

    def __str__(self) -> str:
        return f"| {self.fault} | {self.user_saw} | {self.agent_said} | {self.after} | {self.verdict} |"


def row_of(case: Case, seen: Observation) -> Row:
    return Row(case.name, *_outcome(case, seen), _user_saw(seen), *_agent_said(seen))


def _outcome(case: Case, seen: Observation) -> tuple[bool, str]:
    verdict = judge(seen, case.expected)
    if not verdict.is_clear:
        return False, "OPEN: the fault ended too early for a verdict"
    if verdict.missed or verdict.wrong:
        return False, "FAILED: " + "; ".join(verdict.missed + verdict.wrong)
    return True, "right"


def _user_saw(seen: Observation) -> str:
    shares = [f"{percent} % of {one.name}" for one in seen.services if (percent := round(100 * one.failed_share(0, seen.held)))]
    return f"{', '.join(shares) or 'none'} in {seen.held:.0f} s"


def first_alert(seen: Observation) -> tuple[float, Alert] | None:
    """The first page, or else the first warning, and its time."""
    fired = firings(seen.during)
    return min(fired, key=lambda firing: not firing[1].is_page) if fired else None


def _agent_said(seen: Observation) -> tuple[str, str]:
    healthy = f"healthy {100 * sum(sample.is_healthy for sample in seen.during) / max(1, len(seen.during)):.0f} % of the time"
    if not (first := first_alert(seen)):
        return f"no alert; {healthy}", ""
    at, alert = first
    fired = firings(seen.during)
    more = f", and {len(fired) - 1} more" if len(fired) > 1 else ""
    after = f"{at:.0f} s"
    if alert.is_page and seen.repaired is not None and not seen.samples[-1].pages:
        end = max(sample.at for sample in seen.samples if sample.pages) - seen.repaired
        after += f"; resolved {abs(end):.0f} s {'after' if end >= 0 else 'before'} the repair"
    return f"{'page' if alert.is_page else 'warning'}: {alert}{more}; {healthy}", after
