"""What a person sees in a panel of the shipped dashboards. A real Prometheus evaluates its queries."""
import math
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dashboards"))

from reading import dashboards, panels, substituted, tile

WORDS = {True: "yes", False: "no", None: "unknown"}  # what the first panel must show, by `stands` of the agent's API


class Tiles:
    def __init__(self, prometheus):
        self.prometheus, self.documents = prometheus, dashboards()

    def all(self, dashboard, title, job, cluster):
        """The text and the color for each legend, after a person has chosen this job and this cluster."""
        (panel,) = [panel for panel in panels(self.documents[dashboard]) if panel["title"] == title]
        found = {}
        for target in panel["targets"]:
            question = substituted(target["expr"], job=job, druid_cluster=cluster, __range="1h", __interval="5s", __rate_interval="10s")
            for labels, value in self.prometheus.query(question):
                name = " ".join(labels[label] for label in ("tier", "instance", "druid_cluster", "supervisor") if label in labels)
                found[name] = tile(panel, None if math.isnan(value) else value)
        return found or {"": tile(panel)}

    def one(self, dashboard, title, job, cluster):
        (only,) = self.all(dashboard, title, job, cluster).values()
        return only
