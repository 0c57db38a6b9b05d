"""The status page in Chromium, with the stories of page_server.

PAGE_SCREENSHOTS=FOLDER also saves a picture of every story there.
"""
import os
import unittest
import urllib.request
from pathlib import Path

from chromium import Browser, PageServer, page_of
from lab import wait  # found because chromium.py has added tests/lab to sys.path

PHONE = {"width": 360, "height": 740}
STORIES = ("healthy", "two-leaders", "quorum-lost", "stopped-stream", "lagging-stream", "unreachable", "starting", "refused",
           "maintenance", "changes")
DESK = {"width": 1280, "height": 900}
WALL = {"width": 3840, "height": 2160}


class Sentence(unittest.TestCase):
    def test_is_the_largest_type_and_first_of_all(self):
        with page_of("two-leaders") as (page, _):
            self.assertRegex(page.text("#sentence"), r"^production has two leading Overlords, for 1\d s\.$")
            self.assertRegex(page.text("#first-step"), r"^First: \w.+\.$")
            self.assertLess(page.run("document.querySelector('#first-step').getBoundingClientRect().top"), 400)
            largest = page.run("""[...document.querySelectorAll('body *')]
                .filter((each) => each.innerText)
                .sort((a, b) => parseFloat(getComputedStyle(b).fontSize) -
                                parseFloat(getComputedStyle(a).fontSize))[0].id""")
            self.assertEqual(largest, "sentence")
            self.assertRegex(page.run("document.title"), "^✕ production has two leading Overlords")

    def test_has_the_same_age_as_the_alert_while_no_document_comes(self):
        with page_of("two-leaders") as (page, _):
            page.page.route("**/api/v1/state", lambda route: None)  # the request hangs
            page.wait("document.querySelector('#sentence').innerText.endsWith('for 19 s.') && "
                      "document.querySelector('#alerts .since').innerText.endsWith('(19 s)')")

    def test_of_a_healthy_cluster_has_spares_month_and_last_incident_on_the_first_screen_of_a_phone(self):
        with page_of("healthy", **PHONE) as (page, _):
            page.wait("document.querySelector('#glance').innerText.match(/Queries: 100 % of the known.*It lasted 3 min/s)")
            self.assertIn("Spare: 1 ZooKeeper member", page.text("#verdict.healthy"))
            self.assertLess(page.run("document.querySelector('#verdict').getBoundingClientRect().bottom"), PHONE["height"])

    def test_of_a_cluster_of_which_nothing_is_known_says_so(self):
        with page_of("starting") as (page, _):
            self.assertEqual(page.text("#sentence"), "It is not known whether production is healthy.")
            self.assertNotIn("serving", page.text("#picture"))


def group(name):
    return f"#picture [data-key={name}]"


CULPRITS = "[...document.querySelectorAll('#picture .culprit')].map((each) => each.title)"


