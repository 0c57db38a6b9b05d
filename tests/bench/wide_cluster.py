"""Measures an agent that watches and records one cluster with 300 Brokers and 1000 Historicals, and what one that leaves costs.
Fails if `ok-to-stop --plan` or `audit` needs more than 5 s of CPU time.

All processes are stand-ins in this program, each at its own loopback address. ZooKeeper is real.
"""
import argparse
import asyncio
import collections
import functools
import gzip
import json
import os
import resource
import subprocess
import sys
import threading
import time

import contest
from lab import ask, wait
from lab.agent import Agent, default_binary
from lab.ok_to_stop import YES
from lab.place import Lab
from lab.registration import Registration
from lab.standin_answers import API, SQL, Process, plain
from lab.standin_druid import Conversation
from lab.standin_segments import SEGMENT
from lab.standin_timeline import QUERY, SOURCES
from lab.usage import cpu_seconds, peak_bytes
from lab.zookeeper import Ensemble


class Loop:
    """An event loop on a thread of its own."""

    def __init__(self):
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def run(self, coroutine):
        asyncio.run_coroutine_threadsafe(coroutine, self.loop).result()


class Connection(Conversation):
    def __init__(self, process, sockets):
        super().__init__(process, None)
        self.sockets = sockets

    def connection_made(self, transport):
        super().connection_made(transport)
        self.sockets.append(transport)

    def answer(self, path, _, body):
        if path == QUERY or path.startswith(SOURCES + "/"):
            self.process.facts["requests"][f"queries at {self.process.kind}s" if path == QUERY else "requests of the search"] += 1
        self.transport.write(self.process.facts["answers"].get("sys.servers" if path == SQL and "sys.servers" in body else path)
                             or self.process.answer(path, body))


class WideCluster:
    def __init__(self, lab, brokers, historicals):
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        port = lab.port("druid")
        self.nodes = {kind: [f"127.{block}.{number // 250}.{number % 250 + 1}:{port}" for number in range(count)]
                      for block, (kind, count) in enumerate({"master": 2, "broker": brokers, "historical": historicals}.items(), 101)}
        self.requests, self.unreachable = collections.Counter(), set()
        self.facts = {"leader": dict.fromkeys(API, f"http://{self.nodes['master'][0]}"), "properties": {}, "users": {},
                      "holders": tuple(self.nodes["historical"]), "unreachable": self.unreachable, "requests": self.requests,
                      "cluster": {kind: [f"http://{node}" for node in self.nodes.get(kind, ())] for kind in ("master", "broker", "router")}}
        self.list_servers()
        self.loop, self.sockets = Loop(), {}  # by node: its listening socket and its connections
        self.loop.run(self.listen(port))
        self.ensemble = Ensemble(lab, 3).start().await_ready()
        self.registration = Registration(self.ensemble.members[0], "/druid")
        self.znodes = {node: self.registration.announce(role, f"http://{node}") for kind, nodes in self.nodes.items() for node in nodes
                       for role in (API if kind == "master" else [kind])}
        for role in API:
            for master in self.nodes["master"]:
                self.registration.stand(role, f"http://{master}")

    async def listen(self, port):
        for kind, nodes in self.nodes.items():
            for node in nodes:
                process, sockets = Process(self.facts, kind, f"http://{node}"), self.sockets.setdefault(node, [])
                connect = functools.partial(Connection, process, sockets)
                sockets.append(await asyncio.get_running_loop().create_server(connect, node.split(":")[0], port))

    def described(self):
        return {"name": "wide", "zookeeper": {"ensemble": [member.address for member in self.ensemble.members]}, "druid": {}}

    def kill(self, nodes):
        """Closes their sockets. They stay announced, as until their sessions expire."""
        async def close():
            for node in nodes:
                for socket in self.sockets.pop(node):
                    socket.close()

        self.loop.run(close())

    def list_servers(self):
        sizes = {node: 10**12 + sum(node.encode()) for node in self.nodes["historical"]}
        coordinator = {"servers?simple": [{"host": node, "tier": "_default_tier", "type": "historical", "priority": 0, "currSize": size,
                                           "maxSize": 4 * size}
                                          for node, size in sizes.items()],
                       "loadstatus": {"events": 100.0}, "loadstatus?simple": {"events": 0},
                       "loadstatus?full": {"_default_tier": {"events": 0}}}
        for number, node in enumerate(sizes):  # each has five segments in common with the next one
            coordinator[f"servers/{node}/segments"] = [SEGMENT.format((5 * number + copy) % (5 * len(sizes))) for copy in range(10)]
        rows = [{"server": node, "server_type": kind, "curr_size": sizes.get(node)}
                for kind in ("broker", "historical") for node in self.nodes[kind]]
        self.facts["answers"] = {"sys.servers": plain(200, json.dumps(rows)),
                                 **{f"{API['coordinator']}/{path}": plain(200, json.dumps(body)) for path, body in coordinator.items()}}

    def lose_historical(self):
        self.registration.withdraw(self.znodes[self.nodes["historical"].pop(7)])
        self.list_servers()


