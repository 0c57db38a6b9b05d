"""What the user and the agent saw during one fault. All times are seconds since the fault began."""
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Request:
    at: float  # when the user wanted to send it
    error: str = ""  # empty if the right answer came in time


@dataclass(frozen=True)
class Service:
    name: str
    requests: list[Request]
    is_ingestion: bool = False

    def failed_share(self, start: float, end: float) -> float:
        errors = [bool(request.error) for request in self.requests if start <= request.at <= end]
        return sum(errors) / max(1, len(errors))


@dataclass(frozen=True)
class Alert:
    """A firing warning or page. It stays the same alert when its text or its cause changes."""

    name: str
    is_page: bool
    tier: str = ""
    node: str = ""
    description: str = field(default="", compare=False)
    has_cause: bool = field(default=False, compare=False)

    def __str__(self) -> str:
        return " ".join(filter(None, (self.tier, self.name, self.node)))


@dataclass(frozen=True)
class Sample:
    """What the agent says at one moment."""

    at: float
    is_healthy: bool
    alerts: list[Alert]

    @property
    def pages(self) -> list[Alert]:
        return [alert for alert in self.alerts if alert.is_page]


@dataclass
class Observation:
    culprits: list[str]  # host:port of the broken nodes, or of both ends of a broken connection
    services: list[Service] = field(default_factory=list)  # with the requests that have ended during the fault
    samples: list[Sample] = field(default_factory=list)  # also those after the fault
    held: float = 0  # how long the fault has lasted
    repaired: float | None = None  # since when the user's requests work again

    @property
    def during(self) -> list[Sample]:
        return [sample for sample in self.samples if sample.at <= self.held]


def parse(document: dict[str, Any]) -> Observation:
    """The reverse of `dataclasses.asdict`."""
    services = [Service(**one | {"requests": [Request(**request) for request in one["requests"]]}) for one in document["services"]]
    samples = [Sample(**one | {"alerts": [Alert(**alert) for alert in one["alerts"]]}) for one in document["samples"]]
    return Observation(document["culprits"], services, samples, document["held"], document["repaired"])
