"""The examples in the packaged configuration file are valid without their #."""
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from lab.agent import default_binary
from packages import ROOT


class PackagedFile(unittest.TestCase):
    def test_its_examples_are_valid_without_their_hash(self) -> None:
        head, clusters, rest = (ROOT / "packaging/druidwatch.yml").read_text(encoding="utf-8").partition("\nclusters:\n")
        # A sentence begins with a capital letter.
        uncommented = head + clusters + re.sub(r"^#(?! [A-Z])", "", rest, flags=re.MULTILINE)
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            for secret in ("metadata.password", "druid.password", "slack.url", "heartbeat.url"):
                (folder / secret).write_text("https://heartbeat.invalid/secret", encoding="utf-8")
            (folder / "druidwatch.yml").write_text(uncommented, encoding="utf-8")
            checked = subprocess.run([default_binary(), "--config.check", f"--config.file={folder / 'druidwatch.yml'}"],
                                     capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(checked.returncode, 0, checked.stderr)
        self.assertIn("production: 3 ZooKeeper members", checked.stdout)
        self.assertIn("alerts are sent to 2 Alertmanagers", checked.stdout)


if __name__ == "__main__":
    unittest.main()
