"""The rows with settings of Druid. Sizes of buffers and caches are smaller than in production."""
import json

from ..logins import Right
from . import shapes
from .layouts import HOT_AND_COLD, LOGINS, NAMED_SOURCES, REAL_DATA
from .row import ALL, Allowed, Row
from .shapes import ONE_DAY, PLAIN
from .source import Source

HTTP, CLIENT, PROCESSING = "druid.server.http.", "druid.broker.http.", "druid.processing."
CONTEXT, SCHEDULER, PLANNER = "druid.query.default.context.", "druid.query.scheduler.", "druid.sql.planner."
TABLES = "druid.metadata.storage.tables."
HIDDEN = "druid.server.hiddenProperties"
SHORT_TIMEOUT_MS = 4000  # less than the usual timeout of the agent's queries


def _cache(prefix: str, *switches: str) -> dict[str, object]:
    return {"druid.cache.type": "caffeine", "druid.cache.sizeInBytes": "16MiB",
            **{f"druid.{prefix}.cache.{switch}": "true" for switch in ("useCache", "populateCache", *switches)}}


OF_THE_MANUAL = (
    Row("clustered-example", "The threads, connections and caches of Druid's example for a cluster.", {
        "broker": {HTTP + "numThreads": 60, CLIENT + "numConnections": 50, CLIENT + "maxQueuedBytes": "10MiB",
                   PROCESSING + "numMergeBuffers": 6, PLANNER + "metadataSegmentPollPeriod": 5000},
        "historical": {HTTP + "numThreads": 60, PROCESSING + "numThreads": 15, PROCESSING + "numMergeBuffers": 4, **_cache("historical")},
        "router": {HTTP + "numThreads": 100, "druid.router.http.numConnections": 50, "druid.router.http.numMaxThreads": 100,
                   "druid.router.http.readTimeout": "PT5M"}}, share=0.5),
    Row("tuning-guide", "Threads, connections and backpressure as Druid's tuning guide computes them for this cluster.", {
        "broker": {HTTP + "numThreads": 35, CLIENT + "numConnections": 25, CLIENT + "maxQueuedBytes": "4MiB"},
        "historical": {HTTP + "numThreads": 60, PROCESSING + "numThreads": None, PROCESSING + "numMergeBuffers": None}}, share=0.8),
)