class Picture(unittest.TestCase):
    def test_follows_the_way_of_a_query_on_a_desk_and_on_a_phone(self):
        way = ("balancer", "broker", "historical", "master", "zookeeper")
        for window, edge in ((DESK, "left"), (PHONE, "top")):
            with page_of("healthy", **window) as (page, _):
                places = [page.run(f"document.querySelector('{group(name)}').getBoundingClientRect().{edge}") for name in way]
                self.assertEqual(places, sorted(set(places)))
                self.assertIn("1 spare", page.text(group("zookeeper")))

    def test_marks_only_the_culprits(self):
        for story, culprits in {"healthy": [], "unreachable": [], "maintenance": [], "two-leaders": ["m2:8081"],
                                "quorum-lost": ["zk2:2181", "zk3:2181"], "not-publishing": ["clicks"]}.items():
            with self.subTest(story), page_of(story, 110) as (page, _):
                self.assertEqual(page.run(CULPRITS), culprits)

    def test_what_only_suffers_says_so(self):
        with page_of("quorum-lost", 110) as (page, _):
            self.assertEqual(page.text(group("master") + ".affected .trouble"), "Affected: No Coordinator leads.")
            self.assertRegex(page.text("#picture .culprit"), r"zk2:2181\s+to repair: down")

    def test_a_connection_that_is_not_checked_does_not_look_proved(self):
        with page_of("healthy") as (page, _):
            look = "getComputedStyle(document.querySelector('%s'), '::before').borderTopStyle"
            self.assertEqual(page.run(look % group("balancer-broker")), "solid")
            self.assertEqual(page.run(look % group("broker-historical")), "dotted")
            self.assertIn("not checked", page.text(group("broker-historical")))
            self.assertIn("none watched", page.text(group("historical")))

    def test_a_cut_connection_names_its_ends_and_blames_neither(self):
        with page_of("healthy") as (page, _):
            page.run(CUT)
            self.assertEqual(page.run(CULPRITS), ["b1:8082 → h1:8083"])
            self.assertIn("must be repaired", page.text(group("broker-historical") + ".is-broken"))
            page.click("#picture .culprit")
            page.wait("document.querySelector('#node-title').innerText === 'b1:8082 of production'")

    def test_the_page_and_the_metrics_have_the_state_of_each_supervisor(self):
        with page_of("stopped-stream") as (page, server), urllib.request.urlopen(server.url.rstrip("/") + "/metrics") as answer:
            streams, metrics = page.text(group("ingestion")), answer.read().decode()
            self.assertIn("1 of 3 read", streams)
            self.assertIn("the stream does not answer", streams)
            for name, state in {"clicks": "reading", "orders": "stopped", "views": "suspended"}.items():
                self.assertRegex(streams, rf"{name}\s+(to repair: )?{state}")
                self.assertIn(f'state="{state}",supervisor="{name}"}} 1', metrics)

    def test_rows_that_are_not_published_mark_the_ingestion_and_not_the_overlord(self):
        with page_of("not-publishing") as (page, _):
            self.assertRegex(page.text(group("ingestion")), r"clicks\s+to repair: not publishing, the tasks read the same rows")
            self.assertIn("publish", page.text(group("ingestion") + " .trouble"))
            self.assertEqual(page.text(group("master") + " .trouble"), "")

    def test_shows_what_ends_soon_and_what_is_full(self):
        with page_of("early-warnings") as (page, _):
            self.assertRegex(page.text(group("certificates")), r"(?s)m1:8081.*ends soon.*2 seen, the first ends 2026-12-01")
            self.assertRegex(page.text(group("historical")), r"(?s)no room to heal.*80 % full")

    def test_every_node_has_a_shape_and_a_word(self):
        for story in STORIES:
            with self.subTest(story), page_of(story, 100) as (page, _):
                self.assertTrue(page.run("""[...document.querySelectorAll('.node')].every((node) =>
                    node.querySelector('use').getAttribute('href').startsWith('#shape-') &&
                    node.querySelector('.word').innerText !== '')"""))

    def test_what_is_not_known_is_hatched_and_never_green(self):
        with page_of("unreachable", 100) as (page, _):
            self.assertTrue(page.run("""[...document.querySelectorAll('.node')].every(
                (node) => getComputedStyle(node).backgroundImage.includes('repeating'))"""))
            self.assertEqual(page.run("document.querySelectorAll('#picture :is(.serving, .fine, .is-proved)').length"), 0)

    def test_a_false_leader_is_called_one_and_may_stop(self):
        with page_of("two-leaders") as (page, _):
            self.assertIn("Overlord: false leader", page.text("#picture .culprit"))
            page.click("#picture .culprit")
            page.wait("document.querySelector('#node-stop').innerText.startsWith('Yes')")

    def test_a_node_in_maintenance_says_so_by_shape_and_word(self):
        with page_of("maintenance") as (page, _):
            self.assertIn("in maintenance, serving", page.text(group("broker") + " .node"))
            self.assertEqual(page.run(f"document.querySelector('{group('broker')} .node use').getAttribute('href')"), "#shape-paused")

    def test_a_maintenance_window_has_its_author_and_its_reason_as_text(self):
        with page_of("maintenance") as (page, _):
            self.assertRegex(page.text("#windows"),
                             r"^Maintenance of all alerts with tier=broker until .+, set by alice: <b>new</b> disks End$")
            page.wait("document.querySelector('#window-count').textContent === '1 window'")


