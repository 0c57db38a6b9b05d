"""Some targets answer with garbage, slowly, without end, or not at all, or they close the connection. Each of these is a failure with
its own reason, and only of that question."""
import time
import unittest
from datetime import datetime, timezone

from measured import Metrics, missed_rounds, optimised
from stage import SENT, Agent, Lab, wait, yaml
from lab.agent import password_file
from lab.replication import Replication
from lab.rogue import BEHAVIOURS, Rogue
from lab.standin_druid import StandInDruid
from lab.usage import cpu_seconds, peak_bytes
from lab.webhook import Webhook
from lab.zookeeper import Ensemble

# Half of the shortest interval. So waiting for a silent node costs no round, and a missed round has another reason.
POLL_TIMEOUT_MS = 500
ALERTMANAGER_DEADLINE = 5
SUSPICIOUS_SECONDS = 60  # at most; the agent asks more often in the first minute of a hold
WATCHED_SECONDS = 15  # at least one round of every question, apart from those with an interval of minutes

TIERS = ("zookeeper", "metadata", "coordinator", "broker")
SEATS = ("master", "broker", "alertmanager")

# The state and the note that the agent shows for each kind of misbehaviour.
CALLED = {
    "garbage": ("rejected", "protocol"),
    "slow": ("silent", "timed out"),
    "endless": ("rejected", "too large"),
    "silent": ("silent", "timed out"),
    "closing": ("rejected", "closed"),
    "resetting": ("rejected", "reset"),
}
ALSO_CALLED = {
    ("endless", "zookeeper"): ("up", "grants sessions"),  # it grants a session before it sends too much
    ("resetting", "metadata"): ("rejected", "closed"),  # libpq reports a reset like this if it comes during the negotiation of TLS
}


