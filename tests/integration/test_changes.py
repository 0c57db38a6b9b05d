"""Changes a Druid that works, and reads what the agent and its chat messages say about the changes.

The tests share a cluster and an agent, and run in the order of their numbers. The first one waits for an hour, in which nobody changes
anything. DRUIDWATCH_WORK_MINUTES shortens the hour.
"""
import collections
import gzip
import itertools
import os
import subprocess
import time
import unittest

from lab import ask, ingestion, lookups, wait
from lab.data import API, ROWS
from lab.harm import SOURCE
from lab.standin_chats import StandInChat
from lab.streams import BATCH, SOURCES, WorkingCluster

MINUTES = float(os.environ.get("DRUIDWATCH_WORK_MINUTES", "60"))
SEEN_SECONDS = 75  # the agent reads a configuration each minute, and then the audit history
TOLD_SECONDS = 300
BEFORE = "Changed before:"
AUTHOR, COMMENT = "annabel", "ticket-42"
SIGNED = {"X-Druid-Author": AUTHOR, "X-Druid-Comment": COMMENT}
LIMIT = "druid.server.http.maxScatterGatherBytes"
BYSTANDER = "archive"  # a data source with rules, but without rows
# Some of these look like numbers, which the agent may show.
PASSWORD, PIN, ROW_KEY, ROW_VALUE, ROW_NUMBER = SECRETS = "hush-hush", "7391046285", "customer-zelda", "lives-in-hyrule", "5820147396"
LOGIN = {"sasl.jaas.config": f'PlainLoginModule required username="druid" password="{PASSWORD}";', "ssl.key.password": PIN}
# Lag is always above this threshold. So Druid adds a task once, four minutes after the supervisor's start.
AUTOSCALER = {"enableTaskAutoScaler": True, "taskCountMin": 1, "taskCountMax": 2, "scaleOutThreshold": 0, "scaleInThreshold": 0,
              "lagCollectionIntervalMillis": 5000, "lagCollectionRangeMillis": 30_000, "scaleActionStartDelayMillis": 210_000}


def unpacked(file):
    content = file.read_bytes()
    return gzip.decompress(content) if content.startswith(b"\x1f\x8b") else content


