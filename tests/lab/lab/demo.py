"""Shows druidwatch with a real cluster that you can break; `scripts/demo` calls this.

    (nothing)      starts a Druid cluster, Alertmanager and druidwatch
    break FAULT    causes a fault, and shows the alerts as they fire
    heal           repairs everything, and shows the alerts as they resolve
    status         shows the alerts that druidwatch and Alertmanager have now
    maintenance …  runs `druidwatch maintenance …` in the agent's network namespace
    faults         lists the faults
    down           ends all servers
"""
import argparse
import os
import sys
import threading
import time
from datetime import datetime
from pathlib import Path

from . import druid_hosts, viewpoint
from .__main__ import clear, faults, opened
from .agent import REPOSITORY
from .alertmanager import Alertmanager
from .artifacts import Unavailable
from .cluster import DruidCluster
from .data import ROWS
from .faults import FAULTS, NotPossible
from .host_names import HostNames
from .place import STATE, Lab
from .ports import DRUIDWATCH, is_free
from .receivers import without_webhooks
from .report import alertmanager_line, coloured, details, headline, table
from .wait import NotInTime, for_server

FOLLOW_SECONDS = 360  # the alert about a stuck task takes longest
STREAM = "clicks"
DRUID = {"data_sources": [{"name": STREAM, "max_lag": "90s"}],
         "queries": [{"name": "double-is-complete", "sql": f'SELECT COUNT(*) = {ROWS} FROM "double"', "expect": True, "interval": "15s"}]}
STREAM_EVERY = 20  # seconds between two lines about its rows


def folder():
    return Path(os.environ.get("DRUIDWATCH_DEMO") or "/tmp/druidwatch-demo")


def routing():
    """The routes and inhibitions that druidwatch ships, with receivers that notify nobody."""
    return without_webhooks((REPOSITORY / "alerts" / "alertmanager.yml").read_text())


def up():
    if (folder() / STATE).exists() and Lab(folder(), lasting=True).processes():
        print("a cluster runs here already, only druidwatch is started anew")
        watch(opened(folder()))
        return
    try:
        watch(start_cluster())
    except BaseException:  # also Ctrl-C: servers that nobody knows of would keep their memory and their ports
        if (folder() / STATE).exists():
            Lab(folder(), lasting=True).end()
            print(f"The demo did not start, so its servers were stopped. Their logs are {folder()}/*/log.\n"
                  "If the machine is busy or short of memory, stop the other work. Then start the demo again.", file=sys.stderr)
        raise


def watch(cluster):
    names = HostNames(cluster)
    with cluster.lab.alone():
        alertmanager = Alertmanager(cluster.lab, configuration=routing()).start().await_ready().reload(routing())  # it may run already
        agent = names.agent({"druid": DRUID, "objective": 99.9}, (alertmanager.url,), storage={"path": str(cluster.lab.folder("history"))})
        agent.restart().await_ready()
        cluster.lab.remember()
    me = os.environ.get("DRUIDWATCH_DEMO_COMMAND", "scripts/demo")
    print(f"""
  status page    {agent.url}/
  metrics        {agent.url}/metrics
  Alertmanager   {alertmanager.url}/
  Router         {cluster.routers[0].url}, for `druidwatch check` and `druidwatch discover`
  configuration  {agent.config_file}
  recording      {cluster.lab.folder("history")}/recording, for `druidwatch replay`

next:  {me} break leader     kill the leading master and watch what happens
       {me} break historical lose a part of the data
       {me} break stream     freeze Kafka, and see the rows stop
       {me} break stream-slow let the stream fall behind
       {me} heal             put it back
       {me} maintenance {names.node(cluster.brokers[0].port)} --for=10m    a maintenance window for a Broker
       {me} faults           what else can be broken
       {me} status           the alerts, with evidence and cause
       {me} down             end it all""")


