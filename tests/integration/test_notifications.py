"""Counts which notifications a person gets. They come from a real Alertmanager with the shipped configuration."""
import itertools
import re
import unittest

import shipped
from lab import ask, druid_hosts, misbehaviour
from lab.agent import password_file
from lab.alertmanager import Alertmanager
from lab.place import in_parallel
from lab.receivers import without_webhooks
from lab.replication import Replication
from lab.standin_druid import StandInDruid
from lab.viewpoint import Viewpoint
from lab.webhook import Webhook
from lab.zookeeper import Ensemble
from stage import SENT, TIMEOUT, Agent, Lab, alerting, viewpoint, wait, yaml
from standins import PROPERTIES

GROUP_WAIT = {"critical": 15, "warning": 50}  # seconds, in the shipped configuration
GROUP_INTERVAL = 60
DOWN = 10  # seconds; the hold of NodeDown
STANDBY_GONE = 15  # seconds; the hold of NoStandby and NoRedundancy; their causes have 60
NO_LEADER = 35  # seconds; the hold of NoLeader, and of NoLeaderRoute, its consequence


def port_of(url):
    return int(url.rpartition(":")[2])


class OneAgent(unittest.TestCase):
    """Two masters, each in its own process, and a Router."""

    def setUp(self):
        self.lab = Lab()
        self.addCleanup(self.lab.remove)
        self.webhook = Webhook(self.lab).start()
        self.addCleanup(self.webhook.stop)
        self.manager = shipped.alertmanager(self.lab, self.webhook).start()
        self.first = StandInDruid(self.lab, "first", routers=1).start()
        self.second = StandInDruid(self.lab, "second", leader=self.first.masters[0]).start()
        for server in (self.manager, self.first, self.second):
            server.await_ready()
        self.agent = Agent(self.lab, yaml.dump({
            "clusters": [{"name": "lab", "druid": {"coordinators": [*self.first.masters, *self.second.masters],
                                                   "routers": self.first.routers}}],
            "alerting": {"alertmanagers": [self.manager.url]},
        })).start().await_ready()

    def notified(self, receiver):
        return [set(notification) for notification in shipped.notified(self.webhook, receiver)]

    def test_a_dead_standby_master_is_one_notification_and_the_switch_hears_the_watchdog_each_minute(self):
        self.second.kill()
        wait.until(lambda: self.notified("warning"), DOWN + TIMEOUT + GROUP_WAIT["warning"] + SENT, "it is told", poll=0.2)
        self.assertTrue(self.agent.alerts(alert="DruidHaNoStandby", state="firing"), "its consequences fire by then")
        wait.stays(lambda: len(self.notified("warning")) == 1, 2 * GROUP_INTERVAL, "nothing more is told", poll=0.5)
        self.assertEqual(self.notified("warning"), [{("master", "NodeDown")}])
        self.assertEqual(self.notified("critical"), [])

        heard = [request.at for request in self.webhook.received if request.path == "/watchdog"]
        apart = [later - earlier for earlier, later in itertools.pairwise(heard)]
        print(f"the Watchdog came every {', '.join(f'{seconds:.1f}' for seconds in apart)} s")
        self.assertGreaterEqual(len(apart), 2)
        self.assertLess(max(apart), 75)

    def test_a_consequence_that_fires_at_about_the_same_time_is_not_told_before_its_cause(self):
        for druid in (self.first, self.second):
            druid.lead("")
        wait.until(lambda: self.notified("critical"), NO_LEADER + 2 * TIMEOUT + GROUP_WAIT["critical"] + SENT, "the cause is told",
                   poll=0.2)
        wait.let_pass(GROUP_WAIT["warning"])
        self.assertTrue(self.agent.alerts(alert="DruidHaNoLeaderRoute", state="firing"), "the consequence fires, too")
        self.assertEqual(self.notified("warning"), [])
        (route,) = self.manager.alerts(alertname="DruidHaNoLeaderRoute")
        self.assertTrue(route["status"]["inhibitedBy"])
        self.assertLess(route["annotations"]["violated_since"], route["startsAt"])


