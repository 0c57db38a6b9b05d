"""Measures `druidwatch report` over 90 days with 10,000 incidents. Fails above the promised limits.

The agent records one outage of a stand-in. The benchmark copies these events, so they have the real form and size."""
import argparse
import contextlib
import json
import os
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import contest
from lab import ask, wait
from lab.agent import Agent
from lab.place import Lab
from lab.standin_druid import StandInDruid
from lab.usage import cpu_seconds, peak_bytes

PERIOD = 89 * 86_400 * 1_000_000  # microseconds
RUNS = 3


def record_outage(druid: StandInDruid, agent: Agent) -> None:
    agent.start().await_ready()
    druid.kill()
    agent.await_alert("DruidHaNodeDown", 30)
    druid.start().await_ready()
    wait.until(lambda: ask.get(f"{agent.url}/api/v1/incidents").json["incidents"][0]["ended"], 120, "the incident ends", poll=1)
    agent.terminate()


def multiply(file: Path, count: int) -> int:
    """Returns the number of events."""
    with contextlib.closing(sqlite3.connect(file)) as database, database:
        rows = database.execute("SELECT at, kind, cluster, tier, detail FROM events WHERE cluster != '' ORDER BY id").fetchall()

        def copies() -> Iterator[tuple[int, str, str, str, str]]:
            for number in range(count, 0, -1):
                ago = PERIOD * number // count
                for at, kind, cluster, tier, detail in rows:
                    fields = json.loads(detail)
                    if "incident" in fields:
                        fields["incident"] -= ago
                    yield at - ago, kind, cluster, tier, json.dumps(fields, separators=(",", ":"))

        database.execute("DELETE FROM events")
        return database.executemany("INSERT INTO events (at, kind, cluster, tier, detail) VALUES (?, ?, ?, ?, ?)", copies()).rowcount


def report(agent: Agent, count: int) -> tuple[float, float]:
    """The CPU seconds of the agent and the command together, and the command's peak in MB."""
    before = cpu_seconds(agent)
    with subprocess.Popen([agent.binary, "report", f"--url={agent.url}", "--from=90d"], stdout=subprocess.PIPE, text=True) as process:
        is_whole = sum(line == f"Incidents: {count}\n" for line in process.stdout or ()) == 1
        _, _, usage = os.wait4(process.pid, 0)
    if not is_whole:
        sys.exit("the report lacks incidents")
    return cpu_seconds(agent) - before + usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6


def missed_rounds(agent: Agent) -> float:
    wait.let_pass(1.5)  # until the next snapshot
    return next(float(line.split()[-1]) for line in agent.metrics().splitlines() if line.startswith("druidwatch_missed_rounds_total"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--incidents", type=int, default=10_000)
    arguments = contest.arguments_of(parser, incidents=10)
    with Lab() as lab:
        folder = lab.folder("history")
        druid = StandInDruid(lab, brokers=2).start().await_ready()
        agent = Agent(lab, json.dumps({"clusters": [{"name": "production", "druid": {"brokers": druid.brokers}}],
                                       "storage": {"path": str(folder)}}))
        record_outage(druid, agent)
        events = multiply(folder / "druidwatch.db", arguments.incidents)
        agent.start().await_ready()
        missed_before, peak_before = missed_rounds(agent), peak_bytes(agent)
        seconds, megabytes = zip(*(report(agent, arguments.incidents) for _ in range(RUNS)), strict=True)
        figures = {"CPU time, s": (max(seconds), 1), "peak of the command, MB": (max(megabytes), 50),
                   "growth of the agent, MB": ((peak_bytes(agent) - peak_before) / 1e6, 50),
                   "missed checks": (missed_rounds(agent) - missed_before, 0)}
    print(f"a report of {arguments.incidents} incidents with {events} events; the worst of {RUNS} runs:")
    for name, (figure, limit) in figures.items():
        print(f"  {name:<28}{figure:7.2f}   limit {limit}")
    contest.keep("long_report", arguments, figures={name: figure for name, (figure, _) in figures.items()})
    if not arguments.short and any(figure > limit for figure, limit in figures.values()):
        sys.exit("a figure is above its limit")


if __name__ == "__main__":
    main()
