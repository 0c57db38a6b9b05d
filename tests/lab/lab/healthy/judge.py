"""Decides whether druidwatch has told the truth about a healthy cluster. It is a pure function of the plan and the observation."""
import json
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator

from .. import wait
from .commands import AS_NARROW_USER, WITH_FILE
from .druid_log import OUR_ID, SAMPLE_QUERY
from .layouts import REAL_DATA
from .observation import Command, Fault, LogEntry, Observation, Reply, Sample
from .plain_requests import MISSING_TABLE
from .plan import Plan
from .row import Allowed
from .settings import VIRTUAL

LASTING_SECONDS = 45  # a busy machine can cause a shorter doubt
ALWAYS_FIRING = "Watchdog"
# Nobody can foresee some refusals. So the agent and each command may try each data source once in each way: by a sample query, and by
# its name at the Broker and through the Router. The quiet time is too short for a second try.
REFUSALS_PER_SOURCE = 3
DRUID_RIGHT = re.compile(r"\b(READ|WRITE)\b")
ANY_RIGHT = re.compile(r"\b(READ|WRITE|GRANT)\b")
# For each query of sys.servers, also a user's, the Broker warns of each role without a process. The query succeeds.
ROLE_WITHOUT_PROCESS = re.compile(r"Watcher for node role \[\w+\] returned an empty collection")
UNWATCHED_FAILOVER = "the failover of the metadata store"  # true of each cluster here: no tool promotes the standby


def complaints(plan: Plan, seen: Observation) -> list[str]:
    """Empty if druidwatch was right."""
    allowed, refusals = plan.allowed, REFUSALS_PER_SOURCE * len(plan.sources)
    return [*_of_agent(seen.samples, allowed),
            *(f"{command.title}: {text}" for command in seen.commands for text in _of_command(command, allowed)),
            *_of_log(seen.log_of_agent, allowed, refusals, "the agent"),
            *_of_log(seen.log_of_commands, allowed, refusals * (1 + len(seen.commands)), "the commands"),
            *_of_missing_refusals(seen, allowed),
            *_of_queries(plan, seen.queries),
            *_of_replies(seen.replies),
            *_of_faults(seen.faults)]


# the agent

def _of_agent(samples: list[Sample], allowed: Allowed) -> Iterator[str]:
    def false_alerts(state: str) -> Callable[[Sample], dict[str, str]]:
        return lambda sample: {alert.name: f"{alert.name} is {state}: {alert.text}" for alert in sample.alerts
                               if alert.state == state and alert.name not in (ALWAYS_FIRING, *allowed.alerts)}

    if not samples or samples[-1].at - samples[0].at < LASTING_SECONDS:
        yield "the agent was watched too briefly for a verdict"
    yield from _lasting(samples, false_alerts("firing"), 0)
    yield from _lasting(samples, _needless_rights, 0)
    yield from _lasting(samples, false_alerts("pending"))
    yield from _lasting(samples, lambda sample: {name: f"{name} is unknown: {text}" for name, text in sample.unknown.items()})
    yield from _lasting(samples, lambda sample: {} if sample.is_healthy else {"": f"the agent says: {sample.summary}"})
    yield from _lasting(samples, lambda sample: _needless_gaps(sample, allowed))


def _lasting(samples: list[Sample], findings: Callable[[Sample], dict[str, str]], seconds: float = LASTING_SECONDS) -> list[str]:
    """The text of each finding that the samples have for so long. Its times add up, because a false doubt may come and go.

    A finding keeps its key when its text changes."""
    first: dict[str, float] = {}
    total: dict[str, float] = defaultdict(float)
    lasting: dict[str, str] = {}
    for sample, following in zip(samples, samples[1:] + samples[-1:], strict=True):
        for key, text in findings(sample).items():
            first.setdefault(key, sample.at)
            total[key] += following.at - sample.at
            if total[key] >= seconds:
                lasting.setdefault(key, f"from {first[key]:.0f} s, {text}")
    return list(lasting.values())


def _needless_rights(sample: Sample) -> dict[str, str]:
    return {gap.remedy: f"the agent asks for a right that it has: {gap.what}: {gap.remedy}"
            for gap in sample.gaps if ANY_RIGHT.search(gap.remedy)}


def _needless_gaps(sample: Sample, allowed: Allowed) -> dict[str, str]:
    """The summary also names gaps without a remedy, which the list does not have."""
    texts = [sample.summary.partition("Not watched: ")[2], *(gap.what for gap in sample.gaps)]
    return {name: f"not watched without need: {text}" for text in texts if (name := _other_gaps(text, allowed))}


def _other_gaps(enumeration: str, allowed: Allowed) -> str:
    """What is left of "a (why), b and c." without the reasons and the allowed gaps."""
    text, reasons = enumeration.removesuffix("."), 1
    while reasons:
        text, reasons = re.subn(r" ?\([^()]*\)", "", text)
    for gap in (UNWATCHED_FAILOVER, *allowed.gaps):
        text = re.sub(rf"(^|, | and )({gap})(?=$|, | and )", "", text, flags=re.IGNORECASE)
    return text


# the commands