class SlowCauses(unittest.TestCase):
    """Two masters, each with both roles, and two Brokers, all announced in ZooKeeper. A cause has a longer hold than its consequence."""

    def test_a_master_outside_the_latch_and_a_broker_that_is_not_ready_are_one_notification_each(self):
        lab = Lab()
        self.addCleanup(lab.remove)
        webhook = Webhook(lab).start()
        self.addCleanup(webhook.stop)
        manager, ensemble = shipped.alertmanager(lab, webhook), Ensemble(lab)
        druid = StandInDruid(lab, "druid", masters=2, brokers=2, properties=PROPERTIES)
        in_parallel([server.start for server in lab.servers])
        in_parallel([server.await_ready for server in lab.servers])
        druid.announce(ensemble.await_leader(), "/druid")
        Agent(lab, yaml.dump({
            "clusters": [{"name": "lab", "zookeeper": {"ensemble": [member.address for member in ensemble.members]},
                          "druid": {"coordinators": druid.masters, "brokers": druid.brokers}}],
            "alerting": {"alertmanagers": [manager.url]}})).start().await_ready()

        misbehaviour.leaves_the_candidates(druid)
        misbehaviour.is_never_ready(druid)
        causes = [{("coordinator", "StandbyNotCandidate"), ("overlord", "StandbyNotCandidate")},
                  {("broker", "NotReady"), ("broker", "NoRedundancy")}]

        def told():
            return [set(notification) for notification in shipped.notified(webhook, "warning")]
        wait.until(lambda: len(told()) >= len(causes), STANDBY_GONE + TIMEOUT + GROUP_WAIT["warning"] + SENT, "both are told", poll=0.2)
        wait.stays(lambda: len(told()) == len(causes), GROUP_INTERVAL + 10, "nothing more is told", poll=0.5)
        self.assertCountEqual(told(), causes)


class SecondHost:
    """A host of its own for some servers: another loopback address. The agent also knows it by name."""

    host = "127.0.0.2"

    def inside(self, command):
        return command


class LostHost(unittest.TestCase):
    """A small cluster. Its second host has a ZooKeeper member, a database node, a master and a Broker. The configuration names that host
    by its address and by two names."""

    def setUp(self):
        if not druid_hosts.possible():
            self.skipTest("/etc/hosts can't be replaced here")
        self.lab = Lab()
        self.addCleanup(self.lab.remove)
        self.webhook = Webhook(self.lab).start()
        self.addCleanup(self.webhook.stop)
        self.manager = shipped.alertmanager(self.lab, self.webhook)
        self.ensemble = Ensemble(self.lab, sites={1: SecondHost()})
        self.databases = Replication(self.lab, own={2: {"listen_addresses": "*"}})
        self.first = StandInDruid(self.lab, "first", brokers=1, properties=PROPERTIES)
        self.second = StandInDruid(self.lab, "second", brokers=1, properties=PROPERTIES, leader=self.first.masters[0],
                                   host=SecondHost.host)
        in_parallel([server.start for server in (self.manager, self.ensemble, self.databases, self.first, self.second)])
        in_parallel([server.await_ready for server in (self.manager, self.ensemble, self.first, self.second)])
        self.databases.await_streaming()
        if self.ensemble.await_leader() is self.ensemble[1]:
            self.ensemble[1].kill().start().await_ready()
        for druid in (self.first, self.second):
            druid.announce(self.ensemble.await_leader())
        hosts = druid_hosts.HostsFile(self.lab.folder("hosts") / "all", ["127.0.0.1 localhost host1", "127.0.0.2 host2 host2.lab.example"])
        standby = self.databases.standbys[0]
        self.agent = Agent(self.lab, yaml.dump({
            "clusters": [{
                "name": "lab",
                "zookeeper": {"ensemble": [member.address for member in self.ensemble.members]},
                "metadata_store": {"kind": "postgresql", "password_file": str(password_file(self.lab.root)), "nodes": [
                    f"host=localhost port={self.databases.first.port} dbname=druid user=druidwatch",
                    f"host=host2.lab.example port={standby.port} dbname=druid user=druidwatch"]},
                "druid": {"coordinators": [*self.first.masters, *self.second.masters], "brokers": [
                    *self.first.brokers, self.second.brokers[0].replace(SecondHost.host, "host2")]}}],
            "alerting": {"alertmanagers": [self.manager.url]}}), viewpoint=hosts).start().await_ready()

    def told(self, receiver):
        return [set(notification) for notification in shipped.notified(self.webhook, receiver)]

    def test_a_lost_host_is_one_notification_and_hides_no_other_fault(self):
        in_parallel([server.kill for server in (self.second, self.ensemble[1], self.databases.standbys[0])])
        wait.until(lambda: self.told("warning"), DOWN + TIMEOUT + GROUP_WAIT["warning"] + SENT, "it is told", poll=0.2)
        wait.stays(lambda: len(self.told("warning")) == 1, GROUP_INTERVAL + 10, "nothing more is told", poll=0.5)
        self.assertEqual(self.told("warning"), [{(tier, "HostDown") for tier in ("zookeeper", "metadata", "master", "broker")}])
        self.assertEqual(self.told("critical"), [])

        self.ensemble[2].kill()
        wait.until(lambda: self.told("critical"), 20 + TIMEOUT + GROUP_WAIT["critical"] + SENT, "the lost quorum is told", poll=0.2)
        self.assertEqual(self.told("critical")[0], {("zookeeper", "QuorumLost")})


