"""Checks what `audit` and `discover` say about a healthy Druid cluster, and about one with four changes."""
import json
import re
import subprocess
import unittest

from stage import DruidCluster, Unavailable, wait
from lab.agent import default_binary, password_file
from lab import segment_files
from lab.rolling_restart import load_rows

# The sentences that the changed cluster breaks. It has two ZooKeeper members (so no member may fail), one Broker, no database standby, and
# a master with another metadata store.
BROKEN = {"zookeeper.size", "zookeeper.members", "metadata.replication", "metadata.failover", "masters.metadata", "broker.several"}
ELSEWHERE = "elsewhere"
CHECKS_IN_A_ROW = 3  # the usual max_check_attempts of Nagios
PAGED_WITHIN = 120  # seconds


def druidwatch(*arguments):
    return subprocess.run([default_binary(), *arguments], capture_output=True, text=True, timeout=120)


class Audited(unittest.TestCase):
    def begin(self, cluster):
        self.addCleanup(cluster.down)
        self.cluster = cluster
        try:
            cluster.without_start_delay().start().await_ready()
        except Unavailable as reason:
            raise unittest.SkipTest(f"real Druid can't be had: {reason}")
        self.config = self.file("lab.yml", cluster.druidwatch_config())

    def file(self, name, text):
        path = self.cluster.root / name
        path.write_text(text)
        return path

    def audit(self):
        """The answers by id, the exit status, and the whole document."""
        told = druidwatch("audit", f"--config.file={self.config}", "--format=json")
        self.assertTrue(told.stdout, told.stderr)
        (document,) = json.loads(told.stdout)["clusters"]
        return {one["id"]: one["answer"] for one in document["sentences"]}, told.returncode, document

    def await_answers(self, expected):
        """Waits until the audit gives these answers. A cluster that has just started may need a moment."""
        def as_expected():
            self.seen = self.audit()
            return {id: answer for id, answer in self.seen[0].items() if answer != "kept"} == expected
        try:
            wait.until(as_expected, 60, "the audit says what is expected", poll=1)
        except wait.NotInTime:
            self.fail(json.dumps([one for one in self.seen[2]["sentences"] if one["answer"] != "kept"], indent=1))
        return self.seen


