"""The command `roll` and windows that end by themselves, with stand-ins for Druid. rolling_restart.py has real servers."""
import json
import os
import shlex
import signal
import subprocess
import threading
import unittest

from lab import ask, wait
from lab.agent import Agent, password_file
from lab.openapi import Description
from lab.place import Lab
from lab.replication import Replication
from lab.roll import DONE, LEFT_FOR_LAST, NOT_BEGUN, STOPPED, Programs, Roll, windows_of
from lab.standin_druid import StandInDruid
from lab.znodes import Session
from lab.zookeeper import Ensemble
from side_by_side import SideBySide
from stage import extended
from standin_roll import HEALTHY, NOTICED, POLLS, RollingCluster, is_down, node_of

NEXT_YES = 15  # seconds; the agent reads its lists at most once in 10 s
CLAIM = 30  # seconds for which a killed run keeps its cluster
FOR_A_SHELL = ["two words", "$(touch made)", "it's; *", ""]


def fail(_):
    raise RuntimeError("this program fails on purpose")


class WithStandIns(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())
        self.cluster = self.enterContext(RollingCluster(self.lab))
        self.agent, self.programs = self.cluster.agent, self.cluster.programs

    def roll(self, status, *words):
        with self.cluster.roll(*words) as roll:
            self.assertEqual(roll.await_end(), status, roll.text)
        return roll

    def begin_run(self, *words):
        """Returns the run when its program has begun. The program ends with the test, or after `self.may_end.set()`."""
        self.may_end = threading.Event()
        self.addCleanup(self.may_end.set)
        roll = self.enterContext(self.cluster.roll(*words, "--", self.programs.add("slow", lambda _: self.may_end.wait())))
        wait.until(lambda: "slow" in dict(self.cluster.calls()), 2 * NEXT_YES, "the program begins")
        return roll

    def go_on(self, roll):
        """Gives the last line to a shell, as a person does."""
        (self.lab.folder("bin") / "druidwatch").symlink_to(self.agent.binary)
        return subprocess.run(roll.lines[-1], shell=True, cwd=self.lab.folder("bin"), check=False,
                              env=os.environ | {"PATH": f"{self.lab.folder('bin')}:{os.defpath}"}).returncode


