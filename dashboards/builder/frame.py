"""The parts that all dashboards share: variables, links and annotations."""
from typing import Any

from .promql import AGENTS, of_agents, of_cluster, over, per_second, worst_of_step

Json = dict[str, Any]

DATASOURCE = {"type": "prometheus", "uid": "${datasource}"}
AGENT_URL = "${agent_url:raw}"  # external_url of druidwatch_agent_info
CLUSTER_PAGE = AGENT_URL + "/#${druid_cluster:percentencode}"


def variables() -> list[Json]:
    source: Json = {"type": "datasource", "name": "datasource", "label": "Data Source",
                    "query": "prometheus", "refresh": 1, "hide": 0, "current": {}, "regex": ""}
    return [source,
            _query("druid_cluster", "Druid cluster",
                   "label_values(druid_ha_watch_complete, druid_cluster)"),
            _query("job", "Job", "label_values(druidwatch_build_info, job)", several=True),
            _query("instance", "Instance",
                   'label_values(druidwatch_build_info{job=~"$job"}, instance)', several=True),
            # Not label_values: that also lists agents that have stopped.
            _query("agent_url", "Agent", f"query_result(druidwatch_agent_info{{{AGENTS}}})",
                   regex='/external_url="([^"]+)"/', hidden=True)]


def _query(name: str, label: str, query: str, *, regex: str = "", several: bool = False,
           hidden: bool = False) -> Json:
    variable: Json = {
        "type": "query", "name": name, "label": label, "datasource": DATASOURCE,
        "definition": query, "query": {"query": query, "refId": "StandardVariableQuery"},
        "refresh": 2, "sort": 1, "hide": 2 if hidden else 0, "regex": regex,
        "multi": several, "includeAll": several, "current": {}}
    if several:
        variable |= {"allValue": ".+", "current": {"selected": True, "text": ["All"],
                                                   "value": ["$__all"]}}
    return variable


def links() -> list[Json]:
    others: Json = {"type": "dashboards", "title": "druidwatch", "tags": ["druidwatch"],
                    "asDropdown": False, "includeVars": True, "keepTime": True,
                    "targetBlank": False, "icon": "dashboard", "tooltip": "", "url": ""}
    return [others, _address("The agent's page", CLUSTER_PAGE),
            _address("Runbooks", AGENT_URL + "/runbooks/")]


def _address(title: str, url: str) -> Json:
    return {"type": "link", "title": title, "url": url, "targetBlank": True,
            "icon": "external link", "asDropdown": False, "includeVars": False, "keepTime": False,
            "tags": [], "tooltip": ""}


def _changed() -> str:
    """Two agents see one change at different times, which would give two marks. So only the agent that has run longest counts."""
    counter = of_cluster("druid_ha_changes_total")
    oldest = f"bottomk(1, {of_agents('process_start_time_seconds')} and on (job, instance) {counter})"
    return over("max", f"{per_second(counter)} and on (job, instance) {oldest}", "kind") + " > 0"


def annotations() -> list[Json]:
    changes = per_second(of_cluster("druid_ha_leader_changes_total"))
    critical = worst_of_step("max", of_cluster("druid_ha_alerts", severity="critical", state="firing"))
    return [_annotation("Leader changes", "blue", over("max", changes, "tier") + " > 0",
                        "{{tier}}: another node leads"),
            _annotation("Critical alerts", "red", over("max", critical, "severity") + " > 0",
                        "critical alerts fire"),
            _annotation("Changes", "yellow", _changed(), "changed: {{kind}}")]


def _annotation(name: str, color: str, expression: str, text: str) -> Json:
    return {"name": name, "enable": True, "hide": False, "iconColor": color,
            "datasource": DATASOURCE, "expr": expression, "step": "15s", "titleFormat": text,
            "textFormat": "", "tagKeys": "tier,severity,kind", "useValueForTime": False}
