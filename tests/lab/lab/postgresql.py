"""Runs one node of PostgreSQL: a primary or a standby. It can also make a node that looks healthy but is not."""
import os
import pwd
import re
import shutil
import signal
import subprocess
from pathlib import Path

from . import wait
from .client import Client
from .server import Server

DRUID_PASSWORD = "a metadata store of a lab"
DRUIDWATCH_PASSWORD = "only watching"
SUPERUSER = "postgres"

# Druid and druidwatch log in with passwords, as in production. The lab itself logs in as superuser without one.
HOST_BASED_AUTHENTICATION = f"""
host all         {SUPERUSER} 127.0.0.1/32 trust
host replication {SUPERUSER} 127.0.0.1/32 trust
host all         all         127.0.0.1/32 scram-sha-256
"""

ROLES = f"""
CREATE ROLE druid LOGIN PASSWORD '{DRUID_PASSWORD}';
CREATE DATABASE druid OWNER druid;
CREATE ROLE druidwatch LOGIN PASSWORD '{DRUIDWATCH_PASSWORD}';
GRANT pg_read_all_stats TO druidwatch;
"""


def binaries():
    """The folder of PostgreSQL's newest programs. Debian has one folder for each version, outside of the PATH."""
    versions = sorted(Path("/usr/lib/postgresql").glob("*/bin/postgres"), key=lambda path: int(path.parts[-3]))
    if versions:
        return versions[-1].parent
    found = shutil.which("postgres")
    if not found:
        raise RuntimeError("PostgreSQL's server programs are not installed")
    return Path(found).resolve().parent


