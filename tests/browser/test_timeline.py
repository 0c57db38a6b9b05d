"""What happened, on the status page: lanes, marks, past moments, and the same as a table."""
import unittest

from chromium import page_of

LANE = "[...document.querySelectorAll('.lane')].find((e) => e.innerText.startsWith('%s'))"
READY = "document.querySelectorAll('.lane .overlap').length > 0"


def lane(page, name, what):
    return page.run((LANE % name) + what)


class Lanes(unittest.TestCase):
    def setUp(self):
        opened = page_of("healthy")
        self.page, self.server = opened.__enter__()
        self.addCleanup(opened.__exit__, None, None, None)
        self.page.wait(READY)

    def test_there_is_one_for_each_part(self):
        names = self.page.run("[...document.querySelectorAll('#lanes h3')].map((e) => e.innerText)")
        self.assertEqual(names, ["ZooKeeper", "Metadata store", "Coordinator", "Overlord", "Queries", "Data", "Ingestion"])
        self.page.wait("document.querySelector('#lanes .is-maintenance')")
        self.assertRegex(lane(self.page, "Queries", ".innerText"),
                         "unknown for 20 min · in maintenance for 30 min · not recorded for 1 h (29|30) min$")
        self.assertIn("broken for 42 s", lane(self.page, "ZooKeeper", ".innerText"))
        self.assertGreaterEqual(lane(self.page, "ZooKeeper", ".querySelector('.is-broken').offsetWidth"), 3)

    def test_a_leader_is_a_band_and_time_without_one_a_gap(self):
        bands = lane(self.page, "Coordinator", ".querySelectorAll('.band').length")
        self.assertEqual(bands, 3)
        self.assertEqual(lane(self.page, "Coordinator", ".querySelectorAll('.gap').length"), 2)
        self.assertIn("m1:8081 leads · 2 changes · no leader for 3 min 7 s",
                      lane(self.page, "Coordinator", ".innerText"))
        # A gap of seconds in a day is narrower than a pixel, and must be seen.
        narrowest = lane(self.page, "Coordinator", ".querySelector('.gap').offsetWidth")
        self.assertGreaterEqual(narrowest, 3)

    def test_two_leaders_are_an_overlap(self):
        self.assertEqual(lane(self.page, "Overlord", ".querySelectorAll('.overlap').length"), 1)
        self.assertIn("two leaders for 14 s", lane(self.page, "Overlord", ".innerText"))

    def test_what_no_agent_saw_is_hatched(self):
        self.assertEqual(lane(self.page, "ZooKeeper", ".querySelectorAll('.unseen').length"), 2)
        hatched = lane(self.page, "ZooKeeper", ".querySelector('.unseen')")
        self.assertIsNotNone(hatched)

    def test_a_leaders_name_is_not_hidden_by_the_time_that_no_agent_saw(self):
        band, unseen = (lane(self.page, "Coordinator", f".querySelector('{each}').getBoundingClientRect().toJSON()")
                        for each in (".band", ".unseen"))
        self.assertGreaterEqual(band["left"], unseen["right"] - 1)

    def test_alerts_are_marks_by_shape_and_colour(self):
        marks = self.page.run("[...document.querySelectorAll('.mark')].map((e) => e.innerText)")
        self.assertEqual(marks, ["✕", "✕", "▲"])

    def test_a_slider_shows_what_was_known_at_another_moment(self):
        with page_of("two-leaders") as (page, _):
            page.wait("document.querySelector('#sentence').innerText.includes('two leading')")
            page.run("document.querySelector('#zoom-hour').click()")
            # The fault began a minute after the recording did, and lasts for 14 s.
            page.run("""(() => {
                const moment = document.querySelector('#moment');
                moment.value = 1000 * (1 - 40 / 3600);
                moment.dispatchEvent(new Event('change'));
            })()""")
            page.wait("!document.querySelector('#past').hidden")
            self.assertIn("production is healthy", page.text("#sentence"))
            self.assertRegex(page.text("#past"), r"You see what was known at [\d:]+ GMT\+1\.")
            page.run("document.querySelector('#now').click()")
            page.wait("document.querySelector('#sentence').innerText.includes('two leading')")
            self.assertTrue(page.run("document.querySelector('#past').hidden"))

    def test_a_field_shows_what_was_known_days_ago(self):
        with page_of("two-leaders", days=2) as (page, _):
            page.wait("document.querySelector('#sentence').innerText.includes('two leading')")
            page.page.fill("#date", "2026-11-22T01:00:34")  # 26 s before the fault began
            page.press("Enter")
            page.wait("!document.querySelector('#past').hidden")
            self.assertIn("production is healthy", page.text("#sentence"))
            self.assertRegex(page.text("#past"), r"You see what was known at .*22.* 01:00:34 GMT\+1\.")
            self.assertRegex(page.run("location.href"), r"/\?at=2026-11-22T00:00:34.000Z#production$")
            # The time line shows the day around that moment, and a line at it.
            page.wait("document.querySelectorAll('.lane .overlap').length > 0")
            self.assertIn("m1:8081 leads · 1 change", lane(page, "Coordinator", ".innerText"))
            self.assertIn("pg1:5432 leads", lane(page, "Metadata store", ".innerText"))
            self.assertEqual(lane(page, "Coordinator", ".querySelectorAll('.moment').length"), 1)
            page.run("document.querySelector('#now').click()")
            page.wait("document.querySelector('#span').innerText.endsWith('to now')")

    def test_a_moving_slider_tells_which_moment_it_means(self):
        self.assertRegex(self.page.text("#moment-words"), "^Now. Move the slider")
        self.page.run("""(() => {
            const moment = document.querySelector('#moment');
            moment.value = 500;
            moment.dispatchEvent(new Event('input'));
        })()""")
        self.assertRegex(self.page.text("#moment-words"), r"^[\w ]+13:01:\d\d GMT\+1, 12 h 0 min ago$")
        self.assertTrue(self.page.run("document.querySelector('#past').hidden"))

    def test_a_moment_that_was_not_recorded_says_so_and_the_slider_goes_back(self):
        self.page.page.fill("#date", "2026-11-20T01:00:00")
        self.page.press("Enter")
        self.page.wait("document.querySelector('#past-trouble').innerText.includes('the recording begins at')")
        self.assertRegex(self.page.text("#moment-words"), "^Now")

    def test_an_event_shows_what_was_known_then(self):
        with page_of("two-leaders") as (page, _):
            page.run("document.querySelector('#events').open = true")
            show = """[...document.querySelectorAll('#event-rows tr')]
                .find((row) => row.innerText.includes('both say that they lead'))?.querySelector('a')"""
            page.wait(f"{show} !== undefined")
            page.run(f"{show}.click()")
            page.wait("!document.querySelector('#past').hidden")
            self.assertIn("production has two leading Overlords", page.text("#past"))

    def test_goes_back_day_by_day(self):
        with page_of("healthy", days=2) as (page, _):
            page.wait(READY)
            page.run("document.querySelector('#earlier').click()")
            page.wait("document.querySelectorAll('.lane .overlap').length === 0")
            page.run("document.querySelector('#earlier').click()")
            page.wait(READY)
            self.assertEqual(page.run("document.querySelectorAll('.mark').length"), 3)
            self.assertIn("As a table: 15 events", page.text("#events"))
            page.run("document.querySelector('#newest').click()")
            page.wait("document.querySelector('#span').innerText.endsWith('to now')")

    def test_zooms_to_an_hour_and_through_the_day_by_keyboard(self):
        self.page.run("document.querySelector('#zoom-hour').focus()")
        self.page.press("Enter")
        self.page.wait("document.querySelector('#zoom-hour').ariaPressed === 'true'")
        self.assertEqual(self.page.run("document.querySelectorAll('.overlap').length"), 0)
        self.assertRegex(self.page.text("#span"), r"^00:01:\d\d GMT\+1 to now$")
        for _ in range(2):
            self.page.run("document.querySelector('#earlier').focus()")
            self.page.press("Enter")
        self.assertEqual(self.page.run("document.querySelectorAll('.overlap').length"), 1)
        self.page.run("document.querySelector('#zoom-day').click()")
        self.assertTrue(self.page.run("document.querySelector('#later').disabled"))

    def test_a_click_in_a_lane_opens_that_hour_and_another_one_that_moment(self):
        self.page.click(".lane .overlap")
        self.page.wait("document.querySelector('#zoom-hour').ariaPressed === 'true'")
        self.assertEqual(self.page.run("document.querySelectorAll('.overlap').length"), 1)
        self.page.click(".lane .overlap")
        self.page.wait("document.querySelector('#past-trouble').innerText.includes('the recording begins at')")

    def test_an_hour_before_the_first_start_has_no_leader_and_no_event(self):
        self.page.run("import('./modules/timeline.js').then((it) => it.setZoom(1, seen.clock.now() - 23 * it.HOUR - 60000))")
        self.page.wait("document.querySelector('#events-title').innerText === 'As a table: 0 events'")
        self.assertNotIn("leads", self.page.text("#lanes"))

    def test_a_table_says_the_same(self):
        self.page.run("document.querySelector('#events').open = true")
        self.page.wait("document.querySelectorAll('#event-rows tr').length >= 14")
        table = self.page.text("#events")
        self.assertIn("m2:8081 leads now instead of m1:8081", table)
        self.assertIn("Agent", table)
        lines = self.page.run("""document.querySelector('#event-rows td:nth-child(3)').append(' a long text'.repeat(50)),
            document.querySelector('#event-rows a').getClientRects().length""")
        self.assertEqual(lines, 1, "the link Show stays in one line")
        self.assertEqual(self.page.run("document.querySelector('#lanes .track').ariaHidden"), "true")


class Disk(unittest.TestCase):
    def test_that_fails_is_the_reason_why_older_events_are_missing(self):
        with page_of("healthy") as (page, _):
            found = {"source": "memory", "more": False, "events": [],
                     "storage": {"ok": False, "last_error": "/data/druidwatch.db: disk I/O error"}}
            page.page.route("**/api/v1/history?*", lambda route: route.fulfill(json=found))
            page.page.reload()
            page.wait("document.querySelector('#history-error').innerText.includes('disk I/O error')")


class Live(unittest.TestCase):
    def test_an_overlap_that_begins_is_drawn_as_it_goes_on(self):
        with page_of("two-leaders", 55) as (page, _):
            page.wait("document.querySelectorAll('#alerts .alert.firing').length > 0")
            page.wait("document.querySelectorAll('#alert-track .mark').length >= 4")
            self.assertIn("two leaders for", lane(page, "Overlord", ".innerText"))


if __name__ == "__main__":
    unittest.main()
