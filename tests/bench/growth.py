"""Measures each command, page and API with a usual input, and with ten times as much. Fails if the CPU time or the memory grows more
than 20 times.

The CPU time is that of command and agent together, without what the agent needs anyway in that time. The memory is the higher of their
peaks. Druid's processes are stand-ins; ZooKeeper is real.
"""
import argparse
import json
import multiprocessing
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from typing import Any, NamedTuple

import contest
import long_report
import scale
from lab import ask, wait
from lab.agent import Agent, default_binary
from lab.place import Lab
from lab.standin_answers import API, plain
from lab.standin_druid import StandInDruid
from lab.usage import cpu_seconds, peak_bytes
from wide_cluster import WideCluster

MOST_GROWTH = 20
LEAST_SECONDS = 0.02  # a smaller cost is noise, so it counts as this
RECORDING_WRITTEN_EVERY = 10  # seconds


class Cost(NamedTuple):
    seconds: float
    megabytes: float


Costs = dict[str, Cost]


def run(*words: object) -> Cost:
    """Runs a command. The exit status of `check`, `audit` and `status` also tells of warnings."""
    # The peak of a direct child would include the memory of this program.
    with tempfile.NamedTemporaryFile("r") as peak, subprocess.Popen(
            ["time", "-qf%M", "-o", peak.name, default_binary(), *map(str, words)], stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True) as process:
        text = process.stdout.read() if process.stdout else ""
        _, status, usage = os.wait4(process.pid, 0)
        if status != 0 and (text.startswith("druidwatch: ") or words[0] not in {"check", "audit", "status"}):
            sys.exit(f"{words} has failed:\n{text[:1000]}")
        return Cost(usage.ru_utime + usage.ru_stime, int(peak.read()) * 1024 / 1e6)


class Watched:
    """A running agent with a recording, which is `seconds` long when the measurements begin."""

    def __init__(self, lab: Lab, clusters: list[dict[str, Any]], seconds: int) -> None:
        self.storage = lab.folder("storage")
        self.config = lab.root / "commands.yml"
        settings = {"global": {"poll_timeout": "10s"}, "clusters": clusters}
        self.config.write_text(json.dumps(settings))
        self.agent = Agent(lab, json.dumps({**settings, "storage": {"path": str(self.storage)}})).start().await_ready(120)
        wait.let_pass(seconds)
        self.start = Cost(cpu_seconds(self.agent), peak_bytes(self.agent) / 1e6)
        wait.let_pass(RECORDING_WRITTEN_EVERY)
        self.idle_share = (cpu_seconds(self.agent) - self.start.seconds) / RECORDING_WRITTEN_EVERY

    def measure(self, work: Callable[[], Cost]) -> Cost:
        began, before = time.monotonic(), cpu_seconds(self.agent)
        own = work()
        of_agent = cpu_seconds(self.agent) - before - self.idle_share * (time.monotonic() - began)
        return Cost(own.seconds + max(of_agent, 0), max(own.megabytes, peak_bytes(self.agent) / 1e6))

    def command(self, *words: object) -> Cost:
        return self.measure(lambda: run(*words, f"--url={self.agent.url}"))

    def request(self, path: str, send: Callable[..., Any] = ask.get) -> Cost:
        def work() -> Cost:
            if (status := send(self.agent.url + path, timeout=120).status) != 200:
                sys.exit(f"{path} gives {status}")
            return Cost(0, 0)

        return self.measure(work)

    def past_moment(self) -> Costs:
        return {"past moment": self.command("status", f"--at={RECORDING_WRITTEN_EVERY}s")}

    def common_costs(self) -> Costs:
        costs = {"the agent's start": self.start, "status": self.command("status"),
                 **{path: self.request(path) for path in ("/metrics", "/api/v1/clusters", "/api/v1/state")},
                 "record": self.command("record", f"--out={self.storage}/saved"),
                 "record --anonymous": self.command("record", "--anonymous", f"--out={self.storage}/anonymous")}
        return costs | {"replay": run("replay", self.storage / "saved")}


