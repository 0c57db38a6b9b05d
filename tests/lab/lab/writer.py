"""Clients that write all the time. They tell a test whether a fault really stops writes."""
import math
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from threading import Event
from typing import Any

from . import wait, znodes
from .postgresql import DRUID_PASSWORD, DRUIDWATCH_PASSWORD, binaries
from .turns import in_background, ticks

PERIOD_SECONDS = 0.5
TABLES = ("druid_segments", "druid_pendingSegments", "druid_dataSource", "druid_rules", "druid_config", "druid_tasks", "druid_tasklocks",
          "druid_supervisors", "druid_audit")
# The tables have Druid's names, but not its columns.
SCHEMA = "".join(f"CREATE TABLE {table} (id int PRIMARY KEY, version int); INSERT INTO {table} VALUES (1, 0);" for table in TABLES)
WRITE = "BEGIN; UPDATE druid_segments SET version = version + 1 WHERE id = 1; COMMIT"


class Session:
    """An open session of psql or mariadb. The program ends at its first error."""

    def __init__(self, command: list[str]) -> None:
        self.command = command
        self.open()

    def open(self) -> None:
        self.program = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0)

    def send(self, statements: str) -> None:
        """Does not wait for the result."""
        assert self.program.stdin
        self.program.stdin.write(f"{statements};\n".encode())

    def run(self, statements: str) -> str:
        """Returns what the statements print."""
        self.send(f"{statements}; SELECT 'end'")
        printed = ""
        for line in self.program.stdout or ():
            if line == b"end\n":
                return printed.strip()
            printed += line.decode()
        raise ConnectionError(printed)

    def close(self) -> None:
        with self.program:
            self.program.kill()


def postgresql_session(port: int, user: str = "druid", application: str = "writer") -> Session:
    password = DRUIDWATCH_PASSWORD if user == "druidwatch" else DRUID_PASSWORD
    words = f"host=127.0.0.1 port={port} user={user} password='{password}' dbname=druid application_name={application}"
    return Session([str(binaries() / "psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", words])


def mysql_session(server: Any, user: str = "druid") -> Session:
    login = ([f"--socket={server.socket}", "--skip-ssl"] if user == "root" else
             ["-h127.0.0.1", f"-P{server.port}", f"--password={DRUID_PASSWORD}"])
    return Session(["mariadb", "--no-defaults", "--unbuffered", "-NB", *login, f"-u{user}", "druid"])


class Writer:
    """Knows when a write has last succeeded."""

    written_at = -math.inf

    def seconds_without_write(self) -> float:
        return time.monotonic() - self.written_at

    def await_write(self) -> None:
        began = time.monotonic()
        wait.for_server(lambda: self.written_at > began, "a write succeeds")


@contextmanager
def writing(write: Callable[[], object], interrupt: Callable[[], object] = lambda: None) -> Iterator[Writer]:
    """Repeats `write`, which raises OSError if it fails. At the end, `interrupt` must end a write that hangs."""
    writer = Writer()

    def repeat(ended: Event) -> None:
        for _ in ticks(PERIOD_SECONDS, ended):
            with suppress(OSError):
                write()
                writer.written_at = time.monotonic()

    with in_background(repeat, lambda ended: ended.wait() and interrupt()):
        writer.await_write()
        yield writer


@contextmanager
def writing_rows(session: Session) -> Iterator[Writer]:
    """Like Druid's pool, it keeps its session, and opens a new one after an error."""
    def write() -> None:
        try:
            session.run(WRITE)
        except OSError:
            session.close()
            session.open()
            raise

    try:
        with writing(write, lambda: session.program.kill()) as writer:
            yield writer
    finally:
        session.close()


def writing_znodes(member: Any) -> AbstractContextManager[Writer]:
    def write() -> None:
        with znodes.Session(member.port) as session:
            session.create("/written")
            session.write("/written", b"by a client")
    return writing(write)
