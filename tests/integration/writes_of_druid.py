"""Real Druid loses its database, or can't write to it. `scripts/test --release writes` runs these tests. They need root."""
import subprocess
import unittest
from contextlib import closing

from lab import network, ok_to_stop
from lab.artifacts import druid_classpath, mysql_extension
from lab.druid import Broker, Historical, Master, needed_properties
from lab.firewall import Firewall
from lab.mariadb import MariaReplication
from lab.place import in_parallel
from lab.postgresql import DRUID_PASSWORD
from lab.replication import Replication
from lab.users.requests import Failover, write_rule
from lab.writer import mysql_session, writing
from lab.zookeeper import Ensemble
from stage import Lab, ask, wait
from writes_stage import WRITES_BLOCKED, WritesStage, store_section

WITH_MYSQL = 25  # mirrors of Maven may lack the extension of newer releases
POSTGRESQL_MODULE = "org.apache.druid.metadata.storage.postgresql.PostgreSQLMetadataStorageModule"  # Druid does not start with both
STANDBY_WARNS_WITHIN = 300
POLLS_EVERY = 60  # seconds between two statements of a standby master


def setUpModule():
    """Downloads come first, because the lab's network has only loopback."""
    druid_classpath()
    druid_classpath(WITH_MYSQL)
    mysql_extension(WITH_MYSQL)
    network.leave_the_machine()


class RealDruid(WritesStage):
    def make(self, make_store, **options):
        self.lab = lab = self.enterContext(Lab(in_memory=True))
        self.ensemble, self.store = Ensemble(lab), make_store(lab).start().await_streaming()
        self.primary = self.store.first
        shared = needed_properties(lab.folder("storage"), self.ensemble.connect_string, self.primary.address)
        shared["druid.coordinator.startDelay"] = "PT1S"
        self.masters = self.leader, self.standby = [Master(lab, f"master{number}", shared, **options) for number in (1, 2)]
        self.brokers = [Broker(lab, f"broker{number}", shared, **options) for number in (1, 2)]
        self.druids = [*self.masters, *self.brokers, Historical(lab, "historical", shared, **options)]

    def start(self):
        self.ensemble.start().await_ready()
        self.leader.start().await_ready()
        wait.for_server(lambda: self.leader.leads() and self.leader.leads("overlord"), "the first master leads in both roles")
        in_parallel([druid.start().await_ready for druid in self.druids])
        # Before Druid 32, only this shows a command that the duties have run (docs/safety.md).
        wait.for_server(lambda: ask.get(self.leader.url + "/druid/coordinator/v1/loadqueue?simple").json, "the Historical has a queue")
        self.watch_druid()

    def watch_druid(self):
        self.watch(self.enterContext(Lab()), metadata_store=store_section(self.lab, self.store, self.primary),
                   zookeeper={"ensemble": [member.address for member in self.ensemble.members]},
                   druid={"coordinators": [master.url for master in self.masters], "brokers": [broker.url for broker in self.brokers]})

    def start_writer(self):
        self.writer = self.enterContext(writing(lambda: write_rule(Failover(self.masters))))

    def test_on_mariadb_a_lock_and_a_changed_password_page(self):
        self.make(MariaReplication, release=WITH_MYSQL)
        for druid in self.druids:
            druid.properties |= {"druid.extensions.loadList": f'["{mysql_extension(WITH_MYSQL)}"]', "druid.metadata.storage.type": "mysql",
                                 "druid.modules.excludeList": f'["{POSTGRESQL_MODULE}"]',
                                 "druid.metadata.mysql.driver.driverClassName": "org.mariadb.jdbc.Driver",
                                 "druid.metadata.storage.connector.connectURI": f"jdbc:mysql://{self.primary.address}/druid"}
        self.start()
        self.start_writer()
        for answer in self.expect_about_stop(ok_to_stop.YES, self.leader):  # both masters have the same address
            self.assertRegex(answer, "(?is)not checked.*(database|metadata store)")

        self.begin()
        with closing(mysql_session(self.primary, "root")) as backup:
            backup.run("FLUSH TABLES WITH READ LOCK")
            self.expect_page(WRITES_BLOCKED, "lock")
        self.expect_recovery()

        self.agent.terminate()
        self.watch_druid()  # with a new Alertmanager, because the old one would send the next page only after its group_interval
        self.primary.query("ALTER USER druid IDENTIFIED BY 'another'")
        self.primary.hang_up("druid")
        alert = self.expect_page("metadata LeaderWithoutDatabase", "Access denied for user")
        self.assertNotIn(DRUID_PASSWORD, str(alert))
        self.primary.query(f"ALTER USER druid IDENTIFIED BY '{DRUID_PASSWORD}'")
        self.expect_recovery()

    def test_an_idle_druid_raises_nothing_and_a_standby_without_its_database_warns(self):
        self.make(Replication)
        for number, master in enumerate(self.masters, 1):
            host = f"192.0.2.{number}"
            subprocess.run(["ip", "address", "add", host, "dev", "lo"], check=True)
            master.address, master.url = f"{host}:{master.port}", f"http://{host}:{master.port}"
            master.properties["druid.host"] = host
            master.properties["druid.metadata.storage.connector.connectURI"] += f"?localSocketAddress={host}"
        with (self.primary.data / "pg_hba.conf").open("a") as rules:
            rules.write("host druid druid 192.0.2.0/24 scram-sha-256\n")
        self.primary.query("SELECT pg_reload_conf()")
        firewall = Firewall(self.masters)
        self.start()
        self.journal.watch(STANDBY_WARNS_WITHIN)
        self.start_writer()
        self.expect_only()
        for answer in self.expect_about_stop(ok_to_stop.YES, self.leader):
            self.assertNotRegex(answer, "(?is)not checked.*(database|metadata store)")

        self.begin()
        with firewall.refused([self.standby], [self.primary.port]):
            self.expect_warning(f"master StandbyWithoutDatabase {self.standby.address}",
                                also=["coordinator NoStandby", "overlord NoStandby"], within=STANDBY_WARNS_WITHIN)
            for answer in self.expect_about_stop(ok_to_stop.NOT_NOW, self.leader):
                self.assertRegex(answer, "database|metadata store")
        self.expect_recovery(within=2 * POLLS_EVERY)


if __name__ == "__main__":
    unittest.main()
