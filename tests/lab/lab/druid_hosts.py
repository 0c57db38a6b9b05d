"""Gives each host of a Druid cluster its own name and its own loopback address, as in a real network.

Without `druid.host`, Druid announces the name of its host. In a lab, all processes run on one host. So each JVM gets its own list of
hosts. druidwatch gets one, too, in place of /etc/hosts, in its own mount namespace.
"""
import os
import socket
import subprocess
from collections.abc import Iterable
from pathlib import Path

from .place import Lab

DOMAIN = "lab.example"
_REPLACE = 'mount --bind "$0" /etc/hosts && exec "$@"'


def possible() -> bool:
    """Whether this machine lets us replace /etc/hosts for one process. In containers, this is often forbidden."""
    try:
        return subprocess.run(_with_hosts(Path("/etc/hosts"), ["true"]), capture_output=True).returncode == 0
    except FileNotFoundError:
        return False


def _with_hosts(file: Path, command: Iterable[object]) -> list[str]:
    flags = [] if os.getuid() == 0 else ["--user", "--map-root-user"]
    return ["unshare", "--mount", *flags, "sh", "-c", _REPLACE, str(file), *map(str, command)]


class HostsFile:
    """A list of hosts that replaces /etc/hosts for some commands."""

    def __init__(self, path: Path, lines: Iterable[str]) -> None:
        self.path = path
        path.write_text("".join(f"{line}\n" for line in lines))

    def inside(self, command: Iterable[object]) -> list[str]:
        """Returns `command`, changed so that it knows these names. `Viewpoint` has the same method."""
        return _with_hosts(self.path, command)


def as_seen_on_loopback(folder: Path) -> list[str]:
    """The options for a JVM whose host has the name 127.0.0.1. An agent in a `Viewpoint` has no name server, and can still reach that."""
    hosts = HostsFile(folder / "hosts", [f"127.0.0.1 127.0.0.1 localhost {socket.gethostname()} indexer"])
    return [f"-Djdk.net.hosts.file={hosts.path}"]


class Hosts(HostsFile):
    """The hosts with these short `names`. Each host calls itself by its long name, with a capital first letter."""

    def __init__(self, lab: Lab, names: Iterable[str]) -> None:
        self.folder: Path = lab.folder("hosts")
        # Jetty asks for names in small letters. A name server ignores the case of letters, but Java's file does not.
        self.lines = {name: f"127.0.1.{number} {name.capitalize()}.{DOMAIN} {name}.{DOMAIN} {name}"
                      for number, name in enumerate(names, 1)}
        # A name server also finds a name with a dot at its end. In this file, that is another name, so it is listed, too.
        with_dots = [f"{line} {name}.{DOMAIN}." for name, line in self.lines.items()]
        super().__init__(self.folder / "all", ["127.0.0.1 localhost", *with_dots])

    def as_seen_on(self, name: str) -> list[str]:
        """The options for a JVM that runs on this host."""
        own = f"{self.lines[name]} {socket.gethostname()}"  # Java looks up this name to find its own address
        others = [line for other, line in self.lines.items() if other != name]
        return [f"-Djdk.net.hosts.file={HostsFile(self.folder / name, [own, *others, '127.0.0.1 localhost']).path}"]
