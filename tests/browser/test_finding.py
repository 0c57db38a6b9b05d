"""A person finds a node in a large group, and always finds the keyboard's focus."""
import unittest

from stand_in import await_text, page_with

NAMES = "[...document.querySelectorAll('#picture .node')].map((each) => each.title)"


class LargeGroup(unittest.TestCase):
    def test_has_a_natural_order_and_a_filter(self):
        brokers = [f"10.0.0.{number}:8082" for number in range(1, 120)]
        with page_with({"billing": None}, sorted(brokers)) as (page, _):
            page.click("[data-key=broker] .fold")
            self.assertEqual(page.run(NAMES), brokers)
            page.page.fill("[data-key=broker] .filter", ".109")
            self.assertEqual(page.run(NAMES), ["10.0.0.109:8082"])


class Focus(unittest.TestCase):
    def test_on_a_red_node_has_the_colour_of_text(self):
        for dark in (False, True):
            with self.subTest(dark=dark), page_with({"billing": "critical"}, dark=dark) as (page, _):
                page.press("Tab")
                page.page.focus("#picture .culprit")
                self.assertEqual(page.run("getComputedStyle(document.activeElement).outlineColor"),
                                 page.run("getComputedStyle(document.body).color"))

    def test_stays_in_the_section_of_an_alert_that_ends(self):
        with page_with({"billing": "critical"}) as (page, agent):
            page.page.focus("#alerts .runbook")
            agent.faults["billing"] = None
            agent.publish()
            page.wait("document.activeElement.id === 'wrong'")

    def test_goes_to_the_verdict_after_back_to_now(self):
        with page_with({"billing": None}, address="?at=2026-01-01T10:00:00Z") as (page, _):
            await_text(page, "#past", "You see what was known")
            page.page.focus("#now")
            page.press("Enter")
            page.wait("document.activeElement.id === 'verdict'")


if __name__ == "__main__":
    unittest.main()
