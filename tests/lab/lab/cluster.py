"""Runs a whole Druid cluster as in production: a ZooKeeper ensemble, a replicated metadata store behind one address, masters that can
take over from each other, Brokers behind a balancer, and a Router."""
from . import segment_files, table_locks, wait, yaml, znodes
from .agent import Agent, password_file
from .artifacts import druid_classpath
from .data import FAST_COORDINATOR, STUCK, Data, Indexer
from .druid import SESSION_TIMEOUT_MS, Broker, Historical, Master, Router, shared_properties
from .druid_releases import DEFAULT
from .haproxy import Balancer, Endpoint
from .ingestion import Ingestion
from .logins import Logins
from .path import Path
from .place import Lab, in_parallel
from .replication import Replication
from .stalls import Stalls
from .tls import Authority, DruidTls
from .viewpoint import Viewpoint
from .zookeeper import Ensemble

ROLES = {"coordinator": "/druid/coordinator/_COORDINATOR", "overlord": "/druid/overlord/_OVERLORD"}


class DruidCluster:
    """Starts a cluster, gives access to its servers, and repairs it after faults.

    Without `root`, the cluster is in a temporary folder. If it is `lasting`, another process can open it again with the same `root`;
    the other arguments are then read from the folder. With `tls`, Druid's processes use mutual TLS. Only the masters then have a port
    without TLS, too. With `data`, it has three Historicals and an Indexer; `data.load()` ingests segments. With `data` and
    `topics`, it also has Kafka, and `ingestion.read()` starts a supervisor. `release` is the major version of Druid. With `logins`,
    Druid demands a login, and `logins.allow()` makes the agent's user.
    """

    def __init__(self, root=None, *, zookeepers=3, masters=2, brokers=2, router=True, historical=False, standbys=1,
                 session_timeout_ms=SESSION_TIMEOUT_MS, watched_through_paths=False, tls=False, agent_port=None, lasting=False,
                 name="lab", data=False, topics=(), release=DEFAULT, logins=False, host_names=False):
        self.lab = lab = Lab(root, lasting=lasting)
        self.root = lab.root
        shape = dict(zookeepers=zookeepers, masters=masters, brokers=brokers, router=router, historical=historical,
                     standbys=standbys, session_timeout_ms=session_timeout_ms, watched_through_paths=watched_through_paths,
                     tls=tls, agent_port=agent_port, name=name, data=data, topics=list(topics), release=release, logins=logins,
                     host_names=host_names)
        shape = lab.remembered().get("shape", shape)
        self.name, self.session_timeout = shape["name"], shape["session_timeout_ms"] / 1000
        self.release = shape.get("release", DEFAULT)

        self.ensemble = Ensemble(lab, shape["zookeepers"])
        self.zookeepers = self.ensemble.members
        self.replication = Replication(lab, shape["standbys"])
        self.endpoint = Endpoint(lab, self.replication.nodes)
        shared = shared_properties(lab.folder("storage"), self.ensemble.connect_string, f"127.0.0.1:{self.endpoint.port}",
                                   shape["session_timeout_ms"])
        self.data = Data(self) if shape.get("data") else None
        shared |= FAST_COORDINATOR | segment_files.OWN_FILES if self.data else {}
        # Each master has its own path to ZooKeeper, and so has the first Broker. So a fault can cut off one process alone.
        masters = [f"master{number}" for number in range(1, shape["masters"] + 1)]
        brokers = [f"broker{number}" for number in range(1, shape["brokers"] + 1)]
        self.zookeeper_paths = {name: Path(lab, f"path-{name}-zk", [member.port for member in self.zookeepers])
                                for name in masters + brokers[:1]}

        def with_own_path(name):
            path = self.zookeeper_paths.get(name)
            return {**shared, "druid.zk.service.host": path.connect_string} if path else shared

        self.tls = tls = DruidTls(Authority(lab)) if shape["tls"] else None
        others = {"tls": tls, "plaintext": not tls, "release": self.release}
        self.masters = [Master(lab, name, with_own_path(name), tls=tls, release=self.release) for name in masters]
        # Only with druid.host does a Broker tell who it is when it is asked through the balancer.
        self.brokers = [Broker(lab, name, with_own_path(name), {"druid.host": "127.0.0.1"}, **others) for name in brokers]
        self.routers = [Router(lab, "router", shared, **others)] if shape["router"] else []
        self.historicals = [Historical(lab, "historical", shared, **others)] if shape["historical"] else []
        # The agent knows a worker only by the name that the worker tells. See host_names.py.
        host_of_indexer = {"druid.host": "indexer"} if shape.get("host_names") else {}
        self.indexers = [Indexer(lab, "indexer", shared | host_of_indexer, **others)] if self.data else []
        if self.data:
            self.historicals = [Historical(lab, f"historical{number}", shared, **others) for number in (1, 2, 3)]
        self.ingestion = Ingestion(self, shape["topics"]) if shape.get("topics") else None
        self.balancer = Balancer(lab, self.brokers, tls=tls)
        self.logins = Logins(self) if shape.get("logins") else None
        self.stalls = Stalls(lab)
        self.viewpoint = None
        self.agent_ports = {"druidwatch": shape["agent_port"] or lab.port("druidwatch"), "druidwatch2": lab.port("druidwatch2")}
        if shape["watched_through_paths"]:
            targets = {**self.targets(), **{name: lab.port(name) for name in ("alertmanager", "alertmanager2", "webhook")}}
            self.viewpoint = Viewpoint(lab, targets, self.agent_ports.values())
        lab.remember(shape=shape)

    def __enter__(self):
        return self.start().await_ready()

    def __exit__(self, *_):
        self.down()

    # start and end

    @property
    def druids(self):
        return self.masters + self.brokers + self.routers + self.historicals + self.indexers

    @property
    def paths(self):
        return [*self.zookeeper_paths.values(), *self.replication.paths.values()]

    @property
    def _viewpoints(self):
        return [self.viewpoint] if self.viewpoint else []

    def targets(self):
        """The port of every server that druidwatch can watch, by name."""
        return {server.name: server.port for server in
                [*self.zookeepers, *self.replication.nodes, self.endpoint, *self.druids, self.balancer]}

    def without_start_delay(self):
        """Lets a new Coordinator run its duties at once, not after five minutes. Commands count segments only after such a run."""
        for master in self.masters:
            master.properties["druid.coordinator.startDelay"] = "PT1S"
        return self

    def start(self):
        """Starts every server that does not run yet. The database must answer before the masters start: a master that is elected
        without it says that it leads, but never works."""
        try:
            druid_classpath(self.release)  # first, because it may fail, and then no server has to be ended
            in_parallel([self.ensemble.start, self.replication.start, self.endpoint.start, self.balancer.start,
                         *(path.start for path in self.zookeeper_paths.values()),
                         *(viewpoint.start for viewpoint in self._viewpoints)])
            in_parallel([self.replication.first.await_ready, self.endpoint.await_ready])
            if self.logins:  # if two masters make the first users at the same time, one of them fails
                self.masters[0].start().await_ready()
            for druid in self.druids:
                druid.start()
            if self.ingestion:
                self.ingestion.start()
        except BaseException:
            self.lab.end()
            raise
        self.lab.remember()  # also the ports that were taken since
        return self

    def await_ready(self):
        try:
            in_parallel([*(server.await_ready for server in
                           [*self.zookeepers, *self.replication.nodes, *self.paths, self.endpoint, self.balancer, *self.druids,
                            *self._viewpoints]),
                         self.replication.await_streaming])
            self._settle()
            self.balancer.await_rotation()
        except BaseException:
            if not self.lab.lasting:
                self.lab.end()
            raise
        return self

    def down(self):
        """Ends all servers. Removes the folder if it is a temporary one."""
        self.lab.__exit__()
        if self.logins:
            self.logins.forget()

    # who leads

    def leaders(self, role="coordinator"):
        """The masters that say that they lead."""
        return [master for master in self.masters if master.running and not master.frozen and master.leads(role)]

    def leader(self, role="coordinator"):
        return wait.for_server(lambda: self.leaders(role), f"a master leads as {role}", poll=0.1)[0]

    def standbys(self, role="coordinator"):
        leader = self.leader(role)
        return [master for master in self.masters if master is not leader]

    def candidates(self, role="coordinator"):
        """The URLs in the role's latch, the leader's first."""
        member = self.ensemble.await_leader()
        return znodes.latch(member.port, ROLES[role])

    def settled(self):
        """Whether each master is exactly once in both latches, and the first master of each latch is the only one to lead."""
        for role in ROLES:
            standing = self.candidates(role)
            if sorted(standing) != sorted(master.url for master in self.masters):
                return False
            if [leader.url for leader in self.leaders(role)] != standing[:1]:
                return False
        return True

    def await_settled(self):
        wait.for_server(self.settled, "each master is a candidate, and one leads", poll=0.2)
        return self

    def false_leaders(self):
        """Masters that say that they lead although another master does, too, and they have no child in the role's latch."""
        found = []
        for role in ROLES:
            leaders = self.leaders(role)
            if len(leaders) > 1:
                standing = self.candidates(role)
                found += [leader for leader in leaders if leader.url not in standing and leader not in found]
        return found

    # back to normal

    def repair(self, lost_zookeeper=False):
        """Undoes every fault of faults.py. The order matters, because servers need others when they start. `lost_zookeeper` says
        that ZooKeeper had an outage although its members ran."""
        self.stalls.terminate()
        lost_zookeeper |= sum(member.running and not member.frozen for member in self.zookeepers) <= len(self.zookeepers) // 2
        for server in [*self.zookeepers, self.endpoint, self.balancer, *self.paths, *self._viewpoints]:
            server.thaw().start()
        for path in self.paths:
            path.await_ready().heal()
        if self.viewpoint:
            self.viewpoint.await_ready().heal()
        self.ensemble.await_ready()
        self.replication.repair()
        table_locks.unlock(self.replication.first)
        self.endpoint.await_ready().point_at(self.replication.first)
        if self.data:
            self.data.restore_deep_storage()
        for historical in self.historicals:
            segment_files.restore(historical)
        if self.ingestion:
            self.ingestion.start()
        for druid in self.druids:
            druid.come_back()
        self.balancer.await_ready()
        in_parallel([druid.await_ready for druid in self.druids])
        self.balancer.await_rotation()
        self._settle(lost_zookeeper)
        if self.data:
            self._restart_leader_without_rules()
            self.data.restore_rows()
            self.data.cancel_tasks(STUCK)
        if self.ingestion:
            self.ingestion.restore_speed()
        return self

    def _restart_leader_without_rules(self):
        """A Coordinator of Druid 33 that was elected without its database may never read its rules."""
        if not wait.perhaps(lambda: self.data.get("rules"), 15, 1):
            self.leader().restart().await_ready()
            self._settle()

    def _settle(self, lost_zookeeper=False):
        """Restarts masters that did not recover. After an outage of ZooKeeper, a master of Druid 33 may believe for ever that it leads,
        or may be missing in a latch. This can show late: the old latch children stay until their sessions expire. On a busy machine, a
        master may lose its connection to ZooKeeper already while it starts."""
        for _ in range(3):
            wait.perhaps(lambda: self.settled() or self.false_leaders(), 2 * self.session_timeout + 5, 0.2)
            try:
                wait.stays(self.settled, self.session_timeout + 3 if lost_zookeeper else 0.1, "the masters' agreement", 0.2)
                return
            except AssertionError:
                missing = [master for master in self.masters
                           if any(master.url not in self.candidates(role) for role in ROLES)]
                misled = self.false_leaders() or missing or self.masters
                in_parallel([master.kill for master in misled])
                in_parallel([master.start().await_ready for master in misled])
        self.await_settled()

    # the agent that watches it

    def agent(self, configuration, flags=(), name="druidwatch", binary=None):
        """An agent that watches this cluster, through the paths of the viewpoint if there is one. The name druidwatch2 is for a second
        agent."""
        return Agent(self.lab, configuration, flags, name, binary, self.agent_ports[name], self.viewpoint)

    def druidwatch_config(self, alertmanagers=(), cluster=None, **overrides):
        """The configuration, as YAML, with which druidwatch watches this cluster. `cluster` is merged into the cluster's section,
        `overrides` into the top level. A value of None removes the entry."""
        words = "dbname=druid user=druidwatch"
        section = {
            "name": self.name,
            "zookeeper": {"ensemble": [member.address for member in self.zookeepers], "base_path": "/druid"},
            "metadata_store": {
                "kind": "postgresql",
                "nodes": [f"host=127.0.0.1 port={node.port} {words}" for node in self.replication.nodes],
                "password_file": str(password_file(self.root)),
                "endpoint": f"host=127.0.0.1 port={self.endpoint.port} {words}",
                "druid_user": "druid",
            },
            "druid": {
                "coordinators": [master.url for master in self.masters],
                "brokers": [broker.url for broker in self.brokers],
                **({"routers": [router.url for router in self.routers]} if self.routers else {}),
                "load_balancers": [self.balancer.url],
                **({"tls": self.tls.section()} if self.tls else {}),
                **({"basic_auth": self.logins.section()} if self.logins else {}),
            },
        }
        document = {"clusters": [merged(section, cluster or {})]}
        if alertmanagers:
            document["alerting"] = {"alertmanagers": list(alertmanagers)}
        return yaml.dump(merged(document, overrides))


def merged(document, changes):
    """Returns `document` with `changes` merged into it, at all levels. A value of None removes the entry."""
    result = dict(document)
    for key, value in changes.items():
        if value is None:
            result.pop(key, None)
        elif isinstance(value, dict) and isinstance(result.get(key), dict):
            result[key] = merged(result[key], value)
        else:
            result[key] = value
    return result
