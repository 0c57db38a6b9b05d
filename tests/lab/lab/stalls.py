"""Pauses servers in turns. A process of its own does that, so the fault lasts after `scripts/demo break` has returned."""
import signal
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

from .path import PYTHONPATH
from .place import Lab
from .process import Process
from .server import Server
from .turns import in_turns


class Stalls(Server):
    """`terminate` ends the pauses, and leaves the servers running."""

    nice = -15  # on a busy machine, the pauses must still begin and end on time

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, "stalls")
        self.arguments: list[object] = []

    def begin(self, servers: Iterable[Server], seconds: float, period: float) -> None:
        """Pauses the servers together, for `seconds` seconds in each period."""
        self.arguments = [seconds, period, *filter(None, (server.process for server in servers))]
        self.restart()

    def command(self) -> list[object]:
        return [sys.executable, "-m", "lab.stalls", *self.arguments]

    def environment(self) -> dict[str, str]:
        return {"PYTHONPATH": PYTHONPATH}


@contextmanager
def _paused(processes: list[Process]) -> Iterator[None]:
    try:
        for process in processes:
            process.signal(signal.SIGSTOP)
        yield
    finally:
        for process in processes:
            process.signal(signal.SIGCONT)


def main(seconds: str, period: str, *victims: str) -> None:
    processes = [Process.parse(victim) for victim in victims]
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    with in_turns(lambda: _paused(processes), float(seconds), float(period)):
        while any(process.alive for process in processes):
            if signal.sigtimedwait([signal.SIGTERM], 1):
                break


if __name__ == "__main__":
    main(*sys.argv[1:])
