"""druidwatch on a real control plane of Kubernetes. tests/lab/README.md says which parts are stand-ins."""
import json
import unittest

from kubernetes_stage import CHART, FOLLOWS, OnKubernetes, states
from lab import artifacts, ask, usage, wait
from lab.agent import Agent
from lab.kubernetes import control_plane, manifests, real_druid, standin_druid
from lab.kubernetes.database import Database
from lab.network import HERE
from lab.place import Lab, in_parallel
from lab.standin_druid import TOLD
from measured import Metrics
from stage import TIMEOUT

FOUND = {"discovery": "kubernetes"}
STORE = {"kind": "postgresql", "password_file": "/secrets/password"}
ROLES = ("coordinator", "overlord")
DOWN = 10 + 2 + TIMEOUT  # seconds: the hold of NodeDown, a poll and its timeout
TIER_DOWN = DOWN + 5  # NoRedundancy and NoneServing have a longer hold
NOT_READY = 15  # seconds until three probes of a silent pod have failed
WATCH = 50  # seconds after which the agent begins a new watch
RELOAD = SLOW_POLL = 10  # seconds


def setUpModule():
    artifacts.druid_classpath()  # while this process still reaches Maven
    control_plane.make_network()


class WithRealDruid(OnKubernetes):
    watched = {"zookeeper": FOUND, "metadata_store": {**FOUND, **STORE, "nodes": ["host=db-rw user=druidwatch dbname=druid"]},
               "druid": {**FOUND, "load_balancers": ["http://broker.druid.svc:8082"]}}
    services = {"broker.druid.svc:8082", "db-rw:5432"}

    @classmethod
    def install_servers(cls):
        real_druid.install_zookeeper(cls.plane, cls.kubelet)
        cls.database = Database(cls.plane, cls.kubelet)
        cls.kubelet.await_ready("zookeeper", 3)
        real_druid.install_druid(cls.plane, cls.kubelet)

    def test_update_of_druid(self):
        with self.nobody_is_told():
            self.update("statefulset/historical", "deployment/broker")
            self.update("deployment/coordinator", "deployment/router")

    def test_update_of_zookeeper(self):
        with self.nobody_is_told():
            self.update("statefulset/zookeeper")

    def test_update_of_the_database(self):
        with self.nobody_is_told():
            self.database.update()

    def test_drains(self):
        """Only with `rbac.zones` does the agent know a worker that has no pod."""
        def answer(agent, worker):
            return ask.get(f"{agent.pod.url}/api/v1/ok-to-stop?host={worker}", timeout=120).json

        self.plane.create(manifests.manifest("Node", "empty", spec={"unschedulable": True}))
        self.addCleanup(self.plane.kubectl, "delete", "node/empty")
        self.assertIn("rbac.zones", answer(self.agents[0], "empty")["text"])
        by_name = {**STORE, "nodes": [f"host={pod.seat.host} user=druidwatch dbname=druid" for pod in self.kubelet.pods("db-")]}
        with self.new_agent({**self.watched, "metadata_store": by_name}, rbac={"zones": True}) as agent:
            self.until(agent, lambda: agent.cluster()["stands"], 60, "the cluster is healthy")
            self.assertIn("Yes: you may stop empty.", answer(agent, "empty")["text"])
            self.assertEqual(answer(agent, "typo")["answer"], "unknown")
            self.assertIn("is the primary", answer(agent, self.database.primary.worker)["text"])
            broker, _ = self.kubelet.pods("broker")
            self.assertIn("Yes: ", answer(agent, broker.worker)["text"])

    def test_scale_down(self):
        with self.nobody_is_told():
            for replicas in (3, 2):
                self.plane.kubectl("scale", "deployment/broker", f"--replicas={replicas}")
                self.kubelet.await_ready("broker", replicas)
                self.await_calm()

    def test_killed_pod(self):
        leader, _ = self.masters()
        leader.crash()
        self.assert_told_once([f"master NodeDown {leader.node}"], DOWN + real_druid.SESSION_SECONDS)

    def test_frozen_pod(self):
        broker, _ = self.kubelet.pods("broker")
        broker.container.freeze()
        self.assert_told_once([f"broker NodeDown {broker.node}", "broker NoRedundancy"], NOT_READY + TIER_DOWN)

    def test_crash_loop_of_all_brokers(self):
        brokers = self.kubelet.pods("broker")
        for broker in brokers:
            broker.crash()
        for alerts in self.assert_told_once(["broker NoneServing"], TIER_DOWN):
            for broker in brokers:
                self.assertIn(broker.name, json.dumps(alerts["broker NoneServing"]))

    def test_lost_worker(self):
        with_follower = {pod.worker for pod in self.kubelet.pods("zookeeper")
                         if "Mode: follower" in ask.talk(pod.port, "srvr", address=pod.seat.host)}
        worker = next(pod.worker for pod in self.kubelet.pods("broker") if pod.worker in with_follower)
        broker, member = self.kubelet.lose(worker)
        names = [f"broker HostDown {broker.node}", f"zookeeper HostDown {member.node}"]
        for alerts in self.assert_told_once(names, SLOW_POLL + DOWN):
            self.assertIn(worker, alerts[names[0]]["description"])
        self.assertEqual(self.agents[0].messages(self.began), [names])

    def test_database_failover(self):
        old = self.database.primary
        self.database.fail_over()
        *witnesses, late = self.assert_told_once([f"metadata NodeDown {old.node}"], DOWN)
        for alerts in witnesses:
            self.assertIn(f"{self.database.primary.node} is the primary now", alerts["metadata FailedOver"]["description"])
        self.assertNotIn("metadata FailedOver", late)

    def test_headless_name_of_the_database_without_the_api(self):
        store = {**STORE, "nodes": ["host=db.druid.svc user=druidwatch dbname=druid"]}
        nodes = {pod: f"{pod.seat.host}:{pod.port}" for pod in self.kubelet.pods("db-")}
        with self.new_agent({"metadata_store": store}, rbac={"create": False}) as agent:
            self.until(agent, lambda: set(states(agent.cluster())) == set(nodes.values()), SLOW_POLL, "each address is a node")
            standby = self.database.standbys[0]
            standby.crash()
            told = self.until(agent, lambda: agent.told(self.began), DOWN + FOLLOWS, "the standby is missed")
            self.assertEqual(told, [f"metadata NodeDown {nodes[standby]}"])


