"""Runs servers in network namespaces of their own, so that a test can cut any two of them from each other while it still reaches all.

A path (path.py) can't do this between ZooKeeper members. They connect back to the address that they were told, and so bypass the path.

    here (10.91.0.254) ── bridge ──┬── seat 1 (10.91.0.1)
                                   ├── seat 2 (10.91.0.2)
                                   └── ...

"Here" is a namespace, too, so nothing stays on the machine afterwards. A process that uses this calls `leave_the_machine()` before it
starts a thread. After that, it has only loopback and these seats.
"""
import ctypes
import os
import subprocess

from .server import Server

NETWORK = "10.91.0"
HERE = f"{NETWORK}.254"
NOBODY = "02:00:00:00:00:01"  # an Ethernet address that no seat has
_CLONE_NEWUSER, _CLONE_NEWNET = 0x10000000, 0x40000000
_made = set()  # the namespaces that `leave_the_machine` has made


def leave_the_machine():
    """Moves this process into a new network namespace, in which it is root. Raises OSError if this machine forbids that."""
    user, group = os.getuid(), os.getgid()
    if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNET | (_CLONE_NEWUSER if user else 0)) != 0:
        raise OSError(ctypes.get_errno(), "this machine lets us make no network namespace")
    if user:
        for name, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
            with open(f"/proc/self/{name}", "w") as file:
                file.write(text)
    _made.add(os.readlink("/proc/thread-self/ns/net"))
    _ip("link set lo up")


def has_left_the_machine() -> bool:
    """Whether this thread, and so each command that it starts, is in a namespace of `leave_the_machine`."""
    return os.readlink("/proc/thread-self/ns/net") in _made


class Network:
    """A network with `seats` seats. Each seat is a place where one server can run. They are numbered from 1."""

    def __init__(self, lab, seats):
        self.seats = {number: Seat(lab, number).start() for number in range(1, seats + 1)}
        _ip("link add bridge type bridge")
        _ip(f"addr add {HERE}/24 dev bridge")
        _ip("link set bridge up")
        for seat in self.seats.values():
            seat.connect()

    def black_hole(self, seat, *others):
        """Drops all packets between a seat and others, and tells nobody: the packets go to an Ethernet address that no seat has."""
        self._both_ways(seat, others,
                        lambda here, there: here.ip(f"neigh replace {there.host} lladdr {NOBODY} dev eth0 nud permanent"))

    def cut(self, seat, *others):
        """Resets the connections between a seat and others, and refuses new ones."""
        self._both_ways(seat, others, lambda here, there: here.ip(f"route replace unreachable {there.host}"))
        self._both_ways(seat, others, lambda here, there: here.run("ss", "-K", "dst", there.host))

    def unplug(self, seat):
        """Cuts a seat from everybody, also from this process, as if its machine had lost power."""
        _ip(f"link set {seat.outer} down")

    def heal(self):
        for seat in self.seats.values():
            _ip(f"link set {seat.outer} up")
            seat.ip("route flush type unreachable", check=False)
            seat.ip("neigh flush nud permanent", check=False)

    def remove(self):
        """Makes room for another network."""
        for seat in self.seats.values():
            _ip(f"link del {seat.outer}")
        _ip("link del bridge")

    def others(self, seat):
        return [other for other in self.seats.values() if other is not seat]

    @staticmethod
    def _both_ways(seat, others, action):
        for other in others:
            action(seat, other)
            action(other, seat)


class Seat(Server):
    """A process that keeps one network namespace alive, and runs commands in it."""

    def __init__(self, lab, number):
        super().__init__(lab, f"seat{number}")
        self.number = number
        self.host = f"{NETWORK}.{number}"
        self.outer = f"seat{number}"  # the name of its network interface on our side

    def command(self):
        return ["unshare", "--net", "sleep", "infinity"]

    def ready(self):
        """Whether the process is in its new namespace already."""
        return os.readlink(f"/proc/{self.process.pid}/ns/net") != os.readlink("/proc/self/ns/net")

    def connect(self):
        self.await_ready()
        _ip(f"link add {self.outer} type veth peer name eth0 netns {self.process.pid}")
        _ip(f"link set {self.outer} master bridge up")
        self.ip("link set lo up")
        self.ip(f"addr add {self.host}/24 dev eth0")
        self.ip("link set eth0 up")

    def inside(self, command):
        return ["nsenter", f"--target={self.process.pid}", "--net", "--", *map(str, command)]

    def run(self, *command, check=True):
        subprocess.run(self.inside(command), check=check, capture_output=True)

    def ip(self, words, check=True):
        self.run("ip", *words.split(), check=check)


def _ip(words):
    subprocess.run(["ip", *words.split()], check=True, capture_output=True)