class WhatIsWrong(unittest.TestCase):
    def test_an_alert_has_severity_since_evidence_runbook_and_silence(self):
        with page_of("two-leaders") as (page, _):
            alert = page.text(".alert.critical")
            self.assertIn("Two Overlords lead at once", alert)
            self.assertRegex(alert, r"since 01:01:00 GMT\+1 \(1\d s\)")
            self.assertRegex(alert, r"m2:8081\tisLeader: yes\t[\d.]+ s ago")
            self.assertEqual(page.run("document.querySelector('.alert .runbook').href"),
                             "https://runbooks.example/role/MultipleLeaders?cluster=production&tier=overlord")
            self.assertIn("http://am1:9093/#/silences/new",
                          page.run("document.querySelector('.alert .silence').href"))
            self.assertNotIn("s3cret", page.run("document.documentElement.outerHTML"))

    def test_a_cause_stands_above_its_consequences(self):
        with page_of("quorum-lost", 110) as (page, _):
            roots = page.run("[...document.querySelectorAll('#alerts > li')].map((e) =>"
                             " e.querySelector('.title').innerText)")
            self.assertEqual(roots, ["ZooKeeper can't write"])
            consequences = page.text("#alerts > li > .consequences")
            self.assertIn("No Coordinator leads", consequences)
            self.assertIn("A ZooKeeper member is down: zk2:2181", consequences)

    def test_nothing_wrong_is_said_with_how_much_was_checked(self):
        with page_of("healthy") as (page, _):
            self.assertRegex(page.text("#nothing"), r"Nothing\. All \d+ checks have passed")
            self.assertTrue(page.run("document.querySelector('#unchecked').hidden"))

    def test_what_could_not_be_checked_is_told_once_per_reason(self):
        with page_of("unreachable", 100) as (page, _):
            self.assertIn("No node of this cluster answers.", page.text("#unchecked"))
            self.assertEqual(page.run("document.querySelectorAll('#unknowns li').length"), 1)

    def test_what_may_not_be_asked_is_told_with_its_remedy(self):
        with page_of("refused") as (page, _):
            told = page.text("#gaps li")
            self.assertIn("zk3:2181", told)
            self.assertIn("4lw.commands.whitelist", page.text("#gaps code"))


# What the browser tells a page whose tab is in the background. Without a window, Chromium shows every tab.
HIDE = """Object.defineProperty(document, 'hidden', {value: %s, configurable: true}),
    document.dispatchEvent(new Event('visibilitychange')), 0"""


class ManyNodes(unittest.TestCase):
    """Two hundred Brokers, and each second one is down."""

    def setUp(self):
        opened = page_of("quorum-lost", 100, **PHONE)
        self.page, _ = opened.__enter__()
        self.addCleanup(opened.__exit__, None, None, None)
        self.page.run(MANY_BROKERS)

    def test_make_the_page_no_longer_than_a_person_scrolls(self):
        self.assertLess(self.page.run("document.documentElement.scrollHeight"), 8_000)

    def test_fold_into_a_count_after_the_first_that_do_not_serve(self):
        states = f"[...document.querySelectorAll('{group('broker')} .word')].map((e) => e.innerText)"
        self.assertEqual(self.page.run(states), ["to repair: down"] + ["down"] * 4)
        self.assertEqual(self.page.text(group("broker") + " .fold"), "95 more with trouble, 100 healthy")
        self.page.click(group("broker") + " .fold")
        self.assertEqual(self.page.run(states)[1:], ["down"] * 99 + ["serving"] * 100)

    def test_are_called_by_the_part_of_a_long_name_that_tells_them_apart(self):
        broker = f"document.querySelector('{group('broker')} .node')"
        self.assertEqual(self.page.run(f"{broker}.querySelector('.name').innerText"), "druid-broker-199…:8082")
        self.assertEqual(self.page.run(f"{broker}.title"), "druid-broker-199.druid-brokers.druid.svc.cluster.local:8082")

    def test_have_ten_alerts_until_a_person_wants_all(self):
        alerts = "document.querySelectorAll('#alerts > .alert').length"
        self.assertEqual(self.page.run(alerts), 10)
        self.assertEqual(self.page.text("#alerts > .show-all"), "Show all 100 alerts")
        self.page.run("document.querySelector('#alerts > .show-all button').click()")
        self.assertEqual(self.page.run(alerts), 100)


