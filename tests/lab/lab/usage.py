"""Reads what the kernel has counted for a server's process: its CPU time and its memory."""
import contextlib
import os
import re
import time
from pathlib import Path

from .server import Server


def _threads(server):
    return Path(f"/proc/{server.process.pid}/task").iterdir()


def _seconds(thread):
    return int((thread / "schedstat").read_text().split()[0]) / 1e9


def _seconds_if_named(thread, beginnings):
    """The CPU time of a thread if its name begins so; 0 for any other thread, and for one that has just ended."""
    try:
        return _seconds(thread) if (thread / "comm").read_text().startswith(beginnings) else 0
    except (FileNotFoundError, ProcessLookupError):
        return 0


def stolen_seconds():
    """For how long the host of this virtual machine has run something else, since the boot; the sum of all cores."""
    ticks = Path("/proc/stat").read_text().split()[8]  # cpu user nice system idle iowait irq softirq steal
    return int(ticks) / os.sysconf("SC_CLK_TCK")


def cpu_by_thread(server):
    """The CPU seconds of each running thread by its number, exact to the nanosecond."""
    return {thread.name: _seconds(thread) for thread in _threads(server)}


def cpu_seconds_of_threads(server, name):
    """The CPU seconds of the running threads whose names begin with `name`."""
    return sum(_seconds_if_named(thread, name) for thread in _threads(server))


def cpu_seconds(server, but_for=()):
    """The CPU seconds of all threads, also of those that have ended. Leaves out running threads whose names begin with `but_for`."""
    clock = ~server.process.pid << 3 | 2  # the result of clock_getcpuclockid(3) on Linux; Python lacks that function
    return time.clock_gettime(clock) - (cpu_seconds_of_threads(server, but_for) if but_for else 0)


def cpu_seconds_with_children(server: Server) -> float:
    """The CPU seconds of a server that forks processes with one thread each, also of the children that have ended."""
    def of_ended() -> float:
        fields = Path(f"/proc/{server.process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")  # cutime and cstime

    while True:  # a child that ends meanwhile would count twice, or not at all
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            ended = of_ended()
            running = sum(_seconds(Path(f"/proc/{process.pid}")) for process in server.process.family())
            if of_ended() == ended:
                return ended + running


def _status(server, field):
    with open(f"/proc/{server.process.pid}/status") as file:
        return int(re.search(rf"^{field}:\s+(\d+) kB", file.read(), re.MULTILINE)[1]) << 10


def anonymous_bytes(server):
    """The memory that only this process uses. The pages of libraries are shared, so they don't count."""
    return _status(server, "RssAnon")


def peak_bytes(server):
    return _status(server, "VmHWM")
