"""Switches the failover of real Patroni and repmgr off in every known way, and then kills the primary to see that the alert was true.
Also does what must page nobody, and asks through pgpool-II. The agent has its default holds, and finds the managers itself."""
import re
import signal
import subprocess
import time
import unittest
from functools import partial
from pathlib import Path

import shipped
from lab.agent import password_file
from lab.ok_to_stop import NO, NOT_NOW, YES, expect
from lab.patroni import API_PORT, FAILOVER_WITHIN, Member, Patroni
from lab.pgpool import BehindPgpool
from lab.repmgr import Repmgr
from lab.tls import Authority
from lab.webhook import Webhook
from lab.zookeeper import Ensemble
from stage import WHOLE, Agent, Journal, alerting, wait, yaml
from stores import StoreStage, of, on

NO_CANDIDATE, NO_PRIMARY, STORE_LOST = "metadata NoFailoverCandidate", "metadata NoPrimary", "metadata ManagerStoreLost"
TOLD_WITHIN = 60  # seconds
GRANTS = re.findall(r"^    ((?:GRANT|REVOKE) .*repmgr.*);$", (Path(__file__).parents[2] / "docs/databases.md").read_text(), re.MULTILINE)


class Managed(StoreStage):
    @classmethod
    def configuration(cls, stores):
        cls.password = password_file(cls.lab.root)  # only once, because other tests read it at any time
        return yaml.dump({"clusters": [{"name": cls.bodies[name].store[0], "metadata_store": cls.section(name, store)}
                                       for name, store in stores.items()], "alerting": alerting()})

    @classmethod
    def watched_as(cls, store):
        def words(server):
            return f"host={getattr(server, 'host', '127.0.0.1')} port={server.port} dbname=druid user=druidwatch"
        return {"kind": "postgresql", "password_file": str(cls.password),
                "nodes": [words(node) for node in store.nodes],
                **({"endpoint": words(store.endpoint)} if hasattr(store, "endpoint") else {})}

    @classmethod
    def prepare(cls, _, store):
        if isinstance(store, Repmgr):
            store.first.query(";".join(GRANTS), "repmgr")
        for node in store.nodes:
            if isinstance(node, Member):
                cls.addClassCleanup(node.crash)

    def await_known(self):
        self.primary, self.standby = self.store.nodes[:2]
        self.await_spare(self.spares())
        wait.until(lambda: self.shown()["stands"], 15, "the sessions of a manager leave no doubt about Druid's user", poll=1)

    def spares(self):
        """Also with two standbys: repmgr needs the votes of both, and Patroni promotes only a synchronous one."""
        return 1

    def shown(self):
        return next(one for one in self.whole.clusters() if one["name"] == self.agent.name)

    def await_spare(self, number):
        wait.perhaps(lambda: self.shown()["headroom"]["metadata"] == number, TOLD_WITHIN, poll=1)
        self.assertEqual(self.shown()["headroom"]["metadata"], number, self.shown()["sentence"])

    def told(self, name, within=TOLD_WITHIN, cause=None):
        journal, began = Journal(self.agent), time.monotonic()
        self.await_fired(journal, {name: cause}, within, self.agent.name)
        print(f"{self.agent.name}: after {time.monotonic() - began:.0f} s: {journal.fired[name]['description']}", flush=True)
        return journal.fired[name]["description"]

    def pages(self):
        """Also those that have resolved."""
        return [alert["description"] for alert in self.agent.alerts(severity="critical") if alert["state"] != "pending"]

    def is_promoted(self):
        return wait.perhaps(lambda: self.standby.is_primary, FAILOVER_WITHIN, poll=2)

    def assert_failover_is_off(self, words):
        self.assertIn(words, self.told(NO_CANDIDATE))
        self.await_spare(0)
        getattr(self.primary, "crash", self.primary.kill)()
        self.told(NO_PRIMARY, 10)
        self.assertFalse(self.is_promoted())


