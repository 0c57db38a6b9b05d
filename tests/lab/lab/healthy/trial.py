"""Starts the cluster of a plan, lets druidwatch look at it, and notes what happens."""
import shutil
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from threading import Event
from typing import Any

from .. import wait
from ..agent import Agent
from ..firewall import Firewall
from ..turns import in_background, ticks
from . import commands, druid_log, faults, plain_requests, user
from .observation import Alert, Gap, Observation, Sample
from .plan import Plan
from .site import Site

QUIET_SECONDS = 110  # the agent runs alone for so long, and then beside the commands
FIRST_ROUND_SECONDS = 20  # the agent's first requests are more frequent, so they do not count for the lines per minute
SAMPLE_SECONDS = 2


def play(plan: Plan, folder: Path | None = None, quiet_seconds: float = QUIET_SECONDS) -> Observation:
    """`folder` gets the agent's recording, and the log of each server."""
    began = time.monotonic()

    def tell(step: str) -> None:
        print(f"{time.monotonic() - began:5.0f} s  {step}", flush=True)

    site = Site(plan)
    firewall = Firewall(site.lab.servers) if plan.has(faults.FAULTS) else None
    seen = Observation()
    with ExitStack() as stack:
        stack.callback(site.end)
        if folder:
            stack.enter_context(_keeping_logs(site, folder))
        site.start()
        tell("the cluster runs")
        user.prove_health(site)
        tell("a user's tasks, native queries and SQL queries work")
        agent = Agent(site.lab, site.agent_config() + (f"storage: {{path: {folder.resolve()}}}\n" if folder else ""))
        stack.callback(agent.terminate)  # a killed agent would lose the end of its recording
        with ExitStack() as activities:
            for row in plan.rows:
                if row.activity:
                    activities.enter_context(row.activity(site))
            _watch(site, agent, quiet_seconds, seen)
        seen.replies = plain_requests.send_all(site)
        tell("the agent and the commands have looked at it")
        if firewall:
            seen.faults = faults.cause_all(site, firewall, agent)
            tell("the faults are over")
    return seen


def _watch(site: Site, agent: Any, quiet_seconds: float, seen: Observation) -> None:
    logs = [pattern for druid in site.druids for pattern in (f"{druid.name}/log", f"{druid.name}/tasks/**/log")]
    new_lines = partial(druid_log.NewLines, site.root, logs)
    since_start = new_lines()
    agent.start().await_ready()
    began = time.monotonic()
    with in_background(partial(_listen, agent, began, seen.samples)):
        wait.let_pass_until(began + FIRST_ROUND_SECONDS)
        since_first_round = new_lines()
        wait.let_pass_until(began + quiet_seconds)
        seen.requests_per_minute = since_first_round.requests_per_minute()
        seen.log_of_agent, since_commands = since_start.complaints(), new_lines()
        seen.commands = commands.run_all(site, agent.config_file)
    seen.log_of_commands = since_commands.complaints()
    seen.queries = {process: druid_log.kinds_of_queries(druid_log.our_requests(text))
                    for process, text in since_start.by_process() if process.startswith("historical")}


def _listen(agent: Any, began: float, samples: list[Sample], ended: Event) -> None:
    for due in ticks(SAMPLE_SECONDS, ended):
        sample = wait.until(partial(_sample, agent, round(due - began, 1)), SAMPLE_SECONDS, "the agent answers")
        samples.append(sample)


def _sample(agent: Any, at: float) -> Sample:
    (cluster,) = agent.clusters()
    alerts = [Alert(one["alert"].removeprefix("DruidHa"), one["state"], one["description"])
              for one in agent.alerts() if one["state"] != "resolved"]
    unknown = {f"{one['tier']} {one['name']} {one['node']}".strip(): one["text"] for one in cluster["invariants"]
               if one["state"] == "unknown" and not one["explained_by"]}
    gaps = [Gap(one["what"], one["remedy"]) for one in cluster["not_watched"]]
    return Sample(at, cluster["stands"] is True, cluster["sentence"], alerts, unknown, gaps)


@contextmanager
def _keeping_logs(site: Site, folder: Path) -> Iterator[None]:
    try:
        yield
    finally:
        for log in site.root.glob("*/log"):
            shutil.copyfile(log, folder / f"{log.parent.name}.log")
        if (of_tasks := site.root / "storage/task-logs").exists():
            shutil.copytree(of_tasks, folder / of_tasks.name)
