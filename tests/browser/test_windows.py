"""A maintenance window is begun or ended once, and the page says what it did."""
import unittest

from stand_in import await_text, now, open_node, page_with

ONE = {"billing": None}
OF_BOB = {"id": "w7", "title": "rack 4", "nodes": ["b1:8082", "gone:8082"], "from": now(), "to": now(), "set_by": "bob",
          "reason": "<b>disks</b>", "until_back": True}


class Windows(unittest.TestCase):
    def test_enter_twice_begins_once_and_confirms_before_the_next_document(self):
        with page_with(ONE) as (page, agent):
            open_node(page, "b1:8082")
            page.page.fill("[name=for]", "1h 30m")
            page.page.focus("#window-change")
            page.press("Enter")
            await_text(page, "#window-form", "The window has begun. It is not stored")
            self.assertEqual(page.text("#window-change"), "End the window")
            page.press("Enter")
            agent.publish()
            await_text(page, "#windows", "b1:8082")
            self.assertEqual(agent.posts, [("begin", {"cluster": "billing", "node": "b1:8082", "for": "1h 30m"})])

    def test_a_double_click_begins_once(self):
        with page_with(ONE) as (page, agent):
            open_node(page, "b1:8082")
            page.page.dblclick("#window-change")
            page.wait("document.querySelector('#window-change').innerText === 'End the window'")
            page.run("document.querySelector('#window-change').dispatchEvent(new MouseEvent('click', {detail: 2, cancelable: true}))")
            agent.publish()
            await_text(page, "#windows", "b1:8082")
            self.assertEqual([action for action, _ in agent.posts], ["begin"])

    def test_list_and_dialog_tell_whose_window_it_is_and_the_list_ends_it(self):
        with page_with(ONE) as (page, agent):
            agent.windows.append(OF_BOB)
            agent.publish()
            await_text(page, "#windows", "rack 4")
            open_node(page, "b1:8082")
            for place in ("#windows", "#node"):
                self.assertRegex(page.text(place), r"b1:8082, gone:8082\) until its nodes are back, .*set by bob: <b>disks</b>")
            page.press("Escape")
            page.page.dblclick("#windows .end")
            await_text(page, "#windows-result", "The window of rack 4 has ended.")
            self.assertEqual(agent.posts, [("end", {"node": "w7"})])

    def test_a_reader_is_told_why_there_is_no_form(self):
        with page_with(ONE) as (page, agent):
            agent.may_set = False
            open_node(page, "b1:8082")
            self.assertRegex(page.text("#node"), "You may only read.*druidwatch maintenance b1:8082")

    def test_a_reason_is_not_cut_and_does_not_stay_for_the_next_node(self):
        with page_with(ONE) as (page, _):
            open_node(page, "b1:8082")
            page.page.focus("[name=reason]")
            page.page.keyboard.insert_text("x" * 250)
            self.assertEqual(len(page.page.input_value("[name=reason]")), 250)
            page.press("Escape")
            open_node(page, "b2:8082")
            self.assertEqual(page.page.input_value("[name=reason]"), "")

    def test_a_covered_alert_says_so_also_during_a_normal_restart(self):
        with page_with({"billing": "warning"}) as (page, agent):
            covered = agent.document["alerts"][0] | {"in_maintenance": True, "restart_awaited_until": now()}
            agent.document = agent.document | {"alerts": [covered]}
            await_text(page, "#wrong", "in maintenance: not sent")


if __name__ == "__main__":
    unittest.main()
