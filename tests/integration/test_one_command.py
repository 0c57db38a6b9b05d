"""From the URL of a Router to a message, without a file, and `discover` with a login. The databases are real. Druid's processes and the
chat are stand-ins."""
import os
import re
import signal
import subprocess
import unittest

from lab.agent import default_binary, password_file
from lab.mariadb import MariaDB
from lab.postgresql import DRUIDWATCH_PASSWORD, SUPERUSER, PostgreSQL
from lab.standin_druid import StandInDruid
from lab.webhook import Webhook
from lab.zookeeper import Ensemble
from stage import Lab, wait

SOON = 60  # seconds
# A primary knows only the address of its standby, so both need the same port. Each connection on loopback comes from 127.0.0.1.
PRIMARY_HOST, STANDBY_HOST = "127.0.0.2", "127.0.0.1"


class OneCommand(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())
        self.chat = self.enterContext(Webhook(self.lab))
        self.environment = {**os.environ, "WEBHOOK": self.chat.url + "secret-path"}
        self.to_chat = ["--webhook.url-file=env:WEBHOOK", "--webhook.format=slack"]

    def druid(self, properties):
        return StandInDruid(self.lab, masters=2, brokers=2, routers=1, properties=properties).start().await_ready().open_routers()

    def says(self, status, *arguments):
        done = subprocess.run([default_binary().resolve(), *arguments], cwd=self.lab.root, env=self.environment, capture_output=True,
                              text=True, timeout=SOON)
        self.assertEqual(done.returncode, status, done)
        for secret in ("secret-path", DRUIDWATCH_PASSWORD):
            self.assertNotIn(secret, done.stdout + done.stderr)
        return done.stdout + done.stderr if status else done.stdout

    def start_agent(self, *arguments):
        listen, self.log = f"127.0.0.1:{self.lab.port('agent')}", self.lab.root / "agent.log"
        self.environment["DRUIDWATCH_URL"] = f"http://{listen}"
        with self.log.open("w") as log:
            agent = subprocess.Popen([default_binary().resolve(), "run", *arguments, f"--web.listen-address={listen}"],
                                     env=self.environment, stderr=log)
        self.addCleanup(agent.wait)
        self.addCleanup(agent.terminate)
        wait.until(lambda: 'msg="watching"' in self.log.read_text(), SOON, "the start")
        return agent

    def test_a_fault_reaches_the_chat_and_a_reload_does_not_forget_its_node(self):
        ensemble = Ensemble(self.lab, 3)
        ensemble.start()
        ensemble.await_ready()
        druid = self.druid({"druid.zk.service.host": ensemble.connect_string})
        druid.announce(leader := ensemble.await_leader())
        agent = self.start_agent(druid.routers[0], *self.to_chat)
        said = self.log.read_text()
        self.assertIn("the agent watches 3 ZooKeeper members, 2 masters, 2 Brokers and 1 Router", said)
        self.assertRegex(said, r'msg="not watched" what="The metadata store.* remedy=')
        self.assertNotIn("secret-path", said)
        wait.until(lambda: "healthy" in subprocess.run([default_binary(), "status"], env=self.environment, capture_output=True,
                                                       text=True).stdout, SOON, "the verdict")
        self.assertEqual(self.chat.received, [])

        follower = next(member for member in ensemble.members if member is not leader)
        follower.kill()
        self.chat.await_request(lambda request: follower.address in request.json["text"], SOON)
        agent.send_signal(signal.SIGHUP)
        wait.until(lambda: "was read again" in self.log.read_text(), SOON, "the reload")
        self.assertRegex(self.says(1, "status"), rf"{follower.address} +○ down")

    def test_an_address_that_works_only_inside_the_cluster_is_a_gap_and_no_outage(self):
        hidden = f"127.0.0.1:{self.lab.port('zookeeper')}"
        self.start_agent(self.druid({"druid.zk.service.host": hidden}).routers[0], *self.to_chat)
        self.assertRegex(self.log.read_text(), rf'msg="not watched" what="ZooKeeper \(at {hidden}')
        self.assertNotIn("ZooKeeper member", self.log.read_text())

    def test_a_webhook_can_be_tried_without_a_file(self):
        self.assertRegex(self.says(0, "test-alert", *self.to_chat), "^ok +webhook 1")
        self.assertIn("[FIRING]", self.chat.received[0].json["text"])
        del self.environment["WEBHOOK"]
        self.assertIn("--webhook.url-file: the environment variable WEBHOOK is not set", self.says(1, "test-alert", *self.to_chat))

    def assert_both_nodes_are_found(self, driver, port):
        druid = self.druid({"druid.metadata.storage.type": driver,
                            "druid.metadata.storage.connector.connectURI": f"jdbc:{driver}://{PRIMARY_HOST}:{port}/druid"})
        password_file(self.lab.root, DRUIDWATCH_PASSWORD, "db.password")
        found = self.says(0, "discover", druid.routers[0], "--metadata.password-file=db.password", *self.to_chat)
        self.assertCountEqual(re.findall(r"host=(\S+) port=(\d+)", found), [(PRIMARY_HOST, str(port)), (STANDBY_HOST, str(port))], found)
        (file := self.lab.folder("elsewhere") / "found.yml").write_text(found)
        self.assertRegex(self.says(0, "check", f"--config.file={file}"), "^DRUID OK.*1 metadata store node")
        self.says(0, "test-alert", f"--config.file={file}")

    def test_discover_finds_the_standby_of_postgresql(self):
        primary = PostgreSQL(self.lab, "pg1").initialize()
        standby = PostgreSQL(self.lab, "pg2").follow(primary)
        standby.alter(primary_conninfo=f"host={PRIMARY_HOST} port={primary.port} user={SUPERUSER} application_name=pg2")
        for node in (standby, primary):
            node.terminate()
        standby.port = primary.port
        standby.start().await_ready()  # it answers at the address at which the lab looks for the primary
        primary.configure(listen_addresses=PRIMARY_HOST).start()
        wait.until(lambda: standby.query("SELECT status FROM pg_stat_wal_receiver") == "streaming", SOON, "the standby streams")
        self.assert_both_nodes_are_found("postgresql", primary.port)

    def test_discover_finds_the_replica_of_mariadb(self):
        primary = MariaDB(self.lab, "maria1", {"bind_address": PRIMARY_HOST}).initialize()
        replica = MariaDB(self.lab, "maria2", {"port": primary.port}).follow(primary)
        replica.query(f"STOP SLAVE; CHANGE MASTER TO MASTER_HOST='{PRIMARY_HOST}', MASTER_PORT={primary.port}; START SLAVE")
        wait.until(lambda: replica.query("SELECT COUNT(*) FROM mysql.user WHERE user = 'druidwatch'") == "1", SOON, "the replica's users")
        self.assert_both_nodes_are_found("mysql", primary.port)


if __name__ == "__main__":
    unittest.main()
