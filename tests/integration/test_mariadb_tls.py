"""A real MariaDB with TLS. The agent may send it a login only if the server's certificate is what the configuration asks for."""
import os
import re
import subprocess
import unittest

from lab.agent import password_file
from lab.mariadb import MariaDB, installed
from lab.tls import Authority
from stage import Agent, Lab, yaml

# For each cluster: the TLS settings in its `nodes`. The server's certificate is for 127.0.0.1 and localhost, and signed by `own`.
ACCEPTED = {"own-authority": "host=127.0.0.1 sslmode=verify-ca sslrootcert={own}",
            "own-authority-and-name": "host=127.0.0.1 sslmode=verify-full sslrootcert={own}",
            "nothing-verified": "host=127.0.0.1 sslmode=require"}
REFUSED = {"another-authority": "host=127.0.0.1 sslmode=verify-ca sslrootcert={another}",
           "another-authority-named": "host=127.0.0.1 sslmode=verify-full sslrootcert={another}",
           "another-authority-required": "host=127.0.0.1 sslmode=require sslrootcert={another}",
           "authorities-of-the-system": "host=127.0.0.1 sslmode=verify-full",
           "another-name": "host=127.0.0.2 sslmode=verify-full sslrootcert={own}"}


@unittest.skipUnless(installed(), "MariaDB is not installed")
class Certificates(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        lab = cls.lab = Lab()
        cls.addClassCleanup(lab.remove)
        own, another = Authority(lab, "own"), Authority(lab, "another")
        certificate = own.sign("server")
        settings = {"ssl_cert": certificate.pem, "ssl_key": certificate.key, "bind_address": "*", "general_log": 1, "log_output": "FILE",
                    "general_log_file": "general.log"}
        cls.server = MariaDB(lab, "server", settings)
        for file in (certificate.pem, certificate.key):
            file.chmod(0o644)
        cls.server.initialize()
        for cluster in {**ACCEPTED, **REFUSED}:  # each has its own user, so that the server's log shows who logged in
            cls.server.query(f"CREATE USER '{cluster}' IDENTIFIED BY 'of the lab'")
            cls.server.query(f"GRANT SLAVE MONITOR, PROCESS, SELECT ON *.* TO '{cluster}'")
        cls.authorities = {"own": own.pem, "another": another.pem}
        cls.agent = cls.watch({**ACCEPTED, **REFUSED})

    @classmethod
    def watch(cls, clusters, user=None, **options):
        """Starts an agent. Without a `user`, each cluster logs in with its own name."""
        password = str(password_file(cls.lab.root, "of the lab"))
        described = [{"name": cluster, "metadata_store": {
            "kind": "mysql", "password_file": password,
            "nodes": [f"port={cls.server.port} dbname=druid user={user or cluster} {words.format(**cls.authorities)}"]}}
            for cluster, words in clusters.items()]
        return Agent(cls.lab, yaml.dump({"clusters": described}), **options).start().await_ready()

    def node(self, cluster, agent=None):
        [found] = [told for told in (agent or self.agent).clusters() if told["name"] == cluster]
        [row] = [row for tier in found["tiers"] if tier["tier"] == "metadata" for row in tier["nodes"]]
        return row

    def assert_watched(self, settings, **variables):
        """Checks that an agent with these environment variables logs in with each of these TLS settings."""
        clusters = {f"cluster-{number}": f"host=127.0.0.1 {words}" for number, words in enumerate(settings)}
        agent = self.watch(clusters, user="nothing-verified", name=f"agent-{len(self.lab.servers)}", variables=variables)
        self.addCleanup(agent.kill)
        for cluster, words in clusters.items():
            row = self.node(cluster, agent)
            self.assertEqual(row["note"], "primary", (words, row))

    def users_heard_of(self):
        """All users from whom the server has got a login."""
        return set(re.findall(r"Connect\t(\S+)@", (self.server.data / "general.log").read_text())) - {"root"}

    def test_who_has_the_certificate_that_is_asked_for_is_watched(self):
        for cluster in ACCEPTED:
            with self.subTest(cluster):
                self.assertEqual(self.node(cluster)["note"], "primary", self.node(cluster))

    def test_nobody_else_is_sent_a_login(self):
        for cluster in REFUSED:
            with self.subTest(cluster):
                self.assertEqual(self.node(cluster)["note"], "tls", self.node(cluster))
        self.assertEqual(self.users_heard_of(), set(ACCEPTED))

    def test_the_authorities_of_the_system_may_be_in_a_file(self):
        self.assert_watched(["sslmode=verify-full", "sslmode=verify-full sslrootcert=system"], SSL_CERT_FILE=str(self.authorities["own"]))

    def test_the_authorities_of_the_system_may_be_in_a_folder(self):
        folder = self.lab.folder("trusted")
        (folder / "own.pem").write_text(self.authorities["own"].read_text())
        subprocess.run(["openssl", "rehash", folder], check=True)
        self.assert_watched(["sslmode=verify-full"], SSL_CERT_DIR=str(folder), SSL_CERT_FILE=str(folder / "missing"))

    def test_a_login_that_verifies_nothing_does_not_read_the_authorities_of_the_system(self):
        pipe = self.lab.root / "authorities"
        os.mkfifo(pipe)  # whoever opens it waits for ever
        self.assert_watched(["sslmode=prefer", "sslmode=require"], SSL_CERT_FILE=str(pipe))


if __name__ == "__main__":
    unittest.main()
