"""Runs stand-ins for Druid's processes. Many of them are in one process, which starts in a tenth of a second.

They give the answers that real Druid 33 gave (see standin_answers.py), and other answers that a test sets. What the kernel does when a
process dies or freezes is real. The znodes that `announce` writes are real, too; they are in a session of the lab's own.
"""
import asyncio
import collections
import functools
import json
import re
import ssl
import sys
import time
from pathlib import Path

from . import ask
from .registration import LATCHES, Registration
from .server import Server
from .standin_answers import Process

PYTHONPATH = str(Path(__file__).resolve().parent.parent)
ROLES = tuple(LATCHES)
KINDS = ("master", "broker", "router")
ASKED, TOLD = "/asked", "/told"  # for tests; Druid does not have these paths
LEFT = "left"  # among the paths of `asked`: a client has closed its connection before the time of `slow_down` was over


class StandInDruid(Server):
    """`masters`, `brokers` and `routers` are numbers of processes. Each master has both roles. The first one leads, unless `leader` is
    the URL of a master elsewhere. All processes know the `historicals`, which are host:port. `users` are as in standin_answers.py. With
    `tls`, a Certificate, each process also has a port with TLS. They listen at `host`, a loopback address."""

    def __init__(self, lab, name="druid", masters=1, brokers=0, routers=0, leader=None, properties=None, historicals=(), users=None,
                 tls=None, host="127.0.0.1"):
        super().__init__(lab, name)
        self.host = host
        self.masters, self.brokers, self.routers = (
            [f"http://{host}:{lab.port(f'{name}-{kind}{number}')}" for number in range(1, count + 1)]
            for kind, count in zip(KINDS, (masters, brokers, routers)))
        self.leader = leader or self.masters[0]
        self.properties, self.historicals, self.users = properties or {}, list(historicals), users or {}
        self.tls, self.tls_ports = tls, {url: lab.port(f"{name}-tls-{url}") for url in self.urls} if tls else {}
        self.registration = None

    @property
    def urls(self):
        return [*self.masters, *self.brokers, *self.routers]

    def command(self):
        plan = {"leader": {role: self.leader for role in ROLES}, "properties": self.properties, "historicals": self.historicals,
                "users": self.users, "cluster": dict(zip(KINDS, (self.masters, self.brokers, self.routers))),
                "tls": self.tls and str(self.tls.both), "tls_ports": self.tls_ports, "host": self.host}
        return [sys.executable, "-m", "lab.standin_druid", json.dumps(plan)]

    def environment(self):
        return {"PYTHONPATH": PYTHONPATH}

    def ready(self):
        return all(ask.says_ok(url + "/status/health") for url in self.urls)

    def asked(self, url):
        """The times at which each path was asked for, by `time.monotonic()`."""
        return ask.get(url + ASKED).json

    # at run time

    def say(self, url, path, status=200, body="", location=None):
        """Sets the answer for a path, until `relent`. Without a query, it counts for all. For SQL about sys.servers, `path` is "sys.servers"."""
        self._tell(url, said={path: {"status": status, "body": body, "location": location}})

    def open_routers(self):
        """Makes the Routers list the Brokers and pass on queries and the list of processes. Otherwise they pass on only isLeader."""
        listed = ask.get(self.leader + "/druid/coordinator/v1/cluster").text
        brokers = json.dumps({"druid/broker": [url.removeprefix("http://") for url in self.brokers]})
        for router in self.routers:
            self.say(router, "/druid/router/v1/brokers", body=brokers)
            self.say(router, "/druid/coordinator/v1/cluster", body=listed)
            self.say(router, "/druid/v2/sql", body=ask.post(self.brokers[0] + "/druid/v2/sql", {"query": "SELECT 1"}).text)
        return self

    def hang(self, url, path):
        """Makes it leave this path without an answer until `relent`, with the connection open."""
        self._tell(url, said={path: {}})

    def slow_down(self, url, path, seconds):
        """Makes it answer this path `seconds` seconds later."""
        self._tell(url, late={path: seconds})

    def relent(self, *urls):
        """Undoes `say`, `hang` and `slow_down`, and makes the original leader lead again."""
        for url in urls or self.urls:
            self._tell(url, relent=True)
        self.lead(self.leader)

    def close(self, url):
        """Makes one process look as if it had ended: its connections end, and its port refuses new ones. It forgets nothing."""
        self._tell(self._other_than(url), listens={url: False})

    def open(self, url):
        """Undoes `close`."""
        self._tell(self._other_than(url), listens={url: True})

    def _other_than(self, url):
        return next(other for other in self.urls if other != url and ask.says_ok(other + ASKED))

    def lead(self, url, *roles):
        """Sets the leader, for all of these processes at once; "" means that there is no leader."""
        self._tell(self._other_than(None), facts={"leader": {role: url for role in roles or ROLES}})

    def take_over(self, url):
        """Makes another master lead in both roles, as after a normal failover. The others are behind it in the latches."""
        others = [other for other in self.masters if other != url]
        for other in others:
            self.leave_latch(other)
        self.lead(url)
        for other in others:
            self.join_latch(other)

    def know(self, **facts):
        """Changes what all of these processes know: `leader` (by role), `properties`, `historicals` or `users`."""
        self._tell(self.urls[0], facts=facts)

    def _tell(self, url, **orders):
        ask.post(url + TOLD, orders)

    # ZooKeeper

    def announce(self, zookeeper, base_path="/druid", **manner):
        """Registers all processes in ZooKeeper. The masters join both latches, the leader first. `manner` is passed to
        `Registration.announce`."""
        self.registration = Registration(zookeeper, base_path)
        self.places = {(role, url): self.registration.stand(role, url)
                       for role in ROLES for url in sorted(self.masters, key=lambda url: url != self.leader)}
        self.announcements = {(role, url): self.registration.announce(
                                  role, url, tls_port=self.tls_ports.get(url), service=service, **manner)
                              for role, service, urls in (("coordinator", "druid/coordinator", self.masters),
                                                          ("overlord", "druid/coordinator", self.masters),
                                                          ("broker", "druid/broker", self.brokers),
                                                          ("router", "druid/router", self.routers)) for url in urls}
        return self

    def leave_latch(self, url, *roles):
        self.registration.withdraw(*(self.places.pop((role, url)) for role in roles or ROLES if (role, url) in self.places))

    def join_latch(self, url, *roles):
        """Adds the master at the end of the latches."""
        for role in roles or ROLES:
            self.places[role, url] = self.registration.stand(role, url)