class Whole(Audited):
    def test_a_whole_cluster_keeps_every_sentence_and_is_discovered_from_any_address(self):
        cluster = DruidCluster(data=True)
        del cluster.historicals[2:]
        self.begin(cluster)
        answers, status, document = self.await_answers({})
        self.assertEqual(status, 0)
        self.assertEqual(len(answers), 25)
        for sentence in document["sentences"]:
            self.assertTrue(sentence["evidence"], sentence)
            self.assertFalse(sentence["remedy"], sentence)
        self.every_process_was_asked(document)

        told = druidwatch("audit", f"--config.file={self.config}")
        print(told.stdout, flush=True)
        self.assertEqual(told.returncode, 0, told.stdout)
        self.assertIn("lab: 25 passed, 0 failed, 0 unknown.", told.stdout)

        for address in (self.cluster.masters[1].url, *self.not_masters()):
            with self.subTest(address=address):
                self.discovered_from(address)
        nobody = druidwatch("discover", f"127.0.0.1:{self.cluster.lab.port('nobody')}")
        self.assertEqual((nobody.returncode, nobody.stdout), (1, ""))
        self.assertIn("refused", nobody.stderr)
        self.a_historical_that_fails_queries_is_named()  # in this test, because another cluster would take a minute to start

    def a_historical_that_fails_queries_is_named(self):
        """The agent has the file that `discover` wrote."""
        load_rows(self.cluster)
        sick, healthy = self.cluster.historicals
        agent = self.cluster.agent((self.cluster.root / "found.yml").read_text()).start().await_ready()
        wait.until(lambda: agent.clusters()[0]["stands"], 30, "the agent says healthy")
        segment_files.make_unreadable(sick)
        checked = druidwatch("check", self.cluster.routers[0].url)
        self.assertEqual(checked.returncode, 2, checked.stdout)
        page = agent.await_alert("DruidHaDataQueriesFail", PAGED_WITHIN, severity="critical")
        (finding,) = [line for line in checked.stdout.splitlines() if line.startswith("critical: ")]
        for text in (finding, page["description"]):
            print(text, flush=True)
            self.assertIn(sick.address, text)
            self.assertNotIn(healthy.address, text)

    def every_process_was_asked(self, document):
        (versions,) = [one for one in document["sentences"] if one["id"] == "all.version"]
        self.assertEqual({line["who"] for line in versions["evidence"]}, {druid.address for druid in self.cluster.druids})

    def not_masters(self):
        return self.cluster.zookeepers[0].address, self.cluster.brokers[0].url

    def discovered_from(self, address):
        told = druidwatch("discover", address, "--cluster.name=found")
        self.assertEqual(told.returncode, 0, told.stderr)
        print(told.stdout, flush=True)
        self.assertRegex(told.stderr, r"^Not watched.*\n  - The metadata store .*password")
        for broker in self.cluster.brokers:
            self.assertIn(f"#   {broker.url}\n", told.stdout)
        for master in self.cluster.masters:
            self.assertIn(f'"{master.url}"', told.stdout)
        tellers = [master.address for master in self.cluster.masters if address in (master.url, *self.not_masters())]
        self.assertTrue(any(f"# {teller} connects to jdbc:postgresql://" in told.stdout for teller in tellers))
        self.assertNotIn("a metadata store of a lab", told.stdout)  # Druid's password

        # Fills in what the operator must add, as the comments in the file say: the standby and the password.
        words = "dbname=druid user=druidwatch"
        nodes = ", ".join(f'"host=127.0.0.1 port={node.port} {words}"' for node in self.cluster.replication.nodes)
        text, found = re.subn(r"nodes: \[.*\]", f"nodes: [{nodes}]", re.sub(r"(?m)^#(    \w|      )", r"\1", told.stdout))
        self.assertEqual(found, 1)
        text = text.replace("password_file: /etc/druidwatch/metadata.password", f"password_file: {password_file(self.cluster.root)}")
        path = self.file("found.yml", text)
        for content in (told.stdout, text):
            path.write_text(content)
            checked = druidwatch(f"--config.file={path}", "--config.check")
            self.assertEqual(checked.returncode, 0, checked.stderr)
        self.assertIn("DRUID OK", self.checked_like_nagios(path))

    def checked_like_nagios(self, path):
        """What `check` prints. Nagios tells nobody before some checks in a row have failed, because a server may be busy for a moment."""
        for _ in range(CHECKS_IN_A_ROW):
            told = druidwatch("check", f"--config.file={path}")
            if told.returncode == 0:
                break
        self.assertEqual(told.returncode, 0, told.stdout)
        return told.stdout


class Changed(Audited):
    def test_a_changed_cluster_breaks_what_was_changed_and_keeps_the_rest(self):
        cluster = DruidCluster(zookeepers=2, brokers=1, standbys=0, historical=True)
        cluster.masters[1].properties["druid.metadata.storage.connector.connectURI"] = (
            f"jdbc:postgresql://127.0.0.1:{cluster.endpoint.port}/{ELSEWHERE}")
        self.addCleanup(cluster.down)
        cluster.replication.start()
        cluster.replication.first.query(f"CREATE DATABASE {ELSEWHERE} OWNER druid")
        self.begin(cluster)
        _, status, document = self.await_answers(dict.fromkeys(BROKEN, "broken"))
        self.assertEqual(status, 1)
        for sentence in document["sentences"]:
            if sentence["answer"] == "broken":
                self.assertTrue(sentence["evidence"] and sentence["remedy"] and sentence["text"], sentence)
        (stores,) = [one for one in document["sentences"] if one["id"] == "masters.metadata"]
        self.assertEqual({line["who"] for line in stores["evidence"] if ELSEWHERE in line["said"]}, {cluster.masters[1].address})
        print(druidwatch("audit", f"--config.file={self.config}").stdout, flush=True)


if __name__ == "__main__":
    unittest.main()