class ManyClusters(unittest.TestCase):
    def test_leave_the_verdict_in_sight_and_begin_with_the_worst(self):
        with page_of("healthy", **PHONE) as (page, _):
            page.run(MANY_CLUSTERS)
            self.assertLess(page.run("document.querySelector('#sentence').getBoundingClientRect().top"), 150)
            self.assertRegex(page.text("#clusters li"), r"^cluster-7\s, not healthy")


class Tabs(unittest.TestCase):
    """Browsers allow six connections to a server, and each event stream is one."""

    def test_in_the_background_leave_the_connections_to_the_others(self):
        with PageServer("healthy") as server, Browser() as page:
            for _ in range(7):
                page.open(server.url)
                page.run(HIDE % "true")
                page.page = page.context.new_page()
            page.open(server.url)
            self.assertEqual(page.text("#sentence"), "production is healthy.")

    def test_in_the_background_still_tell_how_the_cluster_is(self):
        with PageServer("healthy") as server, Browser() as page:
            page.page.clock.install()
            page.open(server.url)
            page.run(HIDE % "true")
            # The page's clock is about to jump. A request that is under way would seem to take 30 s, and a document
            # that is not newer than this one would seem to be as old.
            page.run("import('./modules/live.js').then((live) => { seen.live = live; })")
            page.wait("!seen.live.isReading")
            shown = page.run("seen.clock.taken")
            newer = f"fetch('api/v1/alerts').then((it) => it.json()).then((it) => Date.parse(it.taken) > {shown})"
            wait.for_server(lambda: page.run(newer), "a newer snapshot is there")
            with page.page.expect_request("**/api/v1/state"):
                page.page.clock.run_for(31_000)
            self.assertEqual(page.run("document.title"), "production is healthy. · druidwatch")
            server.stop()
            page.page.clock.run_for(31_000)
            page.wait("document.title.startsWith('? stale')")

    def test_are_live_again_once_they_are_seen(self):
        with PageServer("two-leaders", 55) as server, Browser() as page:
            page.open(server.url)
            page.run(HIDE % "true")
            page.run(HIDE % "false")
            page.wait("document.querySelectorAll('#alerts .alert.critical').length === 1")
            self.assertNotIn("stale", page.text("#live"))


class Traffic(unittest.TestCase):
    def test_is_one_document_a_second_at_most_however_much_changes(self):
        with page_of("healthy") as (page, _):
            page.requested.clear()
            page.run("""new Promise((done) => {
                const timer = setInterval(() => seen.stream.dispatchEvent(new Event('changed')), 50);
                setTimeout(() => { clearInterval(timer); done(); }, 2500);
            })""")
            self.assertIn(len([url for url in page.requested if url.endswith("/state")]), (1, 2, 3))

    def test_a_document_that_does_not_arrive_makes_the_page_stale(self):
        with page_of("healthy") as (page, _):
            page.page.route("**/api/v1/state", lambda route: None)  # the request hangs
            page.run("""seen.stream.dispatchEvent(new Event('changed')), setInterval(() => seen.stream.dispatchEvent(
                new MessageEvent('pulse', {data: JSON.stringify({taken: seen.state.latest.taken})})), 1000), 0""")
            page.wait("document.body.classList.contains('stale')")
            self.assertIn("No new data comes from the agent.", page.text("#stale"))


class Liveness(unittest.TestCase):
    def test_says_that_it_is_live_and_follows_changes(self):
        with page_of("two-leaders", 55) as (page, _):
            self.assertRegex(page.text("#live"), r"live, \d\.\d s ago")
            self.assertEqual(page.run("document.querySelectorAll('.alert').length"), 0)
            page.wait("document.querySelectorAll('#alerts .alert.critical').length === 1")

    def test_goes_grey_and_says_since_when_once_the_agent_is_gone(self):
        with page_of("healthy") as (page, server):
            server.stop()
            page.wait("document.body.classList.contains('stale')")
            self.assertRegex(page.text("#stale"),
                             r"Stale since 01:\d\d:\d\d GMT\+1\. The connection to the agent is lost\.")
            self.assertIn("stale", page.text("#live"))
            self.assertEqual(page.run("document.title"), "? stale: production · druidwatch")
            self.assertNotIn("17713a", page.run("document.querySelector('#icon').href"))  # green
            self.assertEqual(page.run("document.querySelector('#clusters use').getAttribute('href')"), "#shape-unknown")
            self.assertIn("grayscale", page.run("getComputedStyle(document.querySelector('main'))"
                                                ".filter"))

    def test_an_agent_that_answers_and_watches_no_more_is_stale_too(self):
        with page_of("healthy") as (page, _):
            page.run("""import('./modules/summary.js').then((summary) => {
                seen.clock.movedAt = performance.now() - 40000;
                summary.drawLiveness();
            })""")
            self.assertIn("has stopped watching", page.text("#stale"))


