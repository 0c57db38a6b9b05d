"""Measures what the recording costs: its share of the agent's CPU time, and the bytes that it writes in a day.

The recording has threads of its own, so the kernel counts their time. The agent is scraped every 15 s. The servers are healthy.
"""
import argparse
import time
from pathlib import Path

import contest
import scale
from lab import wait, yaml
from lab.agent import Agent
from lab.place import Lab
from lab.standin_druid import StandInDruid
from lab.usage import cpu_seconds, cpu_seconds_of_threads
from lab.zookeeper import Ensemble

LIMIT = 0.05
SCRAPE_SECONDS = 15
DAY_SECONDS = 24 * 3600


def start_usual_cluster(lab: Lab) -> list[dict]:
    """Three real ZooKeeper members and twelve stand-ins of Druid."""
    ensemble = Ensemble(lab, members=3).start()
    druid = StandInDruid(lab, masters=4, brokers=6, routers=2).start()
    druid.await_ready().announce(ensemble.await_leader())
    return [{"name": "production", "zookeeper": {"ensemble": [member.address for member in ensemble.members]},
             "druid": {"coordinators": druid.masters, "brokers": druid.brokers, "routers": druid.routers}}]


def start_many_masters(lab: Lab) -> list[dict]:
    druid = scale.Masters(lab, "masters").start().await_ready()
    return contest.describe_clusters(scale.clusters_of(1000, druid.port))


SETUPS = {"15 nodes": start_usual_cluster, "1000 masters": start_many_masters}


def read_counters(agent: Agent, folder: Path) -> tuple[float, ...]:
    written = sum(file.stat().st_size for file in folder.iterdir())
    return time.monotonic(), cpu_seconds(agent), cpu_seconds_of_threads(agent, "recording"), written


def measure(setup: str, settle: int, seconds: int) -> dict[str, float]:
    with Lab() as lab:
        storage = lab.root / "storage"
        configuration = {"clusters": SETUPS[setup](lab), "storage": {"path": str(storage)}}
        agent = Agent(lab, yaml.dump(configuration)).start().await_ready(60)
        wait.let_pass(settle)
        before = read_counters(agent, storage / "recording")
        for _ in range(max(1, seconds // SCRAPE_SECONDS)):
            scale.scrape(agent)
            wait.let_pass(min(seconds, SCRAPE_SECONDS))
        after = read_counters(agent, storage / "recording")
    took, cpu, recording, written = (end - begin for begin, end in zip(before, after, strict=True))
    assert recording > 0, "no thread with the name 'recording' has worked"
    return {"cores": cpu / took, "share": recording / cpu, "bytes_a_day": written / took * DAY_SECONDS}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--setups", nargs="+", choices=SETUPS, default=list(SETUPS))
    parser.add_argument("--settle", type=int, default=15, metavar="SECONDS", help="from the start of the agent until it is measured")
    parser.add_argument("--seconds", type=int, default=60, help="how long it is measured")
    arguments = contest.arguments_of(parser, setups=["1000 masters"], settle=2, seconds=3)
    rows = {setup: measure(setup, arguments.settle, arguments.seconds) for setup in arguments.setups}
    print(f"the recording in {arguments.seconds} s (limit: {LIMIT:.0%} of the agent's CPU time)")
    for setup, row in rows.items():
        print(f"  {setup:<13} the agent takes {row['cores']:5.1%} of a core, the recording {row['share']:.1%} of that; "
              f"{row['bytes_a_day'] / 1e6:.0f} MB a day")
    contest.keep("recording", arguments, limit=LIMIT, rows=rows)
    return 0 if arguments.short or all(row["share"] < LIMIT for row in rows.values()) else 1


if __name__ == "__main__":
    raise SystemExit(main())
