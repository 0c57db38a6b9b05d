import contextlib
import io
import os
import tempfile
import unittest
from unittest import mock

from lab import demo
from lab.place import Lab

from tests.test_path import Echo


class FailedStart(unittest.TestCase):
    def test_it_stops_the_servers_and_says_where_their_logs_are(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        lab = Lab(folder, lasting=True)
        self.addCleanup(lab.end)

        def start_only_one_server():
            Echo(lab).start().await_ready()
            self.assertTrue(lab.processes())
            raise RuntimeError("the second server did not start")

        self.enterContext(mock.patch.dict(os.environ, DRUIDWATCH_DEMO=folder))
        self.enterContext(mock.patch.object(demo, "start_cluster", start_only_one_server))
        with contextlib.redirect_stderr(io.StringIO()) as said, self.assertRaisesRegex(RuntimeError, "the second server"):
            demo.up()
        self.assertEqual(lab.processes(), {})
        self.assertIn(f"{folder}/*/log", said.getvalue())
