"""Takes ZooKeeper away from a real Druid cluster for a minute, and checks what the agent tells during and after that."""
import re
import time

from druid_masters import of_both_roles
from stage import FAULTS, SENT, TIMEOUT, WHOLE, ask, extended, shipped, wait

OUTAGE_SECONDS = 60
KEPT_FIRING = 300
PROVED = 1 + 1 + TIMEOUT  # seconds until two leaders are proved: the hold, a poll and the timeout
# Real faults on the way to two leaders: if an outage leaves a master outside the latch instead, the lab restarts it and tries again.
ON_THE_WAY = ["zookeeper QuorumLost", "master NodeDown", *of_both_roles("StandbyNotCandidate"), *of_both_roles("LatchMismatch")]


class LostZooKeeper:
    """Checks two things. First, the agent's questions never stop Druid from answering others. Without a quorum, `/leader`, redirects
    and queries of `sys.servers` wait for ZooKeeper, and each keeps a Jetty thread of Druid, even after the client has gone. Druid has
    12 of these threads in this lab. With one such question each second, masters did not answer `isLeader` after 5 to 8 seconds
    (measured with Druid 33.0.0).

    Second, the agent proves that there are two leaders. Druid 33 often has two leaders in one role after it had lost ZooKeeper
    (apache/druid 16411 and 17781). Druid's own API shows only one of them as the leader."""

    def everyone_answers(self):
        for url, statuses in [
                *((master.url + "/druid/coordinator/v1/isLeader", (200, 404)) for master in self.cluster.masters),
                *((broker.url + "/druid/broker/v1/readiness", (200,)) for broker in self.cluster.brokers),
                *((router.url + "/status/health", (200,)) for router in self.cluster.routers)]:
            self.assertIn(ask.get(url, timeout=5).status, statuses, url)
        return True

    def named_false(self, role):
        """The nodes that the alert's description calls false leaders."""
        text = self.agent.alerts(alert="DruidHaMultipleLeaders", tier=role)[0]["description"]
        return set(re.findall(r"(\S+) is the false leader: it has no entry in the latch", text))

    def two_lead(self):
        return [role for role in ("coordinator", "overlord") if len(self.cluster.leaders(role)) > 1]

    def lose_zookeeper_for_a_minute(self):
        """Kills all members at once. Every Druid process must go on answering, whatever druidwatch asks in that time."""
        self.cluster.ensemble.kill()
        self.addCleanup(self.cluster.repair)
        wait.stays(self.everyone_answers, OUTAGE_SECONDS, "everyone answers", poll=0.5)
        fired = {alert["alert"] for alert in self.agent.alerts(state="firing") if alert["severity"] == "critical"}
        self.assertLessEqual({"DruidHaQuorumLost", "DruidHaNoLeader"}, fired)
        for alert in self.agent.alerts(alert="DruidHaNoLeader"):
            self.assertEqual(alert["probable_cause"], "zookeeper QuorumLost")
        if WHOLE:
            self.assertEqual(shipped.notified(self.webhook, "critical"), [{("zookeeper", "QuorumLost"): "firing"}])
        self.cluster.ensemble.start().await_ready().await_leader()
        if not wait.perhaps(self.two_lead, 3 * self.cluster.session_timeout + 5, poll=0.5):  # one time in seven there is only one leader
            self.cluster.repair()
            FAULTS["two-leaders"](self.cluster)

    def test_without_zookeeper_all_still_answer_and_the_two_leaders_after_it_are_proved_and_the_false_one_named(self):
        began = time.monotonic()
        self.lose_zookeeper_for_a_minute()
        false = {f"127.0.0.1:{master.port}" for master in wait.for_server(self.cluster.false_leaders, "one is false", poll=0.5)}
        roles = self.two_lead()
        self.assertTrue(roles)
        for role in roles:
            alert = self.agent.await_alert("DruidHaMultipleLeaders", PROVED, tier=role)
            self.assertGreaterEqual(len(alert["evidence"]), 3, alert)
            wait.until(lambda: self.named_false(role) & false, PROVED, f"the false {role} is named")
            self.assertEqual(len(self.named_false(role)), 1)
            self.alertmanager.await_alert(SENT, alertname="DruidHaMultipleLeaders", tier=role)
        # In the other role, the standby may return to the latch after half a minute. That is too short for StandbyNotCandidate.
        late = [f"{role} NoStandby" for role in ("coordinator", "overlord") if role not in roles]
        # The election ends some seconds after QuorumLost, and Alertmanager may notify in between (alerts/README.md).
        late += of_both_roles("NoLeader")
        self.check_notified("two-leaders", {f"{role} MultipleLeaders": "" for role in roles}, ON_THE_WAY + late, began)
        self.cluster.repair()
        self.await_calm()

    @extended
    def test_two_leaders_are_forgotten_five_minutes_after_they_were_seen_last(self):
        self.agent.await_quiet(KEPT_FIRING, alert="DruidHaMultipleLeaders")
