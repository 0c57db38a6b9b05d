"""The page never mixes two clusters or two moments."""
import random
import threading
import unittest

from chromium import wait
from stand_in import await_text, page_with

TWO = {"billing": None, "search": "critical"}

# Notes each screen whose parts contradict each other. The notes outlast a reload.
WATCH = """new MutationObserver(() => {
    const text = (selector) => document.querySelector(selector)?.textContent ?? '';
    const [, cluster, state] = text('#sentence').match(/^(\\w+) is (healthy|broken)/) ?? [];
    if (!cluster) return;
    const parts = ['#clusters [aria-current] .name', '#alerts', '#incident:not([hidden])', '#node[open]'].map(text).join(' ');
    const hasOther = parts.includes(cluster === 'billing' ? 'search' : 'billing');
    const hasAlert = Boolean(document.querySelector('#alerts .critical'));
    const advisesInThePast = text('#node[open] #node-moment:not([hidden])') && text('#node-stop');
    sessionStorage.screens = Number(sessionStorage.screens ?? 0) + 1;
    if (hasOther || hasAlert !== (state === 'broken') || advisesInThePast) sessionStorage.mixed = `${text('#sentence')} ${parts}`;
}).observe(document, {subtree: true, childList: true, attributes: true}), 0"""


class Clusters(unittest.TestCase):
    def test_with_several_clusters_each_has_a_line_until_one_is_chosen(self):
        with page_with(TWO) as (page, _):
            self.assertRegex(page.text("#clusters"), r"(?s)^search.*is broken\..*billing.*is healthy\.$")
            page.click("#clusters a[href='#billing']")
            await_text(page, "#sentence", "billing is healthy")
            self.assertNotIn("is broken", page.text("#clusters"))

    def test_on_a_phone_the_culprit_is_on_the_first_screen(self):
        with page_with({f"c{number}": None for number in range(11)} | TWO, width=390, height=844) as (page, _):
            self.assertEqual(page.text("#to-repair"), "To repair: b1:8082.")
            self.assertLess(page.run("document.querySelector('#to-repair').getBoundingClientRect().bottom"), 844)

    def test_a_first_step_needs_a_confirmed_fault_of_the_present(self):
        with page_with(TWO) as (page, agent):
            await_text(page, "#first-step", "First: Read its log.")
            page.run("seen.state.latest.alerts[0].state = 'pending', seen.state.redraw(), 0")
            self.assertEqual(page.text("#first-step"), "This is not confirmed yet.")
            page.open(agent.url + "?at=2026-01-01T00:00:00Z")
            await_text(page, "#first-step", "The first step at that time: Read its log.")
            page.click("#now")
            await_text(page, "#first-step", "First: Read its log.")
            agent.is_gone = True
            page.wait("document.querySelector('#first-step').hidden")

    def test_alerts_of_two_data_sources_are_told_apart(self):
        with page_with(TWO) as (page, _):
            page.run("""seen.state.latest.alerts = ['ads', 'bills'].map(
                    (datasource) => ({...seen.state.latest.alerts[0], node: '', datasource})),
                seen.state.redraw(), seen.state.redraw(), 0""")
            self.assertEqual(page.run("[...document.querySelectorAll('#alerts .title')].map((each) => each.innerText)"),
                             ["Queries of search fail: ads", "Queries of search fail: bills"])

    def test_a_reload_keeps_the_place_on_the_page(self):
        with page_with(TWO) as (page, agent):
            page.run("scrollTo(0, document.body.scrollHeight - 1000), 0")
            page.wait("history.state?.scrollY > 0")
            place = page.run("scrollY")
            agent.before_answer = lambda _: not wait.let_pass(1)
            page.page.reload()
            page.wait(f"Math.abs(scrollY - {place}) < 2")

    def test_back_shows_the_worst_cluster_without_a_new_document(self):
        with page_with(TWO) as (page, _):
            page.page.route("**/api/v1/state", lambda route: None)  # the request hangs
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


class LateAnswers(unittest.TestCase):
    def test_no_screen_mixes_two_clusters_or_two_moments(self):
        for seed in (1, 2):
            with self.subTest(seed), page_with(TWO) as (page, agent):
                self.play(seed, page, agent)
                self.assertIsNone(page.run("sessionStorage.mixed"))
                self.assertGreater(int(page.run("sessionStorage.screens")), 20)

    def play(self, seed, page, agent):
        clicks, network, lock = random.Random(seed), random.Random(seed), threading.Lock()

        def delay_or_lose(_):
            with lock:
                seconds, arrives = network.choice((0, 0, 0.1, 0.4)), network.random() > 0.1
            wait.let_pass(seconds)
            return arrives

        def change_a_cluster():
            agent.faults[clicks.choice(list(TWO))] = clicks.choice((None, "critical"))
            agent.publish()

        def click(selector):
            page.run(f"document.querySelector({selector!r})?.click(), 0")

        def go_to(query):
            page.run(f"history.pushState(null, '', '{query}' + location.hash), dispatchEvent(new Event('popstate'))")

        actions = (change_a_cluster, change_a_cluster, lambda: click(f"#clusters a[href='#{clicks.choice(list(TWO))}']"),
                   lambda: click("#picture button.node"), lambda: click("#close"), lambda: click("#now"),
                   lambda: go_to(f"?at=2026-01-0{clicks.randint(1, 9)}T00:00:00Z"), lambda: go_to("?node=b1:8082"),
                   lambda: page.run("location.href.endsWith('/') || history.back(), 0"), page.page.reload)
        page.context.add_init_script(WATCH)
        page.run(WATCH)
        agent.before_answer = delay_or_lose
        for _ in range(60):
            clicks.choice(actions)()
            page.page.wait_for_timeout(clicks.choice((20, 100, 300)))


if __name__ == "__main__":
    unittest.main()