def start_cluster():
    clear(folder())
    began = time.monotonic()
    print("starting ZooKeeper x3, PostgreSQL x2, Druid (2 masters, 2 Brokers, Router, 3 Historicals, Indexer), Kafka, HAProxy: 2 minutes")
    cluster = DruidCluster(folder(), lasting=True, name="demo", data=True, topics=[STREAM], watched_through_paths=viewpoint.possible(),
                           host_names=druid_hosts.possible(), agent_port=DRUIDWATCH if is_free(DRUIDWATCH) else None)
    with cluster.lab.alone():
        cluster.start().await_ready()
        print("ingesting `single` with one replica of each segment, `double` with two, and the stream `clicks`")
        cluster.ingestion.read(STREAM)
        cluster.data.load()
        cluster.ingestion.await_rows(STREAM)
    print(f"the cluster is up after {time.monotonic() - began:.0f} s")
    return cluster


def servers():
    cluster = opened(folder())
    alertmanager = Alertmanager(cluster.lab, configuration=routing())
    return cluster, cluster.agent(None), alertmanager


def key(alert):
    return alert["alert"], alert.get("tier"), alert.get("node")


def supervisor(agent):
    return next((one for one in agent.clusters()[0]["supervisors"] if one["id"] == STREAM), {"state": "not found", "proved_at": None})


def stream_line(ingestion, agent):
    rows, known = ingestion.rows(STREAM), supervisor(agent)
    says = known["state"].replace("_", " ")
    if known["proved_at"]:
        says += f", last progress {time.time() - datetime.fromisoformat(known['proved_at']).timestamp():.0f} s ago"
    return f"{'a query fails' if rows is None else f'a query counts {rows} rows'} of `{STREAM}`; druidwatch says: {says}"


class Watch:
    """Prints the changes of the agent's alerts. With `data` or `ingestion`, also prints what a query counts."""

    def __init__(self, agent, data=None, ingestion=None):
        self.agent, self.data, self.ingestion, self.rows = agent, data, ingestion, -1
        self.began = self.next_count = time.monotonic()
        self.before = {key(alert): alert["state"] for alert in agent.alerts()}

    def step(self):
        if self.data and (rows := self.data.rows()) != self.rows:
            self.rows = rows
            self.say("a query fails or hangs" if rows is None else f"a query counts {rows} of {ROWS} rows, without an error")
        if self.ingestion and time.monotonic() >= self.next_count:
            self.next_count += STREAM_EVERY
            self.say(stream_line(self.ingestion, self.agent))
        for alert in self.agent.alerts():
            name, state = key(alert), alert["state"]
            if self.before.get(name) != state:
                self.before[name] = state
                self.say(headline(alert))
                if state == "firing" and (text := details(alert)):
                    print(text, flush=True)

    def until(self, done, seconds):
        """Prints changes until `done` is true; then returns True. Returns False after `seconds` seconds."""
        deadline = time.monotonic() + seconds
        while True:
            try:
                self.step()
                if done():
                    return True
            except OSError:  # some faults keep the agent from answering for a moment
                must_watch(self.agent)
            if time.monotonic() >= deadline:
                return False
            time.sleep(0.2)

    def during(self, work):
        """Runs `work`, prints changes in the meantime, and returns the result of `work`."""
        results, troubles = [], []

        def run():
            try:
                results.append(work())
            except Exception as trouble:
                troubles.append(trouble)

        thread = threading.Thread(target=run)
        thread.start()
        self.until(lambda: not thread.is_alive(), float("inf"))
        for trouble in troubles:
            raise trouble
        return results[0]

    def say(self, text):
        print(f"{time.monotonic() - self.began:+6.1f} s  {text}", flush=True)


