"""Shows that the quiet agent is not blind: causes true outages, one after the other, and notes when each alert fires."""
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from .. import segment_files, wait
from ..firewall import Firewall
from .layouts import STANDBYS
from .observation import Fault
from .row import Row
from .site import Site

FAULTS = Row(
    "faults", "After the quiet time: an unreadable Historical, a cut to a Historical, a dead leader, and a dead last master. Needs root.",
    needs=(STANDBYS,), releases=(33,), conflicts=("hot-and-cold", "separate-masters", "stream", "peons"), share=0)

# In seconds, from docs/health.md and the list of alerts. Druid's session timeout is 30 s.
QUERIES_FAIL_WITHIN, NODE_DOWN_WITHIN, NO_LEADER_WITHIN = 120, 40, 60
HEALTHY_AGAIN_WITHIN = 180  # seconds after a repair, as in lab/users


@contextmanager
def _unreadable(historical: Any) -> Iterator[None]:
    segment_files.make_unreadable(historical)
    yield
    segment_files.restore(historical)


@contextmanager
def _dead(master: Any) -> Iterator[None]:
    master.kill()
    yield


def cause_all(site: Site, firewall: Firewall, agent: Any) -> list[Fault]:
    """Stops at the first fault before which the agent does not say "healthy", because an alert would then prove nothing."""
    def is_calm() -> bool:
        return bool(agent.clusters()[0]["stands"]) and not agent.alerts(severity="critical", state="firing")

    first, second = site.historicals
    leader = site.leader()
    (standby,) = (master for master in site.coordinators if master is not leader)
    page = {"severity": "critical"}
    results: list[Fault] = []
    for name, fault, alert, fields, promised in (
            ("unreadable Historical", _unreadable(first), "DataQueriesFail", page, QUERIES_FAIL_WITHIN),
            ("cut to a Historical", firewall.refused(site.brokers, [second.port]), "DataQueriesFail", page, QUERIES_FAIL_WITHIN),
            ("dead leader", _dead(leader), "NodeDown", {"node": leader.address}, NODE_DOWN_WITHIN),
            ("dead last master", _dead(standby), "NoneServing", page | {"tier": "master"}, NO_LEADER_WITHIN)):
        if not wait.perhaps(is_calm, HEALTHY_AGAIN_WITHIN, poll=1):
            return [*results, Fault(name, alert, promised, None, was_caused=False)]
        with fault:
            began = time.monotonic()
            has_fired = wait.perhaps(lambda: agent.alerts(alert=f"DruidHa{alert}", state="firing", **fields),
                                     promised + wait.ALLOWANCE_SECONDS, poll=1)
            results.append(Fault(name, alert, promised, round(time.monotonic() - began, 1) if has_fired else None))
    return results
