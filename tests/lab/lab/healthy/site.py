"""The servers of a plan. Druid has its default timeouts, but its Coordinator runs every five seconds."""
import json
from typing import Any

from .. import ask, kafka, segment_files, wait, yaml
from ..agent import password_file
from ..artifacts import druid_classpath, security_jars
from ..data import FAST_COORDINATOR, Indexer
from ..druid import Broker, Coordinator, Historical, Master, Overlord, Router, needed_properties
from ..druid_releases import DEFAULT, RELEASES
from ..haproxy import Balancer
from ..logins import OF_THE_MANUAL, READ_CONFIG, READ_STATE, Logins, Right
from ..middle_manager import MiddleManager
from ..place import Lab, in_parallel
from ..replication import Replication
from ..streams import SHORT_LOAD_REQUESTS
from ..tls import Authority, DruidTls
from ..zookeeper import Ensemble
from . import layouts
from .plan import Plan
from .shapes import NARROW_USERS

COORDINATOR, OVERLORD = "/druid/coordinator/v1/", "/druid/indexer/v1/"
EVENTS = "events"  # the topic and the data source of the stream
REQUEST_SECONDS = 60
INDEXER_SLOTS = 6

OF_EACH_PROCESS = {
    **FAST_COORDINATOR, **SHORT_LOAD_REQUESTS, **segment_files.OWN_FILES,
    "druid.host": "127.0.0.1", "druid.request.logging.type": "slf4j",
    "druid.sql.planner.metadataRefreshPeriod": "PT5S",  # by default, a new table may take a minute
}


def download(plan: Plan) -> None:
    """Gets all jars that the plan needs."""
    for release in {plan.release, plan.release if RELEASES[plan.release].has_sql else DEFAULT}:
        druid_classpath(release)
    if plan.has(layouts.LOGINS):
        security_jars()
    if plan.has(layouts.STREAM):
        kafka.classpath()
        kafka.druid_extension(plan.release)


