"""Shows that the quiet agent is not blind: causes true outages, one after the other, and notes when each alert fires."""
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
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
    def cause(name: str, fault: AbstractContextManager[None], promised: int, alert: str, **fields: str) -> Fault:
        wait.for_server(lambda: agent.clusters()[0]["stands"] and not agent.alerts(severity="critical", state="firing"),
                        f"the agent says healthy before the fault `{name}`", poll=1)
        with fault:
            began = time.monotonic()
            has_fired = wait.perhaps(lambda: agent.alerts(alert=f"DruidHa{alert}", state="firing", **fields),
                                     promised + wait.ALLOWANCE_SECONDS, poll=1)
            return Fault(name, alert, promised, round(time.monotonic() - began, 1) if has_fired else None)

    first, second = site.historicals
    leader = site.leader()
    (standby,) = (master for master in site.coordinators if master is not leader)
    return [
        cause("unreadable Historical", _unreadable(first), QUERIES_FAIL_WITHIN, "DataQueriesFail", severity="critical"),
        cause("cut to a Historical", firewall.refused(site.brokers, [second.port]), QUERIES_FAIL_WITHIN, "DataQueriesFail",
              severity="critical"),
        cause("dead leader", _dead(leader), NODE_DOWN_WITHIN, "NodeDown", node=leader.address),
        cause("dead last master", _dead(standby), NO_LEADER_WITHIN, "NoneServing", severity="critical", tier="master"),
    ]