OF_QUERIES = (
    Row("caches", "Brokers, Historicals and tasks cache the results of segments. Brokers also cache whole results.",
        {"broker": _cache("broker", "useResultLevelCache", "populateResultLevelCache"), "historical": _cache("historical"),
         "worker": _cache("realtime")}),
    Row("default-context", "The Brokers add keys to the context of each query.",
        {"broker": {CONTEXT + "priority": 5, CONTEXT + "skipEmptyBuckets": "true", CONTEXT + "uncoveredIntervalsLimit": 10,
                    "druid.broker.internal.query.config.context": '{"priority": 10}'}}),
    Row("forced-vectors", "A query that Druid can't vectorize fails.", {"broker": {CONTEXT + "vectorize": "force"}},
        conflicts=("stream", "full-low-lane")),
    Row("serial-merge", "The Brokers merge results on one thread.", {"broker": {PROCESSING + "merge.useParallelMergePool": "false"}},
        conflicts=("context-rights", "faults"), share=0),
    Row("query-limits", "Queries have limits for their time, their bytes and the rows of their subqueries.",
        {"broker": {HTTP + "defaultQueryTimeout": 30_000, HTTP + "maxQueryTimeout": 60_000, HTTP + "maxScatterGatherBytes": "10MiB",
                    HTTP + "maxSubqueryRows": 1000}}, conflicts=("full-low-lane",)),
    Row("short-timeout-at-brokers", "The Brokers refuse a timeout of more than 4 s.",
        {"broker": {HTTP + "maxQueryTimeout": SHORT_TIMEOUT_MS}},
        conflicts=("full-low-lane", "busy-user", "only-tombstones", "virtual-storage", "short-timeout-at-historicals"), share=0.1),
    Row("short-timeout-at-historicals", "Only the Historicals refuse a timeout of more than 4 s, which is the Brokers' default.",
        {"broker": {HTTP + "defaultQueryTimeout": SHORT_TIMEOUT_MS}, "historical": {HTTP + "maxQueryTimeout": SHORT_TIMEOUT_MS}},
        conflicts=("full-low-lane", "busy-user", "only-tombstones", "virtual-storage"), share=0.1),
    Row("high-and-low-lanes", "Queries of old data or of long intervals lose priority, and share the lane `low`.",
        {"broker": {SCHEDULER + "numThreads": 30, SCHEDULER + "laning.strategy": "hilo", SCHEDULER + "laning.maxLowPercent": 30,
                    SCHEDULER + "prioritization.strategy": "threshold", SCHEDULER + "prioritization.periodThreshold": "P30D",
                    SCHEDULER + "prioritization.durationThreshold": "P365D", SCHEDULER + "prioritization.segmentCountThreshold": 10,
                    SCHEDULER + "prioritization.adjustment": 10}}),
    Row("manual-lanes", "Clients choose a lane by its name. A query without one runs in the lane `dashboards`.",
        {"broker": {SCHEDULER + "numThreads": 30, SCHEDULER + "laning.strategy": "manual", SCHEDULER + "laning.lanes.reports": 1,
                    SCHEDULER + "laning.lanes.dashboards": 10, CONTEXT + "lane": "dashboards"}}),
    Row("broker-client", "A Broker picks the replica with the fewest connections, tries twice, and gets answers without compression.",
        {"broker": {"druid.broker.balancer.type": "connectionCount", "druid.broker.retryPolicy.numTries": 2,
                    CLIENT + "compressionCodec": "identity", CLIENT + "readTimeout": "PT30S", CLIENT + "unusedConnectionTimeout": "PT15S"}},
        conflicts=("full-low-lane",)),
    Row("sql-planner", "SQL needs a condition on the time, and has another time zone. JDBC is off.",
        {"broker": {PLANNER + "requireTimeCondition": "true", PLANNER + "sqlTimeZone": "Asia/Kolkata",
                    PLANNER + "metadataSegmentCacheEnable": "true", PLANNER + "useApproximateCountDistinct": "false",
                    "druid.sql.avatica.enable": "false"}}),
    Row("watched-data-sources", "The Brokers ignore a data source that the Historicals have.",
        {"broker": {"druid.broker.segment.watchedDataSources": json.dumps([PLAIN.name])}}, sources=(Source("ignored", (ONE_DAY,), 0),),
        conflicts=("stream", "rows-deleted", "blocklist", *(row.name for row in shapes.ROWS)), share=0),
    Row("router-strategies", "The Router chooses a Broker by its strategies, also for SQL.",
        {"router": {"druid.router.sql.enable": "true",
                    "druid.router.strategies": '[{"type": "manual"}, {"type": "timeBoundary"}, {"type": "priority"}]'}}),
    Row("strict-tier", "The Broker of Druid 37 uses only the hot tier, although it knows the segments of the cold tier.",
        {"native-broker": {"druid.broker.select.tier": "strict", "druid.broker.select.tier.strict.priorities": "[1]"}},
        needs=(HOT_AND_COLD,), releases=(37,), conflicts=("only-tombstones", "virtual-storage", "blocklist"), share=0),
)

OF_SECURITY = (
    Row("hardened-jetty", "Jetty queues no request, closes idle connections after 20 s, and has short error pages.",
        {ALL: {HTTP + "enableRequestLimit": "true", HTTP + "maxIdleTime": "PT20S", HTTP + "showDetailedJettyErrors": "false",
               HTTP + "enableForwardedRequestCustomizer": "true", HTTP + "allowedHttpMethods": '["OPTIONS"]', "druid.bindOnHost": "true"}},
        conflicts=("full-low-lane",)),
    Row("hidden-errors", "Druid hides the text of each error except that of a timeout.",
        {ALL: {HTTP + "errorResponseTransform.strategy": "allowedRegex",
               HTTP + "errorResponseTransform.allowedRegex": '["Query timed out.*"]'}}),
    Row("hidden-addresses", "No process shows its properties for ZooKeeper and for the metadata store.",
        {ALL: {HIDDEN: '["password", "key", "token", "pwd", "druid.zk.service", "druid.metadata.storage"]'}},
        conflicts=("no-management-proxy",), share=0.1, allowed=Allowed(unknown=("metadata.address", "masters.metadata"))),
    Row("system-table-rights", "Each system table needs a right.", {"broker": {PLANNER + "authorizeSystemTablesDirectly": "true"}},
        rights=(Right("READ", "SYSTEM_TABLE", "servers"),), needs=(LOGINS,), share=0.1),
    Row("no-management-proxy", "The Router passes no request to the masters.", {"router": {"druid.router.managementProxy.enabled": None}},
        share=0.1, allowed=Allowed(gaps=("whether the Routers reach the leaders",), broken=("router.proxy",))),
)

