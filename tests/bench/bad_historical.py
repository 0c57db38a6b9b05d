"""Measures how soon the agent names one of 1000 Historicals that 300 Brokers can't reach, and counts its sample queries.

All of Druid's processes are stand-ins. The agent has its default settings.
"""
import argparse
import json
import random
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

import contest
from lab import wait
from lab.agent import Agent
from lab.place import Lab
from lab.usage import cpu_seconds, peak_bytes
from wide_cluster import WideCluster

NAMED_WITHIN = 300  # seconds


@contextmanager
def counting(phase: str, druid: WideCluster, agent: Agent) -> Iterator[None]:
    before, cpu, began = druid.requests.copy(), cpu_seconds(agent), time.monotonic()
    yield
    seconds = time.monotonic() - began
    rates = ", ".join(f"{60 * count / seconds:.0f} {kind}" for kind, count in sorted((druid.requests.copy() - before).items()))
    print(f"{phase}: {(cpu_seconds(agent) - cpu) / seconds:.1%} of a core; per minute: {rates}", flush=True)


def seconds_until_named(druid: WideCluster, agent: Agent, victim: str) -> float:
    def pages() -> list[str]:
        return [alert["description"] for alert in agent.alerts(state="firing", severity="critical") if victim in alert["description"]]

    druid.unreachable.add(victim)
    began = time.monotonic()
    with counting("during the fault", druid, agent):
        named = wait.perhaps(pages, NAMED_WITHIN, poll=1)
    seconds = time.monotonic() - began
    if not named:
        sys.exit(f"no page names {victim} within {NAMED_WITHIN} s: {agent.clusters()[0]['sentence']}")
    print(f"  after {seconds:.0f} s: {named[0]}", flush=True)
    druid.unreachable.clear()
    agent.await_quiet(NAMED_WITHIN, severity="critical")
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--brokers", type=int, default=300)
    parser.add_argument("--historicals", type=int, default=1000)
    parser.add_argument("--seconds", type=int, default=60, help="of each phase before the fault")
    arguments = contest.arguments_of(parser, brokers=5, historicals=20, seconds=3)
    with Lab() as lab:
        druid = WideCluster(lab, arguments.brokers, arguments.historicals)
        agent = Agent(lab, json.dumps({"clusters": [druid.described()]})).start().await_ready(60)
        for phase in ("after the start", "healthy"):
            with counting(phase, druid, agent):
                wait.let_pass(arguments.seconds)
        print(f"  {agent.clusters()[0]['sentence']}")
        seconds = seconds_until_named(druid, agent, random.choice(druid.nodes["historical"]))
        print(f"{peak_bytes(agent) / 1e6:.0f} MB at most")
        contest.keep("bad_historical", arguments, seconds_until_named=seconds)


if __name__ == "__main__":
    main()
