"""Refuses or drops the traffic from one server to another, although all have the same address.

Each server runs in a group of its own, and iptables marks each connection with the group that opened it. This needs root. It works only
after `network.leave_the_machine()`, so the firewall of the machine never changes.
"""
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager

from . import network
from .path import Path
from .server import Server

FIRST_GID = 64_000  # Linux needs no entry in /etc/group for a number


def _run(program: str, *options: str, rules: str = "") -> str:
    if not network.has_left_the_machine():
        raise RuntimeError("the lab changes the firewall only in a network namespace that it has made")
    return subprocess.run([program, *options], input=rules, text=True, stdout=subprocess.PIPE, check=True).stdout


def _change(lines: Iterable[str]) -> None:
    """All lines take effect at the same moment."""
    _run("iptables-restore", "--noflush", rules="\n".join(["*filter", *lines, "COMMIT\n"]))


class Firewall:
    """Make it before the `servers` start. Each fault lasts for a `with` statement."""

    def __init__(self, servers: Iterable[Server]) -> None:
        self.stopped_packets = 0  # by the faults that have ended
        marks = []
        for gid, server in enumerate(servers, FIRST_GID):
            server.gid = gid
            marks.append(f"-A OUTPUT -p tcp --syn -m owner --gid-owner {gid} -j CONNMARK --set-mark {gid}")
        _change(["-F", *marks])

    def refused(self, clients: list[Server], ports: list[int]) -> AbstractContextManager[None]:
        """Refuses new connections of the clients to these ports, and resets each open one at its next packet."""
        return self._between(clients, ports, "-m tcp --tcp-flags RST NONE -j REJECT --reject-with tcp-reset")  # the reset must pass

    def dropped(self, clients: list[Server], ports: list[int]) -> AbstractContextManager[None]:
        """Drops the packets of these connections in both directions."""
        return self._between(clients, ports, "-j DROP")

    def large_answers_lost(self, clients: list[Server], ports: list[int]) -> AbstractContextManager[None]:
        """Drops each packet of more than 1,400 bytes that the clients get from these ports, as a wrong MTU does."""
        return self._between(clients, ports, "-m conntrack --ctdir REPLY -m length --length 1401:65535 -j DROP")

    def divert(self, path: Path) -> None:
        """From now on, each new connection to a target of the path goes through the path. The clients keep the target's address."""
        for target, port in zip(path.targets, path.ports, strict=True):
            _run("iptables", *f"-t nat -A OUTPUT -p tcp --dport {target} -m owner ! --gid-owner {path.gid} -j REDIRECT --to {port}".split())

    def lossy(self, share: float) -> AbstractContextManager[None]:
        """Drops this share of all packets."""
        return self._rules([f"-m statistic --mode random --probability {share} -j DROP"])

    def _between(self, clients: list[Server], ports: list[int], action: str) -> AbstractContextManager[None]:
        return self._rules([f"-p tcp -m connmark --mark {client.gid} -m conntrack --ctorigdstport {port} {action}"
                            for client in clients for port in ports])

    @contextmanager
    def _rules(self, rules: list[str]) -> Iterator[None]:
        # In OUTPUT, the kernel would tell the sender about each dropped packet. A real network does not.
        _change(f"-A INPUT {rule}" for rule in rules)
        try:
            yield
        finally:
            counters = _run("iptables", "--list", "INPUT", "--numeric", "--verbose", "--exact")
            _run("iptables", "--zero", "INPUT")  # the iptables of Debian 13 refuses both in one command
            self.stopped_packets += sum(int(words[0]) for words in map(str.split, counters.splitlines()) if words[0].isdigit())
            _change(f"-D INPUT {rule}" for rule in rules)
