"""Locks all tables in Druid's PostgreSQL database against writes. CREATE INDEX takes the same lock."""
from typing import Any

from . import wait

_HOLDER = "FROM pg_stat_activity WHERE application_name = 'locks'"


def lock(primary: Any) -> str:
    """Returns the pid of the session that holds the locks. With NOWAIT, it does not deadlock with a transaction of Druid."""
    tables = primary.query("SELECT string_agg(tablename, ', ') FROM pg_tables WHERE schemaname = 'public'", "druid")
    holder = primary.session("locks", f"LOCK {tables} IN SHARE MODE NOWAIT; SELECT pg_sleep(86400)", user="postgres")
    return str(wait.for_server(lambda: holder.start() and primary.query(f"SELECT pid {_HOLDER} AND wait_event = 'PgSleep'"),
                               "the locks are held"))


def unlock(primary: Any) -> None:
    primary.query(f"SELECT pg_terminate_backend(pid) {_HOLDER}")