class EachManager(Managed):
    @on("paused", Patroni)
    def test_a_switchover_pages_nobody_and_a_pause_warns(self):
        self.primary.ctl("switchover", "--candidate", self.standby.name, "--force")
        self.primary, self.standby = self.standby, self.primary
        self.told("metadata FailedOver")
        wait.until(lambda: "led to the new primary after" in self.await_event("FailedOver")["description"], 30, "the outage ends", poll=1)
        self.await_spare(1)
        self.await_calm()
        self.assertEqual(self.pages(), [])
        self.primary.ctl("pause")
        self.assert_failover_is_off("patronictl resume")

    @on("repmgr-paused", Repmgr)
    def test_repmgr_is_paused(self):
        self.store.ctl(self.primary, "service", "pause")
        self.assert_failover_is_off("repmgr service unpause")

    @on("pgpool", BehindPgpool)
    def test_pgpool_pages_only_if_druid_can_not_write(self):
        pgpool = self.store.endpoint
        self.primary.session("druid", port=pgpool.port).start()
        wait.for_server(lambda: self.standby.sessions("druid"), "pgpool-II has a session on the standby")
        wait.let_pass(35)  # longer than the hold of DruidOnStandby
        self.assertEqual(self.pages(), [])
        pgpool.users = ["druid"]
        pgpool.kill().start().await_ready()
        wait.let_pass(15)
        self.assertIn("failed to authenticate", str(self.shown()))
        self.assertEqual(self.pages(), [])
        pgpool.kill()
        self.told("metadata EndpointNotPrimary", 20)


@unittest.skipUnless(WHOLE, "scripts/test --release runs it")
class PatroniIsOff(Managed):
    @on("nofailover", Patroni)
    def test_by_a_tag(self):
        self.standby.reload(nofailover=True)
        self.assert_failover_is_off("tag nofailover")

    @on("dead", Patroni)
    def test_by_its_death(self):
        self.standby.kill()
        self.assert_failover_is_off("no running Patroni")

    @on("nosync", partial(Patroni, synchronous_mode=True))
    def test_without_a_synchronous_standby(self):
        self.standby.reload(nosync=True)
        self.assert_failover_is_off("is not synchronous")

    @on("behind", Patroni)
    def test_by_its_limit_of_lag(self):
        sender = int(self.primary.query("SELECT pid FROM pg_stat_replication"))
        next(process for process in self.primary.postgres() if process.pid == sender).signal_alone(signal.SIGSTOP)
        self.primary.write(4)
        self.assert_failover_is_off("maximum_lag_on_failover")

    @on("failsafe", partial(Patroni, failsafe_mode=True))
    def test_without_its_store_in_failsafe_mode(self):
        wait.let_pass(20)  # two loops, until the leader has listed all members for the failsafe mode
        self.store.dcs.kill()
        self.assert_failover_is_off("does not reach its store")

    @on("etcd", Patroni)
    def test_without_its_store_and_the_same_node_again_is_no_failover(self):
        self.standby.reload(nofailover=True)
        self.store.dcs.kill()
        self.told(STORE_LOST)
        self.told(NO_PRIMARY, cause=STORE_LOST)
        self.store.dcs.start()
        wait.for_server(lambda: not self.agent.alerts(alert="DruidHaNoPrimary", state="firing"), "it is promoted again", poll=1)
        self.assertEqual(self.agent.alerts(alert="DruidHaFailedOver"), [])


