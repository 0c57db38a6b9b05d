"""The lines of the data sources, and the workers in the picture."""
import json
import unittest
from contextlib import contextmanager

import axe
from chromium import page_of

PHONE = {"width": 360, "height": 740}
MARKUP = "<img src=x onerror=alert(1)>"

FIGURES = {
    "data_sources": [
        {"name": "views", "state": "behind", "note": "lag 27 min (3,162 rows), growing", "in_trouble": True,
         "rows": {"kept": 90000, "unparseable": 20, "thrown_away": 5}, "tasks": {"running": 2, "waiting": 0, "failed": 0}},
        {"name": "nightly", "state": "late", "note": 'last success 31 h ago; 3 failed since: "Max parse exceptions"', "in_trouble": True},
        {"name": "clicks", "state": "reading", "note": "lag 2 s", "in_trouble": False},
        {"name": "archive", "state": "batch", "note": "last success not known", "in_trouble": False}],
    "supervisors": [{"id": "clicks-eu", "data_source": "clicks", "state": "reading", "note": ""},
                    {"id": "views", "data_source": "views", "state": "reading", "note": ""}],
    "named_queries": [{"name": "nightly", "state": "works", "note": ""}],
    "workers": [{"node": "w1:8091", "state": "enabled", "note": "1 of 4 slots used"},
                {"node": "w2:8091", "state": "unreachable", "note": "0 of 4 slots used"},
                {"node": "w3:8091", "state": "lost", "note": "2 of 4 slots were used"}],
    "free_slots": 3}

THOUSAND = [{"name": f"source_{number}", "state": "batch", "note": "last success 2 h ago", "in_trouble": False} for number in range(996)]

NAMES = "[...document.querySelectorAll('#source-lines .name')].map((each) => each.innerText)"
MARKED = "[...document.querySelectorAll('%s .culprit .name')].map((each) => each.innerText)"


def show(page, culprits=(), **fields):
    """Shows the cluster with these fields. The story goes on without them."""
    page.run(f"""(() => {{
        const doc = structuredClone(seen.state.latest);
        Object.assign(doc.clusters[0], {json.dumps(FIGURES | fields)});
        doc.clusters[0].picture.culprits = {json.dumps([{"tier": tier, "node": node} for tier, node in culprits])};
        seen.state.showPast(doc);
    }})()""")


@contextmanager
def page_with(window=None, **fields):
    with page_of("healthy", **window or {}) as (page, _):
        show(page, **fields)
        yield page
        assert page.complaints == []


class Lines(unittest.TestCase):
    def test_follow_the_supervisors_of_a_story(self):
        with page_of("stopped-stream") as (page, _):
            self.assertEqual(page.run(NAMES), ["orders", "clicks", "views"])
            self.assertRegex(page.text("#source-lines li"), r"to repair: stopped\s+the stream does not answer")

    def test_have_the_lag_of_a_story_beside_its_workers(self):
        with page_of("lagging-stream", 100) as (page, _):
            self.assertRegex(page.text("#source-lines"), r"^views\s+reading\s+lag \d+")
            self.assertRegex(page.text("#picture [data-key=workers]"), r"(?s)3 free slots.*w1:8091\s+enabled.*w2:8091\s+disabled")

    def test_are_absent_without_data_sources(self):
        with page_with(data_sources=[]) as page:
            self.assertNotIn("Data sources", page.text())

    def test_have_name_state_and_figures(self):
        with page_with() as page:
            self.assertRegex(page.text("#source-lines li"), r"^views\s+behind\s+lag 27 min \(3,162 rows\), growing\s+"
                                                            r"90,000 rows kept, 20 unparseable, 5 thrown away; 2 tasks run$")
            self.assertEqual(page.text("#sources-count"), "2 of 4 in trouble")
            self.assertNotIn("Find", page.text("#sources"))

    def test_of_failed_jobs_do_not_look_calm(self):
        with page_with(data_sources=[{"name": "nightly", "state": "batch", "note": "3 failed since", "in_trouble": True}]) as page:
            self.assertEqual(page.run("document.querySelector('#source-lines .affected use').getAttribute('href')"), "#shape-warning")

    def test_keep_the_text_of_users_as_text_and_fit_a_phone(self):
        with page_with(PHONE, data_sources=[{"name": MARKUP + 200 * "n", "state": "keeps_no_rows", "note": MARKUP + 200 * "e"}]) as page:
            self.assertEqual(page.text("#source-lines").count(MARKUP), 2)
            self.assertLessEqual(page.run("document.documentElement.scrollWidth"), PHONE["width"])

    def test_of_a_thousand_are_ten_until_a_person_searches_or_wants_all(self):
        with page_with(data_sources=FIGURES["data_sources"] + THOUSAND, culprits=[("overlord", "source_500")]) as page:
            self.assertEqual(page.run(NAMES)[:3], ["source_500", "views", "nightly"])
            self.assertEqual(len(page.run(NAMES)), 10)
            page.page.fill("#sources-filter", " CE_995")
            self.assertEqual(page.run(NAMES), ["source_995"])
            page.page.fill("#sources-filter", "nothing")
            self.assertIn("No data source", page.text("#sources"))
            page.page.fill("#sources-filter", "")
            page.page.get_by_role("button", name="Show all 1,000").click()
            self.assertEqual(page.run("document.querySelectorAll('#source-lines li').length"), 1000)

    def test_give_axe_nothing_to_find(self):
        for window in (PHONE | {"dark": True}, {}):
            with page_with(window, data_sources=FIGURES["data_sources"] + THOUSAND, culprits=[("ingestion", "nightly")]) as page:
                self.assertEqual(axe.complaints(page), [])


class Picture(unittest.TestCase):
    def test_has_each_worker_with_its_slots_and_marks_those_in_trouble(self):
        with page_with() as page:
            workers = "#picture [data-key=workers]"
            self.assertRegex(page.text(workers), r"(?s)3 free slots.*w1:8091\s+enabled, 1 of 4 slots used.*w3:8091\s+lost, 2 of 4")
            self.assertEqual(page.run(f"[...document.querySelectorAll('{workers} .node.affected')].map((each) => each.title)"),
                             ["w2:8091", "w3:8091"])

    def test_marks_what_an_alert_blames_and_no_query_of_the_same_name(self):
        with page_with() as page:
            for culprit, group, lines in ((("overlord", "nightly"), "ingestion", ["nightly"]),
                                          (("ingestion", "views"), "ingestion", ["views"]),
                                          (("overlord", "clicks-eu"), "ingestion", ["clicks"]),
                                          (("overlord", "w1:8091"), "workers", []),
                                          (("broker", "nightly"), "named_queries", [])):
                with self.subTest(culprit):
                    show(page, [culprit])
                    self.assertEqual(page.run(MARKED % "#picture"), [culprit[1]])
                    self.assertEqual(page.run(MARKED % f"#picture [data-key={group}]"), [culprit[1]])
                    self.assertEqual(page.run(MARKED % "#sources"), lines)


if __name__ == "__main__":
    unittest.main()
