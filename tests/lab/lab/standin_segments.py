"""A stand-in for Druid whose Historicals have segments."""
import json
from typing import Any

from .data import API
from .standin_druid import StandInDruid

READINESS = "/druid/historical/v1/readiness"
SEGMENT = "events_2024-01-01T00:00:00.000Z_2024-01-02T00:00:00.000Z_2024-01-02T03:04:05.678Z_{}"


def list_path(node: str) -> str:
    return f"{API}servers/{node}/segments"


class StandInSegments:
    """Starts two masters, two Brokers and the Historicals. Each Historical has `copies` segments of one byte. It shares half of them
    with the Historical before it, and half with the next one."""

    def __init__(self, lab: Any, historicals: int, copies: int) -> None:
        self.druid = druid = StandInDruid(lab, masters=2, brokers=2).start()
        # A stand-in for a Router that tells this readiness is enough for a Historical.
        self.historicals = StandInDruid(lab, "historicals", masters=0, routers=historicals, leader=druid.leader).start().await_ready()
        self.nodes = [url.removeprefix("http://") for url in self.historicals.urls]
        druid.await_ready()
        for processes in (druid, self.historicals):
            processes.know(holders=self.nodes)
        self._of_leader: dict[str, str] = {}  # its answers, by path
        half = copies // 2
        for number, node in enumerate(self.nodes):
            self.historicals.say(f"http://{node}", READINESS)
            ids = [SEGMENT.format((number * half + copy) % (historicals * half)) for copy in range(copies)]
            self._of_leader[list_path(node)] = json.dumps(ids)
        server = {"type": "historical", "tier": "_default_tier", "priority": 0, "currSize": copies, "maxSize": 2 * copies}
        self._of_leader[API + "servers"] = json.dumps([{"host": node, **server} for node in self.nodes])
        self.tell_segments(druid.leader)
        for broker in druid.brokers:
            self.let_know(broker, dict.fromkeys(self.nodes, copies))

    def tell_segments(self, master: str) -> None:
        """Makes this master list the segments. A master needs that when it takes the lead."""
        for path, body in self._of_leader.items():
            self.druid.say(master, path, body=body)

    def let_know(self, broker: str, copies: dict[str, int]) -> None:
        """Sets how many segments of each Historical this Broker knows."""
        rows = [{"server": node, "server_type": "historical", "curr_size": count} for node, count in copies.items()]
        self.druid.say(broker, "sys.servers", body=json.dumps(rows))

    def druidwatch_config(self) -> str:
        druid = {"coordinators": self.druid.masters, "brokers": self.druid.brokers, "historicals": self.historicals.urls}
        return json.dumps({"clusters": [{"name": "lab", "druid": {"discovery": "static", **druid}}]})