# The process


class Conversation(asyncio.Protocol):
    """One connection. It understands as much of HTTP/1.1 as a watcher needs, and keeps the connection open."""

    def __init__(self, process, asked, ports=None):
        self.process, self.asked, self.ports, self.received = process, asked, ports, b""

    def connection_made(self, transport):
        self.transport, self.answer_is_due = transport, 0

    def connection_lost(self, error):
        if time.monotonic() < self.answer_is_due:
            self.asked[LEFT].append(time.monotonic())

    def data_received(self, data):
        self.received += data
        while (end := self.received.find(b"\r\n\r\n")) >= 0:
            head = self.received[:end].decode("latin-1")
            length = re.search(r"^content-length: *(\d+)", head, re.IGNORECASE | re.MULTILINE)
            size = end + 4 + int(length[1] if length else 0)
            if len(self.received) < size:
                return
            body, self.received = self.received[end + 4:size].decode(), self.received[size:]
            self.answer(head.split(" ", 2)[1], head, body)

    def answer(self, path, head, body):
        if path == ASKED:
            self.reply(json.dumps(self.asked))
        elif path == TOLD:
            self.obey(**json.loads(body))
            self.reply("{}")
        else:
            self.asked[path].append(time.monotonic())
            login = re.search(r"^authorization: *(.*)$", head.replace("\r", ""), re.IGNORECASE | re.MULTILINE)
            answer = functools.partial(self.respond, path, body, login and login[1])
            delay = self.process.late.get(path.partition("?")[0], 0)
            self.answer_is_due = time.monotonic() + delay
            asyncio.get_running_loop().call_later(delay, answer)

    def respond(self, *question):
        answer = self.process.answer(*question)
        if answer is None:
            self.process.unanswered.append((self, question))
        elif not self.transport.is_closing():
            self.transport.write(answer)

    def reply(self, body):
        self.transport.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

    def obey(self, said=(), late=(), facts=(), relent=False, listens=()):
        for url, is_wanted in dict(listens).items():
            self.ports[url].set(is_wanted)
        if relent:
            self.process.said.clear()
            self.process.late.clear()
        self.process.said.update(said)
        self.process.late.update(late)
        known = self.process.facts
        for name, fact in dict(facts).items():
            known[name] = {**known[name], **fact} if name == "leader" else fact
        waiting, self.process.unanswered = self.process.unanswered, []
        for conversation, question in waiting:  # like Druid, answers old questions when it can
            conversation.respond(*question)


class Port:
    """The port of one process, without TLS."""

    def __init__(self, talk, host, number):
        self.listen = functools.partial(asyncio.get_running_loop().create_server, talk, host, number)
        self.server = None  # the task that opens it

    def set(self, is_wanted):
        if is_wanted and not self.server:
            self.server = asyncio.ensure_future(self.listen())
        elif self.server and not is_wanted:
            server, self.server = self.server.result(), None
            server.close()
            server.close_clients()


async def serve(plan):
    loop = asyncio.get_running_loop()
    tls = None
    if plan["tls"]:
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        tls.load_cert_chain(plan["tls"])
    ports, servers = {}, []
    for kind in KINDS:
        for url in plan["cluster"][kind]:
            talk = functools.partial(Conversation, Process(plan, kind, url), collections.defaultdict(list), ports)
            ports[url] = Port(talk, plan["host"], int(url.rpartition(":")[2]))
            ports[url].set(True)
            await ports[url].server
            if tls:
                servers.append(await loop.create_server(talk, plan["host"], plan["tls_ports"][url], ssl=tls))
    await loop.create_future()


if __name__ == "__main__":
    asyncio.run(serve(json.loads(sys.argv[1])))
