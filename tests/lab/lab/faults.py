"""The faults of a cluster, by name. All of them happen to real servers. `DruidCluster.repair` undoes them."""
import contextlib
import signal

from . import master_faults  # noqa: F401 adds its faults to FAULTS
from . import ask, segment_files, table_locks
from .data import STUCK
from .fault import FAULTS, Fault, NotPossible, fault, freeze, kill
from .ingestion import SLOWLY

__all__ = ["FAULTS", "Fault", "NotPossible"]


# ZooKeeper

@fault("zookeeper", "One ZooKeeper member, a follower, is killed: the quorum holds, and the next loss would end it.",
       "MemberDown", "zookeeper")
def zookeeper(cluster):
    cluster.ensemble.await_leader()
    return kill((cluster.ensemble.followers() or cluster.zookeepers)[0])


def _quorum_breakers(cluster):
    """The fewest members that take the quorum away: followers first, then the leader."""
    cluster.ensemble.await_leader()
    enough = len(cluster.zookeepers) // 2 + 1
    return (cluster.ensemble.followers() + [cluster.ensemble.leader()])[:enough]


@fault("quorum", "A majority of ZooKeeper is killed: nobody can lead, and nobody can be found.", "QuorumLost", "zookeeper")
def quorum(cluster):
    victims = _quorum_breakers(cluster)
    for victim in victims:
        victim.process.signal_alone(signal.SIGKILL)  # before `kill`, which takes longer: so all end at the same moment
    return kill(*victims)


@fault("quorum-frozen", "A majority of ZooKeeper is frozen: its ports are open, and nothing answers.", "QuorumLost", "zookeeper")
def quorum_frozen(cluster):
    return freeze(*_quorum_breakers(cluster))


# metadata store

@fault("primary", "The primary of the metadata store is killed, and nobody promotes its standby.", "NoPrimary", "metadata")
def primary(cluster):
    return kill(cluster.replication.first)


@fault("primary-frozen", "The primary of the metadata store is frozen: it accepts connections and answers none.",
       "NodeDown", "metadata")
def primary_frozen(cluster):
    return freeze(cluster.replication.first)


@fault("standby-cut", "The standby is cut off from the primary: it answers, and falls behind.", "ReplicationBroken", "metadata")
def standby_cut(cluster):
    standby = _standby(cluster)
    cluster.replication.paths[standby.name].cut()
    return [standby.name]


@fault("split-brain", "The standby is promoted while the primary lives: two databases take writes.", "SplitBrain", "metadata")
def split_brain(cluster):
    return [_standby(cluster).promote().name]


@fault("endpoint", "The address at which Druid finds its database leads to the standby, which takes no writes.",
       "EndpointNotPrimary", "metadata")
def endpoint(cluster):
    standby = _standby(cluster)
    cluster.endpoint.point_at(standby)
    return [cluster.endpoint.name]


@fault("tables-locked", "A session locks Druid's tables, as CREATE INDEX does: the database is writable, and each write of Druid hangs.",
       "WritesBlocked", "metadata")
def tables_locked(cluster):
    table_locks.lock(cluster.replication.first)
    with contextlib.suppress(TimeoutError):  # an idle Druid writes nothing by itself; this write goes on waiting without its client
        ask.post(cluster.leader().url + "/druid/coordinator/v1/rules/written", [{"type": "loadForever"}], timeout=1,
                 context=cluster.leader().context)
    return [cluster.replication.first.name]


def _standby(cluster):
    if not cluster.replication.standbys:
        raise NotPossible("this lab has no standby of the metadata store")
    return cluster.replication.standbys[0]


@fault("database-left-behind", "The standby is promoted, and Druid's database comes back as its standby: Druid follows the old one.",
       "EndpointNotPrimary", "metadata")
def database_left_behind(cluster):
    left, successor = cluster.replication.first, _standby(cluster)
    left.terminate()  # it ends normally, so that the standby gets all of its log
    successor.promote()
    left.follow_as_it_is(successor).await_ready()
    cluster.leader().read_database()  # by itself, an idle Druid connects again only at its next poll
    return [left.name, successor.name]


# the data

def _holder_of_only_copies(cluster):
    if not cluster.data:
        raise NotPossible("this lab has no segments")
    holder = cluster.data.holder_of_only_copies()
    cluster.data.hide_deep_storage()
    return holder