class WithElectionByConfigMaps(OnKubernetes):
    """Druid is a stand-in here. The tests of the chart need no real one."""

    watched = {"druid": FOUND}
    rbac = {"clusterIdentifiers": [standin_druid.IDENTIFIER]}
    budget = standin_druid.LEASE + 5 * standin_druid.RETRY + 5  # seconds that a failover may take

    @classmethod
    def install_servers(cls):
        standin_druid.install(cls.plane, cls.kubelet)

    def test_chart_gives_two_agents_that_know_each_other(self):
        def peers(agent):
            return [sample.labels["peer"] for sample in Metrics(agent)["druidwatch_peer_up"] if sample.value]
        for agent, other in (self.agents, self.agents[::-1]):
            self.until(agent, lambda: [other.pod.name in peer for peer in peers(agent)] == [True], 30, "it knows the other agent")

    def test_chart_changes_the_configuration_without_a_restart(self):
        agents = self.agents
        for labels in ({"team": "data"}, {}):
            self.install("druidwatch", {**self.watched, "labels": labels})
            for agent in agents:
                self.until(agent, lambda: ('team="data"' in agent.metrics()) == bool(labels), RELOAD, f"the labels are {labels}")
        self.assertEqual([(agent.pod.ending, agent.pod.status.starts) for agent in agents], [(False, 1)] * 2)

    def test_chart_takes_a_secret_of_the_same_release(self):
        secret = manifests.manifest("Secret", "brought", stringData={"webhook": self.webhook.url})
        values = {"replicas": 1, "persistence": {"enabled": False}}
        self.install("brings", self.watched, **values)
        self.addCleanup(self.plane.helm, "uninstall", "brings")
        self.kubelet.await_ready("brings", 1)
        values |= {"extraManifests": [secret], "secretMounts": [{"name": "brought", "secretName": "brought", "mountPath": "/secrets"}]}
        with self.assertRaisesRegex(Exception, "pre-upgrade"):
            self.install("brings", {**self.watched, "typo": 1}, **values)
        self.install("brings", self.watched, **values)
        self.plane.await_rollout("statefulset/brings-druidwatch")

    def test_chart_allows_a_drain_and_keeps_the_history(self):
        old, _ = self.agents
        starts = old.events("agent_started")
        self.addCleanup(self.plane.kubectl, "uncordon", old.pod.worker)
        self.plane.kubectl("drain", old.pod.worker, "--timeout=90s")
        new, _ = self.agents
        self.assertNotEqual(new.pod.worker, old.pod.worker)
        self.assertTrue(starts)
        self.assertEqual(new.events("agent_started")[1:], starts)

    def test_chart_lets_no_drain_take_the_last_ready_agent(self):
        def evict(agent):
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": agent.pod.name}}
            self.plane.kubectl("create", f"--raw=/api/v1/namespaces/druid/pods/{agent.pod.name}/eviction", "--filename=-",
                               text=json.dumps(eviction))

        def ready_agents():
            return self.plane.kubectl("get", "poddisruptionbudget/druidwatch", "--output=jsonpath={.status.currentHealthy}")

        broken, last = self.agents
        broken.pod.crash()
        wait.for_server(lambda: ready_agents() == "1", "Kubernetes knows that an agent is not ready", poll=0.5)
        with self.assertRaisesRegex(Exception, "disruption budget"):
            evict(last)
        evict(broken)
        wait.for_server(lambda: ready_agents() == "2", "a new agent is ready", poll=0.5)

    def test_chart_has_examples_that_the_server_accepts(self):
        examples = sorted(CHART.glob("examples/*.yaml"))
        self.assertTrue(examples)
        # A dry run makes no account, and the pods of the hooks need theirs.
        self.plane.create(*(manifests.manifest("ServiceAccount", name) for name in ("example-druidwatch", "example-druidwatch-check")))
        for example in examples:
            with self.subTest(example.name):  # Pod Security only warns of a workload
                self.plane.kubectl("apply", "--server-side", "--dry-run=server", "--validate=strict", "--warnings-as-errors",
                                   "--filename=-", text=self.plane.helm("template", "example", CHART, f"--values={example}"))

    def test_rolling_update(self):
        with self.nobody_is_told():
            self.update("deployment/coordinator", "deployment/broker")

    def test_frozen_leader(self):
        leader, _ = self.masters()
        leader.container.freeze()
        self.assert_told_once([f"master NodeDown {leader.node}"], NOT_READY + DOWN)
        leader.container.kill()

    def test_standby_without_the_api(self):
        _, standby = self.masters()
        standby.cut_from_api()
        self.assert_told_once([f"{role} StandbyNotCandidate {standby.node}" for role in ROLES], SLOW_POLL + 20 + TIMEOUT)

    def test_masters_without_the_api(self):
        for master in self.masters():
            master.cut_from_api()
        names = [f"{role} NoLeader" for role in ROLES]
        for alerts in self.assert_told_once(names, standin_druid.RENEW_DEADLINE + self.budget + TIMEOUT):
            for name in names:
                self.assertIn("Kubernetes", alerts[name]["description"])

    def test_only_the_agents_without_the_api(self):
        known = set(states(self.agents[0].cluster()))
        for agent in self.agents:
            agent.pod.cut_from_api()
        for agent in self.agents:
            self.until(agent, lambda: "Kubernetes" in agent.cluster()["sentence"], WATCH + 20, "it misses the API")
            self.assertIn("agent TargetUnknown kubernetes", agent.alerts())
            self.assertEqual(set(states(agent.cluster())), known)
        broker, _ = self.kubelet.pods("broker")
        broker.crash()
        self.assert_told_once([f"broker NodeDown {broker.node}", "broker NoRedundancy"], TIER_DOWN)

    def test_two_leaders(self):
        _, standby = self.masters()
        ask.post(standby.url + TOLD, {"said": {"/druid/coordinator/v1/isLeader": {"status": 200, "body": '{"leader":true}'}}})
        self.addCleanup(ask.post, standby.url + TOLD, {"relent": True})
        for alerts in self.assert_told_once(["coordinator MultipleLeaders"], 2 + TIMEOUT):
            self.assertIn(f"{standby.node} is the false leader", alerts["coordinator MultipleLeaders"]["description"])


