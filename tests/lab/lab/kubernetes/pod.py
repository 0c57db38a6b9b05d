"""The life of one pod under the stand-in for the kubelet, and what a test can do to it."""
import contextlib
import math
import signal
import subprocess
import threading
import time

from .. import wait
from ..network import HERE, Seat
from ..process import set_session_nice
from .api import HOST, Api, Object
from .container import Container, Image
from .pod_status import Status
from .volumes import Volume

LOOK_SECONDS = 0.2


class Pod(threading.Thread):
    def __init__(self, api: Api, manifest: Object, image: Image, seat: Seat) -> None:
        super().__init__(name=manifest["metadata"]["name"], daemon=True)
        self.api, self.manifest, self.seat = api, manifest, seat
        self.worker: str = manifest["spec"]["nodeName"]
        self.volumes: dict[str, Volume] = {}
        self.container = Container(manifest, image, seat, self.volumes)
        self.status = Status(api, manifest, seat.host)
        self.kill_at = math.inf  # the end of the grace period
        self.back_off = 0
        self.unplugged = False

    @property
    def port(self) -> int:
        return int(self.container.spec["ports"][0]["containerPort"])

    @property
    def url(self) -> str:
        return f"http://{self.seat.host}:{self.port}"

    @property
    def node(self) -> str:
        """Its name in druidwatch's alerts."""
        return f"{self.name}:{self.port}"

    @property
    def ending(self) -> bool:
        return self.kill_at < math.inf

    # faults

    def crash(self) -> None:
        """Kills the program. Each new start fails, too."""
        self.container.crashes = True
        self.container.kill()

    def cut_from_api(self) -> None:
        self.seat.run("iptables", "-A", "OUTPUT", "-d", HOST, "-p", "tcp", "-j", "REJECT", "--reject-with", "tcp-reset")

    def unplug(self) -> None:
        """The pod is silent, and no kubelet looks after it."""
        self.unplugged = True
        self._link("set", "down")
        self.container.freeze()

    def mend(self) -> None:
        """Undoes every fault, and ends the back-off."""
        self.seat.run("iptables", "--flush")
        self._link("set", "up")
        self.container.thaw()
        self.container.crashes, self.unplugged, self.back_off = False, False, 0

    def _link(self, verb: str, *words: str) -> None:
        subprocess.run(["ip", "link", verb, self.seat.outer, *words], check=True)

    # life

    def end(self, grace_seconds: int) -> None:
        self.kill_at = min(self.kill_at, time.monotonic() + grace_seconds)

    def run(self) -> None:
        self.status.write()
        self.seat.start().connect()
        self.seat.ip(f"route add default via {HERE}")
        for source in self.manifest["spec"].get("volumes", []):
            self.volumes[source["name"]] = wait.for_server(
                lambda: Volume(self.api, self.manifest, source, self.container.folder / "volumes", self.seat.lab.folder("claims")),
                f"{self.name} has its volume {source['name']}", poll=1)
        while not self.ending and self.status.phase in ("Pending", "Running"):
            self._run_container()
        wait.perhaps(lambda: self.ending, math.inf)
        self._link("delete")
        self.seat.kill()
        with contextlib.suppress(FileNotFoundError, FileExistsError):
            self.api.send("DELETE", f"pods/{self.name}",
                          {"gracePeriodSeconds": 0, "preconditions": {"uid": self.manifest["metadata"]["uid"]}})

    def _run_container(self) -> None:
        self.container.start()
        self.status.started()
        self._probe_while_it_runs()
        if self.ending:
            self.container.send(signal.SIGTERM)
            wait.perhaps(lambda: not self.container.running or time.monotonic() > self.kill_at, math.inf, LOOK_SECONDS)
            self.container.kill()
        for_good = self.ending or self.manifest["spec"]["restartPolicy"] != "Always"
        self.status.ended(self.container.exit_code(), for_good)
        if self.back_off and not for_good:
            self.status.backs_off(self.back_off)
            wait.perhaps(lambda: self.ending or not self.back_off, self.back_off, LOOK_SECONDS)
        self.back_off = min(2 * self.back_off or 10, 300)

    def _probe_while_it_runs(self) -> None:
        probe, failures = self.container.spec.get("readinessProbe", {}), 0
        while not self.ending and (process := self.container.process):
            failures = 0 if not probe or self.container.passes(probe) else failures + 1
            if not failures and not self.status.ready:
                set_session_nice(process.pid, self.container.nice_when_ready)
            if not self.unplugged:
                self.status.probed(not failures or (self.status.ready and failures < probe["failureThreshold"]))
            wait.perhaps(lambda: self.ending or not process.alive, probe.get("periodSeconds", 10), LOOK_SECONDS)
