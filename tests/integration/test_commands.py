"""Tests the commands that a person uses beside the agent, on real servers: `status` during a fault, and `drill` from its beginning to
its end. Also compares the API with its own description."""
import json
import os
import pty
import signal
import subprocess
import sys
import threading
import unittest
from datetime import datetime, timezone

from stage import RECORDED_EVERY, TIMEOUT, Agent, Watched, alerting, Lab, Unavailable, wait, yaml
from lab import ask
from lab.openapi import Description
from lab.zookeeper import Ensemble

DOWN_HOLD = 1  # seconds; with its own hold, the alert would make the drill long
DOWN_KNOWN = DOWN_HOLD + 2 + TIMEOUT  # seconds, with a round of new sessions
DRAWN = 1  # seconds between two updates of `status --watch`
MEMBER_DOWN = "DruidHaMemberDown"


class SocketActivated(Agent):
    """An agent that gets its listening socket from systemd. A unit with sockets starts it like this (sd_listen_fds(3))."""

    STARTER = """import os, socket, sys
listening = socket.create_server(("127.0.0.1", int(sys.argv[1])))
os.dup2(listening.fileno(), 3)
os.set_inheritable(3, True)
os.environ.update(LISTEN_FDS="1", LISTEN_PID=str(os.getpid()))
os.execv(sys.argv[2], sys.argv[2:])"""

    def command(self):
        flags = [flag for flag in super().command() if not flag.startswith("--web.listen-address")]
        return [sys.executable, "-c", self.STARTER, str(self.port), *flags, "--web.systemd-socket"]


