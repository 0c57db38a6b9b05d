"""Measures whether the agent grows: its private memory and its file descriptors, during an hour of faults, reloads and scrapes.

The agent watches three real ZooKeeper members and twelve stand-ins of Druid, sends alerts, and writes its history and its recording.
It remembers some things for up to an hour, each within a limit. So the last quarter of the time is compared with the one before.
"""
import argparse
import itertools
import statistics
import time
from pathlib import Path

import contest
import scale
from lab import wait, yaml
from lab.agent import Agent
from lab.place import Lab
from lab.standin_druid import StandInDruid
from lab.usage import anonymous_bytes
from lab.webhook import Webhook
from lab.zookeeper import Ensemble

READINESS = "/druid/broker/v1/readiness"


def faults(ensemble, druid):
    """Yields faults for ever, each as the function that begins it and the function that ends it."""
    follower = ensemble.followers()[0]
    for broker, standby in zip(itertools.cycle(druid.brokers), itertools.cycle(druid.masters[1:])):
        yield lambda url=standby: druid.take_over(url), lambda: druid.take_over(druid.leader)
        yield lambda url=broker: druid.say(url, READINESS, 503), druid.relent
        yield lambda url=standby: druid.say(url, contest.PATHS["overlord"], 200, '{"leader":true}'), druid.relent
        yield lambda url=broker: druid.hang(url, READINESS), druid.relent
        yield follower.freeze, follower.thaw
        yield druid.kill, lambda: druid.start().await_ready()


def measure(seconds, fault_seconds):
    """Returns a sample for each fault, and the number of alerts that the agent has sent."""
    with Lab() as lab, Webhook(lab) as receiver:
        ensemble = Ensemble(lab, members=3).start()
        druid = StandInDruid(lab, masters=4, brokers=6, routers=2).start()
        druid.await_ready().announce(ensemble.await_leader())

        def configuration(number):
            """The cluster differs each time, so that a reload makes all its probes anew."""
            cluster = {"name": "production", "zookeeper": {"ensemble": [member.address for member in ensemble.members]},
                       "druid": {"coordinators": druid.masters, "brokers": druid.brokers[number % 2:], "routers": druid.routers}}
            return yaml.dump({"clusters": [cluster], "alerting": {"alertmanagers": [receiver.url.rstrip("/")]},
                              "storage": {"path": str(lab.root / "history.db")}})

        agent = Agent(lab, configuration(0)).start().await_ready()
        samples, end = [], time.monotonic() + seconds
        for number, (begin, heal) in enumerate(faults(ensemble, druid), 1):
            begin()
            wait.let_pass(fault_seconds)
            reloaded = agent.reload(configuration(number))
            assert reloaded.status == 200, reloaded.text
            heal()
            wait.let_pass(fault_seconds)
            scale.scrape(agent)
            agent.clusters()
            descriptors = list(Path(f"/proc/{agent.process.pid}/fd").iterdir())
            samples.append({"private_bytes": anonymous_bytes(agent), "descriptors": len(descriptors)})
            if time.monotonic() >= end and number >= 4:
                break
        return samples, len(receiver.alerts())


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--minutes", type=int, default=60)
    parser.add_argument("--fault-seconds", type=float, default=10, help="how long a fault lasts, and the pause after it")
    arguments = contest.arguments_of(parser, minutes=0, fault_seconds=0.2)
    samples, alerts = measure(60 * arguments.minutes, arguments.fault_seconds)
    print(f"{len(samples)} faults and reloads in {arguments.minutes} min, {alerts} alerts sent; medians of each quarter of the time")
    quarters = [samples[len(samples) * part // 4:len(samples) * (part + 1) // 4] for part in range(4)]
    for figure, name, unit in (("private_bytes", "private MB", 1e6), ("descriptors", "descriptors", 1)):
        medians = [statistics.median(sample[figure] for sample in quarter) / unit for quarter in quarters]
        print(f"  {name:<12}", *(f"{median:6.1f}" for median in medians), f"  last to third {medians[3] / medians[2]:.2f}x")
    contest.keep("endurance", arguments, samples=samples)


if __name__ == "__main__":
    main()