class TwoAgents(unittest.TestCase):
    """One Broker and two agents that know each other. Each agent has its own path to the Broker."""

    def setUp(self):
        if not viewpoint.possible():
            self.skipTest("network namespaces can't be made here")
        self.lab = Lab()
        self.addCleanup(self.lab.__exit__)
        self.webhook = Webhook(self.lab).start()
        self.addCleanup(self.webhook.stop)
        self.manager = shipped.alertmanager(self.lab, self.webhook).start()
        self.druid = StandInDruid(self.lab, "druid", brokers=1).start()
        in_parallel([self.manager.await_ready, self.druid.await_ready])
        (self.broker,) = self.druid.brokers
        ports = {name: self.lab.port(name) for name in ("watch1", "watch2")}
        of_druid = {"master": port_of(self.druid.masters[0]), "broker": port_of(self.broker)}
        self.viewpoints, self.agents = {}, {}
        for name, other in (("watch1", "watch2"), ("watch2", "watch1")):
            targets = {self.manager.name: self.manager.port, other: ports[other], **of_druid}
            self.viewpoints[name] = Viewpoint(self.lab, targets, [ports[name]], name=f"from-{name}").start()
            self.agents[name] = Agent(self.lab, self.described(ports[other]), name=name, port=ports[name],
                                      viewpoint=self.viewpoints[name], flags=[f"--web.external-url=http://127.0.0.1:{ports[name]}"])
        in_parallel([place.await_ready for place in self.viewpoints.values()])
        in_parallel([agent.start for agent in self.agents.values()])
        in_parallel([agent.await_ready for agent in self.agents.values()])

    def described(self, peer):
        return yaml.dump({
            "clusters": [{"name": "lab", "druid": {"discovery": "static", "coordinators": self.druid.masters,
                                                   "brokers": self.druid.brokers}}],
            "alerting": {"alertmanagers": [self.manager.url], "peers": [f"http://127.0.0.1:{peer}"],
                         # NoneServing would be the cause, and then Alertmanager would tell only that.
                         **alerting({"NotReady": "1s", "NoneServing": "1h"})}})

    def told(self):
        """For each notification about this alert: "firing" or "resolved"."""
        return [notification[("broker", "NotReady")] for notification in shipped.notified(self.webhook, "warning")
                if ("broker", "NotReady") in notification]

    def test_an_end_that_only_one_of_them_sees_is_told_once(self):
        self.druid.say(self.broker, "/druid/broker/v1/readiness", 503)
        for agent in self.agents.values():
            agent.await_alert("DruidHaNotReady", 1 + 2 * TIMEOUT)
        wait.until(self.told, GROUP_WAIT["warning"] + SENT, "it is told", poll=0.2)
        self.viewpoints["watch1"].paths["broker"].black_hole()
        wait.until(lambda: not self.agents["watch1"].alerts(alert="DruidHaNotReady", state="firing") or self.is_unknown("watch1"),
                   3 * TIMEOUT, "the one can't tell any more", poll=0.2)
        self.druid.relent(self.broker)
        wait.until(lambda: "resolved" in self.told(), GROUP_INTERVAL + 5, "its end is told", poll=0.2)
        wait.stays(lambda: self.told() == ["firing", "resolved"], 2 * GROUP_INTERVAL + 10, "nothing more is told", poll=0.5)
        self.assertEqual(self.agents["watch1"].alerts(alert="DruidHaNotReady", state="firing"), [])

    def is_unknown(self, name):
        (cluster,) = self.agents[name].clusters()
        return any(verdict["state"] == "unknown" for verdict in cluster["invariants"] if verdict["name"] == "NotReady")