class Reader(unittest.TestCase):
    def test_nothing_is_asked_of_another_host_and_nothing_complained_of(self):
        with page_of("two-leaders") as (page, server):
            self.assertTrue(page.requested)
            for url in page.requested:
                self.assertTrue(url.startswith((server.url, "data:")), url)
            self.assertEqual(page.complaints, [])

    def test_no_width_scrolls_sideways(self):
        with PageServer("quorum-lost", 100) as server, Browser() as page:
            for window in (PHONE, DESK, WALL):
                with self.subTest(**window):
                    page.open(server.url, **window)
                    self.assertLessEqual(page.run(SCROLLED), window["width"])
                    page.run(LONG_NAMES)
                    self.assertLessEqual(page.run(SCROLLED), window["width"])

    def test_the_whole_page_is_under_60_kB_as_it_is_sent(self):
        with page_of("healthy") as (page, server):
            size = 0
            for url in {url for url in page.requested if url.startswith(server.url) and "/api/" not in url}:
                request = urllib.request.Request(url, headers={"Accept-Encoding": "gzip"})
                with urllib.request.urlopen(request) as answer:
                    size += len(answer.read())
            self.assertLess(size, 60_000)

    def test_light_and_dark_are_the_systems_wish_until_a_person_chooses(self):
        paper = "getComputedStyle(document.body).backgroundColor"
        with PageServer("healthy") as server, Browser() as page:
            page.open(server.url, dark=True)
            dark = page.run(paper)
            page.open(server.url, dark=False)
            light = page.run(paper)
            self.assertNotEqual(light, dark)
            page.run("document.querySelector('#theme').click()")  # light
            page.run("document.querySelector('#theme').click()")  # dark
            self.assertEqual(page.run(paper), dark)
            page.open(server.url, dark=False)
            self.assertEqual(page.run(paper), dark)

    def test_text_has_contrast_on_its_ground(self):
        with PageServer("quorum-lost", 100) as server, Browser() as page:
            for dark in (False, True):
                page.open(server.url, dark=dark)
                for name in ("ink", "quiet", "good", "lead", "weak", "bad", "link"):
                    for ground in ("paper", "card"):
                        with self.subTest(name, ground=ground, dark=dark):
                            self.assertGreaterEqual(page.run(CONTRAST % (name, ground)), 4.5)

    def test_everything_is_reached_by_keyboard(self):
        with page_of("two-leaders") as (page, _):
            page.press("Tab")
            self.assertEqual(page.run("document.activeElement.className"), "skip")
            page.press("Enter")
            page.wait("document.activeElement.id === 'wrong'")
            reached = set()
            for _ in range(40):
                page.press("Tab")
                reached.add(page.run("document.activeElement.className ||"
                                     " document.activeElement.id ||"
                                     " document.activeElement.tagName"))
            self.assertLessEqual({"runbook", "silence", "TIME", "SUMMARY", "zoom-day",
                                  "zoom-hour"}, reached)

    def test_a_time_tells_utc_on_focus(self):
        with page_of("two-leaders") as (page, _):
            page.run("document.querySelector('.since time').focus()")
            self.assertEqual(page.run("getComputedStyle(document.querySelector('.since time'),"
                                      " '::after').content"), '"2026-11-24 00:01:00 UTC"')

    def test_a_change_is_said_aloud_once(self):
        with page_of("two-leaders", 55) as (page, _):
            page.wait("document.querySelectorAll('#alerts .alert.critical.firing').length === 1")
            page.run("""globalThis.said = 0; new MutationObserver(() => { ++said; })
                .observe(document.querySelector('#announcer'), {childList: true})""")
            page.run("seen.state.redraw(), seen.state.redraw(), new Promise((done) => setTimeout(done))")
            self.assertEqual(page.run("said"), 0)
            self.assertEqual(page.run("document.querySelector('#announcer').role"), "status")

    def test_nothing_moves_for_those_who_ask_for_that(self):
        with PageServer("healthy") as server, Browser() as page:
            page.open(server.url, reduced_motion=True)
            self.assertEqual(page.run("getComputedStyle(document.querySelector('main'))"
                                      ".transitionDuration"), "0s")

    def test_another_cluster_is_a_link_away(self):
        with page_of("two-leaders") as (page, _):
            page.run("document.querySelector('#clusters a[href=\"#staging\"]').click()")
            page.wait("document.querySelector('#sentence').innerText === 'staging is healthy.'")
            self.assertEqual(page.run("document.querySelectorAll('#alerts .alert').length"), 0)