@fault("historical", "A Historical with the only replica of some segments is killed, and deep storage is away: queries count less.",
       "SegmentsUnavailable", "historical")
def historical(cluster):
    return kill(_holder_of_only_copies(cluster))


@fault("historical-frozen", "Such a Historical is frozen: queries hang, and then count less.", "SegmentsUnavailable", "historical")
def historical_frozen(cluster):
    return freeze(_holder_of_only_copies(cluster))


@fault("historical-unreadable", "A Historical can't read its files: it says that it is ready, and each query that reaches it fails.",
       "DataQueriesFail", "broker", "historical")
def historical_unreadable(cluster):
    if not cluster.data:
        raise NotPossible("this lab has no segments")
    holder = cluster.data.holder_of_only_copies()
    segment_files.make_unreadable(holder)
    return [holder.name]


@fault("rows-missing", "A task replaces the rows of `double` by half of them: Druid misses nothing, and only a named query notices.",
       "NamedQueryFails", "cluster")
def rows_missing(cluster):
    if not cluster.data:
        raise NotPossible("this lab has no segments")
    cluster.data.lose_rows()
    return ["double"]


@fault("stream", "Kafka is frozen: no new row comes, and Druid calls the supervisor healthy. The alert takes three minutes.",
       "IngestionStopped", "ingestion", "overlord")
def stream(cluster):
    if not cluster.ingestion:
        raise NotPossible("this lab has no stream")
    return freeze(cluster.ingestion.kafka)


@fault("stream-slow", "A new spec makes the stream's task read too slowly: the lag grows beyond `max_lag`. That takes three minutes.",
       "DataLate", "overlord")
def stream_slow(cluster):
    if not cluster.ingestion:
        raise NotPossible("this lab has no stream")
    topic = cluster.ingestion.topics[0]
    cluster.ingestion.read(topic, SLOWLY)
    return [topic]


@fault("task-stuck", "The source of a batch task hangs: the task keeps its lock, and the next one waits. The alert takes four minutes.",
       "TasksNotStarted", "overlord")
def task_stuck(cluster):
    if not cluster.data:
        raise NotPossible("this lab has no tasks")
    stuck = cluster.data.read_slowly(STUCK, None)
    cluster.data.ingest_after_lock(STUCK)
    return [stuck]


# Brokers and their balancer

@fault("broker", "One Broker is killed: the other serves alone.", "NodeDown", "broker")
def broker(cluster):
    return kill(cluster.brokers[0])


@fault("brokers", "All Brokers are killed: no query is answered.", "NoneServing", "broker")
def brokers(cluster):
    return kill(*cluster.brokers)


@fault("broker-frozen", "One Broker is frozen: it accepts connections and answers none.", "NodeDown", "broker")
def broker_frozen(cluster):
    return freeze(cluster.brokers[0])


@fault("brokers-frozen", "All Brokers are frozen.", "NoneServing", "broker")
def brokers_frozen(cluster):
    return freeze(*cluster.brokers)


@fault("brokers-stall", "All Brokers pause for 12 s in each 15 s, as in long garbage collections: most queries hang or fail.",
       "NoneServing", "broker")
def brokers_stall(cluster):
    cluster.stalls.begin(cluster.brokers, seconds=12, period=15)
    return [broker.name for broker in cluster.brokers]


@fault("broker-behind", "One Broker is cut off from ZooKeeper, then a Historical ends: the Broker still counts on it.",
       "ViewDiverges", "broker")
def broker_behind(cluster):
    if not cluster.historicals:
        raise NotPossible("this lab has no Historical")
    cluster.zookeeper_paths[cluster.brokers[0].name].black_hole()
    cluster.historicals[0].kill()
    return [cluster.brokers[0].name, cluster.historicals[0].name]


@fault("balancer", "The load balancer before the Brokers is killed: they serve, and nobody reaches them.", "Down", "balancer")
def balancer(cluster):
    return kill(cluster.balancer)


# the network path of druidwatch

@fault("unreachable", "druidwatch is cut off: the cluster is well, and not one answer of it arrives.", "Unreachable", "cluster")
def unreachable(cluster):
    if not cluster.viewpoint:
        raise NotPossible("druidwatch does not watch this lab through paths that could be disturbed")
    cluster.viewpoint.black_hole(*cluster.targets())
    return list(cluster.targets())