class Site:
    """Call `end` also if `start` has failed."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.lab = lab = Lab()
        self.root = lab.root
        self._copies = range(1, 3 if plan.has(layouts.STANDBYS) else 2)
        self.ensemble = Ensemble(lab, 3 if plan.has(layouts.STANDBYS) else 1)
        self.database = Replication(lab, len(self._copies) - 1)
        self.tls: Any = DruidTls(Authority(lab)) if plan.has(layouts.TLS) else None
        self.kafka = kafka.Kafka(lab) if plan.has(layouts.STREAM) else None
        self.druids: list[Any] = []
        self._shared = self._shared_properties()
        self._add_masters()
        self.masters = list(self.druids)
        self._add_brokers()
        self._add_workers()
        self.historicals = [self._add(Historical, f"historical{number}", ["historical"]) for number in (1, 2)]
        self.router = self._add(Router, "router", [])
        self.balancer = Balancer(lab, self.sql_brokers, tls=self.tls)  # it runs only with standbys
        self.balancer.failed_checks = 10  # no Broker fails here, but on a busy machine it may answer late
        self.logins = Logins(self) if plan.has(layouts.LOGINS) else None
        # The only data source that each of these users sees.
        self.narrow_users = {f"narrow{number}": one.name for number, one in enumerate(plan.sources)} if plan.has(NARROW_USERS) else {}

    def _shared_properties(self) -> dict[str, object]:
        shared: dict[str, object] = needed_properties(self.lab.folder("storage"), self.ensemble.connect_string, self.database.first.address)
        if self.plan.has(layouts.OTHER_SCHEMA):
            key = "druid.metadata.storage.connector.connectURI"
            shared[key] = f"{shared[key]}?currentSchema={layouts.SCHEMA}"
        if self.kafka:
            shared["druid.extensions.loadList"] = json.dumps([str(kafka.druid_extension(self.plan.release))])
        return shared | OF_EACH_PROCESS

    def _add(self, kind: Any, name: str, kinds: list[str], own: dict[str, object] | None = None, release: int | None = None) -> Any:
        druid = kind(self.lab, name, self._shared, {**self.plan.properties(*kinds, name), **(own or {})},
                     tls=self.tls, plaintext=not self.tls, release=release or self.plan.release)
        druid.variables["LC_ALL"] = "C.UTF-8"  # the name of a data source is also the name of a folder
        if self.plan.has(layouts.OTHER_TIME_ZONE):
            druid.variables["_JAVA_OPTIONS"] = "-Duser.timezone=Asia/Shanghai"  # it wins over the command line, and Peons inherit it
        self.druids.append(druid)
        return druid

    def _add_masters(self) -> None:
        if self.plan.has(layouts.SEPARATE_MASTERS):
            runner = {"druid.indexer.runner.type": self.plan.properties("overlord").get("druid.indexer.runner.type", "httpRemote")}
            self.coordinators = [self._add(Coordinator, f"coordinator{number}", ["coordinator"]) for number in self._copies]
            self.overlords = [self._add(Overlord, f"overlord{number}", ["overlord"], runner) for number in self._copies]
        else:
            self.coordinators = [self._add(Master, f"master{number}", ["overlord", "coordinator"]) for number in self._copies]
            self.overlords = self.coordinators

    def _add_brokers(self) -> None:
        has_sql = RELEASES[self.plan.release].has_sql
        release = self.plan.release if has_sql else DEFAULT
        self.sql_brokers = [self._add(Broker, f"broker{number}", ["broker"], release=release) for number in self._copies]
        self.brokers = list(self.sql_brokers)
        if self.plan.has(layouts.BROKER_TIERS):
            self.brokers.append(self._add(Broker, "cold-broker", ["broker"], release=release))
        if not has_sql:
            self.native_broker = self._add(Broker, "native-broker", ["broker"], {"druid.service": layouts.NATIVE_BROKERS})
            self.brokers.append(self.native_broker)

    def _add_workers(self) -> None:
        """Druid never runs two replicas of a task on the same worker."""
        names = ["worker1", "worker2"] if self.plan.has(layouts.TASK_REPLICAS) else ["worker1"]
        self.workers = [self._add(MiddleManager, name, ["worker"]) if self.plan.has(layouts.PEONS)
                        else self._add(Indexer, name, ["worker"], {"druid.worker.capacity": INDEXER_SLOTS}) for name in names]

    def end(self) -> None:
        self.lab.__exit__()
        if self.logins:
            self.logins.forget()

    def start(self) -> None:
        in_parallel([self.ensemble.start, self.database.start])
        in_parallel([self.ensemble.await_ready, self.database.await_streaming])
        if self.plan.has(layouts.OTHER_SCHEMA):
            self.database.first.query(f"CREATE SCHEMA {layouts.SCHEMA} AUTHORIZATION druid", "druid")
        if self.logins:  # the other processes need its users
            self.coordinators[0].start().await_ready()
        servers = [*self.druids, *([self.kafka] if self.kafka else [])]
        in_parallel([server.start().await_ready for server in servers])
        if self.plan.has(layouts.STANDBYS):
            self.balancer.start().await_ready().await_rotation()
        wait.for_server(lambda: len(self.of_overlord("workers")) == len(self.workers), "the Overlord has its workers", poll=1)
        if self.logins:
            self._make_users(self.logins)

    def _make_users(self, logins: Logins) -> None:
        of_rows = [right for row in self.plan.rows for right in row.rights]
        for user, source in self.narrow_users.items():
            logins.grant(READ_STATE, READ_CONFIG, Right("READ", "DATASOURCE", rf"\Q{source}\E"), *of_rows, user=user)
        logins.allow(*OF_THE_MANUAL, *of_rows)

    # requests; each raises OSError unless it succeeds

    def request(self, druid: Any, path: str, document: object = None) -> Any:
        """With a document, it is a POST request."""
        url = druid.url + path
        answer = (ask.get(url, REQUEST_SECONDS, context=druid.context) if document is None
                  else ask.post(url, document, REQUEST_SECONDS, context=druid.context))
        if answer.status not in (200, 204):
            raise ConnectionError(f"{druid.name}: {path}: HTTP {answer.status}: {answer.text[:300]}")
        return answer.json if answer.body else None

    def of_coordinator(self, path: str, document: object = None) -> Any:
        return self.request(self.leader(), COORDINATOR + path, document)

    def of_overlord(self, path: str, document: object = None) -> Any:
        return self.request(self._leading(self.overlords, OVERLORD), OVERLORD + path, document)

    def leader(self) -> Any:
        """The leading Coordinator."""
        return self._leading(self.coordinators, COORDINATOR)

    def _leading(self, masters: list[Any], api: str) -> Any:
        return wait.for_server(lambda: [one for one in masters if ask.says_ok(f"{one.url}{api}isLeader", context=one.context)],
                               "a master leads", poll=0.5)[0]

    # what druidwatch is told

    def agent_config(self) -> str:
        nodes = [f"host=127.0.0.1 port={node.port} {self.database.words}" for node in self.database.nodes]
        named = [source.name for source in self.plan.sources if source.rows and source.is_named] + ([EVENTS] if self.kafka else [])
        has_standbys = self.plan.has(layouts.STANDBYS)
        tables = [name.replace('"', '""') for name in named if RELEASES[self.plan.release].has_sql]
        queries = [{"name": "has-rows", "sql": f"SELECT COUNT(*) > 0 FROM \"{table}\" WHERE __time > TIMESTAMP '1900-01-01'",
                    "expect": True, "interval": "20s", "severity": "critical"} for table in tables[:1]]
        config: str = yaml.dump({"clusters": [{
            "name": "lab",
            "zookeeper": {"ensemble": [member.address for member in self.ensemble.members],
                          "base_path": self.router.properties["druid.zk.paths.base"]},
            "metadata_store": {"kind": "postgresql", "nodes": nodes, "password_file": str(password_file(self.root)), "druid_user": "druid"},
            "druid": {"routers": [self.router.url], "load_balancers": [self.balancer.url] if has_standbys else [],
                      **({"data_sources": named, "queries": queries} if named else {}),
                      **({"tls": self.tls.section()} if self.tls else {}),
                      **({"basic_auth": self.logins.section()} if self.logins else {})}}]})
        return config
