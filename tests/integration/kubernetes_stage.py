"""The base of the tests on Kubernetes: agents that the chart has installed, and the messages that they send."""
import contextlib
import json
import time
import unittest

from lab import ask, wait
from lab.agent import REPOSITORY, default_binary
from lab.kubernetes.container import Image
from lab.kubernetes.control_plane import ControlPlane
from lab.kubernetes.kubelet import Kubelet
from lab.kubernetes.manifests import manifest
from lab.network import HERE
from lab.place import Lab
from lab.postgresql import DRUIDWATCH_PASSWORD
from lab.webhook import Webhook
from stage import alerting, identity, troubles

CHART = REPOSITORY / "packaging" / "helm" / "druidwatch"
FORGOTTEN = 30  # seconds after which the agent forgets a deleted pod
GROUP_WAIT = 5  # seconds for which an alert waits for others
FOLLOWS = 15  # seconds in which a second message would come: longer holds end, and then comes the group's wait


def states(cluster):
    """The state of each node of a cluster, by its name."""
    return {node["node"]: node["state"] for tier in cluster["tiers"] for node in tier["nodes"]}


class AgentInPod:
    def __init__(self, pod, webhook):
        self.pod, self.webhook = pod, webhook
        self.release = pod.name.rpartition("-")[0]

    def get(self, path):
        return ask.get(f"{self.pod.url}/api/v1/{path}", timeout=10).json

    def metrics(self):
        return ask.get(f"{self.pod.url}/metrics", timeout=10).text

    def cluster(self):
        return self.get("clusters")["clusters"][0]

    def alerts(self):
        """Those that fire or are pending, by identity."""
        return {identity(alert): alert for alert in self.get("alerts")["alerts"] if alert["state"] != "resolved"}

    def events(self, kind):
        return self.get(f"history?kind={kind}")["events"]

    def messages(self, since):
        """For each message of this agent or its peer that tells of new alerts, their identities."""
        firing, messages = set(), []
        for request in list(self.webhook.received):
            if f"//{self.release}-" in request.json["externalURL"]:
                now = {identity({"alert": alert["labels"]["alertname"], **alert["labels"]})
                       for alert in request.json["alerts"] if alert["status"] == "firing"}
                has_news = any(alert["status"] == "resolved" for alert in request.json["alerts"]) or now - firing
                if request.at >= since and (new := now - firing if has_news else now):
                    messages.append(sorted(new))
                firing = now
        return messages

    def told(self, since):
        return sorted(name for message in self.messages(since) for name in message)