OF_THE_MASTERS = (
    Row("other-service-names", "The services of the masters and the Brokers have other names.", {
        ALL: {"druid.selectors.coordinator.serviceName": "prod/coordinator", "druid.selectors.indexing.serviceName": "prod/overlord"},
        "coordinator": {"druid.service": "prod/coordinator", "druid.coordinator.asOverlord.overlordService": "prod/overlord"},
        "overlord": {"druid.service": "prod/overlord"}, "broker": {"druid.service": "prod:broker"},
        "router": {"druid.router.defaultBrokerServiceName": "prod:broker", "druid.router.coordinatorServiceName": "prod/coordinator"}}),
    Row("other-znodes", "The znodes have other paths, and are not compressed.",
        {ALL: {"druid.zk.paths.base": "/clusters/prod", "druid.discovery.curator.path": "/clusters/discovery",
               "druid.zk.service.compress": "false"}}),
    Row("other-tables", "The tables have other names, with capital letters.",
        {ALL: {TABLES + "base": "Prod_Druid", TABLES + "audit": "changes"}}, releases=(33,)),
    Row("segments-by-zookeeper", "Historicals get their load requests, and announce their segments, through ZooKeeper.",
        {ALL: {"druid.serverview.type": "batch", "druid.coordinator.loadqueuepeon.type": "curator"}}, releases=(25,)),
    Row("remote-runner", "The Overlord reaches its workers through ZooKeeper.", {"overlord": {"druid.indexer.runner.type": "remote"}},
        releases=(25, 33), share=0.1, allowed=Allowed(gaps=("the Overlord's contact with its workers",))),
    Row("audit-in-log", "The masters write their audit to the log, not to the metadata store.", {ALL: {"druid.audit.manager.type": "log"}},
        releases=(33, 37), share=0.1, allowed=Allowed(gaps=("the leaders' access to the metadata store", "the authors of changes"))),
    Row("more-duties", "The Coordinator deletes unused segments, and compacts in a group of duties of its own.",
        {"coordinator": {"druid.coordinator.kill.on": "true", "druid.coordinator.dutyGroups": '["compaction"]',
                         "druid.coordinator.compaction.duties": '["compactSegments"]', "druid.coordinator.compaction.period": "PT60S",
                         "druid.coordinator.balancer.strategy": "diskNormalized"}}, releases=(33, 37)),
    Row("manual-loading", "The operator limits how many segments the Coordinator loads and moves.", releases=(33, 37),
        coordinator_config={"smartSegmentLoading": False, "maxSegmentsToMove": 5, "maxSegmentsInNodeLoadingQueue": 100}),
    Row("segment-cache", "The masters keep the metadata of segments in memory.",
        {ALL: {"druid.manager.segments.useIncrementalCache": "always"}}, releases=(33, 37)),
    Row("centralized-schemas", "The Coordinator builds the schemas of SQL for the Brokers.",
        {ALL: {"druid.centralizedDatasourceSchema.enabled": "true"},
         "coordinator": {"druid.coordinator.segmentMetadata.metadataRefreshPeriod": "PT5S"}}, releases=(33,), share=0.1),
    Row("metrics", "Each process logs its metrics and alerts, and adds the context of a query to its request log.",
        {ALL: {"druid.emitter": "logging", "druid.emitter.logging.logLevel": "info", "druid.request.logging.setMDC": "true",
               "druid.request.logging.setContextMDC": "true"},
         "broker": {"druid.monitoring.monitors": '["org.apache.druid.server.metrics.QueryCountStatsMonitor"]'}}),
)

VIRTUAL = {"druid.segmentCache.virtualStorage": "true"}
OF_HISTORICALS = (
    Row("lazy-loading", "Historicals open a segment at its first query.", {"historical": {"druid.segmentCache.lazyLoadOnStart": "true"}}),
    Row("virtual-storage", "Each Historical downloads a segment only when a query needs it.", {"historical": VIRTUAL}, releases=(37,),
        conflicts=("faults", "only-tombstones", "blocklist", "virtual-cold-tier"), share=0,
        allowed=Allowed(gaps=(REAL_DATA, NAMED_SOURCES))),
    Row("virtual-cold-tier", "Only the cold tier has virtual storage.", {"historical2": VIRTUAL}, releases=(37,), needs=(HOT_AND_COLD,),
        conflicts=("only-tombstones",), share=0, allowed=Allowed(gaps=(REAL_DATA, NAMED_SOURCES))),
)

ROWS = (*OF_THE_MANUAL, *OF_QUERIES, *OF_SECURITY, *OF_THE_MASTERS, *OF_HISTORICALS)
