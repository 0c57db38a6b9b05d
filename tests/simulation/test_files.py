"""Tests how the simulation reads, checks and writes the file of a scenario: python3 test_files.py SIMULATE."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SIMULATE = sys.argv.pop(1)
KILL = "# A Broker dies.\nplay until=33s\nat 20s kill b1\n----\n"
ALERT = "30s  warning: broker NodeDown b1\n"
# The judge takes a refusal of the agent for no fault, so the alert is a mistake.
MISTAKE = "play until=40s\nat 20s refuse-agent b1\n"


class Files(unittest.TestCase):
    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "one.txt"

    def play(self, text, *flags):
        self.file.write_bytes(text.encode())
        done = subprocess.run([SIMULATE, *flags, self.file], capture_output=True, text=True, timeout=60, check=False)
        return done.returncode, done.stdout

    def test_another_result_fails_and_is_shown(self):
        self.assertEqual(self.play(KILL + ALERT)[0], 0)
        status, printed = self.play(KILL + "nothing\n")
        self.assertEqual(status, 1)
        self.assertIn(f"one.txt:2: expected (-), but got (+)\n  - nothing\n  + {ALERT}", printed)

    def test_rewrite_changes_only_the_expected_parts(self):
        self.assertEqual(self.play(f"{KILL}nothing\n\n{KILL}", "--rewrite")[0], 0)
        self.assertEqual(self.file.read_text(), f"{KILL}{ALERT}\n{KILL}{ALERT}")

    def test_a_file_from_windows_is_read(self):
        self.assertEqual(self.play("\ufeff" + (KILL + ALERT).replace("\n", "\r\n"))[0], 0)

    def test_only_the_mark_accepts_a_mistake_and_the_mark_needs_one(self):
        self.assertEqual(self.play(MISTAKE, "--rewrite")[0], 1)
        self.assertEqual(self.play("known-to-fail\n" + MISTAKE, "--rewrite")[0], 0)
        self.assertEqual(self.play("known-to-fail\n" + KILL + ALERT)[0], 1)

    def test_a_printed_seed_is_a_scenario_that_passes(self):
        for seed in ("1", "10", "120"):
            self.assertEqual(self.play(subprocess.check_output([SIMULATE, "--print", seed], text=True))[0], 0)

    def test_the_trace_has_verdicts_alerts_and_the_chat_and_its_checksum_shows_a_change(self):
        trace = self.play(KILL.replace("33s", "40s") + ALERT, "--trace")[1]
        for subject in ("verdict broker NodeDown b1:8082: violated, hold 10000 ms", "alert broker NodeDown b1:8082: firing",
                        "part queries: proved", 'chat: {"text"'):
            self.assertIn(subject, trace)
        first, again, other = (self.play(text + ALERT, "--checksums")[1].splitlines()[0] for text in (KILL, KILL, KILL.replace("b1", "b2")))
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_a_wrong_scenario_is_refused_with_the_cause(self):
        for text, cause in {"at 20s kil m1": "`kil` is unknown", "at 20s kill m7": "has no `m7`", "at 20 kill m1": "not a duration",
                            "at 20s slow-disk m1": "takes members", "cluster brokers=9": "must be one of",
                            "play until=1m\nat 2m status": "after `until`", "file discovery=router routers=no": "refuses its file",
                            "cluster coordinators=1\nplay capture=f-pg-down.v33": "two masters"}.items():
            status, printed = self.play(text)
            self.assertEqual(status, 1)
            self.assertIn(cause, printed)


if __name__ == "__main__":
    unittest.main()
