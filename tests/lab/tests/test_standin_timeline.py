"""Tests that a stand-in for Druid treats a user's form of a query like a sample query."""
import json
import unittest

from lab.standin_answers import LOOKUPS, Process
from lab.standin_timeline import HOURS, QUERY, SOURCE, SOURCES, VERSION

HISTORICALS = ("127.0.0.1:1", "127.0.0.1:2")
HOUR = "2024-01-01T05:00:00.000Z/2024-01-01T06:00:00.000Z"
SEGMENTS = {"type": "segments", "segments": [{"itvl": HOUR, "ver": VERSION, "part": 0}]}


def answer(kind, path, intervals=None, unreachable=(), name="t", node=None):
    node = node or (HISTORICALS[0] if kind == "historical" else "127.0.0.1:3")
    process = Process({"users": {}, "holders": HISTORICALS, "unreachable": unreachable}, kind, f"http://{node}")
    query = {"queryType": "timeseries", "dataSource": SOURCE, "granularity": "all", "intervals": intervals, "context": {"queryId": "a"},
             "aggregations": [{"type": "longMax", "fieldName": "__time", "name": name}]}
    head, _, body = process.answer(path, json.dumps(query) if intervals else "").decode().partition("\r\n\r\n")
    return int(head.split()[1]), json.loads(body.split("\r\n")[1] if "chunked" in head else body)


class PlainQueries(unittest.TestCase):
    def test_a_broker_merges_the_rows_of_intervals(self):
        self.assertEqual(answer("broker", QUERY, [HOUR]), (200, [{"timestamp": HOUR.partition("/")[0], "result": {"t": None}}]))
        self.assertEqual(answer("broker", QUERY, ["2020-01-01/2020-01-02"]), (200, []))

    def test_a_cut_to_the_historicals_fails_both_forms(self):
        for intervals in ([HOUR], SEGMENTS):
            status, error = answer("broker", QUERY, intervals, unreachable=HISTORICALS)
            self.assertEqual(status, 500)
            self.assertIn(error["host"], HISTORICALS)

    def test_a_historical_merges_the_rows_of_segments(self):
        self.assertEqual(answer("historical", QUERY, SEGMENTS), answer("broker", QUERY, [HOUR]))

    def test_the_row_has_the_name_of_the_aggregator(self):
        for kind in ("broker", "router", "historical"):
            self.assertEqual(answer(kind, QUERY, SEGMENTS, name="x" * 4096)[1][0]["result"], {"x" * 4096: None})

    def test_only_a_broker_makes_up_a_row_for_an_unknown_version(self):
        unknown = {"type": "segments", "segments": [{"itvl": HOUR, "ver": "2020", "part": 0}]}
        self.assertEqual(answer("broker", QUERY, unknown), answer("broker", QUERY, SEGMENTS))
        self.assertEqual(answer("historical", QUERY, unknown), (200, []))

    def test_a_router_answers_like_a_broker(self):
        for request in ((QUERY, SEGMENTS), (f"{SOURCES}/{SOURCE}/candidates?intervals={HOUR}",)):
            self.assertEqual(answer("router", *request), answer("broker", *request))

    def test_a_router_with_segments_plays_a_historical(self):
        self.assertEqual(answer("router", QUERY, SEGMENTS, HISTORICALS, node=HISTORICALS[0]), answer("historical", QUERY, SEGMENTS))

    def test_a_historical_has_no_lookups(self):
        self.assertEqual(answer("historical", LOOKUPS), (200, {"current": {}, "toLoad": {}, "toDrop": []}))

    def test_each_kind_is_healthy(self):
        for kind in ("master", "broker", "router", "historical"):
            self.assertEqual(answer(kind, "/status/health"), (200, True))

    def test_the_candidates_of_all_time_are_all_segments(self):
        for interval in ("0001-01-01/9999-01-01", "-146136543-09-08T08:23:32.096Z/146140482-04-24T15:36:27.903Z"):
            self.assertEqual(len(answer("broker", f"{SOURCES}/{SOURCE}/candidates?intervals={interval}")[1]), HOURS)


if __name__ == "__main__":
    unittest.main()
