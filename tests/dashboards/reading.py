"""Dashboards as Grafana would read them: panels, their queries, and what a query becomes when it is sent."""
import json
import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "dashboards" / "json"


@dataclass(frozen=True)
class Question:
    """One query of a panel, or of an annotation."""

    dashboard: str
    panel: str
    name: str  # A, B, ...
    expression: str
    instant: bool
    place: int = 0  # of the panel in its dashboard

    def __str__(self):
        return f"{self.dashboard}: {self.panel} ({self.name})"


def dashboards():
    return {path.stem: json.loads(path.read_text()) for path in sorted(FOLDER.glob("*.json"))}


def panels(dashboard):
    """All but the headings, those of closed sections included."""
    for panel in dashboard["panels"]:
        if panel["type"] == "row":
            yield from panel["panels"]
        else:
            yield panel


def questions(name, dashboard):
    for place, panel in enumerate(panels(dashboard)):
        for target in panel["targets"]:
            yield Question(name, panel["title"], target["refId"], target["expr"], target["instant"], place)
    for annotation in dashboard["annotations"]["list"]:
        yield Question(name, f"annotation {annotation['name']}", "A", annotation["expr"], False, -1)


def tile(panel, value=None):
    """(text, color) of a stat panel with this value, by the rules of Grafana; without a value if there is no series."""
    defaults = panel["fieldConfig"]["defaults"]
    for mapping in defaults["mappings"]:
        options = mapping["options"]
        if value is None:
            found = options["result"] if mapping["type"] == "special" else None
        elif mapping["type"] == "range":
            found = options["result"] if value <= options["to"] else None
        else:
            found = options.get(f"{value:g}")
        if found:
            return found["text"], found["color"]
    steps = [step for step in defaults["thresholds"]["steps"] if step["value"] is None or (value is not None and value >= step["value"])]
    return defaults["noValue"] if value is None else f"{value:g}", steps[-1]["color"]


def substituted(expression, **variables):
    """`variables` as a person chose them; job and instance are All, if they are not among them."""
    values = {"job": ".+", "instance": ".+", "__interval": "15s", **variables}
    if shown := values.get("__range"):
        values["__range_s"] = int(shown[:-1]) * {"s": 1, "m": 60, "h": 3600}[shown[-1]]
    return re.sub(r"\$([a-z_]\w*)", lambda found: str(values[found[1]]), expression)
