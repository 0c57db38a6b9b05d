"""What changed, on the status page: the lane, the lines of an alert, a node's settings, and the story of an incident."""
import unittest

import axe
from chromium import page_of

PHONE = {"width": 360, "height": 740}
MARKS = "#change-marks button"
RESTART = "12 processes were restarted"
RULES = 'The rules of views changed. By alice: "<b>fewer</b> copies".'
SPEC = "The spec of views changed: ioConfig.taskCount 4 → 1."
TWO_FAULTS = "?incident=production-20261123T130150Z"
SETTING = "<b>tickTime</b> 20 (peers: 2000)"


def changed_page(**window):
    """The page of the story "changes", when its alerts fire."""
    return page_of("changes", 110, **window)


def await_text(page, selector, text):
    page.wait(f"document.querySelector({selector!r})?.innerText.includes({text!r})")


def texts(page, selector):
    return page.page.locator(selector).all_inner_texts()


def answer_with_changes(page, times):
    """Loads the page again, with a change at each of these times, the newest first."""
    changes = [{"at": at, "until": at, "kind": "lookup", "text": "A lookup changed."} for at in times]
    page.page.route("**/incidents?*brief=true*", lambda route: route.fulfill(json={"changes": changes}))
    page.page.reload()


class Lane(unittest.TestCase):
    def test_tells_the_changes_of_a_mark_by_keyboard(self):
        with changed_page() as (page, _):
            await_text(page, "#change-words", "6 changes")
            self.assertEqual(texts(page, MARKS), ["◆", "2", "3"])
            page.page.focus("#zoom-hour")
            page.press("Tab")  # "earlier"
            page.press("Tab")
            self.assertIn(RESTART, page.run("document.activeElement.ariaLabel"))
            page.press("Tab")
            page.press("Enter")
            self.assertEqual(texts(page, "#change-list span"), [RULES, SPEC])
            self.assertEqual(page.run("document.activeElement.ariaExpanded"), "true")
            self.assertEqual(page.run("document.querySelector('#zoom-day').ariaPressed"), "true")
            self.assertEqual(axe.complaints(page), [])
            page.press("Enter")
            self.assertEqual(page.text("#change-list"), "")
            self.assertEqual(page.complaints, [])

    def test_has_one_mark_for_a_rolling_restart_and_shows_how_long_it_took(self):
        with changed_page(**PHONE) as (page, _):
            page.click(MARKS)
            self.assertRegex(page.text("#change-list"), rf"(?s)07:01:50 GMT\+1\s+{RESTART}.*33\.0\.0\. It went on until .*08:52:50")
            track, lasting = (page.page.locator(each).bounding_box() for each in ("#change-track", "#change-track .lasting"))
            self.assertAlmostEqual(24 * (lasting["x"] - track["x"]) / track["width"], 6, delta=0.1)
            self.assertAlmostEqual(24 * 60 * lasting["width"] / track["width"], 111, delta=5)

    def test_has_marks_that_a_finger_can_hit_after_the_window_became_narrow(self):
        with page_of("healthy") as (page, server):
            answer_with_changes(page, [f"2026-11-23T{hour:02}:59:00Z" for hour in range(23, 0, -1)])
            await_text(page, "#change-words", "23 changes")
            server.stop()  # so that no new document draws the lane
            page.wait("document.body.classList.contains('stale')")
            page.resize(**PHONE)
            page.wait(f"document.querySelectorAll('{MARKS}').length < 15")
            boxes = [each.bounding_box() for each in page.page.locator(MARKS).all()]
            for box, right in zip(boxes, [each["x"] for each in boxes[1:]] + [PHONE["width"]], strict=True):
                self.assertGreaterEqual(min(box["width"], box["height"]), 24)
                self.assertLessEqual(box["x"] + box["width"], right + 0.1)
            self.assertEqual(sum(int(text.replace("◆", "1")) for text in texts(page, MARKS)), 23)

    def test_has_only_the_changes_of_the_time_shown(self):
        with changed_page() as (page, _):
            await_text(page, "#change-words", "6 changes")
            page.click("#zoom-hour")
            await_text(page, "#change-words", "3 changes")
            page.click("#earlier")
            await_text(page, "#change-words", "no change was seen")

    def test_says_when_changes_are_missing_or_not_known(self):
        with page_of("healthy") as (page, _):
            answer_with_changes(page, ["2026-11-23T23:00:00Z"] * 1000)
            await_text(page, "#change-words", "only the newest 1000 changes are shown")
            page.page.route("**/incidents?*brief=true*", lambda route: route.fulfill(status=503, json={"error": "the disk is slow"}))
            page.page.reload()
            await_text(page, "#history-error", "the disk is slow")
            self.assertEqual(page.text("#change-words"), "not known")

    def test_the_table_of_events_has_each_change_in_its_place(self):
        with changed_page() as (page, _):
            page.click("#events-title")
            await_text(page, "#event-rows", "It was so.")
            await_text(page, "#event-rows", SPEC)
            rows = texts(page, "#event-rows tr")
            (spec,) = [number for number, row in enumerate(rows) if f"Change\t{SPEC}" in row]
            self.assertRegex(rows[spec - 1], r"14:01:51 GMT\+1\tZooKeeper")
            self.assertIn(RULES, rows[spec + 1])
            self.assertEqual(sum("\tChange\t" in row for row in rows), 6)