class Texts(unittest.TestCase):
    """Tests the receivers that the shipped configuration has in comments."""

    def test_slack_and_pagerduty_show_what_happened_why_and_what_to_do(self):
        lab = Lab()
        self.addCleanup(lab.remove)
        webhook = Webhook(lab, status=lambda request: 202 if request.path == "/pagerduty" else 200).start()
        self.addCleanup(webhook.stop)
        text = (shipped.ALERTS / "alertmanager.yml").read_text()
        commented = re.search(r"(?:^  # .*\n)+(?=  - name: info)", text, re.MULTILINE)[0].partition("\n")[2]
        receivers = re.sub("^  # ", "  ", commented, flags=re.MULTILINE)
        text = re.sub(r"  - name: critical\n.*?(?=  - name: info)", receivers, text, flags=re.DOTALL)
        text = text.replace("https://hooks.slack.com/services/YOUR/WEBHOOK/URL", webhook.url + "slack")
        text = f"global: {{pagerduty_url: '{webhook.url}pagerduty'}}\n" + without_webhooks(text)
        text = re.sub("group_wait: .*", "group_wait: 0s", text)
        manager = Alertmanager(lab, configuration=text)
        (manager.folder / "druidwatch.tmpl").write_text((shipped.ALERTS / "druidwatch.tmpl").read_text())
        manager.start().await_ready()
        annotations = {"summary": "A master is down.", "description": "Master m2:8081 is down.", "probable_cause": "a power cut",
                       "runbook_url": "http://watch1:19105/runbooks/master/NodeDown"}
        ask.post(manager.url + "/api/v2/alerts", [
            {"labels": {"alertname": "DruidHaNodeDown", "severity": severity, "tier": "master", "druid_cluster": "lab"},
             "annotations": annotations, "generatorURL": "http://watch1:19105"} for severity in ("critical", "warning")])

        slack = webhook.await_request(lambda request: request.path == "/slack", 5, "Slack is told").json["attachments"][0]
        pager = webhook.await_request(lambda request: request.path == "/pagerduty", 5, "PagerDuty is told").json
        self.assertEqual(slack["title"], "[FIRING:1] lab: A master is down")
        self.assertEqual(pager["payload"]["summary"], slack["title"])
        self.assertEqual(slack["title_link"], "http://watch1:19105")
        for told in (slack["text"], pager["payload"]["custom_details"]["text"]):
            for part in ("description", "probable_cause", "runbook_url"):
                self.assertIn(annotations[part], told)


if __name__ == "__main__":
    unittest.main()
