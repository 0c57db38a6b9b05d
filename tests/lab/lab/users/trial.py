"""Causes one fault beside the user and a new agent, repairs it, and notes what both saw."""
import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from threading import Event
from typing import Any

from .. import wait
from ..turns import in_background, ticks
from .cases import Case
from .judge import TWO_LEADERS_RESOLVE_SECONDS, judge
from .observation import Alert, Observation, Sample
from .site import Site
from .user import User

CALM_SECONDS = 30  # before the fault, so that the agent knows the healthy cluster
AFTER_PAGE_SECONDS = 15  # a resolved page must stay away for so long
LONGEST_HOLD_SECONDS = 900
RECOVERY_SECONDS = 600  # if a task has not reached its worker, the Overlord starts no other task for five minutes


def play(site: Site, case: Case, folder: Path, longest_hold: float = LONGEST_HOLD_SECONDS) -> Observation:
    """`folder` gets the agent's recording, and what each server has logged meanwhile."""
    site.arrange_leaders()
    user = User(site.cluster, site.servers("balancer", "router") if case.has_balancer else site.servers("router"))
    with _keeping_logs(site, folder), _agent(site, case, folder) as agent, user.working():
        _await_calm(user, agent)
        victims = [site.servers(group) for group in case.groups]
        seen = Observation([case.culprit] if case.culprit else [f"127.0.0.1:{server.port}" for group in victims for server in group])
        print(f"{time.strftime('%FT%TZ', time.gmtime())} {case.name} begins", flush=True)
        began = time.monotonic()

        def is_clear() -> bool:
            seen.held, seen.services = time.monotonic() - began, user.results(began)
            return judge(seen, case.expected).is_clear

        with in_background(partial(_listen, agent, began, seen.samples)):
            with case.cause(site, *victims):
                wait.perhaps(is_clear, longest_hold, poll=2)
            seen.repaired = _repair(site, case, user) - began
            _await_end_of_pages(seen.samples, began + seen.repaired)
    return seen


@contextmanager
def _keeping_logs(site: Site, folder: Path) -> Iterator[None]:
    folder.mkdir(parents=True, exist_ok=True)
    sizes = {log: log.stat().st_size for log in site.cluster.root.glob("*/log")}
    try:
        yield
    finally:
        for log in site.cluster.root.glob("*/log"):
            with log.open("rb") as source, (folder / f"{log.parent.name}.log").open("wb") as copy:
                source.seek(sizes.get(log, 0))
                shutil.copyfileobj(source, copy)


@contextmanager
def _agent(site: Site, case: Case, folder: Path) -> Iterator[Any]:
    changes = {} if case.has_balancer else {"druid": {"load_balancers": None}}
    agent = site.cluster.agent(site.cluster.druidwatch_config(cluster=changes, storage={"path": str(folder.resolve())}))
    try:
        yield agent.start().await_ready()
    finally:
        agent.terminate()  # a killed agent would lose the end of its recording


def _sample(agent: Any, at: float) -> Sample:
    alerts = [Alert(one["alert"], one["severity"] == "critical", one["tier"], one["node"], one["description"], bool(one["probable_cause"]))
              for one in agent.alerts(state="firing") if one["severity"] in ("critical", "warning")]
    return Sample(at, agent.clusters()[0]["stands"] is True, alerts)


def _listen(agent: Any, began: float, samples: list[Sample], ended: Event) -> None:
    for _ in ticks(1, ended):  # it retries, because packet loss also hits these requests
        sample = wait.until(lambda: _sample(agent, time.monotonic() - began), 10, "the agent answers")
        samples.append(sample)


def _await_user(user: User, since: float) -> None:
    if not wait.perhaps(lambda: not user.complaints(since), RECOVERY_SECONDS, poll=1):
        raise wait.NotInTime(f"these fail without a fault: {', '.join(user.complaints(since))}")


def _await_calm(user: User, agent: Any) -> None:
    wait.let_pass(CALM_SECONDS)
    _await_user(user, since=0)
    wait.for_server(lambda: _sample(agent, 0) == Sample(0, True, []), "the agent says healthy and has no alert before the fault", poll=1)


def _repair(site: Site, case: Case, user: User) -> float:
    """Returns the time since which the user's requests work again. Druid may need minutes for that."""
    ended = time.monotonic()
    site.cluster.repair(lost_zookeeper=case.groups[:1] == ["zookeeper"])
    _await_user(user, since=ended)
    return ended + max((request.at for service in user.results(ended) for request in service.requests if request.error), default=0)


def _await_end_of_pages(samples: list[Sample], repaired: float) -> None:
    wait.perhaps(lambda: not any(sample.pages for sample in samples if sample.at >= samples[-1].at - AFTER_PAGE_SECONDS),
                 repaired + TWO_LEADERS_RESOLVE_SECONDS + AFTER_PAGE_SECONDS - time.monotonic(), poll=1)