class Runs(WithStandIns):
    def test_a_whole_run_takes_one_node_after_the_other_and_the_leader_last(self):
        cluster, seen = self.cluster, []

        def restart(call):
            seen.append((set(cluster.closed), [(one["nodes"], one["until_back"], one["reason"]) for one in windows_of(self.agent)]))
            cluster.restart(call.node)

        order = [*cluster.historicals, *cluster.workers, *cluster.brokers, *cluster.masters[::-1]]
        self.roll(DONE, "--reason=upgrade", *cluster.for_workers, "--", self.programs.add("restart", restart))
        self.assertEqual(cluster.calls(), [(program, node) for node in order
                                           for program in (("disable", "restart", "enable") if node in cluster.workers else ("restart",))])
        self.assertEqual(seen, [(set(), [([node], True, "upgrade")]) for node in order])
        told = [{name.removeprefix("DRUIDWATCH_"): value for name, value in call.variables.items()}
                for call in self.programs.calls if call.program == "restart"]
        for variables, node, kind in zip(told, order, [kind for kind in ("historical", "worker", "broker", "master") for _ in "ab"],
                                         strict=True):
            self.assertLessEqual({"NODE": node, "KIND": kind, "HOST": "127.0.0.1", "POD": "", "CLUSTER": "lab"}.items(), variables.items())
        self.assertEqual((windows_of(self.agent), cluster.chat.received), ([], []))

    def test_a_dry_run_and_a_mistake_start_nothing(self):
        cluster = self.cluster
        text = self.roll(DONE, "--dry-run", *cluster.for_workers, "--", cluster.restart_node).text
        places = [text.index(node) for node in (*cluster.historicals, *cluster.workers, *cluster.brokers, *cluster.masters[::-1])]
        self.assertEqual(places, sorted(places), text)
        text = self.roll(DONE, "--dry-run", "--kind=broker").text
        self.assertEqual([node for node in cluster.standins if node in text], cluster.brokers)
        for words, named in ((["typo:1", "--", cluster.restart_node], "typo:1"), (["--kind=brokr", "--", cluster.restart_node], "brokr"),
                             (["--kind=broker"], "--"), ([cluster.for_workers[0], "--", cluster.restart_node], "--enable-worker")):
            self.assertIn(named, self.roll(NOT_BEGUN, *words).text)
        self.assertEqual((cluster.calls(), windows_of(self.agent)), ([], []))

    def test_after_a_failure_the_printed_command_goes_on_and_no_shell_changes_an_argument(self):
        cluster, (first, second) = self.cluster, self.cluster.brokers
        program = self.programs.add("restart", lambda call: (cluster.restart if call.node == first else fail)(call.node))
        roll = self.roll(STOPPED, "--kind=broker", "--", program, *FOR_A_SHELL)
        self.assertEqual(windows_of(self.agent), [])
        self.assertEqual([word for word in shlex.split(roll.lines[-1]) if word in cluster.standins], [second])
        self.programs.add("restart", lambda call: cluster.restart(call.node))
        self.assertEqual(self.go_on(roll), DONE)
        self.assertEqual([call.arguments for call in self.programs.calls], [[*FOR_A_SHELL, node] for node in (first, second, second)])

    def test_no_shell_reads_a_name_that_druid_has_told(self):
        cluster, name = self.cluster, self.cluster.workers[0] + "/$(id);*'"
        cluster.workers.append(name)
        cluster.list_workers()
        roll = self.roll(STOPPED, name, "--accept=tasks", "--", self.programs.add("failing", fail))
        self.assertEqual(self.go_on(roll), STOPPED)
        self.assertEqual([(call.arguments, call.variables["DRUIDWATCH_NODE"]) for call in self.programs.calls], [([name], name)] * 2)

    def test_the_run_stops_at_a_node_that_does_not_come_back(self):
        cluster = self.cluster
        roll = self.roll(STOPPED, "--kind=broker", "--for=5s", "--", self.programs.add("stop", lambda call: cluster.stop(call.node)))
        self.assertEqual(cluster.calls(), [("stop", cluster.brokers[0])])
        self.assertIn(f"Not back within 5 s: {cluster.brokers[0]}", roll.text)
        wait.until(lambda: not windows_of(self.agent), 1, "the API's next snapshot lacks the window that has run out")
        self.assertIn(cluster.brokers[1], shlex.split(roll.lines[-1]))

    def test_ctrl_c_leaves_no_window_and_no_disabled_worker_and_until_then_no_other_run_begins(self):
        cluster = self.cluster
        roll = self.begin_run("--kind=worker", *cluster.for_workers)
        self.assertEqual((cluster.disabled, len(windows_of(self.agent))), ({cluster.workers[0]}, 1))
        self.roll(NOT_BEGUN, "--kind=broker", "--", cluster.restart_node)
        roll.press_ctrl_c()
        self.assertEqual(roll.await_end(), STOPPED)
        self.assertEqual(cluster.calls(), [(program, cluster.workers[0]) for program in ("disable", "slow", "enable")])
        self.assertEqual(windows_of(self.agent), [])
        self.assertLessEqual(set(cluster.workers), set(shlex.split(roll.lines[-1])))
        self.roll(DONE, cluster.brokers[0], "--", cluster.restart_node)

    @extended
    def test_sigterm_and_a_failed_restart_enable_the_worker(self):
        cluster = self.cluster
        self.roll(STOPPED, "--kind=worker", *cluster.for_workers, "--", self.programs.add("failing", fail))
        roll = self.begin_run("--kind=worker", *cluster.for_workers)
        roll.process.send_signal(signal.SIGTERM)
        self.assertEqual(roll.await_end(), STOPPED)
        self.assertEqual([program for program, _ in cluster.calls()], ["disable", "failing", "enable", "disable", "slow", "enable"])
        self.assertEqual(windows_of(self.agent), [])

    @extended
    def test_without_a_program_for_them_busy_workers_are_left_for_last(self):
        cluster = self.cluster
        roll = self.roll(LEFT_FOR_LAST, "--kind=worker,broker", "--", cluster.restart_node)
        self.assertEqual(cluster.calls(), [("restart", node) for node in cluster.brokers])
        self.assertEqual([word for word in shlex.split(roll.lines[-1]) if word in cluster.standins], cluster.workers)

    @extended
    def test_a_run_keeps_its_cluster_also_at_the_peer_until_it_is_killed(self):
        cluster = self.cluster
        peer = Agent(self.lab, None, name="peer")
        cluster.settings["alerting"]["peers"] = [self.agent.url, peer.url]
        for agent in (self.agent.terminate(), peer):
            agent.configuration, agent.flags = json.dumps(cluster.settings), [f"--web.external-url={agent.url}"]
            agent.start().await_ready()
        roll = self.begin_run("--kind=broker", "--for=5m")
        wait.let_pass(CLAIM + 5)  # a living run renews its claim

        def status_at(agent):
            with Roll(agent, cluster.masters[1], "--wait=30s", "--for=1m", "--", cluster.restart_node) as other:
                return other.await_end()
        self.assertEqual([status_at(self.agent), status_at(peer)], [NOT_BEGUN] * 2)
        roll.process.kill()
        wait.until(lambda: status_at(peer) == DONE, CLAIM + HEALTHY, "another run begins", poll=2)

    @extended
    def test_a_critical_alert_stops_the_run(self):
        cluster = self.cluster

        def break_brokers(call):
            cluster.restart(call.node)
            for broker in cluster.brokers:
                cluster.stop(broker)

        with self.cluster.roll("--kind=historical", "--wait=1h", "--", self.programs.add("restart", break_brokers)) as roll:
            self.agent.await_alert("DruidHaNoneServing", 2 * HEALTHY)
            wait.until(lambda: roll.process.poll() is not None, NEXT_YES, "the run ends")
            self.assertEqual(roll.await_end(), STOPPED)
        self.assertEqual((cluster.calls(), windows_of(self.agent)), ([("restart", cluster.historicals[0])], []))