@unittest.skipUnless(WHOLE, "scripts/test --release runs it")
class PatroniWorks(Managed):
    @on("planned", partial(Patroni, synchronous_mode="quorum"))
    def test_restarts_and_a_reinit_page_nobody(self):
        for words in (("restart", self.primary.name), ("restart", self.standby.name), ("reinit", self.standby.name, "--wait")):
            self.primary.ctl(words[0], "druid", *words[1:], "--force")
            wait.let_pass(20)
            self.await_spare(1)
        self.assertEqual(self.pages(), [])
        self.primary.crash()
        self.assertTrue(self.is_promoted())

    @on("silent", Patroni)
    def test_a_silent_host_is_down_when_it_is_replaced(self):
        self.primary.signal_host(signal.SIGSTOP)
        self.assertTrue(self.is_promoted())
        self.told(of("NodeDown", self.primary), 20)

    @on("slow", Patroni)
    def test_a_patroni_that_hangs_is_unknown_and_delays_nothing(self):
        audit = subprocess.run([self.whole.binary, "audit", f"--config.file={self.whole.config_file}"], capture_output=True, text=True)
        self.assertIn("Patroni would promote it", audit.stdout)
        self.standby.freeze()
        self.await_spare(None)
        wait.let_pass(20)
        self.assertEqual(self.agent.alerts(state="firing"), [])
        self.primary.crash()
        self.told(NO_PRIMARY, 8)

    @on("tls", Patroni)
    def test_the_file_names_port_and_tls(self):
        authority = Authority(self.lab)
        key = self.standby.folder / "both.pem"
        key.write_bytes(authority.sign("patroni").both.read_bytes())
        self.standby.api |= {"certfile": key, "listen": f"{self.standby.host}:{API_PORT + 1}"}
        self.standby.reload()
        self.await_spare(None)
        tls = {"ca_file": str(authority.pem), "server_name": "localhost"}
        ways = {"port": API_PORT + 1, "urls": [f"https://{node.host}:{API_PORT + 1}" for node in self.store.nodes]}
        clusters = [{"name": name, "metadata_store": self.watched_as(self.store) | {"failover_manager": {name: value, "tls": tls}}}
                    for name, value in ways.items()]
        agent = Agent(self.lab, yaml.dump({"clusters": clusters}), name="with-tls").start().await_ready()
        wait.until(lambda: [one["headroom"]["metadata"] for one in agent.clusters()] == [1, 1], 10, "Patroni answers by TLS")

    @on("zookeeper", lambda lab, prefix: Patroni(lab, prefix, Ensemble(lab)))
    def test_a_lost_zookeeper_is_one_page(self):
        members = self.store.zookeeper.members
        with Webhook(self.lab) as webhook:
            manager = shipped.alertmanager(self.lab, webhook).start().await_ready()
            cluster = {"name": "both", "zookeeper": {"ensemble": [one.address for one in members]},
                       "metadata_store": self.watched_as(self.store)}
            agent = Agent(self.lab, yaml.dump({"clusters": [cluster], "alerting": {"alertmanagers": [manager.url]}}), name="both")
            agent.start().await_ready()
            for member in members[1:]:
                member.kill()
            agent.await_alert("DruidHaNoPrimary", TOLD_WITHIN)
            wait.let_pass(20)  # longer than group_wait
            self.assertEqual(shipped.notified(webhook, "critical"), [{("zookeeper", "QuorumLost"): "firing"}])


@unittest.skipUnless(WHOLE, "scripts/test --release runs it")
class WithRepmgr(Managed):
    @on("works", Repmgr)
    def test_a_spare_is_promoted(self):
        self.primary.kill()
        self.assertTrue(self.is_promoted())

    @on("stopped", Repmgr)
    def test_without_repmgrd(self):
        self.store.daemons[1].kill()
        self.assert_failover_is_off("no running repmgrd")

    @on("frozen", Repmgr)
    def test_with_a_repmgrd_that_hangs(self):
        self.store.daemons[1].freeze()
        self.assert_failover_is_off("does not see the primary")

    @on("priority", Repmgr)
    def test_with_priority_0(self):
        self.store.register(self.standby, priority=0)
        self.store.daemons[1].restart()
        self.assert_failover_is_off("priority=0")

    @on("location", Repmgr)
    def test_in_another_location(self):
        self.store.register(self.standby, location="elsewhere")
        self.store.daemons[1].restart()
        self.assert_failover_is_off("another location")

    @on("minority", partial(Repmgr, standbys=2))
    def test_without_a_majority(self):
        self.store.daemons[2].kill()
        self.store.nodes[2].kill()
        self.assert_failover_is_off("majority")

    @on("refused", Repmgr)
    def test_without_the_grant_it_is_unknown(self):
        self.primary.query("REVOKE USAGE ON SCHEMA repmgr FROM druidwatch", "repmgr")
        self.await_spare(None)
        self.assertIn("permission denied for schema repmgr", self.shown()["sentence"])


