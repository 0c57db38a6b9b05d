"""The rows that decide which servers run. site.py builds them."""
from ..logins import Right
from .row import ALL, SOURCES, Allowed, Row

HOT, COLD = "hot", "cold"  # tiers of Historicals
SQL_BROKERS, COLD_BROKERS, NATIVE_BROKERS = "druid/broker", "druid/broker-cold", "druid/broker-native"  # names of services
SCHEMA = "druid_metadata"

# Gaps: the sample queries, and the queries of named data sources.
REAL_DATA = r"queries of real data( at [\d.:]+((,| and) [\d.:]+)*)?"
NAMED_SOURCES = f"queries of {SOURCES}"

# Each Broker service needs a spare of its own.
LONE_BROKER = Allowed(alerts=("NoRedundancy",), broken=("broker.several",), unknown=("balancer.reaches",))

STANDBYS = Row(
    "standbys", "Three ZooKeeper members, a standby of each master and of PostgreSQL, and two Brokers behind a load balancer.",
    share=0.1, allowed=Allowed(alerts=("SinglePoint",)))
SEPARATE_MASTERS = Row("separate-masters", "The Coordinator and the Overlord are separate processes.", share=0.1)
HOT_AND_COLD = Row(
    "hot-and-cold", "One Historical is a hot tier with the last month. The other is a cold tier with all segments.",
    {"historical1": {"druid.server.tier": HOT, "druid.server.priority": 1}, "historical2": {"druid.server.tier": COLD}}, share=0.15)
BROKER_TIERS = Row(
    "broker-tiers", "The Router sends queries of old data to a second tier of Brokers, which ignores the hot Historical.",
    {"router": {"druid.router.defaultBrokerServiceName": SQL_BROKERS, "druid.router.pollPeriod": "PT5S",
                "druid.router.tierToBrokerMap": f'{{"{HOT}": "{SQL_BROKERS}", "{COLD}": "{COLD_BROKERS}"}}'},
     "cold-broker": {"druid.service": COLD_BROKERS, "druid.broker.segment.ignoredTiers": f'["{HOT}"]'}},
    needs=(HOT_AND_COLD,), share=0, allowed=LONE_BROKER)
PEONS = Row("peons", "MiddleManagers run each task in a Peon.", releases=(25, 33), conflicts=("tls",), share=0)
STREAM = Row(
    "stream", "A supervisor reads from Kafka, with rollup and schema discovery. Its task persists after every 20 rows.",
    releases=(33,), share=0)
TASK_REPLICAS = Row("task-replicas", "Two workers read the same rows of the stream.", needs=(STREAM, PEONS), releases=(33,), share=0)
TLS = Row(
    "tls", "Druid's processes have only ports with mutual TLS.",
    {ALL: {"druid.server.http.enableHSTS": "true"}}, releases=(33,), share=0)  # with HSTS, Druid 37.0.0 answers each request with 500
LOGINS = Row(
    "logins", "Druid demands a login. The agent's user has the rights of the manual.", releases=(33,), share=0.1,
    # A list of supervisors does not show whether Druid hides some.
    allowed=Allowed(gaps=("ingestion", "supervisors that Druid hides from the agent's user")))
OTHER_SCHEMA = Row(
    "other-schema", "Druid's tables are not in the schema `public` of PostgreSQL.",
    {ALL: {"druid.metadata.postgres.dbTableSchema": SCHEMA}}, releases=(25,))  # only this release has Druid's own extension for PostgreSQL
OTHER_TIME_ZONE = Row("other-time-zone", "Each JVM runs in the time zone of Shanghai.", share=0.1, allowed=Allowed(broken=("all.utc",)))

# These are exactly the keys that the manual of druidwatch 0.4.0 asked for. An upgrade of the agent must need no other.
CONTEXT_KEYS = ("queryId", "bySegment", "timeout", "priority", "useCache", "populateCache", "useResultLevelCache",
                "populateResultLevelCache")
CONTEXT_RIGHTS = Row(
    "context-rights", "Each key of a query's context needs a right. The agent's user has those that druidwatch 0.4.0 asked for.",
    {ALL: {"druid.auth.authorizeQueryContextParams": "true"}}, rights=(Right("WRITE", "QUERY_CONTEXT", "|".join(CONTEXT_KEYS)),),
    needs=(LOGINS,), conflicts=("full-low-lane", "only-tombstones"), share=0.1)

ROWS = (STANDBYS, SEPARATE_MASTERS, HOT_AND_COLD, BROKER_TIERS, PEONS, STREAM, TASK_REPLICAS, TLS, LOGINS, OTHER_SCHEMA, OTHER_TIME_ZONE,
        CONTEXT_RIGHTS)

WITHOUT_STANDBYS = LONE_BROKER | Allowed(
    alerts=("EnsembleSizeUnsafe", "QuorumAtRisk", "NoStandby", "NoFailoverCandidate"),
    broken=("zookeeper.size", "zookeeper.members", "metadata.replication", "metadata.failover", "coordinator.several", "overlord.several"),
    unknown=("coordinator.redirects", "overlord.redirects", "balancer.front"))

OF_RELEASE = {
    25: Allowed(gaps=("single runs of the Coordinator's duties",)),
    33: Allowed(),
    # The lab's Druid 37 has no SQL. So the Router leads to Brokers of Druid 33, and one more Broker of Druid 37 takes native queries.
    37: LONE_BROKER | Allowed(gaps=("queries",), broken=("all.version",), own_errors=("DynamicConfigSyncer",)),
}
