"""Breaks MariaDB with GTID replication in every way in which it is known to look healthy. Also checks healthy states that look broken."""
import json
import subprocess
import unittest

from stores import ENDPOINT_POLL, LONGEST_HOLD, POLL, TIMEOUT, StoreStage, of, on, silent, wait
from lab.agent import Agent, default_binary
from lab.mariadb import REPLICATION_PASSWORD, MariaDB, MariaReplication, installed
from lab.mysql_proxy import ProxySQL
from lab.path import Path
from stage import yaml

NO_PRIMARY = "metadata NoPrimary"
NO_CANDIDATE = "metadata NoFailoverCandidate"
LAG = 3  # seconds that a replica may be behind until it counts as lagging
REFUSED_SECONDS = 40  # without longer and longer pauses, there would be two logins a second
MOST_REFUSED = 8  # each pause is twice the time since the first of them
HANGING_SECONDS = 30
WITHOUT_TLS = {"ssl": 0}  # since 11.4, a server has a certificate by default
STRICT_SLOW_LOG = {"slow_query_log": 1, "slow_query_log_file": "slow.log", "log_queries_not_using_indexes": 1}


def store(**shape):
    return lambda lab, prefix: MariaReplication(lab, prefix=prefix, **shape)


@unittest.skipUnless(installed(), "MariaDB is not installed")
class MariaDBTraps(StoreStage):
    @property
    def primary(self):
        return self.store.first

    @property
    def replica(self):
        return self.store.replicas[0]

    @property
    def path(self):
        return self.store.paths[self.replica.name]

    def broken(self):
        """The alerts if the only replica does not replicate."""
        return {of("ReplicationBroken", self.replica): "", NO_CANDIDATE: ""}

    def without_a_primary(self):
        return {NO_PRIMARY: "", of("NodeDown", self.primary): NO_PRIMARY, of("ReplicationBroken", self.replica): NO_PRIMARY}

    @on("killed", store())
    def test_a_killed_primary_is_no_primary_and_the_cause_of_all_else(self):
        self.provoke("kill the primary", self.primary.kill, self.without_a_primary())

    @on("frozen", store())
    def test_a_frozen_primary_is_down_once_its_replica_has_lost_it(self):
        self.provoke("freeze the primary", self.primary.freeze, self.without_a_primary(), within=15 + 4, may=[silent(self.primary)])

    # replication that has stopped, but looks healthy

    @on("cut", store())
    def test_a_replica_that_is_cut_off_is_broken(self):
        self.provoke("cut the replica off", self.path.cut, self.broken())

    @on("receiver-stopped", store())
    def test_a_replica_that_does_not_receive_is_broken(self):
        self.provoke("stop the receiver", lambda: self.replica.stop_replication("IO_THREAD"), self.broken())

    @on("applier-stopped", store())
    def test_a_replica_that_does_not_apply_is_broken(self):
        self.provoke("stop the applier", lambda: self.replica.stop_replication("SQL_THREAD"), self.broken())

    @on("applier-blocked", store(), max_lag={"time": f"{LAG}s"})
    def test_a_replica_whose_applier_runs_and_waits_lags(self):
        def block():
            self.replica.session("lock", "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(3600)", "root").start()
            wait.for_server(self.locked, "it is locked")
            self.primary.write()
        self.provoke("block the applier", block, {of("ReplicationLag", self.replica): "", NO_CANDIDATE: ""}, within=LAG + LONGEST_HOLD,
                     may=[of("ReplicationLagSevere", self.replica)], healing=lambda: self.replica.hang_up('root'))

    def locked(self):
        return self.replica.query("SELECT 1 FROM information_schema.processlist WHERE info LIKE 'SELECT SLEEP%'")

    @on("two-sources", lambda lab, prefix: TwoSources(lab, prefix=prefix))
    def test_a_second_source_that_is_lost_is_seen(self):
        self.provoke("lose the second source", self.store.second.kill, self.broken())

    @on("log-removed", store())
    def test_a_replica_whose_log_was_purged_is_broken(self):
        def purge():
            self.path.cut()
            self.primary.hang_up("replica").write(3)  # MariaDB does not remove a log file that a replica is reading
            self.primary.query("FLUSH BINARY LOGS")
            wait.for_server(self.purged, "only the newest log is left", poll=0.2)
            self.path.heal()
        self.provoke("purge its log", purge, self.broken(), healing=lambda: self.replica.leap(self.primary))

    def purged(self):
        """Removes old log files, and tells whether only the newest one is left. MariaDB keeps for a moment what it would need after a
        crash."""
        logs = [line.split("\t")[0] for line in self.primary.query("SHOW BINARY LOGS").splitlines()]
        self.primary.query(f"PURGE BINARY LOGS TO '{logs[-1]}'")
        return len(logs) == 1

    # failovers, good and bad ones

    @on("unfenced", store(replicas=2))
    def test_a_promotion_beside_the_old_primary_is_a_split_brain(self):
        self.provoke("promote beside", self.replica.promote, {"metadata SplitBrain": ""}, within=0, may=[NO_CANDIDATE],
                     healing=self.rebuild)

    @on("old-primary-back", store())
    def test_an_old_primary_that_comes_back_is_a_split_brain(self):
        def come_back():
            self.primary.kill()
            self.replica.promote()
            self.await_event("FailedOver")
            self.primary.start().await_ready()
        # The old primary is down until it has started, which may take longer than the hold of NodeDown.
        self.provoke("come back", come_back, {"metadata SplitBrain": ""}, within=0,
                     may=[NO_CANDIDATE, NO_PRIMARY, of("NodeDown", self.primary)], healing=self.rebuild)

    def rebuild(self):
        self.store.build(self.replica)
        self.store.repair()

    @on("failover", store())
    def test_a_failover_tells_what_was_lost(self):
        told = []
        def fail_over():
            self.path.black_hole()
            self.primary.write(5)
            self.await_lag(self.replica, transactions=5)
            self.primary.kill()
            self.replica.promote()
            told.append(self.await_event("FailedOver")["description"])
        # If the promotion takes long, NoPrimary fires, too. Then it is the cause of the first two.
        self.provoke("fail over", fail_over, {of("NodeDown", self.primary): None, NO_CANDIDATE: None, "metadata FailedOver": ""},
                     may=[NO_PRIMARY], healing=self.rebuild)
        self.assertIn(" 5 transactions were lost", told[0])

    @on("errant", store())
    def test_a_write_on_a_replica_is_known_and_makes_it_no_candidate(self):
        self.provoke("write on the replica", self.replica.write, {of("ErrantTransactions", self.replica): "", NO_CANDIDATE: ""},
                     healing=self.rebuild)

    @on("maintenance", store())
    def test_maintenance_on_a_replica_is_a_warning_and_breaks_no_replication(self):
        def maintain():
            self.replica.query("SET SESSION gtid_domain_id = 2; ANALYZE TABLE druid.log")  # it writes into the replica's own log
            self.primary.write()
        self.provoke("analyze a table on the replica", maintain, {of("ErrantTransactions", self.replica): "", NO_CANDIDATE: ""},
                     healing=self.rebuild)
        (told,) = self.agent.alerts(alert="DruidHaErrantTransactions")
        self.assertEqual(told["severity"], "warning")

    @on("foreign", store())
    def test_a_replica_with_data_of_another_server_is_foreign(self):
        write = "SET SESSION gtid_domain_id = 7, server_id = 9; INSERT INTO druid.log (text) VALUES ('of another server')"
        self.provoke("write as another server", lambda: self.replica.query(write),
                     {of("ForeignNode", self.replica): "", NO_CANDIDATE: ""}, healing=self.rebuild)

    # commits that wait, and sessions that are on the wrong node or find no free connection

    @on("semi-synchronous", store())
    def test_commits_that_wait_for_a_replica_that_is_gone_are_stalled(self):
        self.store.wait_for_replicas(600_000)
        def lose_it():
            self.replica.kill()
            self.primary.session("stuck", "INSERT INTO log (text) VALUES ('stuck')").start()
        self.provoke("kill the replica of waiting commits", lose_it,
                     {"metadata CommitsStalled": "", of("NodeDown", self.replica): "", NO_CANDIDATE: ""})

    @on("semi-synchronous-frozen", store())
    def test_commits_that_hang_while_a_replica_is_attached_are_stalled(self):
        self.store.wait_for_replicas(600_000)
        def freeze_it():
            self.replica.freeze()
            self.primary.session("stuck", "INSERT INTO log (text) VALUES ('stuck')").start()
        self.provoke("freeze the replica of waiting commits", freeze_it, {"metadata CommitsStalled": ""}, within=5 + 10 + POLL,
                     may=[silent(self.replica)])

    @on("degraded", store())
    def test_commits_that_wait_for_nobody_any_more_leave_no_candidate(self):
        self.store.wait_for_replicas(500)
        def degrade():
            self.replica.stop_replication("IO_THREAD")
            self.primary.write()
        self.provoke("time out", degrade, self.broken())

    @on("both-nodes", store())
    def test_a_read_write_split_raises_nothing_and_a_silent_replica_without_a_stream_is_down(self):
        self.bear("connect one host to both nodes", lambda: [node.session("proxy").start() for node in self.store.nodes], seconds=10,
                  healing=lambda: [node.hang_up("druid") for node in reversed(self.store.nodes)])

        def lose():
            self.replica.freeze()
            self.primary.query("KILL " + self.primary.query("SELECT id FROM information_schema.processlist WHERE command = 'Binlog Dump'"))
        self.provoke("lose the replica", lose, {of("NodeDown", self.replica): "", NO_CANDIDATE: ""}, within=20, may=[silent(self.replica)])

    @on("druid-on-replica", store())
    def test_a_session_of_druid_that_stays_on_a_replica_is_known(self):
        self.provoke("connect Druid to the replica", self.replica.session("left").start, {of("DruidOnStandby", self.replica): ""}, within=5,
                     healing=lambda: self.replica.hang_up("druid"))

    # For the agent, the crowd is not Druid. While Druid has sessions, the verdict would be unknown.
    @on("exhausted", lambda lab, prefix: Exhaustible(lab, prefix), endpoint=lambda store: store.endpoint, druid_user="absent")
    def test_a_primary_without_a_free_connection_is_not_down_and_druid_cannot_reach_it(self):
        self.provoke("exhaust its connections", self.store.exhaust, {"metadata EndpointNotPrimary": ""}, within=5,
                     poll=ENDPOINT_POLL, healing=self.store.relieve)

    @on("no-grant", store())
    def test_a_missing_grant_is_told_and_nothing_else(self):
        # After the grant, the agent logs in again by itself.
        self.provoke("revoke", lambda: self.primary.query("REVOKE SLAVE MONITOR ON *.* FROM druidwatch") or self.hang_up(),
                     {f"agent TargetUnknown {node.address}": "" for node in self.store.nodes}, within=5,
                     healing=lambda: self.primary.query("GRANT SLAVE MONITOR ON *.* TO druidwatch"))

    def hang_up(self):
        """Ends the agent's sessions, because new grants count only for new sessions."""
        self.store.await_streaming()
        for node in self.store.nodes:
            node.hang_up("druidwatch")

    @on("refused-logins", store(settings=WITHOUT_TLS))
    def test_a_refused_login_is_tried_ever_more_rarely(self):
        # After 100 logins that were not finished, the server blocks the host of the agent. Druid may run on the same host.
        unencrypted = f"host=127.0.0.1 port={self.replica.port} user=druidwatch sslmode=require"
        section = {**self.watched_as(self.store), "nodes": [unencrypted]}
        before = self.aborted()
        agent = Agent(self.lab, yaml.dump({"global": {"poll": {"database": "500ms"}}, "clusters": [{"name": "x", "metadata_store": section}]}),
                      name="refused").start()
        wait.let_pass(REFUSED_SECONDS)
        agent.kill()
        aborted = self.aborted() - before
        print(f"{aborted} refused logins in {REFUSED_SECONDS} s")
        self.assertTrue(1 < aborted < MOST_REFUSED, f"{aborted} refused logins")

    @on("hanging", store())
    def test_a_server_that_hangs_gets_no_more_logins(self):
        # The server would count each login that the agent gives up, as soon as it works again.
        before = self.aborted()
        self.replica.freeze()
        wait.let_pass(HANGING_SECONDS)
        self.replica.thaw()
        wait.until(lambda: self.row(self.replica)["state"] == "up", POLL + TIMEOUT, "the agent knows that it works again", poll=0.2)
        aborted = self.aborted() - before
        print(f"{aborted} logins given up in {HANGING_SECONDS} s")
        self.assertLessEqual(aborted, 1)

    @on("refused-checks", store(settings=WITHOUT_TLS))
    def test_a_check_that_runs_every_minute_does_not_log_in_each_time(self):
        unencrypted = f"host=127.0.0.1 port={self.replica.port} user=druidwatch sslmode=require"
        file = self.lab.folder("checks") / "druidwatch.yml"
        file.write_text(yaml.dump({"clusters": [{"name": "x", "metadata_store": {**self.watched_as(self.store), "nodes": [unencrypted]}}]}))

        def refused_logins():
            before = self.aborted()
            check = subprocess.run([default_binary(), "check", f"--config.file={file}"], env={"XDG_CACHE_HOME": str(file.parent)},
                                   text=True, capture_output=True)
            self.assertIn("TLS", check.stdout)
            return self.aborted() - before
        self.assertGreater(refused_logins(), 0)
        (memory,) = (file.parent / "druidwatch/failed-logins").iterdir()
        told = json.loads(memory.read_text())
        for moment in ("since", "next"):
            told["logins"][0][moment] -= 3600 * 10**9
        memory.write_text(json.dumps(told))
        self.assertEqual([refused_logins(), refused_logins()], [1, 0])

    def aborted(self):
        return int(self.replica.query("SHOW GLOBAL STATUS LIKE 'Aborted_connects'").split()[1])

    @on("slow-log", store(settings=STRICT_SLOW_LOG),
        endpoint=lambda store: f"host=127.0.0.1 port={store.first.port} user=druidwatch")
    def test_watching_writes_nothing_into_the_logs(self):
        self.primary.query("SELECT * FROM information_schema.processlist")  # it must be there, so that we know that the log works
        self.bear("watch", lambda: None, healing=lambda: None)
        log = (self.primary.data / STRICT_SLOW_LOG["slow_query_log_file"]).read_text()
        self.assertIn("root[root]", log)
        self.assertNotIn("druidwatch[druidwatch]", log)
        self.assertNotIn("user: 'druidwatch'", self.primary.log.read_text())  # it would be there if the agent left without a word

    # ProxySQL sends what begins with SELECT to the replica

    @on("split", lambda lab, prefix: Split(lab, prefix=prefix), endpoint=lambda store: store.endpoint)
    def test_a_read_write_split_leads_druid_to_the_primary_also_after_a_restart(self):
        self.bear("watch through ProxySQL", lambda: None, healing=lambda: None)
        self.provoke("kill the primary behind ProxySQL", self.primary.kill,
                     {**self.without_a_primary(), "metadata EndpointNotPrimary": NO_PRIMARY}, healing=self.restart_late)

    def restart_late(self):
        """Restarts the primary after so long that the agent would log in to ProxySQL only a minute later, if nothing told it to."""
        wait.let_pass(30)
        self.primary.start().await_ready()
        wait.until(lambda: self.verdict("EndpointNotPrimary") == "holds", POLL + ENDPOINT_POLL + TIMEOUT,
                   "the address leads to the primary again", poll=0.2)
        self.store.repair()

    def verdict(self, invariant):
        (cluster,) = [cluster for cluster in self.whole.clusters() if cluster["name"] == self.agent.name]
        (state,) = [verdict["state"] for verdict in cluster["invariants"] if verdict["name"] == invariant]
        return state

    # healthy states that look broken

    @on("writable-replica", store())
    def test_a_replica_that_accepts_writes_is_no_second_primary(self):
        # This is the default of MariaDB and MySQL.
        self.bear("let the replica accept writes", lambda: self.replica.query("SET GLOBAL read_only = 0"))

    @on("reader", store())
    def test_a_server_that_only_innodb_keeps_from_writing_is_no_second_primary(self):
        # So are the readers of Aurora MySQL: read_only is 0, innodb_read_only is 1, and they are no replicas.
        def become_a_reader():
            self.replica.query("STOP ALL SLAVES; RESET SLAVE ALL")
            self.replica.settings["innodb_read_only"], self.replica.read_only = 1, False
            self.replica.restart().await_ready()
        # Unlike a reader of Aurora, it gets no changes. So ReplicationBroken is true, and fires before the repair if the restart is fast.
        self.provoke("make the replica a reader", become_a_reader, {NO_CANDIDATE: ""}, may=[of("ReplicationBroken", self.replica)],
                     healing=self.rebuild_reader)

    def rebuild_reader(self):
        del self.replica.settings["innodb_read_only"]
        self.store.build(self.replica)
        self.store.repair()

    @on("delayed", store(replicas=2, delays={3: 3600}), max_lag={"time": "2s"})
    def test_a_delayed_replica_does_not_lag_and_is_no_candidate(self):
        delayed = self.store.nodes[2]
        self.bear("write before a delayed replica", self.primary.write,
                  lambda: wait.until(lambda: self.row(delayed).get("lag_seconds", 0) > 6, 6 + 2 * POLL + TIMEOUT, "it is behind", poll=0.5),
                  healing=lambda: None, seconds=5)
        self.provoke("leave only a delayed replica", self.replica.kill, {of("NodeDown", self.replica): "", NO_CANDIDATE: ""})