def break_(fault_name):
    if fault_name not in FAULTS:
        raise ValueError(f"there is no fault {fault_name}; these there are: {', '.join(FAULTS)}")
    fault = FAULTS[fault_name]
    cluster, agent, alertmanager = servers()
    must_watch(agent)
    print(fault.sentence)
    if "ingestion" in fault.tiers and not supervisor(agent)["proved_at"]:
        print("first, Druid must report its offsets: up to a minute", flush=True)
        for_server(lambda: supervisor(agent)["proved_at"], "druidwatch sees that the stream is read", poll=1)
    watch = Watch(agent, cluster.data if "historical" in fault.tiers else None,
                  cluster.ingestion if "ingestion" in fault.tiers else None)
    with cluster.lab.alone():
        cluster.lab.remember(broken=[*cluster.lab.remembered().get("broken", []), fault_name])
        watch.say("broken: " + ", ".join(watch.during(lambda: fault(cluster))))
    tiers = " or ".join(fault.tiers)

    def known():
        return any(agent.alerts(alert=fault.alert, tier=tier, state="firing") for tier in fault.tiers)

    def passed_on():
        return any(alertmanager.alerts(alertname=fault.alert, tier=tier) for tier in fault.tiers)

    if not watch.until(known, FOLLOW_SECONDS):
        raise NotInTime(f"{fault.alert} ({tiers}) did not fire within {FOLLOW_SECONDS} s; `status` shows what is known")
    if not watch.until(passed_on, 10):
        raise NotInTime(f"{fault.alert} ({tiers}) did not reach Alertmanager at {alertmanager.url}")
    watch.say("Alertmanager holds:")
    show_alertmanager(alertmanager)


def heal():
    cluster, agent, _ = servers()

    def repair():
        with cluster.lab.alone():
            cluster.repair()
            cluster.lab.remember(broken=[])
        return True

    if not agent.running:
        repair()
        print("the cluster is whole again")
        return
    watch = Watch(agent, ingestion=cluster.ingestion if "stream" in cluster.lab.remembered().get("broken", []) else None)
    watch.during(repair)
    watch.say("the cluster is whole again")
    if not watch.until(lambda: not [alert for alert in agent.alerts(state="firing")
                                    if alert["severity"] in ("critical", "warning") and "over_since" not in alert], FOLLOW_SECONDS):
        print("what still fires needs longer to be sure, see `status`")
    if watch.ingestion:
        watch.say(stream_line(watch.ingestion, agent))
    print(f"for the incidents and the availability: {agent.binary} report --url={agent.url} --from=1h")


def must_watch(agent):
    if not agent.running:
        raise RuntimeError(f"druidwatch does not run; the end of its log {agent.log}:\n{agent.log_tail()}")


def show_alertmanager(alertmanager):
    held = [alert for alert in alertmanager.alerts() if alert["labels"].get("alertname") != "DruidHaWatchdog"]
    print("\n".join(map(alertmanager_line, held)) or coloured("  no alert", "quiet"))


def status():
    cluster, agent, alertmanager = servers()
    broken = cluster.lab.remembered().get("broken")
    print(f"broken by hand: {', '.join(broken) if broken else 'nothing'}")
    must_watch(agent)
    if cluster.ingestion:
        print(stream_line(cluster.ingestion, agent))
    print(f"\ndruidwatch at {agent.url}/ says:")
    print(table(agent.alerts()))
    print(f"\nAlertmanager at {alertmanager.url}/ holds:")
    show_alertmanager(alertmanager)


def maintenance(arguments):
    """The agent has its own network namespace, as in a container. Only there does the command reach the agent's Unix socket."""
    _, agent, _ = servers()
    must_watch(agent)
    command = [str(agent.binary), "maintenance", f"--url={agent.url}", *arguments]
    command = agent.viewpoint.inside(command) if agent.viewpoint else command
    os.execvp(command[0], command)


def down():
    if (folder() / STATE).exists():
        Lab(folder(), lasting=True).end()
        print("everything has ended")
    else:
        print("nothing runs")


def main():
    parser = argparse.ArgumentParser(prog="demo", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("verb", nargs="?", default="up", choices=["up", "break", "heal", "status", "maintenance", "faults", "down"])
    parser.add_argument("fault", nargs="?", help="for break")
    options = parser.parse_args(sys.argv[1:2] if sys.argv[1:2] == ["maintenance"] else None)
    if options.verb == "break" and not options.fault:
        parser.error(f"break what? {', '.join(FAULTS)}")
    try:
        {"up": up, "break": lambda: break_(options.fault), "heal": heal, "status": status, "faults": lambda: faults(None),
         "maintenance": lambda: maintenance(sys.argv[2:]), "down": down}[options.verb]()
    except KeyboardInterrupt:
        sys.exit(130)
    except (ValueError, NotPossible, NotInTime, Unavailable, OSError, RuntimeError) as trouble:
        sys.exit(f"demo: {trouble}")


if __name__ == "__main__":
    main()
