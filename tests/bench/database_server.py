"""Measures the CPU time that watching costs PostgreSQL, with this build and with the build of another commit.

Three equal pairs of a primary and a standby run at the same time: one for each build, and one that nobody watches. The time of that
pair is subtracted. The agents have their default intervals, and the endpoint leads to the primary.
"""
import argparse
import statistics
import time
from contextlib import ExitStack, closing
from pathlib import Path

import contest
from against import build
from lab import wait, yaml
from lab.agent import Agent, default_binary, password_file
from lab.haproxy import Endpoint
from lab.place import Lab
from lab.replication import Replication
from lab.usage import cpu_seconds_with_children
from lab.writer import SCHEMA, postgresql_session

IDLE_SESSIONS = 10  # of Druid's user


def start_store(lab: Lab, name: str, sessions: ExitStack) -> Replication:
    store = Replication(lab, prefix=name).start().await_streaming()
    store.first.query(f"SET ROLE druid; {SCHEMA}", "druid")
    for _ in range(IDLE_SESSIONS):
        sessions.enter_context(closing(postgresql_session(store.first.port))).run("SELECT 1")
    return store


def watch(lab: Lab, name: str, store: Replication, binary: Path) -> Agent:
    endpoint = Endpoint(lab, store.nodes, f"{name}-endpoint").start().await_ready()
    *nodes, address = (f"host=127.0.0.1 port={server.port} {store.words}" for server in (*store.nodes, endpoint))
    section = {"kind": store.kind, "password_file": str(password_file(lab.root)), "druid_user": "druid", "nodes": nodes,
               "endpoint": address}
    return Agent(lab, yaml.dump({"clusters": [{"name": name, "metadata_store": section}]}), name=name, binary=binary).start().await_ready()


def measure(stores: dict[str, Replication], seconds: int) -> dict[str, dict[str, float]]:
    """The share of a core that each build adds at the primary, at the standby, and at both."""
    began = time.monotonic()
    before = {node: cpu_seconds_with_children(node) for store in stores.values() for node in store.nodes}
    wait.let_pass(seconds)
    shares = {node: (cpu_seconds_with_children(node) - cpu) / (time.monotonic() - began) for node, cpu in before.items()}
    added = {}
    for name in ("other", "this"):
        primary, standby = (shares[node] - shares[idle] for node, idle in zip(stores[name].nodes, stores["unwatched"].nodes, strict=True))
        added[name] = {"primary": primary, "standby": standby, "both": primary + standby}
    return added


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("commit", help="or the path of a druidwatch")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--settle", type=int, default=45, metavar="SECONDS", help="from the start of the agents until they are measured")
    parser.add_argument("--seconds", type=int, default=90, help="of each round")
    parser.add_argument("--at-most", type=float, metavar="RATIO", help="fail if the ratio for both nodes together is higher")
    arguments = contest.arguments_of(parser, rounds=1, settle=0, seconds=3)
    binaries = {"other": build(arguments.commit), "this": default_binary()}
    with Lab(in_memory=True) as lab, ExitStack() as sessions:
        stores = {name: start_store(lab, name, sessions) for name in ("unwatched", *binaries)}
        agents = [watch(lab, name, stores[name], binary) for name, binary in binaries.items()]
        wait.let_pass(arguments.settle)
        rounds = [measure(stores, arguments.seconds) for _ in range(arguments.rounds)]
        assert all(agent.clusters()[0]["stands"] for agent in agents), "an agent does not see a healthy store"
    print(f"share of a core{arguments.commit[-10:]:>12}  this build   ratio (least to most)")
    ratios = {node: [one["this"][node] / one["other"][node] for one in rounds] for node in rounds[0]["this"]}
    for node, ratio in ratios.items():
        other, this = (statistics.median(one[name][node] for one in rounds) for name in binaries)
        print(f"  {node:<13}{other:12.3%}{this:12.3%}   {statistics.median(ratio):.2f} ({min(ratio):.2f} to {max(ratio):.2f})")
    contest.keep("database_server", arguments, results=rounds)
    assert not arguments.at_most or statistics.median(ratios["both"]) <= arguments.at_most, f"the ratio is above {arguments.at_most}"


if __name__ == "__main__":
    main()
