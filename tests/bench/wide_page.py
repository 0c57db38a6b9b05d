"""Measures the status page of a cluster with 300 Brokers and 1000 Historicals, of which one is down.

It prints the time until Chromium has drawn the page, and the agent's CPU time for what an open page reads after each change.
"""
import argparse
import json
import statistics
import sys
from pathlib import Path

import contest
from lab import ask, wait
from lab.agent import Agent
from lab.place import Lab
from lab.usage import cpu_seconds
from wide_cluster import WideCluster

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "browser"))

from chromium import Browser

# Notes the time from the start of the navigation until the frame after the first document.
NOTE_DRAWING = """new MutationObserver((_, observer) => {
    if (!document.body || document.body.classList.contains('waiting')) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => { seen.drawnMs = performance.now(); }));
}).observe(document, {subtree: true, attributeFilter: ['class']});"""


def seconds_to_draw(agent, culprit):
    with Browser() as page:
        page.context.add_init_script(NOTE_DRAWING)
        page.open(agent.url, width=1440, height=900)
        page.wait("seen.drawnMs")
        bottom = page.run(f"document.querySelector('.node[title=\"{culprit}\"]').getBoundingClientRect().bottom")
        if bottom > 900:
            raise AssertionError(f"the node that is down ends at {bottom} px, below the first screen")
        return page.run("seen.drawnMs") / 1000


def cpu_of_a_read(agent, reads):
    """Without the time that the agent needs anyway."""
    def cpu_while(read):
        before = cpu_seconds(agent)
        for _ in range(reads):
            read()
            wait.let_pass(0.2)
        return cpu_seconds(agent) - before

    def read_document():
        ask.get(f"{agent.url}/api/v1/state", timeout=10, headers={"Accept-Encoding": "gzip"})

    return (cpu_while(read_document) - cpu_while(lambda: None)) / reads


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--brokers", type=int, default=300)
    parser.add_argument("--historicals", type=int, default=1000)
    parser.add_argument("--reads", type=int, default=100)
    arguments = contest.arguments_of(parser, brokers=5, historicals=20, reads=2)
    with Lab() as lab:
        druid = WideCluster(lab, arguments.brokers, arguments.historicals)
        agent = Agent(lab, json.dumps({"clusters": [druid.described()]})).start().await_ready(60)
        culprit = druid.nodes["historical"][-3]
        druid.kill([culprit])
        agent.await_alert("DruidHaNodeDown", 120)
        drawn = statistics.median(seconds_to_draw(agent, culprit) for _ in range(5))
        cpu = cpu_of_a_read(agent, arguments.reads)
        print(f"the page is drawn after {drawn:.2f} s; each of its reads costs the agent {cpu * 1000:.1f} ms of CPU time")
        contest.keep("wide_page", arguments, seconds_to_draw=drawn, cpu_seconds_of_a_read=cpu)


if __name__ == "__main__":
    main()
