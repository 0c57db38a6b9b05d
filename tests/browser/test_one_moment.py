"""The page never mixes two clusters or two moments."""
import unittest

from stand_in import await_text, page_with

TWO = {"billing": None, "search": "critical"}

# Notes each screen whose parts contradict each other. The notes outlast a reload.
WATCH = """new MutationObserver(() => {
    const text = (selector) => document.querySelector(selector)?.textContent ?? '';
    const [, cluster, state] = text('#sentence').match(/^(\\w+) is (healthy|broken)/) ?? [];
    if (!cluster) return;
    const parts = ['#clusters [aria-current]', '#alerts', '#incident:not([hidden])', '#node[open]'].map(text).join(' ');
    const hasOther = parts.includes(cluster === 'billing' ? 'search' : 'billing');
    const hasAlert = Boolean(document.querySelector('#alerts .critical'));
    const advisesInThePast = text('#node[open] #node-moment:not([hidden])') && text('#node-stop');
    sessionStorage.screens = Number(sessionStorage.screens ?? 0) + 1;
    if (hasOther || hasAlert !== (state === 'broken') || advisesInThePast) sessionStorage.mixed = `${text('#sentence')} ${parts}`;
}).observe(document, {subtree: true, childList: true, attributes: true}), 0"""


class Clusters(unittest.TestCase):
    def test_a_fault_between_the_answers_about_clusters_and_alerts_is_shown_by_both(self):
        with page_with({"billing": None}) as (page, agent):
            def break_before_alerts(path):
                if path.endswith("/alerts") and not agent.faults["billing"]:
                    agent.faults["billing"] = "critical"
                    agent.publish()
                return True

            page.run(WATCH)
            agent.before_answer = break_before_alerts
            agent.publish()
            await_text(page, "#sentence", "billing is broken")
            self.assertIsNone(page.run("sessionStorage.mixed"))

    def test_back_shows_the_worst_cluster_without_a_new_document(self):
        with page_with(TWO) as (page, _):
            page.page.route("**/api/v1/clusters", lambda route: None)  # the request hangs
            page.click("#clusters a[href='#billing']")
            await_text(page, "#sentence", "billing is healthy")
            page.page.go_back()
            await_text(page, "#sentence", "search is broken")

    def test_a_name_that_no_cluster_has_is_told(self):
        for name in ("biling", "100%"):
            with self.subTest(name), page_with(TWO, address=f"#{name}") as (page, _):
                self.assertEqual(page.text("#no-cluster"), f'No cluster is called "{name}". You see search.')

    def test_a_cluster_with_a_warning_comes_first_and_has_no_tick(self):
        with page_with({"billing": None, "search": "warning"}) as (page, _):
            self.assertEqual(page.text("#sentence"), "search is healthy.")
            self.assertEqual(page.run("[...document.querySelectorAll('#clusters use')].map((each) => each.getAttribute('href'))"),
                             ["#shape-warning", "#shape-check"])

    def test_a_refused_login_is_told(self):
        with page_with(TWO) as (page, agent):
            agent.refuses_login = True
            agent.publish()
            await_text(page, "#stale", "log in again")

    def test_the_incident_box_does_not_contradict_the_document(self):
        with page_with(TWO) as (page, _):
            incident = {"id": "one", "title": "Old", "began": "2020-01-01T00:00:00Z", "impact": [{"part": "zookeeper", "text": "old"}]}
            page.page.route("**/incidents?*limit=1&*", lambda route: route.fulfill(json={"incidents": [incident]}))
            page.page.reload()
            await_text(page, "#loss", "It is not known yet what users lose.")


if __name__ == "__main__":
    unittest.main()