class WithOnlyTheApiServer(unittest.TestCase):
    """The agent runs outside of Kubernetes, and no pod runs."""

    @classmethod
    def setUpClass(cls):
        cls.lab = cls.enterClassContext(Lab(in_memory=True))
        cls.plane = control_plane.ControlPlane(cls.lab).start_api()
        cls.api = cls.plane.api
        cls.ports = iter(range(8100, 8200))

    def add_broker(self, agent, seconds=TIMEOUT):
        """Makes a pod, and waits until the agent knows it. In a list, it comes after all other pods."""
        port = next(self.ports)
        pod = manifests.pod("druid", {"app": "druid", "component": "broker"}, port, "/status/health")
        name = pod["metadata"]["name"] = f"query-{port}"
        self.api.send("POST", "pods", pod)
        self.api.send("PATCH", f"pods/{name}/status", {"status": {"phase": "Running", "podIP": HERE}})
        wait.until(lambda: f"{name}:{port}" in states(agent.clusters()[0]), seconds, f"the agent knows {name}")

    def start_agent(self, name, login=None, **sections):
        """Without a `login`, the agent is the user `name`, with a certificate inside of its kubeconfig."""
        self.plane.create(*manifests.rights("ServiceAccount" if login else "User", name, pods=["list", "watch"]))
        own = self.plane.authority.sign(name)
        login = login or {"client-certificate-data": control_plane.inline(own.pem), "client-key-data": control_plane.inline(own.key)}
        cluster = {"name": "lab", "kubernetes": {"kubeconfig_file": str(self.plane.kubeconfig(name, login))}, "druid": FOUND, **sections}
        agent = Agent(self.lab, json.dumps({"clusters": [cluster]}), name=name).start()
        self.addCleanup(agent.kill)
        self.add_broker(agent, 60)
        return agent

    def test_at_most_ten_requests_a_minute(self):
        agent = self.start_agent("idle")
        before = len(self.plane.requests("idle"))
        wait.let_pass(60)
        made = len(self.plane.requests("idle")) - before
        print(f"requests in a minute without changes: {made}")
        self.assertIn(made, range(1, 11))
        self.add_broker(agent)

    def test_a_section_with_its_own_namespace(self):
        self.plane.create(manifests.manifest("Namespace", "data"))
        pod = manifests.pod("zookeeper", {"app": "zookeeper"}, 2181, ["true"])
        pod["metadata"]["name"] = "zk-0"
        for one in (manifests.manifest("ServiceAccount", "default"), *manifests.rights("User", "two", pods=["list", "watch"])):
            self.plane.kubectl("create", "--namespace=data", "--filename=-", text=json.dumps(one))
        self.api.send("POST", "/api/v1/namespaces/data/pods", pod)
        agent = self.start_agent("two", zookeeper={**FOUND, "namespace": "data"})
        self.assertIn("zk-0:2181", states(agent.clusters()[0]))

    def test_token_that_rotates(self):
        def token(secret):
            """It is valid as long as this Secret exists."""
            self.api.send("POST", "secrets", {"metadata": {"name": secret}})
            return self.api.token_of("default", boundObjectRef={"apiVersion": "v1", "kind": "Secret", "name": secret})

        def tokens_used():
            return {request["user"]["extra"]["authentication.kubernetes.io/credential-id"][0]
                    for request in self.plane.requests("system:serviceaccount:druid:default")}

        file = self.plane.write("token", token("first"))
        agent = self.start_agent("default", {"tokenFile": str(file)})
        file.write_text(token("second"))
        self.api.send("DELETE", "secrets/first")
        wait.until(lambda: len(tokens_used()) == 2, WATCH + TIMEOUT, "the agent uses the new token", poll=1)
        self.add_broker(agent)

    def test_with_5000_other_pods(self):
        watching = self.start_agent("watching")
        before = usage.peak_bytes(watching)
        other = manifests.pod("shop", {"app": "shop"}, 8080, "/", {f"/data{number}": {"emptyDir": {}} for number in range(4)})
        other["spec"]["containers"][0]["env"] += [{"name": f"SETTING_{number}", "value": "x" * 100} for number in range(20)]
        other["metadata"]["generateName"] = "other-"
        size, *_ = in_parallel([lambda: len(json.dumps(self.api.send("POST", "pods", other), separators=",:"))] * 5000, at_once=2)
        self.add_broker(watching, 30)
        for agent in (watching, self.start_agent("listing")):
            more = (usage.peak_bytes(agent) - before) / 1e6
            print(f"{agent.name} 5000 pods of {size} bytes: {more:.1f} MB more at the peak")
            self.assertLessEqual(more, 30)


if __name__ == "__main__":
    unittest.main()