SCROLLED = "document.documentElement.scrollWidth"

# Every host has a name as in Kubernetes, wherever the page shows it.
LONG_NAMES = """seen.state.showLatest(JSON.parse(JSON.stringify(seen.state.latest).replace(
    /zk(\\d):2181/g, 'zookeeper-$1.zookeeper-headless.druid.svc.cluster.local:2181'))), 0"""

CUT = """(() => {
    const doc = structuredClone(seen.state.latest);
    const connection = doc.clusters[0].picture.connections.find((each) => each.from === 'broker' && each.to === 'historical');
    Object.assign(connection, {state: 'broken', cuts: [{from: 'b1:8082', to: 'h1:8083'}]});
    seen.state.showPast(doc);  // the story goes on without the cut
})()"""

MANY_CLUSTERS = """(() => {
    const doc = structuredClone(seen.state.latest);
    doc.clusters = Array.from({length: 30}, (_, i) => ({...doc.clusters[0], name: `cluster-${i}`, stands: i !== 7}));
    seen.state.showPast(doc);  // the story goes on without them
})()"""

MANY_BROKERS = """(() => {
    const doc = structuredClone(seen.state.latest);
    const tier = doc.clusters[0].tiers.find((each) => each.tier === 'broker');
    const alert = doc.alerts.find((each) => each.alert === 'DruidHaMemberDown');
    const names = Array.from({length: 200}, (_, i) => `druid-broker-${i}.druid-brokers.druid.svc.cluster.local:8082`);
    tier.nodes = names.map((node, i) => ({...tier.nodes[0], node, state: i % 2 ? 'down' : 'up'}));
    doc.clusters[0].picture.culprits = [{tier: 'broker', node: names.at(-1)}];
    doc.alerts = names.filter((_, i) => i % 2).map((node) => ({...alert, node, tier: 'broker', probable_cause: ''}));
    seen.state.showPast(doc);  // the story goes on without them
})()"""

# The contrast ratio of WCAG 2 between two of the page's own colours.
CONTRAST = r"""(() => {
    const luminance = (name) => {
        document.querySelector('#rest').style.color = `var(--${name})`;
        const style = getComputedStyle(document.querySelector('#rest')).color;
        const [r, g, b] = style.match(/\d+/g).map((one) => one / 255)
            .map((c) => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
        return 0.2126 * r + 0.7152 * g + 0.0722 * b;
    };
    const [low, high] = [luminance('%s'), luminance('%s')].sort((a, b) => a - b);
    return (high + 0.05) / (low + 0.05);
})()"""


@unittest.skipUnless("PAGE_SCREENSHOTS" in os.environ, "PAGE_SCREENSHOTS names no folder")
class Screenshots(unittest.TestCase):
    def test_of_every_story(self):
        folder = Path(os.environ["PAGE_SCREENSHOTS"])
        for story in STORIES:
            with PageServer(story, 100) as server, Browser() as page:
                for name, window in (("phone", PHONE), ("desk", DESK), ("wall", WALL)):
                    for colours in ("light", "dark"):
                        page.open(server.url, dark=colours == "dark", **window)
                        page.screenshot(folder / f"{story}-{name}-{colours}.png")


if __name__ == "__main__":
    unittest.main()
