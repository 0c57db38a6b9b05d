"""Limits the CPU time of a process, as a container's limit does. Signals stand in for the kernel's cgroups, which need root."""
import contextlib
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from . import wait
from .server import Server

PERIOD = 0.1  # seconds; the default of Kubernetes and systemd
SHORTEST_RUN = 0.001


@contextlib.contextmanager
def cpu_limit(server: Server, cores: float) -> Iterator[None]:
    """In each period, the server runs until it has used its share, and is then stopped. A thread of Python would stop it too late."""
    with subprocess.Popen([sys.executable, "-m", __name__, str(server.process.pid), str(cores)], cwd=Path(__file__).parents[1]) as limiter:
        try:
            yield
        finally:
            limiter.kill()
            limiter.wait()
            server.thaw()


def throttle(pid: int, cores: float) -> None:
    """What the process uses beyond its share is taken from the next period. What it does not use is lost."""
    def used() -> float:
        return time.clock_gettime(~pid << 3 | 2)  # see usage.cpu_seconds

    allowed = used()
    while True:
        period_ends = time.monotonic() + PERIOD
        allowed = min(allowed, used()) + cores * PERIOD
        while (left := min(allowed - used(), period_ends - time.monotonic())) > 0:
            os.kill(pid, signal.SIGCONT)
            wait.let_pass(max(left / 2, SHORTEST_RUN))
        if used() >= allowed:
            os.kill(pid, signal.SIGSTOP)
            wait.let_pass_until(period_ends)


if __name__ == "__main__":
    with contextlib.suppress(OSError):  # the process has ended
        throttle(int(sys.argv[1]), float(sys.argv[2]))