class TwoSources(MariaReplication):
    """The replica also replicates from a second server, with another GTID domain. The short form of its status (SHOW SLAVE STATUS) does
    not have the second source."""

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix=prefix)
        self.second = MariaDB(lab, f"{prefix}elsewhere", {"gtid_domain_id": 7})

    def start(self):
        super().start()
        self.second.start().await_ready()
        self.second.query(f"CREATE USER replica IDENTIFIED BY '{REPLICATION_PASSWORD}'; GRANT REPLICATION SLAVE ON *.* TO replica; "
                          "RESET MASTER; CREATE DATABASE elsewhere")
        (replica,) = self.replicas
        wait.for_server(lambda: replica.replicates, "it has its first source")
        replica.follow(self.second, "elsewhere")
        return self

    def await_streaming(self):
        (replica,) = self.replicas
        wait.for_server(lambda: replica.replicates and len(replica.replication()) == 2, "it has both sources")
        return self

    def repair(self):
        self.second.start().await_ready()
        return self.await_streaming()


class Split(MariaReplication):
    """A store that Druid reaches through ProxySQL."""

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix=prefix)
        self.proxy = ProxySQL(lab, f"{prefix}proxysql", writer=self.first.port, reader=self.replicas[0].port)
        self.endpoint = f"host=127.0.0.1 port={self.proxy.port} user=druidwatch"

    def start(self):
        self.proxy.start()
        return super().start()


class Exhaustible(MariaReplication):
    """A primary whose connections can be used up. Druid has its own path to it."""

    CROWD = 10  # sessions; the smallest value that max_connections takes

    def __init__(self, lab, prefix):
        super().__init__(lab, prefix=prefix)
        self.way = Path(lab, f"{prefix}endpoint", [self.first.port])
        self.endpoint = f"host=127.0.0.1 port={self.way.port} user=druidwatch"

    def start(self):
        super().start()
        self.way.start().await_ready()
        return self

    def exhaust(self):
        """Opens sessions, allows no more than these and the replica's, and then ends the agent's session."""
        for number in range(self.CROWD):
            self.first.session(f"crowd{number}").start()
        wait.for_server(lambda: self.first.query("SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'druid'")
                        == str(self.CROWD), "the crowd is in", poll=0.2)
        self.first.query(f"SET GLOBAL max_connections = {self.CROWD + 1}; KILL USER druidwatch")

    def relieve(self):
        # Connections that the server is just refusing also count, so root may have to wait for a moment, too.
        wait.for_server(lambda: self.first.hang_up("druid"), "root is let in")


if __name__ == "__main__":
    unittest.main()