class Hosts(unittest.TestCase):
    def test_the_program_runs_once_for_each_host(self):
        lab = self.enterContext(Lab())
        masters = StandInDruid(lab, masters=2).start()
        hosts = {host: StandInDruid(lab, host, masters=0, brokers=1, routers=1, leader=masters.leader, host=host).start().await_ready()
                 for host in ("127.0.0.2", "127.0.0.3")}
        druid = {"discovery": "static", "coordinators": masters.await_ready().masters,
                 "brokers": [one.brokers[0] for one in hosts.values()], "routers": [one.routers[0] for one in hosts.values()]}
        agent = Agent(lab, json.dumps({"clusters": [{"name": "lab", "druid": druid}], "global": {"poll": POLLS}})).start().await_ready()

        def reboot(call):
            host = hosts[call.node].kill()
            wait.until(lambda: all(is_down(agent, node_of(url)) for url in host.urls), NOTICED, "the agent knows it", poll=0.1)
            host.start().await_ready().open_routers()

        for host in hosts.values():
            host.open_routers()
        with Programs(lab) as programs, Roll(agent, "--by-host", *(f"--host={host}" for host in hosts), "--wait=1m", "--for=1m", "--",
                                             programs.add("reboot", reboot)) as roll:
            self.assertEqual(roll.await_end(), DONE, roll.text)
        self.assertEqual([(call.arguments, *(call.variables[f"DRUIDWATCH_{name}"] for name in ("HOST", "KIND", "NODE")))
                          for call in programs.calls],
                         [([host], host, "broker router", " ".join(map(node_of, one.urls))) for host, one in hosts.items()])


@extended
class QuickRestarts(unittest.TestCase):
    """These real servers can restart between two polls. To make that certain, the agent stands still until they serve again."""

    def restart_unseen(self, lab, server, **sections):
        agent = Agent(lab, json.dumps({"clusters": [{"name": "lab", **sections}]})).start().await_ready()

        def restart(_):
            agent.freeze()
            server.restart().await_ready()
            agent.thaw()

        with Programs(lab) as programs, Roll(agent, server.address, "--for=90s", "--", programs.add("restart", restart)) as roll:
            self.assertEqual(roll.await_end(), DONE, roll.text)

    def test_a_zookeeper_follower_is_back_although_no_poll_was_refused(self):
        lab = self.enterContext(Lab())
        ensemble = Ensemble(lab).start().await_ready()
        # As in production, the old process has written more than a new one writes in its first seconds.
        with Session(ensemble.followers()[0].port) as session:
            for number in range(500):
                session.create(f"/used{number}")
        self.restart_unseen(lab, ensemble.followers()[0], zookeeper={"ensemble": [one.address for one in ensemble.members]})

    def test_a_standby_database_is_back_although_no_poll_was_refused(self):
        lab = self.enterContext(Lab(in_memory=True))
        store = Replication(lab).start().await_streaming()
        self.restart_unseen(lab, store.standbys[0], metadata_store={
            "kind": store.kind, "password_file": str(password_file(lab.root)),
            "nodes": [f"host=127.0.0.1 port={node.port} {store.words}" for node in store.nodes]})


class Windows(WithStandIns):
    def test_a_window_ends_when_its_node_is_back_and_one_command_ends_all(self):
        cluster, broker, worker = self.cluster, self.cluster.brokers[0], self.cluster.workers[0]
        (window,) = json.loads(cluster.maintenance(broker, "--until-back", "--format=json"))["windows"]
        self.assertTrue(window["until_back"])
        wait.stays(lambda: windows_of(self.agent), 2, "the window waits for the stop")
        cluster.stop(broker)
        cluster.stop(worker)
        self.assertEqual(len(Description(self.agent.url).check("/api/v1/maintenance")["windows"]), 1)
        cluster.start(broker)
        wait.until(lambda: not windows_of(self.agent), NEXT_YES, "the window ends")

        cluster.maintenance(worker, "--for=1h")
        cluster.maintenance("--alert=NoWorkers", "--for=1h")
        self.assertEqual(len(windows_of(self.agent)), 2)
        cluster.maintenance("--end", "--all")
        self.assertEqual(windows_of(self.agent), [])

        def ends():
            events = ask.get(self.agent.url + "/api/v1/history?kind=maintenance_ended").json["events"]
            return len(events) == 3 and {event["window"]["id"]: event for event in events}
        ended = wait.until(ends, NOTICED, "each end is an event")
        self.assertIn("the return of its nodes", ended.pop(window["id"])["text"])
        for event in ended.values():
            self.assertIn("carol", event["window"]["ended_by"])
            self.assertIn("carol", event["text"])


def load_tests(loader, _tests, _pattern):
    return SideBySide(loader, Runs, Hosts, QuickRestarts, Windows, pause=1)


if __name__ == "__main__":
    unittest.main()
