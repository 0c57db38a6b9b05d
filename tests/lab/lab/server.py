"""What all servers of a lab have in common."""
import signal

from . import wait
from .process import Process, set_session_nice, spawn


class Ended(RuntimeError):
    """A server has ended by itself while the lab waited for it."""


class Server:
    """A process with its own folder for configuration, data and log. The folder also has its pid, so that another process of the lab
    can find it."""

    user = None  # the account to run as, if the server refuses to be root
    gid: int | None = None  # a group of its own, by which firewall.py knows its connections
    farewell = signal.SIGTERM  # the signal that makes it end normally and soon
    nice = 0  # if it is not 0, it counts all the time, in place of the next two
    # A server that runs needs little CPU time, but at once: otherwise it is silent, and that raises alerts. A start takes seconds of CPU
    # time, and may wait. All servers that run have the same priority, so that no test can stop the servers of another one.
    nice_until_ready = 0
    nice_when_ready = -10

    def __init__(self, lab, name):
        self.lab, self.name = lab, name
        self.folder = lab.folder(name)
        self.log = self.folder / "log"
        self.ended_by_test = False
        lab.servers.append(self)

    # what subclasses define

    def command(self):
        raise NotImplementedError

    def environment(self):
        return {}

    def prepare(self):
        """Writes the files that the server reads when it starts."""

    def ready(self):
        """Whether the server does its work. This is asked until it is true; an OSError means no."""
        return True

    # what a test does to it

    def start(self):
        if not self.running:
            self.ended_by_test = False
            self.prepare()
            process = spawn(self.command(), folder=self.folder, log=self.log, environment=self.environment(), user=self.user,
                            gid=self.gid, lasting=self.lab.lasting, nice=self.nice, session_nice=self.nice_until_ready,
                            keep_open=[self.lab.ports.lock] if self.lab.ports.lock else [])
            (self.folder / "pid").write_text(str(process))
        return self

    def kill(self):
        """Kills it without a normal end, like a crash."""
        self.ended_by_test = True
        if process := self.process:
            process.end()
        return self

    def terminate(self, seconds=60):
        """Ends it normally, as an operator does. Kills it if it has not ended after `seconds` seconds."""
        self.ended_by_test = True
        if process := self.process:
            process.signal(signal.SIGCONT)
            process.signal_alone(self.farewell)
            if not process.await_end(seconds):
                process.end()
        return self

    def freeze(self):
        """Stops it from running. It keeps its connections and its port, but answers nothing."""
        if process := self.process:
            process.signal(signal.SIGSTOP)
        return self

    def thaw(self):
        if process := self.process:
            process.signal(signal.SIGCONT)
        return self

    def restart(self):
        """Restarts it as fast as possible, because a test may expect that it is back before an alert fires."""
        self.terminate().start()
        return self._give_share_of_ready_server()

    def await_ready(self):
        wait.for_server(self._ready_or_dead, f"{self.name} is ready (its log: {self.log})")
        return self._give_share_of_ready_server()

    def _give_share_of_ready_server(self):
        if not self.nice and (process := self.process):
            set_session_nice(process.pid, self.nice_when_ready)
        return self

    def _ready_or_dead(self):
        if not self.running:
            raise Ended(f"{self.name} has ended; the end of its log {self.log}:\n{self.log_tail()}")
        return self.ready()

    # state

    @property
    def process(self):
        try:
            process = Process.parse((self.folder / "pid").read_text())
        except (OSError, ValueError):
            return None
        return process if process.alive else None

    @property
    def running(self):
        return self.process is not None

    @property
    def frozen(self):
        process = self.process
        return process is not None and process.frozen

    @property
    def resident_bytes(self):
        process = self.process
        return process.resident_bytes if process else 0

    def log_tail(self, lines=15):
        try:
            return "\n".join(self.log.read_text(errors="replace").splitlines()[-lines:])
        except OSError:
            return "(none)"

    def __repr__(self):
        return f"<{type(self).__name__} {self.name}>"