class PostgreSQL(Server):
    """One node. `initialize` makes it a primary, `follow` makes it a standby. `programs` is the folder of another version than
    Debian's. `language` is the language of its messages, such as "ru"; English by default."""

    farewell = signal.SIGINT  # SIGTERM would wait until every client has disconnected
    site = None  # a disk of disk.py

    def __init__(self, lab, name, settings=None, programs=None, language=None):
        super().__init__(lab, name)
        self.language = language
        self.port = lab.port(name)
        self.address = f"127.0.0.1:{self.port}"
        self.programs = programs or binaries()
        self.data = self.folder / "data"
        # PostgreSQL translates nothing if lc_messages is C, which is the lab's default.
        self.settings = {**({"lc_messages": "C.UTF-8"} if language else {}), **(settings or {})}
        self.user = SUPERUSER if os.getuid() == 0 else None  # PostgreSQL refuses to run as root
        if self.user:
            account = pwd.getpwnam(self.user)
            os.chown(self.folder, account.pw_uid, account.pw_gid)

    def command(self):
        command = [self.programs / "postgres", "-D", self.data, "-p", self.port]
        return self.site.inside(command) if self.site else command

    def environment(self):
        return {"LANGUAGE": self.language} if self.language else {}

    def ready(self):
        return self.query("SELECT 1") == "1"

    def start(self):
        """Starts the server, and tries again if it ends at once. After a crash, sessions of the old server may use its shared memory
        for a moment, and then the new server gives up."""
        def stands():
            super(PostgreSQL, self).start()
            return wait.for_server(lambda: not self.running or self._answers(), f"{self.name} stands up") and self.running

        wait.for_server(stands, f"{self.name} starts (its log: {self.log})", poll=0.2)
        return self

    def _answers(self):
        code = self._run("pg_isready", "-q", "-h", "127.0.0.1", "-p", self.port, check=False).returncode
        return code in (0, 1)  # 0: accepts connections; 1: runs, but is still recovering

    def _run(self, program, *arguments, check=True):
        return self._run_any(self.programs / program, *arguments, check=check)

    def _run_any(self, program, *arguments, check=True):
        options = {"user": self.user, "group": self.user, "extra_groups": []} if self.user else {}
        # Copies of data get a share of the CPU of their own. Otherwise, they would take it from the test, which is in this session.
        copies = Path(program).name in ("cp", "initdb", "pg_basebackup")
        done = subprocess.run([str(program), *map(str, arguments)], cwd=self.folder, text=True, timeout=120, start_new_session=copies,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options)
        if check and done.returncode != 0:
            raise ConnectionError(f"{self.name}: {program}: {done.stderr.strip()}")
        return done

    def query(self, statement, database="postgres"):
        """Runs a statement as superuser. Returns the answer as text: a line for each row, with | between the columns."""
        return self._run("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", self.port, "-U", SUPERUSER, "-d",
                         database, "-c", statement).stdout.strip()

    def script(self, text):
        for statement in filter(str.strip, text.split(";\n")):
            self.query(statement)

    def initialize(self, alike=True):
        """Makes an empty primary with the roles for Druid and druidwatch, and waits until it runs. If there is data already, only
        starts it. Nodes that are made `alike` have the same system identifier."""
        if self.data.exists():
            return self.start()
        if alike:
            self._run_any("cp", "-R", self._empty(), self.data)
        else:
            self._initdb(self.data)
        self._configure()
        self.start().await_ready()
        self.script(ROLES)
        return self

    def begin_anew(self):
        """Removes all data and makes an empty primary, which has another system identifier than all other nodes."""
        self.kill()
        shutil.rmtree(self.data)
        return self.initialize(alike=False)

    def _empty(self):
        """The data of an empty node. It is made once in a lab for each version, and copied. So all nodes have the same system
        identifier, like nodes that were restored from one backup."""
        empty = self.lab.folder("postgresql-empty") / str(self.version)
        with self.lab.making:
            if not empty.exists():
                self._initdb(self.folder / "empty")
                (self.folder / "empty").rename(empty)
        return empty

    def _initdb(self, folder):
        # Log files of 1 MB each. By default, each database would have a log file of 16 MB. PostgreSQL 10 can't change that.
        size = ["--wal-segsize=1"] if self.version > 10 else []
        self._run("initdb", "-D", folder, "-U", SUPERUSER, "--auth=trust", "--no-sync", "--no-locale", "-E", "UTF8", *size)

    def configure(self, **settings):
        """Changes settings for the next start. To change a running server, use `alter`."""
        with open(self.data / "postgresql.conf", "a") as file:
            file.writelines(f"{key} = '{value}'\n" for key, value in settings.items())
        return self

    def alter(self, **settings):
        for key, value in settings.items():
            self.query(f"ALTER SYSTEM SET {key} = '{value}'")
        self.query("SELECT pg_reload_conf()")
        return self

    @property
    def version(self):
        return int(re.search(r"\d+", self._run("postgres", "--version").stdout)[0])

    def _configure(self):
        kept = {"wal_keep_size": "128MB"} if self.version >= 13 else {"wal_keep_segments": 128}
        settings = {"listen_addresses": "127.0.0.1", "unix_socket_directories": "", "shared_buffers": "16MB",
                    "max_connections": 100, "fsync": "off", "password_encryption": "scram-sha-256", **kept,
                    "wal_retrieve_retry_interval": "1s",
                    # By default, a standby notices only after a minute that its primary is frozen.
                    "wal_receiver_timeout": "5s",
                    # mmap uses files in the data directory. By default, each killed server leaves files in /dev/shm.
                    "dynamic_shared_memory_type": "mmap",
                    "cluster_name": self.name, **self.settings}
        self.configure(**settings)
        (self.data / "pg_hba.conf").write_text(HOST_BASED_AUTHENTICATION)

    def follow(self, upstream, through=None, slot=True):
        """Makes it a streaming standby of `upstream`, with a new copy of the data. It connects by the path `through`, if there is one."""
        self.kill()
        if self.data.exists():
            shutil.rmtree(self.data)
        upstream.query(f"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '{self.slot}'")
        if slot:
            upstream.query(f"SELECT pg_create_physical_replication_slot('{self.slot}', true)")
        # Without "fast", the checkpoint may take minutes.
        self._run("pg_basebackup", "-d", self._way_to(through or upstream), "-D", self.data, "-R", *(["-S", self.slot] if slot else []),
                  "-X", "stream", "-c", "fast", "--no-sync")
        self.configure(cluster_name=self.name, **self.settings)
        self.start().await_ready()
        return self

    def follow_as_it_is(self, upstream):
        """Makes an old primary a standby without a new copy of the data, as a careless operator does. It keeps what it has written in
        the meantime."""
        self.kill()
        self.configure(primary_conninfo=self._way_to(upstream), recovery_target_timeline="latest")
        self._standby_signal.touch()
        return self.start()

    def turn_to(self, upstream):
        """Makes a running standby stream from another node."""
        return self.alter(primary_conninfo=self._way_to(upstream), primary_slot_name="")

    def lead(self):
        """Makes it a primary again with the data that it has, if `follow_as_it_is` made it a standby."""
        if self._standby_signal.exists():
            self.kill()
            self._standby_signal.unlink()
        return self.start()

    @property
    def slot(self):
        return self.name.replace("-", "_")

    @property
    def _standby_signal(self):
        return self.data / "standby.signal"

    def _way_to(self, server):
        return f"host=127.0.0.1 port={server.port} user={SUPERUSER} application_name={self.name}"

    def promote(self):
        self._run("pg_ctl", "promote", "-w", "-D", self.data)
        return self

    def write(self, megabytes=0.001):
        """Writes `megabytes` megabytes of log, in transactions of one megabyte at most. Each waits for a synchronous standby, if there is
        one."""
        for part in range(max(1, round(megabytes))):
            self.query(f"SELECT length(pg_logical_emit_message(true, 'lab', repeat('x', {int(1e6 * min(1, megabytes))}))::text)")
        return self

    def session(self, name, statement="SELECT pg_sleep(3600)", port=None, user="druid"):
        """A client that logs in as `user` and keeps its session as long as the statement runs. It connects to another `port` if that
        leads here."""
        words = f"host=127.0.0.1 port={port or self.port} user={user} dbname=druid application_name={name}"
        return Client(self.lab, f"{self.name}-{name}", [binaries() / "psql", "-XAtq", words, "-c", statement],
                      {"PGPASSWORD": DRUID_PASSWORD})

    def sessions(self, user):
        return int(self.query(f"SELECT count(*) FROM pg_stat_activity WHERE usename = '{user}'"))

    def hang_up(self, user):
        """Ends the sessions of this user. If only the client were killed, the server would notice it after the end of the statement."""
        self.query(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{user}'")
        return self

    def child(self, title):
        """The process of this server with this title, such as "walreceiver" or "startup"."""
        def titled(process):
            with open(f"/proc/{process.pid}/cmdline", "rb") as file:
                return f"{title} ".encode() in file.read().replace(b"\0", b" ")
        return wait.for_server(lambda: next(filter(titled, self.process.family()[1:]), None), f"{self.name} has a {title}")

    def log_position(self):
        """The position of the end of its log, in bytes. For a standby, the end of what it has received."""
        return int(self.query("SELECT (CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), "
                              "pg_last_wal_replay_lsn()) ELSE pg_current_wal_lsn() END - '0/0'::pg_lsn)::bigint"))

    @property
    def is_primary(self):
        return self.query("SELECT NOT pg_is_in_recovery()") == "t"

    def streams_from(self, upstream):
        return upstream.query(f"SELECT count(*) FROM pg_stat_replication WHERE application_name = '{self.name}' AND "
                              "state = 'streaming'") == "1"
