"""Measures the time and memory of `ok-to-stop` on a stand-in with 1,000,000 copies of segments. Fails above the promised limits."""
import argparse
import os
import subprocess
import sys
import time

import contest
from lab.agent import Agent
from lab.ok_to_stop import YES, command, expect, sources_of
from lab.place import Lab
from lab.standin_segments import StandInSegments, list_path
from lab.usage import peak_bytes

LIST_SECONDS = 0.25  # a real Coordinator took 0.18 s for 40,000 ids
RUNS = 3


def run(*words):
    """The seconds and the peak megabytes of one command. The kernel reports at least the memory of this program, which has started it."""
    began = time.monotonic()
    with subprocess.Popen(command(*words), stdout=subprocess.PIPE, text=True) as process:
        text = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if status != YES:
        sys.exit(text)
    return time.monotonic() - began, usage.ru_maxrss * 1024 / 1e6


def worst_of_runs(*words):
    seconds, megabytes = zip(*(run(*words) for _ in range(RUNS)), strict=True)
    return max(seconds), max(megabytes)


def lists_at_once(cluster):
    """No list is answered before LIST_SECONDS, so requests within that time were open together."""
    asked = cluster.druid.asked(cluster.druid.leader)
    times = [moment for node in cluster.nodes for moment in asked[list_path(node)]]
    return max(sum(first <= other < first + LIST_SECONDS for other in times) for first in times)


def measure(cluster, agent):
    """Each figure with its limit."""
    by_url, by_file = sources_of(agent)
    broker, historical = cluster.druid.brokers[0], cluster.nodes[0]
    expect(YES, by_url, "--wait=30s", broker)
    seconds, megabytes = worst_of_runs(by_file, historical)
    return {"a Broker, from a file, s": (worst_of_runs(by_file, broker)[0], 3),
            "a Broker, from an agent, s": (worst_of_runs(by_url, broker)[0], 0.5),
            "a Historical, from a file, s": (seconds, 30),
            "a Historical, from an agent, s": (worst_of_runs(by_url, historical)[0], 30),
            "peak of the command, MB": (megabytes, 100),
            "peak of the agent, MB": (peak_bytes(agent) / 1e6, 100),
            "lists at once": (lists_at_once(cluster), 1)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--copies", type=int, default=1_000_000)
    parser.add_argument("--historicals", type=int, default=20)
    arguments = contest.arguments_of(parser, copies=30, historicals=3)
    with Lab() as lab:
        cluster = StandInSegments(lab, arguments.historicals, arguments.copies // arguments.historicals)
        for node in cluster.nodes:
            cluster.druid.slow_down(cluster.druid.leader, list_path(node), LIST_SECONDS)
        figures = measure(cluster, Agent(lab, cluster.druidwatch_config()).start().await_ready())
    print(f"ok-to-stop with {arguments.copies} copies on {arguments.historicals} Historicals; the worst of {RUNS} runs:")
    for name, (figure, limit) in figures.items():
        print(f"  {name:<32}{figure:7.2f}   limit {limit}")
    contest.keep("stopping", arguments, figures={name: figure for name, (figure, _) in figures.items()})
    if not arguments.short and any(figure > limit for figure, limit in figures.values()):
        sys.exit("a figure is above its limit")


if __name__ == "__main__":
    main()
