"""Writes the znodes that a Druid process has in ZooKeeper while it runs: its children in the latches, and its announcement."""
import gzip
import json
import threading
import uuid

from . import znodes

LATCHES = {"coordinator": "coordinator/_COORDINATOR", "overlord": "overlord/_OVERLORD"}
SESSION_SECONDS = 30  # long, so that no test fails because this session has expired
PING_SECONDS = 3


class Registration:
    """Keeps a session with ZooKeeper until it is closed. Its ephemeral znodes are as Druid and Curator write them."""

    def __init__(self, zookeeper, base_path="/druid"):
        self.base_path = base_path
        self._session = znodes.Session(zookeeper.port, timeout=SESSION_SECONDS, lasts=SESSION_SECONDS)
        self._busy, self._closed = threading.Lock(), threading.Event()
        self._pings = threading.Thread(target=self._keep_alive, daemon=True)
        self._pings.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        """Ends the session. All its znodes are gone at once, as when a process ends normally."""
        self._closed.set()
        self._pings.join()
        self._session.end()

    def _keep_alive(self):
        """As a real client, it also pings while a request waits for its answer."""
        while not self._closed.wait(PING_SECONDS):
            try:
                self._session.ping()
            except OSError:
                return  # ZooKeeper has ended

    def stand(self, role, url):
        """Adds a child at the end of the role's latch, and returns its path. It has a name as Curator writes it, and the URL as its
        data."""
        path = f"{self.base_path}/{LATCHES[role]}/_c_{uuid.uuid4()}-latch-"
        with self._busy:
            return self._session.create_ephemeral(path, url.encode(), sequential=True)

    def announce(self, role, url, *, tls_port=None, plaintext=True, compressed=True, service=None, typed_twice=False):
        """Announces a process as CuratorDruidNodeAnnouncer does, and returns the path of the znode. The znode has the name of the TLS
        port, if there is one. `compressed` is the setting druid.zk.service.compress. With `typed_twice`, the services of a Historical
        have the key "type" twice, as Druid up to 36 wrote it."""
        host, port = url.partition("//")[2].split(":")
        node = {"service": service or f"druid/{role}", "host": host, "bindOnHost": False,
                "plaintextPort": int(port) if plaintext else -1, "port": -1, "tlsPort": tls_port or -1,
                "enablePlaintextPort": plaintext, "enableTlsPort": tls_port is not None}
        text = json.dumps({"druidNode": node, "nodeType": role, "services": {}, "startTime": "2026-11-24T05:53:06.284Z"})
        if typed_twice:
            text = text.replace('"services": {}', '"services": {"dataNodeService": {"type": "dataNodeService", "tier": "_default_tier", '
                                '"maxSize": 1000000000, "type": "historical", "serverType": "historical", "priority": 0}}')
        data = gzip.compress(text.encode()) if compressed else text.encode()
        path = f"{self.base_path}/internal-discovery/{role.upper()}/{host}:{tls_port or port}"
        with self._busy:
            return self._session.create_ephemeral(path, data)

    def withdraw(self, *paths):
        with self._busy:
            for path in paths:
                self._session.delete(path)