class Changes(unittest.TestCase):
    maxDiff = None
    numbers = itertools.count(3)  # so that each harmless change has a new value

    @classmethod
    def setUpClass(cls):
        cls.work = WorkingCluster(copies=2, zookeepers=1, standbys=0)
        cls.cluster = cls.work.cluster
        for broker in cls.cluster.brokers:
            # By default, a Broker whose queries fail never ends its start.
            broker.properties |= {LIMIT: 1_000_000_000, "druid.sql.planner.awaitInitializationOnStart": "false"}
        cls.enterClassContext(cls.work)
        cls.data, cls.streams = cls.work.data, cls.cluster.ingestion
        cls.data.set_copies(BYSTANDER, 2)
        cls.data.post(API + "config/compaction", {"dataSource": BATCH, "taskPriority": 2})
        cls.data.post(lookups.CONFIG, {})
        cls.set_lookup("v1", {ROW_KEY: ROW_VALUE})
        wait.for_server(lambda: all(cls.data.get("loadstatus").get(name) == 100 for name in SOURCES), "each data source is loaded", poll=2)
        cls.streams.read("clicks", LOGIN, taskDuration="PT60S", autoScalerConfig=AUTOSCALER)
        cls.watch()

    @classmethod
    def watch(cls):
        cls.chat = cls.enterClassContext(StandInChat(cls.cluster.lab, "slack"))
        url_file = cls.cluster.root / "chat.url"
        url_file.write_text(cls.chat.url)
        of_a_small_cluster = ("QuorumAtRisk", "EnsembleSizeUnsafe", "NoFailoverCandidate")
        alerting = {"webhooks": [{"url_file": str(url_file), "format": "slack"}],
                    "overrides": [{"alert": f"DruidHa{name}", "severity": "none"} for name in of_a_small_cluster]}
        cls.storage = cls.cluster.lab.folder("history")
        file = cls.cluster.druidwatch_config(cluster={"druid": {"data_sources": [SOURCE]}}, alerting=alerting,
                                             storage={"path": str(cls.storage)})
        cls.agent = cls.cluster.agent(file).start().await_ready()
        cls.addClassCleanup(cls.agent.terminate)
        wait.let_pass(SEEN_SECONDS)  # the agent finds a change by comparing, so it must have read everything once

    @classmethod
    def set_lookup(cls, version, rows):
        cls.data.post(f"{lookups.CONFIG}/__default/homes", {"version": version, "lookupExtractorFactory": {"type": "map", "map": rows}})

    def setUp(self):
        self.earlier = self.changes()

    def api(self, path):
        answer = ask.get(f"{self.agent.url}/api/v1/{path}", timeout=10)
        self.assertEqual(answer.status, 200, path)
        return answer

    def changes(self):
        return self.api("incidents").json["changes"]

    def new_changes(self):
        """Those since the start of this test, the oldest first."""
        return [(change["kind"], change["text"]) for change in reversed(self.changes()) if change not in self.earlier]

    def command(self, *words):
        return subprocess.run([self.agent.binary, *words, f"--url={self.agent.url}"], check=True, capture_output=True, text=True).stdout

    def task_count(self):
        return ask.get(f"{self.cluster.leader('overlord').url}{ingestion.API}/clicks", timeout=30).json["spec"]["ioConfig"]["taskCount"]

    def await_calm(self):
        def is_calm():
            firing = [alert for alert in self.agent.alerts(state="firing") if alert["severity"] in ("warning", "critical")]
            return not firing and self.agent.clusters()[0]["stands"]
        wait.for_server(is_calm, "no alert fires", poll=1)

    def first_message(self, fault, about):
        """Causes the fault between two harmless changes. Returns the changes that the first message names, and that message."""
        self.await_calm()
        number, earlier = next(self.numbers), len(self.chat.posted)
        self.data.set_copies(BYSTANDER, number)
        fault()
        self.data.post(API + "config/compaction", {"dataSource": BATCH, "taskPriority": number})

        def told():  # While a process restarts, it is down, and nobody can know its new settings.
            return [text for text in self.chat.posted[earlier:] if "[FIRING]" in text and about in text and " is down." not in text]
        message = wait.until(told, TOLD_SECONDS, f"a message about {about}", poll=1)[0]
        print(*self.chat.posted[earlier:], sep="\n\n", flush=True)
        named = [line for line in message.splitlines() if line.startswith(BEFORE)]

        def harmless():
            texts = [text for kind, text in self.new_changes() if (kind == "rules" and BYSTANDER in text) or kind == "compaction"]
            return len(texts) == 2 and texts
        for text in wait.until(harmless, SEEN_SECONDS, "both harmless changes are listed", poll=1):
            self.assertIn(text, " ".join(self.command("report").split()))
        self.assertNotRegex("\n".join(named), f"{BYSTANDER}|{BATCH}")
        return "\n".join(named), message

    def test_1_what_druid_does_by_itself_is_no_change(self):
        began, tasks = time.monotonic(), collections.Counter(self.work.finished_tasks())
        self.assertEqual(self.task_count(), 1)
        wait.let_pass_until(began + 60 * MINUTES)
        tasks = collections.Counter(self.work.finished_tasks()) - tasks
        print(f"tasks in {MINUTES:g} minutes: {dict(tasks)}", flush=True)
        self.assertEqual(self.changes(), [])
        self.assertEqual(set(tasks), {"index_kafka", "index", "compact"})
        self.assertEqual(self.task_count(), 2, "the autoscaler has acted")

    def test_2_bad_spec(self):
        self.addCleanup(self.streams.read, "views", taskDuration="PT3M")
        no_such_column = {"timestampSpec": {"column": "when", "format": "millis"}}
        named, _ = self.first_message(lambda: self.streams.read("views", LOGIN, schema=no_such_column, taskDuration="PT4M"), "views")
        self.assertRegex(named, r"The spec of views changed: .*timestampSpec\.column")

    def test_3_broker_with_wrong_setting(self):
        broker = self.cluster.brokers[0]
        self.addCleanup(lambda: broker.terminate().stray({}))
        wrong = {LIMIT: 1, "druid.emitter.http.recipientBaseUrl": f"http://druid:{PASSWORD}@127.0.0.1:1/"}
        named, message = self.first_message(lambda: broker.terminate().stray(wrong), broker.address)
        self.assertRegex(named, f"{broker.address} was restarted: .*{LIMIT} 1000000000 → 1\\b")
        (differs,) = {alert["differs"] for alert in self.agent.alerts(state="firing") if alert.get("differs")}
        self.assertIn(LIMIT, differs)
        self.assertNotRegex(differs, "plaintextPort|tmpDir")
        self.assertIn(differs, message)

    def restore_rows(self):
        self.data.set_copies(SOURCE, 2)
        self.data.ingest(SOURCE)
        wait.for_server(lambda: self.data.rows(SOURCE) == ROWS, "the rows are back", poll=1)

    def test_4_wrong_rule(self):
        self.addCleanup(self.restore_rows)
        named, _ = self.first_message(lambda: self.data.post(f"{API}rules/{SOURCE}", [{"type": "dropForever"}], headers=SIGNED), SOURCE)
        difference = "rule 1 loadForever (_default_tier: 2) → dropForever"
        self.assertIn(f'The rules of {SOURCE} changed: {difference}. By {AUTHOR}: "{COMMENT}"', named)

    def test_5_each_action_is_one_change(self):
        wait.let_pass(SEEN_SECONDS)  # for the repairs of earlier tests
        self.earlier = self.changes()
        self.data.post(API + "config", {"replicantLifetime": 20}, headers=SIGNED)
        self.data.post("/druid/indexer/v1/worker", {"selectStrategy": {"type": "fillCapacity"}}, "overlord", SIGNED)
        self.data.post(API + "config/compaction", {"dataSource": "views", "skipOffsetFromLatest": "PT1H"}, headers=SIGNED)
        self.set_lookup("v2", {ROW_KEY: ROW_NUMBER})
        for count, verb in enumerate(("suspend", "resume", "terminate"), 1):
            self.streams.tell("clicks", verb)
            wait.until(lambda count=count: [kind for kind, _ in self.new_changes()].count("supervisor") >= count, SEEN_SECONDS, verb, 1)
        wait.let_pass(SEEN_SECONDS)  # time for a second change of the same action

        found = sorted(self.new_changes(), key=lambda change: change[0])
        print(*found, sep="\n", flush=True)
        expected = [("compaction", f"views.*skipOffsetFromLatest .+ → .+{AUTHOR}.*{COMMENT}"),
                    ("coordinator_config", f"replicantLifetime 15 → 20.*{AUTHOR}.*{COMMENT}"),
                    ("lookup", "homes"), ("overlord_config", f"selectStrategy.*{AUTHOR}.*{COMMENT}"),
                    *(("supervisor", f"clicks.*{word}") for word in ("suspended", "resumed", "terminated"))]
        self.assertEqual([kind for kind, _ in found], [kind for kind, _ in expected])
        for (_, text), (_, pattern) in zip(found, expected, strict=True):
            self.assertRegex(text, pattern)

    def recording(self, *flags):
        file = self.cluster.root / f"export{len(flags)}.recording"
        self.command("record", "--from=3h", f"--out={file}", *flags)
        return unpacked(file).decode()

    def test_6_secrets_stay_in_druid(self):
        """It searches what the earlier tests have left. The author shows that the search can find a text in each place."""
        places = {"API": "".join(self.api(path).text for path in ("clusters", "alerts", "incidents", "history?kind=change")),
                  "report": self.command("report"), "chat": "".join(self.chat.posted), "recording": self.recording()}
        anonymous, metrics = self.recording("--anonymous"), self.agent.metrics()
        self.agent.terminate()  # now its files are whole
        places["storage"] = b"".join(unpacked(file) for file in self.storage.rglob("*") if file.is_file()).decode(errors="replace")
        self.assertEqual([place for place, text in places.items() if AUTHOR not in text], [])
        places |= {"anonymous recording": anonymous, "metrics": metrics, "log": self.agent.log.read_text()}
        self.assertEqual([(place, secret) for place, text in places.items() for secret in SECRETS if secret in text], [])
        self.assertEqual([word for word in (AUTHOR, "ticket") if word in anonymous], [])


if __name__ == "__main__":
    unittest.main()
