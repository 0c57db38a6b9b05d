"""Runs the commands of docs/getting-started.md and alerts/README.md as they are written there. Druid and Slack are stand-ins."""
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from lab import wait
from lab.place import Lab
from lab.standin_druid import StandInDruid
from lab.webhook import Webhook
from packages import ROOT, Machine, build

ALERTS, GUIDE = ROOT / "alerts/README.md", ROOT / "docs/getting-started.md"
STANDIN_SYSTEMD = Path(__file__).resolve().parent / "standin_systemd.py"
# A systemctl for a machine without systemd. The stand-in of systemd ends with its service when its pipe is closed.
SYSTEMCTL = f"""#!/bin/bash
[[ $1 != enable ]] || exit 0
[[ $1 == restart ]] || exit 1
for service in "${{@:2}}"; do
    case $service in
        druidwatch)
            [[ ! -e /run/open.pid ]] || {{ kill "$(</run/open.pid)"; tail --pid="$(</run/standin.pid)" --follow /run/open.pid; }}
            [[ -e /run/open ]] || mkfifo /run/open
            sleep infinity >/run/open 2>/dev/null & echo $! >/run/open.pid
            python3 {STANDIN_SYSTEMD} /lib/systemd/system/druidwatch.service </run/open >/dev/null 2>&1 & echo $! >/run/standin.pid ;;
        prometheus)
            prometheus --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/tmp/p >/dev/null 2>&1 & ;;
        prometheus-alertmanager)
            prometheus-alertmanager --config.file=/etc/prometheus/alertmanager.yml --storage.path=/tmp/a --cluster.listen-address= \
                >/dev/null 2>&1 & ;;
    esac
done
"""


def blocks(document):
    """The text of each block of shell commands in the document."""
    return re.findall(r"^```sh\n(.*?)^```$", document.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)


def follow_first_steps(test, lab, tarball, router):
    """Gets a verdict and a message. Returns the folder of the user."""
    folder, webhook = lab.folder("user"), test.enterContext(Webhook(lab))
    shutil.copy(tarball, folder)
    # The agent of step 2 does not end. integration/test_one_command.py tries it.
    lines = "".join(block for block in blocks(GUIDE)[:-2] if not block.startswith("druidwatch run"))
    lines += "druidwatch test-alert --config.file=druidwatch.yml"
    lines = re.sub(r"https://hooks\S+", webhook.url, lines).replace("http://router:8888", router)
    done = subprocess.run(["bash", "-ec", lines], cwd=folder, capture_output=True, text=True, timeout=120)
    test.assertEqual(done.returncode, 0, done)
    test.assertRegex(done.stdout, "^DRUID OK - druid is healthy")
    test.assertIn("[FIRING]", webhook.received[0].json["text"])
    test.assertIn("[FIRING] production", webhook.received[2].json["text"])
    test.assertLess(len(webhook.received[0].json["text"]), 500)
    return folder


class GettingStarted(unittest.TestCase):
    def setUp(self):
        lab = self.enterContext(Lab())
        druid = StandInDruid(lab, masters=2, brokers=2, routers=1, properties={"druid.discovery.type": "k8s"}).start().await_ready()
        folder = follow_first_steps(self, lab, build("--tarball"), druid.open_routers().routers[0])
        self.machine = Machine.of(self)
        self.machine.run("mkdir", "/home/operator")
        subprocess.run(self.machine.inside("tar", "xC", "/home/operator"), input=subprocess.check_output(["tar", "cC", folder, "."]),
                       check=True)
        self.write("/usr/local/bin/systemctl", SYSTEMCTL)
        self.machine.shell("chmod 755 /usr/local/bin/systemctl")

    def write(self, path, text):
        self.machine.run("python3", "-c", f"open({path!r}, 'w').write({text!r})")

    def bash(self, lines):
        return self.machine.run("bash", "-c", f"set -e\n{lines}")

    def test_its_lines_lead_to_an_alert(self):
        *_, installing, starting = blocks(GUIDE)
        self.bash(f"cd /home/operator; export WEBHOOK=http://localhost:1\n{installing}{starting}")
        self.bash("cd /usr/share/druidwatch/alerts\n" + "".join(blocks(ALERTS)))
        seeing = "amtool alert query --alertmanager.url=http://localhost:9093"  # Druid does not run on the copy
        found = wait.until(lambda: re.search("DruidHaUnreachable|DruidHa\\w+Down|DruidHaNoneServing", self.seen(seeing)), 90,
                           "Alertmanager has an alert about the cluster")
        self.assertTrue(found)
        self.bash("test -s /var/lib/druidwatch/druidwatch.db")

    def seen(self, lines):
        try:
            return self.bash(lines)
        except AssertionError:
            return ""  # not yet


if __name__ == "__main__":
    unittest.main()
