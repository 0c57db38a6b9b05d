"""Every release must read the recordings of earlier ones, and raise the same alerts.

To add a case, put the file of `druidwatch record --anonymous` into tests/fixtures/recordings as NAME.recording. Write the right
alerts into NAME.txt beside it, as `druidwatch replay` prints them.
"""
import gzip
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RECORDINGS = ROOT / "tests" / "fixtures" / "recordings"
BINARY = Path(os.environ.get("DRUIDWATCH_BINARY") or ROOT / "build" / "release" / "druidwatch")

OTHER_CONFIGURATION = """
clusters:
  - {name: production, zookeeper: {ensemble: ["127.0.0.1:22406", "127.0.0.1:22407", "127.0.0.1:22408"]}}
alerting:
  overrides:
    - {alert: DruidHaMemberDown, hold: 1h}
    - {alert: DruidHaQuorumAtRisk, severity: critical}
"""


def replay(recording, *options):
    return subprocess.run([BINARY, "replay", recording, *options], check=True, capture_output=True, text=True).stdout


@unittest.skipUnless(BINARY.exists(), "druidwatch is not built")
class Recordings(unittest.TestCase):
    def test_each_raises_the_alerts_that_are_right(self):
        recordings = sorted(RECORDINGS.glob("*.recording"))
        self.assertTrue(recordings)
        for recording in recordings:
            with self.subTest(recording.stem):
                self.assertEqual(replay(recording), recording.with_suffix(".txt").read_text())

    def test_another_configuration_is_compared_for_alerts_that_fire_already(self):
        member_down = "2026-12-23T14:12:11.009Z  DruidHaMemberDown (production zookeeper 127.0.0.1:22406): would not fire\n"
        at_risk = "2026-12-23T14:12:16.009Z  DruidHaQuorumAtRisk (production zookeeper): critical instead of warning\n"
        recording = RECORDINGS / "member-down.recording"
        with tempfile.NamedTemporaryFile("w", suffix=".yml") as other:
            other.write(OTHER_CONFIGURATION)
            other.flush()
            options = [f"--config.file={other.name}", "--from=2026-12-23T14:12:20Z"]
            self.assertEqual(replay(recording, *options).partition("This replay covers")[0], member_down + at_risk)
            gone, changed = json.loads(replay(recording, *options, "--format=json"))["differences"]
        self.assertEqual((gone["alert"], gone["was"]["severity"], gone["would"]), ("DruidHaMemberDown", "warning", None))
        self.assertEqual((changed["was"]["severity"], changed["would"]["severity"]), ("warning", "critical"))


@unittest.skipUnless(BINARY.exists(), "druidwatch is not built")
class OtherFiles(unittest.TestCase):
    text = (RECORDINGS / "member-down.recording").read_bytes()

    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "sent"

    def replay(self, data):
        """Runs with at most 256 MB and 10 s of CPU time."""
        self.file.write_bytes(data)
        done = subprocess.run(["prlimit", f"--data={256 << 20}", "--cpu=10", BINARY, "replay", self.file], capture_output=True, text=True)
        return done.returncode, done.stdout + done.stderr

    def assert_refused(self, cases):
        for cause, data in cases.items():
            with self.subTest(cause):
                status, said = self.replay(data)
                self.assertEqual(status, 1)
                self.assertIn(cause, said)
                self.assertNotIn("No alert fired", said)

    def test_what_editors_change_does_not_count(self):
        for data in (b"\xef\xbb\xbf" + self.text, self.text.replace(b"\n", b"\r\n \r\n"), self.text.strip(), gzip.compress(self.text)):
            self.assertEqual(self.replay(data), (0, (RECORDINGS / "member-down.txt").read_text()))

    def test_other_kinds_of_files_are_refused_with_their_name(self):
        def archive(kind):
            return Path(shutil.make_archive(str(self.file), kind, RECORDINGS, "member-down.recording")).read_bytes()

        self.assert_refused({"cut off": gzip.compress(self.text)[:-500]})
        for data in (archive("zip"), archive("gztar"), self.text.decode().encode("utf-16"), gzip.compress(gzip.compress(self.text))):
            status, said = self.replay(data)
            self.assertEqual(status, 1)
            self.assertRegex(said, f"{self.file.name}.*not a line of a recording")

    def test_a_refusal_names_the_limit(self):
        def with_line(**keys):
            return self.text + json.dumps({**json.loads(self.text.splitlines()[-1]), "clusters": {"production": keys}}).encode()

        self.assert_refused({"limit of 1000000 answers": with_line(answers=[[0, -10**7, 700, 10**7, -1000]]),
                             "limit of 200000 checks": with_line(questions=[0] * 200_001),
                             "limit of 2000000 values": b"[" + b"0," * 10**7,
                             "limit of 60 MiB": gzip.compress(bytes(1 << 20)) * 1000,
                             "10000 empty lines": gzip.compress(b"\n" * (1 << 20)) * 1000,
                             "not a line of a recording": b"[" * 10**6})


if __name__ == "__main__":
    unittest.main()
