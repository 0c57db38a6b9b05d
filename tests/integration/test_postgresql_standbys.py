"""Unusual set-ups of PostgreSQL: standbys in a cascade, delayed, or fed from an archive; other clients that read the log, but are no
standbys; a managed service; and a pooler that does not know the agent."""
import unittest

from lab.client import Client
from lab.postgresql import SUPERUSER, binaries
from postgresql_stores import Archived, Aurora, BehindAPath, Managed, OnlyArchived, Pooled, PostgreSQLStage, store
from stage import Journal
from stores import LONGEST_HOLD, POLL, TIMEOUT, of, on, silent, wait

NO_CANDIDATE = "metadata NoFailoverCandidate"


class Standbys(PostgreSQLStage):
    @on("read-along", store())
    def test_a_frozen_standby_is_down_though_somebody_else_reads_the_log(self):
        lab, folder = self.primary.lab, self.primary.lab.folder("read-along-wal")
        Client(lab, "read-along-pg_receivewal", [binaries() / "pg_receivewal", "-h", "127.0.0.1", "-p", self.primary.port,
                                                 "-U", SUPERUSER, "-D", folder]).start()
        wait.for_server(lambda: self.primary.query("SELECT count(*) FROM pg_stat_replication") == "2", "both are clients")
        self.provoke("freeze the standby beside pg_receivewal", self.standby.freeze,
                     {of("NodeDown", self.standby): "", NO_CANDIDATE: ""}, within=15 + 4, may=[silent(self.standby)])

    @on("unreached", BehindAPath, nodes=lambda store: store.watched)
    def test_a_standby_that_only_the_agent_does_not_reach_is_not_down(self):
        self.provoke("cut the agent off from the middle of a cascade", self.store.way.black_hole, {silent(self.store.nodes[1]): ""},
                     healing=self.store.way.heal)

    @on("no-grant-alone", store())
    def test_without_the_grant_a_primary_without_standbys_is_not_known_whole(self):
        def revoke_and_kill():
            self.primary.query("REVOKE pg_read_all_stats FROM druidwatch")
            self.standby.kill()
        self.provoke("revoke, and kill the standby", revoke_and_kill,
                     {f"agent TargetUnknown {self.primary.address}": "", of("NodeDown", self.standby): "", NO_CANDIDATE: ""},
                     healing=lambda: self.primary.query("GRANT pg_read_all_stats TO druidwatch") or self.store.repair())

    @on("delayed", store(standbys=2, own={3: {"recovery_min_apply_delay": "1h"}}), max_lag={"time": "2s", "bytes": "1MiB"})
    def test_a_delayed_standby_does_not_lag_and_is_no_candidate(self):
        delayed = self.store.nodes[2]
        def write_on():
            self.primary.write(3)
            wait.until(lambda: self.row(delayed).get("lag_seconds", 0) > 6, 6 + 2 * POLL + TIMEOUT, "it is behind", poll=0.5)
        self.bear("write before a delayed standby", lambda: None, write_on, healing=lambda: None, seconds=5)
        # After a restart, a standby starts its receiver only when it has replayed the log that it has. Here, that takes an hour.
        self.bear("restart a delayed standby", lambda: delayed.restart().await_ready(), healing=lambda: None)
        self.assertEqual(delayed.query("SELECT count(*) FROM pg_stat_wal_receiver"), "0")
        self.provoke("leave only a delayed standby", self.standby.kill, {of("NodeDown", self.standby): "", NO_CANDIDATE: ""})

    @on("archived", Archived, max_lag={"time": "5s"})
    def test_a_standby_that_restores_from_an_archive_is_as_it_should_be(self):
        self.bear("write some of a segment", self.primary.write)

    @on("only-archived", OnlyArchived, nodes=lambda store: store.watched, max_lag={"time": "5m"})
    def test_a_standby_that_never_streamed_does_not_say_that_the_primary_is_gone(self):
        journal = Journal(self.agent, self.identity)
        self.store.way.black_hole()
        try:
            journal.watch(LONGEST_HOLD + POLL + TIMEOUT)
            self.assertEqual(self.row(self.primary)["state"], "silent")
            self.assertLessEqual(set(journal.fired), self.standing)  # NoPrimary waits for a minute
        finally:
            self.store.way.heal()

    @on("managed", Managed)
    def test_a_service_that_hides_replication_tells_who_is_the_primary(self):
        journal = Journal(self.agent, self.identity)
        journal.watch(LONGEST_HOLD + POLL + TIMEOUT)
        self.assertEqual(set(journal.fired), self.standing)
        for alert in journal.fired.values():
            self.assertIn("not supported for Aurora", alert["description"])
        self.assertEqual(self.row(self.primary)["state"], "leading")

    @on("aurora", Aurora)
    def test_aurora_hides_nothing_that_matters_there(self):
        journal = Journal(self.agent, self.identity)
        journal.watch(LONGEST_HOLD + POLL + TIMEOUT)
        self.assertEqual(set(journal.fired), self.standing)
        self.assertEqual(self.row(self.standby)["lag_seconds"], 2)

    @on("not-in-the-pool", lambda lab, prefix: Pooled(lab, prefix=prefix), endpoint=lambda store: store.endpoint)
    def test_a_pooler_that_does_not_know_the_agent_may_still_know_druid(self):
        pool = self.store.pool
        self.provoke("forget the agent's user", lambda: pool.let_in("druid"), {f"agent TargetUnknown {pool.address}": ""}, within=5 + 5,
                     healing=lambda: pool.let_in("druid", "druidwatch"))


if __name__ == "__main__":
    unittest.main()
