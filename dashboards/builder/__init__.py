"""The Grafana dashboards of druidwatch as code: `PYTHONPATH=dashboards python3 -m builder` writes
dashboards/json. Each panel must have a title, a unit and a description, and each query must select
the agents and the cluster."""
from .agent import AGENT
from .classic import classic
from .ingestion import INGESTION
from .metadata import METADATA
from .overview import OVERVIEW
from .tiers import TIERS
from .zookeeper import ZOOKEEPER

DASHBOARDS = (OVERVIEW, ZOOKEEPER, METADATA, TIERS, INGESTION, AGENT)

__all__ = ["DASHBOARDS", "classic"]