@unittest.skipUnless(WHOLE, "scripts/test --release runs it")
class OkToStop(Managed):
    """Each store has two standbys. After a yes for the primary, a standby must be promoted; after a no, none."""

    accepted = ("--accept=failover",)

    def accept_absent_standby(self):
        """For five minutes after a standby's end, the agent waits for its restart."""
        self.accepted += ("--accept=other-parts",)

    def spares(self):
        return 2 if "quorum" in self.agent.name else 1

    def ask(self, status, *nodes):
        names = [f"{getattr(node, 'host', '127.0.0.1')}:{node.port}" for node in nodes]
        return expect(status, f"--url={self.whole.url}", *self.accepted, *(["--wait=90s"] if status == YES else []), *names)

    def stop(self, status, *nodes, left=None):
        print(self.ask(status, *nodes), flush=True)
        for node in reversed(nodes):  # the primary last
            getattr(node, "crash", node.kill)()
        left = left or [node for node in self.store.nodes if node not in nodes]
        self.assertEqual(bool(wait.perhaps(lambda: any(node.is_primary for node in left), FAILOVER_WITHIN, poll=2)), status == YES)

    def synchronous_first(self):
        name = self.primary.query("SELECT application_name FROM pg_stat_replication WHERE sync_state = 'sync'")
        return sorted(self.store.nodes[1:], key=lambda node: node.name != name)

    @on("sync-handover", partial(Patroni, standbys=2, synchronous_mode=True))
    def test_patroni_hands_the_synchronous_role_over(self):
        synchronous, other = self.synchronous_first()
        self.ask(NO, self.primary, synchronous)
        self.assertIn("Patroni chooses", self.ask(YES, synchronous))
        synchronous.process.signal_alone(signal.SIGTERM)
        wait.for_server(lambda: not synchronous.postgres(), "the standby has stopped", poll=1)
        self.primary.write(1)
        self.accept_absent_standby()
        self.stop(YES, self.primary, left=[other])

    @on("sync-zone", partial(Patroni, standbys=2, synchronous_mode=True))
    def test_the_synchronous_standby_alone_is_promoted(self):
        self.stop(YES, self.primary, self.synchronous_first()[1])

    @on("quorum-both", partial(Patroni, standbys=2, synchronous_mode="quorum"))
    def test_quorum_mode_with_all_voters(self):
        self.stop(YES, self.primary)

    @on("quorum-one", partial(Patroni, standbys=2, synchronous_mode="quorum"))
    def test_quorum_mode_with_one_of_two_voters(self):
        self.stop(NO, self.primary, self.standby)

    @on("quorum-later", partial(Patroni, standbys=2, synchronous_mode="quorum"))
    def test_quorum_mode_after_patroni_has_dropped_a_voter(self):
        self.standby.crash()
        self.await_spare(1)
        self.accept_absent_standby()
        self.ask(NOT_NOW, self.primary)
        self.stop(YES, self.primary, left=self.store.nodes[2:])

    @on("repmgr-both", partial(Repmgr, standbys=2))
    def test_repmgr_with_all_voters(self):
        self.stop(YES, self.primary)

    @on("repmgr-one", partial(Repmgr, standbys=2))
    def test_repmgr_with_one_of_two_voters(self):
        self.assertIn("no other database node may fail", self.ask(YES, self.standby))
        self.store.daemons[1].kill()  # as on a lost host. A repmgrd that lives takes its dead node out of the voters.
        self.stop(NO, self.primary, self.standby)


if __name__ == "__main__":
    unittest.main()
