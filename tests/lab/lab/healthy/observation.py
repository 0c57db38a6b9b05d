"""What druidwatch said about one cluster, and what Druid logged meanwhile."""
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Alert:
    name: str  # without DruidHa
    state: str  # pending or firing
    text: str


@dataclass(frozen=True)
class Gap:
    """An entry of the agent's list `not_watched`."""

    what: str
    remedy: str


@dataclass(frozen=True)
class Sample:
    """What the agent says at one moment."""

    at: float  # seconds since its start
    is_healthy: bool
    summary: str
    alerts: list[Alert] = field(default_factory=list)
    unknown: dict[str, str] = field(default_factory=dict)  # the text of each unknown verdict, by its tier, name and node
    gaps: list[Gap] = field(default_factory=list)


@dataclass(frozen=True)
class Command:
    title: str  # the first word is the name of the command
    status: int
    output: str
    messages: str = ""  # standard error


@dataclass(frozen=True)
class LogEntry:
    """A warning, an error or an alert in Druid's log, with the lines of its exception but without the stack."""

    process: str
    level: str
    text: str


@dataclass(frozen=True)
class Reply:
    """To a plain request."""

    process: str
    request: str
    status: int
    beginning: str


@dataclass(frozen=True)
class Fault:
    name: str
    alert: str  # that must fire
    promised: float  # seconds
    fired_after: float | None
    was_caused: bool = True


@dataclass
class Observation:
    samples: list[Sample] = field(default_factory=list)
    commands: list[Command] = field(default_factory=list)
    log_of_agent: list[LogEntry] = field(default_factory=list)  # while only the agent runs
    log_of_commands: list[LogEntry] = field(default_factory=list)
    queries: dict[str, dict[str, int]] = field(default_factory=dict)  # of druidwatch at each Historical: how many of each kind
    requests_per_minute: dict[str, float] = field(default_factory=dict)  # lines that the agent adds to the request log, by process
    replies: list[Reply] = field(default_factory=list)
    faults: list[Fault] = field(default_factory=list)


def parse(document: dict[str, Any]) -> Observation:
    """The reverse of `dataclasses.asdict`."""
    samples = [Sample(**one | {"alerts": [Alert(**alert) for alert in one["alerts"]], "gaps": [Gap(**gap) for gap in one["gaps"]]})
               for one in document["samples"]]
    lists = {"commands": Command, "log_of_agent": LogEntry, "log_of_commands": LogEntry, "replies": Reply, "faults": Fault}
    parsed: dict[str, Any] = {name: [kind(**one) for one in document[name]] for name, kind in lists.items()}
    parsed["samples"] = samples
    return Observation(**document | parsed)
