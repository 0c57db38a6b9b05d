"""Stand-ins quote a password in their errors. The real program must publish these errors without the password.

`simulate --secrets` tries each text of each server, but has no log, no history and no web server."""
import json
import socket
import struct
import subprocess
import unittest

from lab import ask
from lab.talker import Talker
from lab.webhook import Webhook
from stage import SENT, TIMEOUT, Agent, Lab, wait, yaml

SECRET = b"hunter2"
SAID = b"No jdbc:postgresql://db/druid?password=" + SECRET
MASKED = b"druid?password=***"
SSL_REQUEST = 80877103


def refuse_login(client):
    length, code = struct.unpack(">ii", client.recv(8, socket.MSG_WAITALL))
    if code == SSL_REQUEST:
        client.sendall(b"N")
        length, code = struct.unpack(">ii", client.recv(8, socket.MSG_WAITALL))
    client.recv(length - 8, socket.MSG_WAITALL)
    fields = b"SFATAL\0C28P01\0M" + SAID + b"\0\0"
    client.sendall(b"E" + struct.pack(">i", 4 + len(fields)) + fields)


def fail_request(_):
    return 500, json.dumps({"errorMessage": SAID.decode()}).encode(), {}


class MaskedSecrets(unittest.TestCase):
    def started(self, server):
        self.addCleanup(server.stop)
        return server.start()

    def test_a_password_in_the_error_of_a_server_is_published_nowhere(self):
        lab = Lab()
        self.addCleanup(lab.remove)
        database = self.started(Talker(lab, refuse_login))
        broker = self.started(Webhook(lab, "broker", fail_request))
        manager, chat = (self.started(Webhook(lab, name)) for name in ("alertmanager", "chat"))
        storage = lab.folder("history")
        agent = Agent(lab, yaml.dump({
            "clusters": [{"name": "lab",
                          "metadata_store": {"kind": "postgresql", "nodes": [f"host=127.0.0.1 port={database.port} user=druidwatch"]},
                          "druid": {"discovery": "static", "brokers": [broker.url.rstrip("/")]}}],
            "alerting": {"alertmanagers": [manager.url.rstrip("/")], "webhooks": [{"url_file": "env:CHAT", "format": "alertmanager"}],
                         "overrides": [{"alert": alert, "hold": "0s"} for alert in ("DruidHaTargetUnknown", "DruidHaNoneServing")]},
            "storage": {"path": str(storage)},
        }), flags=["--log.level=debug"], variables={"CHAT": chat.url}).start().await_ready()

        def stored():
            return b"".join(file.read_bytes() for file in storage.glob("druidwatch.db*"))

        for receiver in (manager, chat):
            receiver.await_request(lambda request: b"druid?password" in request.body, 30 + SENT, "the error is sent")
        wait.until(lambda: b"druid?password" in stored(), 2 * TIMEOUT, "the error is in the history")
        telling = {path: ask.get(agent.url + path).body for path in ("/api/v1/clusters", "/api/v1/alerts", "/api/v1/history")}
        metrics = ask.get(agent.url + "/metrics").body
        checked = subprocess.run([agent.binary, "check", f"--config.file={agent.config_file}"], capture_output=True, check=False,
                                 env={"CHAT": chat.url, "HOME": str(agent.folder)})
        telling.update(history=stored(), log=agent.log.read_bytes(), check=checked.stdout + checked.stderr,
                       alertmanager=b"".join(request.body for request in manager.received),
                       chat=b"".join(request.body for request in chat.received))

        self.assertNotIn(SECRET, metrics)
        for name, body in telling.items():
            with self.subTest(name):
                self.assertNotIn(SECRET, body)
                self.assertIn(MASKED, body)


if __name__ == "__main__":
    unittest.main()
