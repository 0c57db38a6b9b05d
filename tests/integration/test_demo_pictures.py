"""For each fault of the demo, the page in Chromium marks exactly what is broken. It marks nothing else, from the start until the all-clear.

DRUIDWATCH_FAULTS selects faults by name. PAGE_SCREENSHOTS=FOLDER saves a picture of each page there.
"""
import os
import sys
import time
import unittest
from pathlib import Path

from lab import ask, druid_hosts, viewpoint, wait
from lab.cluster import DruidCluster
from lab.demo import DRUID, FOLLOW_SECONDS, STREAM
from lab.faults import FAULTS
from lab.host_names import HostNames

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "browser"))

from chromium import Browser

MARKED = "[...document.querySelectorAll('#picture .culprit')].map((each) => each.title || each.querySelector('h3').innerText)"
# Notes all that is marked, with the alerts of its first moment.
NOTE_MARKED = f"""seen.marked = {{}}, new MutationObserver(() => {MARKED}.forEach((each) => seen.marked[each] ??=
    seen.state.shown.alerts.filter((one) => one.state === 'firing' && !one.over_since).map((one) => one.description)))
    .observe(document, {{subtree: true, childList: true, attributes: true}}), 0"""
MARKED_WITHIN = 60  # seconds after the alert: a fault may have a second part
STAYS = 5  # seconds

# Usually the marked nodes are those that the fault has broken.
OTHER_CULPRITS = {
    "leader-terminated": set(),  # a normal restart needs no repair
    "unreachable": set(),
    "stream": {STREAM},  # Kafka is not watched
    "stream-slow": {STREAM},
    "task-stuck": set(),  # a task is no node
    "rows-missing": {"double-is-complete"},
    # Two nodes disagree, and the agent does not know which of them is meant to be so.
    "split-brain": {"Metadata store"},
    "standby-elsewhere": {"Masters"},
}
STOPS_QUORUM = ("quorum", "quorum-frozen", "two-leaders")


class DemoPictures(unittest.TestCase):
    maxDiff = None

    def test_each_fault(self):
        cluster = self.enterContext(DruidCluster(name="demo", data=True, topics=[STREAM], watched_through_paths=viewpoint.possible(),
                                                 host_names=druid_hosts.possible()))
        cluster.ingestion.read(STREAM)
        cluster.data.load()
        cluster.ingestion.await_rows(STREAM)
        self.names = HostNames(cluster)
        for name in os.environ.get("DRUIDWATCH_FAULTS", "").split() or FAULTS:
            # A new agent for each fault: a series of faults would count as flapping.
            agent = self.names.agent({"druid": DRUID}, storage={"path": str(cluster.lab.folder(f"history-{name}"))})
            with self.subTest(name), Browser() as page:
                page.open(agent.restart().await_ready().url, width=1440, height=900)
                self.await_calm(agent, page)
                page.run(NOTE_MARKED)
                processes = {master: master.process.pid for master in cluster.masters}
                try:
                    expected = self.check(name, cluster, agent, page) | self.marked_during_election(name, cluster)
                    self.assert_marked_only(expected | self.restarted(processes), page)
                finally:
                    self.save_screenshots(name, page)
                    cluster.repair()
                self.await_calm(agent, page)
                expected |= self.restarted(processes)
                self.assert_marked_only(expected, page)
                self.assertEqual(self.marked_in_incidents(agent, page) - expected, set())

    def marked_during_election(self, name, cluster):
        """The group of ZooKeeper is marked while its members elect."""
        members = {self.names.node(member.port) for member in cluster.zookeepers} if name == "two-leaders" else set()
        return {"ZooKeeper", *members} if name in STOPS_QUORUM else set()

    def restarted(self, processes):
        """A master was down if the fault or its repair has restarted it, as after each bad recovery of Druid 33."""
        return {self.names.node(master.port) for master, pid in processes.items() if master.process and master.process.pid != pid}

    def assert_marked_only(self, expected, page):
        self.assertEqual({node: alerts for node, alerts in page.run("seen.marked").items() if node not in expected}, {})

    def await_calm(self, agent, page):
        wait.until(lambda: agent.clusters()[0]["stands"] and not page.run(MARKED), 240, "all is well", poll=1)

    def marked_in_incidents(self, agent, page):
        def incidents():
            return ask.get(agent.url + "/api/v1/incidents").json["incidents"]

        wait.until(lambda: all(one["ended"] for one in incidents()), 240, "the incidents have ended", poll=1)
        marked = set()
        for incident in incidents():
            for fault in range(len(incident["faults"])):
                page.open(f"{agent.url}/?incident={incident['id']}&fault={fault}")
                page.wait("document.querySelector('#report-picture .group')")
                marked.update(page.run(MARKED.replace("#picture", "#report-picture")))
        return marked

    def check(self, name, cluster, agent, page):
        began = time.monotonic()
        ports = cluster.targets()
        broken = FAULTS[name](cluster)
        if name == "database-left-behind":
            broken = [cluster.endpoint.name]
        expected = OTHER_CULPRITS[name] if name in OTHER_CULPRITS else {self.names.node(ports[server]) for server in broken}
        agent.await_alert(FAULTS[name].alert, FOLLOW_SECONDS)
        wait.perhaps(lambda: set(page.run(MARKED)) == expected, MARKED_WITHIN, 1)
        wait.let_pass(STAYS)
        print(f"\n{name}, after {time.monotonic() - began:.0f} s: {page.run(MARKED)}", flush=True)
        alerts = [(one["tier"], one["alert"], one["state"], one["nodes"], one["probable_cause"]) for one in agent.alerts()]
        self.assertEqual(set(page.run(MARKED)), expected, alerts)
        self.assertEqual(page.complaints, [])
        return expected

    def save_screenshots(self, name, page):
        if folder := os.environ.get("PAGE_SCREENSHOTS"):
            page.page.screenshot(path=f"{folder}/{name}.png")
            page.resize(390, 844)
            page.screenshot(f"{folder}/{name}-phone.png")
            page.resize(1440, 900)
            if page.run("document.querySelector('#picture button.culprit')?.click() ?? location.search"):
                page.wait("document.querySelector('#questions tr') || document.querySelector('#node-trouble').innerText")
                page.page.screenshot(path=f"{folder}/{name}-node.png")
                page.press("Escape")


if __name__ == "__main__":
    unittest.main()
