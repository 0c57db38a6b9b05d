"""Measures with other programs how fast this machine is at the moment. Tests allow druidwatch more time on a slow machine."""
import os
import socket
import sys
import threading
from urllib.parse import urlsplit

from lab import ask
from lab.questions import QUESTIONS
from lab.server import Server

RATE = 4  # requests a second, for each process
ALL_DAY = 100_000


class Curl(Server):
    """Asks one process of Druid, on one kept connection, a question like the one that the agent asks most often."""

    def __init__(self, lab, druid, tls):
        super().__init__(lab, f"curl-{druid.name}")
        _, path, _ = QUESTIONS[druid.role][0]
        if druid.role == "broker":
            path = "/status/health"  # the readiness has no body, and after that curl 8.14 takes a TLS connection for dead
        self.url = f"{druid.url}{path}?[1-{ALL_DAY}]"
        self.tls = ["--cacert", tls["ca_file"], "--cert", tls["cert_file"], "--key", tls["key_file"]]

    def command(self):
        return ["curl", "--silent", "--rate", f"{RATE}/s", "--max-time", "10", *self.tls, "--output", "/dev/null", "--write-out",
                "%{stderr}%{http_code} %{num_connects}\n", self.url]

    def ready(self):
        """Whether the last answer came on the connection that was there before. A standby answers 404."""
        return self.log.read_text().split("\n")[-2:-1] in (["200 0"], ["404 0"])


class AwakeCore(Server):
    """Keeps a core busy, with the lowest priority, so that it never sleeps. A virtual core needs milliseconds to wake up, and how many
    differs from hour to hour. That would disturb the measurement."""

    nice = 19

    def command(self):
        return [sys.executable, "-SE", "-c", "while True: pass"]


def awake_cores(lab):
    return [AwakeCore(lab, f"awake{number}") for number in range(os.cpu_count())]


class Mourner:
    """Holds a connection to `url`. When the connection ends, it sends a request to `receiver`. It does nothing else, so nothing can be
    much faster."""

    def __init__(self, url, receiver):
        parts = urlsplit(url)
        self.path = f"/mourned/{parts.port}"
        self.receiver = receiver.url.rstrip("/") + self.path
        self.held = socket.create_connection((parts.hostname, parts.port))
        threading.Thread(target=self.mourn, daemon=True).start()

    def mourn(self):
        with self.held:
            try:
                self.held.recv(1)
            except ConnectionResetError:
                pass  # a reset is an end of the connection, too
        ask.post(self.receiver, {})