def _of_command(command: Command, allowed: Allowed) -> Iterator[str]:
    name = command.title.split()[0]
    if name == "check":
        yield from _of_check(command, allowed)
    elif name == "audit":
        yield from _of_audit(command, allowed)
    elif command.status != 0 or "would page" in command.messages:
        yield f"it ends with {command.status}: {command.messages[:400]}"
    elif DRUID_RIGHT.search(command.messages):
        yield f"it asks for a right that it has: {command.messages[:800]}"


def _of_check(command: Command, allowed: Allowed) -> Iterator[str]:
    """A true warning gives the exit status 1, and so hides a 3. Therefore the lines count, too."""
    lines = command.output.splitlines()
    true_warnings = tuple(f"warning: DruidHa{name} " for name in allowed.alerts)
    findings = [line for line in lines if line.startswith(("critical: ", "warning: ", "unknown: "))]
    if wrong := [line for line in findings if not line.startswith(true_warnings)]:
        yield from (f"it ends with {command.status}: {line}" for line in wrong)
    elif command.status != (1 if findings else 0):
        yield f"it ends with {command.status}: {(command.output or command.messages)[:400]}"
    if AS_NARROW_USER not in command.title and (asking := next(filter(DRUID_RIGHT.search, lines), None)):
        yield f"it asks for a right that it has: {asking[:400]}"


def _of_audit(command: Command, allowed: Allowed) -> Iterator[str]:
    """"Unknown" is never untrue. But with the configuration, `audit` has all that it needs."""
    try:
        (cluster,) = json.loads(command.output)["clusters"]
    except ValueError:
        yield f"it ends with {command.status}, without a result: {command.messages[:400]}"
        return
    for sentence in cluster["sentences"]:
        name = sentence["id"]
        right = {"broken" if name in allowed.broken else "kept"}
        if name in allowed.unknown or not command.title.endswith(WITH_FILE):
            right.add("unknown")
        if sentence["answer"] not in right:
            yield f"{name} is {sentence['answer']}: {sentence['text']}"
    yield from (f"it asks for a right that it has: {gap['what']}" for gap in cluster["not_watched"] if DRUID_RIGHT.search(gap["remedy"]))


# Druid's log

def _of_log(entries: list[LogEntry], allowed: Allowed, most_refusals: int, cause: str) -> Iterator[str]:
    """An error counts even without the id of a query. Druid warns of much, so a warning counts only with such an id."""
    def is_one_of(patterns: tuple[str, ...], entry: LogEntry) -> bool:
        return any(re.search(pattern, entry.text) for pattern in patterns)

    def is_ours(entry: LogEntry) -> bool:
        if entry.level == "WARN":
            return OUR_ID in entry.text and not ROLE_WITHOUT_PROCESS.search(entry.text)
        return OUR_ID in entry.text or not is_one_of(allowed.own_errors, entry)

    ours = list(filter(is_ours, entries))
    refusals = Counter(entry.process for entry in ours if is_one_of(allowed.refusals, entry))
    for process, count in refusals.items():
        if count > most_refusals:
            yield f"{process} logs {count} refusals for {cause}; at most {most_refusals} may be needed"
    errors = [entry for entry in ours if not is_one_of(allowed.refusals, entry)]
    for process, count in Counter(entry.process for entry in errors).items():
        first = next(entry for entry in errors if entry.process == process)
        yield f"{process} logs {count} errors for {cause}, first: {first.level} {first.text[:500]}"


def _of_missing_refusals(seen: Observation, allowed: Allowed) -> Iterator[str]:
    """Druid 37 logs no warning for a blocked query. Then only the agent's summary shows the refusal."""
    texts = [*(entry.text for entry in seen.log_of_agent), *(sample.summary for sample in seen.samples)]
    for refusal in allowed.refusals:
        if not any(re.search(refusal, text) for text in texts):
            yield f"the agent has met no `{refusal}`, so that row has tested nothing"


def _of_queries(plan: Plan, queries: dict[str, dict[str, int]]) -> Iterator[str]:
    """An agent that sends no queries would be quiet, too."""
    for historical, kinds in queries.items():
        if VIRTUAL.items() <= plan.properties("historical", historical).items():
            if kinds:
                yield f"{historical} has virtual storage, and got queries: {kinds}"
        elif not kinds.get(SAMPLE_QUERY) and REAL_DATA not in plan.allowed.gaps:
            yield f"{historical} has answered no sample query"


# after the quiet time

def _of_replies(replies: list[Reply]) -> Iterator[str]:
    for reply in replies:
        if reply.status not in ((400,) if reply.request == MISSING_TABLE else (200, 307)):  # a standby redirects
            yield f"{reply.process} answers {reply.request} with {reply.status}: {reply.beginning}"


def _of_faults(faults: list[Fault]) -> Iterator[str]:
    for fault in faults:
        if not fault.was_caused:
            yield f"{fault.name}: not caused, because the agent did not say healthy before it"
        elif fault.fired_after is None or fault.fired_after > fault.promised + wait.ALLOWANCE_SECONDS:
            yield f"{fault.name}: {fault.alert} did not fire within {fault.promised:g} s"
