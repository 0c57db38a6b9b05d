"""PostgreSQL stores for tests. Some have their own address for Druid, which the agent watches, too."""
from stores import StoreStage, wait
from lab.path import Path
from lab.pgbouncer import PgBouncer
from lab.postgresql import SUPERUSER
from lab.replication import Replication

SLOTS = 6  # connections that are reserved for superusers; a login of the agent takes one for a moment, even if it is refused
CROWD = "pg_stat_activity WHERE application_name LIKE 'crowd%'"


def store(**shape):
    """Returns a function that makes a store of this shape. Its timeouts are short: by default, a server notices only after a minute
    that its peer is frozen."""
    settings = {"wal_sender_timeout": "4s", "wal_receiver_timeout": "4s", "autovacuum": "off", **shape.pop("settings", {})}
    return lambda lab, prefix: Replication(lab, prefix=prefix, settings=settings, **shape)


class PostgreSQLStage(StoreStage):
    """The base of tests that need a primary and at least one standby."""

    @property
    def primary(self):
        return self.store.first

    @property
    def standby(self):
        return self.store.standbys[0]


class Pooled(Replication):
    """A store that Druid reaches through PgBouncer."""

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix=prefix)
        self.pool = PgBouncer(lab, self.nodes, f"{prefix}pool")
        self.endpoint = f"host=127.0.0.1 port={self.pool.port} dbname=druid user=druidwatch"

    def start(self):
        super().start()
        self.pool.start().await_ready()
        return self


class WatchedByPath(Replication):
    """A store of which the agent reaches one node by a path, which a test can cut."""

    def watch_by_path(self, lab, prefix, node):
        self.way = Path(lab, f"{prefix}way", [node.port])
        node.address = f"127.0.0.1:{self.way.port}"
        self.watched = [f"host=127.0.0.1 port={node.address.rpartition(':')[2]} {self.words}" for node in self.nodes]

    def start(self):
        super().start()
        self.way.start().await_ready()
        return self


class BehindAPath(WatchedByPath):
    """A cascade. The agent reaches the standby in the middle by the path."""

    def __init__(self, lab, prefix):
        super().__init__(lab, 2, prefix=prefix, cascade=True)
        self.watch_by_path(lab, prefix, self.nodes[1])


class Archived(Replication):
    """A store whose last standby does not stream. It restores the log files that the first node archives."""

    def __init__(self, lab, prefix, standbys=2):
        archive = lab.folder(f"{prefix}archive")
        archive.chmod(0o777)  # the servers run as another user
        super().__init__(lab, standbys, prefix=prefix, own={
            1: {"archive_mode": "on", "archive_command": f'cp "%p" "{archive}/%f"'},
            standbys + 1: {"restore_command": f'cp "{archive}/%f" "%p"'}})

    def start(self):
        super().start()
        self.nodes[-1].alter(primary_conninfo="", primary_slot_name="").restart().await_ready()
        return self

    def streams(self, node):
        return node is self.nodes[-1] or super().streams(node)


class OnlyArchived(WatchedByPath, Archived):
    """A store without any standby that streams. The agent reaches the primary by the path."""

    standing = ("metadata NoFailoverCandidate",)

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix, standbys=1)
        self.watch_by_path(lab, prefix, self.first)


class Managed(Replication):
    """A store that hides replication, as Aurora does. There, some functions only raise an error. Here, the agent's role finds such
    functions before those of pg_catalog."""

    FUNCTIONS = """
CREATE SCHEMA aurora;
GRANT USAGE ON SCHEMA aurora TO PUBLIC;
CREATE FUNCTION aurora.pg_last_wal_receive_lsn() RETURNS pg_lsn LANGUAGE plpgsql AS $$ BEGIN RAISE feature_not_supported
  USING MESSAGE = 'Function pg_last_wal_receive_lsn() is currently not supported for Aurora'; END $$;
ALTER ROLE druidwatch SET search_path = aurora, pg_catalog, public;
"""

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix=prefix)
        self.standing = [f"agent TargetUnknown {node.address}" for node in self.nodes]

    def start(self):
        self.first.initialize().query(self.FUNCTIONS, "druid")
        return super().start()


class Aurora(Managed):
    """It also tells how far a reader is behind the writer, by the functions that AWS documents."""

    FUNCTIONS = f"""{Managed.FUNCTIONS}
CREATE FUNCTION aurora.aurora_db_instance_identifier() RETURNS text LANGUAGE sql AS $$ SELECT current_setting('port') $$;
CREATE FUNCTION aurora.aurora_replica_status() RETURNS TABLE (server_id text, session_id text, replica_lag_in_msec float8) LANGUAGE sql
  AS $$ SELECT current_setting('port'), CASE WHEN pg_is_in_recovery() THEN 'a UUID' ELSE 'MASTER_SESSION_ID' END,
               CASE WHEN pg_is_in_recovery() THEN 2018.5 END $$;
"""

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix)
        self.standing = []


class Exhaustible(Replication):
    """A primary that allows few connections. Druid has its own path to it."""

    LIMIT = 12

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix=prefix, settings={"max_connections": self.LIMIT, "superuser_reserved_connections": SLOTS})
        self.way = Path(lab, f"{prefix}endpoint", [self.first.port])
        self.endpoint = f"host=127.0.0.1 port={self.way.port} dbname=druid user=druidwatch"
        self.crowd = []

    def start(self):
        super().start()
        self.way.start().await_ready()
        return self

    def exhaust(self):
        """Takes all connections that are not reserved, and then ends the agent's session. The crowd logs in as superuser, so it gets in
        while the agent is still there, and the agent can't get its connection back."""
        self.crowd = [self.first.session(f"crowd{number}", user=SUPERUSER) for number in range(self.LIMIT - SLOTS)]
        wait.for_server(self._gather, "nobody gets in any more", poll=0.2)
        self.first.hang_up("druidwatch")

    def _gather(self):
        for client in self.crowd:
            client.start()
        return self.first.query(f"SELECT count(*) FROM {CROWD}") == str(len(self.crowd))

    def relieve(self):
        self.first.query(f"SELECT pg_terminate_backend(pid) FROM {CROWD}")
