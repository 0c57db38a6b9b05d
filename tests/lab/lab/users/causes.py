"""The ways to break a site. Each gets the site and its victims, and lasts for a `with` statement."""
import os
import shutil
import signal
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any

from .. import table_locks, wait
from ..busy import repeated_queries, sleeping_filter
from ..harm import COUNT, SOURCE
from ..postgresql import DRUID_PASSWORD
from ..turns import in_turns
from .site import QUERY_LIMIT, Site

Servers = list[Any]


class NoEffect(Exception):
    """The lab has failed to cause the fault."""


@contextmanager
def _stopping_packets(site: Site, rules: AbstractContextManager[None]) -> Iterator[None]:
    before = site.firewall.stopped_packets
    with rules:
        yield
    if site.firewall.stopped_packets == before:
        raise NoEffect("the firewall has stopped no packet")


def refused(site: Site, clients: Servers, targets: Servers) -> AbstractContextManager[None]:
    return _stopping_packets(site, site.firewall.refused(clients, site.ports(targets)))


def dropped(site: Site, clients: Servers, targets: Servers) -> AbstractContextManager[None]:
    return _stopping_packets(site, site.firewall.dropped(clients, site.ports(targets)))


def intermittent(site: Site, clients: Servers, targets: Servers) -> AbstractContextManager[None]:
    """It refuses. After dropped packets, TCP would often wait longer than the good part of a turn."""
    return _stopping_packets(site, in_turns(lambda: site.firewall.refused(clients, site.ports(targets)), seconds=11, period=15))


def packet_loss(site: Site, *, share: float) -> AbstractContextManager[None]:
    return _stopping_packets(site, site.firewall.lossy(share))


@contextmanager
def stalls(site: Site, *groups: Servers, seconds: float = 12, period: float = 15) -> Iterator[None]:
    servers = [server for group in groups for server in group]
    site.cluster.stalls.begin(servers, seconds, period)
    try:
        wait.for_server(lambda: all(server.frozen for server in servers), "the first pause begins")
        yield
    finally:
        site.cluster.stalls.terminate()


def crashes(_: Site, servers: Servers) -> AbstractContextManager[None]:
    servers[0].nice_until_ready = servers[0].nice_when_ready  # on a busy machine, a slow start would turn a crash into an outage

    @contextmanager
    def dead() -> Iterator[None]:
        servers[0].kill()
        yield
        servers[0].start().await_ready()
    return in_turns(dead, seconds=1, period=20)


@contextmanager
def errors(_: Site, balancers: Servers, *, percent: int) -> Iterator[None]:
    balancers[0].fail(percent)
    try:
        yield
    finally:
        balancers[0].fail(0)


def _slow_queries(servers: Servers, clients: int, **changes: object) -> AbstractContextManager[None]:
    """The queries sleep, so they take threads but no CPU time. They sleep at one row of each segment, because no timeout wakes them."""
    query = {**COUNT, "filter": sleeping_filter(10), "context": {"useCache": False, "timeout": 10_000, "priority": 1}, **changes}
    return repeated_queries([(server.url, query) for server in servers] * clients)


def threads_used_up(_: Site, historicals: Servers) -> AbstractContextManager[None]:
    return _slow_queries(historicals, clients=2)


def capacity_used_up(_: Site, brokers: Servers) -> AbstractContextManager[None]:
    """A Broker reads inline rows itself, so the Historicals stay idle."""
    rows = {"type": "inline", "columnNames": ["id"], "columnTypes": ["STRING"], "rows": [["1"]]}
    return _slow_queries(brokers, clients=QUERY_LIMIT + 1, dataSource=rows, intervals=["1970/1971"])


@contextmanager
def files_unreadable(_: Site, historicals: Servers) -> Iterator[None]:
    """The Historical has mapped its files into memory. So it lives on, and each read fails."""
    cache = historicals[0].folder / "segments"
    for file in (cache / SOURCE).rglob("0*.smoosh"):
        os.truncate(file, 0)
    try:
        yield
    finally:
        historicals[0].terminate()
        shutil.rmtree(cache)
        historicals[0].start()


@contextmanager
def deep_storage_unwritable(site: Site) -> Iterator[None]:
    """A file takes the place of the folder, because permissions do not stop root."""
    data = site.cluster.data
    data.hide_deep_storage()
    data.deep_storage.touch()
    try:
        yield
    finally:
        data.deep_storage.unlink()
        data.restore_deep_storage()


@contextmanager
def _altered(primary: Any, statement: str, reverse: str) -> Iterator[None]:
    primary.query(statement, "druid")
    try:
        primary.hang_up("druid")  # open sessions would not notice a change of the login
        yield
    finally:
        primary.query(reverse, "druid")


def password_changed(_: Site, primaries: Servers) -> AbstractContextManager[None]:
    return _altered(primaries[0], "ALTER ROLE druid PASSWORD 'another'", f"ALTER ROLE druid PASSWORD '{DRUID_PASSWORD}'")


def connection_limit_reached(_: Site, primaries: Servers) -> AbstractContextManager[None]:
    return _altered(primaries[0], "ALTER ROLE druid CONNECTION LIMIT 0", "ALTER ROLE druid CONNECTION LIMIT -1")


def rights_revoked(_: Site, primaries: Servers) -> AbstractContextManager[None]:
    rights = "INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public"
    return _altered(primaries[0], f"REVOKE {rights} FROM druid", f"GRANT {rights} TO druid")


@contextmanager
def tables_locked(_: Site, primaries: Servers) -> Iterator[None]:
    try:
        table_locks.lock(primaries[0])
        yield
    finally:
        table_locks.unlock(primaries[0])


@contextmanager
def postmaster_frozen(_: Site, primaries: Servers) -> Iterator[None]:
    """Open sessions go on, and new ones hang."""
    primaries[0].process.signal_alone(signal.SIGSTOP)
    try:
        yield
    finally:
        primaries[0].thaw()


@contextmanager
def disk_hangs(_: Site, servers: Servers) -> Iterator[None]:
    servers[0].site.stall()
    try:
        yield
    finally:
        servers[0].site.recover()


@contextmanager
def takeover_without_database(site: Site, standbys: Servers, leaders: Servers) -> Iterator[None]:
    try:
        with refused(site, standbys, site.servers("endpoint")):
            leaders[0].terminate()
            yield
    finally:
        leaders[0].start().await_ready()
        standbys[0].restart()  # a master that was elected without its database never begins to work
