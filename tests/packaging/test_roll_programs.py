"""The example programs for `druidwatch roll`. Stand-ins for ssh and kubectl note their arguments; curl is real."""
import os
import subprocess
import unittest

from lab import wait
from lab.place import Lab
from lab.roll import EXAMPLES
from lab.webhook import Webhook

# It writes one line for each start, with | after each word, and fails if its name is in $FAILING.
STANDIN = """#!/bin/sh
printf '%s|' "${0##*/}" "$@" >>"$NOTES"
echo >>"$NOTES"
[ "${0##*/}" != "${FAILING:-}" ]
"""


class Examples(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())
        self.notes = self.lab.root / "notes"
        for name in ("ssh", "kubectl", "update-node"):
            (self.lab.root / name).write_text(STANDIN)
            (self.lab.root / name).chmod(0o755)

    def start(self, name, *arguments, node="data1:8083", kind="historical", host="data1", pod="", **more):
        self.notes.write_text("")
        variables = {"PATH": f"{self.lab.root}:{os.defpath}", "HOME": self.lab.root, "NOTES": self.notes, "DRUIDWATCH_NODE": node,
                     "DRUIDWATCH_KIND": kind, "DRUIDWATCH_HOST": host, "DRUIDWATCH_POD": pod, **more}
        return self.enterContext(subprocess.Popen([EXAMPLES / name, *(arguments or [node])], env=variables, stderr=subprocess.PIPE))

    def commands_of(self, name, *arguments, succeeds=True, **variables):
        program = self.start(name, *arguments, **variables)
        errors = program.communicate()[1]
        self.assertEqual(program.returncode == 0, succeeds, errors)
        return [line.split("|")[:-1] for line in self.notes.read_text().splitlines()]

    def test_ssh_restarts_the_unit_of_each_kind(self):
        self.assertEqual(self.commands_of("restart-with-ssh"),
                         [["ssh", "-n", "-o", "BatchMode=yes", "--", "data1", "sudo", "systemctl", "restart", "druid-historical"]])
        commands = self.commands_of("restart-with-ssh", "data1", kind="worker broker master zookeeper metadata")
        self.assertEqual([command[-1] for command in commands],
                         ["druid-middlemanager", "druid-broker", "druid-coordinator", "zookeeper", "postgresql"])

    def test_ssh_gets_a_strange_host_as_one_word_and_no_name_for_the_remote_shell(self):
        (command,) = self.commands_of("restart-with-ssh", node="-a b;*:8083", host="-a b;*")
        self.assertEqual(command[command.index("--") + 1:], ["-a b;*", "sudo", "systemctl", "restart", "druid-historical"])

    def test_ssh_stops_at_the_first_failure(self):
        self.assertEqual(len(self.commands_of("restart-with-ssh", kind="worker broker", FAILING="ssh", succeeds=False)), 1)

    def test_each_pod_is_deleted_in_its_namespace(self):
        self.assertEqual(self.commands_of("delete-pod", pod="data-0"), [["kubectl", "--namespace=druid", "delete", "pod", "data-0"]])
        self.assertEqual(self.commands_of("delete-pod", pod="a b", NAMESPACE="data"),
                         [["kubectl", "--namespace=data", "delete", "pod", "a", "b"]])
        self.commands_of("delete-pod", pod="a", FAILING="kubectl", succeeds=False)

    def test_a_node_without_a_pod_stops_the_run(self):
        for pod in ("", " "):
            self.assertEqual(self.commands_of("delete-pod", pod=pod, succeeds=False), [])

    def test_a_drain_ends_only_after_the_update(self):
        drain, uncordon = ["kubectl", "drain", "--ignore-daemonsets", "--", "data1"], ["kubectl", "uncordon", "--", "data1"]
        update = ["update-node", "--kernel", "data1"]
        self.assertEqual(self.commands_of("drain-node", "data1"), [drain, uncordon])
        self.assertEqual(self.commands_of("drain-node", *update), [drain, update, uncordon])
        self.assertEqual(self.commands_of("drain-node", *update, FAILING="update-node", succeeds=False), [drain, update])
        self.assertEqual(self.commands_of("drain-node", *update, FAILING="kubectl", succeeds=False), [drain])

    def test_a_worker_is_disabled_and_enabled_with_the_login_of_netrc(self):
        worker = self.enterContext(Webhook(self.lab))
        (self.lab.root / ".netrc").write_text("machine 127.0.0.1 login a password b\n")
        for verb in ("disable", "enable"):
            for worker.status in (200, 403):
                self.commands_of(f"{verb}-worker", node=f"127.0.0.1:{worker.port}", succeeds=worker.status == 200)
                request = worker.received.pop()
                self.assertEqual((request.method, request.path, request.headers["Authorization"]),
                                 ("POST", f"/druid/worker/v1/{verb}", "Basic YTpi"))

    def test_a_worker_that_is_still_starting_is_enabled(self):
        worker = Webhook(self.lab)
        program = self.start("enable-worker", node=f"127.0.0.1:{worker.port}")
        self.assertIn(b"connect", program.stderr.readline())
        self.enterContext(worker)
        self.assertEqual((program.wait(wait.ALLOWANCE_SECONDS), len(worker.received)), (0, 1))


if __name__ == "__main__":
    unittest.main()
