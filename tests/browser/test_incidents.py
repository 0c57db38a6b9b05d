"""Incidents and availability on the status page: the first screen, the last 30 days, and their URLs."""
import unittest

from chromium import page_of

BOXES = "[...document.querySelectorAll('%s')].map((each) => each.getBoundingClientRect().toJSON())"

# The three groups that the story lacks, and an alert that only informs.
ALL_GROUPS = """(() => {
    const doc = structuredClone(seen.state.latest);
    const [cluster] = doc.clusters;
    cluster.tiers.push({...cluster.tiers[0], tier: 'historical', druid_tiers: [{name: 'hot', serving: 1, headroom: 0}]});
    cluster.supervisors = ['a', 'b', 'c'].map((id) => ({id, state: 'unknown', note: 'no Overlord leads'}));
    cluster.certificates = [{holder: 'm1:8081', side: 'server', ends_at: doc.taken, expiring: true}];
    doc.alerts.push({...doc.alerts[0], alert: 'DruidHaFailedOver', severity: 'info', summary: 'Another node leads.'});
    seen.state.showPast(doc);  // the story goes on without them
})()"""

# The first `%d` alerts are recovering.
RECOVERING = """(() => {
    const doc = structuredClone(seen.state.latest);
    for (const alert of doc.alerts.slice(0, %d)) alert.recovering_since = doc.taken;
    seen.state.showPast(doc);
})()"""

FIRST_STEP = "The first step at that time: "  # these two scripts show their document as a past moment


def await_text(page, selector, text):
    page.wait(f"document.querySelector({selector!r})?.checkVisibility() && "
              f"document.querySelector({selector!r}).innerText.includes({text!r})")


class FirstScreen(unittest.TestCase):
    def test_has_the_parts_the_incident_and_all_nodes_while_the_quorum_is_lost(self):
        with page_of("quorum-lost", 110, width=1440, height=900) as (page, _):
            page.run(ALL_GROUPS)
            await_text(page, "#loss", "New tasks can't start")
            self.assertEqual(" ".join(page.text("#parts").split()), "ZooKeeper broken Metadata store works Coordinator broken "
                             "Overlord broken Queries works Data unknown Ingestion unknown")
            self.assertRegex(page.text("#incident"), r"^Incident: ZooKeeper can't write\s+since 01:00:59 GMT\+1")
            parts, (incident,), nodes = (page.run(BOXES % each) for each in ("#parts li", "#incident", "#picture :is(.group, .node)"))
            self.assertEqual(len({box["top"] for box in parts}), 1)
            self.assertLess(parts[0]["bottom"], incident["top"])
            self.assertLess(incident["bottom"], nodes[0]["top"])
            self.assertLessEqual(max(box["bottom"] for box in nodes), 900)
            self.assertEqual(page.text().count(FIRST_STEP), 1)
            self.assertNotIn("Another node leads", page.text("#wrong"))
            self.assertEqual(page.text("#notes-title"), "For your information (1)")
            page.resize(360, 740)
            self.assertLessEqual(page.run(BOXES % "#incident")[0]["bottom"], 740)

    def test_asks_for_no_repair_while_each_outage_is_recovering(self):
        with page_of("quorum-lost", 110) as (page, _):
            await_text(page, "#loss", "New tasks can't start")
            step_for_zookeeper = page.text("#first-step")
            page.run(RECOVERING % 1)
            await_text(page, "#wrong", "recovering since")
            self.assertRegex(page.text("#first-step"), FIRST_STEP)
            self.assertNotEqual(page.text("#first-step"), step_for_zookeeper)
            page.run(RECOVERING % 100)
            await_text(page, "#loss", "Requests work again.")
            self.assertNotIn("broken", page.text("#parts"))
            self.assertNotIn(FIRST_STEP, page.text())

    def test_follows_the_fault_and_not_the_alert_that_is_kept_open(self):
        with page_of("two-leaders-repaired", 150) as (page, _):
            self.assertRegex(page.text("#kept-alerts"), r"Two Overlords lead at once\s+over since 01:01:2\d GMT\+1")
            self.assertEqual(page.run("document.querySelectorAll('#alerts li, #parts .is-broken, #picture .culprit').length"), 0)
            self.assertNotIn("m2:8081", page.text("#wrong"))
            await_text(page, "#lanes", "broken for")
            await_text(page, "#lanes", "2 changes")
            # This fault lasted 20 s, and another one 14 s.
            self.assertRegex(page.text("#lanes [data-key=overlord]"), "two leaders for 3[34] s · broken for 3[34] s")
            self.assertTrue(page.run("document.querySelector('#incident').hidden"))


