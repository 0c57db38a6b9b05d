"""Holds a thread of a real Druid process with Java's debugger, so that a test always meets a race that is rare otherwise."""
import subprocess
from collections.abc import Callable

from . import wait
from .druid import Druid


def hold_thread(druid: Druid, method: str, seconds: float, trigger: Callable[[], object]) -> None:
    """Restarts `druid` with a debugger, and calls `trigger`. The first thread that enters `method` then waits there for `seconds`."""
    address = f"127.0.0.1:{druid.lab.port(druid.name + '-debugger')}"
    druid.options.append(f"-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address={address}")
    druid.restart().await_ready()
    druid.options.pop()
    log = druid.folder / "debugger.log"
    # At the end of its input, jdb ends and the thread goes on.
    with log.open("w") as output, subprocess.Popen(["jdb", "-attach", address], stdin=subprocess.PIPE, stdout=output, text=True) as jdb:
        print(f"stop thread in {method}", file=jdb.stdin, flush=True)
        wait.for_server(lambda: method in log.read_text(), "the breakpoint is set")
        trigger()
        wait.for_server(lambda: "Breakpoint hit" in log.read_text(), f"a thread enters {method}", poll=0.01)
        wait.let_pass(seconds)