class Alerts(unittest.TestCase):
    def test_tell_once_what_changed_before_and_how_a_node_differs(self):
        with changed_page(width=1440, height=900) as (page, _):
            line = "00:00:10 UTC: zk2:2181 changed: <b>tickTime</b> 2000 → 20."
            self.assertEqual(page.text("#alerts > .alert > .changed"), f"Changed before:\n{line}")
            self.assertEqual(page.text().count(line), 1)
            self.assertIn("The Overlord's dynamic configuration changed", page.text("#alerts .consequences"))
            self.assertEqual(texts(page, "#alerts .differs:visible"), [f"zk2:2181 differs from its peers: {SETTING}."])
            self.assertNotIn("Changed before", page.text("#alerts .consequences .alert:has(.differs:not([hidden]))"))


class Node(unittest.TestCase):
    def open(self, page, node):
        page.press("Escape")
        page.click(f"#picture .node[title='{node}']")
        page.wait("document.querySelector('#questions tr')")

    def test_has_its_version_its_start_and_its_differences(self):
        with changed_page() as (page, _):
            self.open(page, "zk2:2181")
            self.assertEqual(page.text("#node-process"), "Its version is not known. Its start time is not known.")
            self.assertEqual(page.text("#node-differs"), f"It differs from its peers:\n{SETTING}")
            page.run("navigator.clipboard.writeText = async (text) => { seen.copied = text; }, document.querySelector('#copy').click()")
            self.assertIn(f"\ndiffers from its peers: {SETTING}\n", page.run("seen.copied"))
            self.open(page, "m1:8081")
            self.assertEqual(page.text("#node-process"), "Version: 33.0.0. Started: 00:59:00 GMT+1.")
            self.assertNotIn("differs", page.text("#node"))
            page.click("#copy")
            self.assertIn("\nVersion: 33.0.0. Started: 2026-11-23 23:59:00 UTC.\n", page.run("seen.copied"))
            self.open(page, "pg1:5432")
            self.assertNotIn("Version:", page.text("#node"))


class Incident(unittest.TestCase):
    def test_with_two_faults_has_the_worse_as_its_title_and_shows_both(self):
        with changed_page(**PHONE) as (page, server):
            await_text(page, "#incidents", "Two Coordinators lead at once. It lasted 7 min 30 s.")
            page.open(server.url + TWO_FAULTS, **PHONE)
            await_text(page, "#report-title", "Two Coordinators lead at once")
            first, second = texts(page, "#fault-rows tr")
            self.assertRegex(first, r"(?s)^ZooKeeper can't write.*14:01:50 GMT\+1, for 30 s\s+<b>zk3</b>\s+No leader can be elected")
            self.assertRegex(second, r"(?s)^Two Coordinators lead at once.*14:02:20 GMT\+1, for 7 min 0 s\s+m2:8081\s+\w")
            self.assertNotIn("Probable cause", page.text("#report"))
            self.assertTrue(any("state?at=2026-11-23T13:02:22" in url for url in page.requested), "the picture is of the worse fault")
            with page.page.expect_request("**/state?at=2026-11-23T13:01:5*"):
                page.click("#report-moments a")
            self.assertIn("ZooKeeper can't write", page.text("#report-moments [aria-current]"))
            self.assertEqual(page.run("document.querySelector('#report').scrollWidth - document.querySelector('#report').clientWidth"), 0)
            self.assertEqual(axe.complaints(page), [])

    def test_with_one_fault_has_its_probable_cause(self):
        with changed_page() as (page, _):
            page.click("#incidents li:has-text('It lasted 42 s') a")
            await_text(page, "#report", "Probable cause, as seen then")
            self.assertTrue(page.page.locator("#report-cause").is_visible())
            self.assertFalse(page.page.locator("#report-faults").is_visible())

    def test_has_a_timeline_that_begins_with_the_changes_before_it(self):
        with changed_page() as (page, server):
            page.open(server.url + TWO_FAULTS)
            await_text(page, "#report-steps", "QuorumLost")
            self.assertEqual(texts(page, "#report-steps span")[:2], [RULES, SPEC])
            self.assertEqual(texts(page, "#report-steps .change span"), [RULES, SPEC])


if __name__ == "__main__":
    unittest.main()
