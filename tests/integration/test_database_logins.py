"""Real servers refuse only the agent, or ask for its password in an unsafe way. Nobody is paged, and no account is locked."""
import os
import subprocess
import unittest

from lab.agent import password_file
from lab.mariadb import MariaDB
from lab.postgresql import DRUIDWATCH_PASSWORD, PostgreSQL
from lab.tls import Authority
from stage import Agent, Lab, wait, yaml


class Logins(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab(in_memory=True))
        self.certificate = Authority(self.lab).sign("database")

    def file_for(self, node, words):
        line = f"host=127.0.0.1 port={node.port} dbname=druid {words}"
        return yaml.dump({"global": {"poll_timeout": "6s"}, "clusters": [{"name": "lab", "metadata_store": {
            "kind": "mariadb" if isinstance(node, MariaDB) else "postgresql", "nodes": [line], "endpoint": line,
            "password_file": str(password_file(self.lab.root))}}]})

    def check(self, node, words):
        """The standard input stays open, so a question there would hang."""
        agent = Agent(self.lab, self.file_for(node, words))
        agent.prepare()
        reader, writer = os.pipe()
        with os.fdopen(reader) as stdin, os.fdopen(writer, "w"):
            return subprocess.run([agent.binary, "check", f"--config.file={agent.config_file}", "--timeout=6s"], stdin=stdin, timeout=30,
                                  env=os.environ | {"XDG_CACHE_HOME": str(self.lab.root)}, capture_output=True, text=True)

    def assert_unknown(self, node, words, why):
        with self.subTest(words):
            result = self.check(node, words)
            self.assertEqual(result.returncode, 1, result.stdout)  # the warning TargetUnknown
            self.assertIn(why, result.stdout)

    def test_a_read_only_postgresql_is_no_refusal_but_an_outage(self):
        node = PostgreSQL(self.lab, "pg").initialize()
        node.query("ALTER DATABASE druid SET default_transaction_read_only = on")
        node.session("druid").start()
        wait.until(lambda: node.sessions("druid"), 10, "Druid's session")
        result = self.check(node, "user=druidwatch")
        self.assertRegex(result.stdout, "critical: .*default_transaction_read_only=on.*disk is full", result)
        self.assertNotIn("DruidOnStandby", result.stdout)
        self.assertNotIn("does not stream", result.stdout)

    def test_postgresql(self):
        node = PostgreSQL(self.lab, "pg").initialize()
        key = node.folder / "both.pem"
        key.write_bytes(self.certificate.both.read_bytes())
        key.chmod(0o600)
        os.chown(key, node.data.stat().st_uid, -1)
        node.query(f"SET password_encryption = md5; CREATE ROLE old LOGIN PASSWORD '{DRUIDWATCH_PASSWORD}'")
        rules = node.data / "pg_hba.conf"
        rules.write_text("".join(f"host all {user} 127.0.0.1/32 {method}\n" for user, method in
                                 (("druidwatch", "password"), ("old", "md5"))) + rules.read_text())
        node.configure(ssl="on", ssl_cert_file=key, ssl_key_file=key, log_connections="on").restart().await_ready()

        self.assert_unknown(node, "user=old channel_binding=require", "channel binding required")
        for mode in ("disable", "prefer"):
            self.assert_unknown(node, f"user=druidwatch sslmode={mode}", "clear text")
        self.assertNotIn('identity="druidwatch"', node.log.read_text())
        self.assertIn("writable primary", self.check(node, "user=druidwatch sslmode=require").stdout)
        self.assertIn('identity="druidwatch"', node.log.read_text())

        node.query("ALTER DATABASE druid ALLOW_CONNECTIONS false")
        self.assertIn("critical: DruidHaEndpointNotPrimary (metadata): Druid connects to", self.check(node, "user=old").stdout)

    def test_mariadb(self):
        key = self.lab.root / "both.pem"
        key.write_bytes(self.certificate.both.read_bytes())
        for plugin, with_tls in (("dialog", "does not allow"), ("clear", "Access denied")):
            node = MariaDB(self.lab, plugin, {"plugin_load_add": "auth_pam_v1", "pam_use_cleartext_plugin": int(plugin == "clear"),
                                              "ssl_cert": key, "ssl_key": key})
            node.initialize().query("CREATE USER by_pam IDENTIFIED VIA pam")
            self.assert_unknown(node, "user=by_pam", "does not allow")
            self.assert_unknown(node, "user=by_pam sslmode=require", with_tls)
        node.query("ALTER USER druidwatch ACCOUNT LOCK")
        self.assert_unknown(node, "user=druidwatch", "account is locked")

    def test_a_wrong_password_does_not_lock_the_account(self):
        node = MariaDB(self.lab, "maria", {"max_password_errors": 3}).initialize()
        file = self.file_for(node, "user=druidwatch")
        password_file(self.lab.root, "wrong")
        agent = Agent(self.lab, file).start().await_ready()
        for _ in range(4):  # everybody may ask for a reload
            wait.let_pass(2)
            agent.reload(file)
        self.assertIn("could lock the account", str(agent.clusters()))
        password_file(self.lab.root)
        agent.reload(file)
        wait.until(lambda: agent.clusters()[0]["stands"], 10, "the right password works")


if __name__ == "__main__":
    unittest.main()
