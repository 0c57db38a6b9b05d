"""A node's dialog follows the address, and gives advice only for a present that the agent knows."""
import unittest

from stand_in import await_text, open_node, page_with
from test_one_moment import TWO

PAST = "?at=2026-01-01T10:00:00Z"


class Dialog(unittest.TestCase):
    def test_outlasts_a_reload_and_is_closed_by_back(self):
        with page_with(TWO) as (page, _):
            open_node(page, "b2:8082")
            page.page.reload()
            await_text(page, "#node-stop", "you may stop b2:8082 of search")
            page.page.go_back()
            page.wait("!document.querySelector('#node').open")

    def test_is_left_by_escape_and_gives_the_focus_back(self):
        with page_with(TWO) as (page, _):
            open_node(page, "b2:8082")
            page.press("Escape")
            page.wait("location.search === '' && document.activeElement.title === 'b2:8082'")

    def test_of_the_past_has_its_time_and_no_advice(self):
        with page_with(TWO, address=PAST) as (page, _):
            await_text(page, "#past", "You see what was known")
            open_node(page, "b2:8082")
            self.assertIn("11:00:00", page.text("#node"))
            self.assertNotIn("you may stop", page.text("#node"))
            await_text(page, "#live", "a past moment")

    def test_withdraws_its_yes_if_the_agent_is_gone(self):
        with page_with(TWO) as (page, agent):
            open_node(page, "b2:8082")
            agent.is_gone = True
            await_text(page, "#node-trouble", "The connection to the agent is lost.")
            self.assertEqual(page.text("#node-stop"), "")
            self.assertFalse(page.page.is_visible("#window-form"))

    def test_of_a_red_node_says_why(self):
        with page_with(TWO) as (page, _):
            open_node(page, "b1:8082")
            self.assertIn("search got HTTP 500: <b>no</b>.", page.text("#node"))
            self.assertRegex(page.text("#questions .down"), r"(?s)readiness\s*, failed.*not counted")

    def test_without_data_can_not_be_copied(self):
        with page_with(TWO) as (page, _):
            page.page.route("**/nodes/*", lambda route: route.fulfill(status=404, json={"error": "no such node"}))
            page.click("#picture [title='b1:8082']")
            await_text(page, "#node-trouble", "does not watch")
            self.assertTrue(page.page.is_disabled("#copy"))


if __name__ == "__main__":
    unittest.main()
