"""Galera clusters with three members. Each member accepts writes while it sees most of the others. It says read_only=0 even if it
accepts none."""
import unittest

from stores import StoreStage, of, on, silent, wait
from lab.galera import ArbitratedGalera, Galera
from lab.mariadb import installed

NO_PRIMARY = "metadata NoPrimary"
NOTICES = 5  # seconds until members go on without a silent one


def cluster(lab, prefix):
    return Galera(lab, prefix=prefix)


@unittest.skipUnless(installed(), "MariaDB is not installed")
class GaleraTraps(StoreStage):
    @on("one-lost", cluster)
    def test_one_member_may_go_or_freeze_and_the_last_two_each_take_writes(self):
        one, two, _ = self.store.nodes
        self.provoke("kill one member", one.kill, {of("NodeDown", one): ""}, within=10)
        self.provoke("freeze one member", two.freeze, {of("NodeDown", two): ""}, within=10 + NOTICES, may=[silent(two)])
        self.bear("restart one member", lambda: two.restart().await_ready(), lambda: wait.for_server(self.store.whole, "all are back"))

    @on("arbitrated", ArbitratedGalera)
    def test_an_arbitrator_does_not_hide_a_frozen_member(self):
        _, other = self.store.nodes
        self.provoke("freeze one of two members", other.freeze, {of("NodeDown", other): "", "metadata NoFailoverCandidate": ""},
                     within=15 + NOTICES, may=[silent(other)])

    @on("two-killed", cluster)
    def test_the_last_of_three_is_no_primary(self):
        last, *others = self.store.nodes
        def kill_both():
            for node in others:
                node.kill()
            wait.for_server(lambda: last.status("cluster_status") == "non-Primary", "it knows that it is alone")
        self.provoke("kill two members", kill_both,
                     {NO_PRIMARY: "", "metadata CommitsStalled": None, **{of("NodeDown", node): None for node in others}},
                     may=["metadata NoFailoverCandidate"])

    @on("two-frozen", cluster)
    def test_the_last_of_three_that_answers_has_no_quorum(self):
        last, *others = self.store.nodes
        def freeze_both():
            for node in others:
                node.freeze()
            wait.for_server(lambda: last.status("cluster_status") == "non-Primary", "it knows that it is alone")
        self.provoke("freeze two members", freeze_both, {"metadata CommitsStalled": None},
                     may=[NO_PRIMARY, "metadata NoFailoverCandidate", of("ReplicationBroken", last),
                          *(of("NodeDown", node) for node in others), *map(silent, others)])


if __name__ == "__main__":
    unittest.main()