class BadTargets(unittest.TestCase):
    """There is a cluster for each kind of misbehaviour. It has two real ZooKeeper members, a real PostgreSQL node, and stand-ins for a
    master and a Broker. Beside each kind of node, there is one that misbehaves. Some Alertmanagers misbehave, too."""

    @classmethod
    def setUpClass(cls):
        cls.lab = Lab()
        cls.addClassCleanup(cls.lab.remove)
        ensemble = Ensemble(cls.lab, members=3).start()
        database = Replication(cls.lab, standbys=0).start().first
        cls.rogue = Rogue(cls.lab, seats=SEATS).start()
        cls.druids = {behaviour: StandInDruid(cls.lab, behaviour, masters=1, brokers=1).start() for behaviour in BEHAVIOURS}
        cls.receiver = Webhook(cls.lab).start()
        cls.addClassCleanup(cls.receiver.stop)
        for server in [cls.rogue, *cls.druids.values()]:
            server.await_ready()
        ensemble.await_ready()
        cls.neighbours = {}
        clusters = [cls.cluster(behaviour, ensemble, database) for behaviour in BEHAVIOURS]
        alertmanagers = [cls.receiver.url.rstrip("/"),
                         *(f"http://{cls.rogue.node(behaviour, 'http', 'alertmanager')}" for behaviour in BEHAVIOURS)]
        cls.agent = Agent(cls.lab, yaml.dump({"global": {"poll_timeout": f"{POLL_TIMEOUT_MS}ms"}, "clusters": clusters,
                                              "alerting": {"alertmanagers": alertmanagers}}))
        cls.agent.start().await_ready()

    @classmethod
    def cluster(cls, behaviour, ensemble, database):
        """The configuration of one cluster. The third ZooKeeper member is a real voter, but the agent only reaches the misbehaving
        server in its place. So the member is never down."""
        real = ensemble.members[:2]
        druid = cls.druids[behaviour]
        druid.announce(real[0], f"/{behaviour}")
        password = password_file(cls.lab.root)
        words = "dbname=druid user=druidwatch"
        cls.neighbours[behaviour] = {*(member.address for member in real), f"127.0.0.1:{database.port}",
                                     *(url.removeprefix("http://") for url in druid.masters + druid.brokers)}
        return {
            "name": behaviour,
            "zookeeper": {"ensemble": [*(member.address for member in real), cls.rogue.node(behaviour, "zookeeper")],
                          "base_path": f"/{behaviour}"},
            "metadata_store": {"kind": "postgresql", "password_file": str(password),
                               "nodes": [f"host=127.0.0.1 port={port} {words}"
                                         for port in (database.port, cls.rogue.port(behaviour, "postgresql"))]},
            "druid": {"coordinators": [*druid.masters, f"http://{cls.rogue.node(behaviour, 'http', 'master')}"],
                      "brokers": [*druid.brokers, f"http://{cls.rogue.node(behaviour, 'http', 'broker')}"]},
        }

    def rows(self):
        """What the agent says about each node, by (cluster, tier, node)."""
        return {(cluster["name"], tier["tier"], node["node"]): node
                for cluster in self.agent.clusters() for tier in cluster["tiers"] for node in tier["nodes"]}

    def rogues(self):
        return {key: row for key, row in self.rows().items() if key[2] not in self.neighbours[key[0]]}

    def misnamed(self):
        """The misbehaving nodes that the agent describes wrongly. This may happen for a moment, because a server that gets no CPU time
        is silent."""
        return [(behaviour, tier, row["state"], row["note"]) for (behaviour, tier, _), row in self.rogues().items() if tier in TIERS
                and (row["state"], row["note"]) not in (CALLED[behaviour], ALSO_CALLED.get((behaviour, tier)))]

    def test_each_misbehaviour_is_told_by_its_name(self):
        try:
            wait.until(lambda: not self.misnamed(), WATCHED_SECONDS, "each is called what it is", poll=0.2)
        except wait.NotInTime as late:
            self.fail(f"{late}: {self.misnamed()}")
        seen = {(behaviour, tier): row for (behaviour, tier, _), row in self.rogues().items()}
        for behaviour in BEHAVIOURS:
            for tier in TIERS:
                row = seen[behaviour, tier]
                print(f"{behaviour:<10}{tier:<12}{row['state']:<10}{row['said']}")
                self.assertIn(row["node"] if row["state"] != "up" else "", row["said"])
        counted = Metrics(self.agent).by_label("druidwatch_probe_failures_total", "reason")
        for reason in ("protocol", "timed_out", "too_large", "closed", "reset"):
            self.assertGreater(counted[reason], 0, reason)
        self.assertEqual(counted["refused"], 0)

    def test_nobody_is_called_down_who_merely_misbehaves(self):
        metrics = Metrics(self.agent)
        self.assertEqual([key for key, row in self.rogues().items() if row["state"] == "down"], [])
        self.assertEqual([sample for sample in metrics["druid_ha_node_up"] if sample.value == 0], [])
        down = [sample.labels for sample in metrics["druid_ha_invariant"]
                if sample.labels["invariant"].endswith("Down") and sample.labels["state"] == "violated" and sample.value == 1]
        self.assertEqual(down, [])
        self.assertEqual([alert for alert in self.agent.alerts() if alert["alert"].endswith("Down")], [])

    def test_the_others_are_asked_in_time_and_nothing_of_it_costs_more_than_its_share(self):
        # For a while after a change, the agent asks nodes four times a second. A silent node can't be asked so often, so rounds would be
        # missed.
        wait.until(lambda: all(11 <= self.asked_lately(behaviour, 12) <= 14 for behaviour in BEHAVIOURS), SUSPICIOUS_SECONDS + 12,
                   "suspicion is over", poll=0.2)
        asked = {behaviour: len(self.asked_to_lead(behaviour)) for behaviour in BEHAVIOURS}
        missed, _ = missed_rounds(self.agent)
        resident, used, began = self.agent.resident_bytes, cpu_seconds(self.agent), time.monotonic()
        oldest = 0.0

        def all_fresh():
            nonlocal oldest
            for (behaviour, tier, node), row in self.rows().items():
                if node in self.neighbours[behaviour]:
                    self.assertIn(row["state"], ("up", "leading"), (behaviour, tier, node))
                    age = (datetime.now(timezone.utc) - datetime.fromisoformat(row["last_answer_at"])).total_seconds()
                    oldest = max(oldest, age)
            return True

        wait.stays(all_fresh, WATCHED_SECONDS, "freshness", poll=0.2)
        took = time.monotonic() - began
        rounds = {behaviour: len(self.asked_to_lead(behaviour)) - asked[behaviour] for behaviour in BEHAVIOURS}
        missed_in_all, allowed = missed_rounds(self.agent)
        missed = missed_in_all - missed
        print(f"in {took:.1f} s: missed rounds {missed:g}, isLeader of the neighbours {sorted(rounds.values())}, oldest answer "
              f"{oldest:.1f} s, CPU {(cpu_seconds(self.agent) - used) / took:.1%}, RSS {resident / 2**20:.1f} → "
              f"{self.agent.resident_bytes / 2**20:.1f} MiB, at most {peak_bytes(self.agent) / 2**20:.1f} MiB")
        self.assertLessEqual(missed, allowed)
        for behaviour, count in rounds.items():
            self.assertGreaterEqual(count, int(took) - 1, behaviour)
        self.assertLess(oldest, 3 * 10)  # the rarest answers in a row are those to four-letter words, asked every 10 s
        self.assertLess((cpu_seconds(self.agent) - used) / took, 0.5, "of a processor")
        if optimised(self.agent.binary):  # with a sanitizer, freed memory stays in use
            self.assertLess(peak_bytes(self.agent), 64 << 20, "an answer without end was kept")
            self.assertLess(self.agent.resident_bytes - resident, 4 << 20)

    def asked_to_lead(self, behaviour):
        druid = self.druids[behaviour]
        return druid.asked(druid.masters[0])["/druid/coordinator/v1/isLeader"]

    def asked_lately(self, behaviour, seconds):
        return sum(at > time.monotonic() - seconds for at in self.asked_to_lead(behaviour))

    def test_no_answer_is_waited_for_beyond_its_deadline(self):
        metrics = Metrics(self.agent)
        too_long = "1" if optimised(self.agent.binary) else "2.5"  # seconds; must be a bound of the histogram
        late = {}
        for sample in metrics["druid_ha_probe_duration_seconds_count"]:
            within = metrics.value("druid_ha_probe_duration_seconds_bucket", **sample.labels, le=too_long)
            late[sample.labels["question"]] = late.get(sample.labels["question"], 0) + sample.value - within
        print(f"answers waited for longer than {too_long} s, at a deadline of {POLL_TIMEOUT_MS} ms: {late}")
        for many_requests in ("announcements", "coordinator_latch", "overlord_latch"):  # several requests, each with its own deadline
            late.pop(many_requests)
        self.assertEqual({question: count for question, count in late.items() if count}, {})

    def test_an_alertmanager_that_misbehaves_keeps_no_other_from_its_alerts(self):
        told = self.receiver.await_request(lambda request: b"DruidHaWatchdog" in request.body, SENT, "the Watchdog")
        self.assertEqual(told.path, "/api/v2/alerts")

        def failures():
            return Metrics(self.agent).by_label("druidwatch_notification_failures_total", "alertmanager")

        healthy = self.receiver.url.rstrip("/")
        # The slow one and the endless one answer with the status 200, so their alerts are delivered.
        failing = {f"http://{self.rogue.node(behaviour, 'http', 'alertmanager')}" for behaviour in set(BEHAVIOURS) - {"slow", "endless"}}
        wait.until(lambda: {url for url, count in failures().items() if count > 0} == failing, ALERTMANAGER_DEADLINE + SENT,
                   "each one that gives no status has failed", poll=0.2)
        self.assertEqual(failures()[healthy], 0)


if __name__ == "__main__":
    unittest.main()
