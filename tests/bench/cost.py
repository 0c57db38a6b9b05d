"""Compares the CPU time for each probe: druidwatch, and Prometheus with its blackbox exporter.

Both ask every master for `isLeader` at the same interval and at the same time, and both raise an alert if a master is down. A probe
counts if the master has answered it. druidwatch keeps its connections. The blackbox exporter always opens a new one for each probe, and
this is a part of the difference. Prometheus also stores history.
"""
import argparse
import time

import contest
from lab import wait
from lab.place import Lab
from lab.usage import cpu_seconds
from lab.webhook import Webhook

CLUSTER = 10  # masters in a cluster: five Coordinators and five Overlords
SETTLE_SECONDS = 15  # druidwatch asks more often for ten seconds after a change, and its start brings changes


def clusters_of(masters, port):
    """The addresses of each cluster, in its own 127.1.x.0. The first master of each role leads."""
    half = CLUSTER // 2
    return [([f"127.1.{number}.{i}:{port}" for i in range(1, half + 1)],
             [f"127.2.{number}.{i}:{port}" for i in range(1, half + 1)]) for number in range(masters // CLUSTER)]


def measure(masters, interval, settle, seconds):
    """For each watcher: the answered probes, the CPU seconds and the resident bytes, all measured over the same time."""
    with Lab() as lab, Webhook(lab) as receiver:
        druid = contest.StandIn(lab, "masters", "first", "0.0.0.0").start().await_ready()
        clusters = clusters_of(masters, druid.port)
        exporter = contest.blackbox(lab)
        stack = contest.prometheus(lab, clusters, interval, receiver, exporter)
        watcher = contest.agent(lab, clusters, interval, receiver)
        for server in (exporter, stack, watcher):
            server.start().await_ready()
        contest.await_all_seen(watcher, stack, masters, interval)
        wait.let_pass(settle)

        processes = {"druidwatch": [watcher], "blackbox": [exporter, stack]}
        began, asked = time.monotonic(), druid.counts()
        used = {name: [cpu_seconds(server) for server in servers] for name, servers in processes.items()}
        wait.let_pass(seconds)
        used = {name: [cpu_seconds(server) - before for server, before in zip(servers, used[name])]
                for name, servers in processes.items()}
        took, answered = time.monotonic() - began, druid.counts()
        return {name: {"probes": answered[name] - asked[name],
                       "share_of_plan": (answered[name] - asked[name]) / (masters / interval * took),
                       "cpu_seconds": used[name],
                       "resident_bytes": sum(server.resident_bytes for server in servers)}
                for name, servers in processes.items()}


def describe(result):
    for name, row in result.items():
        row["cpu_us_per_probe"] = sum(row["cpu_seconds"]) / row["probes"] * 1e6
        print(f"  {name:<11} {row['cpu_us_per_probe']:7.0f} µs CPU a probe   {row['probes']:6} probes "
              f"({row['share_of_plan']:.0%} of the plan)   {row['resident_bytes'] / 2**20:5.0f} MiB resident")
    return result["blackbox"]["cpu_us_per_probe"] / result["druidwatch"]["cpu_us_per_probe"]


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--masters", type=int, default=200,
                        help="more than a few hundred a second are too many for the blackbox exporter on two cores")
    parser.add_argument("--interval", type=int, default=1, metavar="SECONDS")
    parser.add_argument("--seconds", type=int, default=30, help="how long it is measured")
    arguments = contest.arguments_of(parser, masters=20, seconds=3)
    print(f"CPU per probe, {arguments.masters} masters every {arguments.interval} s (blackbox: with its Prometheus)")
    result = measure(arguments.masters, arguments.interval, 0 if arguments.short else SETTLE_SECONDS, arguments.seconds)
    ratio = describe(result)
    # More probes share the agent's other work, so the ratio would be too good.
    assert arguments.short or result["druidwatch"]["share_of_plan"] < 1.1, "druidwatch asks too often: does it see a fault in the stand-in?"
    print(f"  ratio {ratio:.1f}x")
    contest.keep("cost", arguments, watchers=result, ratio=ratio)


if __name__ == "__main__":
    main()
