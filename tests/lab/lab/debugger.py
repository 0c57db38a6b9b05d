"""Holds a thread of a real JVM with Java's debugger. So a test always meets a race or a hang that is rare otherwise."""
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from . import wait
from .druid import Druid
from .server import Server


def _address(server: Server) -> str:
    return f"127.0.0.1:{server.lab.port(server.name + '-debugger')}"


def java_option(server: Server) -> str:
    """`thread_held` needs a JVM that was started with this option."""
    return f"-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address={_address(server)}"


@contextmanager
def thread_held(server: Server, method: str, trigger: Callable[[], object] = lambda: None) -> Iterator[None]:
    """Calls `trigger`. The first thread that enters `method` then waits there until the end of the `with` statement."""
    log, command = server.folder / "debugger.log", ["jdb", "-attach", _address(server)]
    # At the end of its input, jdb ends and the thread goes on.
    with log.open("w") as output, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, text=True) as jdb:
        print(f"stop thread in {method}", file=jdb.stdin, flush=True)
        wait.for_server(lambda: method in log.read_text(), "the breakpoint is set")
        trigger()
        wait.for_server(lambda: "Breakpoint hit" in log.read_text(), f"a thread enters {method}", poll=0.01)
        yield


def hold_thread(druid: Druid, method: str, seconds: float, trigger: Callable[[], object]) -> None:
    """Restarts `druid` with a debugger, and holds a thread for `seconds`."""
    druid.options.append(java_option(druid))
    druid.restart().await_ready()
    druid.options.pop()
    with thread_held(druid, method, trigger):
        wait.let_pass(seconds)
