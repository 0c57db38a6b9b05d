"""Measures what watching costs a real Patroni: its CPU time with an agent, minus that without one."""
import argparse
import json

from lab import wait
from lab.agent import Agent, password_file
from lab.patroni import Patroni
from lab.place import Lab
from lab.usage import cpu_seconds


def share_of_core(member, seconds):
    before = cpu_seconds(member)
    wait.let_pass(seconds)
    return (cpu_seconds(member) - before) / seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=120, help="of each phase")
    seconds = parser.parse_args().seconds
    with Lab() as lab:
        store = Patroni(lab, "pg").start()
        try:
            store.await_streaming()
            wait.let_pass(20)
            alone = share_of_core(store.nodes[1], seconds)
            section = {"kind": "postgresql", "password_file": str(password_file(lab.root)),
                       "nodes": [f"host={node.host} port={node.port} dbname=druid user=druidwatch" for node in store.nodes]}
            agent = Agent(lab, json.dumps({"clusters": [{"name": "lab", "metadata_store": section}]})).start().await_ready()
            watched = share_of_core(store.nodes[1], seconds)
            print(f"Patroni takes {alone:.2%} of a core alone, and {watched:.2%} while watched. {agent.clusters()[0]['sentence']}")
        finally:
            for node in store.nodes:
                node.crash()


if __name__ == "__main__":
    main()
