"""Real ZooKeeper, PostgreSQL and MariaDB have certificates that end soon, and get new ones. libfaketime lets an hour pass for the agent.
test_druid_tls.py has real Druid."""
import os
import subprocess
import time
import unittest
from pathlib import Path

from lab.agent import password_file
from lab.mariadb import MariaDB
from lab.postgresql import PostgreSQL
from lab.tls import Authority, ZooKeeperTls
from lab.zookeeper import Ensemble
from measured import Metrics
from stage import Agent, Lab, wait, yaml

ALERT = "DruidHaCertificateExpiring"
OLD, NEW = {"days": 365, "age": 358}, {"days": 1}
DAY = 86400  # seconds


class Certificates(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab(in_memory=True))
        self.authority = Authority(self.lab, days=3650)
        self.clock = self.lab.root / "clock"
        self.set_clock(0)

    def set_clock(self, minutes):
        self.clock.with_suffix(".next").write_text(f"+{minutes}m")
        self.clock.with_suffix(".next").replace(self.clock)

    def watch(self, alerting=None, **sections):
        [library] = Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
        file = {"clusters": [{"name": "lab", **sections}], "alerting": {"overrides": [{"alert": ALERT, "hold": "2s"}], **(alerting or {})}}
        # jemalloc reads the clock when it starts, and libfaketime calls malloc then. So the usual malloc and new come first.
        variables = {"LD_PRELOAD": f"{library} libc.so.6 libstdc++.so.6", "FAKETIME_TIMESTAMP_FILE": str(self.clock),
                     "FAKETIME_CACHE_DURATION": "1"}
        self.agent = Agent(self.lab, yaml.dump(file), variables=variables).start().await_ready()

    def watch_database(self, node, kind, words):
        line = f"host=127.0.0.1 port={node.port} dbname=druid user=druidwatch {words}"
        self.watch(metadata_store={"kind": kind, "nodes": [line], "password_file": str(password_file(self.lab.root))})

    def days_left(self):
        # Just after the clock has jumped, the agent's results are too old, so it exports no metric of a cluster.
        metrics = wait.until(lambda: (scrape := Metrics(self.agent))["druid_ha_alerts"] and scrape, 5, "new results")
        ends = metrics["druid_ha_certificate_expiry_timestamp_seconds"]
        return {one.labels["holder"]: round((one.value - time.time()) / DAY) for one in ends}

    def assert_renewal_is_seen_after_an_hour(self, node, renew, logins):
        name = f"127.0.0.1:{node.port}"
        self.assertIn(f"the certificate of {name} ends at", self.agent.await_alert(ALERT, 20)["description"])
        before = logins()
        renew()
        wait.stays(lambda: self.days_left() == {name: 7}, 6, "the session is kept", poll=1)
        self.assertEqual(logins(), before)
        self.set_clock(61)
        self.agent.await_quiet(20, alert=ALERT)
        wait.stays(lambda: self.days_left() == {name: 1}, 5, "the new certificate is known", poll=1)
        # The check of new sessions logs in every 45 s, from 30 s after the start. It may come at the jump, and once more.
        self.assertIn(logins() - before, (1, 2, 3))
        self.assertEqual(self.agent.alerts(severity="critical"), [])

    def test_postgresql(self):
        node = PostgreSQL(self.lab, "pg").initialize()
        file = node.folder / "both.pem"

        def install(dates):
            file.write_bytes(self.authority.sign("pg", **dates).both.read_bytes())
            file.chmod(0o600)
            os.chown(file, node.data.stat().st_uid, -1)
            node.query("SELECT pg_reload_conf()")

        install(OLD)
        node.configure(ssl="on", ssl_cert_file=file, ssl_key_file=file, log_connections="on").restart().await_ready()
        self.watch_database(node, "postgresql", f"sslmode=verify-full sslrootcert={self.authority.pem}")
        audit = subprocess.run([self.agent.binary, "audit", f"--config.file={self.agent.config_file}"], capture_output=True, text=True)
        self.assertRegex(audit.stdout, "FAILED +No TLS certificate ends soon")
        self.assert_renewal_is_seen_after_an_hour(node, lambda: install(NEW),
                                                  lambda: node.log_tail(1000).count("authorized: user=druidwatch"))
        since_renewal = node.log_tail(1000).rpartition("SIGHUP")[2]  # the lab's own psql leaves a handshake unfinished
        self.assertIn("user=druidwatch", since_renewal)
        self.assertNotRegex(since_renewal, "FATAL|could not|SSL error")

    def test_mariadb(self):
        file = self.authority.sign("mariadb", **OLD).both
        node = MariaDB(self.lab, "mariadb", {"ssl_cert": file, "ssl_key": file, "general_log": 1, "general_log_file": "general.log"})
        node.initialize()

        def renew():
            self.authority.sign("mariadb", **NEW)
            node.query("FLUSH SSL")

        failed = node.query("SHOW GLOBAL STATUS LIKE 'Aborted_c%'")
        self.watch_database(node, "mysql", "sslmode=require")
        self.assert_renewal_is_seen_after_an_hour(node, renew, lambda: (node.data / "general.log").read_text().count("Connect\tdruidwatch"))
        self.assertEqual(node.query("SHOW GLOBAL STATUS LIKE 'Aborted_c%'"), failed)

    def test_zookeeper_and_the_agents_own_certificate_are_one_alert(self):
        tls = ZooKeeperTls(self.authority)
        self.authority.sign("server", **OLD)
        own = self.authority.sign("watcher", **OLD)
        [member] = Ensemble(self.lab, 1, tls=tls).start().await_ready().members
        self.watch(zookeeper={"ensemble": [member.address],
                              "tls": {"ca_file": str(self.authority.pem), "cert_file": str(own.pem), "key_file": str(own.key)}})
        self.assertRegex(self.agent.await_alert(ALERT, 20)["description"], rf"{member.address}.*this agent \(watcher\)")
        self.assertEqual(len(self.agent.alerts(alert=ALERT)), 1)
        self.authority.sign("watcher", **NEW)
        wait.until(lambda: self.days_left() == {member.address: 7, "watcher": 1}, 20, "the agent has read its new certificate")
        self.authority.sign("server", **NEW)
        member.restart().await_ready()
        self.agent.await_quiet(30, alert=ALERT)

    def test_a_server_outside_of_the_clusters(self):
        file, web = self.authority.sign("peer", **OLD).both, self.lab.root / "web.yml"
        web.write_text(yaml.dump({"tls_server_config": {"cert_file": str(file), "key_file": str(file)}}))
        zookeeper = {"ensemble": [f"127.0.0.1:{self.lab.port('nobody')}"]}
        peer = Agent(self.lab, yaml.dump({"clusters": [{"name": "lab", "zookeeper": zookeeper}]}), [f"--web.config.file={web}"], "peer")
        url = peer.start().url.replace("http:", "https:")
        self.watch({"peers": [url], "peers_client": {"tls": {"ca_file": str(self.authority.pem)}}}, zookeeper=zookeeper)
        self.assertIn(url.removeprefix("https://"), self.agent.await_alert(ALERT, 30, tier="agent")["description"])
        self.assertEqual(Metrics(self.agent).value("druidwatch_certificates_expiring"), 1)
        self.authority.sign("peer", **NEW)
        wait.let_pass(3)  # until the peer has read the file
        self.set_clock(61)
        self.agent.await_quiet(30, alert=ALERT)


if __name__ == "__main__":
    unittest.main()