class Month(unittest.TestCase):
    def test_shows_all_time_that_is_not_proved_and_is_not_read_at_each_change(self):
        with page_of("healthy") as (page, _):
            await_text(page, "#figures", "%")
            await_text(page, "#incidents", "ZooKeeper can't write. It lasted 42 s. Parts: ZooKeeper.")
            self.assertRegex(page.text("#figures [data-key=queries] .words"),
                             r"^100 % of 21 h 40 min · unknown for 20 min · in maintenance for 30 min · not recorded for 29 days$")
            self.assertEqual(page.run("document.querySelectorAll('#figures [data-key=queries] .unseen:empty').length"), 29)
            self.assertIn("Queries: 100 % of the known 21 h 40 min. Not known for 29 d", page.text("#month-verdicts"))
            page.requested.clear()
            with page.page.expect_response("**/availability?*from=*"):
                page.run("seen.state.latest.clusters[0].parts.data = 'unknown', seen.state.redraw(), 0")
            self.assertEqual([url for url in page.requested if "cluster=" in url and "from=" not in url and "/history" not in url], [])


class Addresses(unittest.TestCase):
    def test_an_incident_has_one_and_shows_the_text_of_a_server_as_text(self):
        with page_of("healthy") as (page, server):
            address = server.url + "?incident=production-20261123T150114Z#production"
            page.click("#incidents li:has-text('ZooKeeper') a")
            self.assertEqual(page.run("location.href"), address)
            page.page.reload()
            await_text(page, "#report-steps", "DruidHaQuorumLost")
            for text in ("16:01:14 GMT+1 to", "ZooKeeper, for 42 s: No leader", "said <b>this</b>", "zk2:2181, <b>zk3</b>"):
                self.assertIn(text, page.text("#report"))
            page.press("Escape")
            page.wait("location.search === '' && !document.querySelector('#report').open")
            page.page.go_back()
            await_text(page, "#report", "ZooKeeper can't write")
            page.open(server.url + "?incident=production-20200101T000000Z")
            await_text(page, "#report", "has no incident")
            self.assertEqual(page.complaints, [])

    def test_an_incident_that_is_over_shows_the_picture_of_its_time(self):
        with page_of("two-leaders-repaired", 150) as (page, _):
            page.click("#glance-incident a")
            await_text(page, "#report-picture .culprit", "m2:8081")
            self.assertEqual(page.text("#picture .culprit"), "")
            page.click("#report-picture .culprit")
            await_text(page, "#questions", "isLeader")
            self.assertEqual(page.complaints, [])

    def test_a_past_moment_has_one_and_shows_the_incident_of_that_time(self):
        with page_of("two-leaders-repaired", 100) as (page, server):
            page.open(server.url + "?at=2026-11-24T01:01:10+01:00#production")
            await_text(page, "#past", "You see what was known at 01:01:10 GMT+1.")
            await_text(page, "#incident", "Incident: Two Overlords lead at once")
            self.assertIn("m2:8081", page.text("#picture .culprit"))
            page.click("#now")
            page.wait("location.search === '' && document.querySelector('#incident').hidden")
            page.open(server.url + "?at=yesterday")
            await_text(page, "#past", '"yesterday" is not a time')
            self.assertEqual(page.complaints, [])


if __name__ == "__main__":
    unittest.main()
