"""Runs Alertmanager and Prometheus with the files of alerts/, filled in for the servers of a test."""
import math
import re
import subprocess

from lab.agent import REPOSITORY
from lab.alertmanager import Alertmanager
from lab.prometheus import Prometheus

ALERTS = REPOSITORY / "alerts"


def alertmanager(lab, webhook):
    """An Alertmanager with the shipped configuration."""
    return Alertmanager(lab, configuration=receivers((ALERTS / "alertmanager.yml").read_text(), webhook))


def receivers(text, webhook):
    """This configuration with a path of the webhook as each receiver: /critical, /warning and so on."""
    filled_in, count = re.subn(r"(- name: (\w+)\n    webhook_configs:\n      - url: )\S+", rf"\g<1>{webhook.url}\g<2>", text)
    assert count == 4, count
    return filled_in.replace("templates: [druidwatch.tmpl]", f"templates: [{ALERTS}/druidwatch.tmpl]")


def longest(option, text):
    """The longest of these times in seconds: group_wait is the pause before the first notification of a group, group_interval the pause
    before each further one."""
    return max(60 * int(minutes or 0) + int(seconds or 0) for minutes, seconds in re.findall(rf"{option}: (?:(\d+)m)?(?:(\d+)s)?", text))


def printed(agent, kind):
    """What `druidwatch rules` prints for the agent's configuration: the rules for Prometheus, or the configuration for Alertmanager."""
    agent.prepare()
    return subprocess.run([agent.binary, "rules", f"--rules.format={kind}", f"--config.file={agent.config_file}"], check=True,
                          capture_output=True, text=True).stdout


def prometheus(lab, agent, manager):
    """A Prometheus with the shipped configuration, which scrapes and evaluates each second. Its rules are those that the agent's
    program prints for the agent's configuration."""
    text = (ALERTS / "prometheus.yml").read_text()
    for shipped, here in (("15s", "1s"), ("watch1:19105, watch2:19105", f'"127.0.0.1:{agent.port}"'),
                          ("http://watch1:19105", agent.url), ("am1:9093, am2:9093", f'"127.0.0.1:{manager.port}"')):
        assert shipped in text, shipped
        text = text.replace(shipped, here)
    return Prometheus(lab, configuration=text, rules={"druidwatch.rules.yml": printed(agent, "prometheus")})


def notified(webhook, receiver, since=0, before=math.inf):
    """Every notification to the receiver in this time, as {(tier, alert without DruidHa): status}. If it has the same alert about
    several nodes, the status is "firing" while one of them fires."""
    return [{(alert["labels"]["tier"], alert["labels"]["alertname"].removeprefix("DruidHa")): alert["status"]
             for alert in sorted(request.json["alerts"], key=lambda alert: alert["status"] == "firing")}
            for request in list(webhook.received) if request.path == f"/{receiver}" and since <= request.at < before]
