"""The status of a pod with one container, in the form that a kubelet writes."""
import contextlib

from ..network import HERE
from .api import Api, Object, now


class Status:
    def __init__(self, api: Api, pod: Object, address: str) -> None:
        self.api, self.pod, self.address = api, pod, address
        self.began = self.ready_changed = now()
        self.phase, self.ready, self.starts = "Pending", False, 0
        self.state: Object = {"waiting": {"reason": "ContainerCreating"}}
        self.last_state: Object = {}

    def started(self) -> None:
        self.phase = "Running"
        self.starts += 1
        self._enter({"running": {"startedAt": now()}})

    def ended(self, code: int, for_good: bool) -> None:
        if for_good:
            self.phase = "Failed" if code else "Succeeded"
        if self.ready:
            self.ready, self.ready_changed = False, now()
        self._enter({"terminated": {"exitCode": code, "reason": "Error" if code else "Completed", "finishedAt": now(),
                                    **self.state["running"]}})

    def backs_off(self, seconds: int) -> None:
        self._enter({"waiting": {"reason": "CrashLoopBackOff", "message": f"back-off {seconds}s restarting failed container"}})

    def probed(self, ready: bool) -> None:
        if ready != self.ready:
            self.ready, self.ready_changed = ready, now()
            self.write()

    def worker_lost(self) -> None:
        """The node controller changes only this condition. The container seems to run and to be ready as before."""
        self.ready = False
        self._patch({"conditions": [{"type": "Ready", "status": "False", "lastTransitionTime": now()}]})

    def _enter(self, state: Object) -> None:
        if "terminated" in self.state:
            self.last_state = self.state
        self.state = state
        self.write()

    def write(self) -> None:
        (container,) = self.pod["spec"]["containers"]
        readiness = {"status": str(self.ready), "lastTransitionTime": self.ready_changed,
                     "reason": None if self.ready else "ContainersNotReady"}
        self._patch({
            "phase": self.phase, "startTime": self.began, "hostIP": HERE,
            **({"podIP": self.address, "podIPs": [{"ip": self.address}]} if self.starts else {}),
            "conditions": [{"type": "Initialized", "status": "True", "lastTransitionTime": self.began},
                           {"type": "Ready", **readiness}, {"type": "ContainersReady", **readiness}],
            "containerStatuses": [{"name": container["name"], "image": container["image"], "imageID": "", "ready": self.ready,
                                   "started": "running" in self.state, "restartCount": max(0, self.starts - 1),
                                   "state": self.state, "lastState": self.last_state}]})

    def _patch(self, status: Object) -> None:
        with contextlib.suppress(FileNotFoundError):  # a pod that has ended for good is deleted at once
            self.api.send("PATCH", f"pods/{self.pod['metadata']['name']}/status", {"status": status})