class OnKubernetes(unittest.TestCase):
    """A subclass starts its pods in `install_servers`. `watched` has the keys of the cluster in the agents' configuration."""

    watched, rbac = {}, {}
    services = set()  # the nodes that are no pods
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        lab = cls.enterClassContext(Lab(in_memory=True))
        cls.plane = ControlPlane(lab).start_api().start_controllers()
        binary = default_binary().resolve()
        cls.kubelet = cls.enterClassContext(Kubelet(cls.plane, {"druidwatch": Image([binary], [binary])}))
        cls.webhook = cls.enterClassContext(Webhook(lab, host=HERE))
        cls.plane.create(manifest("Secret", "lab", stringData={"password": DRUIDWATCH_PASSWORD, "webhook": cls.webhook.url}))
        cls.install_servers()
        cls.install("druidwatch", cls.watched)

    @classmethod
    def install(cls, release, watched, **values):
        told = {**alerting(), "webhooks": [{"url_file": "/secrets/webhook"}]}
        # Test after test changes the leader. The repair of one test may end a long failover, which would be told in the next one.
        told["overrides"] += [{"alert": "DruidHa" + name, "severity": "info"} for name in ("LeaderFlapping", "FailoverSlow")]
        values = {"config": {"clusters": [{"name": "lab", **watched}], "alerting": told}, "rbac": cls.rbac,
                  "secretMounts": [{"name": "lab", "secretName": "lab", "mountPath": "/secrets"}], "nodeSelector": {"pool": "watch"},
                  **values}
        cls.plane.helm("upgrade", "--install", release, CHART, "--values=-", text=json.dumps(values))

    @property
    def agents(self):
        return [AgentInPod(pod, self.webhook) for pod in self.kubelet.await_ready("druidwatch-", 2)]

    @contextlib.contextmanager
    def new_agent(self, watched=None, **values):
        """An agent without history and without a peer."""
        release = f"new{len(self.kubelet.known)}"
        self.install(release, watched or self.watched, replicas=1, persistence={"enabled": False}, **values)
        try:
            yield AgentInPod(*self.kubelet.await_ready(release, 1), self.webhook)
        finally:
            self.plane.helm("uninstall", release)

    def setUp(self):
        self.await_calm()
        self.began = time.monotonic()
        self.addCleanup(self.kubelet.mend)

    def explain(self, agent):
        alerts = [f"{alert['state']} {name}: {alert['description']} {alert['evidence']}" for name, alert in agent.alerts().items()]
        return "\n".join([f"{agent.pod.name}: {states(agent.cluster())}", *alerts, self.plane.kubectl("get", "pods", "--output=wide")])

    def until(self, agent, condition, seconds, what):
        try:
            return wait.until(condition, seconds, what, poll=0.5)
        except wait.NotInTime as late:
            raise AssertionError(f"{late}\n{self.explain(agent)}") from None

    def await_calm(self):
        """Waits until both agents know exactly the pods that there are, and find nothing wrong."""
        agents = self.agents
        self.kubelet.await_settled()
        nodes = {pod.node for pod in self.kubelet.pods() if "druidwatch" not in pod.name} | self.services
        for agent in agents:
            self.until(agent, lambda: set(states(agent.cluster())) == nodes and not troubles(agent.alerts().values()), 2 * FORGOTTEN,
                       "all is well")

    def masters(self):
        """The leading Coordinator, and the standby."""
        def leads(pod):
            return ask.says_ok(f"{pod.url}/druid/coordinator/v1/isLeader")
        pods = self.kubelet.pods("coordinator")
        leader = wait.for_server(lambda: next(filter(leads, pods), None), "a master leads")
        return leader, next(pod for pod in pods if pod is not leader)

    def assert_told_once(self, names, within):
        """Checks that both agents together tell exactly these alerts, and so does one that starts now. Returns the alerts of each."""
        with self.new_agent() as late:
            agents = [*self.agents, late]
            for agent in agents:
                self.until(agent, lambda: set(names) <= set(agent.told(self.began)) & set(agent.alerts()), within + GROUP_WAIT,
                           f"{names} is told")
            wait.let_pass(FOLLOWS)
            for agent in agents:
                print(f"{agent.pod.name} told {agent.messages(self.began)}")
                self.assertEqual(agent.told(self.began), sorted(names), self.explain(agent))
            return [agent.alerts() for agent in agents]

    @contextlib.contextmanager
    def nobody_is_told(self):
        """Checks that no message is sent and no node is called down, until the agents have forgotten the old pods."""
        before = [agent.events("alert_fired") for agent in self.agents]
        yield
        self.await_calm()
        for agent, old in zip(self.agents, before, strict=True):
            fired = [event for event in agent.events("alert_fired") if event not in old]
            self.assertEqual(agent.told(self.began), [], fired)
            self.assertEqual([event for event in fired if event["alert"].endswith("Down")], [])

    def update(self, *workloads):
        old = self.kubelet.pods(tuple(workload.partition("/")[2] for workload in workloads))
        self.plane.kubectl("rollout", "restart", *workloads)
        wait.for_server(lambda: not any(pod.is_alive() for pod in old), f"the pods of {workloads} are replaced")
        self.plane.await_rollout(*workloads)
