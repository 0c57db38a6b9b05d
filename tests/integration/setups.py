"""Healthy Druid clusters as people set them up. Real processes run most of them; stand-ins imitate the ones that can't run here."""
import functools

from lab import questions
from lab.druid import Broker, Coordinator, Historical, Master, Overlord, Router
from lab.druid_gateway import Gateway, Published
from lab.druid_hosts import Hosts
from lab.haproxy import Balancer
from lab.misbehaviour import DUTIES, LOAD_QUEUE, LOAD_STATUS, WORKERS
from lab.place import in_parallel
from lab.questions import QUESTIONS
from lab.standin_answers import API
from lab.standin_druid import StandInDruid
from stage import ask, wait

SELECT_ONE = QUESTIONS["broker"][1]
WARM_UP = 50  # times that each question is asked first


class Shipped:
    """A cluster with Druid's default for every property that the lab need not set. The Overlords run tasks themselves. There are two
    tiers of Brokers, and the second one has SQL switched off."""

    def __init__(self, lab, shared):
        names = [*(f"{kind}{number}" for kind in ("coordinator", "overlord", "broker") for number in (1, 2)), "cold1", "cold2", "router1",
                 "historical1"]
        self.hosts = Hosts(lab, names)
        make = functools.partial(self._make, lab, shared)
        local, cold = {"druid.indexer.runner.type": "local"}, {"druid.service": "druid/cold", "druid.sql.enable": "false"}
        self.coordinators = [make(Coordinator, f"coordinator{number}") for number in (1, 2)]
        self.overlords = [make(Overlord, f"overlord{number}", local) for number in (1, 2)]
        self.hot, self.cold = ([make(Broker, f"{name}{number}", properties) for number in (1, 2)]
                               for name, properties in (("broker", {}), ("cold", cold)))
        self.brokers = self.hot + self.cold
        # Twenty clusters send their first query at once. On two cores, the Router then needs more than its usual time to connect.
        self.routers = [make(Router, "router1", {"druid.router.http.clientConnectTimeout": 10_000})]
        self.druids = [*self.coordinators, *self.overlords, *self.brokers, *self.routers, make(Historical, "historical1")]
        self.balancers = [Balancer(lab, self.hot, "balancer-hot"), Balancer(lab, self.cold, "balancer-cold"),
                          Balancer(lab, self.routers, "balancer-routers", check="/status/health")]
        for balancer in self.balancers:
            balancer.failed_checks = 60  # no server fails here: on a busy machine they only answer late
        self.gateway, self.published = Gateway(lab, self.druids), Published(lab, self.druids)
        # As a Service of Kubernetes: each connection may lead to another Coordinator.
        self.service = Balancer(lab, self.coordinators, "service", check=None)

    def _make(self, lab, shared, kind, name, properties=None):
        return kind(lab, name, shared, properties, hosts=self.hosts)

    def warm_up(self):
        """Asks the agent's questions many times. A JVM that has just started needs seconds for its first answers, and the agent asks
        for many clusters at once."""
        asked = [*((broker, question) for broker in self.brokers for question in QUESTIONS["broker"]), (self.routers[0], SELECT_ONE)]
        in_parallel([functools.partial(questions.ask, process, question, WARM_UP) for process, question in asked])

    def section(self, url_of):
        """The section `druid` of a cluster. `url_of` returns the URL of a process as this cluster writes it."""
        return {"coordinators": [url_of(one) for one in self.coordinators], "overlords": [url_of(one) for one in self.overlords],
                "brokers": [url_of(one) for one in self.brokers], "routers": [url_of(one) for one in self.routers],
                "load_balancers": [balancer.url for balancer in self.balancers]}


class Paused:
    """Masters with both roles, as in Druid's example configuration. Their coordination is paused, the Coordinator's latch has its own
    path, and some values are references such as ${env:NAME}."""

    base_path = "/paused"

    def __init__(self, lab, shared):
        database = shared["druid.metadata.storage.connector.connectURI"]
        properties = {
            "druid.zk.paths.base": self.base_path, "druid.zk.paths.coordinatorPath": f"{self.base_path}/elections",
            "druid.metadata.storage.tables.base": "paused",
            "druid.coordinator.startDelay": "PT10S", "druid.coordinator.period": "PT5S",
            "druid.host": "${sys:lab.host}", "druid.zk.service.sessionTimeoutMs": "${env:LAB_SESSION}",
            "druid.metadata.storage.connector.connectURI": "${env:LAB_DATABASE}",
        }
        self.masters = [Master(lab, f"master{number}", shared, properties) for number in (1, 2)]
        for master in self.masters:
            master.options.append("-Dlab.host=127.0.0.1")
            master.variables.update(LAB_SESSION="30000", LAB_DATABASE=database)
        self.druids = self.masters

    def leader(self):
        return wait.for_server(lambda: [master for master in self.masters if master.leads()], "a master leads")[0]

    def pause(self):
        """Pauses the coordination after the first run of duties. From then on, the end of the last run does not change."""
        def has_run():
            groups = ask.get(self.leader().url + DUTIES).json["dutyGroups"]
            return any(group["lastRunEnd"] for group in groups)
        wait.for_server(has_run, "duties have run")
        answer = ask.post(self.leader().url + API["coordinator"] + "/config", {"pauseCoordination": True})
        assert answer.status == 200, answer.text


class Large(StandInDruid):
    """A Coordinator with millions of segments. DruidCoordinator.getDatasourceToLoadStatus reads all of them for each answer. A run of
    its duties takes longer than three periods."""

    def __init__(self, lab):
        super().__init__(lab, "large", masters=2, brokers=2)

    def grow(self):
        self.know(run_seconds=25)
        self.slow_down(self.masters[0], LOAD_STATUS, 5)


class Kubernetes(StandInDruid):
    """Druid without ZooKeeper, as in Kubernetes."""

    lease_seconds = 60  # K8sDiscoveryConfig.java: leaseDuration

    def __init__(self, lab):
        super().__init__(lab, "kubernetes", masters=2, brokers=2, properties={
            "druid.discovery.type": "k8s", "druid.zk.service.enabled": "false", "druid.indexer.runner.type": "k8s"})

    def replace_leader(self):
        """Restarts the leader's pod. With DefaultK8sLeaderElectorFactory.java, the leader is the process that wrote its name into the
        lock last. So until its lease has ended, all masters name the old leader, although K8sDruidLeaderSelector.isLeader is false
        everywhere."""
        old = self.masters[0]
        for api in API.values():
            self.say(old, f"{api}/isLeader", 404, body='{"leader":false}')
        wait.let_pass(2)  # so that the agent knows this before it asks its other questions
        for path in (LOAD_STATUS, LOAD_QUEUE, WORKERS):
            self.say(old, path, 307, location=old + path)

    def elect(self):
        self.leader = self.masters[1]
        self.relent()
