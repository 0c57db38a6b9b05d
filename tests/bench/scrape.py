"""Measures what a scrape costs: the agent's CPU time for /metrics of a cluster of fifteen nodes, while idle connections are open.

During all of this, the agent watches three real ZooKeeper members and twelve stand-ins of Druid. The CPU time that it uses without
scrapes in the same time is subtracted. The thread that serves is also measured alone.

Prometheus asks for gzip and keeps its connection. Other clients may open a new connection for each scrape, so that is measured, too.
"""
import argparse
import contextlib
import functools
import http.client
import re
import socket
import statistics
import time

import contest
from lab import wait, yaml
from lab.agent import Agent
from lab.place import Lab
from lab.standin_druid import StandInDruid
from lab.usage import cpu_by_thread
from lab.zookeeper import Ensemble

LIMIT_MS = 5.0
NODES = 15
# By the name in the result: the encoding, and whether the connection is kept.
CLIENTS = {"as Prometheus": ("gzip", True), "gzip": ("gzip", False), "plain": ("identity", False)}


def used(server, doing):
    """The CPU seconds of each thread while `doing` runs, and how long it ran."""
    before, began = cpu_by_thread(server), time.monotonic()
    doing()
    took, after = time.monotonic() - began, cpu_by_thread(server)
    return {thread: after[thread] - before.get(thread, 0) for thread in after}, took


def connect(port, count, stack):
    for number in range(count):
        plain = stack.enter_context(socket.create_connection(("127.0.0.1", port), 5))
        if number % 2:
            plain.sendall(b"GET /metr")


def scrape(connection: http.client.HTTPConnection, encoding: str, keeps_connection: bool) -> int:
    """Returns the size of the answer in bytes."""
    connection.request("GET", "/metrics", headers={"Accept-Encoding": encoding})
    size = len(connection.getresponse().read())
    if not keeps_connection:
        connection.close()  # the next request opens it again
    return size


def nodes_shown(agent):
    return len(set(re.findall(r'druid_ha_node_up\{.*?node="(.*?)"', agent.metrics())))


def paced(count, seconds, action):
    """Runs `count` actions in `seconds` seconds, at equal distances."""
    began = time.monotonic()
    for number in range(count):
        wait.let_pass_until(began + number * seconds / count)
        action()
    wait.let_pass_until(began + seconds)


def measure(idle, scrapes, seconds, samples):
    with Lab() as lab, contextlib.ExitStack() as stack:
        ensemble = Ensemble(lab, members=3).start()
        druid = StandInDruid(lab, masters=4, brokers=6, routers=2).start()
        ensemble.await_ready()
        druid.await_ready().announce(ensemble.members[0])
        cluster = {"name": "production", "zookeeper": {"ensemble": [member.address for member in ensemble.members]},
                   "druid": {"coordinators": druid.masters, "brokers": druid.brokers, "routers": druid.routers}}
        agent = Agent(lab, yaml.dump({"clusters": [cluster]})).start().await_ready(30)
        wait.until(lambda: nodes_shown(agent) == NODES, 30, f"{NODES} nodes are shown", poll=0.2)
        connect(agent.port, idle, stack)
        result = {}
        for name, client in CLIENTS.items():
            connection = stack.enter_context(contextlib.closing(http.client.HTTPConnection("127.0.0.1", agent.port, timeout=2)))
            scrape_once = functools.partial(scrape, connection, *client)
            taken = []
            for _ in range(samples):
                without, _ = used(agent, lambda: paced(0, seconds, None))
                with_scrapes, _ = used(agent, lambda: paced(scrapes, seconds, scrape_once))
                of_process = (sum(with_scrapes.values()) - sum(without.values())) / scrapes * 1e3
                serving = max(with_scrapes[thread] - without.get(thread, 0) for thread in with_scrapes) / scrapes * 1e3
                taken.append((of_process, serving))
            result[name] = {
                "bytes": scrape_once(), "process_ms": statistics.median(sample[0] for sample in taken),
                "serving_thread_ms": statistics.median(sample[1] for sample in taken), "samples": taken}
        return result


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--idle", type=int, default=200, help="connections that are open and silent")
    parser.add_argument("--scrapes", type=int, default=100)
    parser.add_argument("--seconds", type=float, default=2)
    parser.add_argument("--samples", type=int, default=5, help="how often it is measured; the median counts")
    arguments = contest.arguments_of(parser, idle=10, scrapes=10, seconds=0.5, samples=1)
    print(f"CPU of a scrape of fifteen nodes, {arguments.idle} connections idle, medians of {arguments.samples} times "
          f"{arguments.scrapes} scrapes")
    result = measure(arguments.idle, arguments.scrapes, arguments.seconds, arguments.samples)
    for name, row in result.items():
        print(f"  {name:<13} {row['process_ms']:5.2f} ms of the process, {row['serving_thread_ms']:5.2f} ms of the thread that serves; "
              f"{row['bytes'] / 1024:.0f} KiB   (limit {LIMIT_MS:g} ms)")
    contest.keep("scrape", arguments, limit_ms=LIMIT_MS, **result)
    return 0 if arguments.short or max(row["process_ms"] for row in result.values()) < LIMIT_MS else 1


if __name__ == "__main__":
    raise SystemExit(main())