def with_nodes(lab: Lab, size: int, seconds: int) -> Costs:
    druid = WideCluster(lab, brokers=size * 3 // 13, historicals=size * 10 // 13)
    watched = Watched(lab, [druid.described()], seconds)
    costs = watched.common_costs() | watched.past_moment() | {"roll --dry-run": watched.command("roll", "--dry-run")}
    watched.agent.terminate()
    file = f"--config.file={watched.config}"
    return costs | {"ok-to-stop --plan": run("ok-to-stop", "--plan", file), "audit": run("audit", file), "check": run("check", file),
                    "discover": run("discover", druid.ensemble.members[0].address)}


def with_data_sources(lab: Lab, size: int, seconds: int) -> Costs:
    druid, names = WideCluster(lab, brokers=2, historicals=2), ["events", *(f"source{number}" for number in range(1, size))]
    segments = {"minTime": "2024-01-01T00:00:00.000Z", "maxTime": "2024-02-01T00:00:00.000Z", "size": 10**8, "count": 30,
                "replicatedSize": 2 * 10**8}
    tiers = {"_default_tier": {"size": 10**8, "replicatedSize": 2 * 10**8, "segmentCount": 30}}
    answers = {"loadstatus": dict.fromkeys(names, 100.0), "loadstatus?simple": dict.fromkeys(names, 0),
               "loadstatus?full": {"_default_tier": dict.fromkeys(names, 0)}, "metadata/datasources": names,
               "datasources?simple": [{"name": name, "properties": {"tiers": tiers, "segments": segments}} for name in names]}
    druid.facts["answers"] |= {f"{API['coordinator']}/{path}": plain(200, json.dumps(body)) for path, body in answers.items()}
    watched = Watched(lab, [druid.described()], seconds)
    return watched.common_costs() | watched.past_moment()


def with_clusters(lab: Lab, size: int, seconds: int) -> Costs:
    """Without a past moment, because 3000 masters are above its limit in docs/limits.md."""
    masters = scale.Masters(lab, "masters").start().await_ready()
    watched = Watched(lab, contest.describe_clusters(scale.clusters_of(size * 10, masters.port)), seconds)
    file = f"--config.file={watched.config}"
    return watched.common_costs() | {"reload": watched.request("/-/reload", ask.post_nothing),
                                     "--config.check": run("--config.check", file), "rules": run("rules", file)}


def with_windows(lab: Lab, size: int, seconds: int) -> Costs:
    druid = WideCluster(lab, brokers=200, historicals=2)
    watched = Watched(lab, [druid.described()], min(seconds, 5))
    begins = [watched.command("maintenance", node, "--for=1h") for node in druid.nodes["broker"][:size]]
    return {"maintenance, all begins": Cost(sum(one.seconds for one in begins), begins[-1].megabytes),
            "maintenance, the list": watched.command("maintenance"), "/api/v1/state": watched.request("/api/v1/state"),
            "maintenance --end --all": watched.command("maintenance", "--end", "--all")}


def with_incidents(lab: Lab, size: int, _: int) -> Costs:
    druid = StandInDruid(lab, brokers=2).start().await_ready()
    watched = Watched(lab, [{"name": "production", "druid": {"brokers": druid.brokers}}], 0)
    watched.agent.terminate()
    long_report.record_outage(druid, watched.agent)
    long_report.multiply(watched.storage / "druidwatch.db", size)
    watched.agent.start().await_ready()
    return {"report": watched.command("report", "--from=90d", "--objective=99.9"),
            **{path: watched.request(path) for path in ("/api/v1/availability", "/api/v1/incidents")}}


INPUTS: dict[str, tuple[Callable[[Lab, int, int], Costs], int]] = {
    "nodes": (with_nodes, 130), "data-sources": (with_data_sources, 1000), "clusters": (with_clusters, 30), "windows": (with_windows, 20),
    "incidents": (with_incidents, 1000)}


def measure(name: str, size: int, seconds: int) -> Costs:
    with Lab() as lab:
        return INPUTS[name][0](lab, size, seconds)


def measure_alone(name: str, size: int, seconds: int) -> Costs:
    """In a process of its own, because the stand-ins of a `WideCluster` keep their ports until their process ends."""
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as process:
        return process.submit(measure, name, size, seconds).result()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--inputs", nargs="+", choices=INPUTS, default=list(INPUTS))
    parser.add_argument("--seconds", type=int, default=50, help="how long each agent runs before it is measured")
    arguments = contest.arguments_of(parser, inputs=["data-sources"], seconds=2)
    growths = {}
    for name in arguments.inputs:
        size = INPUTS[name][1]
        usual, large = (measure_alone(name, one, arguments.seconds) for one in (size, size * 10))
        print(f"{f'{size} → {size * 10} {name}':<34}{'CPU time, s':>15}{'growth':>9}{'MB':>14}")
        for interface, few in usual.items():
            many = large[interface]
            of_time = max(many.seconds, LEAST_SECONDS) / max(few.seconds, LEAST_SECONDS)
            growths[f"{interface} with more {name}"] = max(of_time, many.megabytes / few.megabytes)
            print(f"  {interface:<32}{few.seconds:6.2f} → {many.seconds:6.2f}{of_time:9.1f}{few.megabytes:8.0f} → {many.megabytes:3.0f}",
                  flush=True)
    contest.keep("growth", arguments, growths=growths)
    if not arguments.short and (too_fast := [name for name, growth in growths.items() if growth > MOST_GROWTH]):
        sys.exit(f"these grow more than {MOST_GROWTH} times: {', '.join(too_fast)}")


if __name__ == "__main__":
    main()