class Commands(Watched):
    """Three real ZooKeeper members, and an agent that watches them."""

    @classmethod
    def setUpClass(cls):
        cls.lab = Lab()
        cls.addClassCleanup(cls.lab.__exit__)
        try:
            cls.ensemble = Ensemble(cls.lab, 3)
        except Unavailable as reason:
            raise unittest.SkipTest(str(reason))
        cls.killed = []
        cls.ensemble.start()
        cls.ensemble.await_ready()
        cls.agent = Agent(cls.lab, yaml.dump({
            "clusters": [{"name": "lab", "zookeeper": {"ensemble": [member.address for member in cls.ensemble.members]}}],
            "alerting": alerting({"MemberDown": f"{DOWN_HOLD}s"}),
            "storage": {"path": str(cls.lab.folder("storage"))},
        })).start().await_ready()

    def command(self, *arguments, url=None):
        return [str(self.agent.binary), arguments[0], f"--url={url or self.agent.url}", *arguments[1:]]

    def run_command(self, *arguments, **options):
        return subprocess.run(self.command(*arguments, **options), capture_output=True, text=True, timeout=60)

    def kill_follower(self):
        """Takes the followers in turn, because a member that restarts four times raises FailsOften."""
        member = min(self.ensemble.followers(), key=self.killed.count)
        self.killed.append(member)
        self.addCleanup(lambda: member.start().await_ready())
        member.kill()
        return member

    def test_status_tells_that_all_is_well_and_of_a_fault_who_said_what(self):
        well = self.run_command("status")
        self.assertEqual((well.returncode, well.stderr), (0, ""), well.stdout)
        self.assertRegex(well.stdout, r"^ZooKeeper of lab works\. Spare: 1 ZooKeeper member\. Not watched: .* Druid\.\n\nTIER +SPARE +NODE")
        self.assertNotIn("\x1b", well.stdout)

        member = self.kill_follower()
        self.agent.await_alert(MEMBER_DOWN, DOWN_KNOWN, node=member.address)
        broken = self.run_command("status")
        self.assertEqual(broken.returncode, 1, broken.stdout)
        self.assertRegex(broken.stdout, rf"{member.address} +○ down")
        self.assertRegex(broken.stdout, rf"✕ warning {MEMBER_DOWN}, zookeeper {member.address}, firing; fault since ")
        told = json.loads(self.run_command("status", "--format=json").stdout)
        self.assertEqual(told["status"], 1)
        self.assertIn(member.address, [alert["node"] for alert in told["alerts"] if alert["alert"] == MEMBER_DOWN])

    def test_the_agent_tells_by_which_file_it_works_and_where_its_page_is_reached(self):
        self.assertIn(f"configuration: {self.agent.config_file}\n", self.run_command("status").stdout)
        log = self.agent.log.read_text()
        self.assertIn(f'msg="configuration: {self.agent.config_file}"', log)
        self.assertIn(f"page={self.agent.url}/ ", log)  # not the name of this host, because the agent listens only on loopback

    def test_a_recording_tells_what_was_known_and_when(self):
        member = self.kill_follower()
        self.agent.await_alert(MEMBER_DOWN, DOWN_KNOWN, node=member.address)
        down_at = datetime.now(timezone.utc).isoformat()
        member.start().await_ready()
        self.agent.await_quiet(DOWN_KNOWN, alert=MEMBER_DOWN)
        wait.let_pass(RECORDED_EVERY)

        told = f"{MEMBER_DOWN} (lab zookeeper {member.address})"
        file = self.lab.root / "outage.recording"
        saved = self.run_command("record", f"--out={file}")
        self.assertEqual((saved.returncode, saved.stderr), (0, ""))
        for source in (self.agent.url, file, self.lab.root / "storage" / "recording"):
            replayed = subprocess.run([self.agent.binary, "replay", source], capture_output=True, text=True, timeout=60)
            self.assertEqual((replayed.returncode, replayed.stderr), (0, ""), source)
            self.assertIn(f"warning {told}\n    ZooKeeper member {member.address} is down.\n", replayed.stdout)
            self.assertIn(f"resolved {told}", replayed.stdout)

        then, now = self.run_command("status", f"--at={down_at}"), self.run_command("status")
        self.assertRegex(then.stdout, rf"{member.address} +○ down")
        self.assertNotIn("configuration: ", then.stdout)  # the recording does not have its name
        self.assertRegex(now.stdout, rf"{member.address} +●")

        patient = self.lab.root / "patient.yml"
        patient.write_text(self.agent.configuration.replace(f"{DOWN_HOLD}s", "1h"))
        judged = subprocess.run([self.agent.binary, "replay", file, f"--config.file={patient}"], capture_output=True, text=True, timeout=60)
        self.assertIn(f"{told}: would not fire", judged.stdout)

    def test_a_replay_of_an_address_without_http_tells_the_url(self):
        address = self.agent.url.removeprefix("http://")
        replayed = subprocess.run([self.agent.binary, "replay", address], capture_output=True, text=True, timeout=60)
        self.assertEqual(replayed.returncode, 1)
        self.assertTrue(replayed.stderr.endswith(f"write {self.agent.url}\n"), replayed.stderr)

    def test_an_agent_with_a_socket_of_systemd_names_the_port_of_that_socket(self):
        agent = SocketActivated(self.lab, self.agent.configuration, name="activated").start().await_ready()
        self.addCleanup(agent.terminate)
        self.assertIn(f"page={agent.url}/ ", agent.log.read_text())

    def test_a_closed_pipe_does_not_end_the_agent(self):
        self.agent.process.signal_alone(signal.SIGPIPE)
        self.assertFalse(self.agent.process.await_end(1), "it has ended")

    def test_status_watches_on_a_terminal_in_colour_until_it_is_interrupted(self):
        screen = Terminal(self.command("status", "--watch"))
        self.addCleanup(screen.close)
        wait.until(lambda: "\x1b[32mZooKeeper of lab works." in screen.text, DRAWN, "all is well, in green")
        member = self.kill_follower()
        told = f"{MEMBER_DOWN}, zookeeper {member.address}, firing"
        wait.until(lambda: told in screen.text, DOWN_KNOWN + DRAWN, "the fault is drawn")
        screen.process.send_signal(signal.SIGINT)
        self.assertEqual(screen.process.wait(10), 1)

    def test_status_obeys_no_color(self):
        screen = Terminal(self.command("status"), NO_COLOR="1")
        self.addCleanup(screen.close)
        self.assertEqual(screen.process.wait(20), 0)
        wait.until(lambda: "druidwatch" in screen.text, DRAWN, "it is drawn")
        self.assertNotIn("\x1b[3", screen.text)

    def test_an_agent_that_can_not_be_asked_is_3(self):
        nobody = f"http://127.0.0.1:{self.lab.port('nobody')}"
        for command in ("status", "drill"):
            ended = self.run_command(command, url=nobody)
            self.assertEqual((ended.returncode, ended.stdout), (3, ""))
            self.assertIn(nobody.removeprefix("http://"), ended.stderr)
        elsewhere = self.run_command("status", url=self.agent.url + "/elsewhere")
        self.assertEqual(elsewhere.returncode, 3)
        self.assertIn("404", elsewhere.stderr)

    def test_a_drill_reports_what_was_detected_and_what_the_failover_cost(self):
        leader = self.ensemble.await_leader()
        drill = subprocess.Popen(self.command("drill", "--format=json", "--timeout=5m"), stdout=subprocess.PIPE,
                                 stderr=subprocess.PIPE, text=True)
        self.addCleanup(drill.kill)
        self.assertIn("break something now", drill.stderr.readline())
        self.killed.append(leader)
        leader.kill()
        self.addCleanup(lambda: leader.start().await_ready())
        self.agent.await_alert(MEMBER_DOWN, DOWN_KNOWN, node=leader.address)
        leader.start().await_ready()
        said, complaints = drill.communicate(timeout=180)
        report = json.loads(said)
        self.assertEqual((drill.returncode, report["calm"]), (0, True), (report, complaints))
        (down,) = [alert for alert in report["alerts"] if alert["alert"] == f"lab zookeeper {MEMBER_DOWN} {leader.address}"]
        self.assertGreater(down["fired_after_seconds"] - down["began_after_seconds"], DOWN_HOLD - 0.01)  # the report has whole milliseconds
        self.assertGreater(down["over_after_seconds"], down["fired_after_seconds"])
        (change,) = [change for change in report["changes"] if change["kind"] == "leader_change"]
        self.assertEqual(change["tier"], "zookeeper")
        self.assertGreaterEqual(change["gap_seconds"], 0)
        self.assertEqual(report["wrong_before"], [])

    def test_an_interrupted_drill_tells_what_did_not_resolve(self):
        drill = subprocess.Popen(self.command("drill", "--timeout=2m"), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(drill.kill)
        self.assertIn("break something now", drill.stderr.readline())
        member = self.kill_follower()
        self.agent.await_alert(MEMBER_DOWN, DOWN_KNOWN, node=member.address)
        while f"fires: lab zookeeper {MEMBER_DOWN}" not in (line := drill.stderr.readline()):
            self.assertTrue(line, "the drill goes on")
        drill.send_signal(signal.SIGINT)
        said, _ = drill.communicate(timeout=20)
        self.assertEqual(drill.returncode, 2, said)
        unresolved = said.partition("\nWhat did not resolve:\n")[2].splitlines()  # QuorumAtRisk may also be there, if it fired already
        self.assertIn(f"  lab zookeeper {MEMBER_DOWN} {member.address}", unresolved)

    def test_answers_about_real_servers_are_as_the_api_describes_them(self):
        described = Description(self.agent.url)
        for target in ("/api/v1/clusters", "/api/v1/clusters/lab", "/api/v1/alerts", "/sd/v1/targets", "/api/v1/history"):
            described.check(target)
        self.kill_follower()
        self.agent.await_alert(MEMBER_DOWN, DOWN_KNOWN)
        for target in ("/api/v1/clusters", "/api/v1/alerts"):
            described.check(target)
        wait.until(lambda: ask.get(self.agent.url + "/api/v1/history?kind=alert_fired").json["events"], 1, "it is in the history")
        described.check("/api/v1/history?kind=alert_fired")


class Terminal:
    """Runs a command on its own terminal, and keeps everything that it writes there."""

    def __init__(self, command, **environment):
        master, slave = pty.openpty()
        self.process = subprocess.Popen(command, stdout=slave, stderr=slave, env={**os.environ, **environment})
        os.close(slave)
        self.text, self.master = "", master
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def _read(self):
        try:
            while more := os.read(self.master, 65536):
                self.text += more.decode("utf-8", "replace")
        except OSError:
            pass  # a terminal reports its end like this

    def close(self):
        self.process.kill()
        self.process.wait()
        self.reader.join(5)
        os.close(self.master)


if __name__ == "__main__":
    unittest.main()
