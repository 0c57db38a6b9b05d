"""Healthy clusters as people run them. From the start of the agent on, no alert may be pending or firing.

Most set-ups run real Druid, with Druid's own delays and periods. The configuration names the processes in every way that people write
them. Stand-ins imitate what real Druid can't do here.

The full test (`DRUIDWATCH_EXTENDED=1`) watches for ten minutes, because the first run of duties comes five minutes after an election.
The short test only shows whether the agent takes each process for the right one, and asks it the right questions.
"""
import time
import unittest

from lab import druid_hosts
from lab.agent import password_file
from lab.artifacts import druid_classpath
from lab.druid import needed_properties
from lab.druid_hosts import DOMAIN
from lab.place import in_parallel
from lab.replication import Replication
from lab.zookeeper import Ensemble
from setups import Kubernetes, Large, Paused, Shipped
from stage import WHOLE, Agent, Lab, Unavailable, identity, wait, yaml

WATCHED_SECONDS = 600 if WHOLE else 20
# Most clusters of the configuration are the same Druid, on two cores. So each of them asks more rarely than usual, and waits longer for
# an answer: at the agent's start, all of them ask at once.
POLL_TIMEOUT = "10s"
READY_SECONDS = 30  # every question is answered once
POLL = {"master": "5s", "broker": "5s", "balancer": "10s", "router": "5s", "master_slow": "30s", "router_slow": "60s",
        "broker_query": "60s", "broker_view": "2m", "duties": "1m"}


def is_true(alert):
    """Whether the alert is right. Each of the lab's balancers has only one address. The address of a Service is no process of its own.
    The stand-in for Kubernetes needs a minute to elect a leader. And one agent asks the same ensemble for all clusters: at its start,
    requests wait there for a moment. A pause of coordination warns only after two hours."""
    if (alert["alert"], alert["state"]) == ("DruidHaCoordinationPaused", "pending"):
        return alert["druid_cluster"].startswith("paused")
    if (alert["alert"], alert["druid_cluster"]) == ("DruidHaVerdictUnknown", "paused"):  # it has only masters
        return "No Broker is watched" in alert["description"]
    if (alert["alert"], alert["state"]) == ("DruidHaRequestsBacklogged", "pending"):
        return True
    if alert["druid_cluster"].startswith("service") and alert["alert"] == "DruidHaAddressOfOthers":
        return True
    if alert["druid_cluster"] == "kubernetes":
        return (alert["alert"], alert["state"]) in (("DruidHaNoLeader", "pending"), ("DruidHaFailedOver", "firing"))
    return alert["alert"] in ("DruidHaSinglePoint", "DruidHaWatchdog")


class HealthySetups(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if not druid_hosts.possible():
            raise unittest.SkipTest("this machine lets nobody make a mount namespace")
        try:
            druid_classpath()
        except Unavailable as reason:
            raise unittest.SkipTest(f"real Druid can't be had: {reason}") from reason
        cls.lab = Lab()
        cls.addClassCleanup(cls.lab.__exit__)
        cls.make_servers(cls.lab)
        in_parallel([server.start for server in (cls.ensemble, cls.replication)])
        in_parallel([cls.ensemble.await_ready, cls.replication.await_streaming])
        in_parallel([server.start for server in cls.lab.servers])
        in_parallel([server.await_ready for server in cls.lab.servers])
        for balancer in cls.shipped.balancers:
            balancer.await_rotation()
        cls.shipped.warm_up()
        cls.paused.pause()
        cls.large.announce(cls.ensemble.await_leader(), "/large").grow()
        cls.agent = Agent(cls.lab, cls.configuration(), viewpoint=cls.shipped.hosts).start().await_ready(READY_SECONDS)

    @classmethod
    def make_servers(cls, lab):
        cls.ensemble, cls.replication = Ensemble(lab), Replication(lab)
        shared = needed_properties(lab.folder("storage"), cls.ensemble.connect_string, f"127.0.0.1:{cls.replication.first.port}")
        cls.shipped, cls.paused = Shipped(lab, shared), Paused(lab, shared)
        cls.large, cls.kubernetes = Large(lab), Kubernetes(lab)

    @classmethod
    def configuration(cls):
        druid = cls.shipped

        def zookeeper(base_path="/druid"):
            return {"ensemble": [member.address for member in cls.ensemble.members], "base_path": base_path}

        written = {
            "short-names": lambda one: f"http://{one.name}:{one.port}",
            "capitals-and-a-dot": lambda one: f"http://{one.name.upper()}.{DOMAIN}.:{one.port}",
            "localhost": lambda one: f"http://localhost:{one.port}",
            "address": lambda one: f"http://127.0.0.1:{one.port}",
            "gateway": druid.gateway.url_of,
            "published": druid.published.url_of,
        }
        clusters = {"found": {"zookeeper": zookeeper(), "druid": {}}}
        for name, url_of in written.items():
            clusters[name] = {"druid": druid.section(url_of)}
            clusters[f"{name}-and-zookeeper"] = {"zookeeper": zookeeper(), "druid": druid.section(url_of)}
        short = written["short-names"]
        clusters["listed"] = {"druid": {"discovery": "coordinator", "coordinators": [short(one) for one in druid.coordinators]}}
        clusters["service-listed"] = {"druid": {"discovery": "coordinator", "coordinators": [druid.service.url]}}
        clusters["service-and-zookeeper"] = {"zookeeper": zookeeper(), "druid": {"coordinators": [druid.service.url]}}
        clusters["dns"] = {"druid": {"discovery": "dns", **druid.section(short)}}
        clusters["paused"] = {"zookeeper": zookeeper(cls.paused.base_path), "druid": {}}
        clusters["paused-and-listed"] = {"druid": {"coordinators": [master.url for master in cls.paused.masters]}}
        clusters["large"] = {"zookeeper": zookeeper("/large"), "druid": {}}
        clusters["kubernetes"] = {"druid": {"discovery": "coordinator", "coordinators": cls.kubernetes.masters}}
        words = "dbname=druid user=druidwatch"
        store = {"kind": "postgresql", "password_file": str(password_file(cls.lab.root)), "druid_user": "druid",
                 "nodes": [f"host=127.0.0.1 port={node.port} {words}" for node in cls.replication.nodes]}
        for name in ("address-and-zookeeper", "paused"):
            clusters[name]["metadata_store"] = store
        return yaml.dump({"global": {"poll_timeout": POLL_TIMEOUT, "poll": POLL},
                          "clusters": [{"name": name, **sections} for name, sections in clusters.items()]})

    def watch(self, seconds):
        """Collects every alert that is not right, for `seconds` seconds."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for alert in self.agent.alerts():
                key = f"{alert['druid_cluster']} {identity(alert)} {alert['state']}"
                if alert["state"] in ("pending", "firing") and not is_true(alert) and key not in self.seen:
                    self.seen[key] = [alert["description"], *(f"{word['who']}: {word['said']}" for word in alert["evidence"])]
                    print(f"{time.monotonic() - self.began:.0f} s: {key}: {' | '.join(self.seen[key])}", flush=True)
            wait.let_pass(0.5)

    def test_no_alert_is_pending_or_firing(self):
        self.seen, self.began = {}, time.monotonic()
        if WHOLE:
            self.kubernetes.replace_leader()
            self.watch(self.kubernetes.lease_seconds)
            self.kubernetes.elect()
        self.watch(WATCHED_SECONDS)
        self.assertEqual(self.seen, {})


if __name__ == "__main__":
    unittest.main()
