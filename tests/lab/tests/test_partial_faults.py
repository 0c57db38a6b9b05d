"""Tests the firewall between two processes, and the pauses in turns."""
import multiprocessing
import os
import shutil
import sys
import unittest
from concurrent.futures import ProcessPoolExecutor
from unittest import mock

from lab import network, wait
from lab.client import Client
from lab.firewall import Firewall
from lab.place import Lab
from lab.stalls import Stalls
from lab.webhook import Webhook

ASK = "import socket, sys; socket.create_connection(('127.0.0.1', sys.argv[1]), 0.5); print('connected')"


def hears(client):
    client.start()
    wait.for_server(lambda: not client.running, "the client has ended")
    return client.log_tail(1).partition(":")[0]


def try_firewall():
    """It leaves the machine's network for good, so it needs a process of its own."""
    try:
        network.leave_the_machine()
    except OSError as trouble:
        raise unittest.SkipTest(str(trouble)) from None
    with Lab() as lab, Webhook(lab) as server:
        clients = [Client(lab, name, [sys.executable, "-c", ASK, server.port]) for name in ("cut", "other")]
        firewall, heard = Firewall(clients), []
        for fault in (firewall.refused(clients[:1], [server.port]), firewall.dropped(clients[:1], [server.port]), firewall.lossy(1),
                      firewall.refused(clients, [lab.port("another")])):
            before = firewall.stopped_packets
            with fault:
                answers = [hears(client) for client in clients]
            heard.append((*answers, firewall.stopped_packets > before))
        return heard


class Cuts(unittest.TestCase):
    @unittest.skipUnless(os.getuid() == 0 and shutil.which("iptables"), "the lab's firewall needs root and iptables")
    def test_a_cut_hits_only_its_client_and_its_port(self):
        with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as process:
            self.assertEqual(process.submit(try_firewall).result(), [
                ("ConnectionRefusedError", "connected", True), ("TimeoutError", "connected", True),
                ("TimeoutError", "TimeoutError", True), ("connected", "connected", False)])

    def test_the_firewall_of_the_machine_is_never_changed(self):
        with mock.patch("subprocess.run") as run, self.assertRaisesRegex(RuntimeError, "only in a network namespace"):
            Firewall([])
        run.assert_not_called()


class Pauses(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())
        self.victim = Client(self.lab, "victim", ["sleep", "600"]).start()

    def test_they_come_again(self):
        Stalls(self.lab).begin([self.victim], seconds=0.2, period=0.4)
        for frozen in (True, False, True):
            wait.until(lambda: self.victim.frozen == frozen, 2, f"frozen is {frozen}")

    def test_another_command_ends_them_during_a_pause(self):
        Stalls(self.lab).begin([self.victim], seconds=500, period=600)
        wait.until(lambda: self.victim.frozen, 2, "the pause begins")
        Stalls(self.lab).terminate()
        self.assertEqual((self.victim.running, self.victim.frozen), (True, False))
