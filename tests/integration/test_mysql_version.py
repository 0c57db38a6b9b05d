"""The agent must know everything about the oldest MySQL that conda-forge has, about the newest, and about the one with long-term support.
It logs in with the grants that docs/databases.md names."""
import unittest

from stores import LONGEST_HOLD, StoreStage, of, on, silent, wait
from lab.group_replication import GroupReplication
from lab.mariadb import installed
from lab.mysql import LONG_TERM, NEWEST, OLDEST, MySQLReplication, PlainMySQLReplication

NO_CANDIDATE = "metadata NoFailoverCandidate"
STRICT_SLOW_LOG = {"slow_query_log": 1, "slow_query_log_file": "slow.log", "log_queries_not_using_indexes": 1}
OLD_GROUP = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa"
DISSOLVED_GROUP = {"plugin_load_add": "group_replication.so", "loose_group_replication_group_name": OLD_GROUP,
                   "loose_group_replication_start_on_boot": "OFF"}


def store(**shape):
    return lambda lab, prefix: MySQLReplication(lab, prefix=prefix, **shape)


@unittest.skipUnless(installed(), "MariaDB is not installed, and the lab uses its client for MySQL, too")
class MySQL(StoreStage):
    @on("oldest", store(version=OLDEST))
    def test_the_oldest_is_known_through_and_through(self):
        self.live_through_it()

    @on("long-term", store(version=LONG_TERM, settings=STRICT_SLOW_LOG))
    def test_the_one_with_long_term_support_is_known_through_and_through_and_its_slow_log_stays_empty(self):
        primary = self.store.first
        primary.query("SELECT * FROM information_schema.processlist")  # it must be there, so that we know that the log works
        self.live_through_it()
        log = (primary.data / STRICT_SLOW_LOG["slow_query_log_file"]).read_text()
        self.assertIn("root[root]", log)
        self.assertNotIn("druidwatch[druidwatch]", log)

    @on("newest", store(version=NEWEST, settings=DISSOLVED_GROUP))
    def test_the_newest_is_known_through_and_through_and_the_name_of_a_dissolved_group_does_not_matter(self):
        self.assertEqual(self.store.first.query("SELECT @@group_replication_group_name"), OLD_GROUP)
        self.live_through_it()

    def live_through_it(self):
        primary, replica = self.store.nodes
        broken = {of("ReplicationBroken", replica): "", NO_CANDIDATE: ""}
        for thread in ("IO_THREAD", "SQL_THREAD"):
            self.provoke(f"stop the {thread}", lambda: replica.stop_replication(thread), broken, healing=replica.start_replication)
        self.provoke("connect Druid to the replica", replica.session("left").start, {of("DruidOnStandby", replica): ""}, within=5,
                     healing=lambda: replica.hang_up("druid"))
        self.provoke("revoke", lambda: self.change_grants("REVOKE REPLICATION CLIENT ON *.* FROM druidwatch"),
                     {f"agent TargetUnknown {node.address}": "" for node in self.store.nodes}, within=5,
                     healing=lambda: self.change_grants("GRANT REPLICATION CLIENT ON *.* TO druidwatch"))
        self.provoke("write on the replica", replica.write, {of("ErrantTransactions", replica): "", NO_CANDIDATE: ""},
                     healing=lambda: self.store.build(replica) or self.store.await_streaming())
        self.fail_over()

    def change_grants(self, statement):
        """Ends the agent's sessions afterwards, because new grants count only for new sessions."""
        self.store.first.query(statement)
        self.store.await_streaming()
        for node in self.store.nodes:
            node.hang_up("druidwatch")

    def fail_over(self):
        primary, replica = self.store.nodes
        told = []
        def replace():
            self.store.paths[replica.name].black_hole()
            primary.write(5)
            self.await_lag(replica, transactions=5)
            primary.kill()
            replica.promote()
            told.append(self.await_event("FailedOver")["description"])
        self.provoke("fail over", replace, {of("NodeDown", primary): "", NO_CANDIDATE: ""}, may=["metadata NoPrimary"],
                     healing=lambda: self.store.build(replica) or self.store.repair())
        self.assertIn(" 5 transactions were lost", told[0])

    @on("frozen", store(settings={"performance_schema": "OFF"}))
    def test_without_performance_schema_sessions_of_druid_and_a_frozen_primary_are_known(self):
        primary, replica = self.store.nodes
        self.provoke("connect Druid to the replica", replica.session("left").start, {of("DruidOnStandby", replica): ""}, within=5,
                     healing=lambda: replica.hang_up("druid"))
        cause = "metadata NoPrimary"
        self.provoke("freeze the primary", primary.freeze,
                     {cause: "", of("NodeDown", primary): cause, of("ReplicationBroken", replica): cause},
                     within=15 + 4, may=[silent(primary)])

    @on("without-gtids", lambda lab, prefix: PlainMySQLReplication(lab, prefix=prefix), max_lag={"time": "3s"})
    def test_without_gtids_a_replica_whose_applier_waits_lags(self):
        primary, replica = self.store.nodes
        def block():
            replica.session("lock", "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(3600)", "root").start()
            wait.for_server(lambda: replica.query("SELECT 1 FROM information_schema.processlist WHERE info LIKE 'SELECT SLEEP%'"),
                            "it is locked")
            primary.write()
        self.provoke("block the applier", block, {of("ReplicationLag", replica): "", NO_CANDIDATE: ""}, within=3 + LONGEST_HOLD,
                     may=[of("ReplicationLagSevere", replica)], healing=lambda: replica.hang_up("root"))

    @on("group", lambda lab, prefix: GroupReplication(lab, prefix=prefix))
    def test_a_group_goes_on_without_one_member_and_stops_without_two(self):
        primary, (other, _) = self.store.primary_and_others()
        self.provoke("kill a secondary", other.kill, {of("NodeDown", other): ""})
        # Until the others have elected a primary, the missing primary is the cause.
        self.provoke("kill the primary", primary.kill, {of("NodeDown", primary): None}, may=["metadata NoPrimary"])
        primary, others = self.store.primary_and_others()
        def freeze_both():
            for node in others:
                node.freeze()
        self.provoke("freeze both secondaries", freeze_both, {"metadata CommitsStalled": ""},
                     may=[of("ReplicationBroken", primary), *map(silent, others)])


if __name__ == "__main__":
    unittest.main()
