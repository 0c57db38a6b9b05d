"""Measures the time from the SIGKILL of a leader's process to the alert at the receiver: druidwatch beside Prometheus.

Both watch the same masters at the same interval and in the same run. Both send to the same receiver, which understands Alertmanager's
API. There is no hold, no `for` and no group_wait. Each leader is killed once, at a random moment.

druidwatch is faster because it keeps a connection, which the kernel closes. A host that disappears, or a process that hangs, is found
only by polling, by both.

The floor is close_watcher.py. It watches the same leaders, and shows how much of the time the kernel and the receiver need. The
line "closed" is the time until the floor sees its connection end: the kernel first frees the memory of a killed process.
"""
import argparse
import random
import re
import signal
import statistics
import sys
import time

import close_watcher
import contest
import scale
from lab import wait
from lab.place import Lab, in_parallel
from lab.server import Server
from lab.webhook import Webhook

ALERTS = {"druidwatch": "DruidHaNodeDown", "floor": close_watcher.ALERT, "prometheus": "MasterDown"}


class Floor(Server):
    def __init__(self, lab, receiver, masters):
        super().__init__(lab, "floor")
        self.arguments = [receiver.port, *(master.node for master in masters)]

    def command(self):
        return [sys.executable, "-SE", close_watcher.__file__, *self.arguments]

    def ready(self):
        return "watching" in self.log.read_text()

    def closed_at(self, node: str) -> float:
        """When its connection to the node has ended, by time.monotonic()."""
        line = re.compile(rf"closed {re.escape(node)} (\S+)\n")
        return float(wait.until(lambda: line.search(self.log.read_text()), 5, f"the floor has lost {node}")[1])


def says_down(watcher, node):
    def matches(request):
        return request.body and any(
            alert["labels"].get("alertname") == ALERTS[watcher] and alert["labels"].get("node") == node
            for alert in request.json)
    return matches


def kill(leader):
    """Kills the process, and returns the time of that."""
    process = leader.process
    at = time.monotonic()
    process.signal_alone(signal.SIGKILL)
    return at


def measure(interval, leaders, others):
    """For every leader: the seconds from its end to the alert of each watcher. druidwatch also asks `others` more masters."""
    with Lab() as lab, Webhook(lab) as receiver:
        standby = contest.StandIn(lab, "standby", "never", "0.0.0.0")
        masters = [contest.StandIn(lab, f"leader-{number}", "always", f"127.200.{number}.1") for number in range(leaders)]
        in_parallel([server.start for server in [standby, *masters]])
        in_parallel([server.await_ready for server in [standby, *masters]])
        clusters = [([master.node, f"127.1.{number}.2:{standby.port}"], []) for number, master in enumerate(masters)]

        exporter = contest.blackbox(lab)
        stack = contest.prometheus(lab, clusters, interval, receiver, exporter)
        crowd = scale.Masters(lab, "others")
        watcher = contest.agent(lab, clusters + scale.clusters_of(others, crowd.port), interval, receiver)
        floor = Floor(lab, receiver, masters)
        for server in (exporter, stack, crowd, floor):
            server.start().await_ready()
        watcher.start().await_ready(60)
        contest.await_all_seen(watcher, stack, 2 * leaders, interval, others)

        killed = {}
        for master in random.sample(masters, leaders):
            wait.let_pass(random.uniform(0.1, 0.5))
            killed[master.node] = kill(master)

        patience = 60 + 4 * interval
        samples = {name: [receiver.await_request(says_down(name, node), patience, f"{name} on {node}").at - at
                          for node, at in killed.items()] for name in ALERTS}
        samples["closed"] = [floor.closed_at(node) - at for node, at in killed.items()]
    # On a busy machine, Prometheus may report a running master as down. Such a false alert is left out.
    after_kill = [sample for sample in samples["prometheus"] if sample >= 0]
    if len(after_kill) < leaders:
        print(f"  left out: {leaders - len(after_kill)} alerts of Prometheus that came before the kill")
    samples["prometheus"] = after_kill
    early = [(name, sample) for name in samples for sample in samples[name] if sample < 0]
    if early:
        raise AssertionError(f"alerts before their fault: {early}")
    return samples


def describe(interval, others, samples):
    median = {name: statistics.median(taken) for name, taken in samples.items()}
    for name, taken in samples.items():
        print(f"  {name:<11} median {median[name] * 1000:9.1f} ms   max {max(taken) * 1000:9.1f} ms   of {len(taken)}")
    ratio, times_floor = median["prometheus"] / median["druidwatch"], median["druidwatch"] / median["floor"]
    print(f"  druidwatch: {ratio:.0f}x as fast as Prometheus, {times_floor:.1f}x the time of the floor; at an interval of {interval} s, "
          f"beside {others} other masters")
    return {"interval_seconds": interval, "others": others, "seconds": samples, "median_seconds": median, "ratio": ratio,
            "times_floor": times_floor}


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--intervals", type=int, nargs="*", default=[1, 15], metavar="SECONDS")
    parser.add_argument("--leaders", type=int, default=100, help="how many are killed, at each interval")
    parser.add_argument("--others", type=int, default=5000, help="masters that druidwatch also asks every second, in a last run")
    arguments = contest.arguments_of(parser, intervals=[], leaders=2, others=10)
    print("SIGKILL of a leader's process → alert at the receiver")
    runs = [(interval, 0) for interval in arguments.intervals] + ([(1, arguments.others)] if arguments.others else [])
    results = [describe(interval, others, measure(interval, arguments.leaders, others)) for interval, others in runs]
    contest.keep("detection", arguments, rounds=results)


if __name__ == "__main__":
    main()
