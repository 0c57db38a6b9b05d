"""Measures whether a large outage blinds the agent. It is a part of the benchmark `scale`.

A webhook stands in for Alertmanager, and notes when each alert arrives.
"""
import json
import time

from lab import wait
from lab.agent import Agent
from lab.usage import cpu_seconds, peak_bytes
from lab.webhook import Webhook

LAST_DIES_AFTER = 10  # seconds
TOLD_WITHIN = 30


def measure(lab, configuration, waves, subject, settle, seconds):
    """`waves` has two pairs: a function that kills, and the names of what dies. `subject` gives the name that an alert's labels blame."""
    with Webhook(lab) as receiver:
        configuration = {**configuration, "alerting": {"alertmanagers": [receiver.url.rstrip("/")]}}
        agent = Agent(lab, json.dumps(configuration)).start().await_ready(60)
        wait.let_pass(settle)
        usual, cpu, began, died = peak_bytes(agent), cpu_seconds(agent), time.monotonic(), {}
        for (kill, names), pause in zip(waves, (min(LAST_DIES_AFTER, seconds), seconds), strict=True):
            died |= dict.fromkeys(names, time.monotonic())
            kill()
            wait.let_pass(pause)
        cores, peak = (cpu_seconds(agent) - cpu) / (time.monotonic() - began), peak_bytes(agent)
        agent.kill()
        told = {name: at for at, alert in reversed(receiver.alerts()) if (name := subject(alert["labels"]))}
    delays = {name: told[name] - at for name, at in died.items() if name in told}
    return {"dead": len(died), "told": sum(delay <= TOLD_WITHIN for delay in delays.values()), "slowest": max(delays.values(), default=0),
            "last": delays.get(waves[1][1][0], 0), "living_blamed": len(told.keys() - died.keys()), "cores": cores,
            "usual_bytes": usual, "peak_bytes": peak}


def describe(what, row):
    return (f"  {row['dead']} {what} die: {row['told']} told within {TOLD_WITHIN} s, the slowest after {row['slowest']:.1f} s, "
            f"the last to die after {row['last']:.1f} s\n"
            f"    {row['living_blamed']} living ones blamed  {row['cores']:.0%} of a core  "
            f"{row['peak_bytes'] / 1e6:.0f} MB at most, {row['usual_bytes'] / 1e6:.0f} MB before")