def measure(agent, storage, seconds):
    """The agent's share of a core with a scrape every 15 s, and the bytes that the recording gets."""
    def counters():
        return time.monotonic(), cpu_seconds(agent), sum(file.stat().st_size for file in (storage / "recording").iterdir())

    before = counters()
    for _ in range(scrapes := max(1, seconds // 15)):
        gzip.decompress(ask.get(agent.url + "/metrics", timeout=10, headers={"Accept-Encoding": "gzip"}).body)
        wait.let_pass(seconds / scrapes)
    took, cpu, written = (end - begin for begin, end in zip(before, counters(), strict=True))
    return cpu / took, written


def run_command(config, *words):
    """The exit status, the text and the CPU seconds of one command."""
    with subprocess.Popen([default_binary(), *words, f"--config.file={config}"], stdout=subprocess.PIPE, text=True) as process:
        text = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    return os.waitstatus_to_exitcode(status), text, usage.ru_utime + usage.ru_stime


def measure_commands(lab, druid):
    config = lab.root / "commands.yml"
    config.write_text(json.dumps({"global": {"poll_timeout": "10s"}, "clusters": [druid.described()]}))
    status, plan, for_plan = run_command(config, "ok-to-stop", "--plan")
    if status != YES:
        sys.exit(plan)
    return {"plan_seconds": for_plan, "audit_seconds": run_command(config, "audit")[2]}


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--brokers", type=int, default=300)
    parser.add_argument("--historicals", type=int, default=1000)
    parser.add_argument("--seconds", type=int, default=60, help="of each phase: to settle, calm, and after a Historical has left")
    arguments = contest.arguments_of(parser, brokers=5, historicals=20, seconds=1)
    with Lab() as lab:
        druid, storage = WideCluster(lab, arguments.brokers, arguments.historicals), lab.folder("storage")
        commands = measure_commands(lab, druid)
        agent = Agent(lab, json.dumps({"clusters": [druid.described()], "storage": {"path": str(storage)}})).start().await_ready(60)
        wait.let_pass(arguments.seconds)
        cores, calm = measure(agent, storage, arguments.seconds)
        druid.lose_historical()
        cores_then, changed = measure(agent, storage, arguments.seconds)
        peak = peak_bytes(agent)
        print(f"{arguments.brokers} Brokers, {arguments.historicals} Historicals: {cores:.1%} of a core, {peak / 1e6:.0f} MB at most\n"
              f"  one Historical leaves: {cores_then:.1%} of a core; the recording gets {changed} bytes instead of {calm}\n"
              f"  CPU time of --plan: {commands['plan_seconds']:.1f} s; of audit: {commands['audit_seconds']:.1f} s\n"
              f"  {agent.clusters()[0]['sentence']}")
        contest.keep("wide_cluster", arguments, cores=cores, peak_bytes=peak, bytes_for_departure=changed - calm, **commands)
    if max(commands.values()) > 5:
        sys.exit("a command needs more than 5 s of CPU time")


if __name__ == "__main__":
    main()
